package workload_test

import (
	"fmt"

	"github.com/armature-go/armature/cluster/workload"
)

func ExampleViewOf() {
	view := workload.ViewOf(workload.Deployment.Build(workload.Spec{Replicas: new(int32(3))}))
	fmt.Printf("%d/%d ready, progressing: %t\n", view.Ready, view.Desired, view.IsProgressing())
	// Output: 0/3 ready, progressing: true
}
