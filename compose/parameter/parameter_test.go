package parameter_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/armature-go/armature/compose/parameter"
	"github.com/armature-go/armature/schema"
)

const header = "apiVersion: armature.dev/v1alpha1\nkind: Package\nmetadata: {name: shop}\nspec:\n  parameters:\n"

func parse(text string) *schema.Document {
	for doc := range schema.Documents("file.yaml", strings.NewReader(text)) {
		return doc
	}
	return nil
}

func Example() {
	pkg, _ := parameter.Read(parse(header + `
    - {name: stage, type: string, required: true}
    - {name: ports, type: array, default: [80, 443]}`))
	values, _ := pkg.Resolve(nil, []string{"stage=test"})
	doc := parse("host: ${stage}.example.org\nports: ${ports}")
	values.Substitute(doc)
	fmt.Println(doc.Value)
	// Output: map[host:test.example.org ports:[80 443]]
}

func TestStringsKeepTheirSpelling(t *testing.T) {
	for _, text := range []string{"010", "0x1F", "1_000", "1.10", "1e3", "no", "True"} {
		pkg, _ := parameter.Read(parse(header + "  - {name: a, type: string}\n  - {name: b, type: string, default: " + text + "}"))
		values, problems := pkg.Resolve([]*schema.Document{parse("a: " + text)}, nil)
		if problems.Failed() {
			t.Fatal(problems.Text())
		}
		doc := parse("- ${a}\n- ${b}")
		values.Substitute(doc)
		if diff := cmp.Diff([]any{text, text}, doc.Value); diff != "" {
			t.Error(diff)
		}
	}
}

func TestDefaultsCannotGrowWithoutBound(t *testing.T) {
	for _, form := range []string{`string, default: "${p%d}${p%[2]d}"`, `array, default: ["${p%d}", "${p%[2]d}"]`} {
		var b strings.Builder
		for i := range 100 {
			fmt.Fprintf(&b, "  - {name: p%d, type: "+form+"}\n", i+1, i)
		}
		pkg, _ := parameter.Read(parse(header + "  - {name: p0, type: string, default: some text}\n" + b.String()))
		if _, problems := pkg.Resolve(nil, nil); len(problems) != 1 || !errors.Is(problems.Err(), schema.YAMLLimit) {
			t.Errorf("%s: %s", form, problems.Text())
		}
	}
}

// Any text arrives unchanged, both as a value and escaped. Read as parameters, it gives either
// values or problems.
func FuzzSubstitute(f *testing.F) {
	for _, seed := range []string{"", "a: b\n---", "${a}", "$${a}", "${${}", "007", "  - {name: a, type: object, default: {b: '${a}'}}"} {
		f.Add(seed)
	}
	pkg, _ := parameter.Read(parse(header + "  - {name: a, type: string}"))
	f.Fuzz(func(t *testing.T, text string) {
		values, _ := pkg.Resolve(nil, []string{"a=" + text})
		doc := parse("{}")
		doc.Value = map[string]any{"${a}": []any{"${a}", "<${a}>", strings.ReplaceAll(text, "${", "$${")}}
		problems := values.Substitute(doc)
		if diff := cmp.Diff(map[string]any{"${a}": []any{text, "<" + text + ">", text}}, doc.Value); diff != "" {
			t.Error(diff, problems.Text())
		}
		if doc = parse(header + text); doc == nil {
			return
		}
		if other, _ := parameter.Read(doc); other != nil {
			if values, problems := other.Resolve(nil, nil); (values == nil) != problems.Failed() {
				t.Errorf("values %v beside %s", values, problems.Text())
			}
		}
	})
}
