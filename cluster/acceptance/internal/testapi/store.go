// Package testapi holds the custom resource of the acceptance tests.
//
// +kubebuilder:object:generate=true
// +groupName=acceptance.armature.dev
// +versionName=v1
package testapi

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/api"
	"github.com/armature-go/armature/api/cluster/v1alpha1"
)

// Store is a cluster of the product under test.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
type Store struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   v1alpha1.GenericClusterSpec `json:"spec"`
	Status StoreStatus                 `json:"status,omitempty"`
}

// StoreStatus has a field for hooks to write.
type StoreStatus struct {
	v1alpha1.ClusterStatus `json:",inline"`

	Leader string `json:"leader,omitempty"`
}

// Conditions returns the place of the conditions in the status.
func (s *Store) Conditions() *[]metav1.Condition { return &s.Status.Conditions }

// RuntimeStatus returns the part of the status that the runtime keeps.
func (s *Store) RuntimeStatus() *api.Status { return &s.Status.Status }

// StoreList is a list of clusters.
//
// +kubebuilder:object:root=true
type StoreList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Store `json:"items"`
}
