package component

import (
	"slices"

	"github.com/armature-go/armature/resource"
)

// cachedDeclaration is a resource whose declaration is known: a pass asks for it several times,
// and it must not change in between.
type cachedDeclaration struct{ declaration resource.Declaration }

// Declaration implements [Resource].
func (a *cachedDeclaration) Declaration() resource.Declaration { return a.declaration }

// cacheDeclarations returns the components with the declarations of their resources cached.
func cacheDeclarations(components []Component) []Component {
	components = slices.Clone(components)
	for i, c := range components {
		if c.Err != nil { // the pass ignores its resources
			continue
		}
		once := make([]cachedDeclaration, len(c.Resources))
		components[i].Resources = make([]Resource, len(c.Resources))
		for n, r := range c.Resources {
			if _, driven := r.(*Driven); driven {
				components[i].Resources[n] = r
			} else if r != nil {
				once[n].declaration = r.Declaration().Resolve()
				components[i].Resources[n] = &once[n]
			}
		}
	}
	return components
}
