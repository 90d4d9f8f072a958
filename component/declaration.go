package component

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// cachedResource is a resource whose declaration is known: a pass asks for it several times, and it must not
// change in between.
type cachedResource struct {
	declaration resource.Declaration
	key         object.Key
	keyErr      error   // why there is no key
	isBaseline  bool    // see [resource.IsBaseline]
	driven      *Driven // nil for an object
}

// Declaration implements [Resource].
func (d *cachedResource) Declaration() resource.Declaration { return d.declaration }

// declare asks a resource for its declaration, unless that is known.
func declare(scheme *runtime.Scheme, r Resource) *cachedResource {
	if known, ok := r.(*cachedResource); ok {
		return known
	}
	d := &cachedResource{declaration: r.Declaration().Resolve(), isBaseline: resource.IsBaseline(r)}
	d.key, d.keyErr = object.KeyOf(scheme, d.declaration.Object)
	d.driven, _ = r.(*Driven)
	return d
}

// newEntry returns the state of the resource at the start of a pass.
func (d *cachedResource) newEntry() entry {
	return entry{Declaration: &d.declaration, key: d.key, isBaseline: d.isBaseline, driven: d.driven}
}

// cacheDeclarations returns the components with the declarations of their resources cached.
func cacheDeclarations(scheme *runtime.Scheme, components []Component) []Component {
	components = slices.Clone(components)
	for i, c := range components {
		if c.Err != nil { // the pass ignores its resources
			continue
		}
		components[i].Resources = make([]Resource, len(c.Resources))
		for n, r := range c.Resources {
			if r != nil {
				components[i].Resources[n] = declare(scheme, r)
			}
		}
	}
	return components
}
