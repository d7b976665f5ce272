package recovery_test

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// In these tests the cluster is lost before the copier has seen its last changes.

// Each transfer is stopped after another of its calls, or finishes. Half of the givers are in the backup.
func TestATransferSurvivesARestoreAtEveryCall(t *testing.T) {
	const calls = 8
	d, ctx := newDisaster(t), t.Context()
	var givers [2 * calls]*saletest.Counter
	for i := range givers {
		if i == calls {
			d.backUpCluster()
		}
		givers[i] = d.buys(fmt.Sprint("giver", i), saletest.BestOf(shoptest.Event, 2))
	}
	var given [len(givers)]sale.Ticket
	for i, giver := range givers {
		given[i] = giver.TicketAt(5000)
		isKilled := d.killed(1+i%calls, func(s *sale.Sale) error {
			return saletest.Transfer(ctx, s, giver.Now(), []string{given[i].Name}, fmt.Sprint("friend", i), saletest.Ann)
		})
		if isKilled && i == calls-1 {
			t.Fatal("a transfer has more calls")
		}
	}
	d.restoreCluster()
	d.recover(recovery.ErrOlderCluster)
	d.Rest()
	for i, giver := range givers {
		kept := d.TicketsOf(t, giver.ID)
		taken := d.TicketsOf(t, fmt.Sprint("friend", i))
		if len(kept) != 1 || len(taken) != 1 || taken[0].Place != given[i].Place {
			t.Errorf("%s has %d tickets, and the friend has %+v", giver.ID, len(kept), taken)
		}
		for _, ticket := range slices.Concat(kept, taken) {
			if !d.isValid(ticket) {
				t.Errorf("%s: the shop shows the ticket %s, which the cluster lacks", giver.ID, ticket.Name)
			}
		}
	}
}

func TestARefundedTicketStaysVoidAtEveryCall(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	d.backUpCluster()
	var buyers []*saletest.Counter
	for n, isKilled := 1, true; isKilled; n++ {
		c := d.buys(fmt.Sprint("p", n), seatsIn(n, 2))
		buyers = append(buyers, c)
		returned := []string{c.TicketAt(5000).Name}
		isKilled = d.killed(n, func(s *sale.Sale) error { return saletest.Refund(ctx, s, c.ID, returned) })
	}
	d.restoreCluster()
	d.recover(recovery.ErrOlderCluster)
	d.Rest()
	for _, c := range buyers {
		refunded := d.Bank.Books()[c.ID].Refunded
		d.Has(c, 2-int(refunded/5000), 10000, refunded, "")
	}
}

func TestAnExchangeKeepsItsOldOrItsNewTicketAtEveryCall(t *testing.T) {
	t.Parallel()
	for _, backedUp := range []string{"nothing", "old orders", "carts"} {
		t.Run(backedUp+", copied", func(t *testing.T) { loseExchanges(t, backedUp, true) })
		t.Run(backedUp+", not copied", func(t *testing.T) { loseExchanges(t, backedUp, false) })
	}
}

// loseExchanges stops each of some exchanges after another of its calls, and restores the cluster.
func loseExchanges(t *testing.T, backedUp string, isCopied bool) {
	const calls = 24
	d, ctx := newDisaster(t), t.Context()
	backUpWith := func(content string) {
		if content == backedUp {
			d.backUpCluster()
		}
	}
	var old, next [calls]*saletest.Counter
	backUpWith("nothing")
	for i := range old {
		old[i] = d.buys(fmt.Sprint("old", i), saletest.LineAt("a", "adult", "adult"))
	}
	backUpWith("old orders")
	for i := range next {
		next[i] = d.Swap(fmt.Sprint("next", i), old[i], saletest.LineAt("b", "adult"), 6000)
	}
	backUpWith("carts")
	for i, c := range next {
		must(t, c.Checkout(ctx, c.ID, saletest.Ann))
		d.Bank.Pay(c.Now().Payment, fakestripe.Good)
		if d.killed(1+i, func(s *sale.Sale) error { return s.LookAtPayment(ctx, c.ID) }) && i == calls-1 {
			t.Fatal("an exchange has more calls")
		}
	}
	if isCopied {
		d.storm().Copy()
	}
	d.restoreCluster()
	var steps [calls]string
	for i, c := range next {
		steps[i] = c.Now().Step
	}
	r, err := recovery.Plan(ctx, d.Sale)
	must(t, err)
	must(t, r.CarryOut(ctx))
	allowed := []string{"1 for 12350; 1 for 1500", "2 for 12350; 0 for 0", "2 for 12350; 0 for 1500 restored 7500"}
	for i := range next {
		for _, c := range []*saletest.Counter{old[i], next[i], old[i]} {
			d.Sale.Queue().Run(ctx, c.ID)
		}
		got := d.outcomeOf(old[i]) + "; " + d.outcomeOf(next[i])
		if !slices.Contains(allowed, got) || steps[i] == jobs.Done && got != allowed[0] {
			t.Errorf("stopped in the step %s, after call %d: %s", steps[i], 1+i, got)
		}
	}
}

func TestAnExchangeWhoseNewEventIsLostKeepsItsOldTicket(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	old := d.buys("old", saletest.LineAt("a", "adult", "adult"))
	d.backUpCluster()
	d.PutEvent(t, "lost", 7500)
	next := d.Swap("next", old, saletest.BestOf("lost", 1), 6000)
	must(t, next.Checkout(ctx, next.ID, saletest.Ann))
	d.Bank.Pay(next.Now().Payment, fakestripe.Good)
	const firstCallOfSwap = 12
	d.killed(firstCallOfSwap, func(s *sale.Sale) error { return s.LookAtPayment(ctx, next.ID) })
	d.reads(sale.Swap, `select step from purchases where purchase = 'next'`)
	d.restoreCluster()
	d.recover(recovery.ErrOlderCluster)
	for _, c := range []*saletest.Counter{next, old} {
		d.Sale.Queue().Run(ctx, c.ID)
	}
	if got := d.outcomeOf(old) + "; " + d.outcomeOf(next); got != "2 for 12350; 0 for 1500 restored 7500" {
		t.Error(got)
	}
}

// outcomeOf says how many valid tickets a purchase has for how much money, and names its open items.
func (d *disaster) outcomeOf(c *saletest.Counter) string {
	if c.Now().Step == sale.Halted {
		return "halted"
	}
	valid := slices.DeleteFunc(d.TicketsOf(d.T, c.ID), func(t sale.Ticket) bool { return !d.isValid(t) })
	money := d.Bank.Books()[c.ID]
	_, cases := d.CasesFor(d.T, c.ID)
	return strings.TrimSpace(fmt.Sprint(len(valid), " for ", money.Reserved+money.Captured-money.Refunded, " ", cases))
}

func TestASeatThatTheCopyHasTwiceGoesToItsLaterBuyer(t *testing.T) {
	d := newDisaster(t)
	d.backUpCluster()
	earlier := d.buys("earlier", seatsIn(1, 1))
	_, err := d.Sale.Core.CancelOrder(t.Context(), shoptest.Event, earlier.Now().Hold)
	must(t, err)
	later := d.buys("later", seatsIn(1, 1))
	d.restoreCluster()
	d.plans(1, 1)
	d.recover(recovery.ErrOlderCluster)
	d.Has(later, 1, 5000, 0, "")
	d.Has(earlier, 0, 5000, 0, "restored 5000")
}

func TestASeatThatTheCopyHasTwiceGoesToAnOlderOrderThatMovedThere(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	d.backUpCluster()
	mover, returner := d.buys("mover", seatsIn(2, 1)), d.buys("returner", seatsIn(1, 1))
	d.storm().Copy()
	_, err := d.Sale.Core.CancelOrder(ctx, shoptest.Event, returner.Now().Hold)
	must(t, err)
	_, err = d.Sale.Core.ChangeOrder(ctx, shoptest.Event, mover.Now().Hold,
		client.OrderChangeRequest{Swap: map[string]string{"A-2-1": "A-1-1"}})
	must(t, err, d.DB.Tx(func(tx *sql.Tx) error { return sale.SettleAgain(tx, mover.ID) }))
	d.Rest()
	d.restoreCluster()
	d.recover(recovery.ErrOlderCluster)
	d.Has(mover, 1, 5000, 0, "")
}

func TestTotalsCountATransferredSeatOnce(t *testing.T) {
	d := newDisaster(t)
	d.backUpCluster()
	giver := d.buys("giver", seatsIn(1, 1))
	d.storm().Copy()
	must(t, saletest.Transfer(t.Context(), d.Sale, giver.Now(), []string{giver.TicketAt(5000).Name}, "friend", saletest.Ann))
	d.restoreCluster()
	d.recover(recovery.ErrOlderCluster)
	d.reads("1", `select sum(tickets_sold - tickets_returned) from sales_totals`)
}

func TestALateCopierDoesNotTakeAnEndedTicketForAnEarlierOne(t *testing.T) {
	d := newDisaster(t)
	c := d.buys("p", seatsIn(1, 1))
	d.storm().Copy()
	moved, err := d.Sale.Core.ChangeOrder(t.Context(), shoptest.Event, c.Now().Hold,
		client.OrderChangeRequest{Swap: map[string]string{"A-1-1": "A-2-1"}})
	must(t, err)
	poll.For(t, "a later millisecond", func() bool { return time.Since(moved.Removed[0].At) > 2*time.Millisecond })
	must(t, saletest.Refund(t.Context(), d.Sale, c.ID, []string{moved.Places[0].Ticket}))
	d.storm().Copy()
	d.reads(moved.Places[0].Ticket, `select ticket from tickets where place = 'A-2-1'`)
}

func TestAPlaceComesBackAfterARecoveryWhoseClockWasAhead(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	c := d.buys("p", seatsIn(1, 2))
	order, lost := c.Now().Hold, c.TicketAt(5000)
	d.storm().Copy() // after a recovery the feed never brings the lost sale
	must(t, d.DB.Tx(func(tx *sql.Tx) error { return salesdb.EndTicket(ctx, tx, lost.Event, order, lost.Name, false) }))
	must(t, d.DB.ExecTx(`update tickets set cancelled_at = $2 where ticket = $1`,
		lost.Name, time.Now().Add(time.Hour).UTC()))
	_, err := d.Sale.Core.CancelTickets(ctx, lost.Event, order, []string{lost.Name})
	must(t, err)
	_, err = d.Sale.Core.ChangeOrder(ctx, lost.Event, order,
		client.OrderChangeRequest{Add: &client.Selection{Seats: []string{lost.Place}}})
	must(t, err)
	d.storm().Copy()
	d.reads(lost.Name, `select ticket from tickets where place = $1 and cancelled_at is null`, lost.Place)
	d.reads("1", `select sum(tickets_returned) from sales_totals`)
}

// seatsIn returns a line with the first seats of a row.
func seatsIn(row, count int) *sale.Line {
	l := &sale.Line{ID: sale.FirstLine, Event: shoptest.Event}
	for seat := range count {
		l.Seats = append(l.Seats, fmt.Sprint("A-", row, "-", seat+1))
	}
	return l
}
