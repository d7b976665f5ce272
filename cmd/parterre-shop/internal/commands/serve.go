package commands

import (
	"crypto/rand"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/internal/tracing"
)

func newServe(std cli.Streams) *cobra.Command {
	s := app.NewSettings(slog.New(slog.NewJSONHandler(std.Err, nil)))
	var directory, metrics string
	describe := app.DescribeVariable
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Serve the shop",
		Long: "Serve the shop. The shop creates its own database tables. It reads secrets from these environment\n" +
			"variables:\n\n" +
			describe(cli.KeyVariable, "API key of the cluster, ideally with the roles box_office and planner") +
			app.DescribePaymentSecrets() +
			describe(app.MailVariable, "mail server, such as smtp://user:password@mail.example:587") +
			describe(app.StaffVariable, "client secret of --staff-client at the staff's sign-in provider") +
			describe(app.MembersVariable, "client secret of --members-client at the members' sign-in provider") +
			describe(app.HelpDeskVariable, "zendesk://MAIL%2Ftoken:TOKEN@NAME.zendesk.com?webhook=SECRET, or") +
			describe("", "freshdesk://KEY:X@NAME.freshdesk.com?webhook=SECRET") +
			describe(app.AnalyticsVariable, "ga4://SECRET@G-ID, mixpanel://TOKEN@api.mixpanel.com, or both") +
			describe(app.DatabaseVariable, "instead of --database") +
			describe(app.BackupDatabaseVariable, "instead of --backup-database") +
			"\nOn the page Settings, staff can set Stripe, mail, and the shop's name, time zone, look, legal texts\n" +
			"and returns. A flag, variable or settings file overrides a value from that page.\n\n" +
			"With --shops, one process serves several shops. Each shop has its own settings file, with lines like\n" +
			"'name: City Theatre'.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			tracer, flush := tracing.Start("parterre-shop", cli.Version(), rand.Text(), s.Log)
			defer flush()
			s.Exporter = &app.Exporter{Tracer: tracer}
			var err error
			count, moreMail := s.CountShops(directory)
			if s.Files, err = app.DivideFiles(count, moreMail, s.Log); err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			if err := s.Exporter.Listen(cmd.Context(), metrics, s.Files.Metrics, s.Log); err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			if directory != "" {
				if err := refuseOthers(cmd.Flags()); err != nil {
					return err
				}
				several := &app.Shops{Directory: directory, Log: s.Log, Exporter: s.Exporter, Files: s.Files}
				return cli.Fail(cli.ExitFailure, several.Run(cmd.Context(), &s.Config))
			}
			if err := s.Load(fromConfig(s, cmd, os.Getenv)); err != nil {
				return err
			}
			defer s.Core.Close()
			return failServing(s.Run(cmd.Context()))
		},
	}
	f := cmd.Flags()
	f.StringVar(&s.Listen, "http", "127.0.0.1:8090",
		"address at which the shop serves plain HTTP, behind a proxy that has the TLS certificate")
	f.StringVar(&directory, "shops", "",
		"directory with one settings file for each shop, such as city.yaml. The host name of a request selects the "+
			"shop. (default: a single shop)")
	f.StringVar(&metrics, "metrics", "",
		"address that serves metrics for Prometheus, such as 127.0.0.1:9290 (default: none)")
	s.Define(f)
	s.HTTPS.Define(f)
	return cmd
}

// commonFlags are the flags that do not stand in the file of a shop.
var commonFlags = []string{
	"shops", "http", "metrics", "send-to", "resolver", "dkim-selector", "yes", "database-is-current", "next-invoice",
	"language", "skip-invoices",
}

// refuseOthers refuses flags that the files of --shops have to set.
func refuseOthers(f *pflag.FlagSet) (err error) {
	f.Visit(func(flag *pflag.Flag) {
		if strings.HasPrefix(flag.Name, "https") || strings.HasPrefix(flag.Name, "acme-") {
			err = fmt.Errorf("--%s: with --shops, a proxy must have the certificates", flag.Name)
		} else if !slices.Contains(commonFlags, flag.Name) {
			err = fmt.Errorf("--%s: with --shops, set this in the file of each shop", flag.Name)
		}
	})
	return err
}
