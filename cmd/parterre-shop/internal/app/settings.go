package app

import (
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/support"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/wallet"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/analytics"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/retire"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/clientaddr"
)

// RetireFlag names the flag for [Config.RetireDays].
const RetireFlag = "retire-after-days"

// Secrets come from the environment: a command line shows them to everybody on the machine.
const (
	DatabaseVariable = "PARTERRE_SHOP_DATABASE"
	MailVariable     = "PARTERRE_SHOP_MAIL"
	StaffVariable    = "PARTERRE_SHOP_STAFF_SECRET"
	HelpDeskVariable = "PARTERRE_SHOP_HELP_DESK"
	MembersVariable  = "PARTERRE_SHOP_MEMBERS_SECRET"

	AnalyticsVariable      = "PARTERRE_SHOP_ANALYTICS"
	BackupDatabaseVariable = "PARTERRE_SHOP_BACKUP_DATABASE"
)

// newsDelay is how long notices about a changed event wait, so that a mistake can be corrected.
const newsDelay = time.Minute

// NoSender is the sender of a shop that has not named one.
const NoSender = "Tickets <tickets@shop.example>"

// Settings are a shop's flags and secrets.
type Settings struct {
	Config
	ZoneName, colour, logo string
	typeface               string
	proxies                []string
	fontFolder             string
	passes                 WalletFlags
	flags                  *pflag.FlagSet
}

// NewSettings returns settings whose flags are not defined yet.
func NewSettings(log *slog.Logger) *Settings {
	s := &Settings{}
	s.Log, s.NoticeDelay = log, newsDelay
	return s
}

// Define makes the flags that each shop has of its own.
func (s *Settings) Define(f *pflag.FlagSet) {
	s.flags = f
	f.StringVar(&s.URL, "url", "http://127.0.0.1:8090", "address of the shop as buyers reach it")
	f.StringVar(&s.Name, "name", "Tickets", "name of the shop")
	f.StringVar(&s.colour, "colour", "",
		"colour of the shop's pages, as #14532d: dark enough for white text (default: green)")
	f.StringVar(&s.logo, "logo", "", "picture beside the shop's name, also on paper (SVG, PNG or JPEG; default: none)")
	f.StringVar(&s.typeface, "typeface", "", "font of the shop's pages (a WOFF2 file; default: the device's own)")
	f.StringVar(&s.fontFolder, "fonts", "",
		"directory with fonts for tickets in other scripts, tried before this machine's (default: none)")
	f.StringSliceVar(&s.Endpoints, "endpoints", []string{"http://127.0.0.1:8080"}, "HTTP addresses of the nodes")
	f.StringVar(&s.CA, "ca", "",
		"certificate authority that signed the nodes' certificates (PEM; default: those of this machine)")
	DatabaseFlags(f, &s.Database, &s.Keys)
	BackupDatabaseFlag(f, &s.BackupDatabase)
	f.StringVar(&s.From, "mail-from", NoSender, "sender of mails")
	f.IntVar(&s.mailWorkers, "mail-workers", jobs.UsualWorkers,
		"mails about orders that are sent at once, each on a connection of its own")
	f.StringVar(&s.Texts, "texts", "",
		"directory with texts of your own by language, as de/terms.txt and de/pay.txt (default: none)")
	f.StringVar(&s.ZoneName, "time-zone", "Local", "time zone in which times are shown, as Europe/Zurich")
	f.DurationVar(&s.Returns, "returns", 0, "buyers can return tickets until this long before an event; 0 = no returns")
	f.DurationVar(&s.refundAfter, "refund-cancelled", 0,
		"delay, such as 24h, before buyers are refunded automatically for an event that was cancelled outside "+
			"the staff's pages; 0 = only when the box office cancels their orders")
	f.IntVar(&s.RetireDays, RetireFlag, 0,
		"days after its end at which an event is deleted from the cluster, at least 30; its orders stay readable (0 = never)")
	f.StringVar(&s.AddressHeader, "address-header", "",
		"header in which your proxy writes the buyer's address, as X-Real-IP, for the rules against fraud (default: none)")
	f.StringSliceVar(&s.proxies, "trusted-proxies", nil,
		"all proxies in front, as address or network,…: only they may name the buyer, in X-Forwarded-For or --address-header")
	f.IntVar(&s.PerAddress, "purchases-per-address", 20,
		"purchases that one IP address may start in 10 minutes, paid or not; a company or mobile network shares "+
			"one address (0 = no limit)")
	f.StringVar(&s.Beacon.URL, "beacon", "",
		"drand server from which ballots are drawn, as https://api.drand.sh (default: staff paste the signature)")
	f.StringVar(&s.Staff.Issuer, "staff-issuer", "",
		"the provider that staff sign in with, as the nodes' --oidc-issuer (default: API keys of the cluster)")
	f.StringVar(&s.Staff.Client, "staff-client", "parterre",
		"the shop's client ID at --staff-issuer; the same as the nodes' --oidc-audience")
	f.StringVar(&s.Members.Issuer, "members-issuer", "",
		"the OpenID Connect provider for buyers who have an account with you (default: none)")
	f.StringVar(&s.Members.Client, "members-client", "parterre-shop", "the shop's client ID at --members-issuer")
	f.StringSliceVar(&s.Frames, "help-desk-frames", nil,
		"origins of pages that may show the search for orders in a frame, as https://theatre.zendesk.com")
	f.StringSliceVar(&s.EmbedIn, "embed-in", nil,
		"your own sites, in which buyers may choose seats with embed.js, as https://www.theatre.example (default: none)")
	f.BoolVar(&s.NoProviderFees, "no-provider-fees", false,
		"do not book the payment provider's fees and payouts, as when another shop on the same account does")
	s.passes.define(f)
	s.Payments.define(f)
}

// GiveFlags notes the flags that are set.
func (s *Settings) GiveFlags() {
	s.flags.VisitAll(func(f *pflag.Flag) {
		if f.Changed {
			s.give(f.Name, "--"+f.Name)
		}
	})
}

// Load makes what a shop needs of flags and secrets. Its error names all that is wrong with them.
func (s *Settings) Load(secret func(string) string) (err error) {
	s.Staff.Secret, s.Members.Secret = secret(StaffVariable), secret(MembersVariable)
	s.GiveFlags()
	var wrong []error
	note := func(setting string, err error) {
		if err != nil {
			wrong = append(wrong, fmt.Errorf("%s%w", setting, err))
		}
	}
	s.Provider, s.former, err = s.Payments.read(secret)
	note("", err)
	s.MailServer = secret(MailVariable)
	if s.mailWorkers < 1 || s.mailWorkers > jobs.MaxWorkers {
		note("--mail-workers: ", fmt.Errorf("%d is not a number from 1 to %d", s.mailWorkers, jobs.MaxWorkers))
	}
	if s.Zone, err = time.LoadLocation(s.ZoneName); err != nil {
		note("--time-zone: ", fmt.Errorf("%w: write a name such as Europe/Zurich", err))
	}
	if s.RetireDays != 0 {
		note("--"+RetireFlag+": ", retire.CheckDays(s.RetireDays))
	}
	s.Look, err = site.ReadLook(s.colour, s.logo, s.typeface)
	note("", err)
	s.EmbedIn, err = storefront.ReadOrigins(s.EmbedIn)
	note("", err)
	if s.Fonts, err = pdf.FontsIn(s.fontFolder); err == nil {
		s.Fonts = s.Fonts.AndSystem()
	}
	note("--fonts: ", err)
	s.Wallets, err = s.passes.Read()
	note("", err)
	s.HelpDesk, err = support.Read(secret(HelpDeskVariable))
	note(HelpDeskVariable+": ", err)
	s.Analytics, err = analytics.Parse(secret(AnalyticsVariable))
	note(AnalyticsVariable+": ", err)
	s.TrustedProxies, err = clientaddr.ParseProxies(s.proxies)
	note("--trusted-proxies: ", err)
	note("", s.prepareHTTPS())
	if !s.Clients().IsSetUp() && s.PerAddress > 0 {
		s.Log.Warn("one buyer can hold every place: " +
			"without --address-header or --trusted-proxies the shop does not know buyers' addresses")
	}
	return errors.Join(append(wrong, s.Connect(secret(cli.KeyVariable)))...)
}

// coreConnections is the most connections to each node for the shop's own calls.
const coreConnections = 512

// Connect creates the client of the cluster.
func (s *Settings) Connect(key string) error {
	trusted, err := cli.Trusted(s.CA)
	if err != nil {
		return err
	}
	core, err := client.New(client.Options{
		Endpoints: s.Endpoints, UserAgent: "parterre-shop/" + cli.Version(), TLS: trusted,
		ConnectionsPerNode: s.Files.pool(len(s.Endpoints), coreConnections),
	})
	if err != nil {
		return fmt.Errorf("--endpoints: %w", err)
	}
	s.Core = core.As(key).Through(telemetry.Cluster.Transport)
	return nil
}

// WalletFlags say what passes are signed with.
type WalletFlags struct{ apple, Google, Issuer string }

func (w *WalletFlags) define(f *pflag.FlagSet) {
	f.StringVar(&w.apple, "apple-wallet", "",
		"certificate of a pass type, its key and Apple's WWDR certificate in one file (PEM; experimental; default: no pass)")
	f.StringVar(&w.Google, "google-wallet", "",
		"key file of a service account that makes passes for --google-wallet-issuer (experimental; default: no passes)")
	f.StringVar(&w.Issuer, "google-wallet-issuer", "", "the issuer ID that Google has given you")
}

// Read reads the files that the flags name.
func (w *WalletFlags) Read() (wallets site.Wallets, err error) {
	if w.apple != "" {
		if wallets.Apple, err = wallet.ReadApple(w.apple); err != nil {
			return wallets, err
		}
	}
	if w.Google != "" {
		wallets.Google, err = wallet.ReadGoogle(w.Google, w.Issuer)
	}
	return wallets, err
}
