package compose

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/compose/policy"
	"github.com/armature-go/armature/schema"
)

// Object is one object of the output.
type Object struct {
	Tree      map[string]any // the object to emit: plain JSON, with whole numbers as int64
	Fields    []Source       // where its values come from: At in the object, From in the properties
	Completed []schema.Path  // values that its kind adds; defaults of the policy may replace them
	Emptied   []schema.Path  // authored values that the output leaves out
	External  bool           // other objects that it refers to need not be in the build
	Shared    bool           // other components of the application may make the same object; the first one keeps it
	Scope     Scope          // of its kind, if nobody knows that better; empty if the handler does not, either
	Inline    *Inline        // the text that it was read from, if it was
	Origin    Origin         // set by the build

	Endpoints       []Endpoint // that it declares, besides the one of its kind
	Flows           []Flow     // connections that it needs, besides those of its kind
	Claims          []Claim    // what no other object of the build may claim
	Unique          []string   // like Kind.Unique, without placeholders
	Lints           []Lint     // what the API server refuses in it; checked after traits, as errors
	NeedsDefinition bool       // a build without the definition of its kind fails

	applied []Default // by the policy and by traits
}

// Claim is something that only one object of all namespaces can have, such as a path of a host.
type Claim struct {
	What string      // in words, which are compared
	At   schema.Path // in the object
	Hint string
}

// Set sets a value that the author has not written, and remembers who did, for messages about it.
// It creates the objects and lists around the value; the index after the last item appends one. If
// something else is in the way it does nothing, since whoever checks the object reports that.
func (o *Object) Set(p schema.Path, value any, by string) {
	if _, ok := withValue(o.Tree, p, value); ok && len(p) > 0 {
		o.applied = append(o.applied, Default{policy.Applied{Path: p, Value: value}, by})
	}
}

// withValue sets a value below a node, which may be absent, and returns the node.
func withValue(node any, p schema.Path, value any) (_ any, ok bool) {
	if len(p) == 0 {
		return value, true
	}
	if step := p[0]; step.Item {
		items, isList := node.([]any)
		if !isList && node != nil || step.Index > len(items) {
			return node, false
		}
		if step.Index == len(items) {
			items = append(items, nil)
		}
		items[step.Index], ok = withValue(items[step.Index], p[1:], value)
		return items, ok
	}
	if node == nil {
		node = map[string]any{}
	}
	fields, ok := node.(map[string]any)
	if !ok {
		return node, false
	}
	inner, ok := withValue(fields[p[0].Key], p[1:], value)
	if ok {
		fields[p[0].Key] = inner
	}
	return fields, ok
}

// removeDefault removes a default.
func (o *Object) removeDefault(path string) {
	for _, d := range o.Defaults() {
		if d.Path.String() != path {
			continue
		}
		around, _ := valueAt(o.Tree, d.Path[:len(d.Path)-1])
		if m, ok := around.(map[string]any); ok {
			delete(m, d.Path[len(d.Path)-1].Key)
		}
		o.applied = slices.DeleteFunc(o.applied, func(s Default) bool { return slices.Equal(s.Path, d.Path) })
	}
}

// GVK is the kind of the object.
func (o *Object) GVK() runtimeschema.GroupVersionKind {
	version, _ := o.Tree["apiVersion"].(string)
	kind, _ := o.Tree["kind"].(string)
	return runtimeschema.FromAPIVersionAndKind(version, kind)
}

// Name is the name of the object, empty if it has none.
func (o *Object) Name() string {
	name, _ := objectField(o.Tree, "metadata")["name"].(string)
	return name
}

// Namespace is the namespace of the object, empty if it is in none.
func (o *Object) Namespace() string {
	namespace, _ := objectField(o.Tree, "metadata")["namespace"].(string)
	return namespace
}

// DefinedKind returns the kind that a CustomResourceDefinition defines, and false for other objects.
func (o *Object) DefinedKind() (runtimeschema.GroupKind, bool) {
	spec := objectField(o.Tree, "spec")
	group, _ := spec["group"].(string)
	kind, _ := objectField(spec, "names")["kind"].(string)
	return runtimeschema.GroupKind{Group: group, Kind: kind}, o.GVK().GroupKind() == definitionKind
}

// IsNamespace reports whether the object is a Namespace.
func (o *Object) IsNamespace() bool { return o.GVK().GroupKind() == namespaceKind }

// Default is a value that the author has not written.
type Default struct {
	policy.Applied

	By string // who set it, in words: the policy
}

// Defaults returns the values that the policy, a trait and the kind have set, in this order; of
// several for one path only the last.
func (o *Object) Defaults() []Default {
	var all []Default
	seen := map[string]bool{}
	for _, s := range slices.Backward(o.applied) {
		if !seen[s.Path.String()] {
			all = append(all, s)
		}
		seen[s.Path.String()] = true
	}
	slices.Reverse(all)
	for _, at := range o.Completed {
		if value, ok := valueAt(o.Tree, at); ok && !seen[at.String()] {
			all = append(all, Default{policy.Applied{Path: at, Value: value}, "the kind"})
		}
	}
	return all
}

// defaultNotes reports the defaults, at the places where the author could have written a value.
func (o *Object) defaultNotes() schema.Problems {
	var notes schema.Problems
	for _, d := range o.Defaults() {
		text, err := json.Marshal(d.Value)
		if err != nil {
			continue // it cannot be emitted either
		}
		notes = append(notes, schema.Problem{
			Code: schema.DefaultApplied, Severity: schema.SeverityNote, Path: d.Path,
			Message: fmt.Sprintf("%s of %s %s is %s", d.Path, o.GVK().Kind, o.Name(), text), Hint: d.By + defaultReason,
		})
	}
	return o.locateProblems(notes)
}

// defaultReason says why Armature has set a value.
const defaultReason = " sets this value, because the author wrote none"

// Authored reports whether its author wrote a value at a path of the object.
func (o *Object) Authored(p schema.Path) bool {
	if slices.ContainsFunc(o.Emptied, func(q schema.Path) bool { return slices.Equal(p, q) }) {
		return true
	}
	if o.defaultedBy(p) != "" {
		return false
	}
	if slices.ContainsFunc(o.Completed, func(q schema.Path) bool { return slices.Equal(p, q) }) {
		return false
	}
	_, there := valueAt(o.Tree, p)
	return there
}

// valueAt returns the value at a path, and whether there is one.
func valueAt(tree map[string]any, p schema.Path) (value any, there bool) {
	value = tree
	for _, step := range p {
		switch v := value.(type) {
		case map[string]any:
			next, ok := v[step.Key]
			if !ok || step.Item {
				return nil, false
			}
			value = next
		case []any:
			if !step.Item || step.Index >= len(v) {
				return nil, false
			}
			value = v[step.Index]
		default:
			return nil, false
		}
	}
	return value, true
}

// locateProblems adds places to problems whose paths are in the object.
func (o *Object) locateProblems(problems schema.Problems) schema.Problems {
	for i := range problems {
		p := &problems[i]
		if p.File != "" { // it is about the definition of the kind
			continue
		}
		if by := o.defaultedBy(p.Path); by != "" && !strings.Contains(p.Hint, defaultReason) {
			p.Hint = strings.TrimSuffix(by+defaultReason+"; "+p.Hint, "; ")
		}
		if o.Inline != nil {
			o.Inline.locateProblem(o, p)
			p.Path = o.Origin.propertyPath(o.Inline.At)
			continue
		}
		p.Path = o.authoredPath(p.Path)
	}
	return o.Origin.locateProblems(problems)
}

// Inline is a text in a property of a component, that an object was read from.
type Inline struct {
	At       schema.Path      // the property
	Document *schema.Document // of the text that has the object; its lines are those of the text, and it names a file if the property only refers to the text
	Base     schema.Path      // of the object in it, such as items[2] of a list
}

// locateProblem turns a problem with a value of the object into one with a line of the text.
func (in *Inline) locateProblem(o *Object, p *schema.Problem) {
	placed := in.Document.LocateProblems(schema.Problems{{Code: p.Code, Severity: p.Severity, Path: slices.Concat(in.Base, p.Path), Message: p.Message, Hint: p.Hint}})[0]
	p.Line, p.Column, p.Hint = placed.Line, placed.Column, placed.Hint
	if len(p.Path) > 0 {
		p.Message = fmt.Sprintf("%s, %s: %s", strings.TrimSuffix(o.GVK().Kind+" "+o.Name(), " "), p.Path, p.Message)
	}
	if placed.File != "" {
		p.Line, p.Column, p.Message = 0, 0, fmt.Sprintf("%s:%d: %s", placed.File, placed.Line, p.Message)
	}
}

// defaultedBy returns who set the value at a path; empty if only its author did.
func (o *Object) defaultedBy(p schema.Path) string {
	for _, s := range o.applied {
		if hasPrefix(p, s.Path) {
			return s.By
		}
	}
	return ""
}

// objectPath returns where the object has a value of the properties.
func (o *Object) objectPath(p schema.Path) (schema.Path, bool) {
	for _, s := range o.Fields {
		if !s.Alone && hasPrefix(p, s.From) {
			return slices.Concat(s.At, p[len(s.From):]), true
		}
	}
	return nil, false
}

// authoredPath returns where the document has a value of the object.
func (o *Object) authoredPath(p schema.Path) schema.Path {
	if in, ok := sourceMap(o.Fields).locate(p); ok {
		return o.Origin.propertyPath(in)
	}
	if o.Origin.Authored() && o.Origin.Trait == "" && hasPrefix(p, schema.At("metadata", "name")) {
		return o.Origin.path.Field("name")
	}
	return o.Origin.path
}
