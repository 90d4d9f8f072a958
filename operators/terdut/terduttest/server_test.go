package terduttest

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"regexp"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/armature-go/armature/operators/terdut/wire"
)

func TestConformance(t *testing.T) {
	Conform(t, func(t *testing.T) Subject {
		t.Helper()
		s := NewServer(nil)
		t.Cleanup(s.Close)
		return Subject{
			URL: s.URL, Restart: s.Restart, Advance: s.Advance, AddUser: s.AddUser,
			Break: func() { s.Inject(Fault{Before: Respond(500, "")}) },
			Dump: func() string {
				data, _ := json.Marshal(s.State()) //nolint:musttag // any field names will do
				return string(data)
			},
		}
	})
}

func start(t *testing.T) (*Server, Client) {
	t.Helper()
	s := NewServer(map[string]string{"TERDUT_OPERATOR_KEY": "key"})
	t.Cleanup(s.Close)
	return s, Client{t, s.URL, "key"}
}

func TestFaultsBeforeAndAfterCommit(t *testing.T) {
	for name, test := range map[string]struct {
		effect              Effect
		status              int
		body, header, value string
	}{
		"reset":    {effect: Reset()},
		"empty":    {effect: Respond(502, ""), status: 502},
		"HTML":     {Respond(200, "<html>"), 200, "<html>", "Content-Type", "text/html; charset=utf-8"},
		"envelope": {Reject(401, "no"), 401, `{"error":"no"}`, "Content-Type", "application/json"},
		"throttle": {RetryAfter(429, "soon"), 429, "", "Retry-After", "soon"},
		"redirect": {Redirect("/healthz"), 307, "", "Location", "/healthz"},
	} {
		s, c := start(t)
		for teams, fault := range []Fault{{Before: test.effect}, {After: test.effect}} {
			s.Inject(fault)
			got, err := c.Do("POST /api/teams", webTeam)
			if got.Status != test.status || got.Body != test.body || got.Header.Get(test.header) != test.value {
				t.Errorf("%s: got %+v, %v", name, got, err)
			}
			if n := len(s.State().Teams); n != teams {
				t.Errorf("%s: got %d teams, want %d", name, n, teams)
			}
		}
	}
}

func TestFaultsAlterResponses(t *testing.T) {
	s, c := start(t)
	c.Create("/api/teams", webTeam)
	for _, test := range []struct {
		effect       Effect
		method, want string
	}{
		{Truncate(), "POST", `^{"id":1,[^}]*$`},
		{SetField("id", 0), "POST", `"id":0`},
		{SetField("extra", true), "GET", `^\[.*"extra":true`},
		{RepeatRows(2), "GET", `"id":1.*"id":1`},
		{CutList(0), "GET", `^\[\]$`},
		{Sequence(Delay(time.Millisecond), SlowBody(time.Millisecond)), "GET", `"Web".*\]`},
	} {
		s.Inject(Fault{After: test.effect})
		if got := c.Expect(200, test.method+" /api/teams", webTeam).Body; !regexp.MustCompile(test.want).MatchString(got) {
			t.Errorf("got %s, want %s", got, test.want)
		}
	}
}

func TestFaultsCountCalls(t *testing.T) {
	s, c := start(t)
	s.Inject(Fault{Route: wire.ListTeams, Skip: 1, Times: 2, Before: Respond(500, "")})
	s.Inject(Fault{Route: wire.ListTeams, Skip: 1, Before: Respond(502, "")})
	s.Inject(Fault{Route: wire.ListTeams, Skip: 5, Times: Always, Before: Respond(503, "")})
	for _, status := range []int{200, 500, 500, 502, 200, 503, 503} {
		c.Expect(200, "GET /healthz", "")
		c.Expect(status, "GET /api/teams", "")
	}
	s.ClearFaults()
	c.Expect(200, "GET /api/teams", "")
}

func TestCloseEndsStalledCalls(t *testing.T) {
	s, c := start(t)
	s.Inject(Fault{After: SlowBody(time.Hour)})
	slow, err := http.Get(s.URL + "/healthz")
	if err != nil {
		t.Fatal(err)
	}
	defer slow.Body.Close()
	arrived, arrive := context.WithCancel(t.Context())
	context.AfterFunc(arrived, s.Close)
	s.Inject(Fault{Before: Sequence(Run(arrive), Hang())})
	if _, err := c.Do("POST /api/teams", webTeam); err == nil || len(s.State().Teams) > 0 {
		t.Error("the hanging call went through")
	}
	if _, err := io.ReadAll(slow.Body); err == nil {
		t.Error("the slow body arrived")
	}
}

func TestStopRefusesConnections(t *testing.T) {
	s, c := start(t)
	s.Stop()
	if _, err := s.DialContext(t.Context(), "tcp", ""); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("got %v, want a refused connection", err)
	}
	if _, err := c.Do("GET /healthz", ""); err == nil {
		t.Error("a stopped server responds")
	}
	s.Restart(nil)
	conn, err := s.DialContext(t.Context(), "tcp", "")
	if err != nil {
		t.Fatal(err)
	}
	conn.Close()
	c.Expect(200, "GET /api/teams", "")
}

func TestRestoreUndoesChanges(t *testing.T) {
	s, c := start(t)
	team := c.Create("/api/teams", webTeam)
	backup := s.State()
	for range 2 {
		c.Expect(200, "PUT "+team, `{"name":"New"}`)
		c.Expect(200, "PUT "+team, `{"name":"Web"}`)
		if got := s.State().Team("shop/web").Version; got != 3 {
			t.Errorf("got version %d after two changes, want 3", got)
		}
		s.Inject(Fault{Before: Run(func() { s.Call(wire.DeleteTeam, nil, 1) })})
		c.Expect(404, "PUT "+team, `{"name":"New"}`)
		s.Restore(backup)
	}
}

func TestRequestLog(t *testing.T) {
	s, c := start(t)
	s.Call(wire.CreateTeam, json.RawMessage(webTeam))
	s.Inject(Fault{After: Respond(502, "")})
	c.Expect(502, "POST /api/teams/1/integrations", alertmanager)
	c.Expect(400, "POST /api/ingest/"+s.IssuedKeys()[0], "")
	c.Expect(404, "GET /unknown?limit=1", "")
	const agent = "Go-http-client/1.1"
	want := []Request{
		{wire.CreateIntegration, "POST", "/api/teams/1/integrations", agent, alertmanager, 201, true},
		{wire.Ingest, "POST", "/api/ingest/{key}", agent, "", 400, false},
		{"", "GET", "/unknown?limit=1", agent, "", 404, false},
	}
	if diff := cmp.Diff(want, s.Requests()); diff != "" {
		t.Error(diff)
	}
}
