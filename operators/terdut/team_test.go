package terdut

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operators/terdut/terduttest"
	"github.com/armature-go/armature/operators/terdut/wire"
)

func TestTeamFollowsItsSpec(t *testing.T) {
	f := newReadyTenant(t)
	f.equal("status", []any{f.team.Status.TeamID, f.team.Status.Server.UID, f.row().MemberGroup}, []any{f.row().ID, f.server.UID, "members"})
	f.patch(f.team, `{"spec":{"deadmanSwitches":[{"name":"watchdog","matcher":"alertname=Watchdog","timeout":"900s"}]}}`)
	f.await(f.team, reasonReconciled, "")
	f.equal("updates for an equal timeout", len(f.calls(wire.PutSwitch)), 0)

	f.must(f.double.Call(wire.CreateSwitch, wire.SwitchSpec{Name: "extra", Matcher: "a=b", Timeout: "1h", Severity: "info"}, f.row().ID))
	f.double.Edit(func(s *terduttest.State) {
		row := s.Teams[0]
		row.Name, row.OwnerGroup, row.Ladder.RepeatCount, row.Switches[0].Severity = "Drifted", "intruders", 7, "info"
	})
	f.assertQuiescent()
	row := f.row()
	f.equal("after drift", []any{row.Name, row.OwnerGroup, row.Ladder.RepeatCount, len(row.Switches), row.Switches[0].Severity}, []any{"Platform", "", 0, 1, "critical"})
	f.awaitEvents("Normal TeamCreated", "Normal TeamRenamed", "Normal EscalationApplied", "Normal SwitchCreated", "Normal SwitchUpdated", "Normal SwitchDeleted")

	f.double.Inject(terduttest.Fault{Route: wire.ListSwitches, Times: terduttest.Always, After: terduttest.RepeatRows(wire.MaxLimit)})
	f.patch(f.team, `{"spec":{"escalation":null,"oidc":null,"deadmanSwitches":null}}`)
	f.awaitEvents("Warning ListIncomplete", "Warning DuplicateNames")
	f.equal("cleared, but for the switch", []any{len(f.row().Ladder.Levels), f.row().MemberGroup, len(f.row().Switches)}, []any{0, "", 1})

	f.double.Edit(func(s *terduttest.State) { s.Teams[0].Firing["alert"] = "incident" })
	f.startDeletion(f.team)
	f.await(f.team, reasonTeamHasOpenIncidents, "team has 1 open incidents")
	f.double.Edit(func(s *terduttest.State) { clear(s.Teams[0].Firing) })
	f.resyncUntil("deletion", func() bool { return !f.read(f.team) })
	f.await(f.source, reasonTeamNotFound, "")
	f.awaitEvents("Warning DeleteBlocked", "Normal TeamDeleted")
}

func TestUnknownUserDoesNotBlockTheRest(t *testing.T) {
	f := newTenant(t)
	f.createReady(f.team)
	f.patch(f.team, `{"spec":{"deadmanSwitches":null,"escalation":{"levels":[{"timeout":"9m","targets":[{"kind":"user","username":"bob"}]}]}}}`)
	f.await(f.team, reasonUnknownUser, `previous ladder stays active`)
	f.equal("ladder and switches", fmt.Sprint(f.row().Ladder.Levels, f.row().Switches), "[{5m [{oncall }]}] []")
	f.createReady(f.source)
	f.patch(f.team, `{"spec":{"escalation":{"unknownUserPolicy":"Skip"}}}`)
	f.await(f.team, reasonReconciled, "")
	f.equal("without the user", fmt.Sprint(f.row().Ladder.Levels), "[{9m [{oncall }]}]")
	f.double.AddUser("bob")
	f.assertQuiescent()
	f.equal("with the user", fmt.Sprint(f.row().Ladder.Levels), "[{9m [{user bob}]}]")
}

func TestTakenNameIsNeverAdopted(t *testing.T) {
	f := newTenant(t)
	f.must(f.double.Call(wire.CreateTeam, wire.TeamSpec{ExternalID: "somebody/else", Name: "Platform"}))
	before := f.double.State().Teams
	f.create(f.team)
	f.create(f.source)
	f.await(f.team, reasonTeamNameTaken, "change spec.displayName")
	f.await(f.source, reasonTeamNotReady, "")
	f.fail(wire.ListTeams, terduttest.Respond(200, "[{}"+strings.Repeat(",{}", wire.MaxLimit-1)+"]")) // a server without the filter
	f.remove(f.team, f.source)
	f.equal("teams", f.double.State().Teams, before)

	f.must(f.double.Call(wire.CreateTeam, wire.TeamSpec{ExternalID: f.ns + "/platform", Name: "Ours"}))
	f.resetObjects()
	f.create(f.team)
	f.await(f.team, reasonTeamNameTaken, "")
	f.equal("despite the name", []any{f.team.Status.TeamID, len(f.row().Switches)}, []any{f.row().ID, 1})
	f.awaitEvents("Normal TeamAdopted")
	f.remove(f.team)
	f.equal("teams", f.double.State().Teams, before)
}

func TestTeamAndSourceSurviveRandomFaults(t *testing.T) {
	f := newTenant(t)
	random := rand.New(rand.NewPCG(1, 2))
	faults := []terduttest.Fault{
		{Before: terduttest.Respond(500, "")},
		{After: terduttest.Respond(502, "")},
		{After: terduttest.Reset()},
		{After: terduttest.Truncate()},
		{After: terduttest.SetField("id", 0)},
		{Before: terduttest.RetryAfter(429, "soon")},
	}
	for range 150 {
		fault := faults[random.IntN(len(faults))]
		fault.Skip = random.IntN(500)
		f.double.Inject(fault)
	}
	f.create(f.team)
	f.create(f.source)
	for runs := 25; runs <= 100; runs += 25 {
		f.resyncUntil("more runs", func() bool { return len(f.calls(wire.CreateTeam)) >= runs })
		f.stop()
		f.wipeStatus(f.team)
		f.wipeStatus(f.source)
		f.start()
	}
	f.double.ClearFaults()
	f.awaitResync(f.source, reasonReconciled, "")
	f.assertQuiescent()
	f.equal("teams and switches", []int{len(f.double.State().Teams), len(f.row().Switches)}, []int{1, 1})
}

func TestSlowServerDoesNotBlockOthers(t *testing.T) {
	f := newTenant(t)
	slow := f.createServer(f.ns)
	var hanging atomic.Int64
	f.setInterceptor(func(req *http.Request, next http.RoundTripper) (*http.Response, error) {
		if "http://"+req.URL.Host == serverEndpoint(slow) {
			hanging.Add(1)
			<-f.Context().Done() // not even a timeout frees the worker
		}
		return next.RoundTrip(req)
	})
	for i := range clientLimits.Concurrency + 1 {
		f.create(f.newTeam(f.ns, fmt.Sprint("slow-", i), slow))
	}
	f.eventually("hanging requests", func() bool { return hanging.Load() >= 4 })
	f.createReady(f.team, f.source)
	f.equal("requests to the slow server", hanging.Load(), int64(4))
}

// liveFacts reads facts that exist, without a cache.
type liveFacts struct {
	build.Reader

	client client.Client
}

func (r liveFacts) Observe(ctx context.Context, key object.Key) (object.Object, error) {
	obj, err := object.NewForKind(r.client.Scheme(), key.GVK)
	if err != nil {
		return nil, err
	}
	return obj, r.client.Get(ctx, client.ObjectKey{Namespace: key.Namespace, Name: key.Name}, obj)
}

func (f *tenant) plan(owner component.Owner, components build.Func) (reasons string) {
	reader := liveFacts{client: f.Client}
	built, err := (&build.Builder{Func: components, Scheme: f.Scheme(), AnyFact: true}).Components(f.Context(), owner, reader, nil)
	f.must(err)
	env := component.Env{Scheme: f.Scheme(), Observer: reader, Owns: []schema.GroupVersionKind{corev1.SchemeGroupVersion.WithKind("Secret")}}
	from := len(f.double.Requests())
	res := component.Plan(f.Context(), env, owner, built, apply.New(f.Client, f.ns, apply.Options{}).Planner(f.ns))
	f.must(res.Err)
	for _, req := range f.double.Requests()[from:] {
		f.equal("method in a plan", req.Method, http.MethodGet)
	}
	var all []string
	for _, change := range res.Reports[0].Changes {
		all = append(all, change.Reason)
	}
	return strings.TrimSpace(strings.Join(all, " "))
}

func TestPlanOfTeamAndSourceOnlyReads(t *testing.T) {
	f := newReadyTenant(t)
	f.stop()
	teams, sources := build.For(f.config().teamComponents), build.For(f.config().sourceComponents)
	f.equal("at rest", f.plan(f.team, teams)+f.plan(f.source, sources), "")
	f.team.Spec.DisplayName, f.source.Spec.Kind = "Core", "grafana"
	f.equal("changed team", f.plan(f.team, teams), "TeamRenamed")
	f.equal("changed source", f.plan(f.source, sources), "KeyRotated")
	f.team.Name, f.team.Status.TeamID = "new", 0
	f.equal("new team", f.plan(f.team, teams), "TeamCreated GroupsApplied EscalationApplied SwitchCreated")
}
