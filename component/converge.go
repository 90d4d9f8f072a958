package component

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// converge applies the resources in order and sets the component's condition.
func (r *componentRun) converge(ctx context.Context) {
	if err := r.checkContent(); err != nil {
		r.assess(nil, err)
		return
	}
	visit := r.reconcileResources
	if r.pass.planner != nil {
		visit = r.planResources
	}
	w := visit(ctx)
	r.report.States = w.states
	err := w.err
	for _, f := range w.findings {
		if podErr := r.checkPods(ctx, f); podErr != nil {
			err = errors.Join(err, podErr)
		}
	}
	if err == nil {
		err = r.releaseObjects(ctx)
	}
	if err == nil && !w.blocked && !r.outdated {
		err = r.deleteUnwanted(ctx)
	}
	r.assess(w.findings, err)
}

// checkContent looks for mistakes in the content of objects before the first write, as far as
// rendering them needs no data and no guard holds them back. Errors and panics of the author's
// code count later, when their resource has its turn.
func (r *componentRun) checkContent() (err error) {
	var problems []error
	defer func() {
		if recover() != nil {
			err = errors.Join(problems...)
		}
	}()
	for i, e := range r.entries {
		if !e.isWanted() || len(e.Reads)+len(e.Optional) > 0 {
			continue
		}
		if e.Guard() != nil {
			if e.Independent {
				continue
			}
			break
		}
		if err := r.prepare(&r.entries[i]); err != nil {
			problems = append(problems, e.explainPayloadError(err))
		}
	}
	return errors.Join(problems...)
}

// prepare renders an object and checks its content. An object that the applier finds unchanged has been
// checked before, and needs no apply unless the configuration of its pods changes.
func (r *componentRun) prepare(e *entry) (err error) {
	p := r.pass
	applier, canSkip := p.env.Applier.(*apply.Applier)
	live := p.owned[e.key]
	canSkip = canSkip && isUnstructured(e.Object) == isUnstructured(live)
	if canSkip && !e.RestartOnConfigChange && applier.IsUnchangedAtRevision(p.owner, e.key, live, p.env.Revision) {
		p.skipApply(e)
		return nil
	}
	if applier != nil && e.isBaseline { // other appliers may keep or change what they get
		e.rendered = e.Object
	} else if e.rendered, err = e.render(); err != nil {
		return nil //nolint:nilerr // it counts when the resource has its turn
	}
	if applier != nil {
		var unchanged bool
		e.digest, unchanged = applier.IsUnchanged(p.owner, r.component.Name, e.rendered, live, e.applyOptions(&p.env))
		if unchanged && isUnstructured(e.rendered) == isUnstructured(live) {
			p.skipApply(e)
			return nil
		}
	}
	if e.tree, err = object.Tree(p.env.Scheme, e.rendered); err != nil {
		return err
	}
	return p.env.Kinds.CheckExpiry(e.key.GVK, e.tree)
}

// skipApply gives a resource the result of an apply that changes nothing.
func (p *pass) skipApply(e *entry) {
	live, err := p.liveForRules(e)
	e.applied = &applied{apply.Result{Op: object.OpNone, Live: live}, err}
}

// liveForRules returns the live object of a resource: a copy if the author's code gets it, which might change it.
func (p *pass) liveForRules(e *entry) (object.Object, error) {
	if e.Extract == nil && e.Health == nil && e.Grace == nil && p.env.Kinds.IsBuiltin(e.key.GVK) {
		return p.owned[e.key], apply.CheckDecoded(e.key.Short(), p.owned[e.key])
	}
	return p.liveCopy(e.key)
}

func isUnstructured(obj object.Object) bool {
	_, ok := obj.(runtime.Unstructured)
	return ok
}

// assess sets the condition that follows from the state of the objects and from the error, if any,
// that ended the pass.
func (r *componentRun) assess(findings []finding, err error) {
	wait := asWaitError(err)
	if err != nil && wait == nil {
		r.fail(err)
		for _, said := range notReadyTexts(filterParticipating(findings)) {
			r.report.Condition.Message += "; " + said
		}
		return
	}
	if wait != nil {
		r.report.complete = false
		r.recordWait(wait)
		findings = append(findings, finding{State: State{Reason: wait.ConditionReason(), Message: wait.Message}})
	}
	r.report.Blocked = slices.ContainsFunc(findings, func(f finding) bool {
		row, _ := condition.Lookup(f.Reason)
		return row.Category == condition.CategoryPrecondition
	})
	r.report.assessedAt = r.pass.env.now()
	c := computeCondition(findings, r.previousCondition(), r.component.Grace, r.report.assessedAt)
	c.Message = appendNotes(c.Message, r.report.Notes)
	c.ObservedGeneration = r.pass.owner.GetGeneration()
	r.report.Condition = c
}

// visited is what a pass has found out about the resources of a component.
type visited struct {
	findings []finding
	states   []State
	blocked  bool
	err      error // joins the errors of all resources
}

// reconcileResources goes through the resources in order. One that is blocked or fails holds back
// those after it, except for independent ones. The pass still looks at the existing objects that
// it holds back, so that their state stays visible.
func (r *componentRun) reconcileResources(ctx context.Context) visited {
	w := visited{states: slices.Grow([]State(nil), len(r.entries))}
	holder := "" // the object that holds back the following ones
	for i := range r.entries {
		r.createIndependent(ctx, r.entries[i:])
		e := r.entries[i]
		if !e.shouldConverge() && e.Mode != resource.ModeObserve {
			continue
		}
		if holder != "" && !e.Independent {
			f, err := r.checkExisting(ctx, e)
			w.add(e, f, State{Reason: condition.Blocked, Message: "held back by " + holder})
			w.addError(e, err, "")
			continue
		}
		f, err := r.reconcileResource(ctx, e)
		if err == nil {
			w.add(e, f, State{Reason: condition.Healthy})
			continue
		}
		if !e.Independent {
			holder = e.key.Short()
		}
		wait := asWaitError(err)
		if wait == nil {
			w.add(e, nil, State{Reason: reasonOf(err), Message: r.pass.env.errorText(err)})
			w.addError(e, err, r.describeHeldBack(i))
			continue
		}
		w.blocked = true
		r.recordWait(wait)
		state := State{Key: contestedKey(e, err), Reason: wait.ConditionReason(), Message: wait.Message + r.describeHeldBack(i)}
		w.add(e, &finding{State: state}, state)
		if e.Mode == resource.ModeObserve {
			continue // the pass has just read it
		}
		if f, err = r.checkExisting(ctx, e); f != nil {
			w.findings = append(w.findings, *f)
		}
		w.addError(e, err, "")
	}
	return w
}

// add adds the finding about a resource; without one, otherwise is the resource's state.
func (w *visited) add(e entry, f *finding, otherwise State) {
	if f != nil {
		w.findings = append(w.findings, *f)
		otherwise = f.State
	}
	otherwise.Key, otherwise.Auxiliary = e.key, e.Participation == resource.Auxiliary
	w.states = append(w.states, otherwise)
}

// addError adds the error of a resource, if there is one, and what it holds back.
func (w *visited) addError(e entry, err error, heldBack string) {
	if err != nil {
		w.err = errors.Join(w.err, &resourceError{err, e.key, heldBack})
	}
}

// describeHeldBack names the objects that a resource holds back, for the end of a message about
// it; it is empty if there are none.
func (r *componentRun) describeHeldBack(at int) string {
	if r.entries[at].Independent {
		return ""
	}
	var held []string
	for _, e := range r.entries[at+1:] {
		if e.shouldConverge() && !e.Independent {
			held = append(held, e.key.Short())
		}
	}
	if len(held) == 0 {
		return ""
	}
	return " (holds back " + strings.Join(held, ", ") + ")"
}

// resourceError is the error of a resource, and what it holds back.
type resourceError struct {
	error

	key      object.Key
	heldBack string
}

func (e *resourceError) Error() string {
	text := e.error.Error()
	if !strings.Contains(text, e.key.Short()) {
		text = e.key.Short() + ": " + text
	}
	return text + e.heldBack
}

func (e *resourceError) Unwrap() error { return e.error }

// reconcileResource applies or reads one object, and returns its state; nil if there is nothing to
// say.
func (r *componentRun) reconcileResource(ctx context.Context, e entry) (*finding, error) {
	if e.driven != nil {
		return r.convergeDriver(ctx, e)
	}
	live, op, err := r.applyOrObserve(ctx, e)
	if err != nil || live == nil {
		return nil, err
	}
	return r.assessObject(e, live, op)
}

// assessObject returns the state of a live object, and extracts data from it.
func (r *componentRun) assessObject(e entry, live object.Object, op object.Op) (*finding, error) {
	f, err := r.checkHealth(e, live, op)
	if err != nil {
		return nil, err
	}
	if f != nil {
		f.replaceStuckPods = e.ReplaceStuckPods && !r.pass.readOnly
	}
	return f, r.extractData(e, live)
}

func (r *componentRun) applyOrObserve(ctx context.Context, e entry) (live object.Object, op object.Op, err error) {
	ctx, span := r.startObjectSpan(ctx, spanVerbs[e.Mode], e)
	defer func() { r.endObjectSpan(span, op, err) }()
	if e.Mode == resource.ModeObserve {
		live, err := r.observe(ctx, e)
		return live, object.OpNone, err
	}
	if missing := unsetData(e.Reads); missing != "" {
		return nil, "", &condition.WaitError{Message: "waiting for data " + missing}
	}
	if err := e.Guard(); err != nil {
		return nil, "", fmt.Errorf("%s: guard: %w", e.key.Short(), err)
	}
	return r.applyResource(ctx, e)
}

// applyResource renders and applies an object, without regard to its guard.
func (r *componentRun) applyResource(ctx context.Context, e entry) (object.Object, object.Op, error) {
	if e.applied != nil && e.rendered == nil && e.applied.err == nil { // unchanged at this revision
		r.recordApply(e, e.applied.result, "")
		return e.applied.result.Live, object.OpNone, nil
	}
	desired, err := e.rendered, error(nil)
	if desired == nil {
		desired, err = e.render()
	}
	if err != nil {
		return nil, "", err
	}
	if err := r.ensureFinalizer(ctx, e); err != nil {
		return nil, "", err
	}
	options := e.applyOptions(&r.pass.env)
	options.Tree, options.Digest = e.tree, e.digest
	res, err := r.applyObject(ctx, e, desired, options)
	if err != nil {
		return nil, "", e.waitForController(e.explainPayloadError(r.recordContest(err)))
	}
	r.recordApply(e, res, "")
	return res.Live, res.Op, nil
}

// applyObject applies an object, and learns the secret values in it.
func (r *componentRun) applyObject(ctx context.Context, e entry, desired object.Object, options object.ApplyOptions) (apply.Result, error) {
	options, err := object.ResolveOptions(options) // the applier may read deprecated fields
	if err != nil {
		return apply.Result{}, err
	}
	if e.RestartOnConfigChange && (e.applied == nil || !r.hasCurrentConfigHash(ctx, e)) {
		e.applied = nil
		if err := r.addConfigHash(ctx, e, desired, &options); err != nil {
			return apply.Result{}, err
		}
	}
	options.Secrets.AddSecret(desired)
	r.pass.addGeneratedSecrets(e)
	res, err := r.callApplier(ctx, e, desired, options)
	if err == nil && !object.IsNil(res.Live) {
		options.Secrets.AddSecret(res.Live)
	}
	return res, err
}

// recordApply reports the result of an apply.
func (r *componentRun) recordApply(e entry, res apply.Result, cause string) {
	if res.Plan != nil {
		r.setOrigins(e, res.Plan)
	}
	r.pass.rememberConfig(e.key, res)
	r.outdated = r.outdated || res.Outdated
	r.recordResult(e.key, res, cause)
}

// recordContest reports a fight that keeps the operator from creating an object, and returns the
// error.
func (r *componentRun) recordContest(err error) error {
	if fight, ok := errors.AsType[*apply.ContestedError](err); ok {
		r.report.Notes = append(r.report.Notes, Note{fight.Note, fight.Key})
	}
	return err
}

// contestedKey returns the key under which to report that error: without a name, where the object
// has another one in each pass.
func contestedKey(e entry, err error) object.Key {
	if fight, ok := errors.AsType[*apply.ContestedError](err); ok {
		return fight.Key
	}
	return e.key
}

// appendNotes returns the message with the notes that it does not contain yet.
func appendNotes(message string, notes []Note) string {
	for _, note := range notes {
		if text := note.String(); !strings.Contains(message, text) {
			message = strings.TrimSuffix(message, ".") + "; " + text
		}
	}
	return message
}

func (r *componentRun) observe(ctx context.Context, e entry) (object.Object, error) {
	live, err := r.pass.observeLive(ctx, e.key)
	notServed, _ := errors.AsType[*NotServedError](err)
	switch {
	case notServed != nil && e.Absence == resource.AbsenceIgnored:
		note := apply.Note{Reason: "KindNotServed", Message: "left out, because the cluster does not serve its kind", Progress: true}
		r.recordResult(e.key, apply.Result{Notes: []apply.Note{note}, RequeueAfter: notServed.RequeueAfter}, "")
		return nil, nil //nolint:nilnil // the author can do without it
	case err != nil:
		return nil, err
	case !object.IsNil(live):
		return live, nil
	case e.Absence == resource.AbsenceBlocks:
		return nil, &condition.WaitError{Message: "waiting for it to exist"}
	case e.Absence == resource.AbsenceIgnored:
		return nil, nil //nolint:nilnil // the author can do without it
	default:
		return nil, fmt.Errorf("%s does not exist", e.key.Short())
	}
}

// readExisting returns the live object of a resource, nil if there is none. It writes nothing.
func (r *componentRun) readExisting(ctx context.Context, e entry) (object.Object, error) {
	switch {
	case e.Mode == resource.ModeObserve:
		live, err := r.pass.observeLive(ctx, e.key)
		if err != nil || object.IsNil(live) {
			return nil, err
		}
		return live, nil
	case e.isWanted():
		return r.pass.liveCopy(e.key)
	default:
		return nil, nil //nolint:nilnil // it is on its way out
	}
}

func unsetData(cells []resource.Data) string {
	var missing []string
	for _, c := range cells {
		if !c.IsSet() {
			missing = append(missing, fmt.Sprintf("%q", c.Name()))
		}
	}
	return strings.Join(missing, ", ")
}

// checkHealth asks the health rule of the resource, or of its kind, for the state of an object; a
// kind without a row is judged by the conditions of its objects. It returns nil if there is no
// rule. Blocked becomes a wait, since such an object holds back those after it; a reason that
// cannot describe an object becomes an error.
func (r *componentRun) checkHealth(e entry, live object.Object, op object.Op) (*finding, error) {
	k := r.pass.env.Kinds.Find(e.key.GVK)
	rule := e.Health
	if rule == nil {
		rule = k.Health
	}
	if rule == nil {
		return nil, nil //nolint:nilnil // there is nothing to say
	}
	state := rule(live, op)
	row, _ := condition.Lookup(state.Reason)
	switch {
	case state.Reason == "":
		return nil, nil //nolint:nilnil // as above
	case state.Reason == condition.Blocked:
		return nil, &condition.WaitError{Message: state.Message}
	case !isObjectReason(state.Reason):
		return nil, &ruleError{key: e.key, reason: condition.Error, text: unexpectedReasonText("health", state.Reason)}
	case row.Category == condition.CategoryFailure:
		return nil, &ruleError{key: e.key, reason: state.Reason, text: state.Message}
	}
	f := &finding{live: live, State: State{Key: e.key, Reason: state.Reason, Message: state.Message, Auxiliary: e.Participation == resource.Auxiliary}}
	if grade := graceRule(e, k); grade != nil {
		f.grace = func() kind.State { return grade(live) }
	}
	return f, nil
}

// graceRule returns the rule of the resource, or else of its kind; nil if neither has one.
func graceRule(e entry, k kind.Kind) func(object.Object) kind.State {
	if e.Grace != nil {
		return e.Grace
	}
	return k.Grace
}

// ruleError says why a rule cannot judge an object.
type ruleError struct {
	key    object.Key
	reason condition.Reason
	text   string
}

func (e *ruleError) Error() string { return e.key.Short() + ": " + e.text }

// ConditionReason is the reason that a condition shows for this error.
func (e *ruleError) ConditionReason() condition.Reason { return e.reason }

// checkExisting returns the state of an object that this pass does not update; nil if it does not
// exist or there is nothing to say.
func (r *componentRun) checkExisting(ctx context.Context, e entry) (*finding, error) {
	live, err := r.readExisting(ctx, e)
	if err != nil || live == nil {
		return nil, ignoreWait(err) // one wait is enough
	}
	f, err := r.checkHealth(e, live, object.OpNone)
	return f, ignoreWait(err)
}

// ignoreWait returns the error unless it is a wait.
func ignoreWait(err error) error {
	if asWaitError(err) == nil {
		return err
	}
	return nil
}
