package sale_test

import (
	"crypto/rand"
	"errors"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// cancels cancels a performance, and checks what its page promises and what the bank refunds.
func (h playhouse) cancels(event string, want sale.RefundSplit) {
	h.T.Helper()
	page, err := h.Sale.ImpactOfCancelling(h.T.Context(), event)
	before := h.refunded()
	must(h.T, err, h.Sale.CancelEvent(h.T.Context(), h.Sale.Core, event, 0))
	h.finishesCancelling(event)
	if back := h.refunded() - before; page.RefundSplit != want || back != want.ByProvider {
		h.T.Errorf("%s: the page says %+v, and the bank has refunded %d; want %+v", event, page.RefundSplit, back, want)
	}
}

// staffExchange exchanges a purchase's tickets for one event, and leaves its add-ons.
func (h playhouse) staffExchange(c *saletest.Counter, from, to string) *saletest.Counter {
	h.T.Helper()
	return h.pays(c.Exchanges(sale.ChangeRequest{Event: from, ByStaff: true, OnlyTicked: true}, oneSeat(to)))
}

func TestAddOnsFollowATicketThatWasTransferredAndExchanged(t *testing.T) {
	h := newPlayhouse(t)
	payer := h.buys(nightOut(oneSeat(shoptest.Event))...)
	h.staffExchange(h.passesOn(h.passesOn(payer)), shoptest.Event, "equal")
	h.cancels(shoptest.Event, sale.RefundSplit{ByProvider: 1500})
	h.cancels("equal", sale.RefundSplit{ByProvider: 6200})
	h.Has(payer, 1, 8900, 7700, "")
}

func TestAnOwnerIsNotPromisedThePayersMoney(t *testing.T) {
	h := newPlayhouse(t)
	payer := h.buys(oneSeat(shoptest.Event))
	first := h.staffExchange(h.passesOn(payer), shoptest.Event, "dear")
	second := h.staffExchange(first, "dear", "dear")
	if second.Now().Request.PaidBy == "" {
		t.Error("the second exchange has forgotten that another person paid")
	}
	back, err := h.Sale.CancellationOf(t.Context(), second.Now(), "dear")
	must(t, err)
	if back.Total() != 2000 {
		t.Errorf("the owner is promised %+v", back)
	}
	h.cancels("dear", sale.RefundSplit{ByProvider: 7000})
	h.Has(first, 0, 2000, 2000, "")
	h.Has(payer, 0, 5000, 5000, "")
}

// Its buyer could else pay 40.00 for a single ticket, and let the invoice lapse.
func TestAnUnpaidSubscriptionGivesNoTicketItsPriceOnline(t *testing.T) {
	h := newPlayhouse(t)
	c := h.Start(saletest.NewSeason(rand.Text()))
	c.Must(c.CheckoutByInvoice(t.Context(), c.Now(), saletest.Ann, saletest.School, sale.Invoiced, saletest.ByOlga))
	c.End(t, c.Sale, c.ID, sale.Owed)
	evening := sale.ChangeRequest{Kind: sale.ToExchange, Event: shoptest.Season[1]}
	if err := c.Plans(evening).Err(); !errors.Is(err, sale.ErrNoExchange) {
		t.Errorf("the plan gives %v", err)
	}
	evening.ByStaff = true
	h.Asks(c.Exchanges(evening, saletest.BestOf("equal", 2)), 8000, 0)
	whole := sale.ChangeRequest{Tickets: c.NamesAt(shoptest.Season...)}
	h.Asks(c.Exchanges(whole, anotherSeason()), 24000, 0)
	c.Exchanges(whole, saletest.BestOf("equal", 6)).IsUndone(sale.ReasonNotExchanged)
}

func TestAnUnpaidEveningKeepsItsCurrency(t *testing.T) {
	h := newPlayhouse(t)
	_, err := h.Sale.Core.PutEvent(t.Context(), "abroad", client.Settings{
		Chart: "garage", Currency: "EUR", Prices: map[string]int64{"P": 5000}, State: "on_sale",
	})
	c := h.Start(saletest.NewSeason(rand.Text()))
	must(t, err, c.CheckoutByInvoice(t.Context(), c.Now(), saletest.Ann, saletest.School, sale.Invoiced, saletest.ByOlga))
	c.End(t, c.Sale, c.ID, sale.Owed)
	standing := oneAddOn("abroad")
	standing.IsExtra = false
	c.Exchanges(sale.ChangeRequest{Event: shoptest.Season[1], ByStaff: true}, standing).
		IsUndone(sale.ReasonExchangeCurrency)
}

func TestAnExchangedEveningTurnsNoBlockedCardIntoMoney(t *testing.T) {
	h, p := newPlayhouse(t), saletest.NewSeason(rand.Text())
	p.GiftCard = h.GiftCardOf(t, 24000)
	c := h.pays(h.Start(p))
	card, err := codes.Find(t.Context(), h.DB, p.GiftCard)
	must(t, err, h.Sale.BlockCard(t.Context(), card, codes.Fraud, sale.Author{Key: "olga"}))
	next := h.pays(c.Exchanges(sale.ChangeRequest{Event: shoptest.Season[1]}, saletest.BestOf("dear", 2)))
	h.cancels("dear", sale.RefundSplit{ByProvider: 4000, Blocked: 8000})
	h.Has(next, 0, 4000, 4000, "")
	h.Has(c, 4, 0, 0, "")
}

func TestATransferWithACancelledPerformanceIsWholeOrNothing(t *testing.T) {
	h := newPlayhouse(t)
	c := h.buys(oneSeat("equal"), oneSeat(shoptest.Event))
	err := saletest.PatchEvent(t.Context(), h.Sale.Core, "equal", client.Settings{State: "cancelled"})
	must(t, err)
	err = saletest.Transfer(t.Context(), h.Sale, c.Now(), c.NamesAt("equal", shoptest.Event), "ben", saletest.Ann)
	h.Rest()
	if left := len(h.TicketsOf(t, c.ID)); left != 2 || !errors.Is(err, sale.ErrCalledOff) {
		t.Errorf("%d tickets are left: %v", left, err)
	}
}

func TestTheRefundOfABlockedCardIsNoCreditAtTheTill(t *testing.T) {
	h, p := newPlayhouse(t), saletest.WithLines(rand.Text(), oneSeat("equal"))
	p.GiftCard = h.GiftCardOf(t, 5000)
	c := h.pays(h.Start(p))
	must(t, h.EndCode(p.GiftCard))
	c.Returns()
	next := c.Exchanges(sale.ChangeRequest{ByStaff: true}, oneSeat("equal"))
	err := next.CheckoutWithCredit(t.Context(), next.Now(), saletest.Ann, c.FirstCase(), saletest.ByOlga)
	if !errors.Is(err, sale.ErrSumChanged) {
		t.Errorf("the checkout gives %v", err)
	}
	h.Has(c, 0, 0, 0, "give_back 5000")
}

func TestAnOrderAndItsExchangesArePromisedTheirMoneyOnce(t *testing.T) {
	h, p := newPlayhouse(t), saletest.WithLines(rand.Text(), oneSeat("equal"), saletest.BestOf(shoptest.Event, 2))
	p.GiftCard = h.GiftCardOf(t, 8000)
	first := h.pays(h.Start(p))
	all := []*saletest.Counter{first}
	for _, name := range first.NamesAt(shoptest.Event) {
		all = append(all, h.pays(first.Exchanges(sale.ChangeRequest{Tickets: []string{name}, ByStaff: true},
			oneSeat("equal"))))
	}
	card, err := codes.Find(t.Context(), h.DB, p.GiftCard)
	must(t, err, h.Sale.BlockCard(t.Context(), card, codes.Fraud, sale.Author{Key: "olga"}))
	var promised sale.RefundSplit
	for _, c := range all {
		back, err := h.Sale.CancellationOf(t.Context(), c.Now(), "equal")
		must(t, err)
		promised.ByProvider += back.ByProvider
		promised.Blocked += back.Blocked
	}
	h.cancels("equal", promised)
}
