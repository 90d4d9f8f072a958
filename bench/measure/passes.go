package measure

import (
	"time"

	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

// Passes returns how many there were in this process, and the time in them, as
// controller-runtime counts them.
func Passes() (int, time.Duration, error) {
	families, err := metrics.Registry.Gather()
	if err != nil {
		return 0, 0, err
	}
	n, seconds := uint64(0), 0.0
	for _, f := range families {
		if f.GetName() != "controller_runtime_reconcile_time_seconds" {
			continue
		}
		for _, m := range f.GetMetric() {
			n += m.GetHistogram().GetSampleCount()
			seconds += m.GetHistogram().GetSampleSum()
		}
	}
	return int(n), time.Duration(seconds * float64(time.Second)), nil
}
