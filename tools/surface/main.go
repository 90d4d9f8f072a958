// Command surface holds the exported Go names of the library against those of the last release.
//
//	surface -released ../shared/released
//
// The file names the commit that counts as released. Without it, or without that commit, nothing is compared. What no longer
// compiles for somebody who imports the library is printed, and the exit status is 1.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

const library = "github.com/armature-go/armature"

// accepted are changes that users have to follow, each with the reason. The changelog tells them.
var accepted = map[string]string{}

func main() {
	released := flag.String("released", "../shared/released", "the `file` that names the released commit")
	root := flag.String("root", ".", "the `directory` of the repository")
	flag.Parse()
	commit, err := os.ReadFile(*released)
	if errors.Is(err, fs.ErrNotExist) {
		fmt.Printf("%s does not exist, so nothing is compared\n", *released)
		return
	}
	revision := strings.TrimSpace(string(commit))
	if err == nil && exec.Command("git", "-C", *root, "cat-file", "-e", revision+"^{commit}").Run() != nil {
		fmt.Printf("this clone does not have the released commit %s, so nothing is compared; git fetch --unshallow gets it\n", revision)
		return
	}
	var broken []string
	if err == nil {
		broken, err = compare(*root, revision, os.Stderr)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "surface:", err)
		os.Exit(1)
	}
	for _, change := range broken {
		fmt.Println(change)
	}
	if len(broken) > 0 {
		fmt.Printf("%d changes break programs that were written for the release; keep the old names, and mark them as deprecated\n", len(broken))
		os.Exit(1)
	}
}

// compare returns what was exported at a commit and cannot be used any more as it was.
func compare(root, commit string, log io.Writer) ([]string, error) {
	old, err := checkout(root, commit, log)
	if err != nil {
		return nil, fmt.Errorf("reading commit %s: %w", commit, err)
	}
	defer os.RemoveAll(old) //nolint:errcheck // what is left over is only unused
	before, err := load(old)
	if err != nil {
		return nil, err
	}
	after, err := load(root)
	if err != nil {
		return nil, err
	}
	var broken []string
	used := map[string]bool{}
	aliases := aliasesIn(after)
	for _, change := range apidiff.ModuleChanges(before, after).Changes {
		if change.Compatible || aliases.explain(change.Message) {
			continue
		}
		if accepted[change.Message] != "" {
			used[change.Message] = true
			continue
		}
		broken = append(broken, change.Message)
	}
	for message := range accepted {
		if !used[message] {
			broken = append(broken, "no longer so, take it out of the accepted changes: "+message)
		}
	}
	slices.Sort(broken)
	return broken, nil
}

// checkoutScript puts commit $1 of checkout $0 into directory $2. Its modules get today's versions of all
// libraries but those of Kubernetes, so that Go finds them compiled.
const checkoutScript = `mkdir -p "$2.part"; git -C "$0" archive -o "$2.tar" "$1"; tar -x -f "$2.tar" -C "$2.part"; rm "$2.tar"
for m in $3; do
	[ -f "$2.part/$m/go.sum" ] || continue
	awk '/^\t[^ ]+ v/ && $1 !~ /k8s\.io/ { print "require", $1, $2 }' "$0/go.mod" >>"$2.part/$m/go.mod"
	cat "$0/go.sum" >>"$2.part/$m/go.sum"
	GOWORK=off go list -C "$2.part/$m" -mod=mod -deps ./... >/dev/null
done
mv "$2.part" "$2"`

// modules have been one library.
var modules = []string{".", "api", "kinds", "operators"}

// checkout puts the files of a commit into bin, always at the same place, so that Go finds compiled what
// it has compiled before.
func checkout(root, commit string, log io.Writer) (string, error) {
	root, err := filepath.Abs(root)
	if err != nil {
		return "", err
	}
	dir := filepath.Join(root, "bin", "_released", commit) // go list ./... skips it, also while it is unpacked
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	cmd := exec.Command("sh", "-ec", checkoutScript, root, commit, dir, strings.Join(modules, " "))
	cmd.Stderr = log
	return dir, cmd.Run()
}

// load reads the packages that others can import, of all modules.
func load(root string) (*apidiff.Module, error) {
	m := &apidiff.Module{Path: library}
	for _, dir := range modules {
		if _, err := os.Stat(filepath.Join(root, dir, "go.mod")); err != nil {
			continue // it is part of the one above
		}
		found, err := packages.Load(&packages.Config{
			Mode: packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedTypes | packages.NeedSyntax | packages.NeedTypesInfo | packages.NeedExportFile,
			Dir:  filepath.Join(root, dir), Env: append(os.Environ(), "GOWORK=off"),
		}, "./...")
		if err != nil {
			return nil, err
		}
		for _, p := range found {
			if len(p.Errors) > 0 {
				return nil, fmt.Errorf("loading %s: %w", p.PkgPath, p.Errors[0])
			}
			if importable(p) {
				m.Packages = append(m.Packages, p.Types)
			}
		}
	}
	return m, nil
}

func importable(p *packages.Package) bool {
	steps := strings.Split(p.PkgPath, "/")
	return p.Name != "main" && !slices.Contains(steps, "internal") && !slices.Contains(steps, "testdata") && !strings.HasPrefix(p.PkgPath, library+"/cmd/")
}
