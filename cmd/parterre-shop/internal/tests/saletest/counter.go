package saletest

import (
	"crypto/rand"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// Counter is a shop at which a test follows one purchase, of two places for 50.00 each. No webhook reaches it.
type Counter struct {
	*World
	*sale.Sale
	T  *testing.T
	ID string
}

// Counter brings a purchase to its payment page.
func (w *World) Counter(t *testing.T) *Counter {
	t.Helper()
	return w.CounterFor(t, rand.Text(), Ann)
}

// CounterFor works like Counter, for a purchase with an ID and a buyer.
func (w *World) CounterFor(t *testing.T, id string, who sale.Person) *Counter {
	t.Helper()
	c := &Counter{World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: id}
	c.Must(c.Start(t.Context(), NewPurchase(c.ID)))
	c.Must(c.Checkout(t.Context(), c.ID, who))
	c.End(t, c.Sale, c.ID, sale.Pay)
	return c
}

func (c *Counter) Must(err error) {
	c.T.Helper()
	if err != nil {
		c.T.Fatal(err)
	}
}

func (c *Counter) Now() *sale.Purchase { return c.Purchase(c.T, c.ID) }

func (c *Counter) Exec(columns string, values ...any) {
	c.T.Helper()
	_, err := c.DB.Exec(`update purchases set `+columns+` where purchase = $1`, append([]any{c.ID}, values...)...)
	c.Must(err)
}

// Pays pays, and comes back to the shop.
func (c *Counter) Pays(how string) *Counter {
	c.T.Helper()
	if !c.Bank.Pay(c.Now().Payment, how) {
		c.T.Fatal("the payment was refused")
	}
	c.Must(c.LookAtPayment(c.T.Context(), c.ID))
	if how != fakestripe.Slow && how != fakestripe.Bounced {
		c.Finish(c.T, c.ID)
	}
	return c
}

// Returns gives one ticket back.
func (c *Counter) Returns() *Counter {
	c.T.Helper()
	c.Must(ReturnFirst(c.T.Context(), c.Sale, c.Now()))
	c.Finish(c.T, c.ID)
	return c
}

// After lets days pass, and compares the shop's books. The payment is too old to be listed.
func (c *Counter) After(days int) *Counter {
	c.T.Helper()
	c.Bank.Pass(days)
	_, err := c.Reconcile(c.T.Context(), time.Now().Add(time.Hour))
	c.Must(err)
	c.Finish(c.T, c.ID)
	return c
}

// Has checks the open cases, and what has gone back by the bank's books and by the shop's.
func (c *Counter) Has(cases string, refunded int64) *Counter {
	c.T.Helper()
	_, got := c.CasesFor(c.T, c.ID)
	if money, p := c.Bank.Books()[c.ID], c.Now(); got != cases || money.Refunded != refunded || p.Refunded != refunded {
		c.T.Fatalf("cases %q, want %q; refunded: %d by the shop, want %d; the bank has %+v", got, cases, p.Refunded,
			refunded, money)
	}
	if step := c.Now().Step; step == jobs.Done || step == jobs.Failed {
		c.CheckJournal(c.T, c.ID)
	}
	return c
}

func (c *Counter) FirstCase() *sale.Case {
	cases, _ := c.CasesFor(c.T, c.ID)
	return &cases[0]
}

func (c *Counter) Settles() *Counter {
	c.T.Helper()
	c.Must(c.SettleCase(c.T.Context(), c.FirstCase(), Clerk))
	c.Finish(c.T, c.ID)
	return c
}

func (c *Counter) Mails(template string) (count int) {
	c.T.Helper()
	const query = `select count(*) from mails where purchase = $1 and template = $2`
	c.Must(c.DB.QueryRow(query, c.ID, template).Scan(&count))
	return count
}

// Wait returns when the purchase is worked on next.
func (c *Counter) Wait() time.Duration {
	var due int64
	c.Must(c.DB.QueryRow(`select due from purchases where purchase = $1`, c.ID).Scan(&due))
	return time.Until(time.UnixMilli(due))
}

// SettlesWithoutKeys lets the purchase get stuck, since its provider's keys are gone. Staff then settle it by hand.
func (c *Counter) SettlesWithoutKeys(getStuck func()) (keysReturn func() *Counter) {
	c.T.Helper()
	first, _ := c.Switches()
	getStuck()
	c.Must(c.SettleCase(c.T.Context(), c.Has("stuck 10000", 0).FirstCase(), Clerk))
	if c.Now().SoldAt == 0 {
		c.Has("", 0)
	} else {
		c.Has("refund_held 5000", 0)
	}
	return func() *Counter {
		c.Former = pay.Providers{first}
		c.TriesAgain()
		c.Finish(c.T, c.ID)
		return c
	}
}

// TriesAgain ends the purchase's pause.
func (c *Counter) TriesAgain() {
	c.Exec(`due = 1`)
	c.Queue().Run(c.T.Context(), c.ID)
}

func (c *Counter) BeginsReturn() { c.Must(ReturnFirst(c.T.Context(), c.Sale, c.Now())) }

// WasNotSold checks that the purchase has failed, and what the provider has taken.
func (c *Counter) WasNotSold(captured int64) *Counter {
	c.T.Helper()
	if p, money := c.Now(), c.Bank.Books()[c.ID]; p.Step != jobs.Failed || money.Captured != captured {
		c.T.Fatalf("the purchase is at %s, and the bank has %+v", p.Step, money)
	}
	return c
}

// LosesPurchase deletes a purchase that was paid, and compares the books while the core does not know its event.
func (c *Counter) LosesPurchase() {
	c.T.Helper()
	c.Bank.Pay(c.Now().Payment, fakestripe.AtOnce)
	for _, table := range []string{"risk_checks", "people", "purchases"} {
		_, err := c.DB.Exec(`delete from `+table+` where purchase = $1`, c.ID)
		c.Must(err)
	}
	c.ComparesThrough(&ForgetfulCore{shoptest.Event}, "unknown 10000", false)
}

func (c *Counter) ComparesThrough(network http.RoundTripper, cases string, isBack bool) {
	c.T.Helper()
	_, err := c.NewShop(c.T, network).Reconcile(c.T.Context(), time.Now().Add(-time.Hour))
	c.Must(err)
	_, missing := c.Find(c.T.Context(), c.ID)
	if _, got := c.CasesFor(c.T, c.ID); got != cases || (missing == nil) != isBack {
		c.T.Fatalf("cases %q, want %q; the purchase: %v", got, cases, missing)
	}
}

// SettlesWithoutEvent settles the purchase after the gift cards' event was deleted.
func (c *Counter) SettlesWithoutEvent() *Counter {
	c.T.Helper()
	c.Must(Follow(c.T.Context(), c.Sale, c.ID))
	c.End(c.T, c.NewShop(c.T, &ForgetfulCore{GiftEvent}), c.ID, jobs.Done)
	return c
}

// IsCancelled cancels the purchase's order behind the shop's back.
func (c *Counter) IsCancelled() *Counter {
	c.T.Helper()
	_, err := c.Core.CancelOrder(c.T.Context(), c.Now().Event, c.Now().Hold)
	c.Must(errors.Join(err, Follow(c.T.Context(), c.Sale, c.ID)))
	c.Finish(c.T, c.ID)
	return c
}

// Tamper changes the cart's hold behind the shop's back.
func (c *Counter) Tamper(change client.ChangeRequest) {
	c.T.Helper()
	p := c.Now()
	_, err := c.Core.Change(c.T.Context(), p.Event, p.Hold, change)
	c.Must(err)
}

// Buys checks the cart out, and pays what the provider asks for.
func (c *Counter) Buys() *sale.Purchase {
	c.T.Helper()
	c.Must(c.Checkout(c.T.Context(), c.ID, Ann))
	if c.Now().Step == sale.Pay {
		c.Pays(fakestripe.Good)
	}
	return c.Finish(c.T, c.ID)
}

// IsUndone checks that a purchase has ended without tickets, money or uses.
func (c *Counter) IsUndone(reason string) {
	c.T.Helper()
	if c.Now().SoldAt > 0 { // an invoice would wait for ever
		c.T.Fatalf("%s was sold", c.ID)
	}
	p, money := c.Finish(c.T, c.ID), c.Bank.Books()[c.ID]
	if p.Step != jobs.Failed || p.Reason != reason || p.CodeUses > 0 || money.Captured+money.Reserved > 0 {
		c.T.Errorf("%s: %s %q with %d uses, and the bank has %+v", c.ID, p.Step, p.Reason, p.CodeUses, money)
	}
	for _, part := range p.Parts() {
		event, hold := part.Event, part.Hold
		if h, err := c.Core.GetHold(c.T.Context(), event, hold); err == nil && h.State != "cancelled" {
			c.T.Errorf("%s: its places at %s are %s", c.ID, event, h.State)
		}
	}
}

func (c *Counter) As(address string) *Counter {
	c.T.Helper()
	c.Must(c.Checkout(c.T.Context(), c.ID, sale.Person{Name: "Ann", Mail: address}))
	return c
}

// With pays by a card, if anything is to be paid; "" = a new card.
func (c *Counter) With(card string) *Counter {
	c.T.Helper()
	if p := c.Now(); p.Step == sale.Pay {
		c.Bank.PayWith(p.Payment, fakestripe.Good, card)
		c.Must(c.LookAtPayment(c.T.Context(), c.ID))
	}
	return c
}

// Ends checks which rule has refused a purchase; "" = it is sold.
func (c *Counter) Ends(rule string) *Counter {
	c.T.Helper()
	(&Fair{c.World, c.T, c.Sale}).Rest()
	rules, err := c.DB.Texts(c.T.Context(), `select rule from risk_checks where purchase = $1 and decision = 'refuse'`,
		c.ID)
	p, money := c.Now(), c.Bank.Books()[c.ID]
	c.Must(err)
	if append(rules, "")[0] != rule || (p.SoldAt > 0) != (rule == "") {
		c.T.Fatalf("%s %q by %q, want %q", p.Step, p.Reason, rules, rule)
	}
	if rule != "" && (p.Step != jobs.Failed || money.Reserved > 0 || p.Captured != p.Refunded ||
		p.Payments.By(sale.Gift) != 0) {
		c.T.Fatalf("a refused purchase is %s with %+v and %+v", p.Step, money, p.Payments)
	}
	return c
}

func (c *Counter) Adds(lines ...*sale.Line) *sale.Purchase {
	c.T.Helper()
	c.Must(c.ChangeCart(c.T.Context(), c.ID, sale.CartChange{Add: lines}))
	return c.Now()
}

// HasRefused checks that a cart has lost one line for a reason, and costs a sum.
func (c *Counter) HasRefused(event, why string, amount int64) {
	c.T.Helper()
	p := c.Now()
	if p.Step != sale.Cart || len(p.Refused) != 1 || p.Refused[0].Event != event || p.Refused[0].Reason != why ||
		p.Amount != amount {
		c.T.Errorf("%s: %s for %d, without %+v", c.ID, p.Step, p.Amount, p.Refused)
	}
}

// Moves lets an event begin at a time, and settles the purchase if that has scheduled it.
func (c *Counter) Moves(event string, begins time.Time) {
	c.T.Helper()
	c.Must(PatchEvent(c.T.Context(), c.Core, event, client.Settings{StartsAt: &begins}))
	c.Must(c.DB.Tx(sale.FollowEvent(event)))
	if c.Now().Step == sale.Settle {
		c.End(c.T, c.Sale, c.ID, sale.Owed)
	}
}

// PaysThrough checks a cart out, and pays it if it asks for money. The shop's calls go through a network.
func (c *Counter) PaysThrough(network http.RoundTripper) {
	c.T.Helper()
	shop := c.NewShop(c.T, network)
	shop.Ticketing = c.Ticketing
	c.Must(shop.Checkout(c.T.Context(), c.ID, Ann))
	if c.Now().Step == sale.Pay {
		c.Bank.Pay(c.Now().Payment, fakestripe.Good)
		c.Must(shop.LookAtPayment(c.T.Context(), c.ID))
	}
}

// TicketAt returns a valid ticket with a price.
func (c *Counter) TicketAt(price int64) sale.Ticket {
	c.T.Helper()
	tickets, err := c.Tickets(c.T.Context(), c.Now())
	c.Must(err)
	for _, t := range tickets {
		if t.Price == price {
			return t
		}
	}
	c.T.Fatalf("%s has no ticket for %d: %v", c.ID, price, tickets)
	return sale.Ticket{}
}

func (c *Counter) ReturnsAt(price int64) {
	c.T.Helper()
	c.Must(Refund(c.T.Context(), c.Sale, c.ID, []string{c.TicketAt(price).Name}))
	c.Finish(c.T, c.ID)
}

func (c *Counter) PassesOn(price int64) {
	c.T.Helper()
	c.Must(Transfer(c.T.Context(), c.Sale, c.Now(), []string{c.TicketAt(price).Name}, c.ID+"-friend", Ann))
	c.Finish(c.T, c.ID+"-friend")
	c.Finish(c.T, c.ID)
}

// HasUsed checks how often a code is used, and that as many valid tickets of its purchases are free.
func (c *Counter) HasUsed(code string, want int64) {
	c.T.Helper()
	var used, free int64
	c.Must(c.DB.QueryRow(`select used, (select count(*) from tickets t join orders o on o.order_id = t.order_id
		join purchases p on p.purchase = o.reference where p.code = $1 and t.price = 0 and t.cancelled_at is null)
		from codes where code = $1`, code).Scan(&used, &free))
	if used != want || free != want {
		c.T.Errorf("%s: the code has %d uses and %d free tickets, want %d", c.ID, used, free, want)
	}
}

// States checks the VAT of the purchase's invoices, as they state it and as the report has it.
func (c *Counter) States(want ...int64) {
	c.T.Helper()
	invoices, err := c.InvoicesOf(c.T.Context(), c.Now())
	c.Must(err)
	table, err := (&reports.Books{Store: c.DB, Zone: time.UTC}).
		Invoices(c.T.Context(), &reports.Query{Until: time.Now().Add(time.Hour)})
	c.Must(err)
	var stated, reported []int64
	for i := range invoices {
		stated = append(stated, invoices[i].Taxes()[0].Amount)
	}
	for _, row := range table.Rows {
		if slices.Contains(row.Cells, any(c.ID)) {
			reported = append(reported, int64(row.Cells[7].(reports.Money)))
		}
	}
	if !slices.Equal(stated, want) || !slices.Equal(reported, want) {
		c.T.Errorf("%s: the invoices state %d, and the report has %d, want %d", c.ID, stated, reported, want)
	}
}

// Switches makes another provider take the new payments, and returns the first provider.
func (c *Counter) Switches() (first pay.Provider, other *fakestripe.Provider) {
	other = fakestripe.New()
	server := httptest.NewServer(other)
	c.T.Cleanup(server.Close)
	first, c.Sale.Pay = c.Sale.Pay, Renamed{&stripe.Client{URL: server.URL, HTTP: http.DefaultClient}, "Other"}
	return first, other
}
