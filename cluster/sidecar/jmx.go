package sidecar

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/cluster/platform"
)

// JMXExporter is Prometheus' JMX exporter as a process of its own. It serves the port named metrics.
// Prefer [JMXAgentOption] if the product's image has the agent: that needs no remote JMX.
type JMXExporter struct {
	Image     string // empty means the product's
	Jar       string // empty means /opt/jmx_exporter/jmx_prometheus_httpserver.jar
	ConfigMap string // has the key config.yaml; empty means jmx-exporter-config
	Port      int32  // 0 means 5556
}

// Sidecar returns the container jmx-exporter.
func (j JMXExporter) Sidecar() Sidecar {
	const volume, dir, file = "jmx-exporter-config", platform.ConfigMountDir + "/jmx-exporter", "config.yaml"
	port := cmp.Or(j.Port, 5556)
	return Sidecar{
		Volumes: []corev1.Volume{newConfigVolume(volume, cmp.Or(j.ConfigMap, volume), file)},
		Container: corev1.Container{
			Name: "jmx-exporter", Image: j.Image, Resources: newResources("50m", "500m", "256Mi"),
			Command:       []string{"java", "-jar", cmp.Or(j.Jar, "/opt/jmx_exporter/jmx_prometheus_httpserver.jar"), fmt.Sprint(port), dir + "/" + file},
			Ports:         []corev1.ContainerPort{{Name: "metrics", ContainerPort: port}},
			VolumeMounts:  []corev1.VolumeMount{{Name: volume, MountPath: dir, ReadOnly: true}},
			LivenessProbe: &corev1.Probe{ProbeHandler: newHTTPCheck(port, "/metrics"), InitialDelaySeconds: 30, PeriodSeconds: 30, TimeoutSeconds: 10, FailureThreshold: 6},
		},
	}
}

// JMXAgentOption returns the JVM option that loads the exporter of a Kubedoop image, with one of the
// image's files of rules.
func JMXAgentOption(port int32, rulesFile string) string {
	return fmt.Sprintf("-javaagent:%s/jmx_prometheus_javaagent.jar=%d:%[1]s/%[3]s", platform.JMXDir, port, rulesFile)
}
