package terdut_test

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/armaturetest/canary"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operators/terdut"
	"github.com/armature-go/armature/operators/terdut/terduttest"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
)

func TestServerObjects(t *testing.T) {
	s := newSite(t)
	full, err := os.ReadFile("testdata/server/full.yaml")
	s.must(err)
	keys := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "oncall", Name: "keys"}, Data: map[string][]byte{"password": {1}, "token": {2}, "client-secret": {3}}}
	world := armaturetest.World{Scheme: s.Scheme(), Objects: []object.Object{keys}}
	for name, spec := range map[string][]byte{"minimal": []byte(dsn), "full": full} {
		server := &v1alpha1.TerdutServer{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "terdut"}}
		s.must(yaml.UnmarshalStrict(spec, &server.Spec))
		s.must(s.Create(t.Context(), server, client.DryRunAll)) // for the defaults
		server.Namespace = keys.Namespace
		components, err := terdut.BuildServer(server, world.Facts(t))
		s.must(err)
		armaturetest.Golden(t, "testdata/server/"+name+".golden.yaml", world.Render(t, components...))
	}
}

func TestServerRollsOncePerRotation(t *testing.T) {
	s := newSite(t)
	s.withTeams = true
	t.Cleanup(s.start(s.cluster.Config(), s.ns))
	var canaries canary.Canaries
	s.create("Secret/keys", fmt.Sprintf("stringData: {password: %q, token: %q, client-secret: %q}", canaries.Make(), canaries.Make(), canaries.Make()))
	s.create("TerdutServer/terdut", `spec: {replicas: 1, database: {dsn: "postgres://db", passwordSecretRef: {name: keys}}, notify: {tokenSecretRef: {name: keys}},
  oidc: {enabled: true, issuer: "https://sso.example.com", clientID: id, clientSecretRef: {name: keys}}}`)
	s.awaitRevision(1)
	s.registerKey()
	s.create("TerdutTeam/team", "spec: {serverRef: {name: terdut}, displayName: Team}")
	s.create("TerdutAlertSource/source", "spec: {teamRef: {name: team}}")
	s.awaitMatch("TerdutTeam/team", isReady)
	s.awaitMatch("TerdutAlertSource/source", isReady)

	oldKey := s.readKey()
	s.remove("Secret/terdut-operator-key")
	s.awaitRevision(2)
	s.await("terdut", "APIReachable False Progressing accept the operator key")
	s.awaitMatch("TerdutTeam/team", isReady)
	s.awaitMatch("TerdutAlertSource/source", isReady)
	s.registerKey()

	for i, key := range []string{"password", "token", "client-secret"} {
		s.patch("Secret/keys", fmt.Sprintf("stringData: {%s: %q}", key, canaries.Make()))
		s.awaitRevision(3 + i)
	}
	for _, id := range []string{"TerdutTeam/team", "TerdutAlertSource/source"} {
		s.patch(id, "metadata: {annotations: {retry: now}}")
		s.awaitMatch(id, isReady, `"Component is healthy.","observedGeneration":1,"reason":"Reconciled","status":"True","type":"(Team|Integration)Synced"`)
	}
	s.patch("Secret/keys", "{metadata: {labels: {a: b}}, stringData: {unused: value}}")
	s.awaitMatch("TerdutServer/terdut", `"attachedTeams":1`, `"readyReplicas":1`, `"databaseKind":"DSN"`, `"image":"[^"]*:v0.36.0"`,
		`"credentialsSecretRef":{"key":"token","name":"terdut-operator-key"}`, `"endpoint":"http://terdut.`+s.ns+`.svc:8080"`)
	s.cluster.AssertQuiet(t, s.ns, s.ns)
	s.awaitRevision(5)

	s.double.Inject(terduttest.Fault{Times: terduttest.Always, Before: terduttest.Reject(500, "echo "+s.readKey())})
	s.skipAhead()
	s.await("terdut", "APIReachable False APIUnreachable echo")
	s.awaitMatch("Event", "OperatorKeyCreated", "OperatorKeyRotated", "CredentialsChanged", "echo")
	public := s.dump("Event") + s.dump("TerdutServer") + s.dump("ReplicaSet") + terdut.ReadLog()
	canaries.AssertHidden(t, "objects and the log", public)
	if oldKey == s.readKey() || strings.Contains(public, oldKey) || strings.Contains(public, s.readKey()) {
		t.Error("the operator key is unchanged, or has left its Secret")
	}
}

const isReady = `"status":"True","type":"Ready"`

func TestServerProbe(t *testing.T) {
	s := startSite(t)
	s.create("TerdutServer/terdut", "spec: {replicas: 1, "+dsn+"}")
	s.awaitRevision(1)
	s.registerKey()

	s.double.Inject(terduttest.Fault{Times: terduttest.Always, Before: terduttest.Respond(404, "page not found")})
	s.skipAhead()
	s.await("terdut", "APIReachable False UnsupportedServer")
	s.double.ClearFaults()
	s.double.Stop()
	s.skipAhead()
	s.await("terdut", "Ready True Available network policies")
	s.registerKey()

	for revision := 2; revision <= 3; revision++ { // each restore costs one restart
		s.double.Restore(terduttest.State{})
		s.skipAhead()
		s.await("terdut", "Ready False OperatorKeyRejected")
		s.awaitRevision(revision)
		s.skipAhead()
		s.cluster.AssertQuiet(t, s.ns, s.ns)
		s.registerKey()
		s.await("terdut", "Ready True Available")
		s.awaitRevision(revision)
	}
}

func TestServerFollowsItsSpec(t *testing.T) {
	s := startSite(t)
	s.must(s.Patch(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: s.ns}},
		client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"labels":{"pod-security.kubernetes.io/enforce":"restricted"}}}`))))
	s.create("TerdutServer/terdut", "spec: {"+dsn+"}")
	for _, step := range []struct{ spec, ready, object, pattern string }{
		{"pod: {disruptionBudget: {minAvailable: 1}}", "Available", "PodDisruptionBudget", `"minAvailable":1`},
		{"pod: {disruptionBudget: null}", "Available", "PodDisruptionBudget", absent},
		{"replicas: 0", "Suspended", "Deployment", `"replicas":0`},
		{"replicas: 2, image: {tag: v0.9.3}, autoscaling: {max: 3}", "Available", "Deployment", `"readyReplicas":1`},
		{"image: {tag: nightly}", "Available", "HorizontalPodAutoscaler", `"maxReplicas":3`},
	} {
		s.patch("TerdutServer/terdut", "spec: {"+step.spec+"}")
		s.await("terdut", "Ready True "+step.ready)
		s.awaitMatch(step.object, step.pattern)
	}
	s.patch("Deployment/terdut", "spec: {replicas: 3}") // as the autoscaler would
	s.patch("TerdutServer/terdut", "spec: {replicas: 1}")
	s.await("terdut", "Ready True Available")
	s.awaitMatch("Deployment", `"readyReplicas":3`)
	s.patch("TerdutServer/terdut", "spec: {autoscaling: null}")
	s.awaitMatch("Deployment", `"readyReplicas":1`)
	s.awaitMatch("Event", "ReplicasUnsafe", "DisruptionBudgetRemoved")

	for _, token := range []string{"null", "YmFk"} {
		s.patch("Secret/terdut-operator-key", "data: {token: "+token+"}")
		s.await("terdut", "Ready False OperatorKeyInvalid delete the Secret")
		if key := s.readKey(); key != "" && key != "bad" {
			t.Error("the operator has overwritten the key")
		}
		s.remove("Secret/terdut-operator-key")
		s.await("terdut", "Ready True Available")
	}
	s.remove("TerdutServer/terdut")
	s.awaitMatch("Secret", absent)
	s.awaitMatch("Deployment", absent)
}

func TestServerFailures(t *testing.T) {
	s := startSite(t)
	s.create("Secret/taken-key-operator-key", "")
	s.create("Secret/empty", "")
	s.create("Service/taken-service", "spec: {ports: [{port: 1}]}")
	s.create("ResourceQuota/none", "spec: {hard: {count/poddisruptionbudgets.policy: 0}}")
	quota := []byte(`{"status": {"hard": {"count/poddisruptionbudgets.policy": 0}, "used": {"count/poddisruptionbudgets.policy": 0}}}`)
	s.must(s.Status().Patch(t.Context(), s.newObject("ResourceQuota/none", ""), client.RawPatch(types.MergePatchType, quota)))
	s.create("Deployment/adopted", `{metadata: {annotations: {armature.dev/adopt-by: TerdutServer/adopted}},
  spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: server, image: old}]}}}}`)
	foreign := s.dump("Secret/taken-key-operator-key") + s.dump("Service/taken-service")
	tests := map[string]struct{ spec, want string }{
		"taken-key":     {dsn, "Ready False OperatorKeyConflict belongs to"},
		"taken-service": {dsn, "Ready False ResourceConflict belongs to"},
		"adopted":       {dsn, "Ready False ResourceConflict another selector"},
		"no-secret":     {`database: {dsn: "postgres://db", passwordSecretRef: {name: none}}`, "Ready False CredentialsSecretNotFound Secret none"},
		"no-key":        {`database: {dsn: "postgres://db", passwordSecretRef: {name: empty}}`, "Ready False CredentialsSecretKeyMissing key password"},
		"no-token":      {dsn + ", notify: {tokenSecretRef: {name: empty}}", "Ready False CredentialsSecretKeyMissing key token"},
		"duration":      {dsn + ", notify: {repeatEvery: 99999999999h}", "Ready False InvalidSpec spec.notify.repeatEvery"},
		"selector":      {dsn + ", allowedTeams: {namespaces: {from: Selector, selector: {matchLabels: {a: b/c}}}}", "Ready False InvalidSpec spec.allowedTeams"},
		"mount":         {dsn + ", pod: {extraVolumeMounts: [{name: none, mountPath: /a}]}", "Ready False InvalidSpec volumeMounts"},
		"starting":      {dsn + `, pod: {annotations: {plane.armature.dev/hold: "true"}}`, "Ready False Progressing"},
		"image":         {dsn + `, pod: {annotations: {plane.armature.dev/pull-fail: "true"}}`, "Ready False RolloutFailed cannot pull image"},
		"refused":       {dsn + ", pod: {priorityClassName: none}", "Ready False RolloutFailed no PriorityClass"},
		"quota":         {dsn + ", pod: {disruptionBudget: {minAvailable: 1}}", "Ready False RolloutFailed exceeded quota"},
		"pooler":        {`database: {dsn: "postgres://terdut@db-pooler.data:5432/terdut"}`, "WorkloadAvailable True Available connection pooler"},
		"env":           {dsn + ", pod: {extraEnv: [{name: TERDUT_NTFY_URL}]}", "WorkloadAvailable True Available ignoring TERDUT_NTFY_URL"},
	}
	for name, tt := range tests {
		s.create("TerdutServer/"+name, "spec: {replicas: 1, "+tt.spec+"}")
	}
	for name, tt := range tests {
		s.await(name, tt.want)
	}
	s.awaitMatch("Deployment/starting", `"updatedReplicas":1`)
	longAgo := []byte(`{"status": {"conditions": [{"type": "Progressing", "lastUpdateTime": "2020-01-01T00:00:00Z"}]}}`)
	s.must(s.Status().Patch(t.Context(), s.newObject("Deployment/starting", ""), client.RawPatch(types.StrategicMergePatchType, longAgo)))
	s.await("starting", "Ready False RolloutFailed")
	for _, name := range []string{"taken-key", "taken-service", "no-secret", "no-key", "no-token"} {
		s.awaitMatch("Deployment/"+name, absent)
	}
	if now := s.dump("Secret/taken-key-operator-key") + s.dump("Service/taken-service"); now != foreign {
		t.Errorf("objects of others have changed from %s to %s", foreign, now)
	}
}

func TestRecreatedServerDoesNotAdoptTheOldKey(t *testing.T) {
	s := startSite(t)
	s.create("TerdutServer/terdut", "spec: {replicas: 1, "+dsn+"}")
	s.awaitRevision(1)
	oldKey := s.readKey()
	s.patch("Secret/terdut-operator-key", "metadata: {finalizers: [example.com/hold]}")
	s.remove("TerdutServer/terdut")
	s.create("TerdutServer/terdut", "spec: {replicas: 1, "+dsn+"}")
	s.await("terdut", "CredentialsReady False Blocked")
	s.patch("Secret/terdut-operator-key", "metadata: {finalizers: null}")
	if s.awaitRevision(1); s.readKey() == oldKey {
		t.Error("the new server has the key of the old one")
	}
}

func TestServerSurvivesCrashes(t *testing.T) {
	root := newSite(t)
	in := func(tb testing.TB, namespace string) site {
		tb.Helper()
		s := root
		s.T, s.ns = tb.(*testing.T), namespace
		return s
	}
	var firstKeys sync.Map
	install := armaturetest.Walk{
		Begin: func(tb testing.TB, namespace string) {
			tb.Helper()
			in(tb, namespace).create("TerdutServer/terdut", "spec: {replicas: 1, pod: {disruptionBudget: {minAvailable: 1}}, "+dsn+"}")
		},
		Start: func(tb testing.TB, cfg *rest.Config, namespace string) func() {
			tb.Helper()
			s := in(tb, namespace)
			firstKeys.Store(namespace, s.readKey()) // what the crashed process has left
			return s.start(cfg, namespace)
		},
		State: func(tb testing.TB, namespace string) string {
			tb.Helper()
			s := in(tb, namespace)
			first, _ := firstKeys.LoadOrStore(namespace, "")
			return fmt.Sprintf("ready %t, key kept %t, rollouts %d", strings.Contains(s.dump("TerdutServer"), isReady),
				first == "" || first == s.readKey(), strings.Count(s.dump("ReplicaSet"), `"kind":"ReplicaSet"`))
		},
		End: "ready true, key kept true, rollouts 1", Least: 5, Extra: 5, Brief: testing.Short(),
	}
	rotation := install
	rotation.End, rotation.Least = "ready true, key kept true, rollouts 2", 2
	rotation.Begin = func(tb testing.TB, namespace string) {
		tb.Helper()
		install.Begin(tb, namespace)
		s := in(tb, namespace)
		stop := s.start(s.cluster.Config(), namespace)
		s.awaitRevision(1)
		stop()
		s.remove("Secret/terdut-operator-key")
	}
	t.Run("install", func(t *testing.T) { install.Crash(t, root.cluster) })
	t.Run("rotation", func(t *testing.T) { rotation.Crash(t, root.cluster) })
}

func TestServerTenantsAreHarmless(t *testing.T) {
	s := startSite(t)
	server := &v1alpha1.TerdutServer{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "terdut"}}
	server.Spec.Database.DSN = "postgres://db"
	s.cluster.AssertTenantHarmless(t, s.ns, server, v1alpha1.AddToScheme)
}
