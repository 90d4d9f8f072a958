package v1alpha1

import "k8s.io/apimachinery/pkg/runtime"

// ClusterSpec has the fields that the spec of every product has beside its roles.
type ClusterSpec struct {
	// Image of the product. Fields that are left out follow the operator's defaults.
	Image *Image `json:"image,omitempty"`

	// Pauses or stops the cluster.
	ClusterOperation *ClusterOperation `json:"clusterOperation,omitempty"`

	// Gives each role group a NetworkPolicy for incoming connections. By default there is none.
	NetworkPolicy *NetworkPolicy `json:"networkPolicy,omitempty"`

	// Strategic merge patches for generated objects, each with kind and metadata.name. They are
	// applied last.
	// +kubebuilder:validation:MaxItems=256
	// +listType=atomic
	ObjectOverrides []runtime.RawExtension `json:"objectOverrides,omitempty"`

	// Opts in to changes of a newer operator that restart pods. By default a cluster keeps the
	// version that it has; the condition UpgradeAvailable names a newer one.
	// +kubebuilder:validation:Minimum=1
	BehaviorVersion int32 `json:"behaviorVersion,omitempty"`
}

// GenericClusterSpec is the spec of a product whose roles are a map, and have no settings of their own.
type GenericClusterSpec struct {
	ClusterSpec `json:",inline"`

	// Roles by name.
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule="self.all(k, size(k) <= 63 && k.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))",message="role names become part of object names and labels: use at most 63 lower-case letters, digits and inner hyphens"
	Roles map[string]Role `json:"roles,omitempty"`
}

// Image names an image as a whole, or as repo/product:productVersion[-kubedoopVERSION][@digest].
//
// +kubebuilder:validation:XValidation:rule="!has(self.custom) || !(has(self.repo) || has(self.kubedoopVersion) || has(self.digest))",message="custom is the whole reference: leave out repo, kubedoopVersion and digest"
type Image struct {
	// The whole reference, used as it is. Set productVersion to say what is in it.
	Custom string `json:"custom,omitempty"`

	// Registry and path, without the name of the product.
	Repo string `json:"repo,omitempty"`

	// Version of the product.
	ProductVersion string `json:"productVersion,omitempty"`

	// Version of the platform that built the image.
	KubedoopVersion string `json:"kubedoopVersion,omitempty"`

	// Pins the image, as in sha256:….
	Digest string `json:"digest,omitempty"`

	// +kubebuilder:validation:Enum=Always;Never;IfNotPresent
	// +kubebuilder:default=IfNotPresent
	PullPolicy string `json:"pullPolicy,omitempty"`

	// Name of a Secret with credentials for the registry.
	PullSecretName string `json:"pullSecretName,omitempty"`
}

// ClusterOperation pauses or stops a cluster. A pause wins.
type ClusterOperation struct {
	// The operator reports health and changes nothing.
	// +kubebuilder:default=false
	ReconciliationPaused bool `json:"reconciliationPaused,omitempty"`

	// No pods run. Data and configuration stay.
	// +kubebuilder:default=false
	Stopped bool `json:"stopped,omitempty"`
}
