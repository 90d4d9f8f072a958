package armaturetest

import (
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/object"
)

// store holds the objects of a simulation in place of a cluster.
type store struct {
	scheme       *runtime.Scheme
	now          func() time.Time
	objects      map[object.Key]*storedObject
	faults       []*fault
	createdCount int      // how many objects were ever created
	log          []string // writes and faults since the last pass
}

// storedObject is an object as a tree.
type storedObject struct {
	tree map[string]any
	sent map[string]any // what the operator applied last; nil if the object belongs to others
}

// fault makes a call fail.
type fault struct {
	verb, name string
	err        error
	triggered  bool
}

// Apply implements [component.Applier]: applied fields replace existing ones, fields that are
// no longer applied are removed, and others stay.
func (s *store) Apply(_ context.Context, owner object.Object, component string, desired object.Object, how ...object.ApplyOptions) (apply.Result, error) {
	key, err := s.beginCall("apply", desired)
	if err != nil {
		return apply.Result{}, err
	}
	sent, err := object.Tree(s.scheme, desired)
	if err != nil {
		return apply.Result{}, err
	}
	options, err := object.ResolveOptions(how...)
	if err != nil {
		return apply.Result{}, err
	}
	if options.Tree != nil {
		sent = options.Tree
	}
	if err := s.addOwnership(sent, owner, component, options.Ownership); err != nil {
		return apply.Result{}, err
	}
	if err := s.addGeneratedValues(sent, s.objects[key], options.GenerateOnce); err != nil {
		return apply.Result{}, err
	}
	op := object.OpUpdated
	switch existing := s.objects[key]; {
	case existing == nil:
		op = object.OpCreated
		s.add(key, runtime.DeepCopyJSON(sent), sent)
	case existing.sent == nil:
		return apply.Result{}, &apply.ConflictError{Key: key, Holder: controllerName(existing)}
	case metadataOf(existing.tree)["deletionTimestamp"] != nil:
		return apply.Result{}, &condition.WaitError{Message: key.Short() + " is being deleted"}
	default:
		after := runtime.DeepCopyJSON(existing.tree)
		removeUnsent(after, existing.sent, sent)
		mergeInto(after, sent)
		existing.sent = sent
		if !existing.update(after) {
			op = object.OpNone
		}
	}
	s.logChange(op, key)
	live, err := s.get(key, desired)
	return apply.Result{Op: op, Live: live}, err
}

// addOwnership adds the component label and the owner reference.
func (s *store) addOwnership(sent map[string]any, owner object.Object, component string, ownership object.Ownership) error {
	gvk, err := object.GVK(s.scheme, owner)
	if err != nil {
		return err
	}
	mergeInto(sent, map[string]any{"metadata": map[string]any{"labels": map[string]any{apply.ComponentLabel: component}}})
	ref := map[string]any{"apiVersion": gvk.GroupVersion().String(), "kind": gvk.Kind, "name": owner.GetName(), "uid": string(owner.GetUID())}
	if ownership == object.Tracked {
		return nil
	}
	if ownership == object.Controlled {
		ref["controller"], ref["blockOwnerDeletion"] = true, true
	}
	metadataOf(sent)["ownerReferences"] = []any{ref}
	return nil
}

// addGeneratedValues adds values that are generated once: the existing value, or a new one.
func (s *store) addGeneratedValues(sent map[string]any, existing *storedObject, generators []object.Generator) error {
	for _, seed := range generators {
		var fields []string
		for _, step := range seed.Path {
			fields = append(fields, step.Field)
		}
		var value any
		if existing != nil {
			value, _, _ = unstructured.NestedFieldCopy(existing.tree, fields...)
		}
		if value == nil {
			generated, err := seed.Generate()
			if err != nil {
				return err
			}
			value = generated
			if raw, ok := generated.([]byte); ok {
				value = base64.StdEncoding.EncodeToString(raw)
			}
		}
		if err := unstructured.SetNestedField(sent, value, fields...); err != nil {
			return err
		}
	}
	return nil
}

// Hold implements [component.Applier]. A simulated owner is never deleted.
func (*store) Hold(context.Context, object.Object) error { return nil }

// Delete implements [component.Applier]. It removes an object without finalizers at once.
func (s *store) Delete(_ context.Context, _, obj object.Object) (apply.Result, error) {
	key, err := s.beginCall("delete", obj)
	if err != nil {
		return apply.Result{}, err
	}
	existing := s.objects[key]
	if existing == nil || existing.sent == nil || metadataOf(existing.tree)["deletionTimestamp"] != nil {
		return apply.Result{Op: object.OpNone}, nil
	}
	live, err := s.get(key, obj)
	if err != nil {
		return apply.Result{}, err
	}
	if len(live.GetFinalizers()) > 0 {
		metadataOf(existing.tree)["deletionTimestamp"] = s.now().UTC().Format(time.RFC3339)
	} else {
		delete(s.objects, key)
	}
	s.logChange(object.OpDeleted, key)
	return apply.Result{Op: object.OpDeleted, Live: live}, nil
}

// Release implements [component.Applier].
func (s *store) Release(_ context.Context, _, obj object.Object) (apply.Result, error) {
	key, err := s.beginCall("release", obj)
	if err != nil {
		return apply.Result{}, err
	}
	existing := s.objects[key]
	if existing == nil || existing.sent == nil {
		return apply.Result{Op: object.OpNone}, nil
	}
	delete(metadataOf(existing.tree), "ownerReferences")
	if labels, ok := metadataOf(existing.tree)["labels"].(map[string]any); ok {
		delete(labels, apply.ComponentLabel)
	}
	existing.sent = nil
	s.logChange(object.OpReleased, key)
	live, err := s.get(key, obj)
	return apply.Result{Op: object.OpReleased, Live: live}, err
}

// Amend implements [component.Applier].
func (s *store) Amend(_ context.Context, _, seen, changed object.Object) (apply.Result, error) {
	key, err := s.beginCall("amend", seen)
	if err != nil {
		return apply.Result{}, err
	}
	tree, err := s.toTree(changed)
	if err != nil {
		return apply.Result{}, err
	}
	s.objects[key].update(tree)
	s.logChange(object.OpUpdated, key)
	live, err := s.get(key, seen)
	return apply.Result{Op: object.OpUpdated, Live: live}, err
}

// Owned implements [component.Applier].
func (s *store) Owned(_ context.Context, _ object.Object, kinds []schema.GroupVersionKind) ([]object.Object, error) {
	var all []object.Object
	for _, key := range s.keys() {
		if s.objects[key].sent == nil || !slices.Contains(kinds, key.GVK) {
			continue
		}
		obj, err := s.get(key, nil)
		if err != nil {
			return nil, err
		}
		all = append(all, obj)
	}
	return all, nil
}

// Observe implements [component.Observer].
func (s *store) Observe(_ context.Context, key object.Key) (object.Object, error) {
	if err := s.triggerFault("observe", key); err != nil {
		return nil, err
	}
	if s.objects[key] == nil {
		return nil, nil //nolint:nilnil // absence is an answer
	}
	return s.get(key, nil)
}

// List implements [build.Reader].
func (s *store) List(_ context.Context, q object.Query) ([]object.Object, error) {
	objects := map[object.Key]object.Object{}
	for _, key := range s.keys() {
		var err error
		if objects[key], err = s.get(key, nil); err != nil {
			return nil, err
		}
	}
	return build.Matching(objects, q)
}

// beginCall returns the key of an object, and the error of a fault if one concerns the call.
func (s *store) beginCall(verb string, obj object.Object) (object.Key, error) {
	key, err := object.KeyOf(s.scheme, obj)
	if err == nil {
		err = s.triggerFault(verb, key)
	}
	return key, err
}

func (s *store) triggerFault(verb string, key object.Key) error {
	for _, f := range s.faults {
		if f.verb == verb && matchesName(key, f.name) {
			f.triggered = true
			s.log = append(s.log, fmt.Sprintf("could not %s %s: %v", verb, shortName(key), f.err))
			return f.err
		}
	}
	return nil
}

// add stores an object. Without applied fields it belongs to others.
func (s *store) add(key object.Key, tree, sent map[string]any) {
	s.createdCount++
	m := metadataOf(tree)
	m["uid"], m["generation"], m["resourceVersion"] = fmt.Sprintf("uid-%d", s.createdCount), int64(1), "1"
	m["creationTimestamp"] = s.now().UTC().Format(time.RFC3339)
	s.objects[key] = &storedObject{tree: tree, sent: sent}
}

// update replaces the content of an object if it differs. A change outside of metadata and
// status increments the generation, as for most kinds.
func (o *storedObject) update(after map[string]any) bool {
	if equality.Semantic.DeepEqual(o.tree, after) {
		return false
	}
	u := unstructured.Unstructured{Object: after}
	if !equality.Semantic.DeepEqual(contentOf(o.tree), contentOf(after)) {
		u.SetGeneration(u.GetGeneration() + 1)
	}
	version, _ := strconv.Atoi(u.GetResourceVersion())
	u.SetResourceVersion(strconv.Itoa(version + 1))
	o.tree = after
	return true
}

func (s *store) logChange(op object.Op, key object.Key) {
	if op != object.OpNone {
		s.log = append(s.log, string(op)+" "+shortName(key))
	}
}

// get returns a copy of an object, unstructured if the model is.
func (s *store) get(key object.Key, model object.Object) (object.Object, error) {
	if _, untyped := model.(runtime.Unstructured); untyped {
		return &unstructured.Unstructured{Object: runtime.DeepCopyJSON(s.objects[key].tree)}, nil
	}
	obj, err := object.NewForKind(s.scheme, key.GVK)
	if err != nil {
		return nil, err
	}
	if u, untyped := obj.(*unstructured.Unstructured); untyped {
		u.Object = runtime.DeepCopyJSON(s.objects[key].tree)
		return u, nil
	}
	err = runtime.DefaultUnstructuredConverter.FromUnstructured(runtime.DeepCopyJSON(s.objects[key].tree), obj)
	return obj, err
}

// toTree converts an object to a tree, without fields that only Go's encoding adds.
func (s *store) toTree(obj object.Object) (map[string]any, error) {
	tree, err := object.Tree(s.scheme, obj)
	if err != nil {
		return nil, err
	}
	converted, err := runtime.DefaultUnstructuredConverter.ToUnstructured(obj)
	if err != nil {
		return nil, err
	}
	tree["metadata"] = converted["metadata"]
	if converted["status"] != nil {
		tree["status"] = converted["status"]
	}
	return runtime.DeepCopyJSON(tree), nil
}

// keys returns the sorted keys of all objects.
func (s *store) keys() []object.Key {
	return slices.SortedFunc(maps.Keys(s.objects), func(a, b object.Key) int { return strings.Compare(a.String(), b.String()) })
}

// controllerName names the controller of an object that belongs to others.
func controllerName(existing *storedObject) string {
	u := unstructured.Unstructured{Object: existing.tree}
	if ref := metav1.GetControllerOf(&u); ref != nil {
		return ref.Kind + " " + ref.Name
	}
	return "somebody else"
}

// shortName returns the name of an object in scripts.
func shortName(key object.Key) string { return key.GVK.Kind + "/" + key.Name }

// matchesName reports whether a name in a script means the object: Kind/name, or
// Kind/namespace/name.
func matchesName(key object.Key, name string) bool {
	return name == shortName(key) || name == key.GVK.Kind+"/"+key.Namespace+"/"+key.Name
}

func metadataOf(tree map[string]any) map[string]any {
	m, ok := tree["metadata"].(map[string]any)
	if !ok {
		m = map[string]any{}
		tree["metadata"] = m
	}
	return m
}

// contentOf returns a tree without metadata and status.
func contentOf(tree map[string]any) map[string]any {
	rest := maps.Clone(tree)
	delete(rest, "metadata")
	delete(rest, "status")
	return rest
}

// removeUnsent removes the fields that were applied last time and are no longer applied.
func removeUnsent(tree, lastSent, sent map[string]any) {
	for field, old := range lastSent {
		newValue, stillSent := sent[field]
		oldMap, wasMap := old.(map[string]any)
		child, isMap := tree[field].(map[string]any)
		switch {
		case wasMap && isMap:
			newMap, _ := newValue.(map[string]any)
			removeUnsent(child, oldMap, newMap)
			if !stillSent && len(child) == 0 {
				delete(tree, field)
			}
		case !stillSent:
			delete(tree, field)
		}
	}
}

// mergeInto merges applied fields into a tree. Lists are replaced.
func mergeInto(tree, sent map[string]any) {
	for field, value := range sent {
		fields, isMap := value.(map[string]any)
		child, childIsMap := tree[field].(map[string]any)
		if isMap && childIsMap {
			mergeInto(child, fields)
			continue
		}
		tree[field] = runtime.DeepCopyJSONValue(value)
	}
}

// Serves implements [build.Reader]: the store takes objects of every kind.
func (*store) Serves(schema.GroupVersionKind) (bool, error) { return true, nil }

// ListOwned implements [build.OwnedLister].
func (s *store) ListOwned(ctx context.Context, owner object.Object) ([]object.Object, error) {
	var kinds []schema.GroupVersionKind
	for key := range s.objects {
		kinds = append(kinds, key.GVK)
	}
	return s.Owned(ctx, owner, kinds)
}
