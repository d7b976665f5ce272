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
		x, err := s.PlanExchange(ctx, had, namesOf(all))
		if err != nil {
			return err
		}
		p := newPurchase(id)
		if p.Request.BestAvailable.Quantity = seats; had.IsSeason() {
			if p = newSeason(id); had.Request.Season.Group == "" {
				p = newSubscription(id)
			}
			p.Request.BestAvailable.Types["season"] = seats
		}
		p.Replace(had, x)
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
	shop := l.shop(l.t, http.DefaultTransport)
	must(l.t, takeOver(l.t.Context(), shop, l.find(l.t, l.had), l.id+"-friend"))
	l.friends = append(l.friends, l.id+"-friend")
	l.finish(l.t, l.had)
}

// returnEvery returns all tickets, and makes no call before.
func returnEvery(ctx context.Context, s *sale.Sale, p *sale.Purchase) error {
	tickets, err := s.Tickets(ctx, p)
	if err != nil {
		return err
	}
	return s.GiveBack(ctx, p.ID, namesOf(tickets))
}

// letOldIn lets the first ticket of the earlier purchase in. The shop's copy never hears of it.
func letOldIn(l *life) {
	_, err := l.shop(l.t, http.DefaultTransport).Core.CheckIn(l.t.Context(), shoptest.Event,
		l.ticketsOf(l.t, l.had)[0].Name, client.Scan{})
	must(l.t, err)
}

// outcome says how many valid tickets the old and the new purchase have, and what the bank has kept of each.
func (l *life) outcome() string {
	old, now := l.bank.Books()[l.had], l.bank.Books()[l.id]
	return fmt.Sprintf("%d for %d, %d for %d", len(l.ticketsOf(l.t, l.had)), old.Captured-old.Refunded,
		len(l.ticketsOf(l.t, l.id)), now.Captured-now.Refunded)
}

// fair is a world with the dates of the examples: "a" costs 60.00, students 36.00, and "b" 75.00. Each has a fee of
// 3.50 per order.
type fair struct {
	*world
	t *testing.T
	s *sale.Sale
}

func newFair(t *testing.T) *fair { return newFairIn(t, newWorld(t)) }

func newFairIn(t *testing.T, w *world) *fair {
	f := &fair{w, t, w.shop(t, http.DefaultTransport)}
	f.s.MayWaive = func(context.Context) (bool, error) { return true, nil }
	model, err := f.s.Core.Event(t.Context(), shoptest.Event)
	must(t, err)
	for key, price := range map[string]int64{"a": 6000, "b": 7500} {
		_, err := f.s.Core.PutEvent(t.Context(), key, client.Settings{
			Chart: model.Chart, Currency: "CHF", Prices: map[string]int64{"1": price}, State: "on_sale",
			TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "student", Prices: map[string]int64{"1": price * 3 / 5}}},
			Fees:        []client.Fee{{Key: "booking", Per: "order", Amount: 350}},
		})
		must(t, err)
	}
	return f
}

func lineAt(event string, types ...string) *sale.Line {
	l := &sale.Line{ID: event, Event: event}
	l.BestAvailable = &client.BestAvailable{Types: map[string]int{}}
	for _, kind := range types {
		l.BestAvailable.Types[kind]++
	}
	return l
}

func (f *fair) start(p *sale.Purchase) *counter {
	f.t.Helper()
	must(f.t, f.s.Start(f.t.Context(), p))
	return &counter{f.world, f.s, f.t, p.ID}
}

// cartOfExample1 has an adult and a student for a, and two adults for b.
func (f *fair) cartOfExample1(id string) *counter {
	lines := []*sale.Line{lineAt("a", "adult", "student"), lineAt("b", "adult", "adult")}
	return f.start(&sale.Purchase{ID: id, Language: "en", Lines: lines})
}

// swap fills a cart that exchanges the first ticket of each price for a line.
func (f *fair) swap(id string, old *counter, l *sale.Line, prices ...int64) *counter {
	f.t.Helper()
	var names []string
	for _, price := range prices {
		for _, t := range f.ticketsOf(f.t, old.id) {
			if t.Price == price && !slices.Contains(names, t.Name) {
				names = append(names, t.Name)
				break
			}
		}
	}
	x, err := f.s.PlanExchange(f.t.Context(), old.now(), names)
	must(f.t, err)
	p := &sale.Purchase{ID: id, Language: "en", Lines: []*sale.Line{l}}
	p.Replace(old.now(), x)
	return f.start(p)
}

// rest lets all purchases come to rest, and checks that no credit was made or lost on the way.
func (f *fair) rest() {
	f.t.Helper()
	for {
		ids, err := f.store.Texts(f.t.Context(), `select purchase from purchases
			where due is not null and step not in ('cart', 'pay', 'owed', 'halted')`)
		if must(f.t, err); len(ids) == 0 {
			break
		}
		for _, id := range ids {
			must(f.t, f.store.ExecTx(`update purchases set due = 1 where purchase = $1 and due is not null`, id))
			f.s.Queue().Run(f.t.Context(), id)
		}
	}
	var moved, halted int64
	must(f.t, f.store.QueryRow(`select cast(coalesce(sum(amount), 0) as bigint),
		(select count(*) from purchases where step = 'halted') from payments where means = 'credit'`).Scan(&moved, &halted))
	if moved != 0 || halted != 0 {
		f.t.Errorf("the credits add up to %d, and %d purchases are halted", moved, halted)
	}
}

// has checks a purchase's valid tickets, what the bank has taken and given back, and the cases for staff.
func (f *fair) has(c *counter, tickets int, captured, refunded int64, cases string) {
	f.t.Helper()
	f.rest()
	f.checkJournal(f.t, c.id)
	money := f.bank.Books()[c.id]
	_, open := f.openCases(f.t, c.id)
	if got := len(f.ticketsOf(f.t, c.id)); got != tickets || money.Captured != captured || money.Refunded != refunded ||
		money.Reserved != 0 || open != cases {
		f.t.Errorf("%s (%s) has %d tickets, %+v and the cases %q; want %d, %d, %d and %q",
			c.id, c.now().Reason, got, money, open, tickets, captured, refunded, cases)
	}
}

func (f *fair) asks(c *counter, toPay, surplus int64) {
	f.t.Helper()
	if p := c.now(); p.Step != sale.Cart || p.ToPay() != toPay || p.Surplus() != surplus {
		f.t.Fatalf("%s %s asks for %d and promises %d, want %d and %d", p.Step, p.Reason, p.ToPay(), p.Surplus(), toPay, surplus)
	}
}

func (f *fair) promises(c *counter, amount int64, want sale.Ways) {
	f.t.Helper()
	if got, err := f.s.WaysBack(f.t.Context(), c.now(), amount); err != nil || got != want {
		f.t.Errorf("%d of %s go back as %+v, want %+v: %v", amount, c.id, got, want, err)
	}
}

// Example 10.
func TestAnExchangeCostsTheDifference(t *testing.T) {
	f := newFair(t)
	old := f.cartOfExample1("old")
	old.buys()
	next := f.swap("next", old, lineAt("b", "adult"), 6000)
	f.asks(next, 1500, 0)
	next.buys()
	f.has(old, 3, 24950, 0, "")
	f.has(next, 1, 1500, 0, "")
	if affected, err := f.s.Affected(t.Context(), "b"); err != nil || affected.ByProvider != 22500 || affected.AtTill != 0 {
		t.Errorf("cancelling b would refund %+v: %v", affected, err)
	}

	if worth, err := f.s.Worth(t.Context(), next.now(), []string{next.ticketAt(7500).Name}); err != nil || worth != 7500 {
		t.Errorf("the new ticket is worth %d: %v", worth, err)
	}
	f.promises(next, 7500, sale.Ways{ByProvider: 7500})
	next.returnsAt(7500)
	f.has(next, 0, 1500, 1500, "")
	f.has(old, 3, 24950, 6000, "")
}

// Example 11.
func TestAnExchangeForLessRefundsTheRest(t *testing.T) {
	f := newFair(t)
	old := f.cartOfExample1("old")
	old.buys()
	next := f.swap("next", old, lineAt("a", "adult"), 7500)
	f.asks(next, 0, 1500)
	next.buys()
	f.has(next, 1, 0, 0, "")
	f.has(old, 3, 24950, 1500, "")

	free, dearer := f.swap("free", old, lineAt("a", "adult"), 7500), f.swap("dearer", old, lineAt("b", "adult", "adult"), 7500)
	old.passesOn(7500)
	for _, late := range []*counter{free, dearer} {
		late.buys()
		late.isUndone(sale.ReasonNotExchanged)
		f.has(late, 0, 0, 0, "")
	}
	f.has(old, 2, 24950, 1500, "")
}

func TestAnExchangeHasAFeeOnlyIfItsCreditHas(t *testing.T) {
	f := newFair(t)
	old := f.cartOfExample1("old")
	old.buys()
	next := f.swap("next", old, lineAt("b", "adult", "student"), 6000, 3600)
	if f.asks(next, 2400, 0); next.now().Worth != 9950 || next.now().Amount != 12350 {
		t.Errorf("%+v", next.now())
	}
	next.buys()
	f.has(old, 2, 24950, 0, "")
}

func TestAChainOfExchangesGivesEachPaymentItsMoneyBack(t *testing.T) {
	f := newFair(t)
	card := f.giftCardOf(t, 2000)
	first := f.start(&sale.Purchase{ID: "first", Lines: []*sale.Line{lineAt("a", "student")}, GiftCard: card})
	first.buys()
	second := f.swap("second", first, lineAt("b", "adult"), 3600)
	second.buys()
	f.has(second, 1, 3900, 0, "")
	third := f.swap("third", second, lineAt("a", "adult"), 7500)
	f.asks(third, 0, 1500)
	third.buys()
	f.has(second, 0, 3900, 1500, "")

	f.promises(third, 6350, sale.Ways{ByProvider: 4350, ToGiftCards: 2000})
	third.returnsAt(6000)
	f.has(third, 0, 0, 0, "")
	f.has(second, 0, 3900, 3900, "")
	f.has(first, 0, 1950, 1950, "")
	if c, err := codes.Find(t.Context(), f.store, card); err != nil || c.Balance != 2000 {
		t.Errorf("the gift card has %+v: %v", c, err)
	}
}

func TestOnlyMoneyThatTheShopHasIsCredited(t *testing.T) {
	f, ctx := newFair(t), t.Context()
	one := func(id string) *counter {
		return f.start(&sale.Purchase{ID: id, Lines: []*sale.Line{lineAt("a", "adult")}})
	}
	dispute := func(c *counter) {
		f.bank.Pass(5)
		must(t, f.s.TakeHint(ctx, pay.Hint{Purchase: c.id, Mark: "news"}))
		f.rest()
	}
	disputed := func(id string) *counter {
		c := one(id)
		must(t, c.Checkout(ctx, id, ann))
		f.bank.Pay(c.now().Payment, fakestripe.Disputed)
		must(t, c.LookAtPayment(ctx, id))
		return c
	}

	unpaid := one("unpaid")
	must(t, f.s.CheckoutByInvoice(ctx, unpaid.now(), ann, school, sale.Invoiced, byOlga))
	next := f.swap("unpaid-next", unpaid, lineAt("a", "student"), 6000)
	f.asks(next, 3950, 0)
	next.buys()
	if f.has(unpaid, 0, 0, 0, ""); unpaid.now().Outstanding != 0 {
		t.Errorf("the invoice still asks for %d", unpaid.now().Outstanding)
	}

	before := disputed("before")
	next = f.swap("before-next", before, lineAt("b", "adult"), 6000)
	f.asks(next, 1500, 0)
	dispute(before)
	next.buys()
	next.isUndone(sale.ReasonNotExchanged)
	f.asks(f.swap("before-again", before, lineAt("b", "adult"), 6000), 7850, 0)

	after := disputed("after")
	next = f.swap("after-next", after, lineAt("b", "adult"), 6000)
	next.buys()
	f.rest()
	dispute(after)
	f.promises(next, 7850, sale.Ways{ByProvider: 1500})
	next.returnsAt(7500)
	f.has(next, 0, 1500, 1500, "")
	f.has(after, 0, 6350, 0, "dispute 6350")
}

func TestCreditBuysNoGiftCardAndNoneIsExchanged(t *testing.T) {
	f := newFair(t)
	f.sellGiftCards(t)
	old := f.cartOfExample1("old")
	old.buys()
	l := &sale.Line{ID: "card", Event: giftEvent}
	l.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 1}}
	next := f.swap("next", old, l, 7500)
	f.asks(next, next.now().Amount, 7500)
	next.buys()
	if _, err := f.s.PlanExchange(t.Context(), next.now(), nil); !errors.Is(err, sale.ErrNoExchange) {
		t.Errorf("a gift card's exchange gives %v", err)
	}
	both := []string{old.ticketAt(6000).Name, old.ticketAt(7500).Name}
	if _, err := f.s.PlanExchange(t.Context(), old.now(), both); !errors.Is(err, sale.ErrNoExchange) {
		t.Errorf("an exchange of two dates gives %v", err)
	}
	for _, key := range []string{"c", "a,9", "a,1,1", "a,", ","} {
		if _, err := f.s.PlanExchangeAt(t.Context(), old.now(), key); !errors.Is(err, sale.ErrNoExchange) {
			t.Errorf("the key %q gives %v", key, err)
		}
	}
}

// A refund goes to the card first. So the credit for a ticket beside a gift card would stay, and pay for that card.
func TestAReturnTurnsNoCreditIntoAGiftCard(t *testing.T) {
	f := newFair(t)
	f.sellGiftCards(t)
	card := f.giftCardOf(t, 6350)
	old := f.start(&sale.Purchase{ID: "old", Lines: []*sale.Line{lineAt("a", "adult")}, GiftCard: card})
	old.buys()
	x, err := f.s.PlanExchange(t.Context(), old.now(), nil)
	must(t, err)
	gift := &sale.Line{ID: "card", Event: giftEvent}
	gift.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 1}}
	p := &sale.Purchase{ID: "next", Language: "en", Lines: []*sale.Line{lineAt("a", "adult"), gift}}
	p.Replace(old.now(), x)
	next := f.start(p)
	total := next.now().Amount
	next.buys()
	f.rest()
	next.returnsAt(6000)
	f.has(next, 1, total, 6350, "")
	if c, err := codes.Find(t.Context(), f.store, card); err != nil || c.Balance != 6350 {
		t.Errorf("the old gift card has %+v: %v", c, err)
	}
}

func TestAUseMovesOnlyWithItsOwnTicket(t *testing.T) {
	f := newFair(t)
	code := f.code(t, "FREE", codes.Code{Percent: codes.Whole, Uses: 1})
	old := f.start(&sale.Purchase{ID: "old", Lines: []*sale.Line{lineAt("a", "adult", "student")}, Code: code})
	old.buys()
	other := f.swap("other", old, lineAt("b", "student"), 3600)
	f.asks(other, 900, 0)
	next := f.swap("next", old, lineAt("b", "adult"), 0)
	f.asks(next, 0, 0)
	next.buys()
	f.has(old, 1, 3950, 0, "")
	next.hasUsed(code, 1)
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
	f, ctx := newFair(t), t.Context()
	for i, moment := range []string{"orders", "capture", "cancel", "", "", ""} {
		for _, rival := range []string{"exchange", "return"} {
			id := fmt.Sprint(rival, i)
			old := f.cartOfExample1(id)
			old.buys()
			ticket := old.ticketAt(6000).Name
			first, second := f.swap(id+"-1", old, lineAt("b", "adult"), 6000), f.swap(id+"-2", old, lineAt("b", "adult"), 6000)
			for _, c := range []*counter{first, second} {
				must(t, c.Checkout(ctx, c.id, ann))
			}
			f.bank.Pay(first.now().Payment, fakestripe.Good)
			compete := func() {
				if rival == "exchange" {
					f.bank.Pay(second.now().Payment, fakestripe.Good)
					must(t, f.s.LookAtPayment(ctx, second.id))
				} else if err := f.s.GiveBack(ctx, id, []string{ticket}); err != nil && !errors.Is(err, sale.ErrBusy) {
					t.Error(err)
				}
			}
			var racing sync.WaitGroup
			if moment == "" {
				racing.Go(compete)
			}
			must(t, f.shop(t, &before{moment, compete}).LookAtPayment(ctx, first.id))
			racing.Wait()
			f.rest()
			var kept, tickets int64
			for _, c := range []*counter{old, first, second} {
				money := f.bank.Books()[c.id]
				kept, tickets = kept+money.Captured-money.Refunded+money.Reserved, tickets+int64(len(f.ticketsOf(t, c.id)))
				if _, cases := f.openCases(t, c.id); cases != "" {
					t.Errorf("%s: staff see %q", c.id, cases)
				}
			}
			if want := 18950 + 7500*(tickets-3); kept != want || tickets > 4 || rival == "exchange" && tickets != 4 {
				t.Errorf("%s at %q: %d for %d tickets", rival, moment, kept, tickets)
			}
		}
	}
}

func TestAnExchangeGivesUpAnOldPurchaseThatIsStuck(t *testing.T) {
	f := newFair(t)
	old := f.cartOfExample1("old")
	old.buys()
	next := f.swap("next", old, lineAt("b", "adult"), 6000)
	old.exec(`step = 'settle', due = $2`, jobs.Now()+time.Hour.Milliseconds())
	next.buys()
	f.has(next, 0, 1500, 1500, "")
	f.has(old, 4, 24950, 0, "")
}

func (w *world) giftCardOf(t *testing.T, amount int64) string {
	t.Helper()
	card := &codes.Code{Kind: codes.GiftCard, Batch: "exchange", Amount: amount, Currency: "CHF"}
	must(t, codes.List{Store: w.store}.MakeMany(t.Context(), card, 1))
	ids, err := w.store.Texts(t.Context(), `select code from codes where batch = 'exchange'`)
	must(t, err)
	return ids[0]
}

// Example 5, for example 10.
func TestAnExchangeAndItsReturnKilledAtEveryCall(t *testing.T) {
	f := newFair(t)
	fund := func(bank *fakestripe.Provider) { bank.SetBalance(1_000_000) } // a story leaves it enough for one purchase
	for _, s := range []story{{card: fakestripe.Good}, {card: fakestripe.Good, after: returnEvery, trouble: fund}} {
		for n, more := 2, true; more && !t.Failed(); n++ {
			id := fmt.Sprintf("%v-%d", s.after != nil, n)
			old := f.cartOfExample1(id + "-old")
			old.buys()
			next, c := f.swap(id, old, lineAt("b", "adult"), 6000), &crash{n: n / 2, answered: n%2 == 1, long: true}
			(&life{world: f.world, t: t, story: s, id: id, had: old.id, crash: c}).live()
			if more = c.at != ""; s.after == nil {
				f.has(next, 1, 1500, 0, "")
				f.has(old, 3, 24950, 0, "")
			} else {
				f.has(next, 0, 1500, 1500, "")
				f.has(old, 3, 24950, 6000, "")
			}
		}
	}
}

func TestATransferThatTheBankMayHaveTakenBackIsNoCredit(t *testing.T) {
	f := newFair(t)
	p, _ := f.withheld(t, f.s)
	for _, statement := range []string{
		`insert into payments (payment, purchase, at, means, amount, currency)
			values ('bank/in/0', 'p1', 1, 'bank', 10000, 'CHF')`,
		`insert into transfers (transfer, at, amount, currency, format, name) values ('out', 1, -10000, 'CHF', 'csv', '')`,
		`insert into transfer_purchases (transfer, purchase) values ('out', 'p1')`,
	} {
		must(t, f.store.ExecTx(statement))
	}
	if x, err := f.s.PlanExchange(t.Context(), f.find(t, p.ID), nil); !errors.Is(err, sale.ErrNoExchange) {
		t.Errorf("%+v, %v", x, err)
	}
}
