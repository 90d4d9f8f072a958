package merge

import (
	"errors"
	"slices"
	"strings"
)

// Typed folds values of a struct type. It is safe for concurrent use.
//
// Scalars, and types with their own encoding such as Quantity and RawExtension, are leaves. They
// need no tag, but must be pointers unless they are map values or the key of a list. Every other
// field states its strategy:
//
//	merge:"deep"             a struct or map, merged leaf by leaf
//	merge:"replace"          see [Replace]; its contents need no tags
//	merge:"atomic"           see [Atomic]; likewise; also spelled kubedoop:"atomic"
//	merge:"set"              a slice of scalars; see [Set]
//	merge:"key=name"         a slice of structs, merged leaf by leaf; see [Keyed]
//	merge:"key=name,atomic"  the same, but an item replaces the one with its key
//	merge:"-"                not folded, and zero in the result
//
// Fields with the further option oneof=GROUP exclude each other. The fields of an inlined struct
// count as fields of the outer one.
//
// A nil field and a zero struct inherit. An empty slice or map is a value. A nil map value is a
// null, and erases its key.
type Typed[T any] struct {
	typ   *goType
	rules *Rules
}

// TypedLayer is one layer of a [Typed] fold.
type TypedLayer[T any] struct {
	Name  string
	Value *T // nil sets nothing

	// Reset lists dotted JSON paths to erase from the layers beneath before Value is laid on. Below
	// a map of leaves, the rest of the path is the key. In other maps a key may have dots if a layer
	// beneath has that key. A path that T does not have is an error.
	Reset []string
}

// NewTyped derives the rules for T from its tags. Its error joins one [*Error] for each problem,
// with the name of T as the layer.
func NewTyped[T any]() (*Typed[T], error) {
	t := typeOf((*T)(nil))
	if t.category != structType {
		return nil, &Error{Layer: t.String(), Problem: "must be a struct without its own JSON encoding"}
	}
	reader := tagReader{root: t.String(), seen: map[keyedType]*Rules{}}
	rules := reader.readType(t, "", nil)
	if err := errors.Join(reader.problems...); err != nil {
		return nil, err
	}
	return &Typed[T]{typ: t, rules: rules}, nil
}

// Fold merges layers, the lowest first.
func (t *Typed[T]) Fold(layers ...TypedLayer[T]) (T, Trace, error) {
	if !slices.ContainsFunc(layers, func(l TypedLayer[T]) bool { return len(l.Reset) > 0 }) {
		if result, trace, ok := t.foldStructs(layers); ok {
			return result, trace, nil
		}
	}
	return t.foldTrees(layers)
}

// foldTrees defines the result of a fold, and its errors: it merges the JSON tree of each layer in turn.
func (t *Typed[T]) foldTrees(layers []TypedLayer[T]) (T, Trace, error) {
	var f folder
	tree := make(map[string]any, len(t.typ.fields))
	for _, layer := range layers {
		f.layer = layer.Name
		for _, path := range layer.Reset {
			f.resetPath(t.rules, tree, path, nil)
		}
		if layer.Value != nil {
			f.mergeValue(t.rules, tree, f.encodeLayer(t.typ, t.rules, layer.Value), newPath())
		}
	}
	var result, zero T
	if f.decodeTree(t.typ, t.rules, tree, &result); f.err != nil {
		return zero, nil, f.err
	}
	return result, f.buildTrace(), nil
}

// resetPath erases the value at a dotted path below an object, which may be nil.
func (f *folder) resetPath(r *Rules, fields map[string]any, dotted string, path []string) {
	name := findFirstStep(r, fields, dotted)
	switch {
	case r.Strategy != Deep:
		f.refuse(path, "cannot be reset in part; reset all of it")
	case name == "":
		f.refuse(path, "a path to reset has an empty name; write it as a.b.c")
	case r.Each == nil && r.Fields[name] == nil:
		f.refuse(append(path, name), "cannot reset an "+describeUnknown(name, r))
	case name == dotted:
		f.mergeField(r, fields, name, nil, path)
	default:
		child, _ := fields[name].(map[string]any)
		f.resetPath(r.forField(name), child, dotted[len(name)+1:], append(path, name))
	}
}

// findFirstStep returns the field or key that a dotted path starts with.
func findFirstStep(r *Rules, fields map[string]any, dotted string) string {
	if r.Each != nil && r.Each.Strategy != Deep {
		return dotted
	}
	for {
		end := strings.LastIndexByte(dotted, '.')
		if end < 0 || fields[dotted] != nil || r.Fields[dotted] != nil {
			return dotted
		}
		dotted = dotted[:end]
	}
}
