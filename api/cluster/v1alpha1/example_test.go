package v1alpha1_test

import (
	"fmt"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
)

func ExampleAsRole() {
	type Config struct {
		v1alpha1.Config `json:",inline"`

		Threads *int32 `json:"threads,omitempty"`
	}
	type RoleGroup struct {
		v1alpha1.RoleGroupSpec `json:",inline"`

		Config *Config `json:"config,omitempty"`
	}
	type Role struct {
		v1alpha1.RoleSpec `json:",inline"`

		Config     *Config              `json:"config,omitempty"`
		RoleGroups map[string]RoleGroup `json:"roleGroups,omitempty"`
	}

	workers := v1alpha1.AsRole(&Role{RoleGroups: map[string]RoleGroup{"large": {Config: &Config{Threads: new(int32(64))}}}})
	fmt.Println(*workers.RoleGroups["large"].Config.Threads)
	// Output: 64
}
