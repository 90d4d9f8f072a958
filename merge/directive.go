package merge

import (
	"slices"
	"strings"
)

// Package strategicpatch of apimachinery is not used to apply patches. Where the base lacks a field
// it drops or leaks directives, it puts new items first, and its errors quote values. A test checks
// that the patches it computes mean the same here.

// The directives of a strategic merge patch, and the values of $patch.
const (
	patchDirective  = "$patch"
	retainDirective = "$retainKeys"
	orderPrefix     = "$setElementOrder/"
	deletePrefix    = "$deleteFromPrimitiveList/"

	deletePatch  = "delete"
	replacePatch = "replace"
)

func isDirective(name string) bool {
	return name == patchDirective || name == retainDirective || strings.HasPrefix(name, orderPrefix) || strings.HasPrefix(name, deletePrefix)
}

// readDirective returns the $patch of a value, or "".
func (f *folder) readDirective(value any) string {
	if !f.hasDirectives {
		return ""
	}
	fields, _ := value.(map[string]any)
	directive, _ := fields[patchDirective].(string)
	return directive
}

// isReplaceMarker reports whether an item only says that its list replaces the one beneath.
func (f *folder) isReplaceMarker(item any) bool {
	fields, _ := item.(map[string]any)
	return len(fields) == 1 && f.readDirective(item) == replacePatch
}

// applyDeletions applies "$patch: replace", $retainKeys and $deleteFromPrimitiveList to an object.
func (f *folder) applyDeletions(r *Rules, below, above map[string]any, path []string) {
	retained, hasRetained := above[retainDirective].([]any)
	for name, value := range below {
		items, isList := value.([]any)
		unwanted, hasUnwanted := above[deletePrefix+name].([]any)
		switch {
		case f.readDirective(above) == replacePatch, hasRetained && !slices.Contains(retained, any(name)):
			f.mergeField(r, below, name, nil, path)
		case isList && hasUnwanted:
			kept := slices.DeleteFunc(slices.Clone(items), func(item any) bool { return slices.Contains(unwanted, item) })
			below[name] = f.setLeaf(items, kept, append(path, name))
		}
	}
}

// applyOrders applies $setElementOrder to the lists of an object.
func (f *folder) applyOrders(r *Rules, below, above map[string]any, path []string) {
	for name, value := range below {
		items, isList := value.([]any)
		order, hasOrder := above[orderPrefix+name].([]any)
		if !isList || !hasOrder {
			continue
		}
		below[name] = sortItems(r.forField(name), items, order)
		if r.forField(name).Strategy != Keyed {
			f.setLeaf(items, below[name], append(path, name))
		}
	}
}

// sortItems returns the items in an order. Those that it does not name keep their places.
func sortItems(r *Rules, items, order []any) []any {
	ranks := indexItems(r, order)
	var places []int
	var named []any
	for i, item := range items {
		if _, ok := ranks[r.identify(item)]; ok {
			places, named = append(places, i), append(named, item)
		}
	}
	slices.SortStableFunc(named, func(a, b any) int { return ranks[r.identify(a)] - ranks[r.identify(b)] })
	sorted := slices.Clone(items)
	for i, place := range places {
		sorted[place] = named[i]
	}
	return sorted
}
