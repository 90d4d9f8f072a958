package policy

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

// override is what a policy says differently for some objects.
type override struct {
	namespaces, kinds []string       // empty is any
	values            map[string]any // the groups of settings that it has, as they are written
}

// For returns the policy for objects of a kind in a namespace, which is empty for cluster-scoped
// ones. It applies the overrides in order, field by field: the last one that sets a field wins,
// and a list replaces another. The settings for traits are about whole documents and have no
// overrides. For a nil policy it returns nil.
func (p *Policy) For(namespace string, kind runtimeschema.GroupKind) *Policy {
	if p == nil {
		return nil
	}
	layers := []merge.Layer{{Name: "policy", Value: p.spec}}
	for _, o := range p.overrides {
		if o.matches(namespace, kind) {
			layers = append(layers, merge.Layer{Name: "override", Value: o.values})
		}
	}
	if len(layers) == 1 {
		return p
	}
	// Read has dropped the nulls, so none of them lifts a limit.
	folded, _, err := merge.Fold(merge.Rules{}, layers...)
	if err != nil {
		return p // Read has reported the value that does not fit the schema
	}
	spec, _ := folded.(map[string]any)
	r := reader{} // whose problems were reported before
	made := r.readPolicy(spec)
	made.Name, made.Traits = p.Name, p.Traits
	return made
}

func (o override) matches(namespace string, kind runtimeschema.GroupKind) bool {
	return (len(o.namespaces) == 0 || slices.Contains(o.namespaces, namespace)) &&
		(len(o.kinds) == 0 || slices.ContainsFunc(o.kinds, func(text string) bool {
			name, group, qualified := strings.Cut(text, ".")
			return name == kind.Kind && (!qualified || group == kind.Group)
		}))
}

// readOverride reads one override.
func (r *reader) readOverride(item map[string]any, at schema.Path) override {
	o := override{namespaces: stringList(item["namespaces"]), kinds: stringList(item["kinds"]), values: map[string]any{}}
	for group := range settings() {
		if said, ok := item[group]; ok {
			o.values[group] = said
		}
	}
	switch {
	case len(o.namespaces)+len(o.kinds) == 0:
		r.problems = append(r.problems, schema.Problem{
			Code: schema.PolicyInvalid, Path: at, Message: "the override says neither namespaces nor kinds",
			Hint: "say for which objects it is, or write its settings into the policy itself",
		})
	case len(o.values) == 0:
		r.problems = append(r.problems, schema.Problem{
			Code: schema.PolicyInvalid, Path: at, Message: "the override changes nothing",
			Hint: fmt.Sprintf("give it one of %s", strings.Join(slices.Sorted(maps.Keys(settings())), ", ")),
		})
	}
	inner := reader{at: at}
	inner.readPolicy(o.values)
	r.problems = append(r.problems, inner.problems...)
	return o
}

// ignoredNulls warns of nulls in the overrides of a document that seem to remove a setting of the
// policy, or of an earlier override.
func ignoredNulls(document any) schema.Problems {
	const hint = "write another value, or set the field only in overrides for the objects that need it"
	root, _ := document.(map[string]any)
	inherited := objectField(root, "spec")
	items, _ := inherited["overrides"].([]any)
	var problems schema.Problems
	for i, item := range items {
		written, _ := item.(map[string]any)
		problems = append(problems, schema.IgnoredNulls(written, inherited, schema.At("spec", "overrides").Item(i), hint)...)
		inherited = object.Overlay(written, inherited)
		delete(inherited, "namespaces")
		delete(inherited, "kinds")
	}
	return problems
}

// mergeSchemas returns the fields of all maps.
func mergeSchemas(all ...map[string]schema.Property) map[string]schema.Property {
	out := map[string]schema.Property{}
	for _, one := range all {
		maps.Copy(out, one)
	}
	return out
}
