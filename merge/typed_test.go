package merge_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/merge"
)

type Inlined struct {
	Timeout *metav1.Duration `json:"timeout"`
}

type bounds struct {
	Min *resource.Quantity `json:"min"`
	Max *resource.Quantity `json:"max"`
}

type port struct {
	Number int32               `json:"number"`
	Target *intstr.IntOrString `json:"target"`
	Open   *bool               `json:"open"`
}

type config struct {
	*Inlined `json:",inline"`
	CPU      *bounds               `json:"cpu" merge:"deep"`
	Memory   bounds                `json:"memory" merge:"deep"`
	Extended corev1.ResourceList   `json:"extended" merge:"deep"`
	Class    *string               `json:"class,omitempty" merge:"oneof=storage"`
	Claim    *string               `json:"claim,omitempty" merge:"oneof=storage"`
	Affinity *runtime.RawExtension `json:"affinity"`
	Taint    corev1.Taint          `json:"taint" kubedoop:"atomic"`
	Args     []string              `json:"args,omitempty" merge:"replace"`
	Plugins  []string              `json:"plugins" merge:"set"`
	Ports    []port                `json:"ports" merge:"key=number"`
	Env      []corev1.EnvVar       `json:"env" merge:"key=name,atomic"`
	Labels   map[string]*string    `json:"labels" merge:"deep"`
	Children map[string]*config    `json:"children" merge:"deep"`
	Reset    []string              `json:"reset" merge:"-"`
}

func foldConfigs(t *testing.T, values ...*config) (config, merge.Trace, error) {
	t.Helper()
	typed, err := merge.NewTyped[config]()
	if err != nil {
		t.Fatal(err)
	}
	layers := []merge.TypedLayer[config]{{Name: "nil"}}
	for i, value := range values {
		layers = append(layers, merge.TypedLayer[config]{Name: string(rune('a' + i)), Value: value, Reset: value.Reset})
	}
	return typed.Fold(layers...)
}

func TestTypedFold(t *testing.T) {
	for _, c := range []struct{ name, layers, want string }{
		{"no layers", `[]`, `{}`},
		{"leaf by leaf", `[{cpu: {min: 1, max: 2}}, {cpu: {max: 3}, timeout: 1s}, {cpu: {}, memory: {max: 1Gi}}]`, `{cpu: {min: 1, max: 3}, timeout: 1s, memory: {max: 1Gi}}`},
		{"empty is not unset", `[{class: a, args: [a], affinity: {a: 1}}, {class: "", args: [], affinity: {}}, {}]`, `{class: "", affinity: {}}`},
		{"atomic", `[{taint: {key: a}, affinity: {a: 1}}, {taint: {value: b}, affinity: {b: null}}, {}]`, `{taint: {value: b}, affinity: {b: null}}`},
		{"replace and set", `[{args: [a], plugins: [a]}, {args: [b], plugins: [b, a]}]`, `{args: [b], plugins: [a, b]}`},
		{"keyed", `[{ports: [{number: 0, target: 1, open: true}]}, {ports: [{number: 2}, {number: 0, open: false}]}]`, `{ports: [{number: 0, target: 1, open: false}, {number: 2}]}`},
		{"keyed and atomic", `[{env: [{name: A, valueFrom: {}}, {name: B}]}, {env: [{name: A, value: a}]}]`, `{env: [{name: A, value: a}, {name: B}]}`},
		{"one-of", `[{class: a}, {claim: b}]`, `{claim: b}`},
		{"a nil map value erases", `[{labels: {a: a, b: b}}, {labels: {a: null}}]`, `{labels: {b: b}}`},
		{"reset, then set", `[{cpu: {min: 1}, timeout: 1s}, {reset: [cpu, timeout], cpu: {max: 2}}]`, `{cpu: {max: 2}}`},
		{"reset of nothing", `[{reset: [cpu.min, labels.a.b, children.a.class]}]`, `{}`},
		{"reset of a dotted key", `[{extended: {a.io/gpu: 1, a: 2}}, {reset: [extended.a.io/gpu]}]`, `{extended: {a: 2}}`},
		{"reset below a dotted key", `[{children: {a.b: {class: a}, a.c: {}}}, {reset: [children.a.b.class, children.a.c]}]`, `{children: {a.b: {}}}`},
	} {
		t.Run(c.name, func(t *testing.T) {
			layers := parse[[]*config](t, c.layers)
			got, _, err := foldConfigs(t, layers...)
			assertEqual(t, parse[config](t, c.want), got, err)
			clear(got.Args)
			clear(got.Labels)
			assertEqual(t, parse[[]*config](t, c.layers), layers, nil)
		})
	}
}

func TestTypedKeepsEveryKindOfLeaf(t *testing.T) {
	type leaves struct {
		bounds
		Big    *uint64
		Policy *corev1.PullPolicy
		Time   *metav1.Time
		Bytes  []byte
		Floats []float32                      `merge:"set"`
		Sparse []*int                         `merge:"replace"`
		Files  map[string]map[string][]string `merge:"deep"`
		Free   map[string]any                 `merge:"atomic"`
	}
	want := parse[leaves](t, `{min: 1, Big: 18446744073709551615, Policy: Never, Time: "2020-01-01T00:00:00Z", Bytes: YQ==,
		Floats: [0.1, 2], Sparse: [null, 0], Files: {a: {b: [c]}, d: {e: []}}, Free: {a: [1]}}`)
	typed, err := merge.NewTyped[leaves]()
	if err != nil {
		t.Fatal(err)
	}
	got, _, err := typed.Fold(merge.TypedLayer[leaves]{Value: &want})
	assertEqual(t, want, got, err)
}

func TestStructsFoldLikeTheirTrees(t *testing.T) {
	type node struct {
		*Inlined `json:",inline"`
		CPU      *bounds                       `json:"cpu" merge:"deep"`
		Raw      *runtime.RawExtension         `json:"raw"`
		Ports    []port                        `json:"ports" merge:"key=number"`
		Labels   map[string]map[string]*string `json:"labels" merge:"deep"`
		Config   *config                       `json:"config" merge:"deep"`
		Children map[string]*node              `json:"children" merge:"deep"`
	}
	choices := [][]string{
		{"timeout: 1s", "timeout: 1m"},
		{"cpu: {}", "cpu: {min: 1}", "cpu: {min: 2, max: 3Gi}"},
		{"raw: {}", "raw: {a: [1, null]}"},
		{"ports: []", "ports: [{number: 2}, {number: 1, open: true}]", "ports: [{number: 1, target: a}]"},
		{"labels: {}", "labels: {a: null}", "labels: {a: {b: null}}", "labels: {a: {b: c}, d: {}}"},
		{"config: {}", "config: {class: a, plugins: [a]}", "config: {claim: b, plugins: [b]}"},
		{"children: {a: null}", "children: {a: NODE}", "children: {b: NODE, a: {}}"},
	}
	random := rand.New(rand.NewPCG(1, 0))
	typed, err := merge.NewTyped[node]()
	if err != nil {
		t.Fatal(err)
	}
	for range 1000 {
		var layers []merge.TypedLayer[node]
		for i := range random.IntN(5) {
			text := "NODE"
			for strings.Contains(text, "NODE") {
				var fields []string
				for _, choice := range choices {
					if n := random.IntN(len(choice) + 2); n < len(choice) {
						fields = append(fields, choice[n])
					}
				}
				text = strings.Replace(text, "NODE", "{"+strings.Join(fields, ", ")+"}", 1)
			}
			layers = append(layers, merge.TypedLayer[node]{Name: fmt.Sprint(i, text), Value: parse[*node](t, text)})
		}
		want, wantTrace, _ := typed.FoldTrees(layers...)
		got, trace, err := typed.Fold(layers...)
		if err != nil || !reflect.DeepEqual(got, want) || !reflect.DeepEqual(trace, wantTrace) {
			t.Fatalf("%v\ngot  %+v %v, %v\nwant %+v %v", layers, got, trace, err, want, wantTrace)
		}
	}
}

func TestTypedTrace(t *testing.T) {
	_, trace, _ := foldConfigs(t, parse[[]*config](t, `[{cpu: {min: 1, max: 2}, affinity: {a: 1}}, {reset: [cpu], cpu: {max: 3}}, {affinity: {}}]`)...)
	assertTrace(t, trace, `affinity a={"a":1} c={}`, `cpu.max a="2" b="3"`, `cpu.min a="1" b=null`)
}

func TestTypedFoldRefuses(t *testing.T) {
	cycle := &config{}
	cycle.Children = map[string]*config{"a": cycle, "b": cycle}
	for want, layer := range map[string]*config{
		`a: memroy: cannot reset an unknown field; did you mean "memory"?`: {Reset: []string{"memroy.min"}},

		"a: children.a.x: cannot reset":        {Reset: []string{"children.a.x"}},
		"a: affinity: cannot be reset in part": {Reset: []string{"affinity.a"}},
		"a: cpu: a path to reset has an empty": {Reset: []string{"cpu."}},
		"a: affinity: cannot be encoded":       {Affinity: &runtime.RawExtension{Raw: []byte("{SECRET")}},
		"a: children: is nested":               cycle,
	} {
		_, _, err := foldConfigs(t, layer)
		assertRefused(t, err, want)
	}
}

func TestNewTypedReportsEveryProblem(t *testing.T) {
	type bad struct {
		private  *int
		Func     func()
		Any      map[string]any `merge:"deep"`
		Bool     bool
		Quantity resource.Quantity
		Struct   *bounds
		Slice    []string
		Map      map[string]string
		Deep     *string                        `merge:"deep"`
		Typo     *string                        `merge:"atomc"`
		Set      []port                         `merge:"set"`
		Key      []port                         `merge:"key=name"`
		Items    []struct{ Name, Value string } `merge:"key=Name"`
		Twin     *int                           `json:"Bool"`
		Lone     *int                           `merge:"oneof=x"`
		Skipped  chan int                       `merge:"-"`
		Inlined  `merge:"atomic"`
	}
	_ = bad{}.private
	want := []string{
		"private: is not exported", "Func: has a type", "Any.*: has a type", "Bool: cannot tell zero from unset; make it a *bool",
		"Quantity: cannot tell", "Struct: is a struct; tag it", "Slice: is a slice; tag it", "Map: is a map; tag it",
		"Deep: is always replaced", "Typo: cannot have the option", "Set: has items that are not", "Key: has items without",
		"Items[*].Value: cannot tell", "Items: has items that cannot", "Bool: is the JSON name of two", "timeout: is in an inlined", "Lone: is the only",
	}
	_, err := merge.NewTyped[bad]()
	if err == nil || strings.Count(err.Error(), "\n") != len(want)-1 {
		t.Fatalf("want %d problems, got %v", len(want), err)
	}
	for _, problem := range want {
		if !strings.Contains(err.Error(), "merge_test.bad: "+problem) {
			t.Errorf("%q is missing in:\n%v", problem, err)
		}
	}
	_, err = merge.NewTyped[*config]()
	assertRefused(t, err, "*merge_test.config: must be a struct")
}

func BenchmarkTypedFold(b *testing.B) {
	const all = `{timeout: 30s, cpu: {min: 1, max: 2}, memory: {min: 1Gi, max: 2Gi}, extended: {gpu: 1}, class: fast, affinity: {nodeAffinity: {}},
		args: [a, b], plugins: [a], ports: [{number: 80, target: http, open: true}], labels: {a: a, b: b, c: c, d: d, e: e, f: f, g: g}}`
	const some = `{cpu: {max: 4}, memory: {max: 8Gi}, class: slow, labels: {a: x, b: x}}`
	typed, _ := merge.NewTyped[config]()
	for name, texts := range map[string][]string{"20+5+5 leaves": {all, some, some}, "20+20+20 leaves": {all, all, all}} {
		b.Run(name, func(b *testing.B) {
			layers := []merge.TypedLayer[config]{{Name: "defaults"}, {Name: "role"}, {Name: "group"}}
			for i, text := range texts {
				if err := yaml.Unmarshal([]byte(text), &layers[i].Value); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportAllocs()
			for b.Loop() {
				if _, trace, err := typed.Fold(layers...); err != nil || len(trace) != 20 {
					b.Fatal(len(trace), err)
				}
			}
		})
	}
}

func TestAtomicStructsAreTracedAsTheirJSON(t *testing.T) {
	type config struct {
		Strategy *appsv1.StatefulSetUpdateStrategy `json:"strategy" merge:"atomic"`
	}
	folder, err := merge.NewTyped[config]()
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`{}`, `{"type":"OnDelete"}`, `{"rollingUpdate":{}}`, `{"rollingUpdate":{"maxUnavailable":"10%"}}`, `{"rollingUpdate":{"partition":0}}`, `{"rollingUpdate":{"maxUnavailable":0}}`} {
		var layer config
		if err := json.Unmarshal([]byte(want), &layer.Strategy); err != nil {
			t.Fatal(err)
		}
		result, trace, err := folder.Fold(merge.TypedLayer[config]{Name: "user", Value: &layer})
		if err != nil {
			t.Fatal(err)
		}
		for _, value := range []any{result.Strategy, trace[0].Settings[0].Value} {
			if got, _ := json.Marshal(value); string(got) != want {
				t.Errorf("got %s, want %s", got, want)
			}
		}
	}
}
