package apply

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/object"
)

// ReadLive returns an unstructured object from the API server, or nil if there is none. It lists
// by name, so the permissions of a watch are enough.
func (a *Applier) ReadLive(ctx context.Context, key object.Key) (object.Object, error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(key.GVK)
	if err := a.apiReader.List(ctx, list, client.InNamespace(key.Namespace), client.MatchingFields{"metadata.name": key.Name}); err != nil {
		return nil, classifyError(err, "list", key)
	}
	if len(list.Items) == 0 {
		return nil, nil //nolint:nilnil // absence is an answer
	}
	return &list.Items[0], nil
}
