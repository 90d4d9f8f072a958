package apply

import (
	"context"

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
