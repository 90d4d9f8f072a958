package terdut

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/passes"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/terdut/terduttest"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
	"github.com/armature-go/armature/operators/terdut/wire"
)

const canaryKey = "tdsa_c0ffee5ca1ab1e0ddba11deadbea7f005ba11cab005e1234"

// tenant runs the controllers of teams and sources against a double, and plays the server's
// controller itself. It checks the invariants when the test ends.
type tenant struct {
	*testing.T
	client.Client

	cluster   *armaturetest.Cluster
	double    *terduttest.Server
	doubles   sync.Map // transports by host
	server    *v1alpha1.TerdutServer
	team      *v1alpha1.TerdutTeam
	source    *v1alpha1.TerdutAlertSource
	secret    *corev1.Secret
	ns        string // of team and source; also the name of the operator
	serverNS  string
	skew      atomic.Int64                // of the operator's clock
	intercept atomic.Pointer[interceptor] // sees requests to the API server and to doubles
	stop      func()
}

type interceptor func(req *http.Request, next http.RoundTripper) (*http.Response, error)

type tenantTransport func(*http.Request) (*http.Response, error)

func (f tenantTransport) RoundTrip(req *http.Request) (*http.Response, error) { return f(req) }

var installTenantCRDs sync.Once

// newTenant starts a server that allows all namespaces. The team and the source do not exist yet.
func newTenant(t *testing.T) *tenant {
	t.Helper()
	t.Parallel()
	return newSerialTenant(t)
}

func newSerialTenant(t *testing.T) *tenant {
	t.Helper()
	cluster := armaturetest.Server(t)
	installTenantCRDs.Do(func() {
		dir, _ := fs.Sub(CRDs, "crd")
		cluster.InstallCRDs(t, dir)
	})
	f := &tenant{T: t, Client: cluster.Client(t, v1alpha1.AddToScheme), cluster: cluster, ns: cluster.Namespace(t), serverNS: cluster.Namespace(t)}
	f.server = f.createServer(f.serverNS)
	f.double = f.startDouble(f.server)
	f.resetObjects()
	f.start()
	t.Cleanup(func() {
		f.stop()
		f.checkInvariants()
		f.assertNoKeyIn("the log", ReadLog())
		f.removeFinalizers()
	})
	return f
}

// removeFinalizers lets the namespace go after the operator has stopped.
func (f *tenant) removeFinalizers() {
	ctx, patch := context.WithoutCancel(f.Context()), client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
	var teams v1alpha1.TerdutTeamList
	f.must(f.List(ctx, &teams, client.InNamespace(f.ns)))
	for _, team := range teams.Items {
		f.must(client.IgnoreNotFound(f.Patch(ctx, &team, patch)))
	}
	f.must(client.IgnoreNotFound(f.Patch(ctx, f.source, patch)))
}

func newReadyTenant(t *testing.T) *tenant {
	t.Helper()
	f := newTenant(t)
	f.createReady(f.team, f.source)
	return f
}

func (f *tenant) resetObjects() {
	f.team = &v1alpha1.TerdutTeam{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: "platform"}, Spec: v1alpha1.TerdutTeamSpec{
		ServerRef: v1alpha1.ServerRef{Namespace: f.serverNS, Name: "terdut"}, DisplayName: "Platform", OIDC: v1alpha1.TeamGroups{MemberGroup: "members"},
		Escalation:      &v1alpha1.Escalation{Levels: []v1alpha1.Level{{Timeout: "5m", Targets: []v1alpha1.Target{{Kind: "oncall"}}}}},
		DeadmanSwitches: []v1alpha1.DeadmanSwitch{{Name: "watchdog", Matcher: "alertname=Watchdog", Timeout: "15m"}},
	}}
	f.source = &v1alpha1.TerdutAlertSource{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: "prod"}}
	f.source.Spec.TeamRef.Name = "platform"
	f.secret = &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: "prod-terdut-webhook"}}
}

func (f *tenant) newTeam(namespace, name string, server *v1alpha1.TerdutServer) *v1alpha1.TerdutTeam {
	return &v1alpha1.TerdutTeam{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
		Spec:       v1alpha1.TerdutTeamSpec{ServerRef: v1alpha1.ServerRef{Namespace: server.Namespace, Name: server.Name}, DisplayName: name},
	}
}

func (f *tenant) createServer(namespace string) *v1alpha1.TerdutServer {
	server := &v1alpha1.TerdutServer{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "terdut"}}
	server.Spec.Database.DSN, server.Spec.AllowedTeams.Namespaces.From = "postgres://terdut@db/terdut", "All"
	f.create(server)
	f.create(newKeySecret(server, canaryKey))
	server.Status.ReadyReplicas = 1
	f.must(f.Status().Update(f.Context(), server))
	return server
}

func newKeySecret(server *v1alpha1.TerdutServer, key string) *corev1.Secret {
	owners := []metav1.OwnerReference{*metav1.NewControllerRef(server, v1alpha1.GroupVersion.WithKind("TerdutServer"))}
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: server.Namespace, Name: "terdut-operator-key", OwnerReferences: owners}, StringData: map[string]string{"token": key}}
}

func (f *tenant) startDouble(server *v1alpha1.TerdutServer) *terduttest.Server {
	double := terduttest.NewServer(map[string]string{"TERDUT_OPERATOR_KEY": canaryKey, "TERDUT_PUBLIC_URL": "https://terdut.example.com"})
	f.Cleanup(double.Close)
	f.doubles.Store("terdut."+server.Namespace+".svc:8080", &http.Transport{DialContext: double.DialContext})
	return double
}

func (f *tenant) config() Config {
	return Config{Transport: f.wrap(tenantTransport(func(req *http.Request) (*http.Response, error) {
		found, _ := f.doubles.Load(req.URL.Host)
		if transport, ok := found.(*http.Transport); ok {
			return transport.RoundTrip(req)
		}
		return nil, errors.New("no double has this host")
	}))}
}

func (f *tenant) wrap(next http.RoundTripper) http.RoundTripper {
	return tenantTransport(func(req *http.Request) (*http.Response, error) {
		if intercept := f.intercept.Load(); intercept != nil {
			return (*intercept)(req, next)
		}
		return next.RoundTrip(req)
	})
}

func (f *tenant) setInterceptor(i interceptor) { f.intercept.Store(&i) }

// start starts an operator that remembers nothing.
func (f *tenant) start() {
	opts := operator.Options{
		Name: f.ns, Scheme: []func(*runtime.Scheme) error{v1alpha1.AddToScheme},
		Controllers: []operator.Controller{teamController(f.config()), sourceController(f.config())},
	}
	settings := operator.Settings{Config: f.cluster.Config(), Namespaces: []string{f.ns, f.serverNS}, Now: func() time.Time { return time.Now().Add(time.Duration(f.skew.Load())) }}
	if f.server.Namespace == f.ns {
		settings.Namespaces = settings.Namespaces[:1]
	}
	settings.Config.Wrap(f.wrap)
	ctx, cancel := context.WithCancel(f.Context())
	done := make(chan error)
	go func() { done <- operator.Run(ctx, opts, settings) }()
	f.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			f.Log(err)
		}
	})
}

func (f *tenant) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *tenant) equal(what string, got, want any) {
	f.Helper()
	if !reflect.DeepEqual(got, want) {
		f.Fatalf("%s: got %+v, want %+v", what, got, want)
	}
}

func (f *tenant) create(obj client.Object) { f.Helper(); f.must(f.Create(f.Context(), obj)) }

func (f *tenant) createReady(owners ...component.Owner) {
	f.Helper()
	for _, owner := range owners {
		f.create(owner)
		f.await(owner, reasonReconciled, "")
	}
}

func (f *tenant) patch(obj client.Object, patch string) {
	f.Helper()
	f.must(f.Patch(f.Context(), obj, client.RawPatch(types.MergePatchType, []byte(patch))))
}

func (f *tenant) wipeStatus(obj client.Object) {
	f.must(f.Status().Patch(f.Context(), obj, client.RawPatch(types.MergePatchType, []byte(`{"status":null}`))))
}

func (f *tenant) startDeletion(objects ...client.Object) {
	for _, obj := range objects {
		f.must(client.IgnoreNotFound(f.Delete(f.Context(), obj)))
	}
}

func (f *tenant) remove(objects ...client.Object) {
	f.Helper()
	f.startDeletion(objects...)
	for _, obj := range objects {
		f.eventually("deletion of "+obj.GetName(), func() bool { return !f.read(obj) })
	}
}

// read reports whether an object exists.
func (f *tenant) read(obj client.Object) bool {
	err := f.Get(context.WithoutCancel(f.Context()), client.ObjectKeyFromObject(obj), obj)
	f.must(client.IgnoreNotFound(err))
	return !apierrors.IsNotFound(err)
}

func (f *tenant) key() string {
	f.read(f.secret)
	return string(f.secret.Data["key"])
}

func (f *tenant) row() *terduttest.Team { return f.double.State().Team(f.ns + "/platform") }

func (f *tenant) advance(d time.Duration) {
	f.skew.Add(int64(d))
	passes.Trigger(f.ns)
}

func (f *tenant) eventually(what string, done func() bool) {
	f.Helper()
	armaturetest.Eventually(f, 2*time.Minute, func() string {
		if done() {
			return ""
		}
		time.Sleep(30 * time.Millisecond)
		return fmt.Sprintf("no %s; team: %v; source: %v", what, f.team.Status.Conditions, f.source.Status.Conditions)
	})
}

// resyncUntil makes retries and resyncs due until something is true.
func (f *tenant) resyncUntil(what string, done func() bool) {
	f.Helper()
	f.eventually(what, func() bool {
		if done() {
			return true
		}
		f.advance(6 * time.Minute)
		return false
	})
}

func (f *tenant) hasReason(owner component.Owner, reason condition.Reason, text string) bool {
	exists := f.read(owner)
	ready, _ := condition.Find(*owner.Conditions(), component.Ready)
	return exists && ready.Reason == string(reason) && ready.ObservedGeneration == owner.GetGeneration() && strings.Contains(ready.Message, text)
}

func (f *tenant) await(owner component.Owner, reason condition.Reason, text string) {
	f.Helper()
	f.eventually(fmt.Sprint(reason, " ", text), func() bool { return f.hasReason(owner, reason, text) })
}

func (f *tenant) awaitResync(owner component.Owner, reason condition.Reason, text string) {
	f.Helper()
	f.resyncUntil(fmt.Sprint(reason, " ", text), func() bool { return f.hasReason(owner, reason, text) })
}

// countEvents takes a type and a reason, as in "Normal TeamCreated".
func (f *tenant) countEvents(event string) int {
	var list corev1.EventList
	f.must(f.List(f.Context(), &list, client.InNamespace(f.ns)))
	return len(slices.DeleteFunc(list.Items, func(e corev1.Event) bool { return e.Type+" "+e.Reason != event }))
}

func (f *tenant) awaitEvents(events ...string) {
	f.Helper()
	for _, event := range events {
		f.eventually(event, func() bool { return f.countEvents(event) > 0 })
	}
}

// calls returns the requests so far that have one of the routes.
func (f *tenant) calls(routes ...wire.Route) (found []wire.Route) {
	for _, req := range f.double.Requests() {
		if slices.Contains(routes, req.Route) {
			found = append(found, req.Route)
		}
	}
	return found
}

func (f *tenant) fail(route wire.Route, effect terduttest.Effect) {
	f.double.Inject(terduttest.Fault{Route: route, Times: terduttest.Always, Before: effect})
}

func (f *tenant) checkInvariants() {
	f.Helper()
	var live []*terduttest.Integration
	if row := f.row(); row != nil {
		live = row.Integrations
	}
	if len(live) > 1 {
		f.Errorf("the source has %d integrations", len(live))
	}
	if f.hasReason(f.source, reasonReconciled, "") && (len(live) == 0 || !live[0].HasKey(f.key()) || live[0].ID != f.source.Status.IntegrationID || strings.Contains(live[0].Name, "pending")) {
		f.Errorf("the source is ready, but its Secret or status does not match %+v", live)
	}
	var events corev1.EventList
	f.must(f.List(context.WithoutCancel(f.Context()), &events, client.InNamespace(f.ns)))
	f.read(f.team)
	sinks, err := json.Marshal([]any{events, f.team, f.source, f.secret.ObjectMeta})
	f.must(err)
	f.assertNoKeyIn("events or objects", string(sinks))
}

func (f *tenant) assertNoKeyIn(sink, text string) {
	f.Helper()
	for _, key := range append(f.double.IssuedKeys(), canaryKey) {
		if strings.Contains(text, key[8:24]) {
			f.Errorf("a key is in %s", sink)
		}
	}
}

// assertQuiescent checks that three resyncs make only idempotent calls, and change nothing anywhere.
func (f *tenant) assertQuiescent() {
	f.Helper()
	resync := func(times int) {
		teams, sources := len(f.calls(wire.ListSwitches)), len(f.calls(wire.ListIntegrations))
		f.resyncUntil("resync", func() bool {
			return len(f.calls(wire.ListSwitches)) >= teams+times && len(f.calls(wire.ListIntegrations)) >= sources+times
		})
	}
	versions := func() []any {
		return []any{f.read(f.team), f.read(f.source), f.key(), f.team.GetResourceVersion(), f.source.GetResourceVersion(), f.secret.GetResourceVersion(), f.double.State()}
	}
	resync(3) // for postponed status messages
	before, from := versions(), len(f.double.Requests())
	resync(4)
	f.equal("after resyncs", versions(), before)
	for _, req := range f.double.Requests()[from:] {
		if !slices.Contains([]wire.Route{wire.CreateTeam, wire.PutGroups, wire.GetLadder, wire.ListSwitches, wire.ListTeams, wire.ListIntegrations}, req.Route) {
			f.Errorf("a resync calls %s", req.Route)
		}
	}
}

// crashDuring kills the operator at its nth write to the API server or call to terdut, and starts
// another. It reports whether the change got that far.
func (f *tenant) crashDuring(n int64, when string, change func(), done func() bool) (crashed bool) {
	f.Helper()
	var count atomic.Int64
	var dead atomic.Bool
	f.setInterceptor(func(req *http.Request, next http.RoundTripper) (*http.Response, error) {
		counts := strings.HasPrefix(req.URL.Host, "terdut.") || req.Method == http.MethodPatch && !strings.Contains(req.URL.Path, "/events")
		if counts && count.Add(1) == n {
			if when == "after" {
				if res, err := next.RoundTrip(req); err == nil {
					_ = res.Body.Close()
				}
			}
			dead.Store(true)
		}
		if count.Load() >= n {
			return nil, errors.New("the process has crashed")
		}
		return next.RoundTrip(req)
	})
	change()
	f.eventually("crash or end", func() bool { return dead.Load() || done() })
	for seen := count.Load(); seen < n && !count.CompareAndSwap(seen, math.MinInt64); { // disarm, unless it has fired
		seen = count.Load()
	}
	if crashed = count.Load() >= n; crashed {
		f.stop()
		f.intercept.Store(nil)
		f.start()
	}
	f.eventually(fmt.Sprintf("end after a crash %s request %d", when, n), done)
	f.checkInvariants()
	return crashed
}

func TestTeamAndSourceSurviveEveryCrash(t *testing.T) {
	t.Parallel()
	for _, when := range []string{"before", "after"} {
		t.Run(when, func(t *testing.T) {
			f := newTenant(t)
			f.server, f.serverNS = f.createServer(f.ns), f.ns // one namespace halves the cost of a start
			f.double = f.startDouble(f.server)
			total := 0
			for n, crashes := int64(1), 1; crashes > 0; n++ {
				crashes = f.crashInEveryStep(n, when)
				total += crashes
			}
			t.Logf("%d crashes", total)
			f.equal("enough crashes", total >= 45, true)
			f.equal("false alarms", f.countEvents("Warning WebhookSecretLost"), 0)
		})
	}
}

func (f *tenant) crashInEveryStep(n int64, when string) (crashes int) {
	f.resetObjects()
	step := func(done func() bool, change func()) {
		if f.crashDuring(n, when, change, done) {
			crashes++
		}
	}
	teamReady := func() bool { return f.hasReason(f.team, reasonReconciled, "") }
	step(teamReady, func() { f.create(f.team) })
	step(teamReady, func() {
		f.patch(f.team, `{"spec":{"displayName":"Core","deadmanSwitches":[{"name":"other","matcher":"a=b","timeout":"1h"}]}}`)
	})
	f.equal("team", fmt.Sprint(len(f.double.State().Teams), len(f.row().Switches), f.row().Name), "1 1Core")
	for _, change := range []func(){
		func() { f.create(f.source) },
		func() { f.patch(f.source, `{"spec":{"kind":"grafana"}}`) },
		func() { f.patch(f.source, `{"spec":{"rotationNonce":"1"}}`) },
	} {
		issued := len(f.double.IssuedKeys())
		step(func() bool { return f.hasReason(f.source, reasonReconciled, "") }, change)
		fresh := f.double.IssuedKeys()[issued:]
		f.equal("a new key, and at most one undelivered", slices.Contains(fresh, f.key()) && len(fresh) <= 2, true)
	}
	step(func() bool { return !f.read(f.source) }, func() { f.startDeletion(f.source) })
	f.equal("integrations", len(f.row().Integrations), 0)
	step(func() bool { return !f.read(f.team) }, func() { f.startDeletion(f.team) })
	f.equal("teams", len(f.double.State().Teams), 0)
	f.remove(f.secret)
	return crashes
}

func TestFailingServerChangesNothing(t *testing.T) {
	f := newReadyTenant(t)
	before := f.double.State()
	echo := "saw " + canaryKey + "\x1b[2J"
	for _, c := range []struct {
		effect terduttest.Effect
		reason condition.Reason
		text   string
	}{
		{terduttest.Reject(401, echo), reasonOperatorKeyRejected, "saw (redacted) [2J"},
		{terduttest.Respond(200, "<html>"+echo), reasonUnsupportedServer, "cannot be decoded"},
		{terduttest.Reject(403, echo), reasonForbidden, "check the permissions"},
		{terduttest.Reject(500, echo), reasonWaitingForServer, "keeps trying"},
		{terduttest.Reject(400, echo), reasonInvalidSpec, "HTTP 400"},
		{terduttest.Respond(404, "404 page not found"), reasonUnsupportedServer, "not the expected API"},
	} {
		f.double.ClearFaults()
		f.fail("", c.effect)
		f.awaitResync(f.team, c.reason, c.text)
		f.awaitResync(f.source, c.reason, c.text)
		f.checkInvariants()
	}
	f.startDeletion(f.team, f.source)
	f.await(f.team, reasonUnsupportedServer, "=Orphan")
	f.await(f.source, reasonUnsupportedServer, "=Orphan")
	f.double.ClearFaults()
	for _, owner := range []client.Object{f.team, f.source} {
		f.patch(owner, `{"metadata":{"annotations":{"terdut.ryuvia.com/deletion-policy":"Orphan"}}}`)
	}
	f.remove(f.team, f.source)
	f.awaitEvents("Warning DeleteFailed", "Warning TeamOrphaned", "Warning IntegrationOrphaned")
	f.equal("the server", f.double.State(), before)
}

func TestChildrenStayReadyWhileOperatorKeyRotates(t *testing.T) {
	f := newReadyTenant(t)
	key := newKeySecret(f.server, "tdsa_"+strings.Repeat("7a", 24))
	f.remove(key.DeepCopy())
	f.create(key)
	f.eventually("note", func() bool {
		f.advance(time.Second / 4)
		f.equal("ready", f.hasReason(f.team, reasonReconciled, "") && f.hasReason(f.source, reasonReconciled, ""), true)
		return strings.Contains(fmt.Sprint(f.team.Status.Conditions), "does not know the new token")
	})
	f.patch(f.team, `{"spec":{"displayName":"Core"}}`)
	f.await(f.team, reasonWaitingForServer, "new token")
	f.double.Restart(map[string]string{"TERDUT_OPERATOR_KEY": string(key.Data["token"])})
	f.awaitResync(f.team, reasonReconciled, "")
	f.assertQuiescent()
}

func TestDeletionEndsInEveryOrder(t *testing.T) {
	f := newTenant(t)
	for _, order := range []string{"012", "021", "102", "120", "201", "210"} {
		f.createReady(f.team, f.source)
		for _, i := range order {
			if i == '2' {
				f.double.Stop()
			}
			f.remove([]client.Object{f.team, f.source, f.server}[i-'0'])
		}
		f.equal("the team stays in order "+order, f.row() != nil, strings.Index(order, "2") < strings.Index(order, "0"))
		f.remove(f.secret, newKeySecret(f.server, ""))
		f.double.Edit(func(s *terduttest.State) { s.Teams = nil })
		f.double.Restart(nil)
		f.server = f.createServer(f.serverNS)
		f.resetObjects()
	}
}

// It runs before the parallel tests, whose namespaces would keep the namespace controller busy.
func TestNamespaceDeletionEnds(t *testing.T) {
	f := newSerialTenant(t)
	f.createReady(f.team, f.source)
	f.startDeletion(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: f.ns}}, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: f.serverNS}})
	f.eventually("empty namespace", func() bool { return !f.read(f.team) && !f.read(f.source) })
}

func TestDeletionRunsAgainstRecreatedServer(t *testing.T) {
	f := newTenant(t)
	for _, database := range []string{"same", "other"} {
		f.createReady(f.team, f.source)
		f.stop()
		f.remove(f.server, newKeySecret(f.server, ""))
		f.server = f.createServer(f.serverNS)
		want := []*terduttest.Team{}
		if database == "other" { // in which the same IDs are somebody else's
			f.double.Edit(func(s *terduttest.State) { s.Teams[0].ExternalID = "somebody/else" })
			want = f.double.State().Teams
		}
		f.startDeletion(f.source, f.team)
		f.start()
		f.remove(f.source, f.team, f.secret)
		f.equal(database+" database", f.double.State().Teams, want)
		f.resetObjects()
	}
}

func FuzzParseEnvelope(f *testing.F) {
	f.Add([]byte(`{"error":"bad tdsa_0123","code":"x"}`))
	f.Add([]byte(`404 page not found`))
	f.Fuzz(func(t *testing.T, body []byte) {
		if message, _ := parseEnvelope(body); anyOperatorKey.MatchString(message) || message != "" && !json.Valid(body) {
			t.Errorf("got %q", message)
		}
	})
}
