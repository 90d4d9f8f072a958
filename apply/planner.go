package apply

import (
	"context"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/redact"
)

// Planner has the methods of an [Applier] and writes nothing: each returns what the same call of the
// applier would do, with a [Plan] in its result, and fails where that would fail. Its applier needs no
// cache.
//
// A planner is for one look at a cluster: it lists each kind once. It is not safe for concurrent use.
type Planner struct {
	applier    *Applier
	namespaces []string
	labelled   map[schema.GroupVersionKind][]object.Object
	complete   bool // labelled has all objects
}

// Planner returns a planner that looks for objects of owners in these namespaces; none means all.
func (a *Applier) Planner(namespaces ...string) *Planner {
	return &Planner{applier: a, namespaces: namespaces, labelled: map[schema.GroupVersionKind][]object.Object{}}
}

// PlannerAmong returns a planner that lists nothing and knows only these objects of owners, for people
// who may read no others.
func (a *Applier) PlannerAmong(objects ...object.Object) (*Planner, error) {
	p := a.Planner()
	p.complete = true
	for _, obj := range objects {
		gvk, err := object.GVK(a.client.Scheme(), obj)
		if err != nil {
			return nil, err
		}
		if obj.GetLabels()[ComponentLabel] != "" {
			p.labelled[gvk] = append(p.labelled[gvk], obj)
		}
	}
	return p, nil
}

// Apply returns what [Applier.Apply] would do. The result has the live object only if that would not
// change.
func (p *Planner) Apply(ctx context.Context, owner object.Object, component string, desired object.Object, options ...object.ApplyOptions) (Result, error) {
	plan, existing, err := p.applier.plan(ctx, owner, component, desired, options...)
	if err != nil {
		return Result{}, err
	}
	var secrets *redact.Values
	if len(options) > 0 {
		secrets = options[0].Secrets
	}
	res := Result{Op: plan.Op, Ignored: plan.Ignored, Notes: append(ignoredNotes(plan.Ignored, secrets), plan.Notes...), Plan: &plan}
	if plan.Op == object.OpNone {
		res.Live, err = p.applier.convertLike(desired, existing)
	}
	return res, err
}

// Delete returns what [Applier.Delete] would do.
func (p *Planner) Delete(ctx context.Context, owner, obj object.Object) (Result, error) {
	key, existing, err := p.applier.getForRemoval(ctx, obj)
	switch {
	case err != nil:
		return Result{}, err
	case !p.applier.isDeletable(owner, existing):
		return Result{Op: object.OpNone, Live: existing}, nil
	case shares(owner, existing):
		return planLeaveShared(key, existing), nil
	}
	return newPlannedResult(Plan{Key: key, Op: object.OpDeleted}, existing), nil
}

// Release returns what [Applier.Release] would do.
func (p *Planner) Release(ctx context.Context, owner, obj object.Object) (Result, error) {
	key, existing, err := p.applier.getForRemoval(ctx, obj)
	switch {
	case err != nil || existing == nil:
		return Result{Op: object.OpNone}, err
	case len(p.applier.otherOwners(owner, existing)) > 0 && shares(owner, existing):
		return planLeaveShared(key, existing), nil
	case releaseSteps(owner, existing) == nil:
		return Result{Op: object.OpNone, Live: existing}, nil
	}
	return newPlannedResult(Plan{Key: key, Op: object.OpReleased}, existing), nil
}

// planLeaveShared returns what happens to a shared object when one of its owners leaves it.
func planLeaveShared(key object.Key, existing object.Object) Result {
	op := object.OpReleased
	if len(existing.GetOwnerReferences()) == 1 {
		op = object.OpDeleted
	}
	return newPlannedResult(Plan{Key: key, Op: op}, existing)
}

// Amend returns what [Applier.Amend] would do.
func (p *Planner) Amend(_ context.Context, owner, existing, changed object.Object) (Result, error) {
	key, err := object.KeyOf(p.applier.client.Scheme(), existing)
	if err != nil {
		return Result{}, err
	}
	if !p.applier.isDeletable(owner, existing) {
		return Result{Op: object.OpNone, Live: existing}, nil
	}
	before, err := runtime.DefaultUnstructuredConverter.ToUnstructured(existing)
	if err != nil {
		return Result{}, err
	}
	after, err := runtime.DefaultUnstructuredConverter.ToUnstructured(changed)
	if err != nil {
		return Result{}, err
	}
	return newPlannedResult(Plan{Key: key, Op: object.OpUpdated, Changes: diff(key, after, before, after, nil)}, changed), nil
}

// Hold does nothing; [Planner.PlanFinalizer] returns what [Applier.EnsureFinalizer] would do.
func (*Planner) Hold(context.Context, object.Object) error { return nil }

// PlanFinalizer returns whether [Applier.EnsureFinalizer] would add the finalizer to the owner.
func (p *Planner) PlanFinalizer(owner object.Object) (Result, error) {
	if p.applier.isFinalizerCurrent(owner) || owner.GetDeletionTimestamp() != nil {
		return Result{Op: object.OpNone, Live: owner}, nil
	}
	return p.planFinalizers(owner, FieldChange{Path: finalizersPath, New: p.applier.Finalizer(), Reason: "what it owns is to be gone before it is"})
}

// PlanFinalizerRemoval returns whether [Applier.RemoveFinalizer] would remove it.
func (p *Planner) PlanFinalizerRemoval(owner object.Object) (Result, error) {
	if !p.applier.HasFinalizer(owner) {
		return Result{Op: object.OpNone, Live: owner}, nil
	}
	return p.planFinalizers(owner, FieldChange{Path: finalizersPath, Reason: "nothing has to be gone before it any more"})
}

const finalizersPath = "metadata.finalizers"

func (p *Planner) planFinalizers(owner object.Object, change FieldChange) (Result, error) {
	key, err := object.KeyOf(p.applier.client.Scheme(), owner)
	if err != nil {
		return Result{}, err
	}
	if own := p.applier.ownFinalizers(owner); len(own) > 0 {
		change.Old = strings.Join(own, ", ")
	}
	return newPlannedResult(Plan{Key: key, Op: object.OpUpdated, Changes: []FieldChange{change}}, owner), nil
}

func newPlannedResult(plan Plan, live object.Object) Result {
	return Result{Op: plan.Op, Live: live, Plan: &plan}
}

// Owned lists what [Applier.Owned] lists, without a cache.
func (p *Planner) Owned(ctx context.Context, owner object.Object, kinds []schema.GroupVersionKind) ([]object.Object, error) {
	var owned []object.Object
	for _, gvk := range kinds {
		all, err := p.listLabelled(ctx, gvk)
		if err != nil {
			return nil, err
		}
		for _, obj := range all {
			if p.applier.mayDelete(owner, obj) {
				owned = append(owned, obj)
			}
		}
	}
	return owned, nil
}

// listLabelled returns all objects of a kind that have a component label.
func (p *Planner) listLabelled(ctx context.Context, gvk schema.GroupVersionKind) ([]object.Object, error) {
	if all, ok := p.labelled[gvk]; ok || p.complete {
		return all, nil
	}
	namespaces := p.namespaces
	everywhere, err := p.applier.isClusterScoped(gvk)
	if err != nil {
		return nil, err
	}
	if everywhere || len(namespaces) == 0 {
		namespaces = []string{metav1.NamespaceAll}
	}
	var all []object.Object
	for _, ns := range namespaces {
		found, err := p.applier.listObjects(ctx, gvk, ns, client.InNamespace(ns), client.HasLabels{ComponentLabel})
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	p.labelled[gvk] = all
	return all, nil
}

// Admission is an owner as the server would store it.
type Admission struct {
	Owner      object.Object
	New        bool   // it does not exist yet
	Unverified string // why the server could not be asked, so that Owner is what was given, maybe with [PlaceholderUID]; empty if it was
}

// Admit returns the owner as the server would store it, with defaults, and writes nothing. A dry run
// creates it or, as kubectl replace would, replaces all but its status and the labels and annotations of
// others. A [*condition.InvalidError] says what the server refuses. The server cannot be asked if the
// namespace does not exist, or if a webhook does not support dry runs.
func (p *Planner) Admit(ctx context.Context, given object.Object) (Admission, error) {
	c := p.applier.client
	key, err := object.KeyOf(c.Scheme(), given)
	if err != nil {
		return Admission{}, err
	}
	tree, err := runtime.DefaultUnstructuredConverter.ToUnstructured(given)
	if err != nil {
		return Admission{}, err
	}
	u := &unstructured.Unstructured{Object: tree}
	u.SetGroupVersionKind(key.GVK)
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(key.GVK)
	existing, err := getUnchecked(ctx, p.applier.apiReader, key, live)
	if err != nil {
		return Admission{}, classifyError(err, "get", key)
	}
	a := Admission{New: existing == nil}
	verb := "create"
	if existing == nil {
		unstructured.RemoveNestedField(u.Object, "status")
		err = c.Create(ctx, u, client.DryRunAll)
	} else {
		verb, u = "update", replaceContent(live, u)
		err = c.Update(ctx, u, client.DryRunAll)
	}
	switch {
	case apierrors.IsNotFound(err):
		a.Unverified = fmt.Sprintf("namespace %q does not exist yet", key.Namespace)
	case apierrors.IsBadRequest(err):
		a.Unverified = err.Error()
	case err != nil:
		return Admission{}, classifyError(err, verb, key)
	}
	if u.GetUID() == "" {
		u.SetUID(PlaceholderUID)
	}
	a.Owner, err = p.applier.convertLike(given, u)
	return a, err
}

// PlaceholderUID is the UID of an owner that was never stored, for plans and renderings.
const PlaceholderUID = "00000000-0000-0000-0000-000000000000"

// replaceContent returns the live object with the given content.
func replaceContent(live, given *unstructured.Unstructured) *unstructured.Unstructured {
	out := live.DeepCopy()
	for name := range out.Object {
		if _, kept := given.Object[name]; !kept && name != "metadata" && name != "status" {
			delete(out.Object, name)
		}
	}
	for name, value := range given.Object {
		if name != "metadata" && name != "status" {
			out.Object[name] = value
		}
	}
	metadata := ensureMap(out.Object, "metadata")
	for key, value := range given.GetLabels() {
		ensureMap(metadata, "labels")[key] = value
	}
	for key, value := range given.GetAnnotations() {
		ensureMap(metadata, "annotations")[key] = value
	}
	return out
}
