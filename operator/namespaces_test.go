package operator_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	armature "github.com/armature-go/armature/resource"
)

// printedRoles gives the operator the roles that its rbac command prints, and returns them.
func (f *fixture) printedRoles(kinds operator.Kinds, build builder) (roles []client.Object, account func(*rest.Config)) {
	f.Helper()
	text, trouble, exit := operator.Ask(f.Context(), operator.Options{
		Name: f.name, Scheme: []func(*runtime.Scheme) error{addThings}, Controllers: []operator.Controller{operator.For(build, kinds)},
	}, "rbac", "--namespaces", strings.Join(append([]string{f.ns}, f.others...), ","), "--service-account", f.ns+"/"+f.name)
	if exit != 0 {
		f.Fatal(trouble)
	}
	for doc := range strings.SplitSeq(text, "\n---\n") {
		u := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(doc), &u.Object); err != nil {
			f.Fatal(err)
		}
		if err := f.Create(f.Context(), u); err != nil {
			f.Fatal(err)
		}
		if u.GetNamespace() == "" {
			f.Cleanup(func() { _ = f.Delete(context.WithoutCancel(f.Context()), u) })
		}
		roles = append(roles, u)
	}
	return roles, func(cfg *rest.Config) {
		cfg.Impersonate = rest.ImpersonationConfig{UserName: "system:serviceaccount:" + f.ns + ":" + f.name, Groups: []string{"system:authenticated"}}
	}
}

// ends deletes a namespace and waits until it is gone.
func (f *fixture) ends(namespace string) {
	f.Helper()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}
	if err := f.Delete(f.Context(), ns); err != nil {
		f.Fatal(err)
	}
	f.eventually("", func() string {
		err := f.Get(f.Context(), client.ObjectKeyFromObject(ns), ns)
		if apierrors.IsNotFound(err) {
			return ""
		}
		return fmt.Sprintf("namespace %s is still there: %v", namespace, ns.Status.Conditions)
	})
}

// An operator watches two namespaces, and one is deleted with its role. The operator works on
// in the other, also after a restart, and resumes when the namespace is back.
func TestADeletedNamespaceLeavesTheOthersAlone(t *testing.T) {
	f := setUp(t)
	f.others = []string{f.cluster.Namespace(t)}
	f.health = armaturetest.FreeAddress()
	build := func(x *thing, _ *armature.Facts) ([]component.Component, error) {
		return []component.Component{holding(x, x.Name)}, nil
	}
	_, account := f.printedRoles(configMaps, build)
	stop := f.startWith(configMaps, build, account)
	x := f.create("a", "one")
	f.wait("a", "Ready True Healthy")
	there := &thing{ObjectMeta: metav1.ObjectMeta{Namespace: f.others[0], Name: "a"}}
	if err := f.Create(t.Context(), there); err != nil {
		t.Fatal(err)
	}
	f.waitFor(there, "Ready True Healthy")
	f.ends(f.others[0])
	works := func(value string) {
		t.Helper()
		f.edit(x, value)
		f.eventually("", func() string {
			if got := f.configMapNamed("a").Data["value"]; got != value {
				return fmt.Sprintf("the value is %q, want %q", got, value)
			}
			return ""
		})
		f.ready("ok")
	}
	works("while it is gone")
	stop()
	f.runWith(configMaps, build, account)
	works("after a new start")

	back := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: f.others[0]}}
	if err := f.Create(t.Context(), back); err != nil {
		t.Fatal(err)
	}
	for _, obj := range []client.Object{
		&rbacv1.Role{ObjectMeta: metav1.ObjectMeta{Namespace: back.Name, Name: f.name}, Rules: thingRules},
		&rbacv1.RoleBinding{
			ObjectMeta: metav1.ObjectMeta{Namespace: back.Name, Name: f.name}, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: f.name},
			Subjects: []rbacv1.Subject{{Kind: "ServiceAccount", Namespace: f.ns, Name: f.name}},
		},
		&thing{ObjectMeta: metav1.ObjectMeta{Namespace: back.Name, Name: "a"}},
	} {
		if err := f.Create(t.Context(), obj); err != nil {
			t.Fatal(err)
		}
	}
	there = &thing{ObjectMeta: metav1.ObjectMeta{Namespace: back.Name, Name: "a"}}
	f.waitFor(there, "Ready True Healthy")
	f.quiet()
}

// The role in a namespace may be deleted before the owners, which have our finalizer. The
// namespace is deleted all the same.
func TestAFinalizerDoesNotKeepANamespace(t *testing.T) {
	f := setUp(t)
	f.others = []string{f.cluster.Namespace(t)}
	kinds := configMaps
	kinds.Finalizes = true
	build := func(x *thing, _ *armature.Facts) ([]component.Component, error) {
		return []component.Component{{Name: "store", Condition: "StoreReady", Resources: []component.Resource{
			armature.Manage(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: x.Namespace, Name: x.Name}}).Tracked(),
		}}}, nil
	}
	roles, account := f.printedRoles(kinds, build)
	f.runWith(kinds, build, account)
	there := &thing{ObjectMeta: metav1.ObjectMeta{Namespace: f.others[0], Name: "a"}}
	if err := f.Create(t.Context(), there); err != nil {
		t.Fatal(err)
	}
	f.waitFor(there, "Ready True Healthy")
	for _, role := range roles {
		if role.GetNamespace() == f.others[0] {
			if err := f.Delete(t.Context(), role); err != nil {
				t.Fatal(err)
			}
		}
	}
	f.ends(f.others[0])
}

// The instance that waits for the lease has a watch that lags. An owner is deleted and created
// again, and the leader makes its claim and ends. The other instance still sees the first
// owner, but does not delete the claim of the second.
func TestAStandbyThatLagsDeletesNothing(t *testing.T) {
	f := setUp(t)
	f.elected = true
	kinds := operator.Kinds{Owns: []object.Object{&corev1.PersistentVolumeClaim{}}, Finalizes: true}
	build := func(x *thing, _ *armature.Facts) ([]component.Component, error) {
		return []component.Component{{Name: "store", Condition: "StoreReady", Resources: []component.Resource{
			armature.Manage(&corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: x.Namespace, Name: "data"}, Spec: corev1.PersistentVolumeClaimSpec{
				AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
				Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
			}}).Tracked(),
		}}}, nil
	}
	stop := f.start(kinds, build)
	x := f.create("a", "one")
	f.wait("a", "Ready True Operational")
	var net armaturetest.Network
	f.health = armaturetest.FreeAddress()
	f.runWith(kinds, build, net.Wrap)
	f.ready("ok") // its caches are filled

	net.Delay("things.test.armature.dev", time.Hour)
	if err := f.Delete(t.Context(), x); err != nil {
		t.Fatal(err)
	}
	f.eventually("", func() string {
		if err := f.Get(t.Context(), client.ObjectKeyFromObject(x), x); !apierrors.IsNotFound(err) {
			return "it is still there"
		}
		return ""
	})
	f.create("a", "two")
	f.wait("a", "Ready True Operational")
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: "data"}}
	if err := f.Get(t.Context(), client.ObjectKeyFromObject(claim), claim); err != nil {
		t.Fatal(err)
	}
	stop()
	armaturetest.AwaitPasses(t, f.name, 3) // passes of the second instance over the first owner
	net.Delay("things.test.armature.dev", 0)
	f.wait("a", "Ready True Operational")
	f.quiet()
	now := claim.DeepCopy()
	if err := f.Get(t.Context(), client.ObjectKeyFromObject(claim), now); err != nil || now.UID != claim.UID || now.DeletionTimestamp != nil {
		t.Errorf("the claim of the owner that lives is deleted: %v", err)
	}
}

// Somebody who knows the UID of an owner puts all of the operator's labels and annotations on
// an object, with a finalizer that stays. That does not keep the owner.
func TestForgedMarksKeepNoOwner(t *testing.T) {
	f := setUp(t)
	f.others = []string{f.cluster.Namespace(t)}
	kinds := configMaps
	kinds.Finalizes = true
	f.run(kinds, func(x *thing, _ *armature.Facts) ([]component.Component, error) {
		return []component.Component{{Name: "store", Condition: "StoreReady", Resources: []component.Resource{armature.Manage(f.configMap(x.Name)).Tracked()}}}, nil
	})
	x := f.create("a", "one")
	f.wait("a", "Ready True Healthy")
	forged := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}}
	forged.SetNamespace(f.others[0])
	forged.SetName("forged")
	forged.SetLabels(map[string]string{apply.OwnerMark: string(x.UID), apply.ComponentLabel: "store"})
	forged.SetAnnotations(map[string]string{apply.OwnerMark: "Thing.test.armature.dev/" + f.ns + "/a"})
	forged.SetFinalizers([]string{"example.com/stays"})
	if err := f.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(forged), client.FieldOwner(f.name+"/"+string(x.UID))); err != nil {
		t.Fatal(err)
	}
	f.quiet(f.others[0]) // by then the operator has seen the object
	if err := f.Delete(t.Context(), x); err != nil {
		t.Fatal(err)
	}
	f.eventually("", func() string {
		if err := f.Get(t.Context(), client.ObjectKeyFromObject(x), x); !apierrors.IsNotFound(err) {
			return fmt.Sprintf("it is still there: %v", *x.Conditions())
		}
		return ""
	})
	if err := f.Patch(t.Context(), forged, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))); client.IgnoreNotFound(err) != nil {
		t.Error(err)
	}
}

func TestExternalOwnerWaitsForItsComponents(t *testing.T) {
	f := setUp(t)
	kinds := configMaps
	kinds.External = true
	f.run(kinds, func(x *thing, _ *armature.Facts) ([]component.Component, error) {
		if x.DeletionTimestamp != nil && x.Labels["repaired"] == "" {
			return nil, errors.New("broken")
		}
		return []component.Component{{Name: "store", Condition: "StoreReady", Resources: []component.Resource{armature.Manage(f.configMap(x.Name)).Tracked()}}}, nil
	})
	x := f.create("a", "one")
	f.wait("a", "Ready True Healthy")
	if err := f.Delete(t.Context(), x); err != nil {
		t.Fatal(err)
	}
	f.wait("a", "Ready False Error cannot clean up outside the cluster: broken")
	if err := f.Patch(t.Context(), x, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"labels":{"repaired":"true"}}}`))); err != nil {
		t.Fatal(err)
	}
	f.eventually("", func() string {
		if err := f.Get(t.Context(), client.ObjectKeyFromObject(x), x); !apierrors.IsNotFound(err) {
			return "it is still there"
		}
		return ""
	})
}
