package merge

import "slices"

// Trace says where the values of a result come from. It is sorted by path.
type Trace []Origin

// Origin is the history of one value.
type Origin struct {
	Path     []string  // field names and map keys; an item of a keyed list is "[key=value]"
	Settings []Setting // the lowest layer first; the last one wins
}

// Setting is what one layer says about a value.
type Setting struct {
	Layer string
	Value any // as JSON; nil if the layer erases the value
}

// baseLayer is the name of what patches are applied to.
const baseLayer = "base"

// change is one write to a leaf.
type change struct {
	Setting
	path    []string
	before  any
	isEmpty bool // the leaf is an object or keyed list with nothing in it
}

// record notes a change by the current layer.
func (f *folder) record(path []string, c change) {
	c.Layer, c.path = f.layer, slices.Clone(path)
	f.changes = append(f.changes, &c)
}

// recordErased notes that the current layer erases every leaf of a value.
func (f *folder) recordErased(r *Rules, value any, path []string) {
	fields, isObject := value.(map[string]any)
	items, isList := value.([]any)
	isMerged := isObject && r.Strategy == Deep || isList && r.Strategy == Keyed
	switch {
	case value == nil:
	case !isMerged || len(fields)+len(items) == 0:
		f.record(path, change{before: value, isEmpty: isMerged})
	case isObject:
		for name, child := range fields {
			f.recordErased(r.forField(name), child, append(path, name))
		}
	default:
		for _, item := range items {
			f.recordErased(r.forEach(), item, append(path, r.identify(item)))
		}
	}
}

// buildTrace groups the changes by path.
func (f *folder) buildTrace() Trace {
	slices.SortStableFunc(f.changes, func(a, b *change) int { return slices.Compare(a.path, b.path) })
	trace := slices.Grow(Trace(nil), len(f.changes)/2)
	for rest := f.changes; len(rest) > 0; {
		path, n := rest[0].path, 1
		for n < len(rest) && slices.Equal(rest[n].path, path) {
			n++
		}
		changes := rest[:n]
		rest = rest[n:]
		if len(rest) > 0 && isBelow(rest[0].path, path) { // it was not always empty, so it is no leaf
			changes = slices.DeleteFunc(changes, func(c *change) bool { return c.isEmpty })
		}
		if len(changes) > 0 {
			trace = append(trace, Origin{Path: path, Settings: listSettings(changes)})
		}
	}
	return trace
}

// listSettings returns the history of a leaf from its changes.
func listSettings(changes []*change) []Setting {
	settings := make([]Setting, 0, len(changes))
	if before := changes[0].before; before != nil {
		settings = append(settings, Setting{Layer: baseLayer, Value: before})
	}
	for i, c := range changes {
		if isSetAgain := c.Value == nil && i+1 < len(changes) && changes[i+1].Layer == c.Layer; !isSetAgain {
			settings = append(settings, c.Setting)
		}
	}
	return settings
}

func isBelow(path, parent []string) bool {
	return len(path) > len(parent) && slices.Equal(path[:len(parent)], parent)
}
