package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	"github.com/armature-go/armature/api/cluster/v1alpha1"
	"github.com/armature-go/armature/cluster/platform"
	"github.com/armature-go/armature/cluster/pod"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/valid"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// builder builds the components of one cluster, for one pass.
type builder[T component.Owner, C Config] struct {
	*inventory[T, C]

	facts           *resource.Facts
	cluster         *Cluster[T, C]
	catalog         Catalog[C]
	security        *pod.Security
	behavior        int32
	podRules        []rbacv1.PolicyRule
	inherited       labels.Set
	objectOverrides []*objectOverride
	declared        map[object.Key]string // names of components, by object
	built           []*Group[C]           // the role groups that could be built
	affinities      affinities
}

// Components returns what should exist for a cluster, in the order of a pass: what the role groups
// need, each role, removed role groups, and what clients need. A role group that cannot be built
// fails alone.
func (o *Operator[T, C]) Components(owner T, facts *resource.Facts) ([]component.Component, error) {
	b := &builder[T, C]{inventory: o.newInventory(owner, facts.Owned()), facts: facts, security: o.securityFor(owner, facts), affinities: affinities{}}
	b.declared = make(map[object.Key]string, len(b.owned))
	err := b.declare()
	if owner.GetDeletionTimestamp() != nil {
		return b.buildShutdown(err), nil
	}
	if err != nil {
		return nil, err
	}
	setup, account := b.buildSetup()
	dependencies, names := b.buildDependencies(), b.checkRoleNames()
	hooks := b.newComponent(groupID{}, "hooks", "HooksComplete") // within setup, a hook that waits would hold back a revocation
	hooks.addHooks(BeforeCluster)
	hooks.runAfter(setup)
	all := []*componentBuilder[T, C]{names, setup, hooks, dependencies}
	for i := range b.catalog.Roles {
		all = append(all, b.buildRole(&b.catalog.Roles[i], setup, hooks, dependencies)...)
	}
	all = append(all, b.buildRemovals(names.Err)...)
	all = append(all, b.buildClientAccess())
	if account != nil {
		b.addClusterWarnings(account, all)
	}
	return b.finish(all), nil
}

// declare checks what concerns the whole cluster, and asks the product for its catalog.
func (b *builder[T, C]) declare() (err error) {
	if len(validation.IsDNS1035Label(b.owner.GetName())) > 0 {
		return &condition.InvalidError{
			Field: "metadata.name", Problem: "it cannot be part of labels and of the names of Services", Fix: "use at most 63 lower-case letters, digits and inner hyphens, and begin with a letter",
		}
	}
	b.behavior = b.behaviorVersion()
	if newest := max(b.product.BehaviorVersion, 1); b.behavior > newest {
		return &condition.InvalidError{Field: "spec.behaviorVersion", Problem: fmt.Sprintf("this operator does not know version %d", b.behavior), Fix: fmt.Sprintf("upgrade the operator, or set it to %d", newest)}
	}
	copied, _ := b.owner.DeepCopyObject().(T) // of the same type
	b.cluster = &Cluster[T, C]{Owner: copied, ServiceAccount: b.serviceAccountName(nil), BehaviorVersion: b.behavior, Groups: map[string][]*Group[C]{}}
	for _, id := range b.wanted {
		b.cluster.Groups[id.role] = append(b.cluster.Groups[id.role], b.newGroup(id))
	}
	if b.product.PodRules != nil {
		b.podRules = b.product.PodRules(copied)
	}
	if b.catalog, err = b.product.Declare(b.cluster, b.facts); err != nil {
		return err
	}
	b.inherited = b.inheritedLabels()
	b.objectOverrides, err = parseObjectOverrides(b.spec.ObjectOverrides)
	return errors.Join(err, b.catalog.validate(b.affinities))
}

// checkRoleNames returns a component that fails if the spec has an unknown role, or a role group
// with a name that is no label. Otherwise it is empty.
func (b *builder[T, C]) checkRoleNames() *componentBuilder[T, C] {
	c := b.newComponent(groupID{}, "roles", "RolesValid")
	var known []string
	for _, r := range b.catalog.Roles {
		known = append(known, r.Name)
	}
	for _, role := range slices.Sorted(maps.Keys(b.spec.Roles)) {
		if !slices.Contains(known, role) {
			c.Err = errors.Join(c.Err, &condition.InvalidError{Field: b.fieldPath(groupID{role: role}), Problem: b.product.Name + " has no such role", Fix: "use one of " + strings.Join(known, ", ")})
		}
	}
	for _, id := range b.wanted {
		if !id.hasValidName() {
			c.Err = errors.Join(c.Err, &condition.InvalidError{
				Field: b.fieldPath(id), Problem: "the name of a role group becomes part of object names and labels", Fix: "use at most 63 lower-case letters, digits and inner hyphens",
			})
		}
	}
	return c
}

func (id groupID) hasValidName() bool { return valid.DNSLabel(id.name) }

// buildRole returns the components of a role: its first hooks, its role groups, and its budget with
// its last hooks.
func (b *builder[T, C]) buildRole(role *Role[C], prerequisites ...*componentBuilder[T, C]) []*componentBuilder[T, C] {
	if b.spec.Roles[role.Name] == nil {
		return nil
	}
	id := groupID{role: role.Name}
	var groups []*Group[C]
	var parts []*componentBuilder[T, C]
	for _, wanted := range b.wanted {
		if wanted.role != role.Name || !wanted.hasValidName() {
			continue
		}
		part, group := b.buildGroup(role, wanted)
		if parts = append(parts, part); group != nil {
			groups = append(groups, group)
		}
	}
	b.built = append(b.built, groups...)

	first := b.newComponent(id, object.Name(object.MaxName, role.Name+"_setup"), id.conditionType("/SetupComplete"))
	first.addHooks(BeforeRole, groups...)
	first.runAfter(prerequisites...)
	last := b.newComponent(id, id.componentName(), id.conditionType("/Configured"))
	if budget := b.buildBudget(role); budget != nil {
		_, err := last.add(budget)
		last.Err = errors.Join(validateBudget(b.fieldPath(id), budget.Spec), err)
	}
	last.addHooks(AfterRole, groups...)
	parts = append(parts, last)
	for _, part := range parts {
		part.runAfter(prerequisites...)
		part.runAfter(first)
	}
	return slices.Insert(parts, 0, first)
}

// buildBudget returns the PodDisruptionBudget of a role; nil if it has none.
func (b *builder[T, C]) buildBudget(role *Role[C]) *policyv1.PodDisruptionBudget {
	defaults := role.DisruptionBudget
	user := ptr.Deref(ptr.Deref(b.spec.Roles[role.Name].RoleConfig, v1alpha1.RoleConfig{}).PodDisruptionBudget, v1alpha1.PodDisruptionBudget{})
	if !ptr.Deref(cmp.Or(user.Enabled, defaults.Enabled), role.kind().Scales || user != v1alpha1.PodDisruptionBudget{}) {
		return nil
	}
	spec := policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchLabels: b.selector(groupID{role: role.Name})}, MaxUnavailable: new(intstr.FromInt32(1))}
	if len(role.DataVolumes) == 0 {
		spec.UnhealthyPodEvictionPolicy = new(policyv1.AlwaysAllow)
	}
	for _, layer := range []v1alpha1.PodDisruptionBudget{defaults, user} {
		if layer.MaxUnavailable != nil || layer.MinAvailable != nil {
			spec.MaxUnavailable, spec.MinAvailable = layer.MaxUnavailable, layer.MinAvailable
		}
		if layer.UnhealthyPodEvictionPolicy != "" {
			spec.UnhealthyPodEvictionPolicy = new(policyv1.UnhealthyPodEvictionPolicyType(layer.UnhealthyPodEvictionPolicy))
		}
	}
	return &policyv1.PodDisruptionBudget{ObjectMeta: metav1.ObjectMeta{Name: b.owner.GetName() + "-" + role.Name, Labels: labels.Set{platform.RoleBudgetLabel: role.Name}}, Spec: spec}
}

// addClusterWarnings warns about roles that the spec leaves out, and object overrides without effect.
func (b *builder[T, C]) addClusterWarnings(to *resource.Managed[object.Object], all []*componentBuilder[T, C]) {
	for _, role := range b.catalog.Roles {
		if b.spec.Roles[role.Name] == nil && !role.Optional {
			to.Warn("UnusedRoleDeclaration", "the cluster has no role "+role.Name+", which "+b.product.Name+" normally needs")
		}
	}
	complete := !slices.ContainsFunc(all, func(c *componentBuilder[T, C]) bool { return c.Err != nil })
	for _, o := range b.objectOverrides {
		if complete && !o.used {
			to.Warn("ObjectOverrideUnused", fmt.Sprintf("%s has no effect: the cluster has no %s %s", o.Name, o.target.Kind, o.target.Name))
		}
	}
}

// finish lets each component remove what it no longer has, and leaves out the empty ones.
func (b *builder[T, C]) finish(all []*componentBuilder[T, C]) []component.Component {
	undeclared := map[string]map[object.Key]object.Object{} // by component
	for key, obj := range b.owned {
		if name := component.NameOf(obj); b.declared[key] == "" {
			if undeclared[name] == nil {
				undeclared[name] = map[object.Key]object.Object{}
			}
			undeclared[name][key] = obj
		}
	}
	var components []component.Component
	for _, c := range all {
		if c.removeUndeclared(undeclared[c.Name]); c.Err != nil {
			c.Resources = nil
		}
		if !c.isEmpty() {
			components = append(components, c.Component)
		}
	}
	return components
}
