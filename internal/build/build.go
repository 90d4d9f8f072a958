// Package build builds the components of an owner, and reads the facts that they ask for.
package build

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/redact"
	"github.com/armature-go/armature/resource"
)

// maxRounds is how often components may ask for facts that depend on other facts.
const maxRounds = 10

// Func returns the components of an owner. It depends on nothing but its arguments.
type Func func(owner component.Owner, facts *resource.Facts) ([]component.Component, error)

// For adapts a function for one type of owners. The function gets a copy of the owner, so its
// changes have no effect.
func For[T component.Owner](components func(T, *resource.Facts) ([]component.Component, error)) Func {
	return func(owner component.Owner, facts *resource.Facts) ([]component.Component, error) {
		t, ok := owner.DeepCopyObject().(T)
		if !ok {
			return nil, fmt.Errorf("copying %T: its DeepCopyObject returns another type", owner)
		}
		return components(t, facts)
	}
}

// Reader reads facts.
type Reader interface {
	component.Observer

	// List returns the objects that match a query.
	List(ctx context.Context, q object.Query) ([]object.Object, error)

	// Serves reports whether the cluster serves a kind. It returns an error if it cannot tell.
	Serves(gvk schema.GroupVersionKind) (bool, error)
}

// OwnedLister is a [Reader] that knows the objects of owners. For any other they have none.
type OwnedLister interface {
	ListOwned(ctx context.Context, owner object.Object) ([]object.Object, error)
}

// Builder builds the components of owners of one kind.
type Builder struct {
	Func       Func
	StatusFunc StatusFunc // nil for none
	Scheme     *runtime.Scheme
	Kinds      []schema.GroupVersionKind // components may ask for facts of these kinds, in the namespace of the owner
	Mapper     meta.RESTMapper           // tells which kinds are cluster-scoped; nil without a cluster
	AnyFact    bool                      // components may ask for everything; for simulations, which know no declared kinds
	Minor      int                       // of the API server; 0 means the newest
}

// Components calls the function until it asks for no unknown fact, and returns its last result.
// It adds Secrets among the facts to secrets, and redacts them in errors. A panic of the
// function is a [*PanicError].
func (b *Builder) Components(ctx context.Context, owner component.Owner, reader Reader, secrets *redact.Values) ([]component.Component, error) {
	if err := apply.CheckDecoded("", owner); err != nil {
		return nil, err
	}
	known := newKnownFacts()
	for range maxRounds {
		facts := b.newFacts(ctx, owner, reader, known)
		components, err := b.call(owner, facts)
		if factErr := facts.Err(); factErr != nil {
			return nil, factErr
		}
		if len(facts.Unknown())+len(facts.Unanswered()) == 0 {
			return components, secrets.Error(err)
		}
		err = b.read(ctx, owner, reader, facts, known)
		known.addSecrets(secrets)
		if err != nil {
			return nil, err
		}
	}
	return nil, &condition.InvalidError{
		Field: "components", Problem: fmt.Sprintf("they still ask for new facts after %d rounds", maxRounds), Fix: "ask for facts whose names do not depend on so many others",
	}
}

// newFacts returns the facts for one call of the author's function.
func (b *Builder) newFacts(ctx context.Context, owner component.Owner, reader Reader, known knownFacts) *resource.Facts {
	facts := resource.NewFacts(b.Scheme, known.objects)
	facts.AnswerDenied(known.denied)
	facts.AnswerServerMinor(b.Minor)
	for q, objects := range known.lists {
		facts.Answer(q, objects)
	}
	facts.AnswerServed(func(gvk schema.GroupVersionKind) (bool, error) {
		if err := b.checkKey(owner, object.Key{GVK: gvk, Name: "*"}); err != nil {
			return false, err
		}
		return reader.Serves(gvk)
	})
	if lister, ok := reader.(OwnedLister); ok {
		facts.AnswerOwned(sync.OnceValues(func() (map[object.Key]object.Object, error) { return b.listOwned(ctx, owner, lister) }))
	}
	return facts
}

func (b *Builder) listOwned(ctx context.Context, owner component.Owner, lister OwnedLister) (map[object.Key]object.Object, error) {
	objects, err := lister.ListOwned(ctx, owner)
	owned := make(map[object.Key]object.Object, len(objects))
	for _, obj := range objects {
		key, err := object.KeyOf(b.Scheme, obj)
		if err != nil {
			return nil, err
		}
		owned[key] = obj
	}
	return owned, err
}

func newKnownFacts() knownFacts {
	return knownFacts{map[object.Key]object.Object{}, map[object.Query][]object.Object{}, map[object.Key]error{}}
}

// knownFacts are the facts that components have asked for.
type knownFacts struct {
	objects map[object.Key]object.Object // nil for those that do not exist
	lists   map[object.Query][]object.Object
	denied  map[object.Key]error // shared objects that the operator may not read
}

func (k knownFacts) addSecrets(secrets *redact.Values) {
	for _, obj := range k.objects {
		secrets.AddSecret(obj)
	}
	for _, objects := range k.lists {
		for _, obj := range objects {
			secrets.AddSecret(obj)
		}
	}
}

// read reads the facts that are not known yet.
func (b *Builder) read(ctx context.Context, owner component.Owner, reader Reader, facts *resource.Facts, known knownFacts) (err error) {
	for _, key := range facts.Unknown() {
		checked := key
		if facts.IsShared(key) {
			checked.Namespace = "" // only its kind has to be declared
		}
		if err := b.checkKey(owner, checked); err != nil {
			return err
		}
		known.objects[key], err = reader.Observe(ctx, key)
		if _, denied := errors.AsType[*apply.DeniedError](err); denied && facts.IsShared(key) {
			known.denied[key] = err
		} else if err != nil {
			return err
		}
	}
	for _, q := range facts.Unanswered() {
		if err := b.checkQuery(owner, q); err != nil {
			return err
		}
		if known.lists[q], err = reader.List(ctx, q); err != nil {
			return err
		}
	}
	return nil
}

// PanicError is a panic of the author's function.
type PanicError struct {
	Cause any
	Stack []byte // of the goroutine, for the log; it may contain secrets
}

func (e *PanicError) Error() string {
	return fmt.Sprintf("building the components panicked: %v", e.Cause)
}

func (b *Builder) call(owner component.Owner, facts *resource.Facts) (components []component.Component, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = &PanicError{Cause: cause, Stack: debug.Stack()}
		}
	}()
	return b.Func(owner, facts)
}

// checkKey refuses a fact of an undeclared kind or from another namespace.
func (b *Builder) checkKey(owner component.Owner, key object.Key) error {
	if b.AnyFact {
		return nil
	}
	if !slices.Contains(b.Kinds, key.GVK) {
		return &condition.InvalidError{Field: key.Short(), Problem: "it is asked for as a fact, and its kind is not declared", Fix: "add it to operator.Kinds.Reads"}
	}
	if home := owner.GetNamespace(); home != "" && key.Namespace != "" && key.Namespace != home {
		return &condition.InvalidError{Field: key.Short(), Problem: fmt.Sprintf("it is asked for as a fact in namespace %q, and the owner is in %q", key.Namespace, home), Fix: "ask within the owner's namespace"}
	}
	return nil
}

// checkQuery is checkKey for a query. A query without a namespace could read all of them.
func (b *Builder) checkQuery(owner component.Owner, q object.Query) error {
	err := b.checkKey(owner, object.Key{GVK: q.GVK, Namespace: q.Namespace, Name: "*"})
	if err != nil || b.AnyFact || b.Mapper == nil || q.Namespace != "" || owner.GetNamespace() == "" {
		return err
	}
	mapping, err := b.Mapper.RESTMapping(q.GVK.GroupKind(), q.GVK.Version)
	if err != nil || mapping.Scope.Name() == meta.RESTScopeNameRoot {
		return nil //nolint:nilerr // components wait for a kind that is not served
	}
	return &condition.InvalidError{Field: q.GVK.Kind + " *", Problem: "facts of all namespaces are asked for", Fix: fmt.Sprintf("ask for those in the owner's namespace %q", owner.GetNamespace())}
}

// Matching returns the objects that match a query, for a [Reader] without a cluster.
func Matching(objects map[object.Key]object.Object, q object.Query) ([]object.Object, error) {
	selector, err := labels.Parse(q.Selector)
	if err != nil {
		return nil, err
	}
	var found []object.Object
	for key, obj := range objects {
		if key.GVK == q.GVK && key.Namespace == q.Namespace && selector.Matches(labels.Set(obj.GetLabels())) {
			found = append(found, obj)
		}
	}
	return found, nil
}
