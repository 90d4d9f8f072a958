package cluster_test

import (
	"fmt"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster"
	zookeeperv1 "github.com/armature-go/armature/operators/zookeeper/v1alpha1"
	"github.com/armature-go/armature/resource"
)

func Example() {
	type (
		owner  = *zookeeperv1.ZookeeperCluster
		config = v1alpha1.Config
	)
	product := cluster.MustNew(cluster.Product[owner, config]{
		Name:        "zookeeper",
		AddToScheme: zookeeperv1.AddToScheme,
		Image:       v1alpha1.Image{Repo: "example.com", ProductVersion: "3.9.3"},
		Spec: func(z owner) cluster.Spec[config] {
			roles := map[string]*v1alpha1.RoleOf[config]{"servers": v1alpha1.AsRole(&z.Spec.Servers)}
			return cluster.Spec[config]{ClusterSpec: z.Spec.ClusterSpec, Roles: roles}
		},
		Declare: func(*cluster.Cluster[owner, config], *resource.Facts) (cluster.Catalog[config], error) {
			return cluster.Catalog[config]{Roles: []cluster.Role[config]{{Name: "servers"}}}, nil
		},
	})

	// A program passes product.Options() to operator.Main. Its webhook does this:
	z := &zookeeperv1.ZookeeperCluster{}
	z.Namespace, z.Name = "default", "simple"
	z.Spec.Servers.RoleGroups = map[string]v1alpha1.RoleGroup{"main": {Config: &config{GracefulShutdownTimeout: new("0s")}}}
	_, errs := product.Validate(nil, z)
	fmt.Println(errs[0].Field)
	fmt.Println(errs[0].Detail)
	// Output:
	// spec.servers.roleGroups[main].config.gracefulShutdownTimeout
	// it is not a positive duration; write one such as 30s or 5m
}
