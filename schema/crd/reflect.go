package crd

import (
	"reflect"

	"k8s.io/kube-openapi/pkg/validation/spec"
)

// Applies returns true: a walk exists only for a value that it applies to.
func (w *walk) Applies(any, reflect.Kind) bool { return true }

// needsValidator reports whether a schema demands more of a value than its type, its format, an
// enum, bounds, a pattern and required fields. Descriptions demand nothing.
func needsValidator(s *spec.Schema) bool {
	rest := s.SchemaProps
	rest.ID, rest.Schema, rest.Description, rest.Title, rest.Default = "", "", "", "", nil
	rest.Type, rest.Nullable, rest.Format, rest.Enum, rest.Required = nil, false, "", nil, nil
	rest.MinLength, rest.MaxLength, rest.MinItems, rest.MaxItems, rest.Pattern = nil, nil, nil, nil, ""
	if isSmallInteger(rest.Minimum) && isSmallInteger(rest.Maximum) { // the validator may refuse other bounds themselves
		rest.Minimum, rest.Maximum = nil, nil
	}
	return !reflect.DeepEqual(rest, spec.SchemaProps{})
}
