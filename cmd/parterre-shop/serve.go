package main

import (
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/helpdesk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/wallet"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/analytics"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/retire"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/tracing"
)

// Secrets come from the environment: a command line shows them to everybody on the machine.
const (
	databaseVariable = "PARTERRE_SHOP_DATABASE"
	mailVariable     = "PARTERRE_SHOP_MAIL"
	staffVariable    = "PARTERRE_SHOP_STAFF_SECRET"
	helpDeskVariable = "PARTERRE_SHOP_HELP_DESK"
	membersVariable  = "PARTERRE_SHOP_MEMBERS_SECRET"

	analyticsVariable      = "PARTERRE_SHOP_ANALYTICS"
	backupDatabaseVariable = "PARTERRE_SHOP_BACKUP_DATABASE"
)

// newsDelay is how long notices about a changed event wait, so that a mistake can be corrected.
const newsDelay = time.Minute

// noSender is the sender of a shop that has not named one.
const noSender = "Tickets <tickets@shop.example>"

// settings are a shop's flags and secrets.
type settings struct {
	config
	zoneName, colour, logo string
	typeface               string
	fontFolder             string
	passes                 walletFlags
	flags                  *pflag.FlagSet
}

func newSettings(log *slog.Logger) *settings {
	s := &settings{}
	s.log, s.noticeDelay = log, newsDelay
	return s
}

func newServe(std cli.Streams) *cobra.Command {
	s := newSettings(slog.New(slog.NewJSONHandler(std.Err, nil)))
	var directory, metrics string
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Serve the shop",
		Long: "Serve the shop. It makes its tables itself. Secrets are read from the environment:\n\n" +
			"  " + cli.KeyVariable + "            API key of the cluster with the role seller, if keys are on\n" +
			describePaymentSecrets() +
			"  " + mailVariable + "      mail server, as smtp://user:password@mail.example:587\n" +
			"  " + staffVariable + "  what the staff's sign-in provider knows this shop by, with --staff-client\n" +
			"  " + membersVariable + "  the same for members, with --members-client\n" +
			"  " + helpDeskVariable + "       zendesk://MAIL%2Ftoken:TOKEN@NAME.zendesk.com?webhook=SECRET, or\n" +
			"                                freshdesk://KEY:X@NAME.freshdesk.com?webhook=SECRET\n" +
			"  " + analyticsVariable + "       ga4://SECRET@G-ID, mixpanel://TOKEN@api.mixpanel.com, or both\n" +
			"  " + databaseVariable + "  instead of --database\n" +
			"  " + backupDatabaseVariable + "  instead of --backup-database\n\n" +
			"Staff can set Stripe, mail, name, time zone, look, legal texts and returns under Settings. A flag, variable or\n" +
			"file wins over the page.\n\n" +
			"With --shops it serves several. Each file there has these flags and variables of a shop, as name: City Theatre.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			tracer, flush := tracing.Start("parterre-shop", cli.Version(), rand.Text(), s.log)
			defer flush()
			s.exporter = &exporter{tracer: tracer}
			var err error
			count, moreMail := s.countShops(directory)
			if s.files, err = divideFiles(count, moreMail, s.log); err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			if err := s.exporter.listen(cmd.Context(), metrics, s.files.metrics, s.log); err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			if directory != "" {
				if err := refuseOthers(cmd.Flags()); err != nil {
					return err
				}
				several := &shops{directory: directory, log: s.log, exporter: s.exporter, files: s.files}
				return cli.Fail(cli.ExitFailure, several.run(cmd.Context(), &s.config))
			}
			if err := s.prepare(s.fromConfig(cmd, os.Getenv)); err != nil {
				return err
			}
			defer s.core.Close()
			return cli.Fail(cli.ExitFailure, s.run(cmd.Context()))
		},
	}
	f := cmd.Flags()
	f.StringVar(&s.listen, "http", "127.0.0.1:8090", "address to serve at, behind a proxy with a certificate")
	f.StringVar(&directory, "shops", "",
		"directory with a file for each of several shops, as city.yaml; host names tell them apart (default: one shop)")
	f.StringVar(&metrics, "metrics", "", "address for Prometheus, as 127.0.0.1:9290 (default: none)")
	s.define(f)
	s.https.define(f)
	return cmd
}

// define makes the flags that each shop has of its own.
func (s *settings) define(f *pflag.FlagSet) {
	s.flags = f
	f.StringVar(&s.url, "url", "http://127.0.0.1:8090", "address of the shop as buyers reach it")
	f.StringVar(&s.name, "name", "Tickets", "name of the shop")
	f.StringVar(&s.colour, "colour", "",
		"colour of the shop's pages, as #14532d: dark enough for white letters (default: green)")
	f.StringVar(&s.logo, "logo", "", "picture beside the shop's name, also on paper (SVG, PNG or JPEG; default: none)")
	f.StringVar(&s.typeface, "typeface", "", "letters of the shop's pages (a WOFF2 file; default: the device's own)")
	f.StringVar(&s.fontFolder, "fonts", "",
		"directory with fonts for tickets in other scripts, tried before this machine's (default: none)")
	f.StringSliceVar(&s.endpoints, "endpoints", []string{"http://127.0.0.1:8080"}, "HTTP addresses of the nodes")
	f.StringVar(&s.ca, "ca", "", "authority that signed the nodes' certificates (PEM; default: those of this machine)")
	databaseFlags(f, &s.database, &s.keys)
	backupDatabaseFlag(f, &s.backupDatabase)
	f.StringVar(&s.from, "mail-from", noSender, "sender of mails")
	f.IntVar(&s.mailWorkers, "mail-workers", jobs.UsualWorkers,
		"mails about orders that are sent at once, each on a connection of its own")
	f.StringVar(&s.texts, "texts", "",
		"directory with texts of your own by language, as de/terms.txt and de/pay.txt (default: none)")
	f.StringVar(&s.zoneName, "time-zone", "Local", "time zone in which times are shown, as Europe/Zurich")
	f.DurationVar(&s.returns, "returns", 0, "how long before an event tickets can be returned; 0 = never")
	f.DurationVar(&s.refundAfter, "refund-cancelled", 0, "how long after an event was cancelled elsewhere than "+
		"on the staff's pages its buyers get their money back by themselves, as 24h; 0 = when the box office cancels their orders")
	f.IntVar(&s.retireDays, retireFlag, 0,
		"days after its end at which an event is deleted from the cluster, at least 30; its orders stay readable (0 = never)")
	f.StringVar(&s.addressHeader, "address-header", "",
		"header in which your proxy writes the buyer's address, as X-Real-IP, for the rules against fraud (default: none)")
	f.IntVar(&s.perAddress, "purchases-per-address", 20,
		"choices of seats from one address in 10 minutes, paid or not; companies and mobile networks share one (0 = any)")
	f.StringVar(&s.beacon.URL, "beacon", "",
		"drand server from which ballots are drawn, as https://api.drand.sh (default: staff paste the signature)")
	f.StringVar(&s.staff.Issuer, "staff-issuer", "",
		"the provider that staff sign in with, as the nodes' --oidc-issuer (default: API keys of the cluster)")
	f.StringVar(&s.staff.Client, "staff-client", "parterre",
		"the shop's client ID at that provider: the nodes' --oidc-audience")
	f.StringVar(&s.members.Issuer, "members-issuer", "",
		"the OpenID Connect provider for buyers who have an account with you (default: none)")
	f.StringVar(&s.members.Client, "members-client", "parterre-shop", "the shop's client ID at that provider")
	f.StringSliceVar(&s.frames, "help-desk-frames", nil,
		"origins of pages that may show the search for orders in a frame, as https://theatre.zendesk.com")
	f.StringSliceVar(&s.embedIn, "embed-in", nil,
		"your own sites, in which buyers may choose seats with embed.js, as https://www.theatre.example (default: none)")
	f.BoolVar(&s.noProviderFees, "no-provider-fees", false,
		"do not book the payment provider's fees and payouts, as when another shop on the same account does")
	s.passes.define(f)
	s.payments.define(f)
}

// giveFlags notes the flags that are set.
func (s *settings) giveFlags() {
	s.flags.VisitAll(func(f *pflag.Flag) {
		if f.Changed {
			s.give(f.Name, "--"+f.Name)
		}
	})
}

// prepare makes what a shop needs of flags and secrets. Its error names all that is wrong with them.
func (s *settings) prepare(secret func(string) string) (err error) {
	s.staff.Secret, s.members.Secret = secret(staffVariable), secret(membersVariable)
	s.giveFlags()
	var wrong []error
	note := func(setting string, err error) {
		if err != nil {
			wrong = append(wrong, fmt.Errorf("%s%w", setting, err))
		}
	}
	s.provider, s.former, err = s.payments.read(secret)
	note("", err)
	s.mailServer = secret(mailVariable)
	if s.mailWorkers < 1 || s.mailWorkers > jobs.MostWorkers {
		note("--mail-workers: ", fmt.Errorf("%d is not a number from 1 to %d", s.mailWorkers, jobs.MostWorkers))
	}
	if s.zone, err = time.LoadLocation(s.zoneName); err != nil {
		note("--time-zone: ", fmt.Errorf("%w: write a name such as Europe/Zurich", err))
	}
	if s.retireDays != 0 {
		note("--"+retireFlag+": ", retire.CheckDays(s.retireDays))
	}
	s.look, err = site.ReadLook(s.colour, s.logo, s.typeface)
	note("", err)
	s.embedIn, err = storefront.ReadOrigins(s.embedIn)
	note("", err)
	if s.fonts, err = pdf.FontsIn(s.fontFolder); err == nil {
		s.fonts = s.fonts.AndSystem()
	}
	note("--fonts: ", err)
	s.wallets, err = s.passes.read()
	note("", err)
	s.helpDesk, err = helpdesk.Read(secret(helpDeskVariable))
	note(helpDeskVariable+": ", err)
	s.analytics, err = analytics.Parse(secret(analyticsVariable))
	note(analyticsVariable+": ", err)
	note("", s.prepareHTTPS())
	if s.addressHeader == "" && s.perAddress > 0 {
		s.log.Warn("one buyer can hold every place: without --address-header the shop does not know buyers' addresses")
	}
	return errors.Join(append(wrong, s.connect(secret(cli.KeyVariable)))...)
}

// coreConnections is the most connections to each node for the shop's own calls.
const coreConnections = 512

// connect creates the client of the cluster.
func (s *settings) connect(key string) error {
	trusted, err := cli.Trusted(s.ca)
	if err != nil {
		return err
	}
	core, err := client.New(client.Options{
		Endpoints: s.endpoints, UserAgent: "parterre-shop/" + cli.Version(), TLS: trusted,
		ConnectionsPerNode: s.files.pool(len(s.endpoints), coreConnections),
	})
	if err != nil {
		return fmt.Errorf("--endpoints: %w", err)
	}
	s.core = core.As(key).Through(telemetry.Cluster.Transport)
	return nil
}

// walletFlags say what passes are signed with.
type walletFlags struct{ apple, google, issuer string }

func (w *walletFlags) define(f *pflag.FlagSet) {
	f.StringVar(&w.apple, "apple-wallet", "",
		"certificate of a pass type, its key and Apple's WWDR certificate in one file (PEM; experimental; default: no pass)")
	f.StringVar(&w.google, "google-wallet", "",
		"key file of a service account that makes passes for --google-wallet-issuer (experimental; default: no passes)")
	f.StringVar(&w.issuer, "google-wallet-issuer", "", "the issuer ID that Google has given you")
}

func (w *walletFlags) read() (wallets site.Wallets, err error) {
	if w.apple != "" {
		if wallets.Apple, err = wallet.ReadApple(w.apple); err != nil {
			return wallets, err
		}
	}
	if w.google != "" {
		wallets.Google, err = wallet.ReadGoogle(w.google, w.issuer)
	}
	return wallets, err
}
