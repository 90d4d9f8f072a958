package merge

import (
	"fmt"
	"slices"
	"strings"
)

// Layer is a JSON tree with a name for traces and errors.
type Layer struct {
	Name  string
	Value any // nil skips the layer
}

// Fold merges layers, the lowest first. It refuses a layer that is deeper than [MaxDepth], or that
// turns an object, a list or a scalar into another of the three. A null item of a list that is
// replaced has nothing to erase, and stays.
//
// Folding a, b and c always gives the same value as folding Fold(a, b) and c. It also gives the
// same as folding a and Fold(b, c), unless b or c has a null or they set different fields of a
// one-of group: a result does not remember what was erased.
func Fold(rules Rules, layers ...Layer) (any, Trace, error) {
	var f folder
	var result any
	for _, layer := range layers {
		if layer.Value == nil {
			continue
		}
		f.layer = layer.Name
		f.checkTree(layer.Value, newPath())
		result = f.mergeValue(&rules, result, layer.Value, newPath())
	}
	if f.err != nil {
		return nil, nil, f.err
	}
	return result, f.buildTrace(), nil
}

// folder is the state of one fold. Its methods change the value below in place, and only read the
// value above. They reuse the memory of paths.
type folder struct {
	layer         string
	hasDirectives bool // the layers are strategic merge patches
	changes       []*change
	err           error // the first refusal
}

func (f *folder) refuse(path []string, problem string) {
	if f.err == nil {
		f.err = &Error{Layer: f.layer, Path: append([]string(nil), path...), Problem: problem}
	}
}

// mergeValue returns one value laid over another, or nil if that erases it.
func (f *folder) mergeValue(r *Rules, below, above any, path []string) any {
	fields, isObject := above.(map[string]any)
	items, isList := above.([]any)
	lowerFields, _ := below.(map[string]any)
	lowerItems, _ := below.([]any)
	switch {
	case f.err != nil:
	case above == nil || f.readDirective(above) == deletePatch:
		f.recordErased(r, below, path)
	case r.Strategy == Atomic:
		return f.setLeaf(below, copyTree(above), path)
	case below != nil && shapeOf(below) != shapeOf(above):
		f.refuse(path, fmt.Sprintf("is %s, but %s in the layers beneath; write %[2]s", shapeOf(above), shapeOf(below)))
	case r.Strategy == Deep && isObject:
		return f.mergeObject(r, lowerFields, fields, path)
	case r.Strategy == Deep || r.Strategy == Replace:
		return f.setLeaf(below, f.copyWithoutNulls(r, above, path), path)
	case !isList:
		f.refuse(path, "must be a list")
	case r.Strategy == Keyed:
		return f.mergeKeyed(r, lowerItems, items, path)
	default:
		return f.setLeaf(below, f.mergeSet(lowerItems, items, path), path)
	}
	return nil
}

func (f *folder) setLeaf(before, value any, path []string) any {
	f.record(path, change{Setting: Setting{Value: copyTree(value)}, before: before})
	return value
}

// copyWithoutNulls copies a value without its null fields and directives, by laying it over nothing.
func (f *folder) copyWithoutNulls(r *Rules, value any, path []string) any {
	defer func(n int) { f.changes = f.changes[:n] }(len(f.changes)) // its parts are no leaves
	switch value := value.(type) {
	case map[string]any:
		return f.mergeObject(r, nil, value, path)
	case []any:
		items := make([]any, 0, len(value))
		for i, item := range value {
			if !f.isReplaceMarker(item) {
				items = append(items, f.mergeValue(r.forEach(), nil, item, append(path, formatIndex(i))))
			}
		}
		return items
	default:
		return value
	}
}

func (f *folder) mergeObject(r *Rules, below, above map[string]any, path []string) map[string]any {
	isNew := below == nil
	if isNew {
		below = make(map[string]any, len(above))
	}
	f.clearOneOf(r, below, above, path)
	if f.hasDirectives {
		f.applyDeletions(r, below, above, path)
	}
	for _, name := range sortKeys(above) {
		if !f.hasDirectives || !isDirective(name) {
			f.mergeField(r, below, name, above[name], path)
		}
	}
	if f.hasDirectives {
		f.applyOrders(r, below, above, path)
	}
	if isNew && len(below) == 0 {
		f.record(path, change{Setting: Setting{Value: map[string]any{}}, isEmpty: true})
	}
	return below
}

func (f *folder) mergeField(r *Rules, fields map[string]any, name string, above any, path []string) {
	if value := f.mergeValue(r.forField(name), fields[name], above, append(path, name)); value != nil {
		fields[name] = value
	} else {
		delete(fields, name)
	}
}

// clearOneOf erases the fields that exclude the ones a layer sets.
func (f *folder) clearOneOf(r *Rules, below, above map[string]any, path []string) {
	for _, group := range r.OneOf {
		var set []string
		for _, name := range group {
			if above[name] != nil && f.readDirective(above[name]) != deletePatch {
				set = append(set, name)
			}
		}
		if len(set) > 1 {
			f.refuse(path, "sets "+strings.Join(set, " and ")+"; keep only one of them")
		}
		for _, name := range group {
			if len(set) == 1 && name != set[0] {
				f.mergeField(r, below, name, nil, path)
			}
		}
	}
}

func (f *folder) mergeKeyed(r *Rules, below, above []any, path []string) []any {
	if slices.ContainsFunc(above, f.isReplaceMarker) {
		for _, item := range below {
			f.recordErased(r.forEach(), item, append(path, r.identify(item)))
		}
		below = below[:0]
	}
	if below == nil {
		below = []any{}
		f.record(path, change{Setting: Setting{Value: []any{}}, isEmpty: true})
	}
	// The base of a patch may repeat a key, such as one port for TCP and UDP. As in Kubernetes, a
	// change goes to the first of these items, and a deletion to all.
	positions := indexItems(r, below)
	seen, deleted := map[string]bool{}, map[string]bool{}
	for i, item := range above {
		id := r.identify(item)
		switch {
		case f.isReplaceMarker(item):
			continue
		case id == "":
			f.refuse(append(path, formatIndex(i)), "has no "+r.Key+"; add it, because the list is merged by that field")
		case seen[id]:
			f.refuse(append(path, id), "is in the list twice; keep one")
		}
		at, ok := positions[id]
		if !ok {
			at, below = len(below), append(below, nil)
		}
		below[at] = f.mergeValue(r.forEach(), below[at], item, append(path, id))
		seen[id], deleted[id] = true, below[at] == nil
	}
	return slices.DeleteFunc(below, func(item any) bool { return item == nil || deleted[r.identify(item)] })
}

// indexItems returns the position of the first item with each identity.
func indexItems(r *Rules, items []any) map[string]int {
	positions := make(map[string]int, len(items))
	for i, item := range slices.Backward(items) {
		positions[r.identify(item)] = i
	}
	return positions
}

func (f *folder) mergeSet(below, above []any, path []string) []any {
	if slices.ContainsFunc(above, f.isReplaceMarker) {
		below = nil
	}
	members, seen := []any{}, map[any]bool{}
	for _, item := range slices.Concat(below, above) {
		switch {
		case f.isReplaceMarker(item):
		case shapeOf(item) != scalarShape:
			f.refuse(path, "is a set; list only strings, numbers and booleans")
		case !seen[item]:
			members, seen[item] = append(members, item), true
		}
	}
	return members
}
