package scaffold

import (
	"context"
	"go/format"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/internal/cli"
)

func runNew(ctx context.Context, args ...string) (output string, exit int) {
	root := &cobra.Command{Use: "armature"}
	root.AddCommand(Command("", &debug.BuildInfo{}))
	var out strings.Builder
	exit = cli.Execute(ctx, root, append([]string{"new"}, args...), &out, &out)
	return out.String(), exit
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// readTree returns everything in the working directory.
func readTree(t *testing.T) map[string]string {
	t.Helper()
	tree := map[string]string{}
	must(t, filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		text, _ := os.ReadFile(path)
		tree[path] = string(text)
		return err
	}))
	return tree
}

// fakeGo puts a shell script in the place of the go command.
func fakeGo(t *testing.T, script string) {
	t.Helper()
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "go"), []byte("#!/bin/sh\n"+script+"\n"), 0o755))
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
}

// With -trimpath, neither the source nor the place of a test program leads to the checkout.
func TestMain(m *testing.M) {
	executable = func() (string, error) { return filepath.Join(packageDir, "scaffold.test"), nil }
	os.Exit(m.Run())
}

var packageDir, _ = os.Getwd()

// enterWorkspace changes to a directory with the operator shop and the directory empty.
func enterWorkspace(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	fakeGo(t, "mkdir -p crd; echo old >crd/old.yaml; echo old >go.sum")
	if out, exit := runNew(t.Context(), "operator", "shop", "--kind=Cache"); exit != cli.Done {
		t.Fatal(out)
	}
	must(t, os.Mkdir("empty", 0o755))
}

func TestNewOperatorWithASecondKindPassesItsTests(t *testing.T) {
	if os.Getenv("ARMATURE_PLANE") == "" {
		t.Skip("needs ARMATURE_PLANE; make test sets it")
	}
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -ldflags=-s -buildvcs=false")
	dir := filepath.Join(t.TempDir(), "with space")
	out, exit := runNew(t.Context(), "operator", "shop", "--kind=Map", "--group=1st.example.com", "--module=example.org/Team/shop/v2", "--dir", dir)
	if exit != cli.Done || !strings.Contains(out, "go.mod replaces Armature") {
		t.Fatal(out)
	}
	t.Chdir(dir)
	if out, exit := runNew(t.Context(), "kind", "DNSZone"); exit != cli.Done {
		t.Fatal(out)
	}
	commands := map[string]string{"go test -vet=off -v .": "--- PASS: TestSamplesBecomeReady", "bin/shop render -f samples/dnszone.yaml": "name: dnszone-hello"}
	if _, err := exec.LookPath("helm"); err == nil {
		commands["helm lint chart && helm template shop ./chart"] = "- dnszones"
	}
	for command, want := range commands {
		if out, err := exec.Command("sh", "-c", command).CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
			t.Errorf("%s: %v, want %q in\n%s", command, err, want, out)
		}
	}
}

func TestBadInputGetsOneSentence(t *testing.T) {
	enterWorkspace(t)
	before := readTree(t)
	t.Setenv("PATH", "")
	for _, tt := range []struct {
		args, want string
		exit       int
	}{
		{"api", "takes operator NAME or kind KIND", cli.Usage},
		{"operator --kind=A", "takes one NAME", cli.Usage},
		{"operator a", "--kind Cache", cli.Usage},
		{"operator ../a --kind=A", "cannot name an operator", cli.Usage},
		{"operator a --kind=cache", "not an exported Go name", cli.Usage},
		{"operator a --kind=My-Cache", "not an exported Go name", cli.Usage},
		{"operator a --kind=Café", "not an exported Go name", cli.Usage},
		{"operator a --kind=" + strings.Repeat("A", 60), "up to 59", cli.Usage},
		{"operator a --kind=WatchEvent", "choose another kind", cli.Usage},
		{"operator a --kind=A --group=shop", "not a lower-case domain", cli.Usage},
		{"operator a --kind=A --group=Shop.example.com", "not a lower-case domain", cli.Usage},
		{"operator a --kind=A --group=shop.k8s.io", "belongs to the Kubernetes project", cli.Usage},
		{"operator a --kind=A --module=https://example.com/a", "give --module a path", cli.Usage},
		{"operator shop --kind=A", "is not empty", cli.Invalid},
		{"operator a --kind=A --dir=absent/../shop", "is not empty", cli.Invalid},
		{"operator a --kind=A --dir=shop/go.mod", "not a directory", cli.Invalid},
		{"operator a --kind=A", "no go command", cli.Invalid},
		{"kind A", "needs go.mod", cli.Invalid},
		{"kind 1A --dir=shop", "not an exported Go name", cli.Usage},
		{"kind CACHE --dir=shop", "cache_types.go exists already", cli.Invalid},
		{"kind CacheSpec --dir=shop", "declares type CacheSpec already", cli.Invalid},
		{"kind A --dir=shop", "no go command", cli.Invalid},
	} {
		out, exit := runNew(t.Context(), strings.Fields(tt.args)...)
		if exit != tt.exit || !strings.Contains(out, tt.want) || strings.Count(out, "\n") != 1 {
			t.Errorf("%s: want %d and %q, got %d: %s", tt.args, tt.exit, tt.want, exit, out)
		}
	}
	if diff := cmp.Diff(before, readTree(t)); diff != "" {
		t.Error(diff)
	}
}

func TestFailedStepChangesNothing(t *testing.T) {
	enterWorkspace(t)
	before := readTree(t)
	for _, step := range []string{"mod", "generate", "test"} {
		fakeGo(t, `mkdir -p crd chart/crds; rm -f crd/old.yaml; echo new | tee go.sum crd/new.yaml chart/crds/new.yaml; echo the cause; [ $1 != `+step+` ]`)
		for _, args := range []string{"operator a --kind=A --dir=deep/below/a", "operator empty --kind=A", "kind A --dir=shop"} {
			out, exit := runNew(t.Context(), strings.Fields(args)...)
			if diff := cmp.Diff(before, readTree(t)); diff != "" || exit != cli.Invalid || !strings.Contains(out, "the cause\ngo "+step) {
				t.Fatalf("%s, when go %s fails: exit status %d\n%s%s", args, step, exit, out, diff)
			}
		}
	}
}

func TestInterruptionStopsGenerators(t *testing.T) {
	enterWorkspace(t)
	before := readTree(t)
	fakeGo(t, `while :; do mkdir -p "$PWD/crd"; done & wait`)
	ctx, interrupt := context.WithCancel(t.Context())
	go func() {
		defer interrupt()
		for isAbsent("a/crd") && ctx.Err() == nil {
			time.Sleep(time.Millisecond)
		}
	}()
	out, _ := runNew(ctx, "operator", "a", "--kind=A")
	if diff := cmp.Diff(before, readTree(t)); diff != "" || !strings.HasSuffix(out, "interrupted; nothing has changed\n") {
		t.Error(out, diff)
	}
}

func TestFindLibrary(t *testing.T) {
	const pseudo = "v0.0.0-20260102030405-0123456789ab"
	replaced := library{Version: "v0.0.0", Dir: "/src"}
	for name, tt := range map[string]struct {
		stamp    string
		built    debug.Module
		checkout string
		want     library
	}{
		"released":             {"v1.2.3", debug.Module{Version: "(devel)"}, "/src", library{Version: "v1.2.3"}},
		"go install":           {"", debug.Module{Version: pseudo, Sum: "h1:x"}, "/cache", library{Version: pseudo}},
		"checkout":             {"nightly", debug.Module{Version: "(devel)"}, "/src", replaced},
		"commit of a checkout": {"", debug.Module{Version: pseudo}, "/src", replaced},
		"checkout is gone":     {"", debug.Module{Version: pseudo}, "", library{Version: pseudo}},
		"edited and gone":      {"", debug.Module{Version: pseudo + "+dirty"}, "", library{}},
	} {
		if got, err := findLibrary(tt.stamp, tt.built, tt.checkout); got != tt.want || (err != nil) != (tt.want == library{}) {
			t.Errorf("%s: got %v and %v, want %v", name, got, err, tt.want)
		}
	}
}

func TestInsertController(t *testing.T) {
	const start = "package main\n\nvar all = []operator.Controller"
	for list, want := range map[string]string{
		"{a()}\n":                       "{a(), b()}\n",
		"{}\n":                          "{b()}\n",
		"{\n\ta(), // first\n}\n":       "{\n\ta(), // first\n\tb(),\n}\n",
		"{\r\n\ta(),\r\n}\r\n":          "{\n\ta(),\n\tb(),\n}\n",
		"{first}\n":                     "{first, b()}\n",
		"(nil)\n":                       "",
		"{}, []operator.Controller{}\n": "",
		"{":                             "",
	} {
		got, err := insertController([]byte(start+list), "b()")
		if strings.TrimPrefix(string(got), start) != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q and %v", list, got, err)
		}
	}
}

func TestTemplatesHaveTheVersionsOfTheRepository(t *testing.T) {
	text, err := templates.ReadFile("templates/operator.txtar")
	must(t, err)
	for _, tt := range []struct{ file, pattern, prefix string }{
		{"go.mod", `\ngo (\S+)`, "\ngo "},
		{"go.mod", `\ngo (\d+\.\d+)`, "golang:"},
		{"tools/go.mod", `controller-tools (v\S+)`, "controller-gen@"},
	} {
		mod, err := os.ReadFile("../../../" + tt.file)
		must(t, err)
		if want := tt.prefix + regexp.MustCompile(tt.pattern).FindStringSubmatch(string(mod))[1]; !strings.Contains(string(text), want) {
			t.Errorf("templates/operator.txtar should have %q, like %s", want, tt.file)
		}
	}
}

// Whatever passes the checks gives formatted Go and valid YAML inside the directory.
func FuzzNames(f *testing.F) {
	for _, kind := range []string{"Cache", "DNSZone", "S3Bucket", "Func", "Y", "Null"} {
		f.Add("shop", kind, "example.com", "example.com/shop")
	}
	f.Fuzz(func(t *testing.T, name, kind, group, module string) {
		if checkName(name) != nil || checkKind(kind) != nil || checkGroup(group) != nil || checkModule(module) != nil {
			return
		}
		files, err := (&project{Name: name, Kind: kind, Group: group, Module: module}).renderFiles("operator", "kind")
		must(t, err)
		for _, file := range files {
			formatted := file.Data
			switch filepath.Ext(file.Name) {
			case ".go":
				formatted, err = format.Source(file.Data)
			case ".yaml":
				_, err = yaml.YAMLToJSONStrict(file.Data)
			}
			if diff := cmp.Diff(string(formatted), string(file.Data)); err != nil || diff != "" || !filepath.IsLocal(file.Name) {
				t.Fatalf("%s: %v\n%s", file.Name, err, diff)
			}
		}
	})
}
