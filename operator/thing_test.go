package operator_test

import (
	"context"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"go.opentelemetry.io/otel/trace"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/api"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

// thing is the custom resource of these tests.
type thing struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   thingSpec   `json:"spec,omitempty"`
	Status thingStatus `json:"status,omitempty"`
}

type thingSpec struct {
	Value    string          `json:"value,omitempty"`
	Patience metav1.Duration `json:"patience,omitzero"` // the schema accepts any text
}

type thingStatus struct {
	api.Status `json:",inline"`

	Endpoint string `json:"endpoint,omitempty"` // reported by a component
	Phase    string `json:"phase,omitempty"`    // written by others
}

func (x *thing) Conditions() *[]metav1.Condition { return &x.Status.Conditions }
func (x *thing) RuntimeStatus() *api.Status      { return &x.Status.Status }

func (x *thing) DeepCopyObject() runtime.Object {
	c := *x
	x.ObjectMeta.DeepCopyInto(&c.ObjectMeta)
	x.Status.Status.DeepCopyInto(&c.Status.Status)
	return &c
}

type thingList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []thing `json:"items"`
}

func (l *thingList) DeepCopyObject() runtime.Object {
	c := *l
	c.Items = nil
	for _, x := range l.Items {
		c.Items = append(c.Items, *x.DeepCopyObject().(*thing))
	}
	return &c
}

// blunt is a kind whose conditions are not a list-map.
type blunt struct{ thing }

func (x *blunt) DeepCopyObject() runtime.Object {
	return &blunt{*x.thing.DeepCopyObject().(*thing)}
}

type bluntList struct{ thingList }

func (l *bluntList) DeepCopyObject() runtime.Object {
	return &bluntList{*l.thingList.DeepCopyObject().(*thingList)}
}

// mate is a second kind like thing.
type mate struct{ thing }

func (x *mate) DeepCopyObject() runtime.Object { return &mate{*x.thing.DeepCopyObject().(*thing)} }

type mateList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []mate `json:"items"`
}

func (l *mateList) DeepCopyObject() runtime.Object {
	c := *l
	c.Items = nil
	for _, x := range l.Items {
		c.Items = append(c.Items, *x.DeepCopyObject().(*mate))
	}
	return &c
}

func addThings(scheme *runtime.Scheme) error {
	gv := schema.GroupVersion{Group: "test.armature.dev", Version: "v1"}
	scheme.AddKnownTypeWithName(gv.WithKind("Thing"), &thing{})
	scheme.AddKnownTypeWithName(gv.WithKind("ThingList"), &thingList{})
	scheme.AddKnownTypeWithName(gv.WithKind("Mate"), &mate{})
	scheme.AddKnownTypeWithName(gv.WithKind("MateList"), &mateList{})
	scheme.AddKnownTypeWithName(gv.WithKind("Blunt"), &blunt{})
	scheme.AddKnownTypeWithName(gv.WithKind("BluntList"), &bluntList{})
	metav1.AddToGroupVersion(scheme, gv)
	return nil
}

type builder = func(*thing, *resource.Facts) ([]component.Component, error)

var configMaps = operator.Kinds{
	Owns:  []object.Object{&corev1.ConfigMap{}},
	Reads: []object.Object{&corev1.Secret{}},
}

// fixture is one operator in one namespace.
type fixture struct {
	*testing.T
	client.WithWatch

	cluster *armaturetest.Cluster
	ns      string
	name    string   // of the operator
	former  []string // former field managers
	crds    []fs.FS  // its definitions
	scheme  []func(*runtime.Scheme) error
	limits  operator.Limits
	more    []operator.Controller // besides the one for things
	health  string                // address; empty for none
	metrics string                // address; empty for none
	ownOnly bool                  // see operator.Settings
	traces  trace.TracerProvider
	others  []string         // more namespaces to watch
	elected bool             // with a lease in its namespace
	now     func() time.Time // nil means the system clock
}

// installOnce installs the definitions that all tests share.
var installOnce sync.Once

// setUp creates a namespace on the shared server.
func setUp(t *testing.T) *fixture {
	t.Helper()
	t.Parallel()
	cluster := armaturetest.Server(t)
	installOnce.Do(func() { cluster.InstallCRDs(t, os.DirFS("../testdata/crd")) })
	ns := cluster.Namespace(t)
	return &fixture{T: t, WithWatch: cluster.Client(t, addThings), cluster: cluster, ns: ns, name: "op-" + ns}
}

// run runs an operator for things until the test ends.
func (f *fixture) run(kinds operator.Kinds, build builder) {
	f.Helper()
	f.runWith(kinds, build, func(*rest.Config) {})
}

// runWith is run with a change of the client configuration.
func (f *fixture) runWith(kinds operator.Kinds, build builder, change func(*rest.Config)) {
	f.Helper()
	f.Cleanup(f.startWith(kinds, build, change))
}

// start is run with a function to stop the operator earlier.
func (f *fixture) start(kinds operator.Kinds, build builder) (stop func()) {
	f.Helper()
	return f.startWith(kinds, build, func(*rest.Config) {})
}

func (f *fixture) startWith(kinds operator.Kinds, build builder, change func(*rest.Config)) (stop func()) {
	f.Helper()
	cfg := f.cluster.Config()
	change(cfg)
	ctx, cancel := context.WithCancel(f.Context())
	ended := make(chan error, 1)
	settings := operator.Settings{Config: cfg, Namespaces: append([]string{f.ns}, f.others...), Resync: 200 * time.Millisecond, Health: f.health, Metrics: f.metrics, OwnOnly: f.ownOnly, Now: f.now}
	if f.elected {
		settings.LeaseIn = f.ns
	}
	go func() {
		controllers := append([]operator.Controller{operator.For(build, kinds).Limited(f.limits)}, f.more...)
		ended <- operator.Run(ctx, operator.Options{
			Name: f.name, Scheme: append([]func(*runtime.Scheme) error{addThings}, f.scheme...), Controllers: controllers, FormerManagers: f.former, CRDs: f.crds, Traces: f.traces,
		}, settings)
	}()
	return sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			f.Errorf("the operator ended with: %v", err)
		}
	})
}

func (f *fixture) create(name, value string) *thing {
	f.Helper()
	x := &thing{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: name}, Spec: thingSpec{Value: value}}
	if err := f.Create(f.Context(), x); err != nil {
		f.Fatal(err)
	}
	return x
}

// edit changes the value of a thing, even if its status has changed meanwhile.
func (f *fixture) edit(x *thing, value string) {
	f.Helper()
	base := x.DeepCopyObject().(*thing)
	x.Spec.Value = value
	if err := f.Patch(f.Context(), x, client.MergeFrom(base)); err != nil {
		f.Fatal(err)
	}
}

// wait waits for a condition of the thing: "Ready True Healthy", optionally followed by a part
// of its message.
func (f *fixture) wait(name, want string) {
	f.Helper()
	f.waitFor(&thing{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: name}}, want)
}

// waitFor is wait for an object of any kind.
func (f *fixture) waitFor(x component.Owner, want string) {
	f.Helper()
	words := append(strings.SplitN(want, " ", 4), "")
	armaturetest.AwaitCondition(f, f, x, metav1.Condition{Type: words[0], Status: metav1.ConditionStatus(words[1]), Reason: words[2], Message: words[3]})
}

// answer runs a command of the operator in the namespace, and returns its output and exit
// status.
func (f *fixture) answer(kinds operator.Kinds, build builder, args ...string) (string, int) {
	f.Helper()
	if !slices.Contains(args, "--kubeconfig") {
		args = append(args, "--kubeconfig", f.cluster.Kubeconfig())
	}
	stdout, stderr, exit := operator.Ask(f.Context(), operator.Options{
		Name: f.name, Version: "1", Scheme: []func(*runtime.Scheme) error{addThings}, Controllers: []operator.Controller{operator.For(build, kinds)},
	}, append(args, "-n", f.ns)...)
	return strings.ReplaceAll(stdout+stderr, f.ns, "NAMESPACE"), exit
}

func (f *fixture) configMap(name string) *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: name}}
}

// holding returns a component with one ConfigMap that has the thing's value.
func holding(x *thing, name string) component.Component {
	return component.Component{Name: "store", Condition: "StoreReady", Resources: []component.Resource{
		resource.Manage(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: x.Namespace, Name: name}, Data: map[string]string{"value": x.Spec.Value}}),
	}}
}

// absent is a kind that no server serves.
type absent struct{ thing }

func (x *absent) DeepCopyObject() runtime.Object { return &absent{*x.thing.DeepCopyObject().(*thing)} }

func addAbsent(scheme *runtime.Scheme) error {
	scheme.AddKnownTypeWithName(schema.GroupVersionKind{Group: "test.armature.dev", Version: "v1", Kind: "Absent"}, &absent{})
	return nil
}

func contains(s, part string) bool { return strings.Contains(s, part) }

func TestMain(m *testing.M) {
	if os.Getenv(canaryName) != "" {
		runCanaryOperator()
	}
	ctrl.SetLogger(logr.Discard())
	os.Exit(m.Run())
}
