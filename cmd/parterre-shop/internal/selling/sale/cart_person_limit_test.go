package sale_test

import (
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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func setLimit(w *saletest.World, t *testing.T, event string, limit int) {
	t.Helper()
	w.HasLimits = true
	err := saletest.PatchEvent(t.Context(), w.NewShop(t, http.DefaultTransport).Core, event,
		client.Settings{MaxPlacesPerBuyer: &limit})
	must(t, err)
}

// gig is an event with a limit for each person.
type gig struct {
	*saletest.Fair
	event string
}

func newGig(w *saletest.World, t *testing.T, limit int, price int64) *gig {
	event := "gig" + rand.Text()
	w.PutEvent(t, event, price)
	setLimit(w, t, event, limit)
	return &gig{&saletest.Fair{World: w, T: t, Sale: w.NewShop(t, http.DefaultTransport)}, event}
}

func (g *gig) cart(quantity int, changes ...func(*sale.Purchase)) *saletest.Counter {
	return g.CartOf(g.T, rand.Text(), append(changes, nil)[0], saletest.BestOf(g.event, quantity))
}

// exchange begins a cart that gives all tickets of a purchase back, or its first few.
func (g *gig) exchange(old *saletest.Counter, tickets, quantity int) *saletest.Counter {
	x, err := saletest.PlanExchange(g.T.Context(), g.Sale, old.Now(), namesOf(g.TicketsOf(g.T, old.ID)[:tickets]))
	must(g.T, err)
	return g.cart(quantity, func(p *sale.Purchase) { p.MakeExchange(old.Now(), x) })
}

const (
	one, onePlus, two = "one@buyer.example", "One+2@buyer.example", "two@buyer.example"

	admitted, byMailbox, byCard = "", "limit_mailbox", "limit_card"
)

var waysToPlaces = map[string]func(*gig){
	"lines of a cart": func(g *gig) {
		g.cart(2).As(one).With("").Ends(admitted)
		g.CartOf(g.T, rand.Text(), nil, saletest.BestOf(shoptest.Event, 1), saletest.BestOf(g.event, 1),
			saletest.BestOf(g.event, 2)).
			As(onePlus).With("").Ends(byMailbox)
		g.CartOf(g.T, rand.Text(), nil, saletest.BestOf(shoptest.Event, 5),
			saletest.BestOf(g.event, 2)).As(one).With("").Ends(admitted)
	},
	"a season": func(g *gig) {
		setLimit(g.World, g.T, shoptest.Season[2], 3)
		g.Start(saletest.NewSeason("s1")).As(one).With("").Ends(admitted)
		g.Start(saletest.NewSeason("s2")).As(one).With("").Ends(byMailbox)
	},
	"an add-on": func(g *gig) {
		setLimit(g.World, g.T, shoptest.Parking, 1)
		for _, want := range []string{admitted, byMailbox} {
			c := g.cart(1)
			c.Must(c.SetExtra(g.T.Context(), c.ID, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1}))
			c.As(one).With("").Ends(want)
		}
	},
	"free tickets": func(g *gig) {
		g = newGig(g.World, g.T, 4, 0)
		g.cart(4).As(one).Ends(admitted)
		g.cart(1).As(onePlus).Ends(byMailbox)
	},
	"a gift card, an invoice, an offer, and money that is taken at once": func(g *gig) {
		code, card := g.Code(g.T, "BANK", codes.Code{Bank: true}), g.GiftCardOf(g.T, 50000)
		for _, want := range []string{admitted, byMailbox} {
			c := g.cart(4, func(p *sale.Purchase) { p.Code = code })
			c.Must(c.CheckoutByBank(g.T.Context(), c.ID, sale.Person{Name: "Ann", Mail: one}, saletest.School))
			c.Ends(want)
		}
		g.cart(1, func(p *sale.Purchase) { p.GiftCard = card }).As(one).Ends(byMailbox)
		g.cart(1, func(p *sale.Purchase) { p.Request.KeepUntil = jobs.Now() + 3600_000 }).As(one).With("").Ends(byMailbox)
		g.Bank.SetBalance(1_000_000)
		g.cart(1).As(one).Pays(fakestripe.AtOnce).Ends(byMailbox)
	},
	"the till and its links are exempt, and count": func(g *gig) {
		for _, isLink := range []bool{false, true} {
			p := &sale.Purchase{ID: rand.Text()}
			must(g.T, g.Sale.Rechoose(g.T.Context(), g.Sale.Core, p, nil, saletest.BestOf(g.event, 5)))
			paid := map[bool]*sale.Payment{false: saletest.Cash(p)}[isLink]
			must(g.T, g.Sale.CheckoutFor(g.T.Context(), p, sale.Person{Mail: one}, paid, saletest.ByOlga))
			(&saletest.Counter{World: g.World, Sale: g.Sale, T: g.T, ID: p.ID}).With("").Ends(admitted)
		}
		g.cart(1).As(one).With("").Ends(byMailbox)
	},
	"tickets that were passed on count for their payer alone": func(g *gig) {
		g.cart(4).As(one).With("").Ends(admitted).PassesOn(5000)
		g.cart(1).As(one).With("").Ends(byMailbox)
		g.cart(4).As(saletest.Ann.Mail).With("").Ends(admitted)
	},
	"an exchange keeps mailbox and card": func(g *gig) {
		old := g.cart(4).As(one).With("4242").Ends(admitted)
		g.exchange(old, 1, 2).As(one).With("").Ends(byMailbox)
		g.exchange(g.exchange(old, 4, 4).As(two).Ends(admitted), 4, 4).As(two).Ends(admitted)
		g.cart(1).As(one).With("").Ends(byMailbox)
		g.cart(1).As("three@buyer.example").With("4242").Ends(byCard)
	},
	"free tickets are exchanged once": func(g *gig) {
		g = newGig(g.World, g.T, 4, 0)
		old := g.cart(4).As(one).Ends(admitted)
		first, second := g.exchange(old, 0, 4), g.exchange(old, 0, 4)
		old.Exec(`busy = 1`) // both wait for it, with their places sold
		first.As(one)
		second.As(one)
		old.Exec(`busy = 0`)
		g.Rest()
		if (first.Now().SoldAt > 0) == (second.Now().SoldAt > 0) {
			g.T.Error(first.Now().Step, second.Now().Step)
		}
	},
	"an order from before the limit is exchanged place for place": func(g *gig) {
		old := g.cart(4).As(one).With("").Ends(admitted)
		setLimit(g.World, g.T, g.event, 2)
		g.exchange(old, 1, 1).As(one).Ends(admitted)
		g.exchange(old, 1, 1).As(one).Ends(admitted)
		g.exchange(old, 1, 2).As(one).With("").Ends(byMailbox)
	},
	"corrected addresses": func(g *gig) {
		c := g.cart(4).As(one).With("").Ends(admitted)
		g.cart(1).As(two).As(one).With("").Ends(byMailbox)
		c.Must(c.CorrectAddress(g.T.Context(), c.Now(), two, "next"))
		g.cart(1).As(one).With("").Ends(byMailbox)
		g.cart(1).As(two).With("").Ends(byMailbox)
		c = g.cart(1).As("three@buyer.example").With("").Ends(admitted)
		if err := c.CorrectAddress(g.T.Context(), c.Now(), two, "next"); !errors.Is(err, sale.ErrOverLimit) {
			g.T.Error(err)
		}
		c.Must(c.SendAgain(g.T.Context(), c.ID, two, saletest.ByOlga, sale.Author{}))
	},
	"a card counts for months, but not after an erasure": func(g *gig) {
		g.cart(4).As("gone@buyer.example").With("4242").Ends(admitted)
		must(g.T, personaldata.Expire(g.T.Context(), g.DB, time.Now().AddDate(0, 11, 0)))
		g.cart(1).As(two).With("42 42").Ends(byCard)
		_, err := personaldata.Erase(g.T.Context(), g.DB, "gone@buyer.example", nameindex.HasName)
		must(g.T, err)
		g.cart(4).As("gone@buyer.example").With("4242").Ends(admitted)
	},
	"spellings of a provider": func(g *gig) {
		g.cart(4).As("mia@me.com").With("").Ends(admitted)
		g.cart(1).As("mia@mac.com").With("").Ends(byMailbox)
	},
	"hashes by the narrow rules": func(g *gig) {
		g.cart(4).As("tom.k@pm.me").With("").Ends(admitted)
		must(g.T, g.DB.ExecTx(`update people set wide_mailbox = null`))
		must(g.T, g.DB.ExecTx(`update counted_as set wide_mailbox = null`))
		g.cart(1).As("tom.k+1@pm.me").With("").Ends(byMailbox)
		g.Sale.IndexNames(g.T.Context())
		g.cart(1).As("to_mk@proton.me").With("").Ends(byMailbox)
	},
	"purchases from before the upgrade": func(g *gig) {
		setLimit(g.World, g.T, g.event, 0)
		g.cart(4).As(one).With("4242").Ends(admitted)
		g.cart(4).As("a.b+1@gmail.com").With("").Ends(admitted)
		paying := g.cart(1).As(one)
		must(g.T, g.DB.ExecTx(`update people set mailbox = null, wide_mailbox = null`))
		setLimit(g.World, g.T, g.event, 4)
		paying.With("").Ends(byMailbox)
		g.cart(1).As(two).With("4242").Ends(byCard)
		g.Sale.IndexNames(g.T.Context())
		g.cart(1).As("ab@googlemail.com").With("").Ends(byMailbox)
	},
}

// No early check runs here, so each refusal is the step's own.
func TestALimitHoldsOnEveryWayToPlaces(t *testing.T) {
	w := saletest.NewWorld(t)
	for name, play := range waysToPlaces {
		t.Run(name, func(t *testing.T) { play(newGig(w, t, 4, 5000)) })
	}
}

func TestOneCardPaysOnlySoOften(t *testing.T) {
	g := newGig(saletest.NewWorld(t), t, 0, 5000)
	for i, card := range []string{"4242", "4242", "5555", "4242"} {
		c := g.cart(1)
		c.Rules = sale.FraudRules{Window: time.Hour, Refuse: 2}
		c.As(fmt.Sprint(i, one)).With(card).Ends(map[int]string{3: "same_card"}[i])
	}
}

// The check before the payment may have the same millisecond, or the time of a shop whose clock is ahead.
func TestARefusalIsRecordedAfterTheCheckBeforeIt(t *testing.T) {
	g := newGig(saletest.NewWorld(t), t, 1, 5000)
	g.cart(1).As(one).With("").Ends(admitted)
	c := g.cart(1).As(one)
	must(t, g.DB.ExecTx(`update risk_checks set at = at + $1`, time.Hour.Milliseconds()))
	c.With("").Ends(byMailbox)
	rules, err := g.DB.Texts(t.Context(), `select rule from risk_checks where purchase = $1 order by at`, c.ID)
	must(t, err)
	if len(rules) != 2 || rules[1] != byMailbox {
		t.Errorf("the checks are %q", rules)
	}
}
