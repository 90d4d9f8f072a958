package tree

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/armature-go/armature/internal/cli"
)

// Event is a Kubernetes event about the object of a [Node].
type Event struct {
	Type     string    `json:"type"` // Normal or Warning
	Reason   string    `json:"reason"`
	Message  string    `json:"message,omitempty"`
	Count    int32     `json:"count"`
	LastSeen time.Time `json:"lastSeen"` // in UTC
}

const (
	maxEvents     = 3               // per object
	eventInterval = 5 * time.Second // between two lists: the API server has no cache for events
)

// eventList holds the events that were last listed for an owner.
type eventList struct {
	owner types.UID
	at    time.Time
	items []*unstructured.Unstructured
}

// listEvents returns the events in the namespaces of an owner and its objects. A tree is useful
// without events, so an error only causes a remark.
func (r *Reader) listEvents(ctx context.Context, owner *unstructured.Unstructured, objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	now := r.opts.Now()
	if r.lastEvents.owner == owner.GetUID() && now.Sub(r.lastEvents.at) < eventInterval {
		return r.lastEvents.items
	}
	namespaces := sets.New(eventNamespace(owner))
	for _, obj := range objects {
		if isOwnedBy(owner, obj) {
			namespaces.Insert(eventNamespace(obj))
		}
	}
	events := apiResource{GroupVersionResource: corev1.SchemeGroupVersion.WithResource("events"), kind: "Event"}
	items, err := collectParallel(sets.List(namespaces), func(namespace string) ([]*unstructured.Unstructured, error) {
		return r.list(ctx, listQuery{apiResource: events, namespace: namespace, detail: wholeObject, otherNamespaces: namespace != eventNamespace(owner)})
	})
	if err != nil && ctx.Err() == nil {
		r.remarkOnce("the tree shows no events: %v", err)
	}
	r.lastEvents = eventList{owner.GetUID(), now, items}
	return items
}

// eventNamespace returns the namespace in which Kubernetes records the events of an object.
func eventNamespace(obj *unstructured.Unstructured) string {
	return cmp.Or(obj.GetNamespace(), metav1.NamespaceDefault)
}

// eventsByObject groups the events among the objects by what they are about. It reads the times
// and counts of both event APIs.
func eventsByObject(objects []*unstructured.Unstructured) map[types.UID][]Event {
	out := map[types.UID][]Event{}
	for _, obj := range objects {
		var e corev1.Event
		if obj.GroupVersionKind() != corev1.SchemeGroupVersion.WithKind("Event") || runtime.DefaultUnstructuredConverter.FromUnstructured(obj.Object, &e) != nil {
			continue
		}
		series := cmp.Or(e.Series, &corev1.EventSeries{})
		lastSeen := cmp.Or(series.LastObservedTime.Time, e.LastTimestamp.Time, e.EventTime.Time, e.CreationTimestamp.Time)
		out[e.InvolvedObject.UID] = append(out[e.InvolvedObject.UID], Event{e.Type, e.Reason, e.Message, max(1, e.Count, series.Count), lastSeen.UTC()})
	}
	return out
}

// selectEvents returns the latest events that matter for an object, one per reason, oldest first.
// They include those of hidden objects: only a ReplicaSet says why a Deployment gets no pods.
func (b nodeBuilder) selectEvents(n Node, uid types.UID) []Event {
	events := slices.Clone(b.events[uid])
	for _, obj := range b.dependents[uid] {
		if dependent, _ := findDependentKind(obj.GroupVersionKind().GroupKind()); dependent.hidden {
			events = append(events, b.events[obj.GetUID()]...)
		}
	}
	events = slices.DeleteFunc(events, func(e Event) bool { return !e.mattersFor(n) })
	slices.SortFunc(events, func(a, b Event) int {
		return cmp.Or(a.LastSeen.Compare(b.LastSeen), cmp.Compare(a.Type, b.Type), cmp.Compare(a.Reason, b.Reason), cmp.Compare(a.Message, b.Message))
	})
	var latest []Event
	for _, e := range events {
		latest = append(slices.DeleteFunc(latest, func(earlier Event) bool { return earlier.Reason == e.Reason }), e)
	}
	return latest[max(0, len(latest)-maxEvents):]
}

// mattersFor reports whether the event may explain the present state of a node. Any event may for
// a node that is not ready; for others only a warning that the node has not recovered from.
func (e Event) mattersFor(n Node) bool {
	switch n.Status {
	case "":
		return e.Type == corev1.EventTypeWarning
	case metav1.ConditionTrue:
		return e.Type == corev1.EventTypeWarning && !n.Since.IsZero() && e.LastSeen.Truncate(time.Second).After(n.Since)
	default:
		return true
	}
}

// text formats the event on one line.
func (e Event) text(now time.Time) string {
	count := ""
	if e.Count > 1 {
		count = fmt.Sprintf(" (x%d)", e.Count)
	}
	return cli.EscapeLine(fmt.Sprintf("%s ago%s: %s %s: %s", formatAge(now, e.LastSeen), count, e.Type, e.Reason, e.Message))
}
