package sale_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

const right = "right@buyer.test"

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func (w *world) ticketsOf(t *testing.T, id string) []sale.Ticket {
	t.Helper()
	tickets, err := w.shop(t, http.DefaultTransport).Tickets(t.Context(), w.find(t, id))
	must(t, err)
	return tickets
}

// corrects gives a purchase another address, and waits until that is done.
func (w *world) corrects(t *testing.T, id, address string) *sale.Purchase {
	t.Helper()
	must(t, w.shop(t, http.DefaultTransport).CorrectAddress(t.Context(), w.finish(t, id), address, address))
	return w.finish(t, id)
}

// checkReissued checks that a purchase has the places of some old tickets, and that only its new tickets are valid.
func (w *world) checkReissued(t *testing.T, id string, old []sale.Ticket) {
	t.Helper()
	core, now := w.shop(t, http.DefaultTransport).Core, w.ticketsOf(t, id)
	var had, has []string
	for i, one := range slices.Concat(old, now) {
		want := "void"
		if place := one.Event + " " + one.Place; i < len(old) {
			had = append(had, place)
		} else {
			has, want = append(has, place), "valid"
		}
		if got, err := core.Ticket(t.Context(), one.Event, one.Name); err != nil || got.State != want {
			t.Errorf("%s: %+v %v, want %s", id, got, err, want)
		}
	}
	slices.Sort(had)
	if slices.Sort(has); len(had) == 0 || !slices.Equal(had, has) {
		t.Errorf("%s had %v, and has %v", id, had, has)
	}
}

func TestACorrectionIsKilledAtEveryCall(t *testing.T) {
	w := newWorld(t)
	ctx, shop := t.Context(), w.shop(t, http.DefaultTransport)
	for _, answered := range []bool{false, true} {
		for n, more := 1, true; more; n++ {
			id, c := fmt.Sprint("car-", answered, n), &crash{n: n, answered: answered, long: true}
			w.live(t, "comes-by-car", id)
			before, old := w.find(t, id), w.ticketsOf(t, id)
			name := sale.About{Purchase: id, Event: old[1].Event, Ticket: old[1].Name}
			isComplete := func(sale.Answered) bool { return true }
			must(t, shop.Answer(ctx, before, sale.Answered{name: {question.Name: "Ben"}}, isComplete, nil))
			l := &life{world: w, t: t, id: id, crash: c}
			l.act(func(s *sale.Sale) error { return s.CorrectAddress(ctx, w.find(t, id), right, "second") })
			if _, err := shop.FindByLink(ctx, shop.Link(id, ""), 0); !errors.Is(err, sql.ErrNoRows) {
				t.Errorf("killed at %s: the old link: %v", c.at, err)
			}
			if err := shop.CorrectAddress(ctx, w.find(t, id), right, "third"); err != nil {
				t.Errorf("killed at %s: the same address again: %v", c.at, err)
			}
			after := w.finish(t, id)
			w.checkReissued(t, id, old)
			if money := w.bank.Books()[id]; money.Refunded != 0 || sumOf(after.Bill) != sumOf(before.Bill) ||
				after.Step != jobs.Done || after.Edition != "second" || after.Outstanding != 0 {
				t.Errorf("killed at %s: %+v %+v", c.at, money, after)
			}
			answers, err := shop.Answers(ctx, id)
			name.Ticket = w.ticketsOf(t, id)[1].Name
			if len(answers) != 1 || answers[name][question.Name] != "Ben" {
				t.Errorf("killed at %s: the answers are %v %v", c.at, answers, err)
			}
			mails, err := w.store.Texts(ctx, `select template from mails where purchase = $1`, id)
			if !slices.Equal(mails, []string{sale.MailTickets, sale.MailTickets}) {
				t.Errorf("killed at %s: the mails are %v %v", c.at, mails, err)
			}
			more = c.at != "" && !t.Failed()
		}
	}
}

func TestACorrectedOrderGoesOnAsBefore(t *testing.T) {
	w := newWorld(t)
	ctx, shop := t.Context(), w.shop(t, http.DefaultTransport)
	_, err := shop.Core.PutEvent(ctx, "gala", client.Settings{
		Chart: "hall", Currency: "CHF", Prices: map[string]int64{"1": 5000}, State: "on_sale",
		Fees: []client.Fee{{Key: "booking", Per: "order", Amount: 350}, {Key: "system", Per: "ticket", Amount: 100}},
	})
	must(t, err)
	atGala := func(t *testing.T, id string) []sale.Ticket {
		wish := newPurchase(id)
		wish.Event = "gala"
		return w.ticketsOf(t, w.buy(t, wish).ID)
	}
	returns := func(t *testing.T, id string, worth int64, tickets ...string) {
		t.Helper()
		p := w.finish(t, id)
		named := tickets
		if len(tickets) == 0 { // all go back
			named = namesOf(w.ticketsOf(t, id))
		}
		said, err := shop.Worth(ctx, p, named)
		must(t, err, shop.ReturnTickets(ctx, p, tickets))
		if back := w.finish(t, id).Refunded - p.Refunded; said != worth || back != worth {
			t.Errorf("%d were promised and %d came back, want %d", said, back, worth)
		}
	}
	friend := sale.Person{Name: "Ben", Mail: "ben@buyer.test"}
	t.Run("twice, and then all is returned", func(t *testing.T) {
		atGala(t, "anna")
		stale := w.corrects(t, "anna", "one@buyer.test")
		old := w.ticketsOf(t, "anna")
		w.corrects(t, "anna", "two@buyer.test")
		w.checkReissued(t, "anna", old)
		if err := shop.CorrectAddress(ctx, stale, "thief@buyer.test", "x"); !errors.Is(err, sql.ErrNoRows) {
			t.Errorf("a request of an ended link: %v", err)
		}
		returns(t, "anna", 5100, w.ticketsOf(t, "anna")[0].Name)
		returns(t, "anna", 5450)
	})
	t.Run("a friend keeps a ticket, and the fee stays", func(t *testing.T) {
		old := atGala(t, "cleo")
		must(t, shop.TakeOver(ctx, w.find(t, "cleo"), []string{old[0].Name}, "ben", "en", friend))
		given := w.ticketsOf(t, w.finish(t, "ben").ID)
		w.corrects(t, "cleo", "cleo@buyer.test")
		w.checkReissued(t, "cleo", old[1:])
		w.corrects(t, "ben", "benno@buyer.test")
		w.checkReissued(t, "ben", given)
		returns(t, "cleo", 5100)
	})
	t.Run("a visitor is inside", func(t *testing.T) {
		old := atGala(t, "dora")
		_, err := shop.Core.CheckIn(ctx, "gala", old[0].Name, client.Scan{})
		must(t, err)
		w.corrects(t, "dora", "dora@buyer.test")
		if now := w.ticketsOf(t, "dora"); len(now) != 2 || now[0].Name != old[0].Name || now[1].Name == old[1].Name {
			t.Errorf("she had %v, and has %v", old, now)
		}
		returns(t, "dora", 5100, w.ticketsOf(t, "dora")[1].Name)
	})
	t.Run("a season is not passed on by it", func(t *testing.T) {
		old := w.ticketsOf(t, w.buy(t, newSeason("emil")).ID)
		p := w.corrects(t, "emil", "emil@buyer.test")
		w.checkReissued(t, "emil", old)
		if places, err := shop.PassedOn(ctx, p); len(places) > 0 || err != nil {
			t.Errorf("passed on: %v %v", places, err)
		}
		one := w.ticketsOf(t, "emil")[0]
		must(t, shop.TakeOver(ctx, p, []string{one.Name}, "fay", "en", friend))
		w.finish(t, "fay")
		p = w.corrects(t, "emil", "e@buyer.test")
		if places, err := shop.PassedOn(ctx, p); !slices.Equal(places[sale.FirstLine], []string{one.Place}) {
			t.Errorf("passed on: %v %v", places, err)
		}
		p = w.buy(t, newSeason("gil"))
		w.corrects(t, "gil", "gil@buyer.test")
		returns(t, "gil", p.Captured)
	})
	t.Run("an exchange of the old link ends", func(t *testing.T) {
		w.buy(t, newPurchase("hana"))
		other := newPurchase("stranger")
		other.Request.Instead = "hana"
		must(t, shop.Start(ctx, other))
		w.corrects(t, "hana", "hana@buyer.test")
		if other = w.buy(t, other); other.SoldAt > 0 || other.Captured > 0 || w.finish(t, "hana").Refunded > 0 {
			t.Errorf("%+v", other)
		}
	})
	t.Run("a stranger corrects first, and staff put it right", func(t *testing.T) {
		atGala(t, "jon")
		for i := range 3 {
			w.corrects(t, "jon", fmt.Sprintf("thief%d@buyer.test", i))
		}
		stolen, old := w.find(t, "jon"), w.ticketsOf(t, "jon")
		must(t, shop.SendAgain(ctx, "jon", "jon@buyer.test", byOlga))
		w.finish(t, "jon")
		w.checkReissued(t, "jon", old)
		if _, err := shop.FindByLink(ctx, shop.Link("jon", stolen.Edition), 0); !errors.Is(err, sql.ErrNoRows) {
			t.Errorf("the stranger's link: %v", err)
		}
		returns(t, "jon", 2*5100+350)
	})
	t.Run("a buyer without an address keeps the printed tickets", func(t *testing.T) {
		must(t, shop.Start(ctx, newPurchase("ida")))
		p := w.find(t, "ida")
		must(t, shop.CheckoutFor(ctx, p, sale.Person{Name: "Ida"}, cash(p), byOlga))
		old := w.ticketsOf(t, w.finish(t, "ida").ID)
		must(t, shop.SendAgain(ctx, "ida", "ida@buyer.test", byOlga))
		must(t, shop.SendAgain(ctx, "ida", "Ida@buyer.test", byOlga))
		if p = w.finish(t, "ida"); p.Edition != "" || !slices.Equal(old, w.ticketsOf(t, "ida")) {
			t.Errorf("%+v", p)
		}
	})
}

func TestACorrectionGivesGiftCardsNewCodes(t *testing.T) {
	w := newWorld(t)
	w.sellGiftCards(t)
	ctx, shop := t.Context(), w.shop(t, http.DefaultTransport)
	w.live(t, "buys-gift-cards", "giver")
	old, err := codes.BoughtBy(ctx, w.store, "giver")
	must(t, err)
	l := &life{world: w, t: t, id: "spender", crash: &crash{at: "never"}, story: story{card: fakestripe.Good}}
	l.story.begin = func(ctx context.Context, s *sale.Sale, _ *sale.Purchase, id string) error {
		p := newPurchase(id)
		p.GiftCard = old[0].ID
		return s.Start(ctx, p)
	}
	l.live()
	stale := w.find(t, "giver")
	must(t, shop.SendAgain(ctx, "giver", right, byOlga))
	w.finish(t, "giver")
	printer := &ticket.Maker{Sale: shop, Catalog: &catalog.Catalog{Core: shop.Core, Store: w.store}, Zone: time.UTC}
	if o, err := printer.OrderOf(ctx, stale, "en"); !errors.Is(err, sale.ErrBusy) {
		t.Errorf("a page or a mail of the old link gets the new cards: %+v %v", o, err)
	}
	owes := func(want int64) {
		t.Helper()
		sums, err := codes.List{Store: w.store}.SumCards(ctx)
		if len(sums) != 1 || sums[0].Count != 2 || sums[0].Worth != 100_00 || sums[0].Balance != want {
			t.Errorf("%+v %v, want a balance of %d", sums, err, want)
		}
		for _, card := range old {
			if c, err := codes.Find(ctx, w.store, card.ID); err != nil || c.IsValid() || c.Balance != 0 {
				t.Errorf("the old code: %+v %v", c, err)
			}
		}
	}
	owes(50_00)
	must(t, shop.GiveBack(ctx, "spender", nil))
	w.finish(t, "spender")
	owes(100_00)
	must(t, returnFirst(ctx, shop, w.find(t, "giver")))
	if p := w.finish(t, "giver"); p.Refunded != 50_00 {
		t.Errorf("a card that is returned gives %d back", p.Refunded)
	}
}

func TestTicketsGetNewCodesWhenACancelledEventTakesPlaceAfterAll(t *testing.T) {
	w := newWorld(t)
	ctx, shop := t.Context(), w.shop(t, http.DefaultTransport)
	old := w.ticketsOf(t, w.buy(t, newSeason("anna")).ID)
	event := old[0].Event
	becomes := func(state string, mails int) []sale.Ticket {
		t.Helper()
		_, err := shop.Core.PatchEvent(ctx, event, client.Settings{State: state})
		must(t, err, w.store.Tx(func(tx *sql.Tx) error {
			return shop.Follow(ctx, tx, []client.Change{{Event: event, Type: client.ChangeEventChanged}})
		}))
		w.finish(t, "anna")
		if got, err := w.store.Texts(ctx, `select mail from mails where purchase = 'anna'`); len(got) != mails {
			t.Errorf("%s: the mails are %v %v, want %d", state, got, err, mails)
		}
		return w.ticketsOf(t, "anna")
	}
	becomes("cancelled", 1)
	w.corrects(t, "anna", right)
	between := becomes("cancelled", 2)
	now := becomes("paused", 3)
	w.checkReissued(t, "anna", old)
	for _, one := range between {
		if slices.Contains(now, one) == (one.Event == event) {
			t.Errorf("only %s needs new codes once more: %v, and then %v", event, between, now)
		}
	}
	if later := becomes("on_sale", 3); !slices.Equal(later, now) || w.find(t, "anna").Refunded > 0 {
		t.Errorf("%v, and then %v", now, later)
	}
}

func TestReissuedTicketsKeepTheUsesOfTheirCode(t *testing.T) {
	w := newWorld(t)
	code := w.code(t, "GUEST", codes.Code{Percent: codes.Whole, Uses: 2})
	c := w.codeCart(t, "anna", code, "", 4)
	c.buys()
	for _, address := range []string{"one@buyer.test", "two@buyer.test"} {
		if p := w.corrects(t, c.id, address); p.Discount != 2*5000 || p.Refunded != 0 {
			t.Errorf("%+v", p)
		}
		c.hasUsed(code, 2)
	}
	c.returnsAt(5000)
	c.hasUsed(code, 2)
	c.returnsAt(0)
	c.hasUsed(code, 1)

	c.must((codes.List{Store: w.store}).End(code))
	next := w.codeCart(t, "next", "", c.id, 2).buys()
	old := w.finish(t, c.id)
	if next.Captured != 5000 || old.Refunded != 2*5000 || len(w.ticketsOf(t, c.id)) > 0 {
		t.Errorf("the exchange costs %d, and the old order got %d back", next.Captured, old.Refunded)
	}
	c.hasUsed(code, 1)
}
