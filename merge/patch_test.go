package merge_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/merge"
)

// parseLayers converts YAML to layers named a, b, c.
func parseLayers(texts ...string) []merge.RawLayer {
	var layers []merge.RawLayer
	for i, text := range texts {
		data, err := yaml.YAMLToJSON([]byte(text))
		if err != nil {
			panic(err)
		}
		layers = append(layers, merge.RawLayer{Name: string(rune('a' + i)), JSON: data})
	}
	return layers
}

func inContainer(fields string) string { return "{containers: [{name: c, " + fields + "}]}" }

var podPatches = []struct{ name, base, patch, want string }{
	{"containers survive", inContainer(`image: a`), `{hostname: h}`, `{hostname: h, containers: [{name: c, image: a}]}`},
	{"null", `{hostname: h, nodeSelector: {a: a}}`, `{hostname: null, nodeSelector: {a: null, b: null}}`, `{}`},
	{"delete items", `{containers: [{name: a}, {name: b}], volumes: [{name: v}]}`, `{containers: [{name: a, $patch: delete}], volumes: [{name: v, $patch: delete}]}`, `{containers: [{name: b}]}`},
	{"delete an object", inContainer(`livenessProbe: {exec: {}}`), inContainer(`livenessProbe: {$patch: delete}`), inContainer(``)},
	{"replace a list", `{volumes: [{name: a}]}`, `{volumes: [{name: b}, {$patch: replace}]}`, `{volumes: [{name: b}]}`},
	{"replace a list without a key", `{tolerations: [{key: a}]}`, `{tolerations: [{$patch: replace}, {key: b}]}`, `{tolerations: [{key: b}]}`},
	{"replace an item", `{containers: [{name: c, image: a}, {name: d}]}`, inContainer(`$patch: replace, tty: true`), `{containers: [{name: c, tty: true}, {name: d}]}`},
	{"replace a map", `{nodeSelector: {a: a}}`, `{nodeSelector: {$patch: replace, b: b, c: null}}`, `{nodeSelector: {b: b}}`},
	{"directives over nothing", `{}`, `{nodeSelector: {$patch: replace, b: b}, volumes: [{name: v, $patch: delete}]}`, `{nodeSelector: {b: b}}`},
	{"directives in a new item", `{containers: [{name: b}]}`, inContainer(`env: [{name: A, $patch: delete}], resources: {limits: {cpu: null}}`), `{containers: [{name: b}, {name: c}]}`},
	{"retain keys", `{nodeSelector: {a: a, b: b}}`, `{nodeSelector: {$retainKeys: [b]}}`, `{nodeSelector: {b: b}}`},
	{"delete scalars", inContainer(`args: [a, b]`), inContainer(`$deleteFromPrimitiveList/args: [a]`), inContainer(`args: [b]`)},
	{"new items follow", inContainer(`env: [{name: A}, {name: B}]`), inContainer(`env: [{name: C}, {name: B}, {name: A}]`), inContainer(`env: [{name: A}, {name: B}, {name: C}]`)},
	{"set the order", `{initContainers: [{name: a}]}`, `{initContainers: [{name: b}], $setElementOrder/initContainers: [{name: b}, {name: a}]}`, `{initContainers: [{name: b}, {name: a}]}`},
	{"a repeated key of the base", inContainer(`ports: [{containerPort: 1}, {containerPort: 1}]`), inContainer(`ports: [{containerPort: 1, name: a}]`), inContainer(`ports: [{containerPort: 1, name: a}, {containerPort: 1}]`)},
	{"volume source", `{volumes: [{name: v, secret: {}}]}`, `{volumes: [{name: v, emptyDir: {}}]}`, `{volumes: [{name: v, emptyDir: {}}]}`},
	{"env value", inContainer(`env: [{name: A, valueFrom: {}}]`), inContainer(`env: [{name: A, value: ""}]`), inContainer(`env: [{name: A}]`)},
	{"env source", inContainer(`env: [{name: A, valueFrom: {fieldRef: {}}}]`), inContainer(`env: [{name: A, valueFrom: {secretKeyRef: {}}}]`), inContainer(`env: [{name: A, valueFrom: {secretKeyRef: {}}}]`)},
	{"probe handler", inContainer(`startupProbe: {exec: {}, periodSeconds: 3}`), inContainer(`startupProbe: {grpc: {port: 1}}`), inContainer(`startupProbe: {grpc: {port: 1}, periodSeconds: 3}`)},
	{"lifecycle handler", inContainer(`lifecycle: {preStop: {exec: {}}}`), inContainer(`lifecycle: {preStop: {sleep: {}}}`), inContainer(`lifecycle: {preStop: {sleep: {}}}`)},
}

func TestPatch(t *testing.T) {
	inCronJob := func(spec string) string { return "{spec: {jobTemplate: {spec: {template: {spec: " + spec + "}}}}}" }
	for _, c := range podPatches {
		t.Run(c.name, func(t *testing.T) {
			base := parse[*corev1.PodSpec](t, c.base)
			got, _, err := merge.Patch(base, parseLayers(c.patch, "null")...)
			assertEqual(t, parse[corev1.PodSpec](t, c.want), got, err)
			assertEqual(t, parse[corev1.PodSpec](t, c.base), base, nil)

			job, _, err := merge.PatchObject(parse[*batchv1.CronJob](t, inCronJob(c.base)), parseLayers(inCronJob(c.patch))...)
			assertEqual(t, parse[batchv1.CronJob](t, inCronJob(c.want)), job, err)
		})
	}
}

var badPodPatches = []struct{ patch, want string }{
	{`{"hostName": null}`, `hostName: unknown field; did you mean "hostname"?`},
	{`{"tolerations": [{"kye": "SECRET"}]}`, "tolerations[0].kye: unknown field"},
	{`{"priority": "SECRET"}`, "priority: must be a 32-bit integer"},
	{`{"priority": 3000000000}`, "priority: must be a 32-bit integer"},
	{`{"priority": 1e999}`, "has a number that is out of range"},
	{`{"overhead": {"cpu": "SECRET"}}`, "overhead.cpu: must be a quantity"},
	{`{"overhead": {"cpu": "1e-999999999"}}`, "overhead.cpu: must be a quantity"},
	{`{"affinity": []}`, "affinity: must be an object"},
	{`{"volumes": {}}`, "volumes: must be a list"},
	{`{"volumes": [null]}`, "volumes[0]: is null"},
	{`{"volumes": [{"$patch": "delete"}]}`, "volumes[0]: has no name"},
	{`{"volumes": [{"name": "v"}, {"name": "v"}]}`, "volumes[name=v]: is in the list twice"},
	{`{"volumes": [{"name": "v", "name": "w"}]}`, "volumes[0].name: is in the object twice"},
	{`{"volumes": [{"name": "v", "emptyDir": {}, "secret": {}}]}`, "volumes[name=v]: sets emptyDir and secret"},
	{`{"tolerations": [{"$patch": "delete"}]}`, "tolerations[0]: cannot be deleted"},
	{`{"$patch": ["SECRET"]}`, "$patch: must be delete or replace"},
	{`{"$patch": "delete"}`, "$patch: cannot delete the whole object"},
	{`{"$retainKeys": [{}]}`, "$retainKeys: must be a list of field names"},
	{`{"$retainKeys": ["volums"]}`, "$retainKeys.volums: unknown field"},
	{`{"$retainKeys": [], "hostname": "h"}`, "$retainKeys: must list hostname"},
	{`{"$setElementOrder/hostname": []}`, "$setElementOrder/hostname: must name a list"},
	{`{"$setElementOrder/volumes": [{}]}`, "$setElementOrder/volumes: must list scalars"},
	{`{"$deleteFromPrimitiveList/volumes": []}`, "$deleteFromPrimitiveList/volumes: must name a list of scalars"},
	{`{SECRET`, "is not valid JSON; correct it at byte 2"},
	{`[]`, "must be an object"},
}

func TestPatchRefuses(t *testing.T) {
	for _, c := range badPodPatches {
		_, _, err := merge.Patch[corev1.PodSpec](nil, merge.RawLayer{Name: "role", JSON: []byte(c.patch)}, merge.RawLayer{Name: "group", JSON: []byte("{}")})
		assertRefused(t, err, "role: "+c.want)
	}
	_, _, err := merge.PatchObject((*corev1.Pod)(nil))
	assertRefused(t, err, "base: must be a pointer")
}

func TestPatchTrace(t *testing.T) {
	base := parse[*corev1.PodSpec](t, `{hostname: h, nodeName: untouched, volumes: [{name: v, emptyDir: {}}]}`)
	got, trace, err := merge.Patch(base, parseLayers(`{hostname: i, containers: [{name: c}]}`, `{hostname: j, volumes: [{name: v, $patch: delete}]}`)...)
	assertEqual(t, parse[corev1.PodSpec](t, `{hostname: j, nodeName: untouched, containers: [{name: c}]}`), got, err)
	assertTrace(t, trace, `containers[name=c].name a="c"`, `hostname base="h" a="i" b="j"`, "volumes[name=v].emptyDir base={} b=null", `volumes[name=v].name base="v" b=null`)
}

func TestPatchWithoutLayersCopies(t *testing.T) {
	base := parse[*corev1.PodSpec](t, inContainer(""))
	got, _, err := merge.Patch(base, merge.RawLayer{Name: "empty"})
	assertEqual(t, base, got, err)
	if &got.Containers[0] == &base.Containers[0] {
		t.Error("the result shares memory with the base")
	}
}

func TestPatchUnstructured(t *testing.T) {
	base := parse[*unstructured.Unstructured](t, `{kind: K, spec: {a: 1, b: 2, l: [{name: a}]}}`)
	got, trace, err := merge.PatchObject(base, parseLayers(`{spec: {a: null, l: [{name: b}]}}`)...)
	assertEqual(t, parse[any](t, `{kind: K, spec: {b: 2, l: [{name: b}]}}`), got, err)
	assertTrace(t, trace, "spec.a base=1 a=null", `spec.l base=[{"name":"a"}] a=[{"name":"b"}]`)
	_, _, err = merge.PatchObject(base, parseLayers(`{spec: {l: [{$patch: delete}]}}`)...)
	assertRefused(t, err, "a: spec.l[0].$patch: works only where")
}

func generatePod(random *rand.Rand) *corev1.Pod {
	pickNames := func() (names []string) {
		for _, n := range random.Perm(4)[:random.IntN(4)] {
			names = append(names, fmt.Sprint("n", n))
		}
		return names
	}
	pod := &corev1.Pod{}
	pod.Finalizers, pod.Labels = pickNames(), map[string]string{}
	slices.Sort(pod.Finalizers) // apimachinery makes no patch if only their order differs
	for _, name := range pickNames() {
		container := corev1.Container{Name: name, Args: pickNames()}
		for _, variable := range pickNames() {
			container.Env = append(container.Env, []corev1.EnvVar{{Name: variable, Value: name}, {Name: variable, ValueFrom: &corev1.EnvVarSource{}}}[random.IntN(2)])
		}
		source := []corev1.VolumeSource{{EmptyDir: &corev1.EmptyDirVolumeSource{}}, {Secret: &corev1.SecretVolumeSource{SecretName: name}}}[random.IntN(2)]
		pod.Labels[name] = strings.Join(pickNames(), "")
		pod.Spec.Containers = append(pod.Spec.Containers, container)
		pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: name, VolumeSource: source})
	}
	return pod
}

// The patch that apimachinery computes between two pods turns the one into the other.
func TestPatchAgreesWithAPIMachinery(t *testing.T) {
	var patches strings.Builder
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		from, to := generatePod(random), generatePod(random)
		patch, err := strategicpatch.CreateTwoWayMergePatch([]byte(encode(from)), []byte(encode(to)), from)
		if err != nil {
			t.Fatal(err)
		}
		patches.Write(patch)
		if got, _, err := merge.Patch(from, merge.RawLayer{JSON: patch}); err != nil || encode(got) != encode(to) {
			t.Fatalf("seed %d: %v\npatch %s\ngot  %s\nwant %s", seed, err, patch, encode(got), encode(to))
		}
	}
	for _, directive := range []string{"null", "$patch", "$retainKeys", "$setElementOrder", "$deleteFromPrimitiveList"} {
		if !strings.Contains(patches.String(), directive) {
			t.Errorf("no patch has %s", directive)
		}
	}
}

// assertShortcutAgrees compares Patch, which converts only the fields that a patch names, with
// PatchObject, which converts all.
func assertShortcutAgrees(t *testing.T, base *corev1.Pod, specPatch []byte) {
	t.Helper()
	layer := merge.RawLayer{Name: "group", JSON: fmt.Appendf(nil, `{"spec":%s}`, specPatch)}
	got, gotTrace, gotErr := merge.Patch(base, layer)
	want, wantTrace, wantErr := merge.PatchObject(base, layer)
	if got, want := encode([]any{got, gotTrace, fmt.Sprint(gotErr)}), encode([]any{want, wantTrace, fmt.Sprint(wantErr)}); got != want {
		t.Errorf("patch %s\ngot  %s\nwant %s", layer.JSON, got, want)
	}
}

func FuzzPatch(f *testing.F) {
	for _, c := range podPatches {
		layers := parseLayers(c.base, c.patch)
		f.Add(layers[0].JSON, layers[1].JSON)
	}
	for _, c := range badPodPatches {
		f.Add([]byte(nil), []byte(c.patch))
	}
	f.Fuzz(func(t *testing.T, role, group []byte) {
		layers := []merge.RawLayer{{Name: "role", JSON: role}, {Name: "group", JSON: group}}
		pod, _, podErr := merge.Patch(&corev1.PodSpec{}, layers...)
		assertShortcutAgrees(t, generatePod(rand.New(rand.NewPCG(uint64(len(role)), 0))), group)
		object, _, objectErr := merge.PatchObject(&unstructured.Unstructured{}, layers...)
		for _, err := range []error{podErr, objectErr} {
			if refusal, ok := errors.AsType[*merge.Error](err); err != nil && (!ok || strings.HasPrefix(refusal.Problem, "the result")) {
				t.Errorf("the checks missed a bad layer: %v", err)
			}
		}
		if text := encode([]any{pod, object}); strings.Contains(text, `{"$patch":`) {
			t.Errorf("a directive leaks: %s", text)
		}
	})
}

func FuzzReset(f *testing.F) {
	f.Add("children.a.b.labels.c.d")
	f.Fuzz(func(t *testing.T, path string) {
		got, _, err := foldConfigs(t, &config{Children: map[string]*config{"a.b": {}}}, &config{Reset: []string{path}}, &config{Reset: []string{"children"}})
		if err == nil {
			assertEqual(t, config{}, got, nil)
		}
	})
}
