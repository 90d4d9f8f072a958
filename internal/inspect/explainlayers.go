package inspect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/object"
)

// settingExplanation says which layers of configuration set a value.
type settingExplanation struct {
	Name   string       `json:"name"`   // source:key, such as config.properties:query.max-memory
	Layers []layerValue `json:"layers"` // the one that wins comes first
}

type layerValue struct {
	Layer string `json:"layer"`
	Value any    `json:"value"` // null if the layer removes the value
}

// explainSettings explains the layered values of a source, or those at or below source:key. It
// returns none if the trace has no such source. An empty request means all values.
func (s *session) explainSettings(trace func() merge.Trace, requested string) ([]settingExplanation, error) {
	if trace == nil {
		return nil, nil
	}
	source, key, _ := strings.Cut(requested, ":")
	var out []settingExplanation
	var keys []string
	for _, origin := range trace() {
		if len(origin.Path) == 0 || source != "" && origin.Path[0] != source {
			continue
		}
		path := strings.ReplaceAll(strings.Join(origin.Path[1:], "."), ".[", "[")
		if keys = append(keys, path); !isAtOrBelow(path, key) {
			continue
		}
		e := settingExplanation{Name: s.secretValues.Text(strings.TrimSuffix(origin.Path[0]+":"+path, ":"))}
		for _, setting := range slices.Backward(origin.Settings) {
			e.Layers = append(e.Layers, layerValue{setting.Layer, object.MapStrings(setting.Value, s.secretValues.Text)})
		}
		out = append(out, e)
	}
	if len(out) > 0 || len(keys) == 0 {
		return out, nil
	}
	fix := "ask for " + source + " to see its keys"
	if nearest := object.Nearest(key, keys); nearest != "" {
		fix = "did you mean " + source + ":" + nearest + "?"
	}
	return nil, &condition.InvalidError{Field: requested, Problem: "no layer sets it", Fix: fix}
}

func (e settingExplanation) writeText(b *strings.Builder) {
	b.WriteString(e.Name + "\n")
	verb := "set by"
	for _, l := range e.Layers {
		value := "(removed)"
		if l.Value != nil {
			value = formatValue(l.Value)
		}
		fmt.Fprintf(b, "  %-9s %s: %s\n", verb, l.Layer, value)
		verb = "overrides"
	}
}
