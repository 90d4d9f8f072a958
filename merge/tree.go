package merge

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	kjson "sigs.k8s.io/json"
)

// MaxDepth is the length of the longest path that a layer may have.
const MaxDepth = 200

var tooDeep = fmt.Sprintf("is nested more than %d levels deep; flatten it", MaxDepth)

// The shapes of JSON values, as errors name them.
const (
	objectShape = "an object"
	listShape   = "a list"
	scalarShape = "a scalar"
	nullShape   = "null"
)

// shapeOf returns "" for a value that is not JSON.
func shapeOf(value any) string {
	switch value.(type) {
	case nil:
		return nullShape
	case map[string]any:
		return objectShape
	case []any:
		return listShape
	case string, bool, int, int32, int64, uint64, float64, json.Number:
		return scalarShape
	default:
		return ""
	}
}

// checkTree refuses a value that is not JSON or is too deep.
func (f *folder) checkTree(value any, path []string) {
	switch {
	case len(path) > MaxDepth:
		f.refuse(path[:1], tooDeep)
	case shapeOf(value) == "":
		f.refuse(path, fmt.Sprintf("has the Go type %T; use map[string]any, []any, string, bool, int64 or float64", value))
	}
	if f.err != nil {
		return
	}
	switch value := value.(type) {
	case map[string]any:
		for _, name := range sortKeys(value) {
			f.checkTree(value[name], append(path, name))
		}
	case []any:
		for i, item := range value {
			f.checkTree(item, append(path, formatIndex(i)))
		}
	}
}

func copyTree(value any) any {
	switch value := value.(type) {
	case map[string]any:
		fields := make(map[string]any, len(value))
		for name, child := range value {
			fields[name] = copyTree(child)
		}
		return fields
	case []any:
		items := make([]any, len(value))
		for i, item := range value {
			items[i] = copyTree(item)
		}
		return items
	default:
		return value
	}
}

// convertJSON encodes one value and decodes it into another. Its errors may quote values.
func convertJSON(from, into any) error {
	data, err := json.Marshal(from)
	if err != nil {
		return err
	}
	if decoder, ok := into.(json.Unmarshaler); ok {
		return decoder.UnmarshalJSON(data)
	}
	return kjson.UnmarshalCaseSensitivePreserveInts(data, into)
}

// sortKeys gives walks an order, so that the same input always gets the same error.
func sortKeys[V any](m map[string]V) []string {
	return appendSortedKeys(make([]string, 0, 16), m) // inlined, so that few keys stay on the stack
}

func appendSortedKeys[V any](keys []string, m map[string]V) []string {
	for key := range m {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}

func formatIndex(i int) string { return "[" + strconv.Itoa(i) + "]" }

// newPath returns an empty path that a walk can append to without allocating.
func newPath() []string { return make([]string, 0, 8) }
