package operator_test

import (
	"os"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

// render prints objects with the names of their components, and fails if some are missing.
func TestRendering(t *testing.T) {
	build := func(x *thing, facts *resource.Facts) ([]component.Component, error) {
		meta := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: x.Namespace, Name: name} }
		password := "none"
		if login, ok := resource.Fact[*corev1.Secret](facts, types.NamespacedName{Namespace: x.Namespace, Name: "login"}); ok {
			password = string(login.Data["password"])
		}
		address := resource.NewCell[string]("address")
		return []component.Component{{Name: "store", Condition: "StoreReady", Resources: []component.Resource{
			resource.Manage(&corev1.Service{ObjectMeta: meta("db"), Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 5432}}}}).
				Extract(resource.Into(address, func(s *corev1.Service) (string, bool) { return s.Spec.ClusterIP, s.Spec.ClusterIP != "" })),
			resource.Manage(&corev1.ConfigMap{ObjectMeta: meta("postgres"), Data: map[string]string{
				"image": "postgres:" + x.Spec.Value, "url": "postgres://postgres:" + password + "@db",
			}}),
			resource.Manage(&corev1.ConfigMap{ObjectMeta: meta("hosts")}).MutateUsing("address", feature.Gate{}, resource.Using(address, func(c *corev1.ConfigMap, ip string) error {
				c.Data = map[string]string{"db": ip}
				return nil
			})),
		}}}, nil
	}
	opts := operator.Options{
		Name: "things", Version: "1", Scheme: []func(*runtime.Scheme) error{addThings},
		Controllers: []operator.Controller{operator.For(build, operator.Kinds{Owns: []object.Object{&corev1.ConfigMap{}, &corev1.Service{}}, Reads: []object.Object{&corev1.Secret{}}})},
	}
	dir := t.TempDir()
	file, known := filepath.Join(dir, "x.yaml"), filepath.Join(dir, "facts.yaml")
	service := filepath.Join(dir, "service.yaml")
	for path, text := range map[string]string{
		service: "apiVersion: v1\nkind: Service\nmetadata: {name: db}\nspec: {clusterIP: 192.0.2.1}\n",
		file:    "apiVersion: test.armature.dev/v1\nkind: Thing\nmetadata: {name: x}\nspec: {value: '16'}\n",
		known:   "apiVersion: v1\nkind: Secret\nmetadata: {name: login}\nstringData: {username: postgres, password: s3cr3t!}\n",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for name, args := range map[string][]string{
		"without-facts": {"render", "-f", file},
		"with-facts":    {"render", "-f", file, "--facts", known},
		"complete":      {"render", "-f", file, "--facts", known, "--facts", service},
		"versions":      {"render", "-f", file, "--facts", known, "--version-field", "spec.value", "--version-matrix", "16,17"},
	} {
		stdout, stderr, exit := operator.Ask(t.Context(), opts, args...)
		if want := map[bool]int{true: cli.Done, false: cli.Invalid}[name == "complete"]; exit != want {
			t.Errorf("%s: exit status %d", name, exit)
		}
		armaturetest.Golden(t, "testdata/render/"+name+".txt", stdout+"\nstderr:\n"+stderr)
	}
}

// Without a CRD, and for facts, the Go types say what is wrong and where.
func TestRenderLocatesTypeErrors(t *testing.T) {
	build := func(*thing, *resource.Facts) ([]component.Component, error) { return nil, nil }
	opts := operator.Options{
		Name: "things", Scheme: []func(*runtime.Scheme) error{addThings}, Controllers: []operator.Controller{operator.For(build, operator.Kinds{})},
	}
	const dir = "testdata/render/"
	for name, facts := range map[string][]string{"wrong-owners": nil, "wrong-facts": {"--facts", dir + "wrong-facts.yaml"}} {
		stdout, stderr, exit := operator.Ask(t.Context(), opts, append([]string{"render", "-f", dir + "wrong-owners.yaml"}, facts...)...)
		if exit != cli.Invalid || stdout != "" {
			t.Errorf("%s: exit status %d, output %q", name, exit, stdout)
		}
		armaturetest.Golden(t, dir+name+".txt", stderr)
	}
}
