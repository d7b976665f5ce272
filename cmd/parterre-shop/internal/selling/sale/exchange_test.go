package sale_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// swaps returns the beginning of a story in which some tickets are exchanged for a number of seats, or for a season.
func swaps(tickets, seats int) func(context.Context, *sale.Sale, *sale.Purchase, string) error {
	return func(ctx context.Context, s *sale.Sale, had *sale.Purchase, id string) error {
		all, err := s.Tickets(ctx, had)
		if err != nil {
			return err
		}
		if had.IsSeason() { // it is exchanged whole, without its add-ons
			all = slices.DeleteFunc(all, func(t sale.Ticket) bool { return had.LineOf(t.Name).IsExtra })
		} else {
			all = all[:tickets]
		}
		x, err := saletest.PlanExchange(ctx, s, had, namesOf(all))
		if err != nil {
			return err
		}
		p := saletest.NewPurchase(id)
		p.Request.BestAvailable.Quantity = seats
		if had.IsSeason() {
			p = saletest.NewSeason(id)
			if had.Request.Season.Group == "" {
				p = newSubscription(id)
			}
			p.Request.BestAvailable.Types["season"] = seats
		}
		p.MakeExchange(had, x)
		return s.Start(ctx, p)
	}
}

func namesOf(tickets []sale.Ticket) (names []string) {
	for i := range tickets {
		names = append(names, tickets[i].Name)
	}
	return names
}

// passOnOld gives the first ticket of the earlier purchase to a friend.
func passOnOld(l *life) {
	shop := l.NewShop(l.t, http.DefaultTransport)
	must(l.t, takeOver(l.t.Context(), shop, l.Purchase(l.t, l.had), l.id+"-friend"))
	l.friends = append(l.friends, l.id+"-friend")
	l.Finish(l.t, l.had)
}

// returnEvery returns all tickets, and makes no call before.
func returnEvery(ctx context.Context, s *sale.Sale, p *sale.Purchase) error {
	tickets, err := s.Tickets(ctx, p)
	if err != nil {
		return err
	}
	return saletest.Refund(ctx, s, p.ID, namesOf(tickets))
}

// letOldIn lets the first ticket of the earlier purchase in. The shop's copy never hears of it.
func letOldIn(l *life) {
	_, err := l.NewShop(l.t, http.DefaultTransport).Core.CheckIn(l.t.Context(), shoptest.Event,
		l.TicketsOf(l.t, l.had)[0].Name, client.Scan{})
	must(l.t, err)
}

// outcome says how many valid tickets the old and the new purchase have, and what the bank has kept of each.
func (l *life) outcome() string {
	old, now := l.Bank.Books()[l.had], l.Bank.Books()[l.id]
	return fmt.Sprintf("%d for %d, %d for %d", len(l.TicketsOf(l.t, l.had)), old.Captured-old.Refunded,
		len(l.TicketsOf(l.t, l.id)), now.Captured-now.Refunded)
}

// Example 10.
func TestAnExchangeCostsTheDifference(t *testing.T) {
	f := saletest.NewFair(t)
	old := f.CartOfExample1("old")
	old.Buys()
	next := f.Swap("next", old, saletest.LineAt("b", "adult"), 6000)
	f.Asks(next, 1500, 0)
	next.Buys()
	f.Has(old, 3, 24950, 0, "")
	f.Has(next, 1, 1500, 0, "")
	if affected, err := f.Sale.ImpactOfCancelling(t.Context(), "b"); err != nil || affected.ByProvider != 22500 ||
		affected.AtTill != 0 {
		t.Errorf("cancelling b would refund %+v: %v", affected, err)
	}

	if worth, err := worthOf(t.Context(), f.Sale, next.Now(), []string{next.TicketAt(7500).Name}); err != nil ||
		worth != 7500 {
		t.Errorf("the new ticket is worth %d: %v", worth, err)
	}
	f.Promises(next, 7500, sale.RefundSplit{ByProvider: 7500})
	next.ReturnsAt(7500)
	f.Has(next, 0, 1500, 1500, "")
	f.Has(old, 3, 24950, 6000, "")
}

// Example 11.
func TestAnExchangeForLessRefundsTheRest(t *testing.T) {
	f := saletest.NewFair(t)
	old := f.CartOfExample1("old")
	old.Buys()
	next := f.Swap("next", old, saletest.LineAt("a", "adult"), 7500)
	f.Asks(next, 0, 1500)
	next.Buys()
	f.Has(next, 1, 0, 0, "")
	f.Has(old, 3, 24950, 1500, "")

	free, dearer := f.Swap("free", old, saletest.LineAt("a", "adult"), 7500), f.Swap("dearer", old,
		saletest.LineAt("b", "adult", "adult"), 7500)
	old.PassesOn(7500)
	for _, late := range []*saletest.Counter{free, dearer} {
		late.Buys()
		late.IsUndone(sale.ReasonNotExchanged)
		f.Has(late, 0, 0, 0, "")
	}
	f.Has(old, 2, 24950, 1500, "")
}

func TestAnExchangeHasAFeeOnlyIfItsCreditHas(t *testing.T) {
	f := saletest.NewFair(t)
	old := f.CartOfExample1("old")
	old.Buys()
	next := f.Swap("next", old, saletest.LineAt("b", "adult", "student"), 6000, 3600)
	f.Asks(next, 2400, 0)
	if next.Now().Worth != 9600 || next.Now().Amount != 12000 { // the fee stays with the other date
		t.Errorf("%+v", next.Now())
	}
	next.Buys()
	f.Has(old, 2, 24950, 0, "")

	last := f.Swap("last", old, saletest.LineAt("b", "adult", "adult"), 7500, 7500)
	if p := last.Buys(); p.Worth != 15350 || p.Amount != 15350 {
		t.Errorf("%+v", p)
	}
	f.Has(old, 0, 24950, 0, "")
}

func TestAChainOfExchangesGivesEachPaymentItsMoneyBack(t *testing.T) {
	f := saletest.NewFair(t)
	card := f.GiftCardOf(t, 2000)
	first := f.Start(&sale.Purchase{ID: "first", Lines: []*sale.Line{saletest.LineAt("a", "student")}, GiftCard: card})
	first.Buys()
	second := f.Swap("second", first, saletest.LineAt("b", "adult"), 3600)
	second.Buys()
	f.Has(second, 1, 3900, 0, "")
	third := f.Swap("third", second, saletest.LineAt("a", "adult"), 7500)
	f.Asks(third, 0, 1500)
	third.Buys()
	f.Has(second, 0, 3900, 1500, "")

	f.Promises(third, 6350, sale.RefundSplit{ByProvider: 4350, ToGiftCards: 2000})
	third.ReturnsAt(6000)
	f.Has(third, 0, 0, 0, "")
	f.Has(second, 0, 3900, 3900, "")
	f.Has(first, 0, 1950, 1950, "")
	if c, err := codes.Find(t.Context(), f.DB, card); err != nil || c.Balance != 2000 {
		t.Errorf("the gift card has %+v: %v", c, err)
	}
}

func TestOnlyMoneyThatTheShopHasIsCredited(t *testing.T) {
	f, ctx := saletest.NewFair(t), t.Context()
	one := func(id string) *saletest.Counter {
		return f.Start(&sale.Purchase{ID: id, Lines: []*sale.Line{saletest.LineAt("a", "adult")}})
	}
	dispute := func(c *saletest.Counter) {
		f.Bank.Pass(5)
		must(t, f.Sale.TakeHint(ctx, pay.Hint{Purchase: c.ID, Mark: "news"}))
		f.Rest()
	}
	disputed := func(id string) *saletest.Counter {
		c := one(id)
		must(t, c.Checkout(ctx, id, saletest.Ann))
		f.Bank.Pay(c.Now().Payment, fakestripe.Disputed)
		must(t, c.LookAtPayment(ctx, id))
		return c
	}

	unpaid := one("unpaid")
	must(t, f.Sale.CheckoutByInvoice(ctx, unpaid.Now(), saletest.Ann, saletest.School, sale.Invoiced, saletest.ByOlga))
	next := f.Swap("unpaid-next", unpaid, saletest.LineAt("a", "student"), 6000)
	f.Asks(next, 3950, 0)
	next.Buys()
	f.Has(unpaid, 0, 0, 0, "")
	if unpaid.Now().Outstanding != 0 {
		t.Errorf("the invoice still asks for %d", unpaid.Now().Outstanding)
	}

	before := disputed("before")
	next = f.Swap("before-next", before, saletest.LineAt("b", "adult"), 6000)
	f.Asks(next, 1500, 0)
	dispute(before)
	next.Buys()
	next.IsUndone(sale.ReasonNotExchanged)
	f.Asks(f.Swap("before-again", before, saletest.LineAt("b", "adult"), 6000), 7850, 0)

	after := disputed("after")
	next = f.Swap("after-next", after, saletest.LineAt("b", "adult"), 6000)
	next.Buys()
	f.Rest()
	dispute(after)
	f.Promises(next, 7850, sale.RefundSplit{ByProvider: 1500})
	next.ReturnsAt(7500)
	f.Has(next, 0, 1500, 1500, "")
	f.Has(after, 0, 6350, 0, "dispute 6350")
}

func TestCreditBuysNoGiftCardAndNoneIsExchanged(t *testing.T) {
	f := saletest.NewFair(t)
	f.SellGiftCards(t)
	old := f.CartOfExample1("old")
	old.Buys()
	l := &sale.Line{ID: "card", Event: saletest.GiftEvent}
	l.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 1}}
	next := f.Swap("next", old, l, 7500)
	f.Asks(next, next.Now().Amount, 7500)
	next.Buys()
	if _, err := saletest.PlanExchange(t.Context(), f.Sale, next.Now(), nil); !errors.Is(err, sale.ErrNoExchange) {
		t.Errorf("a gift card's exchange gives %v", err)
	}
	both := []string{old.TicketAt(6000).Name, old.TicketAt(7500).Name}
	if _, err := saletest.PlanExchange(t.Context(), f.Sale, old.Now(), both); !errors.Is(err, sale.ErrNoExchange) {
		t.Errorf("an exchange of two dates gives %v", err)
	}
	for _, key := range []string{"c", "a,9", "a,1,1", "a,", ",", "~", "~,", "~,abcdef-1", "~,_.x"} {
		if old.Plans(sale.ChangeRequest{Kind: sale.ToExchange, Key: key}).Err() == nil {
			t.Errorf("the key %q is not refused", key)
		}
	}
}

// A refund goes to the card first. So the credit for a ticket beside a gift card would stay, and pay for that card.
func TestAReturnTurnsNoCreditIntoAGiftCard(t *testing.T) {
	f := saletest.NewFair(t)
	f.SellGiftCards(t)
	card := f.GiftCardOf(t, 6350)
	old := f.Start(&sale.Purchase{ID: "old", Lines: []*sale.Line{saletest.LineAt("a", "adult")}, GiftCard: card})
	old.Buys()
	x, err := saletest.PlanExchange(t.Context(), f.Sale, old.Now(), nil)
	must(t, err)
	gift := &sale.Line{ID: "card", Event: saletest.GiftEvent}
	gift.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 1}}
	p := &sale.Purchase{ID: "next", Language: "en", Lines: []*sale.Line{saletest.LineAt("a", "adult"), gift}}
	p.MakeExchange(old.Now(), x)
	next := f.Start(p)
	total := next.Now().Amount
	next.Buys()
	f.Rest()
	next.ReturnsAt(6000)
	f.Has(next, 1, total, 6350, "")
	if c, err := codes.Find(t.Context(), f.DB, card); err != nil || c.Balance != 6350 {
		t.Errorf("the old gift card has %+v: %v", c, err)
	}
}

func TestAUseMovesOnlyWithItsOwnTicket(t *testing.T) {
	f := saletest.NewFair(t)
	code := f.Code(t, "FREE", codes.Code{Percent: codes.Whole, Uses: 1})
	old := f.Start(&sale.Purchase{ID: "old", Lines: []*sale.Line{saletest.LineAt("a", "adult", "student")}, Code: code})
	old.Buys()
	other := f.Swap("other", old, saletest.LineAt("b", "student"), 3600)
	f.Asks(other, 900, 0)
	next := f.Swap("next", old, saletest.LineAt("b", "adult"), 0)
	f.Asks(next, 0, 0)
	next.Buys()
	f.Has(old, 1, 3950, 0, "")
	next.HasUsed(code, 1)
}

// before is a network that calls a function once, before a call whose path ends with a word.
type before struct {
	word string
	do   func()
}

func (b *before) RoundTrip(r *http.Request) (*http.Response, error) {
	if do := b.do; do != nil && path.Base(r.URL.Path) == b.word {
		b.do = nil
		do()
	}
	return http.DefaultTransport.RoundTrip(r)
}

// A second exchange or a return comes at each moment of an exchange, or at the same time.
func TestATicketIsCreditedOnce(t *testing.T) {
	f, ctx := saletest.NewFair(t), t.Context()
	for i, moment := range []string{"orders", "capture", "cancel", "", "", ""} {
		for _, rival := range []string{"exchange", "return"} {
			id := fmt.Sprint(rival, i)
			old := f.CartOfExample1(id)
			old.Buys()
			ticket := old.TicketAt(6000).Name
			first, second := f.Swap(id+"-1", old, saletest.LineAt("b", "adult"), 6000), f.Swap(id+"-2", old,
				saletest.LineAt("b", "adult"), 6000)
			for _, c := range []*saletest.Counter{first, second} {
				must(t, c.Checkout(ctx, c.ID, saletest.Ann))
			}
			f.Bank.Pay(first.Now().Payment, fakestripe.Good)
			compete := func() {
				if rival == "exchange" {
					f.Bank.Pay(second.Now().Payment, fakestripe.Good)
					must(t, f.Sale.LookAtPayment(ctx, second.ID))
					return
				}
				brief, stop := context.WithTimeout(ctx, time.Second) // the exchange may be waiting for this function
				defer stop()
				err := saletest.Refund(brief, f.Sale, id, []string{ticket})
				if err != nil && brief.Err() == nil && !errors.Is(err, sale.ErrTicketsChanged) {
					t.Error(err)
				}
			}
			var racing sync.WaitGroup
			if moment == "" {
				racing.Go(compete)
			}
			must(t, f.NewShop(t, &before{moment, compete}).LookAtPayment(ctx, first.ID))
			racing.Wait()
			f.Rest()
			var kept, tickets int64
			for _, c := range []*saletest.Counter{old, first, second} {
				money := f.Bank.Books()[c.ID]
				kept, tickets = kept+money.Captured-money.Refunded+money.Reserved, tickets+int64(len(f.TicketsOf(t, c.ID)))
				if _, cases := f.CasesFor(t, c.ID); cases != "" {
					t.Errorf("%s: staff see %q", c.ID, cases)
				}
			}
			if want := 18950 + 7500*(tickets-3); kept != want || tickets > 4 || rival == "exchange" && tickets != 4 {
				t.Errorf("%s at %q: %d for %d tickets", rival, moment, kept, tickets)
			}
		}
	}
}

func TestAnExchangeGivesUpAnOldPurchaseThatIsStuck(t *testing.T) {
	f := saletest.NewFair(t)
	old := f.CartOfExample1("old")
	old.Buys()
	next := f.Swap("next", old, saletest.LineAt("b", "adult"), 6000)
	old.Exec(`step = 'settle', due = $2`, jobs.Now()+time.Hour.Milliseconds())
	next.Buys()
	f.Has(next, 0, 1500, 1500, "")
	f.Has(old, 4, 24950, 0, "")
}

// Example 5, for example 10.
func TestAnExchangeAndItsReturnKilledAtEveryCall(t *testing.T) {
	f := saletest.NewFair(t)
	fund := func(bank *fakestripe.Provider) { bank.SetBalance(1_000_000) } // a story leaves it enough for one purchase
	for _, s := range []story{{card: fakestripe.Good}, {card: fakestripe.Good, after: returnEvery, trouble: fund}} {
		for n, more := 2, true; more && !t.Failed(); n++ {
			id := fmt.Sprintf("%v-%d", s.after != nil, n)
			old := f.CartOfExample1(id + "-old")
			old.Buys()
			next, c := f.Swap(id, old, saletest.LineAt("b", "adult"),
				6000), &saletest.Crash{Call: n / 2, Answered: n%2 == 1, Long: true}
			(&life{World: f.World, t: t, story: s, id: id, had: old.ID, crash: c}).live()
			more = c.At != ""
			if s.after == nil {
				f.Has(next, 1, 1500, 0, "")
				f.Has(old, 3, 24950, 0, "")
			} else {
				f.Has(next, 0, 1500, 1500, "")
				f.Has(old, 3, 24950, 6000, "")
			}
		}
	}
}

func TestATransferThatTheBankMayHaveTakenBackIsNoCredit(t *testing.T) {
	f := saletest.NewFair(t)
	p, _ := withheldIn(f.World, t, f.Sale)
	for _, statement := range []string{
		`insert into payments (payment, purchase, at, means, amount, currency)
			values ('bank/in/0', 'p1', 1, 'bank', 10000, 'CHF')`,
		`insert into transfers (transfer, at, amount, currency, format, name) values ('out', 1, -10000, 'CHF', 'csv', '')`,
		`insert into transfer_purchases (transfer, purchase) values ('out', 'p1')`,
	} {
		must(t, f.DB.ExecTx(statement))
	}
	if x, err := saletest.PlanExchange(t.Context(), f.Sale, f.Purchase(t, p.ID), nil); !errors.Is(err, sale.ErrNoExchange) {
		t.Errorf("%+v, %v", x, err)
	}
}
