package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestCopyTree(t *testing.T) {
	from, to := t.TempDir(), t.TempDir()
	for name, content := range map[string]string{"go.mod": "a", "deep/run.sh": "b", "bin/plane": "c", ".git/HEAD": "d", "deep/bin/e.go": "e"} {
		path := filepath.Join(from, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := copyTree(from, to); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"go.mod": "a", "deep/run.sh": "b", "bin/plane": "", ".git/HEAD": "", "deep/bin/e.go": "e"} {
		got, err := os.ReadFile(filepath.Join(to, name))
		if string(got) != want || (err == nil) != (want != "") {
			t.Errorf("%s holds %q, %v; want %q", name, got, err, want)
		}
	}
	if info, err := os.Stat(filepath.Join(to, "deep/run.sh")); err != nil || info.Mode().Perm() != 0o755 {
		t.Errorf("the mode is lost: %v %v", info, err)
	}
}

const wanted = `module example.com/a

go 1.26.0

require (
	k8s.io/apimachinery v0.36.6
	k8s.io/kube-openapi v0.0.0-20260721132016-d427ff9ee9ad
	sigs.k8s.io/yaml v1.6.0
)

require k8s.io/utils v0.0.0-20260626114624-be93311217bd // indirect
`

// What a row has no say in stays, and what belongs to it is forgotten, to be found anew.
func TestSwapWithoutImports(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "go.mod")
	if err := os.WriteFile(file, []byte(wanted), 0o644); err != nil {
		t.Fatal(err)
	}
	trial := trial{log: os.Stderr}
	before, err := trial.requires(t.Context(), dir)
	if err != nil || len(before) != 4 || !before[3].Indirect {
		t.Fatalf("it requires %v, %v", before, err)
	}
	if err := trial.swap(t.Context(), dir, rows[2]); err != nil { // tidying leaves nothing where nothing is imported
		t.Fatal(err)
	}
	if after, err := trial.requires(t.Context(), dir); err != nil || len(after) != 0 {
		t.Errorf("it requires %v, %v", after, err)
	}
}

// A new import or requirement can rule out an older row. That shows without compiling anything.
func TestOlderRowsResolve(t *testing.T) {
	for _, r := range rows[1:] {
		if err := (trial{tree: "../..", log: t.Output()}).copyModuleForRow(t.Context(), t.TempDir(), r); err != nil {
			t.Errorf("%s: %v", r.name, err)
		}
	}
}

func TestVersionsOfARow(t *testing.T) {
	for module, want := range map[string]string{
		"sigs.k8s.io/controller-runtime": "v0.24.1", "k8s.io/client-go": "v0.36.6", "k8s.io/component-base": "v0.36.6",
		"k8s.io/klog/v2": "", "k8s.io/utils": "", "sigs.k8s.io/yaml": "", "github.com/google/cel-go": "",
	} {
		if got := rows[1].version(module); got != want {
			t.Errorf("%s is to be %q, want %q", module, got, want)
		}
	}
}

func TestTheCommandLine(t *testing.T) {
	for _, args := range [][]string{{"-row", "0.22/0.34"}, {"now"}, {"-rows"}} {
		var out strings.Builder
		if code := run(t.Context(), args, &out, &out); code != 2 {
			t.Errorf("%v: exit status %d:\n%s", args, code, out.String())
		}
	}
	if _, err := choose("0.22/0.34"); err == nil || err.Error() != `there is no row "0.22/0.34"; there are 0.25/0.37, 0.24/0.36, 0.23/0.35` {
		t.Errorf("a row that is none: %v", err)
	}
}

func TestCounts(t *testing.T) {
	for said, want := range map[string]string{
		"$ go test\nok    a  1 passed, 0 failed, 0 skipped  0.1s\n21 passed, 1 failed, 0 skipped\n": "21 passed, 1 failed, 0 skipped",
		"$ go test\nok    a  1 passed, 0 failed, 0 skipped  0.1s\n":                                 failed,
		"": failed,
	} {
		if got := counts(said); got != want {
			t.Errorf("of %q it reads %q, want %q", said, got, want)
		}
	}
}

func TestReport(t *testing.T) {
	var out strings.Builder
	fine := report(&out, []result{
		{row: rows[0], build: well, vet: well, tests: "3 passed, 0 failed", took: 61 * time.Second},
		{row: rows[1], build: failed, vet: none, tests: none, took: time.Second, dir: "/tmp/x", err: errors.New("go build ./... in .: exit status 1")},
	})
	want := `ROW        CONTROLLER-RUNTIME  K8S.IO   BUILD   VET  TESTS               TOOK
0.25/0.37  v0.25.2             v0.37.2  ok      ok   3 passed, 0 failed  1m1s
0.24/0.36  v0.24.1             v0.36.6  failed  -    -                   1s
0.24/0.36: go build ./... in .: exit status 1; see /tmp/x
`
	if fine || out.String() != want {
		t.Errorf("all is fine: %t\n%s", fine, out.String())
	}
}

// The document names what is run, and the first row is what everything else is built with.
func TestTheDocumentHasTheRows(t *testing.T) {
	text, err := os.ReadFile("../../docs/compatibility.md")
	if err != nil {
		t.Fatal(err)
	}
	mod, err := os.ReadFile("../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range rows {
		if !strings.Contains(string(text), "| "+strings.TrimPrefix(r.runtime, "v")+" | "+strings.TrimPrefix(r.k8s, "v")+" |") {
			t.Errorf("docs/compatibility.md has no line of controller-runtime %s and k8s.io %s", r.runtime, r.k8s)
		}
	}
	for _, want := range []string{"sigs.k8s.io/controller-runtime " + rows[0].runtime, "k8s.io/client-go " + rows[0].k8s} {
		if !strings.Contains(string(mod), want+"\n") {
			t.Errorf("go.mod does not require %s", want)
		}
	}
}
