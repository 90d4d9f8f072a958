package gitops

import (
	"fmt"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/schema"
)

// splitTiers splits components, which a build has sorted, into their tiers.
func splitTiers(components []compose.Compiled) [][]compose.Compiled {
	var tiers [][]compose.Compiled
	for i, c := range components {
		if i == 0 || c.Tier != components[i-1].Tier {
			tiers = append(tiers, nil)
		}
		tiers[len(tiers)-1] = append(tiers[len(tiers)-1], c)
	}
	return tiers
}

// assignWaves gives each component the first wave after the earlier tiers and its dependencies.
func assignWaves(components []compose.Compiled) map[string]int {
	waves, next := map[string]int{}, 0
	for _, tier := range splitTiers(components) {
		first := next
		for _, c := range tier {
			wave := first
			for _, name := range c.After {
				wave = max(wave, waves[name]+1)
			}
			waves[c.Component.Name], next = wave, max(next, wave+1)
		}
	}
	return waves
}

// checkOrder reports a namespace or a definition that comes after an object that needs it. The
// engine would wait for that object forever.
func (a application) checkOrder() schema.Problems {
	namespaces, kinds := map[string]int{}, map[runtimeschema.GroupKind]int{} // the first waves that need them
	for _, c := range a.Components {
		for _, o := range c.Objects {
			keepLowest(namespaces, o.Namespace(), a.waves[c.Component.Name])
			keepLowest(kinds, o.GVK().GroupKind(), a.waves[c.Component.Name])
		}
	}
	var problems schema.Problems
	for _, c := range a.Components {
		for _, o := range c.Objects {
			first, isNeeded := 0, false
			if kind, ok := o.DefinedKind(); ok {
				first, isNeeded = kinds[kind]
			} else if o.IsNamespace() {
				first, isNeeded = namespaces[o.Name()]
			}
			if isNeeded && first < a.waves[c.Component.Name] {
				problems = append(problems, o.Origin.Locate(schema.Problem{
					Code: schema.DependencyCycle, Message: fmt.Sprintf("%s %s comes after objects that need it", o.GVK().Kind, o.Name()),
					Hint: "give the component the annotation armature.dev/tier: infra, and no dependencies",
				}))
			}
		}
	}
	return problems
}

func keepLowest[K comparable](waves map[K]int, key K, wave int) {
	if known, ok := waves[key]; !ok || wave < known {
		waves[key] = wave
	}
}
