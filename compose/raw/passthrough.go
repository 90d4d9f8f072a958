package raw

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/schema"
)

// Extension has the component types passthrough and manifests.
func Extension() compose.Extension {
	return compose.Extension{Components: []compose.Handler{passthrough{}, manifests{}}}
}

// SourceExtension has the component types crd, helmchart and oci.
func SourceExtension() compose.Extension {
	return compose.Extension{Components: []compose.Handler{definitions{}, helmChart{}, artifact{}}}
}

// passthrough is one object as its author wrote it.
type passthrough struct{}

func (passthrough) About() compose.About {
	return compose.About{
		Type: "passthrough", Summary: "one object of any kind, as it is written",
		Schema: schema.Property{Type: schema.Object, Description: "an object", Properties: map[string]schema.Property{
			"object":        {Type: schema.Object, Description: "the object; its name is that of the component unless it says one", Required: true, Open: true},
			"clusterScoped": {Type: schema.Boolean, Description: "whether the object is in no namespace, if its kind is not known"},
			"external":      {Type: schema.Boolean, Description: "true if what the object refers to is somewhere else"},
		}},
	}
}

func (passthrough) Draft(in compose.Input) ([]*compose.Object, schema.Problems) {
	tree, _ := in.Properties["object"].(map[string]any)
	if tree == nil {
		return nil, nil // has been reported
	}
	at := schema.At("object")
	problems := checkIdentity(tree, at)
	if problems.Failed() {
		return nil, problems
	}
	o := &compose.Object{Tree: tree, Fields: []compose.Source{{From: at}}, Scope: compose.Namespaced}
	o.External, _ = in.Properties["external"].(bool)
	removeServerFields(tree)
	if o.Name() == "" {
		ensureMetadata(tree)["name"] = in.Name(o.GVK().Kind)
		o.Fields = append(o.Fields, compose.Source{At: schema.At("metadata", "name"), Alone: true})
	}
	cluster, said := in.Properties["clusterScoped"].(bool)
	if said && cluster {
		o.Scope = compose.Cluster
	}
	if known := in.Scope(o.GVK().GroupKind()); said && known != "" && known != o.Scope {
		problems = append(problems, schema.Problem{
			Code: schema.ObjectScope, Path: schema.At("clusterScoped"),
			Message: fmt.Sprintf("the scope of kind %s is %s", o.GVK().Kind, known), Hint: "leave the field out; the kind is known",
		})
	}
	return []*compose.Object{o}, problems
}

// checkIdentity reports what keeps a tree from being an object, except for its name.
func checkIdentity(tree map[string]any, at schema.Path) schema.Problems {
	var problems schema.Problems
	for _, field := range []string{"apiVersion", "kind"} {
		if value, ok := tree[field].(string); !ok || value == "" {
			problems = append(problems, schema.Problem{Code: schema.ObjectKind, Path: at.Field(field), Message: "the object does not say its " + field})
		}
	}
	if m, there := tree["metadata"]; there {
		_, faults := objectMeta.Decode(m, at.Field("metadata"))
		problems = append(problems, faults...)
	}
	return problems
}

// objectMeta is the schema of metadata. For built-in kinds nothing else checks it.
var objectMeta = schema.OfType[metav1.ObjectMeta]()

// ensureMetadata returns the metadata of an object, and creates it if there is none.
func ensureMetadata(tree map[string]any) map[string]any {
	m, ok := tree["metadata"].(map[string]any)
	if !ok {
		m = map[string]any{}
		tree["metadata"] = m
	}
	return m
}

// serverFields are the fields that only a server sets.
var serverFields = []string{"creationTimestamp", "deletionGracePeriodSeconds", "deletionTimestamp", "generation", "managedFields", "resourceVersion", "selfLink", "uid"}

// removeServerFields removes the fields that only a server sets, and null creation timestamps in
// templates, which kubectl and Go types write.
func removeServerFields(tree map[string]any) {
	delete(tree, "status")
	for _, field := range serverFields {
		delete(ensureMetadata(tree), field)
	}
	removeNullTimestamps(tree)
}

func removeNullTimestamps(value any) {
	switch value := value.(type) {
	case map[string]any:
		if m, _ := value["metadata"].(map[string]any); m["creationTimestamp"] == nil {
			delete(m, "creationTimestamp")
		}
		for _, inner := range value {
			removeNullTimestamps(inner)
		}
	case []any:
		for _, item := range value {
			removeNullTimestamps(item)
		}
	}
}
