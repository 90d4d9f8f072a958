package apply

import (
	"context"

	"github.com/armature-go/armature/internal/fieldset"
	"github.com/armature-go/armature/object"
)

// request is what one call of Apply asks for. It is the first of four stages, none of which changes once
// it is made:
//
//	request ──▶ payload ──▶ decision ──▶ Result
//
// A [payload] is what is sent in view of the live object, and a [decision] what happens to that.
// [Applier.Plan] takes the same way up to the decision.
type request struct {
	owner         object.Object
	ownerKey      object.Key
	key           object.Key
	desired       object.Object // as it was given; the result has its Go type
	options       object.ApplyOptions
	tree          map[string]any // the desired object as it is sent, without the UID
	hash          fieldset.Hash  // of the tree and the options
	inputs        uint64         // a hash of what the object was rendered from; 0 if it is not known
	waitsForClaim string         // why the tree has fewer replicas than desired; empty if it does not
}

// newRequest validates the arguments of Apply and builds the tree to send.
func (a *Applier) newRequest(ctx context.Context, owner object.Object, component string, desired object.Object, given ...object.ApplyOptions) (request, error) {
	options, err := object.ResolveOptions(given...)
	if err != nil {
		return request{}, err
	}
	req := request{owner: owner, desired: desired, options: options, inputs: hashInputs(options.Inputs)}
	if req.key, err = object.KeyOf(a.client.Scheme(), desired); err != nil {
		return request{}, err
	}
	if err := requireName(desired, req.key); err != nil {
		return request{}, err
	}
	if req.ownerKey, err = object.KeyOf(a.client.Scheme(), owner); err != nil {
		return request{}, err
	}
	if err := a.checkOwnerReference(req); err != nil {
		return request{}, err
	}
	if req.tree = req.options.Tree; req.tree == nil {
		if req.tree, err = object.Tree(a.client.Scheme(), desired); err != nil {
			return request{}, err
		}
	}
	if err := a.kinds.CheckExpiry(req.key.GVK, req.tree); err != nil {
		return request{}, err
	}
	metadata := ensureMap(req.tree, "metadata")
	ensureMap(metadata, "labels")[ComponentLabel] = component
	req.markOwned(metadata)
	if req.options.GrowStorage || req.options.WaitForClaims {
		if req.waitsForClaim, err = a.limitReplicas(ctx, req); err != nil {
			return request{}, a.addMissingPermissions(ctx, err)
		}
	}
	req.hash = hashRequest(req.tree, req.options)
	return req, nil
}

// hashRequest hashes a tree and the options: with others the result may be another one.
func hashRequest(tree map[string]any, options object.ApplyOptions) fieldset.Hash {
	return fieldset.HashTree(tree, dropHints(options))
}

// dropHints returns the options without those that say nothing about the result.
func dropHints(options object.ApplyOptions) *object.ApplyOptions {
	options.Tree, options.Digest, options.Inputs, options.Revision, options.Secrets = nil, "", "", "", nil
	return &options
}

// yielded returns the fields that others may take over, and those of them that a suspended component sets
// itself.
func (req request) yielded() (yielded, suspended []object.Path) {
	if !req.options.Suspended {
		return req.options.Yield, nil
	}
	for _, path := range req.options.Yield {
		if _, set := path.In(req.tree); set {
			suspended = append(suspended, path)
		} else {
			yielded = append(yielded, path)
		}
	}
	return yielded, suspended
}

// keepsLiveValues reports whether the options leave some fields as the live object has them.
func (req request) keepsLiveValues() bool {
	return len(req.options.Yield)+len(req.options.Ignore)+len(req.options.GenerateOnce) > 0
}
