package configfile

import (
	"encoding/json"
	"reflect"
	"slices"

	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/redact"
)

// change says that a layer set a value, or erased it if the value is nil.
type change struct {
	path  []string
	layer string
	value any
}

func (d *document) record(path []string, value any) {
	if d.untraced {
		return
	}
	if d.sensitive && value != nil {
		value = redact.Placeholder
	}
	d.changes = append(d.changes, change{path, d.layer, mapScalars(value, toTraceValue)})
}

// toTraceValue returns a scalar as unstructured objects hold it, if they can.
func toTraceValue(value any) any {
	switch v := value.(type) {
	case literal:
		return v.text
	case json.Number:
		if number, err := parseNumber(v); err == nil {
			return number
		}
	}
	return value
}

// recordMap records the differences between two maps.
func (d *document) recordMap(path []string, before, after map[string]any) {
	if d.untraced {
		return
	}
	for key, old := range before {
		if _, kept := after[key]; !kept {
			d.recordValue(appendKey(path, key), old, nil)
		}
	}
	for _, key := range sortKeys(after) { // cheaper than leaving all the sorting to buildTrace
		value := after[key]
		if old, existed := before[key]; !existed || !reflect.DeepEqual(old, value) {
			d.recordValue(appendKey(path, key), old, value)
		}
	}
}

// recordValue records that one value replaces another. A map with keys is recorded key by key.
func (d *document) recordValue(path []string, before, after any) {
	oldMap, _ := before.(map[string]any)
	newMap, _ := after.(map[string]any)
	if len(oldMap)+len(newMap) == 0 {
		d.record(path, after)
		return
	}
	d.recordMap(path, oldMap, newMap)
	switch {
	case len(newMap) == 0 && after != nil:
		d.record(path, after)
	case oldMap == nil && before != nil:
		d.record(path, nil)
	}
}

// findLayer returns the last layer that set the key of an Error, or a value below it.
func (d *document) findLayer(key string) string {
	layer := ""
	for _, c := range d.changes {
		for i := range c.path {
			isErasedBelow := c.value == nil && i < len(c.path)-1
			if (layer == "" || !isErasedBelow) && formatPath(c.path[:i+1]) == key {
				layer = c.layer
			}
		}
	}
	return layer
}

// buildTrace groups the changes by path, and keeps each layer's last word.
func (d *document) buildTrace() merge.Trace {
	if d.sensitive && d.isLineList() {
		return nil
	}
	slices.SortStableFunc(d.changes, func(a, b change) int { return slices.Compare(a.path, b.path) })
	trace := make(merge.Trace, 0, len(d.changes))
	settings := make([]merge.Setting, 0, len(d.changes))
	for i, c := range d.changes {
		isLast := i+1 == len(d.changes) || !slices.Equal(c.path, d.changes[i+1].path)
		if isLast || c.layer != d.changes[i+1].layer {
			settings = append(settings, merge.Setting{Layer: c.layer, Value: c.value})
		}
		if isLast {
			trace = append(trace, merge.Origin{Path: c.path, Settings: slices.Clip(settings)})
			settings = settings[len(settings):]
		}
	}
	return trace
}
