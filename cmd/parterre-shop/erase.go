package main

import (
	"fmt"
	"log/slog"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/personal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
)

func newErase(std cli.Streams) *cobra.Command {
	var database, keyFile string
	cmd := &cobra.Command{
		Use:   "erase MAIL|ORDER",
		Short: "Erase a person: all that the shop knows of a mail address, or of the buyer of an order",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys, err := store.ReadKeys(keyFile)
			if err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			db, err := store.Open(cmd.Context(), database, keys, slog.New(slog.DiscardHandler))
			if err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			defer func() { _ = db.Close() }()
			erased, err := personal.Erase(cmd.Context(), db, args[0], sale.HasName)
			if err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			fmt.Fprintf(std.Out, "erased from %d purchases\n", erased.Purchases)
			if erased.Texts > 0 {
				fmt.Fprintf(std.Out, "notes and texts of open bank transfers that named the person: %d\n", erased.Texts)
			}
			if erased.Invoices > 0 {
				fmt.Fprintf(std.Out, "invoices that keep their address, since they must be kept for ten years: %d\n",
					erased.Invoices)
			}
			return nil
		},
	}
	databaseFlags(cmd.Flags(), &database, &keyFile)
	return cmd
}

func databaseFlags(f *pflag.FlagSet, database, keys *string) {
	f.StringVar(database, "database", databaseDefault(), "file for SQLite, or URL of PostgreSQL")
	f.StringVar(keys, "keys", "shop.keys",
		"file with the keys that seal names and sign tickets; serve makes it if it is not there")
}
