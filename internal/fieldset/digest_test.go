package fieldset

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// These values are easily confused. Each has its own digest, and the same one every time.
func TestDigestsDiffer(t *testing.T) {
	values := func() []any {
		return []any{
			corev1.Secret{},
			corev1.ConfigMap{},
			corev1.Secret{Data: map[string][]byte{}},
			corev1.Secret{Data: map[string][]byte{"a": nil}},
			corev1.Secret{Data: map[string][]byte{"a": {0}}},
			corev1.Secret{Data: map[string][]byte{"a": {1}, "b": {2}, "c": {3}}},
			corev1.Secret{Data: map[string][]byte{"a": {2}, "b": {1}, "c": {3}}},
			corev1.Secret{StringData: map[string]string{"a": "bc", "d": "", "e": ""}},
			corev1.Secret{StringData: map[string]string{"ab": "c", "d": "", "e": ""}},
			corev1.Secret{Immutable: new(false)},
			corev1.Secret{Immutable: new(true)},
			corev1.Container{Args: []string{}},
			corev1.Container{Args: []string{""}},
			corev1.Container{Args: []string{"a", "b"}},
			corev1.Container{Args: []string{"b", "a"}},
			corev1.Container{Command: []string{"a", "b"}},
			corev1.Container{Command: []string{"b"}, Args: []string{"a"}},
			corev1.Volume{},
			corev1.Volume{VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}},
			corev1.ResourceList{"cpu": kresource.MustParse("1")},
			corev1.ResourceList{"cpu": kresource.MustParse("1m")},
			corev1.ServicePort{TargetPort: intstr.FromInt32(1)},
			corev1.ServicePort{TargetPort: intstr.FromString("1")},
			metav1.Unix(1, 0), metav1.Unix(2, 0),
			&unstructured.Unstructured{Object: map[string]any{"a": false}},
			&unstructured.Unstructured{Object: map[string]any{"a": int64(0)}},
			&unstructured.Unstructured{Object: map[string]any{"a": ""}},
			&unstructured.Unstructured{Object: map[string]any{"a": []any{[]any{}, "b"}}},
			&unstructured.Unstructured{Object: map[string]any{"a": []any{[]any{"b"}}}},
		}
	}
	seen := map[Hash]int{}
	for i, value := range values() {
		digest := Digest(value)
		if other, taken := seen[digest]; taken {
			t.Errorf("values %d and %d have the same digest", other, i)
		}
		seen[digest] = i
		if Digest(values()[i]) != digest {
			t.Errorf("value %d has two digests", i)
		}
	}
}

// Digest skips fields by their memory, so a wrong offset would hide a change.
func TestEveryFieldCountsInADigest(t *testing.T) {
	type inner struct {
		Flag bool
		Text string
	}
	type Optional struct{ Number int64 }
	type middle struct {
		Small int8
		inner
	}
	type outer struct {
		First bool
		middle
		*Optional
		Last []string
	}
	seen := map[Hash]int{}
	for i, value := range []*outer{
		{},
		{First: true},
		{middle: middle{Small: 1}},
		{middle: middle{inner: inner{Flag: true}}},
		{middle: middle{inner: inner{Text: "a"}}},
		{Optional: &Optional{1}},
		{Optional: &Optional{1 << 56}},
		{Last: []string{}},
	} {
		if other, taken := seen[Digest(value)]; taken {
			t.Errorf("values %d and %d have the same digest", other, i)
		}
		seen[Digest(value)] = i
	}
}
