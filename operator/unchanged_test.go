package operator

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// fleet is a custom resource that owns many objects.
type fleet struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Status struct {
		Conditions []metav1.Condition `json:"conditions,omitempty"`
	} `json:"status,omitempty"`
}

func (x *fleet) Conditions() *[]metav1.Condition { return &x.Status.Conditions }

func (x *fleet) DeepCopyObject() runtime.Object {
	c := *x
	x.ObjectMeta.DeepCopyInto(&c.ObjectMeta)
	c.Status.Conditions = append([]metav1.Condition(nil), x.Status.Conditions...)
	return &c
}

type fleetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []fleet `json:"items"`
}

func (l *fleetList) DeepCopyObject() runtime.Object {
	c := *l
	c.Items = append([]fleet(nil), l.Items...)
	return &c
}

// ships returns the twenty objects of a fleet.
func ships(x *fleet) []component.Component {
	c := component.Component{Name: "ships", Condition: "ShipsReady"}
	for i := range 5 {
		common := metav1.ObjectMeta{Namespace: x.Namespace, Name: fmt.Sprintf("ship-%d", i)}
		labels := map[string]string{"ship": common.Name}
		replicas := int32(0)
		pod := corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "ship", Image: "ship:1"}}}}
		c.Resources = append(c.Resources,
			resource.Manage(&corev1.ConfigMap{ObjectMeta: common, Data: map[string]string{"name": common.Name}}),
			resource.Manage(&corev1.Service{ObjectMeta: common, Spec: corev1.ServiceSpec{Selector: labels, Ports: []corev1.ServicePort{{Name: "http", Port: 80, Protocol: corev1.ProtocolTCP}}}}),
			resource.Manage(&appsv1.Deployment{ObjectMeta: common, Spec: appsv1.DeploymentSpec{Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: pod}}),
			resource.Manage(&appsv1.StatefulSet{ObjectMeta: common, Spec: appsv1.StatefulSetSpec{Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: pod}}),
		)
	}
	return []component.Component{c}
}

// harness is a reconciler for one fleet, with the cache of a running manager and without a
// controller: the tests call Reconcile.
type harness struct {
	*reconciler

	req      ctrl.Request
	built    int // how often the components were built
	rendered int // how often their first object was
	direct   client.Client
	prepare  func(*resource.Facts) // nil for nothing
}

func newHarness(tb testing.TB) *harness {
	tb.Helper()
	must := func(err error) {
		tb.Helper()
		if err != nil {
			tb.Fatal(err)
		}
	}
	cluster := armaturetest.Server(tb)
	cluster.InstallCRDs(tb, os.DirFS("../testdata/crd"))
	gvk := schema.GroupVersionKind{Group: "test.armature.dev", Version: "v1", Kind: "Thing"}
	scheme := runtime.NewScheme()
	must(clientscheme.AddToScheme(scheme))
	scheme.AddKnownTypeWithName(gvk, &fleet{})
	scheme.AddKnownTypeWithName(gvk.GroupVersion().WithKind("ThingList"), &fleetList{})
	metav1.AddToGroupVersion(scheme, gvk.GroupVersion())

	ns := cluster.Namespace(tb)
	h := &harness{}
	build := func(x *fleet, facts *resource.Facts) ([]component.Component, error) {
		h.built++
		if h.prepare != nil {
			h.prepare(facts)
		}
		all := ships(x)
		all[0].Resources[0].(*resource.Managed[*corev1.ConfigMap]).Mutate("count", feature.Always(), func(*corev1.ConfigMap) error {
			h.rendered++
			return nil
		})
		return all, nil
	}
	kinds := Kinds{Owns: []object.Object{&corev1.ConfigMap{}, &corev1.Service{}, &appsv1.Deployment{}, &appsv1.StatefulSet{}}}
	c, err := For(build, kinds).spec(scheme)
	must(err)
	op, settings := &spec.Operator{Name: "fleet-" + ns, Scheme: scheme, Controllers: []*spec.Controller{c}}, Settings{Namespaces: []string{ns}}
	options := managerOptions(op, settings)
	shared := configureInformers(&options.Cache, op, settings.Namespaces)
	mgr, err := ctrl.NewManager(cluster.Config(), options)
	must(err)
	h.reconciler, err = newReconciler(tb.Context(), mgr, op, c, &shared.byOwner, settings)
	must(err)
	for _, kind := range h.env.Owns {
		like, err := object.NewForKind(scheme, kind)
		must(err)
		must(indexByOwner(tb.Context(), mgr, like, kind))
	}
	_, err = mgr.GetCache().GetInformer(tb.Context(), &fleet{})
	must(err)
	ctx, stop := context.WithCancel(tb.Context())
	ended := make(chan error)
	go func() { ended <- mgr.Start(ctx) }()
	tb.Cleanup(func() {
		stop()
		must(<-ended)
	})
	cl, err := client.New(cluster.Config(), client.Options{Scheme: scheme})
	must(err)
	owner := &fleet{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "fleet"}}
	must(cl.Create(tb.Context(), owner))
	h.req, h.direct = ctrl.Request{NamespacedName: client.ObjectKeyFromObject(owner)}, cl
	return h
}

// settle makes passes until the owner needs none for a long time, and the cache is up to date.
func (h *harness) settle(tb testing.TB) {
	tb.Helper()
	armaturetest.Eventually(tb, time.Minute, func() string {
		before := h.built
		res, err := h.Reconcile(tb.Context(), h.req)
		if err != nil {
			return err.Error()
		}
		if h.built != before || h.built == 0 {
			return "it does not settle"
		}
		if res.RequeueAfter < revalidateAfter/2 {
			h.owners[h.req.NamespacedName].lastInputs = passInputs{} // the harness gets no event when the cache catches up
			return "it is to be looked at again after " + res.RequeueAfter.String()
		}
		return ""
	})
}

// BenchmarkSettledPass measures a skipped pass over an owner of twenty objects of four kinds.
func BenchmarkSettledPass(b *testing.B) {
	h := newHarness(b)
	h.settle(b)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := h.Reconcile(b.Context(), h.req); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkFullPass measures a pass over the same owner that compares everything and changes
// nothing.
func BenchmarkFullPass(b *testing.B) {
	h := newHarness(b)
	h.settle(b)
	b.ReportAllocs()
	for b.Loop() {
		h.owners[h.req.NamespacedName].lastInputs = passInputs{}
		if _, err := h.Reconcile(b.Context(), h.req); err != nil {
			b.Fatal(err)
		}
	}
}

// The operator compares everything now and then, although no event has shown a change.
func TestASettledOwnerIsLookedAtAgain(t *testing.T) {
	h := newHarness(t)
	var late time.Duration
	h.env.Now = func() time.Time { return systemTime().Add(late) }
	h.settle(t)
	again := func(want bool) {
		t.Helper()
		before := h.built
		res, err := h.Reconcile(t.Context(), h.req)
		if err != nil {
			t.Fatal(err)
		}
		if (h.built > before) != want {
			t.Errorf("%s later, components were built %d times", late, h.built-before)
		}
		if res.RequeueAfter <= 0 || res.RequeueAfter > revalidateAfter*5/4 {
			t.Errorf("it is to be looked at again after %s", res.RequeueAfter)
		}
	}
	late = revalidateAfter * 3 / 4 * 9 / 10
	again(false)
	late = revalidateAfter * 5 / 4
	again(true)
	again(false)
}

func TestAPassRendersOnlyWhatMayHaveChanged(t *testing.T) {
	h := newHarness(t)
	pass := func() (rendered bool) {
		t.Helper()
		h.changes.countChange(h.req.NamespacedName)
		before := h.rendered
		if _, err := h.Reconcile(t.Context(), h.req); err != nil {
			t.Fatal(err)
		}
		return h.rendered > before
	}
	patch := func(obj client.Object, name, body string) {
		t.Helper()
		obj.SetNamespace(h.req.Namespace)
		obj.SetName(name)
		if err := h.direct.Patch(t.Context(), obj, client.RawPatch(types.MergePatchType, []byte(body))); err != nil {
			t.Fatal(err)
		}
		written := obj.GetResourceVersion()
		armaturetest.Eventually(t, time.Minute, func() string {
			if err := h.client.Get(t.Context(), client.ObjectKeyFromObject(obj), obj); err != nil || obj.GetResourceVersion() != written {
				return "the cache lags"
			}
			return ""
		})
	}
	const note = `{"metadata":{"annotations":{"example.com/seen":"yes"}}}`
	for _, tt := range []struct {
		after  string
		change func()
		want   bool
	}{
		{"a field of somebody else", func() { patch(&corev1.ConfigMap{}, "ship-0", note) }, false},
		{"drift", func() { patch(&corev1.ConfigMap{}, "ship-0", `{"data":{"name":"other"}}`) }, true},
		{"a change of the owner", func() { patch(&fleet{}, h.req.Name, note) }, true},
		{"a request to render everything", h.revalidateAll, true},
		{"a look at the owned objects", func() { h.prepare = func(facts *resource.Facts) { facts.Owned() } }, true},
	} {
		armaturetest.Eventually(t, time.Minute, func() string {
			if h.settle(t); pass() || !meta.IsStatusConditionTrue(h.conditions(t), component.Ready) {
				return "before " + tt.after + ", passes still render"
			}
			return ""
		})
		if tt.change(); pass() != tt.want {
			t.Errorf("after %s, rendering is %t", tt.after, !tt.want)
		}
	}
}

func (h *harness) conditions(t *testing.T) []metav1.Condition {
	t.Helper()
	owner := &fleet{}
	if err := h.client.Get(t.Context(), h.req.NamespacedName, owner); err != nil {
		t.Fatal(err)
	}
	return owner.Status.Conditions
}

// Events enqueue owners of the right kind and scope. An event that shows the same object again
// counts no change.
func TestChangesAreNotedForTheOwnerOfAnObject(t *testing.T) {
	gvk := schema.GroupVersionKind{Group: "test.armature.dev", Version: "v1", Kind: "Thing"}
	child := func(kind, name string) *corev1.ConfigMap {
		cm := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "cm"}}
		if kind != "" {
			yes := true
			cm.OwnerReferences = []metav1.OwnerReference{{APIVersion: "test.armature.dev/v1beta1", Kind: kind, Name: name, Controller: &yes}}
		}
		return cm
	}
	ours, other := child("Thing", "a"), child("Thing", "b")
	tracked := func(by string) *corev1.ConfigMap {
		return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{
			Namespace: "far", Name: "cm", Labels: map[string]string{apply.OwnerMark: "uid"}, Annotations: map[string]string{apply.OwnerMark: by},
		}}
	}
	shared := child("", "")
	for _, name := range []string{"a", "b"} {
		shared.OwnerReferences = append(shared.OwnerReferences, metav1.OwnerReference{APIVersion: "test.armature.dev/v1", Kind: "Thing", Name: name})
	}
	update := func(from, to client.Object) func(handler.EventHandler, queue) {
		return func(h handler.EventHandler, q queue) {
			h.Update(t.Context(), event.UpdateEvent{ObjectOld: from, ObjectNew: to}, q)
		}
	}
	tests := []struct {
		name  string
		scope meta.RESTScope
		event func(handler.EventHandler, queue)
		want  string // changes of a and of b, and the queue
	}{
		{"made", meta.RESTScopeNamespace, func(h handler.EventHandler, q queue) {
			h.Create(t.Context(), event.CreateEvent{Object: ours}, q)
		}, "1 0 [ns/a]"},
		{"gone", meta.RESTScopeNamespace, func(h handler.EventHandler, q queue) {
			h.Delete(t.Context(), event.DeleteEvent{Object: ours}, q)
		}, "1 0 [ns/a]"},
		{"written", meta.RESTScopeNamespace, update(child("Thing", "a"), ours), "2 0 [ns/a]"},
		{"shown again", meta.RESTScopeNamespace, update(ours, ours), "0 0 [ns/a]"},
		{"handed over", meta.RESTScopeNamespace, update(ours, other), "1 1 [ns/a ns/b]"},
		{"let go", meta.RESTScopeNamespace, update(ours, child("", "")), "1 0 [ns/a]"},
		{"of another kind", meta.RESTScopeNamespace, update(child("Other", "a"), child("Other", "a")), "0 0 []"},
		{"of a cluster-scoped owner", meta.RESTScopeRoot, update(child("Thing", "a"), ours), "0 0 [/a]"},
		{"shared", meta.RESTScopeNamespace, update(shared, shared.DeepCopy()), "2 2 [ns/a ns/b]"},
		{"tracked", meta.RESTScopeNamespace, update(tracked("Thing.test.armature.dev/ns/a"), tracked("Thing.test.armature.dev/ns/b")), "1 1 [ns/a ns/b]"},
		{"tracked by a cluster-scoped owner", meta.RESTScopeRoot, update(child("", ""), tracked("Thing.test.armature.dev//a")), "0 0 [/a]"},
		{"tracked by another kind", meta.RESTScopeNamespace, update(child("", ""), tracked("Thing.example.com/ns/a")), "0 0 []"},
		{"tracked where nobody watches", meta.RESTScopeNamespace, update(child("", ""), tracked("Thing.test.armature.dev/other/a")), "0 0 []"},
		{"tracked by something of the wrong scope", meta.RESTScopeNamespace, update(child("", ""), tracked("Thing.test.armature.dev//a")), "0 0 []"},
		{"tracked by nonsense", meta.RESTScopeNamespace, update(child("", ""), tracked("a")), "0 0 []"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := &changeCounter{namespaces: []string{"ns"}}
			a, b := types.NamespacedName{Namespace: "ns", Name: "a"}, types.NamespacedName{Namespace: "ns", Name: "b"}
			c.count(a)
			c.count(b)
			q := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
			defer q.ShutDown()
			tt.event(c.enqueueOwners(&meta.RESTMapping{GroupVersionKind: gvk, Scope: tt.scope}), q)
			queued := []string{}
			for q.Len() > 0 {
				req, _ := q.Get()
				queued = append(queued, req.String())
			}
			if got := fmt.Sprint(c.count(a).others, c.count(b).others, queued); got != tt.want {
				t.Errorf("got %s, want %s", got, tt.want)
			}
		})
	}
}

// frozenOwner is a cache that shows one version of an owner.
type frozenOwner struct {
	client.Client

	owner fleet
}

func (c *frozenOwner) Get(_ context.Context, _ client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
	*obj.(*fleet) = c.owner
	return nil
}

// The events of a pass's own writes cause no pass before the one of its status, unless that fails to come.
func TestAPassWaitsOnceForTheEventOfItsStatus(t *testing.T) {
	h := newHarness(t)
	frozen := &frozenOwner{}
	armaturetest.Eventually(t, time.Minute, func() string {
		if err := h.client.Get(t.Context(), h.req.NamespacedName, &frozen.owner); err != nil {
			return err.Error()
		}
		return ""
	})
	h.client = frozen
	for i, want := range []int{1, 1, 2} {
		res, err := h.Reconcile(t.Context(), h.req)
		if err != nil || h.built != want || i == 1 && res.RequeueAfter != statusEventTimeout {
			t.Fatalf("after %d calls: %d passes, want %d; %+v, %v", i+1, h.built, want, res, err)
		}
	}
}

func TestOnlyAReadyStatusAloneExpectsAFollowUp(t *testing.T) {
	h := newHarness(t)
	armaturetest.Eventually(t, time.Minute, func() string {
		if _, err := h.Reconcile(t.Context(), h.req); err != nil || h.built == 0 {
			return fmt.Sprint("no pass yet: ", err)
		}
		return ""
	})
	if len(h.order.expected) > 0 {
		t.Error("the pass that created the objects expects a follow-up")
	}
	owner := &fleet{ObjectMeta: metav1.ObjectMeta{Namespace: h.req.Namespace, Name: h.req.Name}}
	armaturetest.Eventually(t, time.Minute, func() string {
		edit := fmt.Appendf(nil, `{"spec":{"value":"%d"}}`, h.built) // it reaches no object
		if err := h.direct.Patch(t.Context(), owner, client.RawPatch(types.MergePatchType, edit)); err != nil {
			return err.Error()
		}
		h.changes.countChange(h.req.NamespacedName)
		if _, err := h.Reconcile(t.Context(), h.req); err != nil || len(h.order.expected) == 0 {
			return fmt.Sprint("no follow-up is expected: ", err)
		}
		return ""
	})
	if err := h.direct.Get(t.Context(), h.req.NamespacedName, owner); err != nil || !meta.IsStatusConditionTrue(owner.Status.Conditions, component.Ready) {
		t.Errorf("a follow-up is expected after the status %v: %v", owner.Status.Conditions, err)
	}
}
