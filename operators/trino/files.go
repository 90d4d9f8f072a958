package trino

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/resource"
)

const oldestVersion = 434

// jvmOptions are the options of the JVM, for the versions of Trino from and before which they apply.
var jvmOptions = []struct {
	from, before int
	options      string
}{
	{0, math.MaxInt, "-server -XX:+UseG1GC -XX:G1HeapRegionSize=32M -XX:+ExplicitGCInvokesConcurrent -XX:+ExitOnOutOfMemoryError -Djdk.attach.allowAttachSelf=true -Dfile.encoding=UTF-8"},
	{0, 436, "-XX:+UnlockDiagnosticVMOptions -XX:-G1UsePreventiveGC"}, // Java 17
	{436, math.MaxInt, "-XX:+EnableDynamicAgentLoading"},              // Java 21 and later
}

// connectors are the names of the connectors that differ from the type of their catalog.
var connectors = map[string]string{"delta": "delta_lake"}

func deriveFiles(c *trinoCluster, g *group, facts *resource.Facts) (cluster.Derived, error) {
	var version int
	if _, err := fmt.Sscanf(g.Image.Version, "%d", &version); err != nil || version < oldestVersion {
		return cluster.Derived{}, &condition.InvalidError{
			Field: "spec.image.productVersion", Problem: "the configuration depends on the version of Trino", Fix: fmt.Sprintf("set it to the number in the image, %d or higher", oldestVersion),
		}
	}
	derived := cluster.Derived{Files: []configfile.File{
		{Path: "config.properties", Values: deriveServerProperties(c, g)},
		{Path: "jvm.config", Lines: deriveJVMOptions(g, version)},
		{Path: "node.properties", Values: map[string]any{"node.environment": strings.ReplaceAll(c.Owner.Name, "-", "_"), "node.id": "${ENV:POD_NAME}"}},
		{Path: "log.properties", Values: map[string]any{"io.trino": "INFO"}},
	}}
	if g.Role == workers { // the default refuses the request to shut down
		derived.Files = append(derived.Files, configfile.File{Path: "access-control.properties", Values: map[string]any{"access-control.name": "allow-all"}})
	}
	for _, catalog := range c.Owner.Spec.Catalogs {
		values := map[string]any{"connector.name": cmp.Or(connectors[catalog.Type], catalog.Type)}
		for key, value := range catalog.Properties {
			values[key] = value
		}
		derived.Files = append(derived.Files, configfile.File{Path: "catalog/" + catalog.Name + ".properties", Values: values, Format: configfile.Properties{ASCII: true}})
	}
	name := c.Owner.Spec.ClusterConfig.TLSSecretName
	if name == "" {
		return derived, nil
	}
	derived.EditPod = func(template *corev1.PodTemplateSpec, main *corev1.Container) {
		template.Spec.Volumes = append(template.Spec.Volumes, corev1.Volume{Name: "tls", VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: name}}})
		main.VolumeMounts = append(main.VolumeMounts, corev1.VolumeMount{Name: "tls", MountPath: tlsDir, ReadOnly: true})
	}
	secret, exists := resource.Fact[*corev1.Secret](facts, types.NamespacedName{Namespace: g.Namespace, Name: name})
	if exists && (len(secret.Data[corev1.TLSCertKey]) == 0 || len(secret.Data[corev1.TLSPrivateKeyKey]) == 0) {
		return derived, &condition.WaitError{Message: "waiting for tls.crt and tls.key in Secret " + name}
	}
	return derived, nil
}

func deriveServerProperties(c *trinoCluster, g *group) map[string]any {
	endpoint := endpointOf(c, g.Role)
	values := map[string]any{
		"coordinator":   g.Role == coordinators,
		"discovery.uri": endpointOf(c, coordinators).url(discoveryHost(c, g)),
		"http-server." + endpoint.scheme + ".port": endpoint.port,
		"http-server.log.enabled":                  false,
		"internal-communication.shared-secret":     "${ENV:INTERNAL_SECRET}",
	}
	if g.Role == coordinators {
		values["node-scheduler.include-coordinator"] = false
	} else {
		values["shutdown.grace-period"] = "30s" // a worker waits this long before and after its last task
	}
	if endpoint.scheme == "https" {
		values["http-server.http.enabled"], values["http-server.https.enabled"] = false, true
		values["http-server.https.keystore.path"], values["internal-communication.https.required"] = keystore, true
	}
	for key, value := range map[string]*string{"query.max-memory": g.Config.QueryMaxMemory, "query.max-memory-per-node": g.Config.QueryMaxMemoryPerNode} {
		if value != nil {
			values[key] = *value
		}
	}
	return values
}

// discoveryHost returns the name by which a node announces itself to the coordinator.
func discoveryHost(c *trinoCluster, g *group) string {
	coordinator := c.Groups[coordinators][0]
	switch {
	case g.Role == coordinators: // its Service has no endpoint until it has announced itself
		return "${ENV:POD_NAME}"
	case c.Owner.Spec.ClusterConfig.TLSSecretName != "": // the certificates that nodes make for each other name the addresses of pods
		return coordinator.HeadlessHost()
	default:
		return coordinator.Host()
	}
}

func deriveJVMOptions(g *group, version int) []string {
	var lines []string
	for _, row := range jvmOptions {
		if row.from <= version && version < row.before {
			lines = append(lines, strings.Fields(row.options)...)
		}
	}
	if heap, limited := g.HeapMiB(float64(ptr.Deref(g.Config.HeapPercent, 0)) / 100); limited && heap > 0 {
		lines = append(lines, fmt.Sprintf("-Xmx%dm", heap))
	}
	return lines
}
