package trino_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/api/crd"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/armaturetest/producttest"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/operators/trino"
	"github.com/armature-go/armature/operators/trino/v1alpha1"
	"github.com/armature-go/armature/resource"
)

var product = cluster.MustNew(trino.Product())

func ExampleProduct() {
	fmt.Println(cluster.MustNew(trino.Product()).Options().Name) // pass the options to operator.Main
	// Output: trino-operator
}

// renderSample renders the sample with further fields in its spec.
func renderSample(t *testing.T, spec string) string {
	t.Helper()
	sample := producttest.ReadFile[*v1alpha1.TrinoCluster](t, "sample.yaml", "data")
	must(t, yaml.UnmarshalStrict([]byte(spec), &sample.Spec))
	chain, key, err := cert.GenerateSelfSignedCertKey("sales", nil, nil)
	must(t, err)
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "tls"}, Data: map[string][]byte{"tls.crt": chain, "tls.key": key}}
	return producttest.Render(t, trino.Product(), sample, secret)
}

func TestSample(t *testing.T) { armaturetest.Golden(t, "testdata/sample.yaml", renderSample(t, "{}")) }

func TestEveryFieldHasAnEffect(t *testing.T) {
	digest := "sha256:" + strings.Repeat("a", 64)
	for spec, want := range map[string]map[string]int{
		`image: {productVersion: "434"}`:                                 {"G1UsePreventiveGC": 3, "EnableDynamicAgentLoading": 0},
		`image: {digest: "` + digest + `"}`:                              {"-dev@" + digest: 3},
		`workers: {httpPort: 9090}`:                                      {"containerPort: 9090": 2, " port: 9090": 6, "localhost:9090": 4, "http.port=9090": 2, "svc:8080": 3},
		`coordinators: {httpPort: 9090}`:                                 {"containerPort: 9090": 1, "svc:9090": 3},
		`coordinators: {discoveryEnabled: false}`:                        {"TRINO:": 0},
		`clusterConfig: {tlsSecretName: tls}`:                            {"8080": 0, "containerPort: 8443": 3, "secretName: tls": 3},
		`workers: {config: {heapPercent: 50}}`:                           {"-Xmx1024m": 1, "-Xmx1536m": 2},
		`workers: {config: {queryMaxMemory: 5GB}}`:                       {"query.max-memory=5GB": 2},
		`catalogs: [{name: a, type: delta, properties: {z: é, b: "2"}}]`: {"b=2\n    connector.name=delta_lake\n    z=\\u00": 3, "path: catalog/a.properties": 3},
	} {
		got := renderSample(t, spec)
		for text, n := range want {
			if strings.Count(got, text) != n {
				t.Errorf("%s: %q occurs %d times, want %d", spec, text, strings.Count(got, text), n)
			}
		}
	}
}

func TestSampleConvergesAndMistakesAreRefused(t *testing.T) {
	server, simulated := armaturetest.Server(t), trino.Product()
	declare := simulated.Declare
	simulated.Declare = func(c *cluster.Cluster[*v1alpha1.TrinoCluster, v1alpha1.Config], facts *resource.Facts) (cluster.Catalog[v1alpha1.Config], error) {
		catalog, err := declare(c, facts)
		catalog.Hooks = nil // simulated pods do not answer
		return catalog, err
	}
	opts := cluster.MustNew(simulated).Options()
	namespace := producttest.StartOperator(t, server, opts)
	server.ServeWebhooks(t, namespace, opts.Webhooks, opts.Scheme...)
	c, sales := server.Client(t, opts.Scheme...), producttest.ReadFile[*v1alpha1.TrinoCluster](t, "sample.yaml", namespace)
	must(t, c.Create(t.Context(), sales))
	if awaitReady(t, c, sales); sales.Status.Pods != "3/3" {
		t.Errorf("the column Pods shows %q", sales.Status.Pods)
	}
	for spec, want := range map[string]string{
		`{"coordinators":{"roleGroups":{"second":{}}}}`:                    "Trino has one coordinator",
		`{"catalogs":[{"name":"system","type":"tpch"}]}`:                   "choose another name",
		`{"image":{"custom":"trino:latest"}}`:                              "spec.image.productVersion",
		`{"workers":{"config":{"resources":{"memory":{"limit":"lots"}}}}}`: "spec.workers.config.resources.memory.limit",
		`{"workers":{"podOverrides":{"spec":{"nodeSelectr":{}}}}}`:         "spec.workers.podOverrides.spec.nodeSelectr",
	} {
		if err := patchSpec(t, c, sales, spec); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", spec, err, want)
		}
	}
	must(t, patchSpec(t, c, sales, `{"image":{"productVersion":"477"}}`))
	if awaitReady(t, c, sales); !strings.Contains(sales.Status.Groups[2].Image, ":477-") {
		t.Errorf("after the upgrade: %+v", sales.Status.Groups)
	}
	server.AssertQuiet(t, opts.Name, namespace)
}

// The demo covers plain HTTP, and a longer query.
func TestTrinoAnswersOverHTTPS(t *testing.T) {
	dir := os.Getenv("ARMATURE_TRINO")
	if _, err := os.Stat(filepath.Join(dir, "bin")); dir == "" || err != nil {
		t.Skip("needs Trino 434 in $ARMATURE_TRINO, which make trino fetches")
	}
	image := "quay.io/zncdatadev/trino=" + dir + ":/opt/trino,env=PATH=/opt/trino/opt/trino-server/bin:/opt/trino/bin:/usr/bin:/bin"
	armaturetest.RunWithContainers(t, append(findSourceImages(t), image), func(server *armaturetest.Cluster) {
		server.InstallCRDs(t, crd.FS)
		namespace := producttest.StartOperator(t, server, product.Options())
		host := "sales-coordinators-default." + namespace + ".svc.cluster.local"
		c, sales := server.Client(t, v1alpha1.AddToScheme), producttest.ReadFile[*v1alpha1.TrinoCluster](t, "demo/cluster.yaml", namespace)
		chain := startSources(t, c, namespace)
		useConnections(sales)
		sales.Spec.Coordinators.ConfigOverrides["config.properties"]["query.max-run-time"] = "7m"
		sales.Spec.Catalogs = append(sales.Spec.Catalogs, v1alpha1.Catalog{Name: "slow", Type: "blackhole"})
		delete(sales.Spec.Workers.RoleGroups, "spare")
		must(t, c.Create(t.Context(), sales))
		armaturetest.Eventually(t, producttest.Timeout, func() string { return producttest.CheckReady(t, c, sales) })
		if s := sales.Status; s.RegisteredWorkers == nil || *s.RegisteredWorkers != 1 || fmt.Sprint(s.CatalogsReady) != "[lake shop slow tpch]" {
			t.Errorf("status: %+v", s)
		}

		sql := trino.NewClient("https://"+host+":8443", host, chain)
		awaitRows(t, sql, "select 1", "[1]")
		awaitRows(t, sql, "select count(*) from tpch.tiny.nation", "[25]")
		awaitRows(t, sql, "select sum(n) from shop.public.orders", "[5050]")
		awaitRows(t, sql, "create schema if not exists lake.archive", "[] <nil>")
		awaitRows(t, sql, "create table lake.archive.orders as select * from shop.public.orders", "[100]")
		awaitRows(t, sql, `select sum(n), min("$path") from lake.archive.orders`, "[5050 s3://lake/tables/archive/orders/")
		awaitRows(t, sql, "show session like 'query_max_run_time'", "[query_max_run_time 7.00m")
		if _, err := trino.NewClient("https://"+host+":8443", host, nil).Query(t.Context(), "select 1"); !strings.Contains(fmt.Sprint(err), "unknown authority") {
			t.Errorf("without the authority: %v", err)
		}
		server.AssertQuiet(t, "trino-operator", namespace)

		_, err := sql.Query(t.Context(), "create table slow.default.t (n int) with (split_count = 1, pages_per_split = 25, rows_per_page = 1, page_processing_delay = '1s')")
		must(t, err)
		answer := make(chan string, 1)
		go func() { // longer than both grace periods of the worker
			answer <- fmt.Sprint(sql.Query(t.Context(), "select count(n) from slow.default.t"))
		}()
		awaitRows(t, sql, "select count(*) > 0 from system.runtime.tasks t join system.runtime.queries q using (query_id) where q.query like 'select count(n)%'", "[true]")
		must(t, patchSpec(t, c, sales, `{"workers":{"roleGroups":null}}`))
		if got := <-answer; got != "[25] <nil>" {
			t.Errorf("the query that ran while its worker was removed: %s", got)
		}
		armaturetest.AwaitCondition(t, c, sales, metav1.Condition{Type: "OrphanCleanupPending", Reason: "OrphanCleanupComplete"})
		armaturetest.Eventually(t, time.Minute, func() string {
			if awaitReady(t, c, sales); *sales.Status.RegisteredWorkers != 0 {
				return "the worker still counts"
			}
			return ""
		})
	})
}

func TestClientCallsOnlyItsNode(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("another server was called") }))
	defer other.Close()
	mux := http.NewServeMux()
	mux.HandleFunc("/v1/statement", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"nextUri":"%s/next","data":[["a",1]]}`, other.URL)
	})
	mux.HandleFunc("/next", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"data":[["b",2]]}`) })
	mux.Handle("/v1/info/state", http.RedirectHandler(other.URL, http.StatusTemporaryRedirect))
	node := httptest.NewServer(mux)
	defer node.Close()
	sql := trino.NewClient(node.URL, "", nil)
	if awaitRows(t, sql, "select", "[a 1 b 2]"); sql.ShutDown(t.Context()) == nil {
		t.Error("a redirect counts as success")
	}
}

func awaitRows(t *testing.T, sql *trino.Client, statement, prefix string) {
	t.Helper()
	armaturetest.Eventually(t, time.Minute, func() string {
		if got := fmt.Sprint(sql.Query(t.Context(), statement)); !strings.HasPrefix(got, prefix) {
			return statement + ": " + got
		}
		return ""
	})
}

func awaitReady(t *testing.T, c client.Client, sales *v1alpha1.TrinoCluster) {
	t.Helper()
	armaturetest.AwaitCondition(t, c, sales, metav1.Condition{Type: "Ready", Status: metav1.ConditionTrue})
}

func patchSpec(t *testing.T, c client.Client, sales *v1alpha1.TrinoCluster, spec string) error {
	t.Helper()
	return c.Patch(t.Context(), sales, client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`)))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
