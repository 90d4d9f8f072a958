// Package certmanager tells which durations cert-manager's webhook refuses although its CRDs allow them.
package certmanager

import (
	"cmp"
	"time"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
)

// Extension returns the kinds of cert-manager with their lints. It has no component types.
func Extension() compose.Extension {
	v1 := runtimeschema.GroupVersion{Group: "cert-manager.io", Version: "v1"}
	return compose.Extension{Kinds: []compose.Kind{
		{GVK: v1.WithKind("Certificate"), Scope: compose.Namespaced, Lints: certificateLints},
		{GVK: v1.WithKind("CertificateRequest"), Scope: compose.Namespaced, Lints: []compose.Lint{lint.Duration("spec.duration")}},
		{GVK: v1.WithKind("Issuer"), Scope: compose.Namespaced, Lints: issuerLints},
		{GVK: v1.WithKind("ClusterIssuer"), Scope: compose.Cluster, Lints: issuerLints},
	}}
}

var issuerLints = []compose.Lint{lint.Duration("spec.acme.solvers.*.waitInsteadOfSelfCheck")}

var certificateLints = []compose.Lint{
	lint.Duration("spec.duration|renewBefore"),
	lint.Rule("spec.duration", "the certificate expires too soon", "write at least 1h", func(v lint.Value) bool {
		d, err := time.ParseDuration(v.Text())
		return err == nil && d < time.Hour
	}),
	lint.Rule("spec.renewBefore", "the renewal is too late or too early", "write at least 5m, and less than duration (2160h by default)", func(v lint.Value) bool {
		d, err := time.ParseDuration(v.Text())
		lifetime, _ := time.ParseDuration(cmp.Or(v.Sibling("duration").Text(), "2160h"))
		return err == nil && (d < 5*time.Minute || lifetime > 0 && d >= lifetime)
	}),
	lint.Rule("spec.renewBefore", "renewBeforePercentage also sets the time of renewal", "keep one of the two",
		func(v lint.Value) bool { return v.Sibling("renewBeforePercentage").IsSet() }),
}
