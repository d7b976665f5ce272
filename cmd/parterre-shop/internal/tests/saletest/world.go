package saletest

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/pauses"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/steptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testing/testlog"
)

// World is a shop's surroundings, which go on while it crashes.
type World struct {
	Node string
	DB   *store.Store
	Bank *fakestripe.Provider
	url  string // the bank's
	log  *slog.Logger

	HasLimits bool // its shops read the limits for each person
}

func NewWorld(t *testing.T) *World {
	t.Helper()
	return NewWorldAt(t, shoptest.StartNode(t))
}

func NewWorldAt(t *testing.T, node string) *World {
	t.Helper()
	w := &World{Node: node, Bank: fakestripe.New(), log: testlog.New(t, "the shops")}
	server := httptest.NewServer(w.Bank)
	t.Cleanup(server.Close)
	w.url = server.URL
	w.DB = storetest.Open(t, storetest.Database(t))
	w.DB.Pauses = pauses.Short()
	steptest.Watch(t, w.DB)
	shoptest.OpenSeason(t, w.NewShop(t, http.DefaultTransport).Core)
	if err := w.NewShop(t, http.DefaultTransport).SetAccount(theatre); err != nil {
		t.Fatal(err)
	}
	return w
}

// NewShop returns a shop whose calls go through a network.
func (w *World) NewShop(t *testing.T, network http.RoundTripper) *sale.Sale {
	t.Helper()
	h := &http.Client{Transport: network}
	core, err := client.New(client.Options{Endpoints: []string{w.Node}, HTTP: h, Attempts: 1})
	if err != nil {
		t.Fatal(err)
	}

	s := salestub.Complete(&sale.Sale{
		Store: w.DB, Core: core, Pay: &stripe.Client{URL: w.url, HTTP: h}, Log: w.log, Look: time.Hour,
	})
	s.Catalog = salestub.Catalog{Core: core, HasLimits: w.HasLimits}
	return s
}

func (w *World) SellGiftCards(t *testing.T) {
	t.Helper()
	_, err := w.NewShop(t, http.DefaultTransport).Core.PutEvent(t.Context(), GiftEvent, client.Settings{
		Chart: "garage", Currency: "CHF", Prices: map[string]int64{"P": 5000}, State: "on_sale",
	})
	if err = errors.Join(err, shows.Show{Kind: shows.GiftCard}.Save(w.DB, GiftEvent, shows.KindColumn)); err != nil {
		t.Fatal(err)
	}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func (w *World) TicketsOf(t *testing.T, id string) []sale.Ticket {
	t.Helper()
	tickets, err := w.NewShop(t, http.DefaultTransport).Tickets(t.Context(), w.Purchase(t, id))
	must(t, err)
	return tickets
}

// Corrects gives a purchase another address, and waits until that is done.
func (w *World) Corrects(t *testing.T, id, address string) *sale.Purchase {
	t.Helper()
	must(t, w.NewShop(t, http.DefaultTransport).CorrectAddress(t.Context(), w.Finish(t, id), address, address))
	return w.Finish(t, id)
}

func (w *World) GiftCardOf(t *testing.T, amount int64) string {
	t.Helper()
	card := &codes.Code{Kind: codes.GiftCard, Batch: "exchange", Amount: amount, Currency: "CHF"}
	must(t, codes.List{Store: w.DB}.MakeMany(t.Context(), card, 1))
	ids, err := w.DB.Texts(t.Context(), `select code from codes where batch = 'exchange'`)
	must(t, err)
	return ids[0]
}

// Balance returns the debits less the credits of an account, in the rows of a subject; "" = of all subjects.
func (w *World) Balance(t *testing.T, account, subject string) (sum int64) {
	t.Helper()
	which, args := ``, []any{account}
	if subject != "" {
		which, args = ` and subject = $2`, append(args, subject)
	}
	must(t, w.DB.QueryRow(`select cast(coalesce(sum(case debit when $1 then amount else -amount end), 0) as bigint)
		from journal where $1 in (debit, credit)`+which, args...).Scan(&sum))
	return sum
}

// CheckJournal compares the rows of a settled purchase with the bank's books, its bill, and what is open.
func (w *World) CheckJournal(t *testing.T, id string) {
	t.Helper()
	p, money := w.Purchase(t, id), w.Bank.Books()[id]
	var got, want struct{ provider, buyers, sold, vat int64 }
	var held int64
	must(t, w.DB.QueryRow(`select cast(coalesce(sum(amount), 0) as bigint), cast(coalesce(sum(vat), 0) as bigint),
		(select cast(coalesce(sum(amount), 0) as bigint) from money_cases where purchase = $1 and kind in ($2, $3)
			and settled_at = 0)
		from journal where subject = $1 and kind = 'sale'`, id, sale.CaseHeld, sale.CaseBlocked).
		Scan(&got.sold, &got.vat, &held))
	got.provider, got.buyers = w.Balance(t, "provider", id), w.Balance(t, "buyers", id)
	want.provider = money.Captured - money.Refunded + p.Unfunded - p.ChargedBack
	want.buyers = p.Outstanding - p.Owed - p.Unfunded - held
	if p.SoldAt > 0 && p.Payer == "" {
		want.sold = SumOf(p.Bill)
		for _, tax := range p.Bill.Taxes() {
			want.vat += tax.Amount
		}
	}
	if got != want {
		t.Errorf("%s: the journal has %+v, want %+v", id, got, want)
	}
}

// PutEvent puts an event on sale in the hall. Children pay 20.00.
func (w *World) PutEvent(t *testing.T, key string, price int64) {
	t.Helper()
	_, err := w.NewShop(t, http.DefaultTransport).Core.PutEvent(t.Context(), key, client.Settings{
		Chart: "hall", Currency: "CHF", Prices: map[string]int64{"1": price}, State: "on_sale",
		TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "child", Price: new(min(price, 2000))}},
	})
	if err != nil {
		t.Fatal(err)
	}
}

// Code makes a code, and returns its key.
func (w *World) Code(t *testing.T, name string, c codes.Code) string {
	t.Helper()
	c.Kind, c.Name, c.Batch = codes.Plain, name, name
	if err := (codes.List{Store: w.DB}).Make(&c); err != nil {
		t.Fatal(err)
	}
	return codes.IDOf(w.DB.Keys, name)
}

// FromMap returns the change for seats that a seat map holds under a name of its own.
func (w *World) FromMap(t *testing.T, name, event string, quantity int) *sale.CartChange {
	t.Helper()
	request := client.HoldRequest{Buyer: name, BestAvailable: &client.BestAvailable{Quantity: quantity}}
	h, err := w.NewShop(t, http.DefaultTransport).Core.Hold(t.Context(), event, request)
	must(t, err)
	return &sale.CartChange{Name: name, Add: []*sale.Line{{ID: h.Hold, Event: event, Hold: h.Hold}}}
}

// CartOf begins a purchase with some lines.
func (w *World) CartOf(t *testing.T, id string, change func(*sale.Purchase), lines ...*sale.Line) *Counter {
	t.Helper()
	c, p := &Counter{World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: id}, WithLines(id, lines...)
	if change != nil {
		change(p)
	}
	c.Must(c.Start(t.Context(), p))
	return c
}

// CasesFor returns the open cases of a purchase, and their kinds and amounts as text.
func (w *World) CasesFor(t *testing.T, id string) (cases []sale.Case, text string) {
	t.Helper()
	shop := w.NewShop(t, http.DefaultTransport)
	for _, kind := range sale.CaseKinds {
		some, err := shop.OpenCases(t.Context(), kind, 0, 1000)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range slices.DeleteFunc(some, func(c sale.Case) bool { return c.Purchase != id }) {
			cases, text = append(cases, c), fmt.Sprintf("%s %s %d", text, c.Kind, c.Amount)
		}
	}
	return cases, strings.TrimSpace(text)
}

func (w *World) Calls(route string) int {
	return len(slices.DeleteFunc(w.Bank.Calls(), func(c fakestripe.Call) bool { return c.Route != route }))
}

var Silent = slog.New(slog.DiscardHandler)

// Finish waits until nothing more is to be done for a purchase.
func (w *World) Finish(t *testing.T, id string) *sale.Purchase {
	t.Helper()
	for {
		isDue, err := store.Changed(w.DB.Exec(`update purchases set due = 1 where purchase = $1 and due is not null`, id))
		must(t, err)
		if !isDue {
			return w.Purchase(t, id)
		}
		w.NewShop(t, http.DefaultTransport).Queue().Run(t.Context(), id)
	}
}

func (w *World) Purchase(t *testing.T, id string) *sale.Purchase {
	t.Helper()
	p, err := w.NewShop(t, http.DefaultTransport).Find(t.Context(), id)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// End waits until a shop has brought a purchase to one of some steps.
func (w *World) End(t *testing.T, shop *sale.Sale, id string, steps ...string) *sale.Purchase {
	t.Helper()
	var p *sale.Purchase
	poll.ComesTrue(func() bool {
		p = w.Purchase(t, id)
		if slices.Contains(steps, p.Step) {
			return true
		}
		shop.Queue().Run(t.Context(), id)
		return false
	}, poll.Every(50*time.Millisecond))
	return p
}

// SetVAT sets the rate of all events, in hundredths of a percent.
func (w *World) SetVAT(t *testing.T, rate int) {
	t.Helper()
	err := shows.Tables{Store: w.DB}.SaveRates(shows.All, shows.Rates{"": rate})
	if err != nil {
		t.Fatal(err)
	}
}

// Invoiced sells the best seats of an event by invoice. The buyer gets the tickets at once.
func (w *World) Invoiced(t *testing.T, id, event string, quantity int) *Counter {
	t.Helper()
	c, p := &Counter{World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: id}, NewPurchase(id)
	p.Event, p.Request.BestAvailable.Quantity = event, quantity
	c.Must(c.Start(t.Context(), p))
	c.Must(c.CheckoutByInvoice(t.Context(), c.Now(), Ann, School, sale.Invoiced, ByOlga))
	c.End(t, c.Sale, id, sale.Owed)
	return c
}
