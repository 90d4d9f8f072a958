package operator

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/internal/dedup"
	"github.com/armature-go/armature/internal/spec"
	"github.com/armature-go/armature/object"
)

// newCacheTransform returns a transform that drops the managed fields of others, and stores the equal parts
// of the operator's objects once.
func newCacheTransform(op *spec.Operator) func(any) (any, error) {
	dropOthers, pool := apply.Transform(op.Name, op.FormerManagers), &dedup.Pool{}
	return func(in any) (any, error) {
		obj, err := dropOthers(in)
		if err != nil {
			return nil, err
		}
		return pool.Transform(obj)
	}
}

type newInformerFunc = func(toolscache.ListerWatcher, runtime.Object, time.Duration, toolscache.Indexers) toolscache.SharedIndexInformer

// ownerIndex finds the objects of an owner in the informers that have [apply.OwnerIndex]. A list through the
// client would copy each of them up to three times, which is an eighth of a pass.
type ownerIndex struct {
	scheme *runtime.Scheme

	mu     sync.RWMutex
	byKind map[schema.GroupVersionKind][]toolscache.Indexer // one for each namespace
}

// How controller-runtime names an index of fields, and the keys in it by which it lists all namespaces.
const (
	ownerIndexName = "field:" + apply.OwnerIndex
	anyNamespace   = "__all_namespaces/"
)

// wrap wraps the informers of a constructor; nil means that of client-go.
func (x *ownerIndex) wrap(newInformer newInformerFunc) newInformerFunc {
	if newInformer == nil {
		newInformer = toolscache.NewSharedIndexInformer
	}
	return func(lw toolscache.ListerWatcher, like runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
		return indexedInformer{newInformer(lw, like, resync, indexers), like, x}
	}
}

// list returns the cache's own objects of a kind that name the owner.
func (x *ownerIndex) list(kind schema.GroupVersionKind, owner types.UID) ([]object.Object, error) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if len(x.byKind[kind]) == 0 {
		return nil, fmt.Errorf("listing %s: the operator does not watch that kind", kind.Kind)
	}
	var found []object.Object
	for _, indexer := range x.byKind[kind] {
		items, err := indexer.ByIndex(ownerIndexName, anyNamespace+string(owner))
		if err != nil {
			return nil, err
		}
		for _, item := range items {
			if obj, ok := item.(object.Object); ok {
				found = append(found, obj)
			}
		}
	}
	return found, nil
}

func (x *ownerIndex) addIndexer(like runtime.Object, indexer toolscache.Indexer) error {
	obj, _ := like.(object.Object)
	kind, err := object.GVK(x.scheme, obj)
	if err != nil {
		return err
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byKind == nil {
		x.byKind = map[schema.GroupVersionKind][]toolscache.Indexer{}
	}
	x.byKind[kind] = append(x.byKind[kind], indexer)
	return nil
}

// forget drops a kind whose informers are removed.
func (x *ownerIndex) forget(kind schema.GroupVersionKind) {
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.byKind, kind)
}

// indexedInformer joins an ownerIndex when it gets that index.
type indexedInformer struct {
	toolscache.SharedIndexInformer

	like  runtime.Object
	index *ownerIndex
}

// AddIndexers implements [toolscache.SharedIndexInformer]. It halves the memory of the index: controller-runtime
// would index each owner a second time, for lists in the object's namespace.
func (i indexedInformer) AddIndexers(indexers toolscache.Indexers) error {
	keysOf := indexers[ownerIndexName]
	if keysOf == nil {
		return i.SharedIndexInformer.AddIndexers(indexers)
	}
	indexers = maps.Clone(indexers)
	indexers[ownerIndexName] = func(item any) ([]string, error) {
		keys, err := keysOf(item)
		return slices.DeleteFunc(keys, func(key string) bool { return !strings.HasPrefix(key, anyNamespace) }), err
	}
	if err := i.SharedIndexInformer.AddIndexers(indexers); err != nil {
		return err
	}
	return i.index.addIndexer(i.like, i.GetIndexer())
}
