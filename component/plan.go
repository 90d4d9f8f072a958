package component

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// Plan takes the components through the pass that [Run] would take them through, and writes
// nothing: the changes of the result are those that Run would make, in its order. Where a pass
// would wait, a plan goes on, and says in AppliedAfter what has to come first. Data from an object
// that is going to change is unknown; a change that needs it has no Op, and names that object.
//
// The conditions of the result tell how far the plan got, not how the owner would be doing: only
// errors, and components that could not be built, count. What fails in a plan would fail in the
// pass. A Blocked state in a report names an object that the component waits for, where its changes
// do not show that. The plan does not use the applier of env.
func Plan(ctx context.Context, env Env, owner Owner, components []Component, planner *apply.Planner) Result {
	env.Applier = planner
	return (&pass{env: env, owner: owner, planner: planner}).runComponents(ctx, components)
}

// planAfter adds to what has to come before the changes that the plan adds from now on. It reports
// false in a pass that is no plan.
func (r *componentRun) planAfter(what string) bool {
	if r.pass.planner == nil {
		return false
	}
	if !slices.Contains(r.appliedAfter, what) {
		r.appliedAfter = append(slices.Clip(r.appliedAfter), what)
	}
	return true
}

// planResources does for a plan what reconcileResources does for a pass. Only an error holds back
// other resources.
func (r *componentRun) planResources(ctx context.Context) visited {
	var w visited
	always := r.appliedAfter  // what has to happen before every change
	inOrder := r.appliedAfter // and before changes of resources that are not independent
	failed := false
	var waits []State
	for i, e := range r.entries {
		if !e.shouldConverge() && e.Mode != resource.ModeObserve || failed && !e.Independent {
			continue
		}
		if r.appliedAfter = inOrder; e.Independent {
			r.appliedAfter = always
		}
		wait, err := r.planResource(ctx, e, &w)
		if err != nil {
			w.addError(e, err, r.describeHeldBack(i))
			failed = failed || !e.Independent
		}
		if wait == nil {
			continue
		}
		state := State{Key: e.key, Reason: condition.Blocked, Message: wait.Message}
		waits = append(waits, state)
		if e.Mode == resource.ModeObserve && e.Render != nil { // a managed object of a kind that is not served
			w.states = append(w.states, state)
		}
		if !e.Independent {
			r.appliedAfter = inOrder
			r.planAfter((&resourceError{error: wait, key: e.key}).Error())
			inOrder = r.appliedAfter
		}
	}
	if len(r.report.Changes) == 0 {
		w.states = waits
	}
	r.appliedAfter = inOrder
	return w
}

// planResource plans one resource, and returns the wait that comes before the next one.
func (r *componentRun) planResource(ctx context.Context, e entry, w *visited) (*condition.WaitError, error) {
	if e.Mode == resource.ModeObserve || e.driven != nil && unsetData(e.Reads) == "" {
		_, err := r.reconcileResource(ctx, e)
		return asWaitError(err), ignoreWait(err)
	}
	if missing := r.missingSources(e); len(missing) > 0 {
		for _, key := range missing {
			r.planAfter(key + " is applied")
		}
		r.report.Changes = append(r.report.Changes, Change{Key: e.key, AppliedAfter: slices.Clone(r.appliedAfter)})
		w.findings = append(w.findings, finding{State: State{Key: e.key, Reason: condition.Creating, Message: "what it needs is not known yet"}})
		return nil, nil //nolint:nilnil // a pass knows the data by then
	}
	guard := e.Guard()
	wait := asWaitError(guard)
	switch {
	case wait != nil:
		r.planAfter(wait.Message)
	case guard != nil:
		return nil, fmt.Errorf("%s: guard: %w", e.key.Short(), guard)
	}
	live, op, err := r.applyResource(ctx, e)
	if held := asWaitError(err); held != nil { // the existing object is being deleted
		r.planAfter(held.Message)
		r.report.Changes = append(r.report.Changes, Change{Key: e.key, AppliedAfter: slices.Clone(r.appliedAfter)})
		return held, nil
	}
	if err != nil {
		return wait, err
	}
	if live == nil {
		w.findings = append(w.findings, finding{State: State{Key: e.key, Reason: plannedReasons[op], Message: "it is to be " + string(op)}})
		return wait, nil
	}
	_, err = r.assessObject(e, live, op)
	if held := asWaitError(err); held != nil {
		return held, nil
	}
	return wait, err
}

// plannedReasons are the states of objects that the next pass is going to write.
var plannedReasons = map[object.Op]condition.Reason{object.OpCreated: condition.Creating, object.OpUpdated: condition.Updating, object.OpDeleted: condition.Updating}

// missingSources names the objects whose data an object needs before it can be rendered; where no
// object sets the data, it names the data.
func (r *componentRun) missingSources(e entry) []string {
	var all []string
	for _, cell := range e.Reads {
		if cell.IsSet() {
			continue
		}
		from := len(all)
		for _, other := range r.entries {
			if slices.Contains(other.Writes, cell) {
				all = append(all, other.key.Short())
			}
		}
		if len(all) == from {
			all = append(all, "what sets data "+cell.Name())
		}
	}
	return all
}

// planFinalizer adds the operator's finalizer on the owner to the plan, once.
func (r *componentRun) planFinalizer() error {
	if r.pass.finalizerPlanned {
		return nil
	}
	r.pass.finalizerPlanned = true
	res, err := r.pass.planner.PlanFinalizer(r.pass.owner)
	if err == nil && res.Plan != nil {
		r.recordResult(res.Plan.Key, res, "")
	}
	return err
}

// planDeletion plans what follows when an object is suspended, and returns its state until then.
func (r *componentRun) planDeletion(ctx context.Context, e entry, rule kind.Suspension) (kind.State, error) {
	state := kind.State{Reason: condition.Suspending}
	if rule.How != kind.Delete {
		return state, nil
	}
	before := r.appliedAfter
	defer func() { r.appliedAfter = before }()
	r.planAfter(e.key.Short() + " is suspended")
	return state, r.deleteObject(ctx, e, "the component is suspended")
}

// setOrigins says of each planned change which mutation, or the baseline, sets the new value. A
// value that rendering alone does not lead to comes from the suspension.
func (r *componentRun) setOrigins(e entry, plan *apply.Plan) {
	if e.Trace == nil || len(plan.Changes) == 0 {
		return
	}
	trace := e.Trace()
	for i, c := range plan.Changes {
		path, err := object.ParsePath(c.Path)
		if err != nil || c.New == nil {
			continue
		}
		rendered, _ := path.In(trace.Final())
		switch same := equality.Semantic.DeepEqual(rendered, c.New); {
		case same || !r.component.Suspend:
			plan.Changes[i].Origin = trace.OriginOfChange(path, c.Old)
		default:
			plan.Changes[i].Origin = "the suspension"
		}
	}
}

// restartsPods reports whether a plan replaces running pods.
func restartsPods(plan apply.Plan) bool {
	if plan.Recreate {
		return kind.PodTemplate(plan.Key.GVK.GroupKind()) != ""
	}
	template := kind.PodTemplate(plan.Key.GVK.GroupKind())
	return plan.Op == object.OpUpdated && template != "" && slices.ContainsFunc(plan.Changes, func(c apply.FieldChange) bool {
		return strings.HasPrefix(c.Path, template+".")
	})
}
