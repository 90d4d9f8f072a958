// Package merge folds layers of configuration into one value, and records which layer set what.
package merge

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
