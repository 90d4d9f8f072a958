package permission

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/internal/shard"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

// Requirements is what a controller needs permissions for. Both the check of a running operator
// and the roles that rbac prints follow from it.
type Requirements struct {
	Scope

	owner            *meta.RESTMapping
	Owns, Reads      []*meta.RESTMapping
	writesFinalizer  bool // it writes to owners, not only to their status
	deletesPods      bool
	migratesManagers bool // it takes over fields of former managers
}

// Scope says where an operator works.
type Scope struct {
	Namespaces     []string // watched namespaces; none means all
	LeaseNamespace string   // empty means no leader election
	Lease          string   // name of the lease
	Sharded        bool
}

// RequirementsOf returns the requirements of a controller. The function maps its kinds to
// resources; it returns nil for kinds that the cluster does not serve.
func RequirementsOf(op *spec.Operator, c *spec.Controller, scope Scope, mapping func(schema.GroupVersionKind) *meta.RESTMapping) Requirements {
	mapAll := func(kinds []schema.GroupVersionKind) (all []*meta.RESTMapping) {
		for _, gvk := range kinds {
			if m := mapping(gvk); m != nil {
				all = append(all, m)
			}
		}
		return all
	}
	return Requirements{
		Scope: scope, owner: mapping(c.GVK), Owns: mapAll(c.Owns), Reads: mapAll(c.Reads),
		deletesPods: c.DeletesPods, writesFinalizer: c.Finalizes || len(op.FormerManagers)+len(op.FormerFinalizers) > 0, migratesManagers: len(op.FormerManagers) > 0,
	}
}

// Permissions returns the permissions that the controller needs.
func (r Requirements) Permissions() []Permission {
	all := slices.Concat(For(r.owner, r.Namespaces, "", WatchVerbs), For(r.owner, r.Namespaces, "status", patchStatusVerbs))
	if r.writesFinalizer || slices.ContainsFunc(r.Owns, r.needsFinalizer) {
		all = append(all, For(r.owner, r.Namespaces, "", patchFinalizersVerbs)...)
	}
	if len(r.Namespaces) > 0 && !IsClusterScoped(r.owner) && (r.writesFinalizer || slices.ContainsFunc(r.Owns, r.needsFinalizer)) {
		all = append(all, r.clusterFinalizerPermissions()...)
	}
	if r.migratesManagers {
		all = append(all, For(r.owner, r.Namespaces, "", migrateManagersVerbs)...)
	}
	for _, m := range r.Owns {
		all = append(all, For(m, r.Namespaces, "", manageVerbs)...)
	}
	for _, m := range r.Reads { // a role may name single objects, which is enough
		all = append(all, asOptional(For(m, r.Namespaces, "", WatchVerbs))...)
	}
	if r.OwnsResource("apps", "statefulsets") && !r.OwnsResource("", "persistentvolumeclaims") { // a new StatefulSet must not take claims of others
		all = append(all, asOptional(Permission{Resource: "persistentvolumeclaims", Verbs: "list"}.inNamespaces(r.Namespaces))...)
	}
	if r.OwnsResource("apps", "statefulsets") && r.OwnsResource("", "persistentvolumeclaims") { // the storage class says whether claims can grow
		all = append(all, Permission{Group: "storage.k8s.io", Resource: "storageclasses", ClusterScoped: true, Verbs: "get", Optional: true})
	}
	all = append(all, r.podPermissions()...)
	events := Permission{Group: "events.k8s.io", Resource: "events", Verbs: eventVerbs}
	if IsClusterScoped(r.owner) && len(r.Namespaces) > 0 { // events about cluster-scoped objects are in this namespace
		all = append(all, events.inNamespaces([]string{metav1.NamespaceDefault})...)
	} else {
		all = append(all, events.inNamespaces(r.Namespaces)...)
	}
	if r.LeaseNamespace != "" {
		all = append(all, ForElection(r.LeaseNamespace, r.Lease)...)
	}
	if r.Sharded {
		all = append(all, ShardLeases(r.LeaseNamespace, r.Lease)...)
	}
	return all
}

// podPermissions returns the permissions to find out why the pods of workloads do not run, and to
// replace stuck ones.
func (r Requirements) podPermissions() []Permission {
	if !slices.ContainsFunc(slices.Concat(r.Owns, r.Reads), func(m *meta.RESTMapping) bool { return kind.HasPods(m.GroupVersionKind.GroupKind()) }) {
		return nil
	}
	pods := Permission{Resource: "pods", Verbs: WatchVerbs, Optional: !r.deletesPods}
	if r.deletesPods {
		pods.Verbs += " delete"
	}
	events := Permission{Group: "events.k8s.io", Resource: "events", Verbs: WatchVerbs, Optional: true}
	return slices.Concat(pods.inNamespaces(r.Namespaces), events.inNamespaces(r.Namespaces))
}

// clusterFinalizerPermissions returns the permissions to remove the finalizer of an owner whose
// namespace is being deleted: the role in the namespace may be gone by then, and only a
// ClusterRole remains.
func (r Requirements) clusterFinalizerPermissions() []Permission {
	all := asOptional(For(r.owner, nil, "", "list watch "+patchFinalizersVerbs))
	for _, ns := range r.Namespaces {
		all = append(all, Permission{Resource: "namespaces", Name: ns, ClusterScoped: true, Verbs: "get", Optional: true})
	}
	return all
}

// WithBlockOwnerDeletion adds a permission for clusters with the admission plugin
// OwnerReferencesPermissionEnforcement, such as OpenShift: to set blockOwnerDeletion in an
// owner reference, a client must be allowed to update the owner's finalizers. The operator does
// not check it, since other clusters do not need it.
func (r Requirements) WithBlockOwnerDeletion() []Permission {
	all := r.Permissions()
	if slices.ContainsFunc(r.Owns, func(m *meta.RESTMapping) bool { return !r.needsFinalizer(m) }) {
		all = append(all, For(r.owner, r.Namespaces, "finalizers", blockDeletionVerbs)...)
	}
	return all
}

// needsFinalizer reports whether objects of an owned kind cannot refer to the owner, so that
// the owner needs a finalizer.
func (r Requirements) needsFinalizer(owned *meta.RESTMapping) bool {
	return IsClusterScoped(owned) && !IsClusterScoped(r.owner)
}

// OwnsResource reports whether the controller makes objects of a resource.
func (r Requirements) OwnsResource(group, resource string) bool {
	return slices.ContainsFunc(r.Owns, func(m *meta.RESTMapping) bool {
		return m.Resource.GroupResource() == schema.GroupResource{Group: group, Resource: resource}
	})
}

// IsClusterScoped reports whether a resource has no namespaces.
func IsClusterScoped(m *meta.RESTMapping) bool { return m.Scope.Name() == meta.RESTScopeNameRoot }

func asOptional(all []Permission) []Permission {
	for i := range all {
		all[i].Optional = true
	}
	return all
}

// LeaseName returns the name of the lease of an operator that watches the namespaces. Instances
// that watch the same namespaces share it; instances that watch others have leases of their own.
func LeaseName(program string, namespaces []string) string {
	watched := slices.Compact(slices.Sorted(slices.Values(namespaces)))
	return object.Name(validation.DNS1123SubdomainMaxLength, strings.Join(append([]string{program}, watched...), "."))
}

// Lease returns the permissions that leader election needs.
func Lease(namespace, name string) []Permission {
	lease := Permission{Group: "coordination.k8s.io", Resource: "leases", Namespace: namespace, Verbs: createLeaseVerbs}
	held := lease
	held.Name, held.Verbs = name, holdLeaseVerbs
	return []Permission{lease, held}
}

// ShardLeases returns the permissions that sharding needs besides those of [Lease].
func ShardLeases(namespace, leaderLease string) []Permission {
	lease := Permission{Group: "coordination.k8s.io", Resource: "leases", Namespace: namespace, Verbs: "list"}
	all := []Permission{lease}
	for i := range shard.Count {
		lease.Name, lease.Verbs = shard.LeaseName(leaderLease, i), "update"
		all = append(all, lease)
	}
	return all
}

// ForElection adds the permission to write events in the old API, which client-go uses
// for elections.
func ForElection(namespace, name string) []Permission {
	return append(Lease(namespace, name), Permission{Group: corev1.GroupName, Resource: "events", Namespace: namespace, Verbs: "create", Optional: true})
}
