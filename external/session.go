package external

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
)

const (
	requestTimeout = 10 * time.Second
	maxBody        = 1 << 20 // bytes of a response
	maxServerText  = 512     // bytes of a server's text in a message
)

// Server says how to reach an API that speaks JSON. URL and ParseError are required.
type Server struct {
	URL       string            // receives the token, so it must not come from somebody who may not read that
	Token     string            // sent as a bearer token, and redacted wherever the operator reports
	Transport http.RoundTripper // nil means [http.DefaultTransport]
	UserAgent string

	// ParseError returns the message and the code of an error response. The message must be empty
	// unless the body is in the API's own error format.
	ParseError func(body []byte) (message, code string)

	// TokenGraceUntil is when the server should have learned a new token. Until then a 401 is Unavailable.
	TokenGraceUntil time.Time

	// Err says why the server cannot be used now. Every request fails with it.
	Err error
}

// Session is one run of Sync or Remove. It is not safe for concurrent use.
type Session struct {
	component.DriverEnv

	// ReadyReason may be set to replace that of the resource for this pass.
	ReadyReason condition.Reason

	server        Server
	secretName    string
	lastStatus    int
	hasSlot, busy bool
	actions       []component.Action
	notes         []apply.Note
	errs          map[string]error // by part
}

var errBusy = &Error{Class: Unavailable, Message: "waiting for other requests to the server to finish"}

// Change calls write and, if that succeeds, reports the action. A dry run only reports it.
func (s *Session) Change(action component.Action, write func() error) error {
	if !s.DryRun {
		if err := write(); err != nil {
			return err
		}
	}
	s.Report(action)
	return nil
}

// Report emits an event, or adds a line to the plan.
func (s *Session) Report(action component.Action) {
	if action.Op != "" || !s.DryRun {
		action.Name, action.Message = s.sanitize(action.Name), s.sanitize(action.Message)
		s.actions = append(s.actions, action)
	}
}

// Warn adds to the condition's message until the next run, and emits a Warning the first time.
func (s *Session) Warn(reason, message string) {
	s.notes = append(s.notes, apply.Note{Reason: reason, Message: s.sanitize(message)})
}

// SetPart sets the result of a step that fails on its own; see [Resource.Part].
func (s *Session) SetPart(name string, err error) { s.errs[name] = err }

// LastStatus returns the status code of the last response.
func (s *Session) LastStatus() int { return s.lastStatus }

// Do sends a request, and decodes the response into result. Body and result
// may be nil. A request that fails returns an [*Error]. Do follows no redirect, and sends only GET
// requests in a dry run.
func (s *Session) Do(ctx context.Context, method, path string, body, result any) error {
	if s.DryRun && method != http.MethodGet {
		return fmt.Errorf("a dry run cannot send %s requests; send them inside Session.Change", method)
	}
	if err := s.admitRequest(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, requestTimeout, fmt.Errorf("no response within %s", requestTimeout))
	defer cancel()
	req, err := s.server.newRequest(ctx, method, path, body)
	if err != nil {
		return err
	}
	status, failure := s.send(req, result)
	if s.lastStatus = status; failure == nil {
		return nil
	}
	failure.Status = status
	failure.Message = fmt.Sprintf("%s %s: %s%s", method, req.URL.EscapedPath(), s.sanitize(failure.Message), classes[failure.Class].advice)
	return failure
}

// admitRequest checks the server's budget. A session keeps its slot until it ends, so that the
// budget never interrupts it halfway.
func (s *Session) admitRequest() error {
	if s.server.Err != nil {
		return s.server.Err
	}
	if pause := budgets.remainingPause(s.server.URL, s.Now()); pause > 0 {
		return &Error{Class: Unavailable, Message: "the server is overloaded and has asked the operator to wait", retryAfter: pause}
	}
	if s.busy = s.busy || !s.hasSlot && !budgets.tryAcquire(s.server.URL); s.busy {
		return errBusy
	}
	s.hasSlot = true
	return nil
}

func (s *Session) releaseSlot() {
	if s.hasSlot {
		budgets.release(s.server.URL)
	}
}

func (s Server) newRequest(ctx context.Context, method, path string, body any) (*http.Request, error) {
	header := http.Header{"Accept": {"application/json"}, "Authorization": {"Bearer " + s.Token}, "User-Agent": {cmp.Or(s.UserAgent, "armature")}}
	var data bytes.Buffer
	if body != nil {
		header.Set("Content-Type", "application/json")
		if err := json.NewEncoder(&data).Encode(body); err != nil {
			return nil, err
		}
	}
	url := strings.TrimSuffix(s.URL, "/") + "/" + strings.TrimPrefix(path, "/") // the slash keeps a path from changing the host
	req, err := http.NewRequestWithContext(ctx, method, url, &data)
	if err != nil {
		return nil, err
	}
	req.Header = header
	return req, nil
}

// send never quotes the body of a successful response, which may hold a secret.
func (s *Session) send(req *http.Request, result any) (int, *Error) {
	res, err := cmp.Or(s.server.Transport, http.DefaultTransport).RoundTrip(req) // unlike a client, a transport follows no redirect
	if err != nil {
		return 0, newNetworkError(err)
	}
	defer func() { _ = res.Body.Close() }()
	body, err := io.ReadAll(io.LimitReader(res.Body, maxBody+1))
	switch {
	case err != nil:
		return res.StatusCode, newNetworkError(err)
	case res.StatusCode/100 != 2:
		return res.StatusCode, s.classifyResponse(res, body)
	case len(body) > maxBody:
		return res.StatusCode, &Error{Class: WrongServer, Message: "the response is larger than 1 MiB"}
	case len(body) > 0 && !json.Valid(body), result != nil && json.Unmarshal(body, result) != nil:
		return res.StatusCode, &Error{Class: WrongServer, Message: "the response cannot be decoded"}
	}
	return res.StatusCode, nil
}

// newNetworkError keeps only the root cause. The rest has port numbers, which would change the
// status with every attempt.
func newNetworkError(err error) *Error {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return &Error{Class: Unavailable, Message: err.Error()}
}

// classifyResponse returns the error of a response, and pauses the server if it asks for that.
func (s *Session) classifyResponse(res *http.Response, body []byte) *Error {
	status, now := res.StatusCode, s.Now()
	message, code := s.server.ParseError(body)
	e := &Error{Class: WrongServer, Code: code, Message: fmt.Sprintf("%s (HTTP %d)", cmp.Or(message, http.StatusText(status)), status)}
	switch {
	case status == http.StatusUnauthorized && now.Before(s.server.TokenGraceUntil):
		return &Error{Class: Unavailable, Message: "the server does not know the new token yet", retryAfter: classes[Unavailable].firstRetry}
	case statusClasses[status] != "":
		e.Class = statusClasses[status]
	case status >= http.StatusInternalServerError:
		e.Class = Unavailable
	case message != "":
		e.Class = cmp.Or(apiStatusClasses[status], WrongServer)
	}
	if e.Class == Unavailable {
		e.retryAfter = parseRetryAfter(res.Header.Get("Retry-After"), now)
		if e.retryAfter > 0 || status < http.StatusInternalServerError {
			budgets.pause(s.server.URL, now, e.retryDelay(1))
		}
	}
	return e
}

// parseRetryAfter returns a delay between a second and 5 minutes, or 0 for an invalid header.
func parseRetryAfter(value string, now time.Time) time.Duration {
	var delay time.Duration
	if seconds, err := strconv.ParseUint(value, 10, 32); err == nil || errors.Is(err, strconv.ErrRange) {
		delay = time.Duration(seconds) * time.Second
	} else if date, err := http.ParseTime(value); err == nil {
		delay = date.Sub(now)
	} else {
		return 0
	}
	return min(max(delay, time.Second), resyncInterval)
}

// sanitize makes a server's text fit for a message. It redacts before it cuts, because half a
// secret is no longer recognized.
func (s *Session) sanitize(text string) string {
	text = strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, s.Secrets.Text(text))
	return strings.ToValidUTF8(text[:min(len(text), maxServerText)], "")
}
