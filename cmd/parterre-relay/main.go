// Command parterre-relay copies a cluster's sales into an SQL database (postgres), and sends them from there to other
// systems' URLs (webhooks). Nodes know no database and call no other system.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/internal/httpserver"
)

func main() { cli.Main(newRoot) }

func newRoot(std cli.Streams) *cobra.Command {
	root := &cobra.Command{
		Use:   "parterre-relay",
		Short: "Pass on what a Parterre cluster sold: into PostgreSQL, and to webhooks",
	}
	cli.Group(root)
	c := &config{log: slog.New(slog.NewJSONHandler(std.Err, nil)), registry: prometheus.NewRegistry()}
	root.PersistentFlags().StringVar(&c.database, "database", "",
		"URL of PostgreSQL, such as postgres://relay@db.example/sales (default: the variable "+databaseVariable+")")
	root.AddCommand(newPostgres(c), newWebhooks(c), newRejoin(c, std), cli.NewVersion(std))
	return root
}

// databaseVariable is for URLs with a password, which a command line would show to everybody on the machine.
const databaseVariable = "PARTERRE_DATABASE"

// config is what all commands share.
type config struct {
	database, metrics string
	log               *slog.Logger
	registry          *prometheus.Registry
}

func (c *config) registerMetrics(cmd *cobra.Command) {
	cmd.Flags().StringVar(&c.metrics, "metrics", "",
		"address that serves metrics for Prometheus, such as 127.0.0.1:9190 (default: none)")
}

// open opens the database; it is connected to when it is needed.
func (c *config) open() (*sql.DB, error) {
	if c.database == "" {
		c.database = os.Getenv(databaseVariable)
	}
	if c.database == "" {
		return nil, errors.New("--database is missing")
	}
	db, err := salesdb.OpenPostgres(c.database)
	if err != nil {
		return nil, fmt.Errorf("--database: %w", err)
	}
	return db, nil
}

// serve runs work with the database, and serves metrics meanwhile.
func (c *config) serve(ctx context.Context, work func(context.Context, *sql.DB) error) error {
	db, err := c.open()
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	if c.metrics != "" {
		server, err := c.serveMetrics(stop)
		if err != nil {
			return cli.Fail(cli.ExitFailure, fmt.Errorf("--metrics: %w", err))
		}
		defer server.Close()
		pulse := salesdb.NewPulse(c.registry, "parterre_relay_database_silent_seconds")
		watching := guard.Task(c.log, "watching the database")
		watching.Go(watching.Restarting(ctx, func() { pulse.Run(ctx, salesdb.WriteTo(db)) }))
	}
	if err := work(ctx, db); err != nil {
		return cli.Fail(cli.ExitFailure, err)
	}
	if cause := context.Cause(ctx); !errors.Is(cause, context.Canceled) {
		return cli.Fail(cli.ExitFailure, cause)
	}
	return nil
}

// serveMetrics answers Prometheus. It calls stop if the listener fails.
func (c *config) serveMetrics(stop func(error)) (*httpserver.Server, error) {
	budget, err := httpserver.OpenFiles()
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", c.metrics)
	if err != nil {
		return nil, err
	}
	c.registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	handler := promhttp.HandlerFor(c.registry, promhttp.HandlerOpts{})
	return httpserver.Start(listener, httpserver.New(handler), httpserver.Options{
		Name: "metrics", Connections: budget.MetricsShare(), Log: c.log, Registerer: c.registry,
		Failed: func(err error) { stop(fmt.Errorf("--metrics: %w", err)) },
	}), nil
}
