package operator

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/resource"
)

// Definition describes a controller that needs more than [For] takes. Only Components is required.
type Definition[T component.Owner] struct {
	Components func(T, *resource.Facts) ([]component.Component, error)
	Kinds      Kinds

	// Status returns conditions and status fields of the owner as a whole. It must depend on
	// nothing but its arguments. It runs at the end of every pass, also if components have failed
	// or the owner is paused or being deleted; the result has no reports if no component ran. A
	// fact that cannot be read looks absent, and [resource.Facts.Err] says why.
	Status func(owner T, res component.Result, facts *resource.Facts, now time.Time) component.OwnerStatus

	// PausedBy names the field that pauses the owner as [PauseMark] does, such as spec.paused. It
	// returns an empty string for an owner that is not paused, and must not change the owner.
	PausedBy func(T) string

	// Forget is called when an owner is gone, for example to delete its metrics.
	Forget func(types.NamespacedName)
}

// Controller returns the controller.
func (d Definition[T]) Controller() Controller {
	c := For(d.Components, d.Kinds)
	c.callbacks.Status, c.callbacks.Forget = build.StatusFor(d.Status), d.Forget
	if d.PausedBy != nil {
		c.callbacks.PausedByField = func(owner component.Owner) string {
			t, _ := owner.(T) // the controller makes its owners from T
			return d.PausedBy(t)
		}
	}
	return c
}
