package compose

import (
	"cmp"
	"context"

	"github.com/armature-go/armature/schema"
)

// Synthesizer is an [EntryHandler] that derives objects from a whole application. The build calls it
// last, for each application without errors, whether or not that has an entry of its type. The
// policy of the environment does not apply to its objects.
type Synthesizer interface {
	// Synthesize returns objects by the name of the component that gets them, and problems that have
	// their places: see [Object.Locate] and [Entry.Locate].
	Synthesize(in Synthesis) (map[string][]*Object, schema.Problems)
}

// Synthesis is the application that a [Synthesizer] gets.
type Synthesis struct {
	Components []Compiled
	Entries    []Entry        // of its type, checked, with what the profile renders for that type
	Rendering  map[string]any // that rendering, also if there is no entry; read-only
	Pods       func(Compiled) []Pods
}

// Locate returns a problem whose path is in the object, with its place in the document.
func (o *Object) Locate(p schema.Problem) schema.Problem {
	return o.locateProblems(schema.Problems{p})[0]
}

// Locate returns a problem whose path is in the properties of the entry, with its place in the
// document.
func (e Entry) Locate(p schema.Problem) schema.Problem {
	return e.Origin.locatePropertyProblems(schema.Problems{p})[0]
}

// synthesize runs the synthesizers.
func (b *build) synthesize(ctx context.Context, app *Application) {
	for _, name := range sortedKeys(b.registry.entries) {
		handler := b.registry.entries[name]
		s, ok := handler.(Synthesizer)
		if !ok {
			continue
		}
		entries := b.renderEntries(app, handler.About())
		if b.incomplete || b.problems.Failed() {
			return
		}
		defaults := map[*Object]int{}
		for _, o := range b.result.Objects() {
			defaults[o] = len(o.applied)
		}
		added, problems := s.Synthesize(Synthesis{
			Components: b.result.Components, Entries: entries, Rendering: cmp.Or(b.options.Profile, &Profile{}).Capabilities[name],
			Pods: func(c Compiled) []Pods { return b.findPods(ctx, c.Component.Name, c.Objects) },
		})
		b.problems = append(b.problems, problems...)
		for _, o := range b.result.Objects() {
			if len(o.applied) > defaults[o] { // it got a label, which its definition may not allow
				b.problems = append(b.problems, b.checkObject(ctx, o)...)
			}
		}
		b.addObjects(added)
	}
}

// renderEntries returns the entries of a type, with the rendering of the profile.
func (b *build) renderEntries(app *Application, about About) []Entry {
	var all []Entry
	for _, e := range app.Policies {
		if e.Type != about.Type {
			continue
		}
		b.problems = append(b.problems, e.Origin.locatePropertyProblems(about.Schema.CheckReserved(e.Properties, nil))...)
		asTrait := Trait{Type: e.Type, Properties: e.Properties, Origin: e.Origin.withRule("")}
		merged, problems := b.options.Profile.mergeProperties(asTrait, about)
		b.problems = append(b.problems, problems...)
		value, _ := about.validationSchema().Decode(merged, nil) // both layers have been checked
		e.Properties, _ = value.(map[string]any)
		all = append(all, e)
	}
	return all
}

func (b *build) addObjects(byComponent map[string][]*Object) {
	for i := range b.result.Components {
		c := &b.result.Components[i]
		for _, o := range byComponent[c.Component.Name] {
			o.Origin = c.Component.Origin
			b.problems = append(b.problems, b.setMetadata(o)...)
			c.Objects = append(c.Objects, o)
		}
	}
}
