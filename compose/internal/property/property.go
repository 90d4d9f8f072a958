// Package property writes the schemas of built-in components, traits and policy entries.
package property

import (
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/schema"
)

// Fields are the fields of an object, by name.
type Fields = map[string]schema.Property

// String returns the schema of a string, which has one of the values if there are any.
func String(description string, oneOf ...any) schema.Property {
	return schema.Property{Type: schema.String, Description: description, Enum: oneOf}
}

// Integer returns the schema of an integer.
func Integer(description string) schema.Property { return Of[int](description) }

// Boolean returns the schema of a boolean.
func Boolean(description string) schema.Property { return Of[bool](description) }

// Any returns the schema of a value of any type, such as a quantity.
func Any(description string) schema.Property { return schema.Property{Description: description} }

// Strings returns the schema of a list of strings.
func Strings(description string, oneOf ...any) schema.Property {
	return schema.Property{Type: schema.Array, Description: description, Items: new(String("an item", oneOf...))}
}

// Object returns the schema of an object with no other fields than these.
func Object(description string, fields Fields) schema.Property {
	return schema.Property{Type: schema.Object, Description: description, Properties: fields}
}

// Objects returns the schema of a list of objects.
func Objects(description string, fields Fields) schema.Property {
	return schema.Property{Type: schema.Array, Description: description, Items: new(Object("an item", fields))}
}

// Of returns the schema of a Go type.
func Of[T any](description string) schema.Property {
	p := schema.OfType[T]()
	p.Description = description
	return p
}

// Required returns the schema as that of a required field.
func Required(p schema.Property) schema.Property {
	p.Required = true
	return p
}

// Reserved returns the schema as that of a field that only a profile sets.
func Reserved(p schema.Property) schema.Property {
	p.Reserved = true
	return p
}

// Default returns the schema with a default, which is plain JSON.
func Default(value any, p schema.Property) schema.Property {
	p.Default = value
	return p
}

// About describes a type. The build checks all fields; the documentation shows the described ones.
func About(name, summary string, fields Fields) compose.About {
	deep := Object("the properties of "+name, fields)
	return compose.About{Type: name, Summary: summary, Schema: describedPart(deep), Deep: &deep, FailOnUse: true, NullErases: true}
}

func describedPart(p schema.Property) schema.Property {
	if p.Items != nil {
		p.Items = new(describedPart(*p.Items))
		p.Items.Description = "an item"
	}
	fields := p.Properties
	p.Properties = Fields{}
	for name, field := range fields {
		if field.Description == "" {
			p.Open = true
		} else {
			p.Properties[name] = describedPart(field)
		}
	}
	return p
}

// SetDefaults sets the defaults of a schema in a value, at every depth.
func SetDefaults(p schema.Property, value any) {
	switch value := value.(type) {
	case map[string]any:
		for name, field := range p.Properties {
			if value[name] == nil && field.Default != nil {
				value[name] = runtime.DeepCopyJSONValue(field.Default)
			}
			SetDefaults(field, value[name])
		}
	case []any:
		for _, item := range value {
			if p.Items != nil {
				SetDefaults(*p.Items, item)
			}
		}
	}
}
