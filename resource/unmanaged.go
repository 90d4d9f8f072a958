package resource

import (
	"time"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

// Observed is somebody else's object, which is read and reported on.
type Observed[T object.Object] struct {
	base          T
	absence       Absence
	participation Participation
	outputs       []Output[T]
	health        func(T, object.Op) kind.State
	grace         func(T) kind.State
	independent   bool
}

// Observe declares that the object matters to the component but belongs to
// somebody else. Only its name and namespace are used. If it does not exist the
// component fails, unless a modifier says otherwise; the last one counts.
func Observe[T object.Object](base T) *Observed[T] {
	return &Observed[T]{base: base, absence: AbsenceFails, participation: Required}
}

// BlockOnAbsence waits for the object, and holds back what comes after it.
func (o *Observed[T]) BlockOnAbsence() *Observed[T] {
	o.absence = AbsenceBlocks
	return o
}

// IgnoreIfAbsent goes on without the object.
func (o *Observed[T]) IgnoreIfAbsent() *Observed[T] {
	o.absence = AbsenceIgnored
	return o
}

// Extract takes values out of the object once it is read.
func (o *Observed[T]) Extract(outputs ...Output[T]) *Observed[T] {
	o.outputs = append(o.outputs, outputs...)
	return o
}

// Declaration implements [Resource].
func (o *Observed[T]) Declaration() Declaration {
	if o == nil || object.IsNil(o.base) {
		return Declaration{Mode: ModeObserve}
	}
	return Declaration{
		Object:        o.base,
		Mode:          ModeObserve,
		Participation: o.participation,
		Absence:       o.absence,
		Independent:   o.independent,
		Problems:      checkOutputs(o.outputs),
		Writes:        outputCells(o.outputs),
		Extract:       extractFunc(o.outputs),
		Health:        healthFunc(o.health),
		Grace:         graceFunc(o.grace),
	}
}

// Removed is an object that should not exist.
type Removed[T object.Object] struct {
	base         T
	ownership    object.Ownership
	drains       []func(T, time.Time) error
	wait         error
	deleteClaims bool
}

// Remove declares that the object should not exist. It is deleted if it is the
// owner's; somebody else's object of the same name is left alone.
func Remove[T object.Object](base T) *Removed[T] { return &Removed[T]{base: base} }

// Declaration implements [Resource].
func (r *Removed[T]) Declaration() Declaration {
	if r == nil || object.IsNil(r.base) {
		return Declaration{Mode: ModeRemove}
	}
	d := Declaration{Object: r.base, Mode: ModeRemove, Participation: Required, Ownership: r.ownership, Drain: drainFunc(r.drains), DeleteClaims: r.deleteClaims}
	if r.wait != nil {
		d.Guard = func() error { return r.wait }
	}
	return d
}

// Postpone keeps the object for now, and blocks the component with the message. A plan lists the
// deletion after it. An empty message postpones nothing.
func (r *Removed[T]) Postpone(message string) *Removed[T] {
	if message != "" {
		r.wait = &condition.WaitError{Message: message}
	}
	return r
}

// DeleteClaims deletes the claims that a StatefulSet has made, with their data: after its drain,
// and before the set itself. Declare PersistentVolumeClaim in operator.Kinds.Owns.
func (r *Removed[T]) DeleteClaims() *Removed[T] {
	r.deleteClaims = true
	return r
}

// Released is an object that the operator gives up.
type Released[T object.Object] struct {
	base      T
	ownership object.Ownership
}

// Release declares that the object is no longer the owner's. It stays as it is,
// and outlives the owner.
func Release[T object.Object](base T) *Released[T] { return &Released[T]{base: base} }

// Declaration implements [Resource].
func (r *Released[T]) Declaration() Declaration {
	if r == nil || object.IsNil(r.base) {
		return Declaration{Mode: ModeRelease}
	}
	return Declaration{Object: r.base, Mode: ModeRelease, Participation: Required, Ownership: r.ownership}
}
