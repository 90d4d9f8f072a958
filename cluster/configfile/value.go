package configfile

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

const (
	maxBytes      = 1 << 20
	maxDepth      = 32
	byteOrderMark = "\ufeff"
	notUTF8       = "the text is not UTF-8; convert it, or encode binary data as base64"
	tooDeep       = "the document has more than 32 levels; flatten it"
)

// literal is a scalar for which JSON has no type, such as a TOML date or YAML's 0755. It passes
// through edits unchanged.
type literal struct {
	text   string
	native any // what the format's library encodes
}

func (l literal) String() string { return l.text }

var (
	numberPattern    = regexp.MustCompile(`^-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?$`)
	pointerEscaper   = strings.NewReplacer("~", "~0", "/", "~1")
	pointerUnescaper = strings.NewReplacer("~0", "~", "~1", "/")
)

// normalizeMap returns a deep copy that has only the types which a Format gets.
func normalizeMap(path []string, values map[string]any, depth int) (map[string]any, error) {
	result := make(map[string]any, len(values))
	var firstKey string // of the keys that fail, so that the error does not depend on map order
	var firstErr error
	path = appendKey(path, "")
	for key, value := range values {
		path[len(path)-1] = key
		normal, err := normalizeValue(path, value, depth+1)
		if !utf8.ValidString(key) {
			err = refuseKey(notUTF8, path...)
		}
		if err != nil && (firstErr == nil || key < firstKey) {
			firstKey, firstErr = key, err
		}
		result[key] = normal
	}
	return result, firstErr
}

func normalizeValue(path []string, value any, depth int) (any, error) {
	if depth > maxDepth {
		return nil, refuseKey(tooDeep, path[0])
	}
	switch v := value.(type) {
	case nil, bool, literal:
		return value, nil
	case string:
		if !utf8.ValidString(v) {
			return nil, refuseKey(notUTF8, path...)
		}
		return value, nil
	case json.Number:
		if !numberPattern.MatchString(string(v)) {
			return nil, refuseKey("the value is not a finite number; write it as a string", path...)
		}
		return value, nil
	case map[string]any:
		return normalizeMap(path, v, depth)
	case []byte, time.Duration: // their numbers are never what the author means
		return nil, refuseType(path, value)
	}
	return normalizeKind(path, reflect.ValueOf(value), depth)
}

// normalizeKind uses reflection, because a product's numbers, slices and maps may be of any type.
func normalizeKind(path []string, v reflect.Value, depth int) (_ any, err error) {
	switch {
	case v.CanInt():
		return json.Number(strconv.FormatInt(v.Int(), 10)), nil
	case v.CanUint():
		return json.Number(strconv.FormatUint(v.Uint(), 10)), nil
	case v.CanFloat():
		return normalizeValue(path, json.Number(strconv.FormatFloat(v.Float(), 'f', -1, v.Type().Bits())), depth)
	case v.Kind() == reflect.Bool:
		return v.Bool(), nil
	case v.Kind() == reflect.String:
		return normalizeValue(path, v.String(), depth)
	case v.Kind() == reflect.Slice:
		items := make([]any, v.Len())
		for i := range items {
			if items[i], err = normalizeValue(path, v.Index(i).Interface(), depth+1); err != nil {
				return nil, err
			}
		}
		return items, nil
	case v.Kind() == reflect.Map && v.Type().Key().Kind() == reflect.String:
		values := make(map[string]any, v.Len())
		for _, key := range v.MapKeys() {
			values[key.String()] = v.MapIndex(key).Interface()
		}
		return normalizeMap(path, values, depth)
	}
	return nil, refuseType(path, v.Interface())
}

func refuseType(path []string, value any) error {
	return refuseKey(fmt.Sprintf("a file cannot hold a %T; convert it to a string, boolean, number, map or slice", value), path...)
}

// mapScalars returns a deep copy in which each scalar is converted.
func mapScalars(value any, convert func(any) any) any {
	switch v := value.(type) {
	case map[string]any:
		result := make(map[string]any, len(v))
		for key, item := range v {
			result[key] = mapScalars(item, convert)
		}
		return result
	case []any:
		result := make([]any, len(v))
		for i, item := range v {
			result[i] = mapScalars(item, convert)
		}
		return result
	}
	return convert(value)
}

// formatScalar returns a value's text for the formats that have no types.
func formatScalar(value any, path ...string) (string, error) {
	switch v := value.(type) {
	case string:
		return v, nil
	case json.Number:
		return string(v), nil
	case bool:
		return strconv.FormatBool(v), nil
	}
	return "", refuseKey("this format cannot hold "+describeShape(value)+" here; write a string, number or boolean", path...)
}

func describeShape(value any) string {
	switch value.(type) {
	case nil:
		return "null"
	case map[string]any:
		return "a map"
	case []any:
		return "a list"
	}
	return "a single value"
}

// inferType returns the boolean or number that the text spells in JSON, or else the text.
func inferType(text string) any {
	switch {
	case text == "true" || text == "false":
		return text == "true"
	case numberPattern.MatchString(text):
		return json.Number(text)
	}
	return text
}

func parseNumber(number json.Number) (any, error) {
	if strings.ContainsAny(string(number), ".eE") {
		return number.Float64()
	}
	return number.Int64()
}

func toList(value any) []any {
	if items, ok := value.([]any); ok {
		return items
	}
	return []any{value}
}

// addRepeated sets a key. The values of a key that comes again become a list.
func addRepeated(values map[string]any, key, value string) {
	if old, ok := values[key]; ok {
		values[key] = append(toList(old), value)
	} else {
		values[key] = value
	}
}

func sortKeys[V any](values map[string]V) []string {
	keys := slices.AppendSeq(make([]string, 0, len(values)), maps.Keys(values))
	slices.Sort(keys)
	return keys
}

func appendKey(path []string, key string) []string { return append(slices.Clip(path), key) }

// formatPath spells a path as Override.Keys does.
func formatPath(path []string) string {
	if len(path) == 1 {
		return path[0]
	}
	var pointer strings.Builder
	for _, key := range path {
		pointer.WriteString("/" + pointerEscaper.Replace(key))
	}
	return pointer.String()
}
