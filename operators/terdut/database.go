package terdut

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
	"github.com/armature-go/armature/resource"
)

// database says how pods connect to PostgreSQL.
type database struct {
	dsn            string
	user, password v1alpha1.SecretKeyRef
	warning        apply.Note // zero for none
}

// databaseProvider is a PostgreSQL operator.
type databaseProvider struct {
	name string
	gvk  schema.GroupVersionKind
	read func(*unstructured.Unstructured, v1alpha1.Database) (databaseCluster, error)
}

// databaseCluster is what a provider reads from its custom resource.
type databaseCluster struct {
	service  string // of the primary, never of a pooler: the server holds advisory locks
	database string
	secret   string // has the keys username and password
	role     string // whom the Secret must be for; empty means anyone
	status   string
	ready    bool
}

var (
	zalando       = &databaseProvider{"Zalando", schema.GroupVersionKind{Group: "acid.zalan.do", Version: "v1", Kind: "postgresql"}, readZalando}
	cloudNativePG = &databaseProvider{"CNPGCluster", schema.GroupVersionKind{Group: "postgresql.cnpg.io", Version: "v1", Kind: "Cluster"}, readCloudNativePG}
)

func (p *databaseProvider) newObject() object.Object {
	obj := &unstructured.Unstructured{}
	obj.SetGroupVersionKind(p.gvk)
	return obj
}

// findProvider returns the provider and the name of its cluster, or nil for a DSN.
func findProvider(spec v1alpha1.Database) (*databaseProvider, string) {
	switch {
	case spec.PostgresClusterRef != nil:
		return zalando, spec.PostgresClusterRef.Name
	case spec.DatabaseRef != nil:
		return cloudNativePG, spec.DatabaseRef.Name
	default:
		return nil, ""
	}
}

// poolerDSN matches a DSN in which the first label of the host ends in -pooler.
var poolerDSN = regexp.MustCompile(`^[a-z]+://([^/]*@)?[^/@.:]*-pooler([.:][^/@]*)?([/?]|$)`)

func (in *install) resolveDatabase() (*database, error) {
	spec := in.Spec.Database
	if provider, name := findProvider(spec); provider != nil {
		return in.resolveCluster(provider, object.Key{GVK: provider.gvk, Namespace: in.Namespace, Name: name})
	}
	db := &database{dsn: spec.DSN, password: withDefaultKey(spec.PasswordSecretRef, corev1.BasicAuthPasswordKey)}
	if poolerDSN.MatchString(spec.DSN) {
		db.warning = apply.Note{Reason: "PoolerUnsafe", Message: "spec.database.dsn seems to name a connection pooler, which can deadlock the server; use the primary's Service"}
	}
	if err := in.requireSecrets(db.password); err != nil {
		return nil, err
	}
	return db, nil
}

func (in *install) resolveCluster(provider *databaseProvider, key object.Key) (*database, error) {
	if !in.facts.IsServed(provider.newObject()) {
		return nil, blockf(reasonDatabaseCRDMissing, "the CRD for %s is missing; install its operator, or use spec.database.dsn", key.GVK.GroupKind())
	}
	fact, _ := in.facts.Get(key)
	obj, ok := fact.(*unstructured.Unstructured)
	if !ok {
		return nil, blockf(reasonDatabaseClusterNotFound, "%s does not exist in this namespace; create it, or correct spec.database", key.Short())
	}
	cluster, err := provider.read(obj, in.Spec.Database)
	if err != nil {
		return nil, err
	}
	db := &database{ // the DSN has no user, because a rotation can change it
		dsn:      fmt.Sprintf("postgres://%s.%s.svc:5432/%s?sslmode=require", cluster.service, in.Namespace, url.PathEscape(cluster.database)),
		user:     v1alpha1.SecretKeyRef{Name: cluster.secret, Key: corev1.BasicAuthUsernameKey},
		password: v1alpha1.SecretKeyRef{Name: cluster.secret, Key: corev1.BasicAuthPasswordKey},
	}
	if !cluster.ready {
		db.warning = apply.Note{Reason: string(reasonDatabaseNotReady), Message: fmt.Sprintf("%s is not ready (status %q)", key.Short(), cluster.status)}
		if in.deployment == nil {
			return nil, blockf(reasonDatabaseNotReady, "%s; the server starts once it is", db.warning.Message)
		}
	}
	if err := in.requireSecrets(db.user, db.password); err != nil {
		return nil, err
	}
	if secret, _ := in.readSecret(cluster.secret); cluster.role != "" && !isLoginOf(cluster.role, string(secret.Data[db.user.Key])) {
		return nil, blockf(reasonCredentialsSecretNotFound, "Secret %s is not for role %s; set user or credentialsSecretName in spec.database.postgresClusterRef", cluster.secret, cluster.role)
	}
	return db, nil
}

var rotationDate = regexp.MustCompile(`[0-9]{6}$`)

// isLoginOf reports whether a user is the role, or the role with the date that Zalando's rotation appends.
func isLoginOf(role, user string) bool {
	return user == role || rotationDate.ReplaceAllString(user, "") == role
}

func readZalando(obj *unstructured.Unstructured, spec v1alpha1.Database) (databaseCluster, error) {
	const field = "spec.database.postgresClusterRef"
	ref, owners := spec.PostgresClusterRef, readZalandoOwners(obj)
	name, names := ref.Database, slices.Sorted(maps.Keys(owners))
	switch {
	case name != "":
	case slices.Contains(names, "terdut"):
		name = "terdut"
	case len(names) == 1:
		name = names[0]
	default:
		return databaseCluster{}, blockf(reasonDatabaseAmbiguous, "postgresql %s has the databases %q; set %s.database", ref.Name, names, field)
	}
	role := cmp.Or(ref.User, owners[name])
	if role == "" {
		return databaseCluster{}, blockf(reasonDatabaseAmbiguous, "postgresql %s declares no user for database %s; set %s.user", ref.Name, name, field)
	}
	if strings.Contains(role, ".") {
		return databaseCluster{}, &condition.InvalidError{Field: field + ".user", Problem: "the Secret of role " + role + " is in another namespace", Fix: "name a role without a dot"}
	}
	status := cmp.Or(readString(obj, "status", "PostgresClusterStatus"), readString(obj, "status")) // a bare string in old objects
	secret := strings.ReplaceAll(role, "_", "-") + "." + ref.Name + ".credentials.postgresql.acid.zalan.do"
	return databaseCluster{service: ref.Name, database: name, secret: cmp.Or(ref.CredentialsSecretName, secret), role: role, status: status, ready: status == "Running"}, nil
}

// readZalandoOwners maps each database to the owner that can log in, or to "" if it has none.
func readZalandoOwners(obj *unstructured.Unstructured) map[string]string {
	owners := map[string]string{}
	prepared, _, _ := unstructured.NestedMap(obj.Object, "spec", "preparedDatabases")
	for name := range prepared {
		owners[name] = ""
		if hasUsers, _, _ := unstructured.NestedBool(prepared, name, "defaultUsers"); hasUsers {
			owners[name] = name + "_owner_user"
		}
	}
	plain, _, _ := unstructured.NestedStringMap(obj.Object, "spec", "databases")
	maps.Copy(owners, plain)
	return owners
}

func readCloudNativePG(obj *unstructured.Unstructured, _ v1alpha1.Database) (databaseCluster, error) {
	ready, _, _ := unstructured.NestedInt64(obj.Object, "status", "readyInstances")
	cluster := databaseCluster{service: obj.GetName() + "-rw", database: "app", secret: obj.GetName() + "-app", status: readString(obj, "status", "phase"), ready: ready > 0}
	for _, method := range []string{"initdb", "recovery", "pg_basebackup"} {
		cluster.database = cmp.Or(readString(obj, "spec", "bootstrap", method, "database"), cluster.database)
		cluster.secret = cmp.Or(readString(obj, "spec", "bootstrap", method, "secret", "name"), cluster.secret)
	}
	return cluster, nil
}

func readString(obj *unstructured.Unstructured, path ...string) string {
	value, _, _ := unstructured.NestedString(obj.Object, path...)
	return value
}

func (in *install) readSecret(name string) (*corev1.Secret, bool) {
	return resource.Fact[*corev1.Secret](in.facts, types.NamespacedName{Namespace: in.Namespace, Name: name})
}

// requireSecrets blocks unless every reference that is set has a value.
func (in *install) requireSecrets(refs ...v1alpha1.SecretKeyRef) error {
	var errs []error
	for _, ref := range refs {
		if ref.Name == "" {
			continue
		}
		if secret, ok := in.readSecret(ref.Name); !ok {
			errs = append(errs, blockf(reasonCredentialsSecretNotFound, "Secret %s does not exist in this namespace; create it, or correct the reference", ref.Name))
		} else if len(secret.Data[ref.Key]) == 0 {
			errs = append(errs, blockf(reasonCredentialsSecretKeyMissing, "Secret %s has no value for key %s; add one, or correct the reference", ref.Name, ref.Key))
		}
	}
	return errors.Join(errs...)
}

func withDefaultKey(ref v1alpha1.SecretKeyRef, key string) v1alpha1.SecretKeyRef {
	return v1alpha1.SecretKeyRef{Name: ref.Name, Key: cmp.Or(ref.Key, key)}
}
