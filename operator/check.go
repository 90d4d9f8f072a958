package operator

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/crds"
)

// maxNameLength leaves room for the owner's UID in the name of a field manager, which may have
// 128 characters.
const maxNameLength = 91

// validateName refuses a program name that the API server would refuse for a lease or a field
// manager.
func validateName(name string) error {
	problems := validation.IsDNS1123Subdomain(name)
	if len(name) > maxNameLength {
		problems = append(problems, validation.MaxLenError(maxNameLength))
	}
	if len(problems) == 0 {
		return nil
	}
	return &condition.InvalidError{Field: "operator.Options.Name", Problem: fmt.Sprintf("%q cannot be the name of an operator: %s", name, problems[0]), Fix: "call it shop-operator, for example"}
}

// schemaPublishTimeout is how long the API server may take to publish the schema of a kind
// after its installation.
const schemaPublishTimeout = 10 * time.Second

// kindServedTimeout is how long the API server may take to serve a kind after its installation.
const kindServedTimeout = 5 * time.Second

// awaitKind waits for a kind whose definition was installed a moment ago, and reports whether the cluster
// serves it.
func awaitKind(ctx context.Context, cfg *rest.Config, gk schema.GroupKind) bool {
	client, err := discovery.NewDiscoveryClientForConfig(cfg)
	if err != nil {
		return false
	}
	err = wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, kindServedTimeout, true, func(context.Context) (bool, error) {
		lists, err := client.ServerPreferredResources()
		for _, list := range lists {
			group, _, _ := strings.Cut(list.GroupVersion, "/")
			if group == gk.Group && slices.ContainsFunc(list.APIResources, func(r metav1.APIResource) bool { return r.Kind == gk.Kind }) {
				return true, nil
			}
		}
		if discovery.IsGroupDiscoveryFailedError(err) {
			err = nil
		}
		return false, err
	})
	return err == nil
}

// newManager creates a manager. Its cache has to know the scope of all kinds with selectors.
func newManager(ctx context.Context, cfg *rest.Config, options manager.Options) (manager.Manager, error) {
	mgr, err := manager.New(cfg, options)
	if gk, missing := noKindMatch(err); missing && awaitKind(ctx, cfg, gk) {
		return manager.New(cfg, options)
	}
	return mgr, err
}

// checkOwnerKind refuses a kind that the cluster does not serve, and one whose
// status.conditions is an atomic list: each writer of a condition would wipe the conditions of
// the others.
func checkOwnerKind(ctx context.Context, mgr manager.Manager, gvk schema.GroupVersionKind) error {
	_, err := mgr.GetRESTMapper().RESTMapping(gvk.GroupKind(), gvk.Version)
	if meta.IsNoMatchError(err) && awaitKind(ctx, mgr.GetConfig(), gvk.GroupKind()) {
		_, err = mgr.GetRESTMapper().RESTMapping(gvk.GroupKind(), gvk.Version)
	}
	if err != nil {
		if meta.IsNoMatchError(err) {
			return crds.NotServedError(gvk.Kind, gvk.GroupVersion().String())
		}
		return &NoClusterError{Host: mgr.GetConfig().Host, Cause: err}
	}
	client, err := discovery.NewDiscoveryClientForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return err
	}
	var list *crds.ConditionsSchema
	err = wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, schemaPublishTimeout, true, func(context.Context) (bool, error) {
		var err error
		list, err = crds.ReadConditionsSchema(client, gvk)
		return list != nil, err
	})
	if wait.Interrupted(err) {
		return &condition.InvalidError{Field: gvk.Kind, Problem: "the cluster publishes no schema for its status.conditions", Fix: "declare them in its CustomResourceDefinition as a list of metav1.Condition"}
	}
	if err != nil {
		return fmt.Errorf("reading the schema of %s: %w", gvk.Kind, err)
	}
	if list.Type != "map" || !slices.Equal(list.Keys, []string{"type"}) {
		return &condition.InvalidError{
			Field: gvk.Kind, Problem: "its status.conditions are not a list with key type, so that writers of different conditions would overwrite each other",
			Fix: "mark the field with +listType=map and +listMapKey=type, and generate the CustomResourceDefinition again",
		}
	}
	return checkStatusSubresource(client, gvk)
}

// checkStatusSubresource refuses a kind without one: each write of a status would look as if the owner were gone.
func checkStatusSubresource(client *discovery.DiscoveryClient, gvk schema.GroupVersionKind) error {
	served, err := client.ServerResourcesForGroupVersion(gvk.GroupVersion().String())
	if err != nil {
		return fmt.Errorf("reading the subresources of %s: %w", gvk.Kind, err)
	}
	for _, r := range served.APIResources {
		if r.Kind == gvk.Kind && strings.HasSuffix(r.Name, "/status") {
			return nil
		}
	}
	return &condition.InvalidError{Field: gvk.Kind, Problem: "it has no status subresource", Fix: "mark the type with +kubebuilder:subresource:status, and generate the CustomResourceDefinition again"}
}

// noKindMatch returns the kind that an error reports as not served, and whether it does.
func noKindMatch(err error) (schema.GroupKind, bool) {
	if e, ok := errors.AsType[*meta.NoKindMatchError](err); ok {
		return e.GroupKind, true
	}
	return schema.GroupKind{}, false
}
