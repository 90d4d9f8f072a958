package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// Config has the settings that a role group inherits from its role, and the role from the product.
// No field in it may have a default in the CRD: the API server would write that into the group,
// where it wins over the role.
type Config struct { //nolint:recvcheck // values need Common, and the generated methods take pointers
	// Inherited settings to drop, as paths such as resources.cpu.max.
	// +listType=atomic
	Reset []string `json:"reset,omitempty" merge:"-"`

	// Affinity of the pods. It replaces the inherited one as a whole; {} removes that.
	Affinity *runtime.RawExtension `json:"affinity,omitempty"`

	// Images and resources of the operator's sidecars, by name.
	Sidecars map[string]Sidecar `json:"sidecars,omitempty" merge:"deep"`

	// How long a pod may take to end; 30s unless the product says otherwise.
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$`
	GracefulShutdownTimeout *string `json:"gracefulShutdownTimeout,omitempty"`

	Logging           *Logging   `json:"logging,omitempty" merge:"deep"`
	Resources         *Resources `json:"resources,omitempty" merge:"deep"`
	PriorityClassName *string    `json:"priorityClassName,omitempty"`

	// The ListenerClass of the Service. These work without an object: cluster-internal (ClusterIP),
	// external-unstable (NodePort) and external-stable (LoadBalancer).
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$`
	ListenerClass *string `json:"listenerClass,omitempty"`

	// How long the certificates from a SecretClass are valid, as in 168h. Pods restart to renew them.
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?(s|m|h))+$`
	CertificateLifetime *string `json:"certificateLifetime,omitempty"`

	ServiceAnnotations *ServiceAnnotations `json:"serviceAnnotations,omitempty" merge:"deep"`
	UpdateStrategy     *UpdateStrategy     `json:"updateStrategy,omitempty" merge:"atomic"`

	// +kubebuilder:validation:Minimum=0
	MinReadySeconds *int32 `json:"minReadySeconds,omitempty"`

	// +kubebuilder:validation:Minimum=0
	RevisionHistoryLimit *int32 `json:"revisionHistoryLimit,omitempty"`

	// Whether claims are deleted with their pods. By default they stay.
	ClaimRetention *ClaimRetention `json:"persistentVolumeClaimRetentionPolicy,omitempty" merge:"deep"`

	// Whether existing claims grow with the capacity. By default the operator only reports the difference.
	GrowStorage *bool `json:"growStorage,omitempty"`

	// Whether pods restart when their configuration changes. By default they do.
	RestartOnConfigChange *bool `json:"restartOnConfigChange,omitempty"`
}

// Common returns the config, also for the types that embed it.
func (c Config) Common() Config { return c }

// Resources are those of the main container, and the data volumes.
type Resources struct {
	CPU              *Range  `json:"cpu,omitempty" merge:"deep"`
	Memory           *Memory `json:"memory,omitempty" merge:"deep"`
	EphemeralStorage *Range  `json:"ephemeralStorage,omitempty" merge:"deep"`

	// Extended resources by name.
	Extended map[string]resource.Quantity `json:"extended,omitempty" merge:"deep"`

	// Applies to every data volume.
	Storage *Storage `json:"storage,omitempty" merge:"deep"`

	// Differences from storage, by the name of the data volume.
	Volumes map[string]Storage `json:"volumes,omitempty" merge:"deep"`
}

// Range is a request and a limit.
type Range struct {
	Min *resource.Quantity `json:"min,omitempty"`
	Max *resource.Quantity `json:"max,omitempty"`
}

// Memory is a limit and a request.
type Memory struct {
	Limit *resource.Quantity `json:"limit,omitempty"`

	// By default the limit.
	Request *resource.Quantity `json:"request,omitempty"`
}

// Storage describes the claim of a data volume.
type Storage struct {
	// 10Gi unless the product says otherwise.
	Capacity *resource.Quantity `json:"capacity,omitempty"`

	// By default that of the cluster. An empty string means no class.
	StorageClass *string `json:"storageClass,omitempty"`
}

// ServiceAnnotations are the annotations of the Services of a role group.
type ServiceAnnotations struct {
	Client   map[string]string `json:"client,omitempty" merge:"deep"`
	Headless map[string]string `json:"headless,omitempty" merge:"deep"`
	Metrics  map[string]string `json:"metrics,omitempty" merge:"deep"`
}

// UpdateStrategy says how pods are replaced.
type UpdateStrategy struct {
	// +kubebuilder:validation:Enum=RollingUpdate;OnDelete;Recreate
	Type string `json:"type,omitempty"`

	RollingUpdate *RollingUpdate `json:"rollingUpdate,omitempty"`
}

// RollingUpdate has the parameters of a rolling update.
type RollingUpdate struct {
	// Pods of a StatefulSet with a lower ordinal keep their revision.
	// +kubebuilder:validation:Minimum=0
	Partition *int32 `json:"partition,omitempty"`

	MaxUnavailable *intstr.IntOrString `json:"maxUnavailable,omitempty"`
}

// ClaimRetention says when the claims of a role group are deleted. Stopping deletes none.
type ClaimRetention struct {
	// When the role group or the cluster is deleted.
	// +kubebuilder:validation:Enum=Retain;Delete
	WhenDeleted *string `json:"whenDeleted,omitempty"`

	// When the role group is scaled down.
	// +kubebuilder:validation:Enum=Retain;Delete
	WhenScaled *string `json:"whenScaled,omitempty"`
}

// Sidecar has the settings of a sidecar. Fields that are left out keep the operator's defaults.
type Sidecar struct {
	// The whole reference of its image.
	Image *string `json:"image,omitempty"`

	CPU    *Range  `json:"cpu,omitempty" merge:"deep"`
	Memory *Memory `json:"memory,omitempty" merge:"deep"`
}
