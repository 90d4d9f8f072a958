package component

import (
	"slices"
	"strings"
	"time"

	"github.com/armature-go/armature/condition"
)

// splitError returns when to look again because of err, and the error to retry with back-off. Both
// are zero where only a watch or the user can help.
func splitError(err error) (after time.Duration, failed error) {
	if asWaitError(err) == nil && !condition.IsInvalid(err) {
		return 0, err
	}
	return condition.RequeueAfter(err), nil
}

// reasonOf returns the reason that a condition shows for err: always one that a component can have
// while it converges, whatever the error says of itself.
func reasonOf(err error) condition.Reason {
	if wait := asWaitError(err); wait != nil {
		return wait.ConditionReason()
	}
	reason := condition.ReasonOf(err)
	if row, _ := condition.Lookup(reason); row.Category == condition.CategoryFailure && isConvergenceReason(reason) {
		return reason
	}
	return condition.Error
}

// asWaitError merges the waits in err into one, and returns nil if err contains anything else. An
// error whose reason says that something is ready, or that cannot describe an object, is no wait.
func asWaitError(err error) *condition.WaitError {
	if !condition.IsWait(err) {
		return nil
	}
	one := &condition.WaitError{Reason: condition.ReasonOf(err), RequeueAfter: condition.RequeueAfter(err)}
	if row, _ := condition.Lookup(one.Reason); !isObjectReason(one.Reason) || one.Reason.Ready() || row.Category == condition.CategoryFailure {
		return nil
	}
	var texts []string
	for _, wait := range findErrors[*condition.WaitError](err) {
		texts = append(texts, wait.Message)
		one.Throttled = one.Throttled || wait.Throttled
	}
	one.Message = strings.Join(slices.Compact(texts), "; ")
	return one
}

// findErrors returns the errors of one type in the tree of an error, from left to right.
func findErrors[E error](err error) []E {
	if leaf, ok := err.(E); ok { //nolint:errorlint // the tree is walked by hand, branch by branch
		return []E{leaf}
	}
	switch err := err.(type) { //nolint:errorlint // as above
	case interface{ Unwrap() []error }:
		var all []E
		for _, e := range err.Unwrap() {
			all = append(all, findErrors[E](e)...)
		}
		return all
	case interface{ Unwrap() error }:
		return findErrors[E](err.Unwrap())
	default:
		return nil
	}
}

// shorterDelay returns the shorter of two delays; 0 means none.
func shorterDelay(a, b time.Duration) time.Duration {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}
