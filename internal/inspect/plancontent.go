package inspect

import (
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/object"
)

// writeContent writes the fields of a new object, each indented below its parents. It leaves out
// the marks of ownership, which every object has.
func writeContent(b *strings.Builder, prefix string, fields []fieldChange) {
	var written []string // parents of the previous field
	for _, f := range fields {
		if isOwnershipMark(f.Path) {
			continue
		}
		parents, name := splitPath(f.Path)
		for depth, parent := range parents {
			if depth >= len(written) || !slices.Equal(parents[:depth+1], written[:depth+1]) {
				b.WriteString(prefix + strings.Repeat("  ", depth) + parent + ":\n")
			}
		}
		written = parents
		if name != "" {
			f.writeNewValue(b, prefix+strings.Repeat("  ", len(parents)), name)
		}
	}
}

// splitPath returns the parents of a field and its name. The name is empty for the key of a list
// item, which the last parent shows already.
func splitPath(text string) (parents []string, name string) {
	path, err := object.ParsePath(text)
	if err != nil {
		return nil, cli.EscapeLine(text)
	}
	last := len(path) - 1
	for i := range last {
		parents = append(parents, cli.EscapeLine(path[i:i+1].String()))
	}
	if last > 0 && path[last-1].Key == path[last].Field {
		return parents, ""
	}
	return parents, cli.EscapeLine(path[last].Field)
}

// writeNewValue writes one field of a new object. Lists and texts of several lines follow below
// the name.
func (f fieldChange) writeNewValue(b *strings.Builder, prefix, name string) {
	lines, header := valueLines(f.New), ": |\n"
	if list, _ := f.New.([]any); len(list) > 0 {
		if text, err := yaml.Marshal(list); err == nil {
			lines, header = valueLines(string(text)), ":\n"
		}
	}
	if len(lines) <= 1 {
		writeNamedValue(b, prefix, name, f.New)
		return
	}
	b.WriteString(prefix + name + header)
	writeDiffSide(b, prefix+"  ", lines, nil, maxNewLines)
}
