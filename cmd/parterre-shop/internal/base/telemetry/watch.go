package telemetry

import (
	"context"
	"log/slog"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"go.opentelemetry.io/otel/trace"
)

// Watch observes one shop.
type Watch struct {
	log    *slog.Logger
	tracer trace.Tracer // nil = traces are off
	checks []*check

	requests, steps, calls                   *prometheus.CounterVec
	requestSeconds, stepSeconds, callSeconds *prometheus.HistogramVec
}

// Part names something that a shop needs.
type Part string

// The parts.
const (
	Cluster  Part = "cluster"
	Database Part = "database"
	Provider Part = "provider"
	Mail     Part = "mail"
)

// New registers a shop's metrics. tracer may be nil.
func New(registry prometheus.Registerer, tracer trace.Tracer, log *slog.Logger, checks ...Check) *Watch {
	metrics := promauto.With(registry)
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return metrics.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	histogram := func(name, help string, labels ...string) *prometheus.HistogramVec {
		buckets := []float64{.005, .025, .1, .25, .5, 1, 2.5, 5, 10}
		return metrics.NewHistogramVec(prometheus.HistogramOpts{Name: name, Help: help, Buckets: buckets}, labels)
	}
	w := &Watch{
		log: log, tracer: tracer,
		requests: counter("parterre_shop_requests_total",
			"HTTP requests, not counting health probes. Status 499 means that the client left before the answer.",
			"route", "status"),
		requestSeconds: histogram("parterre_shop_request_seconds",
			"Time to answer a request. Streams of server-sent events are not measured.", "route"),
		steps: counter("parterre_shop_purchase_steps_total",
			"Steps of purchases that the shop ran. The result is the name of the next step, "+
				"or one of these: waiting (the step runs again later), skipped or error.",
			"step", "result"),
		stepSeconds: histogram("parterre_shop_purchase_step_seconds",
			"Duration of one step of a purchase, including the step's database transaction.", "step"),
		calls: counter("parterre_shop_calls_total",
			"Calls to the cluster, the payment provider and the mail server. "+
				"The result is ok, refused (only this call), denied (key or account rejected, as with 401 or 403), "+
				"busy (try later), error or cancelled (by the caller).",
			"part", "result"),
		callSeconds: histogram("parterre_shop_call_seconds",
			"How long a request or a background step waited for a call to the cluster, "+
				"the payment provider or the mail server.", "part"),
	}
	for _, part := range []Part{Cluster, Provider, Mail} {
		for _, result := range []Result{OK, Refused, Denied, Busy, Error, Cancelled} {
			w.calls.WithLabelValues(string(part), string(result)) // so that increase() sees the first call
		}
	}
	for _, c := range checks {
		w.checks = append(w.checks, newCheck(c, metrics))
	}
	return w
}

type watchKey struct{}

// In returns a context whose steps and calls w observes.
func (w *Watch) In(ctx context.Context) context.Context { return context.WithValue(ctx, watchKey{}, w) }

func watchOf(ctx context.Context) *Watch {
	w, _ := ctx.Value(watchKey{}).(*Watch)
	return w
}
