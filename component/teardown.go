package component

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/armature-go/armature/object"
)

// Teardown drains and deletes, for an owner that is being deleted, the objects that have to be
// drained, and removes what drivers finalize, the last declared first.
// It is done when the error is nil: the garbage collector
// deletes the rest with the owner. A [*condition.WaitError] says what it waits for.
func Teardown(ctx context.Context, env Env, owner Owner, components []Component) ([]Change, error) {
	env = env.withDefaults()
	p, err := newPass(ctx, env, owner)
	if err != nil {
		return nil, err
	}
	var changes []Change
	var errs []error
	for _, c := range slices.Backward(components) {
		made, err := p.teardownComponent(ctx, c)
		changes, errs = append(changes, made...), append(errs, err)
	}
	redactChanges(env.Secrets, changes)
	return changes, env.Secrets.Error(errors.Join(errs...))
}

func (p *pass) teardownComponent(ctx context.Context, c Component) (changes []Change, err error) {
	r := &componentRun{pass: p, component: c}
	defer func() {
		if cause := recover(); cause != nil {
			err = p.env.panicError(c, cause)
		}
		changes = r.report.Changes
	}()
	if c.Err != nil && slices.ContainsFunc(c.Resources, isFinalizingDriver) {
		return nil, c.Err
	}
	r.entries = p.objectsToDrain(c)
	return nil, r.deleteObjects(ctx, "its owner is being deleted", func(entry) bool { return true })
}

func isFinalizingDriver(r Resource) bool {
	d, _ := r.(*Driven)
	return d != nil && d.Finalize
}

// NeedsDrain reports whether the owner has an object that has to be drained before its deletion.
func NeedsDrain(ctx context.Context, env Env, owner Owner, components []Component) (bool, error) {
	p, err := newPass(ctx, env, owner)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(components, func(c Component) bool { return len(p.objectsToDrain(c)) > 0 }), nil
}

// objectsToDrain returns the resources of a component whose objects exist and have to be drained,
// and the drivers that finalize, in order. It cannot tell those of a component that could not be built.
func (p *pass) objectsToDrain(c Component) []entry {
	if c.Err != nil {
		return nil
	}
	var all []entry
	for _, res := range c.Resources {
		if res == nil {
			continue
		}
		d := declare(p.env.Scheme, res)
		if e := d.newEntry(); d.keyErr == nil && e.needsFinalizer() && (e.driven != nil || p.owned[e.key] != nil) {
			all = append(all, e)
		}
	}
	return all
}

// newPass returns a pass that knows the objects of the owner.
func newPass(ctx context.Context, env Env, owner Owner) (*pass, error) {
	p := &pass{env: env, owner: owner}
	return p, p.loadOwned(ctx)
}

// loadOwned lists the objects of the owner.
func (p *pass) loadOwned(ctx context.Context) (err error) {
	owned := p.env.Owned
	if owned == nil {
		if owned, err = p.env.Applier.Owned(ctx, p.owner, p.env.Owns); err != nil {
			return err
		}
	}
	p.owned, p.statusFields = make(map[object.Key]object.Object, len(owned)), map[string]string{}
	for _, obj := range owned {
		key, err := object.KeyOf(p.env.Scheme, obj)
		if err != nil {
			return fmt.Errorf("reading what %s owns: %w", p.owner.GetName(), err)
		}
		p.owned[key] = obj
		p.env.Secrets.AddSecret(obj)
	}
	return nil
}
