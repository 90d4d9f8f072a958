package crd

import (
	"regexp"
	"strings"

	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
)

// narrowSchemas leaves each validator only the properties that its rules name. The server's code copies all
// properties of an object for each field that a rule reads, which is slow for a large spec.
func narrowSchemas(v *cel.Validator) {
	if v == nil {
		return
	}
	narrowSchemas(v.Items)
	narrowSchemas(v.AdditionalProperties)
	for name, property := range v.Properties {
		narrowSchemas(&property)
		v.Properties[name] = property
	}
	names, known := findReadFields(v.Schema)
	if !known || len(v.Schema.Properties) == 0 {
		return
	}
	narrow := *v.Schema
	narrow.Properties = map[string]structuralschema.Structural{}
	for _, name := range names {
		if property, ok := v.Schema.Properties[name]; ok {
			narrow.Properties[name] = property
		}
	}
	v.Schema = &narrow
}

// selfUse matches self or oldSelf, with the field that follows it and the parenthesis that makes that a call.
var selfUse = regexp.MustCompile(`\b(?:self|oldSelf)\b(?:\.(\w+)(\s*\()?)?`)

// findReadFields returns the fields that the rules of an object read. They are not known if a rule uses
// the object as a whole, or an escaped name.
func findReadFields(s *structuralschema.Structural) (names []string, known bool) {
	for _, rule := range s.XValidations {
		for _, use := range selfUse.FindAllStringSubmatch(rule.Rule+"\n"+rule.MessageExpression, -1) {
			if use[1] == "" || use[2] != "" || strings.Contains(use[1], "__") {
				return nil, false
			}
			names = append(names, use[1])
		}
	}
	return names, true
}
