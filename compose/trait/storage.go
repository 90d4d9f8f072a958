package trait

import (
	"cmp"
	"maps"
	"math"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

func claim() handler {
	fields := property.Fields{
		"target": targetField, "container": containerField, "mountPath": mountPathField,
		"name": property.Required(property.String("the name of the claim")),
	}
	maps.Copy(fields, manifest.ClaimFields())
	return handler{
		about: describe("pvc", "a PersistentVolumeClaim, which the pods can mount", fields),
		lints: []compose.Lint{objectNameLint("name")},
		apply: func(c *call) {
			name := c.objectName()
			c.attach(name, tree{"persistentVolumeClaim": tree{"claimName": name}}, nil)
			c.add(manifest.NewClaim(name, c.value, c.Defaults(runtimeschema.GroupKind{Kind: "PersistentVolumeClaim"}).StorageSize))
			if !c.Has("mountPath") || !manifest.IsExclusive(c.value) {
				return
			}
			if p, ok := c.findTemplate(); ok && !manifest.LimitToOnePod(p.Object, c.maxReplicas(p)) {
				c.report(schema.ValueInvalid, schema.At("mountPath"), "only one node can mount this claim, and the component runs several pods at once", manifest.ExclusiveHint)
			}
		},
	}
}

// copyClasses are the classes that each copy method of VolSync uses.
var copyClasses = map[string][]string{"Snapshot": {"storageClassName", "volumeSnapshotClassName"}, "Clone": {"storageClassName"}}

func volSync() handler {
	return handler{
		about: describe("volsync", "a ReplicationSource of VolSync that backs up a claim with restic", property.Fields{
			"name":                    nameField,
			"sourcePVC":               property.Required(property.String("the name of the claim")),
			"schedule":                property.Required(property.String("when it runs, in cron format")),
			"repository":              property.String("the Secret of the repository; defaults to <component>-volsync-secret"),
			"copyMethod":              property.Default("Snapshot", property.String("how it copies the volume first", "Snapshot", "Direct", "Clone")),
			"storageClassName":        property.String("the class of that copy"),
			"volumeSnapshotClassName": property.String("the class of the snapshot"),
			"pruneIntervalDays":       property.Default(int64(14), property.Integer("days between prunes of the repository")),
			"retain": property.Default(tree{}, property.Object("how many backups stay", property.Fields{
				"daily":   property.Default(int64(7), property.Integer("daily ones")),
				"weekly":  property.Default(int64(4), property.Integer("weekly ones")),
				"monthly": property.Default(int64(3), property.Integer("monthly ones")),
			})),
		}),
		lints: []compose.Lint{
			objectNameLint("sourcePVC|repository"), manifest.ScheduleLint("schedule"),
			lint.Range("pruneIntervalDays", 1, math.MaxInt32), lint.Range("retain.*", 0, math.MaxInt32),
		},
		apply: func(c *call) {
			restic := c.pick(append([]string{"copyMethod", "pruneIntervalDays", "retain"}, copyClasses[c.Get("copyMethod").Text()]...)...)
			restic["repository"] = cmp.Or(c.Get("repository").Text(), c.Component.Name+"-volsync-secret")
			spec := tree{"sourcePVC": c.Properties["sourcePVC"], "trigger": c.pick("schedule"), "restic": restic}
			c.create("volsync.backube/v1alpha1", "ReplicationSource", c.objectName("volsync"), tree{"spec": spec})
		},
	}
}
