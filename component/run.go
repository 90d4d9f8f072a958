package component

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// Run takes the components of an owner through one pass and returns what to report. It reads the
// conditions of the previous pass from the owner and replaces them as it goes, in memory only, so
// that a component sees the new conditions of those before it.
//
// Where [Validate] finds a mistake, Run writes nothing, and the result has no reports, only Ready
// False with reason Invalid.
func Run(ctx context.Context, env Env, owner Owner, components []Component) Result {
	return (&pass{env: env, owner: owner}).runComponents(ctx, components)
}

func (p *pass) runComponents(ctx context.Context, components []Component) Result {
	p.env = p.env.withDefaults()
	env, owner := p.env, p.owner
	components = cacheDeclarations(env.Scheme, components)
	if err := Validate(env, owner, components); err != nil {
		return Failed(env, owner, err)
	}
	if err := p.loadOwned(ctx); err != nil {
		return Failed(env, owner, err)
	}
	p.components = components
	if slices.ContainsFunc(components, p.restartsOnConfigChange) {
		p.appliedConfig = map[object.Key]appliedConfig{}
	}
	res := Result{Reports: slices.Grow([]Report(nil), len(components))}
	for c, report := range p.runInOrder(ctx) {
		if p.readOnly {
			previous, _ := condition.Find(*owner.Conditions(), c.Condition)
			report.Condition.ObservedGeneration = cmp.Or(previous.ObservedGeneration, owner.GetGeneration())
		}
		condition.Set(owner.Conditions(), report.Condition, metav1.NewTime(env.now()))
		stored, _ := condition.Find(*owner.Conditions(), c.Condition)
		report.Condition = stored
		if !report.assessedAt.IsZero() {
			report.RequeueAfter = shorterDelay(report.RequeueAfter, graceRemaining(stored, c.Grace, report.assessedAt, env.now()))
		}
		res.Reports = append(res.Reports, report)
		res.RequeueAfter = shorterDelay(res.RequeueAfter, report.RequeueAfter)
		res.Err = errors.Join(res.Err, report.Err)
	}
	if p.readOnly {
		res.Ready = aggregateReady(owner, components, nil)
		return res
	}
	ready, _ := condition.Find(*owner.Conditions(), Ready)
	p.clampTransitionTime(ready)
	err := p.prune(ctx, components, &res)
	redactChanges(env.Secrets, res.Changes)
	if err != nil {
		after, failed := splitError(err)
		res.RequeueAfter, res.Err = shorterDelay(res.RequeueAfter, after), errors.Join(res.Err, env.Secrets.Error(failed))
		res.Ready = setNotReady(env, owner, err)
	} else {
		res.Ready = storeCondition(env, owner, aggregateReady(owner, components, res.Notes))
	}
	res.fillDeprecated()
	return res
}

// clampTransitionTime moves the transition time of a False condition from the future to now. A
// clock that was ahead would otherwise prolong the grace period.
func (p *pass) clampTransitionTime(c metav1.Condition) {
	if c.Status != metav1.ConditionFalse {
		return
	}
	if now := metav1.NewTime(p.env.now()); now.Before(&c.LastTransitionTime) {
		c.LastTransitionTime = now
		condition.Set(p.owner.Conditions(), c, now)
	}
}

// Failed returns the result of a pass that could not begin: Ready is False with the reason of err,
// and no component has a report.
func Failed(env Env, owner Owner, err error) Result {
	after, failed := splitError(err)
	return Result{Ready: setNotReady(env, owner, err), RequeueAfter: after, Err: env.Secrets.Error(failed), After: after}
}

func aggregateReady(owner Owner, components []Component, notes []Note) metav1.Condition {
	parts := make([]condition.Part, len(components))
	for i, c := range components {
		parts[i] = condition.Part{Name: c.Name, Condition: c.Condition, Optional: c.Optional}
	}
	c := condition.Aggregate(Ready, owner.GetGeneration(), *owner.Conditions(), parts...)
	c.Message = appendNotes(c.Message, notes)
	return c
}

func setNotReady(env Env, owner Owner, err error) metav1.Condition {
	return storeCondition(env, owner, metav1.Condition{
		Type: Ready, Status: metav1.ConditionFalse, Reason: string(reasonOf(err)), Message: env.errorText(err), ObservedGeneration: owner.GetGeneration(),
	})
}

func storeCondition(env Env, owner Owner, c metav1.Condition) metav1.Condition {
	condition.Set(owner.Conditions(), c, metav1.NewTime(env.now()))
	stored, _ := condition.Find(*owner.Conditions(), c.Type)
	return stored
}

// pass is one pass over one owner.
type pass struct {
	env   Env
	owner Owner
	owned map[object.Key]object.Object // the owner's objects in the cluster; they belong to the cache, so change only copies, see liveCopy

	components    []Component
	readOnly      bool                         // see [Assess]
	appliedConfig map[object.Key]appliedConfig // ConfigMaps and Secrets that the pass has applied; nil if no workload restarts with them
	statusFields  map[string]string            // field of the owner's status → component that reports it

	turn *sync.Mutex // held by the one component that runs while others wait for the server; nil unless several run together

	planner          *apply.Planner // nil unless the pass is a plan
	finalizerPlanned bool           // the plan has the operator's finalizer already
}

// liveCopy returns a copy of an object of the owner; nil if it does not exist. It fails if the
// object cannot be decoded.
func (p *pass) liveCopy(key object.Key) (object.Object, error) {
	obj := p.owned[key]
	if obj == nil {
		return nil, nil //nolint:nilnil // absence is an answer
	}
	if err := apply.CheckDecoded(key.Short(), obj); err != nil {
		return nil, err
	}
	copied, _ := obj.DeepCopyObject().(object.Object) // of the same type
	copied.GetObjectKind().SetGroupVersionKind(key.GVK)
	return copied, nil
}

// entry is a resource with its identity.
type entry struct {
	*resource.Declaration

	key        object.Key
	isBaseline bool
	rendered   object.Object  // the desired object, if it was rendered before the first write; else nil. It may be the baseline, so never change it
	tree       map[string]any // of rendered
	digest     string         // of rendered, for the applier
	applied    *applied       // nil unless the result of the apply is known before the resource has its turn
	driven     *Driven        // nil for an object
}

// runComponent takes one component through the pass. It reports a panic in the component's code as
// its error.
func (p *pass) runComponent(ctx context.Context, c Component) (report Report) {
	previous, _ := condition.Find(*p.owner.Conditions(), c.Condition)
	p.clampTransitionTime(previous)
	start := p.env.now()
	ctx, span := startSpan(ctx, "component "+c.Name, spanComponent.String(c.Name))
	r := &componentRun{pass: p, component: c, report: Report{Name: c.Name, Started: p.hasStarted(c)}}
	defer func() {
		if cause := recover(); cause != nil {
			r.fail(p.env.panicError(c, cause))
		}
		r.redactReport()
		report = r.report
		report.appliedAfter = r.appliedAfter
		report.Took = p.env.now().Sub(start)
		endComponentSpan(span, report)
	}()
	if c.Err != nil {
		r.assess(nil, c.Err)
	} else {
		r.reconcile(ctx)
	}
	if p.planner == nil {
		r.reportStatusFields()
		r.rewordReport()
	}
	return
}

func (r *componentRun) rewordReport() {
	if r.component.Reword == nil {
		return
	}
	reason, notes := r.component.Reword(r.report)
	if row, _ := condition.Lookup(reason); row.Status == r.report.Condition.Status {
		r.report.Condition.Reason = string(reason)
	}
	r.report.Notes = append(r.report.Notes, notes...)
}

// panicError returns the error of a component that has just panicked.
func (e Env) panicError(c Component, cause any) error {
	return &PanicError{Component: c.Name, Cause: e.Secrets.Panic(cause), Stack: []byte(e.Secrets.Text(string(debug.Stack())))}
}

// PanicError is a panic in the code of one component.
type PanicError struct {
	Component string
	Cause     any
	Stack     []byte // of the goroutine, for the log
}

func (e *PanicError) Error() string {
	return fmt.Sprintf("the code of component %q panicked: %v", e.Component, e.Cause)
}

// hasStarted reports whether the prerequisites of a component have been met before: the owner's
// status says so, or an object of the component exists.
func (p *pass) hasStarted(c Component) bool {
	if s := RuntimeStatus(p.owner); s != nil {
		for _, cs := range s.Components {
			if cs.Name == c.Name && cs.Started {
				return true
			}
		}
	}
	for _, obj := range p.owned {
		if obj.GetLabels()[apply.ComponentLabel] == c.Name {
			return true
		}
	}
	return false
}

// componentRun takes one component through a pass.
type componentRun struct {
	pass      *pass
	component Component
	entries   []entry
	report    Report

	appliedAfter []string // in a plan: what has to happen before the next change
	outdated     bool     // an object still has former content: keep the objects that it may refer to
}

// reconcile decides what this pass does with the component: the strongest reason not to converge
// comes first.
func (r *componentRun) reconcile(ctx context.Context) {
	r.entries = make([]entry, 0, len(r.component.Resources))
	for _, res := range r.component.Resources {
		d := declare(r.pass.env.Scheme, res)
		if d.keyErr != nil {
			r.fail(d.keyErr)
			return
		}
		e := d.newEntry()
		r.entries = append(r.entries, e)
		r.addWarnings(e)
		for _, cell := range e.Writes {
			cell.Clear()
			r.pass.env.Revision = "" // it does not cover data, which any mutation from here on may read
		}
		e.AddSecrets(r.pass.env.Secrets) // also of cells that no resource sets
	}
	if r.pass.readOnly {
		r.assessExisting(ctx)
		return
	}
	on, err := r.component.Gate.Enabled()
	if err == nil && !on {
		r.disable(ctx)
		return
	}
	if err = errors.Join(err, r.gateErrors()); err != nil {
		r.report.Err = fmt.Errorf("component %q: %w", r.component.Name, err)
		r.setCondition(metav1.ConditionFalse, condition.FeatureGateError, r.pass.env.errorText(err))
		return
	}
	waiting, held, err := r.unmetPrerequisite()
	if err != nil {
		r.report.Err = fmt.Errorf("component %q: %w", r.component.Name, err)
		r.setCondition(metav1.ConditionFalse, condition.PrerequisiteNotMet, r.pass.env.errorText(err))
		return
	}
	if held && !r.planAfter(waiting) {
		r.setCondition(metav1.ConditionFalse, condition.PrerequisiteNotMet, waiting)
		return
	}
	r.report.Started = true
	if r.component.Suspend {
		r.suspend(ctx)
	} else {
		r.converge(ctx)
	}
}

func (r *componentRun) addWarnings(e entry) {
	if len(e.Warnings) == 0 {
		return
	}
	for _, reason := range slices.Sorted(maps.Keys(e.Warnings)) {
		r.report.Notes = append(r.report.Notes, Note{apply.Note{Reason: reason, Message: e.Warnings[reason]}, e.key})
	}
}

// gateErrors returns why gates of resources and mutations cannot be evaluated. It runs before the
// first write, so that the pass applies all of the component or nothing.
func (r *componentRun) gateErrors() error {
	var errs []error
	for _, e := range r.entries {
		on, err := e.Gate.Enabled()
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", e.key.Short(), err))
		}
		for _, m := range e.Mutations {
			if _, err := m.Gate.Enabled(); on && err != nil {
				errs = append(errs, fmt.Errorf("%s: mutation %q: %w", e.key.Short(), m.Name, err))
			}
		}
	}
	return errors.Join(errs...)
}

// unmetPrerequisite returns the first prerequisite that does not hold, or that cannot tell whether
// it does, and reports whether there is one.
func (r *componentRun) unmetPrerequisite() (waiting string, held bool, err error) {
	for _, pre := range r.component.prerequisites() {
		if _, always := pre.(continuous); r.report.Started && !always {
			continue
		}
		if ok, waiting, err := pre.Met(r.pass.owner); !ok || err != nil {
			return waiting, true, err
		}
	}
	return "", false, nil
}

// disable deletes the objects that the component manages, and then those that it removes.
func (r *componentRun) disable(ctx context.Context) {
	const cause = "the component is disabled"
	if err := errors.Join(r.deleteObjects(ctx, cause, entry.shouldConverge), r.deleteObjects(ctx, cause, entry.isUnwanted)); err != nil {
		r.fail(err)
		return
	}
	r.report.complete = true
	r.setCondition(metav1.ConditionTrue, condition.Disabled, appendNotes("Component is disabled.", r.report.Notes))
}

// releaseObjects gives up the objects that the component declares as released.
func (r *componentRun) releaseObjects(ctx context.Context) error {
	var errs []error
	for _, e := range r.entries {
		if e.Mode != resource.ModeRelease {
			continue
		}
		ctx, span := r.startObjectSpan(ctx, spanVerbs[e.Mode], e)
		res, err := r.pass.env.Applier.Release(ctx, r.pass.owner, e.Object)
		r.endObjectSpan(span, res.Op, err)
		errs = append(errs, err)
		if err == nil {
			r.recordResult(e.key, res, "it is released")
		}
	}
	return errors.Join(errs...)
}

// deleteUnwanted deletes the objects that the component no longer wants. Only a pass that was not
// blocked may call it: one that was does not know yet what it wants.
func (r *componentRun) deleteUnwanted(ctx context.Context) error {
	r.report.complete = true
	return r.deleteObjects(ctx, "it is no longer wanted", entry.isUnwanted)
}

// isGatedOff reports whether the gate of a managed or driven resource is off. The pass has evaluated all
// gates before.
func (e entry) isGatedOff() bool {
	on, err := e.Gate.Enabled()
	return (e.Mode == resource.ModeManage || e.Mode == resource.ModeDrive) && err == nil && !on
}

// isWanted reports whether the object should exist.
func (e entry) isWanted() bool { return e.Mode == resource.ModeManage && !e.isGatedOff() }

// shouldConverge reports whether a pass applies the object, or calls Converge of the driver.
func (e entry) shouldConverge() bool { return e.isWanted() || e.driven != nil && !e.isGatedOff() }

// isUnwanted reports whether the object should not exist, although the component is on.
func (e entry) isUnwanted() bool { return e.Mode == resource.ModeRemove || e.isGatedOff() }

// render returns the desired object. It refuses mutations that change the name or the namespace,
// since the pass has checked the identity of the declared object.
func (e entry) render() (object.Object, error) {
	obj, err := e.Render()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", e.key.Short(), err)
	}
	if object.IsNil(obj) {
		return nil, fmt.Errorf("%s: rendering it yields nothing", e.key.Short())
	}
	if obj.GetNamespace() != e.key.Namespace || obj.GetName() != e.key.Name {
		return nil, &condition.InvalidError{
			Field: e.key.Short(), Problem: fmt.Sprintf("a mutation makes another object of it, %s/%s", obj.GetNamespace(), obj.GetName()), Fix: "name the baseline as the object is to be named",
		}
	}
	obj.GetObjectKind().SetGroupVersionKind(e.key.GVK)
	return obj, nil
}

// applyOptions returns how to apply the object.
func (e entry) applyOptions(env *Env) object.ApplyOptions {
	options := object.ApplyOptions{Inputs: env.Inputs, Revision: env.Revision, Ownership: e.Ownership, Yield: e.Yield, Ignore: e.Ignore, ReplaceList: e.ReplaceList, Recreate: e.Recreate, GrowStorage: e.GrowStorage, DrainBeforeDelete: e.Drain != nil, Secrets: env.Secrets}
	options.WaitForClaims = kind.ClaimTemplates(e.key.GVK.GroupKind()) != nil && e.Ownership != object.Shared && slices.Contains(env.Owns, claimKind)
	for _, s := range e.GenerateOnce {
		options.GenerateOnce = append(options.GenerateOnce, object.Generator{Path: s.Path, Generate: func() (any, error) { return env.generateValue(s) }})
	}
	return options
}

// explainPayloadError turns an error about the content of the object into one that names the
// baseline or the mutation that it comes from; it returns any other error unchanged.
func (e entry) explainPayloadError(err error) error {
	payload, ok := errors.AsType[*object.PayloadError](err)
	if !ok {
		return err
	}
	plain := *payload
	plain.Fix = ""
	problem := plain.Error()
	if first, second := e.originOf(payload.Other), e.originOf(payload.Path); first != "" && second != "" {
		problem += fmt.Sprintf(" (the first is from %s, the second from %s)", first, second)
	}
	return &condition.InvalidError{Field: e.key.Short(), Problem: problem, Fix: payload.Fix}
}

// waitForController turns the conflict with another controller into a wait, if the resource asks
// for that.
func (e entry) waitForController(err error) error {
	conflict, ok := errors.AsType[*apply.ConflictError](err)
	if !ok || !e.BlockOnForeignController || conflict.Controller == "" {
		return err
	}
	return condition.NewWait("controlled by "+conflict.Controller, foreignControllerRetry)
}

// foreignControllerRetry is how long to wait before looking again whether another controller has
// given up an object: no watch reports changes of objects that are not the owner's.
const foreignControllerRetry = time.Minute

func (e entry) originOf(path string) string {
	if e.Origin == nil || path == "" {
		return ""
	}
	return e.Origin(path)
}

// extractData takes data out of the live object. Since later objects may use it, its version
// becomes one of their inputs.
func (r *componentRun) extractData(e entry, live object.Object) error {
	if e.Extract == nil {
		return nil
	}
	defer e.AddSecrets(r.pass.env.Secrets)
	if env := &r.pass.env; env.Inputs != "" {
		env.Inputs += " " + live.GetResourceVersion()
	}
	if err := e.Extract(live); err != nil {
		return fmt.Errorf("%s: extracting data: %w", e.key.Short(), err)
	}
	return nil
}

func (r *componentRun) recordResult(key object.Key, res apply.Result, cause string) {
	for _, note := range res.Notes {
		r.report.Notes = append(r.report.Notes, Note{note, key})
	}
	r.report.RequeueAfter = shorterDelay(r.report.RequeueAfter, res.RequeueAfter)
	if res.Op == object.OpNone || res.Op == "" {
		return
	}
	if res.Plan != nil && res.Plan.Finalizer != "" {
		_ = r.planFinalizer() // it cannot fail: the key of the owner is known
	}
	c := Change{Object: res.Live, Key: key, Op: res.Op, Cause: cause, Plan: res.Plan, AppliedAfter: slices.Clone(r.appliedAfter)}
	if res.Plan != nil {
		c.Restarts = restartsPods(*res.Plan)
	}
	r.report.Changes = append(r.report.Changes, c)
}

// recordWait asks for another pass when the wait does.
func (r *componentRun) recordWait(wait *condition.WaitError) {
	r.report.RequeueAfter = shorterDelay(r.report.RequeueAfter, wait.RequeueAfter)
	if wait.Throttled {
		r.report.ThrottledFor = max(r.report.ThrottledFor, wait.RequeueAfter)
	}
	if r.report.Wait == nil {
		r.report.Wait = wait
	}
}

// fail ends the component's pass: its condition gets the reason of the error.
func (r *componentRun) fail(err error) {
	r.report.complete = false
	after, failed := splitError(err)
	r.report.RequeueAfter = shorterDelay(r.report.RequeueAfter, after)
	if wait := asWaitError(err); wait != nil {
		r.recordWait(wait)
	}
	if failed != nil {
		r.report.Err = fmt.Errorf("component %q: %w", r.component.Name, failed)
	}
	r.setCondition(metav1.ConditionFalse, reasonOf(err), r.pass.env.errorText(err))
	if !isConvergenceReason(condition.Reason(r.previousCondition().Reason)) {
		r.report.Condition.LastTransitionTime = metav1.NewTime(r.pass.env.now()) // the component has begun to converge, if with an error
	}
}

// previousCondition returns the component's condition from the previous pass.
func (r *componentRun) previousCondition() metav1.Condition {
	c, _ := condition.Find(*r.pass.owner.Conditions(), r.component.Condition)
	c.Type = r.component.Condition
	return c
}

// setCondition sets the component's condition, whatever it was before.
func (r *componentRun) setCondition(status metav1.ConditionStatus, reason condition.Reason, message string) {
	r.report.Condition = metav1.Condition{
		Type: r.component.Condition, Status: status, Reason: string(reason), Message: message, ObservedGeneration: r.pass.owner.GetGeneration(),
	}
}
