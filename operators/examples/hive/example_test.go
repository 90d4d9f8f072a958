package hive_test

import (
	"fmt"

	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/operators/examples/hive"
)

func ExampleProduct() {
	options := cluster.MustNew(hive.Product()).Options() // for operator.Main
	fmt.Println(options.Name)
	// Output: hive-operator
}
