package acceptance

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/schema"
)

func application(components, entries string) string {
	return fmt.Sprintf("apiVersion: %s\nkind: Application\nmetadata: {name: app}\nspec:\n  components: [%s]\n  policies: [%s]\n", compose.Version, components, entries)
}

func profile(capabilities string) string {
	return fmt.Sprintf("apiVersion: %s\nkind: ClusterProfile\nmetadata: {name: test}\nspec:\n  capabilities: {%s}\n", compose.Version, capabilities)
}

// input is an application around the component web. Each field is a piece of YAML.
type input struct{ kind, properties, traits, others, network, capabilities string }

func (in input) build(t *testing.T) ([]*compose.Object, schema.Problems) {
	t.Helper()
	platform, entry := readSample(t, "platform"), ""
	if in.capabilities != "" {
		platform = profile(in.capabilities)
	}
	if in.network != "" {
		entry = "{name: network, type: network, properties: " + in.network + "}"
	}
	web := fmt.Sprintf(`{name: web, type: %s, properties: {image: "web:1", %s}, traits: [%s]}, `, cmp.Or(in.kind, "webservice"), in.properties, in.traits)
	return build(t, registry, platform, application(web+in.others, entry), withCRDs(t))
}

func with(name, properties string) string {
	return fmt.Sprintf("{type: %s, properties: {%s}}, ", name, properties)
}

func database(traits string) string {
	return "{name: db, type: postgresql, properties: {distribution: trixie}, traits: [" + traits + "]}, "
}

// invalid are inputs whose objects the API server refuses, too.
var invalid = []input{
	{properties: "port: 70000"},
	{properties: "replicas: -1"},
	{properties: "ports: [{name: Web_1, containerPort: 1}]"},
	{properties: "env: [{name: A, value: a, valueFrom: {secretKeyRef: {name: a, key: b}}}]"},
	{properties: "env: [{name: A, valueFrom: {secretKeyRef: {name: a}}}]"},
	{properties: "envFrom: [{prefix: A}]"},
	{properties: "resources: {limits: {gpu: 1}}"},
	{properties: "resources: {limits: {example.com/gpu: 0.5}}"},
	{properties: "resources: {limits: {hugepages-2Mi: 3Mi}}"},
	{properties: "resources: {requests: {memory: -1}}"},
	{properties: "resources: {requests: {cpu: 2}, limits: {cpu: 1}}"},
	{properties: "probes: {liveness: {periodSeconds: 5}}"},
	{properties: "initContainers: [{name: web, image: 'a:1'}]"},
	{properties: "sidecars: [{name: proxy}]"},
	{properties: "sidecars: [{name: proxy, image: 'a:1', volumeMounts: [{name: data, mountPath: /data}]}]"},
	{properties: "volumes: [{name: data, claim: {}}]"},
	{properties: "strategy: {type: Recreate, rollingUpdate: {maxSurge: 1}}"},
	{properties: "podLabels: {team: a b}"},
	{kind: "cronjob", properties: "schedule: '61 * * * *'"},
	{kind: "cronjob", properties: "schedule: TZ=UTC"},
	{traits: with("scaler", "")},
	{traits: with("scaler", "minReplicas: 3, maxReplicas: 2")},
}

var (
	exposed = with("expose", "hostnames: [a.example.com]")
	refused = []input{
		{properties: "env: [{name: A, vaule: null}]"},
		{properties: "Replicas: 2"},
		{properties: "replicas: '2'"},
		{properties: "args: [null]"},
		{properties: "replicas: 11"},
		{properties: "resources: {requests: {memory: 1GB}}"},
		{properties: "sidecars: [{name: proxy, image: 'proxy:latest'}]"},
		{properties: "initContainers: [{name: init, image: 'example.com/init:1'}]"},
		{kind: "job", properties: "sidecars: [{name: proxy, image: 'a:1', securityContext: {privileged: true}}]"},
		{properties: "volumes: [{name: host, hostPath: {path: /}}]"},
		{properties: "volumes: [{name: data, mountPath: /data}]"},
		{properties: "replicas: 2, volumes: [{name: data, claim: {size: 1Gi}}]"},
		{kind: "statefulset", properties: "volumes: [{name: data, claim: {size: 1Ti}}]"},
		{properties: "probes: {readiness: {httpGet: {port: web}}}"},
		{properties: "podLabels: {app: other}"},
		{others: "{name: a.b, type: worker, properties: {image: 'a:1'}}"},
		{others: database("") + "{name: db-rw, type: webservice, properties: {image: 'a:1'}}"},

		{traits: with("scaler", "maxReplicas: 11")},
		{traits: with("scaler", "maxReplicas: 3, enablePDB: true")},
		{traits: with("scaler", "minReplicas: 2, maxReplicas: 3, enablePDB: true") + with("disruption-budget", "name: second")},
		{traits: with("scaler", "maxReplicas: 3"), kind: "daemonset"},
		{traits: with("scaler", "maxReplicas: 3"), properties: "volumes: [{name: data, claim: {size: 1Gi}}]"},
		{traits: with("pvc", "name: data, size: 1Gi, mountPath: /data") + with("scaler", "maxReplicas: 3")},
		{traits: with("configmap", "name: a, mountPath: /a") + with("secret", "secretName: b, mountPath: /a/")},
		{traits: with("secret", "secretName: a, mountPath: /b") + with("configmap", "name: a, mountPath: /a")},
		{traits: with("configmap", "name: a, data: {a: {b: c}}")},
		{traits: with("configmap", "name: a"), capabilities: "configmap: {rendering: {data: {version: 1.10}}}"},
		{traits: with("topology-spread", "target: api")},
		{others: database(with("configmap", "name: a, mountPath: /a"))},
		{traits: with("external-secret", "secretName: a, data: [{secretKey: A, remoteRef: {kye: b}}]")},
		{traits: with("external-secret", "secretName: a, remoteRef: {key: b}, envFrom: true")},
		{traits: with("certificate", "secretName: a, dnsNames: [a.example.com], privateKey: {size: 256}")},
		{traits: with("security-context", "psaLevel: restricted, runAsNonRoot: false")},
		{traits: with("monitoring", ""), kind: "worker"},
		{traits: with("cilium-networkpolicy", "egress: [{toPort: []}]")},

		{traits: exposed, others: "{name: api, type: webservice, properties: {image: 'a:1'}, traits: [" + exposed + "]}"},
		{traits: with("ingress", "rules: [{host: a.example.com, paths: [{path: /a}]}]") + with("ingress", "name: b, rules: [{host: a.example.com, paths: [{path: /a/}]}]")},
		{traits: exposed, kind: "worker"},
		{traits: exposed, capabilities: "other: {}"},
		{traits: exposed, capabilities: "expose: {rendering: {controllerType: ingress}}"},
		{traits: exposed, capabilities: "expose: {rendering: {controllerType: gateway, gatewayName: a, networkPolicy: {}}}"},
		{traits: exposed, capabilities: "expose: {rendering: {controllerType: gateway, gatewayNaem: a}}"},
		{traits: with("expose", "hostnames: [a.example.com], gatewayNamespace: null")},
		{traits: with("expose", "hostnames: [a.example.com], sslRedirect: true")},
		{traits: with("expose", "hostnames: [a.example.com], servicePort: 81")},
		{traits: with("expose", "scope: internal, hostnames: [a.b.example.com]")},
		{traits: with("expose", "scope: internal, hostnames: [a.example.com], authSigninURL: 'https://id.example.com'")},
		{traits: with("expose", "scope: internal, hostnames: [a.example.com], annotations: {cert-manager.io/cluster-issuer: mine}")},
		{traits: with("httproute", "parentRefs: [{name: a}], rules: [{filters: [{type: URLRewrite}]}]")},
		{traits: with("ingress", "rules: [{host: a, paths: [{backend: b, port: 1, backendSelector: {matchLabels: {}}}]}]")},
		{traits: with("ingress", "rules: [{host: a, paths: [{backend: b, port: 1, backendSelector: {matchLabels: {a: b}}}, {path: /c, backend: b, port: 1, backendSelector: {matchLabels: {a: c}}}]}]")},

		{network: "{}"},
		{traits: with("ingress", "rules: [{host: a}]") + with("monitoring", ""), capabilities: "ingress: {rendering: {networkPolicy: {trafficSources: [{namespace: a}]}}}"},
		{network: "{}", kind: "worker", others: database("")},
		{network: "{allow: [{from: ingres, to: web}]}"},
		{network: "{allow: [{from: ingress, to: web}]}", kind: "worker"},
		{network: "{allow: [{from: web, to: payments, ports: [{port: 22}]}]}", kind: "worker"},
		{network: "{peers: {all: [{cidr: 0.0.0.0/0}]}}"},
		{network: "{allow: [{from: web, to: db}]}", kind: "worker", others: database(""), capabilities: "network: {}"},
		{network: "{}", kind: "worker", capabilities: "network: {rendering: {peers: {dns: [{namespace: a, podSelector: {}}]}}}"},
		{traits: with("networkpolicy", "ingress: [{ports: [{port: 81}]}]")},
		{traits: with("networkpolicy", "ingress: [{from: [{}]}]")},
		{traits: with("networkpolicy", "egress: []"), properties: "env: [{name: PGHOST, value: db-rw}]", others: database("")},
		{properties: "args: ['db-ro:5432']", others: database(with("networkpolicy", "ingress: [{from: [{podSelector: {matchLabels: {app: api}}}]}]"))},
	}
)

// selfExplaining are the codes whose message is the cure: the right spelling, or the text of a CRD's rule.
var selfExplaining = []schema.Code{schema.FieldCase, schema.ValueRule}

func TestBadInputGetsOneProblem(t *testing.T) {
	var b strings.Builder
	for _, in := range slices.Concat(invalid, refused) {
		_, problems := in.build(t)
		if len(problems) != 1 || !problems.Failed() || problems[0].Line == 0 || problems[0].Column == 0 || len(problems[0].Path) == 0 {
			t.Errorf("%v: want one error with its place, got:\n%s", in, problems.Text())
		}
		if len(problems) == 1 && problems[0].Hint == "" && !slices.Contains(selfExplaining, problems[0].Code) {
			t.Errorf("%v: the problem does not say what to do:\n%s", in, problems.Text())
		}
		fmt.Fprintln(&b, "#", strings.Join(strings.Fields(fmt.Sprint(in)), " "))
		for _, p := range problems {
			fmt.Fprintf(&b, "%s:%d:%d %s [%s]\n  %s\n", p.File, p.Line, p.Column, p.Path, p.Code, strings.TrimSuffix(p.Message+"; "+p.Hint, "; "))
		}
	}
	armaturetest.Golden(t, "testdata/refused.golden", b.String())
}

func TestServerRefusesInvalidInput(t *testing.T) {
	c := armaturetest.Server(t).Client(t)
	for _, in := range invalid {
		objects, _ := in.build(t)
		if !slices.ContainsFunc(objects, func(o *compose.Object) bool { return apierrors.IsInvalid(apply(t, c, o, client.DryRunAll)) }) {
			t.Errorf("%v: the server accepts it", in)
		}
	}
}

func TestDoubtfulInputGetsOneWarning(t *testing.T) {
	for _, in := range []input{
		{capabilities: "monitoring: {rendering: {vendor: other}}"}, // meant for another program
		{traits: with("scaler", "maxReplicas: 3"), properties: "replicas: 2"},
		{traits: with("security-context", "psaLevel: baseline"), properties: "securityContext: {runAsUser: 5}"},
		{traits: with("networkpolicy", "egress: []")},                                   // blocks DNS
		{others: database(with("networkpolicy", "ingress: [{ports: [{port: 5432}]}]"))}, // blocks the operator
	} {
		if _, problems := in.build(t); len(problems) != 1 || problems.Failed() {
			t.Errorf("%v: want one warning, got:\n%s", in, problems.Text())
		}
	}
}

func TestCiliumPolicyNeedsItsDefinition(t *testing.T) {
	text := application("{name: a, type: worker, properties: {image: 'a:1'}, traits: ["+with("cilium-networkpolicy", "egress: [{}]")+"]}", "")
	if _, problems := build(t, registry, "", text, compose.Options{}); !problems.Failed() || problems[0].Code != schema.SchemaUnavailable {
		t.Errorf("got %s", problems.Text())
	}
}
