package operator

import (
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

const (
	// minBacklog is how many owners wait for a pass when the controller counts as busy.
	minBacklog = 32

	// firstStatusDelay is how long a busy controller postpones the first status of a new owner. If the
	// owner is ready by then, that saves a write.
	firstStatusDelay = time.Second

	// followUpDelay is how long the pass that follows the status of a ready owner gives way to others.
	// It rarely finds anything to do.
	followUpDelay = 30 * time.Second
)

// queueOrder is the order of a work queue: first come, first served, with two exceptions. An owner whose status is
// postponed comes first when that is due. A follow-up comes last until it is due. It is safe for concurrent use.
type queueOrder struct {
	now     func() time.Time
	changes *changeCounter

	mu        sync.Mutex
	waiting   []reconcile.Request
	postponed []reconcile.Request
	followUps []reconcile.Request
	due       map[types.NamespacedName]time.Time // of postponed statuses
	expected  map[types.NamespacedName]followUp
}

// followUp is a pass that has no other cause than the status that the pass before has written.
type followUp struct {
	before changeCounts // when that pass began
	due    time.Time
}

func newQueueOrder(now func() time.Time, changes *changeCounter) *queueOrder {
	return &queueOrder{now: now, changes: changes, due: map[types.NamespacedName]time.Time{}, expected: map[types.NamespacedName]followUp{}}
}

// newQueue returns the queue that controller-runtime would make, with this order.
func (o *queueOrder) newQueue(name string, limiter workqueue.TypedRateLimiter[reconcile.Request]) queue {
	ordered := workqueue.NewTypedWithConfig(workqueue.TypedQueueConfig[reconcile.Request]{Name: name, Queue: o})
	delaying := workqueue.NewTypedDelayingQueueWithConfig(workqueue.TypedDelayingQueueConfig[reconcile.Request]{Name: name, Queue: ordered})
	return workqueue.NewTypedRateLimitingQueueWithConfig(limiter, workqueue.TypedRateLimitingQueueConfig[reconcile.Request]{Name: name, DelayingQueue: delaying})
}

// postponeIfBusy reports whether the controller is busy. If so, the owner, whose pass is running, gets
// its next one after firstStatusDelay however long the queue is.
func (o *queueOrder) postponeIfBusy(owner types.NamespacedName) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.waiting)+len(o.followUps) < minBacklog {
		return false
	}
	o.due[owner] = o.now().Add(firstStatusDelay)
	return true
}

// expectFollowUp is called by a pass that has written nothing but the status, with the counts from its start.
func (o *queueOrder) expectFollowUp(owner types.NamespacedName, before changeCounts) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.expected[owner] = followUp{before, o.now().Add(followUpDelay)}
}

// isFollowUp reports whether the watches have shown no more than the event of the status.
func (o *queueOrder) isFollowUp(owner types.NamespacedName) bool {
	f, ok := o.expected[owner]
	if !ok {
		return false
	}
	n := o.changes.count(owner)
	return n.others == f.before.others && n.owner <= f.before.owner+1
}

// Touch implements [workqueue.Queue]. It is called for an owner that is in the queue already.
func (o *queueOrder) Touch(req reconcile.Request) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if _, ok := o.expected[req.NamespacedName]; ok && !o.isFollowUp(req.NamespacedName) {
		delete(o.expected, req.NamespacedName)
		o.followUps = slices.DeleteFunc(o.followUps, func(other reconcile.Request) bool { return other == req })
		o.waiting = append(o.waiting, req)
	}
}

// Push implements [workqueue.Queue].
func (o *queueOrder) Push(req reconcile.Request) {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch _, postponed := o.due[req.NamespacedName]; {
	case postponed:
		o.postponed = append(o.postponed, req)
	case o.isFollowUp(req.NamespacedName):
		o.followUps = append(o.followUps, req)
	default:
		delete(o.expected, req.NamespacedName)
		o.waiting = append(o.waiting, req)
	}
}

// Len implements [workqueue.Queue].
func (o *queueOrder) Len() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.waiting) + len(o.postponed) + len(o.followUps)
}

// Pop implements [workqueue.Queue].
func (o *queueOrder) Pop() (req reconcile.Request) {
	o.mu.Lock()
	defer o.mu.Unlock()
	var from *[]reconcile.Request
	switch now := o.now(); {
	case len(o.postponed) > 0 && !now.Before(o.due[o.postponed[0].NamespacedName]):
		from = &o.postponed
	case len(o.followUps) > 0 && !now.Before(o.expected[o.followUps[0].NamespacedName].due):
		from = &o.followUps
	case len(o.waiting) > 0:
		from = &o.waiting
	case len(o.postponed) > 0:
		from = &o.postponed
	default:
		from = &o.followUps
	}
	req, *from = (*from)[0], (*from)[1:]
	delete(o.due, req.NamespacedName)
	delete(o.expected, req.NamespacedName)
	return req
}
