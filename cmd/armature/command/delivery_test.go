package command

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/armature-go/armature/armaturetest"
)

// engineDefinitions returns a directory with the definitions of Flux and Argo CD that builds use.
func engineDefinitions(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for module, pattern := range map[string]string{
		"github.com/fluxcd/kustomize-controller@v1.9.0": "config/crd/bases/*",
		"github.com/fluxcd/source-controller@v1.9.0":    "config/crd/bases/*repositories.yaml",
		"github.com/fluxcd/helm-controller@v1.6.0":      "config/crd/bases/*",
		"github.com/argoproj/argo-cd/v3@v3.5.3":         "manifests/crds/application-crd.yaml",
	} {
		files, _ := filepath.Glob(filepath.Join(armaturetest.Module(t, module), pattern))
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err == nil {
				err = os.WriteFile(filepath.Join(dir, filepath.Base(file)), text, 0o644)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	return dir
}

// Each archive in testdata/delivery has files, and command lines in its comment. Besides those of
// armature, list prints the names of a directory's files, and show their content, too.
func TestDelivery(t *testing.T) {
	engines := engineDefinitions(t)
	crds := engines + "," + filepath.Join(operators(t)[0], "postgresql.cnpg.io_clusters.yaml")
	pattern, _ := filepath.Abs("testdata/delivery/*.txtar")
	archives, _ := filepath.Glob(pattern)
	outputs := map[string]string{}
	for _, file := range archives {
		t.Run(filepath.Base(file), func(t *testing.T) {
			var got strings.Builder
			for _, line := range enterArchive(t, file) {
				fmt.Fprintf(&got, "$ %s\n", line)
				args := strings.Fields(line)
				if args[0] != "show" && args[0] != "list" {
					code, stdout, stderr := run(t, append(args, "--crds", crds)...)
					fmt.Fprintf(&got, "%s%s[exit status %d]\n\n", stderr, stdout, code)
					if strings.HasPrefix(stdout, "apiVersion:") {
						outputs[t.Name()+" "+line] = stdout
					}
					continue
				}
				filepath.WalkDir(args[1], func(name string, _ fs.DirEntry, _ error) error {
					if text, _ := os.ReadFile(name); args[0] == "list" {
						fmt.Fprintln(&got, name)
					} else if filepath.Ext(name) == ".yaml" {
						fmt.Fprintf(&got, "-- %s --\n%s", name, text)
						if filepath.Base(name) != "kustomization.yaml" {
							outputs[t.Name()+" "+name] = string(text)
						}
					}
					return nil
				})
			}
			armaturetest.Golden(t, strings.TrimSuffix(file, "ar"), got.String())
		})
	}
	t.Run("a server accepts all output", func(t *testing.T) {
		if len(outputs) == 0 {
			t.Fatal("there is no output")
		}
		armaturetest.Server(t).InstallCRDs(t, os.DirFS(engines))
		accepted(t, outputs)
	})
}

// enterArchive unpacks an archive into a new working directory, and returns its command lines.
func enterArchive(t *testing.T, file string) []string {
	t.Helper()
	archive, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	files, err := txtar.FS(archive)
	if err == nil {
		err = os.CopyFS(".", files)
	}
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(archive.Comment)), "\n$ ")[1:]
}
