package apply

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/fieldset"
	"github.com/armature-go/armature/object"
)

// StatusFieldManager returns the field manager of the owner's own status. It does not contain the
// owner's UID: the status subresource accepts no UID as a precondition, so a late write for a deleted
// owner may reach its successor, and the successor's next pass has to be able to correct it.
func (a *Applier) StatusFieldManager() string { return a.controller + "/status" }

// statusKey returns the key of the record of an owner's status.
func statusKey(key object.Key) object.Key {
	key.GVK.Kind += "/status"
	return key
}

// ApplyStatus applies the status of the owner. Fields that it applied before and that are left out now
// disappear; those of others stay. It sends nothing if the owner, as it was read, has the status
// already. It returns the status as the server answered, or nil if nothing was sent.
//
// The first write to an owner has its resource version as a precondition, so that it does not reach a
// successor of the same name. A [*condition.WaitError] says that the owner has changed, a
// [*ContestedError] that somebody overwrites the status each time.
func (a *Applier) ApplyStatus(ctx context.Context, owner object.Object, status map[string]any) (map[string]any, error) {
	key, err := object.KeyOf(a.client.Scheme(), owner)
	if err != nil {
		return nil, err
	}
	if m := (migration{manager: a.StatusFieldManager(), subresource: "status"}); a.hasFormerManager(owner, m) {
		if owner, err = a.migrateStatusManagers(ctx, key, owner, m); err != nil || owner == nil {
			return nil, err
		}
	}
	content := fieldset.HashTree(status)
	rec, seen := a.records.get(owner.GetUID(), statusKey(key))
	same, err := a.hasStatus(owner, status, rec, seen && rec.desired == content)
	if err != nil {
		return nil, err
	}
	if same {
		return nil, nil //nolint:nilnil // nothing was sent
	}
	undated := fieldset.HashTree(withoutTimes(status))
	overwritten := seen && rec.payload == undated
	if contested := a.contestedError(owner, statusKey(key), object.OpUpdated); overwritten && contested != nil {
		return nil, contested
	}
	precondition := ""
	if !seen {
		precondition = owner.GetResourceVersion()
	}
	live, err := a.sendStatus(skipRepairIfDecoded(ctx, owner), key, status, precondition)
	if apierrors.IsInvalid(err) {
		if err := a.removeRetiredConditions(ctx, key, owner, status); err != nil {
			return nil, classifyError(err, "patch", key)
		}
		live, err = a.sendStatus(ctx, key, status, "")
	}
	if isUnreadable(err) {
		if err = a.repairManagedFields(ctx, key, err); err == nil {
			live, err = a.sendStatus(ctx, key, status, "")
		}
	}
	switch {
	case apierrors.IsNotFound(err):
		return nil, a.checkOwnerIsGone(ctx, owner, key)
	case apierrors.IsConflict(err):
		return nil, condition.NewWait(key.Short()+" changed meanwhile", conflictRetry)
	case isUnreadable(err):
		return nil, unreadableError(err, statusKey(key))
	case err != nil:
		return nil, classifyError(err, "patch", key)
	}
	if overwritten {
		a.saveFight(owner, statusKey(key), object.OpUpdated, a.getFight(owner, statusKey(key), object.OpUpdated).withCorrections(a.now(), correction{cause: statusOverwritten}))
	}
	a.records.put(owner.GetUID(), statusKey(key), record{uid: live.GetUID(), resourceVersion: live.GetResourceVersion(), desired: content, payload: undated, verifiedAt: a.now()})
	got, _ := live.Object["status"].(map[string]any) // the server has validated it
	return got, nil
}

// hasStatus reports whether the owner has the status already. Written says that the status is the one
// of the record.
func (a *Applier) hasStatus(owner object.Object, status map[string]any, rec record, written bool) (bool, error) {
	switch {
	case a.isBehindStatusWrite(rec, owner): // so the record is newer
		return written, nil
	case written && rec.resourceVersion == owner.GetResourceVersion() && CheckDecoded("", owner) != nil: // its status may be incomplete
		return true, nil //nolint:nilerr // the status itself reports that the owner cannot be decoded
	}
	return a.statusMatches(owner, status)
}

// withoutTimes returns a status without the transition times of its conditions: two instances that
// write the same status in turns differ in them.
func withoutTimes(status map[string]any) map[string]any {
	list, ok := status["conditions"].([]any)
	if !ok {
		return status
	}
	status = maps.Clone(status)
	conditions := slices.Clone(list)
	for i, c := range conditions {
		if fields, ok := c.(map[string]any); ok {
			fields = maps.Clone(fields)
			delete(fields, "lastTransitionTime")
			conditions[i] = fields
		}
	}
	status["conditions"] = conditions
	return status
}

// migrateStatusManagers takes over the status fields of former managers and returns the owner as the
// server answered; nil if it is gone.
func (a *Applier) migrateStatusManagers(ctx context.Context, key object.Key, owner object.Object, m migration) (object.Object, error) {
	live, err := object.NewForKind(a.client.Scheme(), key.GVK)
	if err != nil {
		return nil, err
	}
	if live, err = getUnchecked(ctx, a.apiReader, key, live); err != nil {
		return nil, classifyError(err, "get", key)
	}
	if live == nil || live.GetUID() != owner.GetUID() {
		return nil, nil //nolint:nilnil // the owner is gone
	}
	if a.hasFormerManager(live, m) {
		if live, err = a.migrateManagers(ctx, key, live, m); err != nil {
			return nil, classifyError(err, "patch", key)
		}
	}
	return live, nil
}

// StatusNewer reports whether the owner, as it was read, is older than the last status that was written
// for it, as with a cache that lags. After a minute it no longer assumes that.
func (a *Applier) StatusNewer(owner object.Object) bool {
	key, err := object.KeyOf(a.client.Scheme(), owner)
	if err != nil {
		return false
	}
	rec, ok := a.records.get(owner.GetUID(), statusKey(key))
	return ok && a.isBehindStatusWrite(rec, owner)
}

// isBehindStatusWrite reports whether the owner, as it was read, is older than the status in the record,
// for as long as a cache may lag.
func (a *Applier) isBehindStatusWrite(rec record, owner object.Object) bool {
	return isNewer(rec.resourceVersion, owner.GetResourceVersion()) && a.now().Sub(rec.verifiedAt) < maxCacheLag
}

// OwnStatus returns the fields of the owner's status, as it was read, that this controller has written
// and still owns.
func (a *Applier) OwnStatus(owner object.Object) (map[string]any, error) {
	fields, err := a.fieldSets.Get(findManagedFields(owner, a.StatusFieldManager(), "status"), "")
	if err != nil {
		return nil, err
	}
	own, _ := fields.Field("status").Select(fieldset.Extract(owner, "status")).(map[string]any)
	return own, nil
}

// statusMatches reports whether the owner has the status, and this controller owns it.
func (a *Applier) statusMatches(owner object.Object, status map[string]any) (bool, error) {
	fields, err := a.fieldSets.Get(findManagedFields(owner, a.StatusFieldManager(), "status"), "")
	if err != nil || fields.None() {
		return false, err
	}
	desired, err := toJSONTree(status)
	return err == nil && fields.MatchesStatus(desired, owner), err
}

// sendStatus applies the status. The resource version is a precondition; empty is none.
func (a *Applier) sendStatus(ctx context.Context, key object.Key, status map[string]any, resourceVersion string) (*unstructured.Unstructured, error) {
	tree, err := toJSONTree(status)
	if err != nil {
		return nil, err
	}
	u := &unstructured.Unstructured{Object: map[string]any{"status": tree}}
	u.SetGroupVersionKind(key.GVK)
	u.SetNamespace(key.Namespace)
	u.SetName(key.Name)
	if resourceVersion != "" {
		u.SetResourceVersion(resourceVersion)
	}
	if !a.usePatch {
		return u, a.client.Status().Apply(ctx, newApplyConfiguration(u), client.FieldOwner(a.StatusFieldManager()), client.ForceOwnership)
	}
	patch, err := newApplyPatch(u.Object)
	if err != nil {
		return nil, err
	}
	return u, a.client.Status().Patch(ctx, u, patch, client.FieldOwner(a.StatusFieldManager()), client.ForceOwnership, skipDuplicateKeyCheck)
}

// removeRetiredConditions removes conditions that the operator no longer reports and that the server
// keeps, because somebody else owns a part of them.
func (a *Applier) removeRetiredConditions(ctx context.Context, key object.Key, owner object.Object, status map[string]any) error {
	own, err := a.OwnStatus(owner)
	if err != nil {
		return err
	}
	written := conditionTypes(own["conditions"])
	live, _ := fieldset.Extract(owner, "status").(map[string]any)
	reported := conditionTypes(status["conditions"])
	steps := []patchStep{{Op: "test", Path: "/metadata/uid", Value: owner.GetUID()}}
	liveTypes := conditionTypes(live["conditions"])
	for i, t := range slices.Backward(liveTypes) { // from the end, so that the indexes stay correct
		if slices.Contains(written, t) && !slices.Contains(reported, t) {
			at := fmt.Sprintf("/status/conditions/%d", i)
			steps = append(steps, patchStep{Op: "test", Path: at + "/type", Value: t}, patchStep{Op: "remove", Path: at})
		}
	}
	if len(steps) == 1 {
		return nil
	}
	return a.patch(ctx, key, "status", steps)
}

func conditionTypes(list any) []string {
	var items []struct {
		Type string `json:"type"`
	}
	raw, err := json.Marshal(list)
	if err != nil || json.Unmarshal(raw, &items) != nil {
		return nil
	}
	var types []string
	for _, item := range items {
		types = append(types, item.Type)
	}
	return types
}

// toJSONTree converts typed values into maps, lists and scalars, with numbers as the server's answers
// have them. It returns a status that has no others as it is.
func toJSONTree(status map[string]any) (map[string]any, error) {
	if isJSONTree(status) {
		return status, nil
	}
	raw, err := json.Marshal(status)
	if err != nil {
		return nil, err
	}
	var tree map[string]any
	err = utiljson.Unmarshal(raw, &tree)
	return tree, err
}

// isJSONTree reports whether a value consists of what JSON decodes into.
func isJSONTree(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		for _, sub := range v {
			if !isJSONTree(sub) {
				return false
			}
		}
		return true
	case []any:
		return !slices.ContainsFunc(v, func(item any) bool { return !isJSONTree(item) })
	case nil, string, bool, int64, float64:
		return true
	default:
		return false
	}
}

// checkOwnerIsGone returns an error if the owner still exists although its status was not found.
func (a *Applier) checkOwnerIsGone(ctx context.Context, owner object.Object, key object.Key) error {
	live, _ := a.readOwner(ctx, key) // a deleted namespace takes the permission along
	if live.UID == "" || live.UID != owner.GetUID() {
		return nil
	}
	return fmt.Errorf("%s has no status subresource; add it to the CustomResourceDefinition", key.GVK.Kind)
}
