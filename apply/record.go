package apply

import (
	"context"
	"encoding/binary"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"

	"github.com/armature-go/armature/internal/fieldset"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

// How long to wait before the next attempt:
// noMatchRetry for a kind that the cluster does not serve, because discovery has no watch;
// namespaceRetry for a namespace that does not exist;
// unreadableRetry for an object that the server could not decode, as a new version of its kind may;
// conflictRetry for the cache, if an object is newer than what was read.
const (
	noMatchRetry    = 30 * time.Second
	namespaceRetry  = 30 * time.Second
	unreadableRetry = 5 * time.Minute
	conflictRetry   = 200 * time.Millisecond
)

// record is the state of an object after the last apply, or after the last check that an apply would
// change nothing.
type record struct {
	uid             types.UID
	resourceVersion string
	pendingWrite    *pendingWrite // the server's answer, if the cache does not show it yet; else nil

	desired     fieldset.Hash   // of the desired tree and the options
	digest      string          // of what that tree was made from; empty if it is not known
	inputs      uint64          // a hash of what the object was rendered from; 0 if it is not known
	revision    uint64          // a hash of the revision at which it was found to have that digest; 0 if there is none
	apiVersion  string          // of our entry in the managed fields
	fields      fieldset.Fields // in that entry
	projection  fieldset.Hash   // of the values of those fields
	exact       bool            // the values are the desired ones
	alwaysApply bool            // the server stores something under another name, so that the object cannot show it
	tracked     bool            // garbage collection does not delete it with its owner

	verifiedAt      time.Time     // when an answer of the server or the projection showed that this is so
	revalidateAfter time.Duration // how long that counts

	ignored []kind.Ignored // desired changes that the server does not allow
	payload fieldset.Hash  // of the tree that was sent; zero if it is the desired one

	recreation *recreationCheck // the last one; nil if there was none
}

// records holds one record for each object of each owner.
type records struct {
	mu      sync.Mutex
	kinds   []*schema.GroupVersionKind // a controller has few
	byOwner map[types.UID]map[recordKey]*record
	taken   map[types.UID][]object.Key // objects that already existed when the owner tried to create them
}

// recordKey is an [object.Key] in half the memory.
type recordKey struct {
	kind            *schema.GroupVersionKind // one of records.kinds
	namespace, name string
}

// keyOf must be called with the lock held.
func (r *records) keyOf(key object.Key) recordKey {
	i := slices.IndexFunc(r.kinds, func(k *schema.GroupVersionKind) bool { return k.Kind == key.GVK.Kind && *k == key.GVK })
	if i < 0 {
		r.kinds, i = append(r.kinds, new(key.GVK)), len(r.kinds)
	}
	return recordKey{r.kinds[i], key.Namespace, key.Name}
}

func (k recordKey) objectKey() object.Key {
	return object.Key{GVK: *k.kind, Namespace: k.namespace, Name: k.name}
}

func (r *records) markTaken(owner types.UID, key object.Key) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.taken == nil {
		r.taken = map[types.UID][]object.Key{}
	}
	r.taken[owner] = append(r.taken[owner], key)
}

func (r *records) isTaken(owner types.UID, key object.Key) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Contains(r.taken[owner], key)
}

func (r *records) get(owner types.UID, key object.Key) (record, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if rec := r.byOwner[owner][r.keyOf(key)]; rec != nil {
		return *rec, true
	}
	return record{}, false
}

func (r *records) put(owner types.UID, key object.Key, rec record) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byOwner == nil {
		r.byOwner = map[types.UID]map[recordKey]*record{}
	}
	if r.byOwner[owner] == nil {
		r.byOwner[owner] = map[recordKey]*record{}
	}
	if old := r.byOwner[owner][r.keyOf(key)]; old != nil {
		rec.recreation, rec.pendingWrite = old.recreation, old.pendingWrite // they do not depend on this apply
	}
	r.byOwner[owner][r.keyOf(key)] = &rec
}

// update changes a record, if there is one.
func (r *records) update(owner types.UID, key object.Key, change func(*record)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if rec := r.byOwner[owner][r.keyOf(key)]; rec != nil {
		change(rec)
	}
}

// setPendingWrite stores an answer that the cache does not show yet; nil if it shows the last one.
func (r *records) setPendingWrite(owner types.UID, key object.Key, ahead *pendingWrite) {
	r.update(owner, key, func(rec *record) { rec.pendingWrite = ahead })
}

func (r *records) remove(owner types.UID, key object.Key) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.byOwner[owner], r.keyOf(key))
}

// keys returns the keys of all objects of the owner.
func (r *records) keys(owner types.UID) []object.Key {
	r.mu.Lock()
	defer r.mu.Unlock()
	keys := make([]object.Key, 0, len(r.byOwner[owner]))
	for key := range r.byOwner[owner] {
		keys = append(keys, key.objectKey())
	}
	return keys
}

// trackedKeys returns the keys of the owner's tracked objects.
func (r *records) trackedKeys(owner types.UID) []object.Key {
	r.mu.Lock()
	defer r.mu.Unlock()
	var keys []object.Key
	for key, rec := range r.byOwner[owner] {
		if rec.tracked {
			keys = append(keys, key.objectKey())
		}
	}
	return keys
}

// Forget drops all records of an owner. Call it when the owner is gone.
func (a *Applier) Forget(owner types.UID) {
	a.records.mu.Lock()
	defer a.records.mu.Unlock()
	delete(a.records.byOwner, owner)
	delete(a.records.taken, owner)
	a.fights.mu.Lock()
	defer a.fights.mu.Unlock()
	delete(a.fights.byOwner, owner)
}

// isNewer reports whether resource version a is later than b. It is false for versions that cannot be
// compared.
func isNewer(a, b string) bool {
	order, err := resourceversion.CompareResourceVersion(a, b)
	return err == nil && order > 0
}

const (
	// maxCacheLag is how long the applier assumes that an object which is older than its own
	// write comes from a cache that lags. After that the store may have been restored from a
	// backup, which counts from an earlier number.
	maxCacheLag = time.Minute

	// revalidateEvery is about how long the applier relies on what it cannot see in the object:
	// that the server would fill in the same values again, and that an equal resource version
	// means an equal object.
	revalidateEvery = 20 * time.Minute
)

// isUpToDate reports whether applying the request would change nothing in the object, which is ours
// and not being deleted. It decides by the object as it was read and by the record of the last apply,
// without a request.
func (a *Applier) isUpToDate(ctx context.Context, req request, existing object.Object) (bool, error) {
	rec, ok := a.records.get(req.owner.GetUID(), req.key)
	if !ok {
		return a.rebuildRecord(req, existing)
	}
	now := a.now()
	old := now.Sub(rec.verifiedAt) > rec.revalidateAfter
	switch version := existing.GetResourceVersion(); {
	case rec.alwaysApply || rec.desired != req.hash || rec.uid != existing.GetUID():
		return false, nil
	case old && !rec.exact:
		return false, nil
	case version == rec.resourceVersion && !old:
		a.warnStrippedManagedFields(ctx, req.owner, rec, existing)
		return true, nil
	}
	if !a.hasRecordedFields(req.owner, &rec, existing) {
		if len(req.options.Yield)+len(req.options.Ignore) == 0 {
			return false, nil
		}
		return a.rebuildRecord(req, existing) // the change may be in a field that we leave to others
	}
	if len(rec.ignored) > 0 { // the server may accept by now what it did not then
		if p, err := a.newPayload(req, existing); err != nil || p.hash() != rec.payload {
			return false, err
		}
	}
	rec.resourceVersion, rec.verifiedAt = existing.GetResourceVersion(), now
	a.records.put(req.owner.GetUID(), req.key, rec)
	return true, nil
}

// hasRecordedFields reports whether we own the same fields of an object as the record says, with the same values.
func (a *Applier) hasRecordedFields(owner object.Object, rec *record, live object.Object) bool {
	own := a.findOwnEntry(owner, live)
	fields, _ := a.fieldSets.Get(own, owner.GetUID()) // fields that cannot be parsed differ from the record's
	return own != nil && own.APIVersion == rec.apiVersion && fields == rec.fields && rec.fields.Project(live) == rec.projection
}

// warnStrippedManagedFields logs once if objects lack the managed fields that the server had sent.
// Then only an equal resource version shows that nothing has changed, and every write of somebody else
// costs an apply.
func (a *Applier) warnStrippedManagedFields(ctx context.Context, owner object.Object, rec record, existing object.Object) {
	if a.checkedManagedFields.Load() || rec.fields.None() || rec.pendingWrite != nil { // with a pending write the object does not come from the cache
		return
	}
	if a.findOwnEntry(owner, existing) == nil {
		logr.FromContextOrDiscard(ctx).Info("every write of somebody else costs an apply, because the cache drops all managed fields; use apply.Transform as its transform")
	}
	a.checkedManagedFields.Store(true)
}

// rebuildRecord decides for an object without a record, as after a restart: an apply would change
// nothing if the fields that we own are exactly the desired ones.
func (a *Applier) rebuildRecord(req request, existing object.Object) (bool, error) {
	own := a.findOwnEntry(req.owner, existing)
	if own == nil || own.APIVersion != req.key.GVK.GroupVersion().String() {
		return false, nil
	}
	if missing, err := req.missesGeneratedValue(existing); err != nil || missing {
		return false, err
	}
	rec, err := a.inferRecord(req, existing, own)
	if err != nil || !rec.exact {
		return false, err
	}
	rec.inputs = 0 // another process may have made it from others
	a.records.put(req.owner.GetUID(), req.key, rec)
	return true, nil
}

// inferRecord returns the record that an apply would have left. Most objects have the desired tree as it is,
// so it tries that before it compares immutable fields, which takes much longer.
func (a *Applier) inferRecord(req request, existing object.Object, own *metav1.ManagedFieldsEntry) (record, error) {
	if !req.keepsLiveValues() {
		if rec, err := a.newRecord(req, payload{tree: req.tree}, existing, own); err != nil || rec.exact {
			return rec, err
		}
	}
	p, err := a.newPayload(req, existing)
	if err != nil || req.options.Recreate && needsRecreation(p.ignored) {
		return record{}, err
	}
	return a.newRecord(req, p, existing, own)
}

// recordAnswer stores the record of an apply.
func (a *Applier) recordAnswer(ctx context.Context, req request, p payload, live object.Object) error {
	rec, err := a.newRecord(req, p, live, a.findOwnEntry(req.owner, live))
	if err != nil {
		return err
	}
	if !rec.alwaysApply && !rec.exact {
		missing := rec.fields.FindUnresolved(withoutIdentity(p.tree), live)
		rec.alwaysApply = missing != ""
		if before, _ := a.records.get(req.owner.GetUID(), req.key); missing != "" && !before.alwaysApply {
			logr.FromContextOrDiscard(ctx).Info("applying in every pass: the server stores under another name what is sent", "object", req.key.String(), "field", req.options.Secrets.Text(missing))
		}
	}
	a.records.put(req.owner.GetUID(), req.key, rec)
	return nil
}

// newRecord returns the record of an object to which the payload was applied, or would change nothing, given
// our entry in its managed fields.
func (a *Applier) newRecord(req request, p payload, live object.Object, own *metav1.ManagedFieldsEntry) (record, error) {
	fields, err := a.fieldSets.Get(own, req.owner.GetUID())
	rec := record{
		uid: live.GetUID(), resourceVersion: live.GetResourceVersion(), desired: req.hash, inputs: req.inputs,
		verifiedAt: a.now(), revalidateAfter: revalidateAfter(req.key), alwaysApply: fields.None() || fields.Opaque(),
		tracked: req.options.Ownership == object.Tracked, ignored: p.ignored, payload: p.hash(),
	}
	if !rec.alwaysApply {
		rec.apiVersion, rec.fields = own.APIVersion, fields
		rec.projection, rec.exact = fields.Project(live), fields.Matches(withoutIdentity(p.tree), live)
	}
	return rec, err
}

// withoutIdentity returns a tree without the fields that identify the object, which no manager owns.
func withoutIdentity(tree map[string]any) map[string]any {
	out := maps.Clone(tree)
	delete(out, "apiVersion")
	delete(out, "kind")
	if meta, ok := out["metadata"].(map[string]any); ok {
		kept := maps.Clone(meta)
		for _, k := range []string{"name", "namespace", "uid"} {
			delete(kept, k)
		}
		out["metadata"] = kept
	}
	return out
}

// requeueAfter returns when to apply an object again although no change of it will be seen; 0 if that
// is not necessary.
func (a *Applier) requeueAfter(req request) time.Duration {
	rec, ok := a.records.get(req.owner.GetUID(), req.key)
	switch {
	case !ok, rec.pendingWrite == nil && rec.exact:
		return 0
	case rec.pendingWrite != nil:
		return maxCacheLag // the cache has caught up by then, or never will
	}
	return max(rec.revalidateAfter-a.now().Sub(rec.verifiedAt), 0) + time.Second
}

// revalidateAfter returns how long a record counts: about revalidateEvery, and different for each object
// so that they do not all end at once.
func revalidateAfter(key object.Key) time.Duration {
	sum := fieldset.HashTree(key.String())
	spread := time.Duration(binary.BigEndian.Uint16(sum[:])) * revalidateEvery / 2 / (1 << 16)
	return revalidateEvery*3/4 + spread
}
