package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// NetworkPolicy says who may connect to the pods of a cluster. They always reach each other.
type NetworkPolicy struct {
	// Who reaches the ports of the client Services; by default all pods in the namespace.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	Clients []NetworkPeer `json:"clients,omitempty"`

	// Who reaches all ports: Prometheus, and the operator if it checks the health of the product.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	Trusted []NetworkPeer `json:"trusted,omitempty"`
}

// NetworkPeer selects pods as a NetworkPolicy does, or addresses.
//
// +kubebuilder:validation:XValidation:rule="has(self.cidr) != (has(self.namespaceSelector) || has(self.podSelector))",message="set either cidr or selectors"
type NetworkPeer struct {
	// By default the namespace of the cluster.
	NamespaceSelector *metav1.LabelSelector `json:"namespaceSelector,omitempty"`

	// By default all pods.
	PodSelector *metav1.LabelSelector `json:"podSelector,omitempty"`

	// A range of addresses, such as 192.0.2.0/24.
	CIDR string `json:"cidr,omitempty"`
}
