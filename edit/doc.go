// Package edit answers: how is one item of a list or map of an object changed, and
// nothing else?
//
//	Ensure(&c.Env, corev1.EnvVar{…})        the item of that key is so, in its place or at the end
//	RemoveNamed(&c.Env, "DEBUG")            the item of that key is gone
//	Put(&d.Labels, "team", "shop")          the same for a map, also for a nil one
//	Containers(&pod, Named("web"), change)  the containers that a selector matches are changed
//
// What identifies an item is one table for all types (key.go); a type that is not in
// it does not compile. Each function can be repeated: what is so stays so. None of them
// panics, and none writes into memory that another object may share: a list or map that
// changes is replaced by a new one.
//
// A mutation is a plain function over a typed object, so what is as good without help
// is a plain assignment: replicas, probes, a selector. The guide docs/guides/mutations.md
// has examples and links to recipes. There is nothing to record, to apply or to build.
//
// No function here may be used on an object that another goroutine uses.
package edit
