package e2e

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// The secrets that the provider and the mail server of a [BareShop] take.
const (
	LiveKey      = "sk_live_0wnAccount"
	MailPassword = "p@ss/w:rd#1%?"
)

// BareShop is a shop without flags, Stripe or mail server, with an admin who is signed in.
type BareShop struct {
	*Street
	Admin     *PlainBrowser
	DB        *store.Store
	OtherBank *fakestripe.Provider // has the keys with "other", and those for tests
	stripeURL string
	MailHost  string
	Resolver  string
	LogFile   string
}

// Playhouse has the labels and values of an organisation's form.
var Playhouse = []string{
	"Name of the shop", "New Playhouse", "Time zone", "zurich", "Legal name", "Playhouse Association",
	"Street and number", "4 Canal Street", "Postcode", "8001", "Town", "Zurich", "Country", "ch",
	"VAT number", "CHE-123.456.788 MWST",
}

// KeyLabel is the label of the key on the page Payments.
const KeyLabel = "Stripe’s secret key"

// GoodRecords returns the DNS records of a domain whose mails are trusted.
func GoodRecords() map[string][]string {
	return map[string][]string{
		"TXT mail.shop.test":               {"site-verification=1", "v=spf1 include:provider.test ~all"},
		"TXT s1._domainkey.mail.shop.test": {"k=rsa; p=" + strings.Repeat("A", 392)},
		"TXT _dmarc.shop.test":             {"v=DMARC1; p=none"},
		"MX mail.shop.test":                {"in.provider.test."},
	}
}

// OpenClosed starts a shop as the command setup leaves it.
func OpenClosed(t *testing.T, node string) *BareShop {
	t.Helper()
	s := OpenBare(t, node, func(*app.Config) {})
	Succeeds(t, shopsettings.BeginClosed(t.Context(), s.DB))
	s.Admin.Sees("Get ready to sell")
	return s
}

// OpenBare opens a [BareShop] in front of a node. change may set it up differently.
func OpenBare(t *testing.T, node string, change func(*app.Config)) *BareShop {
	t.Helper()
	s := &BareShop{OtherBank: fakestripe.New(), LogFile: filepath.Join(t.TempDir(), "shop.log")}
	log, err := os.Create(s.LogFile)
	Succeeds(t, err)
	t.Cleanup(func() { _ = log.Close() })
	bank, box, mails := fakestripe.New(), &fakesmtp.Mailbox{Password: MailPassword}, Listen(t)
	accounts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch key := r.Header.Get("Authorization"); {
		case strings.Contains(key, "revoked"):
			w.WriteHeader(http.StatusUnauthorized)
		case strings.Contains(key, "readonly") && r.Method == http.MethodPost:
			http.Error(w, `{"error": {"message": "no right to write with `+key+`"}}`, http.StatusForbidden)
		case strings.Contains(key, "other") || strings.Contains(cmp.Or(key, r.URL.Path), "_test_"):
			s.OtherBank.ServeHTTP(w, r)
		default:
			bank.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(accounts.Close)
	certified, roots := httptest.NewTLSServer(http.NotFoundHandler()), x509.NewCertPool()
	certified.Close()
	roots.AddCert(certified.Certificate())
	box.TLS = &tls.Config{Certificates: certified.TLS.Certificates}
	go func() { _ = box.Serve(mails) }()
	records := GoodRecords()
	delete(records, "TXT _dmarc.shop.test")
	s.stripeURL, s.MailHost, s.Resolver = accounts.URL, mails.Addr().String(), shoptest.StartNameServer(t, records)
	s.Street = OpenAt(t, node, func(c *app.Config) {
		c.Provider, c.MailServer, c.From, c.Returns = nil, "", app.NoSender, 0
		c.Payments.Values = map[string]*string{stripe.URLFlag: &s.stripeURL}
		c.MailRoots = roots
		c.DNS = &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, network, s.Resolver)
		}}
		c.Log = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
		change(c)
	})
	s.Bank, s.Box, s.DB = bank, box, s.OpenBooks(t)
	s.Admin = s.SignIn(t, "/staff/", s.Key(t, "ada", "operator", "planner", "box_office"))
	return s
}

// OpenBareWithEvent opens a [BareShop] with the usual event on sale.
func OpenBareWithEvent(t *testing.T) *BareShop {
	t.Helper()
	return OpenBare(t, shoptest.StartNode(t), func(*app.Config) {})
}

// ReadFlags returns the settings of another command on the same database.
func (s *BareShop) ReadFlags(t *testing.T, variables map[string]string, flags ...string) *app.Settings {
	t.Helper()
	c, f := app.NewSettings(s.Log), pflag.NewFlagSet("serve", pflag.ContinueOnError)
	c.Define(f)
	Succeeds(t, f.Parse(append(flags,
		"--url", s.Shop, "--endpoints", s.Node, "--database", s.Database, "--keys", s.Keys, "--stripe", s.stripeURL)))
	key := s.Key(t, "twin-"+strings.ToLower(rand.Text()), "box_office", "planner")
	Succeeds(t, c.Load(func(name string) string {
		return cmp.Or(variables[name], map[string]string{cli.KeyVariable: key}[name])
	}))
	c.DNS, c.MailRoots = s.DNS, s.MailRoots
	return c
}

// FillMail fills the page Email for the test's mail server, and then makes some changes.
func (s *BareShop) FillMail(changes ...string) {
	s.Admin.T.Helper()
	s.Admin.Open("/staff/email")
	s.Admin.Fills("Mail server", s.MailHost, "User name", "shop@mail.shop.test", "Password", MailPassword,
		"Sender", "Playhouse <tickets@mail.shop.test>", "Send a test email to", "ada@shop.test")
	s.Admin.Fills(changes...)
}

// SetMail saves the test's mail server.
func (s *BareShop) SetMail() {
	s.Admin.T.Helper()
	s.FillMail()
	s.Admin.Press("Test and save")
}

// SetPayments saves the page Payments.
func (s *BareShop) SetPayments(how, key string) {
	s.Admin.T.Helper()
	s.Admin.Open("/staff/payments")
	s.Admin.TicksRadio(how)
	s.Admin.Fill(KeyLabel, key)
	s.Admin.Press("Save")
}

// AllowReturns allows returns until some hours before a performance.
func (s *BareShop) AllowReturns(hours string) {
	s.Admin.T.Helper()
	s.Admin.Open("/staff/returns")
	s.Admin.TicksRadio("until")
	s.Admin.Fill("Hours before the performance", hours)
	s.Admin.Press("Save")
}
