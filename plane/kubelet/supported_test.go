package kubelet

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
)

func TestUnsupportedFields(t *testing.T) {
	for text, want := range map[string]string{
		"hostUsers: true": "",
		"volumes: [{ephemeral: {volumeClaimTemplate: {spec: {volumeName: a}}}}]": "",
		"hostUsers: false":                                          "spec.hostUsers",
		"nodeSelector: {limits: x, os: z}":                          "",
		"resources: {limits: {cpu: 1}}":                             "spec.resources",
		"securityContext: {sysctls: [{}]}":                          "spec.securityContext.sysctls",
		"volumes: [{}, {hostPath: {}}]":                             "spec.volumes[1].hostPath",
		"volumes: [{emptyDir: {medium: HugePages}}]":                "spec.volumes[0].emptyDir.medium",
		"initContainers: [{tty: true, ports: [{hostPort: 80}]}]":    "spec.initContainers[0].ports[0].hostPort spec.initContainers[0].tty",
		"containers: [{resources: {limits: {example.com/gpu: 1}}}]": "spec.containers[0].resources.limits.example.com/gpu",
		"containers: [{securityContext: {privileged: true}}]":       "spec.containers[0].securityContext.privileged",
		"containers: [{securityContext: {privileged: false}}]":      "",
		"securityContext: {seccompProfile: {type: Localhost}}":      "spec.securityContext.seccompProfile.type",
	} {
		var spec corev1.PodSpec
		if err := yaml.UnmarshalStrict([]byte(text), &spec); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(unsupportedFields(&spec), " "); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
