package apply_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/armature-go/armature/apply"
	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

func (f *fixture) yaml(text string) *unstructured.Unstructured {
	f.Helper()
	u := &unstructured.Unstructured{}
	f.must(yaml.Unmarshal([]byte(text), &u.Object))
	u.SetNamespace(f.ns)
	return u
}

const claim = `volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}],`

// nodePorts counts the ports that tests choose, from those 86 that the server assigns last.
var nodePorts atomic.Int32

// Notes say in every pass, without a request, which fields cannot be changed. All others are changed.
func TestImmutableFieldsStayWithANote(t *testing.T) {
	f := setUp(t)
	port := fmt.Sprint(30000 + nodePorts.Add(1)%86)
	service := `{apiVersion: v1, kind: Service, metadata: {name: s}, spec: {%s}}`
	job := `{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {suspend: false, parallelism: %s, template: {spec: {restartPolicy: Never, nodeSelector: {no: where}, containers: [{name: main, image: "%s"}]}}}}`
	for _, tt := range []struct {
		name        string
		first, then *unstructured.Unstructured
		told        string // with the path and both values; empty if nothing is
		changed     string // path=value of what changes all the same
	}{
		{
			"a StatefulSet's service", f.workload("StatefulSet", "a", "serviceName: old,", "", ""), f.workload("StatefulSet", "a", "serviceName: new, replicas: 0,", "", ""),
			"spec.serviceName cannot be changed and stays old; new is desired", "spec.replicas=0",
		},
		{
			"its claims", f.workload("StatefulSet", "b", claim, "", ""), f.workload("StatefulSet", "b", strings.Replace(claim, "1Gi", "2Gi", 1)+"replicas: 0,", "", ""),
			"spec.volumeClaimTemplates cannot be changed and stays as it is; something else is desired", "spec.replicas=0",
		},
		{
			"a Deployment's selector", f.workload("Deployment", "c", "replicas: 0,", "", ""),
			f.yaml(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: c}, spec: {replicas: 0, paused: true, selector: {matchLabels: {a: other}}, template: {metadata: {labels: {a: other}}, spec: {containers: [{name: main, image: "x:1"}]}}}}`),
			`spec.selector cannot be changed and stays {"matchLabels":{"a":"b"}}; {"matchLabels":{"a":"other"}} is desired`, "spec.paused=true",
		},
		{
			"a Job that was started", f.yaml(fmt.Sprintf(job, "1", "x:1")), f.yaml(fmt.Sprintf(job, "2", "y:1")),
			"spec.template.spec.containers[name=main].image cannot be changed and stays x:1; y:1 is desired", "spec.parallelism=2",
		},
		{
			"a Service that is renamed keeps its node port", f.yaml(fmt.Sprintf(service, `type: NodePort, ports: [{name: http, port: 80, nodePort: `+port+`}]`)), f.yaml(fmt.Sprintf(service, `type: NodePort, ports: [{name: web, port: 80}]`)),
			"", "spec.ports=[map[name:web nodePort:" + port + " port:80 protocol:TCP targetPort:80]]",
		},
		{
			"a sealed ConfigMap", f.yaml(`{apiVersion: v1, kind: ConfigMap, metadata: {name: m}, immutable: true, data: {k: a}}`), f.yaml(`{apiVersion: v1, kind: ConfigMap, metadata: {name: m, labels: {x: z}}, immutable: true, data: {k: b}}`),
			"data.k cannot be changed and stays a; b is desired", "metadata.labels.x=z",
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := &writes{Client: f.WithWatch}
			a := apply.New(w, otherController, apply.Options{APIReader: f.WithWatch})
			_, err := a.Apply(t.Context(), f.owner, "store", tt.first)
			f.must(err)
			f.eventuallyStarted(tt.first)
			_, err = a.Apply(t.Context(), f.owner, "store", tt.then)
			f.must(err)
			w.n = 0
			for _, again := range []*apply.Applier{a, apply.New(w, otherController, apply.Options{APIReader: f.WithWatch})} {
				res, err := again.Apply(t.Context(), f.owner, "store", tt.then)
				f.must(err)
				var notes []string
				for _, n := range res.Notes {
					notes = append(notes, n.Message)
				}
				if got := strings.Join(notes, "\n"); !strings.HasPrefix(got, tt.told) || tt.told == "" && got != "" || len(res.Ignored) != len(notes) {
					t.Errorf("told is\n%s\nwant\n%s", got, tt.told)
				}
				if res.Op != object.OpNone || w.n != 0 {
					t.Errorf("at rest: %q, %d writes", res.Op, w.n)
				}
				path, want, _ := strings.Cut(tt.changed, "=")
				got, _, _ := unstructured.NestedFieldNoCopy(res.Live.(*unstructured.Unstructured).Object, strings.Split(path, ".")...)
				if fmt.Sprint(got) != want {
					t.Errorf("%s is %v, want %s", path, got, want)
				}
			}
		})
	}
}

// eventuallyStarted waits until a Job has been started.
func (f *fixture) eventuallyStarted(obj *unstructured.Unstructured) {
	f.Helper()
	if obj.GetKind() != "Job" {
		return
	}
	armaturetest.Eventually(f, time.Minute, func() string {
		live := obj.DeepCopy()
		f.must(f.Get(f.Context(), client.ObjectKeyFromObject(obj), live))
		if _, started, _ := unstructured.NestedString(live.Object, "status", "startTime"); !started {
			return "it is not started"
		}
		return ""
	})
}

// The server may accept a change later, although the desired state stays the same.
func TestFieldsThatBecomeMutableAreChanged(t *testing.T) {
	f := setUp(t)
	claim := func(size string) *unstructured.Unstructured {
		return f.yaml(`{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: c}, spec: {storageClassName: none, accessModes: [ReadWriteOnce], resources: {requests: {storage: ` + size + `}}}}`)
	}
	c := &claims{Client: f.WithWatch}
	asked := &counted{Client: c}
	a := apply.New(asked, otherController, apply.Options{APIReader: c})
	pass := func(size string) (apply.Result, error) {
		asked.applies = 0
		return a.Apply(t.Context(), f.owner, "store", claim(size))
	}
	_, err := pass("1Gi")
	f.must(err)
	for range 2 {
		res, err := pass("2Gi")
		if err != nil || len(res.Ignored) != 1 || res.Ignored[0].Path != "spec.resources.requests.storage" || res.Ignored[0].Live != "1Gi" {
			t.Fatalf("an unbound claim: %v, %v", res.Ignored, err)
		}
	}
	c.bound = true
	if _, err := pass("2Gi"); err == nil || condition.IsWait(err) || asked.applies == 0 {
		t.Errorf("a bound claim: %v after %d applies, want what the server says about growing it", err, asked.applies)
	}
}

// claims is a client that shows claims as bound, and as changed, from some time on.
type claims struct {
	client.Client

	bound bool
}

func (c *claims) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	err := c.Client.Get(ctx, key, obj, opts...)
	if pvc, ok := obj.(*corev1.PersistentVolumeClaim); ok && c.bound && err == nil {
		pvc.Status.Phase = corev1.ClaimBound
		pvc.ResourceVersion += "0"
	}
	return err
}

// An object that cannot be changed is recreated only if its author says so.
func TestRecreateIsAnOptIn(t *testing.T) {
	f := setUp(t)
	then := f.yaml(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: d}, spec: {replicas: 0, selector: {matchLabels: {a: other}}, template: {metadata: {labels: {a: other}}, spec: {containers: [{name: main, image: "x:1"}]}}}}`)
	first := f.apply(f.workload("Deployment", "d", "replicas: 0,", "", ""), object.OpCreated)
	cold := apply.New(f.WithWatch, otherController, apply.Options{}) // a process that ended before it got to do it
	_, err := cold.Apply(t.Context(), f.owner, "store", then, object.ApplyOptions{Recreate: true})
	if !condition.IsWait(err) || !strings.Contains(err.Error(), "recreated, because spec.selector cannot be changed") {
		t.Fatalf("got %v, want a wait", err)
	}
	armaturetest.Eventually(t, time.Minute, func() string {
		res, err := f.applier.Apply(t.Context(), f.owner, "store", then, object.ApplyOptions{Recreate: true})
		if condition.IsWait(err) {
			return err.Error()
		}
		f.must(err)
		if res.Live.GetUID() == first.GetUID() || len(res.Ignored) > 0 {
			return "it is the old one"
		}
		return ""
	})
	if err := f.Get(t.Context(), client.ObjectKeyFromObject(then), then); apierrors.IsNotFound(err) {
		t.Error("it was not recreated")
	}
}

func TestAVolumeIsNotRecreatedToRemoveItsAttributesClass(t *testing.T) {
	f := setUp(t)
	how := object.ApplyOptions{Recreate: true, Ownership: object.Tracked}
	for ignored, class := range []string{"volumeAttributesClassName: gold,", ""} {
		volume := f.yaml(fmt.Sprintf(`{apiVersion: v1, kind: PersistentVolume, metadata: {name: %s}, spec: {%s
  storageClassName: unused, accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, csi: {driver: disks.example.com, volumeHandle: one}}}`, f.ns, class))
		volume.SetNamespace("")
		res, err := f.applier.Apply(t.Context(), f.owner, "store", volume, how)
		if err != nil || len(res.Ignored) != ignored {
			t.Fatalf("with %q: error %v, ignored %v", class, err, res.Ignored)
		}
	}
}

// A field that a webhook rewrites each time is no reason to recreate an object: the Job would run again in every
// process, for ever.
func TestAnObjectThatWouldBeTheSameIsNotRecreated(t *testing.T) {
	f := setUp(t)
	for _, text := range []string{
		`{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicy, metadata: {name: NAME}, spec: {
  matchConstraints: {
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: NAME}},
    resourceRules: [{apiGroups: [batch], apiVersions: [v1], operations: [CREATE], resources: [jobs]}]},
  reinvocationPolicy: Never,
  mutations: [{patchType: JSONPatch, jsonPatch: {
    expression: '[JSONPatch{op: "replace", path: "/spec/template/spec/containers/0/image", value: "mirror.example/x:1"}]'}}]}}`,
		`{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, metadata: {name: NAME}, spec: {policyName: NAME}}`,
	} {
		policy := f.yaml(strings.ReplaceAll(text, "NAME", f.ns))
		policy.SetNamespace("")
		f.must(f.Create(t.Context(), policy))
		t.Cleanup(func() { f.must(f.Delete(context.WithoutCancel(t.Context()), policy)) })
	}
	job := func(restart string) *unstructured.Unstructured {
		return f.yaml(fmt.Sprintf(`{apiVersion: batch/v1, kind: Job, metadata: {name: migrate}, spec: {template: {spec: {restartPolicy: %s, containers: [{name: main, image: "x:1"}]}}}}`, restart))
	}
	armaturetest.Eventually(t, time.Minute, func() string { // the server comes to know the policy
		probe := job("Never")
		f.must(f.Create(t.Context(), probe, client.DryRunAll))
		if strings.Contains(fmt.Sprint(probe.Object), "mirror.example") {
			return ""
		}
		return "the image is not changed"
	})
	first, err := f.applier.Apply(t.Context(), f.owner, "store", job("Never"), object.ApplyOptions{Recreate: true})
	f.must(err)
	for range 2 {
		cold := apply.New(f.WithWatch, otherController, apply.Options{})
		for range 2 {
			plan, err := cold.Plan(t.Context(), f.owner, "store", job("Never"), object.ApplyOptions{Recreate: true})
			f.must(err)
			if plan.Op != object.OpNone {
				t.Errorf("the plan is %s", plan.Op)
			}
			res, err := cold.Apply(t.Context(), f.owner, "store", job("Never"), object.ApplyOptions{Recreate: true})
			f.must(err)
			if res.Op != object.OpNone || res.Live.GetUID() != first.Live.GetUID() || len(res.Notes) > 0 {
				t.Errorf("got %s, %v", res.Op, res.Notes)
			}
		}
	}
	if _, err := f.applier.Apply(t.Context(), f.owner, "store", job("OnFailure"), object.ApplyOptions{Recreate: true}); !condition.IsWait(err) {
		t.Errorf("another restart policy: %v, want it recreated", err)
	}
}

// A row of the kind table says which fields of a custom resource cannot be changed, and they stay like those of
// built-in kinds. Without the row there is only the server's refusal.
func TestImmutableFieldsOfACustomResource(t *testing.T) {
	f := setUp(t)
	gadget := func(name, engine, text string) *unstructured.Unstructured {
		return f.yaml(fmt.Sprintf(`{apiVersion: test.armature.dev/v1, kind: Gadget, metadata: {name: %s}, spec: {engine: %s, text: %s}}`, name, engine, text))
	}
	f.apply(gadget("g", "steam", "a"), object.OpCreated)
	_, err := f.applier.Apply(t.Context(), f.owner, "store", gadget("g", "diesel", "b"))
	if !condition.IsInvalid(err) || !strings.Contains(err.Error(), "spec.engine") {
		t.Errorf("without a row: %v, want an InvalidError that names the field", err)
	}
	row := kind.Kind{GVK: gadget("", "", "").GroupVersionKind(), Immutable: []string{"spec.engine"}}
	told := apply.New(f.WithWatch, otherController, apply.Options{Kinds: kind.Builtin().With(row)})
	for _, want := range []object.Op{object.OpUpdated, object.OpNone} {
		res, err := told.Apply(t.Context(), f.owner, "store", gadget("g", "diesel", "b"))
		f.must(err)
		const note = "spec.engine cannot be changed and stays steam; diesel is desired"
		if res.Op != want || len(res.Notes) != 1 || res.Notes[0].Message != note {
			t.Errorf("got %s and %v, want %s and %q", res.Op, res.Notes, want, note)
		}
		live := res.Live.(*unstructured.Unstructured).Object["spec"].(map[string]any)
		if live["engine"] != "steam" || live["text"] != "b" {
			t.Errorf("the live object has %v", live)
		}
	}
}

// A typed object that was read as protobuf lacks the kind of its claim templates. That is no difference.
func TestTypedClaimTemplatesAreNoDifference(t *testing.T) {
	f := setUp(t)
	for _, replicas := range []int{0, 1} {
		res, err := f.applier.Apply(t.Context(), f.owner, "store", f.set("db", replicas, "data=1Gi"))
		if err != nil || len(res.Ignored) > 0 {
			t.Errorf("%d replicas: %v, %v", replicas, res.Ignored, err)
		}
	}
}

// The server fills an empty spec with defaults that cannot be changed. They do not become ours.
func TestAnEmptySpecClaimsNoDefaults(t *testing.T) {
	f := setUp(t)
	f.owner = f.clusterOwner()
	driver := f.yaml(`{apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: ` + f.ns + `}, spec: {}}`)
	driver.SetNamespace("")
	f.apply(driver, object.OpCreated)
	driver.SetLabels(map[string]string{"a": "b"})
	if fields := fmt.Sprint(f.apply(driver, object.OpUpdated).GetManagedFields()); !strings.Contains(fields, `"f:spec":{}`) {
		t.Errorf("we own more than an empty spec: %s", fields)
	}
}
