package object

// Reflection is used here for three things that Go cannot say otherwise: to see a
// nil pointer inside an interface, to make a value of a type parameter's element
// type, and to encode objects of any Go type as trees. The converter of apimachinery
// does the last, too, but its trees do not show whether a struct is held by value or
// behind a pointer, which decides whether it says anything when it is empty.

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/util/intstr"
	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// IsNil reports whether obj is nil or contains a nil pointer. Go tells the two apart; for callers
// both are the same mistake.
func IsNil(obj Object) bool {
	if obj == nil {
		return true
	}
	v := reflect.ValueOf(obj)
	return v.Kind() == reflect.Pointer && v.IsNil()
}

// New returns a new zero object of the pointer type T, such as *corev1.Secret. For an interface
// type it returns nil.
func New[T Object]() T {
	var zero T
	t := reflect.TypeFor[T]()
	if t.Kind() != reflect.Pointer {
		return zero
	}
	made, _ := reflect.TypeAssert[T](reflect.New(t.Elem())) // always holds: a pointer to T's element is a T
	return made
}

// encodeTyped returns an object of a Go type as a tree of its own, as encoding/json
// would write it, but for what the author did not write: nulls, and every blank struct
// that is held by value in a field that may be omitted. Behind a pointer an empty struct
// is a statement and stays; so does one in a required field, such as a NetworkPolicy's
// podSelector, where empty means everything.
func encodeTyped(obj Object) (map[string]any, error) {
	v := reflect.ValueOf(obj)
	if v.Kind() != reflect.Pointer || v.Type().Elem().Kind() != reflect.Struct {
		return nil, fmt.Errorf("a %T is no pointer to a struct", obj)
	}
	node, err := typeOf(v.Type().Elem()).encode(v.Elem())
	if err != nil {
		return nil, err
	}
	tree, ok := node.(map[string]any)
	if !ok {
		return nil, fmt.Errorf("a %T encodes itself as something else than a map", obj)
	}
	return tree, nil
}

// goType is what the encoder has to know about a Go type. It is computed once, because reading
// tags takes longer than everything else, and only for the structs that objects have: most have few.
type goType struct {
	kind   reflect.Kind
	custom bool             // it brings its own encoding, so that its Go fields say nothing about it
	key    reflect.Type     // of a map
	item   reflect.Type     // of a map
	elem   func() *goType   // of a pointer, a map or a slice
	fields func() []goField // of a struct
}

// goField is a field of a struct.
type goField struct {
	index     int
	name      string
	typ       reflect.Type
	known     atomic.Pointer[goType]
	omitEmpty bool
	omitZero  bool
	inline    bool // its own fields are part of the parent's
}

// goType returns the type of the field.
func (f *goField) goType() *goType {
	t := f.known.Load()
	if t == nil {
		t = typeOf(f.typ)
		f.known.Store(t)
	}
	return t
}

// mayOmit reports whether the field may be left out when it has nothing to say.
func (f *goField) mayOmit() bool { return f.omitEmpty || f.omitZero }

// encode returns a value as a node of a tree; nil for a null.
func (t *goType) encode(v reflect.Value) (any, error) {
	if t.custom {
		return encodeCustom(v)
	}
	switch t.kind {
	case reflect.String:
		return v.String(), nil
	case reflect.Bool:
		return v.Bool(), nil
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return v.Int(), nil
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		if v.Uint() > math.MaxInt64 {
			return nil, fmt.Errorf("%d does not fit into an int64", v.Uint())
		}
		return int64(v.Uint()), nil
	case reflect.Float32, reflect.Float64:
		return normalizeNumber(v.Float()), nil
	case reflect.Pointer:
		if v.IsNil() {
			return nil, nil //nolint:nilnil // a null
		}
		return t.elem().encode(v.Elem())
	case reflect.Interface:
		if v.IsNil() {
			return nil, nil //nolint:nilnil // a null
		}
		return typeOf(v.Elem().Type()).encode(v.Elem())
	case reflect.Map:
		return t.encodeMap(v)
	case reflect.Slice:
		return t.encodeSlice(v)
	case reflect.Struct:
		out := map[string]any{}
		return out, t.encodeInto(out, v)
	default:
		return nil, fmt.Errorf("a Go %s has no place in a tree", v.Type())
	}
}

// encodeInto encodes the fields of a struct.
func (t *goType) encodeInto(out map[string]any, v reflect.Value) error {
	var failed failure
	fields := t.fields()
	for i := range fields {
		f := &fields[i]
		value := v.Field(f.index)
		if f.omitEmpty && isOmitEmpty(value) || f.omitZero && isZero(value) || f.mayOmit() && f.goType().isBlank(value) {
			continue
		}
		if f.inline && f.goType().kind == reflect.Struct && !f.goType().custom {
			failed.keepFirst("", f.goType().encodeInto(out, value))
			continue
		}
		node, err := f.goType().encode(value)
		if err != nil {
			failed.keepFirst(f.name, err)
			continue
		}
		switch m, isMap := node.(map[string]any); {
		case node == nil:
		case f.inline && isMap:
			maps.Copy(out, m)
		case f.mayOmit() && f.goType().containsOptional() && isEmpty(node):
		default:
			out[f.name] = node
		}
	}
	return failed.err
}

// encodeMap encodes a map. It keeps a key in a Secret's data whose bytes are nil, since somebody
// wrote the key.
func (t *goType) encodeMap(v reflect.Value) (any, error) {
	if v.IsNil() {
		return nil, nil //nolint:nilnil // a null
	}
	if t.key.Kind() != reflect.String {
		return nil, fmt.Errorf("cannot convert map with keys of type %s, which are no texts", t.key)
	}
	out := make(map[string]any, v.Len())
	if m, ok := reflect.TypeAssert[map[string]string](v); ok { // as most are
		for key, text := range m {
			out[key] = text
		}
		return out, nil
	}
	var failed failure
	key, value := reflect.New(t.key).Elem(), reflect.New(t.item).Elem()
	for it := v.MapRange(); it.Next(); {
		key.SetIterKey(it)
		value.SetIterValue(it)
		node, err := t.elem().encode(value)
		switch {
		case err != nil:
			failed.keepFirst(key.String(), err)
		case node != nil:
			out[key.String()] = node
		case t.item == reflect.TypeFor[[]byte]():
			out[key.String()] = ""
		}
	}
	return out, failed.err
}

func (t *goType) encodeSlice(v reflect.Value) (any, error) {
	if v.IsNil() {
		return nil, nil //nolint:nilnil // a null
	}
	if t.elem().kind == reflect.Uint8 {
		return base64.StdEncoding.EncodeToString(v.Bytes()), nil
	}
	out := make([]any, v.Len())
	for i := range out {
		node, err := t.elem().encode(v.Index(i))
		if err == nil && node == nil {
			_, err = copyNode(nil)
		}
		if err != nil {
			return nil, prependStep(err, index(i))
		}
		out[i] = node
	}
	return out, nil
}

// encodeCustom encodes a value with its own method.
func encodeCustom(v reflect.Value) (any, error) {
	if !v.CanAddr() {
		copied := reflect.New(v.Type()).Elem()
		copied.Set(v)
		v = copied
	}
	var node any
	switch x := v.Addr().Interface().(type) {
	case *intstr.IntOrString:
		if x.Type == intstr.Int {
			return int64(x.IntVal), nil
		}
		return x.StrVal, nil
	case converter:
		node = x.ToUnstructured()
	case json.Marshaler:
		raw, err := x.MarshalJSON()
		if err != nil {
			return nil, err
		}
		if err := utiljson.Unmarshal(raw, &node); err != nil {
			return nil, err
		}
	}
	if node == nil {
		return nil, nil //nolint:nilnil // a null
	}
	out, err := copyNode(node)
	if err != nil {
		return nil, err
	}
	return out, nil
}

// converter is implemented by types of apimachinery, such as times and quantities, which return
// their JSON value without encoding it.
type converter interface{ ToUnstructured() any }

// failure is one of several errors: the one with the smallest name, so that it is always the same.
type failure struct {
	err error
	at  string
}

func (f *failure) keepFirst(at string, err error) {
	if err != nil && (f.err == nil || at < f.at) {
		f.err, f.at = prependStep(err, at), at
	}
}

// prependStep does the same for any error that has a path.
func prependStep(err error, step string) error {
	if payload, ok := errors.AsType[*PayloadError](err); ok && step != "" {
		return payload.prependStep(step)
	}
	return err
}

// isBlank reports whether a struct encodes like the zero value of its type. It returns false for
// other values: their encoding shows whether they appear.
func (t *goType) isBlank(v reflect.Value) bool {
	if t.kind != reflect.Struct || t.custom || v.IsZero() {
		return t.kind == reflect.Struct && v.IsZero()
	}
	fields := t.fields()
	for i := range fields {
		f := &fields[i]
		value := v.Field(f.index)
		unsaid := (value.Kind() == reflect.Map || value.Kind() == reflect.Slice) && f.mayOmit() && value.Len() == 0
		if !unsaid && !value.IsZero() && !f.goType().isBlank(value) {
			return false
		}
	}
	return true
}

// containsOptional reports whether values of the type contain others that may all be absent.
func (t *goType) containsOptional() bool {
	return t.kind == reflect.Struct || t.kind == reflect.Map || t.kind == reflect.Slice
}

// isEmpty reports whether a node is an empty map or list.
func isEmpty(node any) bool {
	switch node := node.(type) {
	case map[string]any:
		return len(node) == 0
	case []any:
		return len(node) == 0
	}
	return false
}

// isOmitEmpty reports whether omitempty leaves a value out; it never does so with a struct.
func isOmitEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Map, reflect.Slice, reflect.Array:
		return v.Len() == 0
	case reflect.Struct:
		return false
	default:
		return v.IsZero()
	}
}

// isZero reports whether omitzero leaves a value out; a type may decide for itself.
func isZero(v reflect.Value) bool {
	type zeroer interface{ IsZero() bool }
	asked := v
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			return true
		}
	default:
		if v.CanAddr() {
			asked = v.Addr() // a pointer has its value's methods, too
		}
	}
	if z, ok := reflect.TypeAssert[zeroer](asked); ok {
		return z.IsZero()
	}
	return v.IsZero()
}

// goTypes holds a *goType for every [reflect.Type] that was encoded.
var goTypes sync.Map

func typeOf(t reflect.Type) *goType {
	known, ok := goTypes.Load(t)
	if !ok {
		known, _ = goTypes.LoadOrStore(t, describeType(t))
	}
	g, _ := known.(*goType) // nothing else is stored
	return g
}

func describeType(t reflect.Type) *goType {
	g := &goType{kind: t.Kind()}
	if t.Kind() == reflect.Struct || t.PkgPath() != "" && t.Kind() != reflect.Interface { // others have no methods
		g.custom = reflect.PointerTo(t).Implements(reflect.TypeFor[json.Marshaler]()) // a pointer has its value's methods, too
	}
	switch t.Kind() {
	case reflect.Map:
		g.key, g.item = t.Key(), t.Elem()
		fallthrough
	case reflect.Pointer, reflect.Slice:
		g.elem = sync.OnceValue(func() *goType { return typeOf(t.Elem()) })
	case reflect.Struct:
		g.fields = sync.OnceValue(func() []goField { return jsonFields(t) })
	default: // it is made of nothing else
	}
	return g
}

// jsonFields returns the fields of a struct that are encoded.
func jsonFields(t reflect.Type) []goField {
	fields := make([]goField, 0, t.NumField())
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		inline := name == "" && f.Anonymous
		if name == "-" || !f.IsExported() && !inline {
			continue
		}
		var omitEmpty, omitZero bool
		for o := range strings.SplitSeq(options, ",") {
			omitEmpty, omitZero = omitEmpty || o == "omitempty", omitZero || o == "omitzero"
		}
		fields = append(fields, goField{index: f.Index[0], name: cmp.Or(name, f.Name), typ: f.Type, omitEmpty: omitEmpty, omitZero: omitZero, inline: inline})
	}
	return fields
}
