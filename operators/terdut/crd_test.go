package terdut_test

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

func TestCRDValidation(t *testing.T) {
	const server, team, source = "TerdutServer/a", "TerdutTeam/a", "TerdutAlertSource/a"
	s := newSite(t)
	s.create(server, "spec: {"+dsn+`, notify: {ntfyURL: "", tokenSecretRef: {name: ""}}, oidc: {issuer: ""}}`)
	s.create(team, "spec: {serverRef: {name: a}, displayName: A, escalation: {levels: [{timeout: 1m, targets: [{kind: oncall}, {kind: user, username: a}, {kind: user, username: b}]}]}}")
	s.create(source, "spec: {teamRef: {name: a}}")
	for _, tt := range []struct{ id, spec, want string }{
		{server, "database: {dsn: null}", "exactly one"},
		{server, "database: {postgresClusterRef: {name: a}}", "exactly one"},
		{server, "database: {dsn: null, databaseRef: {name: a}, passwordSecretRef: {name: a}}", "only goes with dsn"},
		{server, `database: {dsn: "mysql://db"}`, "must start with"},
		{server, `database: {dsn: "postgres://a:b@db"}`, "must not contain a password"},
		{server, `database: {dsn: "postgres://db?password=b"}`, "must not contain a password"},
		{server, "passwordLogin: false", "nobody could log in"},
		{server, "oidc: {enabled: true}", "are required when"},
		{server, `oidc: {issuer: "http://localhost.example.com"}`, "spec.oidc.issuer"},
		{server, "oidc: {scopes: email}", "spec.oidc.scopes"},
		{server, "oidc: {sessionMaxAge: 0s}", "must be positive"},
		{server, "sweeper: {archiveAfter: 1h}", "at most archiveAfter"},
		{server, "notify: {repeatEvery: 1d}", "spec.notify.repeatEvery"},
		{server, "autoscaling: {max: 1}", "at most max"},
		{server, "allowedTeams: {namespaces: {from: Selector, selector: {}}}", "not empty"},
		{server, "pod: {disruptionBudget: {}}", "exactly one"},
		{server, "pod: {extraEnv: [{name: PGUSER}]}", "remove them"},
		{team, "serverRef: {namespace: b}", "immutable"},
		{team, `displayName: "A "`, "spec.displayName"},
		{team, "escalation: {levels: [{timeout: 59s, targets: [{kind: oncall}]}]}", "between 1m and 24h"},
		{team, "escalation: {levels: [{timeout: 1m, targets: [{kind: user}]}]}", "needs a username"},
		{team, "escalation: {levels: [{timeout: 1m, targets: [{kind: oncall}, {kind: oncall}]}]}", "twice"},
		{team, "deadmanSwitches: [{name: a, matcher: a=b, timeout: 1s}]", "at least 1m"},
		{team, "deadmanSwitches: [{name: a, matcher: a, timeout: 1m}]", "matcher"},
		{source, "teamRef: {name: b}", "immutable"},
		{source, "webhookSecretName: b", "immutable"},
		{source, "kind: other", "Unsupported value"},
	} {
		if err := s.tryPatch(tt.id, "spec: {"+tt.spec+"}"); !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("%s: got %v, want %s", tt.spec, err, tt.want)
		}
	}
	for _, name := range []string{"a.b", "1a", strings.Repeat("a", 51)} {
		if err := s.Create(t.Context(), s.newObject("TerdutServer/"+name, "spec: {"+dsn+"}")); !strings.Contains(fmt.Sprint(err), "Service name") {
			t.Errorf("name %s: got %v", name, err)
		}
	}
}

func TestExamplesAreValid(t *testing.T) {
	s := newSite(t)
	for _, name := range []string{"server", "team", "networking/ingress", "networking/networkpolicy"} {
		text, err := os.ReadFile("examples/" + name + ".yaml")
		s.must(err)
		s.createAll(string(text))
	}
}

// createAll creates the objects of a YAML stream.
func (s site) createAll(stream string) {
	s.Helper()
	for document := range strings.SplitSeq(stream, "\n---\n") {
		obj := &unstructured.Unstructured{}
		s.must(yaml.Unmarshal([]byte(document), obj))
		obj.SetNamespace(cmp.Or(obj.GetNamespace(), s.ns))
		s.must(s.Create(s.Context(), obj, client.FieldValidation("Strict")))
	}
}
