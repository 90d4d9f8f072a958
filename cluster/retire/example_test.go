package retire_test

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/armature-go/armature/cluster/retire"
)

func ExampleOptions_StopPods() {
	set := &appsv1.StatefulSet{Spec: appsv1.StatefulSetSpec{Replicas: new(int32(3))}, Status: appsv1.StatefulSetStatus{Replicas: 3}}
	options := retire.Options{DrainTimeout: 2 * time.Minute}

	for minute := range 3 { // the pods never end
		wait := options.StopPods(set, time.Date(2030, time.January, 1, 12, minute, 0, 0, time.UTC))
		fmt.Printf("replicas: %d, timed out: %t, wait: %v\n", *set.Spec.Replicas, retire.HasTimedOut(set), wait)
	}
	// Output:
	// replicas: 0, timed out: false, wait: <nil>
	// replicas: 0, timed out: false, wait: waiting for its pods to end
	// replicas: 0, timed out: true, wait: <nil>
}
