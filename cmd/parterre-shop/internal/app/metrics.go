package app

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"
	"go.opentelemetry.io/otel/trace"

	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/internal/httpserver"
	"github.com/parterre/parterre/internal/sqlcount"
)

// Exporter has the metrics of all shops of this process. The zero value is ready.
type Exporter struct {
	Ports      prometheus.Registerer // takes the metrics of the process's listeners; set by handler
	Registries sync.Map              // has the registries of the shops that run as its keys
	closed     *prometheus.GaugeVec  // by the file of --shops; set by handler
	Tracer     trace.Tracer          // nil = traces are off
}

// add returns a registry for one run of the shop at an address, and a function that removes it again. Its metrics have
// the shop's host name as the label "shop".
func (e *Exporter) add(address string) (_ prometheus.Registerer, remove func()) {
	registry, name := prometheus.NewRegistry(), hostOf(address)
	e.Registries.Store(registry, nil)
	remove = func() { e.Registries.Delete(registry) }
	return prometheus.WrapRegistererWith(prometheus.Labels{"shop": name}, registry), remove
}

// hostOf returns the host name of a shop's address.
func hostOf(address string) string {
	if u, err := url.Parse(address); err == nil {
		return hostName(u.Host)
	}
	return address
}

// setClosed notes whether the shop of a file is closed (1) or serves (0). A closed shop has no metrics of its own.
func (e *Exporter) setClosed(file string, value float64) {
	if e != nil && e.closed != nil {
		e.closed.WithLabelValues(strings.ToValidUTF8(filepath.Base(file), "?")).Set(value)
	}
}

// Gather returns the metrics of the shops that run now.
func (e *Exporter) Gather() ([]*dto.MetricFamily, error) {
	var all prometheus.Gatherers
	for registry := range e.Registries.Range {
		all = append(all, registry.(prometheus.Gatherer))
	}
	return all.Gather()
}

// Handler answers Prometheus. A metric that cannot be read, as when the database is away, leaves the others in place.
func (e *Exporter) Handler() http.Handler {
	process := prometheus.NewRegistry()
	e.Ports = process
	process.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	e.closed = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "parterre_shop_closed",
		Help: "1 while a shop is not serving requests. The label names the shop's file in --shops.",
	}, []string{"file"})
	process.MustRegister(e.closed,
		counter(sqlcount.StatementsMetric,
			"SQL statements that the shop ran, not counting begin, commit, rollback and savepoints.",
			&sqlcount.Statements),
		counter(sqlcount.TransactionsMetric,
			"Database transactions that the shop ran. Transactions that share one commit count separately.",
			&sqlcount.Transactions))
	return promhttp.HandlerFor(prometheus.Gatherers{process, e},
		promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError})
}

func counter(name, help string, count *atomic.Uint64) prometheus.Collector {
	return prometheus.NewCounterFunc(prometheus.CounterOpts{Name: name, Help: help},
		func() float64 { return float64(count.Load()) })
}

// Listen serves the metrics at an address until ctx ends; "" = nowhere.
func (e *Exporter) Listen(ctx context.Context, address string, connections int, log *slog.Logger) error {
	if address == "" {
		return nil
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return fmt.Errorf("--metrics: %w", err)
	}
	server := httpserver.New(e.Handler())
	options := httpserver.Options{Name: "metrics", Connections: connections, Log: log, Registerer: e.Ports}
	running := httpserver.Start(listener, server, options)
	context.AfterFunc(ctx, guard.Task(log, "closing the metrics' port").Func(running.Close))
	return nil
}
