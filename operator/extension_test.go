package operator_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/armature-go/armature/armaturetest"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
)

func setUpNothing(manager.Manager) error { return nil }

// stamper is a reconciler by hand: it adds a key to every ConfigMap.
func stamper(stamps prometheus.Counter) operator.Extension {
	return operator.Extension{
		Name: "stamper", Watches: []object.Object{&corev1.ConfigMap{}}, Rules: []rbacv1.PolicyRule{may("", "configmaps", "update")},
		Setup: func(mgr manager.Manager) error {
			stamp := func(ctx context.Context, c *corev1.ConfigMap) (ctrl.Result, error) {
				if c.Data["value"] == "" || c.Data["stamp"] != "" {
					return ctrl.Result{}, nil
				}
				c.Data["stamp"] = "yes"
				stamps.Inc()
				return ctrl.Result{}, mgr.GetClient().Update(ctx, c)
			}
			return ctrl.NewControllerManagedBy(mgr).For(&corev1.ConfigMap{}).Complete(reconcile.AsReconciler(mgr.GetClient(), stampFunc(stamp)))
		},
	}
}

type stampFunc func(context.Context, *corev1.ConfigMap) (ctrl.Result, error)

func (f stampFunc) Reconcile(ctx context.Context, c *corev1.ConfigMap) (ctrl.Result, error) {
	return f(ctx, c)
}

// The reconciler has only the printed roles. It sees objects that OwnOnly filters, its updates keep
// the field managers of others, and a namespace that does not exist does not block it.
func TestExtensionReconcilesBesideComponents(t *testing.T) {
	f := setUp(t)
	f.health, f.metrics = armaturetest.FreeAddress(), armaturetest.FreeAddress()
	stamps := prometheus.NewCounter(prometheus.CounterOpts{Name: "stamps_total"})
	metrics.Registry.MustRegister(stamps)
	defer metrics.Registry.Unregister(stamps)
	opts := f.optionsFor(storeOrError)
	opts.Extensions = []operator.Extension{stamper(stamps)}
	cfg, _ := f.bound(opts, "--namespaces", f.ns)
	f.runOptions(opts, operator.Settings{Config: cfg, Namespaces: []string{f.ns, f.ns + "-later"}, OwnOnly: true, Health: f.health, Metrics: f.metrics})
	awaitStamp := func(c *corev1.ConfigMap) {
		f.eventually("yes", func() string {
			f.must(f.Get(t.Context(), client.ObjectKeyFromObject(c), c))
			return c.Data["stamp"]
		})
	}
	foreign, own := f.configMap("foreign"), f.configMap("a")
	foreign.Data = map[string]string{"value": "one"}
	f.must(f.Create(t.Context(), foreign))
	awaitStamp(foreign)
	f.create("a", "one")
	f.wait("a", "Ready True Healthy")
	f.mergePatch(own, `{"data":{"stamp":"","note":"by hand"}}`)
	awaitStamp(own)
	if !slices.ContainsFunc(own.ManagedFields, func(e metav1.ManagedFieldsEntry) bool { return e.Manager == "armaturetest" }) {
		t.Errorf("the update erased a field manager: %v", own.ManagedFields)
	}
	f.ready("ok")
	f.scrape("stamps_total *")
	f.quiet()
}

func TestExtensionWaitsAloneForPermissionsAndKinds(t *testing.T) {
	f := setUp(t)
	f.health = armaturetest.FreeAddress()
	var setups atomic.Int32
	count := func(manager.Manager) error { setups.Add(1); return nil }
	opts := f.optionsFor(storeOrError)
	opts.Scheme = append(opts.Scheme, addAbsent)
	opts.Extensions = []operator.Extension{
		{Name: "accounts", Watches: []object.Object{&corev1.ServiceAccount{}}, Setup: count},
		{Name: "absent", Watches: []object.Object{&absent{}}, Setup: count},
	}
	cfg := f.cluster.Config()
	f.as(thingRules...)(cfg)
	f.runOptions(opts, operator.Settings{Config: cfg, Namespaces: []string{f.ns}, Health: f.health})
	f.create("a", "one")
	f.wait("a", "Ready True Healthy")
	f.ready("extension accounts: may not get, list and watch serviceaccounts")
	f.ready("extension absent: Absent: the cluster does not serve it")
	if n := setups.Load(); n != 0 {
		t.Errorf("%d extensions were set up too early", n)
	}
	f.grant(append(slices.Clone(thingRules), may("", "serviceaccounts", "*"))...)
	f.eventually("1", func() string { return fmt.Sprint(setups.Load()) })
}

func TestExtensionRunnableWithHealthChecksAndReads(t *testing.T) {
	f := setUp(t)
	f.health = armaturetest.FreeAddress()
	f.create("odd", "one")
	odd := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "test.armature.dev/v1", Kind: "Thing"}, ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: "odd"}}
	f.mergePatch(odd, `{"spec":{"patience":"a while"}}`)
	var running atomic.Pointer[manager.Manager]
	var broken atomic.Bool
	check := func(*http.Request) error {
		if broken.Load() || running.Load() == nil {
			return errors.New("s3cr3t")
		}
		return nil
	}
	opts := f.optionsFor(nil)
	opts.Controllers = nil
	opts.Extensions = []operator.Extension{{Name: "poller", Watches: []object.Object{&thing{}}, Setup: func(mgr manager.Manager) error {
		run := manager.RunnableFunc(func(context.Context) error { running.Store(&mgr); return nil })
		return errors.Join(mgr.Add(run), mgr.AddReadyzCheck("ready", check), mgr.AddHealthzCheck("alive", check))
	}}}
	cfg, _ := f.bound(opts, "--namespaces", f.ns, "--lease-namespace", f.ns)
	f.runOptions(opts, operator.Settings{Config: cfg, Namespaces: []string{f.ns}, LeaseIn: f.ns, Health: f.health})
	f.ready("ok")
	broken.Store(true)
	f.ready("extension poller: the check ready fails")
	if code, text := f.ask("http://" + f.health + "/healthz"); code != http.StatusServiceUnavailable || text != "extension poller: the check alive fails; the log says why\n" {
		t.Errorf("/healthz answers %d: %s", code, text)
	}

	mgr, key := *running.Load(), client.ObjectKeyFromObject(odd)
	for _, reader := range []client.Reader{mgr.GetClient(), mgr.GetAPIReader()} {
		for _, err := range []error{reader.Get(t.Context(), key, &thing{}), reader.List(t.Context(), &thingList{}, client.InNamespace(f.ns))} {
			if !contains(fmt.Sprint(err), "spec.patience") {
				t.Errorf("reading an object that does not decode: %v", err)
			}
		}
	}
	if err := mgr.GetClient().Get(t.Context(), key, &corev1.Pod{}); !contains(fmt.Sprint(err), "add the kind to Watches") {
		t.Errorf("reading an undeclared kind: %v", err)
	}
}

func TestExtensionRoles(t *testing.T) {
	t.Parallel()
	opts := operator.Options{Name: "extended", Extensions: []operator.Extension{{
		Name: "all", Setup: setUpNothing, Watches: []object.Object{&corev1.Node{}, &corev1.Pod{}},
		Rules:        []rbacv1.PolicyRule{may("", "pods", "deletecollection", "get"), may("", "pods/eviction", "create")},
		ClusterRules: []rbacv1.PolicyRule{{APIGroups: []string{rbacv1.GroupName}, Resources: []string{"clusterroles"}, ResourceNames: []string{"view"}, Verbs: []string{"bind"}}},
	}}}
	armaturetest.Golden(t, "testdata/extension-roles.yaml", printManifests(t, opts, "rbac --namespaces shop"))
}

func TestExtensionMistakes(t *testing.T) {
	f := setUp(t)
	opts := f.optionsFor(nil)
	opts.Controllers[0] = operator.For(storeOrError, operator.Kinds{Owns: configMaps.Owns, Select: []operator.Selection{{Of: &corev1.ConfigMap{}, Labels: "a=b"}}})
	for want, extensions := range map[string][]operator.Extension{
		"[0]: an extension needs Name and Setup": {{Name: "a"}},
		`[1]: the name "a" is taken`:             {{Name: "a", Setup: setUpNothing}, {Name: "a", Setup: setUpNothing}},
		"a rule needs APIGroups":                 {{Name: "a", Setup: setUpNothing, Rules: []rbacv1.PolicyRule{may("", "pods")}}},
		"the scheme does not know this type":     {{Name: "a", Setup: setUpNothing, Watches: []object.Object{&absent{}}}},
		"remove the kind from its Select":        {{Name: "a", Setup: setUpNothing, Watches: configMaps.Owns}},
		"setting up the extension a: no":         {{Name: "a", Setup: func(manager.Manager) error { return errors.New("no") }}},
	} {
		opts.Extensions = extensions
		if err := operator.Run(t.Context(), opts, operator.Settings{Config: f.cluster.Config(), Namespaces: []string{f.ns}}); !contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
