package condition

import (
	"cmp"
	"errors"
	"strings"
	"time"
)

// WaitError says that nothing is wrong, but something is not true yet. Return it to be asked again
// when the cluster changes.
type WaitError struct {
	Reason       Reason        // a row of the table; empty means Blocked
	Message      string        // what has to happen first, in the user's words
	RequeueAfter time.Duration // look again after this time, even if no watch reports a change; 0 leaves that to the watches
	Throttled    bool          // the API server answered 429; the delay grows while that lasts

	// Deprecated: use RequeueAfter.
	After time.Duration
}

// NewWait returns a [WaitError] that asks for another look after a time.
func NewWait(message string, requeueAfter time.Duration) *WaitError {
	return &WaitError{Message: message, RequeueAfter: requeueAfter, After: requeueAfter}
}

func (e *WaitError) Error() string { return e.Message }

// ConditionReason is the reason that a condition shows for this error.
func (e *WaitError) ConditionReason() Reason {
	if e.Reason == "" {
		return Blocked
	}
	return e.Reason
}

// InvalidError says that only the user can correct something: asking again is useless until the
// resource changes.
type InvalidError struct {
	Field        string        // what is wrong, as the user knows it: spec.size, component "db"
	Problem      string        // what is wrong with it
	Fix          string        // what to do; may be empty
	RequeueAfter time.Duration // look again after this time, although nothing is seen to change; 0 means never

	// Deprecated: use RequeueAfter.
	After time.Duration
}

func (e *InvalidError) Error() string {
	var b strings.Builder
	b.WriteString(e.Field)
	if e.Field != "" {
		b.WriteString(": ")
	}
	b.WriteString(e.Problem)
	if e.Fix != "" {
		b.WriteString("; ")
		b.WriteString(e.Fix)
	}
	return b.String()
}

// ConditionReason is the reason that a condition shows for this error.
func (e *InvalidError) ConditionReason() Reason { return Invalid }

// reasoner is an error with a condition reason. Packages above implement it for their own errors,
// such as a missing permission.
type reasoner interface {
	error
	ConditionReason() Reason
}

// ReasonOf returns the reason that a condition shows for err: that of the first
// error in its tree which knows one, otherwise Error. Of several joined errors
// the one with the highest priority decides, a plain failure among them counting
// as Error.
func ReasonOf(err error) Reason {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		best := Reason("")
		for _, e := range joined.Unwrap() {
			if r := ReasonOf(e); best == "" || r.Priority() > best.Priority() {
				best = r
			}
		}
		if best != "" {
			return best
		}
		return Error
	}
	if r, ok := err.(reasoner); ok { //nolint:errorlint // as above
		return r.ConditionReason()
	}
	if inner := errors.Unwrap(err); inner != nil {
		return ReasonOf(inner)
	}
	return Error
}

// IsWait reports whether err means only that something is not true yet: every
// branch of its tree is a [WaitError]. It is false for nil.
func IsWait(err error) bool { return allErrorsAre[*WaitError](err) }

// IsInvalid reports whether only the user can mend err: every branch of its
// tree is an [InvalidError]. It is false for nil.
func IsInvalid(err error) bool { return allErrorsAre[*InvalidError](err) }

// RequeueAfter returns the shortest time after which a [WaitError] or an [InvalidError] in the
// tree of err asks for another look; 0 if none does.
func RequeueAfter(err error) time.Duration {
	switch err := err.(type) { //nolint:errorlint // the function walks the tree itself, branch by branch
	case *WaitError:
		return cmp.Or(err.RequeueAfter, err.After)
	case *InvalidError:
		return cmp.Or(err.RequeueAfter, err.After)
	case interface{ Unwrap() []error }:
		var shortest time.Duration
		for _, e := range err.Unwrap() {
			if after := RequeueAfter(e); shortest == 0 || after != 0 && after < shortest {
				shortest = after
			}
		}
		return shortest
	case interface{ Unwrap() error }:
		return RequeueAfter(err.Unwrap())
	default:
		return 0
	}
}

// allErrorsAre reports whether every branch of an error's tree has an error of one type.
func allErrorsAre[E error](err error) bool {
	if err == nil {
		return false
	}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		for _, e := range joined.Unwrap() {
			if !allErrorsAre[E](e) {
				return false
			}
		}
		return len(joined.Unwrap()) > 0
	}
	if _, ok := err.(E); ok { //nolint:errorlint // as above
		return true
	}
	return allErrorsAre[E](errors.Unwrap(err))
}
