package fieldset

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"sync"
)

// Hash is a hash of an object or a part of it. Half of a SHA-256 is enough, and an operator keeps four for each object.
type Hash [sha256.Size / 2]byte

// Project hashes the values of the fields, with their absence and with the order of items. Other fields
// of the object do not count.
func (f Fields) Project(obj any) Hash {
	e := newEncoder()
	defer e.free()
	e.ownerUID = f.ownerUID
	e.encodeOwned(f.set, nodeOf(obj))
	return e.sum()
}

// HashTree hashes values with all that is in them.
func HashTree(trees ...any) Hash {
	e := newEncoder()
	defer e.free()
	e.withTypes = true
	for _, tree := range trees {
		e.encode(treeNode(tree))
	}
	return e.sum()
}

// HashContent hashes what an apply can change in an object: everything but the status and the metadata
// that the server maintains.
func HashContent(obj any) Hash {
	e := newEncoder()
	defer e.free()
	for name, sub := range nodeOf(obj).fields() {
		switch name {
		case "apiVersion", "kind", "status":
		case "metadata":
			for name, sub := range sub.fields() {
				if !slices.Contains(serverMetadata, name) {
					e.addString('m', name)
					e.encode(sub)
				}
			}
		default:
			e.addString('f', name)
			e.encode(sub)
		}
	}
	return e.sum()
}

// serverMetadata are the fields of metadata that the server maintains.
var serverMetadata = []string{"managedFields", "resourceVersion", "generation", "creationTimestamp"}

// encoder writes nodes so that different ones never look the same: a letter for the kind, then a length or
// an end.
type encoder struct {
	buf   []byte
	names []string // of the maps that are being written, to sort them

	// The kind and version of an object inside of an object do not count otherwise: a typed object
	// that was read as protobuf has lost them, for example in a claim template.
	withTypes bool

	ownerUID string // what to replace by ownerPlaceholder; empty for nothing
	anyOrder bool   // the order of items does not count in a comparison
}

// encoders are reused, because nearly every decision needs one of a few kilobytes.
var encoders = sync.Pool{New: func() any { return &encoder{} }}

// newEncoder returns an empty encoder, to be released after use.
func newEncoder() *encoder {
	e := encoders.Get().(*encoder) //nolint:errcheck // nothing else is in it
	*e = encoder{buf: e.buf[:0], names: e.names[:0]}
	return e
}

func (e *encoder) free() {
	clear(e.names[:cap(e.names)]) // they would keep their objects in memory
	if cap(e.buf) <= 64<<10 {     // the few large ones would waste memory
		encoders.Put(e)
	}
}

func (e *encoder) sum() Hash {
	sum := sha256.Sum256(e.buf)
	return Hash(sum[:])
}

func (e *encoder) addByte(t byte) { e.buf = append(e.buf, t) }

func (e *encoder) addString(t byte, s string) {
	e.buf = binary.AppendUvarint(append(e.buf, t), uint64(len(s)))
	e.buf = append(e.buf, s...)
}

// encodeOwned writes the fields in the set. It writes a node of another kind than the set has, such as a
// map in place of a list, as a whole.
func (e *encoder) encodeOwned(s *set, n node) {
	switch {
	case len(s.fields) > 0 && len(s.items) == 0 && n.kind == mapping:
		for _, f := range s.fields {
			e.addString('f', f.name)
			e.encodeOwned(f.set, n.field(f.name))
		}
	case len(s.items) > 0 && len(s.fields) == 0 && n.kind == sequence:
		for i := range n.len() { // in the order of the object; duplicates count
			item := n.item(i)
			if at := e.findItem(s, item); at >= 0 {
				e.addString('k', s.items[at].raw)
				e.encodeOwned(s.items[at].set, item)
			}
		}
		e.addByte(']')
	default:
		e.encode(n)
	}
}

// encode writes a node as a whole.
func (e *encoder) encode(n node) {
	switch n.kind {
	case mapping:
		if m, ok := n.tree.(map[string]any); ok {
			e.encodeMap(m)
			return
		}
		e.encodeGoMap(n)
	case sequence:
		e.addByte('[')
		for i := range n.len() {
			e.encode(n.item(i))
		}
		e.addByte(']')
	case text, unreadable:
		e.addString(byte(n.kind), n.text)
	default:
		e.buf = binary.BigEndian.AppendUint64(append(e.buf, byte(n.kind)), n.number)
	}
}

// encodeGoMap is encode for a map or struct of a Go value.
func (e *encoder) encodeGoMap(n node) {
	e.addByte('{')
	bare := !e.withTypes && n.field("metadata").kind == mapping
	if n.value.info.fields != nil { // of a struct; the loop below would allocate
		for _, f := range n.value.info.fields {
			if !bare || !isType(f.name) {
				e.encodeField(f.name, f.valueIn(n.value.v))
			}
		}
	} else {
		for name, sub := range n.fields() {
			if !bare || !isType(name) {
				e.encodeField(name, sub)
			}
		}
	}
	e.addByte('}')
}

// encodeField writes a field, unless it is null.
func (e *encoder) encodeField(name string, value node) {
	if value.kind != null {
		e.addString('f', name)
		e.encode(value)
	}
}

// isType reports whether a field says of which type an object is.
func isType(name string) bool { return name == "apiVersion" || name == "kind" }

// encodeMap is encode for a map of a tree, which is the usual case. It allocates nothing.
func (e *encoder) encodeMap(m map[string]any) {
	e.addByte('{')
	bare := !e.withTypes && treeNode(m["metadata"]).kind == mapping
	start := len(e.names)
	for name := range m {
		e.names = append(e.names, name)
	}
	names := e.names[start:]
	slices.Sort(names)
	for _, name := range names {
		if sub := m[name]; sub != nil && (!bare || !isType(name)) {
			e.addString('f', name)
			e.encodeValue(sub)
		}
	}
	e.names = e.names[:start]
	e.addByte('}')
}

// encodeValue is encode for a value of a tree.
func (e *encoder) encodeValue(value any) {
	switch v := value.(type) {
	case string:
		e.addString(byte(text), v)
	case map[string]any:
		e.encodeMap(v)
	case []any:
		e.addByte('[')
		for _, item := range v {
			e.encodeValue(item)
		}
		e.addByte(']')
	default:
		e.encode(treeNode(value))
	}
}

// findItem returns the index in the set of an item of a list, or -1. It uses the buffer and restores it.
func (e *encoder) findItem(s *set, item node) int {
	start := len(e.buf)
	defer func() { e.buf = e.buf[:start] }()
	for _, keys := range s.itemKeys {
		e.buf = e.buf[:start]
		e.encodeIdentity(keys, item)
		if at, ok := s.itemIndex[string(e.buf[start:])]; ok {
			return at
		}
	}
	return -1
}

// encodeIdentity writes what identifies an item of a list: the values of its keys or, in a set, the item.
func (e *encoder) encodeIdentity(keys []string, item node) {
	if keys == nil {
		e.encode(item)
		return
	}
	for _, key := range keys {
		e.addString('k', key)
		value := item.field(key)
		if e.ownerUID != "" && value.kind == text && value.text == e.ownerUID {
			value.text = ownerPlaceholder
		}
		e.encode(value)
	}
}

// equal reports whether the server would store two nodes alike.
func (e *encoder) equal(a, b node) bool {
	start := len(e.buf)
	defer func() { e.buf = e.buf[:start] }()
	e.encode(a)
	end := len(e.buf)
	e.encode(b)
	return bytes.Equal(e.buf[start:end], e.buf[end:])
}
