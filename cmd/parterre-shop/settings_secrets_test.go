package main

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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func TestNoSecretOfThePagesIsInAPageLogOrDump(t *testing.T) {
	s := openBareWithEvent(t)
	stale := s.admin.tab(s.street, "/staff/payments")
	s.setPayments("online", " "+liveKey+"\u00a0")
	stale.fill(keyLabel, liveKey+"2")
	stale.pressRefused("Save", http.StatusConflict, "changed by others")
	stale.lacks(liveKey)
	s.setMail()
	s.admin.says("<b>SPF:</b> In place", `<b>DMARC:</b> <span class="few">Needs attention`)
	s.admin.get(s.shop + "/language/de?to=/staff/email%3Fdns=1").says("hat keinen Eintrag")
	s.admin.open("/language/en?to=/staff/")
	newBuyer(t).buy(s.street, "anna", "1")
	s.mail(t, "anna@buyer.test", "Your tickets")

	commandSays(t, cli.ExitOK, "added key 2", "keys", "add", "--database", s.database, "--keys", s.keys)
	restarted := s.openBooks(t)
	commandSays(t, cli.ExitOK, "with key 2", "keys", "reseal", "--database", s.database, "--keys", s.keys)
	if sealedValues(t, restarted, 2)["settings.secret stripe-key"] != liveKey {
		t.Error("the new key does not open Stripe's key")
	}
	var out strings.Builder
	check := &checkup{settings: s.readFlags(t, nil), resolver: s.resolver, out: &out}
	check.print(t.Context(), check.probes(t.Context(), nil))
	checked := strings.Join(strings.Fields(out.String()), " ")
	hasAll(t, "check", checked, "ok settings", "ok Stripe", "ok mail server "+s.mailHost+" takes mails from tickets@mail.")

	log, err := os.ReadFile(s.logFile)
	succeeds(t, err)
	places := map[string]string{"check": checked, "the log": string(log)}
	for _, page := range []string{"/staff/", "/staff/payments", "/staff/email", "/readyz"} {
		places[page] = s.admin.get(s.shop + page).page
	}
	if storetest.OnPostgres() {
		tables, err := s.db.Texts(t.Context(), `select tablename from pg_tables where schemaname = current_schema()`)
		succeeds(t, err)
		for _, table := range tables {
			rows, err := s.db.Texts(t.Context(), `select cast(whole as text) from `+table+` whole`)
			succeeds(t, err)
			places[table] = strings.Join(rows, "\n")
		}
		hasAll(t, "the dump", places["settings"], "stripe-key")
	} else {
		file, _, _ := strings.Cut(s.database, "?")
		for _, name := range []string{file, file + "-wal"} {
			content, err := exec.CommandContext(t.Context(), "cat", name).Output() // closing it here would end SQLite's locks
			succeeds(t, err)
			places[name] = string(content)
		}
	}
	hasAll(t, "the log", places["the log"], "settings were saved")
	for place, text := range places {
		for _, secret := range []string{liveKey, s.bank.WebhookSecrets()[0], "w:rd", "w%3Ard"} {
			if strings.Contains(text, secret) || strings.Contains(text, fmt.Sprintf("%x", secret)) {
				t.Errorf("%s has %s", place, secret)
			}
		}
	}
}

func TestTheSavedPasswordGoesToNoOtherMailServer(t *testing.T) {
	s := openBareWithEvent(t)
	s.setMail()
	other, at := &fakesmtp.Mailbox{Password: mailPassword}, listen(t)
	go func() { _ = other.Serve(at) }()
	for _, change := range [][2]string{{"Mail server", at.Addr().String()}, {"User name", "other"}} {
		s.fillMail(change[0], change[1], "Password", "")
		s.admin.refusesAt("Test and save", "Password", "Enter the password")
	}
	if other.Greetings() > 0 {
		t.Error("the other server was asked")
	}
	s.fillMail("Mail server", at.Addr().String())
	s.admin.refusesAt("Test and save", "User name", "Leave user name and password empty") // it has no TLS
	s.fillMail("Password", "", "Send a test email to", "again@shop.test")
	s.admin.press("Test and save")
	s.mail(t, "again@shop.test", "Test email")
}

func TestEarlierPaymentsCanAlwaysBeRefunded(t *testing.T) {
	s := openBareWithEvent(t)
	s.allowReturns("1")
	succeeds(t, shopsettings.BeginClosed(t.Context(), s.db))
	s.setPayments("online", "sk_test_1")
	// Release 0.4.0 let a shop that was never closed save a test key.
	succeeds(t, s.db.ExecTx(`update settings set value = '', version = version + 1 where name = 'state'`))
	s.admin.get(s.shop + "/").sees("/e/" + shoptest.Event).get(s.shop + "/staff/payments")
	s.admin.says("no money moves").get(s.shop + "/staff/").says("no money moves")
	newBuyer(t).buy(s.street, "tester", "1")
	s.setPayments("online", liveKey) // payments for tests bind to no account
	staysWithItsAccount := func() {
		t.Helper()
		for key, why := range map[string]string{"sk_live_other": "another account", "sk_test_1": "Paste the live key"} {
			s.admin.open("/staff/payments")
			s.admin.fill(keyLabel, key)
			s.admin.refusesAt("Save", keyLabel, why)
		}
	}
	anna := newBuyer(t).choose(s.street, "1").send("checkout", who("anna"))
	anna.goToPayment()
	staysWithItsAccount()

	former := s.bank.WebhookSecrets()
	s.setPayments("online", "rk_live_rolled")
	now := s.bank.WebhookSecrets()
	if len(now) != 1 || now[0] == former[0] || len(s.otherBank.WebhookSecrets()) > 0 {
		t.Fatalf("the webhooks are %q and %q", now, s.otherBank.WebhookSecrets())
	}
	for secret, isTaken := range map[string]bool{now[0]: true, former[0]: false} {
		r, _ := http.NewRequest(http.MethodPost, s.shop+"/webhooks/payment", strings.NewReader("{}"))
		at := fmt.Sprint(time.Now().Unix())
		r.Header.Set("Stripe-Signature", "t="+at+",v1="+stripe.SignWebhook(secret, at, []byte("{}")))
		if status := anna.status(http.DefaultClient.Do(r)); status < http.StatusBadRequest != isTaken {
			t.Errorf("a webhook gets %d, and should be taken: %v", status, isTaken)
		}
	}

	ben := newBuyer(t).choose(s.street, "1")
	s.setPayments("offline", "")
	ben.send("checkout", who("ben")).says("Your cart", "We take no payments online")
	anna.send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets")
	books, id := &house{db: s.db}, anna.cartID()
	books.becomes(t, 5000, `select captured from purchases where purchase = $1 and due is null`, id)
	staysWithItsAccount()
	anna.giveBack(anna.tickets()...)
	books.becomes(t, 5000, `select refunded from purchases where purchase = $1 and due is null`, id)
	s.setPayments("online", "sk_live_other")
}

func TestAShopSellsWithoutStripeAndMail(t *testing.T) {
	s := openBareWithEvent(t)
	newBuyer(t).get(s.shop+"/readyz").says("provider: ok", "mail: ok")
	s.admin.says("Set up payments", "Set up email")
	s.setPayments("offline", "")
	s.admin.get(s.shop + "/staff/").lacks("Set up payments")
	b := newBuyer(t).get(s.shop).says("Tickets at the box office")
	b.get(s.shop + "/e/" + shoptest.Event).says("Tickets at the box office").lacks("token=").lacks(`name="quantity"`)

	s.admin.sets("/staff/organisation", playhouse...)
	if account, err := s.parts(t).Sale.Account(t.Context()); account != nil || err != nil {
		t.Errorf("an address without an IBAN is the account %v: %v", account, err)
	}
	s.admin.holds("1")
	s.admin.press("Cash")
	o := &office{s.street, s.admin, s.db}
	o.setsAccount("IBAN", "CH93 0076 2011 6238 5295 7")
	o.paperSays(o.invoices("Rain", "2").number, "Playhouse Association")

	s.setPrice(t, 0)
	b.sees(`name="quantity"`).send("quantity", url.Values{"quantity": {"1"}})
	b.sees("Your cart").send("checkout", who("anna")).sees("Your tickets")
	(&house{db: s.db}).becomes(t, 1, `select count(*) from mails
		where purchase = $1 and version > 2 and tries = 0 and due is not null`, b.cartID())
	s.setMail()
	s.mail(t, "anna@buyer.test", "Your tickets")
}

func TestARecoveryNeedsTheKeysOfItsPayments(t *testing.T) {
	s := openBareWithEvent(t)
	s.setPayments("online", liveKey)
	newBuyer(t).buy(s.street, "anna", "1")
	c := &recovering{settings: s.readFlags(t, nil), out: io.Discard}
	s.stop()
	t.Cleanup(c.core.Close)
	succeeds(t, c.recover(t.Context()))
	succeeds(t, s.db.ExecTx(`delete from settings`)) // as if the keys had come from variables
	if err := c.recover(t.Context()); !errors.Is(err, pay.ErrNoKeys) {
		t.Errorf("without keys: %v", err)
	}
}

func TestAStuckPaymentOfAFormerAccountLetsStaffChangeTheKey(t *testing.T) {
	s := openBareWithEvent(t)
	s.setPayments("online", liveKey)
	anna := newBuyer(t).choose(s.street, "1").send("checkout", who("anna"))
	anna.goToPayment()
	succeeds(t, s.db.ExecTx(`update purchases set payment = 'cs_live_former', due = 1`))
	(&house{db: s.db}).becomes(t, 1, `select count(*) from money_cases`)
	s.setPayments("online", "rk_live_rolled")
}

// Releases did not start without their variables.
func TestAShopThatHasLostItsKeysFailsItsCheck(t *testing.T) {
	s := openBareWithEvent(t)
	s.setPayments("online", liveKey)
	newBuyer(t).buy(s.street, "anna", "1")
	succeeds(t, s.db.ExecTx(`delete from settings`)) // as if the keys had come from variables
	shop := s.parts(t).Sale
	if err := tryProvider(t.Context(), shop); !errors.Is(err, pay.ErrNoKeys) {
		t.Errorf("without keys: %v", err)
	}
	shop.IsOffline = true
	succeeds(t, tryProvider(t.Context(), shop))
}
