package operator

import (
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
)

// queueOrder is the order of a work queue: first come, first served, except that an owner whose status is
// postponed comes first when that is due. It is safe for concurrent use.
type queueOrder struct {
	now func() time.Time

	mu        sync.Mutex
	waiting   []reconcile.Request
	postponed []reconcile.Request
	due       map[types.NamespacedName]time.Time // of postponed statuses
}

func newQueueOrder(now func() time.Time) *queueOrder {
	return &queueOrder{now: now, due: map[types.NamespacedName]time.Time{}}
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
	if len(o.waiting) < minBacklog {
		return false
	}
	o.due[owner] = o.now().Add(firstStatusDelay)
	return true
}

// Touch implements [workqueue.Queue].
func (*queueOrder) Touch(reconcile.Request) {}

// Push implements [workqueue.Queue].
func (o *queueOrder) Push(req reconcile.Request) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if _, ok := o.due[req.NamespacedName]; ok {
		o.postponed = append(o.postponed, req)
	} else {
		o.waiting = append(o.waiting, req)
	}
}

// Len implements [workqueue.Queue].
func (o *queueOrder) Len() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.waiting) + len(o.postponed)
}

// Pop implements [workqueue.Queue].
func (o *queueOrder) Pop() (req reconcile.Request) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.waiting) > 0 && (len(o.postponed) == 0 || o.now().Before(o.due[o.postponed[0].NamespacedName])) {
		req, o.waiting = o.waiting[0], o.waiting[1:]
		return req
	}
	req, o.postponed = o.postponed[0], o.postponed[1:]
	delete(o.due, req.NamespacedName)
	return req
}
