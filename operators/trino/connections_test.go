package trino_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/api/crd"
	databasev1 "github.com/armature-go/armature/api/database/v1alpha1"
	s3v1 "github.com/armature-go/armature/api/s3/v1alpha1"
	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/armaturetest/producttest"
	"github.com/armature-go/armature/operators/trino"
	"github.com/armature-go/armature/operators/trino/v1alpha1"
)

// useConnections makes a cluster refer to testdata/connections.yaml.
func useConnections(sales *v1alpha1.TrinoCluster) {
	sales.Spec.ClusterConfig.TLSSecretClass = "tls"
	sales.Spec.Catalogs = append(sales.Spec.Catalogs,
		v1alpha1.Catalog{Name: "shop", Type: "postgresql", Database: &databasev1.Connection{Reference: "shop"}},
		v1alpha1.Catalog{Name: "lake", Type: "hive", S3: &s3v1.Connection{Reference: "lake"}, Properties: map[string]string{
			"hive.metastore": "file", "hive.metastore.catalog.dir": "s3://lake/tables",
		}})
	for _, role := range []*v1alpha1.Role{&sales.Spec.Coordinators.Role, &sales.Spec.Workers.Role} {
		_ = yaml.Unmarshal([]byte(`envOverrides: {AWS_EC2_METADATA_DISABLED: "true", AWS_REGION: us-east-1}`), role)
		if pod := role.PodOverrides; pod != nil { // the demo loads only some plugins
			pod.Raw = bytes.Replace(pod.Raw, []byte("{tpch,"), []byte("{hive,postgresql,tpch,"), 1)
		}
	}
}

// findSourceImages returns the images of testdata/sources.yaml.
func findSourceImages(t *testing.T) []string {
	t.Helper()
	postgres, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	seaweed := os.Getenv("ARMATURE_SEAWEEDFS")
	if _, err := os.Stat(filepath.Join(seaweed, "bin/weed")); err != nil || len(postgres) == 0 {
		t.Skip("needs the Debian package postgresql, and SeaweedFS in $ARMATURE_SEAWEEDFS, which make seaweedfs fetches")
	}
	return []string{"postgres=/,env=PATH=/usr/bin:" + filepath.Dir(postgres[0]), "seaweedfs=" + seaweed + ":/opt/weed,env=PATH=/opt/weed/bin:/usr/bin"}
}

// startSources waits for the pod of testdata/sources.yaml, and returns the certificate of the authority.
func startSources(t *testing.T, c client.Client, namespace string) []byte {
	t.Helper()
	applyFile(t, c, "testdata/connections.yaml", namespace)
	applyFile(t, c, "testdata/sources.yaml", namespace)
	pod, authority := &corev1.Pod{}, &corev1.Secret{}
	armaturetest.Eventually(t, producttest.Timeout, func() string {
		must(t, c.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "sources"}, pod))
		if s := pod.Status.ContainerStatuses; len(s) < 2 || !s[0].Ready || !s[1].Ready {
			return pod.Status.String()
		}
		return ""
	})
	must(t, c.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "authority"}, authority))
	return authority.Data["0.ca.crt"]
}

func applyFile(t *testing.T, c client.Client, file, namespace string) {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	for document := range strings.SplitSeq(strings.ReplaceAll(string(text), "NAMESPACE", namespace), "\n---\n") {
		obj := &unstructured.Unstructured{}
		must(t, yaml.Unmarshal([]byte(document), obj))
		obj.SetNamespace(namespace)
		must(t, c.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(obj), client.FieldOwner("test")))
	}
}

func TestMySQLAndMariaDBCatalogs(t *testing.T) {
	class, secret := &secretsv1.SecretClass{}, &corev1.Secret{}
	must(t, yaml.UnmarshalStrict([]byte(`{metadata: {name: login}, spec: {backend: {k8sSearch: {searchNamespace: {pod: {}}}}}}`), class))
	must(t, yaml.UnmarshalStrict([]byte(`{metadata: {namespace: data, name: s, labels: {secrets.kubedoop.dev/class: login}}, data: {username: eA==, password: eA==}}`), secret))
	for _, driver := range []string{"mysql", "mariadb"} {
		sales := producttest.ReadFile[*v1alpha1.TrinoCluster](t, "sample.yaml", "data")
		sales.Spec.Catalogs = nil
		must(t, yaml.UnmarshalStrict(fmt.Appendf(nil, `catalogs: [{name: shop, type: %s, database: {inline: {driver: %[1]s, host: db, database: shop, credentials: {secretClass: login}}}}]`, driver), &sales.Spec))
		got := producttest.Render(t, trino.Product(), sales, class, secret)
		if !strings.Contains(got, "jdbc:"+driver+"://db:3306") || strings.Contains(got, "3306/shop") || !strings.Contains(got, "connector.name="+driver) {
			t.Errorf("%s:\n%s", driver, got)
		}
	}
}

func TestMissingConnectionHoldsBackNoStop(t *testing.T) {
	sales := producttest.ReadFile[*v1alpha1.TrinoCluster](t, "sample.yaml", "data")
	useConnections(sales)
	must(t, yaml.UnmarshalStrict([]byte(`clusterOperation: {stopped: true}`), &sales.Spec))
	if got := producttest.Render(t, trino.Product(), sales); strings.Count(got, "kind: StatefulSet") != 3 {
		t.Error(got)
	}
}

// Simulated pods mount nothing, so there is no authority, and the operator calls no node.
func TestClusterFollowsItsConnections(t *testing.T) {
	server, opts := armaturetest.Server(t), product.Options()
	server.InstallCRDs(t, crd.FS)
	namespace := producttest.StartOperator(t, server, opts)
	c, sales := server.Client(t, opts.Scheme...), producttest.ReadFile[*v1alpha1.TrinoCluster](t, "sample.yaml", namespace)
	useConnections(sales)
	delete(sales.Spec.Workers.RoleGroups, "large")
	must(t, c.Create(t.Context(), sales))
	await := func(conditionType, reason, message string) {
		t.Helper()
		armaturetest.AwaitCondition(t, c, sales, metav1.Condition{Type: conditionType, Reason: reason, Message: message})
	}
	patch := func(obj client.Object, name, content string) {
		t.Helper()
		obj.SetNamespace(namespace)
		obj.SetName(name)
		must(t, c.Patch(t.Context(), obj, client.RawPatch(types.MergePatchType, []byte(content))))
	}
	await("Waiting", "DependencyMissing", "workers.default: spec.catalogs[name=shop].database: DatabaseConnection shop does not exist; create it")
	applyFile(t, c, "testdata/connections.yaml", namespace)
	awaitReady(t, c, sales)
	await("coordinators.default/Ready", "Healthy", "until it can read the authority of SecretClass tls")
	server.AssertQuiet(t, opts.Name, namespace)

	patch(&s3v1.S3Connection{}, "lake", `{"spec":{"host":"2001:db8::1"}}`)
	armaturetest.Eventually(t, time.Minute, func() string {
		files := &corev1.ConfigMap{}
		must(t, c.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "sales-workers-default"}, files))
		if text := fmt.Sprint(files.Data); !strings.Contains(text, "https://[2001:db8::1]:8333") || strings.Contains(text, "test-secret") {
			return text
		}
		return ""
	})
	patch(&corev1.Secret{}, "login", `{"data":{"SECRET_KEY":null}}`)
	await("Waiting", "DependencyMissing", "workers.default: spec.catalogs[name=lake].s3: S3Connection lake: Secret login has no SECRET_KEY; give it")
	patch(&databasev1.DatabaseConnection{}, "shop", `{"spec":{"driver":"mysql"}}`)
	await("Degraded", "ReconcileError", "set the type to mysql")

	for spec, want := range map[string]string{
		`{"clusterConfig":{"tlsSecretName":"tls"}}`:                           "at most one of",
		`{"catalogs":[{"name":"a","type":"mysql","database":{}}]}`:            "exactly one of",
		`{"catalogs":[{"name":"a","type":"tpch","s3":{"reference":"lake"}}]}`: "only the types delta",
	} {
		if err := patchSpec(t, c, sales, spec); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", spec, err, want)
		}
	}
}
