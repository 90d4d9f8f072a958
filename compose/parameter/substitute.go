package parameter

import (
	"encoding/json"
	"fmt"
	"regexp"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/armature-go/armature/schema"
)

// Limits for one document. Defaults that repeat each other grow exponentially.
const (
	maxInserted = 4 << 20
	maxProblems = 100
)

const placeholder = `\$\{[^}]*\}`

var (
	wholePattern = regexp.MustCompile(`^` + placeholder + `$`)
	tokenPattern = regexp.MustCompile(`\$\$\{|` + placeholder)
)

// Substitute replaces the placeholders in the values of a document, and leaves its keys alone. A
// string that is exactly ${name} takes the type of the parameter, and $${ stands for ${. Inserted
// values are not searched again. If there are problems, the document stays as it is.
func (v *Values) Substitute(doc *schema.Document) schema.Problems {
	s := substitution{Values: v}
	value := s.replace(doc.Value, nil)
	if s.failed {
		return doc.LocateProblems(s.problems)
	}
	doc.Value, doc.Substituted = value, true
	return nil
}

// substitution is the walk through one document.
type substitution struct {
	*Values
	reported map[string]bool // parameters that have a problem of their own
	inserted int             // bytes
	failed   bool
	problems schema.Problems
}

func (s *substitution) report(problems ...schema.Problem) {
	s.problems, s.failed = append(s.problems, problems...), s.failed || len(problems) > 0
}

// replace returns a copy of a value without placeholders.
func (s *substitution) replace(value any, at schema.Path) any {
	switch value := value.(type) {
	case map[string]any:
		fields := make(map[string]any, len(value))
		for _, name := range sortedKeys(value) {
			fields[name] = s.replace(value[name], at.Field(name))
		}
		return fields
	case []any:
		items := make([]any, len(value))
		for i, item := range value {
			items[i] = s.replace(item, at.Item(i))
		}
		return items
	case string:
		if wholePattern.MatchString(value) {
			return s.lookUp(value, at)
		}
		return tokenPattern.ReplaceAllStringFunc(value, func(token string) string { return s.formatToken(token, at) })
	default:
		return value
	}
}

// formatToken returns the text for an escape or a placeholder within a longer string.
func (s *substitution) formatToken(token string, at schema.Path) string {
	if token == "$${" {
		return "${"
	}
	switch value := s.lookUp(token, at).(type) {
	case map[string]any, []any:
		s.report(schema.Problem{Code: schema.ValueInvalid, Path: at, Message: token + " is a list or an object, and cannot be part of a string", Hint: "make the placeholder the whole value"})
		return ""
	default:
		return fmt.Sprint(value)
	}
}

// lookUp returns a copy of the value for a placeholder, or nil after a problem.
func (s *substitution) lookUp(token string, at schema.Path) any {
	name := token[len("${") : len(token)-1]
	_, isDeclared := s.pkg.parameters[name]
	switch value, isResolved := s.byName[name]; {
	case s.reported[name] || s.inserted > maxInserted || len(s.problems) >= maxProblems:
		s.failed = true
	case !isDeclared:
		p := s.pkg.reportUnknown(name, at)
		p.Hint += " (write $${ for a literal ${)"
		s.report(p)
	case !isResolved:
		s.report(schema.Problem{Code: schema.ParameterMissing, Path: at, Message: "a default can use only earlier parameters", Hint: "declare " + name + " before this one"})
	case value == nil:
		s.report(s.pkg.reportMissing(name, at))
	default:
		text, _ := json.Marshal(value) // it was read from a document
		if s.inserted += len(text); s.inserted <= maxInserted {
			return runtime.DeepCopyJSONValue(value)
		}
		s.report(schema.Problem{Code: schema.YAMLLimit, Path: at, Message: fmt.Sprintf("parameters add more than %d MiB to the document", maxInserted>>20), Hint: "use smaller values, or repeat them less often"})
	}
	return nil
}

// AllowPlaceholders changes a JSON Schema so that it accepts ${name} in place of any value.
func AllowPlaceholders(jsonSchema any) {
	switch node := jsonSchema.(type) {
	case []any:
		for _, item := range node {
			AllowPlaceholders(item)
		}
	case map[string]any:
		for _, child := range node {
			AllowPlaceholders(child)
		}
		if name, _ := node["type"].(string); name != "string" && (name == "number" || typeHints[schema.Type(name)] != "") {
			node["type"], node["pattern"] = []any{name, "string"}, wholePattern.String()
		}
		if values, ok := node["enum"].([]any); ok {
			delete(node, "enum")
			node["anyOf"] = []any{map[string]any{"enum": values}, map[string]any{"type": "string", "pattern": placeholder}}
		}
	}
}
