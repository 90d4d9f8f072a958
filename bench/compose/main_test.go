package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The program builds a few documents with the command line of this checkout, and tells of it.
func TestFiguresAreWritten(t *testing.T) {
	program := filepath.Join(t.TempDir(), "armature")
	build := exec.CommandContext(t.Context(), "go", "build", "-C", "../../cmd/armature", "-ldflags=-s", "-o", program, ".")
	build.Env = append(os.Environ(), "GOWORK=off")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	o := options{armature: program, out: filepath.Join(t.TempDir(), "out", "compose.json"), applications: 3, rounds: 2}
	var out strings.Builder
	if err := run(t.Context(), o, &out); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(o.out)
	if err != nil {
		t.Fatal(err)
	}
	var r report
	if err := json.Unmarshal(text, &r); err != nil || len(r.Contenders) != 3 {
		t.Fatalf("%v: %s", err, text)
	}
	if f := r.Contenders[0]; f.Objects != 12 || f.Checked != 12 || f.Wall <= 0 || f.Most < f.Wall || f.Memory < megabyte || !strings.Contains(out.String(), f.Name) {
		t.Errorf("%+v", f)
	}
	o.armature = "true" // builds nothing
	if err := run(t.Context(), o, &out); err == nil {
		t.Error("a program that builds nothing, and no error")
	}
}
