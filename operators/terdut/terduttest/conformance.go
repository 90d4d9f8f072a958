package terduttest

import (
	"fmt"
	"maps"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// Subject is a server under test, with an empty database and a clock that stands still.
type Subject struct {
	URL     string
	Restart func(env map[string]string) // keeps the URL and the database
	Advance func(time.Duration)
	AddUser func(username string)
	Dump    func() string // returns every row with its version
	Break   func()        // makes the next list of teams fail with an internal error
}

// Conform checks the contract that the operator relies on. Each subtest calls start for a new
// server that has no operator key yet. The suite spells out paths and bodies, so it also checks
// package wire.
func Conform(t *testing.T, start func(*testing.T) Subject) {
	t.Helper()
	for _, test := range []struct {
		name string
		run  func(suite)
	}{
		{"creating a team is idempotent", suite.checkTeams},
		{"concurrent creates make one row", suite.checkRaces},
		{"keys are shown once and stored hashed", suite.checkKeys},
		{"open incidents block deletion", suite.checkDeletion},
		{"a ladder is replaced as a whole", suite.checkLadder},
		{"a switch keeps its timer", suite.checkSwitches},
		{"rows belong to one team", suite.checkOwnership},
		{"a resync changes no row", suite.checkResync},
		{"the operator key only configures teams", suite.checkTokens},
		{"errors have their shapes", suite.checkErrors},
		{"lists and bodies have limits", suite.checkLimits},
	} {
		t.Run(test.name, func(t *testing.T) {
			subject := start(t)
			s := suite{Subject: subject, Client: Client{t, subject.URL, "tdsa_" + strings.Repeat("a", 48)}}
			s.Expect(401, "GET /api/teams", "", envelope)
			s.withToken("").Expect(401, "GET /api/teams", "", envelope)
			s.Restart(map[string]string{"TERDUT_OPERATOR_KEY": s.Token, "TERDUT_PUBLIC_URL": "https://terdut.test"})
			s.team = s.Create("/api/teams", webTeam)
			s.switches, s.integrations = s.team+"/deadman-switches", s.team+"/integrations"
			test.run(s)
		})
	}
}

const (
	envelope     = `{"error":"`
	webTeam      = `{"external_id":"shop/web","name":"Web"}`
	otherTeam    = `{"external_id":"shop/other","name":"Other"}`
	alertmanager = `{"kind":"alertmanager","name":"prod"}`
	watchdog     = `{"name":"watchdog","matcher":"alertname=Watchdog","timeout":"15m","severity":"critical"}`
	twoLevels    = `{"repeat_count":2,"fallback_topic":"web","levels":[{"timeout":"5m","targets":[{"kind":"oncall"}]},` +
		`{"timeout":"1m","targets":[{"kind":"oncall"},{"kind":"user","username":"backup"}]}]}`
)

type suite struct {
	Subject
	Client
	team, switches, integrations string // paths
}

func (s suite) withToken(token string) Client {
	s.Token = token
	return s.Client
}

// createWebhook returns the request that sends alerts to a new integration.
func (s suite) createWebhook() string {
	return "POST /api/ingest/" + s.Expect(201, "POST "+s.integrations, alertmanager).Field("key")
}

func (s suite) expectRows(want int, path string) {
	s.T.Helper()
	if got := s.Expect(200, "GET "+path, "").Body; !strings.HasPrefix(got, "[") || strings.Count(got, `"id":`) != want {
		s.T.Errorf("GET %s: got %s, want an array of %d rows", path, got, want)
	}
}

func (s suite) checkTeams() {
	s.Expect(200, "POST /api/teams", `{"external_id":"shop/web","name":"New"}`, `"external_id":"shop/web","name":"Web"`, `"created_at"`)
	s.Expect(409, "POST /api/teams", `{"external_id":"shop/other","name":"Web"}`, envelope)
	s.Create("/api/teams", `{"external_id":"shop/lower","name":"web"}`)
	s.Expect(200, "POST /api/teams", `{"external_id":"shop/web","name":"web"}`, `"name":"Web"`)
	s.Expect(409, "PUT "+s.team, `{"name":"web"}`, envelope)
	s.Expect(200, "PUT "+s.team, `{"name":"New"}`, `"name":"New"`)
	s.Expect(204, "PUT "+s.team+"/oidc-groups", `{"member_group":"members","owner_group":"owners"}`)
	s.Expect(204, "PUT "+s.team+"/oidc-groups", `{"owner_group":""}`)
	s.Expect(200, "POST /api/teams", webTeam, `"name":"New"`, `"member_group":"members"`, `"owner_group":""`)

	last := 0
	for range 2 {
		id, _ := strconv.Atoi(s.Expect(201, "POST /api/teams", otherTeam).Field("id"))
		if id <= last {
			s.T.Errorf("ID %d follows %d", id, last)
		}
		s.Expect(204, fmt.Sprint("DELETE /api/teams/", id), "")
		last = id
	}
}

func (s suite) checkRaces() {
	for _, race := range []struct {
		path, body string
		losers     int
	}{
		{"/api/teams", `{"external_id":"same","name":"#"}`, 200},
		{"/api/teams", `{"external_id":"#","name":"same"}`, 409},
		{s.switches, watchdog, 409},
	} {
		var (
			mu       sync.Mutex
			wg       sync.WaitGroup
			statuses = map[int]int{}
		)
		for i := range 8 {
			wg.Go(func() {
				got, _ := s.Do("POST "+race.path, strings.ReplaceAll(race.body, "#", strconv.Itoa(i))) // an error counts as status 0
				mu.Lock()
				defer mu.Unlock()
				statuses[got.Status]++
			})
		}
		wg.Wait()
		if want := (map[int]int{201: 1, race.losers: 7}); !maps.Equal(statuses, want) {
			s.T.Errorf("%s: got statuses %v, want %v", race.body, statuses, want)
		}
	}
	s.expectRows(3, "/api/teams")
}

func (s suite) checkKeys() {
	created := s.Expect(201, "POST "+s.integrations, alertmanager, `"team_id"`, `"kind":"alertmanager"`)
	key, path := created.Field("key"), s.integrations+"/"+created.Field("id")
	if url := created.Field("url"); url != "https://terdut.test/api/ingest/"+key {
		s.T.Errorf("got the URL %s for the key %s", url, key)
	}
	twin := s.createWebhook()
	for _, text := range []string{
		s.Expect(200, "PATCH "+path, `{"name":"renamed"}`, "renamed").Body,
		s.Expect(200, "GET "+path, "", "renamed").Body,
		s.Expect(200, "GET "+s.integrations, "", "renamed", "prod").Body,
		s.Dump(),
	} {
		if strings.Contains(text, key) || strings.Contains(text, s.Token) {
			s.T.Errorf("found a key in %s", text)
		}
	}
	s.Expect(400, "PATCH "+path, alertmanager, "kind")
	s.withToken("").Expect(200, "POST /api/ingest/"+key, Payload("firing", "Down"))
	s.Expect(204, "DELETE "+path, "")
	s.Expect(404, "DELETE "+path, "", envelope)
	s.Expect(404, "POST /api/ingest/"+key, Payload("firing", "Down"), envelope)
	s.Expect(200, twin, Payload("firing", "Down"))
}

func (s suite) checkDeletion() {
	webhook := s.createWebhook()
	s.Create(s.switches, watchdog)
	for _, name := range []string{"Down", "Down", "Slow", "Watchdog"} {
		s.Expect(200, webhook, Payload("firing", name))
	}
	s.Expect(409, "DELETE "+s.team, "", envelope+"team has 2 open incidents")
	s.Expect(200, webhook, Payload("resolved", "Down"))
	s.Expect(409, "DELETE "+s.team, "")
	s.Expect(200, webhook, Payload("resolved", "Slow"))
	s.Expect(204, "DELETE "+s.team, "")
	for _, request := range []string{"DELETE " + s.team, "PUT " + s.team, "GET " + s.team + "/escalation", "GET " + s.switches, "POST " + s.integrations, webhook} {
		s.Expect(404, request, "{}", envelope)
	}
	if dump := s.Dump(); strings.Contains(dump, "watchdog") || strings.Contains(dump, "alertmanager") {
		s.T.Errorf("rows outlive their team: %s", dump)
	}
}

func (s suite) checkLadder() {
	path := s.team + "/escalation"
	empty := s.Expect(200, "GET "+path, "", `"levels":[]`)
	s.Advance(time.Minute)
	s.Expect(422, "PUT "+path, twoLevels, `unknown user \"backup\"`, `"code":"unknown_user"`, `"field":"levels[1].targets[1].username"`)
	s.AddUser("backup")
	stored := s.Expect(200, "PUT "+path, twoLevels, strings.TrimSuffix(twoLevels, "}"))
	if stored.Field("updated_at") == empty.Field("updated_at") {
		s.T.Error("a change did not move updated_at")
	}
	s.Advance(time.Minute)
	s.Expect(422, "PUT "+path, strings.ReplaceAll(twoLevels, "backup", "nobody"))
	s.Expect(400, "PUT "+path, strings.ReplaceAll(twoLevels, "1m", "soon"), envelope)
	s.Expect(200, "GET "+path, "", stored.Body)
	s.Expect(200, "PUT "+path, twoLevels, stored.Body)
	s.Expect(200, "PUT "+path, `{"repeat_count":0,"fallback_topic":"","levels":[]}`, `"repeat_count":0,"fallback_topic":"","levels":[]`)
}

func (s suite) checkSwitches() {
	path := s.Create(s.switches, watchdog)
	s.Expect(409, "POST "+s.switches, watchdog, envelope)
	s.Create(s.Create("/api/teams", otherTeam)+"/deadman-switches", watchdog)
	s.Expect(409, "PUT "+s.Create(s.switches, strings.ReplaceAll(watchdog, "watchdog", "second")), watchdog, envelope)

	body, webhook := watchdog, s.createWebhook()
	last := s.Expect(200, "PUT "+path, body).Field("last_seen_at")
	for _, step := range []struct {
		from, to, alert string
		rearms          bool
	}{
		{},
		{from: "15m", to: "900s"},
		{from: "critical", to: "info"},
		{alert: Payload("resolved", "Watchdog")},
		{alert: Payload("firing", "Down")},
		{alert: Payload("firing", "Watchdog"), rearms: true},
		{from: "900s", to: "20m", rearms: true},
		{from: "=Watchdog", to: "=Heartbeat", rearms: true},
	} {
		s.Advance(time.Minute)
		if step.alert != "" {
			s.Expect(200, webhook, step.alert)
		}
		body = strings.Replace(body, step.from, step.to, 1)
		seen := s.Expect(200, "PUT "+path, body, step.to).Field("last_seen_at")
		if (seen != last) != step.rearms {
			s.T.Errorf("%+v: last_seen_at went from %s to %s", step, last, seen)
		}
		last = seen
	}
	s.Expect(204, "DELETE "+path, "")
	s.Expect(404, "PUT "+path, watchdog, envelope)
}

func (s suite) checkOwnership() {
	other := s.Create("/api/teams", otherTeam)
	deadman := other + strings.TrimPrefix(s.Create(s.switches, watchdog), s.team)
	integration := other + strings.TrimPrefix(s.Create(s.integrations, alertmanager), s.team)
	s.Expect(404, "PUT "+deadman, watchdog, envelope)
	s.Expect(404, "DELETE "+deadman, "", envelope)
	s.Expect(404, "GET "+integration, "", envelope)
	s.Expect(404, "PATCH "+integration, `{"name":"taken"}`, envelope)
	s.Expect(404, "DELETE "+integration, "", envelope)
	s.expectRows(0, other+"/deadman-switches")
	s.expectRows(0, other+"/integrations")
}

func (s suite) checkResync() {
	s.AddUser("backup")
	for request, body := range map[string]string{
		"PUT " + s.team:                                   `{"name":"New"}`,
		"PUT " + s.team + "/oidc-groups":                  `{"member_group":"members","owner_group":""}`,
		"PUT " + s.team + "/escalation":                   twoLevels,
		"PUT " + s.Create(s.switches, watchdog):           strings.ReplaceAll(watchdog, "15m", "5m"),
		"PATCH " + s.Create(s.integrations, alertmanager): `{"name":"renamed"}`,
	} {
		for _, want := range []bool{true, false} {
			before := s.Dump()
			s.Advance(time.Minute)
			s.Expect(200, "POST /api/teams", webTeam)
			got, err := s.Do(request, body)
			if changed := s.Dump() != before; got.Status/100 != 2 || changed != want {
				s.T.Errorf("%s: status %d (error: %v); rows changed: %t, want %t", request, got.Status, err, changed, want)
			}
		}
	}
}

func (s suite) checkTokens() {
	s.withToken("").Expect(200, "GET /healthz", "")
	for _, request := range []string{"GET /api/incidents", "POST /api/incidents/1/resolve", "POST /api/users"} {
		s.Expect(403, request, "", envelope)
	}
	rotated := s.withToken("tdsa_" + strings.Repeat("b", 48))
	for route := range handlers {
		if strings.HasPrefix(route.Path(), "/api/teams") {
			rotated.Expect(401, route.Method()+" "+route.Path(1, 1), "", envelope)
		}
	}
	s.Restart(map[string]string{"TERDUT_OPERATOR_KEY": rotated.Token})
	rotated.Expect(200, "GET /api/teams?limit=1", "", "shop/web")
	s.Advance(10 * time.Minute) // a server may accept the previous key for this long
	s.Expect(401, "GET /api/teams", "")
}

func (s suite) checkErrors() {
	for _, body := range []string{``, `null`, `{"name":"a"}`, `{"external_id":"a","name":"\u0000"}`, `{"external_id":"a","name":"a","typo":1}`, otherTeam + "}"} {
		s.Expect(400, "POST /api/teams", body, envelope)
	}
	for _, request := range []string{"GET /api/teams?limit=0", "GET /api/teams?external_id=%ff", "DELETE /api/teams/web", "POST " + s.switches, "POST " + s.integrations, s.createWebhook()} {
		s.Expect(400, request, "{}", envelope)
	}
	s.expectRows(1, "/api/teams")
	s.Expect(405, "PATCH "+s.team, "")
	if got := s.Expect(404, "GET "+s.team+"/unknown", ""); got.Field("error") != "" {
		s.T.Errorf("an unknown route looks like a missing object: %s", got.Body)
	}
	s.Break()
	if got := s.Expect(500, "GET /api/teams", ""); got.Body != "" {
		s.T.Errorf("an internal error has a body: %s", got.Body)
	}
}

func (s suite) checkLimits() {
	s.Create(s.switches, watchdog)
	webhook := s.createWebhook()
	for i := range 10 {
		s.Create("/api/teams", fmt.Sprintf(`{"external_id":"%d","name":"%[1]d"}`, i))
		s.Create(s.switches, strings.ReplaceAll(watchdog, "watchdog", strconv.Itoa(i)))
		s.Create(s.integrations, alertmanager)
	}
	for _, path := range []string{"/api/teams", s.switches, s.integrations} {
		s.expectRows(10, path)
		s.expectRows(1, path+"?limit=1")
		s.expectRows(11, path+"?limit=1000")
	}
	s.expectRows(1, "/api/teams?external_id=9")
	s.expectRows(0, "/api/teams?external_id=unknown")

	pad := func(body string, size int) string { return body + strings.Repeat(" ", size-len(body)) }
	s.Expect(200, "POST /api/teams", pad(webTeam, 1<<20))
	s.Expect(413, "POST /api/teams", pad(webTeam, 1<<20+1), "1 MiB")
	s.Expect(200, webhook, pad(Payload("firing", "Down"), 4<<20))
	s.Expect(413, webhook, pad(Payload("firing", "Down"), 4<<20+1), "4 MiB")
}
