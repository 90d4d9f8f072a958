package operator

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/armature-go/armature/internal/crds"
	"github.com/armature-go/armature/internal/permission"
	"github.com/armature-go/armature/internal/spec"
)

// extensionStarter sets up an extension once its caches can fill. Like [starter], it keeps a missing
// kind or permission from blocking the rest of the operator.
type extensionStarter struct {
	spec.Extension

	setup      func(manager.Manager) error // nil after the call
	mgr        *extensionManager
	informers  *informers
	namespaces []string
	problems   atomic.Pointer[[]string]
}

// extensionStarters are those of one program.
type extensionStarters []*extensionStarter

// addExtensions adds a starter for each extension to the manager.
func addExtensions(mgr manager.Manager, op *spec.Operator, extensions []Extension, shared *informers, namespaces []string) (extensionStarters, error) {
	var all extensionStarters
	for i, e := range op.Extensions {
		wrapped, err := newExtensionManager(mgr)
		if err != nil {
			return nil, err
		}
		s := &extensionStarter{Extension: e, setup: extensions[i].Setup, mgr: wrapped, informers: shared, namespaces: namespaces}
		s.problems.Store(&[]string{problemStarting})
		if err := mgr.Add(s); err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

// NeedLeaderElection returns false: the controllers and runnables of the extension decide that.
func (*extensionStarter) NeedLeaderElection() bool { return false }

// Start implements [manager.Runnable]. It returns when the extension runs and has all permissions.
func (s *extensionStarter) Start(ctx context.Context) error {
	for ; ctx.Err() == nil; sleep(ctx, recheckMissing, nil) {
		problems, err := s.checkAndStart(ctx)
		if err != nil && ctx.Err() == nil {
			return fmt.Errorf("setting up the extension %s: %w", s.Name, err)
		}
		before := s.problems.Swap(&problems)
		if len(problems) == 0 {
			break
		}
		if !slices.Equal(*before, problems) {
			s.mgr.GetLogger().Info("the extension is not ready", "extension", s.Name, "problems", problems)
		}
	}
	return nil
}

// checkAndStart returns what the extension is missing, and sets it up if it can watch its kinds.
func (s *extensionStarter) checkAndStart(ctx context.Context) ([]string, error) {
	watches, problems := s.findMappings()
	if len(problems) > 0 {
		return problems, nil
	}
	required := permission.ForExtension(s.Extension, watches, s.namespaces)
	missing := s.ignoreNamespacesWithoutRole(required, permission.Missing(ctx, s.mgr.GetClient(), required))
	for _, p := range missing {
		problems = append(problems, p.String())
	}
	isDenied := func(m *meta.RESTMapping) bool {
		return len(permission.MissingToWatch(missing, m.Resource.GroupResource())) > 0
	}
	if s.setup == nil || slices.ContainsFunc(watches, isDenied) {
		return problems, nil
	}
	if err := s.informers.sync(ctx, s.mgr, s.Watches, nil); err != nil {
		return append(problems, err.Error()), nil
	}
	err := s.setup(s.mgr)
	s.setup = nil
	return problems, err
}

func (s *extensionStarter) findMappings() (found []*meta.RESTMapping, problems []string) {
	for _, gvk := range s.Watches {
		mapping, err := s.mgr.GetRESTMapper().RESTMapping(gvk.GroupKind(), gvk.Version)
		if meta.IsNoMatchError(err) {
			err = crds.NotServedError(gvk.Kind, gvk.GroupVersion().String())
		}
		if err != nil {
			problems = append(problems, err.Error())
			continue
		}
		found = append(found, mapping)
	}
	return found, problems
}

// ignoreNamespacesWithoutRole drops the missing permissions of namespaces that grant none of the
// required ones: they were deleted, or do not exist yet. If that is true of all, it drops nothing.
func (s *extensionStarter) ignoreNamespacesWithoutRole(required, missing []permission.Permission) []permission.Permission {
	granted := map[string]int{}
	for _, p := range required {
		granted[p.Namespace]++
	}
	for _, p := range missing {
		granted[p.Namespace]--
	}
	if !slices.ContainsFunc(s.namespaces, func(ns string) bool { return granted[ns] > 0 }) {
		return missing
	}
	return slices.DeleteFunc(missing, func(p permission.Permission) bool { return p.Namespace != "" && granted[p.Namespace] == 0 })
}

// problems returns why extensions fail a request to a health endpoint.
func (all extensionStarters) problems(req *http.Request) []string {
	var problems []string
	for _, s := range all {
		found := s.mgr.runChecks(req)
		if req.URL.Path == readinessPath {
			found = append(found, *s.problems.Load()...)
		}
		for _, p := range found {
			problems = append(problems, fmt.Sprintf("extension %s: %s", s.Name, p))
		}
	}
	return problems
}
