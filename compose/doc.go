// Package compose answers: which objects does this document mean?
//
//	text ──Registry.Read──▶ Application, ClusterProfile, EnvironmentPolicy, CapabilityDefinition, kinds of a rule
//	Application ──Registry.Build──▶ objects, each with its origin, and all problems
//
// A build goes through its steps in this order: documents of other kinds become
// applications; components are lowered, that is rewritten by rules until no rule has
// anything to say; each component is read by its [Handler] into objects; the policy sets defaults and refuses; traits change and add
// objects; all objects together are checked against the policy once more, against the
// definitions of their kinds, and against each other. A [Synthesizer] adds what follows from a
// whole application, such as network policies.
//
// What types of components there are is data of a [Registry], which refuses conflicts
// when the program starts. Problems are values with the place that the author wrote;
// one run tells all of them. Handlers and rules are pure: they see the element, its
// document and what the platform says, and no file, clock or cluster. What becomes of
// the objects is no business of this package.
//
// A [Kind] of this package is what a build checks in the objects of a kind. How an operator treats
// live objects is kind.Kind; a component type for one custom resource is kinds.Kind.
package compose
