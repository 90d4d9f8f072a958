package apply

import (
	"context"
	"errors"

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

// canCreateUnread reports whether an object that the cache lacks is probably new, and an attempt to create it
// has no effect if it is not. Such an attempt would add a finalizer for a tracked object, and call generators.
func (a *Applier) canCreateUnread(req request) bool {
	isNew := !a.HasApplied(req.owner, req.key) && !a.records.isTaken(req.owner.GetUID(), req.key)
	return isNew && req.options.Ownership == object.Controlled && len(req.options.GenerateOnce) == 0
}

// createUnread creates an object without a live read before. The server refuses that if the object exists,
// though not always with a conflict: admission may refuse the change first. So a read follows each refusal.
func (a *Applier) createUnread(ctx context.Context, req request) (Result, error) {
	res, err := a.create(ctx, req, record{})
	exists := isObjectReplaced(err)
	if _, claimed := errors.AsType[*ConflictError](err); !exists && (claimed || isRejection(err)) {
		existing, _ := a.get(ctx, a.apiReader, req.key) // if the read fails, the refusal says more
		exists = existing != nil
	}
	if !exists {
		return res, err
	}
	a.records.markTaken(req.owner.GetUID(), req.key) // a filtered cache never shows the objects of others
	return a.createOrUpdate(ctx, req, nil)
}
