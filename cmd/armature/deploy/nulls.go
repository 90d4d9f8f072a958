package deploy

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/armature-go/armature/apply"
)

// valuePaths lead to the values of charts. Helm needs their nulls, which package apply would
// neither send nor compare.
var valuePaths = map[schema.GroupKind][]string{
	{Group: "helm.toolkit.fluxcd.io", Kind: "HelmRelease"}: {"spec", "values"},
	{Group: "argoproj.io", Kind: "Application"}:            {"spec", "source", "helm", "valuesObject"},
}

// compareNulls adds a change for each null that the values of a chart gain or lose.
func (p *Plan) compareNulls(ctx context.Context, s *step) error {
	path := valuePaths[s.id.kind]
	if path == nil || s.action == create {
		return nil
	}
	found, err := p.readLive(ctx, s)
	live, ok := found.(*unstructured.Unstructured)
	if !ok {
		return err
	}
	before, after := findNulls(live.Object, path), findNulls(s.object.Object, path)
	for _, at := range sets.List(before.Difference(after)) {
		s.action, s.fields = change, append(s.fields, apply.FieldChange{Path: at, Old: "null"})
	}
	for _, at := range sets.List(after.Difference(before)) {
		s.action, s.fields = change, append(s.fields, apply.FieldChange{Path: at, New: "null"})
	}
	return nil
}

// findNulls returns the paths of the null fields at or below a path.
func findNulls(tree map[string]any, path []string) sets.Set[string] {
	nulls := sets.New[string]()
	value, isSet, _ := unstructured.NestedFieldNoCopy(tree, path...)
	if isSet && value == nil {
		nulls.Insert(strings.Join(path, "."))
	}
	fields, _ := value.(map[string]any)
	for name := range fields {
		nulls.Insert(findNulls(tree, append(path, name)).UnsortedList()...)
	}
	return nulls
}
