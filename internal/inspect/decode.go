package inspect

import (
	"encoding/json"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/armature-go/armature/schema"
)

// checkIdentityTypes reports the fields that name an object and have the wrong type. The getters
// of unstructured objects would treat them as absent.
func checkIdentityTypes(tree map[string]any) schema.Problems {
	_, problems := schema.OfType[struct {
		APIVersion string `json:"apiVersion"`
		Kind       string `json:"kind"`
		Metadata   struct {
			Name      string `json:"name"`
			Namespace string `json:"namespace"`
		} `json:"metadata"`
	}]().Decode(tree, nil)
	return slices.DeleteFunc(problems, func(p schema.Problem) bool { return p.Code != schema.ValueType })
}

// decodeTyped decodes a tree into an empty object. It reports all unknown fields and wrong types
// with their paths, where the converter stops at the first one and names only Go types.
func decodeTyped(tree map[string]any, into runtime.Object) schema.Problems {
	empty := into.DeepCopyObject()
	err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(tree, into, true)
	if err == nil {
		return nil
	}
	if _, problems := schema.OfValue(into).Decode(tree, nil); problems.Failed() {
		return problems
	}
	var cause error // of a type that decodes itself
	at, message := schema.FindDecodeError(tree, func(text []byte) error {
		cause = json.Unmarshal(text, empty.DeepCopyObject())
		return cause
	})
	switch {
	case cause == nil:
		return schema.Problems{{Code: schema.FieldUnknown, Message: singleLine(err)}}
	case errors.Is(cause, resource.ErrFormatWrong), errors.Is(cause, resource.ErrSuffix), errors.Is(cause, resource.ErrNumeric):
		return schema.Problems{{Code: schema.ValueInvalid, Path: at, Message: "this is no quantity", Hint: schema.QuantityHint(valueAt(tree, at))}}
	default:
		return schema.Problems{{Code: schema.ValueInvalid, Path: at, Message: message}}
	}
}

// valueAt returns the value at a path that exists in the tree.
func valueAt(tree any, at schema.Path) any {
	for _, step := range at {
		switch parent := tree.(type) {
		case map[string]any:
			tree = parent[step.Key]
		case []any:
			tree = parent[step.Index]
		}
	}
	return tree
}
