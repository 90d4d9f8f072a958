// Package v1alpha1 holds the custom resource [HiveCluster].
//
// +kubebuilder:object:generate=true
// +groupName=hive.examples.armature.dev
package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/api"
	clusterv1 "github.com/armature-go/armature/api/cluster/v1alpha1"
)

// GroupVersion is the API group and version of this package.
var GroupVersion = schema.GroupVersion{Group: "hive.examples.armature.dev", Version: "v1alpha1"}

// AddToScheme adds the types of this package to a scheme.
func AddToScheme(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(GroupVersion, &HiveCluster{}, &HiveClusterList{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}

// HiveCluster is a Hive metastore.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 63 && self.metadata.name.matches('^[a-z][-a-z0-9]*$')",message="the name becomes part of labels and Services: use at most 63 lower-case letters, digits and hyphens, and begin with a letter"
type HiveCluster struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   HiveClusterSpec         `json:"spec"`
	Status clusterv1.ClusterStatus `json:"status,omitempty"`
}

// Conditions returns the place of the conditions in the status.
func (c *HiveCluster) Conditions() *[]metav1.Condition { return &c.Status.Conditions }

// RuntimeStatus returns the part of the status that the runtime keeps.
func (c *HiveCluster) RuntimeStatus() *api.Status { return &c.Status.Status }

// HiveClusterList is a list of clusters.
//
// +kubebuilder:object:root=true
type HiveClusterList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []HiveCluster `json:"items"`
}

// HiveClusterSpec says what a cluster should be.
type HiveClusterSpec struct {
	clusterv1.ClusterSpec `json:",inline"`

	ClusterConfig ClusterConfig  `json:"clusterConfig"`
	Metastore     clusterv1.Role `json:"metastore"`
}

// ClusterConfig has the settings that all role groups share.
type ClusterConfig struct {
	// JDBC URL of the PostgreSQL database that holds the metadata.
	DatabaseURL string `json:"databaseURL"`
}
