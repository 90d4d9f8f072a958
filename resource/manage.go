package resource

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/object"
)

// Managed is an object that the operator creates and keeps as declared.
type Managed[T object.Object] struct {
	base                          T
	gates                         []feature.Gate
	participation                 Participation
	guards                        []func(T) error
	mutations                     []mutation[T]
	outputs                       []Output[T]
	health                        func(T, object.Op) kind.State
	grace                         func(T) kind.State
	suspension                    *Suspension[T]
	problems                      []string
	ownership                     object.Ownership
	yields, ignores, replaceLists []object.Path
	growStorage                   bool
	recreate                      bool
	independent                   bool
	keepReconciling               bool
	blockOnForeignController      bool
	restartOnConfigChange         bool
	replaceStuckPods              bool
	blockIfNotServed              bool
	generators                    []Generator
	warnings                      map[string]string
	layers                        func() merge.Trace
	restartsFor                   func(kind, name, key string) bool
	strict                        bool
	drains                        []func(T, time.Time) error
}

type mutation[T object.Object] struct {
	name     string
	gate     feature.Gate
	cell     Data // nil: uses no cell
	optional bool // can do without the value
	mutate   func(T) error
}

// Manage declares that the object exists and is as given. The object is never
// changed; give it to one resource only.
func Manage[T object.Object](base T) *Managed[T] {
	return &Managed[T]{base: base, participation: Required}
}

// Mutate changes the object where the gate is on. Mutations run in the order in
// which they are added, each on the result of the one before; a name is unique
// within the resource. The function must not depend on anything but its argument
// and what it closed over when the component was built.
func (m *Managed[T]) Mutate(name string, gate feature.Gate, mutate func(T) error) *Managed[T] {
	m.mutations = append(m.mutations, mutation[T]{name: name, gate: gate, mutate: mutate})
	return m
}

// MutateUsing is [Managed.Mutate] for a change that uses the value of a cell; see [Using] and
// [UsingIfSet].
func (m *Managed[T]) MutateUsing(name string, gate feature.Gate, change Change[T]) *Managed[T] {
	if change.cell == nil || change.cell.isNil() {
		m.problems = append(m.problems, fmt.Sprintf("mutation %q uses no cell", name))
		return m
	}
	m.mutations = append(m.mutations, mutation[T]{name: name, gate: gate, cell: change.cell, optional: change.optional, mutate: change.mutate})
	return m
}

// GatedBy makes the existence of the object depend on a gate: where it is off, the
// object is deleted. Of several gates all must be on.
func (m *Managed[T]) GatedBy(gate feature.Gate) *Managed[T] {
	m.gates = append(m.gates, gate)
	return m
}

// Auxiliary leaves the health of the object out of the component's condition.
// Errors still count.
func (m *Managed[T]) Auxiliary() *Managed[T] {
	m.participation = Auxiliary
	return m
}

// Guard adds a precondition. It gets a copy of the baseline. A
// [condition.WaitError] blocks this resource and what comes after it; any other
// error fails the component.
func (m *Managed[T]) Guard(guard func(T) error) *Managed[T] {
	if guard == nil {
		m.problems = append(m.problems, "a guard has no function")
		return m
	}
	m.guards = append(m.guards, guard)
	return m
}

// Extract takes values out of the live object after it was applied.
func (m *Managed[T]) Extract(outputs ...Output[T]) *Managed[T] {
	m.outputs = append(m.outputs, outputs...)
	return m
}

// Health replaces the rule by which the kind decides how the object is doing.
func (m *Managed[T]) Health(rule func(live T, op object.Op) kind.State) *Managed[T] {
	m.health = rule
	return m
}

// Declaration implements [Resource].
func (m *Managed[T]) Declaration() Declaration {
	if m == nil || object.IsNil(m.base) {
		return Declaration{Mode: ModeManage}
	}
	d := Declaration{
		Object:                   m.base,
		Mode:                     ModeManage,
		Gate:                     feature.All(m.gates...),
		Participation:            m.participation,
		Ownership:                m.ownership,
		Yield:                    m.yields,
		Ignore:                   m.ignores,
		ReplaceList:              m.replaceLists,
		Recreate:                 m.recreate,
		GrowStorage:              m.growStorage,
		Independent:              m.independent,
		KeepReconciling:          m.keepReconciling,
		BlockOnForeignController: m.blockOnForeignController,
		RestartOnConfigChange:    m.restartOnConfigChange,
		RestartsFor:              m.restartsFor,
		Warnings:                 m.warnings,
		Layers:                   m.layers,
		ReplaceStuckPods:         m.replaceStuckPods,
		BlockIfNotServed:         m.blockIfNotServed,
		GenerateOnce:             m.generators,
		Suspension:               m.suspension.kindRule(),
		Problems:                 slices.Concat(checkMutations(m.mutations), m.problems, checkOutputs(m.outputs)),
		Guard:                    m.guard,
		Render:                   m.render,
		Extract:                  extractFunc(m.outputs),
		Health:                   healthFunc(m.health),
		Grace:                    graceFunc(m.grace),
		Trace:                    m.renderTrace,
		Origin:                   m.originOf,
		Drain:                    drainFunc(m.drains),
	}
	for _, mut := range m.mutations {
		d.Mutations = append(d.Mutations, Mutation{Name: mut.name, Gate: mut.gate})
		on, err := mut.gate.Enabled()
		switch {
		case mut.cell == nil, !on && err == nil:
		case mut.optional:
			d.Optional = append(d.Optional, mut.cell)
		default:
			d.Reads = append(d.Reads, mut.cell)
		}
	}
	d.Writes = outputCells(m.outputs)
	if m.strict {
		d.Overlaps = m.Overlaps
	}
	return d.Resolve()
}

// IsBaseline reports whether a resource renders nothing but a copy of its baseline, so that a caller
// which only reads the result can do without that copy.
func IsBaseline(r Resource) bool {
	m, ok := r.(interface{ rendersBaseline(as Resource) bool })
	return ok && m.rendersBaseline(r)
}

// rendersBaseline is false for a type that embeds the resource, since that may replace Render.
func (m *Managed[T]) rendersBaseline(as Resource) bool {
	return m != nil && as == Resource(m) && len(m.mutations) == 0
}

func (m *Managed[T]) guard() error {
	for _, guard := range m.guards {
		c, err := clone(m.base)
		if err != nil {
			return err
		}
		if err := guard(c); err != nil {
			return err
		}
	}
	return nil
}

func (m *Managed[T]) render() (object.Object, error) {
	obj, err := clone(m.base)
	if err != nil {
		return nil, err
	}
	for _, mut := range m.mutations {
		on, err := mut.gate.Enabled()
		if err != nil {
			return nil, fmt.Errorf("mutation %q: %w", mut.name, err)
		}
		if !on {
			continue
		}
		if err := mut.run(obj); err != nil {
			return nil, fmt.Errorf("mutation %q: %w", mut.name, err)
		}
	}
	return obj, nil
}

func (m mutation[T]) run(obj T) error {
	switch {
	case m.mutate == nil:
		return errors.New("it has no function")
	case m.cell != nil && !m.optional && !m.cell.IsSet():
		return &condition.WaitError{Message: fmt.Sprintf("waiting for data %q", m.cell.Name())}
	default:
		return m.mutate(obj)
	}
}

// checkMutations returns the mistakes in the declaration of mutations.
func checkMutations[T object.Object](mutations []mutation[T]) []string {
	var problems []string
	seen := map[string]bool{}
	for _, m := range mutations {
		switch {
		case m.name == "":
			problems = append(problems, "a mutation has no name")
		case seen[m.name]:
			problems = append(problems, fmt.Sprintf("two mutations are named %q", m.name))
		}
		seen[m.name] = true
		if m.mutate == nil {
			problems = append(problems, fmt.Sprintf("mutation %q has no function", m.name))
		}
	}
	return problems
}

// checkOutputs returns a problem for each output without a function.
func checkOutputs[T object.Object](outputs []Output[T]) []string {
	var problems []string
	for _, out := range outputs {
		if !IsNilData(out.cell) && out.extract == nil {
			problems = append(problems, fmt.Sprintf("no function extracts data %q", out.cell.Name()))
		}
	}
	return problems
}

func clone[T object.Object](obj T) (T, error) {
	c, ok := obj.DeepCopyObject().(T)
	if !ok {
		return c, fmt.Errorf("copying %T: its DeepCopyObject returns another type", obj)
	}
	return c, nil
}

// typedCopy returns a copy of the live object as its own type, for a rule.
func typedCopy[T object.Object](live object.Object) (T, error) {
	t, err := asType[T](live)
	if err != nil {
		return t, err
	}
	return clone(t)
}

// asType returns the object itself as its own type.
func asType[T object.Object](live object.Object) (T, error) {
	t, ok := live.(T)
	if !ok {
		return t, fmt.Errorf("the live object is a %T, not a %T", live, t)
	}
	return t, nil
}

// extractFunc combines outputs into one function for live objects of any type.
func extractFunc[T object.Object](outputs []Output[T]) func(object.Object) error {
	if len(outputs) == 0 {
		return nil
	}
	return func(live object.Object) error {
		for _, out := range outputs {
			t, err := typedCopy[T](live)
			if err != nil {
				return err
			}
			if err := out.extract(t); err != nil {
				return err
			}
		}
		return nil
	}
}

// healthFunc turns a health rule for one type into one for any object.
func healthFunc[T object.Object](rule func(T, object.Op) kind.State) func(object.Object, object.Op) kind.State {
	if rule == nil {
		return nil
	}
	return func(live object.Object, op object.Op) kind.State {
		t, err := typedCopy[T](live)
		if err != nil {
			return kind.State{Reason: condition.Error, Message: err.Error()}
		}
		return rule(t, op)
	}
}

// outputCells returns the cells that outputs set.
func outputCells[T object.Object](outputs []Output[T]) []Data {
	var cells []Data
	for _, out := range outputs {
		cells = append(cells, out.cell)
	}
	return cells
}
