// Package released gives tests the sources of the last release, to hold today's programs against.
package released

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Build builds programs of the release into a new directory: each package is named by the directory of
// its former module and its path there, as in operators and ./cmd/webapp-operator. It returns the directory,
// and false, with the reason in the log, where there is no release to compare with.
func Build(tb testing.TB, root string, packages map[string]string) (programs string, ok bool) {
	tb.Helper()
	text, err := os.ReadFile(filepath.Join(root, "..", "shared", "released"))
	if errors.Is(err, fs.ErrNotExist) {
		tb.Log("../shared/released does not exist, so nothing is compared")
		return "", false
	}
	if err != nil {
		tb.Fatal(err)
	}
	commit := strings.TrimSpace(string(text))
	if exec.Command("git", "-C", root, "cat-file", "-e", commit+"^{commit}").Run() != nil {
		tb.Logf("this clone does not have the released commit %s, so nothing is compared; git fetch --unshallow gets it", commit)
		return "", false
	}
	source, programs := CacheSource(tb, commit, func(dir string) {
		run(tb, `git -C "$0" archive "$1" | tar -x -C "$2"`, root, commit, dir)
	}), tb.TempDir()
	for module, program := range packages {
		run(tb, buildScript, filepath.Join(source, module), programs, program, root, tb.TempDir())
	}
	return programs, true
}

// buildScript builds package $2 of the module in $0 into $1, with its go.mod in $4. It takes the libraries of
// Kubernetes in the release's versions, and all others in those of checkout $3: then Go has most compiled.
const buildScript = `set -e
awk '/^\t[^ ]+ v/ && $1 !~ /k8s\.io/ { print "require", $1, $2 }' "$3/go.mod" | cat "$0/go.mod" - >"$4/go.mod"
cat "$0/go.sum" "$3/go.sum" >"$4/go.sum"
GOWORK=off go build -C "$0" -modfile "$4/go.mod" -mod=mod -buildvcs=false -ldflags="-s -w" -o "$1/" "$2"`

// CacheSource returns a directory in the user's cache, which write fills unless an earlier test has.
// The name must change with the content. Go's build cache goes by path, so it would compile sources
// in a temporary directory each time.
func CacheSource(tb testing.TB, name string, write func(dir string)) string {
	tb.Helper()
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = tb.TempDir()
	}
	dir := filepath.Join(cache, "armature-test", name)
	if _, err := os.Stat(dir); err == nil {
		return dir
	}
	partial := dir + "." + rand.Text()
	if err := os.MkdirAll(partial, 0o755); err != nil {
		tb.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(partial) }() // nothing reads what is left
	write(partial)
	if err := os.Rename(partial, dir); err != nil && !errors.Is(err, fs.ErrExist) { // another test may be faster
		tb.Fatal(err)
	}
	return dir
}

func run(tb testing.TB, script string, args ...string) {
	tb.Helper()
	if out, err := exec.Command("sh", append([]string{"-c", script}, args...)...).CombinedOutput(); err != nil {
		tb.Fatalf("%s: %v\n%s", script, err, out)
	}
}
