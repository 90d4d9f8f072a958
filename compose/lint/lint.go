// Package lint writes what an operator or the API server refuses as rows of a table.
package lint

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/schema"
)

// Rule returns a lint that reports each selected value for which refused is true. See [Value.Select]
// for the pattern.
func Rule(pattern, why, hint string, refused func(Value) bool) compose.Lint {
	return compose.Lint{Why: why, Hint: hint, Find: func(object map[string]any) []schema.Path {
		var all []schema.Path
		for _, v := range Of(object).Select(pattern) {
			if refused(v) {
				all = append(all, v.path)
			}
		}
		return all
	}}
}

// Unique returns a lint that reports the values within each list that repeat an earlier one. It
// compares them after normalize, unless that is nil.
func Unique(lists, values, why string, normalize func(string) string) compose.Lint {
	return compose.Lint{Why: why, Hint: "rename or remove one of them", Find: func(object map[string]any) []schema.Path {
		var all []schema.Path
		for _, list := range Of(object).Select(lists) {
			seen := map[string]bool{}
			for _, v := range list.Select(values) {
				key := v.Text()
				if normalize != nil {
					key = normalize(key)
				}
				if seen[key] {
					all = append(all, v.path)
				}
				seen[key] = true
			}
		}
		return all
	}}
}

// Duration returns a lint for fields that are strings in a CRD and durations in Go.
func Duration(pattern string) compose.Lint {
	return Rule(pattern, "the operator cannot parse this duration", "use the units h, m and s: 90 days are 2160h", func(v Value) bool {
		_, err := time.ParseDuration(v.Text())
		return err != nil
	})
}

// Required returns a lint that reports the selected fields if they are absent or empty.
func Required(pattern string) compose.Lint {
	return Rule(pattern+"?", "this field is required and cannot be empty", "give it a value", func(v Value) bool { return v.Text() == "" && v.Len() == 0 })
}

// Enum returns a lint for fields that take only the given values.
func Enum(pattern string, allowed ...string) compose.Lint {
	return Rule(pattern, "the field does not take this value", "write one of "+strings.Join(allowed, ", "), NoneOf(allowed...))
}

// Range returns a lint for integers outside of the bounds. It ignores values of other types.
func Range(pattern string, low, high int) compose.Lint {
	return Rule(pattern, "the number is out of range", fmt.Sprintf("write a number from %d to %d", low, high),
		func(v Value) bool { return v.Int(low) < low || v.Int(low) > high })
}

// ExactlyOne returns a lint for objects that need exactly one of the fields.
func ExactlyOne(pattern string, fields ...string) compose.Lint {
	alternatives := strings.Join(fields, "|")
	return Rule(pattern, "this needs exactly one of "+strings.Join(fields, ", "), "write one of them, and remove the others",
		func(v Value) bool { return v.Count(alternatives) != 1 })
}

// Decodes returns a lint that reports the first value that keeps an object from being decoded as a T.
func Decodes[T any]() compose.Lint {
	return compose.Lint{Why: "the field cannot hold this value", Hint: "check its type, size and unit", Find: func(object map[string]any) []schema.Path {
		if Of(object).Decode(new(T)) {
			return nil
		}
		at, _ := schema.FindDecodeError(object, func(text []byte) error { return json.Unmarshal(text, new(T)) })
		return []schema.Path{at}
	}}
}

// Check returns an error for each value that one of the lints finds.
func Check(object map[string]any, lints []compose.Lint) schema.Problems {
	var problems schema.Problems
	for _, l := range lints {
		for _, at := range l.Find(object) {
			problems = append(problems, schema.Problem{Code: schema.ValueInvalid, Path: at, Message: l.Why, Hint: l.Hint})
		}
	}
	return problems
}

// Fails returns a test for values that a function of apimachinery's package validation refuses.
func Fails(validate func(string) []string) func(Value) bool {
	return func(v Value) bool { return len(validate(v.Text())) > 0 }
}

// Matches returns a test for values that match a regular expression.
func Matches(expression string) func(Value) bool {
	re := regexp.MustCompile(expression)
	return func(v Value) bool { return re.MatchString(v.Text()) }
}

// Not negates a test.
func Not(test func(Value) bool) func(Value) bool {
	return func(v Value) bool { return !test(v) }
}

// NoneOf returns a test for values that are none of the given ones.
func NoneOf(allowed ...string) func(Value) bool {
	return func(v Value) bool { return !v.Is(allowed...) }
}

// Value is a value in an object. It may be absent or have any type: its methods then return zero.
type Value struct {
	raw  any
	root map[string]any
	path schema.Path // only of a selected value
}

// Of returns an object as a value.
func Of(object map[string]any) Value { return Value{raw: object, root: object} }

// Select returns the values that a pattern selects. Dots separate its steps: a|b selects both
// fields, * all items of a list or entries of a map, and a? the field even if it is absent.
func (v Value) Select(pattern string) []Value {
	var buffer [16]schema.Step // most patterns select nothing, and then allocate nothing
	return appendSelected(nil, v.root, v.raw, append(buffer[:0], v.path...), pattern)
}

func appendSelected(all []Value, root map[string]any, raw any, at schema.Path, pattern string) []Value {
	if pattern == "" {
		return append(all, Value{raw, root, append(schema.Path{}, at...)})
	}
	step, rest, _ := strings.Cut(pattern, ".")
	step, always := strings.CutSuffix(step, "?")
	enter := func(s schema.Step, inner any) {
		if inner != nil || always {
			all = appendSelected(all, root, inner, append(at, s), rest)
		}
	}
	fields, _ := raw.(map[string]any)
	items, _ := raw.([]any)
	switch {
	case step != "*":
		for key := range strings.SplitSeq(step, "|") {
			enter(schema.Step{Key: key}, fields[key])
		}
	case fields != nil:
		for _, key := range slices.Sorted(maps.Keys(fields)) {
			enter(schema.Step{Key: key}, fields[key])
		}
	default:
		for i, item := range items {
			enter(schema.Step{Index: i, Item: true}, item)
		}
	}
	return all
}

// Path returns the path of a selected value.
func (v Value) Path() schema.Path { return v.path }

// Raw returns the value itself, not a copy.
func (v Value) Raw() any { return v.raw }

// Map returns the fields of an object, not a copy.
func (v Value) Map() map[string]any {
	fields, _ := v.raw.(map[string]any)
	return fields
}

// Strings returns a map of strings, such as labels; nil if it is empty.
func (v Value) Strings() map[string]string {
	if v.Len() == 0 {
		return nil
	}
	all := map[string]string{}
	for key := range v.Map() {
		all[key] = v.Field(key).Text()
	}
	return all
}

// At returns the value at a path. It counts as selected if v does.
func (v Value) At(path schema.Path) Value {
	at := slices.Concat(v.path, path)
	for _, step := range path {
		if items, ok := v.raw.([]any); ok && step.Item && step.Index < len(items) {
			v.raw = items[step.Index]
		} else {
			v = v.Field(step.Key)
		}
	}
	v.path = at
	return v
}

// Key returns the name of the field that holds a selected value.
func (v Value) Key() string { return v.path[len(v.path)-1].Key }

// Sibling returns a value in the object that holds a selected value.
func (v Value) Sibling(path string) Value {
	return v.Root().At(v.path[:len(v.path)-1]).Get(path)
}

// Field returns one field, whose name may contain dots.
func (v Value) Field(name string) Value {
	fields, _ := v.raw.(map[string]any)
	return Value{raw: fields[name], root: v.root}
}

// Get returns the value at a path of field names.
func (v Value) Get(path string) Value {
	for name := range strings.SplitSeq(path, ".") {
		v = v.Field(name)
	}
	return v
}

// Root returns the whole object.
func (v Value) Root() Value { return Of(v.root) }

// Spec returns a value in the spec of the whole object.
func (v Value) Spec(path string) Value { return v.Root().Field("spec").Get(path) }

// Metadata returns a field in the metadata of the whole object.
func (v Value) Metadata(name string) Value { return v.Root().Field("metadata").Field(name) }

// IsSet reports whether the value is neither absent nor an empty string.
func (v Value) IsSet() bool { return v.raw != nil && v.raw != "" }

// Has reports whether the value at a path is set.
func (v Value) Has(path string) bool { return v.Get(path).IsSet() }

// Count returns how many of the selected values are set.
func (v Value) Count(pattern string) int {
	return len(slices.DeleteFunc(v.Select(pattern), Not(Value.IsSet)))
}

// Contains reports whether one of the selected values has the text.
func (v Value) Contains(pattern, text string) bool {
	return slices.ContainsFunc(v.Select(pattern), func(item Value) bool { return item.Is(text) })
}

// Len returns the length of a list or map.
func (v Value) Len() int {
	items, _ := v.raw.([]any)
	fields, _ := v.raw.(map[string]any)
	return len(items) + len(fields)
}

// Text returns a string, number or boolean as text.
func (v Value) Text() string {
	switch raw := v.raw.(type) {
	case string:
		return raw
	case bool, int64, float64:
		return fmt.Sprint(raw)
	}
	return ""
}

// Is reports whether the value has one of the texts.
func (v Value) Is(texts ...string) bool { return slices.Contains(texts, v.Text()) }

// Int returns an integer, or the fallback if the value is none.
func (v Value) Int(fallback int) int {
	if n, err := strconv.Atoi(v.Text()); err == nil {
		return n
	}
	return fallback
}

// Quantity returns a Kubernetes quantity.
func (v Value) Quantity() *resource.Quantity {
	q, _ := resource.ParseQuantity(v.Text())
	return &q
}

// Decode decodes the value into a Go type, and reports whether it fits.
func (v Value) Decode(into any) bool {
	data, err := json.Marshal(v.raw)
	return err == nil && json.Unmarshal(data, into) == nil
}
