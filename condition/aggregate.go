package condition

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Part is one of the things that a condition sums up: the name by which people call
// it, and the type of the condition that says how it is.
type Part struct {
	Name      string
	Condition string
	Optional  bool // its condition is in the message, and does not decide unless all parts are optional
}

// What is said about a part whose condition does not speak for the present.
const (
	unwrittenMessage = "Component has not been reconciled yet."
	staleMessage     = "The latest change has not been reconciled yet."
	noPartsMessage   = "No components were aggregated."
)

// Aggregate sums up the conditions of the parts as one condition of type typ, for
// the given generation of their owner. It writes nothing and leaves the transition
// time to [Set].
//
//   - Truth is unanimous: True only if every part that is not optional is True for
//     this generation. A part whose condition is absent, older than generation or of
//     status Unknown is not ready. Nothing at all is not ready either.
//   - The reason is that of the part with the highest [Reason.Priority] among those
//     that are not True, or among all if all are; the first one of equals. A reason
//     that has no row weighs as much as Blocked: somebody else says that something
//     is missing, and how bad that is we cannot know.
//   - The message counts, and then says for every part that is not True what its
//     condition says: 1 of 3 ready; Server: 2 of 3 pods updated; Backups: waiting for
//     Secret "s3". Parts that are True without being up are counted apart: 1 of 2
//     ready, 1 suspended.
func Aggregate(typ string, generation int64, conditions []metav1.Condition, parts ...Part) metav1.Condition {
	out := metav1.Condition{
		Type: typ, Status: metav1.ConditionFalse, ObservedGeneration: generation,
		Reason: string(Unknown), Message: noPartsMessage,
	}
	if len(parts) == 0 {
		return out
	}
	all, deciding := make([]metav1.Condition, 0, len(parts)), make([]metav1.Condition, 0, len(parts))
	var open []metav1.Condition // those that decide and are not True
	var said []string
	spare := slices.ContainsFunc(parts, func(p Part) bool { return !p.Optional })
	for _, p := range parts {
		c := currentCondition(conditions, p, generation)
		all = append(all, c)
		if c.Status != metav1.ConditionTrue {
			said = append(said, partText(p, c))
		}
		if p.Optional && spare {
			continue
		}
		deciding = append(deciding, c)
		if c.Status != metav1.ConditionTrue {
			open = append(open, c)
		}
	}
	out.Message = strings.Join(append([]string{countText(all)}, said...), "; ")
	if len(open) == 0 {
		out.Status = metav1.ConditionTrue
		out.Reason = topReason(deciding)
		return out
	}
	out.Reason = topReason(open)
	return out
}

// currentCondition returns what the part's condition says about this generation.
func currentCondition(conditions []metav1.Condition, p Part, generation int64) metav1.Condition {
	c, ok := Find(conditions, p.Condition)
	switch {
	case !ok:
		return metav1.Condition{Status: metav1.ConditionFalse, Reason: string(Unknown), Message: unwrittenMessage}
	case c.ObservedGeneration < generation && c.Status == metav1.ConditionTrue:
		return metav1.Condition{Status: metav1.ConditionFalse, Reason: string(Unknown), Message: staleMessage}
	}
	return c
}

// partText returns the part's name and its message, for a list.
func partText(p Part, c metav1.Condition) string {
	name := p.Name
	if p.Optional {
		name += " (optional)"
	}
	message := strings.TrimSuffix(strings.TrimSpace(c.Message), ".")
	if message == "" {
		return name
	}
	return name + ": " + message
}

// inactiveCategories are the categories whose reasons are True although nothing is up, and the
// word for each.
var inactiveCategories = []struct {
	category Category
	word     string
}{
	{CategorySuspension, "suspended"},
	{CategoryOff, "disabled"},
}

// countText says how many of the conditions are ready, such as 2 of 3 ready, 1 suspended.
func countText(all []metav1.Condition) string {
	up, by := 0, map[Category]int{} // True conditions, all of them and by category
	for _, c := range all {
		if c.Status == metav1.ConditionTrue {
			row, _ := Lookup(Reason(c.Reason))
			by[row.Category]++
			up++
		}
	}
	texts := []string{""}
	for _, r := range inactiveCategories {
		if n := by[r.category]; n > 0 {
			texts = append(texts, fmt.Sprintf("%d %s", n, r.word))
			up -= n
		}
	}
	texts[0] = fmt.Sprintf("%d of %d ready", up, len(all))
	return strings.Join(texts, ", ")
}

// topReason returns the reason with the highest priority, the first one of equals.
func topReason(conditions []metav1.Condition) string {
	best := conditions[0]
	for _, c := range conditions[1:] {
		if priorityOf(c) > priorityOf(best) {
			best = c
		}
	}
	return cmp.Or(best.Reason, string(Unknown)) // the API server refuses a condition without a reason
}

// priorityOf returns the priority of a condition's reason.
func priorityOf(c metav1.Condition) int {
	if row, ok := Lookup(Reason(c.Reason)); ok {
		return row.Priority
	}
	return Blocked.Priority()
}
