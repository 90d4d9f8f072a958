package cnpg

import (
	cnpgv1 "github.com/cloudnative-pg/api/pkg/api/v1"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/kinds"
	paths "github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

// The groups of the kinds.
const (
	group       = "postgresql.cnpg.io"
	barmanGroup = "barmancloud.cnpg.io"
)

// BarmanPlugin is the name that the backup plugin registers itself under, and the keys of
// the parameters that it reads.
const (
	BarmanPlugin      = "barman-cloud.cloudnative-pg.io"
	BarmanObjectStore = "barmanObjectName"
	BarmanServerName  = "serverName"
)

// Extension returns all component types of this package, and their kinds.
func Extension() compose.Extension {
	handlers := []compose.Handler{
		kinds.Of[cnpgv1.ClusterSpec](cluster),
		kinds.Of[cnpgv1.PoolerSpec](pooler),
		kinds.Of[cnpgv1.DatabaseSpec](database),
		kinds.Of[objectStoreSpec](objectStore),
		kinds.Of[cnpgv1.ImageCatalogSpec](imageCatalog),
		kinds.Of[cnpgv1.ImageCatalogSpec](clusterImageCatalog),
	}
	e := compose.Extension{Components: handlers, Traits: []compose.TraitHandler{opinions{}, operatorTrait{}}}
	for _, h := range handlers {
		if k, ok := kinds.KindOf(h); ok {
			e.Kinds = append(e.Kinds, k.Kind)
		}
	}
	return e
}

func gvk(inGroup, kind string) runtimeschema.GroupVersionKind {
	return runtimeschema.GroupVersionKind{Group: inGroup, Version: "v1", Kind: kind}
}

func stringSchema(description string) schema.Property {
	return schema.Property{Type: schema.String, Description: description}
}

func integerSchema(description string) schema.Property {
	return schema.Property{Type: schema.Integer, Description: description}
}

func booleanSchema(description string) schema.Property {
	return schema.Property{Type: schema.Boolean, Description: description}
}

// objectSchema returns the schema of a field whose own fields the Go type knows.
func objectSchema(description string) schema.Property {
	return schema.Property{Type: schema.Object, Description: description, Open: true}
}

func objectListSchema(description string) schema.Property {
	item := objectSchema("one of them")
	return schema.Property{Type: schema.Array, Description: description, Items: &item}
}

// toCluster is the reference to the cluster that an object belongs to.
var toCluster = compose.Reference{At: "spec.cluster.name", To: runtimeschema.GroupKind{Group: group, Kind: "Cluster"}}

// toCatalog returns the references of a field that names a catalog of either scope, from which the
// object runs images.
func toCatalog(at string, images func(map[string]any) []paths.Path) []compose.Reference {
	var all []compose.Reference
	for _, kind := range []string{"ImageCatalog", "ClusterImageCatalog"} {
		all = append(all, compose.Reference{At: at + ".name", To: runtimeschema.GroupKind{Group: group, Kind: kind}, Kind: "kind", Images: images})
	}
	return all
}
