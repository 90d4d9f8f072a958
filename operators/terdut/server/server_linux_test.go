package server_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/armature-go/armature/operators/terdut/terduttest"
)

func TestServer(t *testing.T) {
	pg := startPostgres(t)
	t.Run("conformance", func(t *testing.T) {
		terduttest.Conform(t, func(t *testing.T) terduttest.Subject {
			t.Helper()
			f := newFixture(t, pg)
			return terduttest.Subject{
				URL: f.URL, Restart: f.restart, Advance: f.advance, Dump: f.dump,
				AddUser: func(name string) { f.addUser(name) },
				Break:   func() { f.exec(`DROP TABLE teams CASCADE`) },
			}
		})
	})
	for _, test := range []struct {
		name string
		run  func(f *fixture, webhook string)
	}{
		{"an incident follows its alerts", testCorrelation},
		{"a manual resolution is final", testManualResolution},
		{"incidents expire and are archived", testExpiry},
		{"an incident climbs the ladder", testEscalation},
		{"the button stops escalation and reminders", testAcknowledgement},
		{"notifications survive failures", testOutbox},
		{"silence trips a switch", testDeadman},
		{"the page escapes text", testPage},
		{"people have roles", testRoles},
		{"keys rotate", testRotation},
		{"a failed commit is reported and leaves nothing", testFailedCommit},
		{"serving outlasts a database outage", testOutage},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := newFixture(t, pg)
			f.Create("/api/teams", `{"external_id":"shop/web","name":"Web"}`)
			f.Expect(200, putLadder, `{"fallback_topic":"shared"}`)
			url := f.Expect(201, "POST /api/teams/1/integrations", `{"kind":"alertmanager","name":"prod"}`).Field("url")
			test.run(f, "POST "+strings.TrimPrefix(url, f.URL))
		})
	}
}

const (
	putLadder = "PUT /api/teams/1/escalation"
	ladder    = `{"repeat_count":1,"fallback_topic":"shared","levels":[{"timeout":"5m","targets":[{"kind":"oncall"}]},
		{"timeout":"10m","targets":[{"kind":"oncall"},{"kind":"user","username":"backup"}]}]}`
)

var down = terduttest.Payload("firing", "Down")

// group returns a payload. Each alert is a status, a severity that is also its fingerprint, and the year of its start.
func group(alerts ...string) string {
	for i, alert := range alerts {
		w := strings.Fields(alert)
		alerts[i] = fmt.Sprintf(`{"status":%q,"fingerprint":%q,"labels":{"severity":%[2]q},"startsAt":"%s-01-01T00:00:00Z"}`, w[0], w[1], w[2])
	}
	return `{"version":"4","groupKey":"g","status":"firing","alerts":[` + strings.Join(alerts, ",") + `]}`
}

func testCorrelation(f *fixture, webhook string) {
	f.Expect(200, webhook, group("resolved info 0000"))
	f.expectIncidents()
	for _, step := range []struct{ body, want string }{
		{group("firing info 2021", "firing info 2021"), "info triggered"},
		{group("resolved info 2020"), "info triggered"},
		{group("firing info 2021", "firing warning 2021", "firing critical 2021"), "critical triggered"},
		{group("firing info 2022", "resolved warning 2021", "resolved critical 2021"), "critical triggered"},
		{group("resolved info 2022"), "critical resolved alerts"},
		{group("resolved info 2022"), "critical resolved alerts"},
	} {
		f.Expect(200, webhook, step.body)
		f.expectIncidents(step.want)
	}
	f.tick(0)
}

func testManualResolution(f *fixture, webhook string) {
	f.Expect(200, webhook, group("firing info 2021"))
	f.Expect(200, "POST /api/incidents/1/resolve", "")
	f.Expect(200, "POST /api/incidents/1/acknowledge", "")
	f.Expect(200, webhook, group("firing info 2021"))
	f.expectIncidents("info resolved manual")
	f.Expect(200, webhook, group("firing info 2022"))
	f.expectIncidents("info triggered", "info resolved manual")
	f.Expect(404, "POST /api/incidents/99/resolve", "")
	f.Expect(404, "GET /api/incidents/99/timeline", "")
}

func testExpiry(f *fixture, webhook string) {
	f.Expect(200, webhook, down)
	f.tick(5*time.Hour, "shared")
	f.Expect(200, webhook, down)
	f.Expect(204, "DELETE /api/teams/1/integrations/1", "")
	f.tick(6*time.Hour - time.Second)
	f.expectIncidents("warning triggered")
	f.tick(time.Second)
	f.tick(168*time.Hour - time.Second)
	f.expectIncidents("warning resolved expiry")
	f.tick(time.Second)
	f.expectIncidents()
}

func (f *fixture) setUpLadder() {
	f.addUser("primary")
	f.addUser("backup")
	f.Expect(200, putLadder, ladder)
	f.Expect(204, "POST /api/schedule", `{"team_id":1,"date":"2026-01-01","username":"primary"}`)
}

func testEscalation(f *fixture, webhook string) {
	f.setUpLadder()
	f.Expect(200, webhook, down)
	f.tick(0, "primary")
	f.tick(5*time.Minute - time.Second)
	f.Expect(200, putLadder, strings.Replace(ladder, "5m", "7m", 1))
	f.restart(nil)
	f.tick(time.Second, "backup", "primary")
	f.tick(10*time.Minute, "primary")
	f.tick(5 * time.Minute)
	f.tick(2*time.Minute, "backup", "primary")
	want := `{"click":"` + f.URL + `/","message":"Incident 1 of team Web is not acknowledged.","priority":4,"tags":["warning"],"title":"Down","topic":"shared"}`
	if got := f.tick(10*time.Minute, "shared"); got != want {
		f.t.Errorf("got %s, want %s", got, want)
	}
	f.tick(time.Hour)

	f.tick(24 * time.Hour) // nobody is on call
	f.Expect(200, webhook, down)
	f.tick(0, "shared")
	f.tick(7*time.Minute, "backup", "shared")
	f.Expect(200, putLadder, `{}`)
	f.tick(10 * time.Minute)
	f.Expect(200, "GET /api/incidents/2/timeline", "", "set a fallback topic")
	f.restart(map[string]string{"TERDUT_NTFY_FALLBACK_TOPIC": "everyone", "TERDUT_NTFY_REPEAT_EVERY": "1m"})
	f.tick(time.Minute, "everyone")
}

func testAcknowledgement(f *fixture, webhook string) {
	f.restart(map[string]string{"TERDUT_NTFY_REPEAT_EVERY": "2m"})
	f.setUpLadder()
	f.Expect(200, webhook, down)
	message := f.tick(0, "primary")
	f.tick(time.Minute)
	f.tick(time.Minute, "primary")
	match := regexp.MustCompile(`"Bearer (\w+)"},"label":"Acknowledge","method":"POST","url":"` + f.URL + `/api/acknowledge"`).FindStringSubmatch(message)
	if dump := f.dump(); match == nil || strings.Contains(dump, match[1]) || strings.Contains(dump, f.Token) {
		f.t.Fatalf("want a button, and no key in the database: %s\n%s", message, dump)
	}
	f.withToken("").Expect(404, "POST /api/acknowledge", "")
	f.withToken(match[1]).Expect(401, "GET /api/incidents", "")
	f.withToken(match[1]).Expect(204, "POST /api/acknowledge", "")
	f.tick(time.Hour)
	f.Expect(200, "GET /api/incidents/1/timeline", "", `"triggered"`, `"notified","detail":"primary"`, `"acknowledged","detail":"primary"`)
	f.Expect(409, "DELETE /api/teams/1", "")
}

func testOutbox(f *fixture, webhook string) {
	failOnce := func(status int64) {
		f.ntfyStatus.Store(status)
		if err := f.replicas[0].Load().Tick(f.t.Context()); err == nil {
			f.t.Errorf("status %d: got no error", status)
		}
		f.ntfyStatus.Store(200)
		f.tick(time.Minute-time.Second, "shared") // only the attempt above
		f.advance(time.Second)
	}
	f.restart(map[string]string{"TERDUT_NTFY_URL": ""})
	f.Expect(200, webhook, down)
	f.tick(0)
	f.restart(nil)
	failOnce(500)
	failOnce(307)
	f.exec(`ALTER TABLE notifications ADD CONSTRAINT crash CHECK (due_at IS NOT NULL)`) // sent, but not recorded
	failOnce(200)
	f.exec(`ALTER TABLE notifications DROP CONSTRAINT crash`)
	f.restart(nil)
	f.tick(0, "shared")
	f.tick(time.Hour)
	f.Expect(200, "GET /api/incidents/1/timeline", "", `"notify_failed"`, `"notified"`)

	f.Expect(200, webhook, terduttest.Payload("firing", "Slow"))
	failOnce(500)
	f.Expect(200, "POST /api/incidents/2/acknowledge", "")
	f.tick(time.Hour)
}

func testDeadman(f *fixture, webhook string) {
	path := f.Create("/api/teams/1/deadman-switches", `{"name":"prod","matcher":"alertname=Watchdog","timeout":"15m","severity":"info"}`)
	heartbeat := terduttest.Payload("firing", "Watchdog")
	f.tick(15*time.Minute - time.Second)
	f.restart(nil)
	f.tick(time.Second, "shared")
	f.tick(24 * time.Hour)
	f.expectIncidents("info triggered")
	for range 2 {
		f.Expect(200, webhook, heartbeat)
		f.tick(10 * time.Minute)
	}
	f.tick(5*time.Minute, "shared")
	f.Expect(200, "POST /api/incidents/2/resolve", "", "No heartbeat from prod")
	f.tick(time.Hour)
	f.Expect(200, webhook, heartbeat)
	f.tick(15*time.Minute, "shared")
	f.Expect(204, "DELETE "+path, "")
	f.expectIncidents("info resolved manual", "info resolved manual", "info resolved alerts")
}

func testPage(f *fixture, webhook string) {
	f.Expect(200, "PUT /api/teams/1", `{"name":"<i>R&D"}`)
	f.Expect(200, webhook, terduttest.Payload("firing", "<script>it's down"))
	f.Expect(200, "GET /", "", "&lt;i&gt;R&amp;D", "&lt;script&gt;it&#39;s down")
	if f.withToken("").Expect(401, "GET /", "").Header.Get("WWW-Authenticate") == "" {
		f.t.Error("a browser would not ask for the key")
	}
	for site, want := range map[string]int{"cross-site": 403, "same-origin": 200} {
		req, _ := http.NewRequest(http.MethodPost, f.URL+"/api/incidents/1/resolve", nil)
		req.SetBasicAuth("any", f.Token)
		req.Header.Set("Sec-Fetch-Site", site)
		resp, err := http.DefaultClient.Do(req)
		check(f.t, err)
		if resp.Body.Close(); resp.StatusCode != want {
			f.t.Errorf("%s: got %d, want %d", site, resp.StatusCode, want)
		}
	}
	f.Expect(200, "GET /", "", "No incident is open")
}

func testRoles(f *fixture, _ string) {
	user := f.withToken(f.addUser("primary"))
	user.Expect(200, "GET /", "")
	for _, request := range []string{"GET /api/teams", "DELETE /api/teams/1", "POST /api/users", "POST /api/schedule"} {
		user.Expect(403, request, "")
	}
	f.Expect(409, "POST /api/bootstrap", `{"username":"second"}`)
	f.Expect(409, "POST /api/users", `{"username":"primary"}`)
	f.Expect(400, "POST /api/users", `{"username":"second","topic":"a/b"}`)
	f.Expect(400, "POST /api/schedule", `{"team_id":1,"date":"today","username":"primary"}`)
	f.Expect(409, "POST /api/schedule", `{"team_id":2,"date":"2026-01-01","username":"primary"}`, "the team")
	f.Expect(409, "POST /api/schedule", `{"team_id":1,"date":"2026-01-01","username":"second"}`, "the user")
}

func testRotation(f *fixture, webhook string) {
	old, current := "tdsa_"+strings.Repeat("a", 48), "tdsa_"+strings.Repeat("b", 48)
	for _, key := range []string{old, current, old} { // the last pod starts late
		f.restart(map[string]string{"TERDUT_OPERATOR_KEY": key, "TERDUT_PUBLIC_URL": ""})
	}
	f.advance(10*time.Minute - time.Second)
	f.withToken(old).Expect(200, "GET /api/teams", "")
	f.advance(time.Second)
	f.withToken(old).Expect(401, "GET /api/teams", "")
	f.withToken(current).Expect(403, "GET /", "")

	key := f.withToken(current).Expect(200, "POST /api/teams/1/integrations/1/rotate", "", f.URL+"/api/ingest/").Field("key")
	f.Expect(404, webhook, down)
	f.Expect(200, "POST /api/ingest/"+key, down)
}

func testFailedCommit(f *fixture, webhook string) {
	f.exec(`ALTER TABLE alerts ADD FOREIGN KEY (fingerprint) REFERENCES users INITIALLY DEFERRED`)
	f.Expect(500, webhook, down)
	f.expectIncidents()
}

func testOutage(f *fixture, webhook string) {
	f.exec(`ALTER USER terdut PASSWORD 'other'`)
	f.exec(`SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = 'terdut'`)
	f.Expect(200, "GET /healthz", "")
	f.Expect(503, webhook, down)

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(f.t, err)
	ctx, stop := context.WithCancel(f.t.Context())
	done := make(chan error, 1)
	go func() { done <- f.replicas[0].Load().Serve(ctx, listener) }()
	waitFor(f.t, "a failed start", func() bool { return strings.Contains(f.log.String(), "waiting for the database") })
	f.exec(`ALTER USER terdut PASSWORD 'canary'`)
	terduttest.Client{T: f.t, URL: "http://" + listener.Addr().String()}.Expect(200, webhook, down)
	waitFor(f.t, "a notification", func() bool { return len(f.messages) > 0 })
	stop()
	check(f.t, <-done)
}
