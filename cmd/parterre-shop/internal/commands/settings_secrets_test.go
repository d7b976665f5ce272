package commands

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func TestNoSecretOfThePagesIsInAPageLogOrDump(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	stale := s.Admin.Tab(s.Street, "/staff/payments")
	s.SetPayments("online", " "+e2e.LiveKey+"\u00a0")
	stale.Fill(e2e.KeyLabel, e2e.LiveKey+"2")
	stale.PressRefused("Save", http.StatusConflict, "changed by others")
	stale.Lacks(e2e.LiveKey)
	s.SetMail()
	s.Admin.Says("<b>SPF:</b> In place", `<b>DMARC:</b> <span class="few">Needs attention`)
	s.Admin.Get(s.Shop + "/language/de?to=/staff/email%3Fdns=1").Says("hat keinen Eintrag")
	s.Admin.Open("/language/en?to=/staff/")
	e2e.NewBuyer(t).Buy(s.Street, "anna", "1")
	s.Mail(t, "anna@buyer.test", "Your tickets")

	commandSays(t, cli.ExitOK, "added key 2", "keys", "add", "--database", s.Database, "--keys", s.Keys)
	restarted := s.OpenBooks(t)
	commandSays(t, cli.ExitOK, "with key 2", "keys", "reseal", "--database", s.Database, "--keys", s.Keys)
	if e2e.SealedValues(t, restarted, 2)["settings.secret stripe-key"] != e2e.LiveKey {
		t.Error("the new key does not open Stripe's key")
	}
	var out strings.Builder
	check := &checkup{Settings: s.ReadFlags(t, nil), resolver: s.Resolver, out: &out}
	check.print(t.Context(), check.probes(t.Context(), nil))
	checked := strings.Join(strings.Fields(out.String()), " ")
	e2e.HasAll(t, "check", checked, "ok settings", "ok Stripe",
		"ok mail server "+s.MailHost+" takes mails from tickets@mail.")

	log, err := os.ReadFile(s.LogFile)
	e2e.Succeeds(t, err)
	places := map[string]string{"check": checked, "the log": string(log)}
	for _, page := range []string{"/staff/", "/staff/payments", "/staff/email", "/readyz"} {
		places[page] = s.Admin.Get(s.Shop + page).Page
	}
	if storetest.OnPostgres() {
		tables, err := s.DB.Texts(t.Context(), `select tablename from pg_tables where schemaname = current_schema()`)
		e2e.Succeeds(t, err)
		for _, table := range tables {
			rows, err := s.DB.Texts(t.Context(), `select cast(whole as text) from `+table+` whole`)
			e2e.Succeeds(t, err)
			places[table] = strings.Join(rows, "\n")
		}
		e2e.HasAll(t, "the dump", places["settings"], "stripe-key")
	} else {
		file, _, _ := strings.Cut(s.Database, "?")
		for _, name := range []string{file, file + "-wal"} {
			content, err := exec.CommandContext(t.Context(), "cat", name).Output() // closing it here would end SQLite's locks
			e2e.Succeeds(t, err)
			places[name] = string(content)
		}
	}
	e2e.HasAll(t, "the log", places["the log"], "settings were saved")
	for place, text := range places {
		for _, secret := range []string{e2e.LiveKey, s.Bank.WebhookSecrets()[0], "w:rd", "w%3Ard"} {
			if strings.Contains(text, secret) || strings.Contains(text, fmt.Sprintf("%x", secret)) {
				t.Errorf("%s has %s", place, secret)
			}
		}
	}
}

func TestTheSavedPasswordGoesToNoOtherMailServer(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	s.SetMail()
	other, at := &fakesmtp.Mailbox{Password: e2e.MailPassword}, e2e.Listen(t)
	go func() { _ = other.Serve(at) }()
	for _, change := range [][2]string{{"Mail server", at.Addr().String()}, {"User name", "other"}} {
		s.FillMail(change[0], change[1], "Password", "")
		s.Admin.RefusesAt("Test and save", "Password", "Enter the password")
	}
	if other.Greetings() > 0 {
		t.Error("the other server was asked")
	}
	s.FillMail("Mail server", at.Addr().String())
	s.Admin.RefusesAt("Test and save", "User name", "Leave user name and password empty") // it has no TLS
	s.FillMail("Password", "", "Send a test email to", "again@shop.test")
	s.Admin.Press("Test and save")
	s.Mail(t, "again@shop.test", "Test email")
}

func TestEarlierPaymentsCanAlwaysBeRefunded(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	s.AllowReturns("1")
	e2e.Succeeds(t, shopsettings.BeginClosed(t.Context(), s.DB))
	s.SetPayments("online", "sk_test_1")
	// Release 0.4.0 let a shop that was never closed save a test key.
	e2e.Succeeds(t, s.DB.ExecTx(`update settings set value = '', version = version + 1 where name = 'state'`))
	s.Admin.Get(s.Shop + "/").Sees("/e/" + shoptest.Event).Get(s.Shop + "/staff/payments")
	s.Admin.Says("no money moves").Get(s.Shop + "/staff/").Says("no money moves")
	e2e.NewBuyer(t).Buy(s.Street, "tester", "1")
	s.SetPayments("online", e2e.LiveKey) // payments for tests bind to no account
	staysWithItsAccount := func() {
		t.Helper()
		for key, why := range map[string]string{"sk_live_other": "another account", "sk_test_1": "Paste the live key"} {
			s.Admin.Open("/staff/payments")
			s.Admin.Fill(e2e.KeyLabel, key)
			s.Admin.RefusesAt("Save", e2e.KeyLabel, why)
		}
	}
	anna := e2e.NewBuyer(t).Choose(s.Street, "1").Send("checkout", e2e.Who("anna"))
	anna.GoToPayment()
	staysWithItsAccount()

	former := s.Bank.WebhookSecrets()
	s.SetPayments("online", "rk_live_rolled")
	now := s.Bank.WebhookSecrets()
	if len(now) != 1 || now[0] == former[0] || len(s.OtherBank.WebhookSecrets()) > 0 {
		t.Fatalf("the webhooks are %q and %q", now, s.OtherBank.WebhookSecrets())
	}
	for secret, isTaken := range map[string]bool{now[0]: true, former[0]: false} {
		r, _ := http.NewRequest(http.MethodPost, s.Shop+"/webhooks/payment", strings.NewReader("{}"))
		at := fmt.Sprint(time.Now().Unix())
		r.Header.Set("Stripe-Signature", "t="+at+",v1="+stripe.SignWebhook(secret, at, []byte("{}")))
		if status := anna.Status(http.DefaultClient.Do(r)); status < http.StatusBadRequest != isTaken {
			t.Errorf("a webhook gets %d, and should be taken: %v", status, isTaken)
		}
	}

	ben := e2e.NewBuyer(t).Choose(s.Street, "1")
	s.SetPayments("offline", "")
	ben.Send("checkout", e2e.Who("ben")).Says("Your cart", "We take no payments online")
	anna.Send("card", url.Values{"card": {fakestripe.Good}}).Sees("Your tickets")
	books, id := &e2e.House{DB: s.DB}, anna.CartID()
	books.Becomes(t, 5000, `select captured from purchases where purchase = $1 and due is null`, id)
	staysWithItsAccount()
	anna.GiveBack(anna.Tickets()...)
	books.Becomes(t, 5000, `select refunded from purchases where purchase = $1 and due is null`, id)
	s.SetPayments("online", "sk_live_other")
}

func TestAShopSellsWithoutStripeAndMail(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	e2e.NewBuyer(t).Get(s.Shop+"/readyz").Says("provider: ok", "mail: ok")
	s.Admin.Says("Set up payments", "Set up email")
	s.SetPayments("offline", "")
	s.Admin.Get(s.Shop + "/staff/").Lacks("Set up payments")
	b := e2e.NewBuyer(t).Get(s.Shop).Says("Tickets at the box office")
	b.Get(s.Shop + "/e/" + shoptest.Event).Says("Tickets at the box office").Lacks("token=").Lacks(`name="quantity"`)

	s.Admin.Sets("/staff/organisation", e2e.Playhouse...)
	if account, err := s.Parts(t).Sale.Account(t.Context()); err != nil || account != nil {
		t.Errorf("an address without an IBAN is the account %v: %v", account, err)
	}
	s.Admin.Holds("1")
	s.Admin.Press("Cash")
	o := &e2e.Office{Street: s.Street, PlainBrowser: s.Admin, DB: s.DB}
	o.SetsAccount("IBAN", "CH93 0076 2011 6238 5295 7")
	o.PaperSays(o.Invoices("Rain", "2").Number, "Playhouse Association")

	s.SetPrice(t, 0)
	b.Sees(`name="quantity"`).Send("quantity", url.Values{"quantity": {"1"}})
	b.Sees("Your cart").Send("checkout", e2e.Who("anna")).Sees("Your tickets")
	(&e2e.House{DB: s.DB}).Becomes(t, 1, `select count(*) from mails
		where purchase = $1 and version > 2 and tries = 0 and due is not null`, b.CartID())
	s.SetMail()
	s.Mail(t, "anna@buyer.test", "Your tickets")
}

func TestARecoveryNeedsTheKeysOfItsPayments(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	s.SetPayments("online", e2e.LiveKey)
	e2e.NewBuyer(t).Buy(s.Street, "anna", "1")
	c := &recovering{Settings: s.ReadFlags(t, nil), out: io.Discard}
	s.Stop()
	t.Cleanup(c.Core.Close)
	e2e.Succeeds(t, c.recover(t.Context()))
	e2e.Succeeds(t, s.DB.ExecTx(`delete from settings`)) // as if the keys had come from variables
	if err := c.recover(t.Context()); !errors.Is(err, pay.ErrNoKeys) {
		t.Errorf("without keys: %v", err)
	}
}

func TestAStuckPaymentOfAFormerAccountLetsStaffChangeTheKey(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	s.SetPayments("online", e2e.LiveKey)
	anna := e2e.NewBuyer(t).Choose(s.Street, "1").Send("checkout", e2e.Who("anna"))
	anna.GoToPayment()
	e2e.Succeeds(t, s.DB.ExecTx(`update purchases set payment = 'cs_live_former', due = 1`))
	(&e2e.House{DB: s.DB}).Becomes(t, 1, `select count(*) from money_cases`)
	s.SetPayments("online", "rk_live_rolled")
}

// Releases did not start without their variables.
func TestAShopThatHasLostItsKeysFailsItsCheck(t *testing.T) {
	s := e2e.OpenBareWithEvent(t)
	s.SetPayments("online", e2e.LiveKey)
	e2e.NewBuyer(t).Buy(s.Street, "anna", "1")
	e2e.Succeeds(t, s.DB.ExecTx(`delete from settings`)) // as if the keys had come from variables
	shop := s.Parts(t).Sale
	if err := app.TryProvider(t.Context(), shop); !errors.Is(err, pay.ErrNoKeys) {
		t.Errorf("without keys: %v", err)
	}
	shop.IsOffline = true
	e2e.Succeeds(t, app.TryProvider(t.Context(), shop))
}
