package apply

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/fieldset"
	"github.com/armature-go/armature/object"
)

// An apply does not remove fields that another field manager owns. Where that manager was this
// controller, under another name or for an earlier UID of the owner, the applier merges its fields
// into the current manager's once, and the next apply removes those that are no longer declared.
// Managed fields can be written by a patch of the main resource only; the server ignores a change
// of them on a subresource.

// migration names the field manager that takes over, of the object itself or of its status.
type migration struct {
	manager, subresource string
	owners               []metav1.OwnerReference // of the object, whose fields stay theirs
	drained              bool                    // a drain may have amended the object; applying it again undoes that
}

func (a *Applier) migrationTo(owner, obj object.Object) migration {
	_, drained := obj.GetAnnotations()[DrainMark]
	return migration{manager: a.FieldManager(owner), owners: obj.GetOwnerReferences(), drained: drained}
}

// needsMigration reports whether the object is the owner's and has fields of former managers.
func (a *Applier) needsMigration(owner, obj object.Object) bool {
	if !slices.ContainsFunc(obj.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
		return e.Subresource == "" && !a.isFieldManagerOf(owner, e.Manager)
	}) {
		return false // as for nearly all objects of the cache
	}
	return (ownsByMetadata(owner, obj) || a.isTrackedByPredecessor(owner, obj)) && a.hasFormerManager(obj, a.migrationTo(owner, obj))
}

func (a *Applier) hasFormerManager(obj object.Object, m migration) bool {
	return slices.ContainsFunc(obj.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool { return a.isFormerManager(e, m) })
}

// isFormerManager reports whether an entry belongs to a manager that the migration replaces: one of
// [Options.FormerManagers], or this controller for another owner or for a drain.
func (a *Applier) isFormerManager(e metav1.ManagedFieldsEntry, m migration) bool {
	if e.Subresource != m.subresource || e.Manager == m.manager || fieldset.Raw(&e) == "" {
		return false
	}
	formerName := strings.TrimSuffix(e.Manager, strings.TrimPrefix(m.manager, a.controller)) // a renamed controller had the same suffix
	if slices.Contains(a.formerManagers, e.Manager) || slices.Contains(a.formerManagers, formerName) || m.drained && e.Manager == a.controller {
		return true
	}
	uid, ours := strings.CutPrefix(e.Manager, a.controller+"/")
	return ours && m.subresource == "" && e.Operation == metav1.ManagedFieldsOperationApply && len(uid) == uidLength && referenceIndex(m.owners, types.UID(uid)) < 0
}

const uidLength = 36 // of the text of a UUID

// migrateManagers hands the fields of all former managers to the current one and returns the object
// as the server answered. The object given has to come from a live read. A [*condition.WaitError]
// says that it has changed since, and that nothing was written.
func (a *Applier) migrateManagers(ctx context.Context, key object.Key, live object.Object, m migration) (object.Object, error) {
	a.dropRemovedVersions(ctx, key, live)
	entries, err := a.mergeFormerManagers(live.GetManagedFields(), m)
	if err != nil {
		return nil, fmt.Errorf("reading the managed fields of %s: %w", key.Short(), err)
	}
	after, err := a.patchObject(ctx, key, "", setManagedFieldsSteps(live, entries))
	if apierrors.IsConflict(err) {
		return nil, condition.NewWait(key.Short()+" changed meanwhile", conflictRetry)
	}
	return after, err
}

// mergeFormerManagers returns the managed fields after the migration: the entries of the former
// managers are merged into that of the current one.
func (a *Applier) mergeFormerManagers(entries []metav1.ManagedFieldsEntry, m migration) ([]metav1.ManagedFieldsEntry, error) {
	var kept, merged []metav1.ManagedFieldsEntry
	ours := metav1.ManagedFieldsEntry{Manager: m.manager, Subresource: m.subresource, Operation: metav1.ManagedFieldsOperationApply, FieldsType: "FieldsV1"}
	for _, e := range entries {
		own := e.Manager == m.manager && e.Subresource == m.subresource && e.Operation == metav1.ManagedFieldsOperationApply
		if !own && !a.isFormerManager(e, m) {
			kept = append(kept, e)
			continue
		}
		merged = append(merged, e)
		if own || ours.APIVersion == "" {
			ours.APIVersion, ours.Time = e.APIVersion, e.Time
		}
	}
	var err error
	ours.FieldsV1, err = fieldset.Union(merged...)
	return append(kept, ours), err
}

// A version that was removed from a CustomResourceDefinition stays in the managed fields of objects
// that were written by it. The API server refuses every apply to such an object and to its status,
// and ignores other changes of its managed fields. So the applier removes the entries of that
// version, which takes the permission to patch the object itself.

// repairManagedFields removes the entries of removed versions from an object that the server refuses
// to apply to, so that another attempt may succeed.
func (a *Applier) repairManagedFields(ctx context.Context, key object.Key, refused error) error {
	live, err := a.patchNothing(ctx, key)
	if err == nil && a.dropRemovedVersions(ctx, key, live) {
		err = a.patch(ctx, key, "", setManagedFieldsSteps(live, live.GetManagedFields()))
	}
	switch {
	case apierrors.IsNotFound(err): // so there is nothing to repair
		return nil
	case apierrors.IsConflict(err):
		return condition.NewWait(key.Short()+" changed meanwhile", conflictRetry)
	case apierrors.IsForbidden(err):
		return &condition.InvalidError{
			Field: key.Short(), Problem: fmt.Sprintf("the API server applies nothing to it: %v", refused), RequeueAfter: unreadableRetry,
			Fix: fmt.Sprintf("if that is a version which its definition has no more, let the operator patch %s, so that it can take the version out of the managed fields", resourceName(err, key)),
		}
	case err != nil:
		return classifyError(err, "patch", key)
	}
	return nil
}

// dropRemovedVersions removes the entries in memory, from an object that was read live, and reports
// whether there were any. Entries of this controller move to the current version instead: without
// them the next apply would not remove fields that are no longer declared.
func (a *Applier) dropRemovedVersions(ctx context.Context, key object.Key, live object.Object) bool {
	removed := map[string]bool{key.GVK.GroupVersion().String(): false}
	var kept []metav1.ManagedFieldsEntry
	found := false
	for _, e := range live.GetManagedFields() {
		if _, asked := removed[e.APIVersion]; !asked {
			removed[e.APIVersion] = a.isVersionRemoved(ctx, key, e.APIVersion)
		}
		if removed[e.APIVersion] {
			found = true
			if !isOwnManager(e, a.controller, a.formerManagers) {
				continue
			}
			e.APIVersion = key.GVK.GroupVersion().String()
		}
		kept = append(kept, e)
	}
	if found {
		live.SetManagedFields(kept)
	}
	return found
}

// isVersionRemoved asks the server whether it no longer serves an object by a version of its kind. A
// REST mapper may remember removed versions. It asks by a dry run, because a write by another
// version loses the fields that this version does not have.
func (a *Applier) isVersionRemoved(ctx context.Context, key object.Key, apiVersion string) bool {
	key.GVK = schema.FromAPIVersionAndKind(apiVersion, key.GVK.Kind)
	_, err := a.patchNothing(ctx, key, client.DryRunAll)
	return apierrors.IsNotFound(err) || meta.IsNoMatchError(err)
}
