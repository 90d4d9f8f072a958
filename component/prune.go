package component

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/armature-go/armature/object"
)

// prune deletes objects of the owner that no component declares any more, and adds the changes to
// the result. It does nothing if a component was blocked or failed.
func (p *pass) prune(ctx context.Context, components []Component, to *Result) error {
	var after []string
	for _, r := range to.Reports {
		if !r.complete {
			return nil
		}
		after = append(after, r.appliedAfter...)
	}
	unlisted := maps.Clone(p.owned)
	for _, c := range components {
		for _, r := range c.Resources {
			key, err := object.KeyOf(p.env.Scheme, r.Declaration().Object)
			if err != nil {
				return err
			}
			delete(unlisted, key)
			for _, applied := range drivenObjects(r) {
				delete(unlisted, applied)
			}
		}
	}
	var errs []error
	for _, key := range slices.SortedFunc(maps.Keys(unlisted), func(a, b object.Key) int { return strings.Compare(a.String(), b.String()) }) {
		res, err := p.env.Applier.Delete(ctx, p.owner, p.owned[key])
		to.RequeueAfter = shorterDelay(to.RequeueAfter, res.RequeueAfter)
		for _, note := range res.Notes {
			to.Notes = append(to.Notes, Note{note, key})
		}
		switch {
		case err != nil:
			errs = append(errs, err)
		case res.Op != object.OpNone:
			to.Changes = append(to.Changes, Change{Object: res.Live, Key: key, Op: res.Op, Cause: "it is no longer rendered", Plan: res.Plan, AppliedAfter: after})
		}
	}
	return errors.Join(errs...)
}

// drivenObjects returns the objects that the driver of a resource applies itself.
func drivenObjects(r Resource) []object.Key {
	if d, ok := r.(*Driven); ok {
		return d.Objects
	}
	return nil
}
