// Package zookeeper is the shortest product operator: copy it to start your own.
package zookeeper

import (
	"embed"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"

	clusterv1 "github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/logging"
	"github.com/armature-go/armature/operators/zookeeper/v1alpha1"
	"github.com/armature-go/armature/resource"
)

//go:embed crd
var crds embed.FS

type (
	config   = clusterv1.Config
	ensemble = cluster.Cluster[*v1alpha1.ZookeeperCluster, config]
)

const servers = "servers"

// Product describes ZooKeeper.
func Product() cluster.Product[*v1alpha1.ZookeeperCluster, config] {
	return cluster.Product[*v1alpha1.ZookeeperCluster, config]{
		Name: "zookeeper", AddToScheme: v1alpha1.AddToScheme, CRDs: crds,
		Image: clusterv1.Image{Repo: "quay.io/zncdatadev", ProductVersion: "3.9.3", KubedoopVersion: "0.0.0-dev"},
		Spec: func(zk *v1alpha1.ZookeeperCluster) cluster.Spec[config] {
			return cluster.Spec[config]{ClusterSpec: zk.Spec.ClusterSpec, Roles: map[string]*clusterv1.RoleOf[config]{servers: clusterv1.AsRole(&zk.Spec.Servers)}}
		},
		Declare: declareRoles,
		Derive:  deriveFiles,
	}
}

// startScript takes the server's ID from the ordinal of its pod.
const startScript = `set -e
expr "${HOSTNAME##*-}" + 1 >/kubedoop/data/myid
cd ` + cluster.DefaultConfigDir + `
exec java @jvm.config "$@" -cp "${CLASSPATH:-/kubedoop/zookeeper/lib/*}" org.apache.zookeeper.server.quorum.QuorumPeerMain "$PWD/zoo.cfg"`

// readyScript succeeds once the server is part of a quorum. A rolling restart waits for that.
const readyScript = `exec 3<>/dev/tcp/127.0.0.1/2181; echo srvr >&3; grep -E 'Mode: (leader|follower|standalone)' <&3`

func declareRoles(c *ensemble, _ *resource.Facts) (cluster.Catalog[config], error) {
	var hosts []string
	for _, g := range c.Groups[servers] {
		hosts = append(hosts, g.PodHosts()...)
	}
	return cluster.Catalog[config]{
		VectorAggregator: &c.Owner.Spec.ClusterConfig.VectorAggregatorConfigMapName,
		Discovery:        map[string]string{"ZOOKEEPER": strings.Join(hosts, ":2181,") + ":2181"},
		Roles: []cluster.Role[config]{{
			Name: servers,
			Container: corev1.Container{
				Command: []string{"bash", "-c", startScript, "zookeeper"},
				Ports:   []corev1.ContainerPort{{Name: "client", ContainerPort: 2181}, {Name: "leader", ContainerPort: 2888}, {Name: "election", ContainerPort: 3888}},
				ReadinessProbe: &corev1.Probe{ // an election must not make the other servers unready
					ProbeHandler: corev1.ProbeHandler{Exec: &corev1.ExecAction{Command: []string{"bash", "-c", readyScript}}}, PeriodSeconds: 2, TimeoutSeconds: 10, FailureThreshold: 10,
				},
			},
			ServicePorts: []string{"client"}, PublishNotReadyAddresses: true, JVMArgumentsFile: "jvm.config",
			Logs:        []logging.Producer{{Container: "zookeeper", Framework: logging.Logback}},
			DataVolumes: []cluster.DataVolume{{MountPath: "/kubedoop/data"}},
			Defaults: &config{
				Affinity:  cluster.SpreadOverNodes(c.Owner.Name, servers),
				Resources: &clusterv1.Resources{Memory: &clusterv1.Memory{Limit: new(kresource.MustParse("512Mi"))}},
			},
		}},
	}, nil
}

func deriveFiles(_ *ensemble, g *cluster.Group[config], _ *resource.Facts) (cluster.Derived, error) {
	settings := map[string]any{
		"dataDir": "/kubedoop/data", "clientPort": 2181, "tickTime": 2000, "initLimit": 10, "syncLimit": 5,
		"admin.enableServer": false, "quorumListenOnAllIPs": true, "autopurge.purgeInterval": 1,
	}
	for i, host := range g.PodHosts() {
		settings[fmt.Sprint("server.", i+1)] = host + ":2888:3888"
	}
	jvm := []string{ // a pod comes back with another address, so its peers retry soon and cache no names
		"-Djava.security.properties=security.properties", "-Dzookeeper.cnxTimeout=1000", "-Dzookeeper.fastleader.maxNotificationInterval=1000",
		"-XX:+ExitOnOutOfMemoryError", "-Dlogback.configurationFile=logback.xml",
	}
	if heap, limited := g.HeapMiB(0.6); limited {
		jvm = append(jvm, fmt.Sprintf("-Xmx%dm", heap))
	}
	return cluster.Derived{Files: []configfile.File{
		{Path: "zoo.cfg", Values: settings},
		{Path: "jvm.config", Lines: jvm},
		{Path: "security.properties", Values: map[string]any{"networkaddress.cache.ttl": 0, "networkaddress.cache.negative.ttl": 0}},
	}}, nil
}
