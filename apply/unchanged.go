package apply

import (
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
	if rec.digest != digest || !a.isSettled(owner, key, &rec, live) {
		return digest, false
	}
	a.records.update(owner.GetUID(), key, func(rec *record) { rec.revision = hashInputs(options.Revision) })
	return digest, true
}

// IsUnchangedAtRevision is [Applier.IsUnchanged] without a desired object, for one that it has found unchanged at the
// same [object.ApplyOptions].Revision.
func (a *Applier) IsUnchangedAtRevision(owner object.Object, key object.Key, live object.Object, revision string) bool {
	if revision == "" {
		return false
	}
	rec, _ := a.records.get(owner.GetUID(), key)
	return rec.revision == hashInputs(revision) && a.isSettled(owner, key, &rec, live)
}

// isSettled reports whether the object is as the record has it, and there is nothing to check or report.
func (a *Applier) isSettled(owner object.Object, key object.Key, rec *record, live object.Object) bool {
	switch {
	case live == nil, rec.uid != live.GetUID(), a.now().Sub(rec.verifiedAt) > rec.revalidateAfter:
		return false
	case !rec.exact, rec.alwaysApply, rec.pendingWrite != nil, len(rec.ignored) > 0:
		return false
	case owner.GetDeletionTimestamp() != nil, live.GetDeletionTimestamp() != nil, len(a.otherOwners(owner, live)) > 0, a.needsMigration(owner, live):
		return false
	}
	if notes, _ := a.fightNotes(owner, key); len(notes) > 0 {
		return false
	}
	version := live.GetResourceVersion()
	if version == rec.resourceVersion {
		return true
	}
	if !ownsByMetadata(owner, live) || !a.hasRecordedFields(owner, rec, live) {
		return false
	}
	a.records.update(owner.GetUID(), key, func(rec *record) { rec.resourceVersion = version }) // a status, or a field of somebody else
	return true
}

// rememberDigest stores the digest of a request that has succeeded, unless a fight has postponed it.
func (a *Applier) rememberDigest(req request) {
	a.records.update(req.owner.GetUID(), req.key, func(rec *record) {
		if rec.revision = 0; rec.desired == req.hash {
			rec.digest = req.options.Digest
		}
	})
}
