package component

import (
	"context"
	"errors"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// deleteObjects deletes the chosen objects of the component, the last declared first.
func (r *componentRun) deleteObjects(ctx context.Context, cause string, which func(entry) bool) error {
	var errs []error
	for _, e := range slices.Backward(r.entries) {
		if !which(e) {
			continue
		}
		errs = append(errs, r.deleteObject(ctx, e, cause))
	}
	return errors.Join(errs...)
}

func (r *componentRun) deleteObject(ctx context.Context, e entry, cause string) (err error) {
	if e.driven != nil {
		return r.removeDriven(ctx, e)
	}
	before := r.appliedAfter
	defer func() { r.appliedAfter = before }()
	ctx, span := r.startObjectSpan(ctx, "delete", e)
	var res apply.Result
	defer func() { r.endObjectSpan(span, res.Op, err) }()
	if err := r.drainObject(ctx, e); err != nil {
		if wait := asWaitError(err); wait == nil || !r.planAfter(wait.Message) {
			return err
		}
	}
	if err := r.deleteClaims(ctx, e); err != nil {
		return err
	}
	if res, err = r.pass.env.Applier.Delete(ctx, r.pass.owner, e.Object); err != nil {
		return err
	}
	r.recordResult(e.key, res, cause)
	return nil
}

// drainObject takes the next step before the deletion of an object. It returns nil when the object
// can be deleted.
func (r *componentRun) drainObject(ctx context.Context, e entry) error {
	if e.Mode == resource.ModeRemove && e.Guard != nil && r.pass.owned[e.key] != nil {
		if err := e.Guard(); err != nil {
			return err
		}
	}
	if e.Drain == nil {
		return nil
	}
	live, err := r.pass.liveCopy(e.key)
	if err != nil || live == nil || live.GetDeletionTimestamp() != nil {
		return err
	}
	if metav1.GetControllerOf(live) == nil && len(live.GetOwnerReferences()) > 1 { // the object stays for its other owners
		return nil
	}
	if err := r.ensureFinalizer(ctx, e); err != nil {
		return err
	}
	changed, err := apply.Detached(r.pass.env.Scheme, r.pass.owner, live)
	if err == nil && changed == nil {
		changed, err = e.Drain(live, r.pass.env.now())
	}
	if wait, ok := errors.AsType[*condition.WaitError](err); ok {
		named := condition.NewWait(e.key.Short()+": "+wait.Message, condition.RequeueAfter(wait))
		named.Reason = wait.Reason
		return named
	}
	if err != nil {
		return fmt.Errorf("%s: draining it: %w", e.key.Short(), err)
	}
	if changed == nil {
		return nil
	}
	res, err := r.pass.env.Applier.Amend(ctx, r.pass.owner, live, changed)
	if err != nil {
		return err
	}
	r.recordResult(e.key, res, "it is drained before it is deleted")
	return &condition.WaitError{Message: e.key.Short() + " is being drained"}
}

// ensureFinalizer puts the operator's finalizer on the owner before something exists that has to
// be drained or removed.
func (r *componentRun) ensureFinalizer(ctx context.Context, e entry) error {
	if !e.needsFinalizer() || r.pass.readOnly || r.pass.owner.GetDeletionTimestamp() != nil {
		return nil
	}
	if r.pass.planner != nil {
		return r.planFinalizer()
	}
	return r.pass.env.Applier.Hold(ctx, r.pass.owner)
}

func (e entry) needsFinalizer() bool { return e.Drain != nil || e.driven != nil && e.driven.Finalize }

// claimDeleter is an [Applier] whose StatefulSets have claims.
type claimDeleter interface {
	DeleteClaims(ctx context.Context, owner object.Object, set *appsv1.StatefulSet) ([]*corev1.PersistentVolumeClaim, error)
}

// deleteClaims deletes the claims of a StatefulSet, if the resource asks for that.
func (r *componentRun) deleteClaims(ctx context.Context, e entry) error {
	set, exists := r.pass.owned[e.key].(*appsv1.StatefulSet)
	deleter, can := r.pass.env.Applier.(claimDeleter)
	if !e.DeleteClaims || !exists || !can {
		return nil
	}
	deleted, err := deleter.DeleteClaims(ctx, r.pass.owner, set)
	for _, claim := range deleted {
		key := object.Key{GVK: claimKind, Namespace: claim.Namespace, Name: claim.Name}
		r.recordResult(key, apply.Result{Op: object.OpDeleted, Live: claim}, e.key.Short()+" is removed with its data")
	}
	return err
}
