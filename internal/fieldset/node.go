package fieldset

import (
	"iter"
	"math"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
)

// node is one level of an object, which is either a tree, as in an answer of the server, or a Go value, as
// in a typed cache. Both forms look the same, so that a hash of the one can be compared with the other.
//
// An absent value and null are both the zero node: built-in kinds are never stored with a null, desired
// trees have none, and whether Go writes an empty field as null depends on the release of the type. If
// somebody else puts a null into a field of ours in a custom resource, we no longer own the field, and the
// managed fields show that.
type node struct {
	kind   nodeKind
	text   string // of a string; the Go type of an unreadable node
	number uint64 // the bits of a number or bool
	tree   any    // of a map or list, as map[string]any or []any; nil if it is a Go value
	value  goValue
}

// nodeKind is the JSON type of a node. The letters are part of hashes.
type nodeKind byte

const (
	null       nodeKind = 0
	boolean    nodeKind = 'b'
	integer    nodeKind = 'n'
	float      nodeKind = 'd'
	text       nodeKind = 's'
	mapping    nodeKind = '{'
	sequence   nodeKind = '['
	unreadable nodeKind = '?' // unlike any value of the server
)

// nodeOf returns the root of an object or tree, which must not change while it is read.
func nodeOf(obj any) node {
	if u, ok := obj.(runtime.Unstructured); ok {
		return treeNode(u.UnstructuredContent())
	}
	return treeNode(obj)
}

// treeNode returns a node of a tree, which may contain Go values.
func treeNode(tree any) node {
	switch v := tree.(type) {
	case nil:
		return node{}
	case map[string]any:
		return node{kind: mapping, tree: tree}
	case []any:
		return node{kind: sequence, tree: tree}
	case string:
		return node{kind: text, text: v}
	case bool:
		if v {
			return node{kind: boolean, number: 1}
		}
		return node{kind: boolean}
	case int64:
		return integerNode(v)
	case float64:
		return floatNode(v)
	default:
		return goNode(tree)
	}
}

func integerNode(v int64) node { return node{kind: integer, number: uint64(v)} }

// floatNode returns an integer where it can: 1 and 1.0 are the same number.
func floatNode(v float64) node {
	if v == math.Trunc(v) && math.Abs(v) < 1<<53 {
		return integerNode(int64(v))
	}
	return node{kind: float, number: math.Float64bits(v)}
}

// field returns a field of a map; null for other nodes.
func (n node) field(name string) node {
	switch m, isTree := n.tree.(map[string]any); {
	case isTree:
		return treeNode(m[name])
	case n.kind == mapping && n.tree == nil:
		return n.value.field(name)
	}
	return node{}
}

// fields returns the fields of a map that are not null, sorted by name.
func (n node) fields() iter.Seq2[string, node] {
	m, isTree := n.tree.(map[string]any)
	switch {
	case isTree:
		return fieldsOfMap(m, treeNode)
	case n.kind == mapping && n.tree == nil:
		return n.value.fields()
	}
	return func(func(string, node) bool) {}
}

// fieldsOfMap returns the fields of a Go map, sorted by name.
func fieldsOfMap[V any](m map[string]V, read func(V) node) iter.Seq2[string, node] {
	return func(yield func(string, node) bool) {
		names := make([]string, 0, len(m))
		for name := range m {
			names = append(names, name)
		}
		slices.Sort(names)
		for _, name := range names {
			if sub := read(m[name]); sub.kind != null && !yield(name, sub) {
				return
			}
		}
	}
}

// len returns the number of items of a list; 0 for other nodes.
func (n node) len() int {
	items, isTree := n.tree.([]any)
	switch {
	case isTree:
		return len(items)
	case n.kind == sequence:
		return n.value.len()
	}
	return 0
}

// item returns an item of a list, which must have that many.
func (n node) item(i int) node {
	if items, isTree := n.tree.([]any); isTree {
		return treeNode(items[i])
	}
	return n.value.item(i)
}

// Extract returns one field of an object as a tree without nulls. Unlike a conversion, it visits no other.
func Extract(obj any, name string) any { return nodeOf(obj).field(name).toTree() }

func (n node) toTree() any {
	switch n.kind {
	case mapping:
		fields := map[string]any{}
		for name, sub := range n.fields() {
			fields[name] = sub.toTree()
		}
		return fields
	case sequence:
		items := make([]any, n.len())
		for i := range items {
			items[i] = n.item(i).toTree()
		}
		return items
	case text:
		return n.text
	case boolean:
		return n.number == 1
	case integer:
		return int64(n.number)
	case float:
		return math.Float64frombits(n.number)
	default:
		return nil
	}
}
