package httpapi

import (
	"net/http"
	"slices"
	"testing"

	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/parterre/parterre/internal/testing/poll"
)

func TestASpanIsInTheTraceThatTheAnswerNames(t *testing.T) {
	spans := tracetest.NewSpanRecorder()
	h := newHarness(t, 1, func(o *Options) { o.Tracer = sdk.NewTracerProvider(sdk.WithSpanProcessor(spans)).Tracer("") })
	h.opening("opening")
	for parent, want := range map[string][]string{
		"00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01": {"POST /v1/events/:event/holds", "decide"},
		"00-1af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-00": nil,
		"wrong": {"POST /v1/events/:event/holds", "decide"},
	} {
		r := h.raw(http.MethodPost, "/v1/events/opening/holds", `{"seats":["A-1-1"]}`, asJSON, "traceparent: "+parent)
		poll.For(t, "all spans to end", func() bool { return len(spans.Started()) == len(spans.Ended()) })
		var got []string
		for _, s := range spans.Started() {
			if s.SpanContext().TraceID().String() == r.header.Get("X-Request-Id") {
				got = append(got, s.Name())
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %q", parent, got)
		}
	}
}
