package telemetry

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
)

var quiet = slog.New(slog.DiscardHandler)

func count(vector *prometheus.CounterVec, labels ...string) float64 {
	var m dto.Metric
	_ = vector.WithLabelValues(labels...).Write(&m)
	return m.GetCounter().GetValue()
}

// part fails while isDown, and counts its tries.
type part struct {
	isDown atomic.Bool
	tries  atomic.Int32
}

func (p *part) try(context.Context) error {
	p.tries.Add(1)
	if p.isDown.Load() {
		return errors.New("secret")
	}
	return nil
}

func TestOnlyALastingFaultOfAVitalPartMakesAShopUnready(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var cluster, provider part
		w := New(nil, nil, quiet, Check{Part: Cluster, IsVital: true, Try: cluster.try},
			Check{Part: Provider, Valid: time.Minute, Try: provider.try})
		after := func(pause time.Duration, path, want string) {
			t.Helper()
			time.Sleep(pause)
			page := httptest.NewRecorder()
			w.Handler(nil).ServeHTTP(page, httptest.NewRequest(http.MethodGet, path, nil))
			if got := fmt.Sprint(page.Code, strings.Fields(page.Body.String())); got != want {
				t.Errorf("%s: %s, want %s", path, got, want)
			}
		}
		after(0, "/readyz", "503 [unready cluster: unknown provider: ok]")
		provider.isDown.Store(true)
		go w.Run(t.Context())
		after(time.Hour+time.Second, "/readyz", "200 [ready cluster: ok provider: failing]")
		cluster.isDown.Store(true)
		provider.isDown.Store(false)
		after(patience, "/readyz", "200 [ready cluster: failing provider: ok]")
		after(tryPause, "/readyz", "503 [unready cluster: failing provider: ok]")
		after(0, "/healthz", "200 [ok]")
		cluster.isDown.Store(false)
		after(tryPause, "/readyz", "200 [ready cluster: ok provider: ok]")
	})
}

func TestABusyShopTriesAPartOnlyAfterAFault(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var provider part
		w := New(nil, nil, quiet, Check{Part: Provider, Valid: time.Minute, Try: provider.try})
		go w.Run(t.Context())
		step, _ := Step(w.In(t.Context()), "open")
		for i, result := range []Result{OK, OK, OK, OK, Error} {
			Call(step, Provider, "POST")(result)
			time.Sleep(41 * time.Second)
			if tries := provider.tries.Load(); (tries > 0) != (result == Error) {
				t.Errorf("%d tries after call %d", tries, i)
			}
		}
	})
}

func TestRequestsAreCountedByWhatTheClientGot(t *testing.T) {
	w := New(nil, nil, quiet)
	for status, serve := range map[string]func(out http.ResponseWriter, leave func()){
		"200": func(out http.ResponseWriter, leave func()) { _, _ = out.Write(nil); leave() },
		"503": func(out http.ResponseWriter, _ func()) { out.WriteHeader(http.StatusServiceUnavailable) },
		"499": func(out http.ResponseWriter, leave func()) { leave(); out.WriteHeader(http.StatusBadGateway) },
		"500": func(http.ResponseWriter, func()) { panic("broken") },
	} {
		func() {
			ctx, leave := context.WithCancel(t.Context())
			defer func() { leave(); _ = recover() }()
			w.Handler(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) { serve(out, leave) })).
				ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, http.MethodGet, "/any", nil))
		}()
		if count(w.requests, "none", status) != 1 {
			t.Errorf("status %s was not counted", status)
		}
	}
}

func TestAPurchaseIsSampledWholeOrNotAtAllWhateverTheCallerSends(t *testing.T) {
	spans := tracetest.NewSpanRecorder()
	half := sdk.NewTracerProvider(sdk.WithSpanProcessor(spans),
		sdk.WithSampler(sdk.ParentBased(sdk.TraceIDRatioBased(0.5))))
	w := New(nil, half.Tracer(""), quiet)
	const caller = "4bf92f3577b34da6a3ce929d0e0e4736"
	sizes := map[int]int{}
	for i := range 40 {
		id := fmt.Sprint("P", i)
		step := func(ctx context.Context) {
			ctx, end := Step(ctx, "hold")
			Purchase(ctx, id)
			Call(ctx, Cluster, "POST")(OK)
			end("cart")
		}
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		r.Header.Set("Traceparent", fmt.Sprintf("00-%s-00f067aa0ba902b7-0%d", caller, i%2))
		spans.Reset()
		w.Handler(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			Purchase(r.Context(), "no\nheader")
			Purchase(r.Context(), id)
			step(r.Context())
		})).ServeHTTP(httptest.NewRecorder(), r)
		step(w.In(t.Context()))
		own, callers := 0, 0
		for _, s := range spans.Ended() {
			if in := s.SpanContext().TraceID(); in == TraceOf(id) {
				own++
			} else if in.String() == caller && s.Links()[0].SpanContext.TraceID() == TraceOf(id) {
				callers++
			}
		}
		sizes[own]++
		if callers != i%2 {
			t.Errorf("%s has %d linked spans in the caller's trace", id, callers)
		}
	}
	if len(sizes) != 2 || sizes[0] == 0 || sizes[5] == 0 {
		t.Errorf("purchases by their number of spans: %v", sizes)
	}
}

func TestACallKeepsItsOwnRequestID(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Request-Id", r.Header.Get("X-Request-Id"))
	}))
	defer node.Close()
	ctx, _ := Step(New(nil, nil, quiet).In(t.Context()), "hold")
	Purchase(ctx, "P1")
	for own, want := range map[string]string{"": "P1", "app-7": "app-7"} {
		r := httptest.NewRequestWithContext(ctx, http.MethodGet, node.URL, nil)
		r.Header.Set("X-Request-Id", own)
		answer, err := Cluster.Transport(node.Client().Transport).RoundTrip(r)
		if err != nil || answer.Body.Close() != nil || answer.Header.Get("X-Request-Id") != want {
			t.Errorf("%q: %v, %v", own, answer, err)
		}
	}
}
