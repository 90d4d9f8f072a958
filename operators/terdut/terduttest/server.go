// Package terduttest provides an in-memory terdut-server for tests, and a conformance suite.
//
// [Server] serves the routes of package wire on a loopback port. It logs requests, counts the
// changes to each row, and injects faults before or after it commits a call. It runs no timers and
// sends no notifications. [Conform] checks it and the demo server against the same contract.
package terduttest

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/armature-go/armature/operators/terdut/server/rest"
	"github.com/armature-go/armature/operators/terdut/wire"
)

// Server is a test double of terdut-server. Its methods are safe for concurrent use.
type Server struct {
	URL string // http://127.0.0.1:port

	listener *httptest.Server
	mux      *http.ServeMux
	stopped  atomic.Bool

	mu        sync.Mutex
	state     State
	now       time.Time
	publicURL string
	keys      []string
	faults    []*Fault
	requests  []Request
}

// Request is an entry in the request log.
type Request struct {
	Route     wire.Route // empty if the server has no such route
	Method    string
	Path      string // with the query, but without a webhook key
	UserAgent string
	Body      string
	Status    int // of the handler, whatever a fault then sent; 0 if the handler has not run
	Faulted   bool
}

// NewServer starts an empty server with the environment of its container; see [Server.Restart].
// The caller must close it.
func NewServer(env map[string]string) *Server {
	s := &Server{mux: http.NewServeMux(), now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
	for route := range handlers {
		s.mux.HandleFunc(string(route), s.serveRoute)
	}
	s.Restart(env)
	s.listener = httptest.NewServer(http.HandlerFunc(s.serve))
	s.URL = s.listener.URL
	return s
}

// Close shuts the server down and ends the calls that hang.
func (s *Server) Close() {
	_ = s.listener.Config.Close() // cancels the requests that the next line waits for
	s.listener.Close()
}

// Stop simulates an outage until the next [Server.Restart]: [Server.DialContext] is refused, and
// any other request is reset. The server keeps its port, so that no other process can take it.
func (s *Server) Stop() {
	s.stopped.Store(true)
	s.listener.CloseClientConnections()
}

// Restart simulates a new pod on the same database. TERDUT_OPERATOR_KEY, if set, becomes the only
// valid token. TERDUT_PUBLIC_URL is the base of new webhook URLs. Other variables have no effect.
func (s *Server) Restart(env map[string]string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if key := env["TERDUT_OPERATOR_KEY"]; key != "" {
		s.state.OperatorKeyHash = rest.Hash(key)
	}
	s.publicURL = env["TERDUT_PUBLIC_URL"]
	s.stopped.Store(false)
}

// DialContext connects to the server whatever the address. Put it into a [http.Transport] to reach
// the server under the name of its Service.
func (s *Server) DialContext(ctx context.Context, network, _ string) (net.Conn, error) {
	addr := s.listener.Listener.Addr()
	if s.stopped.Load() {
		return nil, &net.OpError{Op: "dial", Net: network, Addr: addr, Err: syscall.ECONNREFUSED}
	}
	return new(net.Dialer).DialContext(ctx, network, addr.String())
}

// Advance moves the server's clock, which otherwise stands still.
func (s *Server) Advance(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now = s.now.Add(d)
}

// Requests returns all requests in the order of their arrival.
func (s *Server) Requests() []Request {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.requests)
}

// IssuedKeys returns every webhook key that the server has issued, even if it was deleted or its
// response was lost, so that a test can search logs and objects for leaks.
func (s *Server) IssuedKeys() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.keys)
}

// Call changes the server as an administrator would, bypassing the token, the log and the faults.
// The IDs are those of [wire.Route.Path].
func (s *Server) Call(route wire.Route, body any, ids ...int64) error {
	data, err := json.Marshal(body)
	if err != nil {
		return err
	}
	var path [2]int64
	copy(path[:], ids)
	s.mu.Lock()
	defer s.mu.Unlock()
	_, err = s.dispatch(route, rest.Request{Team: path[0], ID: path[1], Body: data})
	return err
}

// serve wraps the routes with the log and the faults.
func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	x := &exchange{w: w, r: r}
	body, err := io.ReadAll(io.LimitReader(r.Body, wire.MaxIngestBody+1))
	if err != nil || s.stopped.Load() {
		x.reset()
	}
	index, fault := s.logRequest(r, body)
	if fault.Before != nil {
		fault.Before(x)
	}
	if x.status == 0 {
		recorder, replay := httptest.NewRecorder(), r.Clone(r.Context())
		replay.Body = io.NopCloser(bytes.NewReader(body))
		s.mux.ServeHTTP(recorder, replay)
		x.status, x.header, x.body = recorder.Code, recorder.Header(), recorder.Body.Bytes()
		s.mu.Lock()
		s.requests[index].Status = x.status
		s.mu.Unlock()
		if fault.After != nil {
			fault.After(x)
		}
	}
	x.send()
}

// logRequest returns the index of the new log entry, and the fault that applies to the request.
func (s *Server) logRequest(r *http.Request, body []byte) (int, Fault) {
	_, pattern := s.mux.Handler(r)
	entry := Request{Route: wire.Route(pattern), Method: r.Method, Path: r.URL.RequestURI(), UserAgent: r.UserAgent(), Body: string(body)}
	if strings.Contains(entry.Path, "/ingest/") {
		entry.Path = wire.Ingest.Path()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	fault := s.nextFault(entry.Route)
	entry.Faulted = fault.Before != nil || fault.After != nil
	s.requests = append(s.requests, entry)
	return len(s.requests) - 1, fault
}

func (s *Server) serveRoute(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	route := wire.Route(r.Pattern)
	switch req, err := rest.Read(r); {
	case err != nil:
		rest.Write(w, nil, err)
	case route != wire.Health && route != wire.Ingest && rest.Hash(req.Token) != s.state.OperatorKeyHash:
		rest.Write(w, nil, rest.Errorf(http.StatusUnauthorized, "unknown token"))
	default:
		result, err := s.dispatch(route, req)
		rest.Write(w, result, err)
	}
}
