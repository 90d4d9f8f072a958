package operator_test

import (
	"fmt"
	"net/http"
	"path"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

func TestRequestsAndEventsOfTwentyObjects(t *testing.T) {
	f := setUp(t)
	f.run(configMaps, func(x *thing, _ *resource.Facts) ([]component.Component, error) {
		files := component.Component{Name: "files", Condition: "FilesReady"}
		for i := range 19 {
			files.Resources = append(files.Resources, resource.Manage(f.configMap(fmt.Sprint("file-", i))))
		}
		return []component.Component{holding(x, x.Name), files}, nil
	})
	var x *thing
	n := f.cluster.Count(t, f.name, func() {
		x = f.create("a", "one")
		f.wait("a", "Ready True Healthy")
		f.tells("", "map[Normal Created:1 Normal Healthy:1]")
	})
	if n.Reads >= 20 || n.Writes != 20 || n.StatusWrites != 1 || n.Events != 2 { // the second pass reads what a slow watch has not shown yet
		t.Errorf("the creation made %s", n)
	}
	f.tells("created 20 objects: ConfigMap a, ConfigMap file-0, ", "map[Normal Created:1]")
	n = f.cluster.Count(t, f.name, func() {
		f.edit(x, "two")
		f.wait("a", "Ready True Healthy")
		f.tells("updated ConfigMap a", "map[Normal Updated:1]")
	})
	if n.Reads != 0 || n.Writes != 1 || n.StatusWrites != 1 || n.Events != 1 {
		t.Errorf("one changed field made %s", n)
	}
}

// The requests for left and right wait for each other. The server refuses left.
func TestIndependentCreationsOverlap(t *testing.T) {
	for _, what := range []string{"objects", "components"} {
		t.Run(what, func(t *testing.T) {
			f := setUp(t)
			var arrived atomic.Int32
			both := make(chan struct{})
			meet := func(next http.RoundTripper) http.RoundTripper {
				return roundTripper(func(req *http.Request) (*http.Response, error) {
					if name := path.Base(req.URL.Path); name == "left" || name == "right" {
						if arrived.Add(1) == 2 {
							close(both)
						}
						select {
						case <-both:
						case <-req.Context().Done():
						}
					}
					return next.RoundTrip(req)
				})
			}
			f.runWith(configMaps, func(*thing, *resource.Facts) ([]component.Component, error) {
				invalid := f.configMap("left")
				invalid.Data = map[string]string{"no key": ""}
				left, right, next := resource.Manage(invalid), resource.Manage(f.configMap("right")), resource.Manage(f.configMap("next"))
				if what == "objects" {
					return []component.Component{{Name: "left", Condition: "LeftReady", Resources: []component.Resource{left.Independent(), right.Independent(), next}}}, nil
				}
				return []component.Component{
					{Name: "left", Condition: "LeftReady", Independent: true, Resources: []component.Resource{left, resource.Manage(f.configMap("held"))}},
					{Name: "right", Condition: "RightReady", Independent: true, Resources: []component.Resource{right, next}},
					{Name: "last", Condition: "LastReady", Independent: true, Prerequisites: []component.Prerequisite{component.DependsOn("LeftReady")}, Resources: []component.Resource{resource.Manage(f.configMap("last"))}},
				}, nil
			}, func(cfg *rest.Config) { cfg.Wrap(meet) })
			f.create("a", "")
			f.wait("a", "LeftReady False Invalid ConfigMap left")
			f.tells("created 2 objects: ConfigMap right, ConfigMap next", "map[Normal Created:1]")
			for _, name := range []string{"held", "last"} {
				if err := f.Get(t.Context(), key(f.ns, name), &corev1.ConfigMap{}); !apierrors.IsNotFound(err) {
					t.Errorf("%s is not held back: %v", name, err)
				}
			}
		})
	}
}

// The owners exist before the operator starts, so nearly all of them wait in its queue. Each is ready in
// its second pass.
func TestABusyControllerWritesOneStatus(t *testing.T) {
	const owners = 44
	f := setUp(t)
	f.limits = operator.Limits{Concurrency: 1}
	for i := range owners {
		f.create(fmt.Sprint("thing-", i), "")
	}
	n := f.cluster.Count(t, f.name, func() {
		f.run(configMaps, func(x *thing, _ *resource.Facts) ([]component.Component, error) {
			slow := resource.Manage(f.configMap(x.Name)).Health(func(_ *corev1.ConfigMap, op object.Op) kind.State {
				if op == object.OpCreated {
					return kind.State{Reason: condition.Creating}
				}
				return kind.State{Reason: condition.Healthy}
			})
			return []component.Component{{Name: "files", Condition: "FilesReady", Resources: []component.Resource{slow}}}, nil
		})
		for i := range owners {
			f.wait(fmt.Sprint("thing-", i), "Ready True Healthy")
		}
	})
	if n.Events > 2*(n.StatusWrites-owners) {
		t.Errorf("%d owners made %s; want no event for those that got one status write", owners, n)
	}
	if n.Writes != owners || n.StatusWrites < owners || n.StatusWrites >= 2*owners { // a resync can keep it busy to the end
		t.Errorf("%d owners made %s; want one status write for the first ones, and at most two for the last", owners, n)
	}
}
