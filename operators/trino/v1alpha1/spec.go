package v1alpha1

import (
	clusterv1 "github.com/armature-go/armature/api/cluster/v1alpha1"
	databasev1 "github.com/armature-go/armature/api/database/v1alpha1"
	s3v1 "github.com/armature-go/armature/api/s3/v1alpha1"
)

// TrinoClusterSpec says what a cluster should be.
type TrinoClusterSpec struct {
	clusterv1.ClusterSpec `json:",inline"`

	// +optional
	ClusterConfig ClusterConfig `json:"clusterConfig,omitzero"`

	// Plans queries and answers clients.
	// +kubebuilder:validation:XValidation:rule="has(self.roleGroups) && size(self.roleGroups) == 1 && self.roleGroups.all(g, !has(self.roleGroups[g].replicas) || self.roleGroups[g].replicas <= 1)",message="Trino has one coordinator: declare one role group with at most one replica"
	Coordinators Coordinators `json:"coordinators"`

	// Run queries.
	Workers *Nodes `json:"workers,omitempty"`

	// Data sources. Every node gets all of them.
	// +kubebuilder:validation:MaxItems=1024
	// +listType=map
	// +listMapKey=name
	Catalogs []Catalog `json:"catalogs,omitempty"`
}

// ClusterConfig has the settings that all nodes share.
// +kubebuilder:validation:AtMostOneOf=tlsSecretName;tlsSecretClass
type ClusterConfig struct {
	// Puts oauth2-proxy in front of the coordinator, on port 4180. Set networkPolicy too, or other
	// pods still reach Trino's own port.
	Login *Login `json:"login,omitempty"`

	// Name of a ConfigMap with the ADDRESS of the Vector aggregator and, for TLS, its ca.crt.
	// +kubebuilder:validation:MaxLength=253
	VectorAggregatorConfigMapName string `json:"vectorAggregatorConfigMapName,omitempty"`

	// Name of a Secret with tls.crt, tls.key and, unless the issuer is public, ca.crt. With it all
	// nodes serve only HTTPS. The certificate must be valid for the host in the discovery ConfigMap.
	// +kubebuilder:validation:MaxLength=253
	TLSSecretName string `json:"tlsSecretName,omitempty"`

	// Like tlsSecretName, but a SecretClass gives each node its certificate.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	TLSSecretClass string `json:"tlsSecretClass,omitempty"`
}

// Coordinators is the role of the coordinator.
type Coordinators struct {
	Nodes `json:",inline"`

	// Whether a ConfigMap with the name of the cluster tells clients its URL, under the key TRINO.
	// +kubebuilder:default=true
	DiscoveryEnabled *bool `json:"discoveryEnabled,omitempty"`
}

// Nodes is a role and its ports.
type Nodes struct {
	Role `json:",inline"`

	// The port without TLS.
	// +kubebuilder:default=8080
	// +kubebuilder:validation:Minimum=1024
	// +kubebuilder:validation:Maximum=65535
	HTTPPort int32 `json:"httpPort,omitempty"`

	// The port with TLS.
	// +kubebuilder:default=8443
	// +kubebuilder:validation:Minimum=1024
	// +kubebuilder:validation:Maximum=65535
	HTTPSPort int32 `json:"httpsPort,omitempty"`
}

// Role is a role with the config of Trino.
type Role struct {
	clusterv1.RoleSpec `json:",inline"`

	// Defaults for the role groups.
	Config *Config `json:"config,omitempty"`

	// Role groups by name.
	// +kubebuilder:validation:MaxProperties=256
	// +kubebuilder:validation:XValidation:rule="self.all(k, size(k) <= 63 && k.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))",message="role group names become part of object names and labels: use at most 63 lower-case letters, digits and inner hyphens"
	RoleGroups map[string]RoleGroup `json:"roleGroups,omitempty"`
}

// RoleGroup is a role group with the config of Trino.
type RoleGroup struct {
	clusterv1.RoleGroupSpec `json:",inline"`

	// Settings that differ from those of the role.
	Config *Config `json:"config,omitempty"`
}

// Config has the settings of Trino nodes.
type Config struct {
	clusterv1.Config `json:",inline"`

	// Share of the memory limit that becomes the heap; 75 by default.
	// +kubebuilder:validation:Minimum=10
	// +kubebuilder:validation:Maximum=90
	HeapPercent *int32 `json:"heapPercent,omitempty"`

	// Memory that one query may use in the whole cluster, as in 20GB.
	// +kubebuilder:validation:Pattern=`^[0-9]+(\.[0-9]+)?[kMGTP]?B$`
	QueryMaxMemory *string `json:"queryMaxMemory,omitempty"`

	// Memory that one query may use on a node.
	// +kubebuilder:validation:Pattern=`^[0-9]+(\.[0-9]+)?[kMGTP]?B$`
	QueryMaxMemoryPerNode *string `json:"queryMaxMemoryPerNode,omitempty"`
}

// Catalog is a data source.
// +kubebuilder:validation:XValidation:rule="!has(self.database) || self.type in ['mariadb', 'mysql', 'postgresql']",message="only the types mariadb, mysql and postgresql take a database"
// +kubebuilder:validation:XValidation:rule="!has(self.s3) || self.type in ['delta', 'hive', 'iceberg']",message="only the types delta, hive and iceberg take s3"
type Catalog struct {
	// +kubebuilder:validation:Pattern=`^[a-z][a-z0-9_]{0,63}$`
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self != 'system'",message="Trino has a catalog system of its own: choose another name"
	Name string `json:"name"`

	// +kubebuilder:validation:Enum=hive;iceberg;kafka;mariadb;mysql;postgresql;delta;tpch;tpcds;jmx;memory;blackhole
	Type string `json:"type"`

	// The database that the catalog shows.
	Database *databasev1.Connection `json:"database,omitempty"`

	// The object store that has the files of the tables.
	S3 *s3v1.Connection `json:"s3,omitempty"`

	// Properties of the connector; they win over those from database and s3. They stand in a
	// ConfigMap: for a password write ${ENV:NAME}, and set that variable from a Secret in podOverrides.
	Properties map[string]string `json:"properties,omitempty"`
}

// TrinoClusterStatus says how a cluster is doing.
type TrinoClusterStatus struct {
	clusterv1.ClusterStatus `json:",inline"`

	// Workers that the coordinator has reported as active.
	RegisteredWorkers *int32 `json:"registeredWorkers,omitempty"`

	// Catalogs that the coordinator has loaded.
	// +listType=atomic
	CatalogsReady []string `json:"catalogsReady,omitempty"`
}
