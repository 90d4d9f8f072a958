package compose

import (
	"slices"

	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
)

// DeletionOrder returns the objects of results in the order in which to delete them: before each
// object the ones that refer to it, are in it, or are of the kind that it defines, and otherwise
// the last one first. Pass the options of the build.
func (r *Registry) DeletionOrder(results []Result, o Options) []*Object {
	d := deletionOrder{objectGraph: r.newObjectGraph(results, o), targets: map[*Object][]objectReference{}, seen: map[*Object]bool{}, definitions: map[runtimeschema.GroupKind]*Object{}}
	for i, obj := range d.all {
		d.targets[obj] = d.references[i]
		d.objects[obj.identity()] = obj
		if kind, ok := obj.DefinedKind(); ok {
			d.definitions[kind] = obj
		}
	}
	for _, obj := range d.all {
		d.visit(obj)
	}
	slices.Reverse(d.order)
	return d.order
}

var (
	definitionKind = runtimeschema.GroupKind{Group: "apiextensions.k8s.io", Kind: "CustomResourceDefinition"}
	namespaceKind  = runtimeschema.GroupKind{Kind: "Namespace"}
)

// deletionOrder sorts objects so that each one comes after those that it needs.
type deletionOrder struct {
	objectGraph
	targets     map[*Object][]objectReference
	seen        map[*Object]bool
	definitions map[runtimeschema.GroupKind]*Object
	order       []*Object
}

func (d *deletionOrder) visit(o *Object) {
	if o == nil || d.seen[o] {
		return
	}
	d.seen[o] = true
	for _, l := range d.targets[o] {
		d.visit(d.objects[l.target])
	}
	d.visit(d.objects[identity{namespaceKind, "", o.Namespace()}])
	d.visit(d.definitions[o.GVK().GroupKind()])
	d.order = append(d.order, o)
}
