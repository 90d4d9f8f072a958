// Package trino is the operator of Trino: a coordinator, groups of workers, and catalogs.
package trino

import (
	"cmp"
	"embed"
	"encoding/hex"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	clusterv1 "github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/connection"
	"github.com/armature-go/armature/cluster/logging"
	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/cluster/sidecar"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/trino/v1alpha1"
	"github.com/armature-go/armature/resource"
)

//go:embed crd
var crds embed.FS

type (
	config       = v1alpha1.Config
	trinoCluster = cluster.Cluster[*v1alpha1.TrinoCluster, config]
	group        = cluster.Group[config]
)

const (
	coordinators = "coordinators"
	workers      = "workers"

	configDir = "/etc/trino"
	tlsDir    = platform.TLSDir
	keystore  = "/tmp/keystore.pem"
)

// Product describes Trino.
func Product() cluster.Product[*v1alpha1.TrinoCluster, config] {
	return cluster.Product[*v1alpha1.TrinoCluster, config]{
		Name: "trino", AddToScheme: v1alpha1.AddToScheme, CRDs: crds,
		Image: clusterv1.Image{Repo: "quay.io/zncdatadev", ProductVersion: "476", KubedoopVersion: "0.0.0-dev"},
		Kinds: operator.Kinds{Owns: []object.Object{&corev1.Secret{}}, Reads: connection.Kinds()},
		Spec: func(t *v1alpha1.TrinoCluster) cluster.Spec[config] {
			roles := map[string]*clusterv1.RoleOf[config]{coordinators: clusterv1.AsRole(&t.Spec.Coordinators.Role)}
			if t.Spec.Workers != nil {
				roles[workers] = clusterv1.AsRole(&t.Spec.Workers.Role)
			}
			return cluster.Spec[config]{ClusterSpec: t.Spec.ClusterSpec, Roles: roles}
		},
		Declare: declareRoles,
		Derive:  deriveFiles,
	}
}

func declareRoles(c *trinoCluster, facts *resource.Facts) (cluster.Catalog[config], error) {
	if groups := c.Groups[coordinators]; len(groups) != 1 {
		return cluster.Catalog[config]{}, &condition.InvalidError{Field: "spec.coordinators.roleGroups", Problem: "Trino has one coordinator", Fix: "declare one role group"}
	}
	catalog := cluster.Catalog[config]{
		Roles:   []cluster.Role[config]{declareNodes(c, coordinators), declareWorkers(c)},
		Secrets: []cluster.GeneratedSecret{{Name: internalSecretName(c), Values: []resource.Generator{resource.NewGenerator("data.secret", generateSharedSecret)}}},

		VectorAggregator: &c.Owner.Spec.ClusterConfig.VectorAggregatorConfigMapName,
	}
	if hasLogin(c) {
		catalog.Secrets = append(catalog.Secrets, declareCookieSecret(c))
	}
	if ptr.Deref(c.Owner.Spec.Coordinators.DiscoveryEnabled, true) {
		catalog.Discovery = map[string]string{"TRINO": coordinatorURL(c)}
	}
	if authority, known := findAuthority(c, facts); known {
		catalog.Hooks = (&hooks{cluster: c, authority: authority}).declare()
	}
	return catalog, nil
}

// startScript joins key and certificate, because Trino reads them from one file.
const startScript = `set -e
if [ -d ` + tlsDir + ` ]; then (umask 077; sed -s '$G' ` + tlsDir + `/tls.key ` + tlsDir + `/tls.crt >` + keystore + `); fi
PATH=/kubedoop/trino-server/bin:$PATH
exec launcher run --etc-dir=` + configDir + ` --data-dir=/tmp/trino "$@"`

// declareNodes returns what both roles have in common.
func declareNodes(c *trinoCluster, role string) cluster.Role[config] {
	endpoint := endpointOf(c, role)
	secret := &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: internalSecretName(c)}, Key: "secret"}
	return cluster.Role[config]{
		Name: role, ConfigDir: configDir, JVMArgumentsFile: "jvm.config", ServicePorts: []string{endpoint.scheme}, PublishNotReadyAddresses: true,
		MetricsPort: endpoint.scheme, MetricsScheme: endpoint.scheme, // Trino exports its JMX beans itself
		Logs: []logging.Producer{{Container: "trino", Framework: logging.Airlift}},
		Container: corev1.Container{
			Command: []string{"bash", "-c", startScript, "trino"},
			Ports:   []corev1.ContainerPort{{Name: endpoint.scheme, ContainerPort: endpoint.port}},
			Env: []corev1.EnvVar{
				{Name: "POD_NAME", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.name"}}},
				{Name: "INTERNAL_SECRET", ValueFrom: &corev1.EnvVarSource{SecretKeyRef: secret}},
			},
			ReadinessProbe: &corev1.Probe{ // the port answers long before the server takes queries
				ProbeHandler: corev1.ProbeHandler{Exec: curlLocal(endpoint, `/v1/info | grep '"starting":false'`)}, PeriodSeconds: 3, TimeoutSeconds: 10, FailureThreshold: 5,
			},
		},
		Defaults: &config{HeapPercent: new(int32(75)), Config: clusterv1.Config{
			Affinity:  cluster.SpreadOverNodes(c.Owner.Name, role),
			Resources: &clusterv1.Resources{Memory: &clusterv1.Memory{Limit: new(kresource.MustParse("2Gi"))}},
		}},
	}
}

// declareWorkers lets a worker finish its tasks, whatever ends its pod: Trino exits when it has none
// left, and that ends the hook. SIGTERM would fail them.
func declareWorkers(c *trinoCluster) cluster.Role[config] {
	role := declareNodes(c, workers)
	role.Internal = true
	role.Container.Lifecycle = &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{
		Exec: curlLocal(endpointOf(c, workers), `/v1/info/state -X PUT -H 'X-Trino-User: `+user+`' -H 'Content-Type: application/json' -d '"SHUTTING_DOWN"' && sleep infinity`),
	}}
	role.Defaults.GracefulShutdownTimeout = new("10m")
	role.DisruptionBudget.MaxUnavailable = new(intstr.FromString("10%")) // rounded up
	return role
}

// curlLocal calls the server in the same container, whose certificate is for other names.
func curlLocal(e endpoint, pathAndRest string) *corev1.ExecAction {
	return &corev1.ExecAction{Command: []string{"sh", "-c", "curl --fail --silent --insecure --noproxy '*' " + e.url("localhost") + pathAndRest}}
}

// endpoint says how the nodes of a role are reached.
type endpoint struct {
	scheme string
	port   int32
}

func endpointOf(c *trinoCluster, role string) endpoint {
	nodes := c.Owner.Spec.Coordinators.Nodes
	if role == workers {
		nodes = ptr.Deref(c.Owner.Spec.Workers, v1alpha1.Nodes{})
	}
	if hasTLS(c) {
		return endpoint{"https", cmp.Or(nodes.HTTPSPort, 8443)}
	}
	return endpoint{"http", cmp.Or(nodes.HTTPPort, 8080)}
}

func (e endpoint) url(host string) string { return fmt.Sprintf("%s://%s:%d", e.scheme, host, e.port) }

// coordinatorURL returns the address for clients.
func coordinatorURL(c *trinoCluster) string {
	e := endpointOf(c, coordinators)
	if hasLogin(c) {
		e.port = sidecar.OAuth2ProxyPort
	}
	return e.url(serverName(c, c.Groups[coordinators][0]))
}

// internalSecretName names the Secret by which the nodes know each other.
func internalSecretName(c *trinoCluster) string { return c.Owner.Name + "-trino-internal" }

func generateSharedSecret(random io.Reader) ([]byte, error) {
	raw := make([]byte, 64)
	_, err := io.ReadFull(random, raw)
	return hex.AppendEncode(nil, raw), err
}
