// Command main runs both of kubebuilder's tutorials on Armature.
package main

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operator"
	"github.com/armature-go/armature/resource"

	cronv1 "tutorial.kubebuilder.io/project/api/v1"
	cachev1alpha1 "tutorial.kubebuilder.io/project/api/v1alpha1"
	"tutorial.kubebuilder.io/project/internal/controller"
)

func components(m *cachev1alpha1.Memcached, _ *resource.Facts) ([]component.Component, error) {
	deployment, err := deploymentForMemcached(m)
	return []component.Component{{
		Name: "memcached", Condition: "Available",
		Resources: []component.Resource{resource.Manage(deployment)},
	}}, err
}

func main() {
	operator.Main(operator.Options{
		Name:   "tutorial-operator",
		Scheme: []func(*runtime.Scheme) error{cachev1alpha1.AddToScheme, cronv1.AddToScheme},
		Controllers: []operator.Controller{
			operator.For(components, operator.Kinds{Owns: []object.Object{&appsv1.Deployment{}}}),
		},
		Extensions:       []operator.Extension{cronJobs, audit},
		FormerManagers:   []string{"manager"},
		FormerFinalizers: []string{"cache.example.com/finalizer"},
	})
}

var cronJobs = operator.Extension{
	Name:    "cronjob",
	Watches: []object.Object{&cronv1.CronJob{}, &batchv1.Job{}},
	Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{"batch"}, Resources: []string{"jobs"}, Verbs: []string{"create", "delete"}},
		{APIGroups: []string{cronv1.GroupVersion.Group}, Resources: []string{"cronjobs/status", "cronjobs/finalizers"}, Verbs: []string{"update"}},
	},
	Setup: func(mgr manager.Manager) error {
		return (&controller.CronJobReconciler{Client: mgr.GetClient(), Scheme: mgr.GetScheme()}).SetupWithManager(mgr)
	},
}

var audit = operator.Extension{
	Name:    "audit",
	Watches: []object.Object{&cronv1.CronJob{}},
	Rules:   []rbacv1.PolicyRule{{APIGroups: []string{"events.k8s.io"}, Resources: []string{"events"}, Verbs: []string{"create", "patch"}}},
	Setup:   setUpAudit,
}

func setUpAudit(mgr manager.Manager) error {
	audits := promauto.With(metrics.Registry).NewCounter(prometheus.CounterOpts{Name: "audits_total"})
	return mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		var all cronv1.CronJobList
		err := mgr.GetClient().List(ctx, &all)
		for _, job := range all.Items {
			mgr.GetEventRecorder("audit").Eventf(&job, nil, "Normal", "Audited", "Audit", "runs %s", job.Spec.Schedule)
			audits.Inc()
		}
		return err
	}))
}
