package merge_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/merge"
)

func parse[T any](t *testing.T, text string) T {
	t.Helper()
	var value T
	if err := yaml.UnmarshalStrict([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func encode(value any) string {
	data, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(data)
}

func assertEqual(t *testing.T, want, got any, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	if encode(want) != encode(got) {
		t.Fatalf("got  %s\nwant %s", encode(got), encode(want))
	}
}

func assertRefused(t *testing.T, err error, prefix string) {
	t.Helper()
	if _, ok := errors.AsType[*merge.Error](err); !ok || !strings.HasPrefix(err.Error(), prefix) || strings.Contains(err.Error(), "SECRET") {
		t.Errorf("got %v, want an Error without values that starts with %q", err, prefix)
	}
}

func assertTrace(t *testing.T, trace merge.Trace, want ...string) {
	t.Helper()
	var got []string
	for _, origin := range trace {
		words := []string{merge.FormatPath(origin.Path)}
		for _, s := range origin.Settings {
			words = append(words, s.Layer+"="+encode(s.Value))
		}
		got = append(got, strings.Join(words, " "))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// fold names its layers a, b, c, and applies the same rules at every depth.
func fold(values ...any) (any, merge.Trace, error) {
	rules := &merge.Rules{OneOf: [][]string{{"left", "right"}}}
	rules.Fields = map[string]*merge.Rules{
		"deep": rules, "keyed": {Strategy: merge.Keyed, Key: "name", Each: rules},
		"replace": {Strategy: merge.Replace}, "atomic": {Strategy: merge.Atomic}, "set": {Strategy: merge.Set},
	}
	var layers []merge.Layer
	for i, value := range values {
		layers = append(layers, merge.Layer{Name: string(rune('a' + i)), Value: value})
	}
	return merge.Fold(*rules, layers...)
}

func TestFold(t *testing.T) {
	for _, c := range []struct{ name, layers, want string }{
		{"no layers", `[]`, `null`},
		{"a nil layer is skipped", `[{a: 1}, null]`, `{a: 1}`},
		{"objects merge, lists do not", `[{m: {a: 1}, l: [1]}, {m: {b: 2}, l: [2]}]`, `{m: {a: 1, b: 2}, l: [2]}`},
		{"null erases", `[{m: {a: 1}}, {m: null}, {m: {b: 2}}]`, `{m: {b: 2}}`},
		{"null over nothing", `[{m: {a: null}, l: [{a: null}, null]}]`, `{m: {}, l: [{}, null]}`},
		{"an erased value has no shape", `[{m: {a: 1}}, {m: null}, {m: 1}]`, `{m: 1}`},
		{"replace", `[{replace: {a: 1}}, {replace: {b: 2, c: null}}]`, `{replace: {b: 2}}`},
		{"atomic", `[{atomic: [1]}, {atomic: {a: null}}]`, `{atomic: {a: null}}`},
		{"set", `[{set: [b, 1]}, {set: [a, b, "1", a]}]`, `{set: [b, 1, a, "1"]}`},
		{"keyed", `[{keyed: [{name: x, a: 1}]}, {keyed: [{name: w}, {name: x, b: 2}]}]`, `{keyed: [{name: x, a: 1, b: 2}, {name: w}]}`},
		{"one-of", `[{left: 1, a: 1}, {right: {a: 1}}, {left: null, right: {b: 2}}]`, `{a: 1, right: {a: 1, b: 2}}`},
		{"directives are data", `[{m: {a: 1}}, {m: {$patch: delete}}]`, `{m: {a: 1, $patch: delete}}`},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, _, err := fold(parse[[]any](t, c.layers)...)
			assertEqual(t, parse[any](t, c.want), got, err)
		})
	}
}

func TestFoldRefuses(t *testing.T) {
	for layers, want := range map[string]string{
		`[{m: {}}, {m: SECRET}]`:            "b: m: is a scalar, but an object",
		`[{replace: {}}, {replace: []}]`:    "b: replace: is a list, but an object",
		`[{keyed: SECRET}]`:                 "a: keyed: must be a list",
		`[{keyed: [{a: SECRET}]}]`:          "a: keyed[0]: has no name",
		`[{keyed: [{name: x}, {name: x}]}]`: "a: keyed[name=x]: is in the list twice",
		`[{set: [{a: SECRET}]}]`:            "a: set: is a set",
		`[{deep: {left: 1, right: 2}}]`:     "a: deep: sets left and right",
	} {
		_, _, err := fold(parse[[]any](t, layers)...)
		assertRefused(t, err, want)
	}
	_, _, err := fold(map[string]any{"l": []string{"SECRET"}})
	assertRefused(t, err, "a: l: has the Go type []string")
}

func TestFoldLimitsDepth(t *testing.T) {
	var tree any = 1
	for range merge.MaxDepth {
		tree = map[string]any{"m": tree}
	}
	got, _, err := fold(tree)
	assertEqual(t, tree, got, err)
	_, _, err = fold(map[string]any{"m": tree})
	assertRefused(t, err, "a: m: is nested")
}

func TestFoldTrace(t *testing.T) {
	_, trace, _ := fold(parse[[]any](t, `[{m: {}, left: {}, keyed: [{name: x}], set: [1]}, {m: {a: 1}, right: 2, set: [2]}, {m: null, keyed: null}]`)...)
	assertTrace(t, trace, `keyed[name=x].name a="x" c=null`, "left a={} b=null", "m.a b=1 c=null", "right b=2", "set a=[1] b=[1,2]")
}

// generator makes trees for the rules of fold.
type generator struct {
	*rand.Rand
	erases bool
}

func (g generator) makeTree(depth int) map[string]any {
	tree := map[string]any{"left": g.Int(), "list": []any{g.Int()}, "set": []any{g.IntN(4), g.IntN(4)}, "atomic": []any{g.Int()}}
	if g.erases && g.IntN(2) == 0 {
		tree["left"], tree["right"] = nil, g.Int()
	}
	if depth > 0 {
		items := []any{}
		for _, name := range g.Perm(3)[:g.IntN(3)] {
			item := g.makeTree(depth - 1)
			item["name"] = name
			items = append(items, item)
		}
		tree["keyed"], tree["deep"], tree["replace"] = items, g.makeTree(depth-1), g.makeTree(0)
	}
	for name := range strings.FieldsSeq("left right list set atomic keyed deep replace") {
		if n := g.IntN(6); n < 2 {
			delete(tree, name)
		} else if n == 2 && g.erases {
			tree[name] = nil
		}
	}
	return tree
}

func clearTree(value any) {
	fields, _ := value.(map[string]any)
	items, _ := value.([]any)
	for _, child := range fields {
		clearTree(child)
	}
	for _, item := range items {
		clearTree(item)
	}
	clear(fields)
	clear(items)
}

func lookUp(value any, path []string) any {
	for _, step := range path {
		fields, _ := value.(map[string]any)
		items, _ := value.([]any)
		value = fields[step]
		for _, item := range items {
			if step == fmt.Sprintf("[name=%v]", item.(map[string]any)["name"]) {
				value = item
			}
		}
	}
	return value
}

func TestFoldLaws(t *testing.T) {
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		g := generator{random, seed%2 == 0}
		a, b, c := generator{random, true}.makeTree(3), g.makeTree(3), g.makeTree(3)
		inputs := encode([]any{a, b, c})
		check := func(law string, holds bool) {
			if !holds {
				t.Fatalf("seed %d breaks the law %q: %s", seed, law, inputs)
			}
		}
		all, trace, err := fold(a, b, c)
		check("good layers fold", err == nil)
		ab, _, _ := fold(a, b)
		bc, _, _ := fold(b, c)
		left, _, _ := fold(ab, c)
		right, _, _ := fold(a, bc)
		twice, _, _ := fold(a, b, c, c)
		want := encode(all)
		check("lower layers can be folded first", want == encode(left))
		check("upper layers that erase nothing can be folded first", g.erases || want == encode(right))
		check("a repeated layer changes nothing", want == encode(twice))
		check("no null leaks", !strings.Contains(want, "null"))
		check("the trace is sorted", slices.IsSortedFunc(trace, func(x, y merge.Origin) int { return slices.Compare(x.Path, y.Path) }))
		for _, origin := range trace {
			last := origin.Settings[len(origin.Settings)-1].Value
			check("the last setting is the result", encode(last) == encode(lookUp(all, origin.Path)))
			check("the trace names only layers", len(origin.Settings[0].Layer) == 1)
			clearTree(last)
		}
		check("trace and result share nothing", want == encode(all))
		clearTree(all)
		check("inputs are neither changed nor shared", inputs == encode([]any{a, b, c}))
	}
}
