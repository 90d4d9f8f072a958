// Package raw answers: which objects did somebody write out in full?
//
// The component types passthrough, for one object, and manifests, for a text with many,
// reach every field of every kind and check none by themselves. The build does: scope,
// definition and policy hold for these objects as for all others. What the server keeps
// for itself, such as status and uid, is left out.
//
// The same checks apply to the type crd, and to a helmchart that the build renders. Other charts,
// and the type oci, become resources of Flux or Argo CD, so the build never sees their objects.
package raw
