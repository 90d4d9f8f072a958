package operator

import (
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/internal/spec"
)

// An informer transforms its first objects twice, while the informer of another namespace compares its
// own with them. The race detector reports it if the second time writes to an object.
func TestInformersShareTheTransform(t *testing.T) {
	transform := newCacheTransform(&spec.Operator{Name: "op"})
	var informers sync.WaitGroup
	for range 2 {
		informers.Go(func() {
			for range 1000 {
				first, _ := transform(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{ManagedFields: []metav1.ManagedFieldsEntry{{Manager: "op/uid"}, {Manager: "kubectl"}}}})
				second, err := transform(first)
				if err != nil || len(second.(*corev1.ConfigMap).ManagedFields) != 1 {
					t.Errorf("got %v, %v", second, err)
				}
			}
		})
	}
	informers.Wait()
}
