package planning

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// startTwin runs a second process's shop on the same database, with flags and variables, and returns its address.
func startTwin(t *testing.T, s *e2e.BareShop, variables map[string]string, flags ...string) string {
	t.Helper()
	c := s.ReadFlags(t, variables, flags...)
	c.Listener, c.Pauses = e2e.Listen(t), s.Pauses
	ended := make(chan error, 1)
	go func() { ended <- c.Run(t.Context()) }()
	t.Cleanup(func() { e2e.Succeeds(t, <-ended); c.Core.Close() })
	return "http://" + c.Listener.Addr().String()
}

// version returns a text that changes with each saved setting.
func version(t *testing.T, s *e2e.BareShop) string {
	t.Helper()
	version, err := shopsettings.Version(t.Context(), s.DB)
	e2e.Succeeds(t, err)
	return version
}

func TestFlagsVariablesAndFilesWinFieldByField(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	s.SetPayments("online", e2e.LiveKey)
	s.SetMail()
	s.AllowReturns("2000") // which has passed
	s.Admin.Sets("/staff/organisation", e2e.Playhouse...)
	s.Admin.Sets("/staff/legal", "Terms (en)", "Terms of the page", "Privacy (fr)", "Privacy of the page")
	s.Admin.Sets("/staff/branding", "Colour", "#7c2d12")
	anna := e2e.NewBuyer(t).Buy(s.Street, "anna", "1").Lacks("Return for a refund")

	texts := t.TempDir()
	e2e.Succeeds(t, os.Mkdir(filepath.Join(texts, "de"), 0o700))
	e2e.Succeeds(t, os.WriteFile(filepath.Join(texts, "de", "terms.txt"), []byte("Terms of the file"), 0o600))
	mailURL := url.URL{Scheme: "smtp", Host: s.MailHost, User: url.UserPassword("flag", e2e.MailPassword)}
	twin := startTwin(t, s,
		map[string]string{
			stripe.KeyVariable: e2e.LiveKey, stripe.WebhookVariable: "whsec_1", app.MailVariable: mailURL.String(),
		},
		"--returns", "48h", "--name", "Tickets", "--texts", texts, "--colour", "#1e3a8a")
	ada := &e2e.PlainBrowser{Buyer: s.Admin.Buyer, Shop: twin}
	before, err := shopsettings.Read(t.Context(), s.DB, s.DB.Keys, nil)
	e2e.Succeeds(t, err)
	for _, c := range []struct{ page, field, source, forged string }{
		{"returns", "Hours before the performance", "--returns", "returns=never"},
		{"organisation", "Name of the shop", "--name", "name=Forged&contact=Free"},
		{"legal", "Terms (en)", filepath.Join(texts, "*", "terms.txt"), "terms_en=Forged&terms_de=Forged"},
		{"branding", "Colour", "--colour", "colour=%23000000"},
		{"payments", "", stripe.KeyVariable, "payments=offline&stripe-key=sk_live_forged"},
		{"email", "Mail server", app.MailVariable, "mail-host=127.0.0.1:1&mail-user=x&mail-password=x&to=ada@shop.test"},
	} {
		ada.Open("/staff/" + c.page)
		ada.Says("Locked: <code>" + c.source + "</code>").Lacks(e2e.LiveKey).Lacks("w:rd")
		if c.field != "" {
			if _, isLocked := e2e.Attribute(ada.Field(c.field), "disabled"); !isLocked {
				t.Errorf("%s can be edited", c.field)
			}
		}
		fields := e2e.ValuesOf(ada.All(e2e.IsA("main"))[0])
		forged, _ := url.ParseQuery(c.forged)
		maps.Copy(fields, forged)
		ada.Status(ada.HTTP.PostForm(ada.At.String(), fields))
	}
	after, err := shopsettings.Read(t.Context(), s.DB, s.DB.Keys, nil)
	e2e.Succeeds(t, err)
	before.Values[shopsettings.Contact] = "Free"
	if key, _ := shopsettings.StripeKeys(after); !maps.Equal(before.Values, after.Values) || key != e2e.LiveKey ||
		shopsettings.MailServer(before) != shopsettings.MailServer(after) {
		t.Errorf("the settings were\n%v, and are\n%v", before.Values, after.Values)
	}
	anna.Get(twin+anna.At.Path).Says("Return for a refund", "– Tickets</title>", "#1e3a8a")
	e2e.NewBuyer(t).Get(twin + "/terms").Says("Terms of the file").Get(twin + "/privacy").Says("Privacy of the page")
	e2e.NewBuyer(t).Get(s.Shop+"/terms").Says("Terms of the page", "New Playhouse", "#7c2d12")
	s.AllowReturns("48")
	anna.Get(s.Shop + anna.At.Path).Says("Return for a refund")
}

func TestOneOfSeveralShopsKeepsItsSecretsInItsFile(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	s.SetPayments("online", e2e.LiveKey)
	s.SetMail()
	s.Admin.Sets("/staff/organisation", e2e.Playhouse...)
	file := filepath.Join(t.TempDir(), "city.yaml")
	e2e.Succeeds(t, os.WriteFile(file, []byte("name: City\nendpoints: "+s.Node+"\n"), 0o600))
	c, err := app.ReadShop(file, app.OpenFiles{}, s.Log)
	e2e.Succeeds(t, err)
	t.Cleanup(c.Core.Close)
	shop, err := c.Build(s.DB)
	e2e.Succeeds(t, err)
	if shop.Sale.Pay != nil || shop.Post.Server.IsSet() || shop.Storefront.Name != "City" ||
		shop.House.Given.Of(shopsettings.Name) != file ||
		shop.Tickets.Zone.String() != "Europe/Zurich" {
		t.Errorf("%s in %s sends by %q, with the sources %v", shop.Storefront.Name, shop.Tickets.Zone, shop.Post.Server,
			shop.House.Given)
	}
}

func TestAStaleFormOfSettingsIsRefused(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	for page, change := range map[string]func(){
		"organisation": func() { s.Admin.Sets("/staff/organisation", e2e.Playhouse...) },
		"account":      func() { s.Admin.Sets("/staff/organisation", append(e2e.Playhouse, "Town", "Bern")...) },
		"legal":        func() { s.Admin.Sets("/staff/legal", "Terms (de)", "AGB") },
		"branding":     func() { s.Admin.Sets("/staff/branding", "Colour", "#7c2d12") },
		"payments":     func() { s.SetPayments("offline", "") },
		"email":        s.SetMail,
		"returns":      func() { s.AllowReturns("24") },
	} {
		stale := s.Admin.Tab(s.Street, "/staff/"+page)
		change()
		before := version(t, s)
		button := cmp.Or(map[string]string{"email": "Test and save", "account": "Save the account"}[page], "Save")
		stale.PressRefused(button, http.StatusConflict, "changed by others")
		if version(t, s) != before {
			t.Errorf("the stale form of %s was saved", page)
		}
	}
	first, second := s.Admin.Tab(s.Street, "/staff/returns"), s.Admin.Tab(s.Street, "/staff/returns")
	first.Press("Save")
	second.Press("Save") // a double click
	s.Admin.IsRefused(s.Shop+"/staff/returns", url.Values{"returns": {"never"}}, http.StatusUnprocessableEntity,
		"incomplete")
}

func TestWrongSettingsAreRefusedAtTheirField(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	s.Admin.Sets("/staff/organisation", e2e.Playhouse...)
	s.AllowReturns("1")
	longest := strings.Repeat("é", shopsettings.MaxTextBytes/2)
	s.Admin.Sets("/staff/legal", "Terms (en)", longest, "Terms (de)", longest, "Terms (fr)", longest,
		"Privacy (en)", longest)
	before := version(t, s)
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
		{"branding", "Logo (PNG or JPEG)", "../../../../testdata/logo.svg", "JPEG or PNG"},
		{"returns", "Hours before the performance", "0", "1 to 8760"},
		{"returns", "Hours before the performance", "1.5", "whole number"},
		{"payments", e2e.KeyLabel, "", "begins with sk_"},
		{"payments", e2e.KeyLabel, "pk_live_1", "begins with sk_"},
		{"payments", e2e.KeyLabel, "sk_live_revoked", "not valid"},
		{"payments", e2e.KeyLabel, "rk_live_readonly", "no right to write with Bearer …"},
	} {
		s.Admin.Open("/staff/" + c[0])
		s.Admin.Fill(c[1], c[2])
		s.Admin.RefusesAt("Save", c[1], c[3])
		s.Admin.Lacks("k_live_")
	}
	away := e2e.Listen(t)
	e2e.Succeeds(t, away.Close())
	for _, c := range [][3]string{
		{"Mail server", away.Addr().String(), "Check its name and port. (Details: dial tcp"},
		{"Mail server", "smtp://" + s.MailHost, "name and port"},
		{"Password", "wrong", "Check user name and password. (Details: 535"},
		{"User name", "", "needs a user name"},
		{"Sender", "Playhouse", "no sender"},
		{"Send a test email to", "ada", "Nothing can be sent"},
	} {
		s.FillMail(c[0], c[1])
		s.Admin.RefusesAt("Test and save", c[0], c[2])
		s.Admin.Lacks("w:rd")
		if c[0] != "User name" {
			s.Admin.Says("Type the password again")
		}
	}
	if version(t, s) != before || len(s.Bank.WebhookSecrets()) > 0 {
		t.Error("a refused form has changed something")
	}
}

func TestAnotherProcessFollowsWhileBothSell(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	twin := &e2e.Street{Shop: startTwin(t, s, nil)}
	e2e.NewBuyer(t).Get(twin.Shop).Says("Tickets at the box office")
	s.SetPayments("online", e2e.LiveKey)
	s.SetMail()
	e2e.NewBuyer(t).Get(twin.Shop + "/e/" + shoptest.Event).Sees(`name="quantity"`)
	s.Admin.Sets("/staff/organisation", e2e.Playhouse...) // its time zone would be refused after the first sale
	const rounds = 3
	var buying sync.WaitGroup
	var left atomic.Int32
	for i, shop := range []*e2e.Street{s.Street, twin} {
		left.Add(1)
		buying.Go(func() {
			defer left.Add(-1)
			t.Run(fmt.Sprint("process ", i), func(t *testing.T) {
				for k := range rounds {
					e2e.NewBuyer(t).Buy(shop, fmt.Sprint("buyer", i*rounds+k), "1")
				}
			})
		})
	}
	for left.Load() > 0 {
		s.Admin.Sets("/staff/organisation", append(e2e.Playhouse, "Contact", rand.Text())...)
	}
	buying.Wait()
	s.Admin.Sets("/staff/branding", "Logo (PNG or JPEG)", "cosi.png", "Sites that may embed the seating plan",
		"WWW.Theatre.test/a")
	s.Admin.Says(">https://www.theatre.test</textarea>")
	e2e.NewBuyer(t).Get(twin.Shop + "/icon.svg").Sees("data:image/png").Get(twin.Shop).Says("New Playhouse")
	(&e2e.House{DB: s.DB}).Becomes(t, 2*rounds, `select count(*) from mails where step = 'done'`)
	if mails := len(s.Box.Mails()) - 1; mails != 2*rounds || len(s.Bank.Books()) != 2*rounds {
		t.Errorf("%d purchases have %d mails, and the payments %v", 2*rounds, mails, s.Bank.Books())
	}
}

func TestIssuedInvoicesAndClosedMonthsIgnoreTheSettings(t *testing.T) {
	m := e2e.SellInPastMonth(t)
	m.Invoices("Snow", "1")
	m.AwaitSettled()
	// Late in the day, and one as an earlier release has written it.
	late := m.Then.Truncate(24 * time.Hour).Add(23 * time.Hour).UnixMilli()
	e2e.Succeeds(t, m.DB.ExecTx(`update invoices set at = $1`, late))
	e2e.Succeeds(t, m.DB.ExecTx(`update postings set at = $1`, late))
	e2e.Succeeds(t, m.DB.ExecTx(`update invoices set facts = '' where number = 2`))
	e2e.Succeeds(t, shopsettings.KeepFirstZone(t.Context(), m.DB, time.UTC)) // as the start after an upgrade does
	e2e.Succeeds(t, m.Parts(t).Sale.CloseBooks(m.Then))
	files := func() (all []string) {
		for _, path := range []string{"/staff/invoices/1", "/staff/invoices/2"} {
			all = append(all, m.Get(m.Street.Shop+path).Says("%PDF").Page)
		}
		return append(all, m.Get(m.Street.Shop+"/staff/reports/journal?as=csv&from="+m.Day+"&until="+m.Day).Says(m.Day).Page)
	}
	before := files()
	_, err := m.Core.PatchEvent(t.Context(), shoptest.Event, client.Settings{TimeZone: new("UTC")}) // it has tickets
	e2e.Succeeds(t, err)
	poll.For(t, "the list of events to show that zone", func() bool {
		for e, err := range m.Core.AllEvents(t.Context()) {
			if err == nil && e.Event == shoptest.Event {
				return e.TimeZone == "UTC"
			}
		}
		return false
	})
	m.Sets("/staff/organisation", append(e2e.Playhouse, "Time zone", "Asia/Tokyo")...)
	m.Sets("/staff/branding", "Logo (PNG or JPEG)", "cosi.png", "Colour", "#7c2d12")
	for i, file := range files() {
		if file != before[i] {
			t.Errorf("file %d has changed", i)
		}
	}
	m.Invoices("Hail", "1")
	m.PaperSays(3, "Playhouse Association 4 Canal Street", "CHE-123.456.788", "CH93 0076")
}

func TestTheSellerOfInvoicesIsPublishedOnlyByThePageOrganisation(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	o := &e2e.Office{Street: s.Street, PlainBrowser: s.Admin, DB: s.DB}
	o.SetsAccount(slices.Concat(e2e.Playhouse[6:],
		[]string{"Name on the invoice", "Ada Keller", "IBAN", "CH93 0076 2011 6238 5295 7"})...)
	b := e2e.NewBuyer(t)
	if status := b.Status(b.HTTP.Get(s.Shop + "/imprint")); status != http.StatusNotFound {
		t.Errorf("the legal notice answers %d", status)
	}
	s.Admin.Get(s.Shop + "/staff/").Says("Enter the address")
	s.Admin.Sets("/staff/organisation", e2e.Playhouse[:4]...)
	b.Get(s.Shop+"/imprint").Says("Ada Keller", "4 Canal Street")
}

func TestTheSellersVATNumberIsTidiedWhereThatIsCertain(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	s.Admin.Sets("/staff/organisation", e2e.Playhouse...)
	for typed, want := range map[string]string{
		"de 123 456 789": "DE123456789", "atu 1234-5678": "ATU12345678", "de 12": "", "123 456 789": "",
		"CHE-123.456.788 TVA": "",
	} {
		s.Admin.Sets("/staff/organisation", "VAT number", typed)
		s.Admin.Get(s.Shop + "/imprint").Says(cmp.Or(want, typed))
	}
}
