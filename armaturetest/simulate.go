package armaturetest

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"

	"github.com/armature-go/armature/api"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// simulationStart is the initial time of every simulation.
var simulationStart = time.Date(2030, time.January, 1, 12, 0, 0, 0, time.UTC)

// Sim simulates the life of one owner without a cluster: a script changes objects and the
// clock, runs passes, and checks the results. The clock moves only if the script moves it, and
// a transcript records every step.
//
// Passes run the real package component on a simple store of objects. Applied fields replace
// existing ones, lists are replaced as a whole, and fields of others stay. There is no
// defaulting, no validation, no controller, and no field ownership by others. The store applies
// yielded and ignored fields as declared, and deletes shared objects with their first owner.
// Tests of anything else need a server.
//
// Objects are named Kind/name, or Kind/namespace/name. A Sim is not safe for concurrent use.
type Sim[T component.Owner] struct {
	tb          testing.TB
	world       World
	builder     build.Builder
	owner       T
	now         time.Time
	random      *rand.ChaCha8 // the same sequence in every run
	store       *store
	last        component.Result
	reported    map[string]bool // condition types of the last pass
	log         strings.Builder
	driverCache sync.Map
	ownStatus   build.Status
}

// Simulate starts the simulation of a copy of the owner. The objects of the world exist, and
// belong to others. components is the operator's function.
func Simulate[T component.Owner](tb testing.TB, world World, owner T, components func(T, *resource.Facts) ([]component.Component, error)) *Sim[T] {
	tb.Helper()
	s := &Sim[T]{tb: tb, world: world.withDefaults(tb), now: simulationStart, random: rand.NewChaCha8([32]byte{}), reported: map[string]bool{}}
	s.builder = build.Builder{Func: build.For(components), Scheme: s.world.Scheme, AnyFact: true}
	s.owner = s.copyOwner(owner)
	if s.owner.GetUID() == "" {
		s.owner.SetUID("uid-0")
	}
	s.owner.SetGeneration(max(1, s.owner.GetGeneration()))
	s.store = &store{scheme: s.world.Scheme, now: func() time.Time { return s.now }, objects: map[object.Key]*storedObject{}}
	s.addObjects(world.Objects)
	tb.Cleanup(func() {
		for _, f := range s.store.faults {
			if !f.triggered {
				tb.Errorf("the fault %q was never triggered: no pass tried to %s %s", f.err, f.verb, f.name)
			}
		}
	})
	return s
}

// Pass runs a pass and returns its result. It also updates the owner's status, with times in
// whole seconds as a server stores them.
func (s *Sim[T]) Pass() component.Result {
	s.tb.Helper()
	components, err := s.builder.Components(s.tb.Context(), s.owner, s.store, nil)
	if crash, ok := errors.AsType[*build.PanicError](err); ok {
		s.tb.Fatalf("%v\n%s", crash, crash.Stack)
	}
	env := s.env(components)
	if err != nil {
		s.last = component.Failed(env, s.owner, err)
	} else {
		s.last = component.Run(s.tb.Context(), env, s.owner, components)
	}
	s.computeOwnStatus()
	s.storeStatus()
	s.logPass()
	return s.last
}

// WithStatus lets every pass end with the status function of operator.Definition.
func (s *Sim[T]) WithStatus(status func(T, component.Result, *resource.Facts, time.Time) component.OwnerStatus) *Sim[T] {
	s.builder.StatusFunc = build.StatusFor(status)
	return s
}

// computeOwnStatus calls the status function, and stores its fields in the owner.
func (s *Sim[T]) computeOwnStatus() {
	s.tb.Helper()
	if s.builder.StatusFunc == nil {
		return
	}
	own, err := s.builder.Status(s.tb.Context(), s.owner, s.store, nil, s.last, s.now)
	tree, encodeErr := runtime.DefaultUnstructuredConverter.ToUnstructured(s.owner)
	status, _ := tree["status"].(map[string]any) // it has the condition Ready
	maps.Copy(status, own.Fields)
	s.owner, s.ownStatus = object.New[T](), own
	if err := errors.Join(err, encodeErr, runtime.DefaultUnstructuredConverter.FromUnstructured(tree, s.owner)); err != nil {
		s.tb.Fatal(err)
	}
	if own.RequeueAfter > 0 && (s.last.RequeueAfter == 0 || own.RequeueAfter < s.last.RequeueAfter) {
		s.last.RequeueAfter = own.RequeueAfter
	}
}

// Requeue moves the clock to the time at which the last pass asked for another one, and runs
// that one. It fails the test if the last pass asked for none.
func (s *Sim[T]) Requeue() component.Result {
	s.tb.Helper()
	if s.last.RequeueAfter == 0 {
		s.tb.Fatalf("the last pass asked for no other one; change something, and call Pass")
	}
	s.Advance(s.last.RequeueAfter)
	return s.Pass()
}

// Look is Requeue.
//
// Deprecated: use Requeue.
func (s *Sim[T]) Look() component.Result { return s.Requeue() }

// Advance moves the clock forward.
func (s *Sim[T]) Advance(d time.Duration) {
	s.now = s.now.Add(d)
}

// Now returns the simulated time.
func (s *Sim[T]) Now() time.Time { return s.now }

// Change changes the owner's spec as a user does, and increments its generation. The transcript
// shows the description.
func (s *Sim[T]) Change(about string, change func(owner T)) {
	change(s.owner)
	s.owner.SetGeneration(s.owner.GetGeneration() + 1)
	s.logf("%s", about)
}

// Owner returns a copy of the owner with the status of the last pass.
func (s *Sim[T]) Owner() T {
	s.tb.Helper()
	return s.copyOwner(s.owner)
}

// Condition returns a condition of the owner; zero if it has none of that type.
func (s *Sim[T]) Condition(conditionType string) metav1.Condition {
	c, _ := condition.Find(*s.owner.Conditions(), conditionType)
	return c
}

// Put creates copies of the objects, which belong to others.
func (s *Sim[T]) Put(objects ...object.Object) {
	s.tb.Helper()
	for _, key := range s.addObjects(objects) {
		s.logf("%s exists", shortName(key))
	}
}

// Remove deletes an object at once, even if it has finalizers.
func (s *Sim[T]) Remove(name string) {
	s.tb.Helper()
	delete(s.store.objects, s.findKey(name))
	s.logf("%s is gone", name)
}

// Ready writes the status that controllers write when objects are ready, for their current
// spec. It fails the test if the health rule of the kind does not find them ready, or the kind
// has none; use [Sim.Set] then.
func (s *Sim[T]) Ready(names ...string) {
	s.tb.Helper()
	for _, name := range names {
		key := s.findKey(name)
		rule := s.world.Kinds.Find(key.GVK).Health
		if rule == nil {
			s.tb.Fatalf("%s cannot be ready: its kind has no health", name)
		}
		existing := s.store.objects[key]
		after := runtime.DeepCopyJSON(existing.tree)
		mergeInto(after, map[string]any{"status": readyStatus(key.GVK, unstructured.Unstructured{Object: existing.tree})})
		existing.update(after)
		if state := rule(s.Object(name), object.OpNone); state.Reason != "" && !state.Reason.Ready() {
			s.tb.Fatalf("how a %s says that it is ready is not known here, its rule finds %s: %s; write its status with Set", key.GVK.Kind, state.Reason, state.Message)
		}
		s.logf("%s is ready", name)
	}
}

// Set merges a JSON patch into an object, as a controller writes a status, or as a user edits a
// field; null removes a field. A change outside of metadata and status increments the
// generation.
func (s *Sim[T]) Set(name, patch string) {
	s.tb.Helper()
	key := s.findKey(name)
	var fields map[string]any
	if err := json.Unmarshal([]byte(patch), &fields); err != nil {
		s.tb.Fatalf("setting %s: %v", name, err)
	}
	existing := s.store.objects[key]
	after := runtime.DeepCopyJSON(existing.tree)
	applyMergePatch(after, fields)
	existing.update(after)
	s.logf("%s has %s", name, patch)
}

// Edit changes an object with a function, with the same effects as [Sim.Set].
func Edit[O object.Object, T component.Owner](s *Sim[T], name string, change func(O)) {
	s.tb.Helper()
	key := s.findKey(name)
	obj, ok := s.Object(name).(O)
	if !ok {
		s.tb.Fatalf("%s is a %T", name, s.Object(name))
	}
	change(obj)
	tree, err := s.store.toTree(obj)
	if err != nil {
		s.tb.Fatalf("editing %s: %v", name, err)
	}
	s.store.objects[key].update(tree)
	s.logf("%s is changed", name)
}

// Fail makes calls for an object fail from now on: apply, delete, release, amend or observe.
// The object need not exist. If no pass makes such a call, the test fails.
func (s *Sim[T]) Fail(verb, name string, err error) {
	s.tb.Helper()
	if !slices.Contains([]string{"apply", "delete", "release", "amend", "observe"}, verb) {
		s.tb.Fatalf("there is no call %q that could fail", verb)
	}
	s.store.faults = append(s.store.faults, &fault{verb: verb, name: name, err: err})
	s.logf("%s of %s fails from now on", verb, name)
}

// Mend ends all faults.
func (s *Sim[T]) Mend() {
	s.tb.Helper()
	for _, f := range s.store.faults {
		if !f.triggered {
			s.tb.Errorf("the fault %q was never triggered: no pass tried to %s %s", f.err, f.verb, f.name)
		}
	}
	s.store.faults = nil
	s.logf("nothing fails any longer")
}

// Object returns a copy of an object; nil if it does not exist.
func (s *Sim[T]) Object(name string) object.Object {
	s.tb.Helper()
	for _, key := range s.store.keys() {
		if matchesName(key, name) {
			obj, err := s.store.get(s.findKey(name), nil)
			if err != nil {
				s.tb.Fatalf("reading %s: %v", name, err)
			}
			return obj
		}
	}
	return nil
}

// Transcript returns the steps so far.
func (s *Sim[T]) Transcript() string { return s.log.String() }

// findKey returns the key of the object that a script names.
func (s *Sim[T]) findKey(name string) object.Key {
	s.tb.Helper()
	keys := slices.DeleteFunc(s.store.keys(), func(key object.Key) bool { return !matchesName(key, name) })
	if len(keys) != 1 {
		s.tb.Fatalf("%d objects are called %s; there are %v", len(keys), name, s.store.keys())
	}
	return keys[0]
}

func (s *Sim[T]) addObjects(objects []object.Object) []object.Key {
	s.tb.Helper()
	var keys []object.Key
	for _, obj := range objects {
		key := s.world.keyOf(s.tb, obj)
		if s.store.objects[key] != nil {
			s.tb.Fatalf("%s exists already", key)
		}
		tree, err := s.store.toTree(obj)
		if err != nil {
			s.tb.Fatal(err)
		}
		s.store.add(key, tree, nil)
		keys = append(keys, key)
	}
	return keys
}

func (s *Sim[T]) copyOwner(owner T) T {
	s.tb.Helper()
	c, ok := owner.DeepCopyObject().(T)
	if !ok {
		s.tb.Fatalf("copying %T: its DeepCopyObject returns another type", owner)
	}
	return c
}

// env returns the environment of a pass. An operator declares its kinds; here all kinds that
// occur count as declared.
func (s *Sim[T]) env(components []component.Component) component.Env {
	kinds := map[schema.GroupVersionKind]bool{{Version: "v1", Kind: "PersistentVolumeClaim"}: true} // StatefulSets may grow or delete them
	for _, key := range s.store.keys() {
		kinds[key.GVK] = true
	}
	for _, c := range components {
		for _, r := range c.Resources {
			if r == nil {
				continue // the pass reports this mistake
			}
			if gvk, err := object.GVK(s.world.Scheme, r.Declaration().Object); err == nil {
				kinds[gvk] = true
			}
		}
	}
	config := []schema.GroupVersionKind{{Version: "v1", Kind: "ConfigMap"}, {Version: "v1", Kind: "Secret"}} // workloads may restart with them
	return component.Env{Reads: config, Applier: s.store, Observer: s.store, Scheme: s.world.Scheme, Kinds: s.world.Kinds, Owns: slices.Collect(maps.Keys(kinds)), Now: s.Now, Random: s.random, DriverCache: &s.driverCache}
}

// storeStatus updates the owner's status as if a server had stored it.
func (s *Sim[T]) storeStatus() {
	conditions := s.owner.Conditions()
	if s.last.Reports != nil {
		now := map[string]bool{component.Ready: true}
		for _, r := range s.last.Reports {
			now[r.Condition.Type] = true
		}
		for _, c := range s.ownStatus.Conditions {
			now[c.Type] = true
		}
		*conditions = slices.DeleteFunc(*conditions, func(c metav1.Condition) bool { return s.reported[c.Type] && !now[c.Type] })
		s.reported = now
	}
	for i := range *conditions {
		c := &(*conditions)[i]
		c.LastTransitionTime = metav1.NewTime(c.LastTransitionTime.Truncate(time.Second))
	}
	status := component.RuntimeStatus(s.owner)
	if status == nil {
		return
	}
	status.ObservedGeneration = s.owner.GetGeneration()
	if s.last.Reports == nil {
		return
	}
	status.Components = nil
	for _, r := range s.last.Reports {
		status.Components = append(status.Components, api.ComponentStatus{Name: r.Name, Condition: r.Condition.Type, Started: r.Started})
	}
}

// logPass adds the result of a pass to the transcript.
func (s *Sim[T]) logPass() {
	s.logf("pass")
	for _, line := range s.store.log {
		fmt.Fprintf(&s.log, "  %s\n", line)
	}
	s.store.log = nil
	for _, r := range s.last.Reports {
		fmt.Fprintf(&s.log, "  %s\n", formatCondition(r.Condition))
	}
	fmt.Fprintf(&s.log, "  %s\n", formatCondition(s.last.Ready))
	if s.last.Err != nil {
		fmt.Fprintf(&s.log, "  to be retried\n")
	}
	if s.last.RequeueAfter > 0 {
		fmt.Fprintf(&s.log, "  look again after %s\n", s.last.RequeueAfter)
	}
}

func formatCondition(c metav1.Condition) string {
	return fmt.Sprintf("%s %s %s: %s", c.Type, c.Status, c.Reason, c.Message)
}

// logf adds a step to the transcript, with the simulated time.
func (s *Sim[T]) logf(format string, args ...any) {
	fmt.Fprintf(&s.log, "%s  %s\n", s.now.Sub(simulationStart), fmt.Sprintf(format, args...))
}

// applyMergePatch applies a JSON merge patch (RFC 7386).
func applyMergePatch(tree, patch map[string]any) {
	for field, value := range patch {
		fields, isMap := value.(map[string]any)
		child, wasMap := tree[field].(map[string]any)
		switch {
		case value == nil:
			delete(tree, field)
		case isMap && wasMap:
			applyMergePatch(child, fields)
		case isMap:
			created := map[string]any{}
			applyMergePatch(created, fields)
			tree[field] = created
		default:
			tree[field] = value
		}
	}
}
