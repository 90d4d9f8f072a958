package operator

import (
	"context"
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
)

func TestARoleThatArrivesBetweenListAndWatch(t *testing.T) {
	l := &namespaceListWatcher{parent: &forbiddenLists{}, ListerWatcherWithContext: &toolscache.ListWatch{
		ListWithContextFunc: func(context.Context, metav1.ListOptions) (runtime.Object, error) {
			return nil, apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no role"))
		},
		WatchFuncWithContext: func(context.Context, metav1.ListOptions) (watch.Interface, error) { return watch.NewEmptyWatch(), nil },
	}}
	list, err := l.list(t.Context(), metav1.ListOptions{})
	if err != nil || l.parent.count(l.kind) != 1 {
		t.Fatalf("the cache does not count as empty: %v", err)
	}
	if _, err := l.watch(t.Context(), metav1.ListOptions{ResourceVersion: list.(*metav1.List).ResourceVersion}); err != nil || l.parent.count(l.kind) != 0 {
		t.Errorf("the cache still counts as empty: %v", err)
	}
}
