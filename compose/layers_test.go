package compose

import (
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/schema"
)

// Stored documents were built with object.Overlay. Without NullErases the fold gives the same.
func TestFoldKeepsReleasedTraits(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var newTree func(depth int) map[string]any
	newTree = func(depth int) map[string]any {
		tree := map[string]any{}
		for range depth {
			values := []any{nil, random.Int64N(3), []string{"a"}, newTree(depth - 1), newTree(depth - 1)}
			tree[[]string{"a", "b", "c"}[random.IntN(3)]] = values[random.IntN(len(values))]
		}
		return tree
	}
	for range 2000 {
		rendered, authored := newTree(3), newTree(3)
		folded, problems := foldTrait(About{}, rendered, authored)
		got, _ := schema.Property{}.Decode(folded, nil)
		want, _ := schema.Property{}.Decode(object.Overlay(authored, rendered), nil)
		if diff := cmp.Diff(want, got); diff != "" || problems.Failed() {
			t.Fatalf("%v over %v: %s%s", authored, rendered, diff, problems.Text())
		}
	}
}
