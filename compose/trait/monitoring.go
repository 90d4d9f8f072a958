package trait

import (
	"cmp"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/manifest"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

func monitoring() handler {
	return handler{
		about: describe("monitoring", "a PodMonitor of the Prometheus Operator", property.Fields{
			"name": nameField, "target": targetField,
			"port":     property.String("the name of the port; defaults to metrics, then to the first named port"),
			"path":     property.String("the path of the metrics; Prometheus defaults to /metrics"),
			"scheme":   property.String("the protocol", "http", "https"),
			"interval": property.String("the time between scrapes"),
			"labels":   property.Of[map[string]string]("labels by which Prometheus finds the PodMonitor"),
		}),
		lints: []compose.Lint{
			manifest.LabelsLint("labels"),
			lint.Rule("interval", "Prometheus cannot parse this duration", "write a value such as 30s or 1m30s", lint.Not(lint.Matches(`^(\d+(ms|[smhdwy]))+$`))),
		},
		apply: applyMonitoring,
	}
}

func applyMonitoring(c *call) {
	p, ok := c.findPods()
	if !ok {
		return
	}
	const names = "containers|initContainers.*.ports.*.name"
	pod, usual := valueIn(p, p.Spec), "metrics"
	if all := pod.Select(names); len(all) > 0 && !pod.Contains(names, usual) {
		usual = all[0].Text()
	}
	port := cmp.Or(c.Get("port").Text(), p.Access.Metrics, usual)
	if port != p.Access.Metrics && !pod.Contains(names, port) {
		c.report(schema.ValueInvalid, schema.At("port"), "no container has a port named "+port, "add it to the ports of the component")
		return
	}
	p.Object.Flows = append(p.Object.Flows, compose.Flow{From: compose.Peer{Name: compose.PeerMonitoring}, Port: port})
	endpoint := c.pick("path", "scheme", "interval")
	endpoint["port"] = port
	spec := tree{"selector": manifest.Selector(p.EnsureSelector()), "podMetricsEndpoints": []any{endpoint}}
	c.copyMetadata(c.create("monitoring.coreos.com/v1", "PodMonitor", c.objectName("monitor"), tree{"spec": spec}), "labels")
}
