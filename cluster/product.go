package cluster

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	clientscheme "k8s.io/client-go/kubernetes/scheme"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	listenersv1 "github.com/armature-go/armature/api/listeners/v1alpha1"
	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
	"github.com/armature-go/armature/cluster/connection"
	"github.com/armature-go/armature/cluster/pod"
	"github.com/armature-go/armature/cluster/retire"
	"github.com/armature-go/armature/cluster/webhook"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

// Config is the config block of a product: [v1alpha1.Config], or a struct that embeds it inline.
// Its fields need the tags of [merge.NewTyped].
type Config interface{ Common() v1alpha1.Config }

// Product describes a product with the custom resource T, whose status embeds
// [v1alpha1.ClusterStatus]. Name, AddToScheme, Spec and Declare are required. The functions must
// depend on nothing but their arguments. At admission all facts look absent, so report a missing
// one as a wait or in [Catalog].Dependencies.
type Product[T component.Owner, C Config] struct {
	Name        string // a DNS label: of the image, the main container and app.kubernetes.io/name; it never changes
	AddToScheme func(*runtime.Scheme) error
	CRDs        fs.FS

	// Spec returns the parts of the custom resource that all products have.
	Spec func(T) Spec[C]

	// Declare returns the roles of the product, and what else one cluster needs.
	Declare func(*Cluster[T, C], *resource.Facts) (Catalog[C], error)

	// Derive returns what follows from the effective config of a role group. An error fails only that group.
	Derive func(*Cluster[T, C], *Group[C], *resource.Facts) (Derived, error)

	// PodRules returns what the pods may do in their namespace; none revokes it. The operator must
	// have these permissions itself. If it is nil, the operator needs none for Roles and RoleBindings.
	PodRules func(T) []rbacv1.PolicyRule

	// ValidateUpdate refuses changes at admission, for example with ValidateImmutableField of apimachinery.
	ValidateUpdate func(old, updated T) field.ErrorList

	Image            v1alpha1.Image // defaults, read in every pass, so that clusters follow an upgrade of the operator
	ResolvesImages   bool           // Derive sets the image in EditPod, unless spec.image.custom does
	Kinds            operator.Kinds // beside those that all products have; own Secret for generated Secrets and sensitive files
	Security         *pod.Security  // nil means [pod.Restricted] with user 1001, or with none on OpenShift
	AllowedOverrides pod.AllowList  // nil lets whoever may write the custom resource run any pod in its namespace
	Retire           retire.Options
	StartTimeout     time.Duration // how long a pod may be unready before the cluster is Degraded; 0 means 10 minutes

	// ShutdownTimeout, if set, gives clusters a finalizer. A deleted cluster then stops its roles in
	// the reverse order of the catalog and runs the [Cleanup] hooks, for at most this time.
	ShutdownTimeout time.Duration

	// BehaviorVersion is what new clusters get as [Cluster].BehaviorVersion; 0 means 1. Raise it
	// with a change that restarts pods, so that existing clusters take the change when they opt in.
	BehaviorVersion int32
}

// Spec has the parts of a custom resource that all products have.
type Spec[C Config] struct {
	v1alpha1.ClusterSpec

	// Roles by name, see [v1alpha1.AsRole]; nil ones are absent.
	Roles map[string]*v1alpha1.RoleOf[C]

	// RolePaths names the fields of roles in messages, where they are not spec.<name>.
	RolePaths map[string]string
}

// SpecOf converts the spec of a product whose roles are a map.
func SpecOf(spec v1alpha1.GenericClusterSpec) Spec[v1alpha1.Config] {
	out := Spec[v1alpha1.Config]{ClusterSpec: spec.ClusterSpec, Roles: map[string]*v1alpha1.RoleOf[v1alpha1.Config]{}, RolePaths: map[string]string{}}
	for name, role := range spec.Roles {
		out.Roles[name], out.RolePaths[name] = v1alpha1.AsRole(&role), "spec.roles["+name+"]"
	}
	return out
}

// Operator is a checked product. It keeps nothing about single clusters, and is safe for concurrent use.
type Operator[T component.Owner, C Config] struct {
	product Product[T, C]
	scheme  *runtime.Scheme
	kind    string
	folder  *merge.Typed[C]
}

// New checks a product, and names all that is missing or wrong.
func New[T component.Owner, C Config](p Product[T, C]) (*Operator[T, C], error) {
	o := &Operator[T, C]{product: p, scheme: runtime.NewScheme()}
	var errs []error
	for _, required := range []struct {
		name    string
		missing bool
	}{{"AddToScheme", p.AddToScheme == nil}, {"Spec", p.Spec == nil}, {"Declare", p.Declare == nil}} {
		if required.missing {
			errs = append(errs, fmt.Errorf("%s is required", required.name))
		}
	}
	if len(validation.IsDNS1123Label(p.Name)) > 0 {
		errs = append(errs, errors.New("its Name must consist of lower-case letters, digits and inner hyphens"))
	}
	if component.RuntimeStatus(object.New[T]()) == nil {
		errs = append(errs, errors.New("its custom resource needs the method RuntimeStatus"))
	}
	if p.AddToScheme != nil {
		errs = append(errs, clientscheme.AddToScheme(o.scheme), connection.AddToScheme(o.scheme), p.AddToScheme(o.scheme))
		gvk, err := object.GVK(o.scheme, object.New[T]())
		o.kind, errs = strings.ToLower(gvk.Kind), append(errs, err)
	}
	var err error
	o.folder, err = merge.NewTyped[C]()
	if err := errors.Join(append(errs, err)...); err != nil {
		return nil, fmt.Errorf("product %q: %w", p.Name, err)
	}
	return o, nil
}

// MustNew is [New] for the start of a program; it panics on an error.
func MustNew[T component.Owner, C Config](p Product[T, C]) *Operator[T, C] {
	o, err := New(p)
	if err != nil {
		panic(err)
	}
	return o
}

// Options returns the whole operator, for [operator.Main]. Its name is <product>-operator.
func (o *Operator[T, C]) Options() operator.Options {
	opts := operator.Options{
		Name:     o.product.Name + "-operator",
		Scheme:   []func(*runtime.Scheme) error{connection.AddToScheme, o.product.AddToScheme},
		Webhooks: []operator.Webhook{operator.Validating(o.Validate)},
		Controllers: []operator.Controller{operator.Definition[T]{
			Components: o.buildOnceFactsAreKnown, Status: o.exportStatus, PausedBy: o.pausedBy, Forget: o.deleteMetrics, Kinds: o.kinds(),
		}.Controller()},
	}
	if o.product.CRDs != nil {
		opts.CRDs = []fs.FS{o.product.CRDs}
	}
	return opts
}

// buildOnceFactsAreKnown saves the first build of each pass, which the runtime would throw away.
func (o *Operator[T, C]) buildOnceFactsAreKnown(owner T, facts *resource.Facts) ([]component.Component, error) {
	if o.securityFor(owner, facts); len(facts.Unknown()) > 0 {
		return nil, nil
	}
	return o.Components(owner, facts)
}

func (o *Operator[T, C]) pausedBy(owner T) string {
	if op := o.product.Spec(owner).ClusterOperation; op != nil && op.ReconciliationPaused && owner.GetDeletionTimestamp() == nil {
		return "spec.clusterOperation.reconciliationPaused"
	}
	return ""
}

func (o *Operator[T, C]) kinds() operator.Kinds {
	kinds := o.product.Kinds
	owns := []object.Object{&corev1.ConfigMap{}, &corev1.Service{}, &corev1.ServiceAccount{}, &corev1.PersistentVolumeClaim{}, &policyv1.PodDisruptionBudget{}, &networkingv1.NetworkPolicy{}}
	for _, k := range workload.Kinds() {
		owns = append(owns, k.Build(workload.Spec{}))
	}
	if o.product.PodRules != nil {
		owns = append(owns, &rbacv1.Role{}, &rbacv1.RoleBinding{})
	}
	reads := []object.Object{&corev1.Pod{}, &corev1.Secret{}, &secretsv1.SecretClass{}, &listenersv1.ListenerClass{}}
	kinds.Owns, kinds.Reads = append(owns, kinds.Owns...), slices.Concat(reads, kinds.Reads)
	kinds.Finalizes, kinds.DeletesPods = true, true
	return kinds
}

// Validate judges a custom resource at admission; old is nil on creation. See [webhook.Check].
func (o *Operator[T, C]) Validate(old, updated T) (warnings []string, errs field.ErrorList) {
	warnings, errs = webhook.Check(func(owner T) ([]component.Component, error) {
		return o.Components(owner, resource.NewFacts(o.scheme, nil))
	}, old, updated)
	if o.product.ValidateUpdate != nil && !object.IsNil(old) {
		errs = append(errs, o.product.ValidateUpdate(old, updated)...)
	}
	return warnings, errs
}
