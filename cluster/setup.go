package cluster

import (
	"cmp"
	"errors"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// The components of the cluster as a whole.
const (
	setupComponent        = "setup"
	dependenciesComponent = "dependencies"
	serviceComponent      = "service"
)

// behaviorAnnotation records the behavior version on the objects of a cluster.
const behaviorAnnotation = "armature.dev/behavior-version"

// behaviorVersion returns the version that the spec asks for, or else the one that the cluster has.
func (inv *inventory[T, C]) behaviorVersion() int32 {
	var recorded int64
	for _, obj := range inv.owned {
		if text := obj.GetAnnotations()[behaviorAnnotation]; text != "" {
			version, _ := strconv.ParseInt(text, 10, 32) // anything else counts as none
			recorded = max(recorded, version)
		}
	}
	return cmp.Or(inv.spec.BehaviorVersion, int32(recorded), inv.product.BehaviorVersion, 1)
}

// serviceAccountName returns the account of a role, or for nil that of the cluster. It contains the
// kind, because clusters of two products may have the same name.
func (inv *inventory[T, C]) serviceAccountName(role *Role[C]) string {
	name := inv.kind + "-" + inv.owner.GetName()
	if role != nil && role.OwnServiceAccount {
		name += "." + role.Name // the name of no cluster has a dot
	}
	return name
}

// buildSetup returns the component with what all role groups need, and its ServiceAccount if that can be built.
func (b *builder[T, C]) buildSetup() (*componentBuilder[T, C], *resource.Managed[object.Object]) {
	c := b.newComponent(groupID{}, setupComponent, "SetupComplete")
	if b.product.ShutdownTimeout > 0 {
		c.Resources = append(c.Resources, b.newShutdown(nil))
	}
	meta := metav1.ObjectMeta{Name: b.serviceAccountName(nil)}
	account, err := c.add(&corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: meta.Name, Annotations: b.behaviorAnnotations()}})
	subjects := []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: b.owner.GetNamespace(), Name: meta.Name}}
	var objects []object.Object
	for _, role := range b.catalog.Roles {
		if name := b.serviceAccountName(&role); role.OwnServiceAccount && (b.spec.Roles[role.Name] != nil || b.hasGroups(role.Name)) {
			objects = append(objects, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: name}})
			subjects = append(subjects, rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Namespace: b.owner.GetNamespace(), Name: name})
		}
	}
	if len(b.podRules) > 0 {
		objects = append(objects, &rbacv1.Role{ObjectMeta: meta, Rules: b.podRules},
			&rbacv1.RoleBinding{ObjectMeta: meta, Subjects: subjects, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: meta.Name}})
	}
	for _, obj := range objects {
		managed, addErr := c.add(obj)
		if err = errors.Join(err, addErr); addErr == nil {
			managed.Recreate() // a RoleBinding must not keep another role and get our subjects
		}
	}
	for _, secret := range b.catalog.Secrets {
		err = errors.Join(err, c.addGeneratedSecret(secret))
	}
	c.Err = errors.Join(err, c.addObjects("Catalog.Objects", b.catalog.Objects))
	return c, account
}

// behaviorAnnotations go on the ServiceAccount and the workloads, so that losing one of them upgrades nothing.
func (b *builder[T, C]) behaviorAnnotations() map[string]string {
	return map[string]string{behaviorAnnotation: strconv.Itoa(int(b.behavior))}
}

func (c *componentBuilder[T, C]) addGeneratedSecret(s GeneratedSecret) error {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: s.Name}, Type: s.Type}
	if s.Immutable {
		secret.Immutable = new(true)
	}
	prepared, err := c.prepare(secret, nil)
	if err != nil {
		return err
	}
	if s.Retain {
		if _, exists := resource.Fact[*corev1.Secret](c.facts, types.NamespacedName{Namespace: secret.Namespace, Name: s.Name}); exists {
			c.Resources = append(c.Resources, resource.Release(secret))
			return nil
		}
	}
	c.manage(prepared, nil).GenerateOnce(s.Values...)
	return nil
}

// buildDependencies returns the component that waits for the objects of others.
func (b *builder[T, C]) buildDependencies() *componentBuilder[T, C] {
	c := b.newComponent(groupID{}, dependenciesComponent, "DependenciesReady")
	seen := map[object.Key]bool{}
	for _, dependency := range b.catalog.Dependencies {
		obj, _ := dependency.DeepCopyObject().(object.Object) // of the same type
		obj.SetNamespace(cmp.Or(obj.GetNamespace(), b.owner.GetNamespace()))
		if key, _ := object.KeyOf(b.scheme, obj); !seen[key] { // the runtime reports an unknown type
			seen[key] = true
			c.Resources = append(c.Resources, resource.Observe(obj).BlockOnAbsence().Independent())
		}
	}
	return c
}

// buildClientAccess returns the last component. It runs whatever has become of the others.
func (b *builder[T, C]) buildClientAccess() *componentBuilder[T, C] {
	c := b.newComponent(groupID{}, serviceComponent, serviceCondition)
	if b.catalog.Discovery != nil {
		_, c.Err = c.add(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: b.owner.GetName()}, Data: b.discoveryData()})
	}
	c.addHealthChecks()
	c.addHooks(AfterCluster, b.built...)
	return c
}

// discoveryData keeps the live values while a role group that serves clients cannot be built: its
// pods still listen where they did.
func (b *builder[T, C]) discoveryData() map[string]string {
	isUnbuilt := func(id groupID) bool {
		servesClients := slices.ContainsFunc(b.catalog.Roles, func(r Role[C]) bool { return r.Name == id.role && !r.Internal && len(r.ServicePorts) > 0 })
		return servesClients && !slices.ContainsFunc(b.built, func(g *Group[C]) bool { return g.Role == id.role && g.Name == id.name })
	}
	key := object.Key{GVK: corev1.SchemeGroupVersion.WithKind("ConfigMap"), Namespace: b.owner.GetNamespace(), Name: b.owner.GetName()}
	live, exists := b.owned[key].(*corev1.ConfigMap)
	if !exists || !slices.ContainsFunc(b.wanted, isUnbuilt) {
		return b.catalog.Discovery
	}
	data := map[string]string{}
	for name, value := range b.catalog.Discovery {
		data[name] = cmp.Or(live.Data[name], value)
	}
	return data
}
