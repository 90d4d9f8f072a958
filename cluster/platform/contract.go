// Package platform has what products agree on with the Kubedoop platform: names, paths and volumes.
//
// Two CSI drivers fill volumes when a pod starts: a [SecretVolume] with certificates or credentials, and
// a [ListenerVolume] with the pod's addresses. Products list them in cluster.Derived.
package platform

// Directories in containers.
const (
	RootDir        = "/kubedoop"
	ConfigDir      = RootDir + "/config"
	DataDir        = RootDir + "/data"
	JMXDir         = RootDir + "/jmx"
	KerberosDir    = RootDir + "/kerberos"
	ListenerDir    = RootDir + "/listener"
	LogDir         = RootDir + "/log"
	SecretDir      = RootDir + "/secret"
	TLSDir         = RootDir + "/tls"
	MountDir       = RootDir + "/mount"
	ConfigMountDir = MountDir + "/config"
	LogMountDir    = MountDir + "/log"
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

// Prefixes of the annotations of pods.
const (
	ExpiresAtPrefix      = "restarter.kubedoop.dev/expires-at." // by when the pod has to be replaced, in RFC 3339
	SecretStampPrefix    = "secret.restarter.kubedoop.dev/"     // the restarter's stamp for a Secret that the pod reads
	ConfigMapStampPrefix = "configmap.restarter.kubedoop.dev/"  // the same for a ConfigMap
)

// ClusterDomain ends the DNS names in the certificates that the secret driver issues.
const ClusterDomain = "cluster.local"

// The name of a driver is also that of its StorageClass, and the prefix of its annotations.
const (
	secretDriver   = "secrets.kubedoop.dev"
	listenerDriver = "listeners.kubedoop.dev"
)
