package cluster

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster/pod"
	"github.com/armature-go/armature/object"
)

const (
	inClaims     = inSet + ".spec.volumeClaimTemplates[*]"
	inOwn        = inFiles + `.own\.json`
	inProperties = inFiles + `.db\.properties`
	inJVM        = inFiles + `.jvm\.config`
	inVersion    = inSet + `.metadata.labels.app\.kubernetes\.io/version`
	inBudget     = "PodDisruptionBudget/c-db .spec"
)

var configRows = []row{
	{
		"resources fold leaf by leaf",
		given{role: `config: {gracefulShutdownTimeout: 1500ms, resources: {cpu: {max: 2}}}`, group: `config: {resources: {cpu: {}, memory: {limit: 2Gi}}}`},
		wants{inMain + ".resources": `{requests: {cpu: 100m, memory: 2Gi}, limits: {cpu: "2", memory: 2Gi}}`, inPod + ".terminationGracePeriodSeconds": "2"},
	},
	{
		"all resources reach the container",
		given{group: `config: {resources: {memory: {request: 1Mi}, ephemeralStorage: {max: 1Gi}, extended: {example.com/gpu: 1}}}`},
		wants{inMain + ".resources": `{requests: {cpu: 100m, memory: 1Mi, example.com/gpu: "1"}, limits: {cpu: "1", memory: 1000Mi, ephemeral-storage: 1Gi, example.com/gpu: "1"}}`},
	},
	{
		"an empty storage class is a value",
		given{role: `config: {resources: {storage: {storageClass: fast, capacity: 1Gi}}}`, group: `config: {resources: {storage: {storageClass: ""}}}`},
		wants{inClaims + ".spec": `{volumeMode: Filesystem, accessModes: [ReadWriteOnce], storageClassName: "", resources: {requests: {storage: 1Gi}}}`},
	},
	{
		"fields of the product fold by their tags",
		given{role: `config: {mode: role, limits: {b: "2"}, zones: [west]}`, group: `config: {limits: {c: "3"}, login: {token: t}}`},
		wants{inOwn: `{mode: role, limits: {a: "1", b: "2", c: "3"}, zones: [west], login: {token: t}}`},
	},
	{
		"reset clears defaults",
		given{role: `config: {reset: [resources.cpu.max, mode]}`, group: `config: {reset: [zones, login, affinity]}`},
		wants{inMain + ".resources.limits": `{memory: 1000Mi}`, inOwn: `{limits: {a: "1"}}`, inPod + ".affinity": ""},
	},
	{"an affinity replaces the inherited one", given{role: "config: {" + onLinux + "}", group: "config: {" + together + "}"}, wants{inPod + ".affinity": strings.TrimPrefix(together, "affinity: ")}},
	{"an empty affinity clears", given{group: `config: {affinity: {}}`}, wants{inPod + ".affinity": ""}},
	{
		"settings of the workload",
		given{group: `replicas: 3, config: {priorityClassName: high, minReadySeconds: 7, revisionHistoryLimit: 2, updateStrategy: {rollingUpdate: {partition: 1}}, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}}`},
		wants{inSet + ".spec['replicas','minReadySeconds','revisionHistoryLimit']": "3 7 2", inPod + ".priorityClassName": "high", inSet + ".spec.updateStrategy.rollingUpdate": "{partition: 1}", inSet + ".spec.persistentVolumeClaimRetentionPolicy": "{whenScaled: Delete, whenDeleted: Retain}"},
	},
	{
		"annotations reach the chosen Service",
		given{role: `config: {serviceAnnotations: {client: {k: c}, headless: {k: h}}}`, group: `config: {listenerClass: external-stable, serviceAnnotations: {metrics: {k: m}}}`},
		wants{"Service/c-db-a .metadata.annotations.k": "c", "Service/c-db-a-headless .metadata.annotations.k": "h", "Service/c-db-a-metrics .metadata.annotations.k": "m", "Service/c-db-a .spec.type": "LoadBalancer"},
	},
	{
		"a role stops alone and keeps its claims",
		given{role: `roleConfig: {stopped: true}`, group: `replicas: 3, config: {persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}}`},
		wants{inSet + ".spec.replicas": "0", inSet + "..whenScaled": "Retain", "Deployment/c-web-b .spec.replicas": "", inProperties: "mode=default port=5000"},
	},
	{"only stateless roles may always lose unready pods", given{}, wants{inBudget + "['maxUnavailable','unhealthyPodEvictionPolicy']": "1", "PodDisruptionBudget/c-web .spec.unhealthyPodEvictionPolicy": "AlwaysAllow"}},
	{"the product chooses the budget", given{catalog: func(c *storeCatalog) {
		c.Roles[0].DisruptionBudget = parse[v1alpha1.PodDisruptionBudget]("minAvailable: 2")
	}}, wants{inBudget + ".minAvailable": "2", inBudget + ".maxUnavailable": ""}},
	{"the user chooses the budget", given{role: `roleConfig: {podDisruptionBudget: {minAvailable: 50%, unhealthyPodEvictionPolicy: AlwaysAllow}}`}, wants{inBudget + "['minAvailable','maxUnavailable','unhealthyPodEvictionPolicy']": "50% AlwaysAllow"}},
	{"the budget can be removed", given{role: `roleConfig: {podDisruptionBudget: {enabled: false}}`}, wants{inBudget: "absent"}},
}

func TestConfig(t *testing.T) { runRows(t, configRows) }

var withSidecar = podSpec(`containers: [{name: side, image: i}], volumes: [{name: v, emptyDir: {}}]`)

func addHelper(d *Derived) {
	d.EditPod = func(t *corev1.PodTemplateSpec, _ *corev1.Container) {
		t.Spec.Containers = []corev1.Container{{Name: "helper"}}
	}
}

var overrideRows = []row{
	{"keys merge and can be deleted", given{role: `configOverrides: {db.properties: {a: role, b: role}}`, group: `configOverrides: {db.properties: {b: group, port: $delete}}`}, wants{inProperties: "a=role b=group mode=default"}},
	{"a merge patch, a JSON patch and a deletion", given{role: `fileOverrides: {own.json: {mergePatch: {limits: null, k: 1}, jsonPatch: [{op: add, path: /zones/-, value: west}]}}`, group: `configOverrides: {own.json: {login: $delete}}`}, wants{inOwn: `{k: 1, mode: default, zones: [east, west]}`}},
	{"a whole text lies beneath keys", given{group: `fileOverrides: {db.properties: {text: a=1}}, configOverrides: {db.properties: {b: "2"}}`}, wants{inProperties: "a=1 b=2"}},
	{"a new file in a directory", given{group: `configOverrides: {dir/new.properties: {a: b}}`}, wants{inPod + ".volumes[0]..path": "db.properties dir/new.properties jvm.config own.json"}},
	{"JVM arguments across layers", given{role: `jvmArgumentOverrides: {removeRegex: [-Xmx.*], add: [-Da, -Db]}`, group: `jvmArgumentOverrides: {remove: [-Da], add: [-Xmx1g]}, fileOverrides: {jvm.config: {lines: {add: [-Dc]}}}`}, wants{inJVM: "-server -Db -Dc -Xmx1g"}},
	{
		"one variable for each name",
		given{role: `envOverrides: {A: role, B: role, Z: $delete}`, group: `envOverrides: {A: group}`, derived: func(d *Derived) { d.Env = map[string]string{"B": "product", "C": "product"} }},
		wants{inMain + ".env": `[{name: A, value: group}, {name: B, value: role}, {name: C, value: product}]`},
	},
	{"no arguments inherit", given{role: `cliOverrides: [a]`, group: `cliOverrides: []`}, wants{inMain + ".args": "[a]"}},
	{"arguments replace", given{role: `cliOverrides: [a]`, group: `cliOverrides: [b]`}, wants{inMain + ".args": "[b]"}},
	{"arguments append", given{role: `cliOverrides: [$inherit, a]`, group: `cliOverrides: [$inherit, b]`}, wants{inMain + ".args": "[a, b]"}},
	{"arguments clear", given{role: `cliOverrides: [a]`, group: `cliOverrides: [$delete]`}, wants{inMain + ".args": ""}},
	{"containers survive a layer without any", given{derived: addHelper, role: withSidecar, group: `podOverrides: {metadata: {annotations: {k: v}}}`}, wants{inPod + ".containers[*].name": "store helper side", inSet + ".spec.template.metadata.annotations.k": "v"}},
	{
		"directives in a group",
		given{role: withSidecar, group: podSpec(`affinity: null, containers: [{name: side, $patch: delete}, {env: [{$patch: replace}, {name: E}]}], volumes: [{name: v, $patch: delete}]`)},
		wants{inPod + ".containers[*].name": "store", inPod + ".volumes[*].name": "config tmp", inPod + ".affinity": "", inMain + ".env": "[{name: E}]"},
	},
	{
		"directives in a role",
		given{derived: addHelper, role: podSpec(`containers: [{name: helper, $patch: delete}, {readinessProbe: null, env: [{$patch: replace}, {name: E}]}]`)},
		wants{inPod + ".containers[*].name": "store", inMain + ".readinessProbe": "", inMain + ".env": "[{name: E}]"},
	},
	{
		"unions keep one member",
		given{group: podSpec(`volumes: [{name: tmp, hostPath: {path: /t}}], containers: [{env: [{name: A, value: a}], readinessProbe: {exec: {command: [ok]}}}]`)},
		wants{inPod + ".volumes[1]": "{name: tmp, hostPath: {path: /t}}", inMain + ".env[1]": "{name: A, value: a}", inMain + ".readinessProbe['tcpSocket','periodSeconds']": "10"},
	},
	{"a mount below the data", given{group: mountAt("/data/spill")}, wants{inMain + ".volumeMounts[*].name": "config tmp data v"}},
	{"a mount in place of tmp", given{group: mountAt("/tmp")}, wants{inMain + ".volumeMounts[*].name": "config v data"}},
	{"a group completes its role", given{role: podSpec(`containers: [{name: side}]`), group: withSidecar}, wants{inPod + ".containers[1].image": "i"}},
	{"pods keep the labels of the selector", given{group: `podOverrides: {metadata: {labels: {app.kubernetes.io/instance: other}}}`}, wants{inSet + `.spec.template.metadata.labels.app\.kubernetes\.io/instance`: "c"}},
	{"object overrides come last", given{group: `config: {minReadySeconds: 1}, ` + podSpec("hostname: pod"), spec: patchSet(`minReadySeconds: 2, template: {spec: {hostname: object}}`)}, wants{inSet + ".spec.minReadySeconds": "2", inPod + ".hostname": "object"}},
	{"an object override names one object", given{spec: `objectOverrides: [{apiVersion: v1, kind: Service, metadata: {name: c-db-a}, spec: {type: NodePort}}]`}, wants{"Service/c-db-a .spec.type": "NodePort", "Service/c-db-a-headless .spec.type": ""}},
}

func TestOverrides(t *testing.T) { runRows(t, overrideRows) }

func TestPrecedence(t *testing.T) {
	for present := range 1 << 4 {
		var in given
		winner := "default"
		for i, layer := range []struct {
			name, text string
			in         *string
		}{
			{"role-config", "config: {mode: X},", &in.role},
			{"group-config", "config: {mode: X},", &in.group},
			{"role-override", "configOverrides: {db.properties: {mode: X}},", &in.role},
			{"group-override", "configOverrides: {db.properties: {mode: X}},", &in.group},
		} {
			if present&(1<<i) != 0 {
				winner, *layer.in = layer.name, *layer.in+strings.ReplaceAll(layer.text, "X", layer.name)
			}
		}
		wants{inProperties: "mode=" + winner + " port=5000"}.check(t, in.simulate(t))
	}
}

func TestEveryFormatTakesOverrides(t *testing.T) {
	for _, format := range []string{"properties", "xml", "yaml", "json", "toml", "env", "ini"} {
		file := "f." + format
		sim := given{
			role:  "fileOverrides: {" + file + ": {mergePatch: {A: merged, D: deleted}, jsonPatch: [{op: add, path: /B, value: patched}]}}",
			group: "configOverrides: {" + file + ": {C: keyed, D: $delete}}",
		}.simulate(t)
		text := toJSON(sim.Object("ConfigMap/c-db-a"))
		for value, want := range map[string]bool{"merged": true, "patched": true, "keyed": true, "deleted": false} {
			if strings.Contains(text, value) != want {
				t.Errorf("%s: the value that is %s is wrong: %s", file, value, text)
			}
		}
	}
}

func TestImages(t *testing.T) {
	const inImage = inMain + ".image"
	digest := "sha256:" + strings.Repeat("a", 64)
	ofRole := func(text string) func(*storeCatalog) {
		return func(c *storeCatalog) { c.Roles[0].Image = parse[v1alpha1.Image](text) }
	}
	runRows(t, []row{
		{"fields fold", given{catalog: ofRole("kubedoopVersion: k"), spec: "image: {productVersion: v2, digest: '" + digest + "'}"}, wants{inImage: "example.com/x/store:v2-kubedoopk@" + digest, inVersion: "v2"}},
		{"a new version drops an inherited digest", given{catalog: ofRole("digest: " + digest), spec: "image: {productVersion: v2}"}, wants{inImage: "example.com/x/store:v2"}},
		{"a custom image inherits no version", given{spec: "image: {custom: mine}"}, wants{inImage: "mine", inVersion: ""}},
		{"a pull policy keeps a custom default", given{catalog: ofRole("custom: theirs"), spec: "image: {pullPolicy: Never}"}, wants{inImage: "theirs"}},
		{"a repo replaces a custom default", given{catalog: ofRole("custom: theirs"), spec: "image: {repo: 'example.org:5000'}"}, wants{inImage: "example.org:5000/store:1.0"}},
		{"a version that is no label", given{spec: "image: {productVersion: v2_}"}, wants{inImage: "example.com/x/store:v2_", inVersion: ""}},
		{"the product's containers follow the main one", given{derived: addHelper, spec: "image: {custom: mine, pullPolicy: Always}"}, wants{inPod + ".containers[1]['image','imagePullPolicy']": "mine Always"}},
		{"the product resolves images", given{
			spec: "image: {productVersion: N/A, pullPolicy: Always, pullSecretName: s}", product: func(p *storeProduct) { p.ResolvesImages = true },
			derived: func(d *Derived) { d.EditPod = func(_ *corev1.PodTemplateSpec, c *corev1.Container) { c.Image = "own" } },
		}, wants{inMain + "['image','imagePullPolicy']": "own Always", inVersion: "", inPod + ".imagePullSecrets": "[{name: s}]"}},
	})
}

func grantRules(p *storeProduct) {
	p.PodRules = func(*store) []rbacv1.PolicyRule {
		return parse[[]rbacv1.PolicyRule](`[{apiGroups: [""], resources: [pods], verbs: [get]}]`)
	}
}

func allowResources(p *storeProduct) {
	p.AllowedOverrides = pod.AllowList{"Pod.spec.containers.resources"}
}

func TestPods(t *testing.T) {
	const (
		hardened  = "allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}"
		anonymous = "runAsNonRoot: true, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}"
	)
	withInit := podSpec("initContainers: [{name: i, image: i, securityContext: {runAsUser: 7}}]")
	secure := func(s *pod.Security) func(*storeProduct) { return func(p *storeProduct) { p.Security = s } }
	runRows(t, []row{
		{"defaults", given{}, wants{inPod + ".securityContext": "{runAsUser: 1001, runAsGroup: 0, fsGroup: 1001, " + anonymous + "}", inMain + ".securityContext": "{" + hardened + "}", inPod + ".automountServiceAccountToken": "false"}},
		{"no identity", given{product: secure(pod.Restricted(nil))}, wants{inPod + ".securityContext": "{" + anonymous + "}"}},
		{"OpenShift", given{objects: []object.Object{parse[*corev1.ConfigMap]("metadata: {namespace: ns, name: openshift-service-ca.crt}")}}, wants{inPod + ".securityContext": "{" + anonymous + "}"}},
		{"no contexts", given{product: secure(&pod.Security{})}, wants{inPod + "..securityContext": ""}},
		{"added containers are hardened", given{group: withInit}, wants{inPod + ".initContainers[0].securityContext": "{runAsUser: 7, " + hardened + "}"}},
		{"added containers get the product's context", given{group: withInit, product: secure(&pod.Security{Container: parse[*corev1.SecurityContext]("{runAsUser: 1, runAsNonRoot: true}")})}, wants{inPod + ".initContainers[0].securityContext": "{runAsUser: 7, runAsNonRoot: true}"}},
		{"privileges without an allow-list", given{group: mainContainer("securityContext: {privileged: true, allowPrivilegeEscalation: true}")}, wants{inMain + ".securityContext.privileged": "true"}},
		{"an allowed override", given{product: allowResources, group: mainContainer("resources: {limits: {cpu: 3}}")}, wants{inMain + ".resources.limits.cpu": "3"}},
		{
			"a role has its own account, and a token with rules",
			given{product: grantRules, catalog: func(c *storeCatalog) { c.Roles[0].OwnServiceAccount = true }},
			wants{inPod + "['serviceAccountName','automountServiceAccountToken']": "store-c.db true", "RoleBinding/store-c .subjects[*].name": "store-c store-c.db", "ServiceAccount/store-c.db .metadata.namespace": "ns"},
		},
		{"a UDP port is not probed", given{catalog: func(c *storeCatalog) { c.Roles[0].Container.Ports[0].Protocol = corev1.ProtocolUDP }}, wants{inMain + ".readinessProbe.tcpSocket.port": "stats"}},
	})
}
