// Command zookeeper-operator runs ZooKeeper clusters.
package main

import (
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/zookeeper"
)

func main() { operator.Main(cluster.MustNew(zookeeper.Product()).Options()) }
