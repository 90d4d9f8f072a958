package main

import (
	"context"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/cli-utils/pkg/kstatus/polling/clusterreader"
	"github.com/fluxcd/cli-utils/pkg/kstatus/polling/engine"
	"github.com/fluxcd/pkg/ssa"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/armature-go/armature/object"
)

// flux applies the objects of an owner with the library of Flux's kustomize-controller. It does less than
// that controller: it fetches and builds nothing, emits no events, and writes the status once.
type flux struct {
	client.Client

	manager *ssa.ResourceManager
	wait    *ssa.WaitOptions // nil means that an owner is ready as soon as its objects are applied
}

func runFlux(wait *ssa.WaitOptions) func(context.Context, order, *rest.Config) error {
	return func(ctx context.Context, o order, cfg *rest.Config) error {
		mgr, err := newManager(o, cfg)
		if err != nil {
			return err
		}
		c := mgr.GetClient() // it reads unstructured objects live
		poller := polling.NewStatusPoller(c, mgr.GetRESTMapper(), polling.Options{ClusterReaderFactory: engine.ClusterReaderFactoryFunc(clusterreader.NewDirectClusterReader)})
		r := &flux{Client: c, manager: ssa.NewResourceManager(c, poller, ssa.Owner{Field: o.name(), Group: stackGVK.Group}), wait: wait}
		r.manager.SetConcurrency(few)
		if err := ctrl.NewControllerManagedBy(mgr).Named(o.name()).For(&stack{}, builder.WithPredicates(predicate.GenerationChangedPredicate{})).Complete(r); err != nil {
			return err
		}
		return mgr.Start(ctx)
	}
}

// Reconcile applies the objects of one owner, and marks it as ready.
func (r *flux) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	s := &stack{}
	if err := r.Get(ctx, req.NamespacedName, s); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	var desired []*unstructured.Unstructured
	for _, obj := range objects(s) {
		tree, err := object.Tree(r.Scheme(), obj)
		if err != nil {
			return ctrl.Result{}, err
		}
		desired = append(desired, &unstructured.Unstructured{Object: tree})
	}
	r.manager.SetOwnerLabels(desired, s.Name, s.Namespace)
	applied, err := r.manager.ApplyAll(ctx, desired, ssa.DefaultApplyOptions())
	if err == nil && r.wait != nil {
		err = r.manager.WaitForSetWithContext(ctx, applied.ToObjMetadataSet(), *r.wait)
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	meta.SetStatusCondition(&s.Status.Conditions, metav1.Condition{Type: "Ready", Status: metav1.ConditionTrue, Reason: "Ready", ObservedGeneration: s.Generation})
	return ctrl.Result{}, r.Status().Update(ctx, s)
}
