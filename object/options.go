package object

import (
	"errors"

	"github.com/armature-go/armature/redact"
)

// Ownership says how an owner owns a managed object.
type Ownership string

// The ownerships.
const (
	Controlled Ownership = ""        // by a controller reference: the garbage collector deletes the object with its owner
	Tracked    Ownership = "tracked" // by labels, where a reference is not allowed: a finalizer keeps the owner until the object is deleted
	Shared     Ownership = "shared"  // by one of several references: the garbage collector deletes the object with its last owner
)

// ApplyOptions say how to apply an object, beyond what is in it. The zero value is for an
// object whose every declared field belongs to its owner.
type ApplyOptions struct {
	Ownership    Ownership
	Yield        []Path      // fields that we set until somebody else sets them
	Ignore       []Path      // fields that we never set
	ReplaceList  []Path      // lists that we replace as a whole where an item of somebody else keeps ours from being applied
	GenerateOnce []Generator // fields whose values are generated once
	Recreate     bool        // delete the object and create it again where it cannot be changed as desired
	Suspended    bool        // its component is suspended: no field is yielded, and a field that nobody declares afterwards gets back the value from before

	Tree map[string]any // the object as [Tree] returns it, if the caller has that already; nil if not. The caller must not use it any more

	Digest string // of the object, its component and these options, by which the applier recognizes them without a tree; empty for none

	Inputs string // versions of all that the object was rendered from, to find code that renders something else from the same inputs; empty if they are not known

	Revision string // like Inputs, but without exception, so that the object need not be rendered again while it stays; empty for none

	DrainBeforeDelete bool // the object carries a mark that it has to be drained before it is deleted
	GrowStorage       bool // let claims grow as its claim templates do; see [resource.Managed.GrowStorage]
	WaitForClaims     bool // add no pod whose former claim is still being deleted, as with GrowStorage

	Secrets *redact.Values // values that notes about the object must not show; nil for none

	// Deprecated: use ReplaceList.
	Whole []Path
	// Deprecated: use GenerateOnce.
	Seeds []Generator
	// Deprecated: use Suspended.
	AtRest bool
	// Deprecated: use DrainBeforeDelete.
	Drained bool
}

// Generator generates the value of a field that has none yet.
type Generator struct {
	Path     Path
	Generate func() (any, error) // returns a string, or bytes, which are stored in base64
}

// ResolveOptions returns the options of one call that takes them as its last parameter, and the
// zero value if the caller gives none. To give several is an error: nothing says which of
// them counts. Each deprecated field and the one that has replaced it hold the same value.
func ResolveOptions(given ...ApplyOptions) (ApplyOptions, error) {
	if len(given) == 0 {
		return ApplyOptions{}, nil
	}
	if len(given) > 1 {
		return ApplyOptions{}, errors.New("several object.ApplyOptions are given for one object; put all fields into one")
	}
	o := given[0]
	if len(o.ReplaceList) == 0 {
		o.ReplaceList = o.Whole
	}
	if len(o.GenerateOnce) == 0 {
		o.GenerateOnce = o.Seeds
	}
	o.Suspended, o.DrainBeforeDelete = o.Suspended || o.AtRest, o.DrainBeforeDelete || o.Drained
	o.Whole, o.Seeds, o.AtRest, o.Drained = o.ReplaceList, o.GenerateOnce, o.Suspended, o.DrainBeforeDelete
	return o, nil
}
