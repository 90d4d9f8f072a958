package apply

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The API server parses the JSON of an apply as YAML. So a few characters need an escape that JSON does not
// ask for. And short lines are cheaper: the parser keeps the tokens of a line until it knows that they are no
// key, which doubles what it allocates for compact JSON.

// needsYAMLEscape reports whether encoding/json leaves a character as it is, although YAML refuses it, or
// takes it for the end of a line (U+0085).
func needsYAMLEscape(r rune) bool { return r >= 0x7f && r <= 0x9f || r == 0xfffe || r == 0xffff }

// newApplyPatch returns a tree as an argument for the client's Patch.
func newApplyPatch(tree map[string]any) (client.Patch, error) {
	raw, err := appendJSON(make([]byte, 0, 1024), tree)
	return client.RawPatch(types.ApplyPatchType, raw), err
}

// appendJSON appends a value as JSON that means the same in YAML. Each map begins a new line.
func appendJSON(to []byte, value any) ([]byte, error) {
	switch v := value.(type) {
	case string:
		return appendJSONString(to, v), nil
	case int64:
		return strconv.AppendInt(to, v, 10), nil
	case bool:
		return strconv.AppendBool(to, v), nil
	case map[string]any:
		if len(v) > 0 {
			return appendJSONMap(to, v)
		}
	case []any:
		if len(v) > 0 {
			return appendJSONList(to, v)
		}
	}
	raw, err := json.Marshal(value)
	return appendWithYAMLEscapes(to, raw), err
}

func appendJSONString(to []byte, text string) []byte {
	if !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' || r == '"' || r == '\\' }) {
		return append(append(append(to, '"'), text...), '"')
	}
	raw, _ := json.Marshal(text) // a string never fails
	return appendWithYAMLEscapes(to, raw)
}

// appendWithYAMLEscapes appends JSON with the escapes that YAML needs.
func appendWithYAMLEscapes(to, raw []byte) []byte {
	for {
		i := bytes.IndexFunc(raw, needsYAMLEscape)
		if i < 0 {
			return append(to, raw...)
		}
		r, size := utf8.DecodeRune(raw[i:])
		to, raw = fmt.Appendf(append(to, raw[:i]...), `\u%04x`, r), raw[i+size:]
	}
}

func appendJSONMap(to []byte, fields map[string]any) (_ []byte, err error) {
	names := make([]string, 0, 16)
	for name := range fields {
		names = append(names, name)
	}
	slices.Sort(names)
	to = append(to, "{\n"...)
	for _, name := range names {
		if to, err = appendJSON(append(appendJSONString(to, name), ':'), fields[name]); err != nil {
			return nil, err
		}
		to = append(to, ',')
	}
	return append(to[:len(to)-1], '}'), nil
}

func appendJSONList(to []byte, items []any) (_ []byte, err error) {
	to = append(to, '[')
	for _, item := range items {
		if to, err = appendJSON(to, item); err != nil {
			return nil, err
		}
		to = append(to, ',')
	}
	return append(to[:len(to)-1], ']'), nil
}

// newApplyConfiguration returns an object as an argument for the client's Apply, which replaces it with the
// answer. The object gets a copy of its tree.
func newApplyConfiguration(u *unstructured.Unstructured) runtime.ApplyConfiguration {
	u.Object = runtime.DeepCopyJSON(u.Object)
	for name, value := range u.Object {
		u.Object[name] = escapeForYAML(value)
	}
	return client.ApplyConfigurationFromUnstructured(u)
}

// escapeForYAML replaces the texts of a tree that need an escape, and maps with such a key, by their JSON.
func escapeForYAML(value any) any {
	needed := false
	switch v := value.(type) {
	case string:
		needed = strings.ContainsFunc(v, needsYAMLEscape)
	case []any:
		for i, item := range v {
			v[i] = escapeForYAML(item)
		}
	case map[string]any:
		for name, field := range v {
			v[name], needed = escapeForYAML(field), needed || strings.ContainsFunc(name, needsYAMLEscape)
		}
	}
	if !needed {
		return value
	}
	raw, err := appendJSON(nil, value)
	if err != nil {
		return value // the client fails to encode it, too
	}
	return json.RawMessage(raw)
}
