package compose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	trees "github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

// orderComponents applies the policy entries, and sorts the components: by tier, within a tier
// after the ones that they depend on, and otherwise in the order of the document.
func (b *build) orderComponents(app *Application) {
	b.indexComponents()
	var all []dependency
	for _, e := range app.Policies {
		handler := b.registry.entries[e.Type]
		if handler == nil {
			continue // has been reported
		}
		value, faults := handler.About().validationSchema().Decode(e.Properties, nil)
		failed := faults.Failed()
		b.problems = append(b.problems, e.Origin.locatePropertyProblems(faults)...)
		if failed {
			continue
		}
		e.Properties, _ = value.(map[string]any)
		b.result.Entries = append(b.result.Entries, e)
		given, problems := handler.Apply(e, app)
		b.problems = append(b.problems, e.Origin.locatePropertyProblems(problems)...)
		b.assignTiers(e, given.Tiers)
		all = append(all, b.dependencies(e, given.After)...)
	}
	slices.SortStableFunc(b.result.Components, func(x, y Compiled) int { return cmp.Compare(tiers[x.Tier], tiers[y.Tier]) })
	b.sortComponents(all)
	b.removeSharedCopies()
}

// removeSharedCopies leaves each shared object to the first component that has it.
func (b *build) removeSharedCopies() {
	seen := map[identity]bool{}
	for i := range b.result.Components {
		c := &b.result.Components[i]
		c.Objects = slices.DeleteFunc(c.Objects, func(o *Object) bool {
			if !o.Shared {
				return false
			}
			isCopy := seen[o.identity()]
			seen[o.identity()] = true
			return isCopy
		})
	}
}

// indexComponents lists each component under its name, and under that of its authored component.
func (b *build) indexComponents() {
	b.byName = map[string][]*Compiled{}
	for i := range b.result.Components {
		c := &b.result.Components[i]
		for _, name := range slices.Compact([]string{c.Component.Name, c.Component.Origin.Component}) {
			b.byName[name] = append(b.byName[name], c)
		}
	}
}

// maxSuggestions limits how many unknown names get a suggestion, since each is compared with all
// known names.
const maxSuggestions = 20

// componentsNamed returns the components that a name in an entry means: the one with this name,
// and those that rules have made from it. It reports a name that means none.
func (b *build) componentsNamed(e Entry, name string) []*Compiled {
	parts := b.byName[name]
	if len(parts) == 0 && !b.incomplete {
		hint := ""
		if b.unknownNames++; b.unknownNames <= maxSuggestions {
			if like := trees.Nearest(name, sortedKeys(b.byName)); like != "" {
				hint = "did you mean " + like + "?"
			}
		}
		b.problems = append(b.problems, e.Origin.locatePropertyProblems(schema.Problems{{
			Code: schema.ValueInvalid, Path: findString(e.Properties, name, nil), Message: fmt.Sprintf("there is no component %s in the document", name), Hint: hint,
		}})...)
	}
	return parts
}

// findString returns the path of a string within a value; the first one in the order of the keys,
// nil if there is none.
func findString(value any, text string, at schema.Path) schema.Path {
	switch value := value.(type) {
	case string:
		if value == text {
			return at
		}
	case map[string]any:
		for _, key := range sortedKeys(value) {
			if p := findString(value[key], text, at.Field(key)); p != nil {
				return p
			}
		}
	case []any:
		for i, item := range value {
			if p := findString(item, text, at.Item(i)); p != nil {
				return p
			}
		}
	}
	return nil
}

// assignTiers sets the tiers that an entry gives to components, unless their annotations set
// another.
func (b *build) assignTiers(e Entry, given map[string]Tier) {
	for _, name := range sortedKeys(given) {
		parts, tier := b.componentsNamed(e, name), given[name]
		if !tier.valid() {
			b.problems = append(b.problems, e.Origin.newProblem(schema.ValueInvalid, fmt.Sprintf("there is no tier %q", tier), "the tiers are infra, services, apps")...)
			continue
		}
		for _, c := range parts {
			if _, said := tierOf(c.Component.Annotations, b.app.alias); !said {
				c.Tier = tier
			}
		}
	}
}

// dependency says that a component comes after another one, and which entry says so.
type dependency struct {
	entry           Entry
	name, dependsOn string
}

// dependencies returns what an entry says as dependencies between single components.
func (b *build) dependencies(e Entry, after map[string][]string) []dependency {
	var all []dependency
	for _, name := range sortedKeys(after) {
		parts := b.componentsNamed(e, name)
		for _, upon := range after[name] {
			for _, on := range b.componentsNamed(e, upon) {
				for _, c := range parts {
					c.After = append(c.After, on.Component.Name)
					all = append(all, dependency{e, c.Component.Name, on.Component.Name})
				}
			}
		}
	}
	return all
}

// sortComponents puts components after the ones that they depend on, within their tiers. It
// reports dependencies on a later tier, and cycles.
func (b *build) sortComponents(all []dependency) {
	if len(all) == 0 {
		return
	}
	o := topologicalSort{build: b, after: map[string][]dependency{}, tier: map[string]Tier{}, state: map[string]visitState{}}
	first := map[string]int{}
	for i, c := range b.result.Components {
		o.tier[c.Component.Name], first[c.Component.Name] = c.Tier, i
	}
	slices.SortStableFunc(all, func(x, y dependency) int { return cmp.Compare(first[x.dependsOn], first[y.dependsOn]) }) // whatever the order of the entries
	for _, d := range all {
		name, upon := o.tier[d.name], o.tier[d.dependsOn]
		if tiers[upon] > tiers[name] {
			b.problems = append(b.problems, d.entry.Origin.newProblem(schema.DependencyCycle,
				fmt.Sprintf("component %s comes after %s, which is in tier %s, and so after tier %s, which %[1]s is in", d.name, d.dependsOn, upon, name), "give one of them another tier")...)
			continue
		}
		o.after[d.name] = append(o.after[d.name], d)
	}
	for _, c := range b.result.Components {
		if o.state[c.Component.Name] != visited {
			o.visit(c.Component.Name)
		}
	}
	place := map[string]int{}
	for i, name := range o.order {
		place[name] = i
	}
	slices.SortStableFunc(b.result.Components, func(x, y Compiled) int {
		return cmp.Or(cmp.Compare(tiers[x.Tier], tiers[y.Tier]), cmp.Compare(place[x.Component.Name], place[y.Component.Name]))
	})
}

// topologicalSort follows dependencies.
type topologicalSort struct {
	*build

	after map[string][]dependency
	tier  map[string]Tier
	state map[string]visitState
	path  []string
	order []string
}

// visitState says whether the sort has finished a component, is visiting it, or has not begun.
type visitState int

const (
	visiting visitState = iota + 1
	visited
)

func (o *topologicalSort) visit(name string) {
	o.state[name] = visiting
	o.path = append(o.path, name)
	for _, d := range o.after[name] {
		switch o.state[d.dependsOn] {
		case visiting:
			circle := append(slices.Clone(o.path[slices.Index(o.path, d.dependsOn):]), d.dependsOn)
			o.problems = append(o.problems, d.entry.Origin.newProblem(schema.DependencyCycle,
				fmt.Sprintf("components come after each other in a circle: %s", strings.Join(circle, " after ")), "")...)
		case visited:
		default:
			o.visit(d.dependsOn)
		}
	}
	o.path = o.path[:len(o.path)-1]
	o.state[name] = visited
	o.order = append(o.order, name)
}
