package hdfs_test

import (
	"fmt"

	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/operators/examples/hdfs"
	"github.com/armature-go/armature/operators/examples/hdfs/v1alpha1"
)

// A cluster without a name node is refused.
func ExampleProduct() {
	lake := &v1alpha1.HdfsCluster{}
	lake.Namespace, lake.Name = "default", "lake"
	_, errs := cluster.MustNew(hdfs.Product()).Validate(nil, lake)
	fmt.Println(errs[0].Field)
	// Output: spec.nameNodes.roleGroups
}
