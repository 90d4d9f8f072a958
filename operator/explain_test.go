package operator_test

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

// fates returns components whose fields get every state that explain knows, once the thing's
// value is b.
func (f *fixture) fates(x *thing, _ *resource.Facts) ([]component.Component, error) {
	v, first := x.Spec.Value, x.Spec.Value == "a"
	immutable := true
	fixed := holdingMap(f, "fixed", v)
	fixed.Immutable = &immutable
	plain := holdingMap(f, "plain", v)
	plain.Data["hint"] = "none"
	scaled := deployment(f, "1", 2)
	scaled.Name = "scaled"
	late := component.Component{Name: "late", Condition: "LateReady", Resources: []component.Resource{resource.Manage(holdingMap(f, "late", v))}}
	if !first {
		late.Resources, late.Err = nil, &condition.WaitError{Message: "waiting for a name"}
	}
	return []component.Component{
		{Name: "store", Condition: "StoreReady", Resources: []component.Resource{
			resource.Manage(plain).Ignore("data.hint").Mutate("upper", feature.When(first), func(*corev1.ConfigMap) error { return nil }),
			resource.Manage(fixed),
			resource.Manage(deployment(f, "1", 2)),
			resource.Manage(scaled).Yield("spec.replicas"),
			resource.Manage(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: "key"}}).
				GenerateOnce(resource.NewGenerator("data.password", func(io.Reader) ([]byte, error) { return []byte("sesame!"), nil })),
			resource.Manage(holdingMap(f, "off", v)).GatedBy(feature.When(first)).Auxiliary(),
			resource.Manage(holdingMap(f, "guarded", v)).Guard(func(*corev1.ConfigMap) error {
				if !first {
					return &condition.WaitError{Message: "waiting for the moon"}
				}
				return nil
			}),
		}},
		{Name: "taken", Condition: "TakenReady", Resources: []component.Resource{resource.Manage(holdingMap(f, "taken", v))}},
		{Name: "idle", Condition: "IdleReady", Suspend: !first, Resources: []component.Resource{resource.Manage(holdingMap(f, "idle", v))}},
		late,
	}, nil
}

// explain describes each state that a field can have, and refuses what it cannot explain.
func TestFatesOfFields(t *testing.T) {
	f := setUp(t)
	kinds := operator.Kinds{Owns: []object.Object{&corev1.ConfigMap{}, &corev1.Secret{}, &appsv1.Deployment{}}}
	if err := f.Create(t.Context(), holdingMap(f, "taken", "theirs"), client.FieldOwner("a-person")); err != nil {
		t.Fatal(err)
	}
	stop := f.start(kinds, f.fates)
	x := f.create("x", "a")
	for _, want := range []string{"StoreReady True Healthy", "TakenReady False Conflict", "IdleReady True Healthy", "LateReady True Healthy"} {
		f.wait("x", want)
	}
	stop()
	created := f.configMap("plain")
	f.must(f.Get(t.Context(), client.ObjectKeyFromObject(created), created))
	if hint, ok := created.Data["hint"]; ok {
		t.Errorf("the ignored field was created with %q", hint)
	}
	patch := func(obj client.Object, text string) {
		t.Helper()
		if err := f.Patch(t.Context(), obj, client.RawPatch("application/merge-patch+json", []byte(text)), client.FieldOwner("kubectl")); err != nil {
			t.Fatal(err)
		}
	}
	patch(deployment(f, "1", 2), `{"spec":{"replicas":7}}`)
	patch(&appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: "scaled"}}, `{"spec":{"replicas":5}}`)
	patch(f.configMap("plain"), `{"data":{"extra":"more","hint":"some"}}`)
	f.edit(x, "b")
	for _, tt := range []struct{ name, ask string }{
		{"as it is desired", "deployment/web spec.template.spec.containers[0].image"},
		{"changed by somebody else", "deployment/web spec.replicas"},
		{"it cannot be changed", "configmap/fixed data.value"},
		{"left to who sets it", "deployment/scaled spec.replicas"},
		{"ignored", "configmap/plain data.hint"},
		{"not of this operator", "configmap/plain data.extra"},
		{"behind a guard", "configmap/guarded data.value"},
		{"of an object of somebody else", "configmap/taken data.value"},
		{"of a suspended component", "configmap/idle data.value"},
		{"generated once", "secret/key data.password"},
		{"of an object that goes", "configmap/off data.value"},
		{"of a component that cannot be built", "configmap/late data.value"},
		{"a whole object", "configmap/plain"},
		{"a custom resource", "thing/x"},
		{"no such field", "deployment/web spec.replicaCount"},
	} {
		text, _ := f.answer(kinds, f.fates, append([]string{"explain"}, strings.Fields(tt.ask)...)...)
		armaturetest.Golden(t, "testdata/explain/"+strings.ReplaceAll(tt.name, " ", "-")+".txt", text)
	}
	text, _ := f.answer(kinds, f.fates, "explain", "deployment/web", "spec.replicas", "--kubeconfig", f.kubeconfigOf(
		may("test.armature.dev", "things", "get", "list"), may("apps", "deployments", "get", "patch"), may("", "configmaps", "get", "patch")))
	if want, _ := f.answer(kinds, f.fates, "explain", "deployment/web", "spec.replicas"); text != want {
		t.Errorf("who has rights in one namespace is told\n%s\nand others\n%s", text, want)
	}
	patch(x, `{"metadata":{"annotations":{"armature.dev/pause":"true"}}}`)
	text, _ = f.answer(kinds, f.fates, "explain", "configmap/plain", "data.value")
	armaturetest.Golden(t, "testdata/explain/of-a-paused-resource.txt", text)
	f.must(f.Delete(t.Context(), created))
	text, _ = f.answer(kinds, f.fates, "explain", "configmap/plain", "data.hint")
	armaturetest.Golden(t, "testdata/explain/ignored-before-creation.txt", text)
}

// kubeconfigOf returns the kubeconfig of a user with only these permissions in the namespace.
func (f *fixture) kubeconfigOf(rules ...rbacv1.PolicyRule) string {
	f.Helper()
	cfg := &rest.Config{}
	f.as(rules...)(cfg)
	file, err := clientcmd.LoadFromFile(f.cluster.Kubeconfig())
	if err != nil {
		f.Fatal(err)
	}
	for _, user := range file.AuthInfos {
		user.Impersonate, user.ImpersonateGroups = cfg.Impersonate.UserName, cfg.Impersonate.Groups
	}
	path := filepath.Join(f.TempDir(), "kubeconfig")
	if err := clientcmd.WriteToFile(*file, path); err != nil {
		f.Fatal(err)
	}
	return path
}
