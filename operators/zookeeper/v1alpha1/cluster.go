// Package v1alpha1 holds the custom resource [ZookeeperCluster].
//
// +kubebuilder:object:generate=true
// +groupName=zookeeper.kubedoop.dev
package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/api"
	clusterv1 "github.com/armature-go/armature/api/cluster/v1alpha1"
)

// GroupVersion is the API group and version of this package.
var GroupVersion = schema.GroupVersion{Group: "zookeeper.kubedoop.dev", Version: "v1alpha1"}

// AddToScheme adds the types of this package to a scheme.
func AddToScheme(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(GroupVersion, &ZookeeperCluster{}, &ZookeeperClusterList{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}

// ZookeeperCluster is an ensemble of ZooKeeper servers.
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
type ZookeeperCluster struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   ZookeeperClusterSpec    `json:"spec"`
	Status clusterv1.ClusterStatus `json:"status,omitempty"`
}

// Conditions returns the place of the conditions in the status.
func (c *ZookeeperCluster) Conditions() *[]metav1.Condition { return &c.Status.Conditions }

// RuntimeStatus returns the part of the status that the runtime keeps.
func (c *ZookeeperCluster) RuntimeStatus() *api.Status { return &c.Status.Status }

// ZookeeperClusterList is a list of clusters.
//
// +kubebuilder:object:root=true
type ZookeeperClusterList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []ZookeeperCluster `json:"items"`
}

// ZookeeperClusterSpec says what an ensemble should be.
type ZookeeperClusterSpec struct {
	clusterv1.ClusterSpec `json:",inline"`

	// +optional
	ClusterConfig ClusterConfig `json:"clusterConfig,omitzero"`

	// The members. They are one role group, so that only one of them restarts at a time.
	// +kubebuilder:validation:XValidation:rule="has(self.roleGroups) && size(self.roleGroups) == 1 && self.roleGroups.all(g, has(self.roleGroups[g].replicas) && self.roleGroups[g].replicas in [1, 3, 5, 7, 9])",message="an ensemble is one role group with 1, 3, 5, 7 or 9 replicas"
	// +kubebuilder:validation:XValidation:rule="self.roleGroups.all(g, g in oldSelf.roleGroups && self.roleGroups[g].replicas == oldSelf.roleGroups[g].replicas)",message="the members of an ensemble cannot change: new servers could outvote those that have the data"
	Servers clusterv1.Role `json:"servers"`
}

// ClusterConfig has the settings that all servers share.
type ClusterConfig struct {
	// Name of a ConfigMap with the ADDRESS of the Vector aggregator and, for TLS, its ca.crt.
	// +kubebuilder:validation:MaxLength=253
	VectorAggregatorConfigMapName string `json:"vectorAggregatorConfigMapName,omitempty"`
}
