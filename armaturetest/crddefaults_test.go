package armaturetest_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/armature-go/armature/armaturetest"
)

func TestCheckRoleSchemasNamesEveryProblem(t *testing.T) {
	armaturetest.Golden(t, "testdata/roles/problems.txt", fmt.Sprintln(armaturetest.CheckRoleSchemas(os.DirFS("testdata/roles"))))
}

func TestCheckRoleSchemasRefusesBadInput(t *testing.T) {
	for _, c := range []struct{ name, file, text, want string }{
		{"no YAML file", "notes.txt", "{", "found no CRD"},
		{"no role", "crd/a.yaml", "{kind: CustomResourceDefinition, spec: {versions: [{name: v1}]}}", "found no CRD"},
		{"malformed YAML", "crd/a.yml", "{", "reading crd/a.yml"},
		{"malformed CRD", "crd/a.yaml", "{kind: CustomResourceDefinition, spec: {versions: v1}}", "reading crd/a.yaml"},
	} {
		if err := armaturetest.CheckRoleSchemas(fstest.MapFS{c.file: {Data: []byte(c.text)}}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.name, err, c.want)
		}
	}
}
