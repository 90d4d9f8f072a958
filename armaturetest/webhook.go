package armaturetest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/internal/webhook"
)

// ServeWebhooks serves the Webhooks of an operator's options for one namespace until the test
// ends, and returns once the API server calls them. The operator need not run. Its definitions
// must be installed, and the API server must be on this machine.
//
// Conversion, and admission of cluster-scoped kinds, concern all namespaces: such a test must not
// run in parallel with others that use the kind.
func (c *Cluster) ServeWebhooks(tb testing.TB, namespace string, hooks []webhook.Hook, add ...func(*runtime.Scheme) error) {
	tb.Helper()
	cl := c.Client(tb, add...)
	// The API server loads a configuration as a whole, so a probe in each tells when it has.
	var defaulted, validated atomic.Bool
	hooks = append(slices.Clone(hooks),
		webhook.Defaulting(func(*corev1.LimitRange) { defaulted.Store(true) }),
		webhook.Validating(func(_, _ *corev1.LimitRange) ([]string, field.ErrorList) { validated.Store(true); return nil, nil }),
	)
	set, err := webhook.NewSet("armaturetest", cl.Scheme(), hooks, func(gk schema.GroupKind) (string, error) { return awaitPlural(tb, cl, gk), nil })
	if err != nil {
		tb.Fatal(err)
	}
	settings := webhook.Settings{Namespace: c.Namespace(tb), URL: "https://" + FreeAddress()}
	server, err := set.NewServer(c.Config(), settings, nil)
	if err != nil {
		tb.Fatal(err)
	}
	installWebhooks(tb, cl, set, settings, namespace)
	ctx, cancel := context.WithCancel(context.WithoutCancel(tb.Context())) // cleanups of the test may need the webhooks
	var running sync.WaitGroup
	tb.Cleanup(func() { cancel(); running.Wait() })
	running.Go(func() {
		if err := server.Start(ctx); err != nil {
			tb.Error(err)
		}
	})
	Eventually(tb, time.Minute, func() string { return strings.Join(server.Problems(), "\n") })
	Eventually(tb, time.Minute, func() string {
		err := cl.Create(ctx, &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, GenerateName: "probe-"}}, client.DryRunAll)
		if err != nil || !defaulted.Load() || !validated.Load() {
			return fmt.Sprintf("the API server does not call the webhooks: %v", err)
		}
		return ""
	})
}

// awaitPlural waits until discovery has a kind, and returns its resource.
func awaitPlural(tb testing.TB, cl client.Client, gk schema.GroupKind) (plural string) {
	tb.Helper()
	Eventually(tb, time.Minute, func() string {
		mapping, err := cl.RESTMapper().RESTMapping(gk)
		if err != nil {
			return err.Error()
		}
		plural = mapping.Resource.Resource
		return ""
	})
	return plural
}

// installWebhooks points the API server at the webhooks until the test ends.
func installWebhooks(tb testing.TB, cl client.Client, set *webhook.Set, settings webhook.Settings, namespace string) {
	tb.Helper()
	ctx := context.WithoutCancel(tb.Context())
	check := func(err error) {
		if err != nil {
			tb.Fatalf("configuring webhooks: %v", err)
		}
	}
	for _, patch := range set.ConversionPatches(settings) {
		crd := &unstructured.Unstructured{Object: patch}
		check(cl.Patch(ctx, crd, client.Merge))
		tb.Cleanup(func() {
			check(cl.Patch(ctx, crd, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"conversion":null}}`))))
		})
	}
	for _, tree := range set.Objects(settings, []string{namespace}, nil) {
		configuration := &unstructured.Unstructured{Object: tree}
		check(cl.Create(ctx, configuration))
		tb.Cleanup(func() { check(cl.Delete(ctx, configuration)) })
	}
}
