package manifest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/internal/permission"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/internal/webhook"
)

// rbacCommand prints the roles that an operator needs. They follow from the permissions that a
// running operator checks, and need no cluster.
func rbacCommand(p Program) *cobra.Command {
	name := p.Name
	var webhooks webhook.Settings
	var scope permission.Scope
	var account string
	var blocking bool
	cmd := &cobra.Command{
		Use:   "rbac",
		Short: "Print the roles that the operator needs, and no more",
		Long: "Prints the ClusterRole that the operator needs, and no more. With --namespaces\n" +
			"it is a Role in each of them, and a ClusterRole only for what is in no\n" +
			"namespace. Both are what run needs with the same --namespaces and\n" +
			"--lease-namespace; without that, in a pod of the --service-account.",
		Example: fmt.Sprintf("  %[1]s rbac --service-account ops/it | kubectl apply -f -", name),
		Args:    cli.NoArguments,
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&scope.Namespaces, "namespaces", nil, "the watched namespaces, separated by commas; without it, all of them")
	flags.StringVar(&scope.LeaseNamespace, LeaseFlag, "", "namespace of the lease for leader election; empty means no election. Without it that is the account's")
	flags.BoolVar(&scope.Sharded, "sharded", false, "add the permissions for run --sharded")
	flags.StringVar(&account, "service-account", "", "namespace/name of the account that gets the roles; without it, no binding is printed")
	flags.BoolVar(&blocking, "block-owner-deletion", false, "add the permission to update finalizers of the operator's own kinds, which clusters with the admission plugin OwnerReferencesPermissionEnforcement require, such as OpenShift")
	AddWebhookFlags(cmd, p.Webhooks, &webhooks)
	output := formatFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		subject, err := parseServiceAccount(account)
		if err != nil {
			return err
		}
		if subject != nil && !cmd.Flags().Changed(LeaseFlag) {
			scope.LeaseNamespace, scope.Lease = subject.Namespace, permission.LeaseName(name, scope.Namespaces)
		}
		if scope.Sharded && scope.LeaseNamespace == "" {
			return cli.Usagef("--sharded needs a namespace for its leases; set --%s or --service-account", LeaseFlag)
		}
		if err := validateNamespaces(append(slices.Clone(scope.Namespaces), cmp.Or(scope.LeaseNamespace, "none"))); err != nil {
			return err
		}
		op, set, err := p.resolve(webhooks)
		if err != nil {
			return err
		}
		scope.Lease = cmp.Or(scope.Lease, name)
		listPermissions := permission.Requirements.Permissions
		if blocking {
			listPermissions = permission.Requirements.WithBlockOwnerDeletion
		}
		permissions, remarks, err := requiredPermissions(op, scope, listPermissions)
		if err != nil {
			return err
		}
		permissions = append(permissions, webhookPermissions(set, webhooks)...)
		if err := writeDocuments(cmd.OutOrStdout(), *output, roleDocuments(rolesFor(name, permissions), subject)); err != nil {
			return err
		}
		return printRemarks(cmd, remarks)
	}
	return cmd
}

func validateNamespaces(all []string) error {
	for _, ns := range all {
		if len(validation.IsDNS1123Label(ns)) > 0 {
			return cli.Usagef("%q is no name of a namespace", ns)
		}
	}
	return nil
}

// roleDocuments returns the roles to print, each with a binding to the account if there is one.
func roleDocuments(roles []role, to *rbacv1.Subject) []document {
	var all []document
	for _, r := range roles {
		all = append(all, document{object: r.object()})
		if to != nil {
			all = append(all, document{object: r.binding(*to)})
		}
	}
	return all
}

// parseServiceAccount parses namespace/name; nil if it is empty.
func parseServiceAccount(flag string) (*rbacv1.Subject, error) {
	if flag == "" {
		return nil, nil //nolint:nilnil // nobody gets a role
	}
	ns, name, _ := strings.Cut(flag, "/")
	if len(validation.IsDNS1123Label(ns))+len(validation.IsDNS1123Subdomain(name)) > 0 {
		return nil, cli.Usagef("--service-account %q is not of the form namespace/name", flag)
	}
	return &rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Namespace: ns, Name: name}, nil
}

// requiredPermissions returns the permissions that follow from the declared kinds, and remarks
// about them for the user.
func requiredPermissions(op *spec.Operator, scope permission.Scope, listPermissions func(permission.Requirements) []permission.Permission) ([]permission.Permission, []string, error) {
	mapper, err := newOfflineMapper(op)
	if err != nil {
		return nil, nil, err
	}
	var all []permission.Permission
	var remarks []string
	for _, c := range op.Controllers {
		r := permission.RequirementsOf(op, c, scope, mapper.mapping)
		all = append(all, listPermissions(r)...)
		remarks = append(remarks, remarksOn(r)...)
	}
	for _, e := range op.Extensions {
		var watches []*meta.RESTMapping
		for _, gvk := range e.Watches {
			watches = append(watches, mapper.mapping(gvk))
		}
		all = append(all, permission.ForExtension(e, watches, scope.Namespaces)...)
	}
	if len(op.Controllers) == 0 && scope.LeaseNamespace != "" {
		all = append(all, permission.ForElection(scope.LeaseNamespace, scope.Lease)...)
	}
	slices.Sort(remarks)
	return all, slices.Concat(mapper.guesses(), slices.Compact(remarks)), nil
}

// remarksOn says what the declared kinds do not tell, and what permissions alone do not solve.
func remarksOn(r permission.Requirements) []string {
	var all []string
	for _, m := range r.Reads {
		all = append(all, fmt.Sprintf("%s are only read, by name; if you know the names, narrow the rule with resourceNames", m.Resource.GroupResource()))
	}
	for _, roles := range []string{"roles", "clusterroles"} {
		if r.OwnsResource(rbacv1.GroupName, roles) {
			all = append(all, "it makes "+roles+", and may grant only permissions that it has itself: give it those as well, or the verb escalate on "+roles)
		}
		if bindings := strings.TrimSuffix(roles, "s") + "bindings"; r.OwnsResource(rbacv1.GroupName, bindings) {
			all = append(all, "it makes "+bindings+", and may bind only roles whose permissions it has itself: give it those as well, or the verb bind on "+roles)
		}
	}
	return all
}

// verbOrder is the order in which verbs are printed; others, such as bind, come first.
var verbOrder = []string{"get", "list", "watch", "create", "update", "patch", "delete"}

// role is a Role or, without a namespace, a ClusterRole.
type role struct {
	name, namespace string
	rules           []rbacv1.PolicyRule
}

// rolesFor returns the fewest roles that grant the permissions: a ClusterRole for those that
// concern the cluster or all namespaces, and a Role for each namespace.
func rolesFor(name string, permissions []permission.Permission) []role {
	var all []role
	for _, n := range mergePermissions(permissions) {
		if len(all) == 0 || all[len(all)-1].namespace != n.Namespace {
			all = append(all, role{name: name, namespace: n.Namespace})
		}
		last := &all[len(all)-1]
		last.rules = addRule(last.rules, n)
	}
	return all
}

// mergePermissions merges the permissions for the same resource in the same place.
func mergePermissions(permissions []permission.Permission) []permission.Permission {
	var all []permission.Permission
	for _, n := range permissions {
		index := slices.IndexFunc(all, func(m permission.Permission) bool {
			return m.Group == n.Group && m.Resource == n.Resource && m.Name == n.Name && m.Namespace == n.Namespace
		})
		if index < 0 {
			all = append(all, n)
			continue
		}
		all[index].Verbs += " " + n.Verbs
	}
	for i, n := range all {
		verbs := slices.Compact(slices.Sorted(strings.FieldsSeq(n.Verbs)))
		slices.SortStableFunc(verbs, func(a, b string) int { return slices.Index(verbOrder, a) - slices.Index(verbOrder, b) })
		all[i].Verbs = strings.Join(verbs, " ")
	}
	slices.SortStableFunc(all, func(a, b permission.Permission) int { return cmp.Compare(a.Namespace, b.Namespace) })
	return all
}

// addRule adds a permission.Permission to the rules: to one that differs only in the resource, if there is
// one.
func addRule(rules []rbacv1.PolicyRule, n permission.Permission) []rbacv1.PolicyRule {
	rule := rbacv1.PolicyRule{APIGroups: []string{n.Group}, Resources: []string{n.Resource}, Verbs: strings.Fields(n.Verbs)}
	if n.Name != "" {
		rule.ResourceNames = []string{n.Name}
	}
	for i, other := range rules {
		if slices.Equal(other.APIGroups, rule.APIGroups) && slices.Equal(other.Verbs, rule.Verbs) && slices.Equal(other.ResourceNames, rule.ResourceNames) {
			rules[i].Resources = append(other.Resources, n.Resource)
			return rules
		}
	}
	return append(rules, rule)
}

func (r role) meta() metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: r.namespace, Name: r.name}
}

// object returns the Role or ClusterRole.
func (r role) object() any {
	if r.namespace == "" {
		return &rbacv1.ClusterRole{TypeMeta: rbacTypeMeta("ClusterRole"), ObjectMeta: r.meta(), Rules: r.rules}
	}
	return &rbacv1.Role{TypeMeta: rbacTypeMeta("Role"), ObjectMeta: r.meta(), Rules: r.rules}
}

// binding returns the binding of the role to an account.
func (r role) binding(to rbacv1.Subject) any {
	ref := rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: r.name}
	if r.namespace == "" {
		ref.Kind = "ClusterRole"
		return &rbacv1.ClusterRoleBinding{TypeMeta: rbacTypeMeta("ClusterRoleBinding"), ObjectMeta: r.meta(), Subjects: []rbacv1.Subject{to}, RoleRef: ref}
	}
	return &rbacv1.RoleBinding{TypeMeta: rbacTypeMeta("RoleBinding"), ObjectMeta: r.meta(), Subjects: []rbacv1.Subject{to}, RoleRef: ref}
}

func rbacTypeMeta(kind string) metav1.TypeMeta {
	return metav1.TypeMeta{APIVersion: rbacv1.SchemeGroupVersion.String(), Kind: kind}
}
