package acceptance

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/emit"
	"github.com/armature-go/armature/compose/netpol"
	"github.com/armature-go/armature/compose/raw"
	"github.com/armature-go/armature/compose/trait"
	"github.com/armature-go/armature/compose/workload"
	"github.com/armature-go/armature/kinds/cnpg"
	"github.com/armature-go/armature/kinds/postgresql"
	"github.com/armature-go/armature/schema"
	"github.com/armature-go/armature/schema/crd"
)

func newRegistry(o netpol.Options) *compose.Registry {
	return compose.MustRegister(raw.Extension(), cnpg.Extension(), postgresql.Extension(), workload.Extension(), trait.Extension(), netpol.Extension(o))
}

var (
	registry = newRegistry(netpol.Options{})
	samples  = []string{"workloads", "traits", "network"}

	// publishedCRDs are files of other projects, by module.
	publishedCRDs = map[string][]string{
		"github.com/cloudnative-pg/cloudnative-pg@v1.30.0":           {"config/crd/bases/postgresql.cnpg.io_clusters.yaml", "config/crd/bases/postgresql.cnpg.io_poolers.yaml"},
		"github.com/cloudnative-pg/plugin-barman-cloud@v0.15.0":      {"config/crd/bases/barmancloud.cnpg.io_objectstores.yaml"},
		"github.com/cert-manager/cert-manager@v1.21.2":               {"deploy/crds/cert-manager.io_certificates.yaml"},
		"github.com/cilium/cilium@v1.18.2":                           {"pkg/k8s/apis/cilium.io/client/crds/v2/ciliumnetworkpolicies.yaml"},
		"github.com/external-secrets/external-secrets@v0.16.2":       {"config/crds/bases/external-secrets.io_externalsecrets.yaml"},
		"github.com/prometheus-operator/prometheus-operator@v0.85.0": {"example/prometheus-operator-crd/monitoring.coreos.com_podmonitors.yaml"},
		"sigs.k8s.io/gateway-api@v1.6.3":                             {"config/crd/standard/gateway.networking.k8s.io_httproutes.yaml"},
	}
	crdFiles    = fstest.MapFS{}
	definitions *crd.Set
)

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

func readFile(tb testing.TB, path ...string) string {
	tb.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	must(tb, err)
	return string(text)
}

func readSample(tb testing.TB, name string) string {
	tb.Helper()
	return readFile(tb, "testdata", name+".yaml")
}

// withCRDs returns options with the real definitions, which it loads once.
func withCRDs(t *testing.T) compose.Options {
	t.Helper()
	if definitions == nil {
		crdFiles["fleet.yaml"] = &fstest.MapFile{Data: []byte(readSample(t, "crds/fleet"))}
		for module, files := range publishedCRDs {
			for _, file := range files {
				crdFiles[filepath.Base(file)] = &fstest.MapFile{Data: []byte(readFile(t, armaturetest.Module(t, module), file))}
			}
		}
		set, problems := crd.Load(crd.FS("crds", crdFiles))
		must(t, problems.Err())
		definitions = set
	}
	return compose.Options{Definitions: definitions}
}

// build builds the applications of a text with the last profile and policy of another.
func build(t *testing.T, r *compose.Registry, platform, text string, o compose.Options) ([]*compose.Object, schema.Problems) {
	t.Helper()
	var documents compose.Documents
	problems := slices.Concat(r.Read(&documents, "platform.yaml", strings.NewReader(platform)), r.Read(&documents, "app.yaml", strings.NewReader(text)))
	for _, profile := range documents.Profiles {
		o.Profile = profile
	}
	for _, policy := range documents.Policies {
		o.Policy = policy
	}
	results, found := r.Build(t.Context(), documents.Applications, o)
	var objects []*compose.Object
	for _, result := range results {
		objects = append(objects, result.Objects()...)
	}
	return objects, append(problems, found...).Sorted()
}

func streamOf(t *testing.T, objects []*compose.Object) string {
	t.Helper()
	var b strings.Builder
	must(t, emit.Objects(&b, objects))
	return b.String()
}

func ensureNamespace(t *testing.T, c client.Client, name string) {
	t.Helper()
	if name != "" {
		must(t, client.IgnoreAlreadyExists(c.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})))
	}
}

// apply sends an object by server-side apply, which refuses unknown fields.
func apply(t *testing.T, c client.Client, o *compose.Object, options ...client.ApplyOption) error {
	t.Helper()
	ensureNamespace(t, c, o.Namespace())
	u := &unstructured.Unstructured{Object: runtime.DeepCopyJSON(o.Tree)}
	return c.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(u), append(options, client.FieldOwner("test"))...)
}
