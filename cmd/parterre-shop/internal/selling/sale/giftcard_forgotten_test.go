package sale_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/httpapi/client"
)

// splitCards sells two gift cards of 50.00 with a fee of 3.50, and splits the first one off. A cart holds 20.00 of one
// of them, whose order is then cancelled.
func splitCards(t *testing.T, cancelled int) (a *accountant, c, cart *saletest.Counter) {
	a, ctx := &accountant{World: saletest.NewWorld(t), t: t}, t.Context()
	a.SellGiftCards(t)
	err := saletest.PatchEvent(ctx, a.NewShop(t, http.DefaultTransport).Core, saletest.GiftEvent, saletest.OrderFee)
	must(t, err)
	p := &sale.Purchase{ID: "cards", Event: saletest.GiftEvent}
	p.Request.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 2}}
	c = a.cart(p)
	p = c.Buys()
	cards, err := codes.BoughtBy(ctx, a.DB, c.ID)
	must(t, err)
	split, err := c.Core.SplitOrder(ctx, p.Event, p.Hold, client.OrderSplitRequest{
		Tickets: []string{cards[0].Ticket}, Buyer: c.ID,
	})
	must(t, err)
	cart = a.cart(a.seats("seat", 1, 2000))
	must(t, cart.PayByGiftCard(cart.ID, cards[cancelled].Text, "olga"))
	_, err = c.Core.CancelOrder(ctx, p.Event, []string{split.Order, p.Hold}[cancelled])
	must(t, err)
	settleAsFollowed(a.World, t, c.ID)
	c.Has("", 3000)
	return a, c, cart
}

func TestTheFeeOnAnEarlierBillOfGiftCardsIsNotRefunded(t *testing.T) {
	a, c, cart := splitCards(t, 1)
	c.Exec(`bill = replace(bill, ',"fee":true', '')`) // as 0.3.0 wrote it
	a.forgetsPostings()
	a.opens()
	c.SettlesWithoutEvent().Has("", 3000)
	a.has("fees", -350)
	cart.TriesAgain()
	c.SettlesWithoutEvent().Has("", 5000)
	a.has("gift_cards", -5000)
}

func TestWhatWasSpentOfASplitGiftCardIsNotRefunded(t *testing.T) {
	a, c, cart := splitCards(t, 0)
	c.SettlesWithoutEvent().Has("", 3000)
	cart.TriesAgain()
	c.SettlesWithoutEvent().Has("", 5000)
	a.has("gift_cards", -5000)
}

func TestASplitGiftCardStaysWithItsLine(t *testing.T) {
	for _, buyer := range []string{"cards", "a friend"} {
		t.Run(buyer, func(t *testing.T) {
			a, ctx := &accountant{World: saletest.NewWorld(t), t: t}, t.Context()
			a.SellGiftCards(t)
			c := a.cart(saletest.WithLines("cards", saletest.CardsOf("first", 1), saletest.CardsOf("second", 2)))
			second := c.Buys().Lines[1]
			cards, err := codes.BoughtBy(ctx, a.DB, c.ID)
			must(t, err)
			card := cards[slices.IndexFunc(cards, func(c *codes.Code) bool { return c.Ticket == second.Hold+"-1" })]
			split, err := c.Core.SplitOrder(ctx, saletest.GiftEvent, second.Hold,
				client.OrderSplitRequest{Tickets: []string{card.Ticket}, Buyer: buyer})
			cart := a.cart(a.seats("seat", 1, 2000))
			must(t, err, cart.PayByGiftCard(cart.ID, card.Text, "olga"))
			_, err = c.Core.CancelOrder(ctx, saletest.GiftEvent, split.Order)
			must(t, err)
			settleAsFollowed(a.World, t, c.ID)
			c.SettlesWithoutEvent().Has("", 3000)
			cart.TriesAgain()
			c.SettlesWithoutEvent().Has("", 5000)
			a.has("gift_cards", -10000)
		})
	}
}

// diesBeforeRefund sells a gift card and cancels it. The shop ends the card, and gets no further.
func diesBeforeRefund(t *testing.T) (*accountant, *saletest.Counter) {
	a := &accountant{World: saletest.NewWorld(t), t: t}
	a.SellGiftCards(t)
	c, card := a.sellsCard()
	_, err := c.Core.CancelOrder(t.Context(), saletest.GiftEvent, c.Now().Hold)
	must(t, err, saletest.Follow(t.Context(), c.Sale, c.ID),
		a.DB.ExecTx(`update tickets set cancelled_at = sold_at, cancelled_why = 'cancelled'`), // as the copier does
		a.DB.ExecTx(`update codes set until = 1 where code = $1`, card.ID))
	return a, c
}

func TestStaffAreToldOfAGiftCardThatHasEndedWithoutARefund(t *testing.T) {
	a, c := diesBeforeRefund(t)
	c.Sale = a.NewShop(t, &saletest.ForgetfulCore{Event: saletest.GiftEvent})
	c.Queue().Run(t.Context(), c.ID)
	c.Must(c.SettleCase(t.Context(), c.Has("stuck 5000", 0).FirstCase(), saletest.Clerk))
	c.SettlesWithoutEvent().Has("", 0)
}

func TestTheLedgerFileAllowsForAGiftCardWhoseRefundIsUnderWay(t *testing.T) {
	a, c := diesBeforeRefund(t)
	asserts := func(figure string) {
		t.Helper()
		var file strings.Builder
		today := &reports.Query{From: time.Now().Add(-time.Hour), Until: time.Now().Add(time.Hour)}
		must(t, (&reports.Books{Store: a.DB, Zone: time.UTC}).WriteLedger(t.Context(), today, &file, nil))
		if !strings.Contains(file.String(), "gift_cards  0.00 CHF = "+figure+" CHF") {
			t.Errorf("want %s: %s", figure, &file)
		}
	}
	a.has("gift_cards", -5000)
	asserts("-50.00")
	c.Finish(t, c.ID)
	asserts("0.00")

	p := &sale.Purchase{ID: "second", Event: saletest.GiftEvent}
	p.Request.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 1}}
	second := a.cart(p)
	second.Buys()
	cards, err := codes.BoughtBy(t.Context(), a.DB, second.ID)
	cart := a.cart(a.seats("seat", 1, 2000))
	must(t, err, cart.PayByGiftCard(cart.ID, cards[0].Text, "olga"), saletest.Follow(t.Context(), c.Sale, second.ID))
	asserts("-30.00")
	must(t, a.EndCode(cards[0].ID))
	asserts("0.00")
}
