package connection_test

import (
	"cmp"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	authv1 "github.com/armature-go/armature/api/authentication/v1alpha1"
	"github.com/armature-go/armature/api/crd"
	databasev1 "github.com/armature-go/armature/api/database/v1alpha1"
	s3v1 "github.com/armature-go/armature/api/s3/v1alpha1"
	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/cluster/connection"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

const (
	login      = "credentials: {secretClass: login}"
	privateCA  = "tls: {verification: {server: {caCert: {secretClass: ca}}}}"
	publicCA   = "tls: {verification: {server: {caCert: {webPki: {}}}}}"
	unverified = "tls: {verification: {none: {}}}"
)

var use = connection.Use{Name: "my_x", Field: "spec.x"}

func parse[V any](fields string) (value V) {
	if err := yaml.UnmarshalStrict([]byte("{"+fields+"}"), &value); err != nil {
		panic(fmt.Sprint(fields, err))
	}
	return value
}

func newResolver(tb testing.TB, objects ...object.Object) connection.Resolver {
	tb.Helper()
	world := armaturetest.World{Scheme: armaturetest.Scheme(tb, connection.AddToScheme), Objects: objects}
	return connection.Resolver{Facts: world.Facts(tb), Owner: parse[*corev1.ConfigMap]("metadata: {namespace: ns}")}
}

// transcript collects inputs, each with its error or its results.
type transcript struct{ strings.Builder }

func (out *transcript) add(input string, err error, m connection.Material, results ...any) {
	if err != nil {
		fmt.Fprintf(out, "%s\n  %s: %v\n", input, condition.ReasonOf(err), err)
		return
	}
	fmt.Fprintf(out, "%s\n  %s", input, fmt.Sprintln(results...))
	for _, v := range m.Volumes {
		fmt.Fprintln(out, " ", v.Path(""), "from", v.Class, v.Keys)
	}
}

func TestS3(t *testing.T) {
	const spec = "spec: {host: s3.example, " + login + "}"
	shared := func(name, with string) string {
		return fmt.Sprintf("metadata: {namespace: far, name: %s, annotations: {%s: %q}}, ", name, connection.AllowedNamespacesAnnotation, with)
	}
	r := newResolver(t,
		parse[*s3v1.S3Connection]("metadata: {namespace: ns, name: own}, "+spec),
		parse[*s3v1.S3Connection](shared("open", "other, ns")+spec),
		parse[*s3v1.S3Connection](shared("closed", "ns2")+spec),
		parse[*s3v1.S3Bucket](shared("good", "*")+"spec: {bucketName: b, connection: {reference: open}}"),
		parse[*s3v1.S3Bucket](shared("bad", "*")+"spec: {bucketName: b, connection: {reference: closed}}"))
	var out transcript
	for _, in := range []string{
		"reference: own", "reference: far/open", "reference: far/closed", "reference: far/none", "reference: none", "reference: /own", "reference: a/b/c", "", "reference: own, inline: {}",
		"inline: {host: '2001:db8::80', " + login + "}",
		"inline: {host: s3.example, port: 80, region: eu, pathStyle: true, " + login + ", " + privateCA + "}",
		"inline: {host: s3.example, port: 443, tls: {}, " + login + "}",
		"inline: {host: 'https://u:p@s3.example', " + login + "}",
		"inline: {host: s3.example, port: 65536, " + login + "}",
		"inline: {host: s3.example, region: '${ENV:SECRET}', " + login + "}",
		"inline: {host: s3.example}",
		"inline: {host: s3.example, tls: {verification: {}}, " + login + "}",
		"inline: {host: s3.example, tls: {verification: {server: {}}}, " + login + "}",
	} {
		s, err := r.S3(use, parse[s3v1.Connection](in))
		out.add(in, err, s.Material, s.S3AProperties())
	}
	for _, name := range []string{"far/good", "far/bad", "none"} {
		b, err := r.Bucket(use, s3v1.Bucket{Reference: name})
		out.add("bucket "+name, err, b.Material, b.S3AURI("/dir"), b.FileEnv, b.AWSFileEnv())
	}
	r.Facts.AnswerServed(func(schema.GroupVersionKind) (bool, error) { return false, nil })
	s, err := r.S3(use, s3v1.Connection{Reference: "own"})
	out.add("without the definition", err, s.Material)
	armaturetest.Golden(t, "testdata/s3.txt", out.String())
}

func TestDatabase(t *testing.T) {
	inputs := []string{"driver: oracle", "driver: postgres, port: 1, database: 'a b?ssl=false&${ENV:X}'"}
	for _, driver := range []string{"postgres", "mysql", "mariadb"} {
		for _, more := range []string{"database: shop", unverified, publicCA, privateCA} {
			inputs = append(inputs, "driver: "+driver+", "+more)
		}
	}
	var out transcript
	for _, in := range inputs {
		r := newResolver(t, parse[*databasev1.DatabaseConnection]("metadata: {namespace: ns, name: db}, spec: {host: db.example, "+login+", "+in+"}"))
		db, err := r.Database(use, databasev1.Connection{Reference: "db"})
		out.add(in, err, db.Material, db.JDBCURL(), db.JDBCDriver())
	}
	armaturetest.Golden(t, "testdata/database.txt", out.String())
}

func TestAuthentication(t *testing.T) {
	objects := []object.Object{
		parse[*corev1.Secret]("metadata: {namespace: ns, name: client}, data: {CLIENT_ID: YQ==, CLIENT_SECRET: YQ==}"),
		parse[*corev1.Secret]("metadata: {namespace: ns, name: half}, data: {CLIENT_ID: YQ==}"),
	}
	for name, provider := range map[string]string{
		"oidc":     "oidc: {hostname: '2001:db8::1', port: 443, rootPath: realms/a b, principalClaim: sub, " + privateCA + "}",
		"ldaps":    "ldap: {hostname: ldap.example, bindCredentials: {secretClass: bind}, ldapFieldNames: {uid: cn}, " + privateCA + "}",
		"ldap":     "ldap: {hostname: ldap.example, port: 1389, searchBase: dc=example}",
		"two":      "ldap: {hostname: ldap.example}, tls: {}",
		"tls":      "tls: {}",
		"static":   "static: {userCredentialsSecret: {name: users}}",
		"users":    "static: {userCredentialsSecret: {name: half}}",
		"kerberos": "kerberos: {kerberosStorageClass: realm}",
	} {
		objects = append(objects, parse[*authv1.AuthenticationClass]("metadata: {name: "+name+"}, spec: {provider: {"+provider+"}}"))
	}
	r, out := newResolver(t, objects...), &transcript{}
	class := func(text string) authv1.Authentication {
		return parse[authv1.Authentication]("authenticationClass: " + text)
	}
	for _, in := range []string{"oidc", "oidc, oidc: {clientCredentialsSecret: half}", "oidc, oidc: {clientCredentialsSecret: client, extraScopes: [email, groups]}"} {
		o, err := r.OIDC(use, class(in))
		out.add(in, err, o.Material, o.Issuer, o.Scopes, o.PrincipalClaim, o.TLS.CAFile)
	}
	for _, in := range []string{"ldap", "ldaps", "two", "tls", "none"} {
		l, err := r.LDAP(use, class(in))
		out.add(in+" as LDAP", err, l.Material, l.URL, l.SearchBase, l.FieldNames, l.BindPassword)
	}
	m, err := r.ClientCertificates(use, class("tls"), "server")
	out.add("tls", err, m, m.TLS.CAFile)
	k, err := r.Kerberos(use, class("kerberos"), secretsv1.Scope{Pod: true}, "HTTP")
	out.add("kerberos", err, k.Material, k.Env)
	_, err = r.StaticUsers(use, class("static"))
	out.add("static", err, connection.Material{})
	users, err := r.StaticUsers(use, class("users"))
	out.add("users", err, connection.Material{}, users.GetName())
	armaturetest.Golden(t, "testdata/authentication.txt", out.String())
}

func TestExportScriptKeepsTextAsText(t *testing.T) {
	const password = " a'b\"c $(echo d) \\ *\né"
	file := filepath.Join(t.TempDir(), "it's $x")
	script := connection.ExportScript(map[string]string{"PASSWORD": file}) + "printenv PASSWORD; true"
	if exec.Command("sh", "-c", script).Run() == nil {
		t.Error("the script goes on without the file")
	}
	if err := os.WriteFile(file, []byte(password), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, err := exec.Command("sh", "-c", script).Output(); string(got) != password+"\n" {
		t.Errorf("got %q, %v", got, err)
	}
}

// No accepted host or name changes another part of the URL.
func FuzzJDBCURL(f *testing.F) {
	for _, host := range []string{"DB.example.", "2001:db8::1", "fe80::1%eth0", "a/b", "a:1", "u@a", ""} {
		f.Add(host, int32(1), "a/b?c=d#e +")
	}
	r := newResolver(f)
	f.Fuzz(func(t *testing.T, host string, port int32, name string) {
		spec := parse[*databasev1.DatabaseConnectionSpec]("driver: postgres, " + login)
		spec.Host, spec.Port, spec.Database = host, port, name
		db, err := r.Database(use, databasev1.Connection{Inline: spec})
		if condition.IsInvalid(err) {
			return
		}
		u, err := url.Parse(strings.TrimPrefix(db.JDBCURL(), "jdbc:"))
		if err != nil {
			t.Fatal(err)
		}
		path, _ := url.QueryUnescape(u.EscapedPath())
		if u.Hostname() != host || u.Port() != fmt.Sprint(cmp.Or(port, 5432)) || path != "/"+name || u.RawQuery != "sslmode=disable" {
			t.Error(db.JDBCURL())
		}
	})
}

func TestServerEnforcesTheDefinitions(t *testing.T) {
	const (
		s3       = "s3.kubedoop.dev S3Connection"
		bucket   = "s3.kubedoop.dev S3Bucket"
		database = "database.zncdata.dev DatabaseConnection"
		auth     = "authentication.kubedoop.dev AuthenticationClass"
		secrets  = "secrets.kubedoop.dev SecretClass"
		store    = "host: '2001:db8::1', " + login
		union    = "exactly one of"
	)
	server := armaturetest.Server(t)
	server.InstallCRDs(t, crd.FS)
	c, namespace := server.Client(t), server.Namespace(t)
	for _, tt := range []struct{ kind, spec, want string }{ // part of the refusal, or of the stored spec
		{s3, store, "region:us-east-1"},
		{s3, "host: 'db:80', " + login, "spec.host"},
		{s3, "host: a, credentials: {secretClass: a, scope: {services: ['a,node']}}", "scope.services[0]"},
		{s3, store + ", tls: {verification: {}}", union},
		{s3, store + ", tls: {verification: {none: {}, server: {caCert: {webPki: {}}}}}", union},
		{s3, store + ", tls: {verification: {server: {caCert: {}}}}", union},
		{s3, store + ", tls: {verification: {server: {caCert: {webPki: {}, secretClass: a}}}}", union},
		{bucket, "bucketName: b, connection: {reference: far/a}", "reference:far/a"},
		{bucket, "bucketName: b, connection: {}", union},
		{bucket, "bucketName: b, connection: {reference: a, inline: {" + store + "}}", union},
		{database, store + ", driver: mariadb, " + unverified, "none:map[]"},
		{database, store + ", driver: oracle", "spec.driver"},
		{auth, "provider: {ldap: {hostname: a}}", "group:memberof"},
		{auth, "provider: {}", union},
		{auth, "provider: {tls: {}, ldap: {hostname: a}}", union},
		{secrets, "backend: {}", union},
		{secrets, "backend: {kerberosKeytab: {}, k8sSearch: {searchNamespace: {pod: {}}}}", union},
		{secrets, "backend: {k8sSearch: {searchNamespace: {pod: {}, name: a}}}", union},
		{"listeners.kubedoop.dev ListenerClass", "serviceType: NodePort", "serviceExternalTrafficPolicy:Local"},
		{"listeners.kubedoop.dev Listener", "className: a", "publishNotReadyAddresses:true"},
		{"listeners.kubedoop.dev PodListeners", "listeners: {a: {}}", "scope:Cluster"},
	} {
		group, kind, _ := strings.Cut(tt.kind, " ")
		obj := parse[*unstructured.Unstructured](fmt.Sprintf("apiVersion: %s/v1alpha1, kind: %s, metadata: {name: a, namespace: %s}, spec: {%s}", group, kind, namespace, tt.spec))
		err := c.Create(t.Context(), obj, client.DryRunAll)
		if got := fmt.Sprint(cmp.Or[any](err, fmt.Sprint(obj.Object["spec"]))); !strings.Contains(got, tt.want) {
			t.Errorf("%s %s: got %s, want %q", kind, tt.spec, got, tt.want)
		}
	}
}
