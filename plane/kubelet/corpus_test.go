package kubelet

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"
)

// readElsewhere are the fields, with all that is in them, that this package need not read.
const readElsewhere = "" +
	// The control plane acts on these.
	"affinity nodeSelector tolerations topologySpreadConstraints schedulerName schedulingGates schedulingGroup priority " +
	"priorityClassName preemptionPolicy serviceAccount automountServiceAccountToken volumeClaimTemplate requests " +
	// We pass these to functions of the kubelet.
	"httpGet ports fieldRef resourceFieldRef subPathExpr restartPolicy restartPolicyRules readinessGates allowPrivilegeEscalation " +
	// These pass only with the value that asks for nothing.
	"os hostUsers shareProcessNamespace privileged procMount mountPropagation recursiveReadOnly " +
	// The status refuses these when they come to matter.
	"ephemeralContainers resizePolicy"

// Each field of a pod is refused by name, or our code reads a field of that name. The corpus includes
// the pod of k8s.io/api that has every field, so a new manifest brings nothing new.
func TestFieldsOfRealPodSpecs(t *testing.T) {
	specs := map[string]*corev1.PodSpec{}
	for _, dir := range []string{
		"../../operators", "../../kind/testdata/sweep", "../acceptance/testdata",
		moduleDir(t, "..", "k8s.io/kubernetes") + "/test/e2e/testing-manifests",
		moduleDir(t, "..", "k8s.io/api") + "/testdata/HEAD",
		moduleDir(t, "../../kind/crdtest", "github.com/cloudnative-pg/cloudnative-pg"),
	} {
		if err := readPodSpecs(os.DirFS(dir), specs); err != nil {
			t.Fatal(err)
		}
	}
	if t.Logf("%d different pod specs", len(specs)); len(specs) < 50 {
		t.Error("want at least 50")
	}
	read := map[string]bool{}
	for _, selector := range regexp.MustCompile(`\.[A-Z]\w*`).FindAllString(readSource(t, "."), -1) {
		read[strings.ToLower(selector[1:])] = true
	}
	for _, spec := range specs {
		refused := unsupportedFields(spec)
		tree, err := runtime.DefaultUnstructuredConverter.ToUnstructured(spec)
		if err != nil {
			t.Fatal(err)
		}
		walk("spec", tree, func(path string, _ any) bool {
			name, _, _ := strings.Cut(path[strings.LastIndex(path, ".")+1:], "[")
			if slices.Contains(refused, path) || slices.Contains(strings.Fields(readElsewhere), name) {
				return false
			}
			if !read[strings.ToLower(name)] {
				t.Errorf("plane ignores %s; act on it, or refuse it in supported.go", path)
			}
			return true
		})
	}
}

// readSource returns the Go files in and under a directory as one text, without tests.
func readSource(t *testing.T, dir string) string {
	t.Helper()
	var text strings.Builder
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		data, err := os.ReadFile(path)
		text.Write(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// moduleDir returns where the module cache has a dependency of the module in dir.
func moduleDir(t *testing.T, dir, module string) string {
	t.Helper()
	var found struct {
		Dir string `json:"Dir"`
	}
	out, err := exec.Command("go", "-C", dir, "mod", "download", "-json", module).Output()
	if err != nil || json.Unmarshal(out, &found) != nil {
		t.Fatalf("downloading %s: %v\n%s", module, err, out)
	}
	return found.Dir
}

// readPodSpecs adds the pod specs of all YAML files, by their text. It passes over files that are templates.
func readPodSpecs(dir fs.FS, specs map[string]*corev1.PodSpec) error {
	return fs.WalkDir(dir, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".yaml" {
			return err
		}
		if filepath.Dir(name) == "releases" {
			return fs.SkipDir // one Deployment in dozens of versions
		}
		data, err := fs.ReadFile(dir, name)
		decoder := yaml.NewYAMLToJSONDecoder(bytes.NewReader(data))
		for document := any(nil); decoder.Decode(&document) == nil; document = nil {
			walk("", document, func(_ string, value any) bool {
				fields, _ := value.(map[string]any)
				spec := &corev1.PodSpec{}
				if fields["containers"] != nil && runtime.DefaultUnstructuredConverter.FromUnstructured(fields, spec) == nil {
					specs[spec.String()] = spec
				}
				return true
			})
		}
		return err
	})
}

// walk visits a value and, if visit returns true, the values in it.
func walk(path string, value any, visit func(path string, value any) bool) {
	if !visit(path, value) {
		return
	}
	switch value := value.(type) {
	case []any:
		for i, item := range value {
			walk(fmt.Sprintf("%s[%d]", path, i), item, visit)
		}
	case map[string]any:
		for name, field := range value {
			walk(path+"."+name, field, visit)
		}
	}
}
