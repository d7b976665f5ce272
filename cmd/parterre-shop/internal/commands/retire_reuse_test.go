//go:build peers

package commands

import (
	"net/url"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestAReusedKeyMovesNoMoney(t *testing.T) {
	t.Parallel()
	h := openOldHouse(t)
	h.PutEvent(t, "gig", nil)
	anna := h.Cart(e2e.NewBuyer(t), "gig", "adult", "2").Pay("anna")
	tickets := anna.Tickets()
	h.Cart(e2e.NewBuyer(t), "gig", "adult", "3").Pay("ben")
	h.Cart(e2e.NewBuyer(t), "gig", "adult", "1").Send("checkout", e2e.Who("fay")).
		Send("card", url.Values{"card": {fakestripe.Disputed}}).Sees("Your tickets")
	h.rests(t)
	h.pass(t, 70*oneDay)
	e2e.HasAll(t, "the output", h.retireAll(t), "retired gig")
	h.PutEvent(t, "gig", nil)
	h.rests(t)

	anna.GiveBack(tickets[0])
	h.Bank.Pass(60)
	e2e.Succeeds(t, h.DB.ExecTx(`update purchases set step = 'settle', due = 1 where step = 'done'`))
	h.Becomes(t, 4850, `select sum(charged_back) from purchases`)
	h.rests(t)

	// Ben's row is as in a backup from before his payment was captured.
	e2e.Succeeds(t, h.DB.ExecTx(`update purchases set step = 'settle', due = 1, sold_at = 0, captured = 0,
		created = created - $1 where amount = 13850`, 70*oneDay.Milliseconds()))
	h.Becomes(t, 1, `select count(*) from money_cases where detail like '%its event was deleted%'`)
	h.Becomes(t, 0, `select sum(refunded + owed) from purchases`)
}
