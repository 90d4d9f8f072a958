package spec

import (
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Extension describes a reconciler or runnable that runs beside the controllers.
type Extension struct {
	Name         string
	Watches      []schema.GroupVersionKind
	Rules        []rbacv1.PolicyRule // in the watched namespaces
	ClusterRules []rbacv1.PolicyRule
}
