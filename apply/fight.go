package apply

import (
	"cmp"
	"hash/fnv"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

const (
	// fightThreshold is how many times within fightWindow the operator corrects a field, or creates
	// or deletes an object again, with the same desired state, until this counts as a fight with
	// somebody who wants it otherwise.
	fightThreshold = 5
	fightWindow    = 10 * time.Minute

	// The operator waits between two corrections of a contested object, longer each time.
	minBackoff = 30 * time.Second
	maxBackoff = 10 * time.Minute
)

// fightCause says why the operator has to write an object again and again.
type fightCause string

const (
	changedByOthers   fightCause = "changed by others"
	changedByInstance fightCause = "changed by another instance"
	renderedOtherwise fightCause = "rendered otherwise" // from the same inputs
	deletedByOthers   fightCause = "deleted by others"
	createdByInstance fightCause = "created by another instance"
	wantedInTurns     fightCause = "wanted in turns"
	namedOtherwise    fightCause = "named otherwise" // from the same inputs
	statusOverwritten fightCause = "status overwritten"
)

// fightCauses holds for each cause who does what, with placeholders for the field managers and the
// fields, and which action of the operator becomes rarer.
var fightCauses = map[fightCause]struct{ about, rarer string }{
	changedByOthers:   {"{who} keeps changing {what}", "corrected"},
	changedByInstance: {"another instance or version of this operator keeps changing {what}: elect one (--lease-namespace)", "corrected"},
	renderedOtherwise: {"this operator itself renders {what} differently in each pass: sort what comes out of a map, and leave out the time", "updated"},
	deletedByOthers:   {"somebody deletes it as soon as it is made: a policy, a script, or another instance of this operator without a lease (--lease-namespace)", "made again"},
	createdByInstance: {"another instance or version of this operator makes it again: elect one (--lease-namespace)", "deleted"},
	wantedInTurns:     {"this operator itself deletes it and makes it again in turns", "deleted"},
	namedOtherwise:    {"this operator itself makes a {what} of another name in each pass: make names of the owner's, and of nothing that is put together in the order of a map", "made"},
	statusOverwritten: {"its status does not stay as this operator writes it: if another instance or version of it runs, elect one (--lease-namespace)", "written"},
}

// Note tells people what could not be honoured. It has the same words in every pass for as long as it
// holds.
type Note struct {
	Reason  string // in one word, such as Contested
	Message string // what, and what is done instead
	Path    string // of a field that cannot be changed; else empty

	Progress bool // it will resolve itself, so that it is no warning
}

// correction is one field, or the object as a whole, that a write of the operator restores.
type correction struct {
	cause  fightCause
	field  string // empty for the whole object, and where the field is not known
	writer string // the field manager that changed the field; empty if it is not known
}

// fight counts the writes of one kind to one object that somebody undoes.
type fight struct {
	corrections  map[string]int // since then, by field; copies of the fight share it, so it never changes
	since        time.Time      // the first correction or, once they count as a fight, the last
	backoffUntil time.Time      // the next correction has to wait until then; zero if it does not
	cause        fightCause     // empty if it is no fight yet
	about        string         // who does what, for people
	generation   int64          // of the owner: an edit of the owner ends the fight

	deleted deletion // whose object the operator deleted last; empty if it has created one since
	inputs  uint64   // in a fight over names: the inputs of the object that the operator deleted last
}

// deletion says who had made an object that the operator deleted.
type deletion string

const (
	deletedOurs   deletion = "ours"
	deletedTheirs deletion = "another instance's"
)

// endsAt returns when the fight is over if nothing more happens.
func (f fight) endsAt() time.Time {
	if f.backoffUntil.After(f.since) {
		return f.backoffUntil.Add(fightWindow)
	}
	return f.since.Add(fightWindow)
}

// isNearThreshold reports whether the next correction may count as a fight, so that it is worth a
// live read to learn who wrote the object.
func (f fight) isNearThreshold() bool {
	for _, n := range f.corrections {
		if n+1 >= fightThreshold {
			return true
		}
	}
	return false
}

// note describes the fight for people.
func (f fight) note() Note {
	return Note{Reason: "Contested", Message: f.about + "; it is " + fightCauses[f.cause].rarer + " less and less often"}
}

// withCorrections returns the fight with more writes, counted by field: several people who change one
// field each are no fight.
func (f fight) withCorrections(now time.Time, all ...correction) fight {
	if len(f.corrections) == 0 {
		f.since = now
	}
	f.corrections = maps.Clone(f.corrections)
	if f.corrections == nil {
		f.corrections = map[string]int{}
	}
	most := 0
	var over []correction
	for _, c := range all {
		f.corrections[c.field]++
		if n := f.corrections[c.field]; n >= fightThreshold {
			over, most = append(over, c), max(most, n)
		}
	}
	if over != nil {
		f.since, f.backoffUntil = now, now.Add(min(minBackoff<<min(most-fightThreshold, 10), maxBackoff))
		f.cause, f.about = over[0].cause, describeFight(over)
	}
	return f
}

// describeFight says who changes what, for the cause of the first correction.
func describeFight(over []correction) string {
	var fields, writers []string
	for _, c := range over {
		if c.cause != over[0].cause {
			continue
		}
		fields = append(fields, cmp.Or(c.field, "it"))
		if c.writer != "" {
			writers = append(writers, c.writer)
		}
	}
	slices.Sort(writers)
	who := cmp.Or(strings.Join(slices.Compact(writers), " and "), "something")
	if len(fields) > 3 {
		fields = append(fields[:3], "more")
	}
	return strings.NewReplacer("{who}", who, "{what}", strings.Join(fields, ", ")).Replace(fightCauses[over[0].cause].about)
}

// fightKey identifies a fight: the object, and the operation that somebody undoes. Without a name it
// stands for all objects of the kind.
type fightKey struct {
	object.Key

	op object.Op
}

// fights are those over the objects of each owner. Unlike records they outlive the objects.
type fights struct {
	mu      sync.Mutex
	byOwner map[types.UID]map[fightKey]fight
}

func (f *fights) isEmpty(owner types.UID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.byOwner[owner]) == 0
}

// getFight returns a fight that goes on. It is zero if the fight is over, or somebody has edited the
// owner since.
func (a *Applier) getFight(owner object.Object, key object.Key, op object.Op) fight {
	a.fights.mu.Lock()
	defer a.fights.mu.Unlock()
	f, ok := a.fights.byOwner[owner.GetUID()][fightKey{key, op}]
	if !ok || f.generation != owner.GetGeneration() || a.now().After(f.endsAt()) {
		return fight{}
	}
	return f
}

// saveFight stores a fight and drops those of the same owner that are over.
func (a *Applier) saveFight(owner object.Object, key object.Key, op object.Op, f fight) {
	now := a.now()
	f.generation = owner.GetGeneration()
	if f.since.IsZero() {
		f.since = now
	}
	a.fights.mu.Lock()
	defer a.fights.mu.Unlock()
	if a.fights.byOwner == nil {
		a.fights.byOwner = map[types.UID]map[fightKey]fight{}
	}
	all := a.fights.byOwner[owner.GetUID()]
	if all == nil {
		all = map[fightKey]fight{}
		a.fights.byOwner[owner.GetUID()] = all
	}
	maps.DeleteFunc(all, func(_ fightKey, f fight) bool { return now.After(f.endsAt()) })
	all[fightKey{key, op}] = f
}

// isBackingOff reports whether an operation has to wait, because somebody would undo it.
func (a *Applier) isBackingOff(owner object.Object, key object.Key, op object.Op) bool {
	return a.getFight(owner, key, op).backoffUntil.After(a.now()) && owner.GetDeletionTimestamp() == nil
}

// fightNotes returns notes on the fights over an object that go on, and when to look at it again:
// when the operator may correct it next, or when the fight is over.
func (a *Applier) fightNotes(owner object.Object, key object.Key) (notes []Note, again time.Duration) {
	if a.fights.isEmpty(owner.GetUID()) {
		return nil, 0
	}
	now := a.now()
	for _, op := range []object.Op{object.OpCreated, object.OpUpdated, object.OpDeleted} {
		f := a.getFight(owner, key, op)
		if f.cause == "" {
			continue
		}
		notes = append(notes, f.note())
		if left := f.backoffUntil.Sub(now); left > 0 {
			again = shorterDelay(again, left)
		} else {
			again = shorterDelay(again, f.endsAt().Sub(now)+time.Second)
		}
	}
	return notes, again
}

// hashInputs returns a hash of the versions of inputs; 0 if they are not known.
func hashInputs(versions string) uint64 {
	if versions == "" {
		return 0
	}
	h := fnv.New64a()
	_, _ = h.Write([]byte(versions)) // it never fails
	return h.Sum64()
}

// findReapplyCause returns why an object that was applied before has to be applied again, and whether that
// has to wait. The cause is empty if the desired state has changed for a good reason. An operator
// that was found to render different objects from the same inputs is assumed to go on doing so until
// the fight is over, whatever the inputs are.
func (a *Applier) findReapplyCause(req request, current fight) (why fightCause, later bool) {
	switch rec, known := a.records.get(req.owner.GetUID(), req.key); {
	case !known:
	case rec.desired == req.hash:
		why = changedByOthers
	case current.cause == renderedOtherwise, req.inputs != 0 && req.inputs == rec.inputs:
		why = renderedOtherwise
	default:
		return "", false
	}
	return why, a.isBackingOff(req.owner, req.key, object.OpUpdated) || req.options.Recreate && a.isBackingOff(req.owner, req.key, object.OpDeleted)
}

// countUpdate counts an update, after which the object is live.
func (a *Applier) countUpdate(req request, d decision, why fightCause, live *unstructured.Unstructured) {
	known := a.findOwnEntry(req.owner, d.existing) != nil // so that a change by another instance shows
	var corrections []correction
	for _, c := range a.correctedFields(req, d, live) {
		f := correction{cause: why, field: c.Path}
		if why == changedByOthers {
			writer, others := strings.CutPrefix(c.Reason, writtenBy)
			switch {
			case others:
				f.writer = writer
			case known && (c.Reason == desiredChanged || c.Reason == notDesired): // no other manager did
				f.cause = changedByInstance
			}
		}
		corrections = append(corrections, f)
	}
	a.saveFight(req.owner, req.key, object.OpUpdated, a.getFight(req.owner, req.key, object.OpUpdated).withCorrections(a.now(), corrections...))
}

// correctedFields returns the fields that an update has changed: one without a path if they are not
// known.
func (a *Applier) correctedFields(req request, d decision, live *unstructured.Unstructured) []FieldChange {
	managers, err := a.fieldManagers(req.owner, d.existing)
	if err != nil {
		return []FieldChange{{}}
	}
	before, err := runtime.DefaultUnstructuredConverter.ToUnstructured(d.existing)
	if err != nil {
		return []FieldChange{{}}
	}
	if changes := diff(req.key, d.payload.tree, before, live.Object, managers); len(changes) > 0 {
		return changes
	}
	return []FieldChange{{}}
}

// withoutName returns the key of a fight over the names of objects.
func withoutName(key object.Key) object.Key {
	key.Name = ""
	return key
}

// checkCreationBackoff returns an error if the creation of the object has to wait. Last is the record of one
// that somebody else has deleted, if there was any.
func (a *Applier) checkCreationBackoff(req request, last record) error {
	if err := a.contestedError(req.owner, req.key, object.OpCreated); err != nil {
		return err
	}
	if _, known := a.records.get(req.owner.GetUID(), req.key); known || last.uid != "" {
		return nil
	}
	return a.contestedError(req.owner, withoutName(req.key), object.OpCreated)
}

// countCreation counts a creation, if the object existed before, or if the operator has deleted an
// object of another name that it had made from the same inputs.
func (a *Applier) countCreation(req request, last record) {
	removal := a.getFight(req.owner, req.key, object.OpDeleted)
	_, known := a.records.get(req.owner.GetUID(), req.key)
	switch ours := removal.deleted; {
	case ours != "":
		removal.deleted = ""
		if ours == deletedOurs {
			removal = removal.withCorrections(a.now(), correction{cause: wantedInTurns})
		}
		a.saveFight(req.owner, req.key, object.OpDeleted, removal)
	case known || last.uid != "":
		a.saveFight(req.owner, req.key, object.OpCreated, a.getFight(req.owner, req.key, object.OpCreated).withCorrections(a.now(), correction{cause: deletedByOthers}))
	default:
		names := a.getFight(req.owner, withoutName(req.key), object.OpCreated)
		if req.inputs != 0 && req.inputs == names.inputs {
			a.saveFight(req.owner, withoutName(req.key), object.OpCreated, names.withCorrections(a.now(), correction{cause: namedOtherwise, field: req.key.GVK.Kind}))
		}
	}
}

// countRemoval drops the record of an object that is no longer the owner's, and counts its deletion if
// another instance had made it.
func (a *Applier) countRemoval(owner, live object.Object, key object.Key, op object.Op) {
	rec, known := a.records.get(owner.GetUID(), key)
	a.records.remove(owner.GetUID(), key)
	if op != object.OpDeleted || owner.GetDeletionTimestamp() != nil {
		return
	}
	f := a.getFight(owner, key, object.OpDeleted)
	if f.deleted != "" || known && rec.uid != live.GetUID() {
		f = f.withCorrections(a.now(), correction{cause: createdByInstance})
		f.deleted = deletedTheirs
	} else {
		f.deleted = deletedOurs
	}
	a.saveFight(owner, key, object.OpDeleted, f)
	if rec.inputs != 0 {
		names := a.getFight(owner, withoutName(key), object.OpCreated)
		names.inputs = rec.inputs
		a.saveFight(owner, withoutName(key), object.OpCreated, names)
	}
}

// ContestedError says that a write has to wait, because somebody undoes it each time. It wraps a
// [*condition.WaitError].
type ContestedError struct {
	Key  object.Key // of the object; without a name if the name is what differs each time
	Note Note

	wait condition.WaitError
}

func (e *ContestedError) Error() string { return e.wait.Error() }

func (e *ContestedError) Unwrap() error { return &e.wait }

// contestedError returns the error for an operation that has to wait; nil if it does not.
func (a *Applier) contestedError(owner object.Object, key object.Key, op object.Op) error {
	if !a.isBackingOff(owner, key, op) {
		return nil
	}
	f := a.getFight(owner, key, op)
	return &ContestedError{Key: key, Note: f.note(), wait: *condition.NewWait(f.note().Message, f.backoffUntil.Sub(a.now()))}
}
