// Package platform has what products agree on with the Kubedoop platform: names, paths and volumes.
//
// Two CSI drivers fill volumes when a pod starts: a [SecretVolume] with certificates or credentials, and
// a [ListenerVolume] with the pod's addresses. Products list them in cluster.Derived.
package platform

// Directories in containers.
const (
	RootDir     = "/kubedoop"
	MountDir    = RootDir + "/mount"
	SecretDir   = RootDir + "/secret"
	ListenerDir = RootDir + "/listener"
	LogDir      = RootDir + "/log"
)

// Labels.
const (
	MetricsServiceLabel = "metrics.kubedoop.dev/service"
	RoleBudgetLabel     = "pdb.kubedoop.dev/role"
	GroupBudgetLabel    = "pdb.kubedoop.dev/role-group"
	RestarterLabel      = "restarter.kubedoop.dev/enable"  // true on a StatefulSet: the platform restarts it when its configuration changes
	EnrichmentLabel     = "enrichment.kubedoop.dev/enable" // true on a pod: the platform adds NodeAddressKey
	NodeAddressKey      = "enrichment.kubedoop.dev/node-address"
	SecretClassLabel    = secretDriver + "/class" // offers a Secret to a class with the backend k8sSearch
)

// ExpiresAtPrefix begins the annotations of a pod that say by when it has to be replaced, in RFC 3339.
const ExpiresAtPrefix = "restarter.kubedoop.dev/expires-at."

// ClusterDomain ends the DNS names in the certificates that the secret driver issues.
const ClusterDomain = "cluster.local"

// The name of a driver is also that of its StorageClass, and the prefix of its annotations.
const (
	secretDriver   = "secrets.kubedoop.dev"
	listenerDriver = "listeners.kubedoop.dev"
)
