package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/internal/connect"
	"github.com/armature-go/armature/internal/crds"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/redact"
)

// session answers questions about a cluster: it has the controllers of an operator without caches
// or watches.
type session struct {
	*input

	client       client.Client
	cfg          *rest.Config
	namespaces   []string // watched namespaces; none means all
	controllers  []*controller
	secretValues *redact.Values // secrets to redact
}

// controller builds and plans the components of one kind of custom resources.
type controller struct {
	*spec.Controller

	builder        *build.Builder
	applier        *apply.Applier
	owns, unserved []schema.GroupVersionKind // kinds that the cluster serves, and does not serve
}

func newSession(in *input, cfg *rest.Config, namespaces, adoptableKinds []string) (*session, error) {
	if err := in.CheckAdoptable(adoptableKinds); err != nil {
		return nil, err
	}
	s := &session{input: in, cfg: cfg, namespaces: namespaces, secretValues: &redact.Values{}}
	connect.RedactWarnings(cfg, func(context.Context) *redact.Values { return s.secretValues })
	httpClient, err := rest.HTTPClientFor(cfg)
	if err != nil {
		return nil, err
	}
	minor, err := connect.ServerMinor(cfg, httpClient)
	if err != nil {
		return nil, err
	}
	mapper, err := apiutil.NewDynamicRESTMapper(cfg, httpClient)
	if err != nil {
		return nil, err
	}
	c, err := client.New(cfg, client.Options{HTTPClient: httpClient, Scheme: in.Scheme, Mapper: mapper})
	if err != nil {
		return nil, err
	}
	s.client = listWhenForbidden{c}
	for _, c := range in.Controllers {
		applier := in.Applier(s.client, apply.Options{APIReader: s.client, Minor: minor, AdoptableKinds: adoptableKinds})
		found := &controller{Controller: c, builder: in.Builder(c, mapper), applier: applier}
		found.builder.Minor = minor
		for _, gvk := range c.Owns {
			mapping, err := s.mapping(gvk)
			switch {
			case err != nil:
				return nil, err
			case mapping != nil:
				found.owns = append(found.owns, gvk)
			default:
				found.unserved = append(found.unserved, gvk)
			}
		}
		s.controllers = append(s.controllers, found)
	}
	return s, nil
}

// env returns the environment of a pass.
func (s *session) env(c *controller) component.Env {
	return component.Env{
		Scheme: s.Scheme, Kinds: s.kinds, Owns: c.owns, Reads: slices.Concat(c.Reads, c.unserved), Applier: c.applier, Observer: s, Secrets: s.secretValues,
	}
}

// checkDefinitions makes sure that the cluster's definitions have all fields that the operator
// knows. The API server drops unknown fields, so a plan would not come true.
func (s *session) checkDefinitions() error {
	discoveryClient, err := discovery.NewDiscoveryClientForConfig(s.cfg)
	if err != nil {
		return err
	}
	for _, c := range s.controllers {
		if err := crds.CheckServed(discoveryClient, s.Name, s.CRDs, c.GVK); err != nil {
			return err
		}
	}
	return nil
}

// mapping returns the resource of a kind; nil if the cluster does not serve it.
func (s *session) mapping(gvk schema.GroupVersionKind) (*meta.RESTMapping, error) {
	mapping, err := s.client.RESTMapper().RESTMapping(gvk.GroupKind(), gvk.Version)
	if meta.IsNoMatchError(err) { // the mapper's first answer treats a group whose discovery failed as absent
		mapping, err = s.client.RESTMapper().RESTMapping(gvk.GroupKind(), gvk.Version)
	}
	if meta.IsNoMatchError(err) {
		return nil, nil //nolint:nilnil // absence is an answer
	}
	if err != nil {
		return nil, &connect.NoClusterError{Host: s.cfg.Host, Cause: err}
	}
	return mapping, nil
}

// isNamespaced reports whether a kind is namespaced. It returns an error if the cluster does
// not serve the kind.
func (s *session) isNamespaced(gvk schema.GroupVersionKind) (bool, error) {
	mapping, err := s.mapping(gvk)
	if mapping == nil && err == nil {
		err = crds.NotServedError(gvk.Kind, gvk.GroupVersion().String())
	}
	return err == nil && mapping.Scope.Name() == meta.RESTScopeNameNamespace, err
}

// Observe implements [component.Observer]; it reads from the server.
func (s *session) Observe(ctx context.Context, key object.Key) (object.Object, error) {
	obj, err := object.NewForKind(s.Scheme, key.GVK)
	if err != nil {
		return nil, err
	}
	err = s.client.Get(ctx, client.ObjectKey{Namespace: key.Namespace, Name: key.Name}, obj)
	switch {
	case apierrors.IsNotFound(err):
		return nil, nil //nolint:nilnil // absence is an answer
	case meta.IsNoMatchError(err):
		return nil, build.NewNotServedError(key.GVK)
	case apierrors.IsForbidden(err):
		return nil, build.DeniedError(key, err)
	case err != nil:
		return nil, err
	}
	s.secretValues.AddSecret(obj)
	return obj, apply.CheckDecoded(key.Short(), obj)
}

// List implements [build.Reader].
func (s *session) List(ctx context.Context, q object.Query) ([]object.Object, error) {
	selector, err := labels.Parse(q.Selector)
	if err != nil {
		return nil, err
	}
	found := &unstructured.UnstructuredList{}
	found.SetGroupVersionKind(q.GVK.GroupVersion().WithKind(q.GVK.Kind + "List"))
	err = s.client.List(ctx, found, client.InNamespace(q.Namespace), client.MatchingLabelsSelector{Selector: selector})
	switch {
	case meta.IsNoMatchError(err):
		return nil, build.NewNotServedError(q.GVK)
	case apierrors.IsForbidden(err):
		return nil, build.DeniedError(object.Key{GVK: q.GVK, Namespace: q.Namespace}, err)
	case err != nil:
		return nil, err
	}
	var all []object.Object
	for i := range found.Items {
		if err := apply.CheckDecoded(q.GVK.Kind+" "+found.Items[i].GetName(), &found.Items[i]); err != nil {
			return nil, err
		}
		all = append(all, &found.Items[i])
	}
	return all, nil
}

// findOwner reads a custom resource by its name. It ignores the namespace if the kind is
// cluster-scoped.
func (s *session) findOwner(ctx context.Context, c *controller, namespace, name string) (component.Owner, error) {
	namespaced, err := s.isNamespaced(c.GVK)
	if err != nil {
		return nil, err
	}
	if !namespaced {
		namespace = ""
	}
	owner := c.NewOwner()
	err = s.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, owner)
	if apierrors.IsNotFound(err) {
		in := ""
		if namespace != "" {
			in = fmt.Sprintf(" in namespace %q", namespace)
		}
		return nil, &condition.InvalidError{Field: c.GVK.Kind + " " + name, Problem: "there is none" + in, Fix: "kubectl get " + c.GVK.Kind + " --all-namespaces lists those that there are"}
	}
	if err != nil {
		return nil, s.requestError(err)
	}
	owner.GetObjectKind().SetGroupVersionKind(c.GVK)
	return owner, nil
}

// requestError turns the error of a request that got no answer into a [*NoClusterError], unless
// the user cancelled it.
func (s *session) requestError(err error) error {
	var answered apierrors.APIStatus
	if errors.As(err, &answered) || meta.IsNoMatchError(err) || errors.Is(err, context.Canceled) {
		return err
	}
	return &connect.NoClusterError{Host: s.cfg.Host, Cause: err}
}

// listOwners lists the custom resources of a controller, sorted by namespace and name.
func (s *session) listOwners(ctx context.Context, c *controller) ([]component.Owner, error) {
	namespaced, err := s.isNamespaced(c.GVK)
	if err != nil {
		return nil, err
	}
	namespaces := s.namespaces
	if !namespaced || len(namespaces) == 0 {
		namespaces = []string{metav1.NamespaceAll}
	}
	var owners []component.Owner
	for _, ns := range namespaces {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(c.GVK.GroupVersion().WithKind(c.GVK.Kind + "List"))
		if err := s.client.List(ctx, list, client.InNamespace(ns)); err != nil {
			return nil, s.requestError(err)
		}
		for i := range list.Items {
			owner, u := c.NewOwner(), &list.Items[i]
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, owner); err != nil {
				return nil, fmt.Errorf("reading %s %s/%s: %w", u.GetKind(), u.GetNamespace(), u.GetName(), err)
			}
			owner.GetObjectKind().SetGroupVersionKind(c.GVK)
			owners = append(owners, owner)
		}
	}
	slices.SortFunc(owners, func(a, b component.Owner) int {
		return cmp.Or(cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName()))
	})
	return owners, nil
}

// componentsOf builds the components of an owner.
func (s *session) componentsOf(ctx context.Context, c *controller, owner component.Owner) ([]component.Component, error) {
	return c.builder.Components(ctx, owner, ownedReader{s, s.plannerFor(c, owner), c.owns}, s.secretValues)
}

// ownedReader reads facts, and the objects of owners.
type ownedReader struct {
	*session

	planner *apply.Planner
	owns    []schema.GroupVersionKind
}

// ListOwned implements [build.OwnedLister].
func (r ownedReader) ListOwned(ctx context.Context, owner object.Object) ([]object.Object, error) {
	return r.planner.Owned(ctx, owner, r.owns)
}

// recoverRedacted turns a panic of the author's code into an error without secrets. Commands
// defer it.
func recoverRedacted(known *redact.Values, err *error) {
	if cause := recover(); cause != nil {
		*err = fmt.Errorf("the code of the operator panicked: %v", known.Panic(cause))
	}
}

// listWhenForbidden is a client that lists an object by its name if it may not get it.
// Operators may only list and watch some kinds, and their permissions must suffice to plan.
type listWhenForbidden struct{ client.Client }

// Get implements [client.Reader].
func (c listWhenForbidden) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	refused := c.Client.Get(ctx, key, obj, opts...)
	if !apierrors.IsForbidden(refused) {
		return refused
	}
	gvk, err := c.GroupVersionKindFor(obj)
	if err != nil {
		return err
	}
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(gvk)
	err = c.List(ctx, list, client.InNamespace(key.Namespace), client.MatchingFields{"metadata.name": key.Name})
	switch {
	case apierrors.IsForbidden(err):
		return refused
	case err != nil:
		return err
	case len(list.Items) == 0:
		return apierrors.NewNotFound(schema.GroupResource{Group: gvk.Group, Resource: gvk.Kind}, key.Name)
	}
	if untyped, ok := obj.(runtime.Unstructured); ok {
		untyped.SetUnstructuredContent(list.Items[0].Object)
		return nil
	}
	return runtime.DefaultUnstructuredConverter.FromUnstructured(list.Items[0].Object, obj)
}
