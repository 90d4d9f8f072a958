package kind

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

// Category says what it means that an object is ready.
type Category string

// The categories of kinds.
const (
	Workload    Category = "workload"    // its pods run and go on running
	Task        Category = "task"        // its pods run to an end
	Integration Category = "integration" // somebody else provides what it asks for
	Static      Category = "static"      // it is there, which is all
)

// Scope says where objects of a kind live.
type Scope string

// The scopes of kinds.
const (
	Namespaced Scope = "namespaced"
	Cluster    Scope = "cluster"
)

// State is the answer of a rule about an object. The zero State means no answer.
type State struct {
	Reason  condition.Reason
	Message string // for people, without the object's name; may be empty
}

// SuspendAction says what suspension does to an object. The zero value leaves the object alone.
type SuspendAction string

// What suspension does to an object that takes part.
const (
	Keep   SuspendAction = "keep"   // stays as it is
	Scale  SuspendAction = "scale"  // stays, without pods
	Pause  SuspendAction = "pause"  // stays, and starts no more work
	Delete SuspendAction = "delete" // is deleted once it is suspended, and created again on resumption
)

// Suspension says how to suspend objects of a kind.
type Suspension struct {
	How SuspendAction

	// Mutate changes the desired object into its suspended form; nil changes nothing.
	// It is given a copy that it may change, typed or unstructured.
	Mutate func(desired object.Object) error

	// Status returns how far the live object is: Suspending or Suspended. It is set
	// for every action but the zero one.
	Status func(live object.Object) State

	// Spares reports whether suspension leaves this live object alone, because it has finished
	// and would run again if suspension deleted it. Nil means never.
	Spares func(live object.Object) bool
}

// Kind describes how to treat objects of one kind. Rules take the live object as its Go type or as
// *unstructured.Unstructured, and return Error for anything else. They change nothing, and are
// safe for concurrent use.
type Kind struct {
	GVK      schema.GroupVersionKind
	Category Category
	Scope    Scope
	Means    string // says in the documentation when an object is ready

	// Health returns whether the live object is as desired, given what this pass did to it.
	// Nil, or a zero State, means that nobody has to wait for it.
	Health func(live object.Object, op object.Op) State

	// Grace returns how bad it is that the object is not ready when the grace period is over:
	// Healthy, Degraded or Down. It returns Healthy only if Health is ready. Nil means that
	// the kind has no such rule.
	Grace func(live object.Object) State

	Suspend Suspension

	// Foreground deletes objects in the foreground: each exists until its pods are gone.
	// Otherwise the object goes first, and one that is created again under its name works
	// beside the old pods until these have ended.
	Foreground bool

	// Immutable are paths of fields that nobody can change after creation, with everything
	// below them, in addition to those that the library knows: for example because of the rule
	// self == oldSelf in a CustomResourceDefinition. [object.ParsePath] reads them. They can
	// name a list, but no field in its items.
	Immutable []string

	// Expires is the path of the field that lets an object delete itself some time after it has
	// finished; empty if there is none.
	Expires string
}

// Table is a set of rows, one for each kind. It never changes, and is safe for
// concurrent use; a nil Table is empty.
type Table struct {
	rows  map[schema.GroupVersionKind]Kind
	fixed map[schema.GroupVersionKind]*ruleTree // of rows with immutable fields of their own
	added map[schema.GroupVersionKind]bool      // rows that are not those of Builtin
}

// Builtin returns the table of the kinds that the library knows.
func Builtin() *Table {
	t := (*Table)(nil).With(builtin()...)
	clear(t.added)
	return t
}

// IsBuiltin reports whether [Table.Find] returns a row of the library. Its health and grace rules
// never change the object that they judge.
func (t *Table) IsBuiltin(gvk schema.GroupVersionKind) bool { return t == nil || !t.added[gvk] }

// Lookup returns the row of exactly this group, version and kind, and whether there
// is one. What a missing row means is the caller's decision; see [Table.Find].
func (t *Table) Lookup(gvk schema.GroupVersionKind) (Kind, bool) {
	if t == nil {
		return Kind{}, false
	}
	k, ok := t.rows[gvk]
	return k, ok
}

// Find returns the row of a kind. For a kind without one it returns a row that judges objects by
// their own conditions, as most custom resources have them. Such a row has no category and no
// scope, and suspension leaves its objects alone.
func (t *Table) Find(gvk schema.GroupVersionKind) Kind {
	if k, ok := t.Lookup(gvk); ok {
		return k
	}
	return Kind{GVK: gvk, Means: meansReady, Health: conditionHealth}
}

// CheckExpiry returns an [*object.PayloadError] for an object that deletes itself although it
// should exist: the operator would create it again, and it would do its work again, for ever.
func (t *Table) CheckExpiry(gvk schema.GroupVersionKind, tree map[string]any) error {
	k, _ := t.Lookup(gvk)
	if k.Expires == "" {
		return nil
	}
	if value, _, _ := unstructured.NestedFieldNoCopy(tree, strings.Split(k.Expires, ".")...); value == nil {
		return nil
	}
	return &object.PayloadError{
		Path:    k.Expires,
		Problem: "lets the " + gvk.Kind + " delete itself once it has ended, so that the operator creates it again and it runs again",
		Fix:     "leave the field out, and delete the " + gvk.Kind + " with resource.Remove when nobody needs it any more",
	}
}

// With returns a table with additional rows. A row replaces the whole existing row of its kind; of
// two for one kind the last one counts. It panics if a row names an immutable field that cannot be
// read.
func (t *Table) With(rows ...Kind) *Table {
	out := &Table{rows: map[schema.GroupVersionKind]Kind{}, fixed: map[schema.GroupVersionKind]*ruleTree{}, added: map[schema.GroupVersionKind]bool{}}
	if t != nil {
		maps.Copy(out.rows, t.rows)
		maps.Copy(out.added, t.added)
		maps.Copy(out.fixed, t.fixed)
	}
	for _, k := range rows {
		out.rows[k.GVK], out.added[k.GVK] = k, true
		delete(out.fixed, k.GVK)
		if len(k.Immutable) > 0 {
			out.fixed[k.GVK] = rulesOf(k)
		}
	}
	return out
}

// Kinds returns the rows sorted by group, kind and version.
func (t *Table) Kinds() []Kind {
	if t == nil {
		return nil
	}
	return slices.SortedFunc(maps.Values(t.rows), func(a, b Kind) int {
		return cmp.Or(
			cmp.Compare(a.GVK.Group, b.GVK.Group),
			cmp.Compare(a.GVK.Kind, b.GVK.Kind),
			cmp.Compare(a.GVK.Version, b.GVK.Version),
		)
	})
}
