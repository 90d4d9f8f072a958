package configfile

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
)

// INI is the format of "key = value" lines. A top-level map is a section, and a list a repeated key.
type INI struct{}

var (
	iniSectionPattern = regexp.MustCompile(`^\[([^\[\]]+)\]\s*(?:[#;].*)?$`)
	iniEntryPattern   = regexp.MustCompile(`^([^\[=:][^=:]*)[=:]?(.*)$`)
	iniKeyPattern     = regexp.MustCompile(`^[^\[#;=:\x{feff}][^=:]*$`)
)

// Encode implements [Format].
func (INI) Encode(values map[string]any) (string, error) {
	var top, sections strings.Builder
	for _, name := range sortKeys(values) {
		section, ok := values[name].(map[string]any)
		if !ok {
			if err := writeINIEntry(&top, values[name], name); err != nil {
				return "", err
			}
			continue
		}
		if name == "" || strings.ContainsAny(name, "[]") || !isINIText(name) {
			return "", refuseKey("an INI section needs a name without brackets, control characters or spaces around it; rename it", name)
		}
		sections.WriteString("\n[" + name + "]\n")
		for _, key := range sortKeys(section) {
			if err := writeINIEntry(&sections, section[key], name, key); err != nil {
				return "", err
			}
		}
	}
	return strings.TrimPrefix(top.String()+sections.String(), "\n"), nil
}

func writeINIEntry(out *strings.Builder, value any, path ...string) error {
	key := path[len(path)-1]
	if !iniKeyPattern.MatchString(key) || !isINIText(key) {
		return refuseKey("an INI key cannot be empty, start with [ # or ; or have = : control characters or spaces around it; rename it", path...)
	}
	for _, item := range toList(value) {
		text, err := formatScalar(item, path...)
		if err != nil {
			return err
		}
		if !isINIText(text) {
			return refuseKey("an INI value cannot have line breaks, control characters or spaces around it; remove them", path...)
		}
		out.WriteString(strings.TrimSpace(key+" = "+text) + "\n")
	}
	return nil
}

func isINIText(text string) bool {
	return text == strings.TrimSpace(text) && !strings.ContainsFunc(text, func(r rune) bool { return r != '\t' && unicode.IsControl(r) })
}

// Parse implements [Parser]. A key without a separator has the empty value.
func (INI) Parse(text string) (map[string]any, error) {
	values := map[string]any{}
	section, keyIndent := values, len(text)
	for i, raw := range splitLines(text) {
		line := strings.TrimSpace(raw)
		if line == "" || line[0] == '#' || line[0] == ';' {
			continue
		}
		indent := strings.Index(raw, line)
		if indent > keyIndent || strings.HasPrefix(line, "[[") {
			return nil, refuseEdit(fmt.Sprintf("a continuation line or a nested section (line %d)", i+1))
		}
		if entry := iniEntryPattern.FindStringSubmatch(line); entry != nil {
			addRepeated(section, strings.TrimSpace(entry[1]), strings.TrimSpace(entry[2]))
			keyIndent = indent
			continue
		}
		header := iniSectionPattern.FindStringSubmatch(line)
		if header == nil {
			return nil, refuseSyntax("INI", i+1)
		}
		if values[header[1]] != nil {
			return nil, refuseEdit(fmt.Sprintf("a section whose name is already in use (line %d)", i+1))
		}
		section, keyIndent = map[string]any{}, len(text)
		values[header[1]] = section
	}
	return values, nil
}

func (INI) parseScalar(text string) any { return text }
