package emit

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/json"
)

// encode writes a tree as YAML, with sorted keys. Libraries write the key << without quotes, which
// changes its meaning; and each version quotes other texts, while the same tree has to give the
// same bytes.
func encode(b *bytes.Buffer, tree map[string]any) error {
	e := encoder{out: b}
	e.object(tree, 0)
	return e.err
}

// encoder keeps the first error.
type encoder struct {
	out *bytes.Buffer
	err error
}

// indent begins a line.
func (e *encoder) indent(depth int) {
	for range depth {
		e.out.WriteString("  ")
	}
}

// object writes the fields of an object; the first one continues the current line.
func (e *encoder) object(m map[string]any, depth int) {
	keys := slices.AppendSeq(make([]string, 0, 16), maps.Keys(m)) // on the stack
	slices.Sort(keys)
	for i, key := range keys {
		if i > 0 {
			e.indent(depth)
		}
		e.out.WriteString(scalar(key))
		e.out.WriteByte(':')
		e.value(m[key], depth)
	}
}

// value writes what follows the colon of a field.
func (e *encoder) value(v any, depth int) {
	switch v := v.(type) {
	case map[string]any:
		if len(v) == 0 {
			e.out.WriteString(" {}\n")
			return
		}
		e.out.WriteByte('\n')
		e.indent(depth + 1)
		e.object(v, depth+1)
	case []any:
		if len(v) == 0 {
			e.out.WriteString(" []\n")
			return
		}
		e.out.WriteByte('\n')
		for _, item := range v {
			e.indent(depth)
			e.item(item, depth)
		}
	default:
		e.out.WriteByte(' ')
		e.leaf(v, depth)
	}
}

// item writes an item of a list.
func (e *encoder) item(v any, depth int) {
	switch v := v.(type) {
	case map[string]any:
		if len(v) > 0 {
			e.out.WriteString("- ")
			e.object(v, depth+1)
			return
		}
	case []any:
		if len(v) > 0 {
			e.out.WriteByte('-')
			e.value(v, depth+1)
			return
		}
	}
	e.out.WriteByte('-')
	e.value(v, depth)
}

// leaf writes a value without fields or items.
func (e *encoder) leaf(v any, depth int) {
	switch v := v.(type) {
	case string:
		if fitsBlock(v) {
			e.block(v, depth+1)
			return
		}
		e.out.WriteString(scalar(v))
	case nil:
		e.out.WriteString("null")
	case bool:
		e.out.WriteString(strconv.FormatBool(v))
	default:
		number, err := json.Marshal(v)
		if err != nil && e.err == nil {
			e.err = fmt.Errorf("a value that JSON cannot say: %w", err)
		}
		e.out.Write(number)
	}
	e.out.WriteByte('\n')
}

// fitsBlock reports whether a text can be written as a block of lines.
func fitsBlock(text string) bool {
	body := strings.TrimSuffix(text, "\n")
	if !strings.Contains(body, "\n") || strings.HasSuffix(body, "\n") || strings.HasPrefix(text, " ") || strings.HasPrefix(text, "\n") {
		return false
	}
	return !strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && !strconv.IsPrint(r) })
}

// block writes a text as a block of lines.
func (e *encoder) block(text string, depth int) {
	body, ends := strings.CutSuffix(text, "\n")
	e.out.WriteString("|")
	if !ends {
		e.out.WriteByte('-')
	}
	for line := range strings.SplitSeq(body, "\n") {
		e.out.WriteByte('\n')
		if line != "" {
			e.indent(depth)
			e.out.WriteString(line)
		}
	}
	e.out.WriteByte('\n')
}

var (
	// plainPattern matches texts that YAML cannot take for anything else, except for its words.
	plainPattern = regexp.MustCompile(`^[A-Za-z/_]([A-Za-z0-9_./@+()=%^$;~-]|:[A-Za-z0-9/._-]|, ?[A-Za-z0-9_(/]| [A-Za-z0-9_(/])*$`)
	// quantityPattern matches texts such as 20Gi.
	quantityPattern = regexp.MustCompile(`^[0-9]+(\.[0-9]+)?[A-Za-z]+$`)
	yamlWords       = []string{"y", "n", "yes", "no", "on", "off", "true", "false", "null"}
)

// isPlainText reports whether every byte of a text is harmless, which is faster than a pattern and
// true for nearly all texts.
func isPlainText(text string) bool {
	for i := range len(text) {
		switch c := text[i]; {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', c == '/', c == '_':
		case i > 0 && ('0' <= c && c <= '9' || c == '.' || c == '-'):
		default:
			return false
		}
	}
	return text != ""
}

// scalar returns a text on one line, in quotes if YAML could take it for something else.
func scalar(text string) string {
	if (isPlainText(text) || plainPattern.MatchString(text)) && (len(text) > len("false") || !slices.Contains(yamlWords, strings.ToLower(text))) {
		return text
	}
	if _, err := strconv.ParseFloat(text, 64); err != nil && quantityPattern.MatchString(text) && !strings.HasPrefix(text, "0") {
		return text
	}
	return strconv.Quote(text)
}
