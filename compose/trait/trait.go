// Package trait has the built-in traits: routes, scaling, configuration, storage, security and monitoring.
//
// No trait depends on the type of its component. It looks for what it needs in the component's
// objects, such as a pod template or a Service, so it also works on custom resources.
package trait

import (
	"cmp"
	"slices"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

type (
	tree  = map[string]any
	value = lint.Value
)

// Extension returns the traits.
func Extension() compose.Extension {
	return compose.Extension{
		TraitRules: []compose.Rule{exposeRule{expose()}},
		Traits: []compose.TraitHandler{
			ingress(), httpRoute(), certificate(), scaler(), disruptionBudget(), topologySpread(),
			configMap(), secret(), externalSecret(), claim(), volSync(),
			rbac(), securityContext(), networkPolicy(), ciliumNetworkPolicy(), monitoring(),
		},
	}
}

// handler is one type of traits.
type handler struct {
	about     compose.About
	rendering []compose.Lint // check what a profile renders
	lints     []compose.Lint // check the merged properties, with defaults
	apply     func(*call)
}

// describe describes a type, with the property that all traits have.
func describe(name, summary string, fields property.Fields) compose.About {
	fields["scope"] = property.String("selects the capability <type>.<scope> of the profile")
	return property.About(name, summary, fields)
}

var (
	nameField      = property.String("the name of the object; needed to use the trait twice")
	targetField    = property.String("which pods, if the component has several: the name of an object, or the path of a pod spec")
	containerField = property.String("the container to change; defaults to the first")
	mountPathField = property.String("where the container mounts it")
	envFromField   = property.Boolean("turns its keys into environment variables")
)

func (h handler) About() compose.About { return h.about }

func (h handler) CheckRendering(rendering map[string]any) schema.Problems {
	return lint.Check(rendering, h.rendering)
}

func (h handler) Apply(in compose.TraitInput) ([]*compose.Object, schema.Problems) {
	property.SetDefaults(h.about.Schema, in.Properties)
	c := &call{TraitInput: in, value: lint.Of(in.Properties), problems: lint.Check(in.Properties, h.lints)}
	if len(c.problems) == 0 && len(in.Objects) > 0 { // a component without objects has been reported
		c.Namespace = namespaceOf(in)
		h.apply(c)
	}
	if c.problems.Failed() {
		return nil, c.problems
	}
	return c.created, c.problems
}

// namespaceOf returns the namespace of the pods that a trait is about, which may name their own.
func namespaceOf(in compose.TraitInput) string {
	for _, p := range in.Pods() {
		if isTarget(p, lint.Of(in.Properties).Get("target")) {
			return cmp.Or(p.Object.Namespace(), in.Namespace)
		}
	}
	return in.Namespace
}

// call is one trait while it is applied.
type call struct {
	compose.TraitInput
	value // the properties

	created  []*compose.Object
	problems schema.Problems
}

func (c *call) report(code schema.Code, at schema.Path, message, hint string) {
	c.problems = append(c.problems, schema.Problem{Code: code, Path: at, Message: message, Hint: hint})
}

// set changes an object of the component.
func (c *call) set(o *compose.Object, at schema.Path, v any) { o.Set(at, v, "the trait "+c.Trait.Type) }

// objectName returns the property name, or else the name of the component with suffixes.
func (c *call) objectName(suffixes ...string) string {
	return cmp.Or(c.Get("name").Text(), compose.Name(253, append([]string{c.Component.Name}, suffixes...)...))
}

// create adds an object. Problems with a field of its spec point to the property of the same name.
func (c *call) create(apiVersion, kind, name string, fields tree) *compose.Object {
	return c.add(manifest.New(apiVersion, kind, name, fields))
}

func (c *call) add(o *compose.Object) *compose.Object {
	lint.Of(o.Tree).Get("metadata").Map()["namespace"] = c.Namespace
	o.Fields = append(o.Fields, compose.Source{At: schema.At("spec")})
	for _, name := range c.Select("name|secretName") {
		o.Fields = append(o.Fields, compose.Source{At: schema.At("metadata", "name"), From: name.Path()})
	}
	c.created = append(c.created, o)
	return o
}

// pick returns a new object with some of the properties.
func (c *call) pick(names ...string) tree { return manifest.Pick(c.Properties, names...) }

// objectsOf returns the component's objects of a kind of the core group.
func (c *call) objectsOf(kind string) []*compose.Object {
	return slices.DeleteFunc(slices.Concat(c.Objects, c.Added, c.created), func(o *compose.Object) bool { return o.GVK().GroupKind().String() != kind })
}
