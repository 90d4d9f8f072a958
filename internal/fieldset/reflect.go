package fieldset

// Reflection serves one purpose here: to read a typed object as the JSON that the server would write of it.
// A conversion of the whole object into a tree has the same result, but takes ten times as long, and most
// decisions need a small part of it.

import (
	"cmp"
	"encoding"
	"encoding/base64"
	"encoding/json"
	"iter"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"unsafe"

	"k8s.io/apimachinery/pkg/util/intstr"
	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// goValue is a Go struct, map, slice or array, which JSON has as a map or list. Where encoding/json and the
// converter of apimachinery differ, it follows encoding/json, which the server uses.
type goValue struct {
	v    reflect.Value
	info *typeInfo
}

// goNode returns the node of a Go value.
func goNode(value any) node { return readValue(reflect.ValueOf(value)) }

// readValue returns the node of a value, through pointers.
func readValue(v reflect.Value) node {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		if v.IsNil() {
			return node{}
		}
		v = v.Elem()
	}
	if isPlainScalar(v) {
		return readScalar(v)
	}
	plan := typeInfoOf(v.Type())
	if plan.read != nil {
		return plan.read(v)
	}
	switch v.Kind() {
	case reflect.Struct:
		return node{kind: mapping, value: goValue{addressable(v), plan}}
	case reflect.Map, reflect.Slice:
		if v.IsNil() {
			return node{}
		}
		if v.Kind() == reflect.Map {
			return node{kind: mapping, value: goValue{v, plan}}
		}
		return node{kind: sequence, value: goValue{v, plan}}
	case reflect.Array:
		return node{kind: sequence, value: goValue{v, plan}}
	default:
		return readScalar(v)
	}
}

// isPlainScalar reports whether a value is of a predeclared type such as string, which needs no typeInfo.
func isPlainScalar(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Struct, reflect.Map, reflect.Slice, reflect.Array:
		return false
	default:
		return v.Type().PkgPath() == ""
	}
}

// readScalar returns the node of a value that is no map or list.
func readScalar(v reflect.Value) node {
	switch v.Kind() {
	case reflect.String:
		return node{kind: text, text: v.String()}
	case reflect.Bool:
		return treeNode(v.Bool())
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return integerNode(v.Int())
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		u := v.Uint()
		if u > math.MaxInt64 {
			return floatNode(float64(u)) // as the server's answers are decoded
		}
		return integerNode(int64(u))
	case reflect.Float64:
		return floatNode(v.Float())
	case reflect.Float32: // JSON has 0.1 for it, which is not the same float64
		f, _ := strconv.ParseFloat(strconv.FormatFloat(v.Float(), 'g', -1, 32), 64)
		return floatNode(f)
	default:
		return node{kind: unreadable, text: v.Type().String()}
	}
}

// addressable returns the value, or a copy, whose address can be taken, to call methods of the pointer.
func addressable(v reflect.Value) reflect.Value {
	if v.CanAddr() {
		return v
	}
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	return copied
}

func (g goValue) len() int { return g.v.Len() }

func (g goValue) item(i int) node { return readValue(g.v.Index(i)) }

func (g goValue) field(name string) node {
	if g.v.Kind() == reflect.Struct {
		if i, found := slices.BinarySearchFunc(g.info.fields, name, compareName); found {
			return g.info.fields[i].valueIn(g.v)
		}
		return node{}
	}
	if m, ok := reflect.TypeAssert[map[string]string](g.v); ok {
		if s, found := m[name]; found {
			return textNode(s)
		}
		return node{}
	}
	if sub := g.v.MapIndex(reflect.ValueOf(name).Convert(g.v.Type().Key())); sub.IsValid() {
		return readValue(sub)
	}
	return node{}
}

func (g goValue) fields() iter.Seq2[string, node] {
	if g.v.Kind() == reflect.Struct {
		return g.structFields
	}
	if m, ok := reflect.TypeAssert[map[string]string](g.v); ok {
		return fieldsOfMap(m, textNode)
	}
	nodes := make(map[string]node, g.v.Len())
	for it := g.v.MapRange(); it.Next(); {
		nodes[it.Key().String()] = readValue(it.Value())
	}
	return fieldsOfMap(nodes, func(n node) node { return n })
}

func (g goValue) structFields(yield func(string, node) bool) {
	for _, f := range g.info.fields {
		if sub := f.valueIn(g.v); sub.kind != null && !yield(f.name, sub) {
			return
		}
	}
}

func textNode(s string) node { return node{kind: text, text: s} }

// typeInfo says how to read the values of a Go type.
type typeInfo struct {
	read   func(reflect.Value) node // nil if the reflect.Kind is enough
	fields []fieldInfo              // of a struct, sorted by name
	elem   lazyInfo                 // of a pointer, map, slice or array
}

// lazyInfo is the typeInfo of a part, from when a value first has that part. Most parts of API types never do.
type lazyInfo struct{ info atomic.Pointer[typeInfo] }

func (l *lazyInfo) load(v reflect.Value) *typeInfo {
	if l == nil {
		return typeInfoOf(v.Type())
	}
	info := l.info.Load()
	if info == nil {
		info = typeInfoOf(v.Type())
		l.info.Store(info)
	}
	return info
}

// fieldInfo is a field that a struct has in JSON.
type fieldInfo struct {
	name      string
	index     []int // through embedded structs
	omitEmpty bool
	omitZero  bool
	info      *lazyInfo

	offset, size uintptr // of its memory in the struct; size is 0 behind an embedded pointer
}

func compareName(f fieldInfo, name string) int { return strings.Compare(f.name, name) }

// in returns the field of a struct; it is invalid behind an embedded pointer that is nil.
func (f *fieldInfo) in(v reflect.Value) reflect.Value {
	if len(f.index) == 1 {
		return v.Field(f.index[0])
	}
	field, _ := v.FieldByIndexErr(f.index)
	return field
}

// isBlankIn reports whether all bytes of the field are zero. Most fields of API types are, and asking
// reflection for each of them takes several times as long.
func (f *fieldInfo) isBlankIn(v reflect.Value) bool {
	if f.size == 0 || f.size > uintptr(len(blank)) || !v.CanAddr() {
		return false
	}
	memory := unsafe.String((*byte)(unsafe.Add(unsafe.Pointer(v.UnsafeAddr()), f.offset)), f.size)
	return memory == blank[:f.size]
}

var blank = strings.Repeat("\x00", 1024)

// valueIn returns the field of a struct; null if JSON omits it.
func (f *fieldInfo) valueIn(parent reflect.Value) node {
	v := f.in(parent)
	if !v.IsValid() || f.omitEmpty && isEmpty(v) || f.omitZero && isZero(v) {
		return node{}
	}
	return readValue(v)
}

// isEmpty implements omitempty: a struct is never empty.
func isEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Map, reflect.Slice, reflect.Array:
		return v.Len() == 0
	case reflect.Struct:
		return false
	default:
		return v.IsZero()
	}
}

// isZero implements omitzero: a type may have its own IsZero.
func isZero(v reflect.Value) bool {
	type zeroer interface{ IsZero() bool }
	asked := v
	if v.Kind() != reflect.Pointer && v.Kind() != reflect.Interface {
		asked = v.Addr() // it has the methods of the value, too
	}
	if z, ok := reflect.TypeAssert[zeroer](asked); ok && !asked.IsNil() {
		return z.IsZero()
	}
	return v.IsZero()
}

// typeInfos caches a *typeInfo for every reflect.Type that was read. A program has a limited number.
var typeInfos sync.Map

func typeInfoOf(t reflect.Type) *typeInfo {
	if known, ok := typeInfos.Load(t); ok {
		return known.(*typeInfo) //nolint:errcheck // nothing else is in it
	}
	made := &typeInfo{read: readerFor(t)}
	if made.read == nil && t.Kind() == reflect.Struct {
		fields := appendFields(make([]fieldInfo, 0, t.NumField()), t, nil)
		slices.SortStableFunc(fields, func(a, b fieldInfo) int { return cmp.Compare(a.name, b.name) })
		made.fields = slices.CompactFunc(fields, func(a, b fieldInfo) bool { return a.name == b.name })
	}
	typeInfos.Store(t, made)
	return made
}

// appendFields appends the fields of a struct, and then those of its embedded structs, which they hide. The
// index leads to the struct.
func appendFields(fields []fieldInfo, t reflect.Type, index []int) []fieldInfo {
	var inlined []fieldInfo
	infos := make([]lazyInfo, t.NumField())
	for i := range infos {
		f := t.Field(i)
		at, tag := append(slices.Clip(index), i), f.Tag.Get("json")
		name, options, _ := strings.Cut(tag, ",")
		switch embedded := embeddedStruct(f); {
		case embedded != nil && name == "":
			inlined = append(inlined, promoteFields(f, appendFields(nil, embedded, at))...)
		case f.IsExported() && tag != "-":
			fields = append(fields, fieldInfo{cmp.Or(name, f.Name), at, hasOption(options, "omitempty"), hasOption(options, "omitzero"), &infos[i], f.Offset, f.Type.Size()})
		}
	}
	return append(fields, inlined...)
}

// promoteFields makes the fields of an embedded struct those of the struct that embeds it.
func promoteFields(embedded reflect.StructField, fields []fieldInfo) []fieldInfo {
	for i := range fields {
		if fields[i].offset += embedded.Offset; embedded.Type.Kind() == reflect.Pointer {
			fields[i].size = 0
		}
	}
	return fields
}

func hasOption(options, name string) bool {
	for option := range strings.SplitSeq(options, ",") {
		if option == name {
			return true
		}
	}
	return false
}

// embeddedStruct returns the struct type that a field embeds, directly or by a pointer; else nil.
func embeddedStruct(f reflect.StructField) reflect.Type {
	t := f.Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if !f.Anonymous || t.Kind() != reflect.Struct {
		return nil
	}
	return t
}

// converter is implemented by types of apimachinery that know their JSON value without encoding it.
type converter interface{ ToUnstructured() any }

// readerFor returns a function for a type whose reflect.Kind is not enough to read it; else nil.
func readerFor(t reflect.Type) func(reflect.Value) node {
	pointer := t                                      // has the methods of the value, too
	if t.Name() != "" || t.Kind() == reflect.Struct { // others have none, and their pointer types are slow to make
		pointer = reflect.PointerTo(t)
	}
	switch {
	case t.Kind() == reflect.Pointer:
		return nil
	case t == reflect.TypeFor[intstr.IntOrString]():
		return readIntOrString
	case pointer.Implements(reflect.TypeFor[converter]()):
		return readConverted // a time, a quantity, a duration
	case pointer.Implements(reflect.TypeFor[json.Marshaler]()), pointer.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return readEncoded
	case t.Kind() == reflect.Map && t.Key().Kind() != reflect.String:
		return readEncoded
	case t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return readBytes
	default:
		return nil
	}
}

func readIntOrString(v reflect.Value) node {
	x, ok := reflect.TypeAssert[*intstr.IntOrString](addressable(v).Addr())
	switch {
	case ok && x.Type == intstr.Int:
		return integerNode(int64(x.IntVal))
	case ok && x.Type == intstr.String:
		return textNode(x.StrVal)
	}
	return node{kind: unreadable, text: v.Type().String()}
}

func readConverted(v reflect.Value) node {
	c, ok := reflect.TypeAssert[converter](addressable(v).Addr())
	if !ok {
		return node{kind: unreadable, text: v.Type().String()}
	}
	return treeNode(c.ToUnstructured())
}

// readEncoded encodes the value as JSON and decodes that.
func readEncoded(v reflect.Value) node {
	var tree any
	raw, err := json.Marshal(addressable(v).Addr().Interface())
	if err != nil || utiljson.Unmarshal(raw, &tree) != nil {
		return node{kind: unreadable, text: v.Type().String()}
	}
	return treeNode(tree)
}

func readBytes(v reflect.Value) node {
	if v.IsNil() {
		return node{}
	}
	return textNode(base64.StdEncoding.EncodeToString(v.Bytes()))
}
