package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/restmapper"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cmd/armature/application"
	"github.com/armature-go/armature/internal/cli"
	documents "github.com/armature-go/armature/schema"
)

// operators are the definitions of other people's kinds, in the module cache.
func operators(t *testing.T) []string {
	t.Helper()
	return []string{
		filepath.Join(armaturetest.Module(t, "github.com/cloudnative-pg/cloudnative-pg@v1.30.0"), "config", "crd", "bases"),
		filepath.Join(armaturetest.Module(t, "github.com/cloudnative-pg/plugin-barman-cloud@v0.15.0"), "config", "crd", "bases"),
	}
}

// testdata/build/<scenario> holds app.yaml, whose first line says why the scenario is
// there, policy.yaml and cluster.yaml if it has any, in args what else stands on the
// command line, and in want.txt what a person sees.
func TestBuild(t *testing.T) {
	scenarios, err := filepath.Glob("testdata/build/*/app.yaml")
	if err != nil || len(scenarios) == 0 {
		t.Fatalf("%d scenarios, %v", len(scenarios), err)
	}
	crds := strings.Join(operators(t), ",")
	root, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	outputs := map[string]string{}
	for _, app := range scenarios {
		dir := filepath.Join(root, filepath.Dir(app))
		name := filepath.Base(dir)
		t.Run(name, func(t *testing.T) {
			t.Chdir(dir)
			text, err := os.ReadFile("app.yaml")
			if err != nil {
				t.Fatal(err)
			}
			if !strings.HasPrefix(string(text), "# ") {
				t.Error("the first line does not say why the scenario is there")
			}
			code, stdout, stderr := run(t, arguments(t, crds)...)
			armaturetest.Golden(t, "want.txt", transcript(code, stdout, stderr))
			if code != cli.Done && stdout != "" {
				t.Errorf("the documents are refused, and stdout is %q", stdout)
			}
			checked, _, said := run(t, append([]string{"validate"}, arguments(t, crds)[1:]...)...)
			if said = strings.Replace(said, "problems\n", "problems, nothing written\n", 1); checked != code || strings.Replace(said, "1 problem\n", "1 problem, nothing written\n", 1) != stderr {
				t.Errorf("validate says something else, with exit status %d: %s", checked, said)
			}
			if code == cli.Done && name != "definition-missing" { // the server does not know it, either
				outputs[name] = stdout
			}
		})
	}
	t.Run("a server accepts all output", func(t *testing.T) { accepted(t, outputs) })
}

// arguments is the command line of the scenario in the working directory.
func arguments(t *testing.T, crds string) []string {
	t.Helper()
	args := []string{"build", "app.yaml"}
	for flag, file := range map[string]string{"--policy": "policy.yaml", "--profile": "cluster.yaml"} {
		if _, err := os.Stat(file); err == nil {
			args = append(args, flag, file)
		}
	}
	more, err := os.ReadFile("args")
	if err == nil {
		args = append(args, strings.Fields(string(more))...)
	}
	if !slices.Contains(args, "--crds") {
		args = append(args, "--crds", crds)
	}
	return args
}

func TestBuildReadsWhatItIsTold(t *testing.T) {
	shop, crds := "testdata/build/shop/app.yaml", strings.Join(operators(t), ",")
	for _, test := range []struct {
		name string
		args []string
		code int
	}{
		{"build-help", []string{"build", "--help"}, cli.Done},
		{"build-without-files", []string{"build"}, cli.Usage},
		{"build-unknown-output", []string{"build", shop, "-o", "xml"}, cli.Usage},
		{"build-missing-file", []string{"build", "nowhere.yaml"}, cli.Invalid},
		{"build-directory", []string{"build", "testdata/build/postgresql-minimal"}, cli.Done},
		{"build-nothing", []string{"build", os.DevNull}, cli.Done},
		{"build-policy-is-none", []string{"build", shop, "--policy", shop}, cli.Invalid},
		{"build-policy-without-flag", []string{"build", shop, "testdata/build/policy-defaults/policy.yaml"}, cli.Invalid},
		{"build-missing-profile", []string{"build", shop, "--profile", "nowhere.yaml"}, cli.Invalid},
		{"build-policy-refused", []string{"build", shop, "--policy", "testdata/policy-wrong.yaml"}, cli.Invalid},
		{"build-deletion-order", []string{"build", "testdata/deletion.yaml", "--deletion-order"}, cli.Done},
		{"build-deletion-order-of-files", []string{"build", "testdata/deletion.yaml", "--deletion-order", "--out", "x"}, cli.Usage},
		{"build-show-crds", []string{"build", "testdata/kettle.yaml", "--crds", "testdata/validate/crds", "--show-crds"}, cli.Done},
		{"build-namespace", []string{"build", "testdata/build/postgresql-minimal", "-n", "other"}, cli.Done},
		{"build-namespace-wrong", []string{"build", shop, "-n", "Not A Name"}, cli.Usage},
		{"build-json", []string{"build", "testdata/build/claims-refused/app.yaml", "-o", "json"}, cli.Invalid},
		{"types", []string{"types"}, cli.Done},
		{"schema-help", []string{"schema", "--help"}, cli.Done},
		{"schema-policy", []string{"schema", "EnvironmentPolicy"}, cli.Done},
		{"build-definitions", []string{"build", "testdata/capability", "--profile", "testdata/capability/cluster.yaml", "--strict-capabilities"}, cli.Invalid},
		{"build-definition-conflict", []string{"build", "testdata/capability", "--capability-def", "testdata/capability/other.yaml"}, cli.Invalid},
		{"build-definition-is-none", []string{"build", shop, "--capability-def", shop}, cli.Invalid},
		{"build-definition-missing", []string{"build", shop, "--capability-def", "nowhere.yaml"}, cli.Invalid},
		{"build-definition-without-flag", []string{"build", shop, "testdata/capability/other.yaml"}, cli.Invalid},
		{"schema-capability", []string{"schema", "CapabilityDefinition"}, cli.Done},
		{"diff-help", []string{"diff", "--help"}, cli.Done},
		{"apply-help", []string{"apply", "--help"}, cli.Done},
		{"schema-unknown", []string{"schema", "Aplication"}, cli.Usage}, //nolint:misspell // that is the point
	} {
		t.Run(test.name, func(t *testing.T) {
			if test.args[0] == "build" {
				test.args = append(test.args, "--crds", crds)
			}
			code, stdout, stderr := run(t, test.args...)
			if code != test.code {
				t.Errorf("exit status %d, want %d", code, test.code)
			}
			armaturetest.Golden(t, filepath.Join("testdata", test.name+".txt"), transcript(code, stdout, stderr))
		})
	}
}

func TestBuildWritesIntoADirectoryOrNotAtAll(t *testing.T) {
	out := filepath.Join(t.TempDir(), "out")
	if code, _, _ := run(t, "build", "testdata/build/shop/app.yaml", "testdata/build/zeros-refused/app.yaml", "--out", out); code != cli.Invalid {
		t.Errorf("exit status %d", code)
	}
	if _, err := os.Stat(out); err == nil {
		t.Error("something was written")
	}
	_, stream, _ := run(t, "build", "testdata/build/shop/app.yaml")
	if code, stdout, _ := run(t, "build", "testdata/build/shop/app.yaml", "--out", out); code != cli.Done || stdout != "" {
		t.Errorf("exit status %d, %q", code, stdout)
	}
	if text, err := os.ReadFile(filepath.Join(out, "shop.yaml")); err != nil || string(text) != stream {
		t.Errorf("%v, %s", err, text)
	}
}

func TestTheSchemaOfApplicationsKnowsAllTypes(t *testing.T) {
	code, stdout, _ := run(t, "schema")
	if code != cli.Done || !json.Valid([]byte(stdout)) {
		t.Fatalf("exit status %d, or no JSON", code)
	}
	for _, about := range append(application.Registry().Components(), application.Registry().Traits()...) {
		if !strings.Contains(stdout, `"const": "`+about.Type+`"`) {
			t.Errorf("there is nothing about %s", about.Type)
		}
	}
}

// The page of a component type says what its property may be, and where a value would
// come from.
func TestExplainOfComponentTypes(t *testing.T) {
	dirs := operators(t)
	for _, test := range []struct {
		name, what string
		code       int
	}{
		{"type", "cnpg-cluster", cli.Done},
		{"value", "cnpg-cluster.instances", cli.Done},
		{"default", "cnpg-cluster.storage.size", cli.Done},
		{"item", "cnpg-database.schemas[0].ensure", cli.Done},
		{"curated", "postgresql.pooler", cli.Done},
		{"list", "postgresql.databases", cli.Done},
		{"preset", "postgresql.storageSize", cli.Done},
		{"control", "cnpg-pooler.objectName", cli.Done},
		{"unknown", "cnpg-cluster.storag", cli.Invalid},
	} {
		t.Run(test.name, func(t *testing.T) {
			code, stdout, stderr := run(t, "explain", test.what, "--crds", strings.Join(dirs, ","))
			if code != test.code {
				t.Errorf("exit status %d, want %d", code, test.code)
			}
			stdout = strings.NewReplacer(dirs[0], "crds", dirs[1], "crds").Replace(stdout)
			armaturetest.Golden(t, filepath.Join("testdata", "explain-component-"+test.name+".txt"), transcript(code, stdout, stderr))
		})
	}
}

// server takes objects as a dry run.
type server struct {
	client     dynamic.Interface
	mapper     meta.RESTMapper
	namespaces sync.Map
}

func newServer(t *testing.T) *server {
	t.Helper()
	cluster := armaturetest.Server(t)
	for _, dir := range operators(t) {
		cluster.InstallCRDs(t, os.DirFS(dir))
	}
	client, err := dynamic.NewForConfig(cluster.Config())
	if err != nil {
		t.Fatal(err)
	}
	found, err := discovery.NewDiscoveryClientForConfig(cluster.Config())
	if err != nil {
		t.Fatal(err)
	}
	return &server{client: client, mapper: restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(found))}
}

// create is an object as the server would store it, or what it says against that.
func (s *server) create(t *testing.T, object map[string]any) (map[string]any, error) {
	t.Helper()
	u := &unstructured.Unstructured{Object: object}
	mapping, err := s.mapper.RESTMapping(u.GroupVersionKind().GroupKind(), u.GroupVersionKind().Version)
	if err != nil {
		return nil, err
	}
	var resource dynamic.ResourceInterface = s.client.Resource(mapping.Resource)
	if mapping.Scope.Name() == meta.RESTScopeNameNamespace {
		s.namespace(t, u.GetNamespace())
		resource = s.client.Resource(mapping.Resource).Namespace(u.GetNamespace())
	}
	stored, err := resource.Create(t.Context(), u, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}, FieldValidation: metav1.FieldValidationStrict})
	if err != nil {
		return nil, err
	}
	return stored.Object, nil
}

func (s *server) namespace(t *testing.T, name string) {
	t.Helper()
	if _, there := s.namespaces.LoadOrStore(name, true); there {
		return
	}
	ns := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": name}}}
	_, err := s.client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "namespaces"}).Create(t.Context(), ns, metav1.CreateOptions{})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		t.Fatal(err)
	}
}

func accepted(t *testing.T, outputs map[string]string) {
	t.Helper()
	s := newServer(t)
	objects := 0
	for name, text := range outputs {
		for doc, problems := range documents.Documents(name, strings.NewReader(text)) {
			object, ok := doc.Value.(map[string]any)
			if len(problems) > 0 || !ok {
				t.Fatalf("%s: the output cannot be read: %v", name, problems)
			}
			objects++
			if _, err := s.create(t, object); err != nil {
				t.Errorf("%s: the server refuses it: %v", name, err)
			}
		}
	}
	if objects < len(outputs) {
		t.Errorf("%d objects of %d scenarios", objects, len(outputs))
	}
}
