package configfile

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// Properties is the format of java.util.Properties. The zero value writes key=value in UTF-8.
type Properties struct {
	// Separator is "=", ":" or a space, with optional spaces around it. Empty means "=".
	Separator string
	// EscapePunctuation escapes = : # and ! in values as well as in keys.
	EscapePunctuation bool
	// ASCII writes all other characters as \u escapes, for readers that assume ISO-8859-1.
	ASCII bool
	// RepeatKeys writes a list as one line per item, and parses a repeated key as a list.
	RepeatKeys bool
}

const propertySpace = " \t\f"

var (
	propertyPattern       = regexp.MustCompile(`^((?:\\.|[^\\=: \t\f])*)[ \t\f]*[=:]?[ \t\f]*(.*)$`)
	propertyEscapePattern = regexp.MustCompile(`(?:\\u[[:xdigit:]]{4})+|\\[^u]`)
	propertyEscapes       = map[rune]string{'\\': `\\`, '\n': `\n`, '\r': `\r`, '\t': `\t`, '\f': `\f`}
)

// Encode implements [Format].
func (p Properties) Encode(values map[string]any) (string, error) {
	separator := cmp.Or(p.Separator, "=")
	sign := strings.Trim(separator, propertySpace)
	if sign != "" && sign != "=" && sign != ":" {
		return "", errors.New(`the separator is not valid in properties; use "=", ":" or a space`)
	}
	punctuation := ""
	if p.EscapePunctuation || sign == "" {
		punctuation = "=:#!"
	}
	var out strings.Builder
	out.Grow(48 * len(values))
	for _, key := range sortKeys(values) {
		if key == "" && sign == "" {
			return "", refuseKey("a key is empty; give it a name", key)
		}
		items := []any{values[key]}
		if p.RepeatKeys {
			items = toList(values[key])
		}
		for _, item := range items {
			text, err := formatScalar(item, key)
			if err != nil {
				return "", err
			}
			p.writeEscaped(&out, key, "=:#! ")
			out.WriteString(separator)
			p.writeEscaped(&out, text, punctuation)
			out.WriteByte('\n')
		}
	}
	return out.String(), nil
}

func (p Properties) writeEscaped(out *strings.Builder, text, punctuation string) {
	written := 0
	for i, r := range text {
		var escape string
		switch {
		case 'a' <= r && r <= 'z', '-' <= r && r <= '9': // most of every file
			continue
		case r == ' ' && (i == 0 || i == len(text)-1), strings.ContainsRune(punctuation, r):
			escape = `\` + string(r)
		case r < ' ', r == '\\', r == '\ufeff', p.ASCII && r > '~':
			escape = escapePropertyRune(r)
		default:
			continue
		}
		out.WriteString(text[written:i])
		out.WriteString(escape)
		_, size := utf8.DecodeRuneInString(text[i:])
		written = i + size
	}
	out.WriteString(text[written:])
}

func escapePropertyRune(r rune) string {
	if utf16.RuneLen(r) == 2 {
		high, low := utf16.EncodeRune(r)
		return fmt.Sprintf(`\u%04X\u%04X`, high, low)
	}
	return cmp.Or(propertyEscapes[r], fmt.Sprintf(`\u%04X`, r))
}

// Parse reads the text as Java does, except that a malformed \u escape stays as it is.
func (p Properties) Parse(text string) (map[string]any, error) {
	values := map[string]any{}
	var entry strings.Builder
	for _, line := range append(splitLines(text), "") {
		line = strings.TrimLeft(line, propertySpace)
		if entry.Len() == 0 && (line == "" || line[0] == '#' || line[0] == '!') {
			continue
		}
		if backslashes := len(line) - len(strings.TrimRight(line, `\`)); backslashes%2 == 1 {
			entry.WriteString(line[:len(line)-1])
			continue
		}
		match := propertyPattern.FindStringSubmatch(entry.String() + line)
		entry.Reset()
		if key, value := unescapeProperty(match[1]), unescapeProperty(match[2]); p.RepeatKeys {
			addRepeated(values, key, value)
		} else {
			values[key] = value
		}
	}
	return values, nil
}

func unescapeProperty(text string) string {
	return propertyEscapePattern.ReplaceAllStringFunc(text, func(escape string) string {
		if i := strings.IndexByte("nrtf", escape[1]); i >= 0 {
			return "\n\r\t\f"[i : i+1]
		}
		if escape[1] != 'u' {
			return escape[1:]
		}
		var units []uint16
		for digits := range strings.SplitSeq(escape[2:], `\u`) {
			unit, _ := strconv.ParseUint(digits, 16, 16) // the pattern admits four digits only
			units = append(units, uint16(unit))
		}
		return string(utf16.Decode(units))
	})
}
