package demo

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/object"
	tutorial "github.com/armature-go/armature/operators/webapp"
	"github.com/armature-go/armature/operators/webapp/v1alpha1"
)

// TestPreview runs the simulation that preview.txt records.
func TestPreview(t *testing.T) {
	sample, err := os.ReadFile("../../../operators/webapp/sample.yaml")
	if err != nil {
		t.Fatal(err)
	}
	app := &v1alpha1.WebApp{}
	app.Namespace, app.Spec.Backend = "default", v1alpha1.BackendSpec{Replicas: 1, Storage: resource.MustParse("1Gi")}
	if err := yaml.UnmarshalStrict(sample, app); err != nil {
		t.Fatal(err)
	}
	scheme := armaturetest.Scheme(t, v1alpha1.AddToScheme)
	sim := armaturetest.Simulate(t, armaturetest.World{Scheme: scheme}, app, tutorial.Components)
	const backendName, frontendName = "StatefulSet/shop-backend", "Deployment/shop-frontend"

	var b strings.Builder
	// pass runs a pass, and shows its writes and the named conditions.
	pass := func(title string, conditions ...string) {
		fmt.Fprintf(&b, "\n%s\n", title)
		start := len(sim.Transcript())
		sim.Pass()
		shown := sets.New("created", "updated", "deleted").Insert(conditions...)
		for line := range strings.Lines(sim.Transcript()[start:]) {
			if shown.Has(strings.Fields(line)[0]) {
				b.WriteString(cli.Wrap(line, "     ", "       ", cli.Columns))
			}
		}
	}
	frontendFields := func() sets.Set[string] {
		tree, err := object.Tree(scheme, sim.Object(frontendName))
		if err != nil {
			t.Fatal(err)
		}
		fields := sets.New[string]()
		for _, leaf := range object.Leaves(schema.GroupKind{Group: "apps", Kind: "Deployment"}, map[string]any{"spec": tree["spec"]}) {
			fields.Insert(fmt.Sprintf("%s: %v", strings.TrimPrefix(leaf.Path.String(), "spec.template.spec.containers[name=frontend]."), leaf.Value))
		}
		return fields
	}
	// change runs a pass, and also shows how that changes the frontend.
	change := func(title string) {
		before := frontendFields()
		pass(title)
		after := frontendFields()
		fmt.Fprintf(&b, "     in %s:\n       - %s\n       + %s\n", frontendName,
			strings.Join(sets.List(before.Difference(after)), "\n       - "), strings.Join(sets.List(after.Difference(before)), "\n       + "))
	}

	fmt.Fprintf(&b, `The demo has to compile first. Meanwhile, here is the operator that it will run
(operators/webapp/webapp.go), recorded from a simulation by armaturetest.

A user applies this:
     %s
`, strings.ReplaceAll(strings.TrimSpace(string(sample)), "\n", "\n     "))
	pass("1. The operator renders the backend. The frontend waits for it.", "FrontendReady")
	sim.Ready(backendName)
	pass("2. The backend is ready, so the frontend follows.", "BackendReady")
	sim.Ready(frontendName, "Deployment/shop-exporter")
	pass("3. Everything is ready. The operator writes no object.", "Ready")
	sim.Set(frontendName, `{"spec":{"replicas":9}}`)
	change("4. Somebody scales the Deployment by hand. The operator corrects the drift.")
	sim.Change("upgrade", func(app *v1alpha1.WebApp) { app.Spec.Version, app.Spec.Metrics = "2.1.0", false })
	change("5. The user sets version: 2.1.0 and metrics: false.")
	sim.Change("TLS", func(app *v1alpha1.WebApp) { app.Spec.TLSSecret = "shop-tls" })
	pass("6. The user names a Secret that does not exist. The status says so.", "FrontendReady")
	sim.Put(&corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "shop-tls"},
		Data:       map[string][]byte{corev1.TLSCertKey: []byte("a certificate"), corev1.TLSPrivateKeyKey: []byte("its key")},
	})
	pass("7. The Secret appears, and the operator mounts it.")
	b.WriteString(`
The same follows on a real API server. If you have a cluster, you need not build
one: make demo FLAGS="--kubeconfig $HOME/.kube/config" asks before it acts.

`)
	armaturetest.Golden(t, "preview.txt", b.String())
}

func TestMakeShowsThePreviewBeforeItCompiles(t *testing.T) {
	makefile := absolute("../../../Makefile")
	for flags, buildsPlane := range map[string]bool{"": true, "--kubeconfig config": false} {
		cmd := exec.CommandContext(t.Context(), "make", "-n", "--no-print-directory", "-f", makefile, "demo", "ARMATURE_PLANE=", "FLAGS="+flags)
		cmd.Dir = t.TempDir()
		out, err := cmd.Output()
		if err != nil || strings.HasPrefix(string(out), "cat cmd/armature/demo/preview.txt\ngo run -C plane") != buildsPlane {
			t.Errorf("FLAGS=%s: %v\n%s", flags, err, out)
		}
	}
}
