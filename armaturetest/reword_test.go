package armaturetest_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/operators/webapp/v1alpha1"
	"github.com/armature-go/armature/resource"
)

func TestRewordKeepsTheStatus(t *testing.T) {
	world := armaturetest.World{Scheme: armaturetest.Scheme(t, v1alpha1.AddToScheme)}
	owner := &v1alpha1.WebApp{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "shop"}}
	for reason, want := range map[condition.Reason]string{condition.Failing: "Failing", condition.Healthy: "Blocked", "Unregistered": "Blocked", "": "Blocked"} {
		res := armaturetest.Simulate(t, world, owner, func(*v1alpha1.WebApp, *resource.Facts) ([]component.Component, error) {
			reword := func(component.Report) (condition.Reason, []component.Note) { return reason, nil }
			return []component.Component{{Name: "db", Condition: "DBReady", Err: &condition.WaitError{}, Reword: reword}}, nil
		}).Pass()
		if res.Ready.Reason != want {
			t.Errorf("%q: got %s, want %s", reason, res.Ready.Reason, want)
		}
	}
}
