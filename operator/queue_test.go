package operator

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

func TestAPostponedStatusComesFirstWhenItIsDue(t *testing.T) {
	var now time.Time
	o := newQueueOrder(func() time.Time { return now }, &changeCounter{})
	request := func(name any) reconcile.Request {
		return reconcile.Request{NamespacedName: types.NamespacedName{Name: fmt.Sprint(name)}}
	}
	pop := func(want any) {
		t.Helper()
		if got := o.Pop(); got != request(want) {
			t.Fatalf("got %s, want %v", got.Name, want)
		}
	}
	for i := range minBacklog {
		if o.postponeIfBusy(request("early").NamespacedName) {
			t.Fatalf("the controller is busy with %d owners", i)
		}
		o.Push(request(i))
	}
	for _, name := range []string{"due", "idle"} {
		if !o.postponeIfBusy(request(name).NamespacedName) {
			t.Fatal("the controller is not busy")
		}
		o.Push(request(name))
		now = now.Add(firstStatusDelay / 3)
	}
	pop(0)
	now = now.Add(firstStatusDelay / 2)
	pop("due")
	o.Push(request("due")) // it comes first only once
	for i := 1; i < minBacklog; i++ {
		pop(i)
	}
	pop("due")
	pop("idle") // before its time, since nobody else waits
	if o.Len() != 0 || len(o.due) != 0 {
		t.Errorf("%d owners and %d times are left", o.Len(), len(o.due))
	}
}

// The owner "ready" has written its status. The steps say what happens until a worker is free.
func TestAFollowUpGivesWay(t *testing.T) {
	for steps, want := range map[string]string{
		"done status other":             "other ready",
		"status done other":             "other ready",
		"done status resync other":      "other ready",
		"done status other later":       "ready other",
		"done status object other":      "ready other",
		"object done status other":      "ready other",
		"done status edit other":        "ready other",
		"edit status done other":        "ready other",
		"done status other object edit": "other ready",
	} {
		var now time.Time
		changes := &changeCounter{}
		o := newQueueOrder(func() time.Time { return now }, changes)
		q := workqueue.NewTypedWithConfig(workqueue.TypedQueueConfig[reconcile.Request]{Queue: o})
		ready := reconcile.Request{NamespacedName: types.NamespacedName{Name: "ready"}}
		ownerEvent := func() {
			changes.ownerPredicate().Generic(event.GenericEvent{Object: &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Name: ready.Name}}})
			q.Add(ready)
		}
		q.Add(ready)
		q.Get()
		o.expectFollowUp(ready.NamespacedName, changes.count(ready.NamespacedName))
		for step := range strings.FieldsSeq(steps) {
			map[string]func(){
				"done":   func() { q.Done(ready) },
				"status": ownerEvent,
				"edit":   ownerEvent,
				"object": func() { changes.countChange(ready.NamespacedName); q.Add(ready) },
				"resync": func() { q.Add(ready) },
				"other":  func() { q.Add(reconcile.Request{NamespacedName: types.NamespacedName{Name: "other"}}) },
				"later":  func() { now = now.Add(followUpDelay) },
			}[step]()
		}
		var got []string
		for q.Len() > 0 {
			req, _ := q.Get()
			got = append(got, req.Name)
		}
		if strings.Join(got, " ") != want || len(o.expected) != 0 {
			t.Errorf("%s: the order is %q, want %q; %d follow-ups are left", steps, got, want, len(o.expected))
		}
		q.ShutDown()
	}
}
