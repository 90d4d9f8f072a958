// Package permission says which permissions an operator needs, and which are missing.
package permission

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Permission is what a controller must be allowed to do with one resource in one place.
type Permission struct {
	Group         string
	Resource      string // with its subresource: things/status
	Name          string // of a single object; empty means all
	Namespace     string
	ClusterScoped bool // the resource has no namespaces; else an empty namespace means all of them
	Verbs         string
	Optional      bool // the controller can often work without it: if it is missing, the controller logs that, and is ready
}

// Verbs that a controller needs.
const (
	WatchVerbs           = "list watch"
	manageVerbs          = "get list watch create patch delete"
	patchStatusVerbs     = "patch"
	patchFinalizersVerbs = "patch"  // for the owner, to add our finalizer
	migrateManagersVerbs = "get"    // for the owner, to take over its status from a former manager
	blockDeletionVerbs   = "update" // for the owner's finalizers
	eventVerbs           = "create patch"
	createLeaseVerbs     = "create"     // for leader election
	holdLeaseVerbs       = "get update" // for the one lease
)

// For returns the permissions to use the verbs on a resource in every watched
// namespace.
func For(mapping *meta.RESTMapping, namespaces []string, subresource, verbs string) []Permission {
	n := Permission{Group: mapping.Resource.Group, Resource: mapping.Resource.Resource, Verbs: verbs, ClusterScoped: IsClusterScoped(mapping)}
	if subresource != "" {
		n.Resource += "/" + subresource
	}
	return n.inNamespaces(namespaces)
}

func (p Permission) inNamespaces(namespaces []string) []Permission {
	if p.ClusterScoped || len(namespaces) == 0 {
		return []Permission{p}
	}
	all := make([]Permission, len(namespaces))
	for i, ns := range namespaces {
		all[i] = p
		all[i].Namespace = ns
	}
	return all
}

// String describes a missing permission: the verbs, the resource with its group, the scope, and
// the rule to add to a role.
func (p Permission) String() string {
	scope := "all namespaces"
	switch {
	case p.ClusterScoped:
		scope = "the cluster"
	case p.Namespace != "":
		scope = fmt.Sprintf("namespace %q", p.Namespace)
	}
	resource, subresource, _ := strings.Cut(p.Resource, "/")
	name := strings.TrimSuffix(resource+"."+p.Group, ".")
	if subresource != "" {
		name += "/" + subresource
	}
	verbs := strings.Fields(p.Verbs)
	verbText := verbs[len(verbs)-1]
	if others := verbs[:len(verbs)-1]; len(others) > 0 {
		verbText = strings.Join(others, ", ") + " and " + verbText
	}
	if p.Name != "" {
		name += fmt.Sprintf(" %q", p.Name)
	}
	return fmt.Sprintf("may not %s %s in %s; the missing rule is %s", verbText, name, scope, p.PolicyRule())
}

// PolicyRule writes the permission as the rule of a role.
func (p Permission) PolicyRule() string {
	named := ""
	if p.Name != "" {
		named = fmt.Sprintf("resourceNames: [%q], ", p.Name)
	}
	return fmt.Sprintf("{apiGroups: [%q], resources: [%q], %sverbs: [%s]}", p.Group, p.Resource, named, strings.Join(strings.Fields(p.Verbs), ", "))
}

// maxParallelReviews is how many access reviews run at once.
const maxParallelReviews = 8

// Missing asks the API server which permissions are missing, and returns them with
// the missing verbs only. If a review fails, the permission counts as granted: the controller
// tries the request, and the server may refuse it.
func Missing(ctx context.Context, c client.Client, all []Permission) []Permission {
	if len(all) == 0 || isAdministrator(ctx, c) {
		return []Permission{}
	}
	type question struct {
		of   int
		verb string
	}
	questions := make(chan question)
	var mu sync.Mutex
	missing := make([]map[string]bool, len(all))
	var group sync.WaitGroup
	for range maxParallelReviews {
		group.Go(func() {
			for q := range questions {
				if mayBeAllowed(ctx, c, all[q.of], q.verb) {
					continue
				}
				mu.Lock()
				if missing[q.of] == nil {
					missing[q.of] = map[string]bool{}
				}
				missing[q.of][q.verb] = true
				mu.Unlock()
			}
		})
	}
	for i, n := range all {
		for verb := range strings.FieldsSeq(n.Verbs) {
			questions <- question{i, verb}
		}
	}
	close(questions)
	group.Wait()
	missingRules := []Permission{}
	for i, n := range all {
		verbs := slices.DeleteFunc(strings.Fields(n.Verbs), func(verb string) bool { return !missing[i][verb] })
		if len(verbs) > 0 {
			n.Verbs = strings.Join(verbs, " ")
			missingRules = append(missingRules, n)
		}
	}
	return missingRules
}

// isAdministrator reports whether the client may do everything, as during development. One review then
// replaces dozens.
func isAdministrator(ctx context.Context, c client.Client) bool {
	may, err := IsAllowed(ctx, c, Permission{Group: "*", Resource: "*"}, "*")
	return err == nil && may
}

func mayBeAllowed(ctx context.Context, c client.Client, n Permission, verb string) bool {
	may, err := IsAllowed(ctx, c, n, verb)
	return err != nil || may
}

// IsAllowed asks the API server for the permission to use one verb.
func IsAllowed(ctx context.Context, c client.Client, n Permission, verb string) (bool, error) {
	resource, subresource, _ := strings.Cut(n.Resource, "/")
	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
		ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: n.Namespace, Verb: verb, Group: n.Group, Resource: resource, Subresource: subresource, Name: n.Name},
	}}
	err := c.Create(ctx, review)
	return review.Status.Allowed, err
}

// MissingToWatch returns, by namespace, the missing permissions without which a
// controller cannot watch the resource. It does not need get for that.
func MissingToWatch(missing []Permission, resource schema.GroupResource) map[string]Permission {
	found := map[string]Permission{}
	for _, n := range missing {
		verbs := strings.Fields(n.Verbs)
		if n.Group == resource.Group && n.Resource == resource.Resource && (slices.Contains(verbs, "list") || slices.Contains(verbs, "watch")) {
			found[n.Namespace] = n
		}
	}
	return found
}
