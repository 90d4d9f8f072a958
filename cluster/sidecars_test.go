package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/logging"
	"github.com/armature-go/armature/cluster/sidecar"
	"github.com/armature-go/armature/object"
)

const (
	vectorOn = "config: {logging: {enableVectorAgent: true}}"
	inVector = inPod + `.initContainers[?(@.name=="vector")]`
)

func logSettings(fields string) string {
	return "config: {logging: {containers: {store: {" + fields + "}}}}"
}

func configMap(name, data string) object.Object {
	return parse[*corev1.ConfigMap]("{metadata: {namespace: ns, name: " + name + "}, data: {" + data + "}}")
}

// withLogs gives the role db a log, and the cluster an aggregator.
func (in given) withLogs() given {
	edit := in.catalog
	in.objects = append(in.objects, configMap("logs", "ADDRESS: 'logs:6000'"))
	in.catalog = func(c *storeCatalog) {
		c.VectorAggregator, c.Roles[0].Logs = new("logs"), []logging.Producer{{Container: "store", Framework: logging.Log4j}}
		if edit != nil {
			edit(c)
		}
	}
	return in
}

func declareSidecars(list string) func(*storeCatalog) {
	return func(c *storeCatalog) { c.Roles[0].Sidecars = parse[[]sidecar.Sidecar]("[" + list + "]") }
}

func declareShipped(c *storeCatalog) {
	proxy, _ := sidecar.OAuth2Proxy{Upstream: c.Roles[0].Container.Ports[0], IssuerURL: "https://id.example.com", ClientSecret: "client", AllowAllEmails: true}.Sidecar()
	c.Roles[0].Sidecars, c.Roles[0].MetricsPort = []sidecar.Sidecar{proxy, sidecar.JMXExporter{}.Sidecar()}, "metrics"
}

func shippedReferences(cookieKey string) []object.Object {
	secret := parse[*corev1.Secret]("{metadata: {namespace: ns, name: client}, data: {CLIENT_ID: eA==, CLIENT_SECRET: eA==, " + cookieKey + ": eA==}}")
	return []object.Object{secret, configMap("jmx-exporter-config", "config.yaml: '{}'")}
}

func TestShippedSidecars(t *testing.T) {
	in := given{role: vectorOn, spec: "networkPolicy: {trusted: [{cidr: 192.0.2.0/24}]}", catalog: declareShipped, objects: shippedReferences("COOKIE_SECRET")}.withLogs()
	o, owner := in.operator(), in.owner()
	delete(owner.Spec.Roles, "web")
	world := armaturetest.World{Scheme: o.scheme, Objects: in.objects}
	components, err := o.Components(owner, world.Facts(t))
	if err != nil {
		t.Fatal(err)
	}
	armaturetest.Golden(t, "testdata/sidecars.yaml", world.Render(t, components...))
}

func TestSidecarsAndLogs(t *testing.T) {
	secondLog := func(c *storeCatalog) {
		declareSidecars("{container: {name: prepare}, runsOnce: true}")(c)
		c.Roles[0].Logs = append(c.Roles[0].Logs, logging.Producer{Container: "prepare", LogFile: "a.stdout.log"}, logging.Producer{Container: "prepare", LogFile: "a.stderr.log"})
	}
	runRows(t, []row{
		{"no log volume without Vector", given{}.withLogs(), wants{inPod + ".volumes[*].name": "config tmp", inPod + ".initContainers": "", "NetworkPolicy/c-db-a": "absent"}},
		{"a group turns Vector off", given{role: vectorOn, group: "config: {logging: {enableVectorAgent: false}}"}.withLogs(), wants{inPod + ".initContainers": ""}},
		{
			"the log volume fits all producers", given{role: vectorOn, group: logSettings("file: {maxSize: 10Mi, maxBackups: 4}"), catalog: secondLog}.withLogs(),
			wants{inPod + `.volumes[?(@.name=="log")].emptyDir.sizeLimit`: "210Mi", inPod + ".initContainers[0].volumeMounts[*].subPath": "prepare"},
		},
		{
			"image and resources", given{role: vectorOn, group: "config: {sidecars: {vector: {image: v, cpu: {max: 2}, memory: {limit: 64Mi}}}}"}.withLogs(),
			wants{inVector + ".image": "v", inVector + ".resources": `{requests: {cpu: 50m, memory: 64Mi}, limits: {cpu: "2", memory: 64Mi}}`},
		},
		{"podOverrides reach a sidecar", given{role: vectorOn, group: podSpec("initContainers: [{name: vector, args: [-v]}]")}.withLogs(), wants{inVector + ".args": "[-v]", inVector + ".restartPolicy": "Always"}},
		{
			"a custom file", given{group: logSettings("custom: {configMap: mine}"), objects: []object.Object{configMap("mine", "log4j.properties: a=b")}}.withLogs(),
			wants{inFiles + `.log4j\.properties`: "a=b"},
		},
		{"the product's own vector.yaml", given{
			role: vectorOn, catalog: func(c *storeCatalog) { c.VectorAggregator, c.Roles[0].OwnsVectorConfig = nil, true },
			derived: func(d *Derived) { d.Files = []configfile.File{{Path: sidecar.VectorFile, Text: "a: b"}} },
		}.withLogs(), wants{inFiles + `.vector\.yaml`: "a: b", inVector + ".name": "vector"}},
		{
			"two mounts of one volume",
			given{catalog: declareSidecars("{container: {name: s, volumeMounts: [{name: tmp, mountPath: /a}, {name: tmp, mountPath: /b}]}}")},
			wants{inPod + ".initContainers[0].volumeMounts[*].mountPath": "/a /b"},
		},
		{
			"clients reach only client ports",
			given{spec: "networkPolicy: {clients: [{cidr: '::/0'}]}"},
			wants{"NetworkPolicy/c-db-a .spec.ingress[1]": "{from: [{ipBlock: {cidr: '::/0'}}], ports: [{port: 5000, protocol: TCP}]}", "NetworkPolicy/c-web-b ..cidr": ""},
		},
		{"an internal role", given{spec: "networkPolicy: {}", catalog: func(c *storeCatalog) { c.Roles[0].Internal = true }}, wants{"NetworkPolicy/c-db-a ..ports": ""}},
	})
}

func TestLoggersBesideACustomFileAreReported(t *testing.T) {
	in := given{role: logSettings("custom: {configMap: mine}"), group: logSettings("loggers: {a: {level: DEBUG}}"), objects: []object.Object{configMap("mine", "log4j.properties: a=b")}}
	wantText(t, in.withLogs().simulate(t).Condition("db.a/Ready").Message, "roleGroups[a].config.logging.containers.store.loggers has no effect")
}

func TestMissingReferencesOfPodsHoldBackNoStop(t *testing.T) {
	group := "replicas: 1, " + logSettings("custom: {configMap: mine}")
	for _, name := range []string{"ConfigMap/mine", "ConfigMap/logs", "Secret/client"} {
		objects := append(shippedReferences("COOKIE_SECRET"), configMap("mine", "log4j.properties: a=b"))
		sim := given{role: vectorOn, group: group, catalog: declareShipped, objects: objects}.withLogs().simulate(t)
		wants{inSet + ".spec.replicas": "1"}.check(t, sim)
		sim.Remove(name)
		changeTo(sim, given{role: vectorOn, group: group, spec: "clusterOperation: {stopped: true}"})
		wants{inSet + ".spec.replicas": "0"}.check(t, sim)
	}
}

func TestOverridesAddASink(t *testing.T) {
	sim := given{role: vectorOn, group: "fileOverrides: {vector.yaml: {mergePatch: {sinks: {out: {type: console, inputs: [logs]}}}}}"}.withLogs().simulate(t)
	wantText(t, toJSON(sim.Object("ConfigMap/c-db-a")), "type: console", "logs:6000", "parse_xml!")
}

func TestLogLevelRestartsPodsOnce(t *testing.T) {
	sim := given{}.withLogs().simulate(t)
	before := sim.Object("StatefulSet/c-db-a").GetGeneration()
	changeTo(sim, given{role: logSettings("loggers: {a.b: {level: DEBUG}}, console: {level: WARN}"), group: logSettings("loggers: {a.b: {}}, console: {pattern: '%m'}")})
	sim.Pass()
	wants{inSet + ".metadata.generation": fmt.Sprint(before + 1)}.check(t, sim)
	wantText(t, toJSON(sim.Object("ConfigMap/c-db-a")), "logger.a.b=DEBUG", "Threshold=WARN", "Pattern=%m")
}

func TestSidecarsOnOldServers(t *testing.T) {
	in := given{roles: "load: {roleGroups: {a: {}}}", catalog: func(c *storeCatalog) {
		declareSidecars("{container: {name: helper}}")(c)
		c.Roles[3].Sidecars = c.Roles[0].Sidecars
	}}
	o := in.operator()
	for minor, want := range map[int]string{28: "1 sidecars, 0 native: spec.load.roleGroups[a]: sidecar helper: on Kubernetes 1.28", 29: "2 sidecars, 2 native: <nil>"} {
		world := armaturetest.World{Scheme: o.scheme}
		facts := world.Facts(t)
		facts.AnswerServerMinor(minor)
		components, err := o.Components(in.owner(), facts)
		for i := range components {
			err, components[i].Err = errors.Join(err, components[i].Err), nil
		}
		text := world.Render(t, components...)
		wantText(t, fmt.Sprintf("%d sidecars, %d native: %v", strings.Count(text, "name: helper"), strings.Count(text, "initContainers"), err), want)
	}
}

// Each mistake fails db/a alone. Admission refuses those that need no other object to be seen.
func TestBadLogsAndSidecars(t *testing.T) {
	aggregator := func(name string) func(*storeCatalog) { return func(c *storeCatalog) { c.VectorAggregator = &name } }
	other := []object.Object{configMap("other", "ADDRESS: nowhere"), configMap("jmx-exporter-config", "")}
	var report strings.Builder
	for _, in := range []given{
		{role: logSettings("loggers: {a.b: {level: LOUD}}")},
		{role: vectorOn, group: "config: {logging: {containers: {stor: {console: {level: INFO}}}}}"},
		{group: logSettings("custom: {configMap: none}")},
		{group: logSettings("custom: {configMap: logs}")},
		{role: logSettings("custom: {configMap: a/b}")},
		{role: vectorOn, catalog: aggregator("")},
		{role: vectorOn, catalog: aggregator("none")},
		{role: vectorOn, catalog: aggregator("other"), objects: other},
		{role: vectorOn, group: mountAt("/kubedoop/log/")},
		{role: vectorOn, group: "config: {sidecars: {vector: {cpu: {min: 2}}}}"},
		{role: vectorOn, group: "config: {sidecars: {vector: {image: 'a b'}}}"},
		{role: vectorOn, group: "config: {sidecars: {vector: {image: ''}}}"},
		{role: vectorOn, group: podSpec("containers: [{name: mine, image: i, ports: [{containerPort: 9598}]}]")},
		{role: vectorOn, group: podSpec("containers: [{name: vector, image: i}]")},
		{role: vectorOn, catalog: declareSidecars("{container: {name: vector}}")},
		{role: vectorOn, catalog: func(c *storeCatalog) { c.Roles[0].OwnsVectorConfig = true }},
		{catalog: declareSidecars("{container: {name: s, ports: [{name: p, containerPort: 5000}]}}")},
		{catalog: declareSidecars("{container: {name: s, volumeMounts: [{name: tmp, mountPath: /a}, {name: data, mountPath: /a/}]}}")},
		{catalog: declareSidecars("{container: {name: s}, fronts: sql}")},
		{catalog: func(c *storeCatalog) { c.Roles[0].Logs[0].Container = "none" }},
		{catalog: declareShipped, objects: shippedReferences("OTHER")},
		{catalog: declareShipped, objects: append(shippedReferences("COOKIE_SECRET")[:1], other...)},
	} {
		in = in.withLogs()
		sim := in.simulate(t)
		wants{inFiles: "absent", "Deployment/c-web-b .metadata.namespace": "ns"}.check(t, sim)
		_, errs := in.operator().Validate(nil, in.owner())
		fmt.Fprintf(&report, "admitted=%t %s: %s\n", len(errs) == 0, sim.Condition("db.a/Ready").Reason, sim.Condition("db.a/Ready").Message)
	}
	armaturetest.Golden(t, "testdata/sidecar-refusals.txt", report.String())
}
