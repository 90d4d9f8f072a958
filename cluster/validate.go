package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster/pod"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/valid"
	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/object"
)

// requireFunc reports a problem with a field of config unless ok is true.
type requireFunc func(ok bool, field, problem string)

// validateConfig finds what the API server would refuse only after other objects were applied, or ignore.
func (g *groupBuilder[T, C]) validateConfig() error {
	var errs []error
	require := func(ok bool, field, problem string) {
		if !ok {
			errs = append(errs, &condition.InvalidError{Field: g.findConfigField(field), Problem: problem})
		}
	}
	require(gracePeriodSeconds(g.config) > 0, "gracefulShutdownTimeout", "it is not a positive duration; write one such as 30s or 5m")
	validateClassName(require, "priorityClassName", g.config.PriorityClassName)
	validateStrategy(require, g.role.kind(), ptr.Deref(g.config.UpdateStrategy, v1alpha1.UpdateStrategy{}))
	validateResources(require, ptr.Deref(g.config.Resources, v1alpha1.Resources{}), g.role.DataVolumes)
	if a := g.config.ServiceAnnotations; a != nil {
		validateAnnotations(require, "serviceAnnotations.client", a.Client)
		validateAnnotations(require, "serviceAnnotations.headless", a.Headless)
		validateAnnotations(require, "serviceAnnotations.metrics", a.Metrics)
	}
	return errors.Join(errs...)
}

func validateClassName(require requireFunc, field string, name *string) {
	require(ptr.Deref(name, "") == "" || valid.DNSSubdomain(*name), field, "the name is not valid; use lower-case letters, digits, and inner hyphens and dots")
}

func validateAnnotations(require requireFunc, field string, annotations map[string]string) {
	if e := pod.ValidateMetadata(&metav1.ObjectMeta{Annotations: annotations}); e != nil {
		require(false, strings.Join(slices.Replace(e.Path, 0, 2, field), "."), e.Problem)
	}
}

func validateStrategy(require requireFunc, kind *workload.Kind, s v1alpha1.UpdateStrategy) {
	const field = "updateStrategy"
	name := cmp.Or(s.Type, "RollingUpdate")
	require(s == v1alpha1.UpdateStrategy{} || slices.Contains(kind.Strategies, name), field, "a "+kind.Name+" has no strategy "+name+"; leave it out")
	if s.RollingUpdate == nil {
		return
	}
	require(name == "RollingUpdate", field, "rollingUpdate does not go with "+name+"; leave one out")
	require(s.RollingUpdate.Partition == nil || kind == workload.StatefulSet, field, "a "+kind.Name+" has no partition; leave it out")
	if value := s.RollingUpdate.MaxUnavailable; value != nil {
		n, ok := parsePodCount(value)
		require(ok && (n > 0 || kind == workload.Deployment), field, "maxUnavailable is not valid; use a positive number, or a percentage up to 100%")
	}
}

// parsePodCount returns a number or percentage of pods, and whether it is valid.
func parsePodCount(value *intstr.IntOrString) (int, bool) {
	n, err := intstr.GetScaledValueFromIntOrPercent(value, 100, true)
	return n, err == nil && n >= 0 && (value.Type == intstr.Int || n <= 100 && len(validation.IsValidPercent(value.StrVal)) == 0)
}

// resourceFields has the resources that have a field of their own.
var resourceFields = map[corev1.ResourceName]string{corev1.ResourceCPU: "cpu", corev1.ResourceMemory: "memory", corev1.ResourceEphemeralStorage: "ephemeralStorage"}

func validateResources(require requireFunc, r v1alpha1.Resources, declared []DataVolume) {
	requirements := containerResources(r)
	for _, name := range slices.Sorted(maps.Keys(resourceFields)) {
		problem := pod.FindResourceProblem(requirements, name)
		require(problem == "", "resources."+resourceFields[name], problem)
	}
	for _, name := range slices.Sorted(maps.Keys(r.Extended)) {
		problem := pod.FindResourceProblem(requirements, corev1.ResourceName(name))
		if own := resourceFields[corev1.ResourceName(name)]; own != "" {
			problem = "it is not an extended resource; set resources." + own
		}
		require(problem == "", "resources.extended."+name, problem)
	}
	validateStorage(require, "resources.storage", ptr.Deref(r.Storage, v1alpha1.Storage{}))
	for _, name := range slices.Sorted(maps.Keys(r.Volumes)) {
		field := "resources.volumes." + name
		require(slices.ContainsFunc(declared, func(v DataVolume) bool { return v.name() == name }), field, "the role has no such data volume; leave it out")
		validateStorage(require, field, r.Volumes[name])
	}
}

func validateStorage(require requireFunc, field string, s v1alpha1.Storage) {
	require(s.Capacity == nil || s.Capacity.Sign() > 0 && s.Capacity.AsApproximateFloat64() <= 1e18, field+".capacity", "the amount is out of range; use a positive one such as 10Gi")
	validateClassName(require, field+".storageClass", s.StorageClass)
}

// validateObject checks the metadata of an overridden object, and the ports of a Service.
func validateObject(obj object.Object) *merge.Error {
	if service, ok := obj.(*corev1.Service); ok {
		for _, p := range service.Spec.Ports {
			needsName := p.Name != "" || len(service.Spec.Ports) > 1
			if len(validation.IsValidPortNum(int(p.Port))) > 0 || needsName && !valid.DNSLabel(p.Name) {
				return &merge.Error{Path: []string{"spec", "ports", fmt.Sprintf("[port=%d]", p.Port)}, Problem: "give the port a number from 1 to 65535, and a name of lower-case letters, digits and inner hyphens"}
			}
		}
	}
	return pod.ValidateMetadata(obj)
}

// validateBudget checks the number in the budget of a role, for which the CRD accepts any string.
func validateBudget(rolePath string, spec policyv1.PodDisruptionBudgetSpec) error {
	field, value := "maxUnavailable", spec.MaxUnavailable
	if value == nil {
		field, value = "minAvailable", spec.MinAvailable
	}
	if _, ok := parsePodCount(value); !ok {
		return &condition.InvalidError{Field: rolePath + ".roleConfig.podDisruptionBudget." + field, Problem: "it is not a number of pods", Fix: "use 0 or more, or a percentage up to 100%"}
	}
	return nil
}
