// Package engine builds the resources of Flux and Argo CD.
package engine

import (
	"maps"
	"regexp"
	"strings"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/schema"
)

// Interval is how often Flux reconciles by default.
const Interval = "60m"

// MaxName limits the names of resources, which both engines use as label values.
const MaxName = 63

var apiVersions = map[string]string{
	"Application":    "argoproj.io/v1alpha1",
	"GitRepository":  "source.toolkit.fluxcd.io/v1",
	"HelmRelease":    "helm.toolkit.fluxcd.io/v2",
	"HelmRepository": "source.toolkit.fluxcd.io/v1",
	"Kustomization":  "kustomize.toolkit.fluxcd.io/v1",
	"OCIRepository":  "source.toolkit.fluxcd.io/v1",
}

// New returns a resource in the namespace of the engine.
func New(g compose.GitOps, kind, name string, spec map[string]any) *compose.Object {
	return &compose.Object{Scope: compose.Namespaced, Tree: map[string]any{
		"apiVersion": apiVersions[kind], "kind": kind,
		"metadata": map[string]any{"name": name, "namespace": g.Namespace}, "spec": OmitEmpty(spec),
	}}
}

// OmitEmpty removes the fields that are nil or an empty string, and returns its argument.
func OmitEmpty(fields map[string]any) map[string]any {
	maps.DeleteFunc(fields, func(_ string, value any) bool { return value == nil || value == "" })
	return fields
}

// Reference returns the reference to a source of Flux in the same namespace.
func Reference(source *compose.Object) map[string]any {
	return map[string]any{"kind": source.GVK().Kind, "name": source.Name()}
}

// IsOCI reports whether a URL names an OCI repository.
func IsOCI(address string) bool { return strings.HasPrefix(address, "oci://") }

// OCIRef returns the field ref of an OCIRepository for a tag or a digest.
func OCIRef(version string) map[string]any {
	if strings.HasPrefix(version, "sha256:") {
		return map[string]any{"digest": version}
	}
	return map[string]any{"tag": version}
}

// NewApplication returns an Application of Argo CD that syncs a source into a namespace of its own
// cluster. Of the settings it reads prune and suspend.
func NewApplication(g compose.GitOps, name, namespace string, source, settings map[string]any) *compose.Object {
	prune := Prunes(settings)
	policy := map[string]any{"syncOptions": []any{"ServerSideApply=true"}}
	if suspend, _ := settings["suspend"].(bool); !suspend {
		policy["automated"] = map[string]any{"prune": prune, "selfHeal": true}
	}
	o := New(g, "Application", name, map[string]any{
		"project": g.Project, "source": OmitEmpty(source), "syncPolicy": policy,
		"destination": map[string]any{"server": "https://kubernetes.default.svc", "namespace": namespace},
	})
	if metadata, ok := o.Tree["metadata"].(map[string]any); ok && prune {
		metadata["finalizers"] = []any{"resources-finalizer.argocd.argoproj.io/foreground"}
	}
	return o
}

// Prunes returns the setting prune, which is true by default.
func Prunes(settings map[string]any) bool {
	prune, isSet := settings["prune"].(bool)
	return prune || !isSet
}

var durationPattern = regexp.MustCompile(`^([0-9]{1,6}(\.[0-9]+)?(ms|s|m|h))+$`)

// CheckDurations reports the durations among properties that Flux cannot read.
func CheckDurations(properties map[string]any) schema.Problems {
	var problems schema.Problems
	for _, name := range []string{"interval", "retryInterval", "timeout"} {
		if text, ok := properties[name].(string); ok && !durationPattern.MatchString(text) {
			problems = append(problems, schema.Problem{Code: schema.ValueFormat, Path: schema.At(name), Message: "this is no duration", Hint: "write one such as 30s, 10m or 1h"})
		}
	}
	return problems
}

// WarnOfFluxFields warns of those named properties that are set, for a build with Argo CD.
func WarnOfFluxFields(properties map[string]any, names ...string) schema.Problems {
	var problems schema.Problems
	for _, name := range names {
		if properties[name] != nil {
			problems = append(problems, schema.Problem{
				Code: schema.DeliveryIgnored, Severity: schema.SeverityWarning, Path: schema.At(name),
				Message: "an Application of Argo CD has no such setting", Hint: "leave it out, unless the document is also built for Flux",
			})
		}
	}
	return problems
}
