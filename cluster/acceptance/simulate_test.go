package acceptance_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/acceptance/internal/testapi"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

var (
	errBroken = errors.New("broken")
	errWait   = condition.NewWait("not yet", 7*time.Second)
)

func returning(err error) func(context.Context, *scope) error {
	return func(context.Context, *scope) error { return err }
}

// simulation is a cluster without a server, for clocks and tables of states.
type simulation struct {
	*armaturetest.Sim[*testapi.Store]

	t *testing.T
}

func simulate(t *testing.T, roles string, options ...option) simulation {
	t.Helper()
	op, owner := newOperator(options...), &testapi.Store{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "c"}}
	s := simulation{armaturetest.Simulate(t, armaturetest.World{Scheme: armaturetest.Scheme(t, addToScheme)}, owner, op.Components).WithStatus(op.Status), t}
	s.replaceSpec("roles: {" + roles + "}")
	return s
}

func (s simulation) replaceSpec(spec string) {
	s.Change(spec, func(owner *testapi.Store) {
		owner.Spec = v1alpha1.GenericClusterSpec{}
		assertEqual(s.t, "error", yaml.UnmarshalStrict([]byte("{"+spec+"}"), &owner.Spec), nil)
	})
}

// pass runs a pass, and checks the conditions.
func (s simulation) pass(want ...string) component.Result {
	s.t.Helper()
	res := s.Pass()
	if problem := findMismatch(s.Owner(), want); problem != "" {
		s.t.Error(problem)
	}
	return res
}

func TestAllStagesTreatResultsAlike(t *testing.T) {
	inject := func(stage cluster.Stage, err error) option {
		if stage == "declare" {
			return func(p *product) { p.Declare = func(*view, *resource.Facts) (catalog, error) { return catalog{}, err } }
		}
		if stage == "derive" {
			return withDerived(func(*cluster.Derived, *view, *group, *resource.Facts) error { return err })
		}
		return withHooks(hook{Name: "h", Stage: stage, Run: returning(err)})
	}
	for _, stage := range []cluster.Stage{"declare", "derive", cluster.BeforeCluster, cluster.BeforeRole, cluster.BeforeGroup, cluster.AfterGroup, cluster.AfterRole, cluster.AfterCluster} {
		for name, c := range map[string]struct {
			err  error
			want []string
		}{
			"wait":           {errWait, []string{"Waiting True Waiting: not yet", "Degraded False", "ReconcileComplete False Waiting"}},
			"throttled":      {&condition.WaitError{Throttled: true, RequeueAfter: 7 * time.Second}, []string{"Waiting True Throttled", "Degraded False"}},
			"error":          {errBroken, []string{"Degraded True ReconcileError: broken", "ReconcileComplete False ReconcileError"}},
			"wait and error": {errors.Join(errWait, errBroken), []string{"Degraded True ReconcileError: broken"}},
			"invalid":        {&condition.InvalidError{Field: "spec.x", Problem: "wrong"}, []string{"Degraded True", "Stalled True ReconcileError: spec.x"}},
		} {
			if stage == "declare" && name == "throttled" { // it sends no request
				continue
			}
			t.Run(string(stage)+"/"+name, func(t *testing.T) {
				s := simulate(t, db(""), inject(stage, c.err))
				res := s.pass(append(c.want, "Ready False", "Available False")...)
				assertEqual(t, "applied", s.Object(set) != nil, strings.HasPrefix(string(stage), "after"))
				assertEqual(t, "retried with back-off", res.Err != nil, errors.Is(c.err, errBroken))
				assertEqual(t, "stalled", s.Condition("Stalled").Status != "", name == "invalid")
				if condition.IsWait(c.err) {
					assertEqual(t, "requeue", res.RequeueAfter, 7*time.Second)
				}
			})
		}
	}
}

func TestTheShortestWaitCounts(t *testing.T) {
	for asked, want := range map[time.Duration]time.Duration{-1: 10 * time.Second, 0: 10 * time.Second, 1: time.Second, time.Hour: time.Minute} {
		s := simulate(t, db(""), withHooks(
			hook{Name: "a", Stage: cluster.BeforeCluster, Run: returning(condition.NewWait("a", time.Minute))},
			hook{Name: "b", Stage: cluster.BeforeCluster, Run: returning(condition.NewWait("b", asked))}))
		assertEqual(t, "requeue", s.pass().RequeueAfter, want)
	}
}

func TestFailuresAreReportedTogether(t *testing.T) {
	s := simulate(t, "task: {roleGroups: {a: {}}}", withHooks(
		hook{Name: "last", Stage: cluster.AfterCluster, Run: func(_ context.Context, s *scope) error { return fmt.Errorf("saw %d", len(s.Failures)) }},
		hook{Name: "reads", Stage: cluster.AfterRole, Role: "web", Run: func(_ context.Context, s *scope) error {
			return fmt.Errorf("%s has %s", s.Groups[0], *s.Groups[0].Config.PriorityClassName)
		}},
		hook{Name: "skipped", Stage: cluster.AfterRole, Role: "web", Run: func(context.Context, *scope) error { t.Error("a hook ran after a failure"); return nil }},
		hook{Name: "panics", Stage: cluster.AfterRole, Role: "web", Priority: 1, ContinueOnError: true, Run: func(context.Context, *scope) error { panic("a bug") }},
		hook{Name: "hangs", Stage: cluster.AfterRole, Role: "web", Priority: 2, ContinueOnError: true, Timeout: time.Millisecond, Run: func(context.Context, *scope) error { <-t.Context().Done(); return nil }}))
	s.pass()
	s.replaceSpec("roles: {" + db(misspelt) + ", web: {config: {priorityClassName: high}, roleGroups: {a: {}}}}")
	s.pass()
	first := s.Condition("Degraded").Message
	assertContains(t, first, "nodeSelektor", "hangs: no answer within 1ms", "panics: it panicked: a bug", "web/a has high", "last: saw 2")
	s.Ready("Deployment/c-web-a")
	for range 8 {
		s.pass()
		assertEqual(t, "message", s.Condition("Degraded").Message, first)
	}
	s.pass("web.a/Ready True", "OrphanCleanupPending False")
	assertEqual(t, "the hook has a metric", readMetric("armature_hook_duration_seconds", "hangs") >= 10, true)
}

func TestGracePeriodAndBudgetOfARemovedGroup(t *testing.T) {
	calls := 0
	s := simulate(t, db("replicas: 1"), func(p *product) { p.Retire.GracePeriod = time.Hour },
		withHooks(hook{Name: "move", Stage: cluster.Decommission, Run: func(context.Context, *scope) error { calls++; return map[int]error{1: errBroken}[calls] }}),
		withDerived(func(d *cluster.Derived, _ *view, _ *group, _ *resource.Facts) error {
			d.Objects = []object.Object{&policyv1.PodDisruptionBudget{ObjectMeta: metav1.ObjectMeta{Name: "own"}}}
			return nil
		}))
	s.pass()
	s.Ready(set)
	s.replaceSpec("roles: {db: {}}")
	s.pass()
	s.pass()
	s.Advance(time.Minute)
	assertEqual(t, "requeue", s.pass("OrphanCleanupPending True: 13:00:00").RequeueAfter, 59*time.Minute)
	s.Advance(59 * time.Minute)
	s.pass("OrphanCleanupPending True CleanupFailed: broken")
	assertEqual(t, "replicas", workload.ViewOf(s.Object(set)).Desired, 1)
	s.pass()
	assertEqual(t, "drain timeout", s.pass().RequeueAfter, 10*time.Minute)
	s.Ready(set)
	for _, want := range []string{"true true", "false true", "false false"} {
		s.pass()
		assertEqual(t, "budget and set exist", fmt.Sprint(s.Object("PodDisruptionBudget/own") != nil, s.Object(set) != nil), want)
	}
}

func TestPodFaults(t *testing.T) {
	for want, c := range map[string]struct {
		status string
		after  time.Duration
	}{
		"OOMKilled":   {"restartCount: 1, lastState: {terminated: {reason: OOMKilled, finishedAt: '2030-01-01T12:00:00Z'}}", 0},
		"exit code 7": {"restartCount: 3, lastState: {terminated: {exitCode: 7, finishedAt: '2030-01-01T12:00:00Z'}}", 0},
		"not ready":   {"", 10 * time.Minute},
	} {
		s, pod := simulate(t, db("")), &corev1.Pod{}
		assertEqual(t, "error", yaml.Unmarshal([]byte("{metadata: {namespace: ns, name: p, creationTimestamp: '2030-01-01T12:00:00Z', labels: {app.kubernetes.io/name: store, app.kubernetes.io/instance: c}}, status: {containerStatuses: [{"+c.status+"}]}}"), pod), nil)
		if s.Put(pod); c.after > 0 {
			assertEqual(t, "requeue", s.pass("Degraded False").RequeueAfter, c.after)
		}
		s.Advance(c.after)
		s.pass("Degraded True PodFailure: " + want)
		s.Set("Pod/p", `{"status":{"conditions":[{"type":"Ready","status":"True"}]}}`)
		s.Advance(10 * time.Minute)
		s.pass("Degraded False")
	}
}

func TestServiceHealth(t *testing.T) {
	answer := errBroken
	s := simulate(t, db("replicas: 2"), withHooks(
		hook{Name: "ping", Stage: cluster.HealthCheck, Role: "db", FailureThreshold: 2, Run: func(context.Context, *scope) error { return answer }},
		hook{Name: "absent", Stage: cluster.HealthCheck, Role: "web", Run: returning(errBroken)}))
	check := func(err error, want ...string) time.Duration {
		t.Helper()
		answer = err
		s.Advance(2 * time.Minute)
		return s.pass(want...).RequeueAfter
	}
	check(errBroken, "ServiceHealthy False Starting", "Degraded False")
	s.Set(set, `{"status":{"readyReplicas":1}}`)
	check(errBroken, "ServiceHealthy False Starting: broken")
	check(errBroken, "ServiceHealthy False ServiceUnhealthy", "Degraded False")
	s.Ready(set)
	s.pass("Degraded False") // the failures were those of the rollout
	assertEqual(t, "interval", check(nil, "ServiceHealthy True", "Ready True"), 2*time.Minute)
	assertEqual(t, "retry", check(errBroken, "ServiceHealthy True"), 5*time.Second)
	check(errBroken, "ServiceHealthy False ServiceUnhealthy: ping: broken", "Degraded True ServiceUnhealthy", "Ready False")
	check(errWait, "ServiceHealthy False Starting: not yet", "Degraded False")
	s.replaceSpec(stopped + ", roles: {" + db("") + "}")
	check(errBroken, "ServiceHealthy False Stopped", "Progressing True Progressing")
	s.replaceSpec("")
	check(errBroken, "ServiceHealthy Unknown NotChecked")
}

func TestStatusFollowsTheWorkload(t *testing.T) {
	s := simulate(t, db("replicas: 1"))
	s.pass()
	s.Ready(set)
	s.replaceSpec(stopped + ", roles: {" + db(misspelt) + "}") // the group cannot be built, so it goes on running
	s.pass("Available True", "Progressing False NoRollout", "Degraded True")
	s.replaceSpec("roles: {" + db("replicas: 1, envOverrides: {A: b}") + "}")
	s.pass("Available True", "Progressing True Progressing: db/a", "Ready False")
}

func TestUnreadableDependencyIsNotMissing(t *testing.T) {
	s := simulate(t, db(""), withDependency)
	s.Fail("observe", "Secret/license", context.DeadlineExceeded)
	s.pass("Degraded True ReconcileError: deadline exceeded")
}

func TestSharedClaimMayWaitForItsFirstPod(t *testing.T) {
	s := simulate(t, db(""), withCatalog(func(c *catalog, _ map[string]string) {
		c.Objects = []object.Object{&corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "shared"}}}
	}))
	s.pass("db.a/Ready False Creating")
}

func TestSiblingKeepsTheNameOfAMetricsService(t *testing.T) {
	s := simulate(t, "db: {roleGroups: {a: {}, a-metrics: {}}}")
	s.pass()
	uid := s.Object("Service/c-db-a-metrics").GetUID()
	s.replaceSpec("roles: {db: {roleGroups: {a-metrics: {}}}}")
	for range 8 {
		s.Advance(time.Hour)
		s.pass()
	}
	s.pass("OrphanCleanupPending False")
	assertEqual(t, "UID", s.Object("Service/c-db-a-metrics").GetUID(), uid)
}
