package operator

import (
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

func TestAPostponedStatusComesFirstWhenItIsDue(t *testing.T) {
	var now time.Time
	o := newQueueOrder(func() time.Time { return now })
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
