package trino

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"strings"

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

func deriveFiles(c *trinoCluster, g *group, facts *resource.Facts) (cluster.Derived, error) {
	var version int
	if _, err := fmt.Sscanf(g.Image.Version, "%d", &version); err != nil || version < oldestVersion {
		return cluster.Derived{}, &condition.InvalidError{
			Field: "spec.image.productVersion", Problem: "the configuration depends on the version of Trino", Fix: fmt.Sprintf("set it to the number in the image, %d or higher", oldestVersion),
		}
	}
	derived := cluster.Derived{Warnings: map[string]string{}, Files: []configfile.File{
		{Path: "config.properties", Values: deriveServerProperties(c, g)},
		{Path: "jvm.config", Lines: deriveJVMOptions(g, version)},
		{Path: "node.properties", Values: map[string]any{"node.environment": strings.ReplaceAll(c.Owner.Name, "-", "_"), "node.id": "${ENV:POD_NAME}"}},
	}}
	if g.Role == workers { // the default refuses the request to shut down
		derived.Files = append(derived.Files, configfile.File{Path: "access-control.properties", Values: map[string]any{"access-control.name": "allow-all"}})
	}
	addCertificate(c, g, facts, &derived)
	loginErr, catalogErr := addLogin(c, g, facts, &derived), addCatalogs(c, facts, &derived)
	if g.Stopped && condition.IsWait(catalogErr) { // a stop needs no connection
		catalogErr = nil
	}
	return derived, errors.Join(loginErr, catalogErr)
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
	if g.Role == coordinators && hasLogin(c) {
		values["http-server.process-forwarded"] = true // newer versions refuse the headers of a proxy otherwise
	}
	maps.Copy(values, g.Logs[0].AirliftProperties())
	return values
}

// discoveryHost returns the name by which a node announces itself to the coordinator.
func discoveryHost(c *trinoCluster, g *group) string {
	coordinator := c.Groups[coordinators][0]
	switch {
	case g.Role == coordinators: // its Service has no endpoint until it has announced itself
		return "${ENV:POD_NAME}"
	case hasTLS(c): // the certificates that nodes make for each other name the addresses of pods
		return coordinator.HeadlessHost()
	case hasLogin(c): // the client Service leads to the proxy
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
