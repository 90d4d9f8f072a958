package apply

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/object"
)

// Create is [Applier.Apply] for an object that must not exist yet. If it does, Create changes
// nothing and fails, even if the object is the owner's.
func (a *Applier) Create(ctx context.Context, owner object.Object, component string, desired object.Object) error {
	req, err := a.newRequest(ctx, owner, component, desired)
	if err != nil {
		return err
	}
	if _, err := a.create(ctx, req, record{}); err != nil {
		return classifyError(err, "create", req.key)
	}
	return nil
}

// Store writes an object that has no owner, such as an inventory that owns others, and updates the
// argument with the server's answer. It creates an object without a resource version, and otherwise
// replaces exactly that version, so it never overwrites what the caller has not read.
func (a *Applier) Store(ctx context.Context, obj object.Object) error {
	key, err := object.KeyOf(a.client.Scheme(), obj)
	if err != nil {
		return err
	}
	verb := "update"
	if obj.GetResourceVersion() == "" {
		verb, err = "create", a.client.Create(ctx, obj, client.FieldOwner(a.controller))
	} else {
		err = a.client.Update(ctx, obj, client.FieldOwner(a.controller))
	}
	if err != nil {
		return classifyError(err, verb, key)
	}
	return nil
}
