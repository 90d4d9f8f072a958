package component

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/api"
	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/redact"
	"github.com/armature-go/armature/resource"
)

// Ready is the type of the condition that sums up all components of an owner. No
// component may use it.
const Ready = "Ready"

// Owner is a custom resource that components make up.
type Owner interface {
	object.Object

	// Conditions returns the place of the conditions in the status, never nil.
	Conditions() *[]metav1.Condition
}

// statusOwner is an owner that embeds [api.Status], which remembers the components that have
// started.
type statusOwner interface {
	Owner
	RuntimeStatus() *api.Status
}

// RuntimeStatus returns the status that the owner embeds, or nil if it has none.
func RuntimeStatus(owner Owner) *api.Status {
	if o, ok := owner.(statusOwner); ok {
		return o.RuntimeStatus()
	}
	return nil
}

// ResourceStatuses returns the list in the owner's status that shows each of its objects, or nil
// if the kind has none. A kind has one if it offers this function as a method.
func ResourceStatuses(owner Owner) *[]api.ResourceStatus {
	if o, ok := owner.(interface{ ResourceStatuses() *[]api.ResourceStatus }); ok {
		return o.ResourceStatuses()
	}
	return nil
}

// NameOf returns the name of the component that has applied a live object; empty if none has.
func NameOf(live object.Object) string { return live.GetLabels()[apply.ComponentLabel] }

// Resource is one entry in the list of a component.
type Resource = resource.Resource

// Component is a part of an owner with a condition of its own. A struct literal makes one; the
// operator builds it again for every pass.
type Component struct {
	Name          string         // a label value, unique within the owner
	Condition     string         // type of its condition, unique within the owner, never Ready
	Gate          feature.Gate   // off: its managed objects are deleted and it is Disabled; the zero value is on
	Prerequisites []Prerequisite // what must hold before it starts; once it has started, only [Continuous] ones count
	Grace         time.Duration  // how long it may take to converge before it is Degraded or Down; 0 means for ever
	Suspend       bool           // stop its workloads and keep its data
	Optional      bool           // its condition does not decide about Ready, whose message still names it
	Resources     []Resource     // in the order in which they depend on each other
	Status        func() any     // returns the fields of the owner's status that the component reports beside its condition; nil for none. See [Report].Status
	Err           error          // why the component could not be built: the pass ignores its resources, and the other components go on

	// Independent says that the component and its independent neighbours need no order among them, so
	// that the first pass can create their objects at the same time. Each keeps the order of its own
	// resources. It has no effect with prerequisites, or unless all resources are managed objects
	// without Tracked, Shared, Drain, GenerateOnce and RestartOnConfigChange.
	Independent bool

	// Reword is for an API that has its own names for reasons and events. It gets the report of
	// each pass, and returns the reason to show and further notes, which only become events. A
	// reason is ignored unless it is registered with the status that the condition has.
	Reword func(Report) (condition.Reason, []Note)

	// Deprecated: use Prerequisites.
	After []Prerequisite
}

// Prerequisite is what a component waits for before it starts.
type Prerequisite interface {
	// Met reports whether the prerequisite holds, given the owner with the conditions of this
	// pass so far, and if not, what the component waits for. The operator asks again when
	// something changes. An error says that Met cannot tell, whatever ok is: it holds the
	// component back with reason PrerequisiteNotMet, and the operator retries it.
	Met(owner Owner) (ok bool, waiting string, err error)
}

// DependsOn waits until the owner's condition of that type is True for the current generation.
// Where a condition names no generation, as those of others may, its status counts as it is.
func DependsOn(conditionType string) Prerequisite { return dependsOn(conditionType) }

type dependsOn string

func (d dependsOn) Met(owner Owner) (ok bool, waiting string, err error) {
	c, found := condition.Find(*owner.Conditions(), string(d))
	switch {
	case !found:
		return false, fmt.Sprintf("waiting for condition %s, which is not there yet", string(d)), nil
	case c.Status != metav1.ConditionTrue:
		return false, fmt.Sprintf("waiting for condition %s to become True (currently %s: %s)", string(d), c.Status, c.Message), nil
	case !condition.IsTrue(*owner.Conditions(), string(d), owner.GetGeneration()):
		return false, fmt.Sprintf("waiting for condition %s to be evaluated again after the last change", string(d)), nil
	default:
		return true, "", nil
	}
}

// Continuous returns the prerequisite as one that has to hold in every pass, and not only until
// the component has started. While it does not hold, the operator neither updates nor suspends nor
// deletes the objects of the component.
func Continuous(pre Prerequisite) Prerequisite { return continuous{pre} }

type continuous struct{ Prerequisite }

// Applier writes what a pass decides; *apply.Applier implements it.
type Applier interface {
	Remover

	Apply(ctx context.Context, owner object.Object, component string, desired object.Object, options ...object.ApplyOptions) (apply.Result, error)
	Owned(ctx context.Context, owner object.Object, kinds []schema.GroupVersionKind) ([]object.Object, error)
}

// Remover changes objects before their deletion, deletes them, and gives them up.
type Remover interface {
	Amend(ctx context.Context, owner, seen, changed object.Object) (apply.Result, error)
	Delete(ctx context.Context, owner, obj object.Object) (apply.Result, error)
	Release(ctx context.Context, owner, obj object.Object) (apply.Result, error)
	Hold(ctx context.Context, owner object.Object) error // puts the operator's finalizer on the owner, until all objects are drained
}

// Observer reads objects that belong to somebody else.
type Observer interface {
	// Observe returns the object, or nil if there is none. A [condition.WaitError] says that
	// the observer does not know yet.
	Observe(ctx context.Context, key object.Key) (object.Object, error)
}

// NotServedError is the wait that an [Observer] returns for a kind that the cluster does not serve.
// A resource that can do without its object goes on.
type NotServedError struct{ *condition.WaitError }

func (e *NotServedError) Unwrap() error { return e.WaitError }

// Env is what a pass works with.
type Env struct {
	Applier  Applier
	Observer Observer // nil if no component observes anything
	Pods     Pods     // nil means that conditions say nothing about single pods
	Scheme   *runtime.Scheme
	Kinds    *kind.Table               // nil means [kind.Builtin]
	Owns     []schema.GroupVersionKind // kinds that components may manage
	Reads    []schema.GroupVersionKind // further kinds that components may observe
	Now      func() time.Time          // nil means the system clock
	Random   io.Reader                 // randomness for generated values; nil means crypto/rand
	Secrets  *redact.Values            // values that no text of the pass may show; the pass adds those that it reads. Nil means none but these

	// Inputs are the versions of everything that the components were built from, the owner
	// included. Two passes with the same inputs should render the same objects; the applier slows
	// down writes that differ all the same, and reports them. Empty means unknown.
	Inputs string

	// Revision changes with everything that the components were built from, without exception. An object
	// that was found unchanged is not rendered again at the same revision. Empty means unknown.
	Revision string

	// Owned is what the applier's Owned has returned for this pass, if the caller has that already. Nil
	// means that the pass asks the applier.
	Owned []object.Object

	// DriverCache holds what the drivers of one owner remember between passes. A restart loses it.
	// Nil means that they remember nothing.
	DriverCache *sync.Map

	// Go runs a task of a driver in the background, and gives the owner a pass when it has ended.
	// Nil means that tasks run at once, within the pass.
	Go func(task func(context.Context))
}

func (e Env) kinds() *kind.Table {
	if e.Kinds == nil {
		return kind.Builtin()
	}
	return e.Kinds
}

// withDefaults returns the environment with defaults in place of nil.
func (e Env) withDefaults() Env {
	e.Kinds = e.kinds()
	if e.Secrets == nil {
		e.Secrets = &redact.Values{}
	}
	return e
}

func (e Env) now() time.Time {
	if e.Now == nil {
		return time.Now() //nolint:forbidigo // the system clock is what nil means
	}
	return e.Now()
}

// Change is one write that a pass made or, in a plan, would make.
type Change struct {
	Object object.Object // as last seen; nil if nobody has seen it
	Key    object.Key
	Op     object.Op // empty in a plan that cannot tell before another change is made
	Cause  string    // why, in a few words

	// Only the change of an [Action] has the following. Its Cause is the whole message of its event.
	Reason  string
	Warning bool

	// Only a plan has the following; see [Plan].
	Plan         *apply.Plan // how the object changes; nil where Op is empty
	AppliedAfter []string    // what has to happen first; nil means that the next pass makes the change
	Restarts     bool        // the change replaces its pods

	// Deprecated: use AppliedAfter.
	After []string
}

// State is how one object is doing: Healthy if the object only has to exist and does, Blocked if
// something holds it back and it does not exist.
type State struct {
	Key       object.Key
	Reason    condition.Reason
	Message   string
	Auxiliary bool
}

// Note says what the operator could not do about an object. The component's message contains it
// for as long as that holds.
type Note struct {
	apply.Note

	Key object.Key
}

// String returns the note as it stands in a message.
func (n Note) String() string {
	if n.Key.Name == "" { // the note is about all objects of the kind
		return n.Message
	}
	return n.Key.Short() + ": " + n.Message
}

// Report is what one pass found out about one component.
type Report struct {
	Name         string
	Condition    metav1.Condition // for the owner's status
	Started      bool             // its prerequisites were met, now or earlier
	States       []State          // of the objects that should exist, in the order of the resources
	Changes      []Change
	Notes        []Note
	PodProblems  []kind.PodProblem // at most one for each workload; each has a note, too
	Blocked      bool              // it waits for something that has to exist first, whatever reason the condition shows
	RequeueAfter time.Duration     // run the next pass after this time; 0 leaves that to the watches
	Err          error             // what failed; a wait is no failure
	Took         time.Duration
	Wait         *condition.WaitError // the first wait that held something back; nil if none did
	ThrottledFor time.Duration        // how long the API server has asked to wait

	// Status has the fields that the component's Status function returned, as JSON. The pass
	// calls that function last, when it has set all data cells. If something was blocked or
	// failed it does not, and leaves this nil: the fields of the previous pass stay.
	Status map[string]any

	// Deprecated: use RequeueAfter.
	After time.Duration

	appliedAfter []string  // in a plan: what has to happen before the pass is complete
	complete     bool      // nothing was blocked or failed: the owner does not want other objects
	assessedAt   time.Time // when the pass derived the condition from the objects; zero if it did not
}

// Result is what one pass found out about an owner.
type Result struct {
	Reports      []Report
	Ready        metav1.Condition
	Changes      []Change      // of no component: pruned objects
	Notes        []Note        // about objects that could not be pruned; the message of Ready contains them
	RequeueAfter time.Duration // run the next pass after this time; 0 leaves that to the watches
	Err          error         // the errors of all components; retry with back-off

	// Deprecated: use RequeueAfter.
	After time.Duration
}

// OwnerStatus is what the status function of a controller reports about an owner as a whole.
type OwnerStatus struct {
	// Conditions have types, reasons and truths of their own, and do not count for Ready. The
	// runtime sets their generation and transition time, and removes those that are left out.
	Conditions []metav1.Condition

	// Fields is a struct or map of further status fields. Return null to remove a field: one that
	// is left out stays while a component is blocked or has failed.
	Fields any

	RequeueAfter time.Duration // when the status changes although nothing else does; 0 means never
}
