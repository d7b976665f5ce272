package httpapi

import (
	"github.com/gin-gonic/gin"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/parterre/parterre/internal/tracing"
)

// This file records requests as OpenTelemetry spans: one for the request, and one inside it for the wait for the log.

// spanKey is the key of a request's span in gin's context.
const spanKey = "parterre.span"

// traceRequest is the middleware that records a request as a span. It is installed only if there is a tracer. It leaves
// out health checks, and streams, which may last for days. Where it returns early, gin goes on with the next handler.
func (a *api) traceRequest(c *gin.Context) {
	route := c.FullPath()
	if route == "" || route == "/healthz" || route == "/readyz" || isEndless(route) {
		return
	}

	parent := tracing.Parent(c.Request.Header)
	ctx := trace.ContextWithSpanContext(c.Request.Context(), parent)
	_, span := a.tracer.Start(ctx, route, trace.WithSpanKind(trace.SpanKindServer))
	if !span.IsRecording() {
		return
	}

	// If the client has named no trace, the new one goes into the request's header, so that the answer and the logs
	// name it.
	if !parent.IsValid() {
		tracing.Inject(c.Request.Header, span)
	}
	c.Set(spanKey, span)

	defer func() {
		tracing.DescribeRequest(span, c.Request, route, c.Writer.Status())
		span.SetAttributes(attribute.String("parterre.request_id", requestIDOf(c)))
		span.End()
	}()
	c.Next()
}

// traceDecision begins a span for the time in which a request waits for the log, and returns the function that ends it.
// If another node leads, the span includes the way there and back, and names that node.
func (a *api) traceDecision(r *request) (end func()) {
	parent, isTraced := r.Get(spanKey)
	if !isTraced {
		return func() {}
	}

	_, span := a.tracer.Start(trace.ContextWithSpan(r.Request.Context(), parent.(trace.Span)), "decide")
	return func() {
		// guide knows the partitions' leaders. Not every kind of node has one.
		if event := r.Param("event"); event != "" && a.guide != nil {
			if leader := a.guide.LeaderAddress(a.node.PartitionOf(event)); leader != "" {
				span.SetAttributes(attribute.String("parterre.leader", leader))
			}
		}
		if r.problem != nil {
			span.SetAttributes(attribute.String("parterre.problem", r.problem.code))
		}
		span.End()
	}
}
