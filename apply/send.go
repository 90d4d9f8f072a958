package apply

import (
	"context"
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/object"
)

// neverStored is a resource version that no object has: etcd counts from 1, and the first object that it
// stores gets 2. With it the server refuses an apply (409) unless that creates the object.
const neverStored = "1"

// skipDuplicateKeyCheck saves the API server from parsing an apply a second time. All that it looks for then are
// duplicate keys, which a tree cannot have; it refuses unknown fields in an apply in any case.
const skipDuplicateKeyCheck = client.FieldValidation(metav1.FieldValidationIgnore)

// send applies the payload of a decision, and returns the object as the server answers. It takes over fields
// from other managers, unless another owner comes first.
func (a *Applier) send(ctx context.Context, req request, d decision, opts ...client.ApplyOption) (*unstructured.Unstructured, error) {
	live := payloadWithPrecondition(d)
	options := (&client.ApplyOptions{FieldManager: a.FieldManager(req.owner)}).ApplyOptions(opts)
	if d.existing != nil && d.precedingOwner == "" {
		options.Force = new(true)
	}
	var err error
	if a.usePatch {
		err = a.applyWithPatch(ctx, live.Object, live, options)
	} else {
		err = a.client.Apply(ctx, newApplyConfiguration(live), options)
	}
	switch {
	case err == nil:
		return live, CheckDecoded(live.GetKind()+" "+live.GetName(), live)
	case d.precedingOwner != "" && isFieldConflict(err):
		return nil, &ConflictError{Key: req.key, Holder: d.precedingOwner}
	default:
		return nil, err
	}
}

// sendCreation is send for an object that does not exist. With [Options.UsePatch], the answer for a typed
// object arrives as the Go type, and as protobuf for built-in kinds.
func (a *Applier) sendCreation(ctx context.Context, req request, d decision) (object.Object, error) {
	if _, untyped := req.desired.(runtime.Unstructured); untyped || !a.usePatch {
		return a.send(ctx, req, d)
	}
	live, err := object.NewForKind(a.client.Scheme(), req.key.GVK)
	if err != nil {
		return nil, err
	}
	live.SetNamespace(req.key.Namespace)
	live.SetName(req.key.Name)
	if err := a.applyWithPatch(ctx, payloadWithPrecondition(d).Object, live, &client.ApplyOptions{FieldManager: a.FieldManager(req.owner)}); err != nil {
		return nil, err
	}
	return live, CheckDecoded(req.key.GVK.Kind+" "+req.key.Name, live)
}

// payloadWithPrecondition returns the payload of a decision, such that the server applies it only to the object that
// the decision was about, or to none. It shares all but the metadata with the payload.
func payloadWithPrecondition(d decision) *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: maps.Clone(d.payload.tree)}
	metadata, _ := u.Object["metadata"].(map[string]any) // it has the name
	u.Object["metadata"] = maps.Clone(metadata)
	if d.existing == nil {
		u.SetResourceVersion(neverStored)
	} else {
		u.SetUID(d.existing.GetUID())
	}
	return u
}

// applyWithPatch applies a tree with the client's Patch, and replaces an object of that name with the answer.
func (a *Applier) applyWithPatch(ctx context.Context, tree map[string]any, live object.Object, options *client.ApplyOptions) error {
	patch, err := newApplyPatch(tree)
	if err != nil {
		return err
	}
	return a.client.Patch(ctx, live, patch, &client.PatchOptions{FieldManager: options.FieldManager, Force: options.Force, DryRun: options.DryRun}, skipDuplicateKeyCheck)
}
