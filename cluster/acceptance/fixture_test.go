// These tests follow product clusters through their life, on an API server with simulated pods.
package acceptance_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	authorizationv1 "k8s.io/api/authorization/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/jsonpath"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/acceptance/internal/testapi"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/passes"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

type (
	product = cluster.Product[*testapi.Store, v1alpha1.Config]
	view    = cluster.Cluster[*testapi.Store, v1alpha1.Config]
	catalog = cluster.Catalog[v1alpha1.Config]
	role    = cluster.Role[v1alpha1.Config]
	group   = cluster.Group[v1alpha1.Config]
	hook    = cluster.Hook[v1alpha1.Config]
	scope   = cluster.Scope[v1alpha1.Config]
	option  = func(*product)
)

const (
	programVariable = "STORE_TEST_OPERATOR" // turns the test binary into the operator with this name
	minimalProgram  = "minimal"             // the name of one without optional features
	deadline        = 2 * time.Minute
)

func TestMain(m *testing.M) {
	if name := os.Getenv(programVariable); name != "" {
		opts := newOperator(withPodRules).Options()
		if name == minimalProgram {
			opts = newOperator(func(p *product) { p.Kinds.Owns = nil }).Options()
		}
		opts.Name = name
		operator.Main(opts)
	}
	ctrl.SetLogger(logr.Discard())
	flag.Set("test.parallel", "8") // the tests mostly wait
	os.Exit(m.Run())
}

var addToScheme = addToGroup("acceptance.armature.dev")

func addToGroup(name string) func(*runtime.Scheme) error {
	return func(s *runtime.Scheme) error {
		gv := schema.GroupVersion{Group: name, Version: "v1"}
		s.AddKnownTypes(gv, &testapi.Store{}, &testapi.StoreList{})
		metav1.AddToGroupVersion(s, gv)
		return nil
	}
}

// newOperator returns a product with one role for each kind of workload.
func newOperator(options ...option) *cluster.Operator[*testapi.Store, v1alpha1.Config] {
	p := product{
		Name: "store", AddToScheme: addToScheme, CRDs: os.DirFS("testdata"), Image: v1alpha1.Image{Repo: "example.com/team", ProductVersion: "1"},
		Kinds: operator.Kinds{Owns: []object.Object{&corev1.Secret{}}},
		Spec:  func(s *testapi.Store) cluster.Spec[v1alpha1.Config] { return cluster.SpecOf(s.Spec) },
		Declare: func(*view, *resource.Facts) (catalog, error) {
			return catalog{Discovery: map[string]string{"port": "80"}, Roles: []role{
				{Name: "db", Container: corev1.Container{Ports: []corev1.ContainerPort{{Name: "sql", ContainerPort: 80}}}, ServicePorts: []string{"sql"}, DataVolumes: []cluster.DataVolume{{MountPath: "/data"}}},
				{Name: "web", Optional: true, Workload: workload.Deployment},
				{Name: "agent", Optional: true, Workload: workload.DaemonSet},
				{Name: "task", Optional: true, Workload: workload.Job},
			}}, nil
		},
		Derive: func(*view, *group, *resource.Facts) (cluster.Derived, error) {
			return cluster.Derived{Files: []configfile.File{
				{Path: "main.properties", Values: map[string]any{"cache": "small"}},
				{Path: "log.properties", Values: map[string]any{"level": "info"}, Reloadable: true},
			}}, nil
		},
	}
	for _, o := range options {
		o(&p)
	}
	return cluster.MustNew(p)
}

// withCatalog edits the catalog. Tests switch features of the product by annotations of the cluster.
func withCatalog(edit func(c *catalog, annotations map[string]string)) option {
	return func(p *product) {
		declare := p.Declare
		p.Declare = func(v *view, facts *resource.Facts) (catalog, error) {
			c, err := declare(v, facts)
			edit(&c, v.Owner.Annotations)
			return c, err
		}
	}
}

func withDerived(edit func(*cluster.Derived, *view, *group, *resource.Facts) error) option {
	return func(p *product) {
		derive := p.Derive
		p.Derive = func(v *view, g *group, facts *resource.Facts) (cluster.Derived, error) {
			d, _ := derive(v, g, facts)
			err := edit(&d, v, g, facts)
			return d, err
		}
	}
}

func withHooks(hooks ...hook) option {
	return withCatalog(func(c *catalog, _ map[string]string) { c.Hooks = append(c.Hooks, hooks...) })
}

// withPodRules lets pods read the resource in the annotation reads.
func withPodRules(p *product) {
	p.PodRules = func(s *testapi.Store) []rbacv1.PolicyRule {
		if s.Annotations["reads"] == "" {
			return nil
		}
		return []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{s.Annotations["reads"]}, Verbs: []string{"get"}}}
	}
}

var withExtraJob = withDerived(func(d *cluster.Derived, _ *view, g *group, _ *resource.Facts) error {
	job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Name: g.ObjectName + "-init"}}
	job.Spec.Template.Spec = corev1.PodSpec{RestartPolicy: corev1.RestartPolicyNever, Containers: []corev1.Container{{Name: "init", Image: "init"}}}
	d.Objects = append(d.Objects, job)
	return nil
})

// fixture is an operator in a namespace of its own. Objects are named Kind/name, and the cluster is Store/c.
type fixture struct {
	testing.TB

	server  *armaturetest.Cluster
	client  client.Client
	ns      string // also the name of the operator
	user    string
	network armaturetest.Network
	leap    atomic.Int64 // how far the operator's clock is ahead
	stop    func()
	ownOnly bool
}

var (
	install      sync.Once
	sharedClient client.Client
	printedRules []rbacv1.PolicyRule
)

// newFixture prepares an operator that has only the permissions which its command rbac prints.
func newFixture(tb testing.TB, namespace string) *fixture {
	tb.Helper()
	f := &fixture{TB: tb, server: armaturetest.Server(tb), ns: namespace, user: "store-operator"}
	install.Do(func() {
		f.server.InstallCRDs(tb, os.DirFS("testdata"))
		sharedClient = f.server.Client(tb, addToScheme)
		printedRules = f.printRules()
		f.grant(printedRules)
	})
	f.client = sharedClient
	return f
}

func (f *fixture) printRules() (rules []rbacv1.PolicyRule) {
	f.Helper()
	var roles rbacv1.ClusterRoleList
	f.must(json.Unmarshal([]byte(f.command("rbac", "-o", "json")), &roles))
	for _, r := range roles.Items {
		rules = append(rules, r.Rules...)
	}
	return rules
}

func (f *fixture) grant(rules []rbacv1.PolicyRule) {
	f.Helper()
	r := &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{GenerateName: "store-"}, Rules: rules}
	f.must(sharedClient.Create(f.Context(), r))
	f.must(sharedClient.Create(f.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: r.Name}, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: r.Name}, Subjects: []rbacv1.Subject{{Kind: "User", Name: f.user}},
	}))
	f.await("the role counts", func() bool {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{User: f.user, ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: "list", Resource: "services"}}}
		return sharedClient.Create(f.Context(), review) == nil && review.Status.Allowed
	})
}

func prepare(t *testing.T) *fixture {
	t.Helper()
	t.Parallel()
	return newFixture(t, armaturetest.Server(t).Namespace(t))
}

// start runs the operator, and creates a cluster with the roles.
func start(t *testing.T, roles string, options ...option) *fixture {
	t.Helper()
	f := prepare(t)
	f.create("Store/c", "spec: {roles: {"+roles+"}}")
	f.restart(options...)
	return f
}

func (f *fixture) restart(options ...option) {
	f.run(newOperator(options...).Options(), f.server.Config())
}

func (f *fixture) run(opts operator.Options, cfg *rest.Config) {
	if f.stop != nil {
		f.stop()
	}
	opts.Name, opts.FormerManagers, cfg.Impersonate.UserName = f.ns, []string{"operator-go"}, f.user
	f.network.Wrap(cfg)
	ctx, cancel := context.WithCancel(f.Context())
	var running sync.WaitGroup
	running.Go(func() {
		now := func() time.Time { return time.Now().Add(time.Duration(f.leap.Load())) }
		if err := operator.Run(ctx, opts, operator.Settings{Config: cfg, Namespaces: []string{f.ns}, OwnOnly: f.ownOnly, Now: now}); err != nil && ctx.Err() == nil {
			f.Errorf("the operator ended: %v", err)
		}
	})
	f.stop = func() { cancel(); running.Wait() }
	f.Cleanup(f.stop)
}

// advance moves the operator's clock, and starts a pass.
func (f *fixture) advance(d time.Duration) {
	f.leap.Add(int64(d))
	passes.Trigger(f.ns)
}

func (f *fixture) runPasses(n int) {
	f.Helper()
	n += armaturetest.Passes(f, f.ns)
	f.await("the passes have run", func() bool { f.advance(0); return armaturetest.Passes(f, f.ns) > n })
}

func (f *fixture) command(args ...string) string {
	f.Helper()
	cmd := exec.CommandContext(f.Context(), os.Args[0], args...)
	cmd.Env, cmd.Stderr = append(os.Environ(), programVariable+"="+f.ns, "KUBECONFIG="+f.server.Kubeconfig()), f.Output()
	out, err := cmd.Output()
	if len(out) == 0 {
		f.Fatalf("%v printed nothing: %v", args, err)
	}
	return string(out)
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

var apiGroups = map[string]string{
	"Store": "acceptance.armature.dev", "Depot": "acceptance.armature.dev", "StatefulSet": "apps", "Deployment": "apps", "DaemonSet": "apps", "ControllerRevision": "apps", "Job": "batch",
	"PodDisruptionBudget": "policy", "Role": rbacv1.GroupName, "RoleBinding": rbacv1.GroupName,
}

const claims = "PersistentVolumeClaim"

func (f *fixture) newObject(id, content string) *unstructured.Unstructured {
	f.Helper()
	obj := &unstructured.Unstructured{}
	f.must(yaml.Unmarshal([]byte("{"+content+"}"), &obj.Object))
	kind, name, _ := strings.Cut(id, "/")
	obj.SetGroupVersionKind(schema.GroupVersionKind{Group: apiGroups[kind], Version: "v1", Kind: kind})
	obj.SetNamespace(f.ns)
	obj.SetName(name)
	return obj
}

func (f *fixture) create(id, content string, opts ...client.CreateOption) {
	f.Helper()
	f.must(f.client.Create(f.Context(), f.newObject(id, content), opts...))
}

func (f *fixture) delete(id string, opts ...client.DeleteOption) {
	f.Helper()
	f.must(f.client.Delete(f.Context(), f.newObject(id, ""), opts...))
}

// patch merges YAML into an object.
func (f *fixture) patch(id, content string) {
	f.Helper()
	f.must(f.client.Patch(f.Context(), f.newObject(id, content), client.Merge))
}

func (f *fixture) setSpec(content string)  { f.Helper(); f.patch("Store/c", "spec: {"+content+"}") }
func (f *fixture) setRoles(content string) { f.Helper(); f.setSpec("roles: {" + content + "}") }
func (f *fixture) annotate(content string) {
	f.Helper()
	f.patch("Store/c", "metadata: {annotations: {"+content+"}}")
}

// db returns the role db with the role group a.
func db(content string) string { return "db: {roleGroups: {a: {" + content + "}}}" }

// get evaluates a JSONPath template on Kind/name, or on the list of a Kind.
func (f *fixture) get(id, template string) string {
	f.Helper()
	obj := f.newObject(id, "")
	if obj.GetName() == "" {
		list := &unstructured.UnstructuredList{Object: obj.Object}
		f.must(f.client.List(f.Context(), list, client.InNamespace(f.ns)))
		obj.Object = list.UnstructuredContent()
	} else if err := f.client.Get(f.Context(), client.ObjectKeyFromObject(obj), obj); err != nil {
		f.must(client.IgnoreNotFound(err))
		return "absent"
	}
	var out strings.Builder
	path := jsonpath.New(id).AllowMissingKeys(true)
	f.must(path.Parse(template))
	f.must(path.Execute(&out, obj.Object))
	return out.String()
}

// Templates for lists.
const (
	names = "{.items[*].metadata.name}"
	uids  = "{.items[*].metadata.uid}{.items[*].metadata.deletionTimestamp}"
)

func (f *fixture) poll(check func() string) {
	f.Helper()
	for end, pause := time.Now().Add(deadline), 20*time.Millisecond; ; pause = min(2*pause, 400*time.Millisecond) {
		problem := check()
		if problem == "" {
			return
		}
		if time.Now().After(end) {
			f.Fatal(problem, f.get("Store/c", `{range .status.conditions[*]}{"\n"}{.type} {.status} {.reason}: {.message}{end}`))
		}
		time.Sleep(pause)
	}
}

func (f *fixture) await(what string, isDone func() bool) {
	f.Helper()
	f.poll(func() string {
		if isDone() {
			return ""
		}
		return "waited in vain until " + what
	})
}

// expect waits until get returns the text.
func (f *fixture) expect(id, template, want string) {
	f.Helper()
	f.poll(func() string {
		if got := f.get(id, template); got != want {
			return fmt.Sprintf("%s %s is %q, want %q", id, template, got, want)
		}
		return ""
	})
}

// expectConditions waits until the cluster has all the conditions at once.
func (f *fixture) expectConditions(want ...string) {
	f.Helper()
	f.poll(func() string {
		s := &testapi.Store{}
		f.must(f.client.Get(f.Context(), client.ObjectKey{Namespace: f.ns, Name: "c"}, s))
		return findMismatch(s, want)
	})
}

// findMismatch compares current conditions with texts of the form "Type Status[ Reason][: part of the message]".
func findMismatch(s *testapi.Store, want []string) string {
	for _, w := range want {
		head, message, _ := strings.Cut(w, ": ")
		c, _ := condition.Current(s.Status.Conditions, strings.Fields(head)[0], s.Generation)
		if got := fmt.Sprintf("%s %s %s ", c.Type, c.Status, c.Reason); !strings.HasPrefix(got, head+" ") || !strings.Contains(c.Message, message) {
			return fmt.Sprintf("got %s(%s), want %s", got, c.Message, w)
		}
	}
	return ""
}

func (f *fixture) expectReady() {
	f.Helper()
	f.expectConditions("Ready True", "Available True Available", "Progressing False NoRollout", "Degraded False NoFault", "ReconcileComplete True ReconcileComplete", "Paused False NotPaused")
}

// keep returns a function that checks that get still returns what it returns now.
func (f *fixture) keep(id, template string) func() {
	f.Helper()
	before := f.get(id, template)
	return func() {
		f.Helper()
		if after := f.get(id, template); after != before || before == "" || before == "absent" {
			f.Errorf("%s %s was %q, and is %q", id, template, before, after)
		}
	}
}

// holdObject keeps an object from disappearing until the returned function is called.
func (f *fixture) holdObject(id string) (release func()) {
	f.Helper()
	f.patch(id, "metadata: {finalizers: [example.com/hold]}")
	return func() { f.Helper(); f.patch(id, "metadata: {finalizers: null}") }
}

// listWrites returns the operator's successful writes to the cluster's objects.
func (f *fixture) listWrites(verb string) []string {
	var all []string
	for _, w := range f.network.Writes() {
		if kind, _, _ := strings.Cut(w.Resource, "."); w.Verb == verb && w.Code < 300 && kind != "stores" {
			all = append(all, kind+"/"+w.Name)
		}
	}
	return all
}

func (f *fixture) expectMetric(name string, want float64) {
	f.Helper()
	f.await(fmt.Sprint(name, " is ", want), func() bool { return readMetric(name, f.ns) == want })
}

// readMetric returns the value or count of the series that has a label with the value; -1 if there is none.
func readMetric(name, labelValue string) float64 {
	families, _ := metrics.Registry.Gather()
	for _, family := range families {
		for _, m := range family.GetMetric() {
			for _, label := range m.GetLabel() {
				if family.GetName() == name && label.GetValue() == labelValue {
					return m.GetGauge().GetValue() + m.GetCounter().GetValue() + float64(m.GetHistogram().GetSampleCount())
				}
			}
		}
	}
	return -1
}

func assertContains(tb testing.TB, text string, parts ...string) {
	tb.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			tb.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

func assertEqual[V comparable](tb testing.TB, what string, got, want V) {
	tb.Helper()
	if got != want {
		tb.Errorf("%s: got %v, want %v", what, got, want)
	}
}
