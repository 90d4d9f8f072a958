package configfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/pelletier/go-toml/v2"
)

// TOML is the format of a TOML document.
type TOML struct{}

const (
	maxTOMLText      = 64 << 10 // the parser's time grows with the square of the number of keys
	maxTOMLTableName = 256      // every header repeats the names of the tables above it
)

// Encode implements [Format].
func (TOML) Encode(values map[string]any) (string, error) {
	table, err := toTOML(nil, values)
	if err != nil {
		return "", err
	}
	text, err := toml.Marshal(table)
	return string(text), err
}

func toTOML(path []string, value any) (_ any, err error) {
	switch v := value.(type) {
	case nil:
		return nil, refuseKey("TOML has no null; remove the value", path...)
	case literal:
		return v.native, nil
	case json.Number:
		if value, err = parseNumber(v); err != nil {
			return nil, refuseKey("the number is too large for TOML; write it as a string", path...)
		}
	case []any:
		items := make([]any, len(v))
		for i, item := range v {
			if items[i], err = toTOML(path, item); err != nil {
				return nil, refuseKey(toError(err).Problem, path...) // layers set a list as a whole
			}
		}
		return items, nil
	case map[string]any:
		return toTOMLTable(path, v)
	}
	return value, nil
}

func toTOMLTable(path []string, values map[string]any) (table map[string]any, err error) {
	if len(strings.Join(path, ".")) > maxTOMLTableName {
		return nil, refuseKey("the table's full name is longer than 256 bytes; shorten it", path...)
	}
	table = make(map[string]any, len(values))
	for _, key := range sortKeys(values) {
		if table[key], err = toTOML(appendKey(path, key), values[key]); err != nil {
			return nil, err
		}
	}
	return table, nil
}

// Parse implements [Parser]. Dates, times, inf and nan become a [fmt.Stringer] that only TOML encodes.
func (TOML) Parse(text string) (map[string]any, error) {
	if len(text) > maxTOMLText {
		return nil, refuseEdit("more than 64 KiB of TOML")
	}
	var values map[string]any
	if err := toml.Unmarshal([]byte(text), &values); err != nil {
		line := 0
		if syntax, ok := errors.AsType[*toml.DecodeError](err); ok {
			line, _ = syntax.Position()
		}
		return nil, refuseSyntax("TOML", line)
	}
	values, _ = mapScalars(values, fromTOML).(map[string]any)
	return values, nil
}

func fromTOML(value any) any {
	switch v := value.(type) {
	case string, bool:
		return value
	case int64:
		return json.Number(strconv.FormatInt(v, 10))
	case float64:
		text := strconv.FormatFloat(v, 'g', -1, 64)
		if !strings.ContainsAny(text, ".e") {
			text += ".0"
		}
		if numberPattern.MatchString(text) {
			return json.Number(text)
		}
	}
	return literal{fmt.Sprint(value), value}
}

func (TOML) parseScalar(text string) any { return inferType(text) }
