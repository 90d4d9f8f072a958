package resource

import (
	"fmt"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/object"
)

// Independent takes the object out of the order of the component: it is applied although
// something before it is blocked or has failed, and what comes after it goes on although
// it is blocked or has failed. It waits for the data that its mutations use, and for its
// guards. Without this option order is a dependency, whether or not data is used.
// Independent objects that follow each other may be created at the same time.
func (m *Managed[T]) Independent() *Managed[T] {
	m.independent = true
	return m
}

// KeepReconciling keeps the object up to date while its component is suspended, without asking its
// guards. It is for kinds that suspension does not change, such as ConfigMaps, which otherwise
// stay as they are until the component resumes. If data that the object uses is missing, the
// operator leaves it as it is.
func (m *Managed[T]) KeepReconciling() *Managed[T] {
	m.keepReconciling = true
	return m
}

// BlockOnForeignController waits while another owner controls the object, and holds back the
// objects after it. Without this option that is a conflict, which the operator retries with
// growing pauses. Either way it never writes, deletes or releases the object, and counts it as
// suspended when the component is.
func (m *Managed[T]) BlockOnForeignController() *Managed[T] {
	m.blockOnForeignController = true
	return m
}

// BlockIfNotServed says that the component needs the object although its kind is in
// operator.Kinds.Optional. While the cluster does not serve the kind, the object blocks the
// component and holds back the objects after it. Without this option it is left out.
func (m *Managed[T]) BlockIfNotServed() *Managed[T] {
	m.blockIfNotServed = true
	return m
}

// RestartOnConfigChange replaces the pods of a Deployment, StatefulSet or DaemonSet once each time
// that a value changes which they read from a ConfigMap or Secret, through a volume or an
// environment variable. Declare the owner's own ConfigMaps and Secrets before the workload, and
// the kinds of others in operator.Kinds.Reads. While a required one is missing, the workload is
// blocked and keeps its pods. Adding or removing the option replaces the pods, too.
func (m *Managed[T]) RestartOnConfigChange() *Managed[T] {
	m.restartOnConfigChange = true
	return m
}

// RestartOnChangeOf is [Managed.RestartOnConfigChange] for the values that the function selects,
// by the kind and name of their object and by their key. Leave out those that the pods reload.
func (m *Managed[T]) RestartOnChangeOf(selects func(objectKind, name, key string) bool) *Managed[T] {
	m.restartsFor = selects
	return m.RestartOnConfigChange()
}

// Warn tells the user something about the object that does not keep it from being applied. The
// component's message contains the text for as long as it is declared, and a Warning event is
// recorded when it first appears. The reason is one CamelCase word.
func (m *Managed[T]) Warn(reason, message string) *Managed[T] {
	if m.warnings == nil {
		m.warnings = map[string]string{}
	}
	if earlier := m.warnings[reason]; earlier != "" {
		message = earlier + "; " + message
	}
	m.warnings[reason] = message
	return m
}

// ExplainWith lets the command explain say which layers of configuration went into the object. The
// first element of each path names a source, such as a file; users ask for source:key. Passes do
// not call the function.
func (m *Managed[T]) ExplainWith(layers func() merge.Trace) *Managed[T] {
	m.layers = layers
	return m
}

// ReplaceStuckPods lets the operator delete pods of a StatefulSet that are outdated and not ready,
// one at a time. Kubernetes waits for such a pod for ever, so that the edit which repairs a bad
// rollout never takes effect. The option does not suit pods that must not be interrupted while
// they start. Set operator.Kinds.DeletesPods for the permission.
//
// The operator starts with the highest ordinal, and stops while a pod of the latest revision is
// not ready. It spares pods below the partition and sets with the strategy OnDelete. Plans do not
// list these deletions.
func (m *Managed[T]) ReplaceStuckPods() *Managed[T] {
	m.replaceStuckPods = true
	return m
}

// Grace replaces the rule of the kind that says, at the end of the component's grace period, how
// bad it is that the object is not ready: [condition.Healthy], [condition.Degraded] or
// [condition.Down]. Return Healthy only for an object that does its work.
func (m *Managed[T]) Grace(rule func(live T) kind.State) *Managed[T] {
	m.grace = rule
	return m
}

// Suspension says how to suspend one object; see [kind.Suspension], which says the same for all
// objects of a kind. The zero value leaves the object alone.
type Suspension[T object.Object] struct {
	How    kind.SuspendAction
	Mutate func(desired T) error   // changes the desired object into its suspended form; nil changes nothing
	Status func(live T) kind.State // returns Suspending or Suspended; nil means that it is suspended once it is applied
	Spares func(live T) bool       // reports whether suspension leaves this live object alone; nil means never
}

// Suspension replaces how the operator suspends the object. An object that is neither a workload
// nor a task, such as an autoscaler, is deleted before any other object is suspended, if its
// action is [kind.Delete].
//
// A rule or drain that waits for pods must count terminating ones. A StatefulSet includes them in
// status.replicas. Add status.terminatingReplicas for a Deployment or ReplicaSet, and
// status.terminating to status.active for a Job.
func (m *Managed[T]) Suspension(how Suspension[T]) *Managed[T] {
	m.suspension = &how
	return m
}

// kindRule returns the suspension in the form that kinds have; nil for none.
func (s *Suspension[T]) kindRule() *kind.Suspension {
	if s == nil {
		return nil
	}
	out := &kind.Suspension{How: s.How, Status: func(object.Object) kind.State {
		return kind.State{Reason: condition.Suspended, Message: "it is suspended"}
	}}
	if s.Mutate != nil {
		out.Mutate = func(desired object.Object) error {
			t, err := asType[T](desired)
			if err != nil {
				return err
			}
			return s.Mutate(t)
		}
	}
	if s.Status != nil {
		out.Status = graceFunc(s.Status)
	}
	if s.Spares != nil {
		out.Spares = func(live object.Object) bool {
			t, err := typedCopy[T](live)
			return err == nil && s.Spares(t)
		}
	}
	return out
}

// Auxiliary leaves the health of the object out of the component's condition. Errors, and
// an absence that blocks, still count.
func (o *Observed[T]) Auxiliary() *Observed[T] {
	o.participation = Auxiliary
	return o
}

// Independent takes the object out of the order of the component, as
// [Managed.Independent] does.
func (o *Observed[T]) Independent() *Observed[T] {
	o.independent = true
	return o
}

// Health replaces the rule by which the kind decides how the object is doing.
func (o *Observed[T]) Health(rule func(live T, op object.Op) kind.State) *Observed[T] {
	o.health = rule
	return o
}

// Grace replaces the rule of the kind, as [Managed.Grace] does.
func (o *Observed[T]) Grace(rule func(live T) kind.State) *Observed[T] {
	o.grace = rule
	return o
}

// graceFunc turns a rule about live objects of one type into one about any object.
func graceFunc[T object.Object](rule func(T) kind.State) func(object.Object) kind.State {
	if rule == nil {
		return nil
	}
	return func(live object.Object) kind.State {
		t, err := typedCopy[T](live)
		if err != nil {
			return kind.State{Reason: condition.Error, Message: err.Error()}
		}
		return rule(t)
	}
}

// Yield leaves fields to others as soon as they set them, such as the replicas that an autoscaler
// decides about. The operator creates the object with the declared value, and keeps it until
// somebody else sets another one; from then on the field is theirs. Where the field is not
// declared, the last value that the operator set stays until then. Paths are written as
// [object.ParsePath] reads them. While the component is suspended the operator yields nothing.
//
// An undeclared field that suspension overwrites gets its previous value back on resumption.
func (m *Managed[T]) Yield(paths ...string) *Managed[T] {
	m.yields = append(m.yields, m.parsePaths("yields", paths)...)
	return m
}

// Ignore leaves fields to others altogether, such as a caBundle that a controller injects. The
// operator never sets them, whatever is declared. A value that it set before stays until somebody
// else sets another one.
func (m *Managed[T]) Ignore(paths ...string) *Managed[T] {
	m.ignores = append(m.ignores, m.parsePaths("ignores", paths)...)
	return m
}

// ReplaceList lets the operator replace a whole list where an item of somebody else keeps the
// declared ones from being applied, such as a port of the same name under another protocol.
// Without it the component names the item that is in the way. In either case harmless items of
// others stay.
func (m *Managed[T]) ReplaceList(lists ...string) *Managed[T] {
	m.replaceLists = append(m.replaceLists, m.parsePaths("owns", lists)...)
	return m
}

// Recreate deletes the object and creates it again where it cannot be changed as declared, with
// everything that it owns. Without it the immutable fields stay as they are, and the component
// says so.
func (m *Managed[T]) Recreate() *Managed[T] {
	m.recreate = true
	return m
}

// GrowStorage lets the claims of the object grow when its claim templates ask for more. First the
// operator patches the claims, as far as their StorageClasses allow it. When all have grown, it
// deletes the object without its pods and creates it again with the new templates, unless another
// immutable field is to change. The pods go on running. Volumes never shrink, but a request that
// the storage has not met can be lowered. The component's message names what would have to shrink,
// and what cannot grow.
//
// It is for StatefulSets. Declare PersistentVolumeClaim in operator.Kinds.Owns. The operator needs
// permission to patch persistentvolumeclaims, to delete statefulsets and to get storageclasses.
//
// Claims also grow during a suspension. The set is not recreated while a partition holds pods at
// an older revision. Afterwards the operator looks for a minute for claims that the old set created
// last. It lowers only its own requests: those that equal the template or the claim's annotation
// armature.dev/requested-storage.
func (m *Managed[T]) GrowStorage() *Managed[T] {
	m.growStorage = true
	return m
}

// parsePaths reads paths, and notes a problem for each one that cannot be read.
func (m *Managed[T]) parsePaths(verb string, texts []string) []object.Path {
	var paths []object.Path
	for _, text := range texts {
		path, err := object.ParsePath(text)
		if err != nil {
			m.problems = append(m.problems, "it "+verb+" a field that cannot be: "+err.Error())
			continue
		}
		paths = append(paths, path)
	}
	return paths
}

// Tracked marks the object with labels in place of an owner reference, so that it may be in
// another namespace than its owner, or cluster-scoped where the owner is not. The operator puts a
// finalizer on the owner before it creates the object, and removes it after the object's deletion.
// It needs permission to patch the owner, and has to watch the object's namespace.
func (m *Managed[T]) Tracked() *Managed[T] { return m.setOwnership(object.Tracked) }

// Shared lets several owners of one controller own the object together. All of them declare the
// same content; where they do not, the content of the first owner stays, and the others have a
// conflict with it. An owner that no longer declares the object, or is suspended, releases it; the
// last one deletes it.
func (m *Managed[T]) Shared() *Managed[T] { return m.setOwnership(object.Shared) }

// setOwnership sets the ownership, and notes a problem if the resource has asked for another one.
func (m *Managed[T]) setOwnership(o object.Ownership) *Managed[T] {
	if m.ownership != object.Controlled && m.ownership != o {
		problem := fmt.Sprintf("it is both %s and %s", m.ownership, o)
		if len(m.drains) > 0 {
			problem += "; what has a drain is tracked"
		}
		m.problems = append(m.problems, problem)
	}
	m.ownership = o
	return m
}

// Tracked allows for an object in another namespace than its owner, or a cluster-scoped
// one, as [Managed.Tracked] does.
func (r *Removed[T]) Tracked() *Removed[T] {
	r.ownership = object.Tracked
	return r
}

// Tracked allows for an object in another namespace than its owner, or a cluster-scoped one, as
// [Managed.Tracked] does.
func (r *Released[T]) Tracked() *Released[T] {
	r.ownership = object.Tracked
	return r
}
