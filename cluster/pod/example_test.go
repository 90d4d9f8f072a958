package pod_test

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/cluster/pod"
	"github.com/armature-go/armature/merge"
)

func ExampleBase_Override() {
	main := corev1.Container{Name: "db", Image: "db:1", VolumeMounts: []corev1.VolumeMount{{Name: "data", MountPath: "/var/data"}}}
	base := pod.Base{Main: "db", Claims: []string{"data"}, Template: &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{main}}}}

	_, _, err := base.Override(merge.RawLayer{Name: "podOverrides", JSON: []byte(`{"spec": {
		"volumes": [{"name": "scratch", "emptyDir": {}}],
		"containers": [{"volumeMounts": [{"name": "scratch", "mountPath": "/var"}]}]
	}}`)})
	fmt.Println(err)
	// Output: podOverrides: spec.containers[name=db].volumeMounts[mountPath=/var]: it displaces /var/data of volume "data"; mount it elsewhere
}
