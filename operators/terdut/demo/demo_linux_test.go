package demo_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestDemo(t *testing.T) {
	has := func(program string) bool {
		_, err := exec.LookPath(program)
		return err == nil
	}
	postgres, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if os.Getenv("ARMATURE_PLANE") == "" || os.Geteuid() != 0 || !has("crun") && !has("runc") || !has("helm") || !has("curl") || postgres == nil {
		t.Skip("needs ARMATURE_PLANE, root, crun or runc, helm, curl and the Debian package postgresql")
	}
	if out, err := exec.Command("./run.sh").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
