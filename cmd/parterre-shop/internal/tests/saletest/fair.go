package saletest

import (
	"net/http"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// Fair is a world with the dates of the examples: "a" costs 60.00, students 36.00, and "b" 75.00. Each has a fee of
// 3.50 per order.
type Fair struct {
	*World
	T    *testing.T
	Sale *sale.Sale
}

func NewFair(t *testing.T) *Fair { return NewFairIn(t, NewWorld(t)) }

func NewFairIn(t *testing.T, w *World) *Fair {
	f := &Fair{w, t, w.NewShop(t, http.DefaultTransport)}
	f.Sale.Catalog = salestub.FixedWaiver{Catalog: f.Sale.Catalog, IsAllowed: true}
	model, err := f.Sale.Core.Event(t.Context(), shoptest.Event)
	must(t, err)
	for key, price := range map[string]int64{"a": 6000, "b": 7500} {
		_, err := f.Sale.Core.PutEvent(t.Context(), key, client.Settings{
			Chart: model.Chart, Currency: "CHF", Prices: map[string]int64{"1": price}, State: "on_sale",
			TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "student", Prices: map[string]int64{"1": price * 3 / 5}}},
			Fees:        []client.Fee{{Key: "booking", Per: "order", Amount: 350}},
		})
		must(t, err)
	}
	return f
}

func LineAt(event string, types ...string) *sale.Line {
	l := &sale.Line{ID: event, Event: event}
	l.BestAvailable = &client.BestAvailable{Types: map[string]int{}}
	for _, kind := range types {
		l.BestAvailable.Types[kind]++
	}
	return l
}

func (f *Fair) Start(p *sale.Purchase) *Counter {
	f.T.Helper()
	must(f.T, f.Sale.Start(f.T.Context(), p))
	return &Counter{World: f.World, Sale: f.Sale, T: f.T, ID: p.ID}
}

// CartOfExample1 has an adult and a student for a, and two adults for b.
func (f *Fair) CartOfExample1(id string) *Counter {
	lines := []*sale.Line{LineAt("a", "adult", "student"), LineAt("b", "adult", "adult")}
	return f.Start(&sale.Purchase{ID: id, Language: "en", Lines: lines})
}

// Swap fills a cart that exchanges the first ticket of each price for a line.
func (f *Fair) Swap(id string, old *Counter, l *sale.Line, prices ...int64) *Counter {
	f.T.Helper()
	var names []string
	for _, price := range prices {
		for _, t := range f.TicketsOf(f.T, old.ID) {
			if t.Price == price && !slices.Contains(names, t.Name) {
				names = append(names, t.Name)
				break
			}
		}
	}
	x, err := PlanExchange(f.T.Context(), f.Sale, old.Now(), names)
	must(f.T, err)
	p := &sale.Purchase{ID: id, Language: "en", Lines: []*sale.Line{l}}
	p.MakeExchange(old.Now(), x)
	return f.Start(p)
}

// Rest lets all purchases come to rest, and checks that no credit was made or lost on the way.
func (f *Fair) Rest() {
	f.T.Helper()
	for {
		ids, err := f.DB.Texts(f.T.Context(), `select purchase from purchases
			where due is not null and step not in ('cart', 'pay', 'owed', 'halted')`)
		must(f.T, err)
		if len(ids) == 0 {
			break
		}
		for _, id := range ids {
			must(f.T, f.DB.ExecTx(`update purchases set due = 1 where purchase = $1 and due is not null`, id))
			f.Sale.Queue().Run(f.T.Context(), id)
		}
	}
	var moved, halted int64
	must(f.T, f.DB.QueryRow(`select cast(coalesce(sum(amount), 0) as bigint),
		(select count(*) from purchases where step = 'halted') from payments where means = 'credit'`).Scan(&moved, &halted))
	if moved != 0 || halted != 0 {
		f.T.Errorf("the credits add up to %d, and %d purchases are halted", moved, halted)
	}
}

// Has checks a purchase's valid tickets, what the bank has taken and given back, and the cases for staff.
func (f *Fair) Has(c *Counter, tickets int, captured, refunded int64, cases string) {
	f.T.Helper()
	f.Rest()
	f.CheckJournal(f.T, c.ID)
	money := f.Bank.Books()[c.ID]
	_, open := f.CasesFor(f.T, c.ID)
	if got := len(f.TicketsOf(f.T, c.ID)); got != tickets || money.Captured != captured || money.Refunded != refunded ||
		money.Reserved != 0 || open != cases {
		f.T.Errorf("%s (%s) has %d tickets, %+v and the cases %q; want %d, %d, %d and %q",
			c.ID, c.Now().Reason, got, money, open, tickets, captured, refunded, cases)
	}
}

func (f *Fair) Asks(c *Counter, toPay, surplus int64) {
	f.T.Helper()
	if p := c.Now(); p.Step != sale.Cart || p.ToPay() != toPay || p.Surplus() != surplus {
		f.T.Fatalf("%s %s asks for %d and promises %d, want %d and %d", p.Step, p.Reason, p.ToPay(), p.Surplus(), toPay,
			surplus)
	}
}

func (f *Fair) Promises(c *Counter, amount int64, want sale.RefundSplit) {
	f.T.Helper()
	if got := c.Plans(sale.ChangeRequest{Kind: sale.ToRefund, Event: c.Now().Event}).RefundSplitOf(amount); got != want {
		f.T.Errorf("%d of %s go back as %+v, want %+v", amount, c.ID, got, want)
	}
}
