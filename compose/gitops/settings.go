package gitops

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/engine"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/merge"
	"github.com/armature-go/armature/schema"
)

// The types of the entries and traits that layouts read from a result.
const (
	reconciliationType = "reconciliation"
	healthCheckType    = "health-check"
	patchesType        = "fluxcd-patches"
	postBuildType      = "fluxcd-postbuild"
)

// Extension has the policy entries reconciliation and health-check, and the traits fluxcd-patches,
// fluxcd-postbuild and prune-protection.
func Extension() compose.Extension {
	return compose.Extension{
		Entries: []compose.EntryHandler{reconciliation{}, healthCheck{}},
		Traits:  []compose.TraitHandler{patches{}, postBuild{}, pruneProtection{}},
	}
}

type reconciliation struct{}

func (reconciliation) About() compose.About {
	return property.About(reconciliationType, "how Flux or Argo CD reconciles the application", property.Fields{
		"name":          property.String("the name of its directory and of the engine's resources; that of the application by default"),
		"interval":      property.String("how often Flux reconciles; " + engine.Interval + " by default"),
		"retryInterval": property.String("how soon Flux tries again after a failure"),
		"timeout":       property.String("how long Flux waits"),
		"prune":         {Type: schema.Boolean, Description: "whether objects that leave the application are deleted", Default: true},
		"wait":          property.Boolean("whether Flux waits for all objects instead of the health checks"),
		"force":         property.Boolean("whether Flux recreates objects whose immutable fields change"),
		"suspend":       property.Boolean("whether the engine stops reconciling"),
	})
}

func (reconciliation) Apply(e compose.Entry, _ *compose.Application) (compose.Ordering, schema.Problems) {
	problems := engine.CheckDurations(e.Properties)
	if name, ok := e.Properties["name"].(string); ok && len(validation.IsDNS1123Subdomain(name)) > 0 {
		problems = append(problems, schema.Problem{Code: schema.ValueFormat, Path: schema.At("name"), Message: "no object can have this name", Hint: "use lower case letters, digits, - and ."})
	}
	return compose.Ordering{}, problems
}

// foldSettings lays the reconciliation entries of an application over the defaults.
func foldSettings(r compose.Result) map[string]any {
	layers := []merge.Layer{{Value: map[string]any{"name": r.Application.Name, "interval": engine.Interval, "prune": true}}}
	for _, e := range r.Entries {
		if e.Type == reconciliationType {
			layers = append(layers, merge.Layer{Value: e.Properties})
		}
	}
	folded, _, _ := merge.Fold(merge.Rules{}, layers...) // the schema allows only scalars
	settings, _ := folded.(map[string]any)
	return settings
}

// Prunes reports whether objects that leave an application may be deleted.
func Prunes(r compose.Result) bool { return engine.Prunes(foldSettings(r)) }

type healthCheck struct{}

func (healthCheck) About() compose.About {
	return property.About(healthCheckType, "an object that Flux waits for, besides the workloads", property.Fields{
		"component":  property.Required(property.String("the component that is not ready without the object")),
		"apiVersion": property.Required(property.String("the group and version of the object")),
		"kind":       property.Required(property.String("its kind")),
		"name":       property.Required(property.String("its name")),
		"namespace":  property.String("its namespace; that of the application by default, and empty for none"),
	})
}

func (healthCheck) Apply(e compose.Entry, _ *compose.Application) (compose.Ordering, schema.Problems) {
	component, _ := e.Properties["component"].(string)
	return compose.Ordering{After: map[string][]string{component: nil}}, nil // so that the build checks the name
}

type patches struct{}

func (patches) About() compose.About {
	target := property.Fields{}
	for _, name := range []string{"group", "version", "kind", "name", "namespace", "labelSelector", "annotationSelector"} {
		target[name] = property.String("selects objects by " + name)
	}
	return property.About(patchesType, "patches that Flux applies to the component's bundle", property.Fields{
		"patches": property.Required(property.Objects("the patches", property.Fields{
			"patch":  property.Required(property.String("a strategic merge patch or a JSON patch")),
			"target": property.Object("the objects to patch", target),
		})),
	})
}

func (patches) Apply(compose.TraitInput) ([]*compose.Object, schema.Problems) { return nil, nil }

type postBuild struct{}

func (postBuild) About() compose.About {
	return property.About(postBuildType, "variables that Flux substitutes in the component's bundle", property.Fields{
		"substitute": property.Object("the variables", nil).WithAdditional(property.String("a value")),
		"substituteFrom": property.Objects("objects with variables, in the namespace of Flux", property.Fields{
			"kind":     property.Required(property.String("its kind", "ConfigMap", "Secret")),
			"name":     property.Required(property.String("its name")),
			"optional": property.Boolean("whether it may be missing"),
		}),
	})
}

func (postBuild) Apply(in compose.TraitInput) ([]*compose.Object, schema.Problems) {
	if len(in.Properties) == 0 {
		return nil, schema.Problems{{Code: schema.FieldRequired, Message: "the trait has no variables", Hint: "add substitute or substituteFrom"}}
	}
	return nil, nil
}

// WarnOfFluxTraits warns of the traits that change objects only in the Flux layout. Call it for any
// other output.
func WarnOfFluxTraits(results []compose.Result) schema.Problems {
	var problems schema.Problems
	for _, r := range results {
		for _, t := range findTraits(r.Components, patchesType, postBuildType) {
			problems = append(problems, t.Origin.Locate(schema.Problem{
				Code: schema.DeliveryIgnored, Severity: schema.SeverityWarning,
				Message: "the trait " + t.Type + " has no effect on this output", Hint: "build for Flux with --layout gitops",
			}))
		}
	}
	return problems
}

func findTraits(components []compose.Compiled, types ...string) []compose.Trait {
	var found []compose.Trait
	for _, c := range components {
		for _, t := range c.Traits {
			if slices.Contains(types, t.Type) {
				found = append(found, t)
			}
		}
	}
	return found
}

const (
	fluxPrune   = "kustomize.toolkit.fluxcd.io/prune"
	argoOptions = "argocd.argoproj.io/sync-options"
)

type pruneProtection struct{}

func (pruneProtection) About() compose.About {
	about := property.About("prune-protection", "keeps the component's objects, and the claims of its traits, when it is removed", nil)
	about.AppliesLast = true
	return about
}

func (pruneProtection) Apply(in compose.TraitInput) ([]*compose.Object, schema.Problems) {
	const by = "the trait prune-protection"
	claims := slices.DeleteFunc(slices.Clone(in.Added), func(o *compose.Object) bool { return o.GVK().Kind != "PersistentVolumeClaim" })
	for _, o := range slices.Concat(in.Objects, claims) {
		options, _, _ := unstructured.NestedString(o.Tree, "metadata", "annotations", argoOptions)
		if metadata, _ := o.Tree["metadata"].(map[string]any); metadata["annotations"] == nil {
			delete(metadata, "annotations") // charts often leave a null, which Set would not replace
		}
		o.Set(schema.At("metadata", "annotations", fluxPrune), "disabled", by)
		o.Set(schema.At("metadata", "annotations", argoOptions), strings.TrimPrefix(options+",Prune=false,Delete=false", ","), by)
	}
	return nil, nil
}

// IsProtected reports whether the annotations of an object forbid pruning it.
func IsProtected(annotations map[string]string) bool {
	return annotations[fluxPrune] == "disabled" || strings.Contains(annotations[argoOptions], "Prune=false") || annotations["helm.sh/resource-policy"] == "keep"
}
