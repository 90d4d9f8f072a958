package compose

import (
	"fmt"
	"slices"
	"strings"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	names "github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

// identity is what no two objects have in common.
type identity struct {
	runtimeschema.GroupKind
	namespace, name string
}

func (o *Object) identity() identity {
	return identity{o.GVK().GroupKind(), o.Namespace(), o.Name()}
}

// objectGraph has all objects of a build, and the references between them.
type objectGraph struct {
	*Registry

	all        []*Object
	references [][]objectReference // of each of them
	objects    map[identity]*Object
}

func (r *Registry) newObjectGraph(results []Result, o Options) objectGraph {
	x := objectGraph{Registry: r, objects: map[identity]*Object{}}
	for _, result := range results {
		x.all = append(x.all, result.Objects()...)
	}
	for _, obj := range x.all {
		x.references = append(x.references, r.referencesOf(obj, o))
	}
	return x
}

// checkConflicts reports objects that cannot exist together.
func (r objectGraph) checkConflicts() schema.Problems {
	var problems schema.Problems
	claims := map[string]*Object{}
	for _, obj := range r.all {
		id := obj.identity()
		if first := r.objects[id]; first != nil {
			problems = append(problems, obj.locateProblems(schema.Problems{{
				Code: schema.ObjectDuplicate, Path: schema.At("metadata", "name"),
				Message: fmt.Sprintf("there is a %s %s already, made of %s", id.Kind, id.name, first.describeOrigin()),
			}})...)
			continue
		}
		r.objects[id] = obj
		for _, claim := range r.uniqueValues(obj) {
			key := obj.Namespace() + "\x00" + claim
			if first := claims[key]; first != nil && first != obj {
				problems = append(problems, obj.locateProblems(schema.Problems{{
					Code: schema.ObjectClaim, Path: schema.At("metadata", "name"),
					Message: fmt.Sprintf("%s %s has the %s, and so has %s %s, made of %s", obj.GVK().Kind, obj.Name(), claim, first.GVK().Kind, first.Name(), first.describeOrigin()),
					Hint:    "change or remove one of them",
				}})...)
				continue
			}
			claims[key] = obj
		}
	}
	return problems
}

// checkClaims reports objects that claim the same thing. Call it after checkConflicts.
func (r objectGraph) checkClaims() schema.Problems {
	var problems schema.Problems
	owners := map[string]*Object{}
	for _, obj := range r.all {
		for _, claim := range obj.Claims {
			if first := owners[claim.What]; first == nil {
				owners[claim.What] = obj
			} else if r.objects[obj.identity()] == obj { // a duplicate has been reported
				problems = append(problems, obj.locateProblems(schema.Problems{{
					Code: schema.ObjectClaim, Path: claim.At, Hint: claim.Hint,
					Message: fmt.Sprintf("%s already has %s", first.describeOrigin(), claim.What),
				}})...)
			}
		}
	}
	return problems
}

// removeScaledReplicas removes default replica counts from objects that an autoscaler of the build
// scales: each apply would overrule it. Call it after checkConflicts.
func (r objectGraph) removeScaledReplicas() {
	for _, obj := range r.all {
		to := objectField(objectField(obj.Tree, "spec"), "scaleTargetRef")
		version, _ := to["apiVersion"].(string)
		kind, _ := to["kind"].(string)
		name, _ := to["name"].(string)
		group := runtimeschema.FromAPIVersionAndKind(version, kind).GroupKind()
		if target := r.objects[identity{group, obj.Namespace(), name}]; target != nil {
			target.removeDefault(r.policyRow(group).Replicas)
		}
	}
}

// kinds returns the kinds of all objects.
func (r objectGraph) kinds() []runtimeschema.GroupVersionKind {
	var all []runtimeschema.GroupVersionKind
	for _, obj := range r.all {
		all = append(all, obj.GVK())
	}
	return all
}

// defaultNotes reports all defaults in the objects.
func (r objectGraph) defaultNotes() schema.Problems {
	var notes schema.Problems
	for _, obj := range r.all {
		notes = append(notes, obj.defaultNotes()...)
	}
	return notes
}

// checkReferences reports references to objects that do not exist. Call it after checkConflicts.
func (r objectGraph) checkReferences(o Options) schema.Problems {
	var problems schema.Problems
	for i, obj := range r.all {
		for _, l := range r.references[i] {
			if r.objects[l.target] != nil {
				continue
			}
			p := missingReference(l.path, l.target, o)
			if len(problems) < maxSuggestions {
				p.Hint = r.withSuggestion(p.Hint, l.target)
			}
			problems = append(problems, obj.locateProblems(schema.Problems{p})...)
		}
	}
	return problems
}

// describeOrigin names the element that an object was made from, and its place.
func (o *Object) describeOrigin() string {
	if o.Origin.document == nil || len(o.Origin.chain) == 0 {
		return "nothing that was authored"
	}
	return o.Origin.chain[0] + " in " + fileLine(o.Origin.document, o.Origin.path)
}

// uniqueValues returns the unique constraints of the object's kind with its values filled in. It
// leaves out those with a value that the object does not have.
func (r *Registry) uniqueValues(o *Object) []string {
	all := slices.Clone(o.Unique)
	for _, c := range r.kinds[o.GVK().GroupKind()].constraints {
		if text, ok := c.format(o.Tree); ok && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return all
}

// objectReference is a reference from one object to another.
type objectReference struct {
	Reference
	path   schema.Path // of the name
	target identity
}

// referencesOf returns the references of an object that should lead to objects of the build.
func (r *Registry) referencesOf(o *Object, options Options) []objectReference {
	if o.External {
		return nil
	}
	var all []objectReference
	kind := r.kinds[o.GVK().GroupKind()]
	for i, reference := range kind.References {
		for _, f := range fieldsAt(o.Tree, kind.references[i]) {
			name, ok := f.value.(string)
			to := reference.To
			if reference.Kind != "" {
				to.Kind, _ = f.around[reference.Kind].(string)
			}
			if !ok || name == "" || to.Kind != reference.To.Kind {
				continue
			}
			target := identity{to, o.Namespace(), name}
			if r.scope(to, options.Definitions) == Cluster {
				target.namespace = ""
			}
			all = append(all, objectReference{reference, f.path, target})
		}
	}
	return all
}

// missingReference reports that the target of a reference does not exist.
func missingReference(at schema.Path, target identity, o Options) schema.Problem {
	p := schema.Problem{
		Code: schema.ReferenceDangling, Severity: schema.SeverityWarning, Path: at,
		Message: fmt.Sprintf("there is no %s %s in the build", target.Kind, target.name),
		Hint:    "if it is somewhere else, say external: true on the component",
	}
	if o.Strict {
		p.Severity = schema.SeverityError
	}
	return p
}

// withSuggestion puts the name of an object that resembles the target before a hint, if there is one.
func (r objectGraph) withSuggestion(hint string, target identity) string {
	var known []string
	for id := range r.objects {
		if id.GroupKind == target.GroupKind && id.namespace == target.namespace {
			known = append(known, id.name)
		}
	}
	slices.Sort(known)
	if near := names.Nearest(target.name, known); near != "" {
		return "did you mean " + near + "? " + strings.ToUpper(hint[:1]) + hint[1:]
	}
	return hint
}

// endpointsOf returns where clients reach the pods of an object.
func (r *Registry) endpointsOf(o *Object) []Endpoint {
	access := r.kinds[o.GVK().GroupKind()].Endpoint
	if access == nil {
		return o.Endpoints
	}
	return append([]Endpoint{{Selector: map[string]string{access.Label: o.Name()}, Ports: slices.Clone(access.Ports)}}, o.Endpoints...)
}

// field is a value in an object, with the object that holds it.
type field struct {
	path   schema.Path
	value  any
	around map[string]any
}

// fieldsAt returns the values that a path selects, in order.
func fieldsAt(tree map[string]any, path names.Path) []field {
	here := []field{{value: tree}}
	for _, step := range path {
		var next []field
		for _, f := range here {
			m, ok := f.value.(map[string]any)
			if !ok {
				continue
			}
			value, ok := m[step.Field]
			if !ok {
				continue
			}
			at := f.path.Field(step.Field)
			if !step.List {
				next = append(next, field{at, value, m})
				continue
			}
			items, _ := value.([]any)
			for i, item := range items {
				if step.Selects(item) {
					next = append(next, field{at.Item(i), item, m})
				}
			}
		}
		here = next
	}
	return here
}
