//go:build peers

package main

import (
	"net/url"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
)

func TestAReusedKeyMovesNoMoney(t *testing.T) {
	t.Parallel()
	h := openOldHouse(t)
	h.putEvent(t, "gig", nil)
	anna := h.cart(newBuyer(t), "gig", "adult", "2").pay("anna")
	tickets := anna.tickets()
	h.cart(newBuyer(t), "gig", "adult", "3").pay("ben")
	h.cart(newBuyer(t), "gig", "adult", "1").send("checkout", who("fay")).
		send("card", url.Values{"card": {fakestripe.Disputed}}).sees("Your tickets")
	h.rests(t)
	h.pass(t, 70*oneDay)
	hasAll(t, "the output", h.retireAll(t), "retired gig")
	h.putEvent(t, "gig", nil)
	h.rests(t)

	anna.giveBack(tickets[0])
	h.bank.Pass(60)
	succeeds(t, h.db.ExecTx(`update purchases set step = 'settle', due = 1 where step = 'done'`))
	h.becomes(t, 4850, `select sum(charged_back) from purchases`)
	h.rests(t)

	// Ben's row is as in a backup from before his payment was captured.
	succeeds(t, h.db.ExecTx(`update purchases set step = 'settle', due = 1, sold_at = 0, captured = 0,
		created = created - $1 where amount = 13850`, 70*oneDay.Milliseconds()))
	h.becomes(t, 1, `select count(*) from money_cases where detail like '%its event was deleted%'`)
	h.becomes(t, 0, `select sum(refunded + owed) from purchases`)
}
