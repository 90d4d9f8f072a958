package operator_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

// setUpTruce is setUp with a clock that stands still: the pause between two writes of a fight
// never ends.
func setUpTruce(t *testing.T) *fixture {
	t.Helper()
	f, now := setUp(t), time.Now()
	f.now = func() time.Time { return now }
	return f
}

// assertQuietAfterFight is quiet with a second attempt. The last write of a fight may come after its
// report, and AssertQuiet forgives no late write while the operator pauses.
func (f *fixture) assertQuietAfterFight() {
	f.Helper()
	if f.cluster.Unrest(f, f.name, f.ns) != "" {
		f.quiet()
	}
}

// created calls a function for each creation of a ConfigMap of that name, and counts them.
func (f *fixture) created(name string, do func(*corev1.ConfigMap)) *atomic.Int32 {
	f.Helper()
	w, err := f.Watch(f.Context(), &corev1.ConfigMapList{}, client.InNamespace(f.ns))
	if err != nil {
		f.Fatal(err)
	}
	n := &atomic.Int32{}
	go func() {
		for e := range w.ResultChan() {
			if cm, ok := e.Object.(*corev1.ConfigMap); ok && e.Type == watch.Added && cm.Name == name {
				n.Add(1)
				do(cm)
			}
		}
	}()
	f.Cleanup(w.Stop)
	return n
}

// warned waits for a Warning event with each of the texts.
func (f *fixture) warned(texts ...string) {
	f.Helper()
	armaturetest.Eventually(f, time.Minute, func() string {
		events := &eventsv1.EventList{}
		if err := f.List(f.Context(), events, client.InNamespace(f.ns)); err != nil {
			return err.Error()
		}
		var all strings.Builder
		for _, e := range events.Items {
			if e.Type == corev1.EventTypeWarning && e.Reason == "Contested" {
				fmt.Fprintln(&all, e.Note)
			}
		}
		for _, text := range texts {
			if !strings.Contains(all.String(), text) {
				return fmt.Sprintf("no event says %q, but\n%s", text, &all)
			}
		}
		return ""
	})
}

// Somebody deletes an object each time. The operator does not recreate it for ever, and the
// component is not healthy without it. An edit of the owner has an effect at once.
func TestAnObjectThatIsDeletedOnSight(t *testing.T) {
	f := setUpTruce(t)
	made := f.created("a", func(cm *corev1.ConfigMap) { _ = f.Delete(t.Context(), cm) }) // it may be gone
	f.run(configMaps, func(x *thing, _ *resource.Facts) ([]component.Component, error) {
		return []component.Component{holding(x, x.Name)}, nil
	})
	x := f.create("a", "one")
	const told = "ConfigMap a: somebody deletes it as soon as it is made"
	f.wait("a", "StoreReady False Blocked "+told)
	n := made.Load()
	if n != 6 {
		t.Errorf("it was made %d times, want 6", n)
	}
	f.wait("a", "Ready False Blocked")
	f.warned(told)
	f.assertQuietAfterFight()
	n = made.Load()
	f.edit(x, "two")
	f.eventually("made", func() string {
		if made.Load() == n {
			return "missing"
		}
		return "made"
	})
}

// Two versions of an operator run without a lease, and one makes what the other deletes.
// Neither goes on for ever, nor do they overwrite each other's status in turns.
func TestTwoVersionsWithoutALease(t *testing.T) {
	f := setUpTruce(t)
	made := f.created("added", func(*corev1.ConfigMap) {})
	version := func(names ...string) builder {
		return func(x *thing, _ *resource.Facts) ([]component.Component, error) {
			c := holding(x, "kept")
			for _, name := range names {
				c.Resources = append(c.Resources, holding(x, name).Resources...)
			}
			return []component.Component{c}, nil
		}
	}
	f.run(configMaps, version())
	f.run(configMaps, version("added"))
	f.create("a", "one")
	f.warned("ConfigMap added: ", "another instance", "(--lease-namespace)") // from the one that notices first
	f.assertQuietAfterFight()
	if n := made.Load(); n > 6 {
		t.Errorf("it was made %d times", n)
	}
}

// Text in the order of a Go map differs in each pass. The operator does not replace pods for
// ever, and names the field to the author.
func TestAnOperatorThatNeverRendersTheSame(t *testing.T) {
	f := setUpTruce(t)
	f.run(operator.Kinds{Owns: []object.Object{&corev1.ConfigMap{}, &appsv1.Deployment{}}}, func(x *thing, _ *resource.Facts) ([]component.Component, error) {
		options := map[string]string{}
		for n := range 40 {
			options[fmt.Sprint("OPTION_", n)] = "on"
		}
		file := holding(x, x.Name)
		labels := map[string]string{"app": x.Name}
		d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: x.Namespace, Name: x.Name}}
		d.Spec.Selector, d.Spec.Template.Labels = &metav1.LabelSelector{MatchLabels: labels}, labels
		c := corev1.Container{Name: "web", Image: "web"}
		text := ""
		for name, value := range options {
			text += name + "=" + value + "\n"
			c.Env = append(c.Env, corev1.EnvVar{Name: name, Value: value})
		}
		d.Spec.Template.Spec.Containers = []corev1.Container{c}
		d.Spec.Template.Annotations = map[string]string{"text": text}
		pods := component.Component{Name: "pods", Condition: "PodsReady", Resources: []component.Resource{resource.Manage(d)}}
		file.Resources = append(file.Resources, resource.Manage(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: x.Namespace, Name: "file"}, Data: map[string]string{"file": text}}))
		return []component.Component{file, pods}, nil
	})
	f.create("a", "one")
	f.warned("ConfigMap file: this operator itself renders data.file differently in each pass: sort what comes out of a map",
		"Deployment a: this operator itself renders spec.template.metadata.annotations.text, spec.template.spec.containers[name=web].env differently in each pass")
	d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: "a"}}
	if err := f.Get(t.Context(), client.ObjectKeyFromObject(d), d); err != nil || d.Generation > 12 {
		t.Errorf("generation %d, %v", d.Generation, err)
	}
	f.wait("a", "PodsReady True Healthy this operator itself renders")
	f.assertQuietAfterFight()
}

// An object name with a random part differs in each pass. The operator does not create and
// delete such objects for ever, and keeps what pods use.
func TestAnOperatorThatNamesAtRandom(t *testing.T) {
	f := setUpTruce(t)
	var n atomic.Int32
	f.run(configMaps, func(x *thing, _ *resource.Facts) ([]component.Component, error) {
		c := holding(x, fmt.Sprint("file-", n.Add(1)))
		pod := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: x.Namespace, Name: "pod"}, Data: map[string]string{"file": fmt.Sprint("file-", n.Load())}}
		c.Resources = append(c.Resources, resource.Manage(pod))
		return []component.Component{c}, nil
	})
	f.create("a", "one")
	f.wait("a", "StoreReady False Blocked this operator itself makes a ConfigMap of another name in each pass")
	f.assertQuietAfterFight()
	pod := f.configMap("pod")
	if err := f.Get(t.Context(), client.ObjectKeyFromObject(pod), pod); err != nil {
		t.Fatal(err)
	}
	if err := f.Get(t.Context(), client.ObjectKey{Namespace: f.ns, Name: pod.Data["file"]}, &corev1.ConfigMap{}); err != nil {
		t.Errorf("what the pod needs: %v", err)
	}
}
