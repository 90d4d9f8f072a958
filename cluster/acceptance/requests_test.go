package acceptance_test

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/cluster/acceptance/internal/testapi"
)

func TestReadsDoNotGrowWithTheGroups(t *testing.T) {
	f := start(t, db("replicas: 0"))
	var reads []int
	for _, groups := range []int{1, 8} {
		for i := range groups {
			f.setRoles(fmt.Sprintf("db: {roleGroups: {g%d: {replicas: 0}}}", i))
		}
		f.expectConditions("Ready True")
		f.server.AssertQuiet(t, f.ns, f.ns)
		removal := f.server.Count(t, f.ns, func() {
			f.setRoles("db: {roleGroups: {g0: null}}")
			f.expectConditions("OrphanCleanupPending False")
		})
		reads = append(reads, removal.Reads)
	}
	if reads[1] >= reads[0]+7 { // a lagging cache may add a read, but not one for each group
		t.Errorf("removing a group takes %d reads next to one other, and %d next to eight", reads[0], reads[1])
	}
}

func TestFailuresTakeOneStatusWrite(t *testing.T) {
	f := start(t, db("")+", "+web)
	f.expectReady()
	f.server.AssertQuiet(t, f.ns, f.ns)
	requests := f.server.Count(t, f.ns, func() {
		f.setRoles(db(misspelt) + ", web: {roleGroups: {a: {configOverrides: {log.properties: {level: debug}}}}}")
		f.expectConditions("Degraded True: nodeSelektor", "web.a/Ready True")
		f.runPasses(5)
	})
	assertEqual(t, "writes of objects and of status", [2]int{requests.Writes, requests.StatusWrites}, [2]int{1, 1})
}

func TestChangesDoNotShortenThrottling(t *testing.T) {
	f := prepare(t)
	f.network.Fail(http.StatusTooManyRequests, "patch deployments.apps")
	f.create("Store/c", "spec: {roles: {"+web+"}}")
	f.restart()
	f.expectConditions("Waiting True Throttled")
	f.advance(-time.Hour) // however slow the test is, the delay does not end
	f.network.Fail(0)
	f.setRoles(db(""))
	f.runPasses(5)
	assertEqual(t, "workloads", f.get("Deployment", names)+f.get("StatefulSet", names), "")
	f.advance(2 * time.Hour)
	f.expectReady()
}

func TestEscalationIsRecognizedWithoutItsText(t *testing.T) {
	f := start(t, "", withPodRules)
	f.network.Fail(http.StatusForbidden, "patch roles.rbac.authorization.k8s.io")
	f.annotate("reads: services")
	f.expectConditions("SetupComplete False Error: a fault of the test") // the operator may grant that
	f.annotate("reads: limitranges")
	f.expectConditions("SetupComplete False PermissionDenied: the role grants get on limitranges")
}

func TestTwoKindsShareAName(t *testing.T) {
	f := start(t, db(""))
	raw, err := os.ReadFile("testdata/acceptance.armature.dev_stores.yaml")
	f.must(err)
	f.server.InstallCRDs(t, fstest.MapFS{"depots.yaml": {Data: []byte(strings.NewReplacer("Store", "Depot", "store", "depot").Replace(string(raw)))}})
	other := newFixture(t, f.ns)
	other.user = "" // the printed rules are for stores
	opts := newOperator(withCatalog(func(c *catalog, _ map[string]string) { c.Discovery = nil }), func(p *product) {
		p.Name, p.CRDs, p.AddToScheme = "depot", nil, func(s *runtime.Scheme) error {
			gv := schema.GroupVersion{Group: apiGroups["Depot"], Version: "v1"}
			s.AddKnownTypeWithName(gv.WithKind("Depot"), &testapi.Store{})
			s.AddKnownTypeWithName(gv.WithKind("DepotList"), &testapi.StoreList{})
			metav1.AddToGroupVersion(s, gv)
			return nil
		}
	}).Options()
	opts.Webhooks = nil
	other.run(opts, f.server.Config())
	f.create("Depot/c", "spec: {roles: {"+web+"}}")
	f.expect("Depot/c", `{.status.conditions[?(@.type=="Ready")].status}`, "True")
	f.expectReady()
	f.expect("Pod", "{.items[*].spec.serviceAccountName}", "store-c depot-c")
}

// The other tests prove that the printed rules suffice, by running with them.
func TestPrintedRulesFollowTheFeatures(t *testing.T) {
	f := prepare(t)
	listWritable := func() string {
		var writable []string
		for _, rule := range f.printRules() {
			if slices.Contains(rule.Verbs, "create") {
				writable = append(writable, rule.Resources...)
			}
		}
		return strings.Join(slices.Sorted(slices.Values(writable)), " ")
	}
	const common = "configmaps daemonsets deployments events jobs networkpolicies persistentvolumeclaims poddisruptionbudgets %sserviceaccounts services statefulsets"
	assertEqual(t, "with pod rules and Secrets", listWritable(), fmt.Sprintf(common, "rolebindings roles secrets "))
	f.ns = minimalProgram
	assertEqual(t, "without them", listWritable(), fmt.Sprintf(common, ""))
}
