package acceptance

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/compose/trait"
	"github.com/armature-go/armature/compose/workload"
)

func TestSamples(t *testing.T) {
	for _, name := range samples {
		objects, problems := build(t, registry, readSample(t, "platform"), readSample(t, name), withCRDs(t))
		if problems.Failed() {
			t.Error(problems.Text())
		}
		armaturetest.Golden(t, "testdata/"+name+".golden", problems.Text()+streamOf(t, objects))
	}
}

func TestServerAcceptsSamples(t *testing.T) {
	server, options := armaturetest.Server(t), withCRDs(t)
	server.InstallCRDs(t, crdFiles)
	c := server.Client(t)
	for _, name := range samples {
		objects, problems := build(t, registry, readSample(t, "platform"), readSample(t, name), options)
		must(t, problems.Err())
		for _, o := range objects {
			if o.GVK().Group == "volsync.backube" { // publishedCRDs lacks its definition
				continue
			}
			if err := apply(t, c, o, client.DryRunAll); err != nil {
				t.Errorf("%s: %s %s: %v", name, o.GVK().Kind, o.Name(), err)
			}
		}
	}
}

func TestOutputIgnoresOrderAndWorkers(t *testing.T) {
	var documents []string
	for _, name := range samples {
		documents = append(documents, strings.Split(readSample(t, name), "---\n")...)
	}
	documents = append(documents, application(`{name: last, type: worker, properties: {image: "a:1"}}`, ""))
	options, want, step := withCRDs(t), "", 1
	if testing.Short() {
		step = 37
	}
	for permutation := 0; permutation < 720; permutation += step {
		var order []string
		for left, n := slices.Clone(documents), permutation; len(left) > 0; {
			i := n % len(left)
			order, n = append(order, left[i]), n/len(left)
			left = slices.Delete(left, i, i+1)
		}
		for _, options.Workers = range []int{1, 16} {
			objects, problems := build(t, registry, readSample(t, "platform"), strings.Join(order, "---\n"), options)
			must(t, problems.Err())
			if got := streamOf(t, objects); want == "" {
				want = got
			} else if got != want {
				t.Fatalf("order %d with %d workers gives other output", permutation, options.Workers)
			}
		}
	}
}

func TestUnrelatedComponentChangesNothing(t *testing.T) {
	for _, name := range samples {
		text := readSample(t, name)
		before, _ := build(t, registry, readSample(t, "platform"), text, withCRDs(t))
		text = strings.ReplaceAll(text, "  components:\n", "  components:\n    - {name: unrelated, type: worker, properties: {image: 'a:1'}}\n")
		after, problems := build(t, registry, readSample(t, "platform"), text, withCRDs(t))
		must(t, problems.Err())
		others := slices.DeleteFunc(slices.Clone(after), func(o *compose.Object) bool { return o.Origin.Component == "unrelated" })
		if len(others) == len(after) || streamOf(t, others) != streamOf(t, before) {
			t.Errorf("%s: the other objects have changed", name)
		}
	}
}

func TestConfigMapKeepsSpelling(t *testing.T) {
	for _, text := range []string{"1.10", "1.0", "010", "1e3", "0x1F", "yes", "123456789012345678901234"} {
		objects, problems := input{traits: with("configmap", "name: a, data: {a: &a "+text+", b: *a}")}.build(t)
		must(t, problems.Err())
		if got := lint.Of(objects[len(objects)-1].Tree).Get("data").Map(); got["a"] != text || got["b"] != text {
			t.Errorf("%s became %v", text, got)
		}
	}
}

// damage replaces one field somewhere in the components of a document.
func damage(t *testing.T, random *rand.Rand, document string) (text, change string) {
	t.Helper()
	var tree map[string]any
	must(t, yaml.Unmarshal([]byte(document), &tree))
	var fields []lint.Value
	for depth := range 10 {
		fields = append(fields, lint.Of(tree).Select("spec.*.*.properties|traits.*"+strings.Repeat(".*", depth))...)
	}
	fields = slices.DeleteFunc(fields, func(v lint.Value) bool { return v.Key() == "" })
	values := []any{nil, "", "x", "Not valid!", "80", 0, -1, 70000, 1 << 40, 1.5, true, []any{}, []any{""}, []any{map[string]any{}}, map[string]any{}, map[string]any{"?": "?"}}
	field, value := fields[random.IntN(len(fields))], values[random.IntN(len(values))]
	field.Root().At(field.Path()[:len(field.Path())-1]).Map()[field.Key()] = value
	out, err := yaml.Marshal(tree)
	must(t, err)
	return string(out), fmt.Sprintf("%s = %#v", field.Path(), value)
}

// Either the build refuses a damaged document and says where, or the server accepts its objects.
func TestServerAcceptsWhatBuilds(t *testing.T) {
	server, options, rounds := armaturetest.Server(t), withCRDs(t), 3000
	if testing.Short() {
		rounds = 100
	}
	server.InstallCRDs(t, crdFiles)
	c, sent := server.Client(t), map[string]bool{}
	for _, name := range samples {
		random := rand.New(rand.NewPCG(1, 2))
		document, _, _ := strings.Cut(readSample(t, name), "---\n")
		for range rounds {
			text, change := damage(t, random, document)
			objects, problems := build(t, registry, readSample(t, "platform"), text, options)
			if problems.Failed() {
				if problems[0].Line == 0 {
					t.Errorf("%s: %s: no place: %s", name, change, problems.Text())
				}
				continue
			}
			for _, o := range objects {
				if key := fmt.Sprint(o.Tree); !sent[key] && o.GVK().Group != "volsync.backube" && (o.Origin.ComponentType != "passthrough" || o.Origin.Trait != "") {
					sent[key] = true
					if err := apply(t, c, o, client.DryRunAll); err != nil {
						t.Errorf("%s: %s: %v", name, change, err)
					}
				}
			}
		}
	}
}

func FuzzBuild(f *testing.F) {
	platform := readSample(f, "platform")
	for _, name := range samples {
		f.Add(readSample(f, name))
	}
	f.Fuzz(func(t *testing.T, text string) {
		if objects, problems := build(t, registry, platform, text, compose.Options{}); !problems.Failed() {
			streamOf(t, objects)
		}
	})
}

func TestGuide(t *testing.T) {
	const page, marker = "../../../docs/guides/workloads.md", "<!-- generated from the registry -->\n"
	prose, _, _ := strings.Cut(readFile(t, page), marker)
	var documents []string
	for _, block := range strings.Split(prose, "```yaml\n")[1:] {
		document, _, _ := strings.Cut(block, "```")
		documents = append(documents, document)
	}
	if objects, problems := build(t, registry, documents[1], documents[0], withCRDs(t)); len(problems) > 0 || len(objects) == 0 {
		t.Errorf("the example has %d objects: %s", len(objects), problems.Text())
	}
	var b strings.Builder
	own := compose.MustRegister(workload.Extension(), trait.Extension())
	for _, types := range [][]compose.About{own.Components(), own.Traits()} {
		shared := maps.Clone(types[0].Schema.Properties)
		for name := range shared {
			if slices.ContainsFunc(types, func(a compose.About) bool { return a.Schema.Properties[name].Description == "" }) {
				delete(shared, name)
			}
		}
		b.WriteString("\n| type | result | properties |\n|---|---|---|\n")
		row := func(name, summary string, fields []string, about compose.About) {
			for i, field := range fields {
				if p := about.Schema.Properties[field]; p.Required {
					fields[i] = "**" + field + "**"
				} else if p.Reserved {
					fields[i] = "*" + field + "*"
				}
			}
			fmt.Fprintf(&b, "| %s | %s | %s |\n", name, summary, strings.Join(fields, ", "))
		}
		row("all", "", slices.Sorted(maps.Keys(shared)), types[0])
		for _, a := range types {
			row("`"+a.Type+"`", a.Summary, slices.DeleteFunc(slices.Sorted(maps.Keys(a.Schema.Properties)), func(name string) bool { return shared[name].Description != "" }), a)
		}
	}
	armaturetest.Golden(t, page, prose+marker+b.String())
}
