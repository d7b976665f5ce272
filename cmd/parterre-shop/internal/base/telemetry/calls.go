package telemetry

import (
	"context"
	"errors"
	"net/http"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/parterre/parterre/internal/tracing"
)

// Result says how a call ended.
type Result string

// The results of calls.
const (
	OK        Result = "ok"
	Refused   Result = "refused"   // this one call, as for a seat that is taken
	Denied    Result = "denied"    // the caller's key or account
	Busy      Result = "busy"      // the call may come again later
	Error     Result = "error"     // no answer came, or a server's error
	Cancelled Result = "cancelled" // the caller no longer needed the answer
)

func (r Result) isFault() bool { return r == Error || r == Denied }

// Call begins a call to a part, and returns the function that ends it.
func Call(ctx context.Context, to Part, name string) (end func(Result)) {
	_, end = beginCall(ctx, to, name)
	return end
}

// beginCall works like Call, and returns the call's span, too; nil = it has none.
func beginCall(ctx context.Context, to Part, name string) (span trace.Span, end func(Result)) {
	w, j, began := watchOf(ctx), jobOf(ctx), time.Now()
	if w == nil {
		return nil, func(Result) {}
	}
	if parent := j.span(); parent != nil {
		_, span = w.tracer.Start(trace.ContextWithSpan(ctx, parent), string(to)+" "+name,
			trace.WithSpanKind(trace.SpanKindClient))
	}
	return span, func(result Result) {
		w.calls.WithLabelValues(string(to), string(result)).Inc()
		if j == nil { // a loop, which may wait for news on purpose
			return
		}
		w.callSeconds.WithLabelValues(string(to)).Observe(time.Since(began).Seconds())
		if j.isStep { // requests may call with the key of a buyer or of staff, which says nothing about the shop's key
			w.noteCall(to, result)
		}
		if span != nil {
			endSpan(span, result)
		}
	}
}

// Transport returns a transport that observes the calls to a part, up to the headers of their answers. It sends the
// purchase's id and the span along.
func (p Part) Transport(next http.RoundTripper) http.RoundTripper { return &transport{p, next} }

type transport struct {
	to   Part
	next http.RoundTripper
}

func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx := r.Context()
	span, end := beginCall(ctx, t.to, tracing.Method(r))
	purchase := PurchaseOf(ctx)
	if purchase != "" || span != nil {
		r = r.Clone(ctx)
	}
	if purchase != "" && r.Header.Get("X-Request-Id") == "" { // a client of the nodes' API gets its own id back
		r.Header.Set("X-Request-Id", purchase)
	}
	if span != nil {
		tracing.Inject(r.Header, span)
	}
	answer, err := t.next.RoundTrip(r)
	if span != nil && err == nil {
		span.SetAttributes(attribute.Int("http.response.status_code", answer.StatusCode))
	}
	end(resultOf(ctx, answer, err))
	return answer, err
}

func resultOf(ctx context.Context, answer *http.Response, err error) Result {
	switch {
	case err != nil && errors.Is(ctx.Err(), context.Canceled):
		return Cancelled
	case err != nil || answer.StatusCode >= http.StatusInternalServerError:
		return Error
	case answer.StatusCode == http.StatusUnauthorized || answer.StatusCode == http.StatusForbidden:
		return Denied
	case answer.StatusCode == http.StatusTooManyRequests:
		return Busy
	case answer.StatusCode >= http.StatusBadRequest:
		return Refused
	}
	return OK
}
