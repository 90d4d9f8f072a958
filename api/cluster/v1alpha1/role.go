package v1alpha1

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// Role is a part of a product, such as its workers.
type Role struct {
	RoleSpec `json:",inline"`

	// Defaults for the role groups.
	Config *Config `json:"config,omitempty"`

	// Role groups by name.
	// +kubebuilder:validation:MaxProperties=256
	// +kubebuilder:validation:XValidation:rule="self.all(k, size(k) <= 63 && k.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'))",message="role group names become part of object names and labels: use at most 63 lower-case letters, digits and inner hyphens"
	RoleGroups map[string]RoleGroup `json:"roleGroups,omitempty"`
}

// RoleGroup is a set of equal pods of a role.
type RoleGroup struct {
	RoleGroupSpec `json:",inline"`

	// Settings that differ from those of the role.
	Config *Config `json:"config,omitempty"`
}

// RoleSpec has the fields of a role that are the same for all products.
type RoleSpec struct {
	Overrides `json:",inline"`

	// Settings of the role as a whole, which groups do not inherit.
	RoleConfig *RoleConfig `json:"roleConfig,omitempty"`
}

// RoleGroupSpec has the fields of a role group that are the same for all products.
type RoleGroupSpec struct {
	Overrides `json:",inline"`

	// Number of pods. Leave it out to let an autoscaler decide; a new group then starts with one.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=10000
	Replicas *int32 `json:"replicas,omitempty"`
}

// RoleConfig has the settings of a role as a whole.
type RoleConfig struct {
	// Limits evictions. The product chooses the default.
	PodDisruptionBudget *PodDisruptionBudget `json:"podDisruptionBudget,omitempty"`

	// No pods of this role run.
	Stopped bool `json:"stopped,omitempty"`
}

// PodDisruptionBudget describes the budget of a role.
//
// +kubebuilder:validation:XValidation:rule="!(has(self.maxUnavailable) && has(self.minAvailable))",message="set maxUnavailable or minAvailable, not both"
type PodDisruptionBudget struct {
	// False removes the budget.
	Enabled *bool `json:"enabled,omitempty"`

	MaxUnavailable *intstr.IntOrString `json:"maxUnavailable,omitempty"`
	MinAvailable   *intstr.IntOrString `json:"minAvailable,omitempty"`

	// +kubebuilder:validation:Enum=IfHealthyBudget;AlwaysAllow
	UnhealthyPodEvictionPolicy string `json:"unhealthyPodEvictionPolicy,omitempty"`
}

// Overrides change what the product generates. Those of a group win over those of its role, and
// both win over config.
type Overrides struct {
	// Values by file and key. The value $delete removes a key.
	ConfigOverrides map[string]map[string]string `json:"configOverrides,omitempty"`

	// Other changes by file. They are applied before configOverrides.
	FileOverrides map[string]FileOverride `json:"fileOverrides,omitempty"`

	// Environment of the main container. The value $delete removes a variable.
	EnvOverrides map[string]string `json:"envOverrides,omitempty"`

	// Arguments of the main container. A list replaces the inherited one; the item $inherit stands
	// for that list, and $delete for no argument.
	// +listType=atomic
	CLIOverrides []string `json:"cliOverrides,omitempty"`

	// Changes to the arguments of the JVM.
	JVMArgumentOverrides *LineOverrides `json:"jvmArgumentOverrides,omitempty"`

	// A strategic merge patch for the pod template. A container without a name is the main one.
	PodOverrides *runtime.RawExtension `json:"podOverrides,omitempty"`
}

// FileOverride changes one file. Its fields apply in the order text, mergePatch, jsonPatch, lines.
type FileOverride struct {
	// Replaces the file.
	Text *string `json:"text,omitempty"`

	// A JSON merge patch (RFC 7386).
	MergePatch *runtime.RawExtension `json:"mergePatch,omitempty"`

	// A JSON patch (RFC 6902).
	// +listType=atomic
	JSONPatch []runtime.RawExtension `json:"jsonPatch,omitempty"`

	// Changes to a file that is a list of lines.
	Lines *LineOverrides `json:"lines,omitempty"`
}

// LineOverrides remove lines, and then add others.
type LineOverrides struct {
	// +listType=atomic
	Remove []string `json:"remove,omitempty"`

	// Regular expressions that match whole lines.
	// +listType=atomic
	RemoveRegex []string `json:"removeRegex,omitempty"`

	// +listType=atomic
	Add []string `json:"add,omitempty"`
}
