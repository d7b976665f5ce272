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
		"colour of the shop's pages, such as #14532d. The colour must be dark enough for white text. (default: green)")
	f.StringVar(&s.logo, "logo", "",
		"picture beside the shop's name, on web pages and printed documents (SVG, PNG or JPEG; default: none)")
	f.StringVar(&s.typeface, "typeface", "",
		"font of the shop's pages (a WOFF2 file; default: the font of the visitor's device)")
	f.StringVar(&s.fontFolder, "fonts", "",
		"directory with fonts for tickets in other writing systems. The shop tries these fonts before the fonts "+
			"installed on this machine. (default: none)")
	f.StringSliceVar(&s.Endpoints, "endpoints", []string{"http://127.0.0.1:8080"}, "HTTP addresses of the nodes")
	f.StringVar(&s.CA, "ca", "",
		"certificate authority that signed the nodes' certificates (PEM; default: the authorities that this machine "+
			"trusts)")
	DatabaseFlags(f, &s.Database, &s.Keys)
	BackupDatabaseFlag(f, &s.BackupDatabase)
	f.StringVar(&s.From, "mail-from", NoSender, "sender of mails")
	f.IntVar(&s.mailWorkers, "mail-workers", jobs.UsualWorkers,
		"number of mails about orders that the shop sends at the same time, each on its own connection")
	f.StringVar(&s.Texts, "texts", "",
		"directory with your own texts for each language, such as de/terms.txt and de/pay.txt (default: none)")
	f.StringVar(&s.ZoneName, "time-zone", "Local", "time zone in which times are shown, such as Europe/Zurich")
	f.DurationVar(&s.Returns, "returns", 0,
		"buyers can return tickets until this long before an event. If 0, buyers cannot return tickets.")
	f.DurationVar(&s.refundAfter, "refund-cancelled", 0,
		"delay, such as 24h, after which the shop automatically refunds the buyers of an event that was cancelled "+
			"outside the staff's pages. If 0, buyers are refunded only when the box office cancels their orders.")
	f.IntVar(&s.RetireDays, RetireFlag, 0,
		"delete an event from the cluster this many days (at least 30) after the event ends. Its orders stay "+
			"readable. If 0, the shop deletes no events.")
	f.StringVar(&s.AddressHeader, "address-header", "",
		"header in which your proxy writes the buyer's IP address, such as X-Real-IP. The rules against fraud use "+
			"that address. (default: none)")
	f.StringSliceVar(&s.proxies, "trusted-proxies", nil,
		"list of the IP addresses or networks of all proxies in front of the shop. Only these proxies may name the "+
			"buyer's address, in X-Forwarded-For or in the header of --address-header.")
	f.IntVar(&s.PerAddress, "purchases-per-address", 20,
		"maximum number of purchases, paid or not, that one IP address may start in 10 minutes. Note that the users "+
			"of a company or mobile network share one address. If 0, there is no limit.")
	f.StringVar(&s.Beacon.URL, "beacon", "",
		"drand server that supplies the public random value for drawing ballots, such as https://api.drand.sh. If "+
			"empty, staff paste that value (drand's signature) by hand.")
	f.StringVar(&s.Staff.Issuer, "staff-issuer", "",
		"OpenID Connect provider with which staff sign in. Use the same URL as the nodes' --oidc-issuer. If empty, "+
			"staff sign in with their accounts in the shop, or with API keys of the cluster.")
	f.StringVar(&s.Staff.Client, "staff-client", "parterre",
		"the shop's client ID at --staff-issuer. Use the same ID as the nodes' --oidc-audience.")
	f.StringVar(&s.Members.Issuer, "members-issuer", "",
		"the OpenID Connect provider for buyers who have an account with you (default: none)")
	f.StringVar(&s.Members.Client, "members-client", "parterre-shop", "the shop's client ID at --members-issuer")
	f.StringSliceVar(&s.Frames, "help-desk-frames", nil,
		"origins of the pages that may show the shop's order search in a frame, such as https://theatre.zendesk.com")
	f.StringSliceVar(&s.EmbedIn, "embed-in", nil,
		"your own websites on which buyers may choose seats with embed.js, such as https://www.theatre.example "+
			"(default: none)")
	f.BoolVar(&s.NoProviderFees, "no-provider-fees", false,
		"do not record the payment provider's fees and payouts in the shop's books. Use this, for example, if another "+
			"shop on the same provider account records them.")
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
		"PEM file for Apple Wallet passes, with the certificate of your pass type, that certificate's private key, "+
			"and Apple's WWDR certificate (experimental; default: no passes)")
	f.StringVar(&w.Google, "google-wallet", "",
		"key file of the service account that creates Google Wallet passes for --google-wallet-issuer (experimental; "+
			"default: no passes)")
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
