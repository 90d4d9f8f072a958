package raw

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/schema"
)

// manifests is a text with objects.
type manifests struct{}

// textProperties say where the text of a component comes from.
func textProperties() property.Fields {
	return property.Fields{
		"inline": property.String("the objects, as documents of YAML; or use url"),
		"url":    property.String("where the build downloads the objects, by http or https"),
		"digest": digestProperty,
	}
}

// withObjectProperties adds the properties that [draftObjects] reads.
func withObjectProperties(properties property.Fields) property.Fields {
	field := func(description string) schema.Property { return property.Required(property.String(description)) }
	scope := field("Cluster or Namespaced")
	scope.Enum = []any{string(compose.Cluster), string(compose.Namespaced)}
	override := schema.Property{Type: schema.Object, Description: "a kind that nobody knows", Properties: property.Fields{
		"apiVersion": field("its group and version"), "kind": field("its name"), "scope": scope,
	}}
	properties["scopeOverrides"] = schema.Property{Type: schema.Array, Description: "which kinds have a namespace, if nobody knows them", Items: &override}
	properties["external"] = schema.Property{Type: schema.Boolean, Description: "true if what the objects refer to is somewhere else"}
	return properties
}

func (manifests) About() compose.About {
	return compose.About{
		Type: "manifests", Summary: "objects of any kinds, as they are written",
		Schema: property.Object("objects", withObjectProperties(textProperties())),
	}
}

func (manifests) Draft(in compose.Input) ([]*compose.Object, schema.Problems) {
	text, isInline := in.Properties["inline"].(string)
	address, isRemote := in.Properties["url"].(string)
	switch {
	case in.Faults.Failed():
		return nil, nil // has been reported
	case isRemote && isInline:
		return nil, refuse(schema.ValueUnion, "the component has both inline and url", "keep one of them", "url")
	case isRemote:
		if problems := checkURL(in, address, schema.At("url"), "https", "http"); problems != nil {
			return nil, problems
		}
		return loadObjects(in, compose.Request{URL: address}, schema.At("url"))
	case !isInline:
		return nil, refuse(schema.FieldRequired, "the component has no objects", "write them into inline, or name a url", "inline")
	case in.Properties["digest"] != nil:
		return nil, refuseFields(in, "without url", "digest")
	}
	return draftObjects(in, map[string]string{"": text}, schema.At("inline"))
}

// definitions is a text with nothing but CustomResourceDefinitions.
type definitions struct{}

func (definitions) About() compose.About {
	return compose.About{
		Type: "crd", Summary: "CustomResourceDefinitions, which come before other objects", Tier: compose.TierInfra,
		Schema: property.Object("definitions", textProperties()),
	}
}

func (definitions) Draft(in compose.Input) ([]*compose.Object, schema.Problems) {
	objects, problems := manifests{}.Draft(in)
	for _, o := range objects {
		if _, ok := o.DefinedKind(); !ok {
			problems = append(problems, locateAtObject(o, "kind", schema.Problem{
				Code: schema.ObjectKind, Message: fmt.Sprintf("%s %s is no CustomResourceDefinition", o.GVK().Kind, o.Name()), Hint: "use a component of type manifests",
			}))
		}
	}
	return objects, problems
}

// draftObjects returns the objects in texts, which are keyed by their files. The path leads to the
// property that holds or names them.
func draftObjects(in compose.Input, texts map[string]string, at schema.Path) ([]*compose.Object, schema.Problems) {
	var found []foundObject
	var problems schema.Problems
	for _, file := range slices.Sorted(maps.Keys(texts)) {
		more, faults := parseManifests(file, texts[file], at)
		found, problems = append(found, more...), append(problems, faults...)
	}
	if len(found) == 0 && len(problems) == 0 {
		problems = append(problems, schema.Problem{Code: schema.ValueInvalid, Path: at, Message: "there is no object in the text"})
	}
	scopes := scopeOverrides(in.Properties["scopeOverrides"])
	addDefinedScopes(found, scopes)
	var objects []*compose.Object
	for _, f := range found {
		removeServerFields(f.tree)
		o := &compose.Object{Tree: f.tree, Inline: &f.inline, Fields: []compose.Source{{From: at, Alone: true}}}
		o.External, _ = in.Properties["external"].(bool)
		o.Scope = scopes[o.GVK().GroupKind()]
		if o.Name() == "" {
			problems = append(problems, locateAtObject(o, "metadata", schema.Problem{Code: schema.ObjectMetadata, Message: fmt.Sprintf("a %s in the text has no name", o.GVK().Kind)}))
		}
		objects = append(objects, o)
	}
	return objects, problems
}

// parseManifests reads the objects of a text, and splits lists into their objects.
func parseManifests(file, text string, at schema.Path) (all []foundObject, problems schema.Problems) {
	report := func(found schema.Problems) {
		for _, p := range found {
			problems = append(problems, locateInText(p, at))
		}
	}
	for doc, broken := range schema.Documents(file, strings.NewReader(text)) {
		report(broken)
		if doc == nil || doc.Value == nil {
			continue
		}
		objects, faults := splitLists(doc.Value, nil)
		report(doc.LocateProblems(faults))
		for _, f := range objects {
			f.inline.At, f.inline.Document = at, doc
			all = append(all, f)
		}
	}
	return all, problems
}

// splitLists returns the objects of a value, which is one object or a list of them. Kubernetes
// applies the items of an object that has some, whatever its kind.
func splitLists(value any, base schema.Path) ([]foundObject, schema.Problems) {
	tree, ok := value.(map[string]any)
	if !ok {
		return nil, schema.Problems{{Code: schema.ObjectKind, Path: base, Message: "this is no object"}}
	}
	items, list := tree["items"].([]any)
	if !list {
		if problems := checkIdentity(tree, base); len(problems) > 0 {
			return nil, problems
		}
		return []foundObject{{tree, compose.Inline{Base: base}}}, nil
	}
	var all []foundObject
	var problems schema.Problems
	for i, item := range items {
		more, faults := splitLists(item, base.Field("items").Item(i))
		all, problems = append(all, more...), append(problems, faults...)
	}
	return all, problems
}

// foundObject is an object in a text.
type foundObject struct {
	tree   map[string]any
	inline compose.Inline
}

// locateAtObject places a problem at a field of an object in a text.
func locateAtObject(o *compose.Object, field string, p schema.Problem) schema.Problem {
	p.Path = o.Inline.Base.Field(field)
	return locateInText(o.Inline.Document.LocateProblems(schema.Problems{p})[0], o.Inline.At)
}

// locateInText turns a problem with the text into one with the property that contains it, with its
// line there.
func locateInText(p schema.Problem, at schema.Path) schema.Problem {
	if len(p.Path) > 0 {
		p.Message = fmt.Sprintf("%s: %s", p.Path, p.Message)
	}
	if p.File != "" { // the text is not in the document
		p.Line, p.Column, p.Message = 0, 0, fmt.Sprintf("%s:%d: %s", p.File, p.Line, p.Message)
	}
	return schema.Problem{Code: p.Code, Severity: p.Severity, Path: at, Line: p.Line, Column: p.Column, Message: p.Message, Hint: p.Hint}
}

// scopeOverrides returns the scopes that the author sets.
func scopeOverrides(value any) map[runtimeschema.GroupKind]compose.Scope {
	scopes := map[runtimeschema.GroupKind]compose.Scope{}
	items, _ := value.([]any)
	for _, item := range items {
		m, _ := item.(map[string]any)
		version, _ := m["apiVersion"].(string)
		kind, _ := m["kind"].(string)
		scope, _ := m["scope"].(string)
		scopes[runtimeschema.FromAPIVersionAndKind(version, kind).GroupKind()] = compose.Scope(scope)
	}
	return scopes
}

// addDefinedScopes adds the scopes of kinds that the text itself defines, which win over all
// others.
func addDefinedScopes(all []foundObject, scopes map[runtimeschema.GroupKind]compose.Scope) {
	for _, f := range all {
		tree := f.tree
		spec, _ := tree["spec"].(map[string]any)
		names, _ := spec["names"].(map[string]any)
		if tree["kind"] != "CustomResourceDefinition" || names == nil {
			continue
		}
		group, _ := spec["group"].(string)
		kind, _ := names["kind"].(string)
		scope, _ := spec["scope"].(string)
		scopes[runtimeschema.GroupKind{Group: group, Kind: kind}] = compose.Scope(scope)
	}
}
