// Command manager runs the reconcilers of both tutorials on controller-runtime alone. Their own main
// functions add webhooks and a metrics server, whose libraries take minutes to compile.
package main

import (
	"k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	cronv1 "tutorial.kubebuilder.io/project/api/v1"
	cachev1alpha1 "tutorial.kubebuilder.io/project/api/v1alpha1"
	"tutorial.kubebuilder.io/project/internal/controller"
	memcached "tutorial.kubebuilder.io/project/internal/memcached"
)

func main() {
	ctrl.SetLogger(klog.Background())
	runtime.Must(cronv1.AddToScheme(scheme.Scheme))
	runtime.Must(cachev1alpha1.AddToScheme(scheme.Scheme))
	mgr, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{Metrics: server.Options{BindAddress: "0"}})
	runtime.Must(err)
	runtime.Must((&controller.CronJobReconciler{Client: mgr.GetClient(), Scheme: mgr.GetScheme()}).SetupWithManager(mgr))
	runtime.Must((&memcached.MemcachedReconciler{Client: mgr.GetClient(), Scheme: mgr.GetScheme()}).SetupWithManager(mgr))
	runtime.Must(mgr.Start(ctrl.SetupSignalHandler()))
}
