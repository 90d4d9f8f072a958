package terdut_test

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operators/terdut"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
)

const zalandoSuffix = ".credentials.postgresql.acid.zalan.do"

// installKind installs a CRD that accepts any content, until the test ends.
func (s site) installKind(group, kind string) {
	s.Helper()
	text := fmt.Appendf(nil, `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: %[1]ss.%[2]s}
spec:
  group: %[2]s
  scope: Namespaced
  names: {plural: %[1]ss, kind: %[3]s}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`, strings.ToLower(kind), group, kind)
	s.cluster.InstallCRDs(s, fstest.MapFS{"crd.yaml": {Data: text}})
	crd := &unstructured.Unstructured{}
	s.must(yaml.Unmarshal(text, crd))
	s.Cleanup(func() { s.must(s.Delete(context.WithoutCancel(s.Context()), crd)) })
}

func TestDatabaseArrivesLateAndRotates(t *testing.T) {
	s := startSite(t)
	s.create("TerdutServer/terdut", "spec: {replicas: 1, database: {postgresClusterRef: {name: pg}}}")
	s.create("TerdutServer/own", "spec: {replicas: 1, "+dsn+"}")
	s.await("terdut", "Ready False DatabaseCRDMissing postgresql.acid.zalan.do")
	s.await("own", "Ready True Available")
	s.installKind("acid.zalan.do", "postgresql")
	s.installKind("postgresql.cnpg.io", "Cluster")
	s.await("terdut", "Ready False DatabaseClusterNotFound")
	s.create("postgresql/pg", "{spec: {databases: {terdut: terdut}}, status: {PostgresClusterStatus: Creating}}")
	s.await("terdut", "Ready False DatabaseNotReady Creating")
	s.patch("postgresql/pg", "status: {PostgresClusterStatus: Running}")
	s.await("terdut", "Ready False CredentialsSecretNotFound terdut.pg"+zalandoSuffix)
	s.awaitMatch("Deployment/terdut", absent)
	s.create("Secret/terdut.pg"+zalandoSuffix, "stringData: {username: terdut, password: first-password}")
	s.awaitRevision(1)
	s.awaitMatch("TerdutServer/terdut", `"name":"terdut-operator-key"`, `"databaseKind":"Zalando"`) // the username is not redacted

	s.patch("Secret/terdut.pg"+zalandoSuffix, "stringData: {username: terdut260101, password: second-password}")
	s.awaitRevision(2)
	s.patch("postgresql/pg", "status: {PostgresClusterStatus: UpdateFailed}")
	s.await("terdut", "WorkloadAvailable True Available UpdateFailed")
	s.remove("postgresql/pg")
	s.await("terdut", "Ready False DatabaseClusterNotFound")
	s.awaitMatch("Deployment/terdut", `revision":"2"`, `"readyReplicas":1`, `"PGUSER","valueFrom":{"secretKeyRef":{"key":"username"`)

	s.create("Cluster/pg", "status: {readyInstances: 1}")
	s.create("Secret/pg-app", "stringData: {username: app, password: third-password}")
	s.patch("TerdutServer/terdut", "spec: {database: {postgresClusterRef: null, databaseRef: {name: pg}}}")
	s.awaitRevision(3)
	s.awaitMatch("Deployment/terdut", "postgres://pg-rw."+s.ns+".svc:5432/app")
}

func TestDatabaseSelection(t *testing.T) {
	const ref, running = "postgresClusterRef: {name: pg}", ", status: Running"
	s := site{T: t, ns: "ns"}
	for _, tt := range []struct{ ref, kind, cluster, secret, user, want string }{
		{ref, "postgresql", "spec: {databases: {a: b, terdut: my_role}}" + running, "my-role.pg" + zalandoSuffix, "my_role", "postgres://pg.ns.svc:5432/terdut?sslmode=require"},
		{ref, "postgresql", "spec: {databases: {a: b}, enableConnectionPooler: true}" + running, "b.pg" + zalandoSuffix, "b", "//pg.ns.svc:5432/a?"},
		{ref, "postgresql", "spec: {preparedDatabases: {a: {defaultUsers: true}}}" + running, "a-owner-user.pg" + zalandoSuffix, "a_owner_user", "/a?"},
		{"postgresClusterRef: {name: pg, database: c, user: d, credentialsSecretName: e}", "postgresql", "spec: {}" + running, "e", "d", "/c?"},
		{ref, "postgresql", "spec: {databases: {a: b, c: d}}", "none", "", `DatabaseAmbiguous: postgresql pg has the databases ["a" "c"]`},
		{ref, "postgresql", "spec: {preparedDatabases: {a: {}}}", "none", "", "DatabaseAmbiguous: postgresql pg declares no user"},
		{ref, "postgresql", "spec: {databases: {a: other.b}}", "none", "", "InvalidSpec: spec.database.postgresClusterRef.user"},
		{ref, "postgresql", "spec: {databases: {a: my_role}}" + running, "my-role.pg" + zalandoSuffix, "my-role", "is not for role my_role"},
		{"databaseRef: {name: pg}", "Cluster", "status: {phase: Starting}", "pg-app", "app", "DatabaseNotReady"},
		{"databaseRef: {name: pg}", "Cluster", "spec: {bootstrap: {recovery: {database: 'a?b', secret: {name: e}}}}, status: {readyInstances: 1}", "e", "app", "//pg-rw.ns.svc:5432/a%3Fb?"},
	} {
		server := &v1alpha1.TerdutServer{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: "terdut"}}
		s.must(yaml.UnmarshalStrict([]byte(tt.ref), &server.Spec.Database))
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: tt.secret}, Data: map[string][]byte{"username": []byte(tt.user), "password": []byte("hidden")}}
		world := armaturetest.World{Scheme: armaturetest.Scheme(t, v1alpha1.AddToScheme), Objects: []object.Object{secret, s.newObject(tt.kind+"/pg", "{"+tt.cluster+"}")}}
		sim := armaturetest.Simulate(t, world, server, terdut.BuildServer)
		ready, resolved := sim.Pass().Ready, sim.Condition("DatabaseResolved")
		if got := fmt.Sprint(ready.Reason, ": ", cmp.Or(resolved.Message, ready.Message), sim.Object("Deployment/terdut")); !strings.Contains(got, tt.want) {
			t.Errorf("%s: got %s, want %s", tt.cluster, got, tt.want)
		}
	}
}
