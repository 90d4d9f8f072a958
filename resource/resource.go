package resource

import (
	"time"

	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/object"
)

// Resource is one object that a component has something to say about.
type Resource interface {
	// Declaration has no side effects, and callers may call it often.
	Declaration() Declaration
}

var (
	_ Resource = (*Managed[object.Object])(nil)
	_ Resource = (*Observed[object.Object])(nil)
	_ Resource = (*Removed[object.Object])(nil)
	_ Resource = (*Released[object.Object])(nil)
)

// Mode is what is meant by naming an object.
type Mode string

// The modes.
const (
	ModeManage  Mode = "manage"
	ModeObserve Mode = "observe"
	ModeRemove  Mode = "remove"
	ModeRelease Mode = "release"
	ModeDrive   Mode = "drive" // of a component.Driven, whose object only names it
)

// Participation says whether the health of an object counts for its component.
type Participation string

// The participations. An error and a blocked guard count in both.
const (
	Required  Participation = "required"
	Auxiliary Participation = "auxiliary"
)

// Absence says what it means if an observed object does not exist.
type Absence string

// The absences.
const (
	AbsenceFails   Absence = "fails"   // an error
	AbsenceBlocks  Absence = "blocks"  // wait for it, and hold back the resources after it
	AbsenceIgnored Absence = "ignored" // go on without it
)

// Declaration is everything a resource says about itself.
type Declaration struct {
	Object                   object.Object // baseline: its name and namespace are the identity; nil if there is none
	Mode                     Mode
	Gate                     feature.Gate // off means: the managed object should not exist
	Participation            Participation
	Ownership                object.Ownership
	Yield, Ignore            []object.Path // fields that the operator leaves to others once they set them, or always
	ReplaceList              []object.Path // lists that the operator may replace as a whole
	Recreate                 bool          // delete it and create it again where it cannot be changed
	GrowStorage              bool          // let its claims grow as its claim templates do
	Absence                  Absence       // of observed objects
	Independent              bool          // neither held back by resources before it, nor holding back those after it
	KeepReconciling          bool          // keep it up to date while the component is suspended
	BlockOnForeignController bool          // wait, rather than fail, while another owner controls the object
	BlockIfNotServed         bool          // wait, rather than leave it out, while the cluster does not serve its optional kind
	RestartOnConfigChange    bool          // replace its pods when a ConfigMap or Secret that they read changes
	ReplaceStuckPods         bool          // delete outdated pods that are not ready and block its rollout
	DeleteClaims             bool          // delete the claims that it has made before it is removed
	Suspension               *kind.Suspension
	GenerateOnce             []Generator // fields whose values are generated once
	Reads                    []Data      // cells that its mutations wait for
	Optional                 []Data      // cells that its mutations use if they are set
	Writes                   []Data      // cells that Extract sets
	Mutations                []Mutation
	Problems                 []string          // mistakes in the declaration itself
	Warnings                 map[string]string // messages for the user, by reason

	RestartsFor func(kind, name, key string) bool // selects the values that count for RestartOnConfigChange; nil means all
	Layers      func() merge.Trace                // returns where its configuration comes from; nil if that is not known

	// Deprecated: use ReplaceList.
	Whole []object.Path
	// Deprecated: use GenerateOnce.
	Seeds []Generator
	// Deprecated: use KeepReconciling.
	Restless bool
	// Deprecated: use BlockOnForeignController.
	Concede bool

	Overlaps func() []string // returns the overlaps of its mutations, if they are mistakes; else nil

	Guard   func() error                                                               // a wait holds back this resource and those after it
	Render  func() (object.Object, error)                                              // returns a new object: the baseline with the mutations that are on
	Extract func(live object.Object) error                                             // sets the cells in Writes
	Health  func(live object.Object, op object.Op) kind.State                          // nil means the rule of the kind
	Grace   func(live object.Object) kind.State                                        // nil means the rule of the kind
	Drain   func(live object.Object, now time.Time) (changed object.Object, err error) // returns the next change before a deletion, a wait, or neither; nil if the object needs no drain
	Trace   func() object.Trace                                                        // returns the steps of Render, up to the one that fails
	Origin  func(path string) string                                                   // returns the step that set the value at a path of the rendered object: "the baseline", `mutation "x"`; empty if it cannot tell
}

// Mutation is the part of a mutation that can be shown.
type Mutation struct {
	Name string
	Gate feature.Gate
}

// Data is a [Cell] of any type.
type Data interface {
	Name() string
	IsSet() bool
	Clear()
	isNil() bool
}

// IsNilData reports whether a cell is missing: nil, or a nil pointer to a cell.
func IsNilData(d Data) bool { return d == nil || d.isNil() }
