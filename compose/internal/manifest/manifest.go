// Package manifest has the parts of objects that workloads, traits and network policies share.
package manifest

import (
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

// New returns a namespaced object with the fields, which it takes over.
func New(apiVersion, kind, name string, fields map[string]any) *compose.Object {
	fields["apiVersion"], fields["kind"], fields["metadata"] = apiVersion, kind, map[string]any{"name": name}
	return &compose.Object{Tree: fields, Scope: compose.Namespaced}
}

// Pick returns a new object with those of the named fields that are set.
func Pick(from map[string]any, names ...string) map[string]any {
	picked := map[string]any{}
	for _, name := range names {
		if value, ok := from[name]; ok {
			picked[name] = value
		}
	}
	return picked
}

// Labels returns labels as plain JSON.
func Labels(labels map[string]string) map[string]any {
	all := make(map[string]any, len(labels))
	for key, value := range labels {
		all[key] = value
	}
	return all
}

// Selector returns the label selector for labels.
func Selector(labels map[string]string) map[string]any {
	return map[string]any{"matchLabels": Labels(labels)}
}

// SelectorSchema returns the schema of a label selector without expressions.
func SelectorSchema(description string) schema.Property {
	return property.Object(description, property.Fields{"matchLabels": property.Of[map[string]string]("labels of the pods")})
}

// SelectorLints check selectors of [SelectorSchema]. They refuse an empty one, which selects all pods.
func SelectorLints(pattern string) []compose.Lint {
	return []compose.Lint{lint.Required(pattern + ".matchLabels"), LabelsLint(pattern + ".matchLabels")}
}

// LabelsLint checks maps of labels.
func LabelsLint(pattern string) compose.Lint {
	return lint.Rule(pattern+".*", "this is not a valid label", "use up to 63 letters, digits, -, _ and . in its name and value", func(v lint.Value) bool {
		return len(validation.IsQualifiedName(v.Key()))+len(validation.IsValidLabelValue(v.Text())) > 0
	})
}

// NameLint checks names that have to be DNS labels.
func NameLint(pattern string) compose.Lint {
	return lint.Rule(pattern, "this name is not a DNS label", "use up to 63 lower case letters, digits and -", lint.Fails(validation.IsDNS1123Label))
}

// PortLint checks the numbers and names of ports.
func PortLint(pattern string) compose.Lint {
	return lint.Rule(pattern, "this is not a valid port", "a number is from 1 to 65535; a name has up to 15 lower case letters, digits and -", func(v lint.Value) bool {
		if name, ok := v.Raw().(string); ok {
			return len(validation.IsValidPortName(name)) > 0
		}
		return len(validation.IsValidPortNum(v.Int(0))) > 0
	})
}
