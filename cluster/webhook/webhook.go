// Package webhook judges a product cluster at admission by the function that a pass builds it with.
package webhook

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// Check returns what a pass would report as invalid or warn about, and warns about changes of
// storage that it would not carry out. Old is nil on creation. A mistake that old has too is only a
// warning, so that a cluster can be paused, or repaired step by step.
func Check[T object.Object](build func(T) ([]component.Component, error), old, obj T) (warnings []string, errs field.ErrorList) {
	var before findings
	if !object.IsNil(old) {
		before = collectFindings(build(old))
	}
	after := collectFindings(build(obj))
	for _, e := range after.invalid {
		if slices.Contains(before.invalid, e) {
			warnings = append(warnings, e.Error())
			continue
		}
		detail := condition.InvalidError{Problem: e.Problem, Fix: e.Fix}
		errs = append(errs, &field.Error{Type: field.ErrorTypeInvalid, Field: e.Field, BadValue: field.OmitValueType{}, Detail: detail.Error()})
	}
	for _, name := range slices.Sorted(maps.Keys(after.workloads)) {
		if was, ok := before.workloads[name]; ok && ignoresStorageChange(was, after.workloads[name]) {
			warnings = append(warnings, "StatefulSet "+name+" keeps its volumes: only their capacity can grow, with config.growStorage")
		}
	}
	return append(warnings, after.warnings...), errs
}

// findings are what the components of one custom resource show without a cluster.
type findings struct {
	invalid   []condition.InvalidError
	warnings  []string
	workloads map[string]resource.Declaration // by name
}

func collectFindings(components []component.Component, err error) findings {
	f := findings{workloads: map[string]resource.Declaration{}}
	f.addInvalid(err)
	for _, c := range components {
		f.addInvalid(c.Err)
		for _, r := range c.Resources {
			d := r.Declaration()
			f.warnings = slices.AppendSeq(f.warnings, maps.Values(d.Warnings))
			if workload.ViewOf(d.Object) != nil {
				f.workloads[d.Object.GetName()] = d
			}
		}
	}
	slices.Sort(f.warnings)
	f.warnings = slices.Compact(f.warnings)
	return f
}

// addInvalid adds the mistakes in the tree of an error, each once. Waits and failures are none.
func (f *findings) addInvalid(err error) {
	switch err := err.(type) { //nolint:errorlint // the function walks the tree itself
	case *condition.InvalidError:
		if !slices.Contains(f.invalid, *err) {
			f.invalid = append(f.invalid, *err)
		}
	case interface{ Unwrap() []error }:
		for _, e := range err.Unwrap() {
			f.addInvalid(e)
		}
	case interface{ Unwrap() error }:
		f.addInvalid(err.Unwrap())
	}
}

func ignoresStorageChange(before, after resource.Declaration) bool {
	return !slices.EqualFunc(workload.ViewOf(before.Object).Claims, workload.ViewOf(after.Object).Claims, func(a, b corev1.PersistentVolumeClaim) bool {
		if after.GrowStorage && a.Spec.Resources.Requests.Storage().Cmp(*b.Spec.Resources.Requests.Storage()) < 0 {
			a.Spec.Resources = b.Spec.Resources
		}
		return equality.Semantic.DeepEqual(a, b)
	})
}
