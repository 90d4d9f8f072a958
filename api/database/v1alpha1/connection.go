// Package v1alpha1 holds the custom resource [DatabaseConnection].
//
// +kubebuilder:object:generate=true
// +groupName=database.zncdata.dev
package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	secretsv1 "github.com/armature-go/armature/api/secrets/v1alpha1"
)

// GroupVersion is the API group and version of this package.
var GroupVersion = schema.GroupVersion{Group: "database.zncdata.dev", Version: "v1alpha1"}

// AddToScheme adds the types of this package to a scheme.
func AddToScheme(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(GroupVersion, &DatabaseConnection{}, &DatabaseConnectionList{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}

// DatabaseConnection describes an SQL database.
//
// +kubebuilder:object:root=true
// +kubebuilder:printcolumn:name="Driver",type=string,JSONPath=`.spec.driver`
// +kubebuilder:printcolumn:name="Host",type=string,JSONPath=`.spec.host`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type DatabaseConnection struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec DatabaseConnectionSpec `json:"spec"`
}

// DatabaseConnectionList is a list of [DatabaseConnection].
//
// +kubebuilder:object:root=true
type DatabaseConnectionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []DatabaseConnection `json:"items"`
}

// Driver is a kind of database server.
// +kubebuilder:validation:Enum=mysql;postgres;mariadb
type Driver string

// The drivers.
const (
	MySQL    Driver = "mysql"
	Postgres Driver = "postgres"
	MariaDB  Driver = "mariadb"
)

// DatabaseConnectionSpec says how to reach a database.
type DatabaseConnectionSpec struct {
	Driver Driver `json:"driver"`

	// A DNS name or an IP address, without scheme and port.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^([-a-zA-Z0-9.]+|[0-9a-fA-F.]*:[0-9a-fA-F.]*:[0-9a-fA-F.:]*)$`
	Host string `json:"host"`

	// By default the usual one of the driver.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`

	// +kubebuilder:validation:MaxLength=64
	Database string `json:"database,omitempty"`

	// They have the keys username and password.
	Credentials secretsv1.Credentials `json:"credentials"`

	// Without it the connection is not encrypted.
	TLS *secretsv1.TLS `json:"tls,omitempty"`
}

// Connection refers to a DatabaseConnection, or has its spec.
// +kubebuilder:validation:ExactlyOneOf=reference;inline
type Connection struct {
	// The name of a DatabaseConnection, or namespace/name.
	// +kubebuilder:validation:MaxLength=317
	// +kubebuilder:validation:Pattern=`^([-a-z0-9]+/)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	Reference string `json:"reference,omitempty"`

	Inline *DatabaseConnectionSpec `json:"inline,omitempty"`
}
