package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// badGroups are mistakes that fail the role group db/a and no other.
var badGroups = []given{
	{role: `config: {affinity: {nodeAffinty: {}}}`, group: `config: {affinity: {}}`},
	{group: "config: {" + strings.Replace(onLinux, "In,", "Is,", 1) + "}"},
	{group: `config: {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{}]}}}`},
	{group: `config: {reset: [resources.cpus]}`},
	{group: `config: {gracefulShutdownTimeout: 0s, priorityClassName: High}`},
	{role: `config: {resources: {cpu: {min: 2}}}`, group: `config: {resources: {memory: {limit: 1Gi}}}`},
	{group: `config: {resources: {ephemeralStorage: {max: -1}, cpu: {min: "1e999999999"}}}`},
	{group: `config: {resources: {extended: {gpu: 1, cpu: 1, example.com/gpu: 500m}}}`},
	{role: `config: {resources: {storage: {capacity: 0}}}`, group: `config: {resources: {volumes: {data: {storageClass: Fast}, logs: {capacity: 1Gi}}}}`},
	{role: `config: {serviceAnnotations: {metrics: {a b: c}}}`, group: `config: {serviceAnnotations: {metrics: {fine: c}}}`},
	{group: `config: {updateStrategy: {type: Recreate}}`},
	{group: `config: {updateStrategy: {type: OnDelete, rollingUpdate: {maxUnavailable: 0}}}`},
	{role: `configOverrides: {site.xml: {key: "\x01"}}`, group: `configOverrides: {site.xml: {other: fine}}`},
	{group: `configOverrides: {jvm.config: {a: b}}`},
	{group: `configOverrides: {../up.properties: {a: b}}`},
	{group: `fileOverrides: {own.json: {text: "{"}}`},
	{group: `fileOverrides: {own.json: {jsonPatch: [{op: remove, path: /none}]}}`},
	{role: `jvmArgumentOverrides: {removeRegex: ["("]}`},
	{group: `envOverrides: {A=B: c}`},
	{role: podSpec("nodeSelectr: {}")},
	{group: podSpec("containers: many")},
	{group: `podOverrides: [a]`},
	{group: mainContainer("resources: {limits: {memory: lots}}")},
	{group: mainContainer("resources: {limits: {memory: 1Mi}}")},
	{group: mainContainer("name: stor")},
	{group: mainContainer("name: store, $patch: delete")},
	{group: mainContainer("volumeMounts: null")},
	{group: mainContainer("volumeMounts: [{name: none, mountPath: /x}]")},
	{group: mainContainer("ports: [{name: sql, containerPort: 5001}]")},
	{group: mainContainer("securityContext: {privileged: true}")},
	{group: podSpec("initContainers: [{name: store, image: i}]")},
	{group: `podOverrides: {metadata: {labels: {team: a b}}}`},
	{role: mountAt("/kubedoop/mount/config"), group: podSpec("hostname: fine")},
	{group: mountAt("/kubedoop/mount/config/")},
	{group: mountAt("/kubedoop/mount")},
	{group: mountAt("/kubedoop/mount/config/jvm.config")},
	{group: mountAt("/x/../data/")},
	{group: mountAt("/tmp/")},
	{group: podSpec("volumes: [{name: config, emptyDir: {}}]")},
	{group: podSpec("volumes: [{name: data, emptyDir: {}}]")},
	{group: podSpec("volumes: [{name: log, emptyDir: {}}]")},
	{group: podSpec("volumes: [{name: vector-config, emptyDir: {}}]")},
	{product: allowResources, group: podSpec("volumes: [{name: v, hostPath: {path: /v}}]")},
	{product: allowResources, group: mainContainer("securityContext: {privileged: true}")},
	{product: allowResources, spec: patchSet("template: {spec: {hostPID: true}}")},
	{spec: `objectOverrides: [{kind: Service, metadata: {name: c-db-a}, spec: {ports: [{port: 80}]}}]`},
	{spec: patchSet("replica: 1")},
	{spec: patchSet("replicas: -1")},
	{spec: patchSet("selector: null")},
	{spec: patchSet("volumeClaimTemplates: null")},
	{spec: `objectOverrides: [{kind: Service, metadata: {name: c-db-a, namespace: other}}]`},
	{spec: `objectOverrides: [{kind: Service, metadata: {name: c-db-a-metrics, labels: {a b: c}}}]`},
}

// badNeighbors are mistakes that leave db/a and web/b alone.
var badNeighbors = []given{
	{roles: `dbs: {roleGroups: {a: {}}}`},
	{groups: `Big_One: {}`},
	{groups: `a-headless: {}`},
	{groups: `a-metrics: {}`},
	{roles: `agent: {roleGroups: {a: {replicas: 2}}}`},
	{roles: `agent: {jvmArgumentOverrides: {}, roleGroups: {a: {}}}`},
	{roles: `load: {config: {updateStrategy: {rollingUpdate: {partition: 1}}}, roleGroups: {a: {}}}`},
	{role: `roleConfig: {podDisruptionBudget: {maxUnavailable: one}}`},
	{role: `roleConfig: {podDisruptionBudget: {minAvailable: 101%}}`},
}

// badClusters are mistakes that fail all role groups.
var badClusters = []given{
	{name: strings.Repeat("c", 64)},
	{name: "c.d"},
	{spec: `behaviorVersion: 2`},
	{spec: `networkPolicy: {clients: [{}], trusted: [{cidr: 192.0.2.1/24}]}`},
	{spec: `networkPolicy: {clients: [{podSelector: {matchLabels: {a b: c}}}]}`},
	{spec: `image: {}`, product: func(p *storeProduct) { p.Image.ProductVersion = "" }},
	{spec: `image: {repo: "https://example.com", productVersion: 1+2, digest: abc}`},
	{spec: `image: {productVersion: ` + strings.Repeat("v", 129) + `}`},
	{spec: `image: {custom: mine, pullPolicy: Sometimes}`},
	{spec: `objectOverrides: [{kind: Service}]`},
	{spec: `objectOverrides: [{kind: Secret, metadata: {name: s}}]`},
}

// Admission and the pass refuse with the same words, and a refused group gets no object.
func TestBadInput(t *testing.T) {
	oversized := []given{
		{group: "configOverrides: {big.properties: {a: " + strings.Repeat("x", 1<<20-10) + "}}"},
		{group: "config: {serviceAnnotations: {client: {a: " + strings.Repeat("x", 1<<18) + "}}}"},
	}
	var report strings.Builder
	for _, class := range []struct {
		inputs  []given
		db, web string
	}{{slices.Concat(badGroups, oversized), "absent", "ns"}, {badNeighbors, "ns", "ns"}, {badClusters, "absent", "absent"}} {
		for _, in := range class.inputs {
			title := fmt.Sprintf("%.150s", strings.Join(strings.Fields(fmt.Sprintln(in.name, in.spec, in.roles, in.role, in.groups, in.group)), " "))
			o, owner := in.operator(), in.owner()
			_, errs := o.Validate(nil, owner)
			_, err := render(t, o, owner)
			if len(errs) == 0 {
				t.Errorf("%s is admitted; the pass says %v", title, err)
			}
			fmt.Fprintln(&report, "#", title)
			for _, e := range errs {
				message := e.Field + ": " + e.Detail
				if fmt.Fprintln(&report, message); !strings.Contains(fmt.Sprint(err), message) {
					t.Errorf("admission says %s, and the pass %v", message, err)
				}
			}
			wants{"ConfigMap/" + owner.Name + "-db-a .metadata.namespace": class.db, "Deployment/" + owner.Name + "-web-b .metadata.namespace": class.web}.check(t, in.simulate(t))
		}
	}
	armaturetest.Golden(t, "testdata/refusals.txt", report.String())
}

func TestBadChangeLeavesGroupAlone(t *testing.T) {
	sim := given{groups: "old: {}"}.simulate(t)
	changeTo(sim, given{roles: "dbs: {}", group: "config: {mode: new}, " + mountAt("/data")})
	sim.Pass()
	wants{inProperties: "mode=default port=5000", inMain + ".volumeMounts[*].name": "config tmp data", `StatefulSet/c-db-old .metadata.annotations.armature\.dev/drain-started`: ""}.check(t, sim)
}

func TestBadExtras(t *testing.T) {
	const misplaced = " needs a name, and has to be in the namespace of the cluster"
	for want, extra := range map[string]object.Object{
		"a ConfigMap" + misplaced:            &corev1.ConfigMap{},
		"a Service" + misplaced:              parse[*corev1.Service]("metadata: {name: e, namespace: other}"),
		"a Namespace" + misplaced:            parse[*corev1.Namespace]("metadata: {name: e}"),
		"ConfigMap c-db-a is declared twice": parse[*corev1.ConfigMap]("metadata: {name: c-db-a}"),
	} {
		sim := given{derived: func(d *Derived) { d.Objects = []object.Object{nil, extra} }}.simulate(t)
		wantText(t, sim.Condition("db.a/Ready").Message, "the product's Derived.Objects[1]: "+want)
		wants{inFiles: "absent"}.check(t, sim)
	}
}

func wantText(t *testing.T, got any, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(fmt.Sprint(got), part) {
			t.Errorf("%q is not in: %v", part, got)
		}
	}
}

func TestWarnings(t *testing.T) {
	const (
		byRole  = "spec.db.config.affinity drops podAntiAffinity of the product's defaults"
		advice  = "; repeat what you want to keep, or add affinity to config.reset"
		storage = "StatefulSet c-db-a keeps its volumes: only their capacity can grow, with config.growStorage"
		linux   = "config: {" + onLinux + "}"
	)
	for _, c := range []struct {
		in   given
		want string
	}{
		{given{}, ""},
		{given{catalog: func(c *storeCatalog) { c.Roles[2].Optional = false }}, "the cluster has no role agent, which store normally needs"},
		{given{role: linux, groups: "other: {}"}, byRole + advice},
		{given{role: linux, group: linux}, byRole + advice},
		{given{role: linux, group: "config: {" + together + "}"}, byRole + ", spec.db.roleGroups[a].config.affinity drops nodeAffinity of spec.db.config" + advice},
		{given{role: linux, group: "config: {affinity: {}}"}, ""},
		{given{role: linux, group: "config: {reset: [affinity]}"}, ""},
		{given{role: "config: {reset: [affinity], " + onLinux + "}"}, ""},
		{given{group: "config: {logging: {enableVectorAgent: true}}"}, "spec.db.roleGroups[a].config.logging.enableVectorAgent has no effect: the operator ships no logs of role db"},
		{given{role: logSettings("console: {level: WARN}")}, "spec.db.config.logging.containers.store has no effect: the operator does not configure the log of that container"},
		{given{catalog: declareSidecars("{container: {name: vector}}"), group: "config: {sidecars: {vectr: {image: v}}}"}, "spec.db.roleGroups[a].config.sidecars.vectr has no effect: the sidecars of db/a are [vector]"},
		{given{group: "config: {listenerClass: mine}"}, ""}, // admission cannot know whether it exists
		{given{spec: "objectOverrides: [{kind: Service, metadata: {name: none}}]"}, "spec.objectOverrides[0] has no effect: the cluster has no Service none"},
		{given{group: "config: {resources: {storage: {capacity: 20Gi}}}"}, storage},
		{given{group: "config: {growStorage: true, resources: {storage: {capacity: 20Gi}}}"}, ""},
		{given{group: "config: {growStorage: true, resources: {storage: {capacity: 1Gi}}}"}, storage},
		{given{group: "config: {growStorage: true, resources: {storage: {storageClass: fast}}}"}, storage},
	} {
		warnings, errs := c.in.operator().Validate(given{}.owner(), c.in.owner())
		if got := strings.Join(warnings, "\n"); got != c.want || len(errs) > 0 {
			t.Errorf("%+v: got %q and %v, want %q", c.in, got, errs, c.want)
		}
	}
}

func TestWaitHidesNoMisspelling(t *testing.T) {
	o := given{product: func(p *storeProduct) {
		p.Derive = func(*storeCluster, *storeGroup, *resource.Facts) (Derived, error) {
			return Derived{}, &condition.WaitError{Message: "waiting for a Secret"}
		}
	}}.operator()
	for _, r := range overrideRows {
		if _, errs := o.Validate(nil, r.in.owner()); len(errs) > 0 {
			t.Errorf("%s: %v", r.name, errs)
		}
	}
	_, errs := o.Validate(nil, given{role: mainContainer("imag: i")}.owner())
	wantText(t, errs, "spec.db.podOverrides.spec.containers[name=store].imag")
}

func TestValidateUpdate(t *testing.T) {
	o := given{product: func(p *storeProduct) {
		p.ValidateUpdate = func(old, updated *store) field.ErrorList {
			return apivalidation.ValidateImmutableField(updated.Spec.Image, old.Spec.Image, field.NewPath("spec", "image"))
		}
	}}.operator()
	updated := given{spec: "image: {custom: mine}"}.owner()
	if _, errs := o.Validate(nil, updated); len(errs) > 0 {
		t.Errorf("creation: %v", errs)
	}
	_, errs := o.Validate(given{}.owner(), updated)
	wantText(t, errs, "spec.image", "immutable")
}
