package armaturetest

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/api"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// site is the owner of these tests. Its parts say which objects it has.
type site struct {
	metav1.TypeMeta
	metav1.ObjectMeta

	parts  map[string]bool
	status api.Status
}

func newSite(parts ...string) *site {
	s := &site{ObjectMeta: named("site"), parts: map[string]bool{}}
	s.APIVersion, s.Kind = "example.com/v1", "Site"
	for _, part := range parts {
		s.parts[part] = true
	}
	return s
}

func (s *site) DeepCopyObject() runtime.Object {
	c := *s
	s.ObjectMeta.DeepCopyInto(&c.ObjectMeta)
	s.status.DeepCopyInto(&c.status)
	c.parts = maps.Clone(s.parts)
	return &c
}
func (s *site) Conditions() *[]metav1.Condition { return &s.status.Conditions }
func (s *site) RuntimeStatus() *api.Status      { return &s.status }

func settings(name string, data map[string]string) *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: named(name), Data: data}
}

// siteComponents uses most features of components.
func siteComponents(s *site, facts *resource.Facts) ([]component.Component, error) {
	address := resource.NewCell[string]("address")
	db := component.Component{Name: "db", Condition: "DbReady", Grace: time.Minute, Suspend: s.parts["asleep"], Resources: []component.Resource{
		resource.Manage(&corev1.Service{ObjectMeta: named("db")}).
			Extract(resource.Into(address, func(s *corev1.Service) (string, bool) { return s.Spec.ClusterIP, s.Spec.ClusterIP != "" })),
		resource.Manage(settings("client", nil)).
			MutateUsing("address", feature.Gate{}, resource.Using(address, func(c *corev1.ConfigMap, ip string) error {
				c.Data = map[string]string{"server": ip}
				return nil
			})),
		resource.Manage(workload("db")).Guard(func(*appsv1.Deployment) error {
			if _, ok := resource.Fact[*corev1.Secret](facts, types.NamespacedName{Namespace: "ns", Name: "licence"}); !ok {
				return &condition.WaitError{Message: "the licence is missing"}
			}
			return nil
		}),
		resource.Manage(settings("extra", nil)).GatedBy(feature.When(s.parts["extra"])),
	}}
	if _, ok := resource.Fact[*corev1.Secret](facts, types.NamespacedName{Namespace: "ns", Name: "licence"}); ok {
		resource.Fact[*corev1.Secret](facts, types.NamespacedName{Namespace: "ns", Name: "known-in-the-second-round"})
	}
	components := []component.Component{db}
	if s.parts["web"] {
		components = append(components, component.Component{Name: "web", Condition: "WebReady", Prerequisites: []component.Prerequisite{component.DependsOn("DbReady")}, Resources: []component.Resource{
			resource.Manage(settings("web", map[string]string{"a": "1"})),
			resource.Observe(&corev1.Secret{ObjectMeta: named("tls")}).BlockOnAbsence(),
			resource.Release(settings("kept", nil)),
		}})
	}
	if s.parts["kept"] {
		components[0].Resources = append(components[0].Resources, resource.Manage(settings("kept", nil)))
	}
	return components, nil
}

func TestSimulate(t *testing.T) {
	owner := newSite("kept")
	sim := Simulate(t, World{}, owner, siteComponents)
	sim.Pass()
	sim.Set("Service/db", `{"spec":{"clusterIP":"10.0.0.7"}}`)
	sim.Pass()
	sim.Put(&corev1.Secret{ObjectMeta: named("licence")})
	sim.Pass()
	Edit(sim, "Deployment/db", func(d *appsv1.Deployment) {
		d.Status = appsv1.DeploymentStatus{ObservedGeneration: d.Generation, Replicas: 3, UpdatedReplicas: 3, ReadyReplicas: 2}
	})
	sim.Pass()
	sim.Advance(time.Minute)
	sim.Pass()
	sim.Requeue()
	sim.Ready("Deployment/ns/db")
	sim.Pass()
	sim.Change("the site gets a web, and lets go of what it kept", func(s *site) { s.parts = map[string]bool{"web": true, "extra": true} })
	sim.Pass()
	sim.Put(&corev1.Secret{ObjectMeta: named("tls")})
	sim.Pass()
	sim.Set("ConfigMap/web", `{"data":{"a":"drifted","theirs":"stays"}}`)
	sim.Pass()
	sim.Remove("ConfigMap/client")
	sim.Fail("apply", "ConfigMap/client", errors.New("the wire is cut"))
	sim.Pass()
	sim.Mend()
	sim.Set("ConfigMap/extra", `{"metadata":{"finalizers":["example.com/keep"]}}`)
	sim.Change("the web is gone, the rest sleeps", func(s *site) { s.parts = map[string]bool{"asleep": true} })
	sim.Pass()
	sim.Ready("Deployment/db")
	sim.Pass()
	sim.Change("it wakes, and wants what is still going", func(s *site) { s.parts = map[string]bool{"extra": true} })
	sim.Pass()
	sim.Remove("ConfigMap/extra")
	sim.Pass()
	Golden(t, "testdata/simulate.txt", sim.Transcript())

	if got := sim.Owner(); len(*got.Conditions()) != 2 || len(got.status.Components) != 1 || got.status.ObservedGeneration != got.Generation {
		t.Errorf("the status is %+v", got.status)
	}
	if len(*owner.Conditions()) != 0 || owner.Generation != 0 {
		t.Error("the owner of the test was changed")
	}
	if sim.Object("ConfigMap/web") != nil || sim.Object("ConfigMap/kept") == nil {
		t.Error("what was pruned is there, or what was let go of is not")
	}
}

func TestSimulationEndsWithWhatIsWrong(t *testing.T) {
	type life = *Sim[*site]
	for name, tc := range map[string]struct {
		script func(life)
		want   string
	}{
		"an object that is not there":   {func(s life) { s.Ready("Deployment/web") }, "0 objects are called Deployment/web; there are [v1/Service/ns/db]"},
		"a kind without health":         {func(s life) { s.Put(settings("x", nil)); s.Ready("ConfigMap/x") }, "ConfigMap/x cannot be ready: its kind has no health"},
		"a look that nobody wanted":     {func(s life) { s.last.RequeueAfter = 0; s.Requeue() }, "the last pass asked for no other one"},
		"a call that there is not":      {func(s life) { s.Fail("create", "Service/db", errors.New("x")) }, `there is no call "create" that could fail`},
		"a fault of which nothing came": {func(s life) { s.Fail("apply", "Service/web", errors.New("x")); s.Pass(); s.Mend() }, `the fault "x" was never triggered: no pass tried to apply Service/web`},
		"what exists already":           {func(s life) { s.Put(&corev1.Service{ObjectMeta: named("db")}) }, "v1/Service/ns/db exists already"},
		"a patch that is none":          {func(s life) { s.Set("Service/db", "{") }, "setting Service/db"},
		"an object of another type":     {func(s life) { Edit(s, "Service/db", func(*corev1.Secret) {}) }, "Service/db is a *v1.Service"},
	} {
		t.Run(name, func(t *testing.T) {
			r := &all{recorder: recorder{TB: t}}
			r.run(func(tb testing.TB) {
				tb.Helper()
				sim := Simulate(tb, World{}, newSite(), siteComponents)
				sim.Pass()
				tc.script(sim)
			})
			if said := strings.Join(r.said, "\n"); !strings.Contains(said, tc.want) {
				t.Errorf("it said %q, want %q", said, tc.want)
			}
		})
	}
}

// An object of others is not adopted.
func TestSimulatedConflict(t *testing.T) {
	db := &corev1.Service{ObjectMeta: named("db")}
	db.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Site", Name: "other", UID: "2", Controller: new(true)}}
	sim := Simulate(t, World{Objects: []object.Object{db}}, newSite(), siteComponents)
	sim.Pass()
	if c := sim.Condition("DbReady"); c.Reason != string(condition.Conflict) || !strings.Contains(c.Message, "Service db belongs to Site other") {
		t.Errorf("the condition is %v", c)
	}
}

// Facts that always ask for more facts are a mistake of the author.
func TestSimulatedFactsEnd(t *testing.T) {
	asked := 0
	sim := Simulate(t, World{}, newSite(), func(_ *site, facts *resource.Facts) ([]component.Component, error) {
		asked++
		resource.Fact[*corev1.Secret](facts, types.NamespacedName{Namespace: "ns", Name: fmt.Sprint(asked)})
		return nil, nil
	})
	if res := sim.Pass(); res.Ready.Reason != string(condition.Invalid) || asked != 10 {
		t.Errorf("after %d rounds it is %v", asked, res.Ready)
	}
}

// Every kind with a health rule can be ready: by its row, or by the general condition.
func TestEveryKindCanBeReady(t *testing.T) {
	scheme := Scheme(t)
	unlike := []string{"Cluster"} // Ready cannot make these ready, only Set can
	for _, k := range kind.Builtin().Kinds() {
		if k.Health == nil || slices.Contains(unlike, k.GVK.Kind) {
			continue
		}
		obj, err := object.NewForKind(scheme, k.GVK)
		if err != nil {
			t.Fatal(err)
		}
		obj.SetName("x")
		if k.Scope != kind.Cluster {
			obj.SetNamespace("ns")
		}
		r := &all{recorder: recorder{TB: t}}
		r.run(func(tb testing.TB) {
			tb.Helper()
			Simulate(tb, World{Objects: []object.Object{obj}}, newSite(), siteComponents).Ready(k.GVK.Kind + "/x")
		})
		if len(r.said) > 0 {
			t.Errorf("%s: %s", k.GVK, r.said[0])
		}
	}
}
