package operator

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	builtinscheme "k8s.io/client-go/kubernetes/scheme"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/internal/crds"
	"github.com/armature-go/armature/internal/permission"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/object"
)

const (
	recheckMissing     = 10 * time.Second // until the next check if something required is missing
	recheckAllEvery    = 6                // every so many checks of what was missing, all permissions are checked
	minRecheckInterval = 2 * time.Second  // between two checks, however many requests are forbidden
	cacheSyncTimeout   = 2 * time.Minute  // for the first list of a kind
)

// starter starts a controller as far as the cluster allows. An informer that may not list its
// kind never syncs, and everything that waits for the cache waits with it. So the starter
// checks permissions first, and a missing one blocks only this controller. It keeps checking,
// and starts the rest as soon as it can.
type starter struct {
	reconciler      *reconciler
	sharded         *shardedReconciler // nil unless the operator is sharded
	mgr             manager.Manager
	operator        *spec.Operator
	spec            *spec.Controller
	mapping         *meta.RESTMapping                   // of the owner's kind
	checkDefinition func(schema.GroupVersionKind) error // compares the operator's definition of a kind with the cluster's
	limits          Limits
	scope           permission.Scope
	informers       *informers
	recheckNow      chan struct{} // a request was forbidden

	controller          controller.Controller                         // nil until it runs
	served              map[schema.GroupVersionKind]*meta.RESTMapping // by kind
	watched             map[schema.GroupVersionKind]bool
	missing             []permission.Permission          // missing permissions; nil if they are unknown
	optionalMissing     []permission.Permission          // missing permissions that the controller may not need
	forbiddenNamespaces map[string]permission.Permission // namespaces in which the operator has no role, each with one of the missing permissions
	upToDate            map[schema.GroupVersionKind]bool // kinds whose definition in the cluster has all fields

	mu       sync.Mutex
	problems []string // why the controller is not ready
}

// Start implements [manager.Runnable]. It returns when the context ends.
func (s *starter) Start(ctx context.Context) error {
	for n := 1; ctx.Err() == nil; n++ {
		recheckAfter, err := s.checkAndStart(ctx)
		if err != nil && ctx.Err() == nil {
			return fmt.Errorf("starting the controller for %s: %w", s.mapping.GroupVersionKind.Kind, err)
		}
		sleep(ctx, minRecheckInterval, nil)
		wake := s.recheckNow
		if len(s.missing) > 0 { // a forbidden request tells nothing new
			wake = nil
		}
		if woken := sleep(ctx, recheckAfter, wake); woken || len(s.missing) > 0 && n%recheckAllEvery == 0 {
			s.missing = nil // check all of them
		}
	}
	return nil
}

// sleep waits for a time, where 0 means for ever, or until the context ends or somebody wakes
// it. It reports whether somebody did.
func sleep(ctx context.Context, d time.Duration, wake <-chan struct{}) (woken bool) {
	var elapsed <-chan time.Time
	if d > 0 {
		timer := time.NewTimer(d)
		defer timer.Stop()
		elapsed = timer.C
	}
	select {
	case <-ctx.Done():
	case <-elapsed:
	case <-wake:
		return true
	}
	return false
}

// NeedLeaderElection returns false: an instance that does not lead fills its caches and reports
// problems, too.
func (*starter) NeedLeaderElection() bool { return false }

// recheck requests another check of permissions. It does not block.
func (s *starter) recheck() {
	select {
	case s.recheckNow <- struct{}{}:
	default: // one is requested already
	}
}

// checkAndStart finds out what the controller may do and which kinds the cluster serves, and
// starts what can be started. It returns when to check again; 0 if nothing is missing.
func (s *starter) checkAndStart(ctx context.Context) (recheckAfter time.Duration, err error) {
	found, problems, recheckAfter := s.findServedKinds()
	problems = append(problems, s.outdatedDefinitions()...)
	s.checkPermissions(ctx)
	found.optionalMissing = s.optionalMissing
	s.reconciler.metrics.ResetMissingPermissions()
	for _, n := range s.missing {
		if s.forbiddenNamespaces[n.Namespace] != n {
			problems = append(problems, n.String())
			s.reconciler.metrics.AddMissingPermission(n.Group, n.Resource, n.Verbs)
		}
	}
	defer func() { s.setProblems(problems) }()
	if len(problems) > 0 {
		recheckAfter = recheckMissing
	} else if len(s.forbiddenNamespaces) > 0 {
		recheckAfter = build.UnservedRetry
	}
	if denied := s.missingWatchPermissions(s.mapping); s.controller == nil && len(denied) > 0 && !s.canWatch(s.mapping, denied) {
		return recheckAfter, nil // the operator sees no owner whose status could tell
	}
	if s.findWatchableKinds(found) {
		recheckAfter = minRecheckInterval
	}
	if len(s.spec.Owns) == 0 {
		s.blockNamespacesWithoutRole(found)
	}
	err = s.startWatches(ctx, found)
	if syncErr, ok := errors.AsType[*cacheSyncError](err); ok {
		problems = append(problems, syncErr.Error())
		return recheckMissing, nil
	}
	return recheckAfter, err
}

// findServedKinds finds out which kinds the cluster serves, and what is wrong with the others.
func (s *starter) findServedKinds() (found *access, problems []string, recheckAfter time.Duration) {
	found = &access{blocked: blockedNamespaces{}, discoveryErrors: map[schema.GroupVersionKind]string{}}
	for _, gvk := range slices.Concat(s.spec.Owns, s.spec.Reads) {
		absent, err := s.findMapping(gvk)
		if !absent && err == nil {
			continue
		}
		found.unserved, recheckAfter = append(found.unserved, gvk), build.UnservedRetry
		if slices.Contains(s.spec.Owns, gvk) {
			found.unservedOwns = append(found.unservedOwns, gvk)
		}
		if err != nil {
			found.discoveryErrors[gvk] = fmt.Sprintf("cannot tell whether the cluster serves %s: %v", crds.KindName(gvk), err)
		}
		switch {
		case !slices.Contains(s.spec.Owns, gvk): // only the components that read it wait
		case err != nil:
			problems = append(problems, found.discoveryErrors[gvk])
		case !slices.Contains(s.spec.Optional, gvk):
			problems = append(problems, fmt.Sprintf("the cluster does not serve %s; install its CustomResourceDefinition", crds.KindName(gvk)))
		}
	}
	return found, problems, recheckAfter
}

// findWatchableKinds adds the kinds that the controller may watch, and the namespaces in which
// it may not. It reports whether a cache is still empty although it may be filled by now; its
// namespace stays blocked until then.
func (s *starter) findWatchableKinds(found *access) (filling bool) {
	for _, gvk := range s.spec.Owns {
		mapping := s.served[gvk]
		if mapping == nil {
			continue
		}
		denied := s.missingWatchPermissions(mapping)
		for ns, n := range denied {
			found.blocked.add(ns, n.String())
		}
		if s.canWatch(mapping, denied) {
			found.owns = append(found.owns, gvk)
		}
		filling = filling || s.informers.forbidden.count(gvk) > len(denied)
	}
	if filling {
		for ns, reason := range s.reconciler.access.Load().blocked {
			if found.blocked[ns] == "" {
				found.blocked[ns] = reason
			}
		}
	}
	return filling
}

// blockNamespacesWithoutRole is for a controller that has no managed kind by which to notice the
// loss of a role. Its finalizers would otherwise keep a namespace that is being deleted.
func (s *starter) blockNamespacesWithoutRole(found *access) {
	for _, n := range s.missing {
		if n.Resource == s.mapping.Resource.Resource+"/status" || s.forbiddenNamespaces[n.Namespace] == n {
			found.blocked.add(n.Namespace, n.String())
		}
	}
}

// missingWatchPermissions returns the namespaces in which the controller may not watch a
// resource, each with the missing permission.
func (s *starter) missingWatchPermissions(mapping *meta.RESTMapping) map[string]permission.Permission {
	denied := permission.MissingToWatch(s.missing, mapping.Resource.GroupResource())
	if !permission.IsClusterScoped(mapping) {
		maps.Copy(denied, s.forbiddenNamespaces)
	}
	return denied
}

// canWatch reports whether the controller may watch a resource in any namespace.
func (s *starter) canWatch(mapping *meta.RESTMapping, denied map[string]permission.Permission) bool {
	return len(denied) == 0 || len(denied) < len(s.scope.Namespaces) && !permission.IsClusterScoped(mapping)
}

// findMapping finds the resource of a kind and remembers it. It reports whether the cluster
// does not serve the kind.
func (s *starter) findMapping(gvk schema.GroupVersionKind) (absent bool, err error) {
	if s.served[gvk] != nil {
		return false, nil
	}
	mapping, err := s.mgr.GetRESTMapper().RESTMapping(gvk.GroupKind(), gvk.Version)
	if meta.IsNoMatchError(err) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	s.served[gvk], s.missing = mapping, nil // there are more permissions to check
	return false, nil
}

// outdatedDefinitions says which definitions in the cluster are older than those of the
// operator. They block nothing, see [checkDefinition].
func (s *starter) outdatedDefinitions() []string {
	var problems []string
	kinds := []schema.GroupVersionKind{s.mapping.GroupVersionKind}
	for gvk := range s.served {
		kinds = append(kinds, gvk)
	}
	for _, gvk := range kinds {
		if s.upToDate[gvk] {
			continue
		}
		err := s.checkDefinition(gvk)
		if s.upToDate[gvk] = err == nil; err != nil {
			problems = append(problems, err.Error())
		}
	}
	slices.Sort(problems)
	return problems
}

// checkPermissions finds out which permissions are missing: of those that were, or of all if
// that is unknown. It logs each missing optional permission once.
func (s *starter) checkPermissions(ctx context.Context) {
	if s.missing != nil {
		s.missing = permission.Missing(ctx, s.mgr.GetClient(), s.missing)
		regained := slices.ContainsFunc(slices.Collect(maps.Values(s.forbiddenNamespaces)), func(n permission.Permission) bool { return !slices.Contains(s.missing, n) })
		if !regained {
			return
		}
	}
	var hints []permission.Permission
	all := permission.RequirementsOf(s.operator, s.spec, s.scope, s.mappingOf).Permissions()
	s.missing = permission.Missing(ctx, s.mgr.GetClient(), all)
	s.findForbiddenNamespaces(all)
	s.missing = slices.DeleteFunc(s.missing, func(n permission.Permission) bool {
		representative, forbidden := s.forbiddenNamespaces[n.Namespace]
		if n.Optional && !forbidden {
			hints = append(hints, n)
		}
		return n.Optional || forbidden && n != representative
	})
	for _, h := range hints {
		if !slices.Contains(s.optionalMissing, h) {
			s.mgr.GetLogger().Info("the controller lacks a permission that it may need", "controller", s.mapping.GroupVersionKind.Kind, "right", h.String())
		}
	}
	s.optionalMissing = hints
}

// mappingOf returns the resource of a kind; nil if the cluster does not serve it. Components that
// read such a kind wait for it.
func (s *starter) mappingOf(gvk schema.GroupVersionKind) *meta.RESTMapping {
	if gvk == s.spec.GVK {
		return s.mapping
	}
	return s.served[gvk]
}

// findForbiddenNamespaces finds the namespaces in which the operator has no role: nothing is
// allowed there but what a ClusterRole allows with its own kinds. They were deleted, or do not
// exist yet, and the starter checks only one permission in each from then on. If that is so in
// all namespaces, somebody forgot the role.
func (s *starter) findForbiddenNamespaces(all []permission.Permission) {
	forbidden := map[string]permission.Permission{}
	for _, ns := range s.scope.Namespaces {
		noneAllowed := !slices.ContainsFunc(all, func(n permission.Permission) bool {
			isOwnKind := n.Resource == s.mapping.Resource.Resource || n.Optional && n.Group == s.mapping.Resource.Group
			return n.Namespace == ns && !isOwnKind && !slices.Contains(s.missing, n)
		})
		index := slices.IndexFunc(s.missing, func(n permission.Permission) bool {
			return n.Namespace == ns && n.Resource == s.mapping.Resource.Resource+"/status"
		})
		if noneAllowed && index >= 0 {
			forbidden[ns] = s.missing[index]
		}
	}
	if len(forbidden) == len(s.scope.Namespaces) {
		forbidden = nil
	}
	for ns, n := range forbidden {
		if _, before := s.forbiddenNamespaces[ns]; !before {
			s.mgr.GetLogger().Info("a namespace is ignored until it exists and the operator has a role there", "controller", s.mapping.GroupVersionKind.Kind, "namespace", ns, "problem", n.String())
		}
	}
	s.forbiddenNamespaces = forbidden
}

// startWatches syncs the caches of the kinds that it found, and starts to watch them. The first
// time it also starts the controller.
func (s *starter) startWatches(ctx context.Context, found *access) error {
	kinds := slices.DeleteFunc(slices.Clone(found.owns), func(gvk schema.GroupVersionKind) bool { return s.watched[gvk] })
	if s.controller == nil {
		kinds = append(kinds, s.mapping.GroupVersionKind)
	}
	if err := s.informers.sync(ctx, s.mgr, kinds, found.owns); err != nil {
		return err
	}
	changed := s.reconciler.setAccess(found)
	if s.controller == nil {
		if err := s.startController(); err != nil {
			return err
		}
	}
	for _, gvk := range found.owns {
		if s.watched[gvk] {
			continue
		}
		obj, err := object.NewForKind(s.mgr.GetScheme(), gvk)
		if err != nil {
			return err
		}
		if err := s.controller.Watch(source.Kind[client.Object](s.mgr.GetCache(), obj, s.reconciler.changes.enqueueOwners(s.mapping))); err != nil {
			return err
		}
		s.watched[gvk] = true
	}
	if changed {
		s.reconciler.enqueueAll()
	}
	return nil
}

func (s *starter) startController() (err error) {
	var r reconcile.Reconciler = s.reconciler
	options := s.limits.controllerOptions()
	options.NewQueue = s.reconciler.order.newQueue
	if s.sharded != nil {
		r, options.NeedLeaderElection = s.sharded, new(false)
	}
	s.controller, err = ctrl.NewControllerManagedBy(s.mgr).Named(s.operator.Name+"-"+s.mapping.GroupVersionKind.Kind).
		For(s.spec.NewOwner(), builder.WithPredicates(s.reconciler.changes.ownerPredicate())).WithOptions(options).WatchesRawSource(s.reconciler.watches.source()).Build(r)
	return err
}

// setProblems stores the problems, and logs the new ones. If a problem is gone, it enqueues all
// owners, since some may wait for that.
func (s *starter) setProblems(problems []string) {
	s.mu.Lock()
	before := s.problems
	s.problems = problems
	s.mu.Unlock()
	for _, p := range problems {
		if !slices.Contains(before, p) {
			s.mgr.GetLogger().Info("the controller is not ready", "controller", s.mapping.GroupVersionKind.Kind, "problem", p)
		}
	}
	if slices.ContainsFunc(before, func(p string) bool { return !slices.Contains(problems, p) }) {
		s.reconciler.enqueueAll()
	}
}

const problemStarting = "it is starting"

// readinessProblems returns why the controller is not ready.
func (s *starter) readinessProblems() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make([]string, len(s.problems))
	for i, p := range s.problems {
		all[i] = fmt.Sprintf("controller for %s: %s", s.mapping.GroupVersionKind.Kind, p)
	}
	return all
}

// informers syncs the caches that the controllers of a process share.
type informers struct {
	forbidden forbiddenLists
	byOwner   ownerIndex

	mu      sync.Mutex
	indexed map[schema.GroupVersionKind]bool
}

// sync starts the informers of the kinds, indexes the owned ones by owner, and waits until
// their caches are filled.
func (i *informers) sync(ctx context.Context, mgr manager.Manager, kinds, owned []schema.GroupVersionKind) error {
	ctx, cancel := context.WithTimeout(ctx, cacheSyncTimeout)
	defer cancel()
	objects := make([]client.Object, len(kinds))
	for n, gvk := range kinds {
		obj, err := object.NewForKind(mgr.GetScheme(), gvk)
		if err != nil {
			return err
		}
		objects[n] = obj
		if slices.Contains(owned, gvk) {
			err := i.addIndex(ctx, mgr, obj, gvk)
			if apierrors.IsTimeout(err) { // before controller-runtime 0.24, adding an index waits until the informer has synced
				return &cacheSyncError{gvk, errors.Join(err, i.remove(ctx, mgr, obj, gvk))}
			}
			if err != nil {
				return err
			}
			if builtinscheme.Scheme.Recognizes(gvk) {
				_, _ = object.Tree(mgr.GetScheme(), obj) // builds the tables of the kind while the informer lists, instead of in the first pass
			}
		}
	}
	for n, obj := range objects {
		if _, err := mgr.GetCache().GetInformer(ctx, obj); err != nil {
			return &cacheSyncError{kinds[n], errors.Join(err, i.remove(ctx, mgr, obj, kinds[n]))}
		}
	}
	return nil
}

// remove removes an informer that does not sync, since everybody waits for all of them.
func (i *informers) remove(ctx context.Context, mgr manager.Manager, obj client.Object, kind schema.GroupVersionKind) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	delete(i.indexed, kind)
	i.forbidden.forget(kind)
	i.byOwner.forget(kind)
	return mgr.GetCache().RemoveInformer(context.WithoutCancel(ctx), obj)
}

// cacheSyncError says that a cache could not be filled, although the permissions seemed to
// suffice.
type cacheSyncError struct {
	kind  schema.GroupVersionKind
	cause error
}

func (e *cacheSyncError) Error() string {
	return fmt.Sprintf("the cache of %s does not fill: %v", crds.KindName(e.kind), e.cause)
}

func (e *cacheSyncError) Unwrap() error { return e.cause }

func (i *informers) addIndex(ctx context.Context, mgr manager.Manager, obj client.Object, kind schema.GroupVersionKind) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.indexed[kind] {
		return nil
	}
	if err := indexByOwner(ctx, mgr, obj, kind); err != nil {
		return err
	}
	i.indexed[kind] = true
	return nil
}

// indexByOwner lets the cache find objects of a kind by their owner.
func indexByOwner(ctx context.Context, mgr manager.Manager, like client.Object, kind schema.GroupVersionKind) error {
	err := mgr.GetFieldIndexer().IndexField(ctx, like, apply.OwnerIndex, func(obj client.Object) []string { return apply.OwnerUIDs(obj) })
	if err != nil {
		return fmt.Errorf("indexing %s: %w", kind.Kind, err)
	}
	return nil
}

// starters are the starters of one program.
type starters []*starter

// problems returns why the program is not ready; none if it is.
func (all *starters) problems(ctx context.Context, mgr manager.Manager) []string {
	var problems []string
	if !mgr.GetCache().WaitForCacheSync(ctx) {
		problems = append(problems, "the caches are not filled yet")
	}
	for _, s := range *all {
		for _, p := range s.readinessProblems() {
			if !slices.Contains(problems, p) {
				problems = append(problems, p)
			}
		}
	}
	return problems
}

// handleWatchError requests a check of permissions if a watch ended because it was forbidden.
func (all *starters) handleWatchError(ctx context.Context, r *toolscache.Reflector, err error) {
	toolscache.DefaultWatchErrorHandler(ctx, r, err)
	if !apierrors.IsForbidden(err) {
		return
	}
	for _, s := range *all {
		s.recheck()
	}
}
