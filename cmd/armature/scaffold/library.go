package scaffold

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

const libraryPath = "github.com/armature-go/armature"

// library says where a new module gets Armature.
type library struct {
	Version string
	Dir     string // of a checkout that replaces the version; empty for none
}

// findLibrary returns the Armature that built this program. A build in a checkout records a version
// too, but its commit may never have been pushed, so the checkout comes first.
func findLibrary(stamp string, built debug.Module, checkout string) (library, error) {
	isExact := func(version string) bool { return version != "" && semver.Canonical(version) == version }
	switch {
	case isExact(stamp):
		return library{Version: stamp}, nil
	case isExact(built.Version) && built.Replace == nil && (built.Sum != "" || checkout == ""):
		return library{Version: built.Version}, nil
	case checkout != "":
		return library{Version: "v0.0.0", Dir: checkout}, nil
	}
	return library{}, errors.New("this armature has no version and cannot find the checkout that built it; run go install " + libraryPath + "/cmd/armature@latest")
}

func (l library) describe() string {
	if l.Dir == "" {
		return "It requires Armature " + l.Version + "."
	}
	return "This armature has no published version, so go.mod replaces Armature with\n" + l.Dir + ". Docker and CI need a published one; see README.md."
}

var executable = os.Executable // tests replace it

// findCheckout returns the checkout with the source of this program or, after a build with
// -trimpath, with the program itself; empty if there is none.
func findCheckout() string {
	_, source, _, _ := runtime.Caller(0)
	program, _ := executable() // empty if unknown
	for _, dir := range []string{source, program} {
		for ; filepath.IsAbs(dir) && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			if readModulePath(dir) == libraryPath {
				return dir
			}
		}
	}
	return ""
}

// readModulePath returns the path of the module in a directory; empty if there is none.
func readModulePath(dir string) string {
	text, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
	return modfile.ModulePath(text)
}
