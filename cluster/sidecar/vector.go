package sidecar

import (
	_ "embed" // for the template
	"errors"
	"net"
	"net/netip"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/util/cert"

	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/logging"
	"github.com/armature-go/armature/cluster/platform"
)

// VectorFile is the name of Vector's configuration among the files of a role group.
const VectorFile = "vector.yaml"

//go:embed vector.yaml.in
var vectorTemplate string

// Vector is the agent that parses the log files of a pod and sends them to an aggregator. Package
// cluster adds it where config.logging.enableVectorAgent is set.
type Vector struct {
	ConfigMap                           string // has [VectorFile]
	Logs                                []logging.Settings
	Namespace, Cluster, Role, RoleGroup string // fields of every event
}

// Sidecar returns the container vector. Its image needs the program vector, and no shell.
func (v Vector) Sidecar() Sidecar {
	const port = 9598
	config := newConfigVolume("vector-config", v.ConfigMap, VectorFile)
	data := corev1.Volume{Name: "vector-data", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{SizeLimit: new(resource.MustParse("50Mi"))}}}
	return Sidecar{
		Phase: Pipeline, Volumes: []corev1.Volume{logging.Volume(v.Logs), config, data},
		Container: corev1.Container{
			Name: "vector", Command: []string{"vector", "--config", "/etc/vector/" + VectorFile}, Resources: newResources("50m", "500m", "256Mi"),
			Ports: []corev1.ContainerPort{{Name: "vector-metrics", ContainerPort: port}},
			VolumeMounts: []corev1.VolumeMount{
				{Name: logging.VolumeName, MountPath: platform.LogDir, ReadOnly: true},
				{Name: config.Name, MountPath: "/etc/vector", ReadOnly: true},
				{Name: data.Name, MountPath: platform.RootDir + "/vector/var"},
			},
			LivenessProbe: &corev1.Probe{ProbeHandler: newHTTPCheck(port, "/metrics"), InitialDelaySeconds: 15, PeriodSeconds: 20, TimeoutSeconds: 5, FailureThreshold: 6},
		},
	}
}

// Render returns [VectorFile]. Overrides add sinks and transforms to it, with the input "logs".
func (v Vector) Render(to Aggregator) configfile.File {
	tls := "{enabled: " + strconv.FormatBool(strings.HasPrefix(to.address, "https://")) + "}"
	if to.authority != "" {
		tls = "{enabled: true, ca_file: " + quote(to.authority) + "}"
	}
	values := strings.NewReplacer(
		"@NAMESPACE@", quote(v.Namespace), "@CLUSTER@", quote(v.Cluster), "@ROLE@", quote(v.Role), "@GROUP@", quote(v.RoleGroup), "@ADDRESS@", quote(to.address), "@TLS@", tls,
	)
	return configfile.File{Path: VectorFile, Text: values.Replace(vectorTemplate)}
}

func quote(text string) string { return strconv.Quote(escapeVariables(text)) }

// escapeVariables keeps Vector and the kubelet from expanding variables in a text.
func escapeVariables(text string) string { return strings.ReplaceAll(text, "$", "$$") }

// Aggregator is the server to which [Vector] sends.
type Aggregator struct{ address, authority string }

// ParseAggregator reads the data of an aggregator's ConfigMap: ADDRESS is host:port, and ca.crt may
// have the authorities of its certificate. That key, or the prefix https://, turns TLS on.
func ParseAggregator(data map[string]string) (Aggregator, error) {
	a := Aggregator{address: data["ADDRESS"]}
	scheme, hostPort, hasScheme := strings.Cut(a.address, "://")
	if !hasScheme {
		scheme, hostPort = "https", a.address
	}
	if scheme != "http" && scheme != "https" || !isHostPort(hostPort) {
		return Aggregator{}, errors.New("its key ADDRESS is not valid; write host:port on one line, with https:// in front for TLS")
	}
	if data["ca.crt"] == "" {
		return a, nil
	}
	if scheme == "http" {
		return Aggregator{}, errors.New("its ADDRESS turns TLS off, but it has the key ca.crt; write https://, or remove the key")
	}
	certificates, err := cert.ParseCertsPEM([]byte(data["ca.crt"]))
	if err != nil {
		return Aggregator{}, errors.New("its key ca.crt is not valid; use PEM certificates")
	}
	encoded, err := cert.EncodeCertificates(certificates...)
	a.authority = string(encoded)
	return a, err
}

func isHostPort(address string) bool {
	if ip, err := netip.ParseAddrPort(address); err == nil {
		return ip.Port() > 0 && ip.Addr().Zone() == ""
	}
	host, port, _ := net.SplitHostPort(address) // both are empty after an error
	number, err := strconv.ParseUint(port, 10, 16)
	return err == nil && number > 0 && address == host+":"+port && isDomain(strings.TrimSuffix(host, "."))
}

func isDomain(name string) bool {
	return len(validation.IsDNS1123Subdomain(strings.ToLower(name))) == 0
}
