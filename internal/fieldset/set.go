// Package fieldset compares objects by the fields that a field manager owns.
//
// [Cache.Get] parses an entry of the managed fields of an object. The [Fields] that it returns say
// whether the object has the desired values there ([Fields.Matches]), and hash them, so that a later
// change shows ([Fields.Project]). The managed fields tell which lists have keys, so that this takes
// neither a schema nor a request.
//
// An object can be typed, unstructured or a tree of maps: all forms of it have the same hashes.
package fieldset

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// Fields are the fields that a field manager owns in an object of one owner, at one node and below.
// The zero value has none.
type Fields struct {
	set      *set
	ownerUID string // for ownerPlaceholder; empty if no item needs it
}

// None reports whether the manager owns nothing at the node or below.
func (f Fields) None() bool { return f.set == nil }

// IsLeaf reports whether the manager owns the node, and no part of it by name: the node is atomic, or was
// applied empty.
func (f Fields) IsLeaf() bool { return f.set != nil && f.set.isLeaf() }

// Opaque reports whether some fields are in a format that this package does not know, so that nothing
// can be said about them.
func (f Fields) Opaque() bool { return f.set != nil && f.set.opaque }

// Field returns the fields below a field of the node. Who owns a node as a whole owns all below it.
func (f Fields) Field(name string) Fields {
	if f.set != nil && !f.set.isLeaf() {
		f.set = f.set.field(name)
	}
	return f
}

// Item returns the fields of an item of a list.
func (f Fields) Item(item any) Fields {
	if f.set == nil || f.set.isLeaf() {
		return f
	}
	e := newEncoder()
	defer e.free()
	e.ownerUID = f.ownerUID
	at := e.findItem(f.set, treeNode(item))
	if at < 0 {
		return Fields{}
	}
	f.set = f.set.items[at].set
	return f
}

// Select returns the part of a tree that the manager owns; nil if there is none. Items of lists keep
// their keys, whoever owns those. The result shares values with the tree.
func (f Fields) Select(tree any) any {
	if f.set == nil {
		return nil
	}
	e := newEncoder()
	defer e.free()
	e.ownerUID = f.ownerUID
	return e.selectFields(f.set, tree)
}

func (e *encoder) selectFields(s *set, tree any) any {
	if s.isLeaf() {
		return tree
	}
	switch node := tree.(type) {
	case map[string]any:
		out := map[string]any{}
		for _, f := range s.fields {
			if value := e.selectFields(f.set, node[f.name]); value != nil {
				out[f.name] = value
			}
		}
		return out
	case []any:
		out := []any{}
		for _, item := range node {
			if at := e.findItem(s, treeNode(item)); at >= 0 {
				out = append(out, e.selectItem(s.items[at], item))
			}
		}
		return out
	default:
		return nil
	}
}

// selectItem selects the owned fields of an item, and its keys.
func (e *encoder) selectItem(owned item, tree any) any {
	selected := e.selectFields(owned.set, tree)
	if fields, ok := selected.(map[string]any); ok && !owned.set.isLeaf() {
		all, _ := tree.(map[string]any)
		for key := range owned.keys {
			fields[key] = all[key]
		}
	}
	return selected
}

// set is a parsed set of fields. It never changes, and all objects with the same fields share one.
type set struct {
	fields []field // of a map, sorted by name
	items  []item  // of a list with keys or of a set, sorted by how the server writes them
	opaque bool    // it has parts in a format that is not known

	itemKeys  [][]string     // the keys that identify items; nil if their value does
	itemIndex map[string]int // where an item is, by its encoded identity
}

// leaf is the set of every node that is owned as a whole.
var leaf = &set{}

type field struct {
	name string
	set  *set
}

// item is an item of a list, identified by its keys, or of a set, identified by its value.
type item struct {
	raw   string
	keys  map[string]any
	value any // in a set, where keys is nil
	set   *set
}

// identity returns what is known of the item.
func (i item) identity() node {
	if i.keys == nil {
		return treeNode(i.value)
	}
	return treeNode(i.keys)
}

// isLeaf reports whether the node is owned as a whole.
func (s *set) isLeaf() bool { return len(s.fields) == 0 && len(s.items) == 0 }

// field returns what is owned below a field; nil if nothing is.
func (s *set) field(name string) *set {
	i, found := slices.BinarySearchFunc(s.fields, name, func(f field, name string) int { return strings.Compare(f.name, name) })
	if !found {
		return nil
	}
	return s.fields[i].set
}

// parse parses the format FieldsV1: a tree whose keys are fields ("f:spec"), items by their keys
// (`k:{"name":"web"}`) or their value (`v:"a"`), and the node itself ("."). Anything else makes the
// set opaque.
func parse(raw string) (*set, error) {
	if !json.Valid([]byte(raw)) {
		return nil, errors.New("parsing managed fields: they are no JSON")
	}
	p := parser{rest: raw}
	return p.readSet("the root")
}

// parser reads valid JSON. It is several times faster than decoding that into maps, which counts in the first
// pass of a process.
type parser struct{ rest string }

// consume reads a token and the space before it, and reports whether it was there.
func (p *parser) consume(token string) (found bool) {
	p.rest, found = strings.CutPrefix(strings.TrimLeft(p.rest, " \t\r\n"), token)
	return found
}

func (p *parser) readSet(of string) (*set, error) {
	if p.consume("{}") || p.consume("null") {
		return leaf, nil
	}
	if !p.consume("{") {
		return nil, fmt.Errorf("parsing managed fields: %s is no set of fields", of)
	}
	s := &set{}
	for p.consume(`"`) {
		name := p.readName()
		p.consume(":")
		sub, err := p.readSet(name)
		if err != nil {
			return nil, err
		}
		if name != "." {
			s.add(name, sub)
		}
		p.consume(",")
	}
	p.consume("}")
	slices.SortFunc(s.fields, func(a, b field) int { return strings.Compare(a.name, b.name) })
	slices.SortFunc(s.items, func(a, b item) int { return strings.Compare(a.raw, b.raw) })
	s.opaque = s.opaque || len(s.fields) > 0 && len(s.items) > 0
	s.indexItems()
	return s, nil
}

// readName reads the rest of a string after its opening quote.
func (p *parser) readName() string {
	end, escaped := 0, false
	for ; p.rest[end] != '"'; end++ {
		if p.rest[end] == '\\' {
			end, escaped = end+1, true
		}
	}
	name := p.rest[:end]
	if p.rest = p.rest[end+1:]; escaped {
		return unescape(name)
	}
	return name
}

func unescape(text string) (plain string) {
	if plain = strings.ReplaceAll(text, `\"`, `"`); strings.Contains(plain, `\`) {
		_ = json.Unmarshal([]byte(`"`+text+`"`), &plain) // it is valid
	}
	return plain
}

func (s *set) add(name string, sub *set) {
	s.opaque = s.opaque || sub.opaque
	kind, rest, _ := strings.Cut(name, ":")
	switch kind {
	case "f":
		s.fields = append(s.fields, field{rest, sub})
	case "k":
		var keys map[string]any
		if utiljson.Unmarshal([]byte(rest), &keys) != nil || len(keys) == 0 {
			s.opaque = true
		}
		s.items = append(s.items, item{raw: name, keys: keys, set: sub})
	case "v":
		var value any
		if utiljson.Unmarshal([]byte(rest), &value) != nil {
			s.opaque = true
		}
		s.items = append(s.items, item{raw: name, value: value, set: sub})
	default: // an index, or a format that is newer than this code
		s.opaque = true
	}
}

// indexItems prepares findItem.
func (s *set) indexItems() {
	if len(s.items) == 0 {
		return
	}
	s.itemIndex = make(map[string]int, len(s.items))
	for i, item := range s.items {
		var names []string
		if item.keys != nil {
			names = slices.Sorted(maps.Keys(item.keys))
		}
		if !slices.ContainsFunc(s.itemKeys, func(keys []string) bool { return slices.Equal(keys, names) }) {
			s.itemKeys = append(s.itemKeys, names)
		}
		e := encoder{}
		e.encodeIdentity(names, item.identity())
		s.itemIndex[string(e.buf)] = i
	}
}

// Raw returns the fields of an entry as the server wrote them; empty without an entry. Only Raw, [DropOwner] and
// [Union] know how an entry holds them, and use what every supported version of apimachinery has.
func Raw(entry *metav1.ManagedFieldsEntry) string {
	if entry == nil || entry.FieldsV1 == nil {
		return ""
	}
	return entry.FieldsV1.String()
}

// Union returns the fields that are in any of the entries.
func Union(entries ...metav1.ManagedFieldsEntry) (*metav1.FieldsV1, error) {
	all := map[string]any{}
	for _, entry := range entries {
		var tree map[string]any
		if err := json.Unmarshal([]byte(Raw(&entry)), &tree); err != nil {
			return nil, fmt.Errorf("parsing the managed fields of %s: %w", entry.Manager, err)
		}
		merge(all, tree)
	}
	raw, err := json.Marshal(all)
	if err != nil {
		return nil, err
	}
	fields := &metav1.FieldsV1{}
	return fields, fields.UnmarshalJSON(raw)
}

// merge adds the fields of b to a.
func merge(a, b map[string]any) {
	for name, node := range b {
		more, _ := node.(map[string]any)
		if was, _ := a[name].(map[string]any); was != nil {
			merge(was, more)
		} else {
			a[name] = node
		}
	}
}
