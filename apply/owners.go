package apply

import (
	"context"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

// An owner may be deleted and created again while a process still works for the first one, because
// its cache is out of date or another instance leads by now. The UID on an object does not tell which
// of the two exists. So the applier asks the API server before an object changes its owner, and before
// it deletes one that garbage collection would leave.

// readOwner returns the metadata of the owner that has this name now; empty if there is none. It takes
// the permission to list owners, as watching them does.
func (a *Applier) readOwner(ctx context.Context, owner object.Key) (metav1.ObjectMeta, error) {
	found, err := a.listMetadata(ctx, owner, client.MatchingFields{"metadata.name": owner.Name})
	if err != nil || len(found.Items) == 0 {
		return metav1.ObjectMeta{}, err
	}
	return found.Items[0].ObjectMeta, nil
}

// ensureOwnerExists returns a [*condition.WaitError] if the owner, by its UID, does not exist any more,
// or if its deletion has begun since it was read: the garbage collector may have orphaned its objects.
func (a *Applier) ensureOwnerExists(ctx context.Context, owner object.Object, key object.Key) error {
	live, err := a.readOwner(ctx, key)
	if err == nil && (live.UID != owner.GetUID() || live.DeletionTimestamp != nil && owner.GetDeletionTimestamp() == nil) {
		return condition.NewWait(key.Short()+" was deleted meanwhile", conflictRetry)
	}
	return err
}

// ensureOwnerNotRecreated returns a [*condition.WaitError] if another owner has the name of this one by
// now: that one may need the object.
func (a *Applier) ensureOwnerNotRecreated(ctx context.Context, owner object.Object) error {
	key, err := object.KeyOf(a.client.Scheme(), owner)
	if err != nil {
		return err
	}
	live, err := a.readOwner(ctx, key)
	if err == nil && live.UID != "" && live.UID != owner.GetUID() {
		return condition.NewWait(key.Short()+" was deleted and created again meanwhile", conflictRetry)
	}
	return err
}

// ownerLists cache for a minute which owners exist, so that a restored backup of many objects takes
// one list and not one for each object.
type ownerLists struct {
	mu     sync.Mutex
	listed map[object.Key]ownerList // by kind and namespace
}

type ownerList struct {
	version string // of the list
	uids    map[types.UID]bool
	at      time.Time
}

// isRestored reports whether this controller made the object for an owner that is gone: backup tools
// restore objects without their owner references, and owners under new UIDs. The field manager on the
// object names the UID. An object that names another owner, or has lost its component label, does not
// count.
func (a *Applier) isRestored(ctx context.Context, req request, existing object.Object) (bool, error) {
	if !req.inOwnerNamespace() || a.belongsToOther(req.owner, existing) || existing.GetLabels()[ComponentLabel] == "" {
		return false, nil
	}
	for _, e := range existing.GetManagedFields() {
		uid, ours := strings.CutPrefix(e.Manager, a.controller+"/")
		if !ours || len(uid) != uidLength || e.Operation != metav1.ManagedFieldsOperationApply || e.Subresource != "" {
			continue
		}
		lives, err := a.ownerExists(ctx, req.ownerKey, types.UID(uid), existing.GetResourceVersion())
		return err == nil && !lives, err
	}
	return false, nil
}

// ownerExists reports whether an owner of this controller has the UID, in the namespace of the given
// one. An owner whose field manager is on an object existed before the object got its resource version,
// so a newer list has it if it still exists.
func (a *Applier) ownerExists(ctx context.Context, like object.Key, uid types.UID, version string) (bool, error) {
	a.ownerLists.mu.Lock()
	defer a.ownerLists.mu.Unlock()
	kinds := a.ownerKinds
	if len(kinds) == 0 {
		kinds = []schema.GroupVersionKind{like.GVK}
	}
	for _, gvk := range kinds {
		key := object.Key{GVK: gvk, Namespace: like.Namespace}
		known, now := a.ownerLists.listed[key], a.now()
		if known.uids[uid] || isNewer(version, known.version) || now.Sub(known.at) > time.Minute {
			found, err := a.listMetadata(ctx, key)
			if err != nil {
				return false, err
			}
			known = ownerList{version: found.ResourceVersion, uids: map[types.UID]bool{}, at: now}
			for _, owner := range found.Items {
				known.uids[owner.UID] = true
			}
			if a.ownerLists.listed == nil {
				a.ownerLists.listed = map[object.Key]ownerList{}
			}
			a.ownerLists.listed[key] = known
		}
		if known.uids[uid] {
			return true, nil
		}
	}
	return false, nil
}
