package schema

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/armature-go/armature/object"
)

// Decode checks a value and returns it as plain JSON: map[string]any, []any, string,
// int64, float64, bool or nil, whatever Go types it was made of, with whole numbers as
// int64, and without nulls. The problems have their path below at and come in the
// order of the fields' names; without an error among them, the value is what the
// property allows. The value that is given stays as it is.
//
// A null is absence, at every depth, but not of an item of a list. A field that there
// is not is refused even if it is null, and so is one that differs in case alone. In
// place of an object, nil is one without fields.
func (p Property) Decode(value any, at Path) (any, Problems) {
	plain, err := plainValue(value)
	if err != nil {
		return nil, Problems{{Code: ValueInvalid, Path: at, Message: fmt.Sprintf("this cannot be written as JSON: %v", err)}}
	}
	if plain == nil && p.Type == Object {
		plain = map[string]any{}
	}
	c := checker{path: slices.Clone(at)}
	c.checkValue(&p, plain)
	return withoutNulls(plain), c.problems
}

// CheckReserved returns a problem for each reserved field that a value has, null or
// not. Fields that there are not are no business of its.
func (p Property) CheckReserved(value any, at Path) Problems {
	plain, err := plainValue(value)
	if err != nil {
		return nil // which Decode reports
	}
	c := checker{path: slices.Clone(at)}
	c.checkReserved(&p, plain)
	return c.problems
}

// plainValue returns a copy of a value in the form in which JSON decodes it.
func plainValue(value any) (any, error) { return plainAt(value, 0) }

// maxPlainDepth is the depth at which encoding/json begins to look for cycles.
const maxPlainDepth = 1000

func plainAt(value any, depth int) (any, error) {
	switch v := value.(type) {
	case nil, bool, int64:
		return v, nil
	case string:
		if utf8.ValidString(v) {
			return v, nil
		}
	case map[string]any:
		if depth < maxPlainDepth {
			return plainObject(v, depth+1)
		}
	case []any:
		if depth < maxPlainDepth {
			return plainList(v, depth+1)
		}
	}
	return asJSON(value)
}

func plainObject(m map[string]any, depth int) (any, error) {
	if m == nil {
		return nil, nil //nolint:nilnil // which is what JSON says
	}
	plain := make(map[string]any, len(m))
	for key, value := range m {
		inner, err := plainAt(value, depth)
		if err != nil {
			return nil, err
		}
		if !utf8.ValidString(key) { // of which two could become one
			return asJSON(m)
		}
		plain[key] = inner
	}
	return plain, nil
}

func plainList(list []any, depth int) (any, error) {
	if list == nil {
		return nil, nil //nolint:nilnil // which is what JSON says
	}
	plain := make([]any, len(list))
	for i, item := range list {
		inner, err := plainAt(item, depth)
		if err != nil {
			return nil, err
		}
		plain[i] = inner
	}
	return plain, nil
}

// asJSON encodes a value as JSON and decodes it again.
func asJSON(value any) (any, error) {
	data, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	var plain any
	err = utiljson.Unmarshal(data, &plain)
	return plain, err
}

// withoutNulls removes the null fields from the objects in a value.
func withoutNulls(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for key, value := range v {
			if value == nil {
				delete(v, key)
			} else {
				withoutNulls(value)
			}
		}
	case []any:
		for _, item := range v {
			withoutNulls(item)
		}
	}
	return v
}

// checker compares a value with a property.
type checker struct {
	path     Path // of the value at hand
	problems Problems
}

func (c *checker) report(code Code, message, hint string) {
	c.problems = c.problems.appendLimited(Problem{Code: code, Path: slices.Clone(c.path), Message: message, Hint: hint})
}

// withStep calls f with the path extended by a step.
func (c *checker) withStep(s Step, f func()) {
	c.path = append(c.path, s)
	f()
	c.path = c.path[:len(c.path)-1]
}

func (c *checker) checkValue(p *Property, v any) {
	if v == nil {
		return
	}
	if is := typeOf(v); !p.Type.accepts(is) {
		c.report(ValueType, fmt.Sprintf("this is %s, and has to be %s", withArticle[is], withArticle[p.Type]), typeHint(p, v))
		return
	}
	if len(p.Enum) > 0 && !slices.ContainsFunc(p.Enum, func(allowed any) bool { return equalValues(allowed, v) }) {
		c.checkEnum(p, v)
	}
	switch v := v.(type) {
	case map[string]any:
		c.checkObject(p, v)
	case []any:
		items := p.Items
		if items == nil {
			items = &Property{}
		}
		for i, item := range v {
			c.withStep(Step{Index: i, Item: true}, func() {
				if item == nil {
					c.report(ValueNull, "an item of a list cannot be null", "give it a value, or remove it")
				}
				c.checkValue(items, item)
			})
		}
	}
}

func (c *checker) checkEnum(p *Property, v any) {
	allowed := enumTexts(p)
	hint := ""
	if text, ok := v.(string); ok {
		if near := object.Nearest(text, allowed); near != "" {
			hint = "did you mean " + near + "?"
		}
	}
	c.report(ValueEnum, fmt.Sprintf("this is %s, and has to be one of %s", formatValue(v), strings.Join(allowed, ", ")), hint)
}

func enumTexts(p *Property) []string {
	var all []string
	for _, value := range p.Enum {
		all = append(all, cmp.Or(fmt.Sprint(value), `""`))
	}
	return all
}

func (c *checker) checkObject(p *Property, m map[string]any) {
	var missing []string
	for name, declared := range p.Properties {
		if declared.Required && m[name] == nil {
			missing = append(missing, name)
		}
	}
	slices.Sort(missing)
	for _, name := range missing {
		message := "this field is required"
		if _, there := m[name]; there {
			message = "this field is required, and null is as good as nothing"
		}
		c.withStep(Step{Key: name}, func() { c.report(FieldRequired, message, "") })
	}
	names := slices.AppendSeq(make([]string, 0, 16), maps.Keys(m)) // on the stack
	slices.Sort(names)
	for _, name := range names {
		c.withStep(Step{Key: name}, func() { c.checkField(p, name, m[name]) })
	}
}

func (c *checker) checkField(p *Property, name string, v any) {
	if declared, ok := p.Properties[name]; ok {
		c.checkValue(&declared, v)
		return
	}
	if right, ok := findCaseInsensitive(p, name); ok {
		c.report(FieldCase, fmt.Sprintf("the field is spelt %s", right), "")
		return
	}
	switch {
	case p.additional != nil:
		c.checkValue(p.additional, v)
	case p.Open || p.Type == "":
		c.checkValue(&Property{}, v)
	default:
		c.report(FieldUnknown, "there is no such field", nameHint(name, slices.Sorted(maps.Keys(p.Properties))))
	}
}

// findCaseInsensitive returns the declared name that differs from the given one in case alone.
func findCaseInsensitive(p *Property, name string) (string, bool) {
	for _, declared := range slices.Sorted(maps.Keys(p.Properties)) {
		if strings.EqualFold(declared, name) {
			return declared, true
		}
	}
	return "", false
}

func (c *checker) checkReserved(p *Property, v any) {
	switch v := v.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			if declared, ok := p.Properties[name]; ok {
				c.withStep(Step{Key: name}, func() {
					if declared.Reserved {
						c.report(FieldReserved, "only the platform may set this field", "remove it")
					}
					c.checkReserved(&declared, v[name])
				})
			}
		}
	case []any:
		for i, item := range v {
			if p.Items != nil {
				c.withStep(Step{Index: i, Item: true}, func() { c.checkReserved(p.Items, item) })
			}
		}
	}
}

// withArticle are the types in a sentence.
var withArticle = map[Type]string{
	String: "a string", Integer: "an integer", Boolean: "a boolean", Number: "a number", Array: "a list", Object: "an object",
}

func typeOf(v any) Type {
	switch v.(type) {
	case string:
		return String
	case int64:
		return Integer
	case float64:
		return Number
	case bool:
		return Boolean
	case []any:
		return Array
	default:
		return Object
	}
}

// accepts reports whether a value of one type is valid for this one.
func (t Type) accepts(is Type) bool { return t == "" || t == is || t == Number && is == Integer }

func typeHint(p *Property, v any) string {
	want := p.Type
	meant := func(allowed string) bool {
		unquoted, _ := resolveScalar(allowed)
		return allowed == fmt.Sprint(v) || unquoted == v
	}
	if allowed := enumTexts(p); len(allowed) > 0 && !slices.ContainsFunc(allowed, meant) { // in no type it would do
		return "write one of " + strings.Join(allowed, ", ")
	}
	text, ok := v.(string)
	if !ok {
		if is := typeOf(v); want == String && is != Array && is != Object {
			return "put it in quotes"
		}
		return ""
	}
	switch is, _ := resolveScalar(text); is.(type) {
	case int64, float64, bool:
		if want.accepts(typeOf(is)) {
			return "take it out of the quotes"
		}
	}
	return ""
}

// equalValues compares numbers by value, and everything else as it is.
func equalValues(allowed, v any) bool {
	plain, err := plainValue(allowed)
	if err != nil {
		return false
	}
	x, isNumber := asFloat(plain)
	y, areNumbers := asFloat(v)
	if isNumber && areNumbers {
		return x == y
	}
	return typeOf(plain) == typeOf(v) && fmt.Sprint(plain) == fmt.Sprint(v)
}

func asFloat(v any) (float64, bool) {
	switch v := v.(type) {
	case int64:
		return float64(v), true
	case float64:
		return v, true
	default:
		return math.NaN(), false
	}
}

// formatValue returns a value as a message shows it.
func formatValue(v any) string {
	if text, ok := v.(string); ok {
		if len(text) > 60 {
			text = string([]rune(text[:60])) + "…"
		}
		return strconv.Quote(text)
	}
	return fmt.Sprint(v)
}
