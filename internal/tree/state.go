package tree

import (
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

// reasonDeleting replaces the reason of an object that is being deleted.
const reasonDeleting = "Deleting"

// stateOf judges a live object: by the health rule of its kind or, without one, by its own
// status.
func stateOf(kinds *kind.Table, obj *unstructured.Unstructured) (status metav1.ConditionStatus, reason, message string) {
	if obj.GetDeletionTimestamp() != nil {
		if finalizers := obj.GetFinalizers(); len(finalizers) > 0 {
			message = "waiting for " + strings.Join(finalizers, ", ")
		}
		return metav1.ConditionFalse, reasonDeleting, message
	}
	row, _ := kinds.Lookup(obj.GroupVersionKind())
	switch {
	case row.Health != nil:
		return stateColumns(row.Health(obj, object.OpNone))
	case row.Category == kind.Static:
		return "", "", ""
	default:
		return stateFromStatus(obj)
	}
}

// lastTransition returns since when an object has had a status; zero if it does not record that.
func lastTransition(obj *unstructured.Unstructured, status metav1.ConditionStatus) time.Time {
	if deadline := obj.GetDeletionTimestamp(); deadline != nil {
		return deadline.Add(-time.Duration(ptr.Deref(obj.GetDeletionGracePeriodSeconds(), 0)) * time.Second)
	}
	if c, ok := condition.Find(conditionsOf(obj), readyCondition); ok && c.Status == status {
		return c.LastTransitionTime.Time
	}
	return time.Time{}
}

// stateColumns converts a state to the columns of a tree.
func stateColumns(s kind.State) (status metav1.ConditionStatus, reason, message string) {
	switch {
	case s.Reason == "":
		return "", "", s.Message
	case s.Reason.Ready():
		return metav1.ConditionTrue, string(s.Reason), s.Message
	default:
		return metav1.ConditionFalse, string(s.Reason), s.Message
	}
}

// stateFromStatus reads the condition Ready and the phase, which pods and most custom resources
// have.
func stateFromStatus(obj *unstructured.Unstructured) (status metav1.ConditionStatus, reason, message string) {
	phase, _, _ := unstructured.NestedString(obj.Object, "status", "phase")
	c, ok := condition.Find(conditionsOf(obj), readyCondition)
	if !ok {
		return "", phase, ""
	}
	if phase == "" {
		phase = c.Reason
	}
	return c.Status, phase, c.Message
}

// conditionsOf reads conditions of any form; those of pods, for example, lack some fields.
func conditionsOf(obj *unstructured.Unstructured) []metav1.Condition {
	list, _, _ := unstructured.NestedSlice(obj.Object, "status", "conditions")
	var out []metav1.Condition
	for _, item := range list {
		fields, ok := item.(map[string]any)
		if !ok {
			continue
		}
		text := func(field string) string {
			s, _, _ := unstructured.NestedString(fields, field)
			return s
		}
		changed, _ := time.Parse(time.RFC3339, text("lastTransitionTime")) // zero means unknown
		out = append(out, metav1.Condition{
			Type: text("type"), Status: metav1.ConditionStatus(text("status")), Reason: text("reason"), Message: text("message"),
			LastTransitionTime: metav1.NewTime(changed),
		})
	}
	return out
}
