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
	var errs []error
	for _, key := range p.findUndeclared(components) {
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

// findUndeclared returns the owner's objects that no resource declares and no driver applies, sorted.
func (p *pass) findUndeclared(components []Component) []object.Key {
	undeclared := maps.Clone(p.owned)
	for _, c := range components {
		for _, r := range c.Resources {
			d := declare(p.env.Scheme, r)
			delete(undeclared, d.key)
			if d.driven == nil {
				continue
			}
			for _, applied := range d.driven.Objects {
				delete(undeclared, applied)
			}
		}
	}
	return slices.SortedFunc(maps.Keys(undeclared), func(a, b object.Key) int { return strings.Compare(a.String(), b.String()) })
}
