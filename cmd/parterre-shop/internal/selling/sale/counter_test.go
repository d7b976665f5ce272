package sale_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// tap gives a cart at the till so many neighbouring seats of an event. It changes nothing if the cart has them, as a
// form that is sent again does.
func tap(ctx context.Context, s *sale.Sale, id, event string, count int) error {
	p, err := s.Find(ctx, id)
	if errors.Is(err, sale.ErrNotFound) {
		p, err = &sale.Purchase{ID: id, Language: "en"}, nil
	}
	var old []*sale.Line
	for _, l := range p.Lines {
		if l.Event == event && l.Count() == count {
			return err
		} else if l.Event == event {
			old = append(old, l)
		}
	}
	l := &sale.Line{ID: fmt.Sprintf("%s%x%d", p.Version(), event, count), Event: event}
	l.BestAvailable = &client.BestAvailable{Quantity: count, Together: "require"}
	if err == nil {
		err = s.Rechoose(ctx, s.Core, p, old, l)
	}
	if client.CodeOf(err) == client.CodeNotEnoughSeats && count > rowSeats {
		return nil
	}
	return err
}

// rowSeats is the length of the hall's rows.
const rowSeats = 50

func tapping(event string, count int) func(context.Context, *sale.Sale, string) error {
	return func(ctx context.Context, s *sale.Sale, id string) error { return tap(ctx, s, id, event, count) }
}

func checkingHolds(ctx context.Context, s *sale.Sale, id string) error {
	p, err := s.Find(ctx, id)
	if err != nil {
		return err
	}
	if areHeld, err := s.CheckHolds(ctx, p); err != nil || areHeld {
		return err
	}
	return errors.New("the cart has lost places")
}

func init() {
	first, second := shoptest.Season[1], shoptest.Season[2]
	stories["walks-up-to-the-till"] = story{card: "cash", till: true, taps: []func(context.Context, *sale.Sale, string) error{
		tapping(first, 1), tapping(first, 2), tapping(first, rowSeats+1), tapping(second, 1),
		func(ctx context.Context, s *sale.Sale, id string) error { return s.WaiveFee(ctx, id, true, "olga") },
		holdingThree, checkingHolds,
	}}
	stories["pays-a-difference-at-the-till"] = story{
		card: "cash", till: true, had: "pays", outcome: "1 for 10000, 2 for 0",
		taps: []func(context.Context, *sale.Sale, string) error{tapping(first, 1), exchangingOne, tapping(first, 2)},
	}
	stories["gets-a-difference-at-the-till"] = story{
		card: "cash", till: true, had: "pays", outcome: "1 for 9000, 1 for 0",
		taps: []func(context.Context, *sale.Sale, string) error{tapping(second, 1), exchangingOne},
	}
}

// exchangingOne brings a ticket of the story's earlier purchase into the cart.
func exchangingOne(ctx context.Context, s *sale.Sale, id string) error {
	old, err := s.Find(ctx, id+"-1")
	if err != nil {
		return err
	}
	tickets, err := s.Tickets(ctx, old)
	if err != nil || len(tickets) == 0 {
		return err
	}
	x, err := s.PlanExchange(ctx, old, []string{tickets[0].Name})
	if err != nil {
		return err
	}
	return s.ExchangeInCart(ctx, &sale.Purchase{ID: id}, old, x)
}

// tapNext presses the story's next button. After a kill the till sends the same form again, within seconds: so the core
// still knows its keys.
func (l *life) tapNext() {
	press := func(s *sale.Sale) error {
		err := l.story.taps[l.tapped](l.t.Context(), s, l.id)
		l.tapped++
		return err
	}
	if l.crash.at == "" {
		l.act(press)
	} else if err := press(l.shop(l.t, http.DefaultTransport)); err != nil {
		l.t.Errorf("%s, killed at %s: %v", l.id, l.crash.at, err)
	}
}

// holdingThree checks that the taps have left the cart's three seats held, and no others.
func holdingThree(ctx context.Context, s *sale.Sale, id string) error {
	held := 0
	for _, event := range shoptest.Season {
		page, err := s.Core.Holds(ctx, event, client.ListQuery{Buyer: id}, client.Strong())
		if err != nil {
			return err
		}
		for i := range page.Holds {
			held += len(page.Holds[i].Places)
		}
	}
	if p, err := s.Find(ctx, id); err != nil || held != 3 || p.PlaceCount() != 3 {
		return fmt.Errorf("%d seats are held, and the cart has %d: %v", held, p.PlaceCount(), err)
	}
	return nil
}

// atTheTill fills a cart tap by tap, while a gift card follows its total, and checks it out.
func (m *storm) atTheTill() bool {
	id := m.newID()
	change := func(do func(*sale.Sale) error) {
		m.insist(func(s *sale.Sale) error {
			m.work()
			return do(s)
		})
		must(m.t, m.s.FitGiftCards(id, "", "olga"))
	}
	for i := range 2 + m.IntN(4) {
		event, count := pick(m, "opera", "play", "talk"), pick(m, 1, 2, 3, 1, 2, 3, rowSeats+1)
		if i == 0 {
			count = 2
		}
		change(func(s *sale.Sale) error { return tap(m.ctx, s, id, event, count) })
		card, err := codes.Find(m.ctx, m.store, m.giftCard(`balance > 0`))
		must(m.t, err)
		switch dice := m.IntN(8); {
		case dice == 0:
			change(func(s *sale.Sale) error { return s.WaiveFee(m.ctx, id, true, "olga") })
		case dice == 1:
			change(func(s *sale.Sale) error { return s.UseCode(m.ctx, m.find(m.t, id), codes.IDOf(m.store.Keys, "FIFTH")) })
		case dice < 4 && card != nil:
			change(func(s *sale.Sale) error { return s.PayByGiftCard(id, card.Text, "olga") })
		case dice == 4:
			must(m.t, m.s.FitGiftCards(id, pick(m, m.find(m.t, id).Payments.GiftShares()...).Till, "olga"))
		}
	}
	if left := m.find(m.t, id).ToPay(); left < 0 {
		m.t.Errorf("%s: gift cards have paid %d too much", id, -left)
	}
	m.insist(func(s *sale.Sale) error { return checkingHolds(m.ctx, s, id) })
	return m.checkOut(id)
}

// The cart changes between the page's reading of it and the checkout.
func TestStaffCheckOutOnlyTheCartThatTheySaw(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	s := w.shop(t, http.DefaultTransport)
	must(t, tap(ctx, s, "p1", shoptest.Event, 2))
	seen := w.find(t, "p1")
	must(t, tap(ctx, s, "p1", shoptest.Event, 3))
	for way, err := range map[string]error{
		"invoice": s.CheckoutByInvoice(ctx, seen, ann, school, sale.Withheld, byOlga),
		"link":    s.CheckoutFor(ctx, seen, ann, nil, byOlga),
	} {
		if !errors.Is(err, sale.ErrSumChanged) {
			t.Errorf("%s: %v", way, err)
		}
	}
}

func TestTheHistoryHasOnlyWaiversThatHappened(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	s := w.shop(t, http.DefaultTransport)
	must(t, tap(ctx, s, "p1", shoptest.Event, 2))
	must(t, s.WaiveFee(ctx, "p1", true, "olga"))
	must(t, s.WaiveFee(ctx, "p1", true, "olga"))
	p := w.find(t, "p1")
	must(t, s.CheckoutFor(ctx, p, ann, cash(p), byOlga))
	_ = s.WaiveFee(ctx, "p1", false, "olga") // too late
	history, err := s.History().Of(ctx, "p1")
	must(t, err)
	history = slices.DeleteFunc(history, func(a orderhistory.Action) bool { return !strings.HasPrefix(string(a.What), "Booking fee") })
	if len(history) != 1 || history[0].What != "Booking fee waived" || !w.find(t, "p1").Request.WaivesFee {
		t.Errorf("the history is %+v", history)
	}
}

func TestATapLeavesNoHoldOutsideItsCart(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	s := w.shop(t, http.DefaultTransport)
	t.Run("the shop is killed, and staff press another button", func(t *testing.T) {
		must(t, tap(ctx, s, "p1", shoptest.Event, 1))
		killed, ended := &crash{n: 2, answered: true}, make(chan struct{})
		go func() {
			defer close(ended)
			_ = tap(ctx, w.shop(t, killed), "p1", shoptest.Event, 2)
		}()
		if <-ended; path.Base(killed.at) != "holds" {
			t.Fatalf("it was killed at %s", killed.at)
		}
		must(t, tap(ctx, s, "p1", shoptest.Event, 3))
		if held := holdsOf(t, s, "p1"); len(held) != 1 || held[0].Hold != w.find(t, "p1").Hold {
			t.Errorf("%+v are held", held)
		}
	})
	t.Run("another tab sells the cart", func(t *testing.T) {
		must(t, tap(ctx, s, "p2", shoptest.Season[0], 1))
		p := w.find(t, "p2")
		late := w.shop(t, &before{"holds", func() { must(t, s.CheckoutFor(ctx, p, ann, cash(p), byOlga)) }})
		if err := tap(ctx, late, "p2", shoptest.Event, 2); !errors.Is(err, sale.ErrNoCart) {
			t.Error(err)
		}
		if held := holdsOf(t, s, "p2"); len(held) > 0 {
			t.Errorf("%+v are held", held)
		}
	})
}

func holdsOf(t *testing.T, s *sale.Sale, buyer string) []client.Hold {
	t.Helper()
	page, err := s.Core.Holds(t.Context(), shoptest.Event, client.ListQuery{Buyer: buyer}, client.Strong())
	must(t, err)
	return page.Holds
}

// Cash is sent twice, and the first request sells the cart that the second one has read. Staff must not be told to hand
// the money back.
func TestSoldSeatsAreNotLost(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	s := w.shop(t, http.DefaultTransport)
	must(t, tap(ctx, s, "p1", shoptest.Event, 2))
	p := w.find(t, "p1")
	must(t, s.CheckoutFor(ctx, p, ann, cash(p), byOlga))
	if areHeld, err := s.CheckHolds(ctx, p); !areHeld {
		t.Error("they are lost:", err)
	}
}

// The till's request ends before the cart is read again. The till goes on to use the cart that it has.
func TestACartThatCannotBeReadAgainStaysAsItWas(t *testing.T) {
	w := newWorld(t)
	s := w.shop(t, http.DefaultTransport)
	old := w.find(t, w.live(t, "pays", "old").id)
	x, err := s.PlanExchange(t.Context(), old, nil)
	must(t, err)
	for id, change := range map[string]func(context.Context, *sale.Sale, *sale.Purchase) error{
		"comp": func(ctx context.Context, with *sale.Sale, p *sale.Purchase) error {
			return with.GiveAway(ctx, s.Core, p)
		},
		"exchange": func(ctx context.Context, with *sale.Sale, p *sale.Purchase) error {
			return with.ExchangeInCart(ctx, p, old, x)
		},
	} {
		must(t, tap(t.Context(), s, id, shoptest.Event, 2))
		p, seen := w.find(t, id), w.find(t, id).Version()
		ctx, end := context.WithCancel(t.Context())
		err := change(ctx, w.shop(t, &before{p.Hold, end}), p)
		if end(); !errors.Is(err, context.Canceled) || p.Version() != seen || w.find(t, id).ToPay() != 0 {
			t.Errorf("%s: %v, %+v", id, err, p)
		}
	}
}

func TestACompThatFailsHalfWayLeavesTheTrueSum(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.putDates(t)
	s := w.shop(t, http.DefaultTransport)
	must(t, tap(ctx, s, "comp", seagull, 1))
	must(t, tap(ctx, s, "comp", tempest, 1))
	p := w.find(t, "comp")
	ending, end := context.WithCancel(ctx)
	defer end()
	err := s.GiveAway(ending, w.shop(t, &before{p.Lines[1].Hold, end}).Core, p)
	if now := w.find(t, "comp"); !errors.Is(err, context.Canceled) || now.Amount != 7850 {
		t.Errorf("the cart costs %d after %v", now.Amount, err)
	}
}
