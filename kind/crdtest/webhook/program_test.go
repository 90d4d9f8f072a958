package webhook

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/armature-go/armature/internal/released"
)

// buildAdmission builds testdata/admission against a copy of the operator. One type constraint
// outside the webhooks does not compile with k8s.io/api 0.37; the copy widens it, which saves
// compiling a second version of the Kubernetes libraries.
func buildAdmission(t *testing.T, source string) string {
	t.Helper()
	const module, patched = "github.com/cloudnative-pg/cloudnative-pg", "pkg/specs/podspec_diff.go"
	patch := strings.Replace(readFile(t, filepath.Join(source, patched)), "[V comparable]", "[V any]", 1)
	copied := released.CacheSource(t, fmt.Sprintf("cloudnative-pg-%x", sha256.Sum256([]byte(source+patch))), func(dir string) {
		for _, name := range []string{"api", "internal", "pkg"} {
			if err := os.CopyFS(filepath.Join(dir, name), os.DirFS(filepath.Join(source, name))); err != nil {
				t.Fatal(err)
			}
		}
		writeFiles(t, dir, map[string]string{patched: patch, "go.mod": readFile(t, filepath.Join(source, "go.mod"))})
	})
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"test.mod": readFile(t, "../go.mod") + fmt.Sprintf("replace %s => %q\n", module, copied),
		"test.sum": readFile(t, "../go.sum"),
	})
	program := filepath.Join(dir, "admit")
	cmd := exec.CommandContext(t.Context(), "go", "build", "-modfile", filepath.Join(dir, "test.mod"), "-ldflags=-s", "-o", program, module+"/admission")
	cmd.Env = append(os.Environ(), "GOWORK=off")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return program
}

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// webhooks is the running program.
type webhooks struct {
	requests            *json.Encoder
	answers             *json.Decoder
	pgbouncerParameters []string
}

func startWebhooks(t *testing.T, source string) *webhooks {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), buildAdmission(t, source))
	cmd.Env, cmd.Stderr = []string{}, os.Stderr // the operator reads its defaults from the environment
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	w := &webhooks{requests: json.NewEncoder(in), answers: json.NewDecoder(out)}
	if err := w.answers.Decode(&w.pgbouncerParameters); err != nil {
		t.Fatal(err)
	}
	return w
}

func (w *webhooks) create(t *testing.T, kind string, obj object) (refusal string, warnings []string) {
	t.Helper()
	var answer struct {
		Refusal  string   `json:"refusal"`
		Warnings []string `json:"warnings"`
	}
	if err := w.requests.Encode(object{"kind": kind, "object": obj}); err != nil {
		t.Fatal(err)
	}
	if err := w.answers.Decode(&answer); err != nil {
		t.Fatalf("%v: %v", obj, err)
	}
	return answer.Refusal, answer.Warnings
}
