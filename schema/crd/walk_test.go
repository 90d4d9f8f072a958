package crd

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apiserver/pkg/cel/common"
	celopenapi "k8s.io/apiserver/pkg/cel/openapi"
	"k8s.io/kube-openapi/pkg/validation/spec"
)

// gen makes schemas and values that fit them now and then.
type gen struct{ *rand.Rand }

var names = []string{"a", "b", "c", "kind"}

func (g gen) schema(depth int) *spec.Schema {
	s := &spec.Schema{}
	switch kind := g.IntN(6); {
	case depth > 0 && kind < 2:
		s.Type, s.Properties = spec.StringOrArray{"object"}, map[string]spec.Schema{}
		for _, name := range names {
			if g.IntN(2) == 0 {
				s.Properties[name] = *g.schema(depth - 1)
			}
			if g.IntN(5) == 0 {
				s.Required = append(s.Required, name)
			}
		}
	case depth > 0 && kind == 2:
		s.Type, s.AdditionalProperties = spec.StringOrArray{"object"}, &spec.SchemaOrBool{Allows: true, Schema: g.schema(depth - 1)}
		if g.IntN(2) == 0 {
			s.MaxProperties = new(int64(g.IntN(4)))
		}
	case depth > 0 && kind == 3:
		s.Type, s.Items = spec.StringOrArray{"array"}, &spec.SchemaOrArray{Schema: g.schema(depth - 1)}
		if g.IntN(2) == 0 {
			s.MinItems, s.MaxItems = new(int64(g.IntN(2))), new(int64(1+g.IntN(4)))
		}
		if g.IntN(2) == 0 {
			s.AddExtension("x-kubernetes-list-type", "map")
			s.AddExtension("x-kubernetes-list-map-keys", []any{"a"})
		}
	case kind == 4:
		s.Type = spec.StringOrArray{[]string{"integer", "number"}[g.IntN(2)]}
		s.Format = []string{"", "", "int32", "int64", "float"}[g.IntN(5)]
		if g.IntN(3) > 0 {
			s.Maximum, s.ExclusiveMaximum = new(float64(g.IntN(4))), g.IntN(6) == 0
			s.Minimum = []*float64{nil, nil, new(1.0), new(0.5), new(-1e10)}[g.IntN(5)]
		}
	case kind == 5 && g.IntN(3) == 0:
		s.Type = spec.StringOrArray{"boolean"}
	default:
		s.Type = spec.StringOrArray{"string"}
		if g.IntN(3) > 0 {
			s.Enum = []any{"x", "yy", "zzz"}
		}
		if g.IntN(3) > 0 {
			s.MinLength, s.MaxLength = new(int64(g.IntN(3))), new(int64(g.IntN(4)))
			s.Pattern = []string{"", "", "^[xyé]", "("}[g.IntN(4)]
		}
		if g.IntN(8) == 0 {
			s.Format = "date"
		}
	}
	s.Description, s.Default = "for people", "x"
	s.Nullable = g.IntN(6) == 0
	for _, alternatives := range []*[]spec.Schema{&s.AnyOf, &s.OneOf, &s.AllOf} {
		for depth > 0 && g.IntN(4) == 0 {
			*alternatives = append(*alternatives, *g.schema(depth - 1))
		}
	}
	if depth > 0 && g.IntN(8) == 0 {
		s.Not = g.schema(depth - 1)
	}
	return s
}

func (g gen) value(s *spec.Schema) any {
	if g.IntN(12) == 0 {
		return []any{nil, "x", int64(2), true, 1.5, map[string]any{"a": "x"}, []any{"yy", int64(1)}}[g.IntN(7)]
	}
	switch s.Type[0] {
	case "object":
		object := map[string]any{}
		for _, name := range names {
			below, ok := s.Properties[name]
			if s.AdditionalProperties != nil {
				below, ok = *s.AdditionalProperties.Schema, true
			}
			if ok && g.IntN(4) > 0 {
				object[name] = g.value(&below)
			}
		}
		return object
	case "array":
		list := []any{}
		for range g.IntN(4) {
			list = append(list, g.value(s.Items.Schema))
		}
		return list
	case "integer", "number":
		return []any{int64(g.IntN(6)), int64(1) << 40, 2.0, 2.5}[g.IntN(4)]
	case "boolean":
		return g.IntN(2) == 0
	default:
		return []any{"x", "yy", "zzz", "zzzz", "é"}[g.IntN(5)]
	}
}

// The errors of a walk are those of the server's own validator, with and without
// something to compare with.
func TestAWalkFindsWhatTheServersValidatorFinds(t *testing.T) {
	const seed, rounds = 11, 4000
	g := gen{rand.New(rand.NewPCG(seed, seed))}
	wrong, forgiven := 0, 0
	for n := range rounds {
		s := g.schema(3)
		value, old := g.value(s), g.value(s)
		if g.IntN(4) == 0 {
			old = value
		}
		if objects, ok := value.(map[string]any); ok && g.IntN(2) == 0 {
			changed := map[string]any{}
			for _, name := range names {
				if below, there := objects[name]; there {
					changed[name] = below
				}
			}
			changed["b"] = "changed"
			old = changed
		}
		correlated := func() *common.CorrelatedObject {
			return common.NewCorrelatedObject(value, old, &celopenapi.Schema{Schema: s})
		}
		theirs := validation.NewSchemaValidatorFromOpenAPI(s)
		created := told(s, value, nil)
		if diff := cmp.Diff(texts(theirs.Validate(value).Errors), created); diff != "" {
			t.Fatalf("seed %d, %d: on creation: %s\n%v", seed, n, diff, value)
		}
		updated := told(s, value, correlated())
		if diff := cmp.Diff(texts(theirs.ValidateUpdate(value, old, validation.WithRatcheting(correlated())).Errors), updated); diff != "" {
			t.Fatalf("seed %d, %d: on update: %s\n%v\n%v", seed, n, diff, value, old)
		}
		if len(created) > 0 {
			wrong++
		}
		if 0 < len(updated) && len(updated) < len(created) {
			forgiven++
		}
	}
	t.Logf("seed %d: %d of %d values are wrong, and of %d a part is let through", seed, wrong, rounds, forgiven)
	if wrong < rounds/4 || forgiven < rounds/100 || wrong == rounds {
		t.Error("that is no fair sample")
	}
}

func told(s *spec.Schema, value any, old *common.CorrelatedObject) []string {
	found := &findings{}
	(&walk{shape: newValidationNode(s), old: old, found: found}).Validate(value)
	return texts(found.all())
}

// all are the errors that are left in the end.
func (f *findings) all() []error {
	f.normalize()
	var all []error
	for _, one := range f.errs {
		all = append(all, one.err)
	}
	return all
}

func texts(errs []error) []string {
	var all []string
	for _, err := range errs {
		all = append(all, err.Error())
	}
	slices.Sort(all)
	return all
}

// Of many findings the same ones are kept, in whatever order they come, and something
// that keeps rules from being run is among them.
func TestTheSameFindingsAreKept(t *testing.T) {
	s := &spec.Schema{}
	s.Items = &spec.SchemaOrArray{Schema: &spec.Schema{}}
	s.Items.Schema.Pattern = "^a$"
	s.Items.Schema.Type = spec.StringOrArray{"string"}
	value := make([]any, 5000)
	for i := range value {
		value[i] = "b"
	}
	value[4999] = int64(1)
	forward, backward := &findings{}, &findings{}
	(&walk{shape: newValidationNode(s), found: forward}).Validate(value)
	for i, item := range slices.Backward(value) {
		(&walk{shape: newValidationNode(s.Items.Schema), path: fmt.Sprintf("[%d]", i), found: backward}).Validate(item)
	}
	if diff := cmp.Diff(texts(forward.all()), texts(backward.all())); diff != "" || len(forward.errs) != maxFaults || !forward.more || !backward.more {
		t.Errorf("%d findings, more: %t, %t; %s", len(forward.errs), forward.more, backward.more, diff)
	}
	if sortRank(forward.errs[0].err) != 0 {
		t.Errorf("the first is %v", forward.errs[0].err)
	}
}

func TestItemsAreOrderedAsPeopleCount(t *testing.T) {
	want := []string{"", "a", "a[2].b", "a[10]", "a[10].a", "a[010]", "a[100]", "b", "é"}
	for range 20 {
		got := slices.Clone(want)
		rand.Shuffle(len(got), func(i, j int) { got[i], got[j] = got[j], got[i] })
		slices.SortFunc(got, compareNatural)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatal(diff)
		}
	}
}
