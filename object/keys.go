package object

import (
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// ListMapKeys returns the fields that identify the items of a list in a built-in kind, as
// server-side apply uses them. The path is that of the list, without the indexes of items:
// spec.containers[].env. Nil means that server-side apply replaces the list as a whole, or that
// the table does not have it. Do not change the result.
func ListMapKeys(kind schema.GroupKind, path string) []string {
	s := shapeOf(kind)
	for step := range strings.SplitSeq(path, ".") {
		name := strings.TrimSuffix(step, "[]")
		if s = s.lookup(name); s != nil && name != step {
			s = s.each
		}
	}
	if s == nil {
		return nil
	}
	return s.keys
}

// lookup returns the shape of a field; nil if the table does not have it.
func (s *shape) lookup(name string) *shape {
	if s == nil {
		return nil
	}
	for _, p := range s.below {
		if p.name == name {
			return p.shape
		}
	}
	return nil
}
