package object

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Replacement is a part of a live object that has to be replaced as a whole.
type Replacement struct {
	Pointer string // its place in the live object, as a JSON pointer (RFC 6901)
	Live    any    // the live value
	Value   any    // the new value
}

// RefusedUnions returns how to change a live object of a built-in kind so that server-side apply
// can then make it as desired, if the two have different members of a union: a volume that is an
// emptyDir and a configMap. An apply would keep the member that somebody else has set beside ours,
// and the server refuses that (422). It only looks at the fields that the server named in its
// refusal, and changes neither tree.
func RefusedUnions(kind schema.GroupKind, desired, live map[string]any, fields []string) []Replacement {
	s := shapeOf(kind)
	if s == nil {
		return nil
	}
	w := unionWalker{}
	for _, field := range fields {
		w.refused = append(w.refused, withoutIndex(field))
	}
	w.walk(s, desired, live, "", "")
	return w.found
}

// RefusedLists returns replacements for the keyed lists of a built-in kind, by path, in which the
// server has refused an item: an item of somebody else may keep ours from being applied, such as a
// port of the same name under another protocol. It leaves out lists within other lists, and
// changes neither tree.
func RefusedLists(kind schema.GroupKind, desired, live map[string]any, fields []string) map[string]Replacement {
	found := map[string]Replacement{}
	for _, field := range fields {
		path, _, inItem := strings.Cut(field, "[")
		if !inItem || len(ListMapKeys(kind, path)) == 0 {
			continue
		}
		want, has := listAt(desired, path), listAt(live, path)
		if want != nil && has != nil {
			found[path] = Replacement{Pointer: "/" + strings.ReplaceAll(path, ".", "/"), Live: has, Value: runtime.DeepCopyJSONValue(want)}
		}
	}
	return found
}

// listAt returns the list at a path; nil if there is none.
func listAt(tree map[string]any, path string) any {
	node := any(tree)
	for name := range strings.SplitSeq(path, ".") {
		m, ok := node.(map[string]any)
		if !ok {
			return nil
		}
		node = m[name]
	}
	if _, ok := node.([]any); !ok {
		return nil
	}
	return node
}

// unionWalker walks a desired object beside the live one.
type unionWalker struct {
	refused []string // spec.volumes[].configMap
	found   []Replacement
}

// walk visits a node. The path is as the server writes it, without the indexes of items.
func (w *unionWalker) walk(s *shape, desired, live any, path, pointer string) {
	switch d := desired.(type) {
	case map[string]any:
		l, ok := live.(map[string]any)
		if !ok {
			return
		}
		if chosen := s.chooseUnionMembers(d, l); chosen != nil && w.isRefused(path) {
			w.found = append(w.found, Replacement{Pointer: pointer, Live: l, Value: chosen})
			return
		}
		for _, p := range s.below {
			w.walk(p.shape, d[p.name], l[p.name], strings.TrimPrefix(path+"."+p.name, "."), pointer+"/"+p.name)
		}
	case []any:
		l, ok := live.([]any)
		if !ok || s.each == nil || len(s.keys) == 0 {
			return
		}
		for _, item := range d {
			if i := slices.IndexFunc(l, func(other any) bool { return s.sameKeys(item, other) }); i >= 0 {
				w.walk(s.each, item, l[i], path+"[]", pointer+"/"+strconv.Itoa(i))
			}
		}
	}
}

// chooseUnionMembers returns the live node with the desired members of its union in place of the
// others; nil if there are no others, or none is desired.
func (s *shape) chooseUnionMembers(desired, live map[string]any) map[string]any {
	var others []string
	chosen := s.lone
	for name := range live {
		if _, ours := desired[name]; !ours && s.isUnionMember(name) {
			others = append(others, name)
		}
	}
	for name := range desired {
		chosen = chosen || s.isUnionMember(name)
	}
	if len(others) == 0 || !chosen {
		return nil
	}
	out := runtime.DeepCopyJSON(live)
	maps.DeleteFunc(out, func(name string, _ any) bool { return slices.Contains(others, name) })
	for name, value := range desired {
		if s.isUnionMember(name) || s.lone {
			out[name] = runtime.DeepCopyJSONValue(value)
		}
	}
	return out
}

// isUnionMember reports whether a field is a member of the union at a node.
func (s *shape) isUnionMember(name string) bool {
	return slices.Contains(s.oneOf, name) || slices.Equal(s.oneOf, []string{"*"}) && name != "name"
}

func (w *unionWalker) isRefused(path string) bool {
	return slices.ContainsFunc(w.refused, func(field string) bool {
		return field == path || strings.HasPrefix(field, path+".")
	})
}

var indexes = regexp.MustCompile(`\[[^\]]*\]`)

// withoutIndex returns a path without the indexes of list items.
func withoutIndex(field string) string { return indexes.ReplaceAllString(field, "[]") }
