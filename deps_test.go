package armature_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/Masterminds/semver/v3"
	"github.com/google/go-cmp/cmp"
)

// Every direct requirement has its reason in docs/decisions/dependencies.md,
// under the heading of its module, and no line there has lost its requirement.
func TestDependenciesHaveReasons(t *testing.T) {
	text, err := os.ReadFile(filepath.Join("docs", "decisions", "dependencies.md"))
	if err != nil {
		t.Fatal(err)
	}
	reasons := reasonsIn(string(text))
	for dir := range readRepository(t).modules {
		file := filepath.ToSlash(filepath.Join(dir, "go.mod"))
		mod, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(requiredBy(string(mod)), reasons[file]); diff != "" {
			t.Errorf("%s requires (-) what docs/decisions/dependencies.md gives reasons for (+):\n%s", file, diff)
		}
		delete(reasons, file)
	}
	for file := range reasons {
		t.Errorf("docs/decisions/dependencies.md gives reasons for %s, which does not exist", file)
	}
}

var (
	heading     = regexp.MustCompile("^## .*\\(`(.+)`\\)")
	reason      = regexp.MustCompile("^\\| `([^`]+)` \\| .+ \\|")
	requirement = regexp.MustCompile(`^(?:require )?\t?(\S+\.\S+/\S+) v\S+$`)
	tool        = regexp.MustCompile(`^(?:tool )?\t?(\S+)/cmd/\S+$`)
)

// reasonsIn returns the modules that the document gives reasons for, by go.mod.
func reasonsIn(document string) map[string][]string {
	reasons := map[string][]string{}
	file := ""
	for line := range strings.Lines(document) {
		if found := heading.FindStringSubmatch(line); found != nil {
			file = found[1]
		} else if found := reason.FindStringSubmatch(line); found != nil {
			reasons[file] = append(reasons[file], found[1])
		}
	}
	return reasons
}

// requiredBy returns what a go.mod requires directly, and the modules of its
// tools, without modules of our own.
func requiredBy(mod string) []string {
	mod, _, _ = strings.Cut(mod, "\nexclude") // that block comes last
	var required []string
	for line := range strings.Lines(mod) {
		line = strings.TrimRight(line, "\n")
		for _, pattern := range []*regexp.Regexp{requirement, tool} {
			if found := pattern.FindStringSubmatch(line); found != nil && !strings.HasPrefix(found[1], "github.com/armature-go/") {
				required = append(required, found[1])
			}
		}
	}
	slices.Sort(required)
	return slices.Compact(required)
}

func TestDependenciesHaveReasonsCanFail(t *testing.T) {
	const mod = `module github.com/armature-go/armature/x

require k8s.io/api v0.37.2

require (
	example.org/b v1.0.0
	example.org/c v1.0.0 // indirect
	github.com/armature-go/armature v0.0.0
)

tool (
	example.org/a/v2/cmd/lint
	example.org/a/v2/cmd/format
)

replace github.com/armature-go/armature => ../
`
	want := []string{"example.org/a/v2", "example.org/b", "k8s.io/api"}
	if diff := cmp.Diff(want, requiredBy(mod)); diff != "" {
		t.Error(diff)
	}
	const document = "# Title\n\n## X (`x/go.mod`)\n\n| module | why |\n|---|---|\n| `example.org/b` | for b |\n| `example.org/d` | |\n| `example.org/e` | for e |\n"
	if diff := cmp.Diff(map[string][]string{"x/go.mod": {"example.org/b", "example.org/e"}}, reasonsIn(document)); diff != "" {
		t.Error(diff)
	}
}

// advisories name the first release of a module without a known weakness.
var advisories = []struct{ module, least, reason string }{
	{"golang.org/x/net", "v0.61.0", "a client can exhaust or crash a server over HTTP/2: GO-2026-6603, GO-2026-6617"},
	{"google.golang.org/grpc", "v1.83.2", "a request without a host can crash a server: GO-2026-6443"},
}

// No module requires less than the advisories ask for, directly or not.
func TestDependenciesAreFreeOfAdvisories(t *testing.T) {
	for dir := range readRepository(t).modules {
		file := filepath.ToSlash(filepath.Join(dir, "go.mod"))
		mod, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, problem := range advisedAgainst(string(mod)) {
			t.Errorf("%s requires %s", file, problem)
		}
	}
}

var version = regexp.MustCompile(`(?m)^(?:require )?\t?(\S+) (v\S+)(?: // indirect)?$`)

// advisedAgainst returns what a go.mod requires in a version that is too old.
func advisedAgainst(mod string) []string {
	var problems []string
	for _, found := range version.FindAllStringSubmatch(mod, -1) {
		for _, a := range advisories {
			if found[1] == a.module && semver.MustParse(found[2]).LessThan(semver.MustParse(a.least)) {
				problems = append(problems, found[1]+" "+found[2]+", and needs "+a.least+": "+a.reason)
			}
		}
	}
	return problems
}

func TestDependenciesAreFreeOfAdvisoriesCanFail(t *testing.T) {
	const mod = `module github.com/armature-go/armature/x

require google.golang.org/grpc v1.83.1

require (
	example.org/b v0.1.0
	golang.org/x/net v0.9.0 // indirect
	golang.org/x/net/html v0.1.0
)
`
	var got []string
	for _, problem := range advisedAgainst(mod) {
		got = append(got, strings.Split(problem, ":")[0])
	}
	want := []string{"google.golang.org/grpc v1.83.1, and needs v1.83.2", "golang.org/x/net v0.9.0, and needs v0.61.0"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if problems := advisedAgainst("require google.golang.org/grpc v1.83.2\n"); len(problems) > 0 {
		t.Errorf("the first good release is refused: %q", problems)
	}
}

// With another version of one library, Go compiles all that imports it a second time. A replace directive does
// not prevent that, because -trimpath makes the required version count.
func TestModulesShareVersions(t *testing.T) {
	harmless := []string{ // no library of Kubernetes imports them
		"github.com/cyphar/filepath-securejoin", "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring",
	}
	library := readVersions(t, "go.mod")
	for _, file := range []string{"plane/go.mod", "bench/go.mod", "kind/crdtest/go.mod"} {
		for module, version := range readVersions(t, file) {
			if want, shared := library[module]; shared && version != want && !slices.Contains(harmless, module) {
				t.Errorf("%s requires %s %s, and the library %s; raise the lower one, or exclude the higher", file, module, version, want)
			}
		}
	}
}

func readVersions(t *testing.T, file string) map[string]string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	required, _, _ := strings.Cut(string(text), "\nexclude")
	versions := map[string]string{}
	for _, found := range regexp.MustCompile(`(?m)^\t(\S+) (v\S+)`).FindAllStringSubmatch(required, -1) {
		versions[found[1]] = found[2]
	}
	return versions
}
