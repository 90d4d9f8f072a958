package main

import (
	"testing"

	"github.com/fluxcd/cli-utils/pkg/kstatus/status"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/operators/trino/v1alpha1"
)

// The test is in this module so that the library does not require kstatus.
func TestKstatusJudgesACluster(t *testing.T) {
	op, owner := newTrino(func() {}), &v1alpha1.TrinoCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "sales"}}
	if err := yaml.UnmarshalStrict(sample, owner); err != nil {
		t.Fatal(err)
	}
	sim := armaturetest.Simulate(t, armaturetest.World{Scheme: armaturetest.Scheme(t, v1alpha1.AddToScheme)}, owner, op.Components).WithStatus(op.Status)
	expect := func(want status.Status) {
		t.Helper()
		tree, err := runtime.DefaultUnstructuredConverter.ToUnstructured(sim.Owner())
		if err != nil {
			t.Fatal(err)
		}
		if got, err := status.Compute(&unstructured.Unstructured{Object: tree}); err != nil || got.Status != want {
			t.Errorf("got %+v, %v; want %s", got, err, want)
		}
	}
	sim.Pass()
	expect(status.InProgressStatus)
	for _, group := range []string{"coordinators-default", "workers-default", "workers-large", "workers-spot"} {
		sim.Ready("StatefulSet/sales-" + group)
	}
	sim.Pass()
	expect(status.CurrentStatus)
	sim.Change("a misspelt override", func(c *v1alpha1.TrinoCluster) {
		c.Spec.Workers.PodOverrides = &runtime.RawExtension{Raw: []byte(`{"spek": {}}`)}
	})
	expect(status.InProgressStatus)
	sim.Pass()
	expect(status.FailedStatus)
}
