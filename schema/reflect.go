package schema

import (
	"cmp"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// This file reads the JSON fields of Go types, which only reflection knows.

// OfType returns the schema of what Go's JSON decoder accepts for a T, with every field spelt as
// it is declared. Decoding with it finds all unknown fields, and those of the wrong case or type,
// each with its path, while the decoder stops at the first one without a path. Nothing is
// required, and nothing has a description. A type that decodes itself, such as a quantity, may be
// anything; so may a type inside of itself.
func OfType[T any]() Property {
	return propertyOfType(reflect.TypeFor[T](), nil)
}

// OfValue is [OfType] for the dynamic type of a value. The schema of nil allows anything.
func OfValue(value any) Property {
	if value == nil {
		return Property{}
	}
	return propertyOfType(reflect.TypeOf(value), nil)
}

var (
	jsonUnmarshaler = reflect.TypeFor[json.Unmarshaler]()
	stringTypes     = []reflect.Type{reflect.TypeFor[metav1.Time](), reflect.TypeFor[metav1.MicroTime](), reflect.TypeFor[metav1.Duration]()}
)

// propertyOfType returns the schema of a type, given the types around it.
func propertyOfType(t reflect.Type, around []reflect.Type) Property {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if slices.Contains(around, t) {
		return Property{}
	}
	if slices.Contains(stringTypes, t) {
		return Property{Type: String}
	}
	if reflect.PointerTo(t).Implements(jsonUnmarshaler) {
		return Property{}
	}
	around = append(slices.Clip(around), t)
	switch t.Kind() {
	case reflect.String:
		return Property{Type: String}
	case reflect.Bool:
		return Property{Type: Boolean}
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64,
		reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return Property{Type: Integer}
	case reflect.Float32, reflect.Float64:
		return Property{Type: Number}
	case reflect.Slice, reflect.Array:
		if t.Elem().Kind() == reflect.Uint8 { // which JSON writes in base64
			return Property{Type: String}
		}
		items := propertyOfType(t.Elem(), around)
		return Property{Type: Array, Items: &items}
	case reflect.Map:
		values := propertyOfType(t.Elem(), around)
		return Property{Type: Object, Open: true, additional: &values}
	case reflect.Struct:
		p := Property{Type: Object, Properties: map[string]Property{}}
		addFields(t, around, p.Properties)
		return p
	default:
		return Property{}
	}
}

// addFields adds the JSON fields of a struct, those of embedded structs last.
func addFields(t reflect.Type, around []reflect.Type, into map[string]Property) {
	var embedded []reflect.Type
	for field := range t.Fields() {
		tag := field.Tag.Get("json")
		name, options, _ := strings.Cut(tag, ",")
		typ := field.Type
		for typ.Kind() == reflect.Pointer {
			typ = typ.Elem()
		}
		switch {
		case tag == "-":
		case field.Anonymous && name == "" && typ.Kind() == reflect.Struct:
			embedded = append(embedded, typ)
		case field.IsExported() && slices.Contains(strings.Split(options, ","), "string"):
			into[cmp.Or(name, field.Name)] = Property{Type: String}
		case field.IsExported():
			into[cmp.Or(name, field.Name)] = propertyOfType(typ, around)
		}
	}
	for _, typ := range embedded {
		inner := map[string]Property{}
		if !slices.Contains(around, typ) {
			addFields(typ, append(slices.Clip(around), typ), inner)
		}
		maps.Copy(inner, into) // what hides the fields of an embedded struct
		maps.Copy(into, inner)
	}
}
