package component

import (
	"context"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// Assess is [Run] without writes, for an owner that is paused: it derives the conditions from the
// objects as they are. Each condition keeps its observed generation, since later changes of the
// owner have not been applied. Assess returns Ready without storing it in the owner.
func Assess(ctx context.Context, env Env, owner Owner, components []Component) Result {
	return (&pass{env: env, owner: owner, readOnly: true}).runComponents(ctx, components)
}

// assessExisting judges the objects against what the last pass that could write has asked of them.
func (r *componentRun) assessExisting(ctx context.Context) {
	previous := r.previousCondition()
	row, _ := condition.Lookup(condition.Reason(previous.Reason))
	switch {
	case !r.report.Started && previous.Reason == "":
		r.setCondition(metav1.ConditionFalse, condition.Unknown, "Component has not been started.")
	case !r.report.Started, row.Category == condition.CategoryOff:
		r.report.Condition = previous
	case row.Category == condition.CategorySuspension:
		r.assessSuspended()
	default:
		r.assessRunning(ctx)
	}
}

func (r *componentRun) assessRunning(ctx context.Context) {
	var w visited
	for _, e := range r.entries {
		if !e.shouldConverge() && e.Mode != resource.ModeObserve {
			continue
		}
		f, err := r.assessResource(ctx, e)
		state := State{Reason: condition.Healthy}
		if wait := asWaitError(err); wait != nil {
			f = &finding{State: State{Key: e.key, Reason: wait.ConditionReason(), Message: wait.Message}}
			r.report.RequeueAfter = shorterDelay(r.report.RequeueAfter, wait.RequeueAfter)
		} else if err != nil {
			state = State{Reason: reasonOf(err), Message: r.pass.env.errorText(err)}
			w.addError(e, err, "")
		}
		w.add(e, f, state)
	}
	r.report.States = w.states
	for _, f := range w.findings {
		w.err = errors.Join(w.err, r.checkPods(ctx, f))
	}
	r.assess(w.findings, w.err)
}

// assessResource returns the state of an object without applying it.
func (r *componentRun) assessResource(ctx context.Context, e entry) (*finding, error) {
	if e.Mode == resource.ModeObserve || e.driven != nil {
		return r.reconcileResource(ctx, e)
	}
	live, err := r.pass.liveCopy(e.key)
	switch {
	case err != nil:
		return nil, err
	case live == nil:
		return &finding{State: State{Key: e.key, Reason: condition.Failing, Message: "it does not exist", Auxiliary: e.Participation == resource.Auxiliary}}, nil
	}
	r.pass.env.Secrets.AddSecret(live)
	r.pass.addGeneratedSecrets(e)
	return r.assessObject(e, live, object.OpNone)
}

func (r *componentRun) assessSuspended() {
	for _, e := range r.entries {
		rule, can := r.suspensionRule(e)
		live, err := r.pass.liveCopy(e.key)
		if err != nil {
			r.fail(err)
			return
		}
		if !can || live == nil {
			continue
		}
		state := rule.Status(live)
		if rule.How == kind.Delete && (rule.Spares == nil || !rule.Spares(live)) {
			state = kind.State{Reason: condition.Suspending, Message: "it still exists"}
		}
		r.report.States = append(r.report.States, State{Key: e.key, Reason: state.Reason, Message: state.Message, Auxiliary: e.Participation == resource.Auxiliary})
	}
	r.setSuspensionCondition()
}
