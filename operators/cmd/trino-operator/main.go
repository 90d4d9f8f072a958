// Command trino-operator runs Trino clusters.
package main

import (
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/trino"
)

func main() { operator.Main(cluster.MustNew(trino.Product()).Options()) }
