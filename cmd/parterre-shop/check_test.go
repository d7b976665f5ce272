package main

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/signin/signintest"
)

func TestWrongSettingsEndTheStart(t *testing.T) {
	const url, from = "https://tickets.example", "Theatre <tickets@theatre.example>"
	for _, c := range []struct{ url, from, names string }{
		{"tickets.example", from, "--url"},
		{"localhost:8090", from, "--url"},
		{"https://theatre.example/tickets", from, "--url"},
		{url, "Theatre tickets@theatre.example", "--mail-from"},
	} {
		_, err := (&config{url: c.url, from: c.from, mailServer: "smtp://127.0.0.1"}).build(nil)
		if err == nil || !strings.Contains(err.Error(), c.names) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestTheNumberOfMailWorkersHasLimits(t *testing.T) {
	for workers, isGood := range map[int]bool{-1: false, 0: false, 1: true, 100: true, 101: false} {
		file := filepath.Join(t.TempDir(), "city.yaml")
		text := fmt.Sprintf("mail-workers: %d\n%s: sk_test_1\n%s: whsec_1\n%s: smtp://127.0.0.1:1\n",
			workers, stripe.KeyVariable, stripe.WebhookVariable, mailVariable)
		succeeds(t, os.WriteFile(file, []byte(text), 0o600))
		s, err := readShop(file, openFiles{}, slog.New(slog.DiscardHandler))
		if !isGood {
			if err == nil || !strings.Contains(err.Error(), "mail-workers") {
				t.Errorf("%d workers: %v", workers, err)
			}
			continue
		}
		succeeds(t, err)
		t.Cleanup(s.core.Close)
		server, err := s.build(storetest.Open(t, storetest.Database(t)))
		if succeeds(t, err); server.Post.Queue().Workers != workers {
			t.Errorf("the queue has %d workers, want %d", server.Post.Queue().Workers, workers)
		}
	}
}

// goodRecords returns the DNS records of a domain whose mails are trusted.
func goodRecords() map[string][]string {
	return map[string][]string{
		"TXT mail.shop.test":               {"site-verification=1", "v=spf1 include:provider.test ~all"},
		"TXT s1._domainkey.mail.shop.test": {"k=rsa; p=" + strings.Repeat("A", 392)},
		"TXT _dmarc.shop.test":             {"v=DMARC1; p=none"},
		"MX mail.shop.test":                {"in.provider.test."},
	}
}

// runCheck checks a shop that runs, with flags and with variables or records in place of its own. All lead to servers of
// the test.
func (s *street) runCheck(t *testing.T, key string, changes map[string]string, flags ...string) (int, string) {
	t.Helper()
	records, variables := goodRecords(), map[string]string{
		cli.KeyVariable: key, stripe.KeyVariable: "sk_test_1", stripe.WebhookVariable: s.bank.WebhookSecret,
		mailVariable: s.mailServer,
	}
	for name, value := range changes {
		records[name], variables[name] = strings.Split(value, "|"), value
	}
	return runCheck(t, variables, append([]string{
		"--http", "127.0.0.1:1", "--url", s.shop, "--endpoints", s.node, "--database", s.database, "--keys", s.keys,
		"--stripe", s.provider.(*stripe.Client).URL, "--mail-from", "Theatre <tickets@mail.shop.test>",
		"--resolver", shoptest.StartNameServer(t, records),
	}, flags...))
}

// runCheck returns the exit code of the command, and its lines with single spaces.
func runCheck(t *testing.T, variables map[string]string, args []string) (int, string) {
	var out strings.Builder
	std := cli.Streams{Out: &out, Err: &out}
	code := cli.Run(t.Context(), newCheck(std, func(name string) string { return variables[name] }), args, std)
	return code, regexp.MustCompile(` +`).ReplaceAllString(out.String(), " ")
}

func TestAKeyThatMayNotReadTheBalanceStillSells(t *testing.T) {
	t.Parallel()
	bank := fakestripe.New()
	bank.Forbidden = []string{"GET /v1/balance", "GET /v1/balance_transactions"}
	s := openWithAccount(t, bank, bank)
	h := &house{street: s, db: s.openBooks(t)}
	h.putEvent(t, "show", nil)
	h.cart(newBuyer(t), "show", "adult", "1").pay("ann").sees("Your tickets")
	key := s.key(t, "sam", "seller")
	const want = "MISSING Stripe fees and payouts cannot be booked: allow this restricted key to read Balance"
	if code, text := s.runCheck(t, key, nil); code != cli.ExitFailure || !strings.Contains(text, want) {
		t.Errorf("%d: %s", code, text)
	}
	if code, text := s.runCheck(t, key, nil, "--no-provider-fees"); code != cli.ExitOK {
		t.Errorf("%d: %s", code, text)
	}

	olga := s.signIn(t, "/staff/reports/books", s.key(t, "olga", "box_office", "operator"))
	olga.press("Close the books")
	olga.pressRefused("Yes, close them", http.StatusServiceUnavailable,
		"with --no-provider-fees. The reason: allow this restricted key to read Balance")
	olga.open("/staff/reports/balances")
	olga.reads("fees and payouts are not in the books")
	succeeds(t, h.db.ExecTx(`insert into provider_readings (provider, newest, at) values ('Stripe', 0, 1700000000000)`))
	olga.open("/staff/reports/balances")
	olga.reads("were last read on 2023-11-14")
}

func TestAFlagTurnsTheBookingOfFeesOff(t *testing.T) {
	for flags, want := range map[string]bool{"": true, "--no-provider-fees": false} {
		s, err := prepareWith(t, flags, stripe.KeyVariable+"=sk_test_1", stripe.WebhookVariable+"=whsec_1")
		if succeeds(t, err); s.payouts(s.sellingAlone(nil, s.usualChoices(nil)).Sale).IsOn() != want {
			t.Errorf("%q: it is not %t", flags, want)
		}
	}
}

func TestCheckSaysWhatIsMissing(t *testing.T) {
	s := open(t)
	provider := signintest.Start(t)
	nothing := httptest.NewServer(http.NotFoundHandler())
	defer nothing.Close()

	newBuyer(t).get(s.shop) // its database is there once it answers
	key := s.key(t, "sam", "seller")
	code, text := s.runCheck(t, key, nil, "--members-issuer", provider.URL)
	for _, name := range []string{
		"settings", "node", "key", "database it answers", "address", "Stripe", "mail server", "SPF", "DKIM", "DMARC", "MX",
		"members' sign-in", "access",
	} {
		if code != cli.ExitOK || !strings.Contains(text, "ok "+name) {
			t.Fatalf("%s is not ok: %d\n%s", name, code, text)
		}
	}
	if len(s.box.Mails()) > 0 {
		t.Error("a mail was sent unasked")
	}
	s.runCheck(t, key, nil, "--send-to", "Olga <olga@theatre.test>")
	s.mail(t, "olga@theatre.test", "Test mail")

	_, text = s.runCheck(t, key, nil, "--database", storetest.Empty(t))
	if !strings.Contains(text, "database it is new") {
		t.Errorf("an empty database is not new: %s", text)
	}

	const spf, dmarc = "TXT mail.shop.test", "TXT _dmarc.shop.test"
	dir := t.TempDir()
	for _, c := range []struct {
		want            string // a pattern
		flag            string
		variable, value string // or a record and its values
	}{
		{"MISSING settings .*must be set(?s:.*)ok database", "", stripe.KeyVariable, ""},
		{"MISSING settings .*--time-zone.*Europe/Zurich(?s:.*)--mail-from", "--time-zone=Zurich --mail-from=tickets", "", ""},
		{"MISSING key rita lacks the role seller", "", cli.KeyVariable, s.key(t, "rita", "reader")},
		{"MISSING key .*parterre key make", "", cli.KeyVariable, "ptk_abcdefgh_x"},
		{"MISSING database .*another key file", "--keys=" + filepath.Join(dir, "shop.keys"), "", ""},
		{"ok database it is new", "--database=" + filepath.Join(dir, "shop.db"), "", ""},
		{"not tried address(?s:.*)MISSING Stripe no webhook leads to", "--url=" + nothing.URL, "", ""},
		{"MISSING Stripe .*whsec_", "", stripe.WebhookVariable, "we_1"},
		{"MISSING mail server (?s:.*)user and password", "", mailVariable, strings.Replace(s.mailServer, "//", "//a:b@", 1)},
		{"MISSING mail server .*User unknown\n make a mailbox", "--mail-from=unknown@mail.shop.test", "", ""},
		{"MISSING test mail --send-to", "--send-to=olga@theatre", "", ""},
		{"MISSING SPF .*has no record", "", spf, "other"},
		{"MISSING SPF .*merge them", "", spf, "v=spf1 a ~all|v=spf1 mx ~all"},
		{"MISSING SPF .*lets everybody", "", spf, "v=spf1 a +all"},
		{"MISSING SPF .*lets nobody", "", spf, "v=spf1 -all"},
		{"MISSING SPF DNS gave no answer", "", spf, "SERVFAIL"},
		{"not tried DKIM .*--dkim-selector", "", "TXT s1._domainkey.mail.shop.test", "v=DKIM1; p="},
		{"MISSING DKIM no key is at mine._domainkey", "--dkim-selector=mine", "", ""},
		{"MISSING DMARC _dmarc.mail.shop.test has no record", "", dmarc, "other"},
		{"MISSING DMARC .*with a policy", "", dmarc, "v=DMARC1"},
		{"MISSING MX", "", "MX mail.shop.test", "."},
		{"MISSING settings --beacon", "--beacon=drand", "", ""},
		{"MISSING beacon .*check --beacon", "--beacon=" + nothing.URL, "", ""},
		{"MISSING staff's sign-in", "--staff-issuer=" + nothing.URL, "", ""},
	} {
		code, text := s.runCheck(t, key, map[string]string{c.variable: c.value}, strings.Fields(c.flag)...)
		if !regexp.MustCompile(c.want).MatchString(text) || (code == cli.ExitFailure) != strings.Contains(c.want, "MISSING") {
			t.Errorf("want %s: %d\n%s", c.want, code, text)
		}
	}
	if made, _ := os.ReadDir(dir); len(made) > 0 {
		t.Errorf("it made %v", made)
	}
}

func TestCheckGoesOnAfterAShopWithAWrongFile(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"city.yaml", "club.yaml"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("colur: red\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	code, text := runCheck(t, nil, []string{"--shops", dir, "--resolver", shoptest.StartNameServer(t, nil)})
	if code != cli.ExitFailure || strings.Count(text, "MISSING settings") != 2 {
		t.Errorf("%d\n%s", code, text)
	}
}
