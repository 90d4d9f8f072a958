package metrics

import (
	"maps"
	"slices"
	"sync"
	"unique"

	"github.com/prometheus/client_golang/prometheus"
)

// ownerSeries are the gauges whose first labels name a controller and an owner.
var ownerSeries = []*Series{&Condition, &Since, &Reason, &Blocked, &Grace, &Paused, &PodProblem, &Contested}

// ownerGauges holds the values of those gauges, and makes metrics of them only for a scrape. A GaugeVec takes
// most of a kilobyte for each series, and visits all of them to delete those of one owner.
type ownerGauges struct {
	descs map[*Series]*prometheus.Desc

	mu      sync.Mutex
	byOwner map[ownerLabels][]gaugeSample
}

type ownerLabels struct{ controller, kind, namespace, name string }

// seriesID identifies a series within an owner.
type seriesID struct {
	series *Series
	labels [4]string // those after the owner's; the first is the component or the condition
}

type gaugeSample struct {
	id    unique.Handle[seriesID]
	value float64
}

func newOwnerGauges() *ownerGauges {
	g := &ownerGauges{descs: map[*Series]*prometheus.Desc{}, byOwner: map[ownerLabels][]gaugeSample{}}
	for _, s := range ownerSeries {
		g.descs[s] = prometheus.NewDesc(s.Name, s.Help, s.Labels, nil)
	}
	return g
}

func (g *ownerGauges) set(owner ownerLabels, series *Series, value float64, labels ...string) {
	id := seriesID{series: series}
	copy(id.labels[:], labels)
	g.mu.Lock()
	defer g.mu.Unlock()
	samples := g.byOwner[owner]
	if i := slices.IndexFunc(samples, func(s gaugeSample) bool { return s.id.Value() == id }); i >= 0 {
		samples[i].value = value
	} else {
		g.byOwner[owner] = append(samples, gaugeSample{unique.Make(id), value})
	}
}

// remove deletes the samples of the series that are about one component or condition.
func (g *ownerGauges) remove(owner ownerLabels, about string, series ...*Series) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if samples, ok := g.byOwner[owner]; ok {
		g.byOwner[owner] = slices.DeleteFunc(samples, func(s gaugeSample) bool {
			return slices.Contains(series, s.id.Value().series) && s.id.Value().labels[0] == about
		})
	}
}

func (g *ownerGauges) removeOwner(owner ownerLabels) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.byOwner, owner)
}

func (g *ownerGauges) removeController(controller, kind string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	maps.DeleteFunc(g.byOwner, func(o ownerLabels, _ []gaugeSample) bool { return o.controller == controller && o.kind == kind })
}

// Describe implements [prometheus.Collector].
func (g *ownerGauges) Describe(to chan<- *prometheus.Desc) {
	for _, desc := range g.descs {
		to <- desc
	}
}

// Collect implements [prometheus.Collector].
func (g *ownerGauges) Collect(to chan<- prometheus.Metric) {
	for o, samples := range g.snapshot() {
		for _, s := range samples {
			id := s.id.Value()
			labels := append([]string{o.controller, o.kind, o.namespace, o.name}, id.labels[:]...)
			metric, err := prometheus.NewConstMetric(g.descs[id.series], prometheus.GaugeValue, s.value, labels[:len(id.series.Labels)]...)
			if err == nil { // a label that is no UTF-8 must not fail the whole scrape
				to <- metric
			}
		}
	}
}

// snapshot copies the samples, so that passes do not wait for a scrape.
func (g *ownerGauges) snapshot() map[ownerLabels][]gaugeSample {
	g.mu.Lock()
	defer g.mu.Unlock()
	copied := make(map[ownerLabels][]gaugeSample, len(g.byOwner))
	for o, samples := range g.byOwner {
		copied[o] = slices.Clone(samples)
	}
	return copied
}
