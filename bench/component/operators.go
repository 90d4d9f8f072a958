package main

import (
	"context"
	"fmt"
	"maps"

	"github.com/fluxcd/pkg/ssa"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/armature-go/armature/bench/byhand"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"
)

// contender is one way to write the operator.
type contender struct {
	name     string
	slug     string // in flags, namespaces and user agents
	module   string // whose version is told
	settings string
	run      func(ctx context.Context, o order, cfg *rest.Config) error
}

const armatureModule = "github.com/armature-go/armature"

var contenders = []contender{
	{
		name: "armature", slug: "armature", module: armatureModule,
		settings: "operator.Run with one controller of three components (two for an owner of four objects), without election, metrics and health",
		run:      runArmature(components),
	},
	{
		name: "armature (independent)", slug: "independent", module: armatureModule,
		settings: "the same, with Independent on each component and object",
		run:      runArmature(independentComponents),
	},
	{
		name: "fluxcd-ssa", slug: "flux", module: "github.com/fluxcd/pkg/ssa",
		settings: "ApplyAll with concurrency 4, then WaitForSet, which polls every five seconds as in kustomize-controller; one status write, no events",
		run:      runFlux(new(ssa.DefaultWaitOptions())),
	},
	{
		name: "fluxcd-ssa (no wait)", slug: "flux-nowait", module: "github.com/fluxcd/pkg/ssa",
		settings: "the same, but reports Ready without a look at the health of the objects",
		run:      runFlux(nil),
	},
	{
		name: "create-or-update (guarded)", slug: "update", module: "sigs.k8s.io/controller-runtime",
		settings: "a reconciler of controller-runtime: controllerutil.CreateOrUpdate for every object, spec or data only assigned where what is desired is not there; reads from a typed cache without managed fields; one condition, written with Status().Update where it differs; tells no events",
		run:      runByHand,
	},
}

func find(slug string) (contender, bool) {
	for _, c := range contenders {
		if c.slug == slug {
			return c, true
		}
	}
	return contender{}, false
}

func runArmature(build func(*stack, *resource.Facts) ([]component.Component, error)) func(context.Context, order, *rest.Config) error {
	return func(ctx context.Context, o order, cfg *rest.Config) error {
		return operator.Run(ctx, operator.Options{
			Name: o.name(), Version: version, Scheme: []func(*runtime.Scheme) error{addStacks},
			Controllers: []operator.Controller{operator.For(build, operator.Kinds{Owns: owned()}).Limited(operator.Limits{Concurrency: o.Workers})},
		}, operator.Settings{Config: cfg, Namespaces: []string{o.Namespace}, Resync: o.Resync})
	}
}

func newScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	if err := clientscheme.AddToScheme(scheme); err != nil {
		return nil, err
	}
	return scheme, addStacks(scheme)
}

// newManager returns a manager as operators have it, for one namespace.
func newManager(o order, cfg *rest.Config) (ctrl.Manager, error) {
	scheme, err := newScheme()
	if err != nil {
		return nil, err
	}
	opts := ctrl.Options{
		Scheme:  scheme,
		Metrics: metricsserver.Options{BindAddress: "0"},
		Cache: cache.Options{
			ReaderFailOnMissingInformer: true, DefaultTransform: cache.TransformStripManagedFields(), DefaultNamespaces: map[string]cache.Config{o.Namespace: {}},
		},
	}
	opts.Controller.MaxConcurrentReconciles = o.Workers
	if o.Resync > 0 {
		opts.Cache.SyncPeriod = &o.Resync
	}
	return ctrl.NewManager(cfg, opts)
}

func runByHand(ctx context.Context, o order, cfg *rest.Config) error {
	mgr, err := newManager(o, cfg)
	if err != nil {
		return err
	}
	b := ctrl.NewControllerManagedBy(mgr).Named(o.name()).For(&stack{})
	for _, obj := range owned() {
		like, err := stored(obj)
		if err != nil {
			return err
		}
		b = b.Owns(like)
	}
	if err := b.Complete(&byHand{mgr.GetClient()}); err != nil {
		return err
	}
	return mgr.Start(ctx)
}

// stored is an object as clients take it.
func stored(obj object.Object) (client.Object, error) {
	o, ok := obj.(client.Object)
	if !ok {
		return nil, fmt.Errorf("%T is no object that can be stored", obj)
	}
	return o, nil
}

// byHand is a reconciler as people write it.
type byHand struct{ client.Client }

// Reconcile makes the objects of one owner as desired, and tells in its status how
// many of its workloads are ready.
func (r *byHand) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	s := &stack{}
	if err := r.Get(ctx, req.NamespacedName, s); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	workloads, ready := 0, 0
	for _, want := range objects(s) {
		complete, workload, err := r.bring(ctx, s, want)
		if err != nil {
			return ctrl.Result{}, err
		}
		if workload {
			workloads++
		}
		if workload && complete {
			ready++
		}
	}
	before := s.Status.DeepCopy()
	s.Status.ObservedGeneration = s.Generation
	c := metav1.Condition{
		Type: "Ready", Status: metav1.ConditionFalse, Reason: "Progressing", ObservedGeneration: s.Generation,
		Message: fmt.Sprintf("%d of %d workloads are ready", ready, workloads),
	}
	if ready == workloads {
		c.Status, c.Reason = metav1.ConditionTrue, "Ready"
	}
	meta.SetStatusCondition(&s.Status.Conditions, c)
	if equality.Semantic.DeepEqual(*before, s.Status.Status) {
		return ctrl.Result{}, nil
	}
	return ctrl.Result{}, r.Status().Update(ctx, s)
}

// bring makes one object as desired, and returns whether it is a workload, and complete.
func (r *byHand) bring(ctx context.Context, s *stack, want client.Object) (complete, workload bool, err error) {
	gvk, err := object.GVK(r.Scheme(), want)
	if err != nil {
		return false, false, err
	}
	blank, err := object.NewForKind(r.Scheme(), gvk)
	if err != nil {
		return false, false, err
	}
	live, err := stored(blank)
	if err != nil {
		return false, false, err
	}
	live.SetNamespace(want.GetNamespace())
	live.SetName(want.GetName())
	_, err = controllerutil.CreateOrUpdate(ctx, r.Client, live, func() error {
		labels := live.GetLabels()
		if labels == nil {
			labels = map[string]string{}
		}
		maps.Copy(labels, want.GetLabels())
		live.SetLabels(labels)
		if err := controllerutil.SetControllerReference(s, live, r.Scheme()); err != nil {
			return err
		}
		return byhand.Guarded(gvk.Kind, live, want)
	})
	if err != nil {
		return false, false, fmt.Errorf("%s %s: %w", gvk.Kind, want.GetName(), err)
	}
	complete, workload = byhand.Complete(gvk.Kind, live)
	return complete, workload, nil
}
