package apply

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

// Delete deletes the object if it is the owner's, which takes a reference or mark, the component
// label and the field manager. It releases an object that the owner shares with others. It uses only
// the name of obj, decides by a live read, and deletes exactly what that returned. An object that
// does not exist, is being deleted or is somebody else's is no error, and neither is a kind that the
// cluster does not serve. Dependents are deleted in the background or, if the kind table says so,
// first. If somebody creates the object again each time, it stays for a while, with a note. A
// [*condition.WaitError] says that the object keeps changing.
func (a *Applier) Delete(ctx context.Context, owner, obj object.Object) (Result, error) {
	key, existing, err := a.getForRemoval(ctx, obj)
	if err != nil || !a.isDeletable(owner, existing) {
		return Result{Op: object.OpNone, Live: existing}, err
	}
	if a.isBackingOff(owner, key, object.OpDeleted) {
		notes, again := a.fightNotes(owner, key)
		return Result{Op: object.OpNone, Live: existing, RequeueAfter: again, Again: again, Notes: notes}, nil
	}
	return a.removeFromOwner(ctx, owner, key, func(live object.Object) (object.Op, error) {
		switch {
		case !a.isDeletable(owner, live):
			return object.OpNone, nil
		case shares(owner, live):
			return a.leaveShared(ctx, owner, live, key)
		case tracks(owner, live):
			if err := a.ensureOwnerNotRecreated(ctx, owner); err != nil {
				return object.OpDeleted, err
			}
		}
		return object.OpDeleted, a.deleteIfUnchanged(ctx, live, key)
	})
}

// removeFromOwner deletes or releases an object by a function that decides from a live read. It tries
// again a few times if the object has changed since, as its status often does.
func (a *Applier) removeFromOwner(ctx context.Context, owner object.Object, key object.Key, do func(live object.Object) (object.Op, error)) (Result, error) {
	for range 5 {
		live, err := a.get(ctx, a.apiReader, key)
		if err != nil || live == nil {
			return Result{Op: object.OpNone}, err
		}
		op, err := do(live)
		switch {
		case op == object.OpNone:
			return Result{Op: op, Live: live}, nil
		case apierrors.IsNotFound(err):
			return Result{Op: object.OpNone}, nil
		case isPreconditionFailed(err):
			continue
		case err != nil:
			return Result{}, classifyError(err, map[object.Op]string{object.OpDeleted: "delete", object.OpReleased: "patch"}[op], key)
		}
		a.countRemoval(owner, live, key, op)
		return Result{Op: op, Live: live}, nil
	}
	return Result{}, condition.NewWait(key.Short()+" changed meanwhile", conflictRetry)
}

// deleteIfUnchanged deletes an object, if it has not changed since it was read.
func (a *Applier) deleteIfUnchanged(ctx context.Context, live object.Object, key object.Key) error {
	uid, version := live.GetUID(), live.GetResourceVersion()
	dependents := metav1.DeletePropagationBackground
	if a.kinds.Find(key.GVK).Foreground {
		dependents = metav1.DeletePropagationForeground
	}
	return a.client.Delete(ctx, live, client.Preconditions{UID: &uid, ResourceVersion: &version}, client.PropagationPolicy(dependents))
}

// getForRemoval reads an object that is to be removed; nil if it does not exist, or the cluster does
// not serve its kind.
func (a *Applier) getForRemoval(ctx context.Context, obj object.Object) (object.Key, object.Object, error) {
	key, err := object.KeyOf(a.client.Scheme(), obj)
	if err != nil {
		return object.Key{}, nil, err
	}
	existing, err := object.NewForKind(a.client.Scheme(), key.GVK)
	if err == nil {
		existing, err = getInto(ctx, a.client, key, existing)
	}
	if meta.IsNoMatchError(err) {
		return key, nil, nil
	}
	if err != nil {
		return object.Key{}, nil, classifyError(err, "get", key)
	}
	return key, existing, nil
}

// isDeletable reports whether the object exists, is not being deleted, and may be by the owner.
func (a *Applier) isDeletable(owner, existing object.Object) bool {
	return existing != nil && existing.GetDeletionTimestamp() == nil && a.mayDelete(owner, existing)
}

// Release removes the owner's reference or marks, and the component label, from the object, so that it
// outlives the owner, and gives up the ownership of its fields. It uses only the name of obj. An
// object that does not exist or does not refer to the owner stays as it is. A
// [*condition.WaitError] says that the object keeps changing.
func (a *Applier) Release(ctx context.Context, owner, obj object.Object) (Result, error) {
	key, err := object.KeyOf(a.client.Scheme(), obj)
	if err != nil {
		return Result{}, err
	}
	existing, err := a.get(ctx, a.client, key)
	if err != nil || existing == nil {
		return Result{Op: object.OpNone}, err
	}
	if releaseSteps(owner, existing) == nil {
		return Result{Op: object.OpNone, Live: existing}, nil
	}
	return a.releaseLive(ctx, owner, key)
}

// ReleaseAll releases the objects of [Applier.Owned], and those that this process has applied and the
// cache does not show yet.
func (a *Applier) ReleaseAll(ctx context.Context, owner object.Object, kinds []schema.GroupVersionKind) error {
	owned, err := a.Owned(ctx, owner, kinds)
	if err != nil {
		return err
	}
	keys := a.records.keys(owner.GetUID())
	for _, obj := range owned {
		key, err := object.KeyOf(a.client.Scheme(), obj)
		if err != nil {
			return err
		}
		if !a.HasApplied(owner, key) {
			keys = append(keys, key)
		}
	}
	for _, key := range keys {
		if !slices.Contains(kinds, key.GVK) {
			continue
		}
		if _, err := a.releaseLive(ctx, owner, key); err != nil {
			return err
		}
	}
	return nil
}

func (a *Applier) releaseLive(ctx context.Context, owner object.Object, key object.Key) (Result, error) {
	return a.removeFromOwner(ctx, owner, key, func(live object.Object) (object.Op, error) {
		if len(a.otherOwners(owner, live)) > 0 && shares(owner, live) {
			return a.leaveShared(ctx, owner, live, key)
		}
		steps := releaseSteps(owner, live)
		if steps == nil {
			return object.OpNone, nil
		}
		a.dropRemovedVersions(ctx, key, live)
		return object.OpReleased, a.patch(ctx, key, "", append(steps, setManagedFieldsSteps(live, a.managedFieldsWithout(owner, live, key))...))
	})
}

// releaseSteps returns the patch that removes the owner from an object; nil if there is nothing to remove.
func releaseSteps(owner, existing object.Object) []patchStep {
	var steps []patchStep
	switch at := referenceIndex(existing.GetOwnerReferences(), owner.GetUID()); {
	case at >= 0:
		steps = removeReferenceSteps(owner, existing, at)
	case tracks(owner, existing):
		steps = removeMarksSteps(owner, existing)
	default:
		return nil
	}
	if _, labelled := existing.GetLabels()[ComponentLabel]; labelled {
		steps = append(steps, patchStep{Op: "remove", Path: "/metadata/labels/armature.dev~1component"})
	}
	return steps
}

// managedFieldsWithout returns the managed fields of a live object without those of the owner's
// manager and of the controller. If no manager was left, the server would assign all fields to an
// unknown one, with which the next apply would conflict. So the controller keeps the name, which
// nobody can change.
func (a *Applier) managedFieldsWithout(owner, live object.Object, key object.Key) []any {
	entries := []any{map[string]any{
		"manager": a.controller, "operation": metav1.ManagedFieldsOperationUpdate, "apiVersion": key.GVK.GroupVersion().String(),
		"fieldsType": "FieldsV1", "fieldsV1": map[string]any{"f:metadata": map[string]any{"f:name": map[string]any{}}},
	}}
	for _, e := range live.GetManagedFields() {
		if e.Subresource != "" || e.Manager != a.FieldManager(owner) && e.Manager != a.controller {
			entries = append(entries, e)
		}
	}
	return entries
}

// Owned lists the owner's objects of the given kinds from the cache, in all its namespaces: those that
// [Applier.Delete] would delete or release. The cache needs the index [OwnerIndex]. The objects belong
// to the cache and must not be changed.
func (a *Applier) Owned(ctx context.Context, owner object.Object, kinds []schema.GroupVersionKind) ([]object.Object, error) {
	var owned []object.Object
	for _, gvk := range kinds {
		found, err := a.listIndexed(ctx, owner, gvk)
		if err != nil {
			return nil, err
		}
		for _, obj := range found {
			obj, err := a.readYourWrites(owner.GetUID(), object.Key{GVK: gvk, Namespace: obj.GetNamespace(), Name: obj.GetName()}, obj)
			if err != nil {
				return nil, err
			}
			if a.mayDelete(owner, obj) {
				owned = append(owned, withKind(a.client.Scheme(), obj, gvk))
			}
		}
	}
	return owned, nil
}

func (a *Applier) listIndexed(ctx context.Context, owner object.Object, gvk schema.GroupVersionKind) ([]object.Object, error) {
	if a.listByOwner != nil {
		return a.listByOwner(gvk, owner.GetUID())
	}
	return a.listObjects(ctx, gvk, owner.GetNamespace(), client.MatchingFields{OwnerIndex: string(owner.GetUID())}, client.UnsafeDisableDeepCopy)
}

// withKind returns an object that tells its kind. Objects of the cache have no kind set, and for most
// of them the Go type is enough.
func withKind(scheme *runtime.Scheme, obj object.Object, gvk schema.GroupVersionKind) object.Object {
	if known, err := object.GVK(scheme, obj); err == nil && known == gvk {
		return obj
	}
	copied, _ := obj.DeepCopyObject().(object.Object) // of the same type
	copied.GetObjectKind().SetGroupVersionKind(gvk)
	return copied
}

// Tracked lists those objects of [Applier.Owned] that garbage collection does not delete with the
// owner. It reads live what this process has created and the cache does not show yet.
func (a *Applier) Tracked(ctx context.Context, owner object.Object, kinds []schema.GroupVersionKind) ([]object.Object, error) {
	return a.listTracked(ctx, owner, kinds, func(string) bool { return true })
}

// TrackedOutside is [Applier.Tracked] without the owner's own namespace. It makes no request there: the
// operator may have lost its permissions before the owner is gone.
func (a *Applier) TrackedOutside(ctx context.Context, owner object.Object, kinds []schema.GroupVersionKind) ([]object.Object, error) {
	return a.listTracked(ctx, owner, kinds, func(namespace string) bool { return namespace != owner.GetNamespace() })
}

func (a *Applier) listTracked(ctx context.Context, owner object.Object, kinds []schema.GroupVersionKind, in func(namespace string) bool) ([]object.Object, error) {
	owned, err := a.Owned(ctx, owner, kinds)
	if err != nil {
		return nil, err
	}
	shown := map[object.Key]bool{}
	var tracked []object.Object
	for _, obj := range owned {
		key, err := object.KeyOf(a.client.Scheme(), obj)
		if err != nil {
			return nil, err
		}
		if tracks(owner, obj) && in(key.Namespace) {
			shown[key] = true
			tracked = append(tracked, obj)
		}
	}
	for _, key := range a.records.trackedKeys(owner.GetUID()) {
		if shown[key] || !in(key.Namespace) {
			continue
		}
		live, err := a.get(ctx, a.apiReader, key)
		switch {
		case err != nil:
			return nil, err
		case live != nil && tracks(owner, live) && a.mayDelete(owner, live):
			tracked = append(tracked, live)
		default:
			a.records.remove(owner.GetUID(), key)
		}
	}
	return tracked, nil
}

// HasApplied reports whether this process has applied the object for the owner, or has found it up to
// date. Unlike the marks on an object, nobody else can bring that about.
func (a *Applier) HasApplied(owner object.Object, key object.Key) bool {
	_, known := a.records.get(owner.GetUID(), key)
	return known
}

// leaveShared removes the owner from a shared object, given from a live read: it removes the reference
// and transfers the fields to the next owner, whose next apply drops what it does not declare. The
// last owner deletes the object, because nobody would collect it.
func (a *Applier) leaveShared(ctx context.Context, owner, live object.Object, key object.Key) (object.Op, error) {
	if len(live.GetOwnerReferences()) == 1 {
		return object.OpDeleted, a.deleteIfUnchanged(ctx, live, key)
	}
	return object.OpReleased, a.transferFields(ctx, owner, live, key)
}

// transferFields removes the owner's reference, and gives its fields to the next owner, if there is
// one of this controller.
func (a *Applier) transferFields(ctx context.Context, owner, live object.Object, key object.Key) error {
	a.dropRemovedVersions(ctx, key, live)
	refs := live.GetOwnerReferences()
	steps := removeReferenceSteps(owner, live, referenceIndex(refs, owner.GetUID()))
	others := a.otherOwners(owner, live)
	if len(others) == 0 {
		return a.patch(ctx, key, "", append(steps, setManagedFieldsSteps(live, a.managedFieldsWithout(owner, live, key))...))
	}
	to := migration{manager: a.controller + "/" + string(others[0].UID), owners: slices.DeleteFunc(slices.Clone(refs), func(ref metav1.OwnerReference) bool { return ref.UID == owner.GetUID() })}
	entries, err := a.mergeFormerManagers(live.GetManagedFields(), to)
	if err != nil {
		return fmt.Errorf("reading the managed fields of %s: %w", key.Short(), err)
	}
	return a.patch(ctx, key, "", append(steps, setManagedFieldsSteps(live, entries)...))
}

// removeReferenceSteps returns the patch that removes the owner's reference, which is at the index.
func removeReferenceSteps(owner, existing object.Object, at int) []patchStep {
	ref := fmt.Sprintf("/metadata/ownerReferences/%d", at)
	return []patchStep{
		{Op: "test", Path: "/metadata/uid", Value: existing.GetUID()},
		{Op: "test", Path: ref + "/uid", Value: owner.GetUID()},
		{Op: "remove", Path: ref},
	}
}

// removeMarksSteps returns the patch that removes the marks of a tracked object.
func removeMarksSteps(owner, existing object.Object) []patchStep {
	const (
		mark  = "armature.dev~1owner"
		drain = "armature.dev~1drain"
	)
	steps := []patchStep{
		{Op: "test", Path: "/metadata/uid", Value: existing.GetUID()},
		{Op: "test", Path: "/metadata/labels/" + mark, Value: owner.GetUID()},
		{Op: "remove", Path: "/metadata/labels/" + mark},
	}
	for _, note := range [][2]string{{OwnerMark, mark}, {DrainMark, drain}} {
		if _, noted := existing.GetAnnotations()[note[0]]; noted {
			steps = append(steps, patchStep{Op: "remove", Path: "/metadata/annotations/" + note[1]})
		}
	}
	return steps
}

// DeletePod deletes a pod so that its workload replaces it. It does nothing unless the workload is the
// owner's and controls the pod, and the pod has not changed since it was read.
func (a *Applier) DeletePod(ctx context.Context, owner, workload object.Object, pod *corev1.Pod) (Result, error) {
	if !a.isDeletable(owner, workload) || !metav1.IsControlledBy(pod, workload) {
		return Result{Op: object.OpNone}, nil
	}
	key := object.Key{GVK: corev1.SchemeGroupVersion.WithKind("Pod"), Namespace: pod.Namespace, Name: pod.Name}
	switch err := a.deleteIfUnchanged(ctx, pod.DeepCopy(), key); {
	case apierrors.IsNotFound(err), isPreconditionFailed(err):
		return Result{Op: object.OpNone}, nil
	case err != nil:
		return Result{}, classifyError(err, "delete", key)
	}
	return Result{Op: object.OpDeleted, Live: pod}, nil
}
