package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/object"
)

// PauseMark is the annotation with which a user pauses the reconciliation of a custom resource:
// the operator creates, changes and deletes none of its objects, even while the resource is
// being deleted. Meanwhile Ready is False with reason Paused, and the conditions of components
// follow the health of their objects. Every value but "false" pauses, so that a typing mistake
// does not let the operator write.
const PauseMark = spec.PauseMark

// pass is one pass over an owner.
type pass struct {
	*reconciler

	name         types.NamespacedName
	owner        component.Owner // the pass changes its conditions
	original     component.Owner // as it was before; its maps and lists may be those of the cache
	state        *ownerState
	access       *access
	env          component.Env // restricted to what the controller may use, and without an observer
	reads        *factReads
	components   []component.Component
	startEpoch   uint64 // of the reconciler, before the pass read anything else
	buildErr     error  // why there are no components
	pausedBy     string // empty unless the owner is paused
	readAllFacts bool   // the watches of other facts can end
	events       []passEvent
	ownStatus    build.Status // what the status function has returned
}

func (r *reconciler) newPass(name types.NamespacedName, cached component.Owner) (*pass, error) {
	cached.GetObjectKind().SetGroupVersionKind(r.spec.GVK)
	owner, ok := cached.DeepCopyObject().(component.Owner)
	if !ok {
		return nil, fmt.Errorf("copying %T: its DeepCopyObject returns another type", cached)
	}
	p := &pass{reconciler: r, name: name, owner: owner, startEpoch: r.epoch.Load(), state: r.stateOf(name, owner), access: r.access.Load(), env: r.env}
	if p.original = cached; p.state.writtenStatus != nil {
		p.original, _ = owner.DeepCopyObject().(component.Owner) // as above
	}
	p.env.Owns, p.env.Reads, p.env.Secrets = p.access.owns, slices.Concat(r.env.Reads, p.access.unserved), &p.state.secrets
	p.reads = &factReads{watches: r.watches, owner: name, reads: map[watchTarget]bool{}, access: p.access, applier: r.applier}
	p.env.DriverCache, p.env.Go, p.pausedBy = &p.state.driverCache, p.runInBackground, r.spec.PausedBy(owner)
	if ready, _ := condition.Find(*owner.Conditions(), component.Ready); ready.Reason == string(condition.Paused) && p.pausedBy == "" {
		meta.RemoveStatusCondition(owner.Conditions(), component.Ready) // the pause does not count as time without readiness
	}
	return p, nil
}

// blockedBy returns why the owner gets no pass; an empty reason if it does. Missing permissions
// do not block the deletion of an owner whose namespace is being deleted.
func (p *pass) blockedBy(ctx context.Context) (reason condition.Reason, message string) {
	deleting := p.owner.GetDeletionTimestamp() != nil
	missing := p.access.blocked.reason(p.name.Namespace)
	switch {
	case p.pausedBy != "" && deleting:
		return condition.Paused, "Paused by the " + p.pausedBy + ": the deletion waits, and what is tracked stays, until it is removed."
	case p.pausedBy != "" && missing != "":
		return condition.Paused, p.pausedMessage() + missing
	case missing != "" && (!deleting || !p.isNamespaceTerminating(ctx)):
		return condition.PermissionDenied, missing
	default:
		return "", ""
	}
}

func (p *pass) pausedMessage() string {
	return "Paused by the " + p.pausedBy + ": nothing is changed until it is removed; "
}

// notReady returns the result of a pass that only sets the condition Ready to False.
func (p *pass) notReady(reason condition.Reason, message string) component.Result {
	condition.Set(p.owner.Conditions(), metav1.Condition{
		Type: component.Ready, Status: metav1.ConditionFalse, Reason: string(reason), Message: message, ObservedGeneration: p.owner.GetGeneration(),
	}, metav1.NewTime(p.env.Now()))
	ready, _ := condition.Find(*p.owner.Conditions(), component.Ready)
	return component.Result{Ready: ready}
}

// buildComponents builds the components. If that fails, it sets buildErr.
func (p *pass) buildComponents(ctx context.Context) {
	p.components, p.buildErr = p.builder.Components(ctx, p.owner, p.reads, &p.state.secrets)
	if crash, ok := errors.AsType[*build.PanicError](p.buildErr); ok {
		ctrl.LoggerFrom(ctx).Error(p.buildErr, "building the components panicked", "stack", p.state.secrets.Text(string(crash.Stack)))
		p.metrics.CountPanic("")
	}
	p.components = build.ReplaceUnserved(p.env.Scheme, p.access.unservedOwns, p.spec.Optional, p.components)
}

// assessPaused judges the health of a paused owner's objects, and changes none.
func (p *pass) assessPaused(ctx context.Context) component.Result {
	res := p.runComponents(ctx, component.Assess)
	res.Ready = p.notReady(condition.Paused, p.pausedMessage()+res.Ready.Message).Ready
	return res
}

// runComponents runs the components, unless they could not be built.
func (p *pass) runComponents(ctx context.Context, run func(context.Context, component.Env, component.Owner, []component.Component) component.Result) component.Result {
	if p.buildErr != nil {
		return component.Failed(p.env, p.owner, p.buildErr)
	}
	env := p.env
	env.Observer, env.Pods, env.Owned = p.reads, podAccess{p}, p.reads.owned
	env.Inputs = fmt.Sprint(p.owner.GetResourceVersion(), " ", p.state.statusWrittenAt.UnixNano(), " ", p.reads.digest) // the cache may not show our last write of the status yet
	if !p.reads.incomplete {
		env.Revision = env.Inputs + " " + strconv.FormatUint(p.startEpoch, 10)
	}
	res := run(ctx, env, p.owner, p.components)
	p.readAllFacts = res.Err == nil
	return res
}

// finish reports the result of a pass, and writes the status. It returns whether the pass has
// changed anything, and when the owner needs the next one; 0 means only after a change.
func (p *pass) finish(ctx context.Context, res component.Result) (changed bool, requeueAfter time.Duration, err error) {
	p.original.SetResourceVersion(p.owner.GetResourceVersion()) // the pass may have changed our finalizer
	staysReady := res.Ready.Status == metav1.ConditionTrue && condition.IsTrue(*p.original.Conditions(), component.Ready, p.owner.GetGeneration())
	if hasChanges(res) || !staysReady { // the status function has to see what the pass has written, and what has made it ready
		p.reads.owned = nil
	}
	p.computeOwnStatus(ctx, &res)
	if p.readAllFacts {
		p.watches.setTargets(p.name, p.reads.targets())
	}
	res.RequeueAfter = cmp.Or(p.state.nextThrottleDelay(res, p.env.Now()), res.RequeueAfter)
	p.report(ctx, res)
	wrote, requeueAfter, err := p.writeStatus(ctx, res)
	if err := errors.Join(res.Err, err); err != nil {
		if _, denied := errors.AsType[*apply.DeniedError](err); denied && p.recheck != nil {
			p.recheck()
		}
		return true, 0, err
	}
	p.state.awaitsStatus = wrote
	return wrote || hasChanges(res), shorterDelay(res.RequeueAfter, requeueAfter), nil
}

// shorterDelay returns the shorter delay; 0 means none.
func shorterDelay(a, b time.Duration) time.Duration {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// factReads records which objects a pass reads, so that the watches of others can end.
type factReads struct {
	*access

	watches *factWatches
	applier *apply.Applier
	owner   types.NamespacedName
	reads   map[watchTarget]bool
	owned   []object.Object // nil until the pass has listed some
	digest  uint64          // hash over the versions of all facts

	incomplete bool // the components depend on more than the digest covers
}

// Observe implements [component.Observer].
func (r *factReads) Observe(ctx context.Context, key object.Key) (object.Object, error) {
	if err := r.requireServed(key.GVK); err != nil {
		return nil, err
	}
	r.reads[watchTarget{Key: key}] = true
	found, err := r.watches.get(ctx, r.owner, key)
	r.incomplete = r.incomplete || err != nil // components may go on without a shared object
	if found != nil {
		r.addToDigest(found)
	}
	return found, err
}

// addToDigest adds objects to the hash; their order does not matter.
func (r *factReads) addToDigest(objects ...object.Object) {
	for _, obj := range objects {
		h := fnv.New64a()
		_, _ = fmt.Fprint(h, obj.GetUID(), obj.GetResourceVersion()) // a hash never fails to write
		r.digest += h.Sum64()
	}
}

// List implements [build.Reader].
func (r *factReads) List(ctx context.Context, q object.Query) ([]object.Object, error) {
	if err := r.requireServed(q.GVK); err != nil {
		return nil, err
	}
	s := watchTarget{Key: object.Key{GVK: q.GVK, Namespace: q.Namespace}, list: true, selector: q.Selector}
	r.reads[s] = true
	found, err := r.watches.list(ctx, r.owner, s)
	r.addToDigest(found...)
	return found, err
}

// ListOwned implements [build.OwnedLister]. The objects do not count as inputs of the pass, so that
// the applier still notices components that render something else after each write.
func (r *factReads) ListOwned(ctx context.Context, owner object.Object) ([]object.Object, error) {
	r.incomplete = true
	if missing := r.blocked.reason(owner.GetNamespace()); missing != "" {
		return nil, errors.New(missing)
	}
	var err error
	if r.owned == nil {
		r.owned, err = r.applier.Owned(ctx, owner, r.owns)
	}
	return r.owned, err
}

// targets returns what the pass has read.
func (r *factReads) targets() []watchTarget { return slices.Collect(maps.Keys(r.reads)) }
