package apply

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/fieldset"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

// FieldManager returns the field manager under which the owner's objects are applied: the
// controller and the owner's UID, so that each owner has its own.
func (a *Applier) FieldManager(owner object.Object) string {
	return a.controller + "/" + string(owner.GetUID())
}

// Transform returns a transform for the cache that drops the managed fields of others, which are a
// third of an object and more, and keeps those of the controller and of its former managers, by
// which an applier decides. It changes the object in place, and ignores what has no metadata.
func Transform(controller string, former []string) func(any) (any, error) {
	return func(in any) (any, error) {
		obj, ok := in.(metav1.Object)
		if !ok || len(obj.GetManagedFields()) == 0 {
			return in, nil
		}
		var kept []metav1.ManagedFieldsEntry
		_, drained := obj.GetAnnotations()[DrainMark]
		for _, e := range obj.GetManagedFields() {
			if isOwnManager(e, controller, former) || drained && e.Manager == controller {
				kept = append(kept, e)
			}
		}
		if len(kept) < len(obj.GetManagedFields()) { // an informer may transform an object again while others read it
			obj.SetManagedFields(kept)
		}
		return in, nil
	}
}

// isOwnManager reports whether an entry of the managed fields belongs to the controller, for
// whatever owner, or to one of its former managers.
func isOwnManager(e metav1.ManagedFieldsEntry, controller string, former []string) bool {
	name, _, _ := strings.Cut(e.Manager, "/")
	return strings.HasPrefix(e.Manager, controller+"/") || slices.Contains(former, e.Manager) || slices.Contains(former, name)
}

// owns reports whether the owner may apply the object: it is its controller or, where the object
// has none, tracks it or has its field manager on it.
func (a *Applier) owns(owner, obj object.Object) bool {
	if ref := metav1.GetControllerOfNoCopy(obj); ref != nil {
		return ref.UID == owner.GetUID()
	}
	switch uid := obj.GetLabels()[OwnerMark]; uid {
	case "", string(owner.GetUID()):
		return a.hasFieldManager(owner, obj) || a.hasBothMarks(owner, obj)
	default:
		return a.isTrackedByPredecessor(owner, obj)
	}
}

// hasBothMarks reports whether label and annotation of a tracked object name the owner. The label
// alone may be a copy: controllers hand labels of one object on to another.
func (a *Applier) hasBothMarks(owner, obj object.Object) bool {
	key, err := object.KeyOf(a.client.Scheme(), owner)
	return err == nil && tracks(owner, obj) && obj.GetAnnotations()[OwnerMark] == formatOwner(key)
}

// mayDelete reports whether the object may be deleted on behalf of the owner. That takes the
// reference or mark, the component label and the field manager.
func (a *Applier) mayDelete(owner, obj object.Object) bool {
	return ownsByMetadata(owner, obj) && obj.GetLabels()[ComponentLabel] != "" && a.hasFieldManager(owner, obj)
}

// hasFieldManager reports whether the owner's field manager has applied the object.
func (a *Applier) hasFieldManager(owner, obj object.Object) bool {
	return a.findOwnEntry(owner, obj) != nil
}

// otherController names another owner that controls or tracks the object; empty if none does.
func otherController(obj, owner object.Object) string {
	if ref := metav1.GetControllerOfNoCopy(obj); ref != nil && ref.UID != owner.GetUID() {
		return formatReference(*ref)
	}
	if gk, name, ok := TrackedBy(obj); ok && !tracks(owner, obj) {
		return gk.Kind + " " + name.String()
	}
	return ""
}

// findHolder names who else owns the object or fields of it; empty if nobody does.
func (a *Applier) findHolder(obj, owner object.Object) string {
	if c := otherController(obj, owner); c != "" {
		return c
	}
	if others := a.otherOwners(owner, obj); len(others) > 0 {
		return formatReference(others[0])
	}
	var managers []string
	for _, e := range obj.GetManagedFields() {
		if e.Manager != a.FieldManager(owner) && e.Subresource == "" && !slices.Contains(managers, e.Manager) {
			managers = append(managers, e.Manager)
		}
	}
	if len(managers) == 0 {
		return ""
	}
	slices.Sort(managers)
	return fmt.Sprintf("field manager %q", managers[0])
}

// ownedFields returns the fields of the object that the owner's field manager owns.
func (a *Applier) ownedFields(owner, obj object.Object) (fieldset.Fields, error) {
	return a.fieldSets.Get(a.findOwnEntry(owner, obj), owner.GetUID())
}

// findOwnEntry is findManagedFields for the owner's field manager, without the cost of building its name.
func (a *Applier) findOwnEntry(owner, obj object.Object) *metav1.ManagedFieldsEntry {
	entries := obj.GetManagedFields()
	for i := range entries {
		if e := &entries[i]; a.isFieldManagerOf(owner, e.Manager) && e.Subresource == "" && e.Operation == metav1.ManagedFieldsOperationApply {
			return e
		}
	}
	return nil
}

func (a *Applier) isFieldManagerOf(owner object.Object, manager string) bool {
	rest, ours := strings.CutPrefix(manager, a.controller)
	uid, separated := strings.CutPrefix(rest, "/")
	return ours && separated && uid == string(owner.GetUID())
}

// findManagedFields returns the entry of a field manager that applied the object; nil if it did not.
func findManagedFields(obj object.Object, manager, subresource string) *metav1.ManagedFieldsEntry {
	entries := obj.GetManagedFields()
	for i, e := range entries {
		if e.Manager == manager && e.Subresource == subresource && e.Operation == metav1.ManagedFieldsOperationApply {
			return &entries[i]
		}
	}
	return nil
}

// OwnerUIDs returns the UIDs of all owners of an object, by references and by the mark of a tracked
// object. It is the index function for [OwnerIndex].
func OwnerUIDs(obj object.Object) []string {
	var all []string
	for _, ref := range obj.GetOwnerReferences() {
		all = append(all, string(ref.UID))
	}
	if uid := obj.GetLabels()[OwnerMark]; uid != "" && !slices.Contains(all, uid) {
		all = append(all, uid)
	}
	return all
}

// OwnerIndex is the name of the cache index by which [Applier.Owned] lists. In the cache of package
// operator it serves only lists that name no namespace.
const OwnerIndex = "armature.dev/owner-uid"

func referenceIndex(refs []metav1.OwnerReference, uid types.UID) int {
	return slices.IndexFunc(refs, func(ref metav1.OwnerReference) bool { return ref.UID == uid })
}

// OwnerMark is on every tracked object, in place of a reference to the owner: a label with the
// owner's UID, and an annotation with its kind, namespace and name.
const OwnerMark = "armature.dev/owner"

// DrainMark is an annotation on an object that has to be drained before its deletion. If the owner
// is being deleted and its component cannot be built, so that nobody knows how to drain the object,
// the object stays until somebody removes the annotation.
const DrainMark = "armature.dev/drain"

// TrackedBy returns the kind and the name of the owner that tracks an object, and false if none does.
func TrackedBy(obj object.Object) (schema.GroupKind, types.NamespacedName, bool) {
	parts := strings.Split(obj.GetAnnotations()[OwnerMark], "/")
	if obj.GetLabels()[OwnerMark] == "" || len(parts) != 3 {
		return schema.GroupKind{}, types.NamespacedName{}, false
	}
	return schema.ParseGroupKind(parts[0]), types.NamespacedName{Namespace: parts[1], Name: parts[2]}, true
}

// formatOwner writes an owner for the annotation [OwnerMark].
func formatOwner(owner object.Key) string {
	return fmt.Sprintf("%s/%s/%s", owner.GVK.GroupKind(), owner.Namespace, owner.Name)
}

// markOwned adds the owner's reference, or its marks, to the metadata of the desired object.
func (req request) markOwned(metadata map[string]any) {
	if req.options.DrainBeforeDelete {
		ensureMap(metadata, "annotations")[DrainMark] = "true"
	}
	if req.options.Ownership == object.Tracked {
		ensureMap(metadata, "labels")[OwnerMark] = string(req.owner.GetUID())
		ensureMap(metadata, "annotations")[OwnerMark] = formatOwner(req.ownerKey)
		return
	}
	version, ownerKind := req.ownerKey.GVK.ToAPIVersionAndKind()
	ref := map[string]any{"apiVersion": version, "kind": ownerKind, "name": req.owner.GetName(), "uid": string(req.owner.GetUID())}
	if req.options.Ownership == object.Controlled {
		ref["controller"], ref["blockOwnerDeletion"] = true, true
	}
	refs, _ := metadata["ownerReferences"].([]any)
	metadata["ownerReferences"] = append(refs, ref)
}

// Detached returns a copy of an object of the owner that is tracked instead of referring to it: the
// garbage collector may delete an object with a reference before it is drained. It returns nil if
// the object has no reference to the owner.
func Detached(scheme *runtime.Scheme, owner, obj object.Object) (object.Object, error) {
	at := referenceIndex(obj.GetOwnerReferences(), owner.GetUID())
	if at < 0 {
		return nil, nil //nolint:nilnil // there is nothing to change
	}
	key, err := object.KeyOf(scheme, owner)
	if err != nil {
		return nil, err
	}
	detached, ok := obj.DeepCopyObject().(object.Object)
	if !ok {
		return nil, fmt.Errorf("copying %T: its DeepCopyObject returns another type", obj)
	}
	labels, annotations := map[string]string{}, map[string]string{}
	maps.Copy(labels, obj.GetLabels())
	maps.Copy(annotations, obj.GetAnnotations())
	labels[OwnerMark], annotations[OwnerMark], annotations[DrainMark] = string(owner.GetUID()), formatOwner(key), "true"
	detached.SetLabels(labels)
	detached.SetAnnotations(annotations)
	detached.SetOwnerReferences(slices.Delete(detached.GetOwnerReferences(), at, at+1))
	return detached, nil
}

// ensureMap returns the map in a field of a tree, and adds one if there is none.
func ensureMap(tree map[string]any, name string) map[string]any {
	sub, ok := tree[name].(map[string]any)
	if !ok {
		sub = map[string]any{}
		tree[name] = sub
	}
	return sub
}

// ownsByMetadata reports whether the object names the owner: by a controller reference or, where it
// has none, by the mark of a tracked object or by a shared reference.
func ownsByMetadata(owner, obj object.Object) bool {
	if ref := metav1.GetControllerOfNoCopy(obj); ref != nil {
		return ref.UID == owner.GetUID()
	}
	return tracks(owner, obj) || shares(owner, obj)
}

// tracks reports whether the owner tracks the object.
func tracks(owner, obj object.Object) bool {
	return metav1.GetControllerOfNoCopy(obj) == nil && obj.GetLabels()[OwnerMark] == string(owner.GetUID())
}

// shares reports whether the owner has a reference on the object and nobody controls it.
func shares(owner, obj object.Object) bool {
	return metav1.GetControllerOfNoCopy(obj) == nil && referenceIndex(obj.GetOwnerReferences(), owner.GetUID()) >= 0
}

// isTrackedByPredecessor reports whether an earlier owner of the same name tracks the object, as after
// a restore. That one is gone, because only one object can have the name.
func (a *Applier) isTrackedByPredecessor(owner, obj object.Object) bool {
	uid := obj.GetLabels()[OwnerMark]
	if uid == "" || uid == string(owner.GetUID()) || metav1.GetControllerOfNoCopy(obj) != nil {
		return false
	}
	key, err := object.KeyOf(a.client.Scheme(), owner)
	return err == nil && obj.GetAnnotations()[OwnerMark] == formatOwner(key) && findManagedFields(obj, a.controller+"/"+uid, "") != nil
}

// otherOwners returns the other owners of this controller that share the object: they have a
// reference on it, and their field manager.
func (a *Applier) otherOwners(owner, obj object.Object) []metav1.OwnerReference {
	var others []metav1.OwnerReference
	for _, ref := range obj.GetOwnerReferences() {
		if ref.UID != owner.GetUID() && (ref.Controller == nil || !*ref.Controller) && findManagedFields(obj, a.controller+"/"+string(ref.UID), "") != nil {
			others = append(others, ref)
		}
	}
	return others
}

// mayApply reports whether the owner may apply the request to the live object.
func (a *Applier) mayApply(req request, existing object.Object) bool {
	others := a.otherOwners(req.owner, existing)
	if req.options.Ownership != object.Shared {
		return len(others) == 0 && a.owns(req.owner, existing)
	}
	free := metav1.GetControllerOfNoCopy(existing) == nil && existing.GetLabels()[OwnerMark] == ""
	return a.owns(req.owner, existing) || free && len(others) > 0
}

// belongsToOther reports whether the object names another owner.
func (a *Applier) belongsToOther(owner, obj object.Object) bool {
	if ref := metav1.GetControllerOfNoCopy(obj); ref != nil {
		return ref.UID != owner.GetUID()
	}
	uid := obj.GetLabels()[OwnerMark]
	return uid != "" && uid != string(owner.GetUID()) || len(a.otherOwners(owner, obj)) > 0
}

// findPrecedingOwner names the owner that decides what is in a shared object; empty if that is the owner of
// the request. The others apply without force, which changes no field that somebody else owns.
func (a *Applier) findPrecedingOwner(req request, existing object.Object) string {
	if req.options.Ownership != object.Shared {
		return ""
	}
	others, refs := a.otherOwners(req.owner, existing), existing.GetOwnerReferences()
	if len(others) == 0 {
		return ""
	}
	if at := referenceIndex(refs, req.owner.GetUID()); at >= 0 && at < referenceIndex(refs, others[0].UID) {
		return ""
	}
	return formatReference(others[0])
}

func formatReference(ref metav1.OwnerReference) string { return ref.Kind + " " + ref.Name }

// OwnerReferenceProblem says why an object may not carry a reference to its owner.
type OwnerReferenceProblem string

// The references that the garbage collector takes, sooner or later, for those to a missing owner.
const (
	OtherNamespace OwnerReferenceProblem = "other namespace" // the owner is in one namespace, and the object in another
	ClusterScoped  OwnerReferenceProblem = "cluster-scoped"  // the owner is in a namespace, and the object in none
)

// OwnerReferenceError says that an object may not carry a reference to its owner. It wraps a
// [*condition.InvalidError].
type OwnerReferenceError struct {
	Key     object.Key
	Problem OwnerReferenceProblem

	// Deprecated: use Problem.
	Shape OwnerReferenceProblem

	invalid condition.InvalidError
}

func (e *OwnerReferenceError) Error() string { return e.invalid.Error() }

func (e *OwnerReferenceError) Unwrap() error { return &e.invalid }

// NewOwnerReferenceError returns the error for an object whose owner is in the given namespace. The
// field is the name of the object where it is declared.
func NewOwnerReferenceError(field string, key object.Key, problem OwnerReferenceProblem, ownerNamespace string) *OwnerReferenceError {
	const track = "or let it be tracked: resource.Manage(…).Tracked()"
	invalid := condition.InvalidError{
		Field: field, Problem: fmt.Sprintf("it is in namespace %q, and its owner in %q", key.Namespace, ownerNamespace), Fix: fmt.Sprintf("set its namespace to %q, %s", ownerNamespace, track),
	}
	if problem == ClusterScoped {
		invalid.Problem = "it is cluster-scoped, and its owner is not, so that it cannot own it"
		invalid.Fix = "observe it, leave it to a cluster-scoped owner, " + track
	}
	return &OwnerReferenceError{Key: key, Problem: problem, Shape: problem, invalid: invalid}
}

// builtin is the kind table of appliers that get no other one.
var builtin = kind.Builtin()

// checkOwnerReference refuses a reference that the garbage collector does not support. A tracked
// object has none.
func (a *Applier) checkOwnerReference(req request) error {
	home := req.owner.GetNamespace()
	if req.options.Ownership == object.Tracked || home == "" {
		return nil
	}
	clusterScoped, err := a.isClusterScoped(req.key.GVK)
	switch {
	case err != nil:
		return err
	case clusterScoped:
		return NewOwnerReferenceError(req.key.Short(), req.key, ClusterScoped, home)
	case req.key.Namespace != home:
		return NewOwnerReferenceError(req.key.Short(), req.key, OtherNamespace, home)
	default:
		return nil
	}
}

func (a *Applier) isClusterScoped(gvk schema.GroupVersionKind) (bool, error) {
	if row, known := a.kinds.Lookup(gvk); known && row.Scope != "" {
		return row.Scope == kind.Cluster, nil
	}
	mapping, err := a.client.RESTMapper().RESTMapping(gvk.GroupKind(), gvk.Version)
	switch {
	case meta.IsNoMatchError(err):
		return false, nil // the server refuses the object in any case
	case err != nil:
		return false, fmt.Errorf("asking for the scope of %s: %w", gvk.Kind, err)
	default:
		return mapping.Scope.Name() == meta.RESTScopeNameRoot, nil
	}
}
