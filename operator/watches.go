package operator

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/build"
	"github.com/armature-go/armature/internal/permission"
	"github.com/armature-go/armature/object"
)

// factSyncTimeout is how long a pass waits for the first list of a new watch. After that the
// component waits, and the owner gets another pass.
const factSyncTimeout = 2 * time.Second

// factWatches watches the facts that components ask for: single objects by name, and the
// objects that a selector matches. To watch one name, a role that names the object is enough. A
// watch ends when no owner needs it any more.
type factWatches struct {
	ctx     context.Context //nolint:containedctx // the life of the watches, which outlive the pass that starts them
	cfg     *rest.Config
	http    *http.Client
	mapper  meta.RESTMapper
	scheme  *runtime.Scheme
	changes *changeCounter

	mu      sync.Mutex
	queue   workqueue.TypedRateLimitingInterface[reconcile.Request]
	targets map[watchTarget]*targetWatch
	byOwner map[types.NamespacedName][]watchTarget
}

// watchTarget is what a watch observes: one object, or those that a selector matches.
type watchTarget struct {
	object.Key

	list     bool   // use the selector; the key has no name then
	selector string // label selector
	fields   string // field selector
}

// description names the target in messages.
func (t watchTarget) description() string {
	switch {
	case !t.list:
		return t.Short()
	case t.selector == "":
		return "all objects of kind " + t.GVK.Kind
	default:
		return fmt.Sprintf("objects of kind %s with %s", t.GVK.Kind, t.selector)
	}
}

// targetWatch is the watch of one target.
type targetWatch struct {
	rule   string // role rule that allows the watch
	store  toolscache.Store
	synced func() bool
	stop   context.CancelFunc
	err    atomic.Pointer[error] // of the last request; nil after a success
	owners map[types.NamespacedName]bool
}

func newWatches(ctx context.Context, mgr manager.Manager, changes *changeCounter) *factWatches {
	return &factWatches{
		ctx: ctx, cfg: mgr.GetConfig(), http: mgr.GetHTTPClient(), mapper: mgr.GetRESTMapper(), scheme: mgr.GetScheme(), targets: map[watchTarget]*targetWatch{}, changes: changes,
		byOwner: map[types.NamespacedName][]watchTarget{},
	}
}

// source gets hold of the controller's queue.
func (w *factWatches) source() source.Source {
	return source.Func(func(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.queue = queue
		return nil
	})
}

// get returns the object, or nil if it does not exist, and watches it for the owner from now
// on.
func (w *factWatches) get(ctx context.Context, owner types.NamespacedName, key object.Key) (object.Object, error) {
	if watched := w.changes.namespaces; len(watched) > 0 && owner.Namespace != "" && key.Namespace != "" && !slices.Contains(watched, key.Namespace) {
		return nil, build.DeniedError(key, errors.New("the operator does not watch that namespace"))
	}
	found, err := w.list(ctx, owner, watchTarget{Key: key})
	if err != nil || len(found) == 0 {
		return nil, err
	}
	return found[0], nil
}

// list returns the objects of a target, and watches them for the owner from now on.
func (w *factWatches) list(ctx context.Context, owner types.NamespacedName, s watchTarget) ([]object.Object, error) {
	f, err := w.watch(owner, s)
	if err != nil {
		return nil, err
	}
	if err := f.waitForSync(ctx, s); err != nil {
		return nil, err
	}
	var found []object.Object
	for _, item := range f.store.List() {
		obj, ok := item.(object.Object)
		if !ok {
			return nil, fmt.Errorf("reading %s: a %T is no object", s.description(), item)
		}
		if err := apply.CheckDecoded(s.GVK.Kind+" "+obj.GetName(), obj); err != nil {
			return nil, err
		}
		found = append(found, obj)
	}
	return found, nil
}

func (w *factWatches) watch(owner types.NamespacedName, s watchTarget) (*targetWatch, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f, ok := w.targets[s]
	if !ok {
		var err error
		if f, err = w.startWatch(s); err != nil {
			return nil, err
		}
		w.targets[s] = f
	}
	if !f.owners[owner] {
		f.owners[owner], w.byOwner[owner] = true, append(w.byOwner[owner], s)
	}
	return f, nil
}

// startWatch starts the watch of a target.
func (w *factWatches) startWatch(key watchTarget) (*targetWatch, error) {
	mapping, err := w.mapper.RESTMapping(key.GVK.GroupKind(), key.GVK.Version)
	if meta.IsNoMatchError(err) {
		return nil, build.NewNotServedError(key.GVK)
	}
	if err != nil {
		return nil, err
	}
	like, err := object.NewForKind(w.scheme, key.GVK)
	if err != nil {
		return nil, err
	}
	_, untyped := like.(runtime.Unstructured)
	client, err := apiutil.RESTClientForGVK(key.GVK, false, untyped, w.cfg, serializer.NewCodecFactory(w.scheme), w.http)
	if err != nil {
		return nil, err
	}
	required := permission.Permission{Group: mapping.Resource.Group, Resource: mapping.Resource.Resource, Name: key.Name, Verbs: permission.WatchVerbs}
	f := &targetWatch{rule: required.PolicyRule(), owners: map[types.NamespacedName]bool{}}
	ctx, cancel := context.WithCancel(w.ctx)
	store, informer := toolscache.NewInformerWithOptions(toolscache.InformerOptions{
		ListerWatcher: f.listerWatcher(client, mapping.Resource.Resource, key),
		ObjectType:    like,
		Handler: toolscache.ResourceEventHandlerFuncs{
			AddFunc:    func(any) { w.enqueueOwnersOf(key) },
			UpdateFunc: func(any, any) { w.enqueueOwnersOf(key) },
			DeleteFunc: func(any) { w.enqueueOwnersOf(key) },
		},
	})
	f.store, f.synced, f.stop = store, informer.HasSynced, cancel
	go informer.RunWithContext(ctx)
	return f, nil
}

// listerWatcher lists and watches the target, and records errors.
func (w *targetWatch) listerWatcher(client toolscache.Getter, resource string, s watchTarget) toolscache.ListerWatcher {
	lw := toolscache.NewFilteredListWatchFromClient(client, resource, s.Namespace, func(o *metav1.ListOptions) {
		if o.LabelSelector, o.FieldSelector = s.selector, s.fields; !s.list {
			o.FieldSelector = "metadata.name=" + s.Name
		}
	})
	return &toolscache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			list, err := lw.ListWithContextFunc(ctx, o)
			w.recordError(err)
			return list, err
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			wi, err := lw.WatchFuncWithContext(ctx, o)
			w.recordError(err)
			return wi, err
		},
	}
}

// recordError records the result of a request. Of several errors that forbid it keeps the
// first: those of list and watch differ, and the message would change with each attempt.
func (w *targetWatch) recordError(err error) {
	if err == nil {
		w.err.Store(nil)
		return
	}
	if before := w.err.Load(); before != nil && apierrors.IsForbidden(*before) && apierrors.IsForbidden(err) {
		return
	}
	w.err.Store(&err)
}

// waitForSync waits for the first list.
func (w *targetWatch) waitForSync(ctx context.Context, s watchTarget) error {
	timeout := time.NewTimer(factSyncTimeout)
	defer timeout.Stop()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for !w.synced() {
		if err := w.err.Load(); err != nil && apierrors.IsForbidden(*err) {
			return build.DeniedError(s.Key, fmt.Errorf("the missing rule is %s: %w", w.rule, *err))
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timeout.C:
			return &notSyncedError{condition.NewWait("waiting to learn about "+s.description(), time.Second)}
		case <-tick.C:
		}
	}
	return nil
}

// notSyncedError is the wait for a watch whose first list has not arrived.
type notSyncedError struct{ error }

func (e *notSyncedError) Unwrap() error { return e.error }

// enqueueOwnersOf enqueues every owner that reads the target, which has changed.
func (w *factWatches) enqueueOwnersOf(key watchTarget) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if f := w.targets[key]; f != nil && w.queue != nil {
		for owner := range f.owners {
			w.changes.countChange(owner)
			w.queue.Add(reconcile.Request{NamespacedName: owner})
		}
	}
}

// enqueue enqueues the owners.
func (w *factWatches) enqueue(owners []types.NamespacedName) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.queue == nil { // the controller has not started yet
		return
	}
	for _, owner := range owners {
		w.queue.Add(reconcile.Request{NamespacedName: owner})
	}
}

// setTargets replaces the targets of an owner, and ends the watches that nobody needs any more.
func (w *factWatches) setTargets(owner types.NamespacedName, keys []watchTarget) {
	wanted := make(map[watchTarget]bool, len(keys))
	for _, key := range keys {
		wanted[key] = true
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	before := w.byOwner[owner]
	delete(w.byOwner, owner)
	for _, key := range before {
		if wanted[key] {
			w.byOwner[owner] = append(w.byOwner[owner], key)
			continue
		}
		f := w.targets[key]
		delete(f.owners, owner)
		if len(f.owners) == 0 {
			f.stop()
			delete(w.targets, key)
		}
	}
}
