package main

import (
	"cmp"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/armature-go/armature/bench/measure"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == childArgument {
		main()
		return
	}
	os.Exit(m.Run())
}

func TestSmallestRun(t *testing.T) {
	plane := cmp.Or(os.Getenv("ARMATURE_PLANE"), "../../bin/plane")
	if _, err := os.Stat(plane); err != nil {
		t.Skip("needs the plane: run make plane, or name it with ARMATURE_PLANE")
	}
	out, doc := filepath.Join(t.TempDir(), "cluster.json"), filepath.Join(t.TempDir(), "performance.md")
	if err := os.WriteFile(doc, readFile(t, "../../docs/performance.md"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := run(t.Context(), []string{"-plane", plane, "-out", out, "-doc", doc, "-clusters=1", "-rounds=2", "-calm=2s"}, t.Output(), t.Output()); err != nil {
		t.Fatal(err)
	}
	var r report
	if err := json.Unmarshal(readFile(t, out), &r); err != nil || len(r.Phases) != 8 || len(r.Folds) != 4 {
		t.Fatalf("got %+v and %v, want four phases and two folds of each operator", r, err)
	}
	t.Attr("apiserver", r.Machine.Kubernetes)
	for _, w := range r.Phases {
		if w.Passes == 0 || w.Phase == phaseCreate && w.Requests.Writes < 25 {
			t.Errorf("got %+v, want passes, and the creation of 25 objects", w)
		}
	}
	if !strings.Contains(string(readFile(t, doc)), "-clusters 1 -rounds 2") {
		t.Error("the document does not have the results")
	}
}

func TestRequestAtRestFailsTheRun(t *testing.T) {
	r := report{Phases: []row{{Operator: armature, Phase: phaseRest, Requests: measure.Requests{Reads: 1}}}}
	if r.checkRequests() == nil {
		t.Error("got no error")
	}
}

func TestBadCommandLine(t *testing.T) {
	for _, arg := range []string{"-clusters=0", "-rounds=0", "trino"} {
		if err := run(t.Context(), []string{arg}, io.Discard, io.Discard); err == nil || !strings.Contains(err.Error(), "at least 1") {
			t.Errorf("%s: got %v", arg, err)
		}
	}
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return text
}
