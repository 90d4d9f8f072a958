package terduttest

import (
	"encoding/json"
	"maps"
	"math"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/armature-go/armature/operators/terdut/wire"
)

// Fault disturbs some calls of a route.
type Fault struct {
	Route wire.Route // empty matches every request
	Skip  int        // how many matching calls pass first
	Times int        // how many calls it disturbs; 0 means 1

	// Before runs ahead of the handler. If it responds or drops the connection, the call changes nothing.
	Before Effect
	// After runs once the call is committed, and can replace, alter or lose the response.
	After Effect
}

// Always is the [Fault.Times] of a fault that lasts until [Server.ClearFaults].
const Always = math.MaxInt

// Inject adds a fault. If several are due for a call, the oldest applies and the others wait.
func (s *Server) Inject(fault Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fault.Times = max(fault.Times, 1)
	s.faults = append(s.faults, &fault)
}

// ClearFaults removes all faults.
func (s *Server) ClearFaults() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults = nil
}

// nextFault counts a call and returns its fault, or the zero Fault.
func (s *Server) nextFault(route wire.Route) (due Fault) {
	for _, fault := range s.faults {
		switch {
		case fault.Route != "" && fault.Route != route:
		case fault.Skip > 0:
			fault.Skip--
		case fault.Times > 0 && due.Times == 0:
			due = *fault
			fault.Times--
		}
	}
	return due
}

// Effect is what a [Fault] does. Effects that alter the response work only in [Fault.After].
type Effect func(*exchange)

// Sequence applies effects in order.
func Sequence(effects ...Effect) Effect {
	return func(x *exchange) {
		for _, effect := range effects {
			effect(x)
		}
	}
}

// Run calls f and then continues. The function may block, kill the client or change the server.
func Run(f func()) Effect { return func(*exchange) { f() } }

// Reset resets the connection. Go's HTTP client silently repeats a GET if it had reused the connection.
func Reset() Effect { return (*exchange).reset }

// Delay waits and then continues, unless the client gives up first.
func Delay(d time.Duration) Effect { return func(x *exchange) { x.wait(d) } }

// Hang never responds.
func Hang() Effect { return Delay(math.MaxInt64) }

// Respond sends a status with an empty, plain-text or HTML body, as a proxy or a wrong server would.
func Respond(status int, body string) Effect {
	return func(x *exchange) { x.status, x.header, x.body = status, http.Header{}, []byte(body) }
}

// Reject sends a status with the API's error envelope.
func Reject(status int, message string) Effect {
	body, _ := json.Marshal(wire.Envelope{Message: message}) // strings always encode
	return Sequence(Respond(status, string(body)), setHeader("Content-Type", "application/json"))
}

// RetryAfter sends a status with a Retry-After header, whose value need not be valid.
func RetryAfter(status int, value string) Effect {
	return Sequence(Respond(status, ""), setHeader("Retry-After", value))
}

// Redirect sends a 307.
func Redirect(location string) Effect {
	return Sequence(Respond(http.StatusTemporaryRedirect, ""), setHeader("Location", location))
}

func setHeader(name, value string) Effect { return func(x *exchange) { x.header.Set(name, value) } }

// SlowBody pauses between the header and the body.
func SlowBody(d time.Duration) Effect { return func(x *exchange) { x.bodyDelay = d } }

// Truncate alters the response to the first half of its body.
func Truncate() Effect { return func(x *exchange) { x.body = x.body[:len(x.body)/2] } }

// SetField alters a field of the response, or of each row of a list. Use it for an unknown field,
// an id of 0 or a skewed created_at.
func SetField(name string, value any) Effect {
	set := func(object map[string]any) map[string]any {
		object[name] = value
		return object
	}
	return Sequence(rewriteBody(set), rewriteBody(func(rows []map[string]any) []map[string]any {
		for _, row := range rows {
			set(row)
		}
		return rows
	}))
}

// RepeatRows alters a list to hold each row n times. Repeating one row [wire.MaxLimit] times gives
// a list that a client must treat as incomplete.
func RepeatRows(n int) Effect {
	return rewriteBody(func(rows []any) []any { return slices.Repeat(rows, n) })
}

// CutList alters a list to its first n rows.
func CutList(n int) Effect {
	return rewriteBody(func(rows []any) []any { return rows[:min(n, len(rows))] })
}

// rewriteBody changes a body that decodes as T, and leaves any other alone.
func rewriteBody[T any](change func(T) T) Effect {
	return func(x *exchange) {
		var body T
		if json.Unmarshal(x.body, &body) != nil {
			return
		}
		var err error
		if x.body, err = json.Marshal(change(body)); err != nil {
			panic(err) // SetField was given a value that is not JSON
		}
	}
}

// exchange is a request and its response, which has not been sent yet.
type exchange struct {
	w         http.ResponseWriter
	r         *http.Request
	status    int // 0 until there is a response
	header    http.Header
	body      []byte
	bodyDelay time.Duration
}

func (x *exchange) send() {
	maps.Copy(x.w.Header(), x.header)
	x.w.WriteHeader(x.status)
	if x.bodyDelay > 0 {
		_ = http.NewResponseController(x.w).Flush()
		x.wait(x.bodyDelay)
	}
	_, _ = x.w.Write(x.body) // fails only if the client has left
}

// wait aborts the handler if the connection closes first.
func (x *exchange) wait(d time.Duration) {
	select {
	case <-time.After(d):
	case <-x.r.Context().Done():
		panic(http.ErrAbortHandler)
	}
}

// reset sends a TCP reset and aborts the handler.
func (x *exchange) reset() {
	conn, _, _ := http.NewResponseController(x.w).Hijack()
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0)
		_ = tcp.Close()
	}
	panic(http.ErrAbortHandler)
}
