// Package parameter fills the placeholders of a package with typed values.
//
// A package is a directory with an application and a [File] that declares parameters. [Read] reads
// that file, [Package.Resolve] folds the defaults and the user's values, and [Values.Substitute]
// replaces ${name} in a document. Substitution works on the parsed document, so a value cannot
// change the structure around it, and problems keep their lines and columns.
package parameter

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

// The name and the kind of the document that makes a directory a package.
const (
	File = "kurel.yaml"
	Kind = "Package"
)

// Package declares parameters.
type Package struct {
	names      []string // in the order of their declarations
	parameters map[string]schema.Property
	document   *schema.Document
}

// Schema returns the schema of a [File].
func Schema() schema.Property {
	return property.Object("the parameters of the application beside this file", property.Fields{
		"apiVersion": property.Required(property.String("the version of the document")),
		"kind":       property.Required(property.String("the kind of the document", Kind)),
		"metadata": property.Required(property.Object("which package this is", property.Fields{
			"name":        property.Required(property.String("the name of the package")),
			"version":     property.String("its version"),
			"description": property.String("what it installs"),
		})),
		"spec": property.Object("what the package takes", property.Fields{
			"parameters": property.Objects("the parameters", property.Fields{
				"name":        property.Required(property.String("the name in ${name}")),
				"type":        property.Required(property.String("the type of its value", "string", "integer", "boolean", "array", "object")),
				"required":    property.Boolean("whether a build needs a value"),
				"default":     {Description: "the value beneath those of the user; it may use earlier parameters"},
				"description": property.String("a sentence for the user"),
			}),
		}),
	})
}

var (
	namePattern    = regexp.MustCompile(`^[^\s${}=]+$`)
	parametersPath = schema.At("spec", "parameters")
)

// Read reads a package. It returns nil if there are problems.
func Read(doc *schema.Document) (*Package, schema.Problems) {
	if kind, _ := compose.KindOf(doc.Value); kind != Kind {
		return nil, doc.LocateProblems(schema.Problems{{Code: schema.ObjectKind, Message: "this is no package", Hint: "write apiVersion: " + compose.Version + " and kind: " + Kind}})
	}
	value, problems := Schema().Decode(doc.Value, nil)
	if problems.Failed() {
		return nil, doc.LocateProblems(problems)
	}
	root, _ := value.(map[string]any)
	spec, _ := root["spec"].(map[string]any)
	items, _ := spec["parameters"].([]any)
	p := &Package{parameters: map[string]schema.Property{}, document: doc}
	for i, item := range items {
		fields, _ := item.(map[string]any)
		problems = append(problems, p.declare(fields, parametersPath.Item(i))...)
	}
	if problems.Failed() {
		return nil, doc.LocateProblems(problems)
	}
	return p, nil
}

// declare adds a parameter whose fields fit the schema.
func (p *Package) declare(fields map[string]any, at schema.Path) schema.Problems {
	name := fmt.Sprint(fields["name"])
	if _, twice := p.parameters[name]; twice {
		return schema.Problems{{Code: schema.NameDuplicate, Path: at.Field("name"), Message: "the package declares parameter " + name + " twice", Hint: "remove one of them"}}
	}
	if !namePattern.MatchString(name) {
		return schema.Problems{{Code: schema.ValueFormat, Path: at.Field("name"), Message: "no placeholder can have this name", Hint: "use letters, digits, _, - and ."}}
	}
	declared := schema.Property{Type: schema.Type(fmt.Sprint(fields["type"]))}
	declared.Default = keepSpelling(declared.Type, fields["default"], p.document.Spellings(at)["default"])
	declared.Required, _ = fields["required"].(bool)
	declared.Description, _ = fields["description"].(string)
	p.names, p.parameters[name] = append(p.names, name), declared
	if text, _ := declared.Default.(string); strings.Contains(text, "${") {
		return nil
	}
	_, problems := p.convert(name, declared.Default, at.Field("default"))
	return problems
}

// reportUnknown returns the problem of a name that the package does not declare.
func (p *Package) reportUnknown(name string, at schema.Path) schema.Problem {
	hint := "declare it in " + p.document.File
	if near := object.Nearest(name, p.names); near != "" {
		hint = "did you mean " + near + "?"
	}
	return schema.Problem{Code: schema.ParameterUnknown, Path: at, Message: fmt.Sprintf("the package has no parameter %.60q", name), Hint: hint}
}

func sortedKeys(fields map[string]any) []string { return slices.Sorted(maps.Keys(fields)) }
