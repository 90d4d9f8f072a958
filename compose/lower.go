package compose

import (
	"fmt"
	"maps"
	"slices"

	"github.com/armature-go/armature/schema"
)

// maxRounds limits how often rules rewrite a document. One that still changes then would change
// for ever.
const maxRounds = 8

// lower rewrites an application in rounds until no rule applies any more. All rules of a round see
// the document as it was at the start of the round. It leaves out elements that cannot be lowered,
// and reports why. It returns a document without such elements unchanged.
func (r *Registry) lower(app *Application, o Options) (*Application, schema.Problems) {
	var problems schema.Problems
	for range maxRounds {
		round := lowering{registry: r, before: app, options: o, after: &Application{}}
		if !round.run() {
			return app, problems
		}
		problems = append(problems, round.problems...)
		app = round.after
	}
	for _, c := range app.Components {
		if r.rules[componentPosition][c.Type] != nil {
			problems = append(problems, c.Origin.newProblem(schema.LoweringLoop, fmt.Sprintf("the rules make no end of it: after %d rounds there is still a component of type %s", maxRounds, c.Type), "")...)
		}
		for _, t := range c.Traits {
			if r.rules[traitPosition][t.Type] != nil {
				problems = append(problems, t.Origin.newProblem(schema.LoweringLoop, fmt.Sprintf("the rules make no end of it: after %d rounds there is still a trait of type %s", maxRounds, t.Type), "")...)
			}
		}
	}
	for _, e := range app.Policies {
		if r.rules[entryPosition][e.Type] != nil {
			problems = append(problems, e.Origin.newProblem(schema.LoweringLoop, fmt.Sprintf("the rules make no end of it: after %d rounds there is still a policy entry of type %s", maxRounds, e.Type), "")...)
		}
	}
	return app, problems
}

// lowering is one round.
type lowering struct {
	registry *Registry
	before   *Application
	after    *Application
	options  Options
	changed  bool
	problems schema.Problems
}

// run goes through the document, and reports whether a rule has rewritten anything.
func (l *lowering) run() bool {
	*l.after = *l.before
	l.after.Components, l.after.Policies = nil, nil
	for _, c := range l.before.Components {
		if rule := l.registry.rules[componentPosition][c.Type]; rule != nil {
			l.lowerComponent(rule, c)
			continue
		}
		l.after.Components = append(l.after.Components, l.lowerTraits(c))
	}
	for _, e := range l.before.Policies {
		if rule := l.registry.rules[entryPosition][e.Type]; rule != nil {
			l.lowerEntry(rule, e)
			continue
		}
		l.after.Policies = append(l.after.Policies, e)
	}
	if l.changed {
		l.checkUniqueNames()
	}
	return l.changed
}

// lowerComponent lowers one component. The first component that the rule returns gets its traits,
// except for those that the rule forwards itself; all of them get its annotations.
func (l *lowering) lowerComponent(rule Rule, c Component) {
	l.changed = true
	c.Traits = slices.Clone(c.Traits)
	for i := range c.Traits {
		c.Traits[i].index = i
	}
	lowered, ok := l.runRule(rule, componentPosition, c.Origin, c.Properties, Element{Component: c})
	if !ok {
		return
	}
	if len(lowered.Traits) > 0 || len(lowered.Components) == 0 {
		l.report(c.Origin, "the rule for a component makes no component, or a trait")
		return
	}
	left := slices.DeleteFunc(slices.Clone(c.Traits), func(t Trait) bool {
		return slices.ContainsFunc(lowered.Components, func(made Component) bool {
			return slices.ContainsFunc(made.Traits, func(on Trait) bool { return on.forwarded && on.index == t.index })
		})
	})
	made := l.setOrigins(rule, componentPosition, c.Origin, lowered)
	for i := range made.Components {
		if made.Components[i].Annotations == nil {
			made.Components[i].Annotations = maps.Clone(c.Annotations)
		}
	}
	made.Components[0].Traits = append(slices.Clip(made.Components[0].Traits), left...)
	l.after.Components = append(l.after.Components, made.Components...)
	l.after.Policies = append(l.after.Policies, made.Policies...)
}

// lowerTraits lowers the traits of a component that have a rule.
func (l *lowering) lowerTraits(c Component) Component {
	var all []Trait
	for _, t := range c.Traits {
		rule := l.registry.rules[traitPosition][t.Type]
		if rule == nil {
			all = append(all, t)
			continue
		}
		l.changed = true
		properties, found := l.options.Profile.mergeProperties(t, rule.About())
		l.problems = append(l.problems, found...)
		if found.Failed() {
			continue
		}
		lowered, ok := l.runRule(rule, traitPosition, t.Origin, properties, Element{Component: c, Trait: t})
		if !ok {
			continue
		}
		made := l.setOrigins(rule, traitPosition, t.Origin, lowered)
		all = append(all, made.Traits...)
		l.after.Components = append(l.after.Components, made.Components...)
		l.after.Policies = append(l.after.Policies, made.Policies...)
	}
	c.Traits = all
	return c
}

func (l *lowering) lowerEntry(rule Rule, e Entry) {
	l.changed = true
	lowered, ok := l.runRule(rule, entryPosition, e.Origin, e.Properties, Element{Entry: e})
	if !ok {
		return
	}
	if len(lowered.Traits)+len(lowered.Components) > 0 {
		l.report(e.Origin, "the rule for a policy entry makes something else than entries")
		return
	}
	l.after.Policies = append(l.after.Policies, l.setOrigins(rule, entryPosition, e.Origin, lowered).Policies...)
}

// runRule checks the properties of an element and runs its rule.
func (l *lowering) runRule(rule Rule, at position, origin Origin, properties map[string]any, in Element) (Lowered, bool) {
	if origin.Authored() {
		reserved := rule.About().Schema.CheckReserved(in.authoredProperties(at), nil)
		l.problems = append(l.problems, origin.locatePropertyProblems(reserved)...)
	}
	value, faults := rule.About().validationSchema().Decode(properties, nil)
	if faults.Failed() {
		l.problems = append(l.problems, origin.locatePropertyProblems(faults)...)
		return Lowered{}, false
	}
	in.Document, in.Name = l.before, l.options.objectName
	in.Properties, _ = value.(map[string]any)
	if l.options.Profile != nil {
		in.Capabilities = l.options.Profile.Capabilities
	}
	lowered, problems := rule.Lower(in)
	failed := problems.Failed()
	l.problems = append(l.problems, origin.locatePropertyProblems(problems)...)
	switch {
	case failed:
		return Lowered{}, false
	case lowered.isEmpty():
		l.report(origin, "the rule makes nothing of it")
		return Lowered{}, false
	}
	return lowered, true
}

// authoredProperties returns the properties of the element as its author wrote them.
func (e Element) authoredProperties(at position) map[string]any {
	switch at {
	case componentPosition:
		return e.Component.Properties
	case traitPosition:
		return e.Trait.Properties
	default:
		return e.Entry.Properties
	}
}

func (l *lowering) report(o Origin, message string) {
	l.problems = append(l.problems, o.newProblem(schema.LoweringRule, message, "")...)
}

// versionedRule is what all rules have in common.
type versionedRule interface {
	About() About
	Revision() string
}

// setOrigins sets the origin of everything that a rule has made, and checks its properties.
func (l *lowering) setOrigins(rule versionedRule, at position, origin Origin, lowered Lowered) Lowered {
	by := fmt.Sprintf("%s/%s@%s", at, rule.About().Type, rule.Revision())
	out := Lowered{}
	for _, c := range lowered.Components {
		c.Origin = origin.derive(by, fmt.Sprintf("component %s of type %s", c.Name, c.Type), c.Sources)
		c.Traits = l.setTraitOrigins(by, c.Origin, c.Traits)
		l.checkTypeKnown(c.Origin, "component", c.Type, l.registry.hasComponentType)
		out.Components = append(out.Components, c)
	}
	out.Traits = l.setTraitOrigins(by, origin, lowered.Traits)
	for _, e := range lowered.Policies {
		e.Origin = origin.derive(by, fmt.Sprintf("policy entry %s of type %s", e.Name, e.Type), e.Sources)
		l.checkTypeKnown(e.Origin, "policy entry", e.Type, l.registry.hasEntryType)
		out.Policies = append(out.Policies, e)
	}
	return out
}

// setTraitOrigins sets the origins of traits, except for forwarded ones.
func (l *lowering) setTraitOrigins(by string, origin Origin, traits []Trait) []Trait {
	var all []Trait
	for _, t := range traits {
		if t.forwarded {
			t.forwarded = false
			all = append(all, t)
			continue
		}
		t.Origin = origin.derive(by, "trait "+t.Type, t.Sources)
		t.Origin.Trait = t.Type
		l.checkTypeKnown(t.Origin, "trait", t.Type, l.registry.hasTraitType)
		all = append(all, t)
	}
	return all
}

// checkTypeKnown reports an element of unknown type that a rule has made.
func (l *lowering) checkTypeKnown(o Origin, what, name string, known func(string) bool) {
	if !known(name) {
		l.report(o, fmt.Sprintf("the rule makes a %s of type %s, which there is not", what, name))
	}
}

// checkUniqueNames reports components that share a name.
func (l *lowering) checkUniqueNames() {
	first := map[string]Component{}
	for _, c := range l.after.Components {
		other, twice := first[c.Name]
		if !twice {
			first[c.Name] = c
			continue
		}
		culprit, before := c, other
		if c.Origin.Authored() {
			culprit, before = other, c
		}
		l.problems = append(l.problems, culprit.Origin.newProblem(schema.NameDuplicate, fmt.Sprintf("the name %s of what is made of it is also that of component %s, of type %s", c.Name, before.Name, before.Type), "rename one of them")...)
	}
}
