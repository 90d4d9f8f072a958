package resource

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

// Facts is what is known about the cluster while components are built. The function that builds
// them asks for facts; the runtime fetches unknown ones, calls the function again, and throws away
// the result of the call that asked for them.
//
// Facts is not safe for concurrent use.
type Facts struct {
	scheme     *runtime.Scheme
	known      map[object.Key]object.Object
	asked      []object.Key
	lists      map[object.Query][]object.Object
	queries    []object.Query
	allObjects []object.Object // answers queries without an answer of their own, if allKnown
	allKnown   bool
	serves     func(schema.GroupVersionKind) (bool, error)  // nil means that all kinds are served
	owned      func() (map[object.Key]object.Object, error) // nil means that the owner has no objects
	shared     map[object.Key]bool                          // see SharedFact; false hides an object that does not consent
	denied     map[object.Key]error
	minor      int
	err        error
}

// NewFacts returns facts that answer from known; a nil object means that there is
// none of that key. The map is not changed. Tests use it to build components
// without a cluster.
func NewFacts(scheme *runtime.Scheme, known map[object.Key]object.Object) *Facts {
	return &Facts{scheme: scheme, known: known}
}

// Fact returns a copy of the object of that name, or false if there is none. An
// empty namespace means that the kind is cluster-scoped.
func Fact[T object.Object](facts *Facts, name types.NamespacedName) (T, bool) {
	var none T
	want := object.New[T]()
	gvk, err := object.GVK(facts.scheme, want)
	if err != nil {
		facts.fail(fmt.Errorf("asking for fact %q: %w", name, err))
		return none, false
	}
	obj, ok := facts.lookup(object.Key{GVK: gvk, Namespace: name.Namespace, Name: name.Name})
	if !ok {
		return none, false
	}
	got, err := typedCopy[T](obj)
	if err != nil {
		facts.fail(fmt.Errorf("asking for fact %q: %w", name, err))
		return none, false
	}
	return got, true
}

// Get is [Fact] for a kind without a Go type, whose objects are unstructured.
func (f *Facts) Get(key object.Key) (object.Object, bool) {
	obj, ok := f.lookup(key)
	if ok {
		obj, ok = obj.DeepCopyObject().(object.Object)
	}
	return obj, ok
}

// lookup notes a question, and returns the known object.
func (f *Facts) lookup(key object.Key) (object.Object, bool) {
	if !slices.Contains(f.asked, key) {
		f.asked = append(f.asked, key)
	}
	if visible, shared := f.shared[key]; shared && !visible {
		return nil, false
	}
	obj := f.known[key]
	return obj, !object.IsNil(obj)
}

// FactList returns copies of the objects in a namespace that a label selector chooses,
// such as app=web,tier!=cache, sorted by name. An empty namespace means that the kind is
// cluster-scoped, an empty selector chooses all. Unlike [Fact] it takes the right to list
// the namespace.
func FactList[T object.Object](facts *Facts, namespace, selector string) []T {
	gvk, err := object.GVK(facts.scheme, object.New[T]())
	if err != nil {
		facts.fail(fmt.Errorf("asking for facts in %q: %w", namespace, err))
		return nil
	}
	chosen, err := labels.Parse(selector)
	if err != nil {
		facts.fail(&condition.InvalidError{Field: "facts of kind " + gvk.Kind, Problem: fmt.Sprintf("their selector %q cannot be read: %v", selector, err), Fix: "write one such as app=web,tier!=cache"})
		return nil
	}
	var out []T
	for _, obj := range facts.lookupList(object.Query{GVK: gvk, Namespace: namespace, Selector: chosen.String()}, chosen) {
		got, err := typedCopy[T](obj)
		if err != nil {
			facts.fail(fmt.Errorf("asking for facts in %q: %w", namespace, err))
			return nil
		}
		out = append(out, got)
	}
	slices.SortFunc(out, func(a, b T) int { return cmp.Compare(a.GetName(), b.GetName()) })
	return out
}

// lookupList notes a query, and returns the known objects that it selects.
func (f *Facts) lookupList(q object.Query, chosen labels.Selector) []object.Object {
	if !slices.Contains(f.queries, q) {
		f.queries = append(f.queries, q)
	}
	if _, answered := f.lists[q]; !answered && f.allKnown {
		f.Answer(q, slices.DeleteFunc(slices.Clone(f.allObjects), func(obj object.Object) bool {
			gvk, err := object.GVK(f.scheme, obj)
			return err != nil || gvk != q.GVK || obj.GetNamespace() != q.Namespace || !chosen.Matches(labels.Set(obj.GetLabels()))
		}))
	}
	return f.lists[q]
}

// IsServed reports whether the cluster serves the kind of the object, which the controller has to
// declare. If discovery fails, the pass waits and discards the components, so false always means
// absent. Without a cluster every kind is served, unless [Facts.AnswerServed] says otherwise.
func (f *Facts) IsServed(like object.Object) bool {
	gvk, err := object.GVK(f.scheme, like)
	served := err == nil
	if served && f.serves != nil {
		served, err = f.serves(gvk)
	}
	f.fail(err)
	return served
}

// AnswerServed sets the function that answers [Facts.IsServed].
func (f *Facts) AnswerServed(serves func(schema.GroupVersionKind) (bool, error)) { f.serves = serves }

// ServerMinor returns the minor version that the API server had when the operator started. Without
// a cluster it is 0, which stands for the newest.
func (f *Facts) ServerMinor() int { return f.minor }

// AnswerServerMinor sets what [Facts.ServerMinor] returns.
func (f *Facts) AnswerServerMinor(minor int) { f.minor = minor }

// Owned returns the objects that the operator has made for the owner, as the cache has them. They
// are no copies: neither they nor the map may be changed. It takes no request and no further watch.
func (f *Facts) Owned() map[object.Key]object.Object {
	if f.owned == nil {
		return nil
	}
	owned, err := f.owned()
	f.fail(err)
	return owned
}

// AnswerOwned sets the function that answers [Facts.Owned].
func (f *Facts) AnswerOwned(owned func() (map[object.Key]object.Object, error)) { f.owned = owned }

// AnswerError sets what [Facts.Err] returns: why facts are missing.
func (f *Facts) AnswerError(err error) { f.fail(err) }

// AnswerFrom sets all objects that exist: a query without an answer of its own selects from them.
// It does not change them. It is for tests and other code without a cluster, beside [NewFacts].
func (f *Facts) AnswerFrom(objects []object.Object) { f.allObjects, f.allKnown = objects, true }

// Answer sets the objects that a query finds, which may be none. It does not change them. Tests
// use it beside [NewFacts].
func (f *Facts) Answer(q object.Query, objects []object.Object) {
	if f.lists == nil {
		f.lists = map[object.Query][]object.Object{}
	}
	f.lists[q] = objects
}

// Queries returns the queries that the function made, in order, each once.
func (f *Facts) Queries() []object.Query { return slices.Clone(f.queries) }

// Unanswered returns the queries without a known answer.
func (f *Facts) Unanswered() []object.Query {
	var open []object.Query
	for _, q := range f.queries {
		if _, ok := f.lists[q]; !ok {
			open = append(open, q)
		}
	}
	return open
}

func (f *Facts) fail(err error) {
	if f.err == nil {
		f.err = err
	}
}

// Asked returns the keys that the function asked for, in order, each once.
func (f *Facts) Asked() []object.Key { return slices.Clone(f.asked) }

// Unknown returns the keys that the function asked for and about which nothing is known.
func (f *Facts) Unknown() []object.Key {
	var unknown []object.Key
	for _, key := range f.asked {
		if _, ok := f.known[key]; !ok {
			unknown = append(unknown, key)
		}
	}
	return unknown
}

// Err returns the first question that could not be asked, for example for a type that no scheme
// knows.
func (f *Facts) Err() error { return f.err }
