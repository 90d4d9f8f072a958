package component

import (
	"context"
	"iter"
	"slices"
	"sync"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// A pass overlaps the requests that create independent objects, and those of independent components. Only
// the applier runs concurrently: the pass never calls two functions of the author at the same time.

// maxInFlight limits how many objects, or components, a pass creates together.
const maxInFlight = 8

// applied is what the applier returns for an object.
type applied struct {
	result apply.Result
	err    error
}

// runInOrder runs the components, and yields their reports in the order of the components.
func (p *pass) runInOrder(ctx context.Context) iter.Seq2[Component, Report] {
	return func(yield func(Component, Report) bool) {
		for rest := p.components; len(rest) > 0; {
			n := max(1, countLeading(rest, p.canRunTogether))
			for i, report := range p.runTogether(ctx, rest[:n]) {
				if !yield(rest[i], report) {
					return
				}
			}
			rest = rest[n:]
		}
	}
}

// countLeading returns how many of the first items match, at most maxInFlight.
func countLeading[T any](items []T, matches func(*T) bool) int {
	n := 0
	for n < min(len(items), maxInFlight) && matches(&items[n]) {
		n++
	}
	return n
}

// canOverlapRequests reports whether the pass writes through an applier that is safe for concurrent use.
func (p *pass) canOverlapRequests() bool {
	_, ok := p.env.Applier.(*apply.Applier)
	return ok && !p.readOnly
}

func (p *pass) canRunTogether(c *Component) bool {
	return c.Independent && c.Err == nil && len(c.prerequisites()) == 0 && p.canOverlapRequests() && !p.hasStarted(*c) &&
		!slices.ContainsFunc(c.Resources, func(r Resource) bool { return !isSelfContained(&declare(p.env.Scheme, r).declaration) })
}

// isSelfContained reports whether a resource is applied without changing the owner, reading other objects or
// calling the author's code.
func isSelfContained(d *resource.Declaration) bool {
	return d.Mode == resource.ModeManage && d.Ownership == object.Controlled && d.Drain == nil && len(d.GenerateOnce) == 0 && !d.RestartOnConfigChange
}

// runTogether runs components in turns: each one runs until it waits for the applier.
func (p *pass) runTogether(ctx context.Context, components []Component) []Report {
	if len(components) == 1 {
		return []Report{p.runComponent(ctx, components[0])}
	}
	reports := make([]Report, len(components))
	p.turn = &sync.Mutex{}
	var wg sync.WaitGroup
	for i, c := range components {
		wg.Go(func() {
			p.turn.Lock()
			defer p.turn.Unlock()
			reports[i] = p.runComponent(ctx, c)
		})
	}
	wg.Wait()
	p.turn = nil
	return reports
}

// callApplier applies an object unless its result is known, and lets other components run meanwhile.
func (r *componentRun) callApplier(ctx context.Context, e entry, desired object.Object, options object.ApplyOptions) (apply.Result, error) {
	if e.applied != nil {
		return e.applied.result, e.applied.err
	}
	if turn := r.pass.turn; turn != nil {
		turn.Unlock()
		defer turn.Lock()
	}
	return r.pass.env.Applier.Apply(ctx, r.pass.owner, r.component.Name, desired, options)
}

// createIndependent creates the missing independent objects at the start of the entries together. Each
// reports its result when it has its turn.
func (r *componentRun) createIndependent(ctx context.Context, entries []entry) {
	p := r.pass
	n := countLeading(entries, func(e *entry) bool {
		return e.Independent && e.tree != nil && e.applied == nil && p.owned[e.key] == nil && isSelfContained(e.Declaration)
	})
	if n < 2 || !p.canOverlapRequests() {
		return
	}
	var wg sync.WaitGroup
	for i := range n {
		e := &entries[i]
		options := e.applyOptions(&p.env)
		options.Tree, options.Digest, e.applied = e.tree, e.digest, &applied{}
		options.Secrets.AddSecret(e.rendered)
		wg.Go(func() {
			defer func() {
				if cause := recover(); cause != nil {
					e.applied.err = p.env.panicError(r.component, cause)
				}
			}()
			e.applied.result, e.applied.err = p.env.Applier.Apply(ctx, p.owner, r.component.Name, e.rendered, options)
		})
	}
	wg.Wait()
}
