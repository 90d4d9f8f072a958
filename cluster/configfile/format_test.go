package configfile

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var (
	seed      = flag.Uint64("seed", 1, "seed of the random documents")
	documents = flag.Int("documents", 150, "number of random documents per format")
)

type tree = map[string]any

var parsers = []Parser{
	Properties{},
	Properties{Separator: " "},
	Properties{Separator: " : ", ASCII: true, EscapePunctuation: true},
	Properties{RepeatKeys: true},
	XML{},
	YAML{},
	JSON{},
	TOML{},
	Env{},
	Env{Export: true, Shell: true},
	INI{},
}

// fragments mean something in at least one format.
var fragments = append(strings.Split("  \t\n\r\f\x00\x1b\x7f\u0085\u00a0\u2028\ufeff\uffffé😀\\\\=:#!;[]{}<>&\"'`$%*|-?,.~/_0nu", ""),
	"key", "true", "No", "null", "123", "1.10", "0755", "0x1F", "1e3", "1:30", "2001-02-03", "<<", "---", "]]>", "'''", `\u0041`, "$(echo x)")

type generator struct{ *rand.Rand }

func newGenerator() generator { return generator{rand.New(rand.NewPCG(*seed, 0))} }

func (g generator) drawText() string {
	var text strings.Builder
	for range g.IntN(5) {
		text.WriteString(fragments[g.IntN(len(fragments))])
	}
	return text.String()
}

func (g generator) drawValue() any {
	switch g.IntN(8) {
	case 0:
		return tree{g.drawText(): g.drawValue(), g.drawText(): g.drawValue()}
	case 1:
		return []any{g.drawValue(), g.drawValue()}
	case 2:
		return []any{true, false, json.Number("-9007199254740993"), json.Number("0.25"), tree{}, []any{}}[g.IntN(6)]
	}
	return g.drawText()
}

// drawDocument returns a document and its text. Only XML, Env and INI may refuse a named entry.
func (g generator) drawDocument(t *testing.T, format Format) (tree, string) {
	t.Helper()
	values := tree{}
	for range 10000 {
		key, value, mayRefuse := g.drawText(), any(g.drawText()), true
		switch format.(type) {
		case Properties:
			mayRefuse = key == ""
		case YAML, JSON, TOML:
			value, mayRefuse = g.drawValue(), false
		case INI:
			value = tree{g.drawText(): value}
		}
		values[key] = value
		text, _, err := Render(File{Format: format, Values: values})
		switch {
		case err != nil && !mayRefuse:
			t.Fatalf("%q: %v", values, err)
		case err != nil:
			delete(values, key)
		case len(values) == 3:
			return values, text
		}
	}
	t.Fatalf("%#v refuses nearly everything", format)
	return nil, ""
}

func TestRoundTrip(t *testing.T) {
	g := newGenerator()
	for _, format := range parsers {
		for range *documents {
			want, text := g.drawDocument(t, format)
			got, err := format.Parse(text)
			if diff := cmp.Diff(want, got); err != nil || diff != "" {
				t.Fatalf("%#v parses %q: %v\n%s", format, text, err, diff)
			}
			again, _, err := Render(File{Format: format, Text: text}, Override{JSONPatch: []byte("[]")})
			if err != nil || again != text {
				t.Fatalf("%#v: an empty patch turns %q into %q, %v", format, text, again, err)
			}
		}
	}
}

type sample struct {
	reader, text string
	want         tree
}

func drawSamples(t *testing.T, reader string, format Format) []sample {
	t.Helper()
	g, samples := newGenerator(), make([]sample, *documents)
	for i := range samples {
		values, text := g.drawDocument(t, format)
		samples[i] = sample{reader, text, values}
	}
	return samples
}

func runProgram(t *testing.T, input string, command ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
	cmd.Stdin, cmd.Stderr = strings.NewReader(input), &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s", command, err, &stderr)
	}
	return string(out)
}

func checkReader(t *testing.T, samples []sample, command ...string) {
	t.Helper()
	var input strings.Builder
	for _, s := range samples {
		fmt.Fprintln(&input, s.reader, base64.StdEncoding.EncodeToString([]byte(s.text)))
	}
	decoder := json.NewDecoder(strings.NewReader(runProgram(t, input.String(), command...)))
	decoder.UseNumber()
	for _, s := range samples {
		var got tree
		err := decoder.Decode(&got)
		if diff := cmp.Diff(s.want, got); err != nil || diff != "" {
			t.Fatalf("%s reads %q: %v\n%s", s.reader, s.text, err, diff)
		}
	}
}

func TestJavaReadsProperties(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("java"); err != nil {
		t.Skip("needs java, of the Debian package default-jre-headless")
	}
	samples := drawSamples(t, "ISO-8859-1", Properties{ASCII: true})
	for _, format := range parsers[:3] {
		samples = append(samples, drawSamples(t, "UTF-8", format)...)
	}
	// Parse also agrees with Java on text that Encode never writes.
	g := newGenerator()
	for range *documents {
		text := strings.ReplaceAll(fmt.Sprintf("a%s %s\\\n %s\n%sz", g.drawText(), g.drawText(), g.drawText(), g.drawText()), "u", "u00e9")
		values, _ := Properties{}.Parse(text)
		samples = append(samples, sample{"UTF-8", text, values})
	}
	checkReader(t, samples, "java", "-XX:TieredStopAtLevel=1", "testdata/ReadProperties.java")
}

func TestPythonReadsFiles(t *testing.T) {
	t.Parallel()
	if exec.CommandContext(t.Context(), "python3", "-c", "import tomllib, yaml").Run() != nil {
		t.Skip("needs Python 3.11 with PyYAML, of the Debian package python3-yaml")
	}
	var samples []sample
	for _, name := range []string{"ini", "json", "toml", "xml", "yaml"} {
		samples = append(samples, drawSamples(t, name, defaultSuffixes["."+name])...)
	}
	checkReader(t, samples, "python3", "testdata/read.py")
}

func TestShellReadsEnv(t *testing.T) {
	var script, want strings.Builder
	for _, format := range []Env{{}, {Export: true, Shell: true}} {
		for _, s := range drawSamples(t, "sh", format) {
			script.WriteString(s.text)
			delete(s.want, "_") // the shell's own variable
			for _, key := range sortKeys(s.want) {
				value := s.want[key].(string)
				if !format.Shell {
					value = dotenvEscaper.Replace(value)
				}
				fmt.Fprintf(&script, "printf '%%s\\0' \"$%s\"\n", key)
				want.WriteString(value + "\x00")
			}
		}
	}
	if diff := cmp.Diff(want.String(), runProgram(t, script.String(), "sh")); diff != "" {
		t.Error(diff)
	}
}

// writtenTexts are files as people write them, and what an edit makes of them.
var writtenTexts = []struct{ path, text, want string }{
	{"a.properties", "# c\\\nb : 1,\\\n  2\n! c\na \\ud83d\\ude00\nc\nd=\\u12\ne=1\ne=2\\", "a=😀\nb=1,2\nc=\nd=\\\\u12\ne=2\n"},
	{"a.env", "# c\nexport B='$x' # c\n\nA=\"1\\n2\"\nC=a#b\nD=", "A=\"1\\n2\"\nB=\"\\$x\"\nC=\"a#b\"\nD=\"\"\n"},
	{"a.ini", "; c\nz: 1\n[s] # c\n  k = 1\n  k=2\nbare\n[empty]\n", "z = 1\n\n[empty]\n\n[s]\nbare =\nk = 1\nk = 2\n"},
	{"a.json", "{\"b\": 1.10,\n\"a\": null}", "{\n  \"a\": null,\n  \"b\": 1.10\n}\n"},
	{"a.toml", "# c\nd = 2001-02-03\nf = 1.0\ni = inf\nt.k = 0x10\n", "d = 2001-02-03\nf = 1.0\ni = inf\n\n[t]\nk = 16\n"},
	{"a.yaml", "---\n# c\na: yes\nb: 'yes'\nc: 0755\nd: 1.10\ne: !env X\nf:\n", "a: yes\nb: \"yes\"\nc: 0755\nd: 1.10\ne: !env \"X\"\nf: null\n"},
	{"a.yml", "a: &a {k: 1, l: 1}\nb: {k: 2, <<: *a}\n", "a:\n  k: 1\n  l: 1\nb:\n  k: 2\n  l: 1\n"},
	{
		"a.xml", "<!-- c -->\n<configuration><property><name> k </name><value><![CDATA[<]]></value><description>d</description></property></configuration>",
		`<?xml version="1.0" encoding="UTF-8"?>
<?xml-stylesheet type="text/xsl" href="configuration.xsl"?>
<configuration>
  <property>
    <name>k</name>
    <value>&lt;</value>
  </property>
</configuration>
`,
	},
}

func TestTextStaysUntilEdited(t *testing.T) {
	for _, c := range writtenTexts {
		for _, text := range []string{c.text, byteOrderMark + strings.ReplaceAll(c.text, "\n", "\r\n")} {
			file := File{Path: c.path, Values: tree{"old": 1}}
			if got, _, err := Render(file, Override{Text: &text}, Override{}); err != nil || got != text {
				t.Errorf("%s: got %q, %v, want %q", c.path, got, err, text)
			}
			if got, _, err := Render(file, Override{Text: &text, JSONPatch: []byte("[]")}); err != nil || got != c.want {
				t.Errorf("%s, edited: got %q, %v, want %q", c.path, got, err, c.want)
			}
		}
	}
}

func TestUneditableTextStays(t *testing.T) {
	for path, text := range map[string]string{
		"final.xml":     "<configuration><property><name>k</name><value/><final>true</final></property></configuration>",
		"logback.xml":   `<configuration><root level="INFO"/></configuration>`,
		"other.xml":     "<allocations/>",
		"large.toml":    strings.Repeat("#", maxTOMLText+1),
		"list.json":     "[1]",
		"two.yaml":      "a: 1\n---\nb: 2\n",
		"number.yaml":   "404: page",
		"expands.env":   `A="$HOME"`,
		"command.env":   "ulimit -n 1024",
		"continued.ini": "[s]\na = 1\n  2\n",
		"twice.ini":     "[s]\n[s]\n",
	} {
		if got, _, err := Render(File{Path: path}, Override{Text: &text}); err != nil || got != text {
			t.Errorf("%s: got %q, %v", path, got, err)
		}
		_, _, err := Render(File{Path: path}, Override{Layer: "role", Text: &text}, Override{Layer: "group", Keys: keys{"k": "v"}})
		checkRefusal(t, err, Error{path, "group", "", "replace the whole text"})
	}
}

// FuzzParse gives each text to every parser. What an edit writes, the next edit keeps.
func FuzzParse(f *testing.F) {
	for _, c := range writtenTexts {
		f.Add(c.text)
	}
	f.Add("{a: 0:}")
	f.Fuzz(func(t *testing.T, text string) {
		for _, format := range parsers {
			checkStable(t, File{Format: format}, Override{Text: &text, MergePatch: []byte("{}")})
		}
	})
}

func FuzzOverride(f *testing.F) {
	f.Add(`{"a": {"b": null, "c": [1]}}`, "/a/b")
	f.Add(`[{"op":"copy","from":"/a","path":"/l/0"},{"op":"test","path":"/l","value":[null]}]`, "a.b")
	f.Add(`[{"op":"replace","path":"","value":null},{"op":"add","path":"/a","value":1}]`, "/")
	f.Add(`[{"op":"test","path":"/l","value":[null,null]}]`, "")
	f.Add(`[{"op":"test","path":""}]`, "")
	f.Fuzz(func(t *testing.T, text, key string) {
		for _, override := range []Override{{MergePatch: []byte(text)}, {JSONPatch: []byte(text)}, {Keys: keys{key: text}}} {
			checkStable(t, File{Format: JSON{}, Values: tree{"a": tree{"b": 1}, "l": []any{1, nil}}}, override)
		}
	})
}

func checkStable(t *testing.T, file File, override Override) {
	t.Helper()
	first, _, err := Render(file, override)
	if text, textErr := RenderText(file, override); text != first || fmt.Sprint(textErr) != fmt.Sprint(err) {
		t.Fatalf("without a trace the result is %q, %v; want %q, %v", text, textErr, first, err)
	}
	if _, refused := errors.AsType[*Error](err); refused || len(first) > maxTOMLText {
		return
	}
	second, _, err := Render(file, Override{Text: &first, MergePatch: []byte("{}")})
	// YAML may switch between its two kinds of quotes.
	if quotes := strings.NewReplacer("'", `"`); err != nil || quotes.Replace(first) != quotes.Replace(second) {
		t.Fatalf("%#v: %q becomes %q, %v", file.Format, first, second, err)
	}
}
