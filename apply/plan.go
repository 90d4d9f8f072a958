package apply

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

// Plan is what [Applier.Apply], or another call that writes, would do to one object.
type Plan struct {
	Key        object.Key
	Op         object.Op // what happens to the object
	Recreate   bool      // the object is deleted, because it cannot be changed, and created again
	Changes    []FieldChange
	Ignored    []kind.Ignored // desired changes that the server does not allow
	Notes      []Note         // on the claims of a set whose storage grows
	Unverified string         // why the server could not be asked, so that the changes are computed locally; empty if it was
	Finalizer  string         // what the owner gets first, so that it stays until the object is deleted; empty if it needs none, or has it

	// Deprecated: use Recreate.
	Anew bool
}

// FieldChange is one field that an apply would change.
type FieldChange struct {
	Path     string // spec.template.spec.containers[name=web].image
	Old, New any    // nil if there is no value; [Redacted] for the content of a Secret
	Reason   string // why, for people
	Origin   string // the mutation that sets it; empty if it is not known
}

// Redacted replaces secret values.
const Redacted = kind.Redacted

// String writes the change on one line.
func (c FieldChange) String() string {
	var b strings.Builder
	b.WriteString(c.Path)
	switch {
	case c.Old == nil:
		fmt.Fprintf(&b, ": %v", c.New)
	case c.New == nil:
		fmt.Fprintf(&b, ": %v is removed", c.Old)
	default:
		fmt.Fprintf(&b, ": %v becomes %v", c.Old, c.New)
	}
	if c.Reason != "" {
		fmt.Fprintf(&b, " (%s)", c.Reason)
	}
	return b.String()
}

// Plan returns what Apply would do for the same arguments, and writes nothing: it asks the server by a
// dry run. If the server cannot tell, because the namespace or the kind does not exist yet or a webhook
// does not support dry runs, Plan compares the live object with the desired one. It fails where Apply
// would, with the same types of errors.
func (a *Applier) Plan(ctx context.Context, owner object.Object, component string, desired object.Object, options ...object.ApplyOptions) (Plan, error) {
	p, _, err := a.plan(ctx, owner, component, desired, options...)
	return p, err
}

// plan is Plan, and returns the live object; nil if there is none.
func (a *Applier) plan(ctx context.Context, owner object.Object, component string, desired object.Object, options ...object.ApplyOptions) (Plan, object.Object, error) {
	req, err := a.newRequest(ctx, owner, component, desired, options...)
	if err != nil {
		return Plan{}, nil, err
	}
	p := Plan{Key: req.key}
	if req.waitsForClaim != "" {
		p.Notes = append(p.Notes, Note{Reason: "ClaimsTerminating", Message: req.waitsForClaim, Progress: true})
	}
	if req.options.Ownership == object.Tracked && !a.noFinalizer && !a.isFinalizerCurrent(owner) {
		p.Finalizer = a.Finalizer()
	}
	existing, err := a.getUntyped(ctx, req.key)
	if meta.IsNoMatchError(err) {
		p.Op = object.OpCreated
		return p.withLocalChanges(req.tree, nil, fmt.Sprintf("the cluster does not serve %s yet", req.key.GVK.Kind)), nil, nil
	}
	if err != nil {
		return Plan{}, nil, classifyError(err, "get", req.key)
	}
	if existing != nil {
		if _, err := a.checkAccess(ctx, req, existing); err != nil {
			return Plan{}, nil, err
		}
		if existing.GetDeletionTimestamp() != nil {
			return Plan{}, nil, terminatingError(req.key)
		}
	}
	d, err := a.decide(ctx, req, existing)
	if err != nil {
		return Plan{}, nil, err
	}
	p, err = a.planDecision(ctx, req, d, p)
	if err == nil && existing != nil && req.options.GrowStorage {
		p, err = a.planGrowth(ctx, req, p, existing)
	}
	return p, existing, err
}

// planDecision adds to a plan what a decision changes, by a dry run.
func (a *Applier) planDecision(ctx context.Context, req request, d decision, p Plan) (Plan, error) {
	p.Op = d.op
	tree := d.payload.tree
	if d.existing == nil {
		_, err := a.send(ctx, req, d, client.DryRunAll)
		switch {
		case apierrors.IsNotFound(err):
			return p.withLocalChanges(tree, nil, fmt.Sprintf("namespace %q does not exist yet", req.key.Namespace)), nil
		case apierrors.IsBadRequest(err):
			return p.withLocalChanges(tree, nil, err.Error()), nil
		case err != nil:
			return Plan{}, a.classifyDryRunError(ctx, err, "create", req.key)
		}
		p.Changes = diff(req.key, tree, nil, tree, nil) // not with the server's answer, in which a dry run makes up addresses
		return p, nil
	}
	before, err := runtime.DefaultUnstructuredConverter.ToUnstructured(d.existing)
	if err != nil {
		return Plan{}, err
	}
	if d.op == object.OpDeleted {
		p.Recreate, p.Anew = true, true
		return p.withLocalChanges(req.tree, before, fmt.Sprintf("%s cannot be changed, so the object is deleted and created again", d.payload.ignored[0].Path)), nil
	}
	managers, err := a.fieldManagers(req.owner, d.existing)
	if err != nil {
		return Plan{}, err
	}
	p.Ignored = d.payload.ignored
	live, err := a.send(ctx, req, d, client.DryRunAll)
	if after := withReplacedLists(req, d, before, err); after != nil {
		p.Unverified = "a list has to be replaced first, because an item of somebody else is in the way"
		p.Changes = diff(req.key, tree, before, after, nil)
		return p, nil
	}
	switch {
	case apierrors.IsBadRequest(err):
		return p.withLocalChanges(tree, before, err.Error()), nil
	case apierrors.IsInvalid(err) && len(object.RefusedUnions(req.key.GVK.GroupKind(), tree, before, rejectedFields(err))) > 0:
		return p.withLocalChanges(tree, before, "another member of a union has to be replaced first"), nil
	case err != nil:
		return Plan{}, a.classifyDryRunError(ctx, err, "patch", req.key)
	}
	p.Changes = diff(req.key, tree, before, live.Object, managers)
	switch {
	case a.needsMigration(req.owner, d.existing):
		p.Unverified = "the operator takes over the fields of former field managers and removes those that it no longer declares; a dry run cannot show which"
	case len(p.Changes) == 0:
		p.Op = object.OpNone
	}
	return p, nil
}

// withReplacedLists returns the live tree as [Applier.repair] would leave it after a refusal; nil if
// that replaces no list.
func withReplacedLists(req request, d decision, live map[string]any, refused error) map[string]any {
	collides := slices.ContainsFunc(causes(refused), func(c metav1.StatusCause) bool { return c.Type == metav1.CauseTypeFieldValueDuplicate })
	if !collides || d.precedingOwner != "" {
		return nil
	}
	lists := object.RefusedLists(req.key.GVK.GroupKind(), d.payload.tree, live, rejectedFields(refused))
	var after map[string]any
	for _, path := range req.options.ReplaceList {
		if list, ok := lists[path.String()]; ok {
			if after == nil {
				after, _ = overlay(live, d.payload.tree).(map[string]any)
			}
			setAt(after, path, list.Value)
		}
	}
	return after
}

// classifyDryRunError is classifyError for a dry run.
func (a *Applier) classifyDryRunError(ctx context.Context, err error, verb string, key object.Key) error {
	if isUnreadable(err) {
		return unreadableError(err, key)
	}
	return a.addMissingPermissions(ctx, classifyError(err, verb, key))
}

// withLocalChanges returns the plan with changes that are computed without the server.
func (p Plan) withLocalChanges(desired, live map[string]any, why string) Plan {
	p.Unverified = why
	after, _ := overlay(live, desired).(map[string]any)
	p.Changes = diff(p.Key, desired, live, after, nil)
	return p
}

// overlay returns a live node with the desired fields. It merges lists whose items have names, and
// replaces others: only the server knows which of them it would merge.
func overlay(live, desired any) any {
	switch d := desired.(type) {
	case map[string]any:
		l, _ := live.(map[string]any)
		out := maps.Clone(l)
		if out == nil {
			out = map[string]any{}
		}
		for name, sub := range d {
			out[name] = overlay(l[name], sub)
		}
		return out
	case []any:
		was := itemsByName(live)
		if was == nil || itemsByName(desired) == nil {
			return desired
		}
		out := slices.Clone(live.([]any)) //nolint:errcheck // a list, since its items have names
		for _, item := range d {
			name := item.(map[string]any)["name"] //nolint:errcheck // as above
			i := slices.IndexFunc(out, func(other any) bool { return other.(map[string]any)["name"] == name })
			if i < 0 {
				out = append(out, item)
			} else {
				out[i] = overlay(out[i], item)
			}
		}
		return out
	default:
		return desired
	}
}
