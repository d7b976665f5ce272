package main

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
)

func newBackup(std cli.Streams) *cobra.Command {
	var database string
	var isNightly bool
	cmd := &cobra.Command{
		Use:   "backup FILE",
		Short: "Copy the database into a new file, while the shop sells",
		Long: "Copy the database into a new file, while the shop sells. The file appears once it is complete and checked.\n" +
			"PostgreSQL needs pg_dump and pg_restore. The key file is not copied: keep it in another place.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := store.Backup(cmd.Context(), database, args[0]); err != nil {
				return cli.Fail(cli.ExitFailure, fmt.Errorf("the backup failed: %w", err))
			}
			fmt.Fprintf(std.Out, "wrote and checked %s; restoring it needs the shop's key file\n", args[0])
			if isNightly {
				if err := store.ExpectBackup(cmd.Context(), database); err != nil { // a failure would make scripts drop the copy
					fmt.Fprintf(std.Err, "the backup's time was not recorded, so staff may get a warning: %v\n", err)
				}
			}
			return nil
		},
	}
	databaseFlag(cmd.Flags(), &database)
	cmd.Flags().BoolVar(&isNightly, "nightly", false,
		"record the time in the database, so that the shop warns if no such backup follows within 36 hours")
	return cmd
}

// backupMetric returns the metric of the nightly backup's age.
func backupMetric(db *store.Store) prometheus.GaugeFunc {
	const patience = time.Second
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "parterre_shop_backup_age_seconds",
		Help: "Time since the last nightly backup, or since setup; 0 = none is expected; NaN = unknown.",
	}, func() float64 {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		age, err := db.BackupAge(ctx)
		if err != nil {
			return math.NaN()
		}
		return age.Seconds()
	})
}
