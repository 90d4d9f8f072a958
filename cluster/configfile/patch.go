package configfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"

	jsonpatch "github.com/evanphx/json-patch/v5"
)

const maxOperations = 1000

func (d *document) editValues(o Override) error {
	if d.isLineList() {
		return errNoKeys
	}
	if d.values == nil {
		values, err := d.parseText()
		if err != nil {
			if !errors.Is(err, errors.ErrUnsupported) {
				d.layer = d.textLayer
			}
			return err
		}
		d.adoptParsed(values)
	}
	d.text = nil
	if err := d.applyMergePatch(o.MergePatch); err != nil {
		return err
	}
	if err := d.applyJSONPatch(o.JSONPatch); err != nil {
		return err
	}
	for _, key := range sortKeys(o.Keys) {
		if err := d.applyKey(key, o.Keys[key]); err != nil {
			return err
		}
	}
	return nil
}

func (d *document) applyMergePatch(raw []byte) error {
	if len(raw) == 0 {
		return nil
	}
	if err := checkText(string(raw)); err != nil {
		return err
	}
	patch, err := JSON{}.Parse(string(raw))
	if err != nil {
		return errors.New(`the merge patch is not a JSON object; write it as {"key": "value"}`)
	}
	if patch, err = normalizeMap(nil, patch, 0); err != nil {
		return err
	}
	return d.mergeMap(nil, d.values, patch)
}

func (d *document) mergeMap(parent []string, target, patch map[string]any) error {
	for _, key := range sortKeys(patch) {
		path, old, value := appendKey(parent, key), target[key], patch[key]
		if d.isShapeChange(old, value) {
			return refuseKey(fmt.Sprintf("%s cannot replace %s; use a JSON patch for that", describeShape(value), describeShape(old)), path...)
		}
		switch v := value.(type) {
		case nil:
			d.recordValue(path, old, nil)
			delete(target, key)
		case map[string]any:
			child, existed := old.(map[string]any)
			if !existed {
				child = map[string]any{}
				target[key] = child
			}
			if err := d.mergeMap(path, child, v); err != nil {
				return err
			}
			if !existed && len(child) == 0 {
				d.record(path, child)
			}
		default:
			d.record(path, value)
			target[key] = value
		}
	}
	return nil
}

func (d *document) isShapeChange(old, value any) bool {
	switch d.format.(type) {
	case Properties, INI: // a list is a repeated key, which may as well occur once
		_, wasMap := old.(map[string]any)
		if _, isMap := value.(map[string]any); wasMap == isMap {
			return false
		}
	}
	return old != nil && value != nil && describeShape(old) != describeShape(value)
}

// applyKey applies one entry of Override.Keys as a merge patch.
func (d *document) applyKey(key, text string) error {
	if err := checkText(key + "=" + text); err != nil {
		return refuseKey(err.Error(), key)
	}
	path, value := []string{key}, any(text)
	if format, ok := d.format.(nestedFormat); ok {
		var err error
		if path, err = splitKey(d.values, key); err != nil {
			return err
		}
		value = format.parseScalar(text)
	}
	if text == Delete {
		if isMissing(d.values, path[:len(path)-1]) {
			return nil // a merge patch would create the parents
		}
		value = nil
	}
	for _, name := range slices.Backward(path[1:]) {
		value = map[string]any{name: value}
	}
	return d.mergeMap(nil, d.values, map[string]any{path[0]: value})
}

// splitKey returns the path that a key addresses in a nested document.
func splitKey(values map[string]any, key string) ([]string, error) {
	pointer, ok := strings.CutPrefix(key, "/")
	if !ok {
		first, _, _ := strings.Cut(key, ".")
		if _, isMap := values[first].(map[string]any); isMap && values[key] == nil {
			return nil, refuseKey(fmt.Sprintf("dots do not separate levels; write %.256q, or %.256q for a top-level key",
				formatPath(strings.Split(key, ".")), "/"+pointerEscaper.Replace(key)), key)
		}
		return []string{key}, nil
	}
	path := strings.Split(pointer, "/")
	if len(path) > maxDepth {
		return nil, refuseKey(tooDeep, key)
	}
	for i, name := range path {
		path[i] = pointerUnescaper.Replace(name)
	}
	return path, nil
}

func isMissing(value any, path []string) bool {
	if values, ok := value.(map[string]any); ok && len(path) > 0 {
		return isMissing(values[path[0]], path[1:])
	}
	return value == nil
}

func (d *document) applyJSONPatch(raw []byte) error {
	if len(raw) == 0 {
		return nil
	}
	if err := checkText(string(raw)); err != nil {
		return err
	}
	patch, err := jsonpatch.DecodePatch(raw)
	if err != nil || len(patch) > maxOperations {
		return fmt.Errorf(`the JSON patch is not valid; write a list of at most %d operations like {"op": "add", "path": "/key", "value": 1}`, maxOperations)
	}
	literals := placeholders{}
	before, err := json.Marshal(mapScalars(d.values, literals.replaceLiteral))
	if err != nil {
		return err
	}
	after, err := runOperations(patch, before)
	if err != nil {
		return explainFailure(patch, before)
	}
	values, err := JSON{}.Parse(string(after))
	if err != nil {
		return errors.New("the result of the JSON patch is not a map; keep a map at the top level")
	}
	values, _ = mapScalars(values, literals.restoreLiteral).(map[string]any)
	if values, err = normalizeMap(nil, values, 0); err != nil {
		return err
	}
	d.recordMap(nil, d.values, values)
	d.values = values
	return nil
}

func runOperations(patch jsonpatch.Patch, target []byte) (result []byte, err error) {
	// The library panics when a test operation compares lists that hold null.
	defer func() {
		if recover() != nil {
			err = jsonpatch.ErrTestFailed
		}
	}()
	return patch.ApplyWithOptions(target, &jsonpatch.ApplyOptions{AccumulatedCopySizeLimit: maxBytes})
}

// explainFailure names the first operation that fails. The library's errors may quote values.
func explainFailure(patch jsonpatch.Patch, target []byte) error {
	index := sort.Search(len(patch)-1, func(i int) bool {
		_, err := runOperations(patch[:i+1], target)
		return err != nil
	})
	_, err := runOperations(patch[:index+1], target)
	advice := "check that its path exists"
	if _, ok := errors.AsType[*jsonpatch.AccumulatedCopySizeError](err); ok {
		advice = "copy at most 1 MiB"
	} else if errors.Is(err, jsonpatch.ErrTestFailed) {
		advice = "check the value that it tests for"
	}
	path, _ := patch[index].Path() // DecodePatch has checked it
	return refuseKey(fmt.Sprintf("operation %d of the JSON patch does not apply; %s", index+1, advice), path)
}

// placeholders carries literals through JSON as strings.
type placeholders map[any]literal

func (p placeholders) replaceLiteral(value any) any {
	if original, ok := value.(literal); ok {
		value = "\x00literal " + strconv.Itoa(len(p))
		p[value] = original
	}
	return value
}

func (p placeholders) restoreLiteral(value any) any {
	if original, ok := p[value]; ok {
		return original
	}
	return value
}
