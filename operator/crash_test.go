package operator_test

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

var crashKinds = operator.Kinds{Owns: []object.Object{
	&corev1.ConfigMap{}, &corev1.Secret{}, &appsv1.StatefulSet{}, &appsv1.Deployment{}, &rbacv1.ClusterRole{},
}}

// walker runs the operator of a walk in one namespace.
type walker struct {
	*armaturetest.Cluster
	client.WithWatch

	build  builder
	former []string
}

// start starts the operator as a new process would.
func (w walker) start(tb testing.TB, cfg *rest.Config, ns string) (stop func()) {
	tb.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- operator.Run(ctx, operator.Options{
			Name: "op-" + ns, Scheme: []func(*runtime.Scheme) error{addThings}, Controllers: []operator.Controller{operator.For(w.build, crashKinds)}, FormerManagers: w.former,
		}, operator.Settings{Config: cfg, Namespaces: []string{ns}})
	}()
	return func() {
		cancel()
		<-ended // with or without an error, since the connection may be cut
	}
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// thing creates a thing with a value.
func (w walker) thing(tb testing.TB, ns, value string) {
	tb.Helper()
	must(tb, w.Create(tb.Context(), &thing{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "x"}, Spec: thingSpec{Value: value}}))
}

// lived lets an earlier process reach rest with one value of the thing, and then changes the
// value.
func (w walker) lived(tb testing.TB, ns, first, then string, between func()) {
	tb.Helper()
	w.thing(tb, ns, first)
	stop := w.start(tb, w.Config(), ns)
	armaturetest.Eventually(tb, time.Minute, func() string {
		if got := w.ready(tb, ns); !strings.HasPrefix(got, "Ready=True") {
			return got
		}
		return ""
	})
	stop()
	if between != nil {
		between()
	}
	x := &thing{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "x"}}
	must(tb, w.Patch(tb.Context(), x, client.RawPatch(types.MergePatchType, []byte(fmt.Sprintf(`{"spec":{"value":%q}}`, then)))))
}

// ready returns the condition Ready of the thing if it is about the current generation.
func (w walker) ready(tb testing.TB, ns string) string {
	tb.Helper()
	x := &thing{}
	if err := w.Get(tb.Context(), types.NamespacedName{Namespace: ns, Name: "x"}, x); err != nil {
		return "x is " + string(apierrors.ReasonForError(err))
	}
	c, current := condition.Current(x.Status.Conditions, "Ready", x.Generation)
	if !current {
		return "Ready is old"
	}
	return fmt.Sprintf("Ready=%s %s", c.Status, c.Reason)
}

// observed describes an object; empty if it does not exist.
func observed[T client.Object](tb testing.TB, w walker, ns, name string, show func(T) string) string {
	tb.Helper()
	obj := object.New[T]()
	err := w.Get(tb.Context(), types.NamespacedName{Namespace: ns, Name: name}, obj)
	switch {
	case apierrors.IsNotFound(err):
		return "no " + name
	case err != nil:
		return err.Error()
	case obj.GetDeletionTimestamp() != nil:
		return name + " is going"
	}
	return show(obj)
}

// whose says how an object belongs to the thing x.
func whose(obj client.Object, ns string) string {
	text := "of nobody"
	if ref := metav1.GetControllerOf(obj); ref != nil {
		text = "of " + ref.Name
	}
	if obj.GetLabels()[apply.ComponentLabel] != "" {
		text += " labelled"
	}
	ours := 0
	for _, e := range obj.GetManagedFields() {
		if strings.HasPrefix(e.Manager, "op-"+ns+"/") || e.Manager == "old-op" {
			ours++
		}
	}
	return fmt.Sprintf("%s, %d entries", text, ours)
}

func data(m map[string]string) string {
	var pairs []string
	for k, v := range m {
		pairs = append(pairs, k+"="+v)
	}
	slices.Sort(pairs)
	return strings.Join(pairs, " ")
}

// settings returns a ConfigMap with the thing's value.
func settings(x *thing, _ *resource.Facts) ([]component.Component, error) {
	return []component.Component{holding(x, "settings")}, nil
}

// typedSecret returns a Secret whose type is the thing's value. The type is immutable.
func typedSecret(x *thing, _ *resource.Facts) ([]component.Component, error) {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: x.Namespace, Name: "s"}, Type: corev1.SecretType("example.com/" + x.Spec.Value)}
	return []component.Component{{Name: "store", Condition: "StoreReady", Resources: []component.Resource{resource.Manage(secret).Recreate()}}}, nil
}

// database returns a StatefulSet with two pods.
func database(ns string) *appsv1.StatefulSet {
	replicas, labels := int32(2), map[string]string{"app": "db"}
	return &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "db"}, Spec: appsv1.StatefulSetSpec{
		Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "db", Image: "db:1"}}},
		},
	}}
}

// drained returns a StatefulSet that is scaled to zero before its deletion.
func drained(x *thing, _ *resource.Facts) ([]component.Component, error) {
	set := database(x.Namespace)
	store := component.Component{Name: "store", Condition: "StoreReady", Resources: []component.Resource{resource.Manage(set)}}
	if x.Spec.Value == "gone" {
		store.Resources = []component.Resource{
			resource.Remove(set).
				Drain(func(set *appsv1.StatefulSet, _ time.Time) error {
					set.Spec.Replicas = new(int32)
					return nil
				}).
				Drain(func(set *appsv1.StatefulSet, _ time.Time) error {
					if set.Status.Replicas > 0 {
						return &condition.WaitError{Message: fmt.Sprintf("%d pods are left", set.Status.Replicas)}
					}
					return nil
				}).
				Drain(func(set *appsv1.StatefulSet, _ time.Time) error {
					metav1.SetMetaDataAnnotation(&set.ObjectMeta, "example.com/drained", "true")
					return nil
				}),
		}
	}
	return []component.Component{store}, nil
}

// scaled returns a Deployment whose replicas an autoscaler may own.
func scaled(x *thing, _ *resource.Facts) ([]component.Component, error) {
	pods := database(x.Namespace)
	web := resource.Manage(&appsv1.Deployment{ObjectMeta: pods.ObjectMeta, Spec: appsv1.DeploymentSpec{Replicas: pods.Spec.Replicas, Selector: pods.Spec.Selector, Template: pods.Spec.Template}})
	if x.Spec.Value != "declared" {
		web = web.Yield("spec.replicas")
	}
	return []component.Component{{Name: "web", Condition: "WebReady", Suspend: x.Spec.Value == "suspended", Resources: []component.Resource{web}}}, nil
}

// trackedRoles returns up to two tracked ClusterRoles, depending on the value, and a ConfigMap.
func trackedRoles(x *thing, _ *resource.Facts) ([]component.Component, error) {
	store := holding(x, "settings")
	for i, name := range []string{"a", "b"} {
		if strings.Count(x.Spec.Value, "r") > i {
			store.Resources = append(store.Resources, resource.Manage(&rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: x.Namespace + "-" + name}}).Tracked())
		}
	}
	return []component.Component{store}, nil
}

// A process may crash at any of its writes, and another one goes on without its memory. Each
// walk runs once with each of its writes as the last one.
func TestACrashAtAnyWriteEndsWell(t *testing.T) {
	t.Parallel()
	cluster := armaturetest.Server(t)
	cluster.InstallCRDs(t, os.DirFS("../testdata/crd"))
	w := walker{Cluster: cluster, WithWatch: cluster.Client(t, addThings)}
	with := func(build builder) walker { return walker{cluster, w.WithWatch, build, nil} }
	settingsState := func(w walker) func(tb testing.TB, ns string) string {
		return func(tb testing.TB, ns string) string {
			tb.Helper()
			return observed(tb, w, ns, "settings", func(cm *corev1.ConfigMap) string { return data(cm.Data) + "; " + whose(cm, ns) }) + "; " + w.ready(tb, ns)
		}
	}
	deployed := func(w walker) func(tb testing.TB, ns string) string {
		return func(tb testing.TB, ns string) string {
			tb.Helper()
			return observed(tb, w, ns, "db", func(d *appsv1.Deployment) string { return fmt.Sprintf("%d replicas", *d.Spec.Replicas) }) + "; " + w.ready(tb, ns)
		}
	}
	// autoscale sets the replicas as an autoscaler does.
	autoscale := func(tb testing.TB, ns string) {
		tb.Helper()
		d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "db"}}
		must(tb, w.Patch(tb.Context(), d, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"replicas":3}}`)), client.FieldOwner("autoscaler")))
	}
	rolesState := func(w walker) func(tb testing.TB, ns string) string {
		return func(tb testing.TB, ns string) string {
			tb.Helper()
			var words []string
			for _, name := range []string{"a", "b"} {
				words = append(words, observed(tb, w, "", ns+"-"+name, func(r *rbacv1.ClusterRole) string { return "role " + name }))
			}
			x := &thing{}
			_ = w.Get(tb.Context(), types.NamespacedName{Namespace: ns, Name: "x"}, x) // ready reports an error
			words = append(words, fmt.Sprintf("%d finalizers", len(x.Finalizers)), w.ready(tb, ns))
			return strings.ReplaceAll(strings.Join(words, "; "), ns+"-", "")
		}
	}

	adopting := with(settings)
	successor := with(settings)
	successor.former = []string{"old-op"}
	recreating, draining, scaling, tracking := with(typedSecret), with(drained), with(scaled), with(trackedRoles)
	for _, walk := range []struct {
		name string
		armaturetest.Walk
	}{
		{"adoption with consent", armaturetest.Walk{
			Begin: func(tb testing.TB, ns string) {
				tb.Helper()
				theirs := cm(ns, "settings", "theirs")
				theirs.Data["kept"] = "x"
				theirs.Annotations = map[string]string{apply.AdoptByAnnotation: "Thing/x"}
				must(tb, w.Create(tb.Context(), theirs, client.FieldOwner("a-person")))
				adopting.thing(tb, ns, "ours")
			},
			Start: adopting.start, State: settingsState(adopting), End: "kept=x value=ours; of x labelled, 1 entries; Ready=True Healthy", Least: 2, Extra: 1,
		}},
		{"adoption from a former manager", armaturetest.Walk{
			Begin: func(tb testing.TB, ns string) {
				tb.Helper()
				successor.thing(tb, ns, "ours")
				x := &thing{}
				must(tb, w.Get(tb.Context(), types.NamespacedName{Namespace: ns, Name: "x"}, x))
				old := cm(ns, "settings", "old")
				old.Data["retired"] = "x"
				old.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(x, x.GroupVersionKind())}
				old.OwnerReferences[0].APIVersion, old.OwnerReferences[0].Kind = "test.armature.dev/v1", "Thing"
				must(tb, w.Create(tb.Context(), old, client.FieldOwner("old-op")))
			},
			Start: successor.start, State: settingsState(successor), End: "value=ours; of x labelled, 1 entries; Ready=True Healthy", Least: 3, Extra: 1,
		}},
		{"recreation", armaturetest.Walk{
			Begin: func(tb testing.TB, ns string) {
				tb.Helper()
				recreating.lived(tb, ns, "first", "second", nil)
			},
			Start: recreating.start,
			State: func(tb testing.TB, ns string) string {
				tb.Helper()
				return observed(tb, recreating, ns, "s", func(s *corev1.Secret) string { return string(s.Type) }) + "; " + recreating.ready(tb, ns)
			},
			End: "example.com/second; Ready=True Healthy", Least: 3, Extra: 2,
		}},
		{"drain", armaturetest.Walk{
			Begin: func(tb testing.TB, ns string) {
				tb.Helper()
				draining.lived(tb, ns, "there", "gone", nil)
			},
			Start: draining.start,
			State: func(tb testing.TB, ns string) string {
				tb.Helper()
				return observed(tb, draining, ns, "db", func(*appsv1.StatefulSet) string { return "db" }) + "; " + draining.ready(tb, ns)
			},
			End: "no db; Ready=True Healthy", Least: 4, Extra: 3,
		}},
		{"handing replicas over", armaturetest.Walk{
			Begin: func(tb testing.TB, ns string) {
				tb.Helper()
				scaling.lived(tb, ns, "declared", "yielded", func() { autoscale(tb, ns) })
			},
			Start: scaling.start, State: deployed(scaling), End: "3 replicas; Ready=True Healthy", Least: 1, Extra: 2,
		}},
		{"taking replicas back", armaturetest.Walk{
			Begin: func(tb testing.TB, ns string) {
				tb.Helper()
				scaling.lived(tb, ns, "yielded", "declared", func() { autoscale(tb, ns) })
			},
			Start: scaling.start, State: deployed(scaling), End: "2 replicas; Ready=True Healthy", Least: 2, Extra: 3,
		}},
		{"suspending what was handed over", armaturetest.Walk{
			Begin: func(tb testing.TB, ns string) {
				tb.Helper()
				scaling.lived(tb, ns, "yielded", "suspended", func() { autoscale(tb, ns) })
			},
			Start: scaling.start, State: deployed(scaling), End: "0 replicas; Ready=True Suspended", Least: 2, Extra: 3,
		}},
		{"making what is tracked", armaturetest.Walk{
			Begin: func(tb testing.TB, ns string) {
				tb.Helper()
				tracking.thing(tb, ns, "rr")
			},
			Start: tracking.start, State: rolesState(tracking), End: "role a; role b; 1 finalizers; Ready=True Healthy", Least: 5, Extra: 3,
		}},
		{"teardown", armaturetest.Walk{
			Begin: func(tb testing.TB, ns string) {
				tb.Helper()
				tracking.lived(tb, ns, "rr", "r", nil)
				must(tb, w.Delete(tb.Context(), &thing{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "x"}}))
			},
			Start: tracking.start, State: rolesState(tracking), End: "no a; no b; 0 finalizers; x is NotFound", Least: 3, Extra: 2,
		}},
	} {
		t.Run(walk.name, func(t *testing.T) {
			t.Parallel()
			walk.Brief = testing.Short()
			walk.Crash(t, cluster)
		})
	}
}
