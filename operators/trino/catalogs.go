package trino

import (
	"cmp"
	"errors"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"

	databasev1 "github.com/armature-go/armature/api/database/v1alpha1"
	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/cluster/configfile"
	"github.com/armature-go/armature/cluster/connection"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/operators/trino/v1alpha1"
	"github.com/armature-go/armature/resource"
)

// connectors are the names of the connectors that differ from the type of their catalog.
var connectors = map[string]string{"delta": "delta_lake"}

// catalogTypes has the type of catalog that each driver needs.
var catalogTypes = map[databasev1.Driver]string{databasev1.Postgres: "postgresql", databasev1.MySQL: "mysql", databasev1.MariaDB: "mariadb"}

// catalogBuilder collects what the connections of all catalogs need in a pod.
type catalogBuilder struct {
	resolver connection.Resolver
	derived  *cluster.Derived
	fileEnv  map[string]string
	caFiles  []string // for clients that know only the trust store of the JVM
}

// addCatalogs adds a file for each catalog, and the credentials and authorities of its connection.
func addCatalogs(c *trinoCluster, facts *resource.Facts, derived *cluster.Derived) error {
	b := catalogBuilder{resolver: connection.Resolver{Facts: facts, Owner: c.Owner}, derived: derived, fileEnv: map[string]string{}}
	var errs []error
	for _, catalog := range c.Owner.Spec.Catalogs {
		values := map[string]any{"connector.name": cmp.Or(connectors[catalog.Type], catalog.Type)}
		if catalog.Database != nil {
			errs = append(errs, b.connectDatabase(catalog, values))
		}
		if catalog.S3 != nil {
			errs = append(errs, b.connectS3(catalog, values))
		}
		for key, value := range catalog.Properties {
			values[key] = value
		}
		derived.Files = append(derived.Files, configfile.File{Path: "catalog/" + catalog.Name + ".properties", Values: values, Format: configfile.Properties{ASCII: true}})
	}
	derived.AddPodEdit(func(_ *corev1.PodTemplateSpec, main *corev1.Container) {
		const script = 2 // after bash -c
		main.Command[script] = connection.ExportScript(b.fileEnv) + connection.JavaTrustScript(b.caFiles...) + main.Command[script]
	})
	return errors.Join(errs...)
}

func (b *catalogBuilder) connectDatabase(catalog v1alpha1.Catalog, values map[string]any) error {
	use := newUse(catalog, "database")
	db, err := b.resolver.Database(use, *catalog.Database)
	if err != nil {
		return err
	}
	if wanted := catalogTypes[db.Driver]; catalog.Type != wanted {
		return &condition.InvalidError{Field: use.Field, Problem: fmt.Sprintf("its driver %s does not fit the type %s", db.Driver, catalog.Type), Fix: "set the type to " + wanted}
	}
	if db.Driver != databasev1.Postgres && db.Name != "" { // these connectors refuse a database in the URL
		b.derived.Warnings["DatabaseIgnored"] = use.Field + ": the catalog shows every database that its user may see, not only " + db.Name
		db.Name = ""
	}
	if b.addMaterial(db.Material); db.Driver == databasev1.MySQL {
		b.addTrust(db.TLS)
	}
	maps.Copy(values, map[string]any{"connection-url": db.JDBCURL(), "connection-user": referToEnv(db.User), "connection-password": referToEnv(db.Password)})
	return nil
}

func (b *catalogBuilder) connectS3(catalog v1alpha1.Catalog, values map[string]any) error {
	use := newUse(catalog, "s3")
	store, err := b.resolver.S3(use, *catalog.S3)
	if err != nil {
		return err
	}
	if store.TLS.Mode == connection.Unverified {
		return &condition.InvalidError{Field: use.Field, Problem: "Trino always verifies an object store", Fix: "name its authority in tls.verification.server"}
	}
	b.addMaterial(store.Material)
	b.addTrust(store.TLS)
	maps.Copy(values, map[string]any{
		"fs.native-s3.enabled": true, "fs.hadoop.enabled": false, "s3.endpoint": store.Endpoint, "s3.region": store.Region, "s3.path-style-access": store.PathStyle,
		"s3.aws-access-key": referToEnv(store.AccessKey), "s3.aws-secret-key": referToEnv(store.SecretKey),
	})
	return nil
}

func (b *catalogBuilder) addMaterial(m connection.Material) {
	b.derived.SecretVolumes = append(b.derived.SecretVolumes, m.Volumes...)
	maps.Copy(b.fileEnv, m.FileEnv)
}

func (b *catalogBuilder) addTrust(settings connection.TLS) {
	if settings.Mode == connection.PrivateCA {
		b.caFiles = append(b.caFiles, settings.CAFile)
	}
}

func newUse(catalog v1alpha1.Catalog, field string) connection.Use {
	return connection.Use{Name: "catalog-" + catalog.Name, Field: "spec.catalogs[name=" + catalog.Name + "]." + field}
}

func referToEnv(c connection.Credential) string { return "${ENV:" + c.Env + "}" }
