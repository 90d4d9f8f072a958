package operator

import (
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/internal/dedup"
	"github.com/armature-go/armature/internal/spec"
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

// withSmallOwnerIndex wraps the informers of a constructor; nil means that of client-go.
func withSmallOwnerIndex(newInformer newInformerFunc) newInformerFunc {
	if newInformer == nil {
		newInformer = toolscache.NewSharedIndexInformer
	}
	return func(lw toolscache.ListerWatcher, obj runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
		return smallOwnerIndex{newInformer(lw, obj, resync, indexers)}
	}
}

// smallOwnerIndex halves the memory of [apply.OwnerIndex]. controller-runtime indexes each value twice, for
// lists in the object's namespace and for lists in all. The applier makes only the latter.
type smallOwnerIndex struct{ toolscache.SharedIndexInformer }

// AddIndexers implements [toolscache.SharedIndexInformer].
func (i smallOwnerIndex) AddIndexers(indexers toolscache.Indexers) error {
	indexers = maps.Clone(indexers)
	for name, keysOf := range indexers {
		if !strings.HasSuffix(name, apply.OwnerIndex) {
			continue
		}
		indexers[name] = func(item any) ([]string, error) {
			keys, err := keysOf(item)
			if obj, ok := item.(metav1.Object); ok && obj.GetNamespace() != "" {
				keys = slices.DeleteFunc(keys, func(key string) bool { return strings.HasPrefix(key, obj.GetNamespace()+"/") })
			}
			return keys, err
		}
	}
	return i.SharedIndexInformer.AddIndexers(indexers)
}
