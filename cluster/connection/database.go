package connection

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strings"

	databasev1 "github.com/armature-go/armature/api/database/v1alpha1"
)

// drivers has what differs between JDBC drivers. In the parameters, {ca} stands for the CA file.
var drivers = map[databasev1.Driver]struct {
	scheme, class string
	port          int32
	parameters    map[TLSMode]string
}{
	databasev1.Postgres: {"postgresql", "org.postgresql.Driver", 5432, map[TLSMode]string{
		NoTLS: "sslmode=disable", Unverified: "sslmode=require",
		PublicCA: "sslmode=verify-full&sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory", PrivateCA: "sslmode=verify-full&sslrootcert={ca}",
	}},
	databasev1.MySQL: {"mysql", "com.mysql.cj.jdbc.Driver", 3306, map[TLSMode]string{
		NoTLS: "sslMode=PREFERRED", Unverified: "sslMode=REQUIRED", // the server's default login fails with DISABLED
		PublicCA: "sslMode=VERIFY_IDENTITY", PrivateCA: "sslMode=VERIFY_IDENTITY",
	}},
	databasev1.MariaDB: {"mariadb", "org.mariadb.jdbc.Driver", 3306, map[TLSMode]string{
		NoTLS: "sslMode=disable", Unverified: "sslMode=trust",
		PublicCA: "sslMode=verify-full", PrivateCA: "sslMode=verify-full&serverSslCert={ca}",
	}},
}

// Database is an SQL database.
type Database struct {
	Material

	Driver         databasev1.Driver
	Host           string
	Port           int32
	Name           string // may be empty
	User, Password Credential
}

// Database resolves a connection to a database.
func (r Resolver) Database(use Use, from databasev1.Connection) (Database, error) {
	c, err := follow(r, choice[databasev1.DatabaseConnectionSpec]{use, "DatabaseConnection", r.Owner.GetNamespace(), from.Reference, from.Inline},
		func(c *databasev1.DatabaseConnection) *databasev1.DatabaseConnectionSpec { return &c.Spec })
	if err != nil {
		return Database{}, err
	}
	driver, known := drivers[c.spec.Driver]
	if !known {
		return Database{}, c.use.newInvalidError(fmt.Sprintf("driver %.70q is unknown", c.spec.Driver), "use mariadb, mysql or postgres")
	}
	d := Database{Driver: c.spec.Driver, Host: c.spec.Host, Port: cmp.Or(c.spec.Port, driver.port), Name: c.spec.Database}
	d.User, d.Password = d.addCredentials(c.use, c.spec.Credentials, "username", "password")
	err = errors.Join(validateEndpoint(c.use, d.Host, d.Port), d.setTLS(c.use, c.spec.TLS), d.validateVolumes())
	return d, err
}

// JDBCURL returns the URL with the settings for TLS, and without credentials. MySQL's driver reads no
// PEM file, so a private authority also takes [JavaTrustScript].
func (d Database) JDBCURL() string {
	driver := drivers[d.Driver]
	parameters := strings.ReplaceAll(driver.parameters[d.TLS.Mode], "{ca}", d.TLS.CAFile)
	return fmt.Sprintf("jdbc:%s://%s/%s?%s", driver.scheme, joinHostPort(d.Host, d.Port), url.QueryEscape(d.Name), parameters)
}

// JDBCDriver returns the Java class of the driver.
func (d Database) JDBCDriver() string { return drivers[d.Driver].class }
