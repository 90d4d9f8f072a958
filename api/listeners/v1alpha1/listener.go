// Package v1alpha1 holds the custom resources [ListenerClass], [Listener] and [PodListeners].
//
// +kubebuilder:object:generate=true
// +groupName=listeners.kubedoop.dev
package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GroupVersion is the API group and version of this package.
var GroupVersion = schema.GroupVersion{Group: "listeners.kubedoop.dev", Version: "v1alpha1"}

// AddToScheme adds the types of this package to a scheme.
func AddToScheme(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(GroupVersion, &ListenerClass{}, &ListenerClassList{}, &Listener{}, &ListenerList{}, &PodListeners{}, &PodListenersList{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}

// ListenerClass says how pods are exposed.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:scope=Cluster
// +kubebuilder:printcolumn:name="Type",type=string,JSONPath=`.spec.serviceType`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type ListenerClass struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ListenerClassSpec `json:"spec"`
}

// ListenerClassList is a list of [ListenerClass].
//
// +kubebuilder:object:root=true
type ListenerClassList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []ListenerClass `json:"items"`
}

// Listener exposes the pods that mount it, through a Service of its name.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="Class",type=string,JSONPath=`.spec.className`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type Listener struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   ListenerSpec   `json:"spec"`
	Status ListenerStatus `json:"status,omitempty"`
}

// ListenerList is a list of [Listener].
//
// +kubebuilder:object:root=true
type ListenerList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Listener `json:"items"`
}

// PodListeners has the addresses of one pod. The listener driver writes it.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=podlisteners
type PodListeners struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec PodListenersSpec `json:"spec"`
}

// PodListenersList is a list of [PodListeners].
//
// +kubebuilder:object:root=true
type PodListenersList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []PodListeners `json:"items"`
}

// ListenerClassSpec describes the Services of a class.
type ListenerClassSpec struct {
	// +kubebuilder:validation:Enum=ClusterIP;NodePort;LoadBalancer
	ServiceType string `json:"serviceType"`

	ServiceAnnotations map[string]string `json:"serviceAnnotations,omitempty"`

	// +kubebuilder:default=Local
	// +kubebuilder:validation:Enum=Local;Cluster
	ServiceExternalTrafficPolicy string `json:"serviceExternalTrafficPolicy,omitempty"`

	// HostnameConservative means IP for node ports, and otherwise Hostname.
	// +kubebuilder:default=HostnameConservative
	// +kubebuilder:validation:Enum=HostnameConservative;Hostname;IP
	PreferredAddressType string `json:"preferredAddressType,omitempty"`
}

// ListenerSpec says what to expose.
type ListenerSpec struct {
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	ClassName string `json:"className"`

	// Labels that pods must have besides mounting the listener.
	ExtraPodSelectorLabels map[string]string `json:"extraPodSelectorLabels,omitempty"`

	// +listType=atomic
	Ports []Port `json:"ports,omitempty"`

	// +kubebuilder:default=true
	PublishNotReadyAddresses *bool `json:"publishNotReadyAddresses,omitempty"`
}

// Port is a port of the pods.
type Port struct {
	Name string `json:"name"`

	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port"`

	// +kubebuilder:validation:Enum=TCP;UDP;SCTP
	Protocol string `json:"protocol,omitempty"`
}

// ListenerStatus says where clients connect. The listener driver writes it.
type ListenerStatus struct {
	ServiceName string           `json:"serviceName,omitempty"`
	NodePorts   map[string]int32 `json:"nodePorts,omitempty"`

	// +listType=atomic
	IngressAddresses []IngressAddress `json:"ingressAddresses,omitempty"`
}

// IngressAddress is a host, and its ports by name.
type IngressAddress struct {
	Address string `json:"address"`

	// +kubebuilder:validation:Enum=Hostname;IP
	AddressType string `json:"addressType"`

	Ports map[string]int32 `json:"ports"`
}

// PodListenersSpec has the listeners of a pod, by the name of the volume.
type PodListenersSpec struct {
	Listeners map[string]PodListener `json:"listeners,omitempty"`
}

// PodListener has the addresses of one listener volume.
type PodListener struct {
	// Node if the addresses are those of the pod's node.
	// +kubebuilder:default=Cluster
	// +kubebuilder:validation:Enum=Node;Cluster
	Scope string `json:"scope,omitempty"`

	// +listType=atomic
	ListenerIngresses []IngressAddress `json:"listenerIngresses,omitempty"`
}
