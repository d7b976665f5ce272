package main

import (
	"context"
	"database/sql"
	"fmt"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
)

// source has the flags that name a cluster.
type source struct {
	endpoints []string
	ca        string
}

func (s *source) register(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringSliceVar(&s.endpoints, "endpoints", []string{"http://127.0.0.1:8080"}, "HTTP addresses of the nodes")
	f.StringVar(&s.ca, "ca", "",
		"certificate authority that signed the nodes' certificates "+
			"(PEM; default: the authorities that this machine trusts)")
}

func (s *source) connect() (*client.Client, error) {
	return cli.Client("parterre-relay", s.endpoints, s.ca)
}

func newPostgres(c *config) *cobra.Command {
	var from source
	var keptDays int
	cmd := &cobra.Command{
		Use:   "postgres",
		Short: "Copy events, orders, tickets and changes into PostgreSQL, and follow what changes",
		Long: "Copy events, orders, tickets and changes into PostgreSQL, each exactly once, and keep the copy up to\n" +
			"date. The relay creates its own tables. If the cluster requires API keys, set the variable\n" +
			cli.KeyVariable + " to a key with the role seller.",
		Example: "  parterre-relay postgres --database postgres://relay@db.example/sales --endpoints http://10.0.0.1:8080",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if keptDays < 0 || keptDays > maxKeptDays {
				return fmt.Errorf("--keep-changes-days: must be from 0 to %d", maxKeptDays)
			}
			api, err := from.connect()
			if err != nil {
				return err
			}
			defer api.Close()
			copied := newPartitionCounter(c, "parterre_relay_changes_total", "Changes copied into the database.")
			missing := newPartitionCounter(c, "parterre_relay_changes_missing_total",
				"Changes that the cluster deleted before the relay had copied them.")
			return c.serve(cmd.Context(), func(ctx context.Context, db *sql.DB) error {
				if keptDays > 0 {
					pruning := guard.Task(c.log, "pruning changes")
					pruning.Go(pruning.Restarting(ctx, func() { keepPruning(ctx, db, keptDays, c.log) }))
				}
				copier := salesdb.Copier{API: api, DB: db, Log: c.log, Count: func(partition, changes, gone int) {
					copied.WithLabelValues(strconv.Itoa(partition)).Add(float64(changes))
					missing.WithLabelValues(strconv.Itoa(partition)).Add(float64(gone))
				}}
				return copier.Run(ctx)
			})
		},
	}
	from.register(cmd)
	cmd.Flags().IntVar(&keptDays, "keep-changes-days", 0,
		"remove an event's rows from the table 'changes' this many days after the event is deleted (default: never)")
	c.registerMetrics(cmd)
	return cmd
}

func newPartitionCounter(c *config, name, help string) *prometheus.CounterVec {
	return promauto.With(c.registry).NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, []string{"partition"})
}
