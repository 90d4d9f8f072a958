package v1alpha1

// RoleOf is [Role] with the config of a product.
//
// +kubebuilder:object:generate=false
type RoleOf[C any] roleFields[C, RoleGroupOf[C]]

// RoleGroupOf is [RoleGroup] with the config of a product.
//
// +kubebuilder:object:generate=false
type RoleGroupOf[C any] groupFields[C]

// +kubebuilder:object:generate=false
type roleFields[C, G any] = struct {
	RoleSpec `json:",inline"`

	Config     *C           `json:"config,omitempty"`
	RoleGroups map[string]G `json:"roleGroups,omitempty"`
}

// +kubebuilder:object:generate=false
type groupFields[C any] = struct {
	RoleGroupSpec `json:",inline"`

	Config *C `json:"config,omitempty"`
}

// AsRole converts the role of a product's custom resource; the result shares its content. Nil stays nil.
func AsRole[C any, G ~groupFields[C], R ~roleFields[C, G]](role *R) *RoleOf[C] {
	if role == nil {
		return nil
	}
	fields := roleFields[C, G](*role)
	out := &RoleOf[C]{RoleSpec: fields.RoleSpec, Config: fields.Config, RoleGroups: map[string]RoleGroupOf[C]{}}
	for name, group := range fields.RoleGroups {
		out.RoleGroups[name] = RoleGroupOf[C](group)
	}
	return out
}
