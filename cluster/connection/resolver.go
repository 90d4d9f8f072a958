// Package connection turns references to object stores, databases and identity providers into what pods need.
//
// A [Resolver] reads them as facts, so a change causes a pass. Something that does not exist is a wait,
// and a mistake is invalid; both name the field. Credentials reach pods only as [Material].
package connection

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	authv1 "github.com/armature-go/armature/api/authentication/v1alpha1"
	databasev1 "github.com/armature-go/armature/api/database/v1alpha1"
	listenersv1 "github.com/armature-go/armature/api/listeners/v1alpha1"
	s3v1 "github.com/armature-go/armature/api/s3/v1alpha1"
	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// AllowedNamespacesAnnotation on a connection or bucket lists the other namespaces that may refer to
// it, separated by commas; * means all.
const AllowedNamespacesAnnotation = "armature.dev/allowed-namespaces"

// AddToScheme adds all kinds of the platform to a scheme. Package cluster does that for its products.
func AddToScheme(scheme *runtime.Scheme) error {
	all := runtime.NewSchemeBuilder(authv1.AddToScheme, databasev1.AddToScheme, listenersv1.AddToScheme, s3v1.AddToScheme, secretsv1.AddToScheme)
	return all.AddToScheme(scheme)
}

// Kinds returns the kinds that a [Resolver] reads, for operator.Kinds.Reads. The cluster need not serve them.
func Kinds() []object.Object {
	return []object.Object{&authv1.AuthenticationClass{}, &databasev1.DatabaseConnection{}, &s3v1.S3Connection{}, &s3v1.S3Bucket{}}
}

// Resolver resolves the references of one custom resource. Both fields are required.
type Resolver struct {
	Facts *resource.Facts
	Owner object.Object
}

// Use identifies one connection of a pod.
type Use struct {
	Name  string // begins the names of its volumes and variables: lower-case letters, digits, - and _
	Field string // of the custom resource, for messages
}

// via returns the use with a referenced object in its messages.
func (u Use) via(kind, name string) Use { return Use{u.Name, u.Field + ": " + kind + " " + name} }

func (u Use) newInvalidError(problem, fix string) error {
	return &condition.InvalidError{Field: u.Field, Problem: problem, Fix: fix}
}

// choice is a spec that is either inline or in a referenced object.
type choice[S any] struct {
	use       Use
	kind      string
	namespace string // against which the reference is resolved
	reference string
	spec      *S
}

// follow returns the choice with the spec and the namespace of the object that it refers to, if any.
func follow[T object.Object, S any](r Resolver, c choice[S], specOf func(T) *S) (choice[S], error) {
	if (c.reference == "") == (c.spec == nil) {
		return c, c.use.newInvalidError("it needs exactly one "+c.kind, "set either reference or inline")
	}
	if c.spec != nil {
		return c, nil
	}
	key, home := types.NamespacedName{Namespace: c.namespace, Name: c.reference}, r.Owner.GetNamespace()
	if namespace, name, qualified := strings.Cut(c.reference, "/"); qualified {
		key = types.NamespacedName{Namespace: namespace, Name: name}
	}
	if err := cmp.Or(platform.ValidateName(c.use.Field, "Namespace", key.Namespace), platform.RequireKind[T](r.Facts, c.use.Field, c.kind, key.Name)); err != nil {
		return c, err
	}
	target, err := resource.SharedFact(r.Facts, r.Owner, key, func(target T) resource.Consent { return readConsent(target, home) })
	switch {
	case condition.IsWait(err):
		return c, platform.NewMissingError(c.use.Field, err.Error(), "list the namespace in its annotation "+AllowedNamespacesAnnotation)
	case err != nil:
		return c, fmt.Errorf("%s: %w", c.use.Field, err)
	case object.IsNil(target):
		return c, platform.NewMissingError(c.use.Field, c.kind+" "+key.Name+" does not exist", "create it in namespace "+key.Namespace+", or name another one")
	}
	return choice[S]{use: c.use.via(c.kind, c.reference), namespace: key.Namespace, spec: specOf(target)}, nil
}

func readConsent(target object.Object, namespace string) resource.Consent {
	allowed := strings.Fields(strings.ReplaceAll(target.GetAnnotations()[AllowedNamespacesAnnotation], ",", " "))
	if slices.Contains(allowed, namespace) || slices.Contains(allowed, "*") {
		return resource.Consent{Namespaces: &metav1.LabelSelector{}}
	}
	return resource.Consent{}
}
