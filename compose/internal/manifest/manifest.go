// Package manifest has the parts of objects that workloads, traits and network policies share.
package manifest

import (
	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/property"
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
