package compose

import (
	"fmt"
	"maps"
	"regexp"
	"strings"

	"github.com/armature-go/armature/compose/policy"
	"github.com/armature-go/armature/schema"
)

// JSONSchema returns the JSON Schema of a kind of documents, for editors: the properties of a
// component, trait or entry have the schema of its type. The problem says that there is no such
// kind.
func (r *Registry) JSONSchema(kind string) (map[string]any, *schema.Problem) {
	var s map[string]any
	switch kind {
	case KindApplication:
		s = r.envelope.JSONSchema()
		spec := fieldSchema(s, "spec")
		component := fieldSchema(spec, "components")["items"]
		propertiesByType(component, r.Components())
		m, _ := component.(map[string]any)
		propertiesByType(fieldSchema(m, "traits")["items"], r.authoredTraits())
		propertiesByType(fieldSchema(spec, "policies")["items"], r.Entries())
	case kindProfile:
		s = profileSchema().JSONSchema()
		fieldSchema(fieldSchema(s, "spec"), "capabilities")["patternProperties"] = r.renderingSchemas()
	case KindCapability:
		s = capabilitySchema().JSONSchema()
	case policy.Kind:
		s = policy.Schema().JSONSchema()
	default:
		rule := r.documents[kind]
		if rule == nil {
			return nil, &schema.Problem{Code: schema.ObjectKind, Message: fmt.Sprintf("there is no kind of document %s", kind), Hint: "the kinds are " + strings.Join(r.documentKinds(), ", ")}
		}
		s = r.documentSchema(rule).JSONSchema()
	}
	s["$schema"] = "https://json-schema.org/draft/2020-12/schema"
	s["title"] = kind
	fieldSchema(s, "kind")["const"] = kind
	fieldSchema(s, "apiVersion")["enum"] = []any{Version, versionAlias}
	return s, nil
}

// authoredTraits returns the types of traits as authors write them: a profile may supply any
// property, and only a profile the reserved ones.
func (r *Registry) authoredTraits() []About {
	all := r.Traits()
	for i := range all {
		authored := all[i].validationSchema().Optional()
		authored.Properties = maps.Clone(authored.Properties)
		maps.DeleteFunc(authored.Properties, func(_ string, p schema.Property) bool { return p.Reserved })
		all[i].Deep = &authored
	}
	return all
}

// renderingSchemas returns the schemas of a profile's capabilities, by a pattern for their keys.
func (r *Registry) renderingSchemas() map[string]any {
	all := map[string]any{}
	for _, about := range r.Traits() {
		capability := objectSchema(about.Summary, map[string]schema.Property{"rendering": about.validationSchema().Optional()})
		all["^"+regexp.QuoteMeta(about.Type)+`(\.[^.]+)?$`] = capability.JSONSchema()
	}
	return all
}

// fieldSchema returns the schema of a field.
func fieldSchema(s map[string]any, field string) map[string]any {
	return objectField(objectField(s, "properties"), field)
}

// propertiesByType adds a condition for each type that selects the schema of its properties.
func propertiesByType(element any, types []About) {
	s, _ := element.(map[string]any)
	var names, alternatives []any
	for _, about := range types {
		properties := about.validationSchema().JSONSchema()
		properties["description"] = about.Summary
		then := map[string]any{"properties": map[string]any{"properties": properties}}
		if properties["required"] != nil {
			then["required"] = []any{"properties"}
		}
		names = append(names, about.Type)
		alternatives = append(alternatives, map[string]any{
			"if":   map[string]any{"required": []any{"type"}, "properties": map[string]any{"type": map[string]any{"const": about.Type}}},
			"then": then,
		})
	}
	if len(names) == 0 {
		return
	}
	fieldSchema(s, "type")["enum"] = names
	s["allOf"] = alternatives
}
