package external

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode/utf8"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/operators/examples/v1alpha1"
	"github.com/armature-go/armature/redact"
	"github.com/armature-go/armature/resource"
)

const testToken = "k7Qp2ZxW9vLm4RtY"

type response struct {
	status           int
	body, retryAfter string
}

// testAPI gives one response to every request. Its errors begin with "error: ".
type testAPI struct {
	Server

	response atomic.Pointer[response]
	requests atomic.Int64
}

func newTestAPI(t *testing.T, first response) *testAPI {
	t.Helper()
	api := &testAPI{}
	api.response.Store(&first)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		api.requests.Add(1)
		res := api.response.Load()
		w.Header().Set("Location", "/elsewhere")
		w.Header().Set("Retry-After", res.retryAfter)
		w.WriteHeader(res.status)
		fmt.Fprint(w, res.body)
	}))
	t.Cleanup(server.Close)
	clear(budgets.pausedUntil) // ports are reused
	api.Server = Server{URL: server.URL, Token: testToken, ParseError: func(body []byte) (string, string) {
		_, message, _ := strings.Cut(string(body), "error: ")
		return message, ""
	}}
	return api
}

func simulate(t *testing.T, server Server, sync func(context.Context, *Session) error) *armaturetest.Sim[*v1alpha1.Shop] {
	t.Helper()
	world := armaturetest.World{Scheme: armaturetest.Scheme(t, v1alpha1.AddToScheme)}
	owner := &v1alpha1.Shop{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "north"}}
	return armaturetest.Simulate(t, world, owner, func(shop *v1alpha1.Shop, _ *resource.Facts) ([]component.Component, error) {
		r := &Resource[int]{Kind: "Thing", Name: "a", Server: server, Secret: "key", Sync: func(ctx context.Context, s *Session, _ *int) error { return sync(ctx, s) }}
		return []component.Component{{Name: "api", Condition: "Synced", Resources: []component.Resource{r.Driven(shop)}}}, nil
	})
}

func put(ctx context.Context, s *Session) error { return s.Do(ctx, http.MethodPut, "/thing", nil, nil) }

func TestResponsesDecideClassAndRetry(t *testing.T) {
	const resync = 270
	for res, want := range map[response]struct {
		class   Class
		seconds float64
	}{
		{204, "", ""}:       {"", resync},
		{200, "<html>", ""}: {WrongServer, 60},
		{200, strings.Repeat("1", maxBody+1), ""}: {WrongServer, 60},
		{307, "", ""}:                              {WrongServer, 60},
		{401, "", ""}:                              {Unauthorized, 30},
		{403, "", ""}:                              {Forbidden, resync},
		{404, "error: gone", ""}:                   {NotFound, 1},
		{410, "error: gone", ""}:                   {NotFound, 1},
		{404, "page not found", ""}:                {WrongServer, 60},
		{405, "error: no", ""}:                     {WrongServer, 60},
		{409, "error: taken", ""}:                  {Conflict, resync},
		{422, "error: bad", ""}:                    {Rejected, resync},
		{429, "", "40"}:                            {Unavailable, 40},
		{429, "", "0"}:                             {Unavailable, 1},
		{501, "", ""}:                              {WrongServer, 60},
		{503, "", "soon"}:                          {Unavailable, 5},
		{503, "", "Tue, 01 Jan 2030 12:02:00 GMT"}: {Unavailable, 120},
	} {
		api := newTestAPI(t, res)
		var err error
		sim := simulate(t, api.Server, func(ctx context.Context, s *Session) error {
			err = put(ctx, s)
			return err
		})
		delay := sim.Pass().RequeueAfter.Seconds()
		sim.Pass() // nothing is due
		if ClassOf(err) != want.class || delay < want.seconds || delay > want.seconds*11/9 || api.requests.Load() != 1 {
			t.Errorf("%d %.20q: got %q, %vs and %d requests, want %v and 1", res.status, res.body, ClassOf(err), delay, api.requests.Load(), want)
		}
	}
}

func TestRetryAfterPausesAllOwnersOfOneServer(t *testing.T) {
	api, other := newTestAPI(t, response{429, "", "60"}), newTestAPI(t, response{status: 204})
	simulate(t, api.Server, put).Pass()
	simulate(t, other.Server, put).Pass()
	second := simulate(t, api.Server, put)
	second.Pass()
	during := api.requests.Load()
	second.Requeue()
	if got := fmt.Sprint(during, api.requests.Load(), other.requests.Load()); got != "1 2 1" {
		t.Errorf("requests during the pause, after it, and elsewhere: %s", got)
	}
}

func TestReadyOutlastsFiveMinutesOfOutage(t *testing.T) {
	api := newTestAPI(t, response{status: 204})
	sim, edited := simulate(t, api.Server, put), simulate(t, api.Server, put)
	sim.Pass()
	edited.Pass()
	api.response.Store(&response{status: 500})
	edited.Change("edit", func(*v1alpha1.Shop) {})
	if edited.Pass().Ready.Status == metav1.ConditionTrue {
		t.Error("a spec is ready before it is applied")
	}
	res, warnings := sim.Requeue(), 0
	since := sim.Now()
	for i := 0; i < 8 && res.Ready.Status == metav1.ConditionTrue; i++ {
		res = sim.Requeue()
		warnings += len(res.Reports[0].Changes)
	}
	if got := sim.Now().Sub(since).Truncate(time.Second); got != outageTolerance || warnings != 1 {
		t.Errorf("ready for %s, with %d warnings", got, warnings)
	}
}

func TestDryRunRefusesWrites(t *testing.T) {
	api := newTestAPI(t, response{status: 204})
	s := &Session{DriverEnv: component.DriverEnv{Env: component.Env{Now: time.Now}, DryRun: true}, server: api.Server}
	if err := put(t.Context(), s); err == nil || api.requests.Load() > 0 {
		t.Errorf("got %v and %d requests", err, api.requests.Load())
	}
}

func TestCredentialWaitsForItsRowToAppear(t *testing.T) {
	created, absent := 0, &Error{Class: NotFound}
	c := &Credential{
		Kind: "Key", Name: "a", Keys: []string{"key"},
		List:   func() ([]Row, error) { return nil, nil },
		Get:    func(string) (Row, error) { return Row{}, absent },
		Rename: func(string, string) error { return absent },
		Create: func(string) (Row, map[string][]byte, error) {
			created++
			return Row{ID: fmt.Sprint(created)}, map[string][]byte{"key": fmt.Append(nil, testToken, created)}, nil
		},
	}
	sim := simulate(t, Server{}, func(ctx context.Context, s *Session) error {
		_, err := c.Sync(ctx, s, Row{})
		return err
	})
	for _, want := range []int{1, 1, 2} {
		if sim.Pass(); created != want {
			t.Fatalf("created %d rows, want %d:\n%s", created, want, sim.Transcript())
		}
		sim.Advance(20 * time.Second)
	}
}

func TestCollectionDeletesOnlyAfterSuccess(t *testing.T) {
	for _, c := range []struct{ desired, live, want string }{
		{"a1 b2 c1", "a1 b1 d1", "~b2 +c1 -d1 "},
		{"gone", "g1", "~gone +gone "},
		{"bad c1", "d1", "+bad +c1 "},
		{"a1", "a1 a2 d1", ""},
	} {
		var calls strings.Builder
		call := func(name string) error {
			calls.WriteString(name + " ")
			return map[string]error{"~gone": &Error{Class: NotFound}, "-d1": &Error{Class: NotFound}, "+bad": errors.New("refused")}[name]
		}
		err := Collection[string]{
			Key: func(s string) string { return s[:1] }, Equal: func(a, b string) bool { return a == b },
			Create: func(s string) error { return call("+" + s) }, Update: func(s, _ string) error { return call("~" + s) }, Delete: func(s string) error { return call("-" + s) },
		}.Sync(&Session{}, strings.Fields(c.desired), strings.Fields(c.live))
		if calls.String() != c.want || (err != nil) != strings.Contains(c.want, "bad") {
			t.Errorf("%v: got %q, %v", c, calls.String(), err)
		}
	}
}

func FuzzServerText(f *testing.F) {
	for _, seed := range []string{"120", "99999999999999999999", "Tue, 01 Jan 2030 12:02:00 GMT", "\x1b\xff", strings.Repeat("ü", 250)} {
		f.Add(seed)
	}
	s := &Session{}
	s.Secrets = &redact.Values{}
	s.Secrets.Add("", testToken)
	f.Fuzz(func(t *testing.T, text string) {
		if d := parseRetryAfter(text, time.Unix(2e9, 0)); d != 0 && (d < time.Second || d > resyncInterval) {
			t.Errorf("waits for %s", d)
		}
		got := s.sanitize(text + testToken)
		if len(got) > maxServerText || !utf8.ValidString(got) || strings.ContainsAny(got, "\x1b\n") || strings.Count(got, testToken[:8]) > strings.Count(text, testToken[:8]) {
			t.Errorf("shows %q", got)
		}
	})
}
