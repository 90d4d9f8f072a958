package metrics

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/armature-go/armature/condition"
)

// The metrics of product clusters; docs/guides/products.md lists them.
var (
	cleanupPending = Series{"armature_orphan_cleanup_pending", "Removed role groups that still have objects.", []string{"product", "namespace", "cluster"}}.gauge()
	drainTimeouts  = Series{"armature_orphan_drain_timeouts_total", "Workloads of removed role groups that were deleted before their pods had ended.", []string{"product", "namespace", "cluster"}}.counter()
	hookDuration   = prometheus.NewHistogramVec(
		prometheus.HistogramOpts{Name: "armature_hook_duration_seconds", Help: "Time that hooks and health checks take, by result: success, wait or error."}, []string{"product", "hook", "result"})

	registerClusterMetrics = sync.OnceFunc(func() { metrics.Registry.MustRegister(cleanupPending, drainTimeouts, hookDuration) })
)

// SetCleanup exports how many role groups of a cluster are being removed, and counts drains that have timed out.
func SetCleanup(product string, cluster types.NamespacedName, pending, timeouts int) {
	registerClusterMetrics()
	cleanupPending.WithLabelValues(product, cluster.Namespace, cluster.Name).Set(float64(pending))
	drainTimeouts.WithLabelValues(product, cluster.Namespace, cluster.Name).Add(float64(timeouts))
}

// DeleteCleanup deletes the series of a cluster.
func DeleteCleanup(product string, cluster types.NamespacedName) {
	cleanupPending.DeleteLabelValues(product, cluster.Namespace, cluster.Name)
	drainTimeouts.DeleteLabelValues(product, cluster.Namespace, cluster.Name)
}

// ObserveHook records one run of a hook.
func ObserveHook(product, hook string, err error, took time.Duration) {
	registerClusterMetrics()
	result := "success"
	if condition.IsWait(err) {
		result = "wait"
	} else if err != nil {
		result = "error"
	}
	hookDuration.WithLabelValues(product, hook, result).Observe(took.Seconds())
}
