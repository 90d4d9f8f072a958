package cluster

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/util/jsonpath"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/api"
	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// store is the custom resource of the product in these tests.
type store struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		v1alpha1.ClusterSpec `json:",inline"`

		Roles map[string]*v1alpha1.RoleOf[storeConfig] `json:"roles"`
	} `json:"spec"`
	Status v1alpha1.ClusterStatus `json:"status"`
}

type storeConfig struct {
	v1alpha1.Config `json:",inline"`

	Mode   *string           `json:"mode,omitempty"`
	Limits map[string]string `json:"limits,omitempty" merge:"deep"`
	Zones  []string          `json:"zones,omitempty" merge:"replace"`
	Login  map[string]string `json:"login,omitempty" merge:"atomic"`
}

func (s *store) Conditions() *[]metav1.Condition { return &s.Status.Conditions }
func (s *store) RuntimeStatus() *api.Status      { return &s.Status.Status }

func (s *store) DeepCopyObject() runtime.Object {
	copied := &store{}
	_ = json.Unmarshal([]byte(toJSON(s)), copied)
	return copied
}

type (
	storeProduct = Product[*store, storeConfig]
	storeCluster = Cluster[*store, storeConfig]
	storeCatalog = Catalog[storeConfig]
	storeGroup   = Group[storeConfig]
)

func toJSON(value any) string {
	text, _ := json.Marshal(value)
	return string(text)
}

func parse[V any](text string) (value V) {
	if err := yaml.UnmarshalStrict([]byte(text), &value); err != nil {
		panic(fmt.Sprintf("%.300s: %v", text, err))
	}
	return value
}

func declareStore(name string) storeCatalog {
	defaults := parse[storeConfig](`{mode: default, limits: {a: "1"}, zones: [east], login: {user: u}, resources: {cpu: {min: 100m, max: 1}, memory: {limit: 1000Mi}}}`)
	defaults.Affinity = SpreadOverNodes(name, "db")
	return storeCatalog{Roles: []Role[storeConfig]{
		{
			Name: "db", Defaults: &defaults, ServicePorts: []string{"sql"}, MetricsPort: "stats", JVMArgumentsFile: "jvm.config", DataVolumes: []DataVolume{{MountPath: "/data"}},
			Container: parse[corev1.Container](`{command: [serve], ports: [{name: sql, containerPort: 5000}, {name: stats, containerPort: 9000}],
				env: [{name: Z, value: z}, {name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}`),
		},
		{Name: "web", Workload: workload.Deployment},
		{Name: "agent", Workload: workload.DaemonSet, Optional: true},
		{Name: "load", Workload: workload.Job, Optional: true},
	}}
}

func deriveStore(g *storeGroup) Derived {
	if g.Role != "db" {
		return Derived{}
	}
	heap, _ := g.HeapMiB(0.8)
	own := g.Config
	own.Config = v1alpha1.Config{}
	return Derived{Files: []configfile.File{
		{Path: "db.properties", Values: map[string]any{"mode": *cmp.Or(own.Mode, new("none")), "port": 5000}},
		{Path: "own.json", Text: toJSON(own)},
		{Path: "jvm.config", Lines: []string{"-server", fmt.Sprintf("-Xmx%dm", heap)}},
	}}
}

// given describes a cluster c with the role groups db/a and web/b. Its strings are YAML fields.
type given struct {
	name, meta, spec string
	role, group      string // of db and db/a
	roles, groups    string // beside db and db/a

	product func(*storeProduct)
	catalog func(*storeCatalog)
	derived func(*Derived) // of the role db
	objects []object.Object
}

func (in given) owner() *store {
	return parse[*store](fmt.Sprintf(`{metadata: {name: %s, namespace: ns, %s}, spec: {roles: {db: {roleGroups: {a: {%s}, %s}, %s}, web: {roleGroups: {b: {}}}, %s}, %s}}`,
		cmp.Or(in.name, "c"), in.meta, in.group, in.groups, in.role, in.roles, in.spec))
}

func (in given) describeProduct() storeProduct {
	p := storeProduct{
		Name: "store", Image: v1alpha1.Image{Repo: "example.com/x", ProductVersion: "1.0"},
		AddToScheme: func(s *runtime.Scheme) error {
			s.AddKnownTypeWithName(schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "Store"}, &store{})
			return nil
		},
		Spec: func(s *store) Spec[storeConfig] {
			return Spec[storeConfig]{ClusterSpec: s.Spec.ClusterSpec, Roles: maps.Clone(s.Spec.Roles)}
		},
		Declare: func(c *storeCluster, _ *resource.Facts) (storeCatalog, error) {
			catalog := declareStore(c.Owner.Name)
			if in.catalog != nil {
				in.catalog(&catalog)
			}
			return catalog, nil
		},
		Derive: func(_ *storeCluster, g *storeGroup, _ *resource.Facts) (Derived, error) {
			derived := deriveStore(g)
			if in.derived != nil && g.Role == "db" {
				in.derived(&derived)
			}
			return derived, nil
		},
	}
	if in.product != nil {
		in.product(&p)
	}
	return p
}

func (in given) operator() *Operator[*store, storeConfig] { return MustNew(in.describeProduct()) }

// simulate runs the first pass.
func (in given) simulate(t *testing.T) *armaturetest.Sim[*store] {
	t.Helper()
	o := in.operator()
	sim := armaturetest.Simulate(t, armaturetest.World{Scheme: o.scheme, Objects: in.objects}, in.owner(), o.Components)
	sim.Pass()
	return sim
}

// changeTo gives the simulated cluster the spec and labels of another, and runs a pass.
func changeTo(sim *armaturetest.Sim[*store], in given) {
	sim.Change("the user edits the cluster", func(s *store) { s.Spec, s.Labels = in.owner().Spec, in.owner().Labels })
	sim.Pass()
}

// render returns what can be built, and the errors of the rest.
func render(t *testing.T, o *Operator[*store, storeConfig], owner *store) (string, error) {
	t.Helper()
	world := armaturetest.World{Scheme: o.scheme}
	components, err := o.Components(owner, world.Facts(t))
	for _, c := range components {
		err = errors.Join(err, c.Err)
	}
	return world.Render(t, slices.DeleteFunc(components, func(c component.Component) bool { return c.Err != nil })...), err
}

// Beginnings of queries, which are an object and a JSONPath.
const (
	inSet   = "StatefulSet/c-db-a "
	inPod   = inSet + ".spec.template.spec"
	inMain  = inPod + ".containers[0]"
	inFiles = "ConfigMap/c-db-a .data"
)

// wants has YAML values by query. Several results are joined by spaces, and none is empty.
type wants map[string]string

func (w wants) check(t *testing.T, sim *armaturetest.Sim[*store]) {
	t.Helper()
	for query, want := range w {
		name, path, _ := strings.Cut(query, " ")
		var got bytes.Buffer
		if obj := sim.Object(name); obj == nil {
			got.WriteString("absent")
		} else if p := jsonpath.New("").AllowMissingKeys(true); p.Parse("{"+path+"}") != nil || p.Execute(&got, parse[any](toJSON(obj))) != nil {
			t.Fatalf("bad query %s", query)
		}
		if got.String() != want && !gocmp.Equal(parse[any](got.String()), parse[any](want)) {
			t.Errorf("%s is %s, want %s\n%s", query, &got, want, sim.Condition(component.Ready).Message)
		}
	}
}

type row struct {
	name string
	in   given
	want wants
}

func runRows(t *testing.T, rows []row) {
	t.Helper()
	for _, r := range rows {
		t.Run(r.name, func(t *testing.T) { r.want.check(t, r.in.simulate(t)) })
	}
}

func podSpec(fields string) string { return "podOverrides: {spec: {" + fields + "}}" }

func mainContainer(fields string) string { return podSpec("containers: [{" + fields + "}]") }

func mountAt(path string) string {
	return podSpec("volumes: [{name: v, emptyDir: {}}], containers: [{volumeMounts: [{name: v, mountPath: " + path + "}]}]")
}

func patchSet(fields string) string {
	return "objectOverrides: [{kind: StatefulSet, metadata: {name: c-db-a}, spec: {" + fields + "}}]"
}

const (
	onLinux  = `affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: os, operator: In, values: [linux]}]}]}}}`
	together = `affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone}]}}`
)
