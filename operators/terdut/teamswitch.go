package terdut

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/armature-go/armature/external"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
	"github.com/armature-go/armature/operators/terdut/wire"
)

func (c apiClient) syncSwitches(ctx context.Context, specs []v1alpha1.DeadmanSwitch) error {
	desired := make([]wire.Switch, len(specs))
	for i, spec := range specs {
		if err := checkTimeout(fmt.Sprintf("spec.deadmanSwitches[%d]", i), spec.Timeout); err != nil {
			return err
		}
		desired[i].SwitchSpec = wire.SwitchSpec{Name: spec.Name, Matcher: spec.Matcher, Timeout: string(spec.Timeout), Severity: spec.Severity}
	}
	err := c.applySwitches(ctx, desired)
	if external.ClassOf(err) == external.Conflict { // a switch has appeared since the list
		err = c.applySwitches(ctx, desired)
	}
	return err
}

func (c apiClient) applySwitches(ctx context.Context, desired []wire.Switch) error {
	var live []wire.Switch
	if c.teamID != 0 {
		if err := c.list(ctx, wire.ListSwitches, "", &live); err != nil {
			return err
		}
	}
	slices.SortFunc(live, func(a, b wire.Switch) int { return cmp.Compare(a.ID, b.ID) })
	if len(live) > 0 && live[0].ID <= 0 {
		return errMissingID
	}
	switches := external.Collection[wire.Switch]{
		Kind: "Switch",
		Key:  func(s wire.Switch) string { return s.Name },
		Equal: func(a, b wire.Switch) bool { // a needless PUT could re-arm the switch, and it would never fire
			return a.Matcher == b.Matcher && a.Severity == b.Severity && parseTimeout(a.Timeout) == parseTimeout(b.Timeout)
		},
		Create: func(s wire.Switch) error { return c.call(ctx, wire.CreateSwitch, s.SwitchSpec, nil) },
		Update: func(s, old wire.Switch) error { return c.call(ctx, wire.PutSwitch, s.SwitchSpec, nil, old.ID) },
		Delete: func(old wire.Switch) error { return c.call(ctx, wire.DeleteSwitch, nil, nil, old.ID) },
	}
	if len(live) >= wire.MaxLimit {
		c.Warn("ListIncomplete", "the server has more switches than it can list, so the operator deletes none; remove the extra ones there")
		switches.Delete = nil
	}
	return switches.Sync(c.Session, desired, live)
}
