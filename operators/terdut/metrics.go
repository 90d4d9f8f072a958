package terdut

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/armature-go/armature/external"
)

var (
	unconfirmedIntegrations = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "terdut_unconfirmed_integrations_total",
		Help: "Requests to create an integration that got no answer, or met the pending one of an earlier attempt.",
	}, []string{"server"})

	registerMetrics = sync.OnceFunc(func() { metrics.Registry.MustRegister(unconfirmedIntegrations) })
)

// countIfUnconfirmed counts a failed creation that may have left a pending integration on the server.
func (c connection) countIfUnconfirmed(err error) {
	if class := external.ClassOf(err); class == external.Unavailable || class == external.Conflict {
		registerMetrics()
		unconfirmedIntegrations.WithLabelValues(c.name.String()).Inc()
	}
}
