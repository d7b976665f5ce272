package sale_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// splitCards sells two gift cards of 50.00 with a fee of 3.50, and splits the first one off. A cart holds 20.00 of one
// of them, whose order is then cancelled.
func splitCards(t *testing.T, cancelled int) (a *accountant, c, cart *counter) {
	a, ctx := &accountant{world: newWorld(t), t: t}, t.Context()
	a.sellGiftCards(t)
	_, err := a.shop(t, http.DefaultTransport).Core.PatchEvent(ctx, giftEvent, orderFee)
	must(t, err)
	p := &sale.Purchase{ID: "cards", Event: giftEvent}
	p.Request.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 2}}
	c = a.cart(p)
	p = c.buys()
	cards, err := codes.BoughtBy(ctx, a.store, c.id)
	must(t, err)
	split, err := c.Core.SplitOrder(ctx, p.Event, p.Hold, client.OrderSplitRequest{
		Tickets: []string{cards[0].Ticket}, Buyer: c.id,
	})
	must(t, err)
	cart = a.cart(a.seats("seat", 1, 2000))
	must(t, cart.PayByGiftCard(cart.id, cards[cancelled].Text, "olga"))
	_, err = c.Core.CancelOrder(ctx, p.Event, []string{split.Order, p.Hold}[cancelled])
	must(t, err)
	a.settleAsFollowed(t, c.id)
	c.has("", 3000)
	return a, c, cart
}

// settlesWithoutEvent settles the purchase after the gift cards' event was deleted.
func (c *counter) settlesWithoutEvent() *counter {
	c.t.Helper()
	c.must(follow(c.t.Context(), c.Sale, c.id))
	c.end(c.t, c.shop(c.t, &forgetfulCore{giftEvent}), c.id, jobs.Done)
	return c
}

func TestTheFeeOnAnEarlierBillOfGiftCardsIsNotRefunded(t *testing.T) {
	a, c, cart := splitCards(t, 1)
	c.exec(`bill = replace(bill, ',"fee":true', '')`) // as 0.3.0 wrote it
	a.forgetsPostings()
	a.opens()
	c.settlesWithoutEvent().has("", 3000)
	a.has("fees", -350)
	cart.triesAgain()
	c.settlesWithoutEvent().has("", 5000)
	a.has("gift_cards", -5000)
}

func TestWhatWasSpentOfASplitGiftCardIsNotRefunded(t *testing.T) {
	a, c, cart := splitCards(t, 0)
	c.settlesWithoutEvent().has("", 3000)
	cart.triesAgain()
	c.settlesWithoutEvent().has("", 5000)
	a.has("gift_cards", -5000)
}

func TestASplitGiftCardStaysWithItsLine(t *testing.T) {
	for _, buyer := range []string{"cards", "a friend"} {
		t.Run(buyer, func(t *testing.T) {
			a, ctx := &accountant{world: newWorld(t), t: t}, t.Context()
			a.sellGiftCards(t)
			c := a.cart(withLines("cards", cardsOf("first", 1), cardsOf("second", 2)))
			second := c.buys().Lines[1]
			cards, err := codes.BoughtBy(ctx, a.store, c.id)
			must(t, err)
			card := cards[slices.IndexFunc(cards, func(c *codes.Code) bool { return c.Ticket == second.Hold+"-1" })]
			split, err := c.Core.SplitOrder(ctx, giftEvent, second.Hold,
				client.OrderSplitRequest{Tickets: []string{card.Ticket}, Buyer: buyer})
			cart := a.cart(a.seats("seat", 1, 2000))
			must(t, err, cart.PayByGiftCard(cart.id, card.Text, "olga"))
			_, err = c.Core.CancelOrder(ctx, giftEvent, split.Order)
			must(t, err)
			a.settleAsFollowed(t, c.id)
			c.settlesWithoutEvent().has("", 3000)
			cart.triesAgain()
			c.settlesWithoutEvent().has("", 5000)
			a.has("gift_cards", -10000)
		})
	}
}

// diesBeforeRefund sells a gift card and cancels it. The shop ends the card, and gets no further.
func diesBeforeRefund(t *testing.T) (*accountant, *counter) {
	a := &accountant{world: newWorld(t), t: t}
	a.sellGiftCards(t)
	c, card := a.sellsCard()
	_, err := c.Core.CancelOrder(t.Context(), giftEvent, c.now().Hold)
	must(t, err, follow(t.Context(), c.Sale, c.id),
		a.store.ExecTx(`update tickets set cancelled_at = sold_at, cancelled_why = 'cancelled'`), // as the copier does
		a.store.ExecTx(`update codes set until = 1 where code = $1`, card.ID))
	return a, c
}

func TestStaffAreToldOfAGiftCardThatHasEndedWithoutARefund(t *testing.T) {
	a, c := diesBeforeRefund(t)
	c.Sale = a.shop(t, &forgetfulCore{giftEvent})
	c.Queue().Run(t.Context(), c.id)
	c.must(c.SettleCase(t.Context(), c.has("stuck 5000", 0).firstCase(), clerk))
	c.settlesWithoutEvent().has("", 0)
}

func TestTheLedgerFileAllowsForAGiftCardWhoseRefundIsUnderWay(t *testing.T) {
	a, c := diesBeforeRefund(t)
	asserts := func(figure string) {
		t.Helper()
		var file strings.Builder
		today := &reports.Query{From: time.Now().Add(-time.Hour), Until: time.Now().Add(time.Hour)}
		must(t, (&reports.Books{Store: a.store, Zone: time.UTC}).WriteLedger(t.Context(), today, &file, nil))
		if !strings.Contains(file.String(), "gift_cards  0.00 CHF = "+figure+" CHF") {
			t.Errorf("want %s: %s", figure, &file)
		}
	}
	a.has("gift_cards", -5000)
	asserts("-50.00")
	c.finish(t, c.id)
	asserts("0.00")

	p := &sale.Purchase{ID: "second", Event: giftEvent}
	p.Request.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 1}}
	second := a.cart(p)
	second.buys()
	cards, err := codes.BoughtBy(t.Context(), a.store, second.id)
	cart := a.cart(a.seats("seat", 1, 2000))
	must(t, err, cart.PayByGiftCard(cart.id, cards[0].Text, "olga"), follow(t.Context(), c.Sale, second.id))
	asserts("-30.00")
	must(t, codes.List{Store: a.store}.End(cards[0].ID))
	asserts("0.00")
}
