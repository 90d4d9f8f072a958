package crd

import (
	"math"
	"regexp"
	"sync"
	"unicode/utf8"

	"k8s.io/kube-openapi/pkg/validation/spec"
)

// validationNode is a schema prepared for a walk. It never changes. The server's validator goes
// through all fields of a schema, and copies each; a walk goes through the fields of the value.
// For the many values whose schema only demands a type and bounds, it needs no validator at all.
type validationNode struct {
	schema *spec.Schema // demands on the value itself
	lazy   bool         // prepare the fields of schema when a walk meets them, for schemas that no kind has

	fields     map[string]*validationNode
	additional *validationNode // fields of any other name; nil if nothing is asked of them
	items      *validationNode // likewise

	anyOf, oneOf, allOf []*validationNode
	not                 *validationNode

	// What makes a value fit without its being asked further; kind is empty if nothing does.
	kind     string // its type in JSON
	format   string // int32, of an integer
	required []string
	enum     map[string]bool // of text; nil allows any

	pattern func() (*regexp.Regexp, error) // of text; nil allows any
}

func newValidationNode(s *spec.Schema) *validationNode {
	own := *s
	out := &validationNode{schema: &own, anyOf: newValidationNodes(own.AnyOf), oneOf: newValidationNodes(own.OneOf), allOf: newValidationNodes(own.AllOf)}
	if own.Not != nil {
		out.not = newValidationNode(own.Not)
	}
	own.AnyOf, own.OneOf, own.AllOf, own.Not = nil, nil, nil, nil
	switch rest := own.AdditionalProperties; {
	case len(own.PatternProperties) > 0, rest != nil && !rest.Allows:
		out.lazy = true
	case rest != nil && rest.Schema != nil:
		out.additional = newValidationNode(rest.Schema)
		own.AdditionalProperties = nil
	}
	if !out.lazy {
		out.fields = make(map[string]*validationNode, len(own.Properties))
		for name, below := range own.Properties {
			out.fields[name] = newValidationNode(&below)
		}
		own.Properties = nil
	}
	if items := own.Items; items != nil && items.Schema != nil && len(items.Schemas) == 0 && own.AdditionalItems == nil {
		out.items = newValidationNode(items.Schema)
		own.Items = nil
	}
	out.findFastPath()
	return out
}

func newValidationNodes(all []spec.Schema) []*validationNode {
	var out []*validationNode
	for i := range all {
		out = append(out, newValidationNode(&all[i]))
	}
	return out
}

// findFastPath finds out which values are valid without a validator.
func (s *validationNode) findFastPath() {
	if len(s.schema.Type) != 1 {
		return
	}
	kind, enum := s.schema.Type[0], map[string]bool(nil)
	for _, value := range s.schema.Enum {
		text, ok := value.(string)
		if !ok || kind != "string" {
			return
		}
		if enum == nil {
			enum = map[string]bool{}
		}
		enum[text] = true
	}
	if sized := kind == "integer" && (s.schema.Format == "int32" || s.schema.Format == "int64"); s.schema.Format != "" && !sized || needsValidator(s.schema) {
		return
	}
	s.kind, s.format, s.required, s.enum = kind, s.schema.Format, s.schema.Required, enum
	if s.schema.Pattern != "" {
		s.pattern = sync.OnceValues(func() (*regexp.Regexp, error) { return regexp.Compile(s.schema.Pattern) })
	}
}

// isSmallInteger reports whether a bound is absent or an int32.
func isSmallInteger(bound *float64) bool {
	return bound == nil || *bound == math.Trunc(*bound) && math.Abs(*bound) <= math.MaxInt32
}

func isWithin[T int64 | float64](value T, least, most *T) bool {
	return (least == nil || *least <= value) && (most == nil || value <= *most)
}

func (s *validationNode) matchesPattern(text string) bool {
	if s.pattern == nil {
		return true
	}
	pattern, err := s.pattern()
	return err == nil && pattern.MatchString(text)
}

// acceptsQuickly reports whether a value is valid, apart from what is below it. It may return
// false for a valid value: then the validator decides.
func (s *validationNode) acceptsQuickly(value any) bool {
	switch value := value.(type) {
	case string:
		return s.kind == "string" && (s.enum == nil || s.enum[value]) &&
			isWithin(int64(utf8.RuneCountInString(value)), s.schema.MinLength, s.schema.MaxLength) && s.matchesPattern(value)
	case bool:
		return s.kind == "boolean"
	case int64:
		fits := s.kind == "number" || s.kind == "integer" && (s.format != "int32" || math.MinInt32 <= value && value <= math.MaxInt32)
		return fits && isWithin(float64(value), s.schema.Minimum, s.schema.Maximum)
	case []any:
		return s.kind == "array" && isWithin(int64(len(value)), s.schema.MinItems, s.schema.MaxItems)
	case map[string]any:
		for _, name := range s.required {
			if _, there := value[name]; !there {
				return false
			}
		}
		return s.kind == "object"
	default:
		return false
	}
}
