package permission

import (
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/armature-go/armature/internal/spec"
)

// ForExtension returns the permissions that an extension needs in the watched namespaces. watches
// are the resources of its kinds.
func ForExtension(e spec.Extension, watches []*meta.RESTMapping, namespaces []string) []Permission {
	var all []Permission
	for _, m := range watches {
		all = append(all, For(m, namespaces, "", "get "+WatchVerbs)...)
	}
	for _, p := range splitRules(e.Rules) {
		all = append(all, p.inNamespaces(namespaces)...)
	}
	for _, p := range splitRules(e.ClusterRules) {
		p.ClusterScoped = true
		all = append(all, p)
	}
	return all
}

// splitRules returns a permission for each group, resource and name of the rules.
func splitRules(rules []rbacv1.PolicyRule) []Permission {
	var all []Permission
	for _, r := range rules {
		names := r.ResourceNames
		if len(names) == 0 {
			names = []string{""}
		}
		for _, group := range r.APIGroups {
			for _, resource := range r.Resources {
				for _, name := range names {
					all = append(all, Permission{Group: group, Resource: resource, Name: name, Verbs: strings.Join(r.Verbs, " ")})
				}
			}
		}
	}
	return all
}
