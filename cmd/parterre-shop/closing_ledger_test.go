//go:build ledger

package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
)

func TestHledgerAcceptsTheFileForToday(t *testing.T) {
	m := sellInPastMonth(t)
	m.goOn(t)
	carl := newBuyer(t).choose(m.street, "2").payBy("carl", fakestripe.Closed).sees("Your tickets")
	m.refundsOne(carl.cartID())
	m.bank.Pass(3)
	(&house{db: m.db}).becomes(t, 1, `select count(*) from money_cases where kind = 'refund_failed'`)
	m.awaitSettled()
	m.open("/staff/reports/journal?as=ledger")
	for _, asserted := range []string{
		"assets:buyers  0.00 CHF = 7.50 CHF", "assets:cash:Foyer  0.00 CHF = 20.00 CHF", "assets:provider  0.00 CHF = ",
		"liabilities:gift_cards  0.00 CHF = 0.00 CHF",
	} {
		m.says(asserted)
	}
	cmd := exec.CommandContext(t.Context(), "hledger", "-f", "-", "check", "ordereddates")
	cmd.Stdin, cmd.Env = strings.NewReader(m.page), append(os.Environ(), "LC_ALL=C.UTF-8")
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v: %s\n%s", err, said, m.page)
	}
}
