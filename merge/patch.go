package merge

import (
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
)

// RawLayer is a patch as its author wrote it.
type RawLayer struct {
	Name string
	JSON []byte // empty or null skips the layer
}

// Patch applies strategic merge patches to a copy of base, in order. A nil base is the zero value.
//
// It checks each layer strictly against T. Nulls, $patch, $retainKeys, $setElementOrder and
// $deleteFromPrimitiveList work whether or not the base has the field. It differs from kubectl patch
// in these ways:
//
//   - Items keep their order and new ones follow, so that a variable can refer to those of the base.
//     $setElementOrder moves only the items that it names.
//   - A volume source, a probe handler or another member of a one-of group erases the other members.
//   - "$patch: delete" in an object removes the object, and does not leave it empty.
//   - "$patch: replace" in an item that has a merge key replaces that item, not the list.
//
// The trace has the leaves that the layers set or erase. If the base had a value there, it comes
// first, as the layer "base".
func Patch[T any](base *T, layers ...RawLayer) (*T, Trace, error) {
	if base == nil {
		base = new(T)
	}
	copier, canCopy := any(base).(interface{ DeepCopy() *T })
	switch {
	case !canCopy:
		return applyPatches(base, layers)
	case !slices.ContainsFunc(layers, hasPatch):
		return copier.DeepCopy(), nil, nil
	}
	// Most patches name few fields, and the way through JSON is slow for all the others.
	var patches []any
	for _, layer := range layers {
		if hasPatch(layer) {
			patches = append(patches, new(folder).parsePatch(layer.JSON)) // applyPatches reports errors
		}
	}
	named, others := copier.DeepCopy(), new(T)
	moveUnpatched(named, others, patches)
	result, trace, err := applyPatches(named, layers)
	if err == nil {
		moveUnpatched(others, result, patches)
	}
	return result, trace, err
}

// selectField returns what the patches of an object say about one of its fields.
func selectField(patches []any, name string) (values []any) {
	for _, patch := range patches {
		fields, _ := patch.(map[string]any)
		if value, ok := fields[name]; ok {
			values = append(values, value)
		}
	}
	return values
}

// mayAffectAllFields reports whether a patch is anything but an object without directives.
func mayAffectAllFields(patch any) bool {
	fields, isObject := patch.(map[string]any)
	return !isObject || slices.ContainsFunc(sortKeys(fields), isDirective)
}

// PatchObject is [Patch] for an object of any type. An unstructured object has no schema, so its
// layers are JSON merge patches, which follow the zero [Rules] and may have no directives.
func PatchObject(base runtime.Object, layers ...RawLayer) (runtime.Object, Trace, error) {
	if !isNonNilPointer(base) {
		return nil, nil, &Error{Layer: baseLayer, Problem: "must be a pointer to an object"}
	}
	if !slices.ContainsFunc(layers, hasPatch) {
		return base.DeepCopyObject(), nil, nil
	}
	return applyPatches(base, layers)
}

func hasPatch(layer RawLayer) bool { return len(layer.JSON) > 0 }

// applyPatches patches what base points to.
func applyPatches[P any](base P, layers []RawLayer) (P, Trace, error) {
	t := typeOf(base)
	f := folder{layer: baseLayer, hasDirectives: t.category == structType}
	tree := map[string]any{}
	if convertJSON(base, &tree) != nil {
		f.refuse(nil, notEncodable)
	}
	for _, layer := range layers {
		if hasPatch(layer) {
			tree = f.applyPatch(t, tree, layer)
		}
	}
	result, _ := t.newValue().(P)
	if content, ok := any(result).(runtime.Unstructured); ok {
		content.SetUnstructuredContent(tree)
	} else {
		f.decodeResult(tree, result)
	}
	if f.err != nil {
		var zero P
		return zero, nil, f.err
	}
	return result, f.buildTrace(), nil
}

func (f *folder) applyPatch(t *goType, tree map[string]any, layer RawLayer) map[string]any {
	f.layer = layer.Name
	patch, rules := f.parsePatch(layer.JSON), defaultRules
	if f.hasDirectives {
		rules = loadPatchRules(t)
		f.checkValue(t, rules, patch, newPath())
	} else {
		f.checkNoDirectives(patch, newPath())
	}
	if patch != nil {
		tree, _ = f.mergeValue(rules, tree, patch, newPath()).(map[string]any)
	}
	return tree
}

// oneOfFields lists the fields of a struct that exclude each other. Nil means all of them.
var oneOfFields = map[string][]string{
	"k8s.io/api/core/v1.EnvFromSource":             {"configMapRef", "secretRef"},
	"k8s.io/api/core/v1.EnvVar":                    {"value", "valueFrom"},
	"k8s.io/api/core/v1.EnvVarSource":              nil,
	"k8s.io/api/core/v1.LifecycleHandler":          nil,
	"k8s.io/api/core/v1.PodResourceClaim":          {"resourceClaimName", "resourceClaimTemplateName"},
	"k8s.io/api/core/v1.ProbeHandler":              nil,
	"k8s.io/api/core/v1.VolumeProjection":          nil,
	"k8s.io/api/core/v1.VolumeSource":              nil,
	"k8s.io/api/policy/v1.PodDisruptionBudgetSpec": {"minAvailable", "maxUnavailable"},
}

var patchRules sync.Map // *goType to *Rules

func loadPatchRules(t *goType) *Rules {
	cached, _ := patchRules.Load(t)
	r, ok := cached.(*Rules)
	if !ok {
		r = derivePatchRules(patchedType{typ: t}, map[patchedType]*Rules{})
		patchRules.Store(t, r)
	}
	return r
}

// patchedType is a type with the tags patchStrategy and patchMergeKey of its field.
type patchedType struct {
	typ           *goType
	strategy, key string
}

func (p patchedType) chooseStrategy() Strategy {
	isMergedList := p.typ.category == sliceType && strings.Contains(p.strategy, "merge")
	switch {
	case p.typ.category == opaqueType || p.typ.category == unsupportedType:
		return Atomic
	case strings.Contains(p.strategy, "replace"):
		return Replace
	case isMergedList && p.key != "":
		return Keyed
	case isMergedList:
		return Set
	default:
		return Deep
	}
}

func derivePatchRules(p patchedType, seen map[patchedType]*Rules) *Rules {
	if r := seen[p]; r != nil {
		return r
	}
	r := &Rules{Strategy: p.chooseStrategy(), Key: p.key, Fields: map[string]*Rules{}}
	seen[p] = r
	if p.typ.elem != nil {
		r.Each = derivePatchRules(patchedType{typ: p.typ.elem}, seen)
	}
	groups := map[string][]string{}
	for _, field := range p.typ.fields {
		name := field.jsonName
		if !field.IsExported() || r.Fields[name] != nil {
			continue
		}
		r.Fields[name] = derivePatchRules(patchedType{field.typ, field.Tag.Get("patchStrategy"), field.Tag.Get("patchMergeKey")}, seen)
		if members, ok := oneOfFields[field.owner]; ok && (members == nil || slices.Contains(members, name)) {
			groups[field.owner] = append(groups[field.owner], name)
		}
	}
	for _, owner := range sortKeys(groups) {
		r.OneOf = append(r.OneOf, groups[owner])
	}
	return r
}
