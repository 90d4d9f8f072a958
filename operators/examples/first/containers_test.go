package main

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The test types the commands of README.md, and expects what it shows.
func TestThePageAnswers(t *testing.T) {
	plane, planeErr := filepath.Abs(cmp.Or(os.Getenv("ARMATURE_PLANE"), "../../../bin/plane"))
	if err := exec.Command("unshare", "--map-root-user", "--mount", "which", plane, "crun", "curl", "/usr/bin/python3").Run(); err != nil {
		t.Skipf("needs bin/plane, the right to make namespaces, and the Debian packages crun, curl and python3: %v", err)
	}
	dir := t.TempDir()
	self, selfErr := os.Executable()
	guide, err := os.ReadFile("README.md")
	if err := errors.Join(planeErr, selfErr, err, os.CopyFS(dir, os.DirFS(".")), os.Symlink(self, dir+"/website-operator"), os.Symlink(plane, dir+"/plane")); err != nil {
		t.Fatal(err)
	}
	_, step, _ := strings.Cut(string(guide), "```console\n")
	step, _, _ = strings.Cut(step, "\n```")
	script, want := []string{"trap 'kill $(jobs -p) || true; plane down || true' EXIT"}, ""
	for line := range strings.SplitSeq(step, "\n") {
		if command, typed := strings.CutPrefix(line, "$ "); typed {
			script = append(script, command)
		} else {
			want = line
		}
	}
	shell := exec.Command("bash", "-exc", strings.Join(script, "\n"))
	shell.Dir, shell.Env = dir, append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"), "PLANE_DIR="+dir+"/data", "IS_THE_OPERATOR=yes", "no_proxy=*")
	if out, err := shell.CombinedOutput(); err != nil || want == "" || !strings.Contains(string(out), want) {
		log, _ := os.ReadFile(dir + "/operator.log")
		t.Fatalf("want %q, got %v after\n%s\n%s", want, err, out, log)
	}
}
