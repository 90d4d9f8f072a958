package fieldset

import (
	"encoding/binary"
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
	e.digest(reflect.ValueOf(values), nil)
	return e.sum()
}

// digest writes a value. The info is that of its place in the enclosing type; nil for none.
func (e *encoder) digest(v reflect.Value, info *lazyInfo) {
	if !v.IsValid() || isUnset(v) {
		e.addByte(0)
		return
	}
	switch v.Kind() {
	case reflect.String:
		e.addString('s', v.String())
	case reflect.Interface:
		e.addString('t', v.Elem().Type().String())
		e.digest(v.Elem(), nil)
	case reflect.Pointer, reflect.Struct, reflect.Map, reflect.Slice, reflect.Array:
		e.addByte('{')
		e.digestParts(v, info.load(v))
		e.addByte('}')
	default:
		e.encode(readScalar(v))
	}
}

// isUnset is [reflect.Value.IsZero], but false for structs, whose fields the caller visits anyway.
func isUnset(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Pointer, reflect.Map, reflect.Slice, reflect.Interface:
		return v.IsNil()
	case reflect.String:
		return v.Len() == 0
	case reflect.Struct:
		return false
	default:
		return v.IsZero()
	}
}

func (e *encoder) digestParts(v reflect.Value, info *typeInfo) {
	switch {
	case v.Kind() == reflect.Pointer:
		e.digest(v.Elem(), &info.elem)
	case v.Type() == reflect.TypeFor[unstructured.Unstructured](): // its own encoding is slow
		e.digest(v.FieldByName("Object"), nil)
	case info.read != nil:
		e.encode(info.read(v))
	case v.Kind() == reflect.Struct:
		e.digestFields(v, info)
	case v.Kind() == reflect.Map:
		e.digestMap(v, &info.elem)
	default:
		for i := range v.Len() {
			e.digest(v.Index(i), &info.elem)
		}
	}
}

// digestFields writes the fields that are set, which are few in API types, each after its number.
func (e *encoder) digestFields(v reflect.Value, info *typeInfo) {
	for i := range info.fields {
		f := &info.fields[i]
		if f.isBlankIn(v) {
			continue
		}
		if field := f.in(v); field.IsValid() && !isUnset(field) {
			e.buf = binary.AppendUvarint(append(e.buf, 'f'), uint64(i))
			e.digest(field, f.info)
		}
	}
}

func (e *encoder) digestMap(v reflect.Value, elem *lazyInfo) {
	if m, ok := reflect.TypeAssert[map[string]string](v); ok { // as most are; this allocates nothing
		entries := make([][2]string, 0, 16)
		for name, value := range m {
			entries = append(entries, [2]string{name, value})
		}
		slices.SortFunc(entries, func(a, b [2]string) int { return strings.Compare(a[0], b[0]) })
		for _, entry := range entries {
			e.addString('f', entry[0])
			e.addString('s', entry[1])
		}
		return
	}
	keys := v.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
	for _, key := range keys {
		e.addString('f', key.String())
		e.digest(v.MapIndex(key), elem)
	}
}
