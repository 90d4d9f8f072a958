// Package v1alpha1 holds the custom resource [TrinoCluster].
//
// +kubebuilder:object:generate=true
// +groupName=trino.kubedoop.dev
package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/api"
)

// GroupVersion is the API group and version of this package.
var GroupVersion = schema.GroupVersion{Group: "trino.kubedoop.dev", Version: "v1alpha1"}

// AddToScheme adds the types of this package to a scheme.
func AddToScheme(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(GroupVersion, &TrinoCluster{}, &TrinoClusterList{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}

// TrinoCluster is a Trino coordinator and its workers.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Degraded",type=string,JSONPath=`.status.conditions[?(@.type=="Degraded")].status`
// +kubebuilder:printcolumn:name="Pods",type=string,JSONPath=`.status.pods`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 63 && self.metadata.name.matches('^[a-z][-a-z0-9]*$')",message="the name becomes part of labels and Services: use at most 63 lower-case letters, digits and hyphens, and begin with a letter"
type TrinoCluster struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   TrinoClusterSpec   `json:"spec"`
	Status TrinoClusterStatus `json:"status,omitempty"`
}

// Conditions returns the place of the conditions in the status.
func (c *TrinoCluster) Conditions() *[]metav1.Condition { return &c.Status.Conditions }

// RuntimeStatus returns the part of the status that the runtime keeps.
func (c *TrinoCluster) RuntimeStatus() *api.Status { return &c.Status.Status }

// TrinoClusterList is a list of clusters.
//
// +kubebuilder:object:root=true
type TrinoClusterList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []TrinoCluster `json:"items"`
}
