// Command external counts the requests of the terdut operator for many teams on one server.
//
// It takes the kubeconfig of a throw-away plane with an audit log. terdut-server is the test double.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/bench/measure"
	"github.com/armature-go/armature/internal/passes"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/terdut"
	"github.com/armature-go/armature/operators/terdut/terduttest"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
)

const (
	namespace    = "default"
	operatorName = "terdut-operator"
	switches     = 5
	resyncCalls  = 4               // team, groups, ladder, switches
	settleTime   = 6 * time.Second // for postponed status writes
)

var operatorKey = "tdsa_" + strings.Repeat("0", 48)

type bench struct {
	client.Client

	teams   int
	double  *terduttest.Server
	audit   *measure.AuditLog
	skew    atomic.Int64 // of the operator's clock
	sent    atomic.Int64 // requests that the audit log has to show
	results []result
}

type result struct {
	Phase      string           `json:"phase"`
	Seconds    float64          `json:"seconds"`
	Kubernetes measure.Requests `json:"kubernetes"`
	Terdut     int              `json:"terdut"`
	Changed    bool             `json:"changed"` // a row or its version
}

// counter counts reads and writes of objects.
type counter struct {
	next http.RoundTripper
	sent *atomic.Int64
}

func (c counter) RoundTrip(req *http.Request) (*http.Response, error) {
	if path := req.URL.Path; !req.URL.Query().Has("watch") && !strings.Contains(path, "/events") && (strings.Contains(path, "/namespaces/") || strings.Contains(path, "/customresourcedefinitions")) {
		c.sent.Add(1)
	}
	return c.next.RoundTrip(req)
}

func main() {
	b := &bench{}
	flag.IntVar(&b.teams, "teams", 200, "number of teams")
	flag.Parse()
	ctrl.SetLogger(logr.Discard())
	if err := b.run(context.Background(), flag.Arg(0)); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func (b *bench) run(ctx context.Context, kubeconfig string) (err error) {
	if kubeconfig == "" {
		return errors.New("no kubeconfig given; run make bench-external")
	}
	cfg, err := measure.Load(kubeconfig, "bench")
	if err != nil {
		return err
	}
	if b.audit, err = measure.OpenAudit(filepath.Join(filepath.Dir(kubeconfig), "audit.log"), kubeconfig); err != nil {
		return err
	}
	scheme := runtime.NewScheme()
	b.Client, err = client.New(cfg, client.Options{Scheme: scheme})
	if err := errors.Join(err, corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return err
	}
	if err := b.createObjects(ctx); err != nil {
		return err
	}
	b.double = terduttest.NewServer(map[string]string{"TERDUT_OPERATOR_KEY": operatorKey})
	defer b.double.Close()
	opts := terdut.Options(terdut.Config{Transport: &http.Transport{DialContext: b.double.DialContext}})
	opts.Controllers = opts.Controllers[1:2] // that of teams
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	cfg = rest.CopyConfig(cfg)
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper { return counter{next, &b.sent} })
	now := func() time.Time { return time.Now().Add(time.Duration(b.skew.Load())) }
	err = b.measurePhases(ctx, func() { cancel(operator.Run(ctx, opts, operator.Settings{Config: cfg, Now: now})) })
	if err != nil {
		return errors.Join(err, context.Cause(ctx))
	}
	return b.report()
}

func (b *bench) createObjects(ctx context.Context) error {
	for _, plural := range []string{"terdutteams", "terdutservers"} {
		crd := &unstructured.Unstructured{}
		data, err := terdut.CRDs.ReadFile("crd/terdut.ryuvia.com_" + plural + ".yaml")
		if err := errors.Join(err, yaml.Unmarshal(data, &crd.Object), b.Create(ctx, crd)); err != nil {
			return err
		}
	}
	server := &v1alpha1.TerdutServer{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "terdut"}}
	server.Spec.Database.DSN = "postgres://terdut@db/terdut"
	if err := poll(ctx, func() bool { return b.Create(ctx, server) == nil }); err != nil {
		return err
	}
	server.Status.ReadyReplicas = 1
	key := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "terdut-operator-key"}, StringData: map[string]string{"token": operatorKey}}
	err := errors.Join(ctrl.SetControllerReference(server, key, b.Scheme()), b.Create(ctx, key), b.Status().Update(ctx, server))
	for i := 0; i < b.teams && err == nil; i++ {
		team := &v1alpha1.TerdutTeam{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprint("team-", i)}}
		team.Spec.ServerRef.Name, team.Spec.DisplayName = server.Name, team.Name
		team.Spec.Escalation = &v1alpha1.Escalation{Levels: []v1alpha1.Level{{Timeout: "5m", Targets: []v1alpha1.Target{{Kind: "oncall"}}}}}
		for n := range switches {
			team.Spec.DeadmanSwitches = append(team.Spec.DeadmanSwitches, v1alpha1.DeadmanSwitch{Name: fmt.Sprint("switch-", n), Matcher: "alertname=Watchdog", Timeout: "15m"})
		}
		err = b.Create(ctx, team)
	}
	return err
}

func (b *bench) measurePhases(ctx context.Context, runOperator func()) error {
	converge := func() error {
		go runOperator()
		return poll(ctx, func() bool {
			var list v1alpha1.TerdutTeamList
			return b.List(ctx, &list) == nil && !slices.ContainsFunc(list.Items, func(t v1alpha1.TerdutTeam) bool { return !meta.IsStatusConditionTrue(t.Status.Conditions, "Ready") })
		})
	}
	idle := func() error {
		for range 20 {
			passes.Trigger(operatorName)
			time.Sleep(time.Second / 4)
		}
		return nil
	}
	resync := func() error {
		want := len(b.double.Requests()) + resyncCalls*b.teams
		b.skew.Add(int64(6 * time.Minute))
		passes.Trigger(operatorName)
		return poll(ctx, func() bool { return len(b.double.Requests()) >= want })
	}
	return errors.Join(b.measurePhase(ctx, "first convergence", converge), b.measurePhase(ctx, "at rest", idle), b.measurePhase(ctx, "resync", resync))
}

func (b *bench) measurePhase(ctx context.Context, name string, phase func() error) (err error) {
	before, calls, start := b.double.State(), len(b.double.Requests()), time.Now()
	if err := phase(); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	r := result{Phase: name, Seconds: time.Since(start).Seconds()}
	time.Sleep(settleTime)
	r.Kubernetes, err = b.audit.Take(ctx, operatorName+"/"+terdut.Options(terdut.Config{}).Version, b.sent.Swap(0))
	r.Terdut, r.Changed = len(b.double.Requests())-calls, !reflect.DeepEqual(before, b.double.State())
	b.results = append(b.results, r)
	return err
}

func (b *bench) report() error {
	table := measure.Table{{"phase", "seconds", "API server", "events", "terdut", "rows changed"}}
	perTeam := func(n int) string { return measure.Ratio(float64(n), b.teams, 2) }
	for _, r := range b.results {
		table = append(table, []string{r.Phase, fmt.Sprintf("%.1f", r.Seconds), perTeam(r.Kubernetes.Sum()), perTeam(r.Kubernetes.Events), perTeam(r.Terdut), fmt.Sprint(r.Changed)})
	}
	text := measure.Text{Facts: []string{fmt.Sprintf("%d teams with %d switches each; requests per team", b.teams, switches), "make bench-external"}, Tables: []measure.Table{table}}
	return errors.Join(text.Print(os.Stdout), measure.Save("bench/out/external.json", b.results))
}

func poll(ctx context.Context, done func() bool) error {
	return wait.PollUntilContextTimeout(ctx, time.Second/2, 3*time.Minute, true, func(context.Context) (bool, error) { return done(), nil })
}
