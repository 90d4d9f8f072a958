package compose

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/compose/policy"
	"github.com/armature-go/armature/schema"
	"github.com/armature-go/armature/schema/crd"
)

// Options are what a build needs besides documents. The zero value is right for documents that
// need no platform.
type Options struct {
	Namespace          string                              // namespace of the objects that name none; empty means that of the document, or default
	Profile            *Profile                            // renderings of the platform for traits
	Policy             *policy.Policy                      // nil limits nothing and refuses everything that breaks out of a pod
	Definitions        *crd.Set                            // definitions of custom resources, besides those among the objects, which win
	RequireDefinitions bool                                // makes a kind without definition an error instead of a warning
	StrictCapabilities bool                                // makes an unknown or broken capability of the profile an error
	Strict             bool                                // makes dangling references, and values that an operator will refuse, errors instead of warnings; reports fields that no policy can limit
	ShowDefaults       bool                                // reports the defaults as notes, if there are no problems
	ShowDefinitions    bool                                // reports the definitions that it checks objects with, as notes
	Name               func(component, kind string) string // names objects without a name; nil means after their component
	Workers            int                                 // applications to build at once; 0 means one for each processor

	// Load reads the URLs and charts that components name. A build may call it from several
	// goroutines, and twice with one request. Nil refuses such components.
	Load func(context.Context, Request) (Content, error)
}

func (o Options) objectName(component, kind string) string {
	if o.Name == nil {
		return component
	}
	return o.Name(component, kind)
}

// Result is what a build has made from one application.
type Result struct {
	Application *Application // as authored
	Components  []Compiled   // after lowering, in the order of their tiers
	Namespace   string       // of the objects that name no other
	Entries     []Entry      // after lowering, with checked properties
}

// Compiled is what a build has made from one component.
type Compiled struct {
	Component Component
	Tier      Tier
	Objects   []*Object  // those of its traits after its own
	Endpoints []Endpoint // where its pods are reached
	Traits    []Trait    // with checked properties, including those from the profile
	After     []string   // the components that it depends on by policy entries
}

// Objects are the objects of all components, in their order.
func (r Result) Objects() []*Object {
	var all []*Object
	for _, c := range r.Components {
		all = append(all, c.Objects...)
	}
	return all
}

// Build builds the objects of applications. It returns results in the order of the applications'
// namespaces and names, and they depend on nothing but the arguments. If the problems, which are
// sorted, contain an error, do not use the results.
func (r *Registry) Build(ctx context.Context, apps []*Application, o Options) ([]Result, schema.Problems) {
	apps, problems := r.Expand(apps)
	slices.SortStableFunc(apps, func(a, b *Application) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.document.File, b.document.File))
	})
	builds := r.buildAll(ctx, apps, o)
	own, broken := findDefinitions(ctx, builds)
	problems = append(problems, broken...)
	if len(own) > 0 { // objects may be of their kinds
		o.Definitions, _ = o.Definitions.With(own...) // problems were reported before
		builds = r.buildAll(ctx, apps, o)
	}
	if o.StrictCapabilities && o.Profile != nil {
		problems = append(problems, o.Profile.unknown...)
		problems = append(problems, slices.Concat(slices.Collect(maps.Values(o.Profile.broken))...)...)
	}
	results := make([]Result, len(apps))
	complete := !problems.Failed()
	problems = append(problems, findDuplicates(apps)...)
	unknown := map[string]bool{}
	for i := range builds {
		results[i] = builds[i].result
		complete = complete && !builds[i].incomplete
		for _, p := range builds[i].problems {
			if p.Code == schema.SchemaUnavailable {
				if unknown[p.Severity.String()+p.Message] {
					continue
				}
				unknown[p.Severity.String()+p.Message] = true
			}
			problems = append(problems, p)
		}
	}
	objects := r.newObjectGraph(results, o)
	problems = append(problems, objects.checkConflicts()...)
	problems = append(problems, objects.checkClaims()...)
	objects.removeScaledReplicas()
	problems = append(problems, objects.checkReferencedImages(o)...)
	if complete { // otherwise something is missing that has been reported
		problems = append(problems, objects.checkReferences(o)...)
	}
	if o.ShowDefinitions {
		problems = append(problems, o.Definitions.SourceNotes(objects.kinds()...)...)
	}
	if o.ShowDefaults && !problems.Failed() {
		problems = append(problems, objects.defaultNotes()...)
	}
	return results, problems.Sorted()
}

// buildAll builds the applications, several at once.
func (r *Registry) buildAll(ctx context.Context, apps []*Application, o Options) []build {
	workers := o.Workers
	if workers <= 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	all := make([]build, len(apps))
	next := make(chan int)
	var wait sync.WaitGroup
	for range min(workers, len(apps)) {
		wait.Go(func() {
			for i := range next {
				all[i] = build{registry: r, options: o, app: apps[i]}
				all[i].run(ctx)
			}
		})
	}
	for i := range apps {
		next <- i
	}
	close(next)
	wait.Wait()
	return all
}

// findDuplicates reports applications that share a name and a namespace.
func findDuplicates(sorted []*Application) schema.Problems {
	var problems schema.Problems
	for i := 1; i < len(sorted); i++ {
		if a, b := sorted[i-1], sorted[i]; a.Name == b.Name && a.Namespace == b.Namespace {
			problems = append(problems, b.document.LocateProblems(schema.Problems{{
				Code: schema.NameDuplicate, Path: schema.At("metadata", "name"),
				Message: fmt.Sprintf("application %s is in %s, too", b.Name, fileLine(a.document, schema.At("metadata", "name"))),
			}})...)
		}
	}
	return problems
}

// fileLine returns file:line of a path in a document.
func fileLine(doc *schema.Document, at schema.Path) string {
	line, _ := doc.Locate(at)
	return fmt.Sprintf("%s:%d", doc.File, line)
}

// build is one application during its build.
type build struct {
	registry   *Registry
	options    Options
	app        *Application
	result     Result
	namespace  string
	incomplete bool // a component has no objects because of an error
	problems   schema.Problems

	byName       map[string][]*Compiled // see componentsNamed; valid until the components are sorted
	unknownNames int                    // how often policy entries have named no component
}

func (b *build) run(ctx context.Context) {
	b.result.Application = b.app
	b.checkTraitTypes()
	lowered, problems := b.registry.lower(b.app, b.options)
	b.problems = append(b.problems, problems...)
	b.incomplete = problems.Failed()
	b.namespace = cmp.Or(b.options.Namespace, b.app.Namespace, "default")
	b.result.Namespace = b.namespace
	for _, c := range lowered.Components {
		handler := b.registry.components[c.Type]
		if handler == nil {
			b.incomplete = true
			continue // has been reported
		}
		b.result.Components = append(b.result.Components, b.buildComponent(ctx, handler, c))
	}
	b.orderComponents(lowered)
	b.synthesize(ctx, lowered)
}

// checkTraitTypes checks the types of the authored traits against the policy.
func (b *build) checkTraitTypes() {
	if b.options.Policy == nil {
		return
	}
	rules := b.options.Policy.Traits
	used := map[string]bool{}
	for _, c := range b.app.Components {
		for _, t := range c.Traits {
			used[t.Type] = true
			if slices.Contains(rules.Forbidden, t.Type) || len(rules.Allowed) > 0 && !slices.Contains(rules.Allowed, t.Type) {
				b.problems = append(b.problems, t.Origin.newProblem(schema.PolicyTraitType, fmt.Sprintf("the policy does not allow traits of type %s", t.Type), "")...)
			}
		}
	}
	for _, want := range rules.Required {
		if !used[want] {
			b.problems = append(b.problems, b.app.document.LocateProblems(schema.Problems{{
				Code: schema.PolicyTraitType, Path: schema.At("spec", "components"),
				Message: fmt.Sprintf("the policy requires a trait of type %s, and no component has one", want),
			}})...)
		}
	}
}

// buildComponent builds the objects of one component, with the defaults of the policy and its
// traits.
func (b *build) buildComponent(ctx context.Context, handler Handler, c Component) Compiled {
	about := handler.About()
	compiled := Compiled{Component: c, Tier: cmp.Or(about.Tier, TierApps)}
	if tier, ok := tierOf(c.Annotations, b.app.alias); ok && tier.valid() {
		compiled.Tier = tier
	}
	var faults schema.Problems
	if c.Origin.Authored() {
		faults = about.Schema.CheckReserved(c.Properties, nil)
	}
	value, wrong := about.validationSchema().Decode(c.Properties, nil)
	faults = append(faults, wrong...)
	properties, _ := value.(map[string]any)
	objects, problems := handler.Draft(Input{
		Component: c, Properties: properties, Faults: faults, Namespace: b.namespace, Scope: b.scope, Defaults: b.defaultsFor,
		Name:   func(kind string) string { return b.options.objectName(c.Name, kind) },
		GitOps: b.options.Profile.Delivery(), CheckURL: b.checkURL,
		Load: func(r Request) (Content, error) { return b.load(ctx, r) },
	})
	b.incomplete = b.incomplete || len(objects) == 0
	b.explainUnknownFields(ctx, faults, objects)
	reported := c.Origin.locatePropertyProblems(slices.Concat(faults, problems))
	for _, o := range objects {
		o.Origin = c.Origin
		b.setDefaults(o)
	}
	added, broken := b.applyTraits(ctx, &compiled, objects)
	for _, o := range added {
		b.setDefaults(o)
	}
	reported = append(reported, broken...)
	compiled.Objects = append(objects, added...)
	known := slices.DeleteFunc(slices.Clone(reported), func(p schema.Problem) bool { return len(p.Path) <= len(c.Origin.path)+1 })
	for _, o := range compiled.Objects {
		reported = append(reported, b.setMetadata(o)...)
		reported = append(reported, filterKnown(known, b.checkObject(ctx, o))...)
		compiled.Endpoints = append(compiled.Endpoints, b.registry.endpointsOf(o)...)
	}
	b.problems = append(b.problems, reported...)
	return compiled
}

// explainUnknownFields reports, for fields that the program does not know and the definition of
// the kind does, which of the two is older.
func (b *build) explainUnknownFields(ctx context.Context, faults schema.Problems, objects []*Object) {
	for i, f := range faults {
		if f.Code != schema.FieldUnknown {
			continue
		}
		for _, o := range objects {
			if at, ok := o.objectPath(f.Path); ok && b.options.Definitions.HasField(ctx, o.GVK(), at) {
				faults[i].Message += " in the type that this program was built with, which is older than the definition of " + o.GVK().Kind
				faults[i].Hint = "leave it out, or build with a newer version of the operator's types"
			}
		}
	}
}

// policyFor returns the policy for an object in the namespace that it will have.
func (b *build) policyFor(o *Object) *policy.Policy {
	kind := o.GVK().GroupKind()
	namespace := cmp.Or(o.Namespace(), b.namespace)
	if cmp.Or(b.scope(kind), o.Scope) == Cluster {
		namespace = ""
	}
	return b.options.Policy.For(namespace, kind)
}

// defaultsFor returns the defaults of the policy for a kind in the namespace of the build.
func (b *build) defaultsFor(kind runtimeschema.GroupKind) policy.Defaults {
	if p := b.options.Policy.For(b.namespace, kind); p != nil {
		return p.Defaults
	}
	return policy.Defaults{}
}

// setDefaults sets the defaults of the policy.
func (b *build) setDefaults(o *Object) {
	for _, a := range b.policyFor(o).SetDefaults(o.Tree, b.registry.policyRow(o.GVK().GroupKind()), o.Authored) {
		o.applied = append(o.applied, Default{a, "the policy"})
	}
}

// applyTraits applies the traits of a component in order, and returns the objects that they add.
func (b *build) applyTraits(ctx context.Context, compiled *Compiled, objects []*Object) (added []*Object, problems schema.Problems) {
	c := compiled.Component
	for _, t := range b.sortTraits(c.Traits) {
		handler := b.registry.traits[t.Type]
		if defined := b.registry.capabilities[t.Type]; handler == nil && defined != nil {
			problems = append(problems, t.Origin.newProblem(schema.TypeUnhandled, fmt.Sprintf("traits of type %s are defined in %s, and this program cannot carry them out", t.Type, defined.File()), "leave it out, or build with a program that has a handler for it")...)
		}
		if handler == nil {
			continue // has been reported
		}
		about := handler.About()
		if t.Origin.Authored() {
			problems = append(problems, t.Origin.locatePropertyProblems(about.Schema.CheckReserved(t.Properties, nil))...)
		}
		properties, found := b.options.Profile.mergeProperties(t, about)
		problems = append(problems, found...)
		if found.Failed() {
			continue
		}
		value, faults := about.validationSchema().Decode(properties, nil)
		if faults.Failed() {
			problems = append(problems, t.Origin.locatePropertyProblems(faults)...)
			continue
		}
		checked, _ := value.(map[string]any)
		compiled.Traits = append(compiled.Traits, Trait{Type: t.Type, Properties: checked, Origin: t.Origin})
		more, broken := handler.Apply(TraitInput{
			Trait: t, Properties: checked, Component: c, Objects: objects, Added: added, Namespace: b.namespace,
			Defaults: b.defaultsFor, Pods: func() []Pods { return b.findPods(ctx, c.Name, objects) },
		})
		problems = append(problems, t.Origin.locatePropertyProblems(broken)...)
		for _, o := range more {
			o.Origin = t.Origin
		}
		added = append(added, more...)
	}
	return added, problems
}

// sortTraits returns the traits in the order in which they apply.
func (b *build) sortTraits(traits []Trait) []Trait {
	var first, last []Trait
	for _, t := range traits {
		if handler := b.registry.traits[t.Type]; handler != nil && handler.About().AppliesLast {
			last = append(last, t)
		} else {
			first = append(first, t)
		}
	}
	return append(first, last...)
}

// scope returns the scope of a kind; empty if it is unknown.
func (b *build) scope(kind runtimeschema.GroupKind) Scope {
	return b.registry.scope(kind, b.options.Definitions)
}

// setMetadata sets the namespace of the object, and the labels and annotations of its document.
func (b *build) setMetadata(o *Object) schema.Problems {
	metadata := objectField(o.Tree, "metadata")
	if metadata == nil {
		metadata = map[string]any{}
		o.Tree["metadata"] = metadata
	}
	problems := b.setNamespace(o, metadata)
	for field, values := range map[string]map[string]string{"labels": b.app.Labels, "annotations": b.app.Annotations} {
		if len(values) == 0 {
			continue
		}
		existing, there := metadata[field].(map[string]any)
		if !there {
			existing = map[string]any{}
			metadata[field] = existing
		}
		for key, value := range values {
			if _, own := existing[key]; !own {
				existing[key] = value
			}
		}
	}
	return problems
}

// setNamespace puts an object of a namespaced kind into the namespace of the build, unless it
// names one. It leaves an object alone if the scope of its kind is unknown.
func (b *build) setNamespace(o *Object, metadata map[string]any) schema.Problems {
	gvk := o.GVK()
	scope := cmp.Or(b.scope(gvk.GroupKind()), o.Scope)
	switch {
	case scope == Namespaced && o.Namespace() == "":
		metadata["namespace"] = b.namespace
	case scope == Cluster && o.Namespace() != "":
		return o.locateProblems(schema.Problems{{
			Code: schema.ObjectScope, Path: schema.At("metadata", "namespace"),
			Message: fmt.Sprintf("objects of kind %s are in no namespace", gvk.Kind), Hint: "leave the namespace out",
		}})
	case scope == "" && o.Namespace() == "":
		return o.locateProblems(schema.Problems{{
			Code: schema.ObjectScope, Path: schema.At("kind"),
			Message: fmt.Sprintf("it is not known whether objects of kind %s (%s) are in a namespace", gvk.Kind, gvk.GroupVersion()),
			Hint:    "give its CustomResourceDefinition with --crds, or write a namespace",
		}})
	}
	return nil
}

// checkObject checks an object against the policy, the definition of its kind, and the rules of
// its operator.
func (b *build) checkObject(ctx context.Context, o *Object) schema.Problems {
	gvk := o.GVK()
	if _, list := o.Tree["items"].([]any); list || gvk.Kind == "List" {
		return o.locateProblems(schema.Problems{{
			Code: schema.ObjectKind, Path: schema.At("kind"),
			Message: fmt.Sprintf("a %s is no object but a list of them, which nobody would check", gvk.Kind), Hint: "write the objects into a component of type manifests",
		}})
	}
	row := b.registry.policyRow(gvk.GroupKind())
	refused := b.checkDefinition(ctx, o, gvk)
	problems := slices.DeleteFunc(b.policyFor(o).Check(o.Tree, row), func(p schema.Problem) bool { // both may find a malformed quantity
		return p.Code == schema.ValueFormat && slices.ContainsFunc(refused, func(q schema.Problem) bool {
			return q.Severity == schema.SeverityError && slices.Equal(p.Path, q.Path)
		})
	})
	problems = append(problems, refused...)
	severity := schema.SeverityWarning
	if b.options.Strict {
		severity = schema.SeverityError
		problems = append(problems, row.Notes(o.Tree)...)
	}
	for _, l := range runLints(o.Lints, o.Tree, schema.ValueInvalid, schema.SeverityError) {
		if !slices.ContainsFunc(problems, func(p schema.Problem) bool { return isNear(l, p) }) {
			problems = append(problems, l)
		}
	}
	lints := slices.DeleteFunc(runLints(b.registry.kinds[gvk.GroupKind()].Lints, o.Tree, schema.OperatorRefuses, severity), func(l schema.Problem) bool {
		return slices.ContainsFunc(problems, func(p schema.Problem) bool { return isNear(l, p) })
	})
	return o.locateProblems(append(problems, lints...))
}

// isNear reports whether a problem is already known at the value that a lint is about, or at one
// around it.
func isNear(lint, p schema.Problem) bool {
	return p.Severity == schema.SeverityError && (hasPrefix(lint.Path, p.Path) || hasPrefix(p.Path, lint.Path))
}

// checkDefinition checks an object against the definition of its kind, if there is one.
func (b *build) checkDefinition(ctx context.Context, o *Object, gvk runtimeschema.GroupVersionKind) schema.Problems {
	verdict := b.options.Definitions.Check(ctx, o.Tree)
	if verdict.Object != nil || len(verdict.Problems) != 1 || verdict.Problems[0].Code == schema.SchemaInvalid {
		return verdict.Problems
	}
	p := verdict.Problems[0]
	metadata := o.checkMetadata(gvk.GroupKind())
	if builtinScope(gvk.GroupKind()) != "" {
		return metadata // a kind of Kubernetes itself has no such definition
	}
	ours := b.registry.kinds[gvk.GroupKind()].GVK == gvk
	if p.Code != schema.SchemaUnavailable && !ours {
		return append(metadata, verdict.Problems...)
	}
	p = schema.Problem{
		Code: schema.SchemaUnavailable, Severity: schema.SeverityWarning,
		Message: fmt.Sprintf("there is no definition of %s %s, so its values are not checked", gvk.GroupVersion(), gvk.Kind),
		Hint:    "give its CustomResourceDefinition with --crds",
	}
	if b.options.RequireDefinitions || o.NeedsDefinition {
		p.Severity = schema.SeverityError
	}
	return append(metadata, p)
}

// filterKnown returns the problems that are not about a value with a known problem: the author
// sees the others after correcting that one.
func filterKnown(known, found schema.Problems) schema.Problems {
	return slices.DeleteFunc(found, func(p schema.Problem) bool {
		return slices.ContainsFunc(known, func(k schema.Problem) bool {
			return k.Severity == schema.SeverityError && k.File == p.File && k.Document == p.Document &&
				(hasPrefix(p.Path, k.Path) || p.Code == schema.OperatorRefuses && isNear(p, k) || p.Code == schema.FieldRequired && k.Code == schema.FieldCase && sameField(p.Path, k.Path))
		})
	})
}

// sameField reports whether two paths differ only in the case of the last field.
func sameField(p, q schema.Path) bool {
	last := len(p) - 1
	return len(q) == len(p) && last >= 0 && hasPrefix(p, q[:last]) && strings.EqualFold(p[last].Key, q[last].Key)
}
