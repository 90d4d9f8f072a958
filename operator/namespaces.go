package operator

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/armature-go/armature/object"
)

// A controller that watches several namespaces has a role in each of them. A namespace may be
// deleted, with its role, or not exist yet. The cache has one informer for each kind and
// namespace, and an informer that never syncs would block all others.

// forbiddenLists lets informers sync although the operator may not list their namespaces: they
// stay empty. They keep trying, and fill as soon as they may.
type forbiddenLists struct {
	scheme *runtime.Scheme
	owners []schema.GroupVersionKind // an owner that may not be listed counts as deleted

	mu    sync.Mutex
	empty map[schema.GroupVersionKind]map[*namespaceListWatcher]bool // informers that are empty for lack of a permission
}

// namespaceListWatcher lists and watches one kind in one namespace.
type namespaceListWatcher struct {
	toolscache.ListerWatcherWithContext

	kind   schema.GroupVersionKind
	parent *forbiddenLists
	listed bool // a list has succeeded; only one goroutine at a time uses it
}

// newInformer implements [cache.Options].NewInformer.
func (f *forbiddenLists) newInformer(lw toolscache.ListerWatcher, like runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
	if obj, ok := like.(object.Object); ok {
		if gvk, err := object.GVK(f.scheme, obj); err == nil {
			l := &namespaceListWatcher{ListerWatcherWithContext: toolscache.ToListerWatcherWithContext(lw), kind: gvk, parent: f}
			lw = &toolscache.ListWatch{ListWithContextFunc: l.list, WatchFuncWithContext: l.watch}
		}
	}
	return toolscache.NewSharedIndexInformer(lw, like, resync, indexers)
}

// list lists the objects. If that is forbidden, it returns an empty list for owners, which are
// forgotten then, and for kinds that it has never listed. Other caches keep what they have.
func (l *namespaceListWatcher) list(ctx context.Context, opts metav1.ListOptions) (runtime.Object, error) {
	objects, err := l.ListWithContext(ctx, opts)
	if apierrors.IsForbidden(err) && (!l.listed || slices.Contains(l.parent.owners, l.kind)) {
		l.parent.add(l)
		return &metav1.List{ListMeta: metav1.ListMeta{ResourceVersion: "0"}}, nil
	}
	l.parent.remove(l)
	l.listed = l.listed || err == nil
	return objects, err
}

func (l *namespaceListWatcher) watch(ctx context.Context, opts metav1.ListOptions) (watch.Interface, error) {
	w, err := l.WatchWithContext(ctx, opts)
	if err == nil && (opts.ResourceVersion == "0" || opts.SendInitialEvents != nil && *opts.SendInitialEvents) { // such a watch begins with all objects
		l.listed = true
		l.parent.remove(l)
	}
	return w, err
}

func (f *forbiddenLists) add(l *namespaceListWatcher) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.empty == nil {
		f.empty = map[schema.GroupVersionKind]map[*namespaceListWatcher]bool{}
	}
	if f.empty[l.kind] == nil {
		f.empty[l.kind] = map[*namespaceListWatcher]bool{}
	}
	f.empty[l.kind][l] = true
}

func (f *forbiddenLists) remove(l *namespaceListWatcher) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.empty[l.kind], l)
}

// count returns in how many namespaces the cache of a kind is empty for lack of a permission.
func (f *forbiddenLists) count(kind schema.GroupVersionKind) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.empty[kind])
}

// forget drops a kind whose informers are removed.
func (f *forbiddenLists) forget(kind schema.GroupVersionKind) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.empty, kind)
}

// blockedNamespaces says, by the namespace of the owner, why owners get no pass. The reason
// without a namespace concerns all of them.
type blockedNamespaces map[string]string

// add adds a reason for a namespace.
func (b blockedNamespaces) add(namespace, reason string) {
	if before := b[namespace]; before != "" {
		reason = before + "; " + reason
	}
	b[namespace] = reason
}

// reason returns why owners in the namespace get no pass; empty if they do.
func (b blockedNamespaces) reason(namespace string) string {
	reasons := []string{b[""]}
	if namespace != "" {
		reasons = append(reasons, b[namespace])
	}
	return strings.Join(slices.DeleteFunc(reasons, func(r string) bool { return r == "" }), "; ")
}
