package schema

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Path leads from the root of a document to one value in it. The empty path is the
// document itself. (An object.Path selects fields of all objects of a kind; this
// one is a place in one document, so lists are entered by index.)
type Path []Step

// Step enters an object or a list. The zero value is the key "".
type Step struct {
	Key   string // of a field or of an entry of a map, if Item is false
	Index int    // of the item of a list, if Item is true
	Item  bool
}

// At returns the path through the given fields.
func At(fields ...string) Path {
	p := make(Path, len(fields))
	for i, name := range fields {
		p[i].Key = name
	}
	return p
}

// Field returns the path to a field, or to the entry of a map, of the value at p. It shares no
// memory with p.
func (p Path) Field(name string) Path {
	return append(append(make(Path, 0, len(p)+1), p...), Step{Key: name})
}

// Item returns the path to an item of the list at p. It shares no memory with p.
func (p Path) Item(index int) Path {
	return append(append(make(Path, 0, len(p)+1), p...), Step{Index: index, Item: true})
}

// Compare orders paths step by step: items by number, keys as text, and the shorter path first.
func (p Path) Compare(q Path) int { return slices.CompareFunc(p, q, Step.compare) }

func (s Step) compare(t Step) int {
	switch {
	case s.Item && t.Item:
		return cmp.Compare(s.Index, t.Index)
	case s.Item != t.Item:
		return cmp.Compare(s.String(), t.String())
	default:
		return cmp.Compare(s.Key, t.Key)
	}
}

// plain are the keys that are written behind a dot. Others stand in brackets, as the
// API server writes the keys of maps; those that would not come back, in quotes too.
var (
	plainKey     = regexp.MustCompile(`^[A-Za-z_$][A-Za-z0-9_$-]*$`)
	bracketedKey = regexp.MustCompile(`^[A-Za-z0-9_$./:@+ -]*[A-Za-z_$./:@+ -][A-Za-z0-9_$./:@+ -]*$`)
)

// String is the step as it stands in a path, without the dot: image, [2],
// [example.com/note], ["a[b]"].
func (s Step) String() string {
	switch {
	case s.Item:
		return "[" + strconv.Itoa(s.Index) + "]"
	case plainKey.MatchString(s.Key):
		return s.Key
	case bracketedKey.MatchString(s.Key):
		return "[" + s.Key + "]"
	default:
		return "[" + strconv.Quote(s.Key) + "]"
	}
}

// String is the path as the API server writes it, for example
// spec.containers[2].image or metadata.annotations[example.com/note]. [ParsePath]
// reads it back.
func (p Path) String() string {
	var b strings.Builder
	for i, s := range p {
		text := s.String()
		if i > 0 && text[0] != '[' {
			b.WriteByte('.')
		}
		b.WriteString(text)
	}
	return b.String()
}

// MarshalText is the path as text, for JSON.
func (p Path) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

// UnmarshalText reads what MarshalText wrote.
func (p *Path) UnmarshalText(text []byte) error {
	q, err := ParsePath(string(text))
	*p = q
	return err
}

// ParsePath reads a path. What stands in brackets is the index of an item if it is
// a number and a key otherwise, so a[b] and a.b are the same path. The error says
// what is wrong with the text.
func ParsePath(text string) (Path, error) {
	var p Path
	for rest := text; rest != ""; {
		var s Step
		var err error
		switch {
		case rest[0] == '[':
			s, rest, err = parseBracket(rest)
		case len(p) == 0:
			s, rest, err = parseName(rest)
		case rest[0] == '.':
			s, rest, err = parseName(rest[1:])
		default:
			err = fmt.Errorf("what follows %q is no field; a dot is missing", strings.TrimSuffix(text, rest))
		}
		if err != nil {
			return nil, fmt.Errorf("reading path %q: %w", text, err)
		}
		p = append(p, s)
	}
	return p, nil
}

func parseName(text string) (s Step, rest string, err error) {
	end := strings.IndexAny(text, ".[")
	if end < 0 {
		end = len(text)
	}
	if end == 0 {
		return Step{}, "", fmt.Errorf("a field has no name")
	}
	return Step{Key: text[:end]}, text[end:], nil
}

func parseBracket(text string) (s Step, rest string, err error) {
	if quoted, err := strconv.QuotedPrefix(text[1:]); err == nil {
		key, err := strconv.Unquote(quoted)
		rest, ok := strings.CutPrefix(text[1+len(quoted):], "]")
		if err != nil || !ok {
			return Step{}, "", fmt.Errorf("%s has no end, which is ]", text)
		}
		return Step{Key: key}, rest, nil
	}
	inside, rest, ok := strings.Cut(text[1:], "]")
	if !ok || inside == "" {
		return Step{}, "", fmt.Errorf("%s has no end, which is ]", text)
	}
	if i, err := strconv.ParseUint(inside, 10, 31); err == nil {
		return Step{Index: int(i), Item: true}, rest, nil
	}
	return Step{Key: inside}, rest, nil
}
