package external

import (
	"errors"
	"net/http"
	"time"

	"github.com/armature-go/armature/condition"
)

// Class says what kind of failure an [Error] is. It decides the reason and the time of the retry.
type Class string

// The classes. Only a [Credential] returns the last four.
//
// The first retry comes after 1 second for NotFound, 5 for Unavailable, 30 for Unauthorized and 60
// for WrongServer, or as Retry-After says, between 1 second and 5 minutes. Delays double up to the
// resync interval, which Forbidden, Conflict and Rejected wait for from the start. A restart of the
// operator resets the 5 minutes for which a ready resource tolerates Unavailable.
const (
	Unavailable  Class = "Unavailable"  // no response, 408, 425, 429 or 5xx; the request may have taken effect
	Unauthorized Class = "Unauthorized" // 401
	Forbidden    Class = "Forbidden"    // 403
	NotFound     Class = "NotFound"     // 404 or 410 in the API's error format
	Conflict     Class = "Conflict"     // 409 in that format
	Rejected     Class = "Rejected"     // 400 or 422 in that format
	WrongServer  Class = "WrongServer"  // a response that the API does not give; it says nothing about the thing

	Rotating         Class = "Rotating"         // the old credential is gone, and there is no new one yet
	SecretLost       Class = "SecretLost"       // the credential was issued, and its Secret is gone
	SecretConflict   Class = "SecretConflict"   // the Secret is incomplete or somebody else's
	SecretUnwritable Class = "SecretUnwritable" // the API server does not store the Secret
)

var classes = map[Class]struct {
	firstRetry time.Duration
	reason     condition.Reason
	advice     string // for a failed request
}{
	Unavailable:      {5 * time.Second, condition.Blocked, "; the operator keeps trying"},
	Unauthorized:     {30 * time.Second, condition.OperationFailing, "; check that the server knows the operator's token"},
	Forbidden:        {resyncInterval, condition.OperationFailing, "; check the permissions of the operator's account on the server"},
	NotFound:         {time.Second, condition.Blocked, ""},
	Conflict:         {resyncInterval, condition.OperationFailing, ""},
	Rejected:         {resyncInterval, condition.OperationFailing, ""},
	WrongServer:      {time.Minute, condition.OperationFailing, "; this is not the expected API, so check the server's version and what its address leads to"},
	Rotating:         {5 * time.Second, condition.OperationPending, ""},
	SecretLost:       {resyncInterval, condition.OperationFailing, ""},
	SecretConflict:   {5 * time.Second, condition.OperationFailing, ""},
	SecretUnwritable: {30 * time.Second, condition.OperationFailing, ""},
}

// statusClasses hold whoever answers. Other 5xx codes are Unavailable.
var statusClasses = map[int]Class{
	http.StatusUnauthorized:    Unauthorized,
	http.StatusForbidden:       Forbidden,
	http.StatusRequestTimeout:  Unavailable,
	http.StatusTooEarly:        Unavailable,
	http.StatusTooManyRequests: Unavailable,
	http.StatusNotImplemented:  WrongServer,
}

// apiStatusClasses hold only for a body in the API's error format. A proxy's 404 must not release
// a finalizer or rotate a key.
var apiStatusClasses = map[int]Class{
	http.StatusBadRequest:          Rejected,
	http.StatusNotFound:            NotFound,
	http.StatusConflict:            Conflict,
	http.StatusGone:                NotFound,
	http.StatusUnprocessableEntity: Rejected,
}

// Error is a failure that a [Resource] shows in its condition and retries on its own schedule.
// Wrap it to add to the message.
type Error struct {
	Class      Class
	Message    string
	Status     int              // of the response; 0 if there was none
	Code       string           // see [Server.ParseError]
	Reason     condition.Reason // empty means that of the class
	FirstRetry time.Duration    // doubles with each failure, up to 5 minutes; 0 means that of the class

	retryAfter time.Duration // what the server has asked for
}

func (e *Error) Error() string { return e.Message }

// retryDelay returns the delay after a number of failures in a row.
func (e *Error) retryDelay(failures int) time.Duration {
	if e.retryAfter > 0 {
		return e.retryAfter
	}
	first := e.FirstRetry
	if first <= 0 {
		first = max(classes[e.Class].firstRetry, time.Second)
	}
	return min(first<<min(failures-1, 10), resyncInterval)
}

// ClassOf returns the class of the first [*Error] in err's tree, or "" if there is none.
func ClassOf(err error) Class {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Class
	}
	return ""
}

// IgnoreNotFound returns nil if the API says that the thing does not exist, and err otherwise.
func IgnoreNotFound(err error) error {
	if ClassOf(err) == NotFound {
		return nil
	}
	return err
}

// failureError shows a reason that a wait cannot have, and still keeps to the resource's schedule.
type failureError struct {
	*condition.InvalidError

	reason condition.Reason
}

func (e *failureError) Unwrap() error { return e.InvalidError }

func (e *failureError) ConditionReason() condition.Reason { return e.reason }
