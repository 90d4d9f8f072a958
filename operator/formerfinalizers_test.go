package operator_test

import (
	"context"
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/internal/cli"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

// optionsFor describes an operator for things that makes ConfigMaps.
func (f *fixture) optionsFor(build builder) operator.Options {
	return operator.Options{Name: f.name, Scheme: []func(*runtime.Scheme) error{addThings}, Controllers: []operator.Controller{operator.For(build, configMaps)}}
}

// runOptions runs an operator until the test ends.
func (f *fixture) runOptions(opts operator.Options, settings operator.Settings) {
	ctx, cancel := context.WithCancel(f.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := operator.Run(ctx, opts, settings); err != nil {
			f.Error(err)
		}
	})
	f.Cleanup(func() { cancel(); running.Wait() })
}

func TestFormerFinalizers(t *testing.T) {
	f := setUp(t)
	other := f.cluster.Namespace(t)
	opts := f.optionsFor(func(x *thing, facts *resource.Facts) ([]component.Component, error) {
		if x.Spec.Value == "tracks" {
			return []component.Component{{Name: "far", Condition: "FarReady", Resources: []component.Resource{resource.Manage(cm(other, x.Name, "")).Tracked()}}}, nil
		}
		return storeOrError(x, facts)
	})
	opts.FormerFinalizers = []string{"example.com/old", "example.com/older"}
	const foreign = "example.com/foreign"
	things := map[string]*thing{}
	for _, name := range []string{"plain", "tracks", "deleted", "error"} {
		things[name] = &thing{
			ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: name, Finalizers: []string{"example.com/old", foreign, "example.com/older"}},
			Spec:       thingSpec{Value: name},
		}
		f.must(f.Create(t.Context(), things[name]))
	}
	f.must(f.Delete(t.Context(), things["deleted"]))
	for _, arg := range []string{"thing/plain", "thing/tracks"} {
		plan, stderr, exit := operator.Ask(t.Context(), opts, "plan", arg, "-n", f.ns, "--kubeconfig", f.cluster.Kubeconfig())
		if exit != cli.Changes || !contains(plan, "- example.com/old, example.com/older") {
			t.Errorf("plan %s ends with %d:\n%s%s", arg, exit, plan, stderr)
		}
	}

	cfg, _ := f.bound(opts, "--namespaces", f.ns+","+other)
	f.runOptions(opts, operator.Settings{Config: cfg, Namespaces: []string{f.ns, other}})
	f.eventually(foreign, f.finalizers("plain"))
	f.eventually(foreign, f.finalizers("deleted"))
	f.eventually(foreign+" armature.dev/"+f.name, f.finalizers("tracks"))
	f.wait("tracks", "Ready True Healthy")
	f.wait("error", "Ready False Error")
	f.eventually("example.com/old "+foreign+" example.com/older", f.finalizers("error")) // it may need one
	for _, name := range []string{"tracks", "error"} {
		f.must(f.Delete(t.Context(), things[name]))
		f.eventually(foreign, f.finalizers(name))
	}
	f.eventually("", f.there(map[string]client.Object{"tracked": cm(other, "tracks", "")}))
}
