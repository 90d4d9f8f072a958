package v1alpha1

import "github.com/armature-go/armature/api"

// ClusterStatus is what the operator reports about a product cluster.
type ClusterStatus struct {
	api.Status `json:",inline"`

	// Names of the role groups that have objects, by role. A removed group stays until they are gone.
	RoleGroups map[string][]string `json:"roleGroups,omitempty"`

	// The workload of each role group.
	// +listType=atomic
	Groups []GroupStatus `json:"groups,omitempty"`

	// Ready and desired pods of all role groups, as in 2/3.
	Pods string `json:"pods,omitempty"`
}

// GroupStatus describes the workload of a role group.
type GroupStatus struct {
	Role    string `json:"role"`
	Name    string `json:"name"`
	Desired int32  `json:"desired"`
	Ready   int32  `json:"ready"`
	Updated int32  `json:"updated"`

	// The revision that the workload rolls out.
	Revision string `json:"revision,omitempty"`

	// Image of the main container.
	Image string `json:"image,omitempty"`

	// Hash of the configuration in the pod template.
	ConfigHash string `json:"configHash,omitempty"`
}
