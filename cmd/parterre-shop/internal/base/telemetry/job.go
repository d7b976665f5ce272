package telemetry

import (
	"context"
	"crypto/sha256"
	"log/slog"
	"strings"
	"sync"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
)

// job is a request or a step. A span cannot change its trace, so the job's span starts only when it is first needed.
type job struct {
	watch  *Watch
	began  time.Time
	isStep bool
	outer  *job              // in which a step runs; nil = none
	caller trace.SpanContext // from a request's traceparent

	mu              sync.Mutex
	route, purchase string
	// own is a request's span outside of any purchase, and joined the span in the purchase's trace; nil = not started.
	own, joined trace.Span
}

type jobKey struct{}

func jobOf(ctx context.Context) *job {
	j, _ := ctx.Value(jobKey{}).(*job)
	return j
}

// maxIDBytes is the nodes' limit for a request's id.
const maxIDBytes = 128

// Purchase notes which purchase a request or step is about. The first id counts, if a header can carry it.
func Purchase(ctx context.Context, id string) {
	j := jobOf(ctx)
	if j == nil || len(id) > maxIDBytes || strings.ContainsFunc(id, func(c rune) bool { return c <= ' ' || c > '~' }) {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.purchase == "" {
		j.purchase = id
	}
}

// PurchaseOf returns the id that [Purchase] has noted; "" = none.
func PurchaseOf(ctx context.Context) string {
	j := jobOf(ctx)
	if j == nil {
		return ""
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.purchase
}

// TraceOf returns the id of a purchase's trace.
func TraceOf(purchase string) trace.TraceID {
	sum := sha256.Sum256([]byte(purchase))
	return trace.TraceID(sum[:])
}

// span returns the parent of the job's calls; nil = they are not traced.
func (j *job) span() trace.Span {
	if j == nil || j.watch.tracer == nil {
		return nil
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if !j.isStep && j.own == nil && (j.purchase == "" || j.caller.IsValid()) {
		j.own = j.start(j.caller)
	}
	if j.purchase == "" {
		return j.own
	}
	if j.joined == nil {
		j.join()
	}
	return j.joined
}

// join starts the span in the purchase's trace. If the job came from another trace, the two spans get links.
func (j *job) join() {
	from := j.own
	if j.isStep {
		from = j.outer.span()
	}
	// Without a span's id this makes a root span, so the sampler decides by the trace's id, alike for all jobs.
	root := trace.SpanContext{}.WithTraceID(TraceOf(j.purchase))
	switch {
	case from == nil:
		j.joined = j.start(root)
	case from.SpanContext().TraceID() == root.TraceID():
		j.joined = j.start(from.SpanContext())
	default:
		j.joined = j.start(root)
		j.joined.AddLink(trace.Link{SpanContext: from.SpanContext()})
		from.AddLink(trace.Link{SpanContext: j.joined.SpanContext()})
	}
	j.joined.SetAttributes(attribute.String("parterre.purchase", j.purchase))
}

func (j *job) start(parent trace.SpanContext) trace.Span {
	kind := trace.SpanKindServer
	if j.isStep {
		kind = trace.SpanKindInternal
	}
	_, span := j.watch.tracer.Start(trace.ContextWithSpanContext(context.Background(), parent), "",
		trace.WithSpanKind(kind), trace.WithTimestamp(j.began))
	return span
}

// Waiting is the result of a step that comes again after a pause, without an error.
const Waiting = "waiting"

// Step begins a step of a task. end takes its result: the next step, [Waiting] or [Error]. It counts, logs and traces
// the step if it was about a purchase.
func Step(ctx context.Context, name string) (_ context.Context, end func(result string)) {
	w := watchOf(ctx)
	if w == nil {
		return ctx, func(string) {}
	}
	j := &job{watch: w, began: time.Now(), isStep: true, outer: jobOf(ctx)}
	ctx = context.WithValue(ctx, jobKey{}, j)
	return ctx, func(result string) {
		purchase, seconds := PurchaseOf(ctx), time.Since(j.began).Seconds()
		if purchase == "" {
			return
		}
		w.steps.WithLabelValues(name, result).Inc()
		w.stepSeconds.WithLabelValues(name).Observe(seconds)
		var traceID slog.Attr // handlers leave out an empty attribute
		if span := j.span(); span != nil && span.IsRecording() {
			traceID = slog.String("trace_id", span.SpanContext().TraceID().String())
			span.SetName("step " + name)
			endSpan(span, Result(result))
		}
		w.log.LogAttrs(ctx, slog.LevelInfo, "purchase step", slog.String("purchase", purchase), slog.String("step", name),
			slog.String("result", result), slog.Float64("seconds", seconds), traceID)
	}
}

func endSpan(span trace.Span, result Result) {
	span.SetAttributes(attribute.String("parterre.result", string(result)))
	if result.isFault() {
		span.SetStatus(codes.Error, "")
	}
	span.End()
}
