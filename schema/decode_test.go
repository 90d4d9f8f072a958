package schema_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

// database is a schema with everything in it.
var database = schema.Property{
	Type: schema.Object, Description: "A database.", Properties: map[string]schema.Property{
		"instances": {Type: schema.Integer, Description: "How many.", Default: 1},
		"ratio":     {Type: schema.Number, Description: "A number."},
		"mode":      {Type: schema.String, Description: "A closed set.", Enum: []any{"async", "sync"}},
		"level":     {Type: schema.Integer, Description: "A closed set of numbers.", Enum: []any{1, 2.0}},
		"paused":    {Type: schema.Boolean, Description: "A boolean."},
		"country":   {Type: schema.String, Description: "A string."},
		"size":      {Description: "A quantity."},
		"class":     {Type: schema.String, Description: "For the platform.", Reserved: true},
		"storage": {Type: schema.Object, Description: "A closed object.", Required: true, Properties: map[string]schema.Property{
			"size":  {Type: schema.String, Description: "A size.", Required: true},
			"class": {Type: schema.String, Description: "For the platform.", Reserved: true},
		}},
		"labels": {Type: schema.Object, Description: "An open object.", Open: true},
		"spaces": {Type: schema.Array, Description: "A list of objects.", Items: &schema.Property{
			Type: schema.Object, Description: "One of them.", Properties: map[string]schema.Property{
				"name":  {Type: schema.String, Description: "A name."},
				"class": {Type: schema.String, Description: "For the platform.", Reserved: true},
			},
		}},
		"empty": {Type: schema.Object, Description: "An object without fields."},
	},
}

// decoded is what is said about the one document of a text, a line for each problem.
func decoded(t *testing.T, text string) string {
	t.Helper()
	d, problems := read(t, text)
	if problems != nil {
		t.Fatal(problems)
	}
	_, problems = database.Decode(d.Value, nil)
	return lines(d.LocateProblems(problems))
}

func lines(problems schema.Problems) string {
	var all []string
	for _, p := range problems {
		line := fmt.Sprintf("%d:%d %s %s: %s", p.Line, p.Column, p.Code, p.Path, p.Message)
		if p.Hint != "" {
			line += "; " + p.Hint
		}
		all = append(all, line)
	}
	return strings.Join(all, "\n")
}

func TestEveryMistakeIsFoundWithItsPlace(t *testing.T) {
	for _, test := range []struct{ name, text, want string }{
		{"nothing", "storage: {size: 1Gi}\n", ""},
		{"all there is", `
storage: {size: 1Gi, class: fast}
instances: 3.0
ratio: 1
mode: sync
level: 1.0
paused: yes
country: "no"
size: 1
labels: {app: x, nested: {deep: [1]}}
spaces: [{name: a}, {}]
empty: {}
`, ""},
		{"nulls are absent", "storage: {size: 1Gi}\ninstances: null\nspaces: ~\nlabels: {a: null}\n", ""},
		{"required", "instances: 1\n", "1:1 field.required storage: this field is required"},
		{"required below", "storage: {}\n", "1:1 field.required storage.size: this field is required"},
		{"required and null", "storage:\n  size: null\n", "2:3 field.required storage.size: this field is required, and null is as good as nothing"},
		{"unknown", "storage: {size: 1Gi, sise: x}\n", "1:22 field.unknown storage.sise: there is no such field; did you mean size?"},
		{"unknown, like no other", "storage: {size: 1Gi, zzz: x}\n", "1:22 field.unknown storage.zzz: there is no such field; the fields are class, size"},
		{"unknown and null", "storage: {size: 1Gi}\nzzzzz: null\n", "2:1 field.unknown zzzzz: there is no such field; the fields are class, country, empty, instances, labels, level, mode, paused, ratio, size, spaces, storage"},
		{"unknown in an object without fields", "storage: {size: 1Gi}\nempty: {a: 1}\n", "2:9 field.unknown empty.a: there is no such field"},
		{"the wrong case", "storage: {Size: 1Gi}\nInstances: 2\n", "1:1 field.required storage.size: this field is required\n1:11 field.case storage.Size: the field is spelt size\n2:1 field.case Instances: the field is spelt instances"},
		{"two spellings", "storage: {size: 1Gi, Size: 2Gi}\n", "1:22 field.case storage.Size: the field is spelt size"},
		{"a number in quotes", "storage: {size: 1Gi}\ninstances: \"3\"\n", "2:12 value.type instances: this is a string, and has to be an integer; take it out of the quotes"},
		{"half a number", "storage: {size: 1Gi}\ninstances: 3.5\n", "2:12 value.type instances: this is a number, and has to be an integer"},
		{"a choice of the wrong type", "storage: {size: 1Gi}\nmode: 7\nlevel: '1'\n", "2:7 value.type mode: this is an integer, and has to be a string; write one of async, sync\n3:8 value.type level: this is a string, and has to be an integer; take it out of the quotes"},
		{"Norway", "storage: {size: 1Gi}\ncountry: no\n", "2:10 value.type country: this is a boolean, and has to be a string; YAML reads no as false; put it in quotes"},
		{"a list for an object", "storage:\n- size: 1Gi\n", "1:1 value.type storage: this is a list, and has to be an object"},
		{"a null in a list", "storage: {size: 1Gi}\nspaces: [{name: a}, null]\n", "2:21 value.null spaces[1]: an item of a list cannot be null; give it a value, or remove it"},
		{"a null in a list nobody knows", "storage: {size: 1Gi}\nlabels: {a: [[null]]}\n", "2:15 value.null labels.a[0][0]: an item of a list cannot be null; give it a value, or remove it"},
		{"not in the set", "storage: {size: 1Gi}\nmode: asinc\nlevel: 3\n", "2:7 value.enum mode: this is \"asinc\", and has to be one of async, sync; did you mean async?\n3:8 value.enum level: this is 3, and has to be one of 1, 2"},
		{"several items", "storage: {size: 1Gi}\nspaces:\n- nam: a\n- name: 1\n- x\n", "3:3 field.unknown spaces[0].nam: there is no such field; did you mean name?\n4:9 value.type spaces[1].name: this is an integer, and has to be a string; put it in quotes\n5:3 value.type spaces[2]: this is a string, and has to be an object"},
		{"an empty document", "~", "1:1 field.required storage: this field is required"},
		{"no object at all", "- a\n", "1:1 value.type : this is a list, and has to be an object"},
	} {
		t.Run(test.name, func(t *testing.T) {
			got := strings.Split(decoded(t, test.text), "\n")
			slices.Sort(got)
			if diff := cmp.Diff(test.want, strings.Join(got, "\n")); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestReservedFieldsAreFoundWhereverTheyAre(t *testing.T) {
	d, _ := read(t, "class: null\nkind: x\nstorage: {class: a}\nspaces: [{name: a}, {class: b}]\n")
	want := "1:1 field.reserved class: only the platform may set this field; remove it\n4:22 field.reserved spaces[1].class: only the platform may set this field; remove it\n3:11 field.reserved storage.class: only the platform may set this field; remove it"
	if got := lines(d.LocateProblems(database.CheckReserved(d.Value, nil))); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

type text string

// Values of Go code are checked as what they are in JSON.
func TestGoValuesAreChecked(t *testing.T) {
	var nothing *text
	value := map[string]any{
		"storage": map[string]text{"size": "1Gi"}, "instances": float32(3), "mode": text("sync"), "spaces": []map[string]string{{"name": "a"}},
		"country": nothing, "size": json.RawMessage(`{"a": 1.0, "b": null}`), "labels": map[string]any{"a": map[string]any(nil)},
	}
	got, problems := database.Decode(value, schema.At("x"))
	want := map[string]any{
		"storage": map[string]any{"size": "1Gi"}, "instances": int64(3), "mode": "sync", "spaces": []any{map[string]any{"name": "a"}},
		"size": map[string]any{"a": float64(1)}, "labels": map[string]any{},
	}
	if diff := cmp.Diff(want, got); diff != "" || problems != nil {
		t.Error(diff, problems)
	}
	for _, bad := range []any{math.NaN(), func() {}, map[string]any{"size": math.Inf(1)}} {
		if _, problems := database.Decode(bad, schema.At("x")); len(problems) != 1 || problems[0].Code != schema.ValueInvalid || problems[0].Path.String() != "x" {
			t.Errorf("%T: %+v", bad, problems)
		}
	}
	_, problems = database.Decode(map[string]any{"storage": map[string]any{"size": "1", "x": 1}}, schema.At("spec").Item(0))
	if len(problems) != 1 || problems[0].Path.String() != "spec[0].storage.x" {
		t.Errorf("%+v", problems)
	}
}

// Law: what is decoded without a problem has no null and is decoded to itself, the
// value given stays as it was, and a field more that nobody knows is always found.
func TestWhatIsDecodedIsClean(t *testing.T) {
	const seed = 3
	rnd := rand.New(rand.NewPCG(seed, 0))
	clean := 0
	for range 5000 {
		value := random(rnd, database)
		before := fmt.Sprint(value)
		got, problems := database.Decode(value, nil)
		if after := fmt.Sprint(value); after != before {
			t.Fatalf("seed %d: %s became %s", seed, before, after)
		}
		if problems != nil {
			continue
		}
		clean++
		again, problems := database.Decode(got, nil)
		if diff := cmp.Diff(got, again); diff != "" || problems != nil || strings.Contains(fmt.Sprint(got), "<nil>") {
			t.Fatalf("seed %d: %s is decoded to %v and then to %v, %v", seed, before, got, again, problems)
		}
		m := got.(map[string]any)
		m["unheard"] = nil
		if _, problems = database.Decode(m, nil); len(problems) != 1 || problems[0].Code != schema.FieldUnknown {
			t.Fatalf("seed %d: %v: %v", seed, m, problems)
		}
	}
	if clean < 500 {
		t.Errorf("%d of 5000 values are right, too few to say anything", clean)
	}
}

// random is a value for a property, mostly a right one.
func random(rnd *rand.Rand, p schema.Property) any {
	switch chance := rnd.IntN(40); {
	case chance == 0:
		return nil
	case chance == 1:
		return []any{"x", nil, int64(1), true}[rnd.IntN(4)]
	case len(p.Enum) > 0:
		return p.Enum[rnd.IntN(len(p.Enum))]
	}
	switch p.Type {
	case schema.String:
		return []any{"", "x", "1"}[rnd.IntN(3)]
	case schema.Integer:
		return []any{int64(0), 7, 2.0}[rnd.IntN(3)]
	case schema.Number:
		return 1.5
	case schema.Boolean:
		return rnd.IntN(2) == 0
	case schema.Array:
		items := make([]any, rnd.IntN(3))
		for i := range items {
			items[i] = random(rnd, *p.Items)
		}
		return items
	case schema.Object:
		m := map[string]any{}
		for _, name := range slices.Sorted(maps.Keys(p.Properties)) {
			if p.Properties[name].Required || rnd.IntN(2) == 0 {
				m[name] = random(rnd, p.Properties[name])
			}
		}
		return m
	default:
		return "1Gi"
	}
}

func TestFaultsOfASchemaAreTold(t *testing.T) {
	if faults := database.Faults(); faults != nil {
		t.Error(faults)
	}
	bad := schema.Property{Type: schema.Object, Description: "x", Open: true, Properties: map[string]schema.Property{
		"type":  {Type: "text", Description: "x"},
		"prose": {Type: schema.String},
		"open":  {Type: schema.String, Description: "x", Open: true},
		"items": {Type: schema.Array, Description: "x"},
		"deep":  {Type: schema.Array, Description: "x", Items: &schema.Property{Type: schema.Integer, Default: "1", Enum: []any{nil}}},
	}}
	want := `(top level): is open; a misspelt field would do nothing
deep["[]"]: has no description
deep["[]"]: its value <nil>: []
deep["[]"]: its value 1: [this is a string, and has to be an integer]
items: a list, and only a list, says what its items are
open: has fields and is no object
prose: has no description
type: there is no type "text"`
	if diff := cmp.Diff(want, strings.Join(bad.Faults(), "\n")); diff != "" {
		t.Error(diff)
	}
}

func TestTheNearestNameIsFound(t *testing.T) {
	names := []string{"instances", "storage", "size", "imageName", "image"}
	for name, want := range map[string]string{
		"instance": "instances", "storag": "storage", "stroage": "storage", "Storage": "storage", "sise": "size", "imagname": "imageName",
		"imag": "image", "zzz": "", "": "", "s": "", "database": "", "x": "",
	} {
		if got := object.Nearest(name, names); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

// Whatever a text says, it is decoded without a panic, what is wrong with it has a place,
// and what is left of it is decoded to itself.
func FuzzDecode(f *testing.F) {
	for _, seed := range []string{
		"storage: {size: 1Gi}", "storage: {Size: 1, size: ~}\nspaces: [{name: a}, ~, x]", "labels: {a: [[~]]}\nlevel: 1.0", "[1]", "~", "mode: 1\ninstances: .5",
		"storage: &a {size: x}\nlabels: *a\nempty: *a", "? {a: b}\n: c", "class: ~\nspaces: [{class: ~}]", "ratio: 1e400", "ratio: 99999999999999999999",
		"instances: ${N}\nmode: <mode>", "country: &a on\nmode: *a", "storage: ...", "mode: “sync”\u00a0",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for d := range schema.Documents("f.yaml", strings.NewReader(text)) {
			if d == nil {
				continue
			}
			got, problems := database.Decode(d.Value, nil)
			problems = d.LocateProblems(append(problems, database.CheckReserved(d.Value, nil)...))
			for _, p := range problems {
				if p.Line < 1 || p.Column < 1 {
					t.Errorf("%+v has no place", p)
				}
			}
			if problems.Failed() {
				continue
			}
			again, problems := database.Decode(got, nil)
			if diff := cmp.Diff(got, again); diff != "" || problems != nil {
				t.Errorf("%v %s", problems, diff)
			}
		}
	})
}

// What is optional may be left out; what is there is held to the same.
func TestOptional(t *testing.T) {
	item := schema.Property{Type: schema.Object, Properties: map[string]schema.Property{"name": {Type: schema.String, Required: true}}}
	p := schema.Property{Type: schema.Object, Properties: map[string]schema.Property{
		"a":     {Type: schema.String, Required: true},
		"inner": {Type: schema.Object, Required: true, Properties: map[string]schema.Property{"b": {Type: schema.Integer, Required: true}}},
		"list":  {Type: schema.Array, Items: &item},
	}}
	for text, want := range map[string]int{`{}`: 0, `{"inner": {}}`: 0, `{"inner": {"b": "x"}}`: 1, `{"list": [{}]}`: 1, `{"c": 1}`: 1} {
		var value any
		if err := json.Unmarshal([]byte(text), &value); err != nil {
			t.Fatal(err)
		}
		if _, problems := p.Optional().Decode(value, nil); problems.Errors() != want {
			t.Errorf("%s: %v, want %d problems", text, problems, want)
		}
	}
	if _, problems := p.Decode(map[string]any{}, nil); problems.Errors() != 2 {
		t.Errorf("the property itself has changed: %v", problems)
	}
}

// What Decode returns is what the value is as JSON, without nulls, and nothing of what it was
// given: Go types, numbers and bytes that are no text go through JSON, all else is copied.
func TestValuesAreDecodedAsJSONWould(t *testing.T) {
	seed := uint64(time.Now().UnixNano())
	t.Logf("seed %d", seed)
	rnd := rand.New(rand.NewPCG(seed, 0))
	scalars := []any{
		nil, true, int64(-1 << 60), 7, 1.5, 3.0, 1e21, 1e300, "text", "", "<&>\u2028", "\xff\xfe", json.Number("12"), []byte("x"),
		[]string{"a"},
		map[string]string{"a": "b"},
		map[string]any(nil), []any(nil), []string(nil),
		struct{ A, B int }{1, 2},
		time.Second, (*int)(nil),
	}
	var value func(depth int) any
	value = func(depth int) any {
		switch n := rnd.IntN(8); {
		case n < 3 || depth == 0:
			return scalars[rnd.IntN(len(scalars))]
		case n < 6:
			m := map[string]any{}
			for range rnd.IntN(4) {
				m[[]string{"a", "b", "c", "\xff", "\xfe", "<"}[rnd.IntN(6)]] = value(depth - 1)
			}
			return m
		default:
			list := make([]any, rnd.IntN(4))
			for i := range list {
				list[i] = value(depth - 1)
			}
			return list
		}
	}
	var without func(v any)
	without = func(v any) {
		switch v := v.(type) {
		case map[string]any:
			maps.DeleteFunc(v, func(_ string, value any) bool { return value == nil })
			for _, value := range v {
				without(value)
			}
		case []any:
			for _, item := range v {
				without(item)
			}
		}
	}
	for range 3000 {
		in := value(5)
		text, err := json.Marshal(in)
		if err != nil {
			t.Fatal(err)
		}
		var want any
		if err := utiljson.Unmarshal(text, &want); err != nil {
			t.Fatal(err)
		}
		without(want)
		got, _ := schema.Property{}.Decode(in, nil)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("%#v: %s", in, diff)
		}
		scribble(got)
		if again, _ := json.Marshal(in); !bytes.Equal(again, text) {
			t.Fatalf("%s has become %s", text, again)
		}
	}
	circle := map[string]any{}
	circle["a"] = []any{circle}
	if _, problems := (schema.Property{}).Decode(circle, nil); !problems.Failed() {
		t.Error("a circle is decoded")
	}
}

// scribble changes a value at every place.
func scribble(v any) {
	switch v := v.(type) {
	case map[string]any:
		for _, value := range v {
			scribble(value)
		}
		v["scribbled"] = true
	case []any:
		for i := range v {
			scribble(v[i])
			v[i] = "scribbled"
		}
	}
}

// A field whose name YAML takes for something else could be written only in quotes, which
// nobody knows.
func TestNamesThatYAMLReadsAsSomethingElseAreFaults(t *testing.T) {
	for _, name := range []string{"y", "n", "Y", "N", "yes", "NO", "on", "Off", "true", "FALSE", "yEs", "onto", "null", "NULL", "~", "not", "t"} {
		var read any
		for doc := range schema.Documents("a.yaml", strings.NewReader(name+": 1\n")) {
			read = doc.Value
		}
		tree, _ := read.(map[string]any)
		_, same := tree[name]
		field := schema.Property{Type: schema.Object, Description: "an object", Properties: map[string]schema.Property{name: {Type: schema.Integer, Description: "a field"}}}
		if faults := field.Faults(); (len(faults) == 0) != same {
			t.Errorf("%s is read as %v, and the faults are %q", name, tree, faults)
		}
	}
}
