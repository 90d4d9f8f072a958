package schema_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/schema"
)

// found are problems of all forms, out of order.
var found = schema.Problems{
	{Code: schema.FieldUnknown, File: "b.yaml", Line: 2, Column: 3, Path: schema.At("spec", "sise"), Message: "there is no such field", Hint: "did you mean size?"},
	{Code: schema.ValueRule, File: "a b.yaml", Line: 12, Column: 1, Document: 1, Path: schema.At("spec", "postgresql"), Message: "the author of the kind has much to say about it, on more\nlines than one and in more words than fit on a line of a terminal"},
	{Code: schema.ValueType, File: "a b.yaml", Line: 4, Column: 14, Path: schema.At("spec", "instances"), Message: "this is a string, and has to be an integer", Hint: "take it out of the quotes"},
	{Code: schema.SchemaUnavailable, Severity: schema.SeverityWarning, File: "b.yaml", Line: 1, Column: 1, Message: "nobody knows the kind"},
	{Code: schema.FieldRequired, Path: schema.At("spec", "storage"), Message: "this field is required", Origin: []string{"app.yaml:7:5", `rule "database"`}},
	{Code: schema.FileUnreadable, File: "c.yaml", Message: "no such file"},
	{Code: "another.code", File: "c.yaml", Line: 3, Message: "a code of somebody else; \x1b[31mred\x07"},
}

func TestViews(t *testing.T) {
	armaturetest.Golden(t, "testdata/views/problems.txt", found.Text())
	for name, view := range map[string]func() ([]byte, error){
		"problems.json":  found.JSON,
		"problems.sarif": func() ([]byte, error) { return found.SARIF("v1.2.3") },
		"none.json":      schema.Problems(nil).JSON,
		"none.sarif":     func() ([]byte, error) { return schema.Problems(nil).SARIF("") },
	} {
		data, err := view()
		if err != nil {
			t.Fatal(err)
		}
		armaturetest.Golden(t, "testdata/views/"+name, string(data))
	}
	if text := schema.Problems(nil).Text(); text != "" {
		t.Errorf("no problem is told as %q", text)
	}
	for line := range strings.Lines(found.Text()) {
		if len(line) > 81 {
			t.Errorf("longer than 80 columns: %s", line)
		}
	}
}

// Law: the order of problems is one whatever order they are found in.
func TestProblemsAreShownInOneOrder(t *testing.T) {
	const seed = 5
	rnd := rand.New(rand.NewPCG(seed, 0))
	alike := append(schema.Problems{}, found...)
	for _, hint := range []string{"b", "a", "a"} { // the last one says nothing new
		alike = append(alike, schema.Problem{Code: schema.ValueEnum, File: "b.yaml", Message: "alike", Hint: hint, Origin: []string{hint}})
	}
	want := alike.Text()
	if got := strings.Count(want, "alike"); got != 2 {
		t.Errorf("two problems are told %d times", got)
	}
	for range 200 {
		shuffled := append(schema.Problems{}, alike...)
		rnd.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
		if got := shuffled.Text(); got != want {
			t.Fatalf("seed %d: %s", seed, cmp.Diff(want, got))
		}
	}
}

func TestJSONHoldsAllOfAProblem(t *testing.T) {
	data, err := found.JSON()
	if err != nil {
		t.Fatal(err)
	}
	var got struct {
		Problems schema.Problems `json:"problems"`
	}
	if err := json.Unmarshal(data, &got); err != nil {
		t.Fatal(err)
	}
	want := append(schema.Problems{}, found...)
	want.Sort()
	if diff := cmp.Diff(want, got.Problems); diff != "" {
		t.Error(diff)
	}
	var severity schema.Severity
	if err := severity.UnmarshalText([]byte("fatal")); err == nil {
		t.Error("a severity that there is not was read")
	}
}

func TestOnlyErrorsFail(t *testing.T) {
	if !found.Failed() || found[3:4].Failed() || schema.Problems(nil).Failed() {
		t.Error("a warning fails, or an error does not")
	}
}

func TestSeveritiesAreWords(t *testing.T) {
	for severity, word := range map[schema.Severity]string{schema.SeverityError: "error", schema.SeverityWarning: "warning", schema.SeverityNote: "note"} {
		text, err := severity.MarshalText()
		if err != nil || string(text) != word {
			t.Errorf("%s is written as %s, %v", word, text, err)
		}
		var read schema.Severity
		if err := read.UnmarshalText([]byte(word)); err != nil || read != severity {
			t.Errorf("%s is read as %v, %v", word, read, err)
		}
	}
	if err := new(schema.Severity).UnmarshalText([]byte("hint")); err == nil {
		t.Error("there is a severity hint")
	}
}

// Codes are API: a changed word has to be seen in review.
func TestCodesAreDocumented(t *testing.T) {
	const file, marker = "../docs/problems.md", "<!-- The rest is generated: go test ./schema -update -->\n\n"
	page, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	prose, _, _ := strings.Cut(string(page), marker)
	var b strings.Builder
	b.WriteString("| code | meaning |\n|---|---|\n")
	seen := map[schema.Code]bool{}
	for _, row := range schema.Codes() {
		fmt.Fprintf(&b, "| `%s` | %s |\n", row.Code, row.Meaning)
		if seen[row.Code] || !strings.HasSuffix(row.Meaning, ".") {
			t.Errorf("%s has two rows, or its meaning is no sentence", row.Code)
		}
		seen[row.Code] = true
	}
	armaturetest.Golden(t, file, prose+marker+b.String())
}

func TestOnlyErrorsAreAnError(t *testing.T) {
	problems := schema.Problems{
		{Code: schema.ReferenceDangling, Severity: schema.SeverityWarning, Message: "there is no stove"},
		{Code: schema.PolicyRegistry, Message: "the registry is not listed"},
	}
	err := problems.Err()
	if !errors.Is(err, schema.PolicyRegistry) || errors.Is(err, schema.ReferenceDangling) || strings.Contains(err.Error(), "stove") {
		t.Errorf("%v", err)
	}
	if err := problems[:1].Err(); err != nil {
		t.Errorf("a warning is the error %v", err)
	}
}
