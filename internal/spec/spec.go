// Package spec describes an operator to those who run it, ask about it or print its manifests.
package spec

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/internal/webhook"
	"github.com/armature-go/armature/kind"
)

// Operator describes an operator.
type Operator struct {
	Name           string
	Version        string
	Scheme         *runtime.Scheme
	Kinds          []kind.Kind // rows that the operator adds to the built-in ones
	CRDs           []fs.FS
	FormerManagers []string
	Controllers    []*Controller

	FormerFinalizers []string
	Extensions       []Extension
	Webhooks         []webhook.Hook
}

// Controller describes the controller of one kind of custom resources.
type Controller struct {
	Callbacks

	GVK         schema.GroupVersionKind // of the custom resources
	NewOwner    func() component.Owner
	Build       build.Func
	Owns        []schema.GroupVersionKind // kinds that components may manage
	Optional    []schema.GroupVersionKind // those of Owns that the cluster need not serve
	Reads       []schema.GroupVersionKind // kinds that components may only read
	External    bool                      // a deleted owner waits while its components cannot be built
	Finalizes   bool                      // owners may need a finalizer for objects in their own namespace
	DeletesPods bool                      // components may replace stuck pods
}

// Callbacks are the optional functions of a controller; each may be nil.
type Callbacks struct {
	Status        build.StatusFunc
	PausedByField func(component.Owner) string
	Forget        func(types.NamespacedName)
}

// KindTable returns the built-in kinds and those of the operator.
func (o *Operator) KindTable() *kind.Table { return kind.Builtin().With(o.Kinds...) }

// OwnerKinds returns the kinds of custom resources of all controllers.
func (o *Operator) OwnerKinds() []schema.GroupVersionKind {
	var all []schema.GroupVersionKind
	for _, c := range o.Controllers {
		all = append(all, c.GVK)
	}
	return all
}

// AllKinds returns the kinds of custom resources, and of the objects that the operator makes for
// them.
func (o *Operator) AllKinds() []schema.GroupVersionKind {
	all := o.OwnerKinds()
	for _, c := range o.Controllers {
		all = append(all, c.Owns...)
	}
	return all
}

// Builder returns what builds the components of a controller. The mapper is nil without a
// cluster.
func (o *Operator) Builder(c *Controller, mapper meta.RESTMapper) *build.Builder {
	return &build.Builder{Func: c.Build, StatusFunc: c.Status, Scheme: o.Scheme, Kinds: slices.Concat(c.Owns, c.Reads), Mapper: mapper}
}

// Applier returns an applier for the operator. It completes the options with what the operator
// declares.
func (o *Operator) Applier(c client.Client, opts apply.Options) *apply.Applier {
	opts.FormerManagers, opts.Kinds, opts.OwnerKinds = o.FormerManagers, o.KindTable(), o.OwnerKinds()
	opts.FormerFinalizers, opts.UsePatch = o.FormerFinalizers, true
	return apply.New(c, o.Name, opts)
}

// CheckAdoptable refuses kinds that no controller manages, since they may be misspelt. Kinds are
// named as Kind or Kind.group.
func (o *Operator) CheckAdoptable(kinds []string) error {
	var known []string
	for _, c := range o.Controllers {
		for _, gvk := range c.Owns {
			known = append(known, gvk.Kind, gvk.GroupKind().String())
		}
	}
	slices.Sort(known)
	for _, k := range kinds {
		if !slices.Contains(known, k) {
			return &condition.InvalidError{Field: "--adoptable-kinds", Problem: fmt.Sprintf("%s manages no objects of kind %q", o.Name, k), Fix: "name one of " + strings.Join(slices.Compact(known), ", ")}
		}
	}
	return nil
}

// PauseMark is the annotation with which a user pauses the reconciliation of a custom resource.
const PauseMark = "armature.dev/pause"

// PausedBy names the annotation or the field that pauses the owner; it is empty if none does. Every
// value of the annotation but "false" pauses.
func (c *Controller) PausedBy(owner component.Owner) string {
	if value, marked := owner.GetAnnotations()[PauseMark]; marked && value != "false" {
		return "annotation " + PauseMark
	}
	if c.PausedByField != nil {
		if field := c.PausedByField(owner); field != "" {
			return "field " + field
		}
	}
	return ""
}
