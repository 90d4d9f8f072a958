package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/object"
)

// tearDown tears down an owner that is being deleted, and creates nothing any more. The garbage
// collector deletes the objects that refer to the owner; the operator deletes the objects that
// it tracks, and its finalizer keeps the owner until they are gone.
func (p *pass) tearDown(ctx context.Context) (ctrl.Result, error) {
	deleteObjects := p.deleteObjects
	if p.access.blocked.reason(p.name.Namespace) != "" { // which only a terminating namespace gets past
		deleteObjects = p.deleteOutsideNamespace
	}
	changes, err := deleteObjects(ctx)
	if err == nil {
		p.forgetOwner(p.name)
		return ctrl.Result{}, nil
	}
	_, fromComponent := errors.AsType[*componentError](err)
	if requeueAfter, stale := isStaleOwner(err); stale && !fromComponent {
		return ctrl.Result{RequeueAfter: requeueAfter}, nil
	}
	res := component.Failed(p.env, p.owner, err)
	res.Changes = changes
	_, requeueAfter, err := p.finish(ctx, res)
	return ctrl.Result{RequeueAfter: requeueAfter}, err
}

// reportForeignFinalizers says in the status of a deleted owner whose finalizers keep it.
func (p *pass) reportForeignFinalizers(ctx context.Context) (ctrl.Result, error) {
	p.watches.setTargets(p.name, nil)
	if len(p.owner.GetFinalizers()) == 0 || p.access.blocked.reason(p.name.Namespace) != "" {
		return ctrl.Result{}, nil
	}
	p.applier.Forget(p.owner.GetUID()) // so the write has a precondition, and cannot reach a new owner of that name
	message := "being deleted, and waiting for other controllers to remove their finalizers: " + strings.Join(p.owner.GetFinalizers(), ", ")
	_, requeueAfter, err := p.finish(ctx, p.notReady(condition.Blocked, message))
	return ctrl.Result{RequeueAfter: requeueAfter}, err
}

// finalizersSuffix names the finalizers that keep a deleted object; it is empty for other objects.
func finalizersSuffix(obj object.Object) string {
	if obj.GetDeletionTimestamp() == nil || len(obj.GetFinalizers()) == 0 {
		return ""
	}
	return " (kept by finalizer " + strings.Join(obj.GetFinalizers(), " and ") + ")"
}

// componentError is an error of the author's components during a deletion. It is always
// reported: a wait in it does not mean that the cache is stale.
type componentError struct{ error }

func (e *componentError) Unwrap() error { return e.error }

// deleteObjects drains and deletes the objects that the owner tracks, and removes the finalizer
// once they are gone. Until then it returns a wait.
func (p *pass) deleteObjects(ctx context.Context) ([]component.Change, error) {
	// The cache has an owner before the event handlers see it.
	if slices.Contains(p.owner.GetFinalizers(), metav1.FinalizerOrphanDependents) || p.changes.isOrphaning(p.name, p.owner.GetUID()) {
		return nil, p.releaseAll(ctx)
	}
	p.components, p.buildErr = p.builder.Components(ctx, p.owner, p.reads, &p.state.secrets)
	if _, notSynced := errors.AsType[*notSyncedError](p.buildErr); notSynced {
		return nil, &componentError{p.buildErr}
	}
	if p.buildErr != nil && p.spec.External && !p.isNamespaceTerminating(ctx) {
		return nil, &componentError{fmt.Errorf("cannot clean up outside the cluster: %w; to delete without that, remove the operator's finalizer", p.buildErr)}
	}
	env := p.env
	env.Observer = p.reads
	changes, err := component.Teardown(ctx, env, p.owner, p.components)
	if err != nil {
		return changes, &componentError{err}
	}
	p.reportChanges(ctx, "", changes)
	tracked, err := p.applier.Tracked(ctx, p.owner, p.access.owns)
	if err != nil {
		return nil, err
	}
	awaited := p.awaitedObjects(tracked)
	if err := p.checkDrained(awaited); err != nil {
		return nil, &componentError{err}
	}
	if p.buildErr != nil {
		ctrl.LoggerFrom(ctx).Error(p.buildErr, "an owner is deleted although its components cannot be built")
	}
	return p.deleteTracked(ctx, tracked, awaited)
}

// awaitedObjects returns the tracked objects that keep the owner until they are gone: those
// that the operator made. Labels and annotations do not prove that, since anybody who may write
// an object can set them, with a finalizer that nobody removes. So only objects count that the
// components declare or that this process has applied. If the components cannot be built, all
// objects count but those in other namespaces.
func (p *pass) awaitedObjects(tracked []object.Object) []object.Object {
	declared := p.declaredKeys()
	return slices.DeleteFunc(slices.Clone(tracked), func(obj object.Object) bool {
		key, err := object.KeyOf(p.env.Scheme, obj)
		ours := err != nil || slices.Contains(declared, key) || p.applier.HasApplied(p.owner, key)
		return !ours && (p.buildErr == nil || key.Namespace != "" && key.Namespace != p.owner.GetNamespace())
	})
}

// deleteTracked deletes the tracked objects, and removes the finalizer from the owner once none
// of the awaited ones is left. Until then it returns a wait.
func (p *pass) deleteTracked(ctx context.Context, tracked, awaited []object.Object) ([]component.Change, error) {
	keys := make([]object.Key, len(tracked))
	objects := map[object.Key]object.Object{}
	for i, obj := range tracked {
		var err error
		if keys[i], err = object.KeyOf(p.env.Scheme, obj); err != nil {
			return nil, err
		}
		objects[keys[i]] = obj
	}
	sortForRemoval(keys, p.declaredKeys())
	var changes []component.Change
	var errs []error
	var remaining []string
	for _, key := range keys {
		res, err := p.applier.Delete(ctx, p.owner, objects[key])
		if res.Op == object.OpDeleted {
			changes = append(changes, component.Change{Object: res.Live, Key: key, Op: res.Op, Cause: "its owner is being deleted"})
		}
		errs = append(errs, err)
		if slices.Contains(awaited, objects[key]) {
			remaining = append(remaining, key.GVK.Kind+" "+strings.TrimPrefix(key.Namespace+"/"+key.Name, "/")+finalizersSuffix(objects[key]))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return changes, err
	}
	if len(remaining) == 0 {
		return changes, p.applier.RemoveFinalizer(ctx, p.owner)
	}
	return changes, &condition.WaitError{Message: "being deleted, and waiting until these are gone: " + strings.Join(remaining, ", ")}
}

// deleteOutsideNamespace is deleteObjects for an owner whose namespace is being deleted, after
// the operator has lost its permissions there. Kubernetes deletes the objects in the namespace,
// which must not wait for the operator.
func (p *pass) deleteOutsideNamespace(ctx context.Context) ([]component.Change, error) {
	p.tryRemoveDriven(ctx)
	tracked, err := p.applier.TrackedOutside(ctx, p.owner, p.access.owns)
	if err != nil {
		return nil, err
	}
	return p.deleteTracked(ctx, tracked, tracked)
}

// tryRemoveDriven gives the drivers that finalize one attempt, and logs if that fails.
func (p *pass) tryRemoveDriven(ctx context.Context) {
	components, err := p.builder.Components(ctx, p.owner, p.reads, &p.state.secrets)
	if err == nil {
		env := p.env
		env.Observer, env.Owns = p.reads, nil
		_, err = component.Teardown(ctx, env, p.owner, components)
	}
	if err != nil {
		ctrl.LoggerFrom(ctx).Info("an owner is deleted with its namespace, and may leave something behind outside the cluster", "cause", err.Error())
	}
}

// isNamespaceTerminating reports whether the owner's namespace is being deleted; false if the
// operator may not read it.
func (p *pass) isNamespaceTerminating(ctx context.Context) bool {
	if p.owner.GetNamespace() == "" {
		return false
	}
	ns := &metav1.PartialObjectMetadata{}
	ns.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Namespace"))
	err := p.live.Get(ctx, types.NamespacedName{Name: p.owner.GetNamespace()}, ns)
	return err == nil && ns.DeletionTimestamp != nil
}

// releaseAll releases all objects of an owner that is deleted with --cascade=orphan. The
// garbage collector does that as well for objects that refer to the owner, but it deletes those
// that it has not seen yet.
func (p *pass) releaseAll(ctx context.Context) error {
	if err := p.applier.ReleaseAll(ctx, p.owner, p.access.owns); err != nil {
		return err
	}
	return p.applier.RemoveFinalizer(ctx, p.owner)
}

// checkDrained returns an error if objects must be drained before their deletion, but their
// component, or all of them, cannot be built. Other objects are deleted all the same.
func (p *pass) checkDrained(tracked []object.Object) error {
	undrained := map[string][]string{} // by component
	for _, obj := range tracked {
		if _, drains := obj.GetAnnotations()[apply.DrainMark]; !drains || obj.GetDeletionTimestamp() != nil {
			continue
		}
		key, err := object.KeyOf(p.env.Scheme, obj)
		if err != nil {
			return err
		}
		name := obj.GetLabels()[apply.ComponentLabel]
		undrained[name] = append(undrained[name], key.Short())
	}
	causes := map[string]error{}
	for _, c := range p.components {
		causes[c.Name] = c.Err
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(undrained)) {
		if cause := cmp.Or(p.buildErr, causes[name]); cause != nil {
			errs = append(errs, fmt.Errorf("%s cannot be drained: %w; to delete without that, remove the annotation %s", strings.Join(undrained[name], ", "), cause, apply.DrainMark))
		}
	}
	return errors.Join(errs...)
}

// declaredKeys returns the keys of the declared objects, in their order.
func (p *pass) declaredKeys() []object.Key {
	var keys []object.Key
	for d := range build.Declarations(p.components...) {
		if key, err := object.KeyOf(p.env.Scheme, d.Object); err == nil {
			keys = append(keys, key)
		}
	}
	return keys
}

// sortForRemoval sorts objects for their deletion: first those that are not declared, by name,
// then the declared ones in reverse order.
func sortForRemoval(keys, declared []object.Key) {
	slices.SortFunc(keys, func(a, b object.Key) int {
		at, bt := slices.Index(declared, a), slices.Index(declared, b)
		switch {
		case at < 0 && bt < 0:
			return strings.Compare(a.String(), b.String())
		case at < 0 || bt < 0:
			return cmp.Compare(at, bt)
		default:
			return cmp.Compare(bt, at)
		}
	})
}

// removeUnneededFinalizer removes our finalizer from an owner that tracks nothing any more,
// after a pass that ran all components.
func (p *pass) removeUnneededFinalizer(ctx context.Context, res *component.Result) {
	complete := p.buildErr == nil && res.Err == nil && len(res.Reports) == len(p.components)
	if !complete || !p.applier.HasFinalizer(p.owner) || build.MayTrack(p.components) {
		return
	}
	tracked, err := p.applier.Tracked(ctx, p.owner, p.access.owns)
	drains := false
	if err == nil {
		drains, err = component.NeedsDrain(ctx, p.env, p.owner, p.components)
	}
	if err == nil && len(tracked) == 0 && !drains {
		err = p.applier.RemoveFinalizer(ctx, p.owner)
	}
	if requeueAfter, stale := isStaleOwner(err); stale {
		res.RequeueAfter = shorterDelay(res.RequeueAfter, requeueAfter)
		return
	}
	if err != nil {
		failed := component.Failed(p.env, p.owner, err)
		res.Ready, res.Err, res.RequeueAfter = failed.Ready, failed.Err, shorterDelay(res.RequeueAfter, failed.RequeueAfter)
	}
}

// isStaleOwner reports whether an error means that the cached owner was outdated, and when to
// try again. Nobody needs to know of that.
func isStaleOwner(err error) (time.Duration, bool) {
	wait, ok := errors.AsType[*condition.WaitError](err)
	if !ok {
		return 0, false
	}
	return wait.RequeueAfter, wait.RequeueAfter > 0
}
