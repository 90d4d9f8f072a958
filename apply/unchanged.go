package apply

import (
	"time"

	"github.com/armature-go/armature/internal/fieldset"
	"github.com/armature-go/armature/object"
)

// IsUnchanged reports whether [Applier.Apply] would certainly do nothing and have nothing to report, because
// neither the desired object nor the live one has changed since the last call. It costs a fraction of that
// call, as it builds no tree and reads nothing. Live is the object from [Applier.Owned], or nil.
//
// It recognizes only calls that had the returned digest as [object.ApplyOptions].Digest.
func (a *Applier) IsUnchanged(owner object.Object, component string, desired, live object.Object, options object.ApplyOptions) (digest string, unchanged bool) {
	key, err := object.KeyOf(a.client.Scheme(), desired)
	if err != nil || options.Ownership != object.Controlled || options.GrowStorage { // these depend on other objects, too
		return "", false
	}
	sum := fieldset.Digest(component, desired, dropHints(options))
	digest = string(sum[:])
	rec, _ := a.records.get(owner.GetUID(), key)
	if live == nil || rec.digest != digest || !rec.isSettled(live, a.now()) {
		return digest, false
	}
	notes, _ := a.fightNotes(owner, key)
	deleting := owner.GetDeletionTimestamp() != nil || live.GetDeletionTimestamp() != nil
	return digest, len(notes) == 0 && !deleting && len(a.otherOwners(owner, live)) == 0 && !a.needsMigration(owner, live)
}

// isSettled reports whether the record is about this version of the object, and leaves nothing to check or report.
func (r *record) isSettled(live object.Object, now time.Time) bool {
	current := r.uid == live.GetUID() && r.resourceVersion == live.GetResourceVersion() && now.Sub(r.verifiedAt) <= r.revalidateAfter
	return current && r.exact && !r.alwaysApply && r.pendingWrite == nil && len(r.ignored) == 0
}

// rememberDigest stores the digest of a request that has succeeded, unless a fight has postponed it.
func (a *Applier) rememberDigest(req request) {
	a.records.update(req.owner.GetUID(), req.key, func(rec *record) {
		if rec.desired == req.hash {
			rec.digest = req.options.Digest
		}
	})
}
