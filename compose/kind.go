package compose

import (
	"fmt"
	"regexp"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/compose/policy"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
	"github.com/armature-go/armature/schema/crd"
)

// Kind is what a build knows about the objects of a kind, whichever component makes them. All
// paths are those of [object.ParsePath], from the root of the object.
type Kind struct {
	GVK        runtimeschema.GroupVersionKind
	Scope      Scope
	Policy     policy.Row
	References []Reference
	Unique     []string // what no two objects of a namespace can have, in words, with {path} for a value: database {spec.name} of cluster {spec.cluster.name}
	Endpoint   *Access  // nil if its objects have no pods to be reached
	Lints      []Lint

	// Deprecated: use Unique.
	Claims []string

	references  []object.Path // those of References
	constraints []uniqueConstraint
}

// uniqueConstraint is one text of [Kind.Unique], split into the texts between values and the paths
// of the values.
type uniqueConstraint struct {
	literals []string
	paths    []object.Path
}

// compile returns the kind with its paths parsed. They are known to be valid.
func (k Kind) compile() Kind {
	k.references, k.constraints = nil, nil
	for _, r := range k.References {
		k.references = append(k.references, mustParsePath(r.At))
	}
	for _, text := range k.unique() {
		c, from := uniqueConstraint{}, 0
		for _, at := range placeholder.FindAllStringSubmatchIndex(text, -1) {
			c.literals = append(c.literals, text[from:at[0]])
			c.paths = append(c.paths, mustParsePath(text[at[2]:at[3]]))
			from = at[1]
		}
		c.literals = append(c.literals, text[from:])
		k.constraints = append(k.constraints, c)
	}
	return k
}

func mustParsePath(text string) object.Path {
	path, err := object.ParsePath(text)
	if err != nil {
		panic(err)
	}
	return path
}

// format returns the constraint with the values of an object filled in; not ok if the object lacks
// a value, or has one twice.
func (c uniqueConstraint) format(tree map[string]any) (text string, ok bool) {
	text = c.literals[0]
	for i, path := range c.paths {
		found := fieldsAt(tree, path)
		if len(found) != 1 {
			return "", false
		}
		text += fmt.Sprint(found[0].value) + c.literals[i+1]
	}
	return text, true
}

// Lint finds something that the definition of a kind allows and its operator refuses, at admission
// or later. It is a warning, and an error in a strict build.
type Lint struct {
	Why, Hint string
	Find      func(object map[string]any) []schema.Path // returns the paths of refused values, and changes nothing
}

// runLints reports what the lints find in an object.
func runLints(lints []Lint, tree map[string]any, code schema.Code, severity schema.Severity) schema.Problems {
	var problems schema.Problems
	for _, l := range lints {
		for _, at := range l.Find(tree) {
			problems = append(problems, schema.Problem{Code: code, Severity: severity, Path: at, Message: l.Why, Hint: l.Hint})
		}
	}
	return problems
}

// Scope says whether objects of a kind are in a namespace.
type Scope string

// The scopes.
const (
	Namespaced Scope = "Namespaced"
	Cluster    Scope = "Cluster"
)

// Reference is a field with the name of another object.
type Reference struct {
	At   string // of the name
	To   runtimeschema.GroupKind
	Kind string // the field that names the kind, relative to the object around At; empty if it is always To

	// Images are where the other object has the images that this one runs because of the
	// reference; nil if it runs none. It changes nothing.
	Images func(this map[string]any) []object.Path
}

// Access says how the pods of an object are reached.
type Access struct {
	Label string // whose value is the name of the object
	Ports []int32

	Container string   // the main container, which the operator adds to the pod template
	Metrics   string   // the name of the port that serves metrics
	Services  []string // suffixes to the object's name: the Services that the operator creates for Ports
	Secrets   []string // suffixes to the object's name: the Secrets that clients connect with

	// Flows returns the connections that the pods need; it may be nil. Find returns another object of
	// the application in the same namespace, or nil.
	Flows func(this map[string]any, find func(kind runtimeschema.GroupKind, name string) map[string]any) []Flow
}

// placeholder stands for a value of the object in a unique constraint.
var placeholder = regexp.MustCompile(`\{([^{}]+)\}`)

// faults returns the mistakes in the table itself.
func (k Kind) faults() []string {
	faults := k.Policy.Faults()
	if k.GVK.Kind == "" || k.GVK.Version == "" {
		faults = append(faults, "has no kind or version")
	}
	if k.Scope != Namespaced && k.Scope != Cluster {
		faults = append(faults, fmt.Sprintf("there is no scope %q", k.Scope))
	}
	check := func(text string) {
		if _, err := object.ParsePath(text); err != nil {
			faults = append(faults, err.Error())
		}
	}
	for _, r := range k.References {
		check(r.At)
	}
	for _, claim := range k.unique() {
		for _, found := range placeholder.FindAllStringSubmatch(claim, -1) {
			check(found[1])
		}
	}
	return faults
}

// scope returns the scope of a kind; empty if neither the registry nor the definitions know it.
func (r *Registry) scope(kind runtimeschema.GroupKind, definitions *crd.Set) Scope {
	if k, ok := r.kinds[kind]; ok {
		return k.Scope
	}
	if scope := builtinScope(kind); scope != "" {
		return scope
	}
	return Scope(definitions.Scope(kind))
}

// policyRow returns where the objects of a kind hold the fields that policies limit.
func (r *Registry) policyRow(kind runtimeschema.GroupKind) policy.Row {
	if k, ok := r.kinds[kind]; ok {
		return k.Policy
	}
	return policy.Builtin(kind)
}
