package merge

import "strings"

// Error says why a layer is refused. It names fields and keys, but no values, which may be secret.
type Error struct {
	Layer   string
	Path    []string // as in [Origin]; an item without a key is "[index]"
	Problem string
}

func (e *Error) Error() string {
	text := e.Problem
	if len(e.Path) > 0 {
		text = FormatPath(e.Path) + ": " + text
	}
	if e.Layer != "" {
		text = e.Layer + ": " + text
	}
	return text
}

// FormatPath returns a path in the form a.b[name=x].c.
func FormatPath(path []string) string {
	var text strings.Builder
	for i, step := range path {
		if i > 0 && !strings.HasPrefix(step, "[") {
			text.WriteByte('.')
		}
		text.WriteString(step)
	}
	return text.String()
}
