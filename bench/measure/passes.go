package measure

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

const passMetric = "controller_runtime_reconcile_time_seconds"

// passRegistry has only controller-runtime's histogram of passes; nil until that has a series. To gather all
// metrics would burden an operator that has some for each owner.
var passRegistry *prometheus.Registry

// isolatePasses sets passRegistry. The histogram is private, but a registry hands it to who registers its twin.
func isolatePasses(help string) error {
	twin := prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: passMetric, Help: help}, []string{"controller"})
	registered, ok := errors.AsType[prometheus.AlreadyRegisteredError](metrics.Registry.Register(twin))
	if !ok {
		return errors.New("the labels of " + passMetric + " have changed")
	}
	passRegistry = prometheus.NewRegistry()
	return passRegistry.Register(registered.ExistingCollector)
}

// Passes returns how many there were in this process, and the time in them, as
// controller-runtime counts them. It is not safe for concurrent use.
func Passes() (int, time.Duration, error) {
	var from prometheus.Gatherer = metrics.Registry
	if passRegistry != nil {
		from = passRegistry
	}
	families, err := from.Gather()
	if err != nil {
		return 0, 0, err
	}
	n, seconds := uint64(0), 0.0
	for _, f := range families {
		if f.GetName() != passMetric {
			continue
		}
		if passRegistry == nil {
			err = isolatePasses(f.GetHelp())
		}
		for _, m := range f.GetMetric() {
			n += m.GetHistogram().GetSampleCount()
			seconds += m.GetHistogram().GetSampleSum()
		}
	}
	return int(n), time.Duration(seconds * float64(time.Second)), err
}
