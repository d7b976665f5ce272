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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/httpapi/client"
)

const right = "right@buyer.test"

// checkReissued checks that a purchase has the places of some old tickets, and that only its new tickets are valid.
func checkReissued(w *saletest.World, t *testing.T, id string, old []sale.Ticket) {
	t.Helper()
	core, now := w.NewShop(t, http.DefaultTransport).Core, w.TicketsOf(t, id)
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
	slices.Sort(has)
	if len(had) == 0 || !slices.Equal(had, has) {
		t.Errorf("%s had %v, and has %v", id, had, has)
	}
}

func TestACorrectionIsKilledAtEveryCall(t *testing.T) {
	w := saletest.NewWorld(t)
	ctx, shop := t.Context(), w.NewShop(t, http.DefaultTransport)
	for _, answered := range []bool{false, true} {
		for n, more := 1, true; more; n++ {
			id, c := fmt.Sprint("car-", answered, n), &saletest.Crash{Call: n, Answered: answered, Long: true}
			live(w, t, "comes-by-car", id)
			before, old := w.Purchase(t, id), w.TicketsOf(t, id)
			name := sale.AnswerSubject{Purchase: id, Event: old[1].Event, Ticket: old[1].Name}
			isComplete := func(sale.Answered) bool { return true }
			must(t, shop.Answer(ctx, before, sale.Answered{name: {question.Name: "Ben"}}, isComplete, nil))
			l := &life{World: w, t: t, id: id, crash: c}
			l.act(func(s *sale.Sale) error { return s.CorrectAddress(ctx, w.Purchase(t, id), right, "second") })
			if _, err := shop.FindByLink(ctx, shop.Link(id, ""), 0); !errors.Is(err, sql.ErrNoRows) {
				t.Errorf("killed at %s: the old link: %v", c.At, err)
			}
			if err := shop.CorrectAddress(ctx, w.Purchase(t, id), right, "third"); err != nil {
				t.Errorf("killed at %s: the same address again: %v", c.At, err)
			}
			after := w.Finish(t, id)
			checkReissued(w, t, id, old)
			if money := w.Bank.Books()[id]; money.Refunded != 0 || saletest.SumOf(after.Bill) != saletest.SumOf(before.Bill) ||
				after.Step != jobs.Done || after.Edition != "second" || after.Outstanding != 0 {
				t.Errorf("killed at %s: %+v %+v", c.At, money, after)
			}
			answers, err := shop.Answers(ctx, id)
			must(t, err)
			name.Ticket = w.TicketsOf(t, id)[1].Name
			if len(answers) != 1 || answers[name][question.Name] != "Ben" {
				t.Errorf("killed at %s: the answers are %v", c.At, answers)
			}
			mails, err := w.DB.Texts(ctx, `select template from mails where purchase = $1`, id)
			must(t, err)
			if !slices.Equal(mails, []string{sale.MailTickets, sale.MailTickets}) {
				t.Errorf("killed at %s: the mails are %v", c.At, mails)
			}
			more = c.At != "" && !t.Failed()
		}
	}
}

func TestACorrectedOrderGoesOnAsBefore(t *testing.T) {
	w := saletest.NewWorld(t)
	ctx, shop := t.Context(), w.NewShop(t, http.DefaultTransport)
	_, err := shop.Core.PutEvent(ctx, "gala", client.Settings{
		Chart: "hall", Currency: "CHF", Prices: map[string]int64{"1": 5000}, State: "on_sale",
		Fees: []client.Fee{{Key: "booking", Per: "order", Amount: 350}, {Key: "system", Per: "ticket", Amount: 100}},
	})
	must(t, err)
	atGala := func(t *testing.T, id string) []sale.Ticket {
		wanted := saletest.NewPurchase(id)
		wanted.Event = "gala"
		return w.TicketsOf(t, buyIn(w, t, wanted).ID)
	}
	returns := func(t *testing.T, id string, worth int64, tickets ...string) {
		t.Helper()
		p := w.Finish(t, id)
		named := tickets
		if len(tickets) == 0 { // all go back
			named = namesOf(w.TicketsOf(t, id))
		}
		said, err := worthOf(ctx, shop, p, named)
		must(t, err, saletest.Return(ctx, shop, p, named))
		if back := w.Finish(t, id).Refunded - p.Refunded; said != worth || back != worth {
			t.Errorf("%d were promised and %d came back, want %d", said, back, worth)
		}
	}
	friend := sale.Person{Name: "Ben", Mail: "ben@buyer.test"}
	t.Run("twice, and then all is returned", func(t *testing.T) {
		atGala(t, "anna")
		stale := w.Corrects(t, "anna", "one@buyer.test")
		old := w.TicketsOf(t, "anna")
		w.Corrects(t, "anna", "two@buyer.test")
		checkReissued(w, t, "anna", old)
		if err := shop.CorrectAddress(ctx, stale, "thief@buyer.test", "x"); !errors.Is(err, sql.ErrNoRows) {
			t.Errorf("a request of an ended link: %v", err)
		}
		returns(t, "anna", 5100, w.TicketsOf(t, "anna")[0].Name)
		returns(t, "anna", 5450)
	})
	t.Run("a friend keeps a ticket, and the fee stays", func(t *testing.T) {
		old := atGala(t, "cleo")
		must(t, saletest.Transfer(ctx, shop, w.Purchase(t, "cleo"), []string{old[0].Name}, "ben", friend))
		given := w.TicketsOf(t, w.Finish(t, "ben").ID)
		w.Corrects(t, "cleo", "cleo@buyer.test")
		checkReissued(w, t, "cleo", old[1:])
		w.Corrects(t, "ben", "benno@buyer.test")
		checkReissued(w, t, "ben", given)
		returns(t, "cleo", 5100)
	})
	t.Run("a visitor is inside", func(t *testing.T) {
		old := atGala(t, "dora")
		_, err := shop.Core.CheckIn(ctx, "gala", old[0].Name, client.Scan{})
		must(t, err)
		w.Corrects(t, "dora", "dora@buyer.test")
		if now := w.TicketsOf(t, "dora"); len(now) != 2 || now[0].Name != old[0].Name || now[1].Name == old[1].Name {
			t.Errorf("she had %v, and has %v", old, now)
		}
		returns(t, "dora", 5100, w.TicketsOf(t, "dora")[1].Name)
	})
	t.Run("a season is not passed on by it", func(t *testing.T) {
		old := w.TicketsOf(t, buyIn(w, t, saletest.NewSeason("emil")).ID)
		p := w.Corrects(t, "emil", "emil@buyer.test")
		checkReissued(w, t, "emil", old)
		places, err := brokenPlaces(ctx, shop, p)
		must(t, err)
		if len(places) > 0 {
			t.Errorf("passed on: %v", places)
		}
		one := w.TicketsOf(t, "emil")[0]
		must(t, saletest.Transfer(ctx, shop, p, []string{one.Name}, "fay", friend))
		w.Finish(t, "fay")
		p = w.Corrects(t, "emil", "e@buyer.test")
		places, err = brokenPlaces(ctx, shop, p)
		must(t, err)
		if !slices.Equal(places[sale.FirstLine], []string{one.Place}) {
			t.Errorf("passed on: %v", places)
		}
		p = buyIn(w, t, saletest.NewSeason("gil"))
		w.Corrects(t, "gil", "gil@buyer.test")
		returns(t, "gil", p.Captured)
	})
	t.Run("an exchange of the old link ends", func(t *testing.T) {
		buyIn(w, t, saletest.NewPurchase("hana"))
		other := saletest.NewPurchase("stranger")
		other.Request.Instead = "hana"
		must(t, shop.Start(ctx, other))
		w.Corrects(t, "hana", "hana@buyer.test")
		other = buyIn(w, t, other)
		if other.SoldAt > 0 || other.Captured > 0 || w.Finish(t, "hana").Refunded > 0 {
			t.Errorf("%+v", other)
		}
	})
	t.Run("a stranger corrects first, and staff put it right", func(t *testing.T) {
		atGala(t, "jon")
		for i := range 3 {
			w.Corrects(t, "jon", fmt.Sprintf("thief%d@buyer.test", i))
		}
		stolen, old := w.Purchase(t, "jon"), w.TicketsOf(t, "jon")
		must(t, shop.SendAgain(ctx, "jon", "jon@buyer.test", saletest.ByOlga, sale.Author{}))
		w.Finish(t, "jon")
		checkReissued(w, t, "jon", old)
		if _, err := shop.FindByLink(ctx, shop.Link("jon", stolen.Edition), 0); !errors.Is(err, sql.ErrNoRows) {
			t.Errorf("the stranger's link: %v", err)
		}
		returns(t, "jon", 2*5100+350)
	})
	t.Run("a buyer without an address keeps the printed tickets", func(t *testing.T) {
		must(t, shop.Start(ctx, saletest.NewPurchase("ida")))
		p := w.Purchase(t, "ida")
		must(t, shop.CheckoutFor(ctx, p, sale.Person{Name: "Ida"}, saletest.Cash(p), saletest.ByOlga))
		old := w.TicketsOf(t, w.Finish(t, "ida").ID)
		must(t, shop.SendAgain(ctx, "ida", "ida@buyer.test", saletest.ByOlga, sale.Author{}))
		must(t, shop.SendAgain(ctx, "ida", "Ida@buyer.test", saletest.ByOlga, sale.Author{}))
		p = w.Finish(t, "ida")
		if p.Edition != "" || !slices.Equal(old, w.TicketsOf(t, "ida")) {
			t.Errorf("%+v", p)
		}
	})
}

func TestACorrectionGivesGiftCardsNewCodes(t *testing.T) {
	w := saletest.NewWorld(t)
	w.SellGiftCards(t)
	ctx, shop := t.Context(), w.NewShop(t, http.DefaultTransport)
	live(w, t, "buys-gift-cards", "giver")
	old, err := codes.BoughtBy(ctx, w.DB, "giver")
	must(t, err)
	l := &life{World: w, t: t, id: "spender", crash: &saletest.Crash{At: "never"}, story: story{card: fakestripe.Good}}
	l.story.begin = func(ctx context.Context, s *sale.Sale, _ *sale.Purchase, id string) error {
		p := saletest.NewPurchase(id)
		p.GiftCard = old[0].ID
		return s.Start(ctx, p)
	}
	l.live()
	stale := w.Purchase(t, "giver")
	must(t, shop.SendAgain(ctx, "giver", right, saletest.ByOlga, sale.Author{}))
	w.Finish(t, "giver")
	printer := &ticket.Maker{Sale: shop, Catalog: &catalog.Catalog{Core: shop.Core, Store: w.DB}, Zone: time.UTC}
	if o, err := printer.OrderOf(ctx, stale, "en"); !errors.Is(err, sale.ErrBusy) {
		t.Errorf("a page or a mail of the old link gets the new cards: %+v %v", o, err)
	}
	owes := func(want int64) {
		t.Helper()
		sums, err := codes.List{Store: w.DB}.SumCards(ctx)
		must(t, err)
		if len(sums) != 1 || sums[0].Count != 2 || sums[0].Worth != 100_00 || sums[0].Balance != want {
			t.Errorf("%+v, want a balance of %d", sums, want)
		}
		for _, card := range old {
			if c, err := codes.Find(ctx, w.DB, card.ID); err != nil || c.IsValid() || c.Balance != 0 {
				t.Errorf("the old code: %+v %v", c, err)
			}
		}
	}
	owes(50_00)
	must(t, saletest.Refund(ctx, shop, "spender", namesOf(w.TicketsOf(t, "spender"))))
	w.Finish(t, "spender")
	owes(100_00)
	must(t, saletest.ReturnFirst(ctx, shop, w.Purchase(t, "giver")))
	if p := w.Finish(t, "giver"); p.Refunded != 50_00 {
		t.Errorf("a card that is returned gives %d back", p.Refunded)
	}
}

func TestTicketsGetNewCodesWhenACancelledEventTakesPlaceAfterAll(t *testing.T) {
	w := saletest.NewWorld(t)
	ctx, shop := t.Context(), w.NewShop(t, http.DefaultTransport)
	old := w.TicketsOf(t, buyIn(w, t, saletest.NewSeason("anna")).ID)
	event := old[0].Event
	becomes := func(state string, mails int) []sale.Ticket {
		t.Helper()
		err := saletest.PatchEvent(ctx, shop.Core, event, client.Settings{State: state})
		must(t, err, w.DB.Tx(func(tx *sql.Tx) error {
			return shop.Follow(ctx, tx, []client.Change{{Event: event, Type: client.ChangeEventChanged}})
		}))
		w.Finish(t, "anna")
		got, err := w.DB.Texts(ctx, `select mail from mails where purchase = 'anna'`)
		must(t, err)
		if len(got) != mails {
			t.Errorf("%s: the mails are %v, want %d", state, got, mails)
		}
		return w.TicketsOf(t, "anna")
	}
	becomes("cancelled", 1)
	w.Corrects(t, "anna", right)
	between := becomes("cancelled", 2)
	now := becomes("paused", 3)
	checkReissued(w, t, "anna", old)
	for _, one := range between {
		if slices.Contains(now, one) == (one.Event == event) {
			t.Errorf("only %s needs new codes once more: %v, and then %v", event, between, now)
		}
	}
	if later := becomes("on_sale", 3); !slices.Equal(later, now) || w.Purchase(t, "anna").Refunded > 0 {
		t.Errorf("%v, and then %v", now, later)
	}
}

func TestReissuedTicketsKeepTheUsesOfTheirCode(t *testing.T) {
	w := saletest.NewWorld(t)
	code := w.Code(t, "GUEST", codes.Code{Percent: codes.Whole, Uses: 2})
	c := codeCart(w, t, "anna", code, "", 4)
	c.Buys()
	for _, address := range []string{"one@buyer.test", "two@buyer.test"} {
		if p := w.Corrects(t, c.ID, address); p.Discount != 2*5000 || p.Refunded != 0 {
			t.Errorf("%+v", p)
		}
		c.HasUsed(code, 2)
	}
	c.ReturnsAt(5000)
	c.HasUsed(code, 2)
	c.ReturnsAt(0)
	c.HasUsed(code, 1)

	c.Must(w.EndCode(code))
	next := codeCart(w, t, "next", "", c.ID, 2).Buys()
	old := w.Finish(t, c.ID)
	if next.Captured != 5000 || old.Refunded != 2*5000 || len(w.TicketsOf(t, c.ID)) > 0 {
		t.Errorf("the exchange costs %d, and the old order got %d back", next.Captured, old.Refunded)
	}
	c.HasUsed(code, 1)
}
