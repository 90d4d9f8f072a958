// Package external keeps things behind a REST API in their desired state.
//
// A [Resource] is such a thing, and a component runs it like any other resource. You write its Sync
// and Remove functions. The package decides when they run, limits the load on each [Server], and
// turns each [Error] into a condition and a retry.
//
// The process may end between any two requests, so Sync has to find what it made before. A
// [Collection] does that for things with a stable key. A [Credential] does it for things whose
// creation is not idempotent, and whose secret the server shows only once.
//
// docs/guides/external.md has a complete example.
package external
