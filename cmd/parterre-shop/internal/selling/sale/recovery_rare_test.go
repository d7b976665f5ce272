package sale_test

import (
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestTwoOrdersSwapTheirSeatsAgain(t *testing.T) {
	d := newDisaster(t)
	a, b := d.buys("a", bestOf(shoptest.Event, 1)), d.buys("b", bestOf(shoptest.Event, 1))
	d.backUpCluster()
	move := func(c *counter, from, to string) {
		_, err := d.s.Core.ChangeOrder(t.Context(), shoptest.Event, c.now().Hold,
			client.OrderChangeRequest{Swap: map[string]string{from: to}})
		must(t, err)
	}
	x, y := a.ticketAt(5000).Place, b.ticketAt(5000).Place
	move(a, x, "A-40-1")
	move(b, y, x)
	move(a, "A-40-1", y)
	d.storm().copy()
	d.restoreCluster()
	d.recover(sale.ErrOlderCluster)
	for c, seat := range map[*counter]string{a: y, b: x} {
		if d.has(c, 1, 5000, 0, ""); c.ticketAt(5000).Place != seat || !d.isValid(c.ticketAt(5000)) {
			t.Errorf("%s has %+v", c.id, c.ticketAt(5000))
		}
	}
}

func TestASecondRestoreIsNoticedAndLeavesOneTicket(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	d.backUpCluster()
	early, c := d.saved, d.buys("p", bestOf(shoptest.Event, 1))
	first := c.ticketAt(5000)
	d.backUpCluster()
	late := d.saved
	d.saved = early
	d.restoreCluster()
	r, err := d.s.PlanRecovery(ctx)
	must(t, err)
	must(t, r.CarryOut(ctx))
	elsewhere := *d.world
	elsewhere.node = shoptest.StartSecondNode(t)
	if err := elsewhere.shop(t, http.DefaultTransport).CheckHistory(ctx); !errors.Is(err, sale.ErrOlderCluster) {
		t.Fatalf("another cluster gives %v", err)
	}
	d.saved = late
	d.restoreCluster()
	d.plans(1, 0)
	d.recover(sale.ErrOlderCluster)
	if d.has(c, 1, 5000, 0, ""); d.isValid(first) || !d.isValid(c.ticketAt(5000)) {
		t.Error("the wrong ticket is valid")
	}
}

func TestAGiftCardComesBackWithTheKindOfItsEvent(t *testing.T) {
	d := newDisaster(t)
	must(t, shows.Show{}.Save(d.store, giftEvent, shows.KindColumn))
	d.backUpDatabase()
	d.backUpCluster()
	d.sellGiftCards(t)
	c := d.buys("p", cardsOf("0", 1))
	card := d.cardOf(c)
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.reads(card, `select code from codes`)

	d.restoreCluster() // the ticket of which the code was made is gone for good
	d.recover(sale.ErrOlderCluster)
	d.rest()
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.has(c, 1, 5000, 0, "restored 5000")
}

func TestATransferThatWentBackIsRestoredBothWays(t *testing.T) {
	d := newDisaster(t)
	c := d.invoiced(t, "p", shoptest.Event, 1)
	d.backUpDatabase()
	d.transfers(d.invoiceOf(c))
	must(t, d.s.PayCase(t.Context(), c.isCancelled().firstCase(), sale.Bank, "", clerk))
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.reads("-5000, 5000", `select amount from payments order by amount`)
}

func TestAPurchaseThatWaitsForStaffKeepsItsRecord(t *testing.T) {
	d := newDisaster(t)
	d.backUpCluster()
	_, err := d.s.Core.PatchEvent(t.Context(), shoptest.Event, orderFee)
	must(t, err)
	sent := d.invoiceOf(d.invoiced(t, "p", shoptest.Event, 1))
	d.restoreCluster()
	d.recover(sale.ErrOlderCluster)
	d.rest()
	d.backUpDatabase()
	sent.Lines = sent.Lines[:1] // without the fee
	d.transfers(sent)
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.reads("5000", `select amount from payments`)
}

func TestTheTicketsOfADeletedEventAreNotRefunded(t *testing.T) {
	d := newDisaster(t)
	d.backUpDatabase()
	season := d.start(newSeason("season"))
	season.buys()
	cart, single := d.buys("cart", lineAt("a", "adult"), lineAt("b", "adult")), d.invoiced(t, "single", "a", 1)
	d.transfers(d.invoiceOf(single))
	d.deleted.Store(&[]string{"a", shoptest.Season[0]})
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.rest()
	d.has(season.settles(), 4, 15000, 0, "")
	d.has(cart.settles(), 2, 13850, 0, "") // the feed still has the deleted ticket
	d.has(single.settles().settles(), 1, 0, 0, "")
	d.reads("1", `select invoices from shop`)
}

func TestAReservedPaymentThatNeitherSideKnowsIsListed(t *testing.T) {
	d := newDisaster(t)
	d.backUpCluster()
	d.backUpDatabase()
	d.bank.Pay(d.counter(t).now().Payment, fakestripe.Good)
	d.restoreDatabase()
	d.restoreCluster()
	d.recover(sale.ErrOlderCluster, "1")
	d.reads("10000", `select amount from money_cases where kind = 'unknown'`)
}

func TestWithoutAChangeFeedTheListsAreCompared(t *testing.T) {
	d := newDisaster(t, clustertest.Configure(func(_ int, c *cluster.Config) { c.Limits.ChangesBytes = -1 }))
	d.backUpDatabase()
	d.buys("p", bestOf(shoptest.Event, 1))
	must(t, d.s.CheckHistory(t.Context()))
	if d.restoreDatabase(); !errors.Is(d.s.CheckHistory(t.Context()), sale.ErrOlderDatabase) {
		t.Error("the backup is not noticed")
	}
}

func TestAnInvoiceForADeletedEventKeepsItsNumber(t *testing.T) {
	d := newDisaster(t)
	d.buys("other", lineAt("b", "adult"))
	c := d.buys("p", lineAt("a", "adult"))
	d.storm().copy()
	d.backUpDatabase()
	d.deleted.Store(&[]string{"a"})
	must(t, askForInvoice(t.Context(), d.s, c.now()))
	sent := d.invoiceOf(c)
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.reads(sent.Printed, `select payment from money_cases where id like 'restored/gap/%'`)
	if next := d.invoiceOf(d.invoiced(t, "next", shoptest.Event, 1)); next.Printed != "2" || next.Number != 2 {
		t.Errorf("%+v", next)
	}
}

func TestAnOldCartThatWasStoppedHalfWayIsFinished(t *testing.T) {
	d := newDisaster(t)
	d.backUpDatabase()
	c := d.cartOfExample1("p")
	must(t, c.Checkout(t.Context(), c.id, ann))
	d.bank.Pay(c.now().Payment, fakestripe.Good)
	d.killed(2, func(s *sale.Sale) error { return s.LookAtPayment(t.Context(), c.id) })
	d.restoreDatabase()
	r, err := d.s.PlanRecovery(t.Context())
	must(t, err)
	sale.Postpone(r, 48*time.Hour)
	must(t, r.CarryOut(t.Context()))
	d.has(c, 4, 24950, 0, "")
}

func TestRestoredOrdersKeepTheVATOfEachEvent(t *testing.T) {
	const vat = `select concat_ws(' ', event, rate, sum(amount)) from postings where kind = 'sale'
		group by event, rate having sum(amount) != 0 order by event`
	d := newDisaster(t)
	d.backUpDatabase()
	d.setVAT(t, 810)
	for _, event := range []string{shoptest.Season[1], "b"} {
		must(t, shows.Tables{Store: d.store}.SaveLayout(&shows.Layout{}, event, shows.Rates{"": 260}))
	}
	d.start(newSeason("season")).buys()
	d.cartOfExample1("cart").buys()
	want := strings.Join(d.storm().texts(vat), ", ")
	d.deleted.Store(&[]string{"b"})
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.rest()
	d.reads(want, vat)
}

func TestASeatThatAnotherSellerHasAgainCostsOnlyThatSeat(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	others, err := d.s.Core.Sell(ctx, shoptest.Event, client.SaleRequest{Selection: *adding("A-1-1").Add})
	must(t, err)
	d.backUpCluster()
	_, err = d.s.Core.CancelOrder(ctx, shoptest.Event, others.Order)
	must(t, err)
	l := &sale.Line{ID: "0", Event: shoptest.Event}
	l.Seats = []string{"A-1-1", "A-1-2", "A-1-3"}
	c := d.buys("p", l)
	d.storm().copy()
	d.restoreCluster()
	if plan, err := d.s.PlanRecovery(ctx); err != nil || len(plan.TakenSeats) != 1 || plan.Others != 1 {
		t.Fatalf("%+v, %v", plan, err)
	}
	d.plans(2, 1)
	d.recover(sale.ErrOlderCluster)
	d.has(c, 2, 15000, 0, "restored 15000")
}

func TestALargeCartWithADeletedEventKeepsItsOtherTickets(t *testing.T) {
	t.Parallel()
	t.Run("perhaps unfinished", func(t *testing.T) { restoreLargeCart(t, 2, 1000) })
	t.Run("retired", func(t *testing.T) { restoreLargeCart(t, 40, 0) })
}

func restoreLargeCart(t *testing.T, days int, refunded int64) {
	d := newDisaster(t)
	d.backUpDatabase()
	var lines []*sale.Line
	for i := range sale.MostLines {
		event := strings.Repeat("x", 30+i)
		d.putEvent(t, event, 1000)
		lines = append(lines, bestOf(event, 1))
	}
	c := d.buys("p", lines...)
	d.deleted.Store(&[]string{lines[10].Event})
	d.restoreDatabase()
	r, err := d.s.PlanRecovery(t.Context())
	must(t, err)
	sale.Postpone(r, time.Duration(days)*24*time.Hour)
	must(t, r.CarryOut(t.Context()))
	d.has(c, 19, 20000, 0, "restored 20000")
	d.has(c.settles(), 19, 20000, refunded, "")
}

func TestATransferUnderWayFollowsItsTicket(t *testing.T) {
	d := newDisaster(t)
	d.backUpCluster()
	c := d.buys("p", bestOf(shoptest.Event, 2))
	given := []string{c.ticketAt(5000).Name}
	d.killed(1, func(s *sale.Sale) error { return s.TakeOver(t.Context(), c.now(), given, "friend", "en", ann) })
	d.restoreCluster()
	d.recover(sale.ErrOlderCluster)
	d.has(c, 1, 10000, 0, "")
	if got := d.ticketsOf(t, "friend"); len(got) != 1 || !d.isValid(got[0]) {
		t.Errorf("the friend has %+v", got)
	}
}

// The cluster's backup falls between the split of the order and the new owner's record. The database's is older.
func TestANewOwnerWithoutARecordKeepsTheTicket(t *testing.T) {
	const friend, third = "FRIENDFRIENDFRIENDFRIENDAA", "THIRDTHIRDTHIRDTHIRDTHIRDA"
	d := newDisaster(t)
	d.storm().copy()
	d.backUpDatabase()
	c := d.buys("p", bestOf(shoptest.Event, 2))
	must(t, d.s.TakeOver(t.Context(), c.now(), []string{c.ticketAt(5000).Name}, friend, "en", ann))
	giver, err := d.s.Find(t.Context(), friend)
	must(t, err)
	given := []string{d.ticketsOf(t, friend)[0].Name}
	d.killed(1, func(s *sale.Sale) error { return s.TakeOver(t.Context(), giver, given, third, "en", ann) })
	d.backUpCluster()
	d.buys("later", bestOf(shoptest.Event, 1))
	d.restoreDatabase()
	d.restoreCluster()
	d.recover(sale.ErrOlderCluster, "1")
	d.has(c, 1, 10000, 0, "restored 10000")
	d.rest()
	d.reads(friend+" done", `select payer || ' ' || step from purchases where purchase = $1`, third)
	if got := d.ticketsOf(t, third); len(got) != 1 || !d.isValid(got[0]) {
		t.Errorf("the new owner has %+v", got)
	}
}

// The core knows the giver by the name of a seat map, whose row in the database is no purchase.
func TestANewOwnerOfAddedSeatsHasTheCartAsPayer(t *testing.T) {
	const friend = "FRIENDFRIENDFRIENDFRIENDAA"
	d := newDisaster(t)
	d.storm().copy()
	d.putEvent(t, "added", 700)
	c := d.start(withLines("p", bestOf(shoptest.Event, 1)))
	must(t, c.ChangeCart(t.Context(), c.id, *d.fromMap(t, "map", "added", 2)))
	giver, given := c.buys(), []string{c.ticketAt(700).Name}
	d.backUpDatabase()
	d.killed(1, func(s *sale.Sale) error { return s.TakeOver(t.Context(), giver, given, friend, "en", ann) })
	d.backUpCluster()
	d.buys("later", bestOf(shoptest.Event, 1))
	d.restoreDatabase()
	d.restoreCluster()
	d.recover(sale.ErrOlderCluster, "1")
	d.rest()
	d.reads("p done", `select payer || ' ' || step from purchases where purchase = $1`, friend)
}

// The cluster's backup has each cart before its buyer added to it. Only the provider knows the sale.
func TestAPaidCartKeepsTheTicketsThatTheClusterStillHolds(t *testing.T) {
	d := newDisaster(t)
	known := d.start(withLines("known", lineAt("b", "adult")))
	d.storm().copy()
	d.backUpDatabase()
	unknown, larger := d.start(withLines("unknown", lineAt("b", "adult"))), d.start(withLines("more", lineAt("b", "adult")))
	d.backUpCluster()
	d.putEvent(t, "later", 2000)
	first, paid := map[*counter]sale.Ticket{}, map[*counter]int64{}
	for c, event := range map[*counter]string{known: "a", unknown: "later", larger: "b"} {
		added := lineAt(event, "student")
		if c == unknown {
			added = bestOf(event, 1)
		}
		added.ID = "added"
		c.adds(added)
		paid[c] = c.buys().Captured
		first[c] = c.ticketAt(7500)
	}
	d.restoreDatabase()
	d.restoreCluster()
	d.recover(sale.ErrOlderCluster, "1")
	for c, ticket := range first {
		d.s.Queue().Run(t.Context(), c.id)
		if !d.isValid(ticket) {
			t.Fatalf("%s: the buyer's ticket %s is void", c.id, ticket.Name)
		}
		d.has(c, 1, paid[c], 0, fmt.Sprint("restored ", paid[c]))
		d.reads("changed, lost", `select template from mails where purchase = $1 order by template`, c.id)
		d.has(c.settles(), 1, paid[c], paid[c]-7850, "")
	}
}

func TestALostLineThatASecondRestoreBringsBackIsVoid(t *testing.T) {
	d := newDisaster(t)
	c := d.start(withLines("p", lineAt("b", "adult")))
	d.backUpCluster()
	d.backUpDatabase()
	early := d.saved
	c.adds(lineAt("a", "student"))
	c.buys()
	second := c.ticketAt(3600)
	d.backUpCluster()
	d.restoreDatabase()
	for _, d.saved = range []string{early, d.saved} {
		d.restoreCluster()
		d.recover(sale.ErrOlderCluster)
		d.s.Queue().Run(t.Context(), c.id)
		d.storm().copy()
	}
	if d.has(c.settles(), 1, 11450, 3600, ""); d.isValid(second) {
		t.Error("the refunded ticket is valid")
	}
}

// The restored area is full, so the repair releases all holds there to sell a lost ticket again.
func TestAnOfferWhoseHoldTheRepairTakesCostsNoTurn(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	offer, lost := withLines("offer", cardsOf("0", 1)), cardsOf("0", 1)
	offer.Request.KeepUntil, offer.Lines[0].Event, lost.Event = time.Now().Add(time.Hour).UnixMilli(), "club", "club"
	_, err := d.s.Core.PutChart(ctx, "club",
		client.Drawing(`{"categories": [{"key": "1"}], "areas": [{"key": "Parking", "category": "1", "capacity": 2}]}`))
	_, failed := d.s.Core.PutEvent(ctx, "club",
		client.Settings{Chart: "club", Currency: "CHF", Prices: map[string]int64{"1": 5000}, State: "on_sale"})
	must(t, err, failed, d.s.Offer(ctx, offer, func(tx *sql.Tx) (bool, error) {
		return store.Insert(tx, `insert into subscribers (subscriber, topic, event, language, created, address, address_hash,
			confirmed, offer) values ('first', 'seats', 'club', 'en', 1, $1, $1, 1, 'offer')`, []byte("first"))
	}))
	other, err := d.s.Core.Hold(ctx, "club", client.HoldRequest{Buyer: "other", Selection: client.Selection{Areas: lost.Areas}})
	must(t, err)
	d.backUpCluster()
	must(t, d.s.Core.Release(ctx, "club", other.Hold))
	c := d.buys("lost", lost)
	d.storm().copy()
	d.reads(sale.Cart, `select step from purchases where purchase = 'offer'`)
	d.restoreCluster()
	r, err := d.s.PlanRecovery(ctx) // d.recover would hide the fault, since it repeats the recovery
	must(t, err)
	if must(t, r.CarryOut(ctx)); r.LostTickets != 1 || !d.isValid(d.ticketsOf(t, d.finish(t, c.id).ID)[0]) {
		t.Errorf("the lost ticket is not sold again: %+v", r)
	}
	d.reads(sale.ReasonOfferEnded, `select reason from purchases where purchase = 'offer'`)
}
