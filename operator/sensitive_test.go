package operator_test

import (
	"encoding/hex"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/feature"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

// password generates a value that is no valid label, so that a server repeats it in its
// refusal.
func password(random io.Reader) ([]byte, error) {
	raw := make([]byte, 12)
	_, err := io.ReadFull(random, raw)
	return []byte("canary!" + hex.EncodeToString(raw)), err
}

// A generated password gets through a sensitive cell into another object, which the server
// refuses with the value in its response. The value appears nowhere.
func TestASensitiveValueIsNeverShown(t *testing.T) {
	f := setUp(t)
	spans := tracetest.NewInMemoryExporter()
	f.traces = sdktrace.NewTracerProvider(sdktrace.WithSyncer(spans))
	f.run(operator.Kinds{Owns: []object.Object{&corev1.Secret{}, &corev1.ConfigMap{}}}, func(x *thing, _ *resource.Facts) ([]component.Component, error) {
		cell := resource.NewCell[string]("password").Sensitive()
		return []component.Component{{Name: "store", Condition: "StoreReady", Resources: []component.Resource{
			resource.Manage(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: x.Namespace, Name: x.Name}}).
				GenerateOnce(resource.NewGenerator("data.password", password)).
				Extract(resource.Into(cell, func(s *corev1.Secret) (string, bool) { return string(s.Data["password"]), len(s.Data["password"]) > 0 })),
			resource.Manage(f.configMap(x.Name)).MutateUsing("use", feature.Gate{}, resource.Using(cell, func(c *corev1.ConfigMap, v string) error {
				if x.Spec.Value == "refused" {
					c.Labels = map[string]string{"password": v}
				}
				c.Data = map[string]string{"known": "yes"}
				return nil
			})),
		}}}, nil
	})
	x := f.create("a", "sound")
	f.wait("a", "StoreReady True Healthy")
	secret := &corev1.Secret{}
	if err := f.Get(t.Context(), client.ObjectKey{Namespace: f.ns, Name: "a"}, secret); err != nil {
		t.Fatal(err)
	}
	generated := string(secret.Data["password"])
	if !strings.HasPrefix(generated, "canary!") {
		t.Fatalf("the password is %q", generated)
	}
	f.quiet()
	f.edit(x, "refused")
	f.wait("a", "StoreReady False Invalid (redacted)")
	if err := f.Get(t.Context(), client.ObjectKey{Namespace: f.ns, Name: "a"}, x); err != nil {
		t.Fatal(err)
	}
	for _, c := range x.Status.Conditions {
		if strings.Contains(c.Message, generated) {
			t.Errorf("%s says %s", c.Type, c.Message)
		}
	}
	events := &eventsv1.EventList{}
	if err := f.List(t.Context(), events, client.InNamespace(f.ns)); err != nil {
		t.Fatal(err)
	}
	for _, e := range events.Items {
		if strings.Contains(e.Note, generated) {
			t.Errorf("an event says %s", e.Note)
		}
	}
	var traced []string
	for _, span := range spans.GetSpans() {
		text := fmt.Sprint(span.Name, span.Attributes, span.Status.Description)
		if strings.Contains(text, generated) {
			t.Errorf("a span says %s", text)
		}
		traced = append(traced, span.Name)
	}
	slices.Sort(traced)
	want := []string{"apply ConfigMap", "apply Secret", "component store", "reconcile Thing"}
	if got := slices.Compact(traced); !slices.Equal(got, want) {
		t.Errorf("there were spans %q, want %q", got, want)
	}
	f.edit(x, "sound")
	f.wait("a", "StoreReady True Healthy")
	if err := f.Get(t.Context(), client.ObjectKey{Namespace: f.ns, Name: "a"}, secret); err != nil || string(secret.Data["password"]) != generated {
		t.Errorf("the password has become another: %q (%v)", secret.Data["password"], err)
	}
}

// Commands do not print it either, although no cell is marked: neither in a URL that contains
// it, nor in messages of the author's code.
func TestAnswersHaveNoValuesOfSecrets(t *testing.T) {
	f := setUp(t)
	kinds := operator.Kinds{Owns: []object.Object{&corev1.Secret{}, &corev1.ConfigMap{}}, Reads: []object.Object{&corev1.Secret{}}}
	build := func(x *thing, facts *resource.Facts) ([]component.Component, error) {
		given, ok := resource.Fact[*corev1.Secret](facts, types.NamespacedName{Namespace: x.Namespace, Name: "given"})
		if ok && x.Spec.Value == "broken" {
			return nil, fmt.Errorf("there is no host in %q", given.Data["token"])
		}
		cell := resource.NewCell[string]("password")
		return []component.Component{{Name: "store", Condition: "StoreReady", Resources: []component.Resource{
			resource.Manage(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: x.Namespace, Name: x.Name}}).
				GenerateOnce(resource.NewGenerator("data.password", password)).
				Extract(resource.Into(cell, func(s *corev1.Secret) (string, bool) { return string(s.Data["password"]), len(s.Data["password"]) > 0 })),
			resource.Manage(f.configMap(x.Name)).MutateUsing("use", feature.Gate{}, resource.Using(cell, func(c *corev1.ConfigMap, v string) error {
				c.Data = map[string]string{"url": "https://admin:" + v + "@" + x.Spec.Value}
				return nil
			})),
		}}}, nil
	}
	if err := f.Create(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: "given"}, Data: map[string][]byte{"token": []byte("canary!given")}}); err != nil {
		t.Fatal(err)
	}
	stop := f.start(kinds, build)
	x := f.create("a", "here")
	f.wait("a", "StoreReady True Healthy")
	stop()
	for _, step := range []struct {
		value string
		asks  []string
		says  string
	}{
		{"there", []string{"plan thing/a", "plan thing/a -o json", "explain configmap/a", "explain configmap/a data -o json", "explain secret/a data.password"}, "(redacted)"},
		{"broken", []string{"plan thing/a", "explain thing/a"}, `there is no host in "(redacted)"`},
	} {
		f.edit(x, step.value)
		for _, ask := range step.asks {
			text, _ := f.answer(kinds, build, strings.Fields(ask)...)
			if strings.Contains(text, "canary") || !strings.Contains(text, step.says) {
				t.Errorf("%s says\n%s", ask, text)
			}
		}
	}
}

func TestPlanRedactsTheContentOfNewObjects(t *testing.T) {
	f := setUp(t)
	kinds := operator.Kinds{Owns: []object.Object{&corev1.Secret{}, &corev1.ConfigMap{}}, Reads: []object.Object{&corev1.Secret{}}}
	secret := func(name string) *corev1.Secret {
		return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: name}, StringData: map[string]string{"token": "canary!" + name}}
	}
	f.must(f.Create(t.Context(), secret("given")))
	f.create("x", "a")
	text, _ := f.answer(kinds, func(_ *thing, facts *resource.Facts) ([]component.Component, error) {
		given, ok := resource.Fact[*corev1.Secret](facts, types.NamespacedName{Namespace: f.ns, Name: "given"})
		if !ok {
			return nil, nil
		}
		return storeOf(
			resource.Manage(secret("new")).GenerateOnce(resource.NewGenerator("data.password", password)),
			resource.Manage(holdingMap(f, "url", "https://admin:"+string(given.Data["token"])+"@db")),
		), nil
	}, "plan", "thing/x")
	if strings.Contains(text, "canary") || strings.Contains(text, "Y2FuYXJ5") || !strings.Contains(text, "token: (redacted)") || !strings.Contains(text, "admin:(redacted)@db") {
		t.Errorf("the plan is\n%s", text)
	}
}
