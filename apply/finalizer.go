package apply

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

// Finalizer returns the name of the finalizer that keeps an owner until its tracked objects are
// deleted.
func (a *Applier) Finalizer() string { return "armature.dev/" + object.Name(0, a.controller) }

// HasFinalizer reports whether the owner, as it was read, has this controller's finalizer or one of
// [Options.FormerFinalizers].
func (a *Applier) HasFinalizer(owner object.Object) bool {
	return slices.ContainsFunc(owner.GetFinalizers(), a.isOwnFinalizer)
}

func (a *Applier) isOwnFinalizer(name string) bool {
	return name == a.Finalizer() || slices.Contains(a.formerFinalizers, name)
}

// ownFinalizers returns the current and former finalizers of this controller on the owner.
func (a *Applier) ownFinalizers(owner object.Object) []string {
	return slices.DeleteFunc(slices.Clone(owner.GetFinalizers()), func(name string) bool { return !a.isOwnFinalizer(name) })
}

// isFinalizerCurrent reports whether the owner has this controller's finalizer, and no former one.
func (a *Applier) isFinalizerCurrent(owner object.Object) bool {
	return slices.Equal(a.ownFinalizers(owner), []string{a.Finalizer()})
}

// RemoveFinalizer removes this controller's finalizers from the owner, in the cluster and in the
// object given. An owner that is gone or has no such finalizer is no error. A
// [*condition.WaitError] says that the owner has changed, and that nothing was written.
func (a *Applier) RemoveFinalizer(ctx context.Context, owner object.Object) error {
	if !a.HasFinalizer(owner) {
		return nil
	}
	steps := []patchStep{{Op: "test", Path: "/metadata/uid", Value: owner.GetUID()}}
	for at, name := range slices.Backward(owner.GetFinalizers()) {
		if a.isOwnFinalizer(name) {
			path := fmt.Sprintf("/metadata/finalizers/%d", at)
			steps = append(steps, patchStep{Op: "test", Path: path, Value: name}, patchStep{Op: "remove", Path: path})
		}
	}
	err := a.patchFinalizers(ctx, owner, steps)
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// addFinalizer adds the finalizer to the owner, in the cluster and in the object given, unless it is
// there. The same write removes former finalizers, so the owner is never without one.
func (a *Applier) addFinalizer(ctx context.Context, owner object.Object) error {
	if a.isFinalizerCurrent(owner) {
		return nil
	}
	all := append(slices.DeleteFunc(slices.Clone(owner.GetFinalizers()), a.isOwnFinalizer), a.Finalizer())
	return a.patchFinalizers(ctx, owner, []patchStep{
		{Op: "test", Path: "/metadata/uid", Value: owner.GetUID()},
		{Op: "add", Path: "/metadata/finalizers", Value: all},
		{Op: "replace", Path: "/metadata/resourceVersion", Value: owner.GetResourceVersion()}, // a precondition: nobody has added another finalizer
	})
}

// patchFinalizers patches the owner and checks the answer. It returns a wait if the owner has
// changed since it was read.
func (a *Applier) patchFinalizers(ctx context.Context, owner object.Object, steps []patchStep) error {
	key, err := object.KeyOf(a.client.Scheme(), owner)
	if err != nil {
		return err
	}
	live, err := a.patchObject(ctx, key, "", steps)
	switch {
	case isPreconditionFailed(err):
		return condition.NewWait(key.Short()+" changed meanwhile", conflictRetry)
	case apierrors.IsNotFound(err):
		return err
	case err != nil:
		return classifyError(err, "patch", key)
	case live.GetUID() != owner.GetUID(), slices.Equal(a.ownFinalizers(live), a.ownFinalizers(owner)):
		return fmt.Errorf("patching the finalizers of %s: the server answered with %v", key.Short(), live.GetFinalizers())
	}
	owner.SetFinalizers(live.GetFinalizers())
	owner.SetResourceVersion(live.GetResourceVersion())
	return nil
}

// ensureFinalizerIfTracked adds the finalizer to the owner of a tracked object, which garbage collection
// would leave behind. An owner that is being deleted gets no new objects.
func (a *Applier) ensureFinalizerIfTracked(ctx context.Context, req request) error {
	if req.owner.GetDeletionTimestamp() != nil {
		return &condition.WaitError{Message: req.ownerKey.Short() + " is being deleted"}
	}
	if req.options.Ownership != object.Tracked || a.noFinalizer {
		return nil
	}
	return a.ensureFinalizer(ctx, req.owner, req.ownerKey)
}

// EnsureFinalizer adds this controller's finalizer to the owner, in the cluster and in the object
// given, so that the owner stays until [Applier.RemoveFinalizer]. A [*condition.WaitError] says that
// the owner is being deleted, is gone or has changed.
func (a *Applier) EnsureFinalizer(ctx context.Context, owner object.Object) error {
	key, err := object.KeyOf(a.client.Scheme(), owner)
	if err != nil {
		return err
	}
	if owner.GetDeletionTimestamp() != nil {
		return &condition.WaitError{Message: key.Short() + " is being deleted"}
	}
	return a.ensureFinalizer(ctx, owner, key)
}

func (a *Applier) ensureFinalizer(ctx context.Context, owner object.Object, key object.Key) error {
	err := a.addFinalizer(ctx, owner)
	if apierrors.IsNotFound(err) {
		return &condition.WaitError{Message: key.Short() + " is gone"}
	}
	return err
}
