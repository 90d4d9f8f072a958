package component

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// suspend suspends the component in two phases: it deletes what would work against suspension,
// such as an autoscaler, before it suspends anything else. An error about one object does not keep
// the others running.
func (r *componentRun) suspend(ctx context.Context) {
	errs := r.extractExisting(ctx)
	states := map[object.Key]State{}
	remaining := "" // an object that works against suspension and still exists
	do := func(e entry, rule kind.Suspension, step func(context.Context, entry, kind.Suspension) (kind.State, error)) kind.State {
		found, err := step(ctx, e, rule)
		if err != nil {
			errs = append(errs, &resourceError{error: err, key: e.key})
			found = kind.State{Reason: reasonOf(err), Message: r.pass.env.errorText(err)}
		}
		states[e.key] = State{Key: e.key, Reason: found.Reason, Message: found.Message, Auxiliary: e.Participation == resource.Auxiliary}
		return found
	}
	for _, e := range r.entries {
		if rule, can := r.suspensionRule(e); can && r.worksAgainstSuspension(e, rule) {
			if found := do(e, rule, r.suspendObject); suspendingReasons[found.Reason] {
				remaining = cmp.Or(remaining, e.key.Short())
			}
		}
	}
	for _, e := range r.entries {
		switch rule, can := r.suspensionRule(e); {
		case !e.isWanted(), can && r.worksAgainstSuspension(e, rule):
		case !can:
			do(e, rule, r.keepObject)
		case remaining != "" && !r.planAfter(remaining+" is gone"):
			do(e, rule, func(context.Context, entry, kind.Suspension) (kind.State, error) {
				return kind.State{Reason: condition.PendingSuspension, Message: "waiting until " + remaining + " is gone"}, nil
			})
		default:
			do(e, rule, r.suspendObject)
		}
	}
	r.finishSuspension(ctx, states, errs)
}

// suspendingReasons are the states of objects that are not suspended yet.
var suspendingReasons = map[condition.Reason]bool{condition.Suspending: true, condition.PendingSuspension: true}

// finishSuspension releases and deletes what the component wants, and sets its condition.
func (r *componentRun) finishSuspension(ctx context.Context, states map[object.Key]State, errs []error) {
	for _, e := range r.entries {
		if s, ok := states[e.key]; ok {
			r.report.States = append(r.report.States, s)
		}
	}
	err := errors.Join(errs...)
	if err == nil {
		err = r.releaseObjects(ctx)
	}
	if err == nil {
		err = r.deleteUnwanted(ctx)
	}
	if err != nil {
		r.fail(err)
		return
	}
	r.setSuspensionCondition()
}

func (r *componentRun) setSuspensionCondition() {
	reason, message := summarizeSuspension(r.report.States)
	status := metav1.ConditionFalse
	if reason == condition.Suspended {
		status = metav1.ConditionTrue
	}
	r.setCondition(status, reason, appendNotes(message, r.report.Notes))
}

// worksAgainstSuspension reports whether an object would undo the suspension of others until it is
// deleted. An object with pods of its own would not.
func (r *componentRun) worksAgainstSuspension(e entry, rule kind.Suspension) bool {
	k, _ := r.pass.env.Kinds.Lookup(e.key.GVK)
	return rule.How == kind.Delete && k.Category != kind.Workload && k.Category != kind.Task
}

// keepObject handles a managed object that suspension does not change: it leaves the object alone
// or, where the resource asks for that, keeps it up to date.
func (r *componentRun) keepObject(ctx context.Context, e entry, _ kind.Suspension) (kind.State, error) {
	if !e.KeepReconciling || unsetData(e.Reads) != "" {
		return kind.State{Reason: condition.Suspended, Message: "left as it is"}, nil
	}
	_, err := r.applySuspended(ctx, e, kind.Suspension{})
	if conflict, ok := errors.AsType[*apply.ConflictError](err); ok {
		return kind.State{Reason: condition.Suspended, Message: leftAloneText(conflict)}, nil
	}
	return kind.State{Reason: condition.Suspended, Message: "kept up to date"}, err
}

// leftAloneText says why a suspended component leaves somebody else's object alone.
func leftAloneText(conflict *apply.ConflictError) string {
	if conflict.Controller != "" {
		return "it is controlled by " + conflict.Controller + " and left alone"
	}
	return "it belongs to " + conflict.Holder + " and is left alone"
}

// extractExisting extracts the data that the objects to suspend need from existing objects. It
// writes nothing and waits for nobody.
func (r *componentRun) extractExisting(ctx context.Context) []error {
	var needed []resource.Data
	for _, e := range r.entries {
		if _, can := r.suspensionRule(e); can || e.isWanted() && e.KeepReconciling {
			needed = append(needed, e.Reads...)
		}
	}
	var errs []error
	for _, e := range r.entries {
		if !slices.ContainsFunc(e.Writes, func(cell resource.Data) bool { return slices.Contains(needed, cell) }) {
			continue
		}
		live, err := r.readExisting(ctx, e)
		if err == nil && live != nil {
			err = r.extractData(e, live)
		}
		if asWaitError(err) == nil {
			errs = append(errs, err)
		}
	}
	return errs
}

// suspensionRule returns how to suspend a managed object, and reports whether suspension changes
// it.
func (r *componentRun) suspensionRule(e entry) (kind.Suspension, bool) {
	if e.Suspension != nil {
		return *e.Suspension, e.isWanted() && e.Suspension.How != ""
	}
	k, known := r.pass.env.Kinds.Lookup(e.key.GVK)
	if !known || !e.isWanted() || k.Suspend.How == "" {
		return kind.Suspension{}, false
	}
	return k.Suspend, true
}

// beingDeleted is the state of an object that is being deleted, perhaps with its pods.
var beingDeleted = kind.State{Reason: condition.Suspending, Message: "it is being deleted"}

func (r *componentRun) suspendObject(ctx context.Context, e entry, rule kind.Suspension) (kind.State, error) {
	live, err := r.pass.liveCopy(e.key)
	if err != nil {
		return kind.State{}, err
	}
	exists := live != nil
	if e.Ownership == object.Shared { // its other owners may need it as it is
		return r.leaveShared(ctx, e)
	}
	switch {
	case !exists && rule.How == kind.Delete:
		return kind.State{Reason: condition.Suspended, Message: "it is deleted"}, nil
	case exists && live.GetDeletionTimestamp() != nil:
		return beingDeleted, nil
	case exists && rule.Spares != nil && rule.Spares(live):
		return kind.State{Reason: condition.Suspended, Message: "it has ended"}, nil
	}
	state := kind.State{Reason: condition.Suspended, Message: "it does not exist yet"}
	if exists {
		state = rule.Status(live)
	}
	isSuspended := state.Reason == condition.Suspended
	switch missing := unsetData(e.Reads); {
	case isSuspended && rule.How == kind.Delete: // delete it as it is: an apply could create it again
	case isSuspended && missing != "": // there is no need to render it
	case missing != "":
		return kind.State{}, &condition.WaitError{Message: fmt.Sprintf("%s: waiting for data %s to suspend it", e.key.Short(), missing)}
	default:
		applied, err := r.applySuspended(ctx, e, rule)
		if conflict, ok := errors.AsType[*apply.ConflictError](err); ok {
			return kind.State{Reason: condition.Suspended, Message: leftAloneText(conflict)}, nil
		}
		if err != nil {
			return kind.State{}, err
		}
		if applied == nil { // in a plan
			return r.planDeletion(ctx, e, rule)
		}
		state = rule.Status(applied)
	}
	if row, _ := condition.Lookup(state.Reason); row.Category != condition.CategorySuspension {
		return kind.State{}, &ruleError{key: e.key, reason: condition.Error, text: cmp.Or(state.Message, unexpectedReasonText("suspension", state.Reason))}
	}
	if state.Reason == condition.Suspended && rule.How == kind.Delete {
		return r.deleteSuspended(ctx, e, state)
	}
	return state, nil
}

// deleteSuspended drains and then deletes an object that is suspended.
func (r *componentRun) deleteSuspended(ctx context.Context, e entry, state kind.State) (kind.State, error) {
	if err := r.drainObject(ctx, e); err != nil {
		wait := asWaitError(err)
		if wait == nil {
			return kind.State{}, err
		}
		r.report.RequeueAfter = shorterDelay(r.report.RequeueAfter, wait.RequeueAfter)
		return kind.State{Reason: condition.Suspending, Message: wait.Message}, nil
	}
	res, err := r.pass.env.Applier.Delete(ctx, r.pass.owner, e.Object)
	if err != nil {
		return kind.State{}, err
	}
	r.recordResult(e.key, res, "the component is suspended")
	if res.Op == object.OpDeleted && r.pass.env.Kinds.Find(e.key.GVK).Foreground { // it exists until its pods are gone
		return beingDeleted, nil
	}
	return state, nil
}

// leaveShared removes the owner from an object that others share; the last owner deletes it.
func (r *componentRun) leaveShared(ctx context.Context, e entry) (kind.State, error) {
	res, err := r.pass.env.Applier.Delete(ctx, r.pass.owner, e.Object)
	if err != nil {
		return kind.State{}, err
	}
	r.recordResult(e.key, res, "the component is suspended")
	return kind.State{Reason: condition.Suspended, Message: "it is left to its other owners"}, nil
}

// applySuspended applies the object in its suspended form.
func (r *componentRun) applySuspended(ctx context.Context, e entry, rule kind.Suspension) (object.Object, error) {
	desired, err := e.renderSuspended(rule)
	if err != nil {
		return nil, err
	}
	options := e.applyOptions(&r.pass.env)
	options.Suspended = rule.Mutate != nil // an object that suspension does not change is applied as before
	res, err := r.applyObject(ctx, e, desired, options)
	if err != nil {
		return nil, r.recordContest(err)
	}
	r.recordApply(e, res, "the component is suspended")
	if object.IsNil(res.Live) {
		return nil, nil //nolint:nilnil // it is planned, and not known before it is applied
	}
	return res.Live, r.extractData(e, res.Live)
}

// renderSuspended renders the object in its suspended form.
func (e entry) renderSuspended(rule kind.Suspension) (object.Object, error) {
	desired, err := e.render()
	if err != nil || rule.Mutate == nil {
		return desired, err
	}
	if err := rule.Mutate(desired); err != nil {
		return nil, fmt.Errorf("suspending %s: %w", e.key.Short(), err)
	}
	return desired, nil
}

// summarizeSuspension returns the state that is furthest from suspended, and a text about each
// object that is not suspended yet, the furthest first.
func summarizeSuspension(states []State) (condition.Reason, string) {
	worst := condition.Suspended
	for _, s := range states {
		if s.Reason.Priority() > worst.Priority() {
			worst = s.Reason
		}
	}
	if worst == condition.Suspended {
		return worst, "All resources are suspended."
	}
	left := slices.DeleteFunc(slices.Clone(states), func(s State) bool { return s.Reason == condition.Suspended })
	slices.SortStableFunc(left, func(a, b State) int { return cmp.Compare(b.Reason.Priority(), a.Reason.Priority()) })
	var texts []string
	for _, s := range left {
		texts = append(texts, s.Key.Short()+": "+s.Message)
	}
	return worst, strings.Join(texts, "; ")
}
