package sale_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// limitsIn reads limits from the core, without a cache.
func limitsIn(core *client.Client) func(context.Context, string) (int, error) {
	return func(ctx context.Context, event string) (int, error) {
		e, err := core.Event(ctx, event, client.Strong())
		if err != nil {
			return 0, err
		}
		return e.MaxPlacesPerBuyer, nil
	}
}

func (w *world) limit(t *testing.T, event string, most int) {
	t.Helper()
	w.hasLimits = true
	_, err := w.shop(t, http.DefaultTransport).Core.PatchEvent(t.Context(), event, client.Settings{MaxPlacesPerBuyer: &most})
	must(t, err)
}

// gig is an event with a limit for each person.
type gig struct {
	*fair
	event string
}

func (w *world) gig(t *testing.T, most int, price int64) *gig {
	event := "gig" + rand.Text()
	w.putEvent(t, event, price)
	w.limit(t, event, most)
	return &gig{&fair{w, t, w.shop(t, http.DefaultTransport)}, event}
}

func (g *gig) cart(quantity int, changes ...func(*sale.Purchase)) *counter {
	return g.cartOf(g.t, rand.Text(), append(changes, nil)[0], bestOf(g.event, quantity))
}

// exchange begins a cart that gives all tickets of a purchase back, or its first few.
func (g *gig) exchange(old *counter, tickets, quantity int) *counter {
	x, err := g.s.PlanExchange(g.t.Context(), old.now(), namesOf(g.ticketsOf(g.t, old.id)[:tickets]))
	must(g.t, err)
	return g.cart(quantity, func(p *sale.Purchase) { p.Replace(old.now(), x) })
}

func (c *counter) as(address string) *counter {
	c.t.Helper()
	c.must(c.Checkout(c.t.Context(), c.id, sale.Person{Name: "Ann", Mail: address}))
	return c
}

// with pays by a card, if anything is to be paid; "" = a new card.
func (c *counter) with(card string) *counter {
	c.t.Helper()
	if p := c.now(); p.Step == sale.Pay {
		c.bank.PayWith(p.Payment, fakestripe.Good, card)
		c.must(c.LookAtPayment(c.t.Context(), c.id))
	}
	return c
}

// ends checks which rule has refused a purchase; "" = it is sold.
func (c *counter) ends(rule string) *counter {
	c.t.Helper()
	(&fair{c.world, c.t, c.Sale}).rest()
	rules, err := c.store.Texts(c.t.Context(), `select rule from risk_checks where purchase = $1 and decision = 'refuse'`, c.id)
	p, money := c.now(), c.bank.Books()[c.id]
	if c.must(err); append(rules, "")[0] != rule || (p.SoldAt > 0) != (rule == "") {
		c.t.Fatalf("%s %q by %q, want %q", p.Step, p.Reason, rules, rule)
	}
	if rule != "" && (p.Step != jobs.Failed || money.Reserved > 0 || p.Captured != p.Refunded || p.Payments.By(sale.Gift) != 0) {
		c.t.Fatalf("a refused purchase is %s with %+v and %+v", p.Step, money, p.Payments)
	}
	return c
}

const (
	one, onePlus, two = "one@buyer.example", "One+2@buyer.example", "two@buyer.example"

	admitted, byMailbox, byCard = "", "limit_mailbox", "limit_card"
)

var waysToPlaces = map[string]func(*gig){
	"lines of a cart": func(g *gig) {
		g.cart(2).as(one).with("").ends(admitted)
		g.cartOf(g.t, rand.Text(), nil, bestOf(shoptest.Event, 1), bestOf(g.event, 1), bestOf(g.event, 2)).
			as(onePlus).with("").ends(byMailbox)
		g.cartOf(g.t, rand.Text(), nil, bestOf(shoptest.Event, 5), bestOf(g.event, 2)).as(one).with("").ends(admitted)
	},
	"a season": func(g *gig) {
		g.limit(g.t, shoptest.Season[2], 3)
		g.start(newSeason("s1")).as(one).with("").ends(admitted)
		g.start(newSeason("s2")).as(one).with("").ends(byMailbox)
	},
	"an add-on": func(g *gig) {
		g.limit(g.t, shoptest.Parking, 1)
		for _, want := range []string{admitted, byMailbox} {
			c := g.cart(1)
			c.must(c.SetExtra(g.t.Context(), c.id, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1}))
			c.as(one).with("").ends(want)
		}
	},
	"free tickets": func(g *gig) {
		g = g.gig(g.t, 4, 0)
		g.cart(4).as(one).ends(admitted)
		g.cart(1).as(onePlus).ends(byMailbox)
	},
	"a gift card, an invoice, an offer, and money that is taken at once": func(g *gig) {
		code, card := g.code(g.t, "BANK", codes.Code{Bank: true}), g.giftCardOf(g.t, 50000)
		for _, want := range []string{admitted, byMailbox} {
			c := g.cart(4, func(p *sale.Purchase) { p.Code = code })
			c.must(c.CheckoutByBank(g.t.Context(), c.id, sale.Person{Name: "Ann", Mail: one}, school))
			c.ends(want)
		}
		g.cart(1, func(p *sale.Purchase) { p.GiftCard = card }).as(one).ends(byMailbox)
		g.cart(1, func(p *sale.Purchase) { p.Request.KeepUntil = jobs.Now() + 3600_000 }).as(one).with("").ends(byMailbox)
		g.bank.SetBalance(1_000_000)
		g.cart(1).as(one).pays(fakestripe.AtOnce).ends(byMailbox)
	},
	"the till and its links are exempt, and count": func(g *gig) {
		for _, isLink := range []bool{false, true} {
			p := &sale.Purchase{ID: rand.Text()}
			must(g.t, g.s.Rechoose(g.t.Context(), g.s.Core, p, nil, bestOf(g.event, 5)))
			paid := map[bool]*sale.Payment{false: cash(p)}[isLink]
			must(g.t, g.s.CheckoutFor(g.t.Context(), p, sale.Person{Mail: one}, paid, byOlga))
			(&counter{g.world, g.s, g.t, p.ID}).with("").ends(admitted)
		}
		g.cart(1).as(one).with("").ends(byMailbox)
	},
	"tickets that were passed on count for their payer alone": func(g *gig) {
		g.cart(4).as(one).with("").ends(admitted).passesOn(5000)
		g.cart(1).as(one).with("").ends(byMailbox)
		g.cart(4).as(ann.Mail).with("").ends(admitted)
	},
	"an exchange keeps mailbox and card": func(g *gig) {
		old := g.cart(4).as(one).with("4242").ends(admitted)
		g.exchange(old, 1, 2).as(one).with("").ends(byMailbox)
		g.exchange(g.exchange(old, 4, 4).as(two).ends(admitted), 4, 4).as(two).ends(admitted)
		g.cart(1).as(one).with("").ends(byMailbox)
		g.cart(1).as("three@buyer.example").with("4242").ends(byCard)
	},
	"free tickets are exchanged once": func(g *gig) {
		g = g.gig(g.t, 4, 0)
		old := g.cart(4).as(one).ends(admitted)
		first, second := g.exchange(old, 0, 4), g.exchange(old, 0, 4)
		old.exec(`busy = 1`) // both wait for it, with their places sold
		first.as(one)
		second.as(one)
		old.exec(`busy = 0`)
		if g.rest(); (first.now().SoldAt > 0) == (second.now().SoldAt > 0) {
			g.t.Error(first.now().Step, second.now().Step)
		}
	},
	"an order from before the limit is exchanged place for place": func(g *gig) {
		old := g.cart(4).as(one).with("").ends(admitted)
		g.limit(g.t, g.event, 2)
		g.exchange(old, 1, 1).as(one).ends(admitted)
		g.exchange(old, 1, 1).as(one).ends(admitted)
		g.exchange(old, 1, 2).as(one).with("").ends(byMailbox)
	},
	"corrected addresses": func(g *gig) {
		c := g.cart(4).as(one).with("").ends(admitted)
		g.cart(1).as(two).as(one).with("").ends(byMailbox)
		c.must(c.CorrectAddress(g.t.Context(), c.now(), two, "next"))
		g.cart(1).as(one).with("").ends(byMailbox)
		g.cart(1).as(two).with("").ends(byMailbox)
		c = g.cart(1).as("three@buyer.example").with("").ends(admitted)
		if err := c.CorrectAddress(g.t.Context(), c.now(), two, "next"); !errors.Is(err, sale.ErrOverLimit) {
			g.t.Error(err)
		}
		c.must(c.SendAgain(g.t.Context(), c.id, two, byOlga))
	},
	"a card counts for months, but not after an erasure": func(g *gig) {
		g.cart(4).as("gone@buyer.example").with("4242").ends(admitted)
		must(g.t, personaldata.Expire(g.t.Context(), g.store, time.Now().AddDate(0, 11, 0)))
		g.cart(1).as(two).with("42 42").ends(byCard)
		_, err := personaldata.Erase(g.t.Context(), g.store, "gone@buyer.example", nameindex.HasName)
		must(g.t, err)
		g.cart(4).as("gone@buyer.example").with("4242").ends(admitted)
	},
	"purchases from before the upgrade": func(g *gig) {
		g.limit(g.t, g.event, 0)
		g.cart(4).as(one).with("4242").ends(admitted)
		g.cart(4).as("a.b+1@gmail.com").with("").ends(admitted)
		paying := g.cart(1).as(one)
		must(g.t, g.store.ExecTx(`update people set mailbox = null`))
		g.limit(g.t, g.event, 4)
		paying.with("").ends(byMailbox)
		g.cart(1).as(two).with("4242").ends(byCard)
		g.s.IndexNames(g.t.Context())
		g.cart(1).as("ab@googlemail.com").with("").ends(byMailbox)
	},
}

// No early check runs here, so each refusal is the step's own.
func TestALimitHoldsOnEveryWayToPlaces(t *testing.T) {
	w := newWorld(t)
	for name, play := range waysToPlaces {
		t.Run(name, func(t *testing.T) { play(w.gig(t, 4, 5000)) })
	}
}

func TestOneCardPaysOnlySoOften(t *testing.T) {
	g := newWorld(t).gig(t, 0, 5000)
	for i, card := range []string{"4242", "4242", "5555", "4242"} {
		c := g.cart(1)
		c.Rules = sale.Rules{Window: time.Hour, Refuse: 2}
		c.as(fmt.Sprint(i, one)).with(card).ends(map[int]string{3: "same_card"}[i])
	}
}
