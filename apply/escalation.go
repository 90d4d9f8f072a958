package apply

import (
	"context"
	"fmt"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// maxEscalationReviews bounds the access reviews after one refusal of a role.
const maxEscalationReviews = 100

// explainEscalation reports whether a refused role grants a permission that the operator lacks, and
// then names it in the error. The server's refusal says that only in its text.
func (a *Applier) explainEscalation(ctx context.Context, req request, e *DeniedError) bool {
	var role rbacv1.ClusterRole // has the fields of a Role, too
	if req.key.GVK.Group != rbacv1.GroupName || runtime.DefaultUnstructuredConverter.FromUnstructured(req.tree, &role) != nil {
		return false
	}
	roles, _, _ := strings.Cut(e.Resource, ".")
	escalate := authorizationv1.ResourceAttributes{Namespace: req.key.Namespace, Verb: "escalate", Group: rbacv1.GroupName, Resource: roles, Name: req.key.Name}
	if len(role.Rules) == 0 || a.isAllowed(ctx, escalate) {
		return false
	}
	granted := expandRules(req.key.Namespace, role.Rules)
	for _, p := range granted[:min(len(granted), maxEscalationReviews)] {
		if !a.isAllowed(ctx, p) {
			e.Verb = escalate.Verb
			e.Cause = fmt.Errorf("the role grants %s on %s, so give the operator that permission, too: %w", p.Verb, strings.TrimSuffix(p.Resource+"/"+p.Subresource, "/"), e.Cause)
			return true
		}
	}
	return false
}

// expandRules returns the single permissions of rules. Of several resource names it takes the first.
func expandRules(namespace string, rules []rbacv1.PolicyRule) []authorizationv1.ResourceAttributes {
	var all []authorizationv1.ResourceAttributes
	for _, rule := range rules {
		p := authorizationv1.ResourceAttributes{Namespace: namespace}
		if len(rule.ResourceNames) > 0 {
			p.Name = rule.ResourceNames[0]
		}
		for _, p.Group = range rule.APIGroups {
			for _, resource := range rule.Resources {
				p.Resource, p.Subresource, _ = strings.Cut(resource, "/")
				for _, p.Verb = range rule.Verbs {
					all = append(all, p)
				}
			}
		}
	}
	return all
}
