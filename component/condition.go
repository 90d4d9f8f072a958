package component

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

// finding is the state of one object, and the rule that says how bad it is once the grace period
// is over. A finding without a key is about the component as a whole.
type finding struct {
	State

	grace            func() kind.State // nil: the kind has no such rule
	live             object.Object     // nil if the finding is not about its health
	replaceStuckPods bool
}

// describe puts the name of the object in front of a text about it, unless the text begins with
// it.
func (f finding) describe(text string) string {
	if f.Key.Name == "" || strings.HasPrefix(text, f.Key.Short()) {
		return text
	}
	return f.Key.Short() + ": " + text
}

// computeCondition derives the condition of a component from the states of its objects, its
// previous condition, and its grace period.
func computeCondition(findings []finding, previous metav1.Condition, grace time.Duration, now time.Time) metav1.Condition {
	findings = filterParticipating(findings)
	reason, message := summarize(findings)
	c := metav1.Condition{Type: previous.Type, Status: metav1.ConditionFalse, Reason: string(reason), Message: message}
	if reason.Ready() {
		c.Status = metav1.ConditionTrue
		return c
	}
	if !isConvergenceReason(condition.Reason(previous.Reason)) {
		c.LastTransitionTime = metav1.NewTime(now) // the grace period starts now, even if the condition was False before
		return c
	}
	row, _ := condition.Lookup(reason)
	if previous.Status != metav1.ConditionFalse || row.Category == condition.CategoryFailure {
		return c
	}
	if before, _ := condition.Lookup(condition.Reason(previous.Reason)); before.Sticky && inProgress[row.Category] {
		c.Reason = previous.Reason
	}
	if row.Graded && graceExpired(previous, grace, now) {
		applyGraceVerdict(&c, findings)
	}
	return c
}

// inProgress has the categories of reasons that only say that it takes time. Between them a sticky
// reason stays; a blocked or failing object replaces it.
var inProgress = map[condition.Category]bool{
	condition.CategoryConverging: true,
	condition.CategoryRunning:    true,
	condition.CategoryWaiting:    true,
}

// graceExpired reports whether the grace period of a condition is over.
func graceExpired(c metav1.Condition, grace time.Duration, now time.Time) bool {
	return grace > 0 && now.Sub(c.LastTransitionTime.Time) > grace
}

// notConverging has the categories of reasons that a component has while it does not converge.
var notConverging = map[condition.Category]bool{
	condition.CategoryUnwritten:  true,
	condition.CategoryOff:        true,
	condition.CategorySuspension: true,
}

// isConvergenceReason reports whether a reason says how far a component has converged. After any
// other reason the grace period starts again.
func isConvergenceReason(reason condition.Reason) bool {
	row, known := condition.Lookup(reason)
	return known && !notConverging[row.Category] && reason != condition.FeatureGateError && reason != condition.PrerequisiteNotMet
}

// isObjectReason reports whether a reason can describe the state of one object.
func isObjectReason(reason condition.Reason) bool {
	row, _ := condition.Lookup(reason)
	return isConvergenceReason(reason) && row.Category != condition.CategoryGrace
}

// filterParticipating leaves out auxiliary objects, except for those that are blocked or cannot be
// judged.
func filterParticipating(findings []finding) []finding {
	if !slices.ContainsFunc(findings, func(f finding) bool { return f.Auxiliary }) {
		return findings
	}
	var kept []finding
	for _, f := range findings {
		row, _ := condition.Lookup(f.Reason)
		if !f.Auxiliary || f.Reason == condition.Blocked || row.Category == condition.CategoryFailure || !isObjectReason(f.Reason) {
			kept = append(kept, f)
		}
	}
	return kept
}

// healthyMessage is the message of a component whose objects are all ready.
const healthyMessage = "Component is healthy."

// summarize returns the reason with the highest priority among the objects that are not ready, and
// their messages; if all are ready, the highest ready reason.
func summarize(findings []finding) (condition.Reason, string) {
	worst := condition.Healthy
	for i, f := range findings {
		if !isObjectReason(f.Reason) {
			return condition.Error, f.describe(unexpectedReasonText("health", f.Reason))
		}
		if i == 0 || outranks(f.Reason, worst) {
			worst = f.Reason
		}
	}
	if worst.Ready() {
		return worst, healthyMessage
	}
	return worst, strings.Join(notReadyTexts(findings), "; ")
}

// notReadyTexts returns a text about each object that is not ready, the one with the highest
// priority first.
func notReadyTexts(findings []finding) []string {
	var left []finding
	for _, f := range findings {
		if !f.Reason.Ready() {
			left = append(left, f)
		}
	}
	slices.SortStableFunc(left, byPriority)
	var texts []string
	for _, f := range left {
		texts = append(texts, f.describe(f.Message))
	}
	return texts
}

// byPriority sorts findings by falling priority.
func byPriority(a, b finding) int { return cmp.Compare(b.Reason.Priority(), a.Reason.Priority()) }

// unexpectedReasonText says that a rule returned a reason that it must not return.
func unexpectedReasonText(rule string, answer condition.Reason) string {
	return fmt.Sprintf("its %s rule answers %q, which is no state of an object; answer with a reason of package condition that is", rule, answer)
}

// outranks reports whether reason a decides over reason b: one that is not ready comes first, then
// the priority counts.
func outranks(a, b condition.Reason) bool {
	if a.Ready() != b.Ready() {
		return !a.Ready()
	}
	return a.Priority() > b.Priority()
}

// applyGraceVerdict replaces the reason of a condition by how bad it is that the component has not
// converged in time.
func applyGraceVerdict(c *metav1.Condition, findings []finding) {
	verdict, texts := graceVerdict(findings)
	text := strings.Join(texts, "; ")
	switch verdict {
	case "":
		c.Reason, c.Message = string(condition.Down), "Component is down: it did not converge within its grace period; "+c.Message
	case condition.Healthy:
		c.Message += "; the grace period is over, and what has not converged works all the same"
	case condition.Error:
		c.Reason, c.Message = string(verdict), text
	default:
		c.Reason, c.Message = string(verdict), fmt.Sprintf("Component is %s: %s", strings.ToLower(string(verdict)), text)
	}
}

// graceVerdict returns the worst answer of the grace rules of the objects that are not ready, and
// a text about each of them, the worst first; the reason is empty if there is no rule to ask. A
// blocked object counts as Down: nothing says how much of the component it stands for.
func graceVerdict(findings []finding) (condition.Reason, []string) {
	var gravest condition.Reason
	var answers []finding
	for _, f := range findings {
		if f.Reason.Ready() {
			continue
		}
		answer := finding{State: State{Key: f.Key, Message: f.Message}}
		switch {
		case f.Reason == condition.Blocked:
			answer.Reason = condition.Down
		case f.grace != nil:
			state := f.grace()
			answer.Reason, answer.Message = state.Reason, cmp.Or(state.Message, f.Message)
			if !graceAnswers[state.Reason] {
				answer.Reason, answer.Message = condition.Error, unexpectedReasonText("grace", state.Reason)
			}
		}
		if answer.Reason.Priority() > gravest.Priority() {
			gravest = answer.Reason
		}
		answers = append(answers, answer)
	}
	slices.SortStableFunc(answers, byPriority)
	var texts []string
	for _, a := range answers {
		texts = append(texts, a.describe(a.Message))
	}
	return gravest, texts
}

// graceAnswers are the reasons that a grace rule may return. Error says that the rule could not
// judge.
var graceAnswers = map[condition.Reason]bool{condition.Healthy: true, condition.Degraded: true, condition.Down: true, condition.Error: true}

// graceRemaining returns when to look again to find the grace period over; 0 if none runs, or if
// it was over already when the pass assessed the component. The API server keeps whole seconds, so
// the time ends up to a second after the grace period.
func graceRemaining(c metav1.Condition, grace time.Duration, judged, now time.Time) time.Duration {
	row, _ := condition.Lookup(condition.Reason(c.Reason))
	if grace <= 0 || !row.Graded || graceExpired(c, grace, judged) {
		return 0
	}
	left := c.LastTransitionTime.Truncate(time.Second).Add(grace + time.Second).Sub(now)
	if left <= 0 { // the grace period has ended since
		return time.Second
	}
	return left
}
