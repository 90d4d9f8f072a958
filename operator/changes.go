package operator

import (
	"context"
	"encoding/binary"
	"hash/fnv"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
)

// revalidateAfter is about how long the reconciler trusts that nothing has changed because it
// saw no change. Then a pass compares everything again: a store that was restored from a backup
// can hold other objects under the same resource versions.
const revalidateAfter = 20 * time.Minute

// passInputs is everything that a pass over an owner depends on: the version of the owner, and
// how many changes the watches have shown of its objects and of its facts. Components are pure
// functions, so a pass with the inputs of a pass that changed nothing would change nothing.
//
// The reconciler takes the inputs before it reads anything: a change during the pass makes the
// inputs of the next pass differ. The zero value equals no real inputs; without a version, the
// owner has not been read yet.
type passInputs struct {
	uid     types.UID
	version string
	changes changeCounts
}

// changeCounts says how many changes the watches have shown. An event may show an owner that
// has not changed; its version tells.
type changeCounts struct {
	owner  uint64 // events of the owner itself
	others uint64 // changes of its objects and facts
}

// changeCounter counts the changes that concern each owner. It is safe for concurrent use.
type changeCounter struct {
	namespaces []string // in which the operator watches owners; none means all

	mu      sync.Mutex
	counts  map[types.NamespacedName]changeCounts
	orphans map[types.NamespacedName]types.UID // owners that were deleted with --cascade=orphan
}

// count returns the counts of an owner, and counts its changes from now on.
func (c *changeCounter) count(owner types.NamespacedName) changeCounts {
	c.mu.Lock()
	defer c.mu.Unlock()
	n, ok := c.counts[owner]
	if !ok {
		if c.counts == nil {
			c.counts = map[types.NamespacedName]changeCounts{}
		}
		c.counts[owner] = n
	}
	return n
}

// countChange counts a change of an object or fact of the owner.
func (c *changeCounter) countChange(owner types.NamespacedName) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n, ok := c.counts[owner]; ok {
		n.others++
		c.counts[owner] = n
	}
}

// ownerPredicate returns a predicate that counts the events of owners and lets all of them
// through. Predicates run before the event enqueues the owner, so the pass sees the new count.
func (c *changeCounter) ownerPredicate() predicate.Predicate {
	note := func(obj client.Object) bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		name := client.ObjectKeyFromObject(obj)
		if slices.Contains(obj.GetFinalizers(), metav1.FinalizerOrphanDependents) { // the garbage collector removes this finalizer soon
			if c.orphans == nil {
				c.orphans = map[types.NamespacedName]types.UID{}
			}
			c.orphans[name] = obj.GetUID()
		}
		if n, ok := c.counts[name]; ok {
			n.owner++
			c.counts[name] = n
		}
		return true
	}
	return predicate.Funcs{
		CreateFunc: func(e event.CreateEvent) bool { return note(e.Object) },
		UpdateFunc: func(e event.UpdateEvent) bool {
			return e.ObjectOld == e.ObjectNew || note(e.ObjectNew) // a resync shows the same object again
		},
		DeleteFunc:  func(e event.DeleteEvent) bool { return note(e.Object) },
		GenericFunc: func(e event.GenericEvent) bool { return note(e.Object) },
	}
}

func (c *changeCounter) forget(owner types.NamespacedName) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.counts, owner)
	delete(c.orphans, owner)
}

// isOrphaning reports whether the owner was deleted with --cascade=orphan.
func (c *changeCounter) isOrphaning(name types.NamespacedName, uid types.UID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.orphans[name] == uid
}

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// enqueueOwners returns a handler that enqueues the owners of an object, and counts its changes
// for them.
func (c *changeCounter) enqueueOwners(owner *meta.RESTMapping) handler.EventHandler {
	news := func(obj client.Object, changed bool, q queue) {
		for _, name := range c.ownersOf(obj, owner) {
			if changed {
				c.countChange(name)
			}
			q.Add(reconcile.Request{NamespacedName: name})
		}
	}
	return handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, q queue) { news(e.Object, true, q) },
		UpdateFunc: func(_ context.Context, e event.UpdateEvent, q queue) {
			changed := e.ObjectOld != e.ObjectNew // a resync shows the same object again
			if changed {
				news(e.ObjectOld, true, q) // the object may have had another owner
			}
			news(e.ObjectNew, changed, q)
		},
		DeleteFunc:  func(_ context.Context, e event.DeleteEvent, q queue) { news(e.Object, true, q) },
		GenericFunc: func(_ context.Context, e event.GenericEvent, q queue) { news(e.Object, true, q) },
	}
}

// ownersOf returns the names of the owners, of the given kind, that an object refers to.
func (c *changeCounter) ownersOf(obj client.Object, owner *meta.RESTMapping) []types.NamespacedName {
	var names []types.NamespacedName
	for _, ref := range obj.GetOwnerReferences() {
		if schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind).GroupKind() != owner.GroupVersionKind.GroupKind() {
			continue
		}
		name := types.NamespacedName{Name: ref.Name}
		if owner.Scope.Name() == meta.RESTScopeNameNamespace {
			name.Namespace = obj.GetNamespace()
		}
		names = append(names, name)
	}
	kind, name, ok := apply.TrackedBy(obj)
	switch {
	case !ok, kind != owner.GroupVersionKind.GroupKind(), (name.Namespace == "") != (owner.Scope.Name() == meta.RESTScopeNameRoot):
		return names
	case name.Namespace != "" && len(c.namespaces) > 0 && !slices.Contains(c.namespaces, name.Namespace): // another instance watches it
		return names
	}
	return append(names, name)
}

// skipUntilChanged remembers the inputs of a pass that changed nothing, and returns when the
// owner gets the next one. That is after requeueAfter at the latest; 0 means that the pass knows
// of nothing that changes by itself.
func (r *reconciler) skipUntilChanged(state *ownerState, inputs passInputs, requeueAfter time.Duration) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	delay := revalidateDelay(state.uid)
	if state.retryPending = requeueAfter > 0 && requeueAfter <= delay; state.retryPending {
		delay = requeueAfter
	}
	state.lastInputs, state.unchangedSince = inputs, r.env.Now()
	state.revalidateAt = state.unchangedSince.Add(delay)
	return delay
}

// unchangedFor returns how long the owner needs no pass, because the last one had the same
// inputs and changed nothing. It returns 0 if the owner needs a pass, or must be read to
// decide. The last pass of such an owner did not find it being deleted, and lacked no permission.
func (r *reconciler) unchangedFor(name types.NamespacedName, inputs passInputs) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	state := r.owners[name]
	switch {
	case state == nil || state.lastInputs == passInputs{}:
		return 0
	case state.lastInputs.changes == inputs.changes: // no event came
	case state.lastInputs.uid == inputs.uid && state.lastInputs.version == inputs.version && state.lastInputs.changes.others == inputs.changes.others:
		state.lastInputs.changes = inputs.changes // the events showed no change
	default:
		return 0
	}
	now := r.env.Now()
	if now.Round(0).Before(state.unchangedSince) { // the wall clock was set back, so transition times may lie in the future
		return 0
	}
	return state.revalidateAt.Sub(now)
}

// statusEventTimeout is how long a pass waits for the watch to show the status of the pass before.
const statusEventTimeout = 200 * time.Millisecond

// awaitStatusEvent reports whether to postpone a pass, because the cache has yet to show the status that the
// last one wrote. That event causes a pass in any case, which then covers the other writes too. It postpones
// only once for each write, so a watch that lags holds up nothing.
func (r *reconciler) awaitStatusEvent(name types.NamespacedName, cached component.Owner) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	state := r.owners[name]
	if state == nil || !state.awaitsStatus {
		return false
	}
	state.awaitsStatus = false
	return r.applier.StatusNewer(cached)
}

// revalidateAll enqueues every owner for a pass that renders and compares everything. An owner
// that waits for a retry keeps waiting: it gets a pass as from a resync.
func (r *reconciler) revalidateAll() {
	r.epoch.Add(1)
	r.mu.Lock()
	names := slices.Collect(maps.Keys(r.owners))
	for name, state := range r.owners {
		if !state.retryPending {
			r.changes.countChange(name)
		}
	}
	r.mu.Unlock()
	r.watches.enqueue(names)
}

// nextPassDue returns how long it takes until an unchanged owner gets a pass by itself.
func (r *reconciler) nextPassDue() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	due := revalidateAfter
	for _, state := range r.owners {
		if state.retryPending {
			due = min(due, state.revalidateAt.Sub(r.env.Now()))
		}
	}
	return due
}

// revalidateDelay spreads revalidateAfter over the owners, so that their passes do not
// coincide.
func revalidateDelay(uid types.UID) time.Duration {
	h := fnv.New64a()
	_, _ = h.Write([]byte(uid)) // a hash never fails to write
	spread := time.Duration(binary.BigEndian.Uint16(h.Sum(nil))) * revalidateAfter / 2 / (1 << 16)
	return revalidateAfter*3/4 + spread
}

// hasChanges reports whether a pass changed anything but the status.
func hasChanges(res component.Result) bool {
	return len(res.Changes) > 0 || slices.ContainsFunc(res.Reports, func(rep component.Report) bool { return len(rep.Changes) > 0 })
}
