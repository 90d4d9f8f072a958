package kubelet

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/plane/oci"
)

// unenforcedCondition returns the condition that says what a pod has to do without on this machine; nil if nothing.
func unenforcedCondition(spec *corev1.PodSpec) *corev1.PodCondition {
	c := &corev1.PodCondition{
		Type: "plane.armature.dev/Unenforced", Status: corev1.ConditionTrue, Reason: "NoCgroupController", Message: "this machine lacks a cgroup controller",
	}
	fields := slices.Concat(findUnenforced("initContainers", spec.InitContainers), findUnenforced("containers", spec.Containers))
	if oci.IsRootless() {
		c.Reason, c.Message = "Rootless", "plane runs without root, so a container has no cgroup, and only one user and one group"
		if s := spec.SecurityContext; s != nil && s.FSGroup != nil {
			fields = append(fields, "spec.securityContext.fsGroup")
		}
		if s := spec.SecurityContext; s != nil && len(s.SupplementalGroups) > 0 {
			fields = append(fields, "spec.securityContext.supplementalGroups")
		}
	} else if len(fields) == 0 {
		return nil
	}
	if len(fields) > 0 {
		c.Message += "; not enforced: " + strings.Join(fields, ", ")
	}
	return c
}

func findUnenforced(list string, containers []corev1.Container) (fields []string) {
	for i, c := range containers {
		for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
			if _, limited := c.Resources.Limits[name]; limited && !oci.HasController(string(name)) {
				fields = append(fields, fmt.Sprintf("spec.%s[%d].resources.limits.%s", list, i, name))
			}
		}
		if s := c.SecurityContext; s != nil && s.Capabilities != nil && len(s.Capabilities.Add) > 0 && oci.IsRootless() { // they end at the user namespace
			fields = append(fields, fmt.Sprintf("spec.%s[%d].securityContext.capabilities.add", list, i))
		}
	}
	return fields
}
