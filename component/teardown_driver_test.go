package component_test

import (
	"errors"
	"testing"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/operators/examples/v1alpha1"
)

func TestUnbuiltComponentWithFinalizingDriverKeepsOwner(t *testing.T) {
	cause := errors.New("no token")
	env := component.Env{Applier: apply.New(nil, "test", apply.Options{})}
	for finalize, want := range map[bool]error{true: cause, false: nil} {
		c := component.Component{Name: "api", Err: cause, Resources: []component.Resource{&component.Driven{Kind: "Team", Name: "a", Finalize: finalize}}}
		if _, err := component.Teardown(t.Context(), env, &v1alpha1.Shop{}, []component.Component{c}); !errors.Is(err, want) {
			t.Errorf("Finalize %t: got %v, want %v", finalize, err, want)
		}
	}
}
