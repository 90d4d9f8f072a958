package pod

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/merge"
)

// findPortCollision returns a port of two containers that run at the same time. The API server
// accepts that, and one of them then fails to listen.
func findPortCollision(t *corev1.PodTemplateSpec) *merge.Error {
	owners := map[corev1.ContainerPort]string{}
	for _, c := range listContainers(t) {
		if c.list == "initContainers" && c.RestartPolicy == nil {
			continue
		}
		for _, p := range c.Ports {
			key := corev1.ContainerPort{ContainerPort: p.ContainerPort, Protocol: cmp.Or(p.Protocol, corev1.ProtocolTCP)}
			if owners[key] = cmp.Or(owners[key], c.Name); owners[key] != c.Name {
				return &merge.Error{
					Path:    []string{"spec", c.list, "[name=" + c.Name + "]", "ports"},
					Problem: fmt.Sprintf("container %s also has port %d; give one of them another port", owners[key], p.ContainerPort),
				}
			}
		}
	}
	return nil
}
