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
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Serve the shop",
		Long: "Serve the shop. It makes its tables itself. Secrets are read from the environment:\n\n" +
			"  " + cli.KeyVariable + "            API key of the cluster, best with the roles box_office and planner\n" +
			app.DescribePaymentSecrets() +
			"  " + app.MailVariable + "      mail server, as smtp://user:password@mail.example:587\n" +
			"  " + app.StaffVariable + "  client secret at the staff's sign-in provider, for --staff-client\n" +
			"  " + app.MembersVariable + "  client secret at the members' sign-in provider, for --members-client\n" +
			"  " + app.HelpDeskVariable + "       zendesk://MAIL%2Ftoken:TOKEN@NAME.zendesk.com?webhook=SECRET, or\n" +
			"                                freshdesk://KEY:X@NAME.freshdesk.com?webhook=SECRET\n" +
			"  " + app.AnalyticsVariable + "       ga4://SECRET@G-ID, mixpanel://TOKEN@api.mixpanel.com, or both\n" +
			"  " + app.DatabaseVariable + "  instead of --database\n" +
			"  " + app.BackupDatabaseVariable + "  instead of --backup-database\n\n" +
			"Staff can set Stripe, mail, name, time zone, look, legal texts and returns under Settings. A flag, variable or\n" +
			"file wins over the page.\n\n" +
			"With --shops it serves several shops. Each has a file of these settings, with lines like 'name: " +
			"City Theatre'.",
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
	f.StringVar(&s.Listen, "http", "127.0.0.1:8090", "address to serve at, behind a proxy with a certificate")
	f.StringVar(&directory, "shops", "",
		"directory with a file for each of several shops, as city.yaml; host names tell them apart (default: one shop)")
	f.StringVar(&metrics, "metrics", "", "address for Prometheus, as 127.0.0.1:9290 (default: none)")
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
