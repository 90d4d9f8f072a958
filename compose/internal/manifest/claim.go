package manifest

import (
	"maps"
	"slices"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

// ClaimFields returns the properties that describe a PersistentVolumeClaim.
func ClaimFields() property.Fields {
	return property.Fields{
		"size":             property.Any("the size, as a quantity; defaults to storageSize of the policy"),
		"storageClassName": property.String("the StorageClass; an empty string means none"),
		"accessModes":      property.Default([]any{"ReadWriteOnce"}, property.Strings("how pods may mount it", "ReadWriteOnce", "ReadWriteOncePod", "ReadWriteMany", "ReadOnlyMany")),
	}
}

// SetClaim writes the spec of a claim into an object, from the selected properties of [ClaimFields].
func SetClaim(o *compose.Object, spec, claim lint.Value, defaultSize string) {
	maps.Copy(spec.Map(), Pick(claim.Map(), "storageClassName", "accessModes"))
	requests := map[string]any{}
	spec.Map()["resources"] = map[string]any{"requests": requests}
	size := slices.Concat(spec.Path(), schema.At("resources", "requests", "storage"))
	o.Fields = append(o.Fields, compose.Source{At: spec.Path(), From: claim.Path()}, compose.Source{At: size, From: claim.Path().Field("size")})
	if claim.Has("size") {
		requests["storage"] = claim.Get("size").Raw()
	} else if defaultSize != "" {
		o.Set(size, defaultSize, "the policy")
	}
}

// ClaimLints check the specs of claims.
func ClaimLints(spec string) []compose.Lint {
	return []compose.Lint{
		lint.Rule(spec+".resources.requests.storage?", "a claim needs a size above zero", "write a size such as 10Gi, or set defaults.storageSize in the policy",
			func(v lint.Value) bool { return v.Quantity().Sign() <= 0 }),
		ReferenceLint(spec + ".storageClassName"),
		lint.Required(spec + ".accessModes"),
		lint.Rule(spec+".accessModes", "ReadWriteOncePod excludes other access modes", "keep one of them",
			func(v lint.Value) bool { return v.Len() > 1 && v.Contains("*", "ReadWriteOncePod") }),
	}
}

// NewClaim returns a PersistentVolumeClaim. See [SetClaim].
func NewClaim(name string, claim lint.Value, defaultSize string) *compose.Object {
	o := New("v1", "PersistentVolumeClaim", name, map[string]any{"spec": map[string]any{}})
	SetClaim(o, lint.Of(o.Tree).At(schema.At("spec")), claim, defaultSize)
	o.Lints = ClaimLints("spec")
	return o
}

// IsExclusive reports whether only the pods of one node can mount a claim.
func IsExclusive(claim lint.Value) bool {
	return !claim.Contains("accessModes.*", "ReadWriteMany") && !claim.Contains("accessModes.*", "ReadOnlyMany")
}

// ExclusiveHint says what to do about an exclusive claim that several pods would mount.
const ExclusiveHint = "run one replica with the strategy Recreate, set accessModes: [ReadWriteMany], or use a volume of a statefulset"

// LimitToOnePod prepares an object for mounting an exclusive claim: a Deployment stops its old pod
// before it starts the new one. It reports false if the object runs several pods at once.
func LimitToOnePod(o *compose.Object, replicas int) bool {
	spec, kind := lint.Of(o.Tree).Get("spec"), o.GVK().GroupKind().String()
	if kind == "Deployment.apps" {
		if spec.Get("strategy").Len() == 0 {
			o.Set(schema.At("spec", "strategy", "type"), "Recreate", "the claim")
		}
		return replicas <= 1 && spec.Get("strategy.type").Is("Recreate")
	}
	return kind != "DaemonSet.apps" && max(replicas, spec.Get("parallelism").Int(1), spec.Get("jobTemplate.spec.parallelism").Int(1)) <= 1
}
