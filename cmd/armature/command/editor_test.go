package command

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestEditorFindsMistakes(t *testing.T) {
	cache, _ := os.UserCacheDir()
	modules := filepath.Join(cache, "armature", "yaml-language-server", "node_modules")
	if _, err := os.Stat(modules); err != nil {
		t.Skipf("run npm install --prefix %s yaml-language-server", filepath.Dir(modules))
	}
	script, _ := filepath.Abs("testdata/editor/check.js")
	for _, line := range enterArchive(t, "testdata/editor/documents.txtar") {
		file, command, _ := strings.Cut(line, " ")
		_, jsonSchema, _ := run(t, strings.Fields(command)...)
		if err := os.WriteFile("schema.json", []byte(jsonSchema), 0o644); err != nil {
			t.Fatal(err)
		}
		shown, err := exec.CommandContext(t.Context(), "node", script, modules, "schema.json", file).CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, shown)
		}
		document, _ := os.ReadFile(file)
		for i, text := range strings.Split(string(document), "\n") {
			if place := fmt.Sprintf("%s:%d:", file, i+1); strings.Contains(string(shown), place) != strings.HasSuffix(text, "# wrong") {
				t.Errorf("%s %s\nthe editor shows:\n%s", place, text, shown)
			}
		}
	}
}
