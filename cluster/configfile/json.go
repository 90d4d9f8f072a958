package configfile

import (
	"encoding/json"
	"errors"
	"strings"
)

// JSON is the format of a JSON object.
type JSON struct{}

// Encode implements [Format].
func (JSON) Encode(values map[string]any) (string, error) {
	var out strings.Builder
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	err := encoder.Encode(values)
	return out.String(), err
}

// Parse implements [Parser]. Numbers keep their spelling.
func (JSON) Parse(text string) (map[string]any, error) {
	// Unlike a decoder, Unmarshal also checks what follows the first value.
	if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal([]byte(text), new(json.RawMessage))); ok {
		return nil, refuseSyntax("JSON", 1+strings.Count(text[:max(syntax.Offset-1, 0)], "\n"))
	}
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	var values map[string]any
	if decoder.Decode(&values) != nil || values == nil {
		return nil, refuseEdit("no map at the top level")
	}
	return values, nil
}

func (JSON) parseScalar(text string) any { return inferType(text) }
