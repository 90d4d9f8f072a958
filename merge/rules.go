package merge

import (
	"cmp"
	"fmt"
)

// Strategy says how a value is merged with the one beneath it.
type Strategy int

const (
	// Deep merges objects field by field, and replaces lists and scalars.
	Deep Strategy = iota
	// Replace replaces objects, too.
	Replace
	// Atomic replaces a value without interpreting it: it may change its shape, and a null inside
	// of it is data.
	Atomic
	// Keyed merges the items of two lists that have the same key. New items follow the others.
	Keyed
	// Set appends the scalars that the list beneath does not have yet. The trace shows the whole
	// set as each layer leaves it.
	Set
)

// Rules say how to merge a value and its children. The zero value merges as a JSON merge patch
// does, and nil stands for the zero value.
type Rules struct {
	Strategy Strategy
	Key      string            // the field that identifies an item of a Keyed list
	Fields   map[string]*Rules // for the fields of an object
	Each     *Rules            // for all other fields, and for the items of a list
	OneOf    [][]string        // groups of fields; a layer may set one of each, which erases the others
}

var defaultRules = &Rules{}

func (r *Rules) forField(name string) *Rules { return cmp.Or(r.Fields[name], r.Each, defaultRules) }

func (r *Rules) forEach() *Rules { return cmp.Or(r.Each, defaultRules) }

// identify returns "[key=value]" for an item of a keyed list and "[=value]" for a scalar in any
// other list. It returns "" for everything else.
func (r *Rules) identify(item any) string {
	if r.Strategy == Keyed {
		fields, _ := item.(map[string]any)
		item = fields[r.Key]
	}
	if shapeOf(item) != scalarShape {
		return ""
	}
	return "[" + r.Key + "=" + fmt.Sprint(item) + "]"
}

// nameItem returns the step of a path that leads to an item.
func (r *Rules) nameItem(item any, index int) string {
	if r.Strategy == Keyed {
		return cmp.Or(r.identify(item), formatIndex(index))
	}
	return formatIndex(index)
}
