package main

import (
	_ "embed"
	"errors"

	sdkutil "github.com/zncdatadev/operator-go/pkg/util"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/armature-go/armature/bench/measure"
	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/operators/trino/v1alpha1"
)

//go:embed config.yaml
var fullConfig []byte

// measureFolds lays a role and a group over defaults that set every field, so many times with each library.
func measureFolds(times int) ([]row, error) {
	full, owner := &config{}, &v1alpha1.TrinoCluster{}
	folder, err := merge.NewTyped[config]()
	if err := errors.Join(err, yaml.UnmarshalStrict(fullConfig, full), yaml.UnmarshalStrict(sample, owner)); err != nil {
		return nil, err
	}
	var rows []row
	record := func(library, name string, fold func() error) {
		cpu, allocations := measure.CPUTime(), measure.Allocations()
		for i := 0; i < times && err == nil; i++ {
			err = fold()
		}
		used := usage{Passes: times, CPU: measure.CPUTime() - cpu, Allocations: int64(measure.Allocations() - allocations)}
		rows = append(rows, row{Operator: library, Phase: name, usage: used})
	}
	for _, c := range []struct {
		name        string
		role, group *config
	}{
		{"every field in one layer", owner.Spec.Workers.Config, owner.Spec.Workers.RoleGroups["large"].Config},
		{"every field in each layer", full, full},
	} {
		layers := []merge.TypedLayer[config]{{Name: "defaults", Value: full}, {Name: "role", Value: c.role}, {Name: "group", Value: c.group}}
		record(armature, c.name+", with trace", func() error {
			_, _, err := folder.Fold(layers...)
			return err
		})
		record(reference, c.name, func() error {
			role, err := sdkutil.MergeObject(full, c.role)
			if err == nil {
				_, err = sdkutil.MergeObject(role, c.group)
			}
			return err
		})
	}
	return rows, err
}
