package merge

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	kjson "sigs.k8s.io/json"

	"github.com/armature-go/armature/object"
)

const (
	notEncodable = "cannot be encoded as JSON; correct the value"
	quantityName = "resource.Quantity"
)

// leafNames says what errors call a Go type or kind.
var leafNames = map[string]string{
	quantityName:         "a quantity, such as 500m or 2Gi",
	"intstr.IntOrString": "an integer or a string",
	"v1.Duration":        "a duration, such as 30s",
	"v1.Time":            "a time, such as 2006-01-02T15:04:05Z",
	"[]uint8":            "a string in base64",
	"string":             "a string",
	"bool":               "true or false",
	"int32":              "a 32-bit integer",
	"int64":              "an integer",
}

// hugeExponent matches quantities such as 1e-999999999, whose digits apimachinery would compute.
var hugeExponent = regexp.MustCompile(`[eE][-+]?\d{4}`)

// parsePatch returns the tree of a patch, or nil if it is null or refused.
func (f *folder) parsePatch(data []byte) any {
	var tree any
	duplicates, err := kjson.UnmarshalStrict(data, &tree, kjson.DisallowDuplicateFields)
	duplicate, hasDuplicate := errors.AsType[kjson.FieldError](errors.Join(duplicates...))
	switch isSyntax, offset := kjson.SyntaxErrorOffset(err); {
	case isSyntax:
		f.refuse(nil, fmt.Sprintf("is not valid JSON; correct it at byte %d", offset))
	case err != nil:
		f.refuse(nil, "has a number that is out of range; write a smaller one")
	case hasDuplicate:
		f.refuse(strings.Split(strings.ReplaceAll(duplicate.FieldPath(), "[", ".["), "."), "is in the object twice; keep one")
	case tree != nil && shapeOf(tree) != objectShape:
		f.refuse(nil, "must be an object")
	case f.readDirective(tree) == deletePatch:
		f.refuse([]string{patchDirective}, "cannot delete the whole object; move it to a field or an item")
	}
	if f.checkTree(tree, newPath()); f.err != nil {
		return nil
	}
	return tree
}

// decodeResult decodes the result of a fold, unless a layer was refused.
func (f *folder) decodeResult(tree, into any) {
	if f.err == nil && convertJSON(tree, into) != nil {
		f.refuse(nil, "the result is not a valid "+typeOf(into).String()+"; check the layers against that type")
	}
}

// checkValue refuses a part of a patch that does not fit its Go type.
func (f *folder) checkValue(t *goType, r *Rules, value any, path []string) {
	switch {
	case value == nil || f.err != nil:
	case t.category == structType || t.category == mapType:
		f.checkObject(t, r, value, path)
	case t.category == sliceType:
		f.checkList(t, r, value, path)
	case t.String() == quantityName && hugeExponent.MatchString(fmt.Sprint(value)), convertJSON(value, t.newValue()) != nil:
		f.refuse(path, "must be "+cmp.Or(leafNames[t.String()], leafNames[t.Kind().String()], "a valid "+t.String()))
	default:
		f.checkNoDirectives(value, path)
	}
}

func (f *folder) checkObject(t *goType, r *Rules, value any, path []string) {
	fields, ok := value.(map[string]any)
	if !ok {
		f.refuse(path, "must be an object")
	}
	for _, name := range sortKeys(fields) {
		switch at := append(path, name); {
		case name == patchDirective:
			if fields[name] != deletePatch && fields[name] != replacePatch {
				f.refuse(at, "must be delete or replace")
			}
		case name == retainDirective:
			f.checkRetained(t, r, fields, at)
		case isDirective(name):
			f.checkListDirective(t, r, name, fields[name], at)
		default:
			f.checkValue(f.findChild(t, r, name, at), r.forField(name), fields[name], at)
		}
	}
}

// findChild returns the type of a field or map value. It refuses an unknown field and returns nil.
func (f *folder) findChild(t *goType, r *Rules, name string, path []string) *goType {
	switch {
	case f.err != nil:
	case t.category == mapType:
		return t.elem
	case r.Fields[name] != nil:
		return t.findField(name).typ
	default:
		f.refuse(path, describeUnknown(name, r))
	}
	return nil
}

func describeUnknown(name string, r *Rules) string {
	if nearest := object.Nearest(name, sortKeys(r.Fields)); nearest != "" {
		return fmt.Sprintf("unknown field; did you mean %q?", nearest)
	}
	return "unknown field; check its spelling and its place"
}

func (f *folder) checkList(t *goType, r *Rules, value any, path []string) {
	items, ok := value.([]any)
	if !ok {
		f.refuse(path, "must be a list")
	}
	for i, item := range items {
		switch at := append(path, r.nameItem(item, i)); {
		case item == nil:
			f.refuse(at, "is null; remove the item")
		case r.Strategy != Keyed && f.readDirective(item) == deletePatch:
			f.refuse(at, "cannot be deleted, because the list has no merge key; write the list without it")
		case !f.isReplaceMarker(item):
			f.checkValue(t.elem, r.forEach(), item, at)
		}
	}
}

func (f *folder) checkRetained(t *goType, r *Rules, fields map[string]any, path []string) {
	retained, ok := fields[retainDirective].([]any)
	if !ok {
		f.refuse(path, "must be a list of field names")
	}
	for _, item := range retained {
		name, ok := item.(string)
		if !ok {
			f.refuse(path, "must be a list of field names")
		}
		f.findChild(t, r, name, append(path, name))
	}
	for _, name := range sortKeys(fields) {
		if fields[name] != nil && !isDirective(name) && !slices.Contains(retained, any(name)) {
			f.refuse(path, "must list "+name+", which the patch sets")
		}
	}
}

// checkListDirective checks a $setElementOrder or a $deleteFromPrimitiveList.
func (f *folder) checkListDirective(t *goType, r *Rules, directive string, value any, path []string) {
	_, name, _ := strings.Cut(directive, "/")
	list, rules := f.findChild(t, r, name, path), r.forField(name)
	items, _ := value.([]any)
	switch {
	case list == nil:
	case list.category != sliceType:
		f.refuse(path, "must name a list")
	case rules.Strategy == Keyed && strings.HasPrefix(directive, deletePrefix):
		f.refuse(path, `must name a list of scalars; use "$patch: delete" in the item`)
	case slices.ContainsFunc(items, func(item any) bool { return rules.identify(item) == "" }):
		f.refuse(path, "must list scalars, or items with their merge key")
	default:
		f.checkList(list, rules, value, path)
	}
}

// checkNoDirectives refuses directives in a value without a Go type, where they would become data.
func (f *folder) checkNoDirectives(value any, path []string) {
	fields, _ := value.(map[string]any)
	for _, name := range sortKeys(fields) {
		if isDirective(name) {
			f.refuse(append(path, name), "works only where the schema is known; use null to remove a field, and write lists in full")
		}
		f.checkNoDirectives(fields[name], append(path, name))
	}
	items, _ := value.([]any)
	for i, item := range items {
		f.checkNoDirectives(item, append(path, formatIndex(i)))
	}
}
