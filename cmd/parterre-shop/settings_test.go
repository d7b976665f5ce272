package main

import (
	"cmp"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"golang.org/x/net/html"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

const (
	liveKey      = "sk_live_0wnAccount"
	mailPassword = "p@ss/w:rd#1%?"
)

// bareShop is a shop without flags, Stripe or mail server, with an admin who is signed in.
type bareShop struct {
	*street
	admin     *plainBrowser
	db        *store.Store
	otherBank *fakestripe.Provider // has the keys with "other", and those for tests
	stripeURL string
	mailHost  string
	resolver  string
	logFile   string
}

func openBare(t *testing.T, node string, change func(*config)) *bareShop {
	t.Helper()
	s := &bareShop{otherBank: fakestripe.New(), logFile: filepath.Join(t.TempDir(), "shop.log")}
	log, err := os.Create(s.logFile)
	succeeds(t, err)
	t.Cleanup(func() { _ = log.Close() })
	bank, box, mails := fakestripe.New(), &fakesmtp.Mailbox{Password: mailPassword}, listen(t)
	accounts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch key := r.Header.Get("Authorization"); {
		case strings.Contains(key, "revoked"):
			w.WriteHeader(http.StatusUnauthorized)
		case strings.Contains(key, "readonly") && r.Method == http.MethodPost:
			http.Error(w, `{"error": {"message": "no right to write with `+key+`"}}`, http.StatusForbidden)
		case strings.Contains(key, "other") || strings.Contains(cmp.Or(key, r.URL.Path), "_test_"):
			s.otherBank.ServeHTTP(w, r)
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
	records := goodRecords()
	delete(records, "TXT _dmarc.shop.test")
	s.stripeURL, s.mailHost, s.resolver = accounts.URL, mails.Addr().String(), shoptest.StartNameServer(t, records)
	s.street = openAt(t, node, func(c *config) {
		c.provider, c.mailServer, c.from, c.returns = nil, "", noSender, 0
		c.payments.values = map[string]*string{stripe.URLFlag: &s.stripeURL}
		c.dns, c.mailRoots = (&checkup{resolver: s.resolver}).nameServer(), roots
		c.log = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
		change(c)
	})
	s.bank, s.box, s.db = bank, box, s.openBooks(t)
	s.admin = s.signIn(t, "/staff/", s.key(t, "ada", "operator", "planner", "box_office"))
	return s
}

func openBareWithEvent(t *testing.T) *bareShop {
	t.Helper()
	return openBare(t, shoptest.StartNode(t), func(*config) {})
}

// startTwin runs a second process's shop on the same database, with flags and variables, and returns its address.
func (s *bareShop) startTwin(t *testing.T, variables map[string]string, flags ...string) string {
	t.Helper()
	c := s.readFlags(t, variables, flags...)
	c.listener, c.pauses = listen(t), s.pauses
	ended := make(chan error, 1)
	go func() { ended <- c.run(t.Context()) }()
	t.Cleanup(func() { succeeds(t, <-ended); c.core.Close() })
	return "http://" + c.listener.Addr().String()
}

// readFlags returns the settings of another command on the same database.
func (s *bareShop) readFlags(t *testing.T, variables map[string]string, flags ...string) *settings {
	t.Helper()
	c, f := newSettings(s.log), pflag.NewFlagSet("serve", pflag.ContinueOnError)
	c.define(f)
	succeeds(t, f.Parse(append(flags,
		"--url", s.shop, "--endpoints", s.node, "--database", s.database, "--keys", s.keys, "--stripe", s.stripeURL)))
	key := s.key(t, "twin-"+strings.ToLower(rand.Text()), "box_office", "planner")
	succeeds(t, c.prepare(func(name string) string {
		return cmp.Or(variables[name], map[string]string{cli.KeyVariable: key}[name])
	}))
	c.dns, c.mailRoots = s.dns, s.mailRoots
	return c
}

// version returns a text that changes with each saved setting.
func (s *bareShop) version(t *testing.T) string {
	t.Helper()
	version, err := shopsettings.Version(t.Context(), s.db)
	succeeds(t, err)
	return version
}

// ticksRadio chooses the radio button with a value.
func (b *plainBrowser) ticksRadio(value string) {
	for _, n := range b.all(func(n *html.Node) bool { kind, _ := attribute(n, "type"); return kind == "radio" }) {
		n.Attr = slices.DeleteFunc(n.Attr, func(a html.Attribute) bool { return a.Key == "checked" })
		if own, _ := attribute(n, "value"); own == value {
			set(n, "checked", "")
		}
	}
}

func (b *plainBrowser) sets(page string, fields ...string) {
	b.t.Helper()
	b.open(page)
	b.fills(fields...)
	b.press("Save")
}

// refusesAt presses a button, and checks that the reason stands at a field.
func (b *plainBrowser) refusesAt(button, field, why string) {
	b.t.Helper()
	b.pressRefused(button, http.StatusUnprocessableEntity, why)
	if _, isMarked := attribute(b.field(field), "aria-invalid"); !isMarked {
		b.t.Errorf("%q is not at the field %q", why, field)
	}
}

var playhouse = []string{
	"Name of the shop", "New Playhouse", "Time zone", "zurich", "Legal name", "Playhouse Association",
	"Street and number", "4 Canal Street", "Postcode", "8001", "Town", "Zurich", "Country", "ch",
	"VAT number", "CHE-123.456.788 MWST",
}

func (s *bareShop) fillMail(changes ...string) {
	s.admin.t.Helper()
	s.admin.open("/staff/email")
	s.admin.fills("Mail server", s.mailHost, "User name", "shop@mail.shop.test", "Password", mailPassword,
		"Sender", "Playhouse <tickets@mail.shop.test>", "Send a test email to", "ada@shop.test")
	s.admin.fills(changes...)
}

func (s *bareShop) setMail() {
	s.admin.t.Helper()
	s.fillMail()
	s.admin.press("Test and save")
}

const keyLabel = "Stripe’s secret key"

func (s *bareShop) setPayments(how, key string) {
	s.admin.t.Helper()
	s.admin.open("/staff/payments")
	s.admin.ticksRadio(how)
	s.admin.fill(keyLabel, key)
	s.admin.press("Save")
}

func (s *bareShop) allowReturns(hours string) {
	s.admin.t.Helper()
	s.admin.open("/staff/returns")
	s.admin.ticksRadio("until")
	s.admin.fill("Hours before the performance", hours)
	s.admin.press("Save")
}

func TestFlagsVariablesAndFilesWinFieldByField(t *testing.T) {
	s := openBareWithEvent(t)
	s.setPayments("online", liveKey)
	s.setMail()
	s.allowReturns("2000") // which has passed
	s.admin.sets("/staff/organisation", playhouse...)
	s.admin.sets("/staff/legal", "Terms (en)", "Terms of the page", "Privacy (fr)", "Privacy of the page")
	s.admin.sets("/staff/branding", "Colour", "#7c2d12")
	anna := newBuyer(t).buy(s.street, "anna", "1").lacks("Return for a refund")

	texts := t.TempDir()
	succeeds(t, os.Mkdir(filepath.Join(texts, "de"), 0o700))
	succeeds(t, os.WriteFile(filepath.Join(texts, "de", "terms.txt"), []byte("Terms of the file"), 0o600))
	mailURL := url.URL{Scheme: "smtp", Host: s.mailHost, User: url.UserPassword("flag", mailPassword)}
	twin := s.startTwin(t,
		map[string]string{stripe.KeyVariable: liveKey, stripe.WebhookVariable: "whsec_1", mailVariable: mailURL.String()},
		"--returns", "48h", "--name", "Tickets", "--texts", texts, "--colour", "#1e3a8a")
	ada := &plainBrowser{buyer: s.admin.buyer, shop: twin}
	before, err := shopsettings.Read(t.Context(), s.db, s.db.Keys, nil)
	succeeds(t, err)
	for _, c := range []struct{ page, field, source, forged string }{
		{"returns", "Hours before the performance", "--returns", "returns=never"},
		{"organisation", "Name of the shop", "--name", "name=Forged&contact=Free"},
		{"legal", "Terms (en)", filepath.Join(texts, "*", "terms.txt"), "terms_en=Forged&terms_de=Forged"},
		{"branding", "Colour", "--colour", "colour=%23000000"},
		{"payments", "", stripe.KeyVariable, "payments=offline&stripe-key=sk_live_forged"},
		{"email", "Mail server", mailVariable, "mail-host=127.0.0.1:1&mail-user=x&mail-password=x&to=ada@shop.test"},
	} {
		ada.open("/staff/" + c.page)
		ada.says("Locked: <code>" + c.source + "</code>").lacks(liveKey).lacks("w:rd")
		if c.field != "" {
			if _, isLocked := attribute(ada.field(c.field), "disabled"); !isLocked {
				t.Errorf("%s can be edited", c.field)
			}
		}
		fields := valuesOf(ada.all(isA("main"))[0])
		forged, _ := url.ParseQuery(c.forged)
		maps.Copy(fields, forged)
		ada.status(ada.http.PostForm(ada.at.String(), fields))
	}
	after, err := shopsettings.Read(t.Context(), s.db, s.db.Keys, nil)
	succeeds(t, err)
	before.Values[shopsettings.Contact] = "Free"
	if key, _ := shopsettings.StripeKeys(after); !maps.Equal(before.Values, after.Values) || key != liveKey ||
		shopsettings.MailServer(before) != shopsettings.MailServer(after) {
		t.Errorf("the settings were\n%v, and are\n%v", before.Values, after.Values)
	}
	anna.get(twin+anna.at.Path).says("Return for a refund", "– Tickets</title>", "#1e3a8a")
	newBuyer(t).get(twin + "/terms").says("Terms of the file").get(twin + "/privacy").says("Privacy of the page")
	newBuyer(t).get(s.shop+"/terms").says("Terms of the page", "New Playhouse", "#7c2d12")
	s.allowReturns("48")
	anna.get(s.shop + anna.at.Path).says("Return for a refund")
}

func TestOneOfSeveralShopsKeepsItsSecretsInItsFile(t *testing.T) {
	s := openBareWithEvent(t)
	s.setPayments("online", liveKey)
	s.setMail()
	s.admin.sets("/staff/organisation", playhouse...)
	file := filepath.Join(t.TempDir(), "city.yaml")
	succeeds(t, os.WriteFile(file, []byte("name: City\nendpoints: "+s.node+"\n"), 0o600))
	c, err := readShop(file, openFiles{}, s.log)
	succeeds(t, err)
	t.Cleanup(c.core.Close)
	shop, err := c.build(s.db)
	succeeds(t, err)
	if shop.Sale.Pay != nil || shop.Post.Server.IsSet() || shop.storefront.Name != "City" || shop.House.Given.Of(shopsettings.Name) != file ||
		shop.Tickets.Zone.String() != "Europe/Zurich" {
		t.Errorf("%s in %s sends by %q, with the sources %v", shop.storefront.Name, shop.Tickets.Zone, shop.Post.Server, shop.House.Given)
	}
}

func TestAStaleFormOfSettingsIsRefused(t *testing.T) {
	s := openBareWithEvent(t)
	for page, change := range map[string]func(){
		"organisation": func() { s.admin.sets("/staff/organisation", playhouse...) },
		"account":      func() { s.admin.sets("/staff/organisation", append(playhouse, "Town", "Bern")...) },
		"legal":        func() { s.admin.sets("/staff/legal", "Terms (de)", "AGB") },
		"branding":     func() { s.admin.sets("/staff/branding", "Colour", "#7c2d12") },
		"payments":     func() { s.setPayments("offline", "") },
		"email":        s.setMail,
		"returns":      func() { s.allowReturns("24") },
	} {
		stale := s.admin.tab(s.street, "/staff/"+page)
		change()
		before := s.version(t)
		button := cmp.Or(map[string]string{"email": "Test and save", "account": "Save the account"}[page], "Save")
		if stale.pressRefused(button, http.StatusConflict, "changed by others"); s.version(t) != before {
			t.Errorf("the stale form of %s was saved", page)
		}
	}
	first, second := s.admin.tab(s.street, "/staff/returns"), s.admin.tab(s.street, "/staff/returns")
	first.press("Save")
	second.press("Save") // a double click
	s.admin.isRefused(s.shop+"/staff/returns", url.Values{"returns": {"never"}}, http.StatusUnprocessableEntity, "incomplete")
}

func TestWrongSettingsAreRefusedAtTheirField(t *testing.T) {
	s := openBareWithEvent(t)
	s.admin.sets("/staff/organisation", playhouse...)
	s.allowReturns("1")
	longest := strings.Repeat("é", shopsettings.MaxTextBytes/2)
	s.admin.sets("/staff/legal", "Terms (en)", longest, "Terms (de)", longest, "Terms (fr)", longest, "Privacy (en)", longest)
	before := s.version(t)
	for _, c := range [][4]string{
		{"organisation", "Name of the shop", " ", "1 to 70"},
		{"organisation", "Legal name", strings.Repeat("n", 71), "1 to 70"},
		{"organisation", "Time zone", "Mars/Olympus", "such as Europe/Zurich"},
		{"organisation", "Country", "XX", "two letters"},
		{"organisation", "Country", "Germany", "two letters"},
		{"organisation", "Contact", strings.Repeat("c", 1001), "1 kB"},
		{"legal", "Privacy (fr)", longest + ".", "100 kB"},
		{"branding", "Colour", "#ffee00", "darker"},
		{"branding", "Colour", "red;}", "such as #14532d"},
		{"branding", "Sites that may embed the seating plan", "www.theatre.test\nhttps://*.test", "*.test"},
		{"branding", "Logo (PNG or JPEG)", "../../../testdata/logo.svg", "JPEG or PNG"},
		{"returns", "Hours before the performance", "0", "1 to 8760"},
		{"returns", "Hours before the performance", "1.5", "whole number"},
		{"payments", keyLabel, "", "begins with sk_"},
		{"payments", keyLabel, "pk_live_1", "begins with sk_"},
		{"payments", keyLabel, "sk_live_revoked", "not valid"},
		{"payments", keyLabel, "rk_live_readonly", "no right to write with Bearer …"},
	} {
		s.admin.open("/staff/" + c[0])
		s.admin.fill(c[1], c[2])
		s.admin.refusesAt("Save", c[1], c[3])
		s.admin.lacks("k_live_")
	}
	away := listen(t)
	succeeds(t, away.Close())
	for _, c := range [][3]string{
		{"Mail server", away.Addr().String(), "Check its name and port. (Details: dial tcp"},
		{"Mail server", "smtp://" + s.mailHost, "name and port"},
		{"Password", "wrong", "Check user name and password. (Details: 535"},
		{"User name", "", "needs a user name"},
		{"Sender", "Playhouse", "no sender"},
		{"Send a test email to", "ada", "Nothing can be sent"},
	} {
		s.fillMail(c[0], c[1])
		s.admin.refusesAt("Test and save", c[0], c[2])
		if s.admin.lacks("w:rd"); c[0] != "User name" {
			s.admin.says("Type the password again")
		}
	}
	if s.version(t) != before || len(s.bank.WebhookSecrets()) > 0 {
		t.Error("a refused form has changed something")
	}
}

func TestAnotherProcessFollowsWhileBothSell(t *testing.T) {
	s := openBareWithEvent(t)
	twin := &street{shop: s.startTwin(t, nil)}
	newBuyer(t).get(twin.shop).says("Tickets at the box office")
	s.setPayments("online", liveKey)
	s.setMail()
	newBuyer(t).get(twin.shop + "/e/" + shoptest.Event).sees(`name="quantity"`)
	const rounds = 3
	var buying sync.WaitGroup
	var left atomic.Int32
	for i, shop := range []*street{s.street, twin} {
		left.Add(1)
		buying.Go(func() {
			defer left.Add(-1)
			t.Run(fmt.Sprint("process ", i), func(t *testing.T) {
				for k := range rounds {
					newBuyer(t).buy(shop, fmt.Sprint("buyer", i*rounds+k), "1")
				}
			})
		})
	}
	for left.Load() > 0 {
		s.admin.sets("/staff/organisation", append(playhouse, "Contact", rand.Text())...)
	}
	buying.Wait()
	s.admin.sets("/staff/branding", "Logo (PNG or JPEG)", "cosi.png", "Sites that may embed the seating plan", "WWW.Theatre.test/a")
	s.admin.says(">https://www.theatre.test</textarea>")
	newBuyer(t).get(twin.shop + "/icon.svg").sees("data:image/png").get(twin.shop).says("New Playhouse")
	(&house{db: s.db}).becomes(t, 2*rounds, `select count(*) from mails where step = 'done'`)
	if mails := len(s.box.Mails()) - 1; mails != 2*rounds || len(s.bank.Books()) != 2*rounds {
		t.Errorf("%d purchases have %d mails, and the payments %v", 2*rounds, mails, s.bank.Books())
	}
}

func TestIssuedInvoicesAndClosedMonthsIgnoreTheSettings(t *testing.T) {
	m := sellInPastMonth(t)
	m.invoices("Snow", "1")
	m.awaitSettled()
	// Late in the day, and one as an earlier release has written it.
	late := m.then.Truncate(24 * time.Hour).Add(23 * time.Hour).UnixMilli()
	succeeds(t, m.db.ExecTx(`update invoices set at = $1`, late))
	succeeds(t, m.db.ExecTx(`update postings set at = $1`, late))
	succeeds(t, m.db.ExecTx(`update invoices set facts = '' where number = 2`))
	succeeds(t, shopsettings.KeepFirstZone(t.Context(), m.db, time.UTC)) // as the start after an upgrade does
	succeeds(t, m.parts(t).Sale.CloseBooks(m.then))
	files := func() (all []string) {
		for _, path := range []string{"/staff/invoices/1", "/staff/invoices/2"} {
			all = append(all, m.get(m.street.shop+path).says("%PDF").page)
		}
		return append(all, m.get(m.street.shop+"/staff/reports/journal?as=csv&from="+m.day+"&until="+m.day).says(m.day).page)
	}
	before := files()
	m.sets("/staff/organisation", append(playhouse, "Time zone", "Asia/Tokyo")...)
	m.sets("/staff/branding", "Logo (PNG or JPEG)", "cosi.png", "Colour", "#7c2d12")
	for i, file := range files() {
		if file != before[i] {
			t.Errorf("file %d has changed", i)
		}
	}
	m.invoices("Hail", "1")
	m.paperSays(3, "Playhouse Association 4 Canal Street", "CHE-123.456.788", "CH93 0076")
}

func TestTheSellerOfInvoicesIsPublishedOnlyByThePageOrganisation(t *testing.T) {
	s := openBareWithEvent(t)
	o := &office{s.street, s.admin, s.db}
	o.setsAccount(slices.Concat(playhouse[6:],
		[]string{"Name on the invoice", "Ada Keller", "IBAN", "CH93 0076 2011 6238 5295 7"})...)
	b := newBuyer(t)
	if status := b.status(b.http.Get(s.shop + "/imprint")); status != http.StatusNotFound {
		t.Errorf("the legal notice answers %d", status)
	}
	s.admin.get(s.shop + "/staff/").says("Enter the address")
	s.admin.sets("/staff/organisation", playhouse[:4]...)
	b.get(s.shop+"/imprint").says("Ada Keller", "4 Canal Street")
}

func TestTheSellersVATNumberIsTidiedWhereThatIsCertain(t *testing.T) {
	s := openBareWithEvent(t)
	s.admin.sets("/staff/organisation", playhouse...)
	for typed, want := range map[string]string{
		"de 123 456 789": "DE123456789", "atu 1234-5678": "ATU12345678", "de 12": "", "123 456 789": "",
		"CHE-123.456.788 TVA": "",
	} {
		s.admin.sets("/staff/organisation", "VAT number", typed)
		s.admin.get(s.shop + "/imprint").says(cmp.Or(want, typed))
	}
}
