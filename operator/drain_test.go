package operator_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/resource"
)

// Objects that must be drained keep their owner, the last declared one goes first, however the
// owner is deleted and however often the operator restarts. Without such objects the owner has
// no finalizer.
func TestAnOwnerStaysUntilItsObjectsAreDrained(t *testing.T) {
	for policy, plain := range map[metav1.DeletionPropagation]string{
		metav1.DeletePropagationBackground: "a-plain= ",
		metav1.DeletePropagationForeground: "", // the garbage collector deletes dependents before the owner
	} {
		t.Run(string(policy), func(t *testing.T) { staysUntilDrained(t, policy, plain) })
	}
}

func staysUntilDrained(t *testing.T, policy metav1.DeletionPropagation, without string) {
	t.Helper()
	f := setUp(t)
	// each drain marks the object, and then waits for permission
	drain := func(cm *corev1.ConfigMap, _ time.Time) error {
		switch cm.Data["drain"] {
		case "":
			if cm.Data == nil {
				cm.Data = map[string]string{}
			}
			cm.Data["drain"] = "begun"
		case "begun":
			return &condition.WaitError{Message: "waiting for leave"}
		}
		return nil
	}
	build := func(x *thing, _ *resource.Facts) ([]component.Component, error) {
		c := component.Component{Name: "store", Condition: "StoreReady", Resources: []component.Resource{
			resource.Manage(f.configMap(x.Name + "-plain")),
			resource.Manage(f.configMap(x.Name + "-kept")).Drain(drain).GatedBy(feature.When(x.Spec.Value != "off")),
			resource.Manage(f.configMap(x.Name + "-old")),
		}}
		if x.Spec.Value == "removing" {
			c.Resources[2] = resource.Remove(f.configMap(x.Name + "-old")).Drain(drain)
		}
		if x.Spec.Value == "plain" {
			c.Resources = c.Resources[:1]
		}
		return []component.Component{c}, nil
	}
	stop := f.start(configMaps, build)
	x, plain := f.create("a", "there"), f.create("b", "plain")
	f.wait("a", "Ready True Healthy")
	f.wait("b", "Ready True Healthy")
	f.eventually("", f.finalizers("b"))
	f.eventually("armature.dev/"+f.name, f.finalizers("a"))
	begun := func() string {
		var all []string
		for _, name := range []string{"a-plain", "a-kept", "a-old"} {
			cm := f.configMap(name)
			if err := f.Get(t.Context(), client.ObjectKeyFromObject(cm), cm); err != nil {
				continue
			}
			all = append(all, fmt.Sprintf("%s=%s", name, cm.Data["drain"]))
		}
		return strings.Join(all, " ")
	}
	leave := func(name string) { f.patchData(name, `{"data":{"drain":"done"}}`) }
	f.edit(x, "removing")
	f.wait("a", "StoreReady False Blocked ConfigMap a-old: waiting for leave")
	stop()
	for _, gone := range []*thing{x, plain} {
		if err := f.Delete(t.Context(), gone, client.PropagationPolicy(policy)); err != nil {
			t.Fatal(err)
		}
	}
	f.run(configMaps, build)
	f.eventually(without+"a-kept=begun a-old=begun", begun)
	f.wait("a", "Ready False Blocked ConfigMap a-kept: waiting for leave")
	f.ended("b")
	leave("a-old")
	f.eventually(without+"a-kept=begun", begun)
	f.eventually("armature.dev/"+f.name, f.finalizers("a"))
	leave("a-kept")
	f.ended("a")
	f.eventually("", begun)
}

// Deleting an owner with --cascade=orphan keeps its objects, drained or not, even those that the cache does not show yet.
func TestAnOwnerThatIsDeletedAloneLeavesItsObjects(t *testing.T) {
	f := setUp(t)
	var net armaturetest.Network
	f.health = armaturetest.FreeAddress()
	f.runWith(configMaps, func(x *thing, _ *resource.Facts) ([]component.Component, error) {
		return []component.Component{{Name: "store", Condition: "StoreReady", Resources: []component.Resource{
			resource.Manage(f.configMap("plain")),
			resource.Manage(f.configMap("tracked")).Tracked(),
			resource.Manage(f.configMap("drained")).Drain(func(cm *corev1.ConfigMap, _ time.Time) error {
				t.Errorf("%s is drained", cm.Name)
				return nil
			}),
		}}}, nil
	}, net.Wrap)
	f.ready("ok")
	net.Delay("configmaps", time.Hour)
	x := f.create("a", "")
	f.wait("a", "Ready True Healthy")
	if err := f.Delete(t.Context(), x, client.PropagationPolicy(metav1.DeletePropagationOrphan)); err != nil {
		t.Fatal(err)
	}
	f.ended("a")
	for _, name := range []string{"plain", "tracked", "drained"} {
		cm := f.configMap(name)
		if err := f.Get(t.Context(), client.ObjectKeyFromObject(cm), cm); err != nil || cm.DeletionTimestamp != nil || len(cm.OwnerReferences)+len(cm.Annotations) > 0 {
			t.Errorf("%s: %v, %v", name, cm.ObjectMeta, err)
		}
	}
}

func TestAStaleOwnerDoesNotTakeBackOrphans(t *testing.T) {
	f := setUp(t)
	var net armaturetest.Network
	f.runWith(configMaps, func(*thing, *resource.Facts) ([]component.Component, error) {
		return []component.Component{{Name: "store", Condition: "StoreReady", Resources: []component.Resource{
			resource.Manage(f.configMap("plain")), resource.Manage(f.configMap("tracked")).Tracked(),
		}}}, nil
	}, net.Wrap)
	x, cm := f.create("a", ""), f.configMap("plain")
	f.wait("a", "Ready True Healthy")
	net.Delay("things.test.armature.dev", time.Hour)
	if err := f.Delete(t.Context(), x, client.PropagationPolicy(metav1.DeletePropagationOrphan)); err != nil {
		t.Fatal(err)
	}
	// The garbage collector does this too, but only once it has discovered the kind.
	if err := f.Patch(t.Context(), cm, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"ownerReferences":null}}`))); err != nil {
		t.Fatal(err)
	}
	armaturetest.AwaitPasses(t, f.name, 3)
	if err := f.Get(t.Context(), client.ObjectKeyFromObject(cm), cm); err != nil || len(cm.OwnerReferences) > 0 {
		t.Errorf("the orphan has the owners %v: %v", cm.OwnerReferences, err)
	}
	net.Delay("things.test.armature.dev", 0)
	f.ended("a")
}

// An object that must be drained stays while its component cannot be built, and its owner
// reports why. It goes once the component can be built, or the annotation is removed.
func TestWhatNobodyCanDrainStays(t *testing.T) {
	f := setUp(t)
	var drained sync.Map
	f.run(configMaps, func(x *thing, _ *resource.Facts) ([]component.Component, error) {
		c := component.Component{Name: "store", Condition: "StoreReady"}
		if x.DeletionTimestamp != nil && x.Annotations["restored"] == "" {
			switch x.Name {
			case "waiting":
				return nil, &condition.WaitError{Message: "waiting for a backup"}
			case "asking":
				return nil, condition.NewWait("waiting for a backup", time.Hour)
			case "panicking":
				panic("oh")
			case "partial":
				c.Err = &condition.WaitError{Message: "waiting for a backup"}
				return []component.Component{c}, nil
			}
		}
		c.Resources = []component.Resource{resource.Manage(f.configMap(x.Name)).Drain(func(cm *corev1.ConfigMap, _ time.Time) error {
			drained.Store(cm.Name, true)
			return nil
		})}
		return []component.Component{c}, nil
	})
	causes := map[string]string{
		"waiting": "Blocked ConfigMap waiting cannot be drained: waiting for a backup", "asking": "Blocked ConfigMap asking cannot be drained: waiting for a backup",
		"panicking": "Error ConfigMap panicking cannot be drained: building the components panicked: oh", "partial": "Blocked ConfigMap partial cannot be drained: waiting for a backup",
	}
	things := map[string]*thing{}
	for name := range causes {
		things[name] = f.create(name, "")
	}
	for name, x := range things {
		f.wait(name, "Ready True Healthy")
		if err := f.Delete(t.Context(), x); err != nil {
			t.Fatal(err)
		}
	}
	for name, cause := range causes {
		f.wait(name, "Ready False "+cause+"; to delete without that, remove the annotation armature.dev/drain")
		f.eventually("it", f.there(map[string]client.Object{"it": f.configMap(name)}))
		restore := name == "asking" || name == "partial"
		var obj client.Object = f.configMap(name)
		body := `{"metadata":{"annotations":{"armature.dev/drain":null}}}`
		if restore {
			obj, body = things[name], `{"metadata":{"annotations":{"restored":"yes"}}}`
		}
		if err := f.Patch(t.Context(), obj, client.RawPatch(types.MergePatchType, []byte(body))); err != nil {
			t.Fatal(err)
		}
		f.ended(name)
		f.eventually("", f.there(map[string]client.Object{"it": f.configMap(name)}))
		if _, ok := drained.Load(name); ok != restore {
			t.Errorf("%s: drained: %t", name, ok)
		}
	}
}

// The operator removes its finalizer once nothing needs draining any more.
func TestAnOwnerWithNothingToDrainIsLetGo(t *testing.T) {
	f := setUp(t)
	f.run(configMaps, func(x *thing, _ *resource.Facts) ([]component.Component, error) {
		m := resource.Manage(f.configMap(x.Name)).GatedBy(feature.When(x.Spec.Value == "on"))
		m.Drain(func(*corev1.ConfigMap, time.Time) error { return nil })
		return []component.Component{{Name: "store", Condition: "StoreReady", Resources: []component.Resource{m}}}, nil
	})
	x := f.create("a", "on")
	f.eventually("armature.dev/"+f.name, f.finalizers("a"))
	f.edit(x, "off")
	f.eventually("", f.finalizers("a"))
	f.wait("a", "Ready True Healthy")
}

func (f *fixture) patchData(name, body string) {
	f.Helper()
	if err := f.Patch(f.Context(), f.configMap(name), client.RawPatch(types.MergePatchType, []byte(body)), client.FieldOwner("somebody")); err != nil {
		f.Fatal(err)
	}
}

// ended waits until a thing is gone.
func (f *fixture) ended(name string) {
	f.Helper()
	f.eventually("gone", func() string {
		switch err := f.Get(f.Context(), key(f.ns, name), &thing{}); {
		case apierrors.IsNotFound(err):
			return "gone"
		default:
			return fmt.Sprintf("still there (%v)", err)
		}
	})
}
