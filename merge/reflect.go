package merge

// The Go types of layers belong to the caller, so only reflection can read their fields and tags.

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	kjson "sigs.k8s.io/json"
)

// category is what a Go type is to a merge.
type category int

const (
	unsupportedType category = iota
	scalarType
	opaqueType // has an encoding of its own
	structType
	mapType
	sliceType
)

// goType describes a type, or the type that it points to.
type goType struct {
	reflect.Type
	category category
	fields   []goField // of a struct, with those of the structs that it inlines
	sorted   []goField // the same by JSON name
	elem     *goType   // of a map or slice
	isPlain  bool      // a struct of optional scalars and pointers
}

// goField is a field of a struct. Its Index starts at the struct that inlines it.
type goField struct {
	reflect.StructField
	jsonName  string
	typ       *goType
	owner     string // the full name of the struct that declares it
	isNilable bool
	outerTag  string // the merge tag of the embedded field that inlines it
}

// read returns the field of a struct, and whether it is set.
func (field *goField) read(parent reflect.Value) (reflect.Value, bool) {
	v, err := parent.FieldByIndexErr(field.Index) // fails if an inlined struct is nil
	// A key is the only field that may be a bare number, and 0 is a key like any other.
	return v, err == nil && (!v.IsZero() || v.CanInt() || v.CanUint())
}

// locate returns the field of a struct for writing.
func (field *goField) locate(v reflect.Value) reflect.Value {
	for _, i := range field.Index {
		v = allocate(v).Field(i)
	}
	return v
}

func (t *goType) findField(name string) *goField {
	for i := range t.fields {
		if t.fields[i].jsonName == name {
			return &t.fields[i]
		}
	}
	return nil
}

func (t *goType) isNull(v reflect.Value) bool { return !v.IsValid() || t.elem != nil && v.IsNil() }

// newValue returns a pointer to a zero value.
func (t *goType) newValue() any { return reflect.New(t.Type).Interface() }

var goTypes sync.Map // reflect.Type to *goType

func typeOf(value any) *goType {
	key := reflect.TypeOf(value)
	cached, _ := goTypes.Load(key)
	t, ok := cached.(*goType)
	if !ok {
		t = describeType(key, map[reflect.Type]*goType{})
		goTypes.Store(key, t)
	}
	return t
}

func isNonNilPointer(value any) bool {
	v := reflect.ValueOf(value)
	return v.Kind() == reflect.Pointer && !v.IsNil()
}

func describeType(t reflect.Type, seen map[reflect.Type]*goType) *goType {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if seen[t] != nil {
		return seen[t]
	}
	described := &goType{Type: t, category: classifyType(t)}
	seen[t] = described
	switch described.category {
	case structType:
		described.fields = listFields([]reflect.Type{t}, nil, seen)
		described.sorted = slices.SortedFunc(slices.Values(described.fields), func(a, b goField) int { return cmp.Compare(a.jsonName, b.jsonName) })
		described.isPlain = len(described.fields) == t.NumField() && !slices.ContainsFunc(described.fields, func(f goField) bool { return !isOmittedIfZero(f) })
	case mapType, sliceType:
		described.elem = describeType(t.Elem(), seen)
	default:
	}
	return described
}

func classifyType(t reflect.Type) category {
	switch reflect.New(t).Interface().(type) {
	case json.Marshaler, json.Unmarshaler, encoding.TextMarshaler, encoding.TextUnmarshaler, *[]byte, *json.Number:
		return opaqueType
	}
	switch kind := t.Kind(); {
	case kind == reflect.Struct:
		return structType
	case kind == reflect.Slice:
		return sliceType
	case kind == reflect.Map && t.Key().Kind() == reflect.String:
		return mapType
	case kind == reflect.String, kind >= reflect.Bool && kind <= reflect.Float64:
		return scalarType
	default:
		return unsupportedType
	}
}

// listFields returns the fields of the last of some structs, each of which inlines the next.
func listFields(structs []reflect.Type, index []int, seen map[reflect.Type]*goType) []goField {
	t := structs[len(structs)-1]
	var own, inlined []goField
	for field := range t.Fields() {
		if field.Tag.Get("json") == "-" {
			continue
		}
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		field.Index = slices.Concat(index, field.Index)
		typ, kind := describeType(field.Type, seen), field.Type.Kind()
		isInline := field.Anonymous && name == "" && typ.category == structType
		if isInline && (field.IsExported() || kind == reflect.Struct) && !slices.Contains(structs, typ.Type) {
			for _, inner := range listFields(append(structs, typ.Type), field.Index, seen) {
				inner.outerTag = cmp.Or(readTag(field), inner.outerTag)
				inlined = append(inlined, inner)
			}
			continue
		}
		own = append(own, goField{
			StructField: field, jsonName: cmp.Or(name, field.Name), typ: typ, owner: t.PkgPath() + "." + t.Name(),
			isNilable: kind == reflect.Pointer || kind == reflect.Map || kind == reflect.Slice,
		})
	}
	return append(own, inlined...)
}

func readTag(field reflect.StructField) string {
	tag := field.Tag.Get("merge")
	if field.Tag.Get("kubedoop") == "atomic" && tag != "-" {
		return strings.TrimSuffix("atomic,"+tag, ",")
	}
	return tag
}

// encodeLayer returns a struct as a JSON tree. It differs from encoding/json in that omitempty does
// not matter: a nil field is always left out, and an empty list never is.
func (f *folder) encodeLayer(t *goType, r *Rules, value any) any {
	return f.encodeValue(t, r, reflect.ValueOf(value), newPath())
}

func (f *folder) encodeValue(t *goType, r *Rules, v reflect.Value, path []string) any {
	v = reflect.Indirect(v)
	switch {
	case f.err != nil, t.isNull(v):
		return nil
	case len(path) > MaxDepth:
		f.refuse(path[:1], tooDeep)
		return nil
	case hasDirectItems(t, r):
		items := make([]any, v.Len())
		for i := range items {
			items[i] = f.encodeValue(t.elem, r.forEach(), v.Index(i), append(path, formatIndex(i)))
		}
		return items
	case r.Strategy == Deep && t.category == mapType:
		fields := make(map[string]any, v.Len())
		keys := v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return cmp.Compare(a.String(), b.String()) })
		for _, key := range keys {
			fields[key.String()] = f.encodeValue(t.elem, r.forEach(), v.MapIndex(key), append(path, key.String()))
		}
		return fields
	case r.Strategy == Deep && t.category == structType:
		return f.encodeStruct(t, r, v, path)
	default:
		return f.encodeLeaf(t, v, path)
	}
}

func (f *folder) encodeStruct(t *goType, r *Rules, v reflect.Value, path []string) map[string]any {
	fields := make(map[string]any, len(t.fields))
	for i := range t.fields {
		field := &t.fields[i]
		rules := r.Fields[field.jsonName]
		if child, isSet := field.read(v); rules != nil && isSet {
			fields[field.jsonName] = f.encodeValue(field.typ, rules, child, append(path, field.jsonName))
		}
	}
	return fields
}

func (f *folder) encodeLeaf(t *goType, v reflect.Value, path []string) any {
	switch {
	case t.category != scalarType:
	case v.Kind() == reflect.String:
		return v.String()
	case v.Kind() == reflect.Bool:
		return v.Bool()
	case v.CanInt():
		return v.Int()
	case v.CanUint():
		return v.Uint()
	}
	if tree, ok := f.encodeCommonLeaf(v, path); ok {
		return tree
	}
	if t.isPlain {
		return f.encodePlainStruct(t, v, path)
	}
	pointer := reflect.New(t.Type) // MarshalJSON may need a pointer, and may write through it
	pointer.Elem().Set(v)
	var tree any
	if convertJSON(pointer.Interface(), &tree) != nil {
		f.refuse(path, notEncodable)
	}
	f.checkTree(tree, path)
	return tree
}

// encodePlainStruct is a shortcut with the result of encoding/json.
func (f *folder) encodePlainStruct(t *goType, v reflect.Value, path []string) map[string]any {
	fields := make(map[string]any, len(t.fields))
	for i := range t.fields {
		if field, child := &t.fields[i], v.Field(i); !child.IsZero() {
			fields[field.jsonName] = f.encodeValue(field.typ, atomicRules, child, append(path, field.jsonName))
		}
	}
	return fields
}

var atomicRules = &Rules{Strategy: Atomic}

// isOmittedIfZero reports whether JSON leaves out a field exactly if it is zero, and has it as encodeLeaf does.
func isOmittedIfZero(field goField) bool {
	kind, isPointer := field.typ.Kind(), field.Type.Kind() == reflect.Pointer
	isScalar := field.typ.category == scalarType && (kind == reflect.String || kind >= reflect.Bool && kind <= reflect.Int64)
	return field.IsExported() && len(field.Index) == 1 && field.Tag.Get("json") == field.jsonName+",omitempty" &&
		(isScalar || isPointer && (field.typ.category == structType || field.typ.category == opaqueType))
}

// encodeCommonLeaf is a shortcut for the types that most configs have.
func (f *folder) encodeCommonLeaf(v reflect.Value, path []string) (tree any, ok bool) {
	if quantity, ok := reflect.TypeAssert[resource.Quantity](v); ok {
		return quantity.String(), true
	}
	if duration, ok := reflect.TypeAssert[metav1.Duration](v); ok {
		return duration.Duration.String(), true
	}
	if number, ok := reflect.TypeAssert[intstr.IntOrString](v); ok && number.Type == intstr.Int {
		return int64(number.IntVal), true
	}
	if raw, ok := reflect.TypeAssert[runtime.RawExtension](v); ok && kjson.UnmarshalCaseSensitivePreserveInts(raw.Raw, &tree) == nil {
		f.checkTree(tree, path)
		return tree, true
	}
	return nil, false
}

// decodeTree is the inverse of encodeLayer. It is faster than a detour through JSON text, which it
// takes only for some leaves.
func (f *folder) decodeTree(t *goType, r *Rules, tree, into any) {
	f.decodeValue(t, r, tree, reflect.ValueOf(into))
}

func (f *folder) decodeValue(t *goType, r *Rules, tree any, v reflect.Value) {
	if tree == nil || f.err != nil {
		return
	}
	v = allocate(v)
	fields, _ := tree.(map[string]any)
	switch {
	case t.category == scalarType:
		v.Set(reflect.ValueOf(tree).Convert(t.Type))
	case hasDirectItems(t, r):
		items, _ := tree.([]any)
		v.Set(reflect.MakeSlice(t.Type, len(items), len(items)))
		for i, item := range items {
			f.decodeValue(t.elem, r.forEach(), item, v.Index(i))
		}
	case r.Strategy != Deep:
		f.decodeLeaf(tree, v.Addr().Interface())
	case t.category == mapType:
		v.Set(reflect.MakeMapWithSize(t.Type, len(fields)))
		key, elem := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem()
		for name, child := range fields {
			key.SetString(name)
			elem.SetZero()
			f.decodeValue(t.elem, r.Each, child, elem)
			v.SetMapIndex(key, elem)
		}
	default:
		for name, child := range fields {
			field := t.findField(name)
			f.decodeValue(field.typ, r.Fields[name], child, field.locate(v))
		}
	}
}

func (f *folder) decodeLeaf(tree, into any) {
	text, _ := tree.(string)
	if quantity, ok := into.(*resource.Quantity); ok { // common enough for a shortcut
		if parsed, err := resource.ParseQuantity(text); err == nil {
			*quantity = parsed
			return
		}
	}
	f.decodeResult(tree, into)
}

// hasDirectItems reports whether a list is encoded and decoded item by item.
func hasDirectItems(t *goType, r *Rules) bool {
	return r.Strategy == Keyed || t.category == sliceType && t.elem.category == scalarType
}

// allocate returns v, or what it points to. It gives a nil pointer a value first.
func allocate(v reflect.Value) reflect.Value {
	if v.Kind() == reflect.Pointer && v.IsNil() {
		v.Set(reflect.New(v.Type().Elem()))
	}
	return reflect.Indirect(v)
}

// moveUnpatched moves the fields that no patch can affect from one struct to another.
func moveUnpatched[T any](from, to *T, patches []any) {
	t := typeOf(from)
	moveFields(t, loadPatchRules(t), reflect.ValueOf(from).Elem(), reflect.ValueOf(to).Elem(), patches)
}

func moveFields(t *goType, r *Rules, from, to reflect.Value, patches []any) {
	if r.Strategy != Deep || len(r.OneOf) > 0 || slices.ContainsFunc(patches, mayAffectAllFields) {
		return
	}
	for i := range t.fields {
		field := &t.fields[i]
		if len(field.Index) > 1 || !field.IsExported() {
			continue
		}
		source, target := from.Field(field.Index[0]), to.Field(field.Index[0])
		switch values := selectField(patches, field.jsonName); {
		case len(values) == 0 && field.isNilable:
			target.Set(source)
			source.SetZero()
		case !field.isNilable:
			moveFields(field.typ, r.forField(field.jsonName), source, target, values)
		}
	}
}

// structFolder walks all layers at once, in the order of the trace, and builds JSON trees only for
// leaves and for what needs the full rules. That halves the time of foldTrees.
type structFolder struct {
	folder
	trace Trace

	// The origins of the trace share this memory.
	paths    []string
	settings []Setting
}

// allocateFrom returns so many items from the start of a block, which it replaces when it is used up.
func allocateFrom[T any](block *[]T, n int) []T {
	if len(*block) < n {
		*block = make([]T, max(n, 32))
	}
	items := (*block)[:n:n]
	*block = (*block)[n:]
	return items
}

func (f *structFolder) addOrigin(path []string, settings []Setting) {
	kept := allocateFrom(&f.paths, len(path))
	copy(kept, path)
	f.trace = append(f.trace, Origin{kept, settings})
}

// layerValue is what one layer has at a path.
type layerValue struct {
	layer string
	value reflect.Value // no pointer
}

// foldStructs gives the result of foldTrees for layers without resets, or false if it cannot.
func (t *Typed[T]) foldStructs(layers []TypedLayer[T]) (result T, _ Trace, ok bool) {
	if len(t.rules.OneOf) > 0 {
		return result, nil, false
	}
	values := make([]layerValue, 0, 8*len(layers)) // each level of the walk appends its own
	for _, l := range layers {
		if l.Value != nil {
			values = append(values, layerValue{l.Name, reflect.ValueOf(l.Value).Elem()})
		}
	}
	var f structFolder
	f.foldFields(t.typ, t.rules, values, reflect.ValueOf(&result), newPath())
	return result, f.trace, f.err == nil
}

// foldValue sets into, unless the values end in a null. It reports whether it did.
func (f *structFolder) foldValue(t *goType, r *Rules, values []layerValue, into reflect.Value, path []string) bool {
	if r.Strategy != Deep || len(r.OneOf) > 0 || len(path) > MaxDepth || f.err != nil || slices.ContainsFunc(values, func(v layerValue) bool { return t.isNull(v.value) }) {
		tree := f.foldSubtrees(t, r, values, path)
		if tree == nil || r.Strategy != Atomic || !copyRawJSON(values[len(values)-1].value, into) {
			f.decodeValue(t, r, tree, into)
		}
		return tree != nil
	}
	leaves := len(f.trace)
	if t.category == mapType {
		f.foldEntries(t, r, values, allocate(into), path)
	} else {
		f.foldFields(t, r, values, allocate(into), path)
	}
	if len(f.trace) == leaves {
		f.addOrigin(path, []Setting{{values[0].layer, map[string]any{}}})
	}
	return true
}

// copyRawJSON copies a value that is JSON text, which saves writing its tree again. It reports whether it did.
func copyRawJSON(from, into reflect.Value) bool {
	raw, ok := reflect.TypeAssert[runtime.RawExtension](from)
	if ok = ok && raw.Raw != nil; ok {
		allocate(into).Set(reflect.ValueOf(runtime.RawExtension{Raw: slices.Clone(raw.Raw)}))
	}
	return ok
}

func (f *structFolder) foldFields(t *goType, r *Rules, values []layerValue, into reflect.Value, path []string) {
	for i := range t.sorted {
		field, children := &t.sorted[i], values[len(values):]
		for _, v := range values {
			if child, isSet := field.read(v.value); isSet {
				children = append(children, layerValue{v.layer, reflect.Indirect(child)})
			}
		}
		if rules := r.Fields[field.jsonName]; rules != nil && len(children) > 0 {
			f.foldValue(field.typ, rules, children, field.locate(into), append(path, field.jsonName))
		}
	}
}

func (f *structFolder) foldEntries(t *goType, r *Rules, values []layerValue, into reflect.Value, path []string) {
	key, elem := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem()
	type namedValue struct {
		name string
		layerValue
	}
	entries := make([]namedValue, 0, 8)
	for _, v := range values {
		for entry := v.value.MapRange(); entry.Next(); {
			key.SetIterKey(entry)
			entries = append(entries, namedValue{key.String(), layerValue{v.layer, reflect.Indirect(entry.Value())}})
		}
	}
	slices.SortStableFunc(entries, func(a, b namedValue) int { return cmp.Compare(a.name, b.name) })
	into.Set(reflect.MakeMap(t.Type))
	for len(entries) > 0 {
		name, children := entries[0].name, values[len(values):]
		for ; len(entries) > 0 && entries[0].name == name; entries = entries[1:] {
			children = append(children, entries[0].layerValue)
		}
		key.SetString(name)
		elem.SetZero()
		if f.foldValue(t.elem, r.Each, children, elem, append(path, name)) {
			into.SetMapIndex(key, elem)
		}
	}
}

func (f *structFolder) foldSubtrees(t *goType, r *Rules, values []layerValue, path []string) (tree any) {
	settings := allocateFrom(&f.settings, len(values))
	for i, v := range values {
		settings[i] = Setting{v.layer, f.encodeValue(t, r, v.value, path)}
	}
	if r.Strategy == Atomic && !slices.ContainsFunc(settings, func(s Setting) bool { return s.Value == nil }) {
		f.addOrigin(path, settings)
		return settings[len(settings)-1].Value
	}
	f.changes = nil
	for _, s := range settings {
		f.layer = s.Layer
		tree = f.mergeValue(r, tree, s.Value, path)
	}
	f.trace = append(f.trace, f.buildTrace()...)
	return tree
}
