package dedup

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/internal/fieldset"
)

func pick[T any](rng *rand.Rand, from ...T) T { return from[rng.IntN(len(from))] }

// newPod returns a pod whose parts often equal those of the last one, or nearly do.
func newPod(rng *rand.Rand) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Labels:            pick(rng, nil, map[string]string{}, map[string]string{"a": ""}, map[string]string{"b": ""}, map[string]string{"a": "", "b": "c"}, map[string]string{"a": "c"}),
		DeletionTimestamp: pick(rng, nil, new(metav1.Unix(1, 0)), new(metav1.Unix(2, 0))),
		ManagedFields:     []metav1.ManagedFieldsEntry{{Manager: "op/status"}},
	}}
	for range rng.IntN(3) {
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{
			Args:            pick(rng, nil, []string{}, []string{"a"}, []string{"a", "b"}),
			SecurityContext: &corev1.SecurityContext{Privileged: pick(rng, nil, new(false), new(true))},
			Resources:       corev1.ResourceRequirements{Limits: corev1.ResourceList{"cpu": kresource.MustParse(pick(rng, "1", "2"))}},
		})
	}
	return pod
}

// Sharing changes no object, neither at once nor when later ones arrive.
func TestObjectsKeepTheirValues(t *testing.T) {
	var pool Pool
	var got, want []any
	rng := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		pod := newPod(rng)
		tree, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(pod)
		tree["mixed"] = pick[any](rng, nil, "", false, int64(0), []any{}, map[string]any{})
		secret := &corev1.Secret{ObjectMeta: pod.ObjectMeta, Data: map[string][]byte{"a": pick(rng, nil, []byte{}, []byte("a"), []byte("b"))}}
		for _, obj := range []runtime.Object{pod, secret, &unstructured.Unstructured{Object: tree}} {
			want = append(want, obj.DeepCopyObject())
			shared, err := pool.Transform(obj)
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, shared)
		}
	}
	for i := range want {
		if !reflect.DeepEqual(got[i], want[i]) {
			t.Fatalf("object %d is\n%v, want\n%v", i, got[i], want[i])
		}
	}
}

func newOwnedPod(owner, field string) *corev1.Pod {
	fields := &metav1.FieldsV1{}
	fields.UnmarshalJSON(fmt.Appendf(nil, `{"f:metadata":{"f:ownerReferences":{"k:{\"uid\":\"%s\"}":{}}},"f:%s":{}}`, owner, field))
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			OwnerReferences: []metav1.OwnerReference{{UID: types.UID(owner), Controller: new(true)}},
			ManagedFields:   []metav1.ManagedFieldsEntry{{Manager: "op/" + owner, FieldsV1: fields}},
		},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: owner, ReadinessProbe: &corev1.Probe{PeriodSeconds: 5}}}},
	}
}

func TestOwnersShareEqualParts(t *testing.T) {
	var pool Pool
	original := newOwnedPod("uid-2", "spec")
	first, _ := pool.Transform(newOwnedPod("uid-1", "spec"))
	second, _ := pool.Transform(original)
	a, b := first.(*corev1.Pod), second.(*corev1.Pod)
	if a.ManagedFields[0].FieldsV1 != b.ManagedFields[0].FieldsV1 || a.Spec.Containers[0].ReadinessProbe != b.Spec.Containers[0].ReadinessProbe {
		t.Error("the managed fields or the probe are stored twice")
	}
	var sets fieldset.Cache
	want, _ := sets.Get(&original.ManagedFields[0], "uid-2")
	if got, err := sets.Get(&b.ManagedFields[0], "uid-2"); err != nil || got != want {
		t.Errorf("the shared entry has other fields: %s, %v", b.ManagedFields[0].FieldsV1, err)
	}
}

func TestThePoolIsBounded(t *testing.T) {
	var pool Pool
	for i := range 2*maxShapes + 1 {
		pool.Transform(newOwnedPod("uid-1", fmt.Sprint(i)))
	}
	if len(pool.latest) > maxShapes {
		t.Errorf("it keeps %d objects", len(pool.latest))
	}
}

func TestAnObjectIsSharedOnceItsControllerHasSeenIt(t *testing.T) {
	metadata := newOwnedPod("uid-1", "spec").ObjectMeta
	metadata.Generation = 2
	untyped := &unstructured.Unstructured{}
	untyped.SetGeneration(2)
	untyped.SetManagedFields(metadata.ManagedFields)
	for name, tt := range map[string]struct {
		obj    any
		shared bool
	}{
		"behind":                      {&appsv1.Deployment{ObjectMeta: metadata, Status: appsv1.DeploymentStatus{ObservedGeneration: 1}}, false},
		"current":                     {&appsv1.Deployment{ObjectMeta: metadata, Status: appsv1.DeploymentStatus{ObservedGeneration: 2}}, true},
		"without a status":            {&corev1.Secret{ObjectMeta: metadata}, true},
		"without observed generation": {&corev1.Service{ObjectMeta: metadata}, true},
		"untyped":                     {untyped, true},
	} {
		if got, err := (&Pool{}).Transform(tt.obj); err != nil || (got != tt.obj) != tt.shared {
			t.Errorf("%s: shared %t, %v", name, got != tt.obj, err)
		}
	}
}
