package operator_test

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/operator"
)

func TestChart(t *testing.T) {
	if _, err := exec.LookPath("helm"); err != nil {
		t.Skip("needs helm")
	}
	t.Parallel()
	t.Run("has what the commands print", testChartMatchesCommands)
	t.Run("refuses bad values", testChartRefusesValues)
	t.Run("installs", testChartInstalls)
}

// tryHelm runs helm without the user's configuration.
func tryHelm(t *testing.T, args string) (string, error) {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), "helm", strings.Fields(args)...)
	cmd.Env, cmd.Stderr = []string{"HOME=" + t.TempDir(), "PATH=" + os.Getenv("PATH")}, &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("helm %s: %w\n%s%s", args, err, out, &stderr)
	}
	return string(out), nil
}

func runHelm(t *testing.T, args string) string {
	t.Helper()
	out, err := tryHelm(t, args)
	must(t, err)
	return out
}

// installation is what manifests amount to, however their roles are named and their rules grouped.
type installation struct {
	Rights  map[string]bool
	Objects map[string]any
	Args    []string
}

func readInstallation(t *testing.T, text string) installation {
	t.Helper()
	in := installation{Rights: map[string]bool{}, Objects: map[string]any{}}
	roles := map[string][]rbacv1.PolicyRule{}
	for _, obj := range decodeManifests(t, text) {
		decode := func(into any) { must(t, runtime.DefaultUnstructuredConverter.FromUnstructured(obj.Object, into)) }
		id := obj.GetKind() + "/" + obj.GetNamespace() + "/" + obj.GetName()
		switch obj.GetKind() {
		case "ServiceAccount":
		case "Deployment":
			var d appsv1.Deployment
			decode(&d)
			in.Args = d.Spec.Template.Spec.Containers[0].Args
		case "Role", "ClusterRole":
			var r rbacv1.Role
			decode(&r)
			roles[id] = r.Rules
		case "RoleBinding", "ClusterRoleBinding":
			var b rbacv1.RoleBinding
			decode(&b)
			for _, r := range rights(roles[b.RoleRef.Kind+"/"+b.Namespace+"/"+b.RoleRef.Name]...) {
				in.Rights[fmt.Sprint(b.Subjects, b.Namespace, r)] = true
			}
		default:
			annotations := obj.GetAnnotations()
			if delete(annotations, "helm.sh/resource-policy"); len(annotations) == 0 {
				annotations = nil
			}
			obj.SetAnnotations(annotations)
			in.Objects[id] = obj.Object
		}
	}
	return in
}

func testChartMatchesCommands(t *testing.T) {
	const serve = "--webhook-namespace=123" // YAML could take this namespace for a number
	tests := []struct {
		hooks                          int // the third one converts
		values, watch, webhooks, roles string
	}{
		{3, "replicas=1", "", serve, ""},
		{3, "rbac.namespaces={b,123,7},webhooks.certManager=true", "--namespaces=123,7,b", serve + " --webhook-cert-dir=/certs", ""},
		{0, "rbac.namespaces={a,b},rbac.blockOwnerDeletion=true", "--namespaces=a,b", "", "--block-owner-deletion"},
		{0, "sharded=true", "--sharded", "", ""},
		{2, "webhooks.enabled=false", "", "", ""},
		{3, "rbac.namespaced=true", "--namespaces=123", serve, ""},
	}
	dir := t.TempDir() // each chart replaces the last one
	for _, tt := range tests {
		opts := webhookOptions(t, "shop")
		opts.Webhooks = opts.Webhooks[:tt.hooks]
		printManifests(t, opts, "chart --to "+dir)
		runHelm(t, "lint --strict "+dir+" --set "+tt.values)
		flags := " " + tt.watch + " " + tt.webhooks
		printed := printManifests(t, opts, "crds "+tt.webhooks) + "---\n" + printManifests(t, opts, "rbac --service-account 123/shop --lease-namespace 123 "+tt.roles+flags)
		if tt.webhooks != "" {
			printed += "---\n" + printManifests(t, opts, "webhooks"+flags)
		}
		want := readInstallation(t, printed)
		want.Args = strings.Fields("run --health=:8081 --metrics=:8080 --lease-namespace=123" + flags)
		got := readInstallation(t, runHelm(t, "template it "+dir+" -n 123 --include-crds --set "+tt.values))
		if diff := cmp.Diff(want, got); diff != "" || len(got.Rights) == 0 {
			t.Errorf("%s: %d rights; -printed +chart:\n%s", tt.values, len(got.Rights), diff)
		}
		printManifests(t, opts, strings.Join(got.Args, " ")+" --help") // run has these flags
	}
}

func testChartRefusesValues(t *testing.T) {
	dir := t.TempDir()
	printManifests(t, webhookOptions(t, "shop"), "chart --to "+dir)
	for values, want := range map[string]string{
		"rbac.namespaced=true,rbac.namespaces={a}": "not both",
		"rbac.namespaces={a,}":                     `"" in rbac.namespaces is not a namespace`,
		"rbac.namespace=a":                         "rbac.namespace is unknown",
		"webhooks.enabled=false":                   "leave webhooks.enabled on",
	} {
		if _, err := tryHelm(t, "template it "+dir+" --set "+values); !contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", values, err, want)
		}
	}
}

// The pods of the plane are simulated, so the operator runs here, with the chart's account.
func testChartInstalls(t *testing.T) {
	f := &webhookFixture{fixture: setUp(t)}
	f.opts = webhookOptions(t, f.name)
	f.opts.Webhooks = f.opts.Webhooks[:2]
	f.opts.Chart = fstest.MapFS{
		"values.yaml":          {Data: []byte("thing: sample\n")},
		"templates/thing.yaml": {Data: fmt.Appendf(nil, "apiVersion: %s.armature.dev/v1\nkind: Ware\nmetadata:\n  namespace: %s\n  name: {{ .Values.thing }}\n", f.name, f.ns)},
	}
	dir, home := t.TempDir(), f.cluster.Namespace(t)
	must(t, f.mergePatch(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: home}}, `{"metadata":{"labels":{"pod-security.kubernetes.io/enforce":"restricted"}}}`))
	printManifests(t, f.opts, "chart --image example.com/it --to "+dir)
	release := fmt.Sprintf(" it %s -n %s --kubeconfig %s --set rbac.namespaces={%s}", dir, home, f.cluster.Kubeconfig(), f.ns)
	runHelm(t, "install"+release+",webhooks.enabled=false")
	runHelm(t, "upgrade"+release)
	f.WithWatch = f.cluster.Client(t, f.opts.Scheme...)
	armaturetest.Eventually(t, 2*time.Minute, func() string {
		pods := &corev1.PodList{}
		must(t, f.List(t.Context(), pods, client.InNamespace(home)))
		if !slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool { return p.Spec.Containers[0].Image == "example.com/it:1.2.3" }) {
			return "no pod of the operator is admitted"
		}
		return ""
	})
	s := operator.Settings{Config: f.cluster.Config(), LeaseIn: home, Webhooks: operator.WebhookSettings{Namespace: home, Address: armaturetest.FreeAddress()}}
	s.Config.Impersonate.UserName = "system:serviceaccount:" + home + ":" + f.name
	stop := f.startReplica(s)
	f.ready("ok")
	f.wait("sample", "Ready True Healthy")
	stop()

	runHelm(t, "upgrade"+release)
	configuration := untyped("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration")
	must(t, f.Get(t.Context(), client.ObjectKey{Name: f.name + "." + home}, configuration))
	if bundle, _, _ := unstructured.NestedString(configuration.Object["webhooks"].([]any)[0].(map[string]any), "clientConfig", "caBundle"); bundle == "" {
		t.Error("there is no caBundle after an upgrade")
	}
}

func TestChartMistakes(t *testing.T) {
	dir := t.TempDir()
	tests := []struct {
		args string
		own  fstest.MapFS
		exit int
		want string
	}{
		{"chart", nil, cli.Usage, "with --to"},
		{"chart --image it:1 --to " + dir, nil, cli.Usage, "image.tag"},
		{"chart --to " + dir, fstest.MapFS{"values.yaml": {Data: []byte("replicas: 1")}}, cli.Invalid, `"replicas" already set`},
		{"chart --to " + dir, fstest.MapFS{"templates/operator-rbac.yaml": {}}, cli.Invalid, "choose another name"},
	}
	for _, tt := range tests {
		_, stderr, exit := operator.Ask(t.Context(), operator.Options{Name: "shop", Chart: tt.own}, strings.Fields(tt.args)...)
		if written, _ := os.ReadDir(dir); exit != tt.exit || !contains(stderr, tt.want) || len(written) > 0 {
			t.Errorf("%s: exit %d, %q, wrote %v; want %d, %q", tt.args, exit, stderr, written, tt.exit, tt.want)
		}
	}
}
