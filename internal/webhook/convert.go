package webhook

import (
	"context"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/webhook/conversion"

	"github.com/armature-go/armature/object"
)

// SelectConversions returns the hooks that convert a kind.
func SelectConversions(scheme *runtime.Scheme, hooks []Hook, kind schema.GroupKind) []Hook {
	return slices.DeleteFunc(slices.Clone(hooks), func(h Hook) bool {
		hub, err := object.GVK(scheme, h.object)
		return h.action != converting || err != nil || hub.GroupKind() != kind
	})
}

// Convert returns an object in another version, as the conversion webhook would. The hooks come from
// [SelectConversions], and there is at least one.
func Convert(ctx context.Context, scheme *runtime.Scheme, hooks []Hook, obj *unstructured.Unstructured, to schema.GroupVersionKind) (*unstructured.Unstructured, error) {
	converter, converterErr := newConverter(scheme, hooks)
	source, sourceErr := scheme.New(obj.GroupVersionKind())
	target, targetErr := scheme.New(to)
	if err := errors.Join(converterErr, sourceErr, targetErr); err != nil {
		return nil, err
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(obj.Object, source); err != nil {
		return nil, err
	}
	target.GetObjectKind().SetGroupVersionKind(to)
	if err := converter.ConvertObject(ctx, source, target); err != nil {
		return nil, err
	}
	tree, err := runtime.DefaultUnstructuredConverter.ToUnstructured(target)
	return &unstructured.Unstructured{Object: tree}, err
}

// newConverter combines the conversion hooks of one kind.
func newConverter(scheme *runtime.Scheme, hooks []Hook) (conversion.Converter, error) {
	var spokes []conversion.SpokeConverter[object.Object]
	for _, h := range hooks {
		spokes = append(spokes, h.spoke)
	}
	return conversion.NewHubSpokeConverter(hooks[0].object, spokes...)(scheme)
}
