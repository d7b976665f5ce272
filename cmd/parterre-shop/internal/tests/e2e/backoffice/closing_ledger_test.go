//go:build ledger

package backoffice

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestHledgerAcceptsTheFileForToday(t *testing.T) {
	m := e2e.SellInPastMonth(t)
	goOn(t, m)
	carl := e2e.NewBuyer(t).Choose(m.Street, "2").PayBy("carl", fakestripe.Closed).Sees("Your tickets")
	m.RefundsOne(carl.CartID())
	m.Bank.Pass(3)
	(&e2e.House{DB: m.DB}).Becomes(t, 1, `select count(*) from money_cases where kind = 'refund_failed'`)
	m.AwaitSettled()
	m.Open("/staff/reports/journal?as=ledger")
	for _, asserted := range []string{
		"assets:buyers  0.00 CHF = 7.50 CHF", "assets:cash:Foyer  0.00 CHF = 20.00 CHF", "assets:provider  0.00 CHF = ",
		"liabilities:gift_cards  0.00 CHF = 0.00 CHF",
	} {
		m.Says(asserted)
	}
	cmd := exec.CommandContext(t.Context(), "hledger", "-f", "-", "check", "ordereddates")
	cmd.Stdin, cmd.Env = strings.NewReader(m.Page), append(os.Environ(), "LC_ALL=C.UTF-8")
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v: %s\n%s", err, said, m.Page)
	}
}
