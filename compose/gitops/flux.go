package gitops

import (
	"maps"
	"path"
	"slices"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/engine"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

// bundle is what one Kustomization delivers.
type bundle struct {
	name, dir  string
	components []compose.Compiled
	after      []string // names of bundles
}

func (a application) newBundle(suffix string, components ...compose.Compiled) bundle {
	name := object.Name(engine.MaxName, a.name, suffix)
	return bundle{name: name, dir: path.Join(a.name, name), components: components}
}

// addForFlux adds the bundles of an application, and returns its top-level resources.
func (l *layout) addForFlux(app application) []*compose.Object {
	var resources []*compose.Object
	app.settings["sourceRef"] = map[string]any{"kind": "GitRepository", "name": "flux-system"} // of flux bootstrap
	if l.URL != "" {
		source := l.newSource(app.name)
		resources, app.settings["sourceRef"] = append(resources, source), engine.Reference(source)
	}
	switch tiers := splitTiers(app.Components); {
	case slices.ContainsFunc(app.Components, func(c compose.Compiled) bool { return len(c.After) > 0 }):
		return append(resources, l.addComponentBundles(app, tiers)...)
	case len(tiers) > 1:
		return append(resources, l.addUmbrella(app, tiers))
	default:
		return append(resources, l.addBundle(app, bundle{name: app.name, dir: app.name, components: app.Components}))
	}
}

func (l *layout) newSource(name string) *compose.Object {
	kind, spec := "GitRepository", map[string]any{"url": l.URL, "interval": "1m", "ref": map[string]any{"branch": l.Revision}}
	if engine.IsOCI(l.URL) {
		kind, spec["ref"] = "OCIRepository", engine.OCIRef(l.Revision)
	}
	if l.Secret != "" {
		spec["secretRef"] = map[string]any{"name": l.Secret}
	}
	return engine.New(l.GitOps, kind, name, spec)
}

// addComponentBundles adds a bundle for each component, after its dependencies and the tier before.
func (l *layout) addComponentBundles(app application, tiers [][]compose.Compiled) []*compose.Object {
	var resources []*compose.Object
	var previous []string
	for _, tier := range tiers {
		var names []string
		for _, c := range tier {
			b := app.newBundle(c.Component.Name, c)
			b.after = slices.Clone(previous)
			for _, name := range c.After {
				b.after = append(b.after, app.newBundle(name).name)
			}
			resources, names = append(resources, l.addBundle(app, b)), append(names, b.name)
		}
		previous = names
	}
	return resources
}

// addUmbrella adds a bundle for each tier, and returns a Kustomization that delivers theirs.
func (l *layout) addUmbrella(app application, tiers [][]compose.Compiled) *compose.Object {
	var files, checks []any
	var previous []string
	for _, tier := range tiers {
		b := app.newBundle(string(tier[0].Tier), tier...)
		b.after, previous = previous, []string{b.name}
		child := l.addBundle(app, b)
		files, checks = append(files, l.addResource(app, app.name, child)), append(checks, newHealthCheck(child))
	}
	l.addIndex(app.name, files)
	spec := l.newSpec(app, app.name)
	spec["wait"], spec["healthChecks"] = true, checks
	delete(spec, "suspend") // or the setting would never reach the children
	return engine.New(l.GitOps, "Kustomization", app.name, spec)
}

func (l *layout) newSpec(app application, dir string) map[string]any {
	spec := maps.Clone(app.settings)
	spec["path"] = "./" + path.Join(l.Path, dir)
	return spec
}

// checkedKinds are the kinds whose objects get a health check.
var checkedKinds = []string{
	"Deployment.apps", "StatefulSet.apps", "DaemonSet.apps", "Job.batch", "Cluster.postgresql.cnpg.io",
	"HelmRelease.helm.toolkit.fluxcd.io", "Kustomization.kustomize.toolkit.fluxcd.io",
}

// addBundle adds the objects of a bundle, and returns its Kustomization.
func (l *layout) addBundle(app application, b bundle) *compose.Object {
	spec := l.newSpec(app, b.dir)
	var files []any
	for _, o := range (compose.Result{Components: b.components}).Objects() {
		files = append(files, l.addObject(b.dir, o))
		if slices.Contains(checkedKinds, o.GVK().GroupKind().String()) {
			appendTo(spec, "healthChecks", newHealthCheck(o))
		}
	}
	l.addIndex(b.dir, files)
	appendTo(spec, "healthChecks", app.findHealthChecks(b)...)
	slices.Sort(b.after)
	for _, name := range slices.Compact(b.after) {
		appendTo(spec, "dependsOn", map[string]any{"name": name})
	}
	for _, t := range findTraits(b.components, patchesType) {
		items, _ := t.Properties["patches"].([]any)
		appendTo(spec, "patches", items...)
	}
	if traits := findTraits(b.components, postBuildType); len(traits) > 0 {
		spec["postBuild"] = l.joinVariables(traits)
	}
	return engine.New(l.GitOps, "Kustomization", b.name, spec)
}

func newHealthCheck(o *compose.Object) map[string]any {
	return map[string]any{"apiVersion": o.Tree["apiVersion"], "kind": o.Tree["kind"], "name": o.Name(), "namespace": o.Namespace()}
}

// findHealthChecks returns the authored health checks of a bundle.
func (a application) findHealthChecks(b bundle) []any {
	var checks []any
	for _, e := range a.Entries {
		isMeant := func(c compose.Compiled) bool {
			return e.Properties["component"] == c.Component.Name || e.Properties["component"] == c.Component.Origin.Component
		}
		if e.Type == healthCheckType && slices.ContainsFunc(b.components, isMeant) {
			check := map[string]any{"namespace": a.Namespace}
			maps.Copy(check, e.Properties)
			delete(check, "component")
			checks = append(checks, engine.OmitEmpty(check))
		}
	}
	return checks
}

// joinVariables returns the field postBuild, and reports a variable with two values.
func (l *layout) joinVariables(traits []compose.Trait) map[string]any {
	joined, variables := map[string]any{}, map[string]any{}
	for _, t := range traits {
		items, _ := t.Properties["substituteFrom"].([]any)
		appendTo(joined, "substituteFrom", items...)
		own, _ := t.Properties["substitute"].(map[string]any)
		for name, value := range own {
			if other, ok := variables[name]; ok && other != value {
				l.problems = append(l.problems, t.Origin.Locate(schema.Problem{
					Code: schema.ValueDuplicate, Path: schema.At("substitute", name),
					Message: "another trait in the same Kustomization gives the variable a different value", Hint: "rename one of the variables",
				}))
			}
			variables[name], joined["substitute"] = value, variables
		}
	}
	return joined
}

// appendTo appends items to a list in a field, and adds no empty list.
func appendTo(fields map[string]any, name string, items ...any) {
	if list, _ := fields[name].([]any); len(items) > 0 {
		fields[name] = append(list, items...)
	}
}
