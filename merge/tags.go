package merge

import (
	"fmt"
	"slices"
	"strings"
)

// strategyTags lists the strategies that a tag can name, and the types that each one fits.
var strategyTags = map[string]struct {
	strategy Strategy
	fits     []category
}{
	"":        {Atomic, []category{scalarType, opaqueType}},
	"atomic":  {Atomic, []category{scalarType, opaqueType, structType, mapType, sliceType}},
	"replace": {Replace, []category{scalarType, opaqueType, structType, mapType, sliceType}},
	"deep":    {Deep, []category{structType, mapType}},
	"set":     {Set, []category{sliceType}},
}

// tagAdvice says what to do about a field that has no strategy that fits.
var tagAdvice = map[category]string{
	unsupportedType: `has a type that cannot be merged; use a JSON type, or tag it merge:"-"`,
	scalarType:      "is always replaced; remove the strategy from its tag",
	opaqueType:      "is always replaced; remove the strategy from its tag",
	structType:      `is a struct; tag it merge:"deep" or merge:"atomic"`,
	mapType:         `is a map; tag it merge:"deep" or merge:"replace"`,
	sliceType:       `is a slice; tag it merge:"replace", merge:"set" or merge:"key=FIELD"`,
}

// tagOptions is a parsed merge tag.
type tagOptions struct{ strategy, key, group string }

// tagReader derives rules from merge tags and collects what is wrong with them.
type tagReader struct {
	root     string
	seen     map[keyedType]*Rules
	problems []error
}

// keyedType is a type, with its key field where it is the item of a keyed list.
type keyedType struct {
	typ *goType
	key string
}

func (tr *tagReader) report(path []string, problem string) {
	tr.problems = append(tr.problems, &Error{Layer: tr.root, Path: slices.Clone(path), Problem: problem})
}

// readType returns the rules that merge a type leaf by leaf.
func (tr *tagReader) readType(t *goType, key string, path []string) *Rules {
	if r := tr.seen[keyedType{t, key}]; r != nil {
		return r
	}
	r := &Rules{}
	tr.seen[keyedType{t, key}] = r
	switch t.category {
	case structType:
		r.Fields, r.OneOf = tr.readStruct(t, key, path)
	case mapType:
		r.Each = tr.readType(t.elem, "", append(path, "*"))
	case unsupportedType:
		tr.report(path, tagAdvice[t.category])
	default:
		r.Strategy = Atomic
	}
	return r
}

func (tr *tagReader) readStruct(t *goType, key string, parent []string) (fields map[string]*Rules, oneOf [][]string) {
	fields = map[string]*Rules{}
	groups := map[string][]string{}
	for i := range t.fields {
		field := &t.fields[i]
		name, tag := field.jsonName, readTag(field.StructField)
		path := append(slices.Clip(parent), name)
		isLeaf := field.typ.category == scalarType || field.typ.category == opaqueType
		switch {
		case t.findField(name) != field:
			tr.report(path, "is the JSON name of two fields; rename one")
		case tag == "-" || field.outerTag == "-":
		case field.outerTag != "" && field.outerTag != "deep":
			tr.report(path, "is in an inlined struct, which is always merged field by field; remove the tag of that struct, or give it a JSON name")
		case !field.IsExported():
			tr.report(path, `is not exported; export it, or tag it merge:"-"`)
		case isLeaf && !field.isNilable && name != key:
			tr.report(path, fmt.Sprintf("cannot tell zero from unset; make it a *%s", field.Type))
		default:
			options := tr.parseTag(tag, path)
			fields[name] = tr.readField(field.typ, options, path)
			groups[options.group] = append(groups[options.group], name)
		}
	}
	delete(groups, "")
	for _, name := range sortKeys(groups) {
		if len(groups[name]) == 1 {
			tr.report(append(parent, groups[name][0]), "is the only field with oneof="+name+"; tag the fields that it excludes, too")
		}
		oneOf = append(oneOf, groups[name])
	}
	return fields, oneOf
}

func (tr *tagReader) parseTag(tag string, path []string) tagOptions {
	var options tagOptions
	for option := range strings.SplitSeq(tag, ",") {
		_, isStrategy := strategyTags[option]
		switch name, value, _ := strings.Cut(option, "="); {
		case name == "key" && value != "":
			options.key = value
		case name == "oneof" && value != "":
			options.group = value
		case isStrategy && (options.strategy == "" || options.strategy == option):
			options.strategy = option
		default:
			tr.report(path, fmt.Sprintf("cannot have the option %q; use one of deep, atomic, replace, set and key=FIELD, and oneof=GROUP if needed", option))
		}
	}
	return options
}

func (tr *tagReader) readField(t *goType, options tagOptions, path []string) *Rules {
	row := strategyTags[options.strategy]
	switch {
	case options.key != "" && t.category == sliceType:
		return tr.readKeyed(t.elem, options, path)
	case options.key != "" || !slices.Contains(row.fits, t.category):
		tr.report(path, tagAdvice[t.category])
	case row.strategy == Set && t.elem.category != scalarType:
		tr.report(path, `has items that are not scalars; tag it merge:"replace" or merge:"key=FIELD"`)
	case row.strategy == Deep:
		return tr.readType(t, "", path)
	}
	return &Rules{Strategy: row.strategy}
}

func (tr *tagReader) readKeyed(item *goType, options tagOptions, path []string) *Rules {
	r := &Rules{Strategy: Keyed, Key: options.key}
	switch key := item.findField(r.Key); {
	case key == nil || key.typ.category != scalarType:
		tr.report(path, "has items without a scalar field "+r.Key+"; use the JSON name of one as the key")
	case options.strategy == "" || options.strategy == "deep":
		before := len(tr.problems)
		r.Each = tr.readType(item, r.Key, append(path, "[*]"))
		if len(tr.problems) > before {
			tr.report(path, fmt.Sprintf(`has items that cannot be merged; fix them, or tag it merge:"key=%s,atomic" to replace each one whole`, r.Key))
		}
	default:
		r.Each = tr.readField(item, tagOptions{strategy: options.strategy}, append(path, "[*]"))
	}
	return r
}
