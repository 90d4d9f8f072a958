package acceptance_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
)

// TestHistory repeats the situations in which operators of this kind have had bugs. The steps share a cluster.
func TestHistory(t *testing.T) {
	withDefaults := withCatalog(func(c *catalog, _ map[string]string) {
		c.Roles[0].Defaults = &v1alpha1.Config{}
		yaml.Unmarshal([]byte("resources: {cpu: {min: 1m, max: 2m}, storage: {storageClass: standard}}"), c.Roles[0].Defaults)
	})
	shared := start(t, "db: {config: {gracefulShutdownTimeout: 1m, resources: {cpu: {max: 3m}}}, envOverrides: {A: a, B: b, C: c, D: d, E: e}, roleGroups: {a: {config: {resources: {memory: {limit: 1Mi}}}}}}", withExtraJob, withDefaults)
	shared.server.ServeWebhooks(t, shared.ns, newOperator().Options().Webhooks, addToScheme)
	shared.expectReady()
	step := func(name string, test func(f *fixture)) {
		t.Run(name, func(t *testing.T) { t.Helper(); test(newFixture(t, shared.ns)) })
	}
	step("status write without no-op guard", func(f *fixture) { f.server.AssertQuiet(f, f.ns, f.ns) })
	step("env order from map iteration caused endless rolls", func(f *fixture) { f.expect(set, "{.metadata.generation} {..env[*].name}", "1 A B C D E") })
	step("a Job in extras wedged on the second pass", func(f *fixture) {
		f.await("one event names the Job", func() bool { return strings.Count(f.get("Event", "{..message}"), "Job c-db-a-init") == 1 })
	})
	step("data PVC warning every pass", func(f *fixture) { f.expect("Event", `{.items[?(@.reason=="ImmutableFieldIgnored")].message}`, "") })
	step("CRD defaults inside config beat role values", func(f *fixture) {
		f.expect(set, "{..terminationGracePeriodSeconds} {..requests.cpu} {..limits.cpu} {..limits.memory} {..storageClassName}", "60 1m 3m 1Mi standard")
	})
	step("guard tests on Go structs never met API defaulting", func(f *fixture) {
		const config = `{"logging":{"containers":{"store":{"console":{}}}},"resources":{"cpu":{},"storage":{"storageClass":""}}}`
		f.setRoles("db: {roleGroups: {b: {replicas: 0, config: " + config + "}}}")
		f.expect("Store/c", "{.spec.roles.db.roleGroups.b.config}", config)
		f.expect("StatefulSet/c-db-b", `{.spec.volumeClaimTemplates[?(@.spec.storageClassName=="")].metadata.name}`, "data")
	})
	step("apply created but never updated", func(f *fixture) {
		f.setRoles(db("replicas: 2"))
		f.expect(set, "{.status.readyReplicas}", "2")
	})
	step("the restarter stamp was wiped each pass", func(f *fixture) {
		f.patch("StatefulSet/c-db-b", "spec: {template: {metadata: {annotations: {stamp: x}}}}")
		f.setRoles("db: {roleGroups: {b: {cliOverrides: [new]}}}")
		f.expect("StatefulSet/c-db-b", "{..args[0]} {..stamp}", "new x")
	})
	long := strings.Repeat("l", 63)
	step("long marker label key", func(f *fixture) {
		f.create("Store/"+long, "spec: {image: {productVersion: '7'}, roles: {db: {roleGroups: {"+long+": {}}}}}")
		f.expect("Store/"+long, `{.status.conditions[?(@.type=="Ready")].status} {.status.pods}`, "True 1/1")
	})
	step("a shared static ServiceAccount", func(f *fixture) { f.expect("StatefulSet", "{..serviceAccountName}", "store-c store-c store-"+long) })
	step("handler fields carrying per-CR values", func(f *fixture) {
		f.runPasses(4)
		f.expect("StatefulSet", `{.items[*].metadata.labels.app\.kubernetes\.io/version}`, "1 1 7")
	})
	shared.stop()
	shared.setRoles("db: {roleGroups: {b: null}}")
	shared.must(shared.client.Status().Patch(t.Context(), shared.newObject("Store/c", "status: null"), client.Merge))
	shared.restart(withDefaults, func(p *product) { p.Image.ProductVersion = "2" })
	step("ledger-only orphan discovery", func(f *fixture) { f.expect("Service/c-db-b", "", "absent") })
	step("image version frozen by a webhook", func(f *fixture) {
		f.expect("StatefulSet", "{..image}", "example.com/team/store:2 example.com/team/store:7")
	})
	step("the first failing role blocked all", func(f *fixture) {
		f.create("ConfigMap/c-db-0", "")
		f.setRoles("db: {roleGroups: {'0': {}}}, " + web)
		f.expectConditions("Degraded True ReconcileError: c-db-0", "db.a/Ready True", "web.a/Ready True")
	})
	step("Degraded derived from replicas", func(f *fixture) {
		f.setRoles("db: {roleGroups: {'0': null}}, web: {roleGroups: {b: {" + heldPods + "}}}")
		f.expectConditions("Available False PodsNotReady", "Degraded False NoFault")
	})
	step("PVC deletion before the drain", func(f *fixture) {
		sameClaims, release := f.keep(claims, uids), f.holdObject("Pod/c-db-a-1")
		f.annotate("operator.zncdata.dev/delete-pvcs: 'true'")
		f.setRoles(removeA)
		f.expect("Pod/c-db-a-0", "", "absent")
		f.runPasses(4)
		sameClaims()
		release()
		f.expect(claims, `{.items[*].metadata.labels.app\.kubernetes\.io/instance}`, long)
	})
}
