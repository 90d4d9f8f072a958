package component

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/resource"
)

// traced takes components through a pass under a span, and draws the spans beneath it.
func traced(t *testing.T, c *cluster, in ...Component) string {
	t.Helper()
	exporter := tracetest.NewInMemoryExporter()
	provider := sdktrace.NewTracerProvider(sdktrace.WithSyncer(exporter))
	ctx, root := provider.Tracer("test").Start(t.Context(), "pass")
	Run(ctx, c.env(noon), newShop(), in)
	root.End()
	ended := exporter.GetSpans()
	slices.SortStableFunc(ended, func(a, b tracetest.SpanStub) int { return a.StartTime.Compare(b.StartTime) })
	var b strings.Builder
	var draw func(above trace.SpanID, indent string)
	draw = func(above trace.SpanID, indent string) {
		for _, span := range ended {
			if span.Parent.SpanID() != above {
				continue
			}
			fmt.Fprintf(&b, "%s%s", indent, span.Name)
			for _, a := range span.Attributes {
				fmt.Fprintf(&b, " %s=%q", strings.TrimPrefix(string(a.Key), "armature."), a.Value.AsString())
			}
			if span.Status.Description != "" {
				fmt.Fprintf(&b, " %s: %s", span.Status.Code, span.Status.Description)
			}
			b.WriteString("\n")
			draw(span.SpanContext.SpanID(), indent+"  ")
		}
	}
	draw(root.SpanContext().SpanID(), "")
	return b.String()
}

// A pass has a span for each component, and beneath it one for each object.
func TestAPassIsTraced(t *testing.T) {
	c := newCluster(t)
	c.put("web", config("old"))
	c.put("web", deployment("stays"))
	c.faults["apply ConfigMap broken"] = errBoom
	got := traced(
		t, c,
		with("web", resource.Manage(deployment("web")), resource.Release(deployment("stays")),
			resource.Manage(config("later")).Guard(func(*corev1.ConfigMap) error { return &condition.WaitError{Message: "a licence"} })),
		with("gone", resource.Remove(config("old"))),
		with("db", resource.Manage(config("broken"))),
		with("bad", resource.Manage(config("a")).Guard(func(*corev1.ConfigMap) error { panic("boom") })),
	)
	const want = `component web component="web" reason="Blocked"
  apply Deployment object="apps/v1/Deployment/shop/web" operation="created"
  apply ConfigMap object="v1/ConfigMap/shop/later" operation="" waiting="a licence"
  release Deployment object="apps/v1/Deployment/shop/stays" operation="released"
component gone component="gone" reason="Healthy"
  delete ConfigMap object="v1/ConfigMap/shop/old" operation="deleted"
component db component="db" reason="Error" Error: component "db": ConfigMap broken: boom
  apply ConfigMap object="v1/ConfigMap/shop/broken" operation="" Error: boom
component bad component="bad" reason="Error" Error: component "bad": the code of component "bad" panicked: boom
  apply ConfigMap object="v1/ConfigMap/shop/a" operation=""
`
	if got != want {
		t.Errorf("got\n%s", got)
	}
}

// Without a span that is recorded nothing is made.
func TestNotToTraceCostsNothing(t *testing.T) {
	c := newCluster(t)
	r := &componentRun{pass: &pass{env: c.env(noon)}}
	e := entry{Declaration: new(resource.Manage(config("a")).Declaration())}
	ctx := t.Context()
	if n := testing.AllocsPerRun(100, func() {
		under, span := startSpan(ctx, "component", spanComponent.String("web"))
		of, one := r.startObjectSpan(under, "apply", e)
		_ = of
		r.endObjectSpan(one, "created", errBoom)
		endComponentSpan(span, Report{Err: errBoom})
	}); n != 0 {
		t.Errorf("it took %g allocations", n)
	}
}
