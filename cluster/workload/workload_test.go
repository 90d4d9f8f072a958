package workload_test

import (
	"errors"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster/workload"
)

func TestIsProgressing(t *testing.T) {
	for _, c := range []struct {
		kind           *workload.Kind
		strategy, live string
		want           bool
	}{
		{workload.StatefulSet, "", "status: {replicas: 3, updatedReplicas: 3}", false},
		{workload.StatefulSet, "", "{metadata: {generation: 1}, status: {replicas: 3, updatedReplicas: 3}}", true},
		{workload.StatefulSet, "", "status: {replicas: 3, updatedReplicas: 3, updateRevision: new}", true},
		{workload.StatefulSet, "type: OnDelete", "status: {replicas: 3, updateRevision: new}", false},
		{workload.StatefulSet, "rollingUpdate: {partition: 2}", "status: {replicas: 3, updatedReplicas: 1, updateRevision: new}", false},
		{workload.StatefulSet, "rollingUpdate: {partition: 1}", "status: {replicas: 3, updatedReplicas: 1, updateRevision: new}", true},
		{workload.Deployment, "", "status: {replicas: 3, updatedReplicas: 3}", false},
		{workload.Deployment, "", "status: {replicas: 4, updatedReplicas: 3}", true},
		{workload.DaemonSet, "", "status: {desiredNumberScheduled: 2, updatedNumberScheduled: 1}", true},
		{workload.DaemonSet, "type: OnDelete", "status: {desiredNumberScheduled: 2}", false},
		{workload.Job, "", "status: {}", true},
		{workload.Job, "", "status: {startTime: '2030-01-01T00:00:00Z', succeeded: 3}", false},
	} {
		var config v1alpha1.Config
		err := yaml.UnmarshalStrict([]byte(c.strategy), &config.UpdateStrategy)
		obj := c.kind.Build(workload.Spec{Replicas: new(int32(3)), Config: config})
		if err = errors.Join(err, yaml.UnmarshalStrict([]byte(c.live), obj)); err != nil || workload.ViewOf(obj).IsProgressing() != c.want {
			t.Errorf("%s %s %s: want %t; error: %v", c.kind.Name, c.strategy, c.live, c.want, err)
		}
	}
}
