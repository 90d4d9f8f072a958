package fieldset

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Digest hashes Go values as they are, which is several times faster than converting them to trees.
// Values of one type with the same digest have the same JSON. The reverse does not hold: a nil list and an
// empty one have different digests. Functions do not count.
func Digest(values ...any) Hash {
	e := newEncoder()
	defer e.free()
	e.withTypes = true
	e.digest(reflect.ValueOf(values))
	return e.sum()
}

func (e *encoder) digest(v reflect.Value) {
	if !v.IsValid() || v.IsZero() {
		e.addByte(0)
		return
	}
	switch v.Kind() {
	case reflect.String:
		e.addString('s', v.String())
	case reflect.Pointer:
		e.addByte('*')
		e.digest(v.Elem())
	case reflect.Interface:
		e.addString('t', v.Elem().Type().String())
		e.digest(v.Elem())
	case reflect.Struct, reflect.Map, reflect.Slice, reflect.Array:
		e.digestParts(v, typeInfoOf(v.Type()))
	default:
		e.encode(readScalar(v))
	}
}

func (e *encoder) digestParts(v reflect.Value, info *typeInfo) {
	e.addByte('{')
	switch {
	case v.Type() == reflect.TypeFor[unstructured.Unstructured](): // its own encoding is slow
		e.digest(v.FieldByName("Object"))
	case info.read != nil:
		e.encode(info.read(v))
	case v.Kind() == reflect.Struct:
		for i := range info.fields {
			field, _ := v.FieldByIndexErr(info.fields[i].index) // invalid behind an embedded pointer that is nil
			e.digest(field)
		}
	case v.Kind() == reflect.Map:
		e.digestMap(v)
	default:
		for i := range v.Len() {
			e.digest(v.Index(i))
		}
	}
	e.addByte('}')
}

func (e *encoder) digestMap(v reflect.Value) {
	if m, ok := reflect.TypeAssert[map[string]string](v); ok { // as most are; this allocates nothing
		names := slices.AppendSeq(make([]string, 0, 16), maps.Keys(m))
		slices.Sort(names)
		for _, name := range names {
			e.addString('f', name)
			e.addString('s', m[name])
		}
		return
	}
	keys := v.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
	for _, key := range keys {
		e.addString('f', key.String())
		e.digest(v.MapIndex(key))
	}
}
