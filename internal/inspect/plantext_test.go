package inspect

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/tree"
)

// The difference is visible, however long the values are.
func TestTextOfAFieldChange(t *testing.T) {
	conf := func(workers int) string {
		return fmt.Sprintf("worker_processes auto;\nevents {\n    worker_connections %d;\n}\nhttp {\n\tsendfile on;\n}\n", workers)
	}
	image := "registry.example.com/a-team-of-many/a-shop-for-everything@sha256:"
	var many strings.Builder
	for i := range 20 {
		fmt.Fprintf(&many, "line %d\n", i)
	}
	for _, tt := range []struct {
		name     string
		old, now any
		want     string
	}{
		{"numbers", int64(1), int64(2), "- 1\n+ 2\n"},
		{"what is new", nil, "a", "+ a\n"},
		{"one line of many", conf(1024), conf(4096), "-     worker_connections 1024;\n+     worker_connections 4096;\n"},
		{"a line more", "a\nb\n", "a\nb\nc\n", "+ c\n"},
		{"a tab for spaces", "a\n  b\n", "a\n\tb\n", "-   b\n+ \"\\tb\"\n"},
		{"lines that moved", "a\nb\nc\nd\n", "a\nc\nb\nd\n", "- b\n- c\n+ c\n+ b\n"},
		{
			"the end of a long line", image + strings.Repeat("0", 40), image + strings.Repeat("1", 40),
			"- …-everything@sha256:" + strings.Repeat("0", 40) + "\n+ …-everything@sha256:" + strings.Repeat("1", 40) + "\n",
		},
		{"the end of the last line", "a\nb\n", "a\nb", "- \"a\\nb\\n\"\n+ \"a\\nb\"\n"},
		{"what is redacted", "(redacted)", "(redacted)", "- (redacted)\n+ (redacted)\n"},
		{"many lines", nil, many.String(), "+ " + strings.ReplaceAll(many.String()[:strings.Index(many.String(), "line 10")], "\nl", "\n+ l") + "+ … and 10 more lines\n"},
	} {
		var b strings.Builder
		fieldChange{Path: "x", Old: tt.old, New: tt.now}.writeText(&b, "")
		if got := strings.ReplaceAll(strings.TrimPrefix(b.String(), "x\n  "), "\n  ", "\n"); got != tt.want {
			t.Errorf("%s:\n%s\nwant\n%s", tt.name, got, tt.want)
		}
	}
}

func TestPlanShowsContentInColour(t *testing.T) {
	doc := planDocument{Resources: []resourcePlan{{reference: reference{Kind: "Thing", Name: "x"}, Changes: []objectChange{
		{Component: "store", Operation: opCreate, reference: reference{Kind: "Gizmo", Name: "new"}, Fields: []fieldChange{
			{Path: `data["a.conf"]`, New: "one\n- two\n"},
			{Path: "data.title", New: "\x1b[2J"},
			{Path: componentLabel, New: "store"},
			{Path: "spec.containers[name=a].args", New: []any{"-v", "2"}},
			{Path: "spec.containers[name=a].limits.cpu", New: "1"},
			{Path: "spec.containers[name=b].limits.cpu", New: "2"},
			{Path: "spec.containers[name=b].name", New: "b"},
		}},
		{Component: "store", Operation: opChange, reference: reference{Kind: "Gizmo", Name: "kept"}, Fields: []fieldChange{{Path: "size", Old: 1, New: 2}}},
		{Component: "store", Operation: opDelete, reference: reference{Kind: "Gizmo", Name: "old"}},
	}}}}
	const want = `Thing x
  store
G    create   Gizmo new;
G      + data:;
G      +   a.conf: |;
G      +     one;
G      +     - two;
G      +   title: "\u001b[2J";
G      + spec:;
G      +   containers[name=a]:;
G      +     args:;
G      +       - -v;
G      +       - "2";
G      +     limits:;
G      +       cpu: 1;
G      +   containers[name=b]:;
G      +     limits:;
G      +       cpu: 2;
Y    change   Gizmo kept;
      size
R        - 1;
G        + 2;
R    delete   Gizmo old;
BPlan: 1 to create, 1 to change, 1 to delete.;
`
	letters := strings.NewReplacer(cli.Green, "G", cli.Yellow, "Y", cli.Red, "R", cli.Bold, "B", cli.Reset, ";")
	if diff := cmp.Diff(want, letters.Replace(colourPlan(doc.text(), tree.ANSI))); diff != "" {
		t.Error(diff)
	}
}

func TestExplainNeverCutsAnImage(t *testing.T) {
	for length := 1; length < 120; length++ {
		for _, end := range []string{":1.2.3-rc.1", ":1@sha256:" + strings.Repeat("0", 64)} {
			image := "example.com:5000/" + strings.Repeat("a", length) + end
			f := fieldExplanation{Path: "spec.jobTemplate.spec.template.spec.initContainers[name=wait-for-the-database].image", Desired: image, Live: []any{image, "more"}}
			var b strings.Builder
			f.writeText(&b)
			f.writeSummary(&b)
			if n := strings.Count(b.String(), image); n != 4 {
				t.Fatalf("the image is complete %d times, want 4:\n%s", n, &b)
			}
		}
	}
	if got, want := truncateLine(strings.Repeat("é", 200)), strings.Repeat("é", columns-1)+"…"; got != want {
		t.Errorf("other text is cut to %s", got)
	}
}
