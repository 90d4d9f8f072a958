package connection_test

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	databasev1 "github.com/armature-go/armature/api/database/v1alpha1"
	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
	"github.com/armature-go/armature/cluster/connection"
	"github.com/armature-go/armature/resource"
)

func ExampleResolver_Database() {
	resolver := connection.Resolver{Facts: resource.NewFacts(runtime.NewScheme(), nil), Owner: &corev1.ConfigMap{}} // Derive gets both
	db, err := resolver.Database(connection.Use{Name: "db", Field: "spec.database"}, databasev1.Connection{Inline: &databasev1.DatabaseConnectionSpec{
		Driver: databasev1.Postgres, Host: "2001:db8::1", Database: "shop", Credentials: secretsv1.Credentials{SecretClass: "shop"},
	}})
	fmt.Println(db.JDBCURL(), err)
	fmt.Println(db.Password.Env, db.Password.File)
	// Output:
	// jdbc:postgresql://[2001:db8::1]:5432/shop?sslmode=disable <nil>
	// DB_PASSWORD /kubedoop/secret/db-credentials/password
}
