package build

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/crds"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// ReplaceUnserved returns components that can run although the cluster does not serve some
// kinds. A resource of such a kind only observes its object, and goes on without it if the kind
// is optional and the resource does not ask to block. Resources that delete an object of such a
// kind are left out.
func ReplaceUnserved(scheme *runtime.Scheme, unserved, optional []schema.GroupVersionKind, components []component.Component) []component.Component {
	if len(unserved) == 0 {
		return components
	}
	components = slices.Clone(components)
	for i, c := range components {
		var kept []component.Resource
		for _, res := range c.Resources {
			if !writesKind(scheme, unserved, res) {
				kept = append(kept, res)
				continue
			}
			d := res.Declaration()
			if on, err := d.Gate.Enabled(); d.Mode == resource.ModeManage && (on || err != nil) {
				d.Mode, d.Absence = resource.ModeObserve, resource.AbsenceBlocks
				if !d.BlockIfNotServed && writesKind(scheme, optional, res) {
					d.Absence = resource.AbsenceIgnored
				}
				kept = append(kept, declared(d))
			}
		}
		components[i].Resources = kept
	}
	return components
}

// declared is a resource that has only a declaration.
type declared resource.Declaration

// Declaration implements [resource.Resource].
func (d declared) Declaration() resource.Declaration { return resource.Declaration(d) }

// writesKind reports whether a resource does more than observe an object of one of the kinds.
func writesKind(scheme *runtime.Scheme, kinds []schema.GroupVersionKind, res component.Resource) bool {
	if res == nil {
		return false
	}
	d := res.Declaration()
	if object.IsNil(d.Object) || d.Mode == resource.ModeObserve {
		return false
	}
	gvk, err := object.GVK(scheme, d.Object)
	return err == nil && slices.Contains(kinds, gvk)
}

// Declarations returns the declarations of all resources of the components.
func Declarations(components ...component.Component) iter.Seq[resource.Declaration] {
	return func(yield func(resource.Declaration) bool) {
		for _, c := range components {
			for _, res := range c.Resources {
				if res != nil && !yield(res.Declaration()) {
					return
				}
			}
		}
	}
}

// MayTrack reports whether the components declare a tracked object, for which the owner must
// stay. A component that could not be built may declare one.
func MayTrack(components []component.Component) bool {
	for _, c := range components {
		enabled, err := c.Gate.Enabled()
		switch {
		case c.Err != nil || err != nil:
			return true
		case !enabled:
			continue
		}
		for d := range Declarations(c) {
			present := d.Mode == resource.ModeManage || d.Mode == resource.ModeDrive || d.Mode == resource.ModeObserve // unserved kinds are only observed
			if enabled, err := d.Gate.Enabled(); present && d.Ownership == object.Tracked && (enabled || err != nil) {
				return true
			}
		}
	}
	return false
}

// UnservedRetry is how long a component waits before it looks again for a kind that the cluster
// does not serve.
const UnservedRetry = 30 * time.Second

// NewNotServedError returns the wait for a kind that the cluster does not serve.
func NewNotServedError(gvk schema.GroupVersionKind) *component.NotServedError {
	return &component.NotServedError{WaitError: condition.NewWait("the cluster does not serve "+crds.KindName(gvk)+"; install its CustomResourceDefinition", UnservedRetry)}
}

// DeniedError says that the operator may not read a fact. A key without a name means all objects
// of the kind in the namespace.
func DeniedError(key object.Key, cause error) error {
	return &apply.DeniedError{Verb: "list and watch", Resource: strings.TrimSpace(key.GVK.Kind + " " + key.Name), Scope: fmt.Sprintf("namespace %q", key.Namespace), Cause: cause}
}
