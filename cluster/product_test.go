package cluster

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/workload"
	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

func TestNew(t *testing.T) {
	type untagged struct {
		v1alpha1.Config `json:",inline"`

		List []string          `json:"list"`
		Map  map[string]string `json:"map"`
	}
	_, err := New(Product[*store, untagged]{})
	wantText(t, err, "AddToScheme is required", "Spec is required", "Declare is required", "its Name must", "list: ", "map: ")
	_, err = New(given{product: func(p *storeProduct) { p.Name = "My Store" }}.describeProduct())
	wantText(t, err, `product "My Store": its Name must`)
}

func TestCatalogValidate(t *testing.T) {
	for want, roles := range map[string]string{
		"declares no role":                          ``,
		"it is declared twice":                      `{name: a}, {name: a}`,
		"its name is no DNS label":                  `{name: A}`,
		"its container sets image":                  `{name: a, container: {args: [x]}}`,
		"a port has no name":                        `{name: a, container: {ports: [{containerPort: 1}]}}`,
		`its container has no port ""`:              `{name: a, servicePorts: [""]}`,
		`its container has no port "m"`:             `{name: a, metricsPort: m}`,
		"data volume data has no mount path":        `{name: a, dataVolumes: [{}]}`,
		"the name of data volume log is taken":      `{name: a, dataVolumes: [{name: log, mountPath: /l}]}`,
		"the name of data volume L is no DNS label": `{name: a, dataVolumes: [{name: L, mountPath: /l}]}`,
		"defaults.affinity.near":                    `{name: a, defaults: {affinity: {near: {}}}}`,
	} {
		wantText(t, parse[storeCatalog]("roles: ["+roles+"]").Validate(), want)
	}
}

// fullCluster has every kind of object that the package builds.
var fullCluster = given{
	meta: "labels: {team: blue}", group: "replicas: 3, config: {resources: {volumes: {wal: {capacity: 1Gi}}}}", roles: "agent: {roleGroups: {a: {}}}, load: {roleGroups: {a: {replicas: 2}}}",
	product: func(p *storeProduct) {
		grantRules(p)
		p.Kinds.Owns = []object.Object{&corev1.Secret{}}
	},
	catalog: func(c *storeCatalog) {
		c.Discovery = map[string]string{"url": "c-db-a:5000"}
		c.Secrets = []GeneratedSecret{{Name: "c-key", Values: []resource.Generator{resource.NewGenerator("data.key", func(io.Reader) ([]byte, error) { return []byte("k"), nil })}}}
		c.Roles[0].DataVolumes = append(c.Roles[0].DataVolumes, parse[DataVolume](`{name: wal, mountPath: /wal, accessMode: ReadWriteOncePod, labels: {backup: never}, annotations: {note: fast}}`))
	},
	derived: func(d *Derived) {
		d.Files = append(d.Files, configfile.File{Path: "auth/users.txt", Text: "nobody", Sensitive: true})
		d.Objects = []object.Object{parse[*corev1.ConfigMap]("metadata: {name: extra}")}
	},
}

func TestFullCluster(t *testing.T) {
	text, err := render(t, fullCluster.operator(), fullCluster.owner())
	if err != nil {
		t.Fatal(err)
	}
	armaturetest.Golden(t, "testdata/cluster.yaml", text)
}

func (in given) declarations(t *testing.T) []resource.Declaration {
	t.Helper()
	components, err := in.operator().Components(in.owner(), armaturetest.World{Objects: in.objects}.Facts(t))
	if err != nil {
		t.Fatal(err)
	}
	var all []resource.Declaration
	for _, c := range components {
		for _, r := range c.Resources {
			all = append(all, r.Declaration())
		}
	}
	return all
}

func TestEveryObjectIsOwnedAndTakesOverrides(t *testing.T) {
	in, o, want := fullCluster, fullCluster.operator(), wants{}
	for _, d := range in.declarations(t) {
		key, _ := object.KeyOf(o.scheme, d.Object)
		if !slices.ContainsFunc(o.kinds().Owns, func(owned object.Object) bool { return fmt.Sprintf("%T", owned) == fmt.Sprintf("%T", d.Object) }) {
			t.Errorf("the operator does not declare the kind of %s", key)
		}
		if !slices.Contains(protectedKinds, key.GVK.Kind) {
			in.spec += fmt.Sprintf("{kind: %s, metadata: {name: %s, labels: {team: red}}},", key.GVK.Kind, key.Name)
			want[key.GVK.Kind+"/"+key.Name+" .metadata.labels.team"] = "red"
		}
	}
	in.spec = "objectOverrides: [" + in.spec + "]"
	want.check(t, in.simulate(t))
}

func TestFormerKindRunsUntilNewOneIsReady(t *testing.T) {
	kind := workload.Deployment
	sim := given{catalog: func(c *storeCatalog) { c.Roles[1].Workload = kind }}.simulate(t)
	kind = workload.DaemonSet
	sim.Pass()
	sim.Pass()
	wants{"Deployment/c-web-b .metadata.namespace": "ns"}.check(t, sim)
	sim.Ready("DaemonSet/c-web-b")
	sim.Pass()
	wants{"Deployment/c-web-b": "absent"}.check(t, sim)
}

func TestLabels(t *testing.T) {
	sim := given{}.simulate(t)
	sim.Set("ServiceAccount/store-c", `{"metadata": {"labels": {"foreign": "kept"}}}`)
	reserved := []string{"metrics.kubedoop.dev/service", "pdb.kubedoop.dev/role", "pdb.kubedoop.dev/role-group", "service.armature.dev/slot", "armature.dev/component", nameLabel, instanceLabel, roleLabel, groupLabel, versionLabel, managedByLabel}
	changeTo(sim, given{meta: "labels: {team: blue, " + strings.Join(reserved, ": forged, ") + ": forged}"})
	sim.Pass()
	for _, name := range []string{"ServiceAccount/store-c", "ConfigMap/c-db-a", "Service/c-db-a", "Service/c-db-a-headless", "Service/c-db-a-metrics", "StatefulSet/c-db-a", "PodDisruptionBudget/c-db"} {
		if text := toJSON(sim.Object(name)); strings.Contains(text, "forged") || strings.Count(text, "blue") != 1 {
			t.Errorf("%s is %s", name, text)
		}
	}
	wants{inSet + ".metadata.generation": "1", "ServiceAccount/store-c .metadata.labels.foreign": "kept"}.check(t, sim)
	changeTo(sim, given{spec: "image: {productVersion: v2}"})
	const selector = "{app.kubernetes.io/name: store, app.kubernetes.io/instance: c, app.kubernetes.io/component: db, app.kubernetes.io/role-group: a}"
	wants{inVersion: "v2", inSet + ".spec.selector.matchLabels": selector, "Service/c-db-a .spec.selector": selector}.check(t, sim)
}

func TestAmbiguousNames(t *testing.T) {
	t.Run("the existing group keeps the name", func(t *testing.T) {
		sim := given{groups: "x-headless: {}"}.simulate(t)
		changeTo(sim, given{groups: "x-headless: {replicas: 2}, x: {}"})
		wants{"ConfigMap/c-db-x": "absent", "StatefulSet/c-db-x-headless .spec.replicas": "2"}.check(t, sim)
	})
	t.Run("the existing cluster keeps the name", func(t *testing.T) {
		theirs := parse[*corev1.ConfigMap](`metadata: {namespace: ns, name: c-db-web-b, ownerReferences: [{apiVersion: example.com/v1, kind: Store, name: c-db, uid: other, controller: true}]}`)
		sim := given{groups: "web-b: {}", objects: []object.Object{theirs}}.simulate(t)
		wants{"ConfigMap/c-db-web-b .data": "", "Service/c-db-web-b": "absent", "StatefulSet/c-db-web-b": "absent", inMain + ".name": "store"}.check(t, sim)
	})
}

func TestTraceNamesLayers(t *testing.T) {
	var trace strings.Builder
	for _, d := range (given{
		role:  "config: {mode: role, logging: {containers: {store: {console: {level: WARN}}}}}, envOverrides: {Z: role}, cliOverrides: [a]",
		group: "config: {logging: {containers: {store: {console: {}}}}}, configOverrides: {db.properties: {mode: group}}, " + podSpec("hostname: h"), spec: patchSet("minReadySeconds: 2"),
	}).declarations(t) {
		for _, origin := range layersOf(d) {
			fmt.Fprintln(&trace, merge.FormatPath(origin.Path), origin.Settings)
		}
	}
	wantText(t, &trace,
		"config.mode [{the product's defaults default} {spec.db.config role}]",
		"config.logging.containers.store.console.level [{spec.db.config WARN}]",
		"db.properties.mode [{product role} {spec.db.roleGroups[a].configOverrides group}]",
		"env.Z [{product z} {spec.db.envOverrides role}]",
		"cli.args [{spec.db.cliOverrides a}]",
		"pod.spec.hostname [{spec.db.roleGroups[a].podOverrides h}]",
		"object.spec.minReadySeconds [{spec.objectOverrides[0] 2}]")
}

func TestSensitiveValuesStayInSecrets(t *testing.T) {
	for value, wantSecret := range map[string]bool{"canary": true, "canary\x01": false} { // XML cannot hold the second
		source := parse[*corev1.Secret]("metadata: {namespace: ns, name: login}")
		source.Data = map[string][]byte{"password": []byte(value)}
		in := given{objects: []object.Object{source}, product: func(p *storeProduct) {
			p.Derive = func(_ *storeCluster, _ *storeGroup, facts *resource.Facts) (d Derived, _ error) {
				if s, ok := resource.Fact[*corev1.Secret](facts, types.NamespacedName{Namespace: "ns", Name: "login"}); ok {
					d.Files = []configfile.File{{Path: "login.xml", Sensitive: true, Values: map[string]any{"password": string(s.Data["password"])}}}
				}
				return d, nil
			}
		}}
		sim := in.simulate(t)
		if secret, ok := sim.Object("Secret/c-db-a").(*corev1.Secret); ok != wantSecret || ok && !strings.Contains(string(secret.Data["login.xml"]), value) {
			t.Errorf("the Secret is %v", secret)
		}
		public := sim.Transcript()
		for _, d := range in.declarations(t) {
			public += toJSON([]any{d.Object, layersOf(d), d.Warnings}) // a Secret has it in base64
		}
		if strings.Contains(public, "canary") {
			t.Errorf("the value shows in %s", public)
		}
	}
}

func TestProductCannotEditSpec(t *testing.T) {
	in := given{group: "replicas: 2, envOverrides: {A: user}"}
	want, _ := render(t, in.operator(), in.owner())
	in.product = func(p *storeProduct) {
		p.Derive = func(c *storeCluster, g *storeGroup, _ *resource.Facts) (Derived, error) {
			derived, spec := deriveStore(g), c.Owner.Spec.Roles["db"].RoleGroups["a"]
			*spec.Replicas, spec.EnvOverrides["A"], c.Owner.Name, g.ObjectName, g.Image.Reference = 9, "edited", "edited", "edited", "edited"
			if g.Config.Resources != nil {
				g.Config.Resources.CPU.Max.Set(9)
			}
			return derived, nil
		}
	}
	if got, err := render(t, in.operator(), in.owner()); got != want || err != nil {
		t.Errorf("got %v and\n%s", err, got)
	}
}

// sampleInputs returns the good and bad clusters of the tables.
func sampleInputs() []given {
	var all []given
	for _, r := range slices.Concat(configRows, overrideRows) {
		all = append(all, r.in)
	}
	return slices.Concat(all, badGroups, badNeighbors)
}

// checkPurity builds a cluster twice.
func checkPurity(t *testing.T, o *Operator[*store, storeConfig], owner *store) {
	t.Helper()
	before := toJSON(owner)
	if first, second := fmt.Sprint(render(t, o, owner)), fmt.Sprint(render(t, o, owner)); first != second {
		t.Errorf("%s gives\n%s\nand then\n%s", before, first, second)
	}
	if after := toJSON(owner); after != before {
		t.Errorf("%s became %s", before, after)
	}
}

func TestBuildIsPure(t *testing.T) {
	random, inputs := rand.New(rand.NewPCG(1, 2)), sampleInputs()
	pick := func() given { return inputs[random.IntN(len(inputs))] }
	catalog := declareStore("c")
	catalog.Objects = []object.Object{parse[*corev1.ConfigMap]("metadata: {name: extra}")}
	before := toJSON(catalog)
	o := given{catalog: func(c *storeCatalog) { *c = catalog }}.operator()
	for range 40 {
		checkPurity(t, o, given{meta: "labels: {a: b}", spec: pick().spec, role: pick().role, group: pick().group, groups: "b: {" + pick().group + "}, c: {" + pick().group + "}"}.owner())
	}
	if after := toJSON(catalog); after != before {
		t.Errorf("%s became %s", before, after)
	}
}

func TestAllocationsAreLinearInGroups(t *testing.T) {
	count := func(groups int) float64 {
		in := given{role: withSidecar}
		for i := range groups - 1 {
			in.groups += fmt.Sprintf("g%d: {},", i)
		}
		o, owner := in.operator(), in.owner()
		return testing.AllocsPerRun(1, func() { _, _ = o.Components(owner, resource.NewFacts(o.scheme, nil)) })
	}
	few, some, many := count(1), count(17), count(256)
	if early, late := (some-few)/16, (many-some)/239; late > 1.1*early {
		t.Errorf("one of the first groups takes %.0f allocations, and a later one %.0f", early, late)
	}
}

func FuzzSpec(f *testing.F) {
	for _, in := range sampleInputs() {
		f.Add(toJSON(in.owner().Spec))
	}
	o := given{}.operator()
	f.Fuzz(func(t *testing.T, spec string) {
		owner := &store{}
		if owner.Name, owner.Namespace = "c", "ns"; json.Unmarshal([]byte(spec), &owner.Spec) != nil {
			return
		}
		if _, errs := o.Validate(owner, owner); len(errs) > 0 {
			t.Errorf("an update that changes nothing is refused: %v", errs)
		}
	})
}

func layersOf(d resource.Declaration) merge.Trace {
	if d.Layers == nil {
		return nil
	}
	return d.Layers()
}
