package main

import (
	"context"
	"errors"

	"github.com/zncdatadev/operator-go/pkg/builder"
	sdkclient "github.com/zncdatadev/operator-go/pkg/client"
	"github.com/zncdatadev/operator-go/pkg/reconciler"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/armature-go/armature/cluster"
	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/operators/trino"
	"github.com/armature-go/armature/operators/trino/v1alpha1"
	"github.com/armature-go/armature/resource"
)

// The names of the two operators.
const (
	armature  = "armature"
	reference = "operator-go"
)

type config = v1alpha1.Config

func newScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	return scheme, errors.Join(clientscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme))
}

// newTrino returns the Trino operator without its hooks, which no simulated pod would answer.
func newTrino(onBuild func()) *cluster.Operator[*v1alpha1.TrinoCluster, config] {
	product := trino.Product()
	declare := product.Declare
	product.Declare = func(c *cluster.Cluster[*v1alpha1.TrinoCluster, config], facts *resource.Facts) (cluster.Catalog[config], error) {
		onBuild()
		catalog, err := declare(c, facts)
		catalog.Hooks = nil
		return catalog, err
	}
	return cluster.MustNew(product)
}

func (c *child) runArmature(ctx context.Context) error {
	opts := newTrino(func() { c.builds.Add(1) }).Options()
	opts.Name, opts.Version = c.Operator, version
	return operator.Run(ctx, opts, operator.Settings{Config: c.config, Namespaces: []string{c.Operator}, Resync: c.Resync})
}

func (c *child) runReference(ctx context.Context) error {
	scheme, err := newScheme()
	if err != nil {
		return err
	}
	caching := cache.Options{DefaultNamespaces: map[string]cache.Config{c.Operator: {}}, DefaultTransform: cache.TransformStripManagedFields()}
	if c.Resync > 0 {
		caching.SyncPeriod = &c.Resync
	}
	mgr, err := ctrl.NewManager(c.config, ctrl.Options{Scheme: scheme, Cache: caching, Metrics: metricsserver.Options{BindAddress: "0"}})
	if err != nil {
		return err
	}
	err = ctrl.NewControllerManagedBy(mgr).For(&v1alpha1.TrinoCluster{}).
		Owns(&appsv1.StatefulSet{}).Owns(&corev1.ConfigMap{}).Owns(&corev1.Secret{}).Owns(&corev1.Service{}).Owns(&corev1.ServiceAccount{}).Owns(&policyv1.PodDisruptionBudget{}).
		Complete(&referenceReconciler{Client: mgr.GetClient(), child: c, trino: newTrino(func() {}), rendered: map[string][]object.Object{}})
	if err != nil {
		return err
	}
	return mgr.Start(ctx)
}

// reconcilers has the kinds that need more than the generic reconciler of operator-go.
var reconcilers = map[string]func(*sdkclient.Client, copyBuilder) reconciler.Reconciler{
	"StatefulSet": func(sdk *sdkclient.Client, b copyBuilder) reconciler.Reconciler {
		return reconciler.NewStatefulSet(sdk, b, false)
	},
	"PodDisruptionBudget": func(sdk *sdkclient.Client, b copyBuilder) reconciler.Reconciler {
		return &reconciler.PDB{GenericResourceReconciler: *reconciler.NewGenericResourceReconciler[builder.PodDisruptionBudgetBuilder](sdk, budgetBuilder{copies: b})}
	},
}

// referenceReconciler keeps Armature's objects with the reconcilers of operator-go. It renders them
// only once, so its passes cost less than those of an operator that folds config and writes files.
type referenceReconciler struct {
	client.Client

	child    *child
	trino    *cluster.Operator[*v1alpha1.TrinoCluster, config]
	rendered map[string][]object.Object // by cluster
}

// Reconcile applies the objects of a cluster, and sets Ready once its workloads are.
func (r *referenceReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	r.child.inPass.Lock()
	defer r.child.inPass.Unlock()
	owner := &v1alpha1.TrinoCluster{}
	if err := r.Get(ctx, req.NamespacedName, owner); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if err := r.renderOnce(owner); err != nil {
		return ctrl.Result{}, err
	}
	r.child.builds.Add(1)
	sdk := sdkclient.NewClient(r.Client, owner)
	info := reconciler.ClusterInfo{GVK: new(metav1.GroupVersionKind(v1alpha1.GroupVersion.WithKind("TrinoCluster"))), ClusterName: owner.Name}
	all := reconciler.NewBaseCluster(sdk, info, nil, &owner.Spec)
	for _, obj := range r.rendered[owner.Name] {
		if newReconciler := reconcilers[obj.GetObjectKind().GroupVersionKind().Kind]; newReconciler != nil {
			all.AddResource(newReconciler(sdk, copyBuilder{obj: obj}))
		} else {
			all.AddResource(reconciler.NewGenericResourceReconciler(sdk, copyBuilder{obj: obj}))
		}
	}
	result, err := all.Run(ctx)
	ready := metav1.Condition{Type: component.Ready, Status: metav1.ConditionTrue, Reason: "Healthy", ObservedGeneration: owner.Generation}
	if err == nil && result.IsZero() && meta.SetStatusCondition(owner.Conditions(), ready) {
		err = r.Status().Update(ctx, owner)
	}
	return result, err
}

func (r *referenceReconciler) renderOnce(owner *v1alpha1.TrinoCluster) error {
	if r.rendered[owner.Name] != nil {
		return nil
	}
	components, err := r.trino.Components(owner, resource.NewFacts(r.Scheme(), nil))
	if err != nil {
		return err
	}
	var all []object.Object
	for _, c := range components {
		objects, err := component.Preview(r.Scheme(), c)
		if err != nil {
			return err
		}
		all = append(all, objects...)
	}
	for _, obj := range all {
		if secret, ok := obj.(*corev1.Secret); ok {
			secret.Data = map[string][]byte{"secret": make([]byte, 128)} // a preview generates no values
		}
	}
	r.rendered[owner.Name] = all
	return nil
}

// copyBuilder is a builder of operator-go with the methods that its reconcilers call.
type copyBuilder struct {
	builder.StatefulSetBuilder

	obj object.Object
}

// GetName returns the name of the object.
func (b copyBuilder) GetName() string { return b.obj.GetName() }

// GetObjectMeta returns its namespace and name.
func (b copyBuilder) GetObjectMeta() metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: b.obj.GetNamespace(), Name: b.obj.GetName()}
}

// Build returns a copy of it.
func (b copyBuilder) Build(context.Context) (client.Object, error) {
	copied, _ := b.obj.DeepCopyObject().(client.Object) // of the same type
	return copied, nil
}

// budgetBuilder is a copyBuilder for a PodDisruptionBudget.
type budgetBuilder struct {
	builder.PodDisruptionBudgetBuilder

	copies copyBuilder
}

// GetName returns the name of the budget.
func (b budgetBuilder) GetName() string { return b.copies.GetName() }

// Build returns a copy of it.
func (b budgetBuilder) Build(ctx context.Context) (client.Object, error) { return b.copies.Build(ctx) }
