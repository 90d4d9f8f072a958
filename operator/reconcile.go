package operator

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"
	"unique"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/internal/connect"
	"github.com/armature-go/armature/internal/metrics"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/redact"
)

// reconciler reconciles the owners of one controller.
type reconciler struct {
	spec     *spec.Controller
	builder  *build.Builder
	client   client.Client
	live     client.Reader // reads from the API server, not from the cache
	applier  *apply.Applier
	env      component.Env
	watches  *factWatches
	recorder events.EventRecorder
	metrics  *metrics.Controller
	traces   trace.TracerProvider // nil for none
	changes  *changeCounter
	order    *queueOrder
	epoch    atomic.Uint64 // counts the requests to render everything again
	access   atomic.Pointer[access]
	recheck  func() // requests a new check of permissions; nil for none

	mu     sync.Mutex
	owners map[types.NamespacedName]*ownerState
}

// ownerState is what the reconciler remembers of an owner between passes.
type ownerState struct {
	uid             types.UID
	writtenStatus   *runtimeStatus // as the server returned it after the last write; nil once the cache shows it
	awaitsStatus    bool           // the next pass may wait for the cache to show that write
	statusPostponed bool           // the first status was not written by the pass that created the objects
	sentStatus      *sentStatus    // nil until this process has applied a status
	statusWrittenAt time.Time      // time of that write
	lastInputs      passInputs     // inputs of the last pass if it changed nothing; else zero
	unchangedSince  time.Time      // time of that pass
	revalidateAt    time.Time      // when the owner gets a pass although nothing has changed
	retryPending    bool           // the last pass asked for that time, for example after a refusal

	lastNotes       map[string][]component.Note          // of the last pass, by component; nil until there are any
	lastTransitions map[string]unique.Handle[transition] // last reported transition of each condition
	lastStatusError string                               // last warning about a status that could not be written
	exported        map[string]*metrics.Exported         // exported metrics by component

	secrets        redact.Values // secrets to redact
	driverCache    sync.Map
	throttledSince time.Time // zero unless the API server throttled the last pass
	throttledUntil time.Time
}

func newReconciler(ctx context.Context, mgr manager.Manager, op *spec.Operator, c *spec.Controller, index *ownerIndex, settings Settings) (*reconciler, error) {
	changes := &changeCounter{}
	w := newWatches(ctx, mgr, changes)
	minor, err := connect.ServerMinor(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return nil, err
	}
	r := &reconciler{
		spec: c, client: mgr.GetClient(), live: mgr.GetAPIReader(), builder: op.Builder(c, mgr.GetRESTMapper()), watches: w, changes: changes, order: newQueueOrder(systemTime, changes),
		recorder: mgr.GetEventRecorder(object.Name(maxEventController, op.Name)), metrics: metrics.For(op.Name, c.GVK.Kind), owners: map[types.NamespacedName]*ownerState{},
		env: component.Env{Scheme: op.Scheme, Kinds: op.KindTable(), Owns: c.Owns, Reads: c.Reads, Now: systemTime},
	}
	if settings.Now != nil {
		r.env.Now = settings.Now
	}
	r.applier = op.Applier(r.client, apply.Options{APIReader: r.live, ListByOwner: index.list, Now: r.env.Now, Minor: minor, AdoptableKinds: settings.AdoptableKinds})
	r.env.Applier, r.builder.Minor = r.applier, minor
	r.setAccess(&access{owns: c.Owns})
	return r, nil
}

// setAccess stores what the controller may use, and reports whether that has changed.
func (r *reconciler) setAccess(a *access) bool {
	before := r.access.Swap(a)
	return before == nil || !a.equal(before)
}

// enqueueAll enqueues every known owner for a full pass.
func (r *reconciler) enqueueAll() {
	r.epoch.Add(1)
	r.mu.Lock()
	names := slices.Collect(maps.Keys(r.owners))
	r.mu.Unlock()
	for _, name := range names {
		r.changes.countChange(name)
	}
	r.watches.enqueue(names)
}

func systemTime() time.Time {
	return time.Now() //nolint:forbidigo // the clock of an operator whose settings have none
}

// Reconcile reconciles one owner.
func (r *reconciler) Reconcile(ctx context.Context, req ctrl.Request) (_ ctrl.Result, err error) {
	// 1. Skip the owner if no watch has shown a change since a pass that changed nothing.
	inputs := passInputs{changes: r.changes.count(req.NamespacedName)} // taken before anything is read
	if wait := r.unchangedFor(req.NamespacedName, inputs); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	// 2. Read the owner, and skip it if the watches have shown it again without a change, or the API server has asked to wait.
	cached, err := r.readOwner(ctx, req.NamespacedName)
	if cached == nil || err != nil {
		return ctrl.Result{}, err
	}
	inputs.uid, inputs.version = cached.GetUID(), cached.GetResourceVersion()
	if wait := max(r.unchangedFor(req.NamespacedName, inputs), r.throttledFor(req.NamespacedName)); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	if r.awaitStatusEvent(req.NamespacedName, cached) {
		return ctrl.Result{RequeueAfter: statusEventTimeout}, nil
	}
	ctx, end := r.beginPass(ctx, req.NamespacedName)
	defer end(&err)
	p, err := r.newPass(req.NamespacedName, cached)
	if err != nil {
		return ctrl.Result{}, err
	}
	defer p.emitEvents()
	// 3. If the owner is being deleted and waits only for others, say for whom.
	if p.owner.GetDeletionTimestamp() != nil && !r.applier.HasFinalizer(p.owner) {
		return p.reportForeignFinalizers(ctx)
	}
	// 4. If permissions are missing, or a deletion is paused, report that and do nothing else.
	if reason, message := p.blockedBy(ctx); reason != "" {
		_, requeueAfter, err := p.finish(ctx, p.notReady(reason, message))
		return ctrl.Result{RequeueAfter: requeueAfter}, err
	}
	// 5. Tear down an owner that is being deleted.
	if p.owner.GetDeletionTimestamp() != nil {
		return p.tearDown(ctx)
	}
	// 6. Build the components from the owner and the facts that they ask for.
	p.buildComponents(ctx)
	// 7. Apply their objects unless the owner is paused, and judge the result.
	var res component.Result
	if p.pausedBy != "" {
		res = p.assessPaused(ctx)
	} else {
		res = p.runComponents(ctx, component.Run)
		p.removeUnneededFinalizer(ctx, &res)
	}
	// 8. Report what has changed, and write the status.
	changed, requeueAfter, err := p.finish(ctx, res)
	if err != nil {
		return ctrl.Result{}, err
	}
	// 9. If nothing has changed, skip the owner until one of the inputs changes. If only its status has, and it is ready, let others go first.
	if !changed {
		requeueAfter = r.skipUntilChanged(p.state, inputs, requeueAfter)
	} else if !hasChanges(res) && res.Ready.Status == metav1.ConditionTrue && requeueAfter == 0 {
		r.order.expectFollowUp(req.NamespacedName, inputs.changes)
	}
	return ctrl.Result{RequeueAfter: requeueAfter}, nil
}

// readOwner returns a shallow copy of an owner, whose maps and lists must not be changed. It returns nil
// and forgets the owner if it does not exist.
func (r *reconciler) readOwner(ctx context.Context, name types.NamespacedName) (component.Owner, error) {
	owner := r.spec.NewOwner()
	err := r.client.Get(ctx, name, owner, client.UnsafeDisableDeepCopy)
	if apierrors.IsNotFound(err) {
		r.forgetOwner(name)
		return nil, nil //nolint:nilnil // absence is an answer
	}
	return owner, err
}

// beginPass starts the trace span of a pass, and attributes requests to it. The returned
// function must be deferred: it ends the span, and redacts secrets in the error or panic of the
// pass, which controller-runtime logs.
func (r *reconciler) beginPass(ctx context.Context, owner types.NamespacedName) (context.Context, func(*error)) {
	ctx = withRequester(ctx, r, owner)
	var span trace.Span = noop.Span{}
	if r.traces != nil {
		ctx, span = r.traces.Tracer(component.TracerName).Start(ctx, "reconcile "+r.spec.GVK.Kind, trace.WithAttributes(attribute.String("armature.owner", r.spec.GVK.Kind+"/"+owner.String())))
	}
	return ctx, func(err *error) {
		cause, known := recover(), r.secretsOf(owner)
		defer known.EndPass()
		if cause != nil {
			panic(known.Panic(cause))
		}
		if *err = known.Error(*err); *err != nil {
			span.SetStatus(codes.Error, (*err).Error())
		}
		span.End()
	}
}

// secretsOf returns the secrets to redact for an owner; nil if none are known.
func (r *reconciler) secretsOf(owner types.NamespacedName) *redact.Values {
	r.mu.Lock()
	defer r.mu.Unlock()
	if state := r.owners[owner]; state != nil {
		return &state.secrets
	}
	return nil
}

// stateOf returns the state of the owner for a new pass. If the cache does not show our last
// write of the status yet, it puts that status into the owner.
func (r *reconciler) stateOf(name types.NamespacedName, owner component.Owner) *ownerState {
	r.mu.Lock()
	defer r.mu.Unlock()
	state := r.owners[name]
	if state != nil && state.uid != owner.GetUID() { // deleted and created again
		r.applier.Forget(state.uid)
		r.metrics.DeleteOwner(name)
		state = nil
	}
	if state == nil {
		state = &ownerState{uid: owner.GetUID(), lastTransitions: map[string]unique.Handle[transition]{}, exported: map[string]*metrics.Exported{}}
		r.owners[name] = state
	}
	state.lastInputs, state.retryPending = passInputs{}, false
	if state.writtenStatus != nil && r.applier.StatusNewer(owner) {
		state.writtenStatus.copyTo(owner)
	} else {
		state.writtenStatus = nil
	}
	return state
}

// forgetOwner drops the state of an owner that is gone, or soon will be.
func (r *reconciler) forgetOwner(name types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if state := r.owners[name]; state != nil {
		r.applier.Forget(state.uid)
		delete(r.owners, name)
	}
	if r.spec.Forget != nil {
		r.spec.Forget(name)
	}
	r.changes.forget(name)
	r.watches.setTargets(name, nil)
	r.metrics.DeleteOwner(name)
}
