package compose

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/schema"
)

// Capability defines one type of traits: what a profile may render into them. To apply such traits
// takes a [TraitHandler] or a [Rule].
type Capability struct {
	Type        string // of the traits
	Description string
	Rendering   schema.Property // of what a profile may say

	document *schema.Document
}

// File returns the file that contains the definition.
func (c *Capability) File() string { return c.document.File }

// canonicalText returns the definition as a text that is equal for equal definitions.
func (c *Capability) canonicalText() []byte {
	text, err := json.Marshal([]any{c.Description, c.Rendering})
	if err != nil {
		panic(err) // it was read from a document
	}
	return text
}

// Define returns a registry with more capabilities; the registry itself does not change. Two equal
// definitions of one type count as one; two different ones are a problem.
func (r *Registry) Define(capabilities ...*Capability) (*Registry, schema.Problems) {
	if len(capabilities) == 0 {
		return r, nil
	}
	defined := *r
	defined.capabilities = maps.Clone(r.capabilities)
	if defined.capabilities == nil {
		defined.capabilities = map[string]*Capability{}
	}
	var problems schema.Problems
	for _, c := range capabilities {
		other := defined.capabilities[c.Type]
		if other != nil && !bytes.Equal(other.canonicalText(), c.canonicalText()) {
			problems = append(problems, c.document.LocateProblems(schema.Problems{{
				Code: schema.NameDuplicate, Path: schema.At("metadata", "name"),
				Message: fmt.Sprintf("%s defines %s, too, and says something else", fileLine(other.document, schema.At("metadata", "name")), c.Type),
			}})...)
			continue
		}
		defined.capabilities[c.Type] = c
	}
	return &defined, problems
}

// renderableTypes are the types of values that a definition can ask for.
var renderableTypes = []any{string(schema.String), string(schema.Integer), string(schema.Boolean)}

func capabilitySchema() schema.Property {
	property := objectSchema("what may be rendered; null is anything", map[string]schema.Property{
		"type":        {Type: schema.String, Description: "what the value is; without it, anything", Enum: renderableTypes},
		"required":    {Type: schema.Boolean, Description: "whether a profile has to say it", Default: false},
		"default":     {Description: "what it is if the profile does not say it"},
		"description": stringSchema("a sentence for those who write profiles"),
	})
	properties := openObjectSchema("what may be rendered, by name")
	properties = properties.WithAdditional(property)
	return objectSchema("what a profile may render into traits of one type", map[string]schema.Property{
		"apiVersion": required(stringSchema("the version of the document")),
		"kind":       required(stringSchema("the kind of the document")),
		"metadata":   required(objectSchema("what is defined", map[string]schema.Property{"name": required(stringSchema("the type of the traits"))})),
		"spec": required(objectSchema("what the definition says", map[string]schema.Property{
			"description": stringSchema("a sentence for those who write profiles"),
			"rendering":   objectSchema("what may be rendered", map[string]schema.Property{"properties": properties}),
		})),
	})
}

// readCapability reads a definition from a document.
func (r *Registry) readCapability(doc *schema.Document) (*Capability, schema.Problems) {
	value, problems := capabilitySchema().Decode(doc.Value, nil)
	root, _ := value.(map[string]any)
	c := &Capability{document: doc, Rendering: objectSchema("what is rendered", map[string]schema.Property{})}
	c.Type, _ = objectField(root, "metadata")["name"].(string)
	if c.Type != "" && len(validation.IsDNS1123Subdomain(c.Type)) > 0 {
		problems = append(problems, schema.Problem{Code: schema.ObjectMetadata, Path: schema.At("metadata", "name"), Message: "this is no type that a trait can have"})
	}
	spec := objectField(root, "spec")
	c.Description, _ = spec["description"].(string)
	at := schema.At("spec", "rendering", "properties")
	p := parser{document: doc}
	authored := p.objectAt(at) // with the properties that are null
	said := objectField(objectField(spec, "rendering"), "properties")
	for _, name := range sortedKeys(authored) {
		m := objectField(said, name)
		property := schema.Property{Default: m["default"]}
		property.Description, _ = m["description"].(string)
		property.Required, _ = m["required"].(bool)
		if typ, ok := m["type"].(string); ok && slices.Contains(renderableTypes, any(typ)) {
			property.Type = schema.Type(typ)
		}
		if property.Default != nil {
			_, faults := property.Decode(property.Default, at.Field(name).Field("default"))
			problems = append(problems, faults...)
		}
		c.Rendering.Properties[name] = property
	}
	return c, doc.LocateProblems(problems)
}

// checkRendering checks the rendering of a profile against the definition, and adds its defaults.
func (c *Capability) checkRendering(rendering map[string]any, at schema.Path) (map[string]any, schema.Problems) {
	defaults := map[string]any{}
	for name, property := range c.Rendering.Properties {
		defaults[name] = property.Default
	}
	whole := merge.Rules{Each: &merge.Rules{Strategy: merge.Atomic}}
	folded, problems := fold(whole, at, defaults, rendering)
	if problems.Failed() {
		return nil, problems
	}
	value, problems := c.Rendering.Decode(folded, at)
	for i := range problems {
		if problems[i].Hint == "" {
			problems[i].Hint = "the definition is in " + c.File()
		}
	}
	rendered, _ := value.(map[string]any)
	return rendered, problems
}
