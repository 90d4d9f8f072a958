package operator

import (
	"errors"
	"fmt"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/armature-go/armature/internal/crds"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/object"
)

// Extension is a reconciler or a runnable that is written for controller-runtime. It shares the
// operator's manager, cache, leader election, health endpoints and metrics. The commands rbac and
// chart include its permissions; plan, render and explain do not know what it writes.
type Extension struct {
	Name string // in logs and health endpoints; required and unique

	// Setup adds controllers, runnables, indexes and health checks to the manager, which is running
	// already. Every replica calls it once, as soon as the caches of Watches are filled. An error
	// stops the operator.
	Setup func(manager.Manager) error

	// Watches are the kinds that it watches or reads from the cache, which then holds their objects
	// complete and unfiltered. They imply the permissions to get, list and watch.
	Watches []object.Object

	Rules        []rbacv1.PolicyRule // further permissions in the watched namespaces
	ClusterRules []rbacv1.PolicyRule // further permissions on cluster-scoped resources, or in all namespaces
}

// resolveExtensions checks the extensions and turns their types into kinds.
func resolveExtensions(scheme *runtime.Scheme, extensions []Extension) ([]spec.Extension, error) {
	var all []spec.Extension
	for i, e := range extensions {
		watches, err := kindsOf(scheme, e.Watches)
		switch {
		case e.Name == "" || e.Setup == nil:
			err = errors.New("an extension needs Name and Setup")
		case slices.ContainsFunc(all, func(other spec.Extension) bool { return other.Name == e.Name }):
			err = fmt.Errorf("the name %q is taken; choose another", e.Name)
		case slices.ContainsFunc(slices.Concat(e.Rules, e.ClusterRules), isInvalidRule):
			err = errors.New(`a rule needs APIGroups ("" for the core group), Resources and Verbs, and cannot have NonResourceURLs`)
		}
		if err != nil {
			return nil, fmt.Errorf("operator.Options.Extensions[%d]: %w", i, err)
		}
		all = append(all, spec.Extension{Name: e.Name, Watches: watches, Rules: e.Rules, ClusterRules: e.ClusterRules})
	}
	return all, nil
}

func isInvalidRule(r rbacv1.PolicyRule) bool {
	return len(r.APIGroups) == 0 || len(r.Resources) == 0 || len(r.Verbs) == 0 || len(r.NonResourceURLs) > 0
}

// exemptWatchedKinds keeps the cache from filtering or trimming the objects that extensions watch.
// An update with a trimmed object would erase the managed fields of other writers.
func exemptWatchedKinds(o *cache.Options, op *spec.Operator, selections map[schema.GroupVersionKind]selectors) error {
	watched := map[schema.GroupVersionKind]bool{}
	for _, e := range op.Extensions {
		for _, gvk := range e.Watches {
			if by := selections[gvk].by; by != nil {
				return fmt.Errorf("extension %s watches %s, but the controller for %s restricts their shared cache; remove the kind from its Select", e.Name, crds.KindName(gvk), by[0].GVK.Kind)
			}
			obj, err := object.NewForKind(op.Scheme, gvk)
			if err != nil {
				return err
			}
			watched[gvk] = true
			if o.DefaultLabelSelector != nil {
				o.ByObject[obj] = cache.ByObject{Label: labels.Everything()}
			}
		}
	}
	if len(watched) == 0 {
		return nil
	}
	trim := o.DefaultTransform // ByObject would require that the cluster serves the kinds from the start
	o.DefaultTransform = func(in any) (any, error) {
		obj, _ := in.(object.Object) // nil has no kind
		if gvk, err := object.GVK(op.Scheme, obj); err == nil && watched[gvk] {
			return in, nil
		}
		return trim(in)
	}
	return nil
}
