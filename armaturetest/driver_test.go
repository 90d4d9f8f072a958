package armaturetest_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operators/webapp/v1alpha1"
	"github.com/armature-go/armature/resource"
)

// funcDriver converges with a function, and removes without one.
type funcDriver func(context.Context) (component.Outcome, error)

func (f funcDriver) Converge(ctx context.Context, _ component.DriverEnv) (component.Outcome, error) {
	return f(ctx)
}

func (funcDriver) Remove(context.Context, component.DriverEnv) (component.Outcome, error) {
	return component.Outcome{Op: object.OpDeleted}, nil
}

func simulateResources(t *testing.T, resources ...component.Resource) *armaturetest.Sim[*v1alpha1.WebApp] {
	t.Helper()
	owner := &v1alpha1.WebApp{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "shop"}}
	return armaturetest.Simulate(t, armaturetest.World{Scheme: armaturetest.Scheme(t, v1alpha1.AddToScheme)}, owner,
		func(*v1alpha1.WebApp, *resource.Facts) ([]component.Component, error) {
			return []component.Component{{Name: "db", Condition: "DBReady", Resources: resources}}, nil
		})
}

func TestDriversCountLikeObjects(t *testing.T) {
	returns := func(o component.Outcome, err error) funcDriver {
		return func(context.Context) (component.Outcome, error) { return o, err }
	}
	hangs := funcDriver(func(ctx context.Context) (component.Outcome, error) {
		<-ctx.Done()
		return component.Outcome{}, context.Cause(ctx)
	})
	panics := funcDriver(func(context.Context) (component.Outcome, error) { panic("oops") })
	created := component.Outcome{Op: object.OpCreated}
	for name, c := range map[string]struct {
		driven        component.Driven
		want, changes string
	}{
		"change":             {component.Driven{Driver: returns(created, nil)}, "Healthy", "created Schema, created ConfigMap"},
		"state":              {component.Driven{Driver: returns(component.Outcome{State: kind.State{Reason: condition.OperationPending, Message: "migrating"}}, nil)}, "OperationPending: Schema shop: migrating", "created ConfigMap"},
		"wait":               {component.Driven{Driver: returns(component.Outcome{}, condition.NewWait("locked", time.Minute))}, "Blocked: Schema shop: locked (holds back ConfigMap next)", ""},
		"error after change": {component.Driven{Driver: returns(created, errors.New("refused"))}, "Error: Schema shop: refused", "created Schema"},
		"timeout":            {component.Driven{Driver: hangs, Timeout: time.Millisecond}, "Error: Schema shop: no answer within 1ms", ""},
		"independent panic":  {component.Driven{Driver: panics, Independent: true}, "Error: Schema shop: the code of component \"db\" panicked", "created ConfigMap"},
		"gate off":           {component.Driven{Driver: panics, Gate: feature.When(false)}, "Healthy", "created ConfigMap, deleted Schema"},
	} {
		t.Run(name, func(t *testing.T) {
			c.driven.Kind, c.driven.Name = "Schema", "shop"
			report := simulateResources(t, &c.driven, resource.Manage(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "next"}})).Pass().Reports[0]
			var changes []string
			for _, change := range report.Changes {
				changes = append(changes, string(change.Op)+" "+change.Key.GVK.Kind)
			}
			if got := report.Condition.Reason + ": " + report.Condition.Message; !strings.HasPrefix(got, c.want) || strings.Join(changes, ", ") != c.changes {
				t.Errorf("got %q and %q, want %q and %q", got, changes, c.want, c.changes)
			}
		})
	}
}
