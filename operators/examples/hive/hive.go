// Package hive sketches a product whose role is a Deployment.
//
// It is an example that has never run Hive: nothing logs in to the database or creates its schema.
package hive

import (
	"embed"

	corev1 "k8s.io/api/core/v1"

	clusterv1 "github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/operators/examples/hive/v1alpha1"
	"github.com/armature-go/armature/resource"
)

//go:embed crd
var crds embed.FS

type (
	config      = clusterv1.Config
	hiveCluster = cluster.Cluster[*v1alpha1.HiveCluster, config]
)

const metastore = "metastore"

// Product describes the Hive metastore.
func Product() cluster.Product[*v1alpha1.HiveCluster, config] {
	return cluster.Product[*v1alpha1.HiveCluster, config]{
		Name: "hive", AddToScheme: v1alpha1.AddToScheme, CRDs: crds,
		Spec: func(h *v1alpha1.HiveCluster) cluster.Spec[config] {
			return cluster.Spec[config]{ClusterSpec: h.Spec.ClusterSpec, Roles: map[string]*clusterv1.RoleOf[config]{metastore: clusterv1.AsRole(&h.Spec.Metastore)}}
		},
		Declare: declareRoles,
		Derive:  deriveFiles,
	}
}

func declareRoles(*hiveCluster, *resource.Facts) (cluster.Catalog[config], error) {
	return cluster.Catalog[config]{Roles: []cluster.Role[config]{{
		Name: metastore, Workload: workload.Deployment, ServicePorts: []string{"thrift"},
		Container: corev1.Container{
			Command: []string{"hive", "--config", cluster.DefaultConfigDir, "--service", metastore},
			Ports:   []corev1.ContainerPort{{Name: "thrift", ContainerPort: 9083}},
		},
	}}}, nil
}

func deriveFiles(c *hiveCluster, _ *cluster.Group[config], _ *resource.Facts) (cluster.Derived, error) {
	return cluster.Derived{Files: []configfile.File{{Path: "hive-site.xml", Values: map[string]any{
		"javax.jdo.option.ConnectionURL":        c.Owner.Spec.ClusterConfig.DatabaseURL,
		"javax.jdo.option.ConnectionDriverName": "org.postgresql.Driver",
	}}}}, nil
}
