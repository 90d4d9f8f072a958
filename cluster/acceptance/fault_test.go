package acceptance_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/acceptance/internal/testapi"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

func TestThrottling(t *testing.T) {
	f := prepare(t)
	f.network.Fail(http.StatusTooManyRequests, "patch deployments.apps")
	f.create("Store/c", "spec: {roles: {"+db("")+", "+web+"}}")
	f.restart()
	f.expectConditions("Waiting True Throttled", "Degraded False", "web.a/Ready False Blocked")
	f.expect("Store/c", "{.status.roleGroups.db}", `["a"]`)
	f.expectMetric(pendingMetric, 0)
	f.network.Fail(0)
	f.expectReady()
	f.expect("Event", `{.items[?(@.reason=="Error")].message}`, "")
}

var withDependency = withCatalog(func(c *catalog, _ map[string]string) {
	c.Dependencies = []object.Object{&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "license"}}}
})

func TestMissingDependency(t *testing.T) {
	f := start(t, web, withDependency)
	f.expectConditions("Waiting True DependencyMissing: license", "Degraded False", "Progressing True Creating")
	f.expect("Deployment", names, "")
	f.create("Secret/license", "")
	f.expectConditions("Ready True", "Waiting False WaitSatisfied")
	f.expect("Event", `{.items[?(@.reason=="UnusedRoleDeclaration")]['type','series']}`, "Warning")
	f.setRoles("web: null")
	f.expectConditions("OrphanCleanupPending False")
	f.expect("Secret", names, "license")
}

func TestForbiddenReads(t *testing.T) {
	t.Parallel()
	for name, want := range map[string][]string{
		"pods":                            {"Degraded Unknown PodsUnreadable: pods", "Available False PodsNotReady"},
		"secrets":                         {"DependenciesReady False PermissionDenied: secrets", "Degraded True"},
		"roles.rbac.authorization.k8s.io": {"ReconcileComplete True", "Degraded False"}, // the product has no PodRules
	} {
		t.Run(name, func(t *testing.T) {
			f := prepare(t)
			f.network.Fail(http.StatusForbidden, name)
			f.create("Secret/license", "")
			f.create("Store/c", "spec: {roles: {"+db(heldPods)+"}}")
			f.restart(withDependency, func(p *product) { p.Kinds.Owns = nil })
			f.expectConditions(want...)
		})
	}
}

func TestMissingPermissionAtStart(t *testing.T) {
	f := start(t, db("")+", "+web)
	f.expectReady()
	f.annotate(cluster.HoldAnnotation + ": all")
	f.setRoles("web: null")
	f.expectConditions("OrphanCleanupPending True")
	f.user = f.ns
	f.grant(slices.DeleteFunc(slices.Clone(printedRules), func(r rbacv1.PolicyRule) bool { return slices.Contains(r.Resources, "statefulsets") }))
	f.restart()
	f.expectConditions("Ready False PermissionDenied: statefulsets", "Available Unknown WorkloadUnreadable", "Progressing Unknown WorkloadUnreadable", "OrphanCleanupPending Unknown WorkloadUnreadable")
	assertEqual(t, "pending removals", readMetric(pendingMetric, f.ns), 1)
}

func TestStartNeedsTheStatusSubresource(t *testing.T) {
	f := prepare(t)
	raw, err := os.ReadFile("testdata/acceptance.armature.dev_stores.yaml")
	f.must(err)
	definition, _, _ := strings.Cut(strings.ReplaceAll(string(raw), "acceptance.", "statusless."), "    subresources:")
	f.server.InstallCRDs(t, fstest.MapFS{"stores.yaml": {Data: []byte(definition)}})
	opts := newOperator(func(p *product) { p.CRDs, p.AddToScheme = nil, addToGroup("statusless.armature.dev") }).Options()
	opts.Webhooks = nil
	ctx, cancel := context.WithTimeout(t.Context(), deadline)
	defer cancel()
	assertContains(t, fmt.Sprint(operator.Run(ctx, opts, operator.Settings{Config: f.server.Config()})), "it has no status subresource")
}

func TestUndecodableClusterLosesNothing(t *testing.T) {
	f := start(t, db(""))
	f.expectReady()
	samePods := f.keep("Pod", uids)
	f.setRoles(db("config: {resources: {memory: {limit: '1e1.5'}}}"))
	f.create("Store/neighbor", "spec: {roles: {"+db("replicas: 0")+"}}")
	f.expect("Store/neighbor", "{.status.pods}", "0/0")
	f.expect("Store/c", `{.status.conditions[?(@.type=="Ready")].reason}`, "Invalid")
	assertEqual(t, "conditions", f.get("Store/c", `{.status.conditions[?(@.type=="Available")].status}{.status.conditions[?(@.type=="OrphanCleanupPending")].message}`), "Unknown")
	samePods()
}

func TestPanicOfTheProduct(t *testing.T) {
	f := start(t, db(""), withCatalog(func(_ *catalog, a map[string]string) {
		if len(a) > 0 {
			panic("a bug")
		}
	}))
	f.expectReady()
	f.annotate("panic: x")
	f.expectConditions("Degraded True ReconcileError: a bug", "Available True")
	f.patch(set, "spec: {replicas: 2}")
	f.expect("Store/c", "{.status.pods}", "2/2")
}

func TestBrokenStatusFunction(t *testing.T) {
	f := prepare(t)
	opts := newOperator().Options()
	opts.Controllers = []operator.Controller{operator.Definition[*testapi.Store]{
		Components: func(*testapi.Store, *resource.Facts) ([]component.Component, error) { return nil, nil },
		Status: func(s *testapi.Store, _ component.Result, _ *resource.Facts, _ time.Time) component.OwnerStatus {
			own := component.OwnerStatus{Conditions: []metav1.Condition{{Type: "Own", Status: metav1.ConditionTrue, Reason: "Fine"}}}
			switch s.Annotations["fault"] {
			case "panicked":
				panic("a bug")
			case "condition Ready":
				own.Conditions[0].Type = "Ready"
			case "observedGeneration":
				own.Fields = map[string]any{"observedGeneration": 1}
			case "no JSON":
				own.Fields = map[string]any{"leader": func() {}}
			case "conditions[0].reason":
				own.Conditions[0].Reason = "two words"
			}
			return own
		},
	}.Controller()}
	f.create("Store/c", "spec: {}")
	f.run(opts, f.server.Config())
	for _, fault := range []string{"panicked", "condition Ready", "observedGeneration", "no JSON", "conditions[0].reason"} {
		f.annotate("fault: null")
		f.expectConditions("Own True")
		f.annotate("fault: '" + fault + "'")
		f.expectConditions("Ready False Error: " + fault)
		f.expect("Store/c", "{.status.conditions[*].type}", "Ready")
		unchanged := f.keep("Store/c", "{.metadata.resourceVersion}")
		f.advance(time.Minute)
		f.runPasses(2)
		unchanged()
	}
}

func TestHealthChecksRunInTheBackground(t *testing.T) {
	answer := make(chan struct{})
	f := start(t, db(""), withHooks(hook{Name: "ping", Stage: cluster.HealthCheck, Timeout: time.Hour, StatusField: "leader", Run: func(_ context.Context, s *scope) error {
		<-answer
		s.Status = s.Groups[0].String()
		return nil
	}}))
	f.expectConditions("Available True", "ServiceHealthy False Starting")
	f.setRoles(db("replicas: 2")) // not even its own cluster waits for the check
	f.expect("Store/c", "{.status.pods}", "2/2")
	close(answer)
	f.expectConditions("ServiceHealthy True ServiceHealthy")
	f.expect("Store/c", "{.status.leader}", "db/a")
	f.must(f.client.Status().Patch(t.Context(), f.newObject("Store/c", "status: {leader: other}"), client.Merge))
	f.expect("Store/c", "{.status.leader}", "db/a")
	assertEqual(t, "conditions are sorted", slices.IsSorted(strings.Fields(f.get("Store/c", "{.status.conditions[*].type}"))), true)
}

func TestPendingClaimDegrades(t *testing.T) {
	f := start(t, db("config: {resources: {storage: {storageClass: none}}}"))
	f.advance(time.Minute)
	f.expectConditions("Degraded True PodFailure: PersistentVolumeClaim")
}

func TestHeldRolloutsEnd(t *testing.T) {
	f := start(t, "db: {roleGroups: {a: {config: {updateStrategy: {type: OnDelete}}}, b: {replicas: 2, config: {updateStrategy: {rollingUpdate: {partition: 1}}}}}}")
	f.expectReady()
	f.setRoles("db: {envOverrides: {A: b}}")
	f.expectConditions("Progressing False NoRollout", "Available True")
	f.expect("Store/c", "{.status.groups[*].updated}", "0 1")
}
