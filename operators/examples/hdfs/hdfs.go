// Package hdfs sketches a product with three roles, XML files and several data volumes.
//
// It is an example that has never run HDFS: nothing formats the file system or fails over.
package hdfs

import (
	"embed"
	"strings"

	corev1 "k8s.io/api/core/v1"

	clusterv1 "github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/operators/examples/hdfs/v1alpha1"
	"github.com/armature-go/armature/resource"
)

//go:embed crd
var crds embed.FS

type (
	config     = clusterv1.Config
	fileSystem = cluster.Cluster[*v1alpha1.HdfsCluster, config]
)

// The roles have the names of their hdfs commands.
const (
	nameNode    = "namenode"
	journalNode = "journalnode"
	dataNode    = "datanode"
)

// Product describes HDFS.
func Product() cluster.Product[*v1alpha1.HdfsCluster, config] {
	return cluster.Product[*v1alpha1.HdfsCluster, config]{
		Name: "hdfs", AddToScheme: v1alpha1.AddToScheme, CRDs: crds,
		Spec: func(h *v1alpha1.HdfsCluster) cluster.Spec[config] {
			return cluster.Spec[config]{
				ClusterSpec: h.Spec.ClusterSpec,
				Roles: map[string]*clusterv1.RoleOf[config]{
					nameNode: clusterv1.AsRole(&h.Spec.NameNodes), journalNode: clusterv1.AsRole(&h.Spec.JournalNodes), dataNode: clusterv1.AsRole(&h.Spec.DataNodes),
				},
				RolePaths: map[string]string{nameNode: "spec.nameNodes", journalNode: "spec.journalNodes", dataNode: "spec.dataNodes"},
			}
		},
		Declare: declareRoles,
		Derive:  deriveFiles,
	}
}

func declareRoles(c *fileSystem, _ *resource.Facts) (cluster.Catalog[config], error) {
	if len(listHosts(c, nameNode)) != 1 {
		return cluster.Catalog[config]{}, &condition.InvalidError{Field: "spec.nameNodes.roleGroups", Problem: "this example has one name node", Fix: "declare one role group with one replica"}
	}
	return cluster.Catalog[config]{Roles: []cluster.Role[config]{
		declareRole(journalNode, 8485, "edits"), declareRole(nameNode, 8020, "name"), declareRole(dataNode, 9867, "disk", "ssd"),
	}}, nil
}

func declareRole(name string, port int32, volumes ...string) cluster.Role[config] {
	role := cluster.Role[config]{Name: name, PublishNotReadyAddresses: true, Container: corev1.Container{
		Command: []string{"hdfs", "--config", cluster.DefaultConfigDir, name},
		Ports:   []corev1.ContainerPort{{Name: "rpc", ContainerPort: port}},
	}}
	for _, volume := range volumes {
		role.DataVolumes = append(role.DataVolumes, cluster.DataVolume{Name: volume, MountPath: "/data/" + volume})
	}
	return role
}

func deriveFiles(c *fileSystem, g *cluster.Group[config], _ *resource.Facts) (cluster.Derived, error) {
	journal := "qjournal://" + strings.Join(listHosts(c, journalNode), ":8485;") + ":8485/" + c.Owner.Name
	settings := map[string]map[string]any{
		nameNode:    {"dfs.namenode.name.dir": "/data/name", "dfs.namenode.edits.dir": journal},
		journalNode: {"dfs.journalnode.edits.dir": "/data/edits"},
		dataNode:    {"dfs.datanode.data.dir": "[DISK]/data/disk,[SSD]/data/ssd"},
	}
	return cluster.Derived{Files: []configfile.File{
		{Path: "core-site.xml", Values: map[string]any{"fs.defaultFS": "hdfs://" + listHosts(c, nameNode)[0] + ":8020"}},
		{Path: "hdfs-site.xml", Values: settings[g.Role]},
	}}, nil
}

func listHosts(c *fileSystem, role string) []string {
	var hosts []string
	for _, g := range c.Groups[role] {
		hosts = append(hosts, g.PodHosts()...)
	}
	return hosts
}
