package acceptance_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/condition"
)

const (
	deleteClaims     = cluster.DeleteClaimsAnnotation + ": 'true'"
	deleteWhenScaled = "config: {persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}}"
	deleteWithSet    = "config: {persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}}"
	removeA          = "db: {roleGroups: {a: null}}"
	pendingMetric    = "armature_orphan_cleanup_pending"
)

func TestRemovalOrder(t *testing.T) {
	var decommissioned atomic.Bool
	f := start(t, db(""), withExtraJob, withHooks(hook{Name: "move", Stage: cluster.Decommission, Run: func(_ context.Context, s *scope) error {
		if decommissioned.Load() {
			return nil
		}
		return condition.NewWait("moving the data of "+s.Groups[0].String(), time.Second)
	}}))
	f.expectReady()
	f.expect("Job/c-db-a-init", "{.metadata.labels}", f.get(set, "{.metadata.labels}"))
	copied := "metadata: {labels: " + f.get(set, "{.metadata.labels}")
	f.create(claims+"/backup", copied+"}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}")
	f.create("ConfigMap/same-owner", copied+", "+f.formatOwnerReference()+"}")
	f.create("Secret/c-db-a", copied+", ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: c, controller: true, uid: '"+f.get("ConfigMap/c", "{.metadata.uid}")+"'}]}")
	releasePod, releaseClaim := f.holdObject("Pod/c-db-a-0"), f.holdObject(claims+"/data-c-db-a-0")
	f.annotate(deleteClaims)
	f.setRoles("db: null")
	f.await("the hook is shown", func() bool {
		f.advance(time.Second)
		return strings.Contains(f.get("Store/c", "{.status}"), "moving the data of db/a")
	})
	f.expectConditions("OrphanCleanupPending True OrphanCleanupPending", "Degraded False")
	f.expect(set, "{.spec.replicas}", "1")

	decommissioned.Store(true)
	f.expect(set, "{.spec.replicas}", "0")
	f.runPasses(3)
	assertEqual(t, "deletions while a pod is left", len(f.listWrites("delete")), 0)
	releasePod()
	f.expect("Event", `{.items[?(@.reason=="Deleted")].related.name}`, "data-c-db-a-0")
	f.runPasses(3)
	assertEqual(t, "deletions while the claim is left", len(f.listWrites("delete")), 1)

	f.network.Fail(http.StatusForbidden, "delete services")
	releaseClaim()
	f.expectConditions("OrphanCleanupPending True CleanupFailed: delete")
	f.expect("Store/c", "{.status.roleGroups}", `{"db":["a"]}`)
	f.network.Fail(0)
	f.advance(0)
	f.expectConditions("OrphanCleanupPending False")
	f.expect("PodDisruptionBudget", names, "")
	assertEqual(t, "deletions", strings.ReplaceAll(strings.Join(f.listWrites("delete"), " "), "-headless", ""),
		"persistentvolumeclaims/data-c-db-a-0 statefulsets/c-db-a jobs/c-db-a-init configmaps/c-db-a services/c-db-a services/c-db-a poddisruptionbudgets/c-db")
}

// The second pod is still terminating when the group comes back, so Kubernetes would delete its
// claim if the set came back smaller.
func TestClaimsSurviveStopAndReturn(t *testing.T) {
	t.Parallel()
	const remove = "roles: {" + removeA + "}"
	for name, c := range map[string]struct {
		group string
		steps []string
	}{
		"stopped":                         {"replicas: 2, " + deleteWhenScaled, []string{stopped}},
		"removed":                         {"replicas: 2, " + deleteWhenScaled, []string{remove}},
		"autoscaled and removed":          {deleteWhenScaled, []string{remove}},
		"autoscaled, stopped and removed": {deleteWhenScaled, []string{stopped, remove}},
		"autoscaled and back stopped":     {deleteWhenScaled, []string{remove, stopped + ", roles: {" + db(deleteWhenScaled) + "}"}},
		"stopped with a foreign policy":   {"", []string{stopped}},
	} {
		t.Run(name, func(t *testing.T) {
			f := start(t, db(c.group))
			f.annotate(deleteClaims)
			f.expectReady()
			f.patch(set, "spec: {replicas: 2, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}}")
			f.expect("Store/c", "{.status.pods}", "2/2")
			sameClaims, sameSet, release := f.keep(claims, uids), f.keep(set, "{.metadata['uid','labels','annotations','ownerReferences']}{.spec.replicas}"), f.holdObject("Pod/c-db-a-1")
			for _, step := range c.steps {
				if f.setSpec(step); step == remove {
					f.await("the drain has begun", func() bool { return strings.Contains(f.get(set, "{.metadata.annotations}"), "drain-started") })
					f.expectMetric(pendingMetric, 1)
				} else {
					f.expectConditions("db.a/Ready False Suspending")
				}
				f.expect("Pod", names, "c-db-a-1")
			}
			f.setSpec("clusterOperation: null, roles: {" + db(c.group) + "}")
			f.expect("Pod", names, "c-db-a-0 c-db-a-1")
			release()
			f.expectReady()
			f.expectMetric(pendingMetric, 0)
			f.expect("Store/c", "{.metadata.finalizers}", "")
			sameClaims()
			sameSet()
		})
	}
}

func TestClaimsSurviveAReturnWithFewerPods(t *testing.T) {
	f := start(t, db("replicas: 2, "+deleteWhenScaled))
	f.expectReady()
	sameClaims, release := f.keep(claims, uids), f.holdObject("Pod/c-db-a-1")
	f.setSpec(stopped)
	f.expect("Pod", names, "c-db-a-1")
	f.setSpec("clusterOperation: null, roles: {" + db("replicas: 1") + "}")
	f.expect("Pod", names, "c-db-a-0 c-db-a-1")
	f.runPasses(3)
	release()
	f.expect(set, "{..whenScaled}", "Delete")
	f.expectReady()
	f.expect(claims, "{..ownerReferences}", "")
	sameClaims()
}

func TestHoldsAndTimeouts(t *testing.T) {
	f := start(t, "db: {roleGroups: {a: {}, b: {"+deleteWithSet+"}, stuck: {}}}")
	f.expectReady()
	defer f.holdObject("Pod/c-db-stuck-0")()
	sameSets := f.keep("StatefulSet", uids+"{..spec.replicas}")
	f.setRoles("db: null, bd: {}")
	f.expectConditions("RolesValid False Invalid: spec.roles[bd]", "OrphanCleanupPending True: until the names")
	f.patch(set, "metadata: {labels: {app.kubernetes.io/role-group: null}}")
	f.patch("StatefulSet/c-db-b", "metadata: {labels: {armature.dev/component: service}}")
	f.runPasses(3)
	sameSets()
	f.annotate(cluster.HoldAnnotation + ": db/a")
	f.setRoles("bd: null")
	f.expect("StatefulSet", names+" {..spec.replicas}", "c-db-a c-db-stuck 1 0")
	f.advance(10 * time.Minute)
	f.expect("Store/c", "{.status.roleGroups}", `{"db":["a"]}`)
	f.expectMetric("armature_orphan_drain_timeouts_total", 1)
	f.expect(claims, names+"{..deletionTimestamp}", "data-c-db-a-0 data-c-db-stuck-0")
	f.expect("PodDisruptionBudget", names, "c-db")
}

func TestScalingUpGetsNoClaimThatIsBeingDeleted(t *testing.T) {
	f := start(t, db("replicas: 2, "+deleteWhenScaled))
	f.expectReady()
	const claim = claims + "/data-c-db-a-1"
	old, release := f.get(claim, "{.metadata.uid}"), f.holdObject(claim)
	f.setRoles(db("replicas: 1"))
	f.await("the claim is being deleted", func() bool { return f.get(claim, "{.metadata.deletionTimestamp}") != "" })
	f.setRoles(db("replicas: 2"))
	f.expectConditions("db.a/Ready False: data-c-db-a-1")
	f.expect("Pod", names, "c-db-a-0")
	release()
	f.expectReady()
	assertEqual(t, "the old claim is in use", f.get(claim, "{.metadata.uid}") == old, false)
}

func TestDeletion(t *testing.T) {
	f := start(t, "db: {roleGroups: {a: {}, b: {"+deleteWithSet+"}}}")
	f.expectReady()
	f.annotate(deleteClaims)
	f.expect("Store/c", "{.metadata.finalizers}", "")
	release, writes := f.holdObject("Store/c"), len(f.listWrites("patch"))
	f.delete("Store/c", client.PropagationPolicy(metav1.DeletePropagationForeground))
	f.expect("StatefulSet", names, "")
	f.runPasses(2)
	assertEqual(t, "writes", len(f.listWrites("patch")), writes)
	release()
	f.expect(claims, names+"{..deletionTimestamp}", "data-c-db-a-0")
	f.expectMetric(pendingMetric, -1)
}

func TestDeletionDuringARemoval(t *testing.T) {
	f := start(t, db(""), func(p *product) { p.Retire.GracePeriod = time.Hour })
	f.expectReady()
	sameClaims := f.keep(claims, uids)
	f.setRoles(removeA)
	f.expect(set, "{.metadata.ownerReferences}", "")
	f.delete("Store/c")
	f.expect("Store", names, "")
	f.expect("Pod", names, "")
	sameClaims()
}

func TestOrderedShutdown(t *testing.T) {
	t.Parallel()
	for name, result := range map[string]error{"cleanup succeeds": nil, "cleanup fails": errBroken} {
		t.Run(name, func(t *testing.T) {
			var cleaned atomic.Bool
			f := start(t, "db: {roleGroups: {a: {"+deleteWhenScaled+"}, b: {"+deleteWithSet+"}}}, "+web, func(p *product) { p.ShutdownTimeout = time.Hour },
				withCatalog(func(c *catalog, _ map[string]string) { c.Roles[1].Workload = nil }),
				withHooks(hook{Name: "clean", Stage: cluster.Cleanup, Run: func(context.Context, *scope) error { cleaned.Store(true); return result }}))
			f.expectReady()
			release := f.holdObject("Pod/c-web-a-0")
			f.delete("Store/c")
			f.expectConditions("Progressing True Deleting: stopping role web", "Degraded False")
			f.runPasses(3)
			f.expect("StatefulSet", "{..spec.replicas}", "1 1 0")
			assertEqual(t, "cleaned while pods run", cleaned.Load(), false)
			release()
			if f.await("the hook has run", cleaned.Load); result != nil {
				f.advance(time.Minute)
				f.expectConditions("Progressing True Deleting: clean: broken")
				f.advance(time.Hour)
			}
			f.expect("Service", names, "")
			f.expect(claims, names+"{..deletionTimestamp}", "data-c-db-a-0")
		})
	}
}

// It runs many walks at once itself, so it is not parallel.
func TestCrashDuringARemoval(t *testing.T) {
	var decommissioned sync.Map // by namespace
	op := newOperator(withHooks(hook{Name: "move", Stage: cluster.Decommission, Run: func(_ context.Context, s *scope) error {
		decommissioned.Store(s.Groups[0].Namespace, s.Groups[0].Replicas)
		return nil
	}}))
	armaturetest.Walk{
		Begin: func(tb testing.TB, ns string) {
			tb.Helper()
			f := newFixture(tb, ns)
			f.create("Store/c", "metadata: {annotations: {"+deleteClaims+"}}, spec: {roles: {"+db("")+"}}")
			f.restart()
			f.expect(claims+"/data-c-db-a-0", "{.status.phase}", "Bound")
			f.expect("Store/c", "{.status.roleGroups.db[0]}", "a")
			f.stop()
			f.setRoles(removeA)
		},
		Start: func(tb testing.TB, cfg *rest.Config, ns string) func() {
			tb.Helper()
			f := newFixture(tb, ns)
			f.run(op.Options(), cfg)
			return f.stop
		},
		State: func(tb testing.TB, ns string) string {
			tb.Helper()
			time.Sleep(150 * time.Millisecond) // many walks poll at once
			f := newFixture(tb, ns)
			if left := f.get("Store/c", "{.metadata.finalizers}{.status.roleGroups}"); left != "" {
				return left
			}
			replicas, _ := decommissioned.Load(ns)
			return fmt.Sprint("decommissioned ", replicas, " ", f.get(set, ""), " ", f.get(claims+"/data-c-db-a-0", ""), " ", f.get("Service/c-db-a", ""))
		},
		End: "decommissioned 1 absent absent absent", Least: 11, Extra: 10, Brief: testing.Short(),
	}.Crash(t, armaturetest.Server(t))
}

func TestClaimsAreFoundWithASmallCache(t *testing.T) {
	f := prepare(t)
	f.create("Store/c", "metadata: {annotations: {"+deleteClaims+"}}, spec: {roles: {"+db("")+"}}")
	f.ownOnly = true
	f.restart()
	f.expectReady()
	f.setRoles(removeA)
	f.expectConditions("OrphanCleanupPending False")
	assertEqual(t, "claims", f.get(claims, names), "")
}
