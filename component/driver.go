package component

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// Driver does something for a component that is no Kubernetes object, such as a call to the API of
// a product. Every full pass calls it, and the process may end at any moment, so both methods must
// be idempotent. Errors count like those of objects: a [*condition.WaitError] blocks, a
// [*condition.InvalidError] waits for the user, and any other is retried with back-off. Changes and
// notes of the outcome are reported even with an error.
type Driver interface {
	// Converge brings the thing to its desired state.
	Converge(ctx context.Context, env DriverEnv) (Outcome, error)

	// Remove removes the thing, and returns no error once it is gone.
	Remove(ctx context.Context, env DriverEnv) (Outcome, error)
}

// DriverEnv is what a driver works with. Now, Random, Secrets, DriverCache and Go are never nil.
type DriverEnv struct {
	Env

	Owner     Owner // must not be changed
	Component string
	Condition metav1.Condition // of the component, from the previous pass
	DryRun    bool             // in a plan, and while the owner is paused: change nothing, and return what would happen
}

// ReadLive returns an object from the API server, not from a cache, or nil if there is none. The
// object may be unstructured.
func (e DriverEnv) ReadLive(ctx context.Context, key object.Key) (object.Object, error) {
	if applier, ok := e.Applier.(*apply.Applier); ok {
		return applier.ReadLive(ctx, key)
	}
	return e.Observer.Observe(ctx, key) // plans and simulations have no cache
}

// Action is one of several things that a driver has done. It becomes an event with a reason of its
// own, or a line of a plan.
type Action struct {
	Op         object.Op // empty for an event that reports no change
	Kind, Name string    // of what has changed; empty means those of the resource
	Reason     string    // required, as in TeamCreated
	Message    string
	Warning    bool
}

// Outcome is what a driver has done, and how its thing is doing.
type Outcome struct {
	Op           object.Op     // becomes an event, or a line of a plan; empty means that nothing changed
	Cause        string        // why, in a few words
	Actions      []Action      // for more than Op and Cause can say
	State        kind.State    // the zero value is Healthy
	Notes        []apply.Note  // each stands in the condition's message, and becomes an event when it first appears
	RequeueAfter time.Duration // run the next pass after this time; 0 leaves that to the watches
}

// Driven is the resource of a [Driver]. It has its turn among the objects of the component, except
// while that is suspended.
type Driven struct {
	Kind, Name  string // identify it within the owner, as in Hook schema
	Driver      Driver
	Gate        feature.Gate    // off: every pass calls Remove
	Independent bool            // see [resource.Managed.Independent]
	Auxiliary   bool            // see [resource.Managed.Auxiliary]
	Timeout     time.Duration   // ends the context of a call; 0 means 30 seconds
	Reads       []resource.Data // cells that Converge waits for
	Writes      []resource.Data // cells that Converge sets
	Objects     []object.Key    // objects of the owner that the driver applies itself, and that a pass must not prune

	// Finalize keeps a deleted owner until Remove succeeds. The finalizer is stored before the
	// first Converge; set operator.Kinds.External for the permission. The resource has to be
	// declared for a deleted owner too. While its component has an Err, the deletion waits.
	Finalize bool
}

const (
	drivenAPIVersion     = "driver.armature.dev/v1alpha1" // no server serves it; it keeps the keys of drivers apart from those of objects
	defaultDriverTimeout = 30 * time.Second
)

// Declaration implements [Resource].
func (d *Driven) Declaration() resource.Declaration {
	if d == nil {
		return resource.Declaration{Mode: resource.ModeDrive}
	}
	out := resource.Declaration{
		Object: newDrivenObject(d.Kind, d.Name), Mode: resource.ModeDrive, Gate: d.Gate, Participation: resource.Required, Independent: d.Independent, Reads: d.Reads, Writes: d.Writes,
	}
	if d.Auxiliary {
		out.Participation = resource.Auxiliary
	}
	if d.Finalize {
		out.Ownership = object.Tracked
	}
	if d.Driver == nil {
		out.Problems = []string{"it has no driver"}
	}
	return out
}

func newDrivenObject(kindName, name string) object.Object {
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": drivenAPIVersion, "kind": kindName, "metadata": map[string]any{"name": name}}}
}

// convergeDriver calls Converge, and returns the state that it reports.
func (r *componentRun) convergeDriver(ctx context.Context, e entry) (*finding, error) {
	if missing := unsetData(e.Reads); missing != "" {
		return nil, &condition.WaitError{Message: "waiting for data " + missing}
	}
	if err := r.ensureFinalizer(ctx, e); err != nil {
		return nil, err
	}
	outcome, err := r.callDriver(ctx, e, "converge", e.driven.Driver.Converge)
	if err != nil {
		return nil, err
	}
	if len(e.Writes) > 0 {
		r.pass.env.Inputs = "" // later objects depend on data that has no version
	}
	e.Declaration = new(*e.Declaration)
	e.Health = func(object.Object, object.Op) kind.State { return outcome.State }
	e.Grace = func(object.Object) kind.State { return kind.State{Reason: condition.Degraded} }
	return r.checkHealth(e, nil, outcome.Op)
}

// removeDriven calls Remove.
func (r *componentRun) removeDriven(ctx context.Context, e entry) error {
	if _, err := r.callDriver(ctx, e, "remove", e.driven.Driver.Remove); err != nil {
		return &resourceError{error: err, key: e.key}
	}
	return nil
}

// callDriver calls a method of a driver and reports its outcome. A panic fails only this resource.
func (r *componentRun) callDriver(ctx context.Context, e entry, verb string, method func(context.Context, DriverEnv) (Outcome, error)) (outcome Outcome, err error) {
	timeout := cmp.Or(e.driven.Timeout, defaultDriverTimeout)
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("no answer within %s", timeout))
	defer cancel()
	ctx, span := r.startObjectSpan(ctx, verb, e)
	defer func() {
		e.AddSecrets(r.pass.env.Secrets)
		if cause := recover(); cause != nil {
			err = r.pass.env.panicError(r.component, cause)
		}
		r.endObjectSpan(span, outcome.Op, err)
	}()
	outcome, err = method(ctx, r.newDriverEnv(ctx))
	if r.pass.readOnly {
		outcome.Op, outcome.Actions = object.OpNone, nil
	}
	r.recordResult(e.key, apply.Result{Op: outcome.Op, Live: e.Object, Notes: outcome.Notes, RequeueAfter: outcome.RequeueAfter}, outcome.Cause)
	for _, a := range outcome.Actions {
		key := e.key
		key.GVK.Kind, key.Name = cmp.Or(a.Kind, key.GVK.Kind), r.pass.env.Secrets.Text(cmp.Or(a.Name, key.Name))
		r.report.Changes = append(r.report.Changes, Change{
			Object: newDrivenObject(key.GVK.Kind, key.Name), Key: key, Op: a.Op, Cause: a.Message, Reason: a.Reason, Warning: a.Warning, AppliedAfter: slices.Clone(r.appliedAfter),
		})
	}
	return outcome, err
}

func (r *componentRun) newDriverEnv(ctx context.Context) DriverEnv {
	env := r.pass.env
	env.Now, env.Random = env.now, env.randomSource()
	if env.DriverCache == nil {
		env.DriverCache = &sync.Map{}
	}
	if env.Go == nil {
		env.Go = func(task func(context.Context)) { task(ctx) }
	}
	_, planning := env.Applier.(*apply.Planner)
	return DriverEnv{Env: env, Owner: r.pass.owner, Component: r.component.Name, Condition: r.previousCondition(), DryRun: planning || r.pass.readOnly}
}
