package schema

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Locate returns line and column of the value at a path: of the key of a field, of the first
// character of an item. If there is no such value, it returns the place of the nearest one around
// it.
func (d *Document) Locate(p Path) (line, column int) {
	key, value := d.findNode(p, entryIndex{})
	if key != nil {
		value = key
	}
	return value.Line + d.lineOffset, value.Column
}

// LocateProblems adds the places of problems with values of the document, and returns them. It
// leaves problems alone that name a file. The place is that of the value if it is written on one
// line and the problem is about the value itself; otherwise that of its key. For a problem with a
// line and without a file, the line counts from the first one of the text at its path. If the
// spelling of a value explains its problem, as with a placeholder, the hint says so.
func (d *Document) LocateProblems(problems Problems) Problems {
	known := entryIndex{}
	for i := range problems {
		p := &problems[i]
		if p.File != "" {
			continue
		}
		p.File, p.Document = d.File, d.Number
		key, value := d.findNode(p.Path, known)
		if p.Line > 0 {
			if !isBlockText(value) {
				p.Message = fmt.Sprintf("line %d of the text: %s", p.Line, p.Message)
			}
			p.Line, p.Column = d.positionInText(value, p.Line, p.Column)
			continue
		}
		p.Hint = d.explainValue(p, value)
		block := value.Kind != yaml.ScalarNode && value.Kind != yaml.AliasNode && value.Style&yaml.FlowStyle == 0
		if key != nil && (block || strings.HasPrefix(string(p.Code), "field.")) {
			value = key
		}
		p.Line, p.Column = value.Line+d.lineOffset, value.Column
	}
	return problems
}

// Spellings returns how the text writes the numbers and booleans of the object at a path, by key:
// 1.10, 010 or yes. It returns nil if the text has nothing at the path.
func (d *Document) Spellings(p Path) map[string]string {
	known, n := entryIndex{}, d.rootNode()
	for _, step := range p {
		if _, n = known.lookup(n, step); n == nil {
			return nil
		}
	}
	all := map[string]string{}
	for key, entry := range known.entriesOf(n) {
		text := cmp.Or(entry.value.Alias, entry.value).Value
		switch value, _ := resolveScalar(text); value.(type) {
		case int64, float64, bool:
			all[key] = text
		}
	}
	return all
}

// isBlockText reports whether a text is written as a block of lines.
func isBlockText(text *yaml.Node) bool {
	return text.Kind == yaml.ScalarNode && text.Style&yaml.LiteralStyle != 0
}

// positionInText returns the place in the file for a line and a column of a text. Only a block
// text has such places; for any other text it returns the beginning.
func (d *Document) positionInText(text *yaml.Node, line, column int) (int, int) {
	if !isBlockText(text) {
		return text.Line + d.lineOffset, text.Column
	}
	indent, written := 0, strings.Split(string(d.text), "\n")
	for i, content := range strings.Split(text.Value, "\n") {
		if at := text.Line + i; content != "" && at < len(written) { // what comes before it is the indentation
			indent = len(strings.TrimSuffix(written[at], "\r")) - len(content)
			break
		}
	}
	return text.Line + line + d.lineOffset, indent + column
}

// findNode follows a path as far as there are nodes. It returns the last one, and its key if it is
// the value of a field.
func (d *Document) findNode(p Path, known entryIndex) (key, value *yaml.Node) {
	value = d.rootNode()
	for _, step := range p {
		k, v := known.lookup(value, step)
		if v == nil {
			break
		}
		key, value = k, v
	}
	return key, value
}

// entryIndex has the entries of mappings by their keys, for those mappings that somebody has
// looked into: one may have very many entries, and as many problems.
type entryIndex map[*yaml.Node]map[string]mappingEntry

// mappingEntry is an entry of a mapping.
type mappingEntry struct{ key, value *yaml.Node }

// lookup returns key and value at one step of a path; nil if there are none.
func (ps entryIndex) lookup(n *yaml.Node, step Step) (key, value *yaml.Node) {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	var found mappingEntry
	switch {
	case n.Kind == yaml.SequenceNode && step.Item && step.Index < len(n.Content):
		return nil, n.Content[step.Index]
	case n.Kind == yaml.MappingNode && step.Item: // a key that looks like an index, such as [5432]
		found = ps.entriesOf(n)[strconv.Itoa(step.Index)]
	case n.Kind == yaml.MappingNode:
		found = ps.entriesOf(n)[step.Key]
	}
	return found.key, found.value
}

// entriesOf returns the entries of a mapping, including merged ones. Its own entries win over
// those.
func (ps entryIndex) entriesOf(n *yaml.Node) map[string]mappingEntry {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	if entries, ok := ps[n]; ok || n.Kind != yaml.MappingNode {
		return entries
	}
	entries := make(map[string]mappingEntry, len(n.Content)/2)
	add := func(name string, at mappingEntry) {
		if _, there := entries[name]; !there {
			entries[name] = at
		}
	}
	var merged []*yaml.Node
	for i := 0; i+1 < len(n.Content); i += 2 {
		if isMerge(n.Content[i]) {
			merged = append(merged, mergedMappings(n.Content[i+1])...)
		} else if name, err := keyOf(n.Content[i]); err == nil {
			add(name, mappingEntry{n.Content[i], n.Content[i+1]})
		}
	}
	for _, source := range merged {
		for name, at := range ps.entriesOf(source) {
			add(name, at)
		}
	}
	ps[n] = entries
	return entries
}

// mergedMappings returns the mappings behind a merge key. The first one that has a key wins.
func mergedMappings(merged *yaml.Node) []*yaml.Node {
	if merged.Kind == yaml.SequenceNode {
		return merged.Content
	}
	return []*yaml.Node{merged}
}
