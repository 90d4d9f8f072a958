package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/internal/crds"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/internal/webhook"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/redact"
	"github.com/armature-go/armature/schema/crd"
)

// convertedDefinitions returns the definitions of the kinds that the operator converts, with the
// strategy that they have in a cluster. Otherwise a check would drop the fields that the storage
// version does not have.
func convertedDefinitions(op *spec.Operator) ([]crd.Source, error) {
	if len(op.Webhooks) == 0 {
		return nil, nil
	}
	definitions, err := crds.Read(op.CRDs)
	patch := map[string]any{"spec": map[string]any{"conversion": map[string]any{"strategy": "Webhook"}}}
	var sources []crd.Source
	for _, d := range definitions {
		if len(webhook.SelectConversions(op.Scheme, op.Webhooks, schema.GroupKind{Group: d.Spec.Group, Kind: d.Spec.Names.Kind})) > 0 {
			sources = append(sources, crd.Object("CRDs of "+op.Name, object.Overlay(patch, d.Tree)))
		}
	}
	return sources, err
}

// findController returns the index of the controller for a kind, or -1. The version may differ from
// the controller's if the operator has the definition of the kind.
func (in *input) findController(gvk schema.GroupVersionKind) int {
	return slices.IndexFunc(in.Controllers, func(c *spec.Controller) bool {
		return c.GVK == gvk || c.GVK.GroupKind() == gvk.GroupKind() && in.set.File(gvk.GroupKind()) != ""
	})
}

// convertOwner converts a custom resource to the version of its controller. Like the API server, it
// goes through the storage version, and adds the defaults of that version.
func (in *input) convertOwner(ctx context.Context, u *unstructured.Unstructured, to schema.GroupVersionKind) (_ *unstructured.Unstructured, err error) {
	if u.GroupVersionKind() == to {
		return u, nil
	}
	defer recoverRedacted(&redact.Values{}, &err)
	definitions, err := crds.Read(in.CRDs)
	if err != nil {
		return nil, err
	}
	d := crds.Find(definitions, to.GroupKind())
	stored, err := in.convertVersion(ctx, d, u, to.GroupKind().WithVersion(d.StorageVersion()))
	if err != nil {
		return nil, err
	}
	if defaulted := in.set.Check(ctx, stored.Object).Object; defaulted != nil { // the server validates only the written version
		defaulted["metadata"], defaulted["status"] = stored.Object["metadata"], stored.Object["status"]
		stored = &unstructured.Unstructured{Object: defaulted}
	}
	if u, err = in.convertVersion(ctx, d, stored, to); err != nil {
		return nil, err
	}
	return in.dropUnknownFields(u)
}

// convertVersion calls the operator's conversion. Without one, only apiVersion changes.
func (in *input) convertVersion(ctx context.Context, d *crds.Definition, u *unstructured.Unstructured, to schema.GroupVersionKind) (*unstructured.Unstructured, error) {
	if u.GroupVersionKind() == to {
		return u, nil
	}
	converted := u.DeepCopy()
	var err error
	if hooks := webhook.SelectConversions(in.Scheme, in.Webhooks, to.GroupKind()); len(hooks) > 0 {
		converted, err = webhook.Convert(ctx, in.Scheme, hooks, u, to)
	} else if d.Spec.Conversion.Strategy == "Webhook" {
		err = errors.New("its definition asks for a webhook, and operator.Options.Webhooks has no operator.Converting for it")
	}
	if err != nil {
		return nil, fmt.Errorf("converting %s to %s: %w", crds.KindName(u.GroupVersionKind()), to.Version, err)
	}
	converted.SetGroupVersionKind(to)
	return converted, nil
}

// dropUnknownFields removes the fields that only other versions have.
func (in *input) dropUnknownFields(u *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	typed := in.Controllers[in.findController(u.GroupVersionKind())].NewOwner()
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, typed); err != nil {
		return nil, err
	}
	tree, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	return &unstructured.Unstructured{Object: tree}, err
}

// admitOwner has the server admit a custom resource in the version of its file, and returns it in
// the version of its controller.
func (s *session) admitOwner(ctx context.Context, c *controller, g ownerInFile) (apply.Admission, error) {
	written := &unstructured.Unstructured{Object: g.tree}
	if written.GroupVersionKind() == c.GVK {
		return c.applier.Planner().Admit(ctx, g.owner)
	}
	if _, err := s.isNamespaced(written.GroupVersionKind()); err != nil { // the cluster may not serve this version yet
		return apply.Admission{}, err
	}
	found, err := c.applier.Planner().Admit(ctx, &unstructured.Unstructured{Object: s.set.Check(ctx, g.tree).Object})
	if err != nil {
		return found, err
	}
	admitted, _ := found.Owner.(*unstructured.Unstructured) // Admit returns the type that it gets
	converted, err := s.convertOwner(ctx, admitted, c.GVK)
	if err != nil {
		return found, err
	}
	found.Owner = c.NewOwner()
	return found, runtime.DefaultUnstructuredConverter.FromUnstructured(converted.Object, found.Owner)
}
