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

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func tapping(event string, count int) func(context.Context, *sale.Sale, string) error {
	return func(ctx context.Context, s *sale.Sale, id string) error {
		return saletest.Tap(ctx, s, id, event, count)
	}
}

func init() {
	first, second := shoptest.Season[1], shoptest.Season[2]
	stories["walks-up-to-the-till"] = story{card: "cash", till: true, taps: []func(context.Context, *sale.Sale, string) error{
		tapping(first, 1), tapping(first, 2), tapping(first, saletest.RowSeats+1), tapping(second, 1),
		func(ctx context.Context, s *sale.Sale, id string) error { return s.WaiveFee(ctx, id, true, "olga") },
		holdingThree, saletest.CheckingHolds,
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
	x, err := saletest.PlanExchange(ctx, s, old, []string{tickets[0].Name})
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
	if l.crash.At == "" {
		l.act(press)
	} else if err := press(l.NewShop(l.t, http.DefaultTransport)); err != nil {
		l.t.Errorf("%s, killed at %s: %v", l.id, l.crash.At, err)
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

// The cart changes between the page's reading of it and the checkout.
func TestStaffCheckOutOnlyTheCartThatTheySaw(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	s := w.NewShop(t, http.DefaultTransport)
	must(t, saletest.Tap(ctx, s, "p1", shoptest.Event, 2))
	seen := w.Purchase(t, "p1")
	must(t, saletest.Tap(ctx, s, "p1", shoptest.Event, 3))
	for way, err := range map[string]error{
		"invoice": s.CheckoutByInvoice(ctx, seen, saletest.Ann, saletest.School, sale.Withheld, saletest.ByOlga),
		"link":    s.CheckoutFor(ctx, seen, saletest.Ann, nil, saletest.ByOlga),
	} {
		if !errors.Is(err, sale.ErrSumChanged) {
			t.Errorf("%s: %v", way, err)
		}
	}
}

func TestTheHistoryHasOnlyWaiversThatHappened(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	s := w.NewShop(t, http.DefaultTransport)
	must(t, saletest.Tap(ctx, s, "p1", shoptest.Event, 2))
	must(t, s.WaiveFee(ctx, "p1", true, "olga"))
	must(t, s.WaiveFee(ctx, "p1", true, "olga"))
	p := w.Purchase(t, "p1")
	must(t, s.CheckoutFor(ctx, p, saletest.Ann, saletest.Cash(p), saletest.ByOlga))
	_ = s.WaiveFee(ctx, "p1", false, "olga") // too late
	history, err := s.History().Of(ctx, "p1")
	must(t, err)
	history = slices.DeleteFunc(history,
		func(a orderhistory.Action) bool { return !strings.HasPrefix(string(a.What), "Booking fee") })
	if len(history) != 1 || history[0].What != "Booking fee waived" || !w.Purchase(t, "p1").Request.WaivesFee {
		t.Errorf("the history is %+v", history)
	}
}

func TestATapLeavesNoHoldOutsideItsCart(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	s := w.NewShop(t, http.DefaultTransport)
	t.Run("the shop is killed, and staff press another button", func(t *testing.T) {
		must(t, saletest.Tap(ctx, s, "p1", shoptest.Event, 1))
		killed, ended := &saletest.Crash{Call: 2, Answered: true}, make(chan struct{})
		go func() {
			defer close(ended)
			_ = saletest.Tap(ctx, w.NewShop(t, killed), "p1", shoptest.Event, 2)
		}()
		<-ended
		if path.Base(killed.At) != "holds" {
			t.Fatalf("it was killed at %s", killed.At)
		}
		must(t, saletest.Tap(ctx, s, "p1", shoptest.Event, 3))
		if held := holdsOf(t, s, "p1"); len(held) != 1 || held[0].Hold != w.Purchase(t, "p1").Hold {
			t.Errorf("%+v are held", held)
		}
	})
	t.Run("another tab sells the cart", func(t *testing.T) {
		must(t, saletest.Tap(ctx, s, "p2", shoptest.Season[0], 1))
		p := w.Purchase(t, "p2")
		late := w.NewShop(t, &before{
			"holds", func() { must(t, s.CheckoutFor(ctx, p, saletest.Ann, saletest.Cash(p), saletest.ByOlga)) },
		})
		if err := saletest.Tap(ctx, late, "p2", shoptest.Event, 2); !errors.Is(err, sale.ErrNoCart) {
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
	w, ctx := saletest.NewWorld(t), t.Context()
	s := w.NewShop(t, http.DefaultTransport)
	must(t, saletest.Tap(ctx, s, "p1", shoptest.Event, 2))
	p := w.Purchase(t, "p1")
	must(t, s.CheckoutFor(ctx, p, saletest.Ann, saletest.Cash(p), saletest.ByOlga))
	areHeld, err := s.CheckHolds(ctx, p)
	must(t, err)
	if !areHeld {
		t.Error("they are lost")
	}
}

// The till's request ends before the cart is read again. The till goes on to use the cart that it has.
func TestACartThatCannotBeReadAgainStaysAsItWas(t *testing.T) {
	w := saletest.NewWorld(t)
	s := w.NewShop(t, http.DefaultTransport)
	old := w.Purchase(t, live(w, t, "pays", "old").id)
	x, err := saletest.PlanExchange(t.Context(), s, old, nil)
	must(t, err)
	for id, change := range map[string]func(context.Context, *sale.Sale, *sale.Purchase) error{
		"comp": func(ctx context.Context, with *sale.Sale, p *sale.Purchase) error {
			return with.GiveAway(ctx, s.Core, p)
		},
		"exchange": func(ctx context.Context, with *sale.Sale, p *sale.Purchase) error {
			return with.ExchangeInCart(ctx, p, old, x)
		},
	} {
		must(t, saletest.Tap(t.Context(), s, id, shoptest.Event, 2))
		p, seen := w.Purchase(t, id), w.Purchase(t, id).Version()
		ctx, end := context.WithCancel(t.Context())
		err := change(ctx, w.NewShop(t, &before{p.Hold, end}), p)
		end()
		if !errors.Is(err, context.Canceled) || p.Version() != seen || w.Purchase(t, id).ToPay() != 0 {
			t.Errorf("%s: %v, %+v", id, err, p)
		}
	}
}

func TestACompThatFailsHalfWayLeavesTheTrueSum(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	putDates(w, t)
	s := w.NewShop(t, http.DefaultTransport)
	must(t, saletest.Tap(ctx, s, "comp", seagull, 1))
	must(t, saletest.Tap(ctx, s, "comp", tempest, 1))
	p := w.Purchase(t, "comp")
	ending, end := context.WithCancel(ctx)
	defer end()
	err := s.GiveAway(ending, w.NewShop(t, &before{p.Lines[1].Hold, end}).Core, p)
	if now := w.Purchase(t, "comp"); !errors.Is(err, context.Canceled) || now.Amount != 7850 {
		t.Errorf("the cart costs %d after %v", now.Amount, err)
	}
}
