package gitops_test

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/gitops"
	"github.com/armature-go/armature/compose/raw"
)

var registry = compose.MustRegister(raw.Extension(), raw.SourceExtension(), gitops.Extension())

func read(name, components string) []*compose.Application {
	var documents compose.Documents
	registry.Read(&documents, name, strings.NewReader("apiVersion: armature.dev/v1alpha1\nkind: Application\nmetadata: {name: "+name+"}\nspec:\n  components:"+components))
	return documents.Applications
}

func Example() {
	results, _ := registry.Build(context.Background(), read("shop", `
  - {name: settings, type: passthrough, properties: {object: {apiVersion: v1, kind: ConfigMap}}}`), compose.Options{})
	files, _ := gitops.Files(results, nil)
	fmt.Println(strings.Join(slices.Sorted(maps.Keys(files)), "\n"))
	// Output:
	// _fluxcd/kustomization-shop.yaml
	// kustomization.yaml
	// shop/default-configmap-settings.yaml
	// shop/kustomization.yaml
}

func TestEachObjectGetsItsOwnFile(t *testing.T) {
	var components strings.Builder
	names := []string{"a:b", "a b", "A:B", `a\b`, strings.Repeat("a", 253), strings.Repeat("a", 252)}
	for i, name := range names {
		fmt.Fprintf(&components, "\n  - {name: c%d, type: passthrough, properties: {object: {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: %q}}}}", i, name)
	}
	results, _ := registry.Build(t.Context(), read("shop", components.String()), compose.Options{})
	files, _ := gitops.Files(results, nil)
	if len(files) != len(names)+3 {
		t.Errorf("%d files", len(files))
	}
	for name := range files {
		if len(name) > 240 || strings.ContainsAny(name, `:\ AB`) {
			t.Errorf("some file system cannot hold %s", name)
		}
	}
}

// All 720 orders of six documents give the same files, with 1 and with 16 workers.
func TestFilesDoNotDependOnOrder(t *testing.T) {
	var apps []*compose.Application
	for name := range strings.FieldsSeq("a b c d e f") {
		apps = append(apps, read(name, fmt.Sprintf(`
  - {name: %s1, type: oci, properties: &p {source: {url: "oci://example.org/a"}, version: v1}}
  - {name: %[1]s2, type: oci, properties: *p, annotations: {armature.dev/tier: infra}}`, name))...)
	}
	var first map[string][]byte
	for n := range 2 * 720 {
		order, code := slices.Clone(apps), n/2
		for i := len(order); i > 0; code, i = code/i, i-1 {
			order[i-1], order[code%i] = order[code%i], order[i-1]
		}
		results, problems := registry.Build(t.Context(), order, compose.Options{Workers: 1 + 15*(n%2)})
		files, more := gitops.Files(results, nil)
		if first == nil {
			first = files
		}
		if err := append(problems, more...).Err(); err != nil || !maps.EqualFunc(first, files, bytes.Equal) {
			t.Fatalf("run %d differs: %v", n, err)
		}
	}
}
