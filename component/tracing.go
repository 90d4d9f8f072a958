package component

import (
	"context"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"

	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/resource"
)

// TracerName is the name of the tracer that opens the spans of a pass: one for each component and
// each object, below the span of the context, if that is recorded. docs/metrics.md lists their
// attributes. They contain no sensitive data.
const TracerName = "github.com/armature-go/armature"

// Attributes of spans.
const (
	spanComponent = attribute.Key("armature.component")
	spanReason    = attribute.Key("armature.reason")    // the reason of a component's condition
	spanObject    = attribute.Key("armature.object")    // apps/v1/Deployment/shop/web
	spanOperation = attribute.Key("armature.operation") // an object.Op; empty after an error
	spanWaiting   = attribute.Key("armature.waiting")   // why an object is held back
)

// noopSpan records nothing.
var noopSpan trace.Span = noop.Span{}

// startSpan opens a span below the one of the context, if that is recorded.
func startSpan(ctx context.Context, name string, about attribute.KeyValue) (context.Context, trace.Span) {
	above := trace.SpanFromContext(ctx)
	if !above.IsRecording() {
		return ctx, noopSpan
	}
	return above.TracerProvider().Tracer(TracerName).Start(ctx, name, trace.WithAttributes(about)) //nolint:spancheck // its callers end it
}

// endComponentSpan adds the result of a component to its span, and ends it.
func endComponentSpan(span trace.Span, report Report) {
	defer span.End()
	if !span.IsRecording() {
		return
	}
	span.SetAttributes(spanReason.String(report.Condition.Reason))
	if report.Err != nil {
		span.SetStatus(codes.Error, report.Err.Error())
	}
}

// spanVerbs are the first words in the names of spans, by the mode of the resource.
var spanVerbs = map[resource.Mode]string{resource.ModeManage: "apply", resource.ModeObserve: "observe", resource.ModeRelease: "release", resource.ModeRemove: "delete"}

// startObjectSpan opens the span of one object.
func (r *componentRun) startObjectSpan(ctx context.Context, what string, e entry) (context.Context, trace.Span) {
	if !trace.SpanFromContext(ctx).IsRecording() {
		return ctx, noopSpan // building the texts takes time
	}
	return startSpan(ctx, what+" "+e.key.GVK.Kind, spanObject.String(e.key.String()))
}

// endObjectSpan adds the result of one object to its span, and ends it.
func (r *componentRun) endObjectSpan(span trace.Span, op object.Op, err error) {
	defer span.End()
	if !span.IsRecording() {
		return
	}
	span.SetAttributes(spanOperation.String(string(op)))
	if err == nil {
		return
	}
	if wait := asWaitError(err); wait != nil {
		span.SetAttributes(spanWaiting.String(r.pass.env.Secrets.Text(wait.Message)))
		return
	}
	span.SetStatus(codes.Error, r.pass.env.errorText(err))
}
