package apply

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"reflect"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/yaml"
)

var awkwardTexts = []string{"a", " ", "\n", "\t", "\x00", "\x7f", "\u0085", "\u009f", "\u00a0", "\u2028", "\ufeff", "\uffff", "\xff", "😀", `"`, `\`, "{", "#", ": ", "<<", "---", "yes"}

func randomText(rng *rand.Rand) (text string) {
	for range rng.IntN(4) {
		text += awkwardTexts[rng.IntN(len(awkwardTexts))]
	}
	return text
}

func randomValue(rng *rand.Rand, depth int) any {
	switch n := rng.IntN(5); {
	case n == 0 && depth > 0:
		fields := map[string]any{}
		for i := range rng.IntN(4) {
			fields[randomText(rng)+string(rune('a'+i))] = randomValue(rng, depth-1)
		}
		return fields
	case n == 1 && depth > 0:
		items := make([]any, rng.IntN(4))
		for i := range items {
			items[i] = randomValue(rng, depth-1)
		}
		return items
	case n == 2:
		return []any{nil, true, false, int64(math.MinInt64), int64(0), 1.5, []any(nil), map[string]any(nil)}[rng.IntN(8)]
	default:
		return randomText(rng)
	}
}

// Both ways to send a tree mean to the server's YAML parser, and to a JSON parser, what encoding/json would write.
func TestAnApplyMeansTheSameInYAML(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 3000 {
		tree := map[string]any{"spec": randomValue(rng, 4)}
		before := runtime.DeepCopyJSON(tree)
		var want map[string]any
		if plain, err := json.Marshal(tree); err != nil || utiljson.Unmarshal(plain, &want) != nil {
			t.Fatalf("%q: %v", tree, err)
		}
		patch, _ := appendJSON(nil, tree)
		configuration, _ := json.Marshal(newApplyConfiguration(&unstructured.Unstructured{Object: tree}))
		for _, raw := range [][]byte{patch, configuration} {
			for _, unmarshal := range []func([]byte, any) error{yaml.Unmarshal, utiljson.Unmarshal} {
				got := map[string]any{}
				if err := unmarshal(raw, &got); err != nil || !reflect.DeepEqual(got, want) {
					t.Fatalf("%q is read as %q, want %q: %v", raw, got, want, err)
				}
			}
		}
		if !reflect.DeepEqual(tree, before) {
			t.Fatalf("the tree %q has become %q", before, tree)
		}
	}
}

func TestEachMapBeginsALine(t *testing.T) {
	got, err := appendJSON(nil, map[string]any{"b": []any{map[string]any{"c": "{"}, int64(1)}, "a": map[string]any{}})
	if want := "{\n" + `"a":{},"b":[{` + "\n" + `"c":"{"},1]}`; string(got) != want || err != nil {
		t.Errorf("got %s, want %s: %v", got, want, err)
	}
	if _, err := appendJSON(nil, map[string]any{"a": []any{math.NaN()}}); err == nil {
		t.Error("NaN was encoded")
	}
}
