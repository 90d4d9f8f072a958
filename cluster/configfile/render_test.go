package configfile

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

type keys = map[string]string

// secret is a value that no error may quote.
const secret = "swordfish"

// checkRefusal takes want.Problem as a part of the problem.
func checkRefusal(t *testing.T, err error, want Error) {
	t.Helper()
	got, ok := errors.AsType[*Error](err)
	if !ok || *got != (Error{want.File, want.Layer, want.Key, got.Problem}) ||
		!strings.Contains(got.Problem, want.Problem) || strings.Contains(got.Error(), secret) {
		t.Errorf("got %v, want %v", err, &want)
	}
}

func TestEveryOverrideWorksOnEveryFormat(t *testing.T) {
	for _, format := range parsers {
		want, _ := format.Encode(tree{"kept": "k", "set": "new"})
		for name, override := range map[string]Override{
			"text":        {Text: &want},
			"keys":        {Keys: keys{"set": "new", "gone": Delete}},
			"merge patch": {MergePatch: []byte(`{"set": "new", "gone": null}`)},
			"JSON patch":  {JSONPatch: []byte(`[{"op": "replace", "path": "/set", "value": "new"}, {"op": "remove", "path": "/gone"}]`)},
			"all, in order": {
				Text: &want, MergePatch: []byte(`{"a": "x"}`), JSONPatch: []byte(`[{"op": "move", "from": "/a", "path": "/b"}]`), Keys: keys{"b": Delete},
			},
		} {
			got, _, err := Render(File{Format: format, Values: tree{"kept": "k", "set": "old", "gone": "g"}}, override)
			if err != nil || got != want {
				t.Errorf("%#v, %s: got %q, %v, want %q", format, name, got, err, want)
			}
		}
	}
}

type encodeOnly struct{}

func (encodeOnly) Encode(values tree) (string, error) { return fmt.Sprint(values), nil }

func TestRender(t *testing.T) {
	nested := File{Path: "a.yaml", Values: tree{"s": tree{"port": 1}}}
	for _, c := range []struct {
		name     string
		file     File
		override Override
		want     string
	}{
		{"no content", File{}, Override{}, ""},
		{"Go numbers", File{Values: tree{"a": uint8(1), "b": float32(0.1), "c": 1e9}}, Override{}, "a=1\nb=0.1\nc=1000000000\n"},
		{"Go collections", File{Path: "a.ini", Values: tree{"s": map[string][]int{"k": {1, 2}}}}, Override{}, "[s]\nk = 1\nk = 2\n"},
		{"default escapes", File{Values: tree{"a b": " é: # "}}, Override{}, "a\\ b=\\ é: #\\ \n"},
		{"dialect", File{Format: Properties{ASCII: true, EscapePunctuation: true}, Values: tree{"a": "é:#"}}, Override{}, `a=\u00E9\:\#` + "\n"},
		{"repeated keys", File{Format: Properties{RepeatKeys: true}, Text: "a=2\na=1\nb=1\nb=2"}, Override{Keys: keys{"b": "3"}}, "a=2\na=1\nb=3\n"},
		{"YAML keys are plain", File{Path: "a.yaml"}, Override{Keys: keys{"a": "true", "b": "123", "c": "null", "d": "", "e": "k: v"}}, "a: true\nb: 123\nc: null\nd: \"\"\ne: 'k: v'\n"},
		{"a patch forces strings", File{Path: "a.yaml"}, Override{MergePatch: []byte(`{"a": "true", "b": "123", "c": "$delete"}`)}, "a: \"true\"\nb: \"123\"\nc: $delete\n"},
		{"TOML keys have types", File{Path: "a.toml"}, Override{Keys: keys{"a": "1", "b": "false", "c": "01"}}, "a = 1\nb = false\nc = '01'\n"},
		{"pointers", nested, Override{Keys: keys{"/s/port": "2", "/s/a~1b": "x", "/s.t": "x", "u.v": "x"}}, "s:\n  a/b: x\n  port: 2\ns.t: x\nu.v: x\n"},
		{"deleting creates nothing", nested, Override{Keys: keys{"/t/u": Delete}}, "s:\n  port: 1\n"},
		{"flat formats have no pointers", File{}, Override{Keys: keys{"/a/b": "1"}}, "/a/b=1\n"},
		{"the product's text is not parsed", File{Path: "a.json", Text: "{{ x }}"}, Override{}, "{{ x }}"},
		{"a format without a parser", File{Format: encodeOnly{}}, Override{Keys: keys{"a": "1"}}, "map[a:1]"},
		{"a script", File{Text: "#!/bin/sh\r\n\r\na"}, Override{Lines: LineEdit{Add: []string{"b"}}}, "#!/bin/sh\n\na\nb\n"},
		{"a regex matches whole lines", File{Lines: []string{"a", "ab", "abc", "ca"}}, Override{Lines: LineEdit{RemoveRegex: []string{"a|ab"}}}, "abc\nca\n"},
		{"removing precedes adding", File{Lines: []string{"a", "b", "a"}}, Override{Lines: LineEdit{Remove: []string{"a", "z"}, Add: []string{"a"}}}, "b\na\n"},
	} {
		before := fmt.Sprint(c.file)
		if got, _, err := Render(c.file, c.override); err != nil || got != c.want {
			t.Errorf("%s: got %q, %v, want %q", c.name, got, err, c.want)
		}
		if fmt.Sprint(c.file) != before {
			t.Errorf("%s: Render changed its argument", c.name)
		}
	}
}

func TestTrace(t *testing.T) {
	nested := File{Path: "a.json", Values: tree{"s": tree{"a": 1, "b": 2}}}
	for _, c := range []struct {
		file        File
		role, group Override
		want        string
	}{
		{nested, Override{Keys: keys{"/s/a": "1"}}, Override{Keys: keys{"s": Delete}}, "[{[s a] [{product 1} {role 1} {group <nil>}]} {[s b] [{product 2} {group <nil>}]}]"},
		{nested, Override{JSONPatch: []byte(`[{"op": "add", "path": "/s/a", "value": [3]}]`)}, Override{}, "[{[s a] [{product 1} {role [3]}]} {[s b] [{product 2}]}]"},
		{nested, Override{Text: new(`{"s": {"a": 3}}`)}, Override{}, "[{[s a] [{product 1} {role 3}]} {[s b] [{product 2} {role <nil>}]}]"},
		{File{Text: "a=1"}, Override{}, Override{}, "[{[] [{product a=1}]}]"},
		{File{Text: "a=1"}, Override{}, Override{Keys: keys{"a": "2"}}, "[{[a] [{product 1} {group 2}]}]"},
		{
			File{Lines: []string{"-Xmx1g"}},
			Override{Lines: LineEdit{Add: []string{"-Xmx2g"}}},
			Override{Lines: LineEdit{RemoveRegex: []string{"-Xmx.*"}}},
			"[{[-Xmx1g] [{product -Xmx1g} {group <nil>}]} {[-Xmx2g] [{role -Xmx2g} {group <nil>}]}]",
		},
		{File{Sensitive: true, Values: tree{"a": secret}}, Override{Keys: keys{"a": secret}}, Override{}, "[{[a] [{product (redacted)} {role (redacted)}]}]"},
		{File{Sensitive: true}, Override{Text: new(secret)}, Override{}, "[{[] [{role (redacted)}]}]"},
		{File{Sensitive: true, Lines: []string{secret}}, Override{}, Override{}, "[]"},
	} {
		c.role.Layer, c.group.Layer = "role", "group"
		_, trace, err := Render(c.file, c.role, c.group)
		if diff := cmp.Diff(c.want, fmt.Sprint(trace)); err != nil || diff != "" {
			t.Error(err, diff)
		}
	}
}

func TestRefusedOverrides(t *testing.T) {
	copies := strings.Repeat(`,{"op": "copy", "from": "/l", "path": "/l/-"}`, 30)
	var aliases strings.Builder
	aliases.WriteString("k0: &k0 " + strings.Repeat("x", 10000))
	for i := range 20 {
		fmt.Fprintf(&aliases, "\nk%d: &k%[1]d [*k%d, *k%[2]d]", i+1, i)
	}
	for _, c := range []struct {
		path         string
		override     Override
		key, problem string
	}{
		{"a.xml", Override{Keys: keys{"k": secret + "\x01"}}, "k", "control characters"},
		{"a.env", Override{Keys: keys{"a-b": secret}}, "a-b", "variable name"},
		{"a.env", Override{Keys: keys{"k": "\x00"}}, "k", "NUL"},
		{"a.ini", Override{Keys: keys{"/s/k": secret + "\nx"}}, "/s/k", "line breaks"},
		{"a.ini", Override{Keys: keys{"#k": secret}}, "#k", "INI key"},
		{"a.ini", Override{Keys: keys{"/s]/k": secret}}, "s]", "INI section"},
		{"a.ini", Override{Keys: keys{"/s/t/k": secret}}, "/s/t", "cannot hold a map"},
		{"a.cfg", Override{Keys: keys{"k": secret + "\xff"}}, "k", "UTF-8"},
		{"a.cfg", Override{MergePatch: []byte(`{"k": [1]}`)}, "k", "cannot hold a list"},
		{"a.cfg", Override{JSONPatch: []byte(`[{"op": "add", "path": "/k", "value": {"a": null}}]`)}, "k", "cannot hold a map"},
		{"a.toml", Override{MergePatch: []byte(`{"k": [{"a": null}]}`)}, "k", "no null"},
		{"a.toml", Override{Keys: keys{"k": "99999999999999999999"}}, "k", "too large"},
		{"a.toml", Override{Keys: keys{"/" + strings.Repeat("t", 257) + "/k": "1"}}, strings.Repeat("t", 257), "256 bytes"},
		{"a.yaml", Override{Text: new("s: {k: 1}"), Keys: keys{"s.k": secret}}, "s.k", `write "/s/k"`},
		{"a.yaml", Override{Text: new("s: {k: 1}"), Keys: keys{"s": secret}}, "s", "cannot replace a map"},
		{"a.yaml", Override{Text: new("s: [1]"), Keys: keys{"/s/0": Delete}}, "s", "use a JSON patch"},
		{"a.yaml", Override{Text: new("a: *" + secret)}, "", "not valid YAML"},
		{"a.yaml", Override{Text: new("a: 1\nb: c: " + secret)}, "", "line 2"},
		{"a.yaml", Override{Text: new("a: 1\na: 2")}, "", "line 2 repeats"},
		{"a.yaml", Override{Text: new("a: &a [*a]")}, "", "32 levels"},
		{"a.yaml", Override{Text: new(aliases.String())}, "", "aliases expand"},
		{"a.json", Override{Text: new("{}\n" + secret)}, "", "line 2"},
		{"a.toml", Override{Text: new("\na = " + secret)}, "", "line 2"},
		{"a.xml", Override{Text: new("<a>\n&" + secret + ";</a>")}, "", "line 2"},
		{"a.ini", Override{Text: new("\n[" + secret)}, "", "line 2"},
		{"a.cfg", Override{Text: new(strings.Repeat("x", maxBytes+1))}, "", "1 MiB"},
		{"a.json", Override{MergePatch: []byte(secret)}, "", "not a JSON object"},
		{"a.json", Override{JSONPatch: []byte(`[{"op": "` + secret + `"}]`)}, "", "not valid"},
		{"a.json", Override{JSONPatch: []byte(`[{"op": "add", "path": "/a", "value": 1}, {"op": "remove", "path": "/b"}` + copies + `]`)}, "/b", "operation 2"},
		{"a.json", Override{JSONPatch: []byte(`[{"op": "test", "path": "/a", "value": "` + secret + `"}]`)}, "/a", "tests for"},
		{"a.json", Override{JSONPatch: []byte(`[{"op": "add", "path": "/l", "value": ["` + strings.Repeat("x", 1000) + `"]}` + copies + `]`)}, "/l/-", "at most 1 MiB"},
		{"a.json", Override{JSONPatch: []byte("[" + strings.Repeat(copies, 34)[1:] + "]")}, "", "1000 operations"},
		{"a.cfg", Override{Lines: LineEdit{Add: []string{secret}}}, "", "not a list of lines"},
		{"jvm.config", Override{Keys: keys{"k": secret}}, "", "has no keys"},
		{"jvm.config", Override{Lines: LineEdit{Add: []string{secret + "\n"}}}, "", "line break"},
		{"jvm.config", Override{Lines: LineEdit{RemoveRegex: []string{secret + "("}}}, "", "removeRegex[0]"},
	} {
		c.override.Layer = "role"
		_, _, err := Render(File{Path: c.path}, c.override, Override{Layer: "group", Keys: keys{"other": "1"}})
		checkRefusal(t, err, Error{c.path, "role", c.key, c.problem})
	}
}

func TestRefusedFiles(t *testing.T) {
	cycle := tree{}
	cycle["k"] = cycle
	for _, c := range []struct {
		file                File
		layer, key, problem string
	}{
		{File{Values: cycle}, "product", "k", "32 levels"},
		{File{Values: tree{"a": math.NaN(), "b": struct{}{}}}, "product", "a", "finite"},
		{File{Values: tree{"k": time.Second}}, "product", "k", "time.Duration"},
		{File{Values: tree{"k": nil}}, "product", "k", "null"},
		{File{Values: tree{"k": 1}, Text: "x"}, "product", "", "only one"},
		{File{Format: JSON{}, Text: secret}, "product", "", "not valid JSON"},
		{File{Format: encodeOnly{}, Text: secret}, "role", "", "no parser"},
		{File{Text: "#!/bin/sh"}, "role", "", "has no keys"},
		{File{Format: Properties{Separator: "->"}}, "", "", "separator"},
	} {
		_, _, err := Render(c.file, Override{Layer: "role", Keys: keys{"other": "1"}})
		checkRefusal(t, err, Error{"", c.layer, c.key, c.problem})
	}
}

func TestLongestSuffixWins(t *testing.T) {
	suffixes := DefaultSuffixes()
	suffixes["site.xml"] = INI{}
	for path, want := range map[string]Format{"d/core-site.xml": INI{}, "a.XML": XML{}, "a.xml/b": Properties{}} {
		if got := suffixes.FindFormat(File{Path: path}); got != want {
			t.Errorf("%s: got %T, want %T", path, got, want)
		}
	}
}

func BenchmarkRender(b *testing.B) {
	file := File{Path: "config.properties", Values: tree{}}
	for i := range 15 {
		file.Values[fmt.Sprint("query.setting-", i)] = []any{"http://coordinator:8080", 8080, true}[i%3]
	}
	b.ReportAllocs()
	for b.Loop() {
		if _, _, err := Render(file); err != nil {
			b.Fatal(err)
		}
	}
}
