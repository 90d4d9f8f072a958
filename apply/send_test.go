package apply_test

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/object"
)

// withAndWithoutPatch runs a test for both ways to send an apply.
func withAndWithoutPatch(t *testing.T, test func(*fixture)) {
	t.Helper()
	for _, usePatch := range []bool{false, true} {
		t.Run(fmt.Sprint("UsePatch=", usePatch), func(t *testing.T) {
			f := setUp(t)
			f.applier = apply.New(f.WithWatch, otherController, apply.Options{UsePatch: usePatch})
			test(f)
		})
	}
}

// The server reads an apply as YAML, which refuses some characters, and takes U+0085 for the end of a line.
func TestEveryCharacterIsStoredAsItIs(t *testing.T) {
	text := "{ \u0085 \u2028 \ufeff \ufffe \uffff 😀 {\""
	for r := range rune(0x100) {
		text += string(r)
	}
	withAndWithoutPatch(t, func(f *fixture) {
		for _, op := range []object.Op{object.OpCreated, object.OpUpdated} {
			cm := f.configMap("text", "k="+text+string(op))
			cm.Annotations = map[string]string{"note": text}
			f.apply(cm, op)
			f.apply(cm, object.OpNone)
			if live := f.live("text"); live.Data["k"] != cm.Data["k"] || live.Annotations["note"] != text {
				f.Errorf("%s: stored %q and %q", op, live.Data["k"], live.Annotations["note"])
			}
		}
		conditions := []any{map[string]any{
			"type": "Ready", "status": "False", "reason": "Error", "message": text, "lastTransitionTime": metav1.Unix(1, 0).ToUnstructured(),
		}}
		if got := f.status(map[string]any{"conditions": conditions}); !equality.Semantic.DeepEqual(got["conditions"], conditions) {
			f.Errorf("the status is %q", got)
		}
	})
}

func TestAnUnknownFieldIsRefused(t *testing.T) {
	withAndWithoutPatch(t, func(f *fixture) {
		u := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "dta": map[string]any{"k": "v"}}}
		u.SetNamespace(f.ns)
		u.SetName("misspelt")
		if _, err := f.applier.Apply(f.Context(), f.owner, "store", u); !condition.IsInvalid(err) {
			f.Errorf("got %v", err)
		}
	})
}
