// Command bench-compose measures what it costs to build documents into custom resources.
//
// It writes applications of four components each, has them built and checked by one process
// from a cold start, and has kustomize build the objects that came out. It does the same for
// stacks of a web service, a route, a database and network policies, also with Helm, and with
// ten times as many.
//
//	bench-compose -armature bin/armature -kustomize bin/kustomize
//
// It prints a table and writes the figures to a file. That every object was checked against
// its definition is counted, with a mistake in each that only the definition can tell. It
// fails if a count is wrong, and asserts nothing about time.
package main
