package sale_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// These times count from a checkout, whose hold lasts a few minutes.
const (
	justLate = 20 * time.Minute
	veryLate = time.Hour
)

// lateFair is a fair whose cluster's clock can jump. Its event "tour" has live prices, and begins at 50.00.
type lateFair struct {
	*saletest.Fair
	pass func(time.Duration)
}

func newLateFair(t *testing.T) *lateFair {
	node, pass := shoptest.StartNodeWithClock(t)
	f := &lateFair{saletest.NewFairIn(t, saletest.NewWorldAt(t, node)), pass}
	_, err := f.Sale.Core.PutEvent(t.Context(), "tour", client.Settings{
		Chart: "hall", Currency: "CHF", State: "on_sale", LivePrices: new(true), Prices: map[string]int64{"1": 5000},
		StartsAt: new(time.Now().AddDate(0, 1, 0)), TicketTypes: adultsAndChildren,
	})
	must(t, err)
	return f
}

func (f *lateFair) setsPrice(price int64) {
	settings := client.Settings{Prices: map[string]int64{"1": price}}
	must(f.T, saletest.PatchEvent(f.T.Context(), f.Sale.Core, "tour", settings))
}

// opensRoom puts a queue with a limit of two places before the tour.
func (f *lateFair) opensRoom() {
	_, err := f.Sale.Core.PutRoom(f.T.Context(), "tour", client.RoomSettings{Mode: "fifo", MaxPlacesPerBuyer: 2})
	must(f.T, err)
}

func (f *lateFair) checksOut(id string, lines ...*sale.Line) *saletest.Counter {
	c := f.Start(saletest.WithLines(id, lines...))
	c.Must(c.Checkout(f.T.Context(), id, saletest.Ann))
	c.End(f.T, c.Sale, id, sale.Pay)
	return c
}

// atTill holds places of the tour as staff do, past its room.
func (f *lateFair) atTill(id string, places int) *saletest.Counter {
	l := saletest.BestOf("tour", places)
	l.Override = true
	return f.StaffCart(f.T, id, l)
}

func TestALatePaymentEndsWithTicketsAtItsPriceOrWithoutACharge(t *testing.T) {
	for name, test := range map[string]struct {
		late   time.Duration
		price  int64
		isSold bool
	}{
		"just late and dearer":  {justLate, 9000, true},
		"very late and cheaper": {veryLate, 4000, true},
		"very late and dearer":  {veryLate, 9000, false},
	} {
		t.Run(name, func(t *testing.T) {
			f := newLateFair(t)
			c := f.checksOut("p", saletest.BestOf(shoptest.Event, 1), saletest.BestOf("tour", 2))
			f.setsPrice(test.price)
			f.pass(test.late)
			c.Pays(fakestripe.Good)

			if test.isSold {
				f.Has(c, 3, 15000, 0, "")
			} else {
				c.IsUndone(client.CodeHoldExpired) // also the other event's order, which was made first
			}
		})
	}
}

func TestADebitThatArrivesAfterARiseIsRefunded(t *testing.T) {
	f := newLateFair(t)
	c := f.checksOut("p", saletest.BestOf("tour", 2)).Pays(fakestripe.Slow)
	f.setsPrice(9000)
	f.pass(veryLate)
	f.Bank.Pass(30)
	c.TriesAgain()

	p := c.Finish(t, c.ID)
	c.Has("refund_pending 10000", 10000)
	if p.SoldAt > 0 || p.Reason != client.CodeHoldExpired || c.Mails(sale.MailRefunded) != 1 {
		t.Errorf("the purchase is %s %q, and was sold at %d", p.Step, p.Reason, p.SoldAt)
	}
}

func TestAPaymentKeepsItsOrderAlthoughItsAnswerWasLost(t *testing.T) {
	f := newLateFair(t)
	c := f.checksOut("p", saletest.BestOf("tour", 3))
	_, err := c.Core.Confirm(t.Context(), "tour", client.ConfirmRequest{Hold: c.Now().Hold, Reference: c.ID})
	c.Must(err)

	f.setsPrice(9000)
	f.opensRoom()
	f.pass(veryLate)
	f.Has(c.Pays(fakestripe.Good), 3, 15000, 0, "")
}

func TestALatePaymentAboveARoomsLimitIsNotTaken(t *testing.T) {
	f := newLateFair(t)
	within, above := f.checksOut("within", saletest.BestOf("tour", 2)), f.checksOut("above", saletest.BestOf("tour", 3))
	f.opensRoom()
	f.pass(justLate)

	f.Has(within.Pays(fakestripe.Good), 2, 10000, 0, "")
	above.Pays(fakestripe.Good).IsUndone(sale.ReasonLateOverLimit)
}

func TestALateLinkFromStaffIsFreeOfARoomsLimit(t *testing.T) {
	f := newLateFair(t)
	f.opensRoom()
	withLink := func(id string) *saletest.Counter {
		c := f.atTill(id, 3)
		c.Must(c.CheckoutFor(t.Context(), c.Now(), saletest.Ann, nil, saletest.ByOlga))
		c.End(t, c.Sale, id, sale.Pay)
		return c
	}
	inTime, late, withoutRole := withLink("in-time"), withLink("late"), withLink("seller")

	// A shop whose key has only the role seller still sells what is held, and refunds what is above the limit.
	seller := f.NewShop(t, meddler(func(r *http.Request) *http.Response {
		if !asksForOverride(t, r) {
			return nil
		}

		answer := httptest.NewRecorder()
		answer.Header().Set("Content-Type", "application/problem+json")
		answer.WriteHeader(http.StatusForbidden)
		_, _ = answer.WriteString(`{"code": "not_allowed"}`)
		return answer.Result()
	}))
	inTime.Sale, withoutRole.Sale = seller, seller
	f.Has(inTime.Pays(fakestripe.Good), 3, 15000, 0, "")

	f.pass(justLate)
	f.Has(late.Pays(fakestripe.Good), 3, 15000, 0, "")
	withoutRole.Pays(fakestripe.Good).IsUndone(sale.ReasonLateOverLimit)
}

func TestALateLinkFromStaffSellsNoDraft(t *testing.T) {
	f := newLateFair(t)
	f.opensRoom()
	c := f.atTill("p", 3)
	c.Must(c.CheckoutFor(t.Context(), c.Now(), saletest.Ann, nil, saletest.ByOlga))
	c.End(t, c.Sale, c.ID, sale.Pay)

	f.pass(justLate)
	c.Must(saletest.PatchEvent(t.Context(), f.Sale.Core, "tour", client.Settings{State: "draft"}))
	c.Pays(fakestripe.Good).IsUndone(client.CodeNotOnSale)
}

// The refusal of the plain confirmation is final for its key, and must not end a step that is repeated.
func TestALateLinkFromStaffIsSoldOnceAfterAnInterruption(t *testing.T) {
	for name, isMade := range map[string]bool{"before the override": false, "after the override": true} {
		t.Run(name, func(t *testing.T) {
			f := newLateFair(t)
			f.opensRoom()
			c := f.atTill("p", 3)
			c.Must(c.CheckoutFor(t.Context(), c.Now(), saletest.Ann, nil, saletest.ByOlga))
			c.End(t, c.Sale, c.ID, sale.Pay)
			f.pass(justLate)

			var overrides atomic.Int32
			c.Sale = f.NewShop(t, meddler(func(r *http.Request) *http.Response {
				if !asksForOverride(t, r) || overrides.Add(1) > 1 {
					return nil
				}
				if isMade {
					lost, err := http.DefaultTransport.RoundTrip(r)
					must(t, err)
					must(t, lost.Body.Close())
				}

				// The client does not repeat this call, so the step begins again.
				return &http.Response{StatusCode: http.StatusTeapot, Body: http.NoBody, Request: r}
			}))

			f.Has(c.Pays(fakestripe.Good), 3, 15000, 0, "")
			if overrides.Load() == 0 {
				t.Error("no override was cut short")
			}
		})
	}
}

func asksForOverride(t *testing.T, r *http.Request) bool {
	if r.GetBody == nil {
		return false
	}

	body, err := r.GetBody()
	must(t, err)
	var request struct{ Override bool }
	_ = json.NewDecoder(body).Decode(&request) // the provider's requests are no JSON
	return request.Override
}

func TestAReservationKeepsItsPriceAndSizeBehindARoom(t *testing.T) {
	f := newLateFair(t)
	f.opensRoom()
	c := f.atTill("caller", 7)
	c.Must(c.Reserve(t.Context(), c.Now(), saletest.Ann, 0, saletest.ByOlga))
	seats := c.Kept()
	three := c.SplitsOff(3)
	three.PaysCash()

	f.setsPrice(9000)
	f.pass(3 * 24 * time.Hour) // no shop has run, so the hold has expired
	c.TriesAgain()
	keepsPlaces(c, seats[3:])
	c.PaysCash()
	if p := c.Now(); p.SoldAt == 0 || p.Amount != 4*5000 {
		t.Errorf("the reservation is %s %q, and costs %d", p.Step, p.Reason, p.Amount)
	}
}

func TestTicketsAboveARoomsLimitCanStillBeChanged(t *testing.T) {
	f := newLateFair(t)
	l := &sale.Line{ID: "0", Event: "tour"}
	l.Seats = []string{"A-1-1", "A-1-2", "A-1-3", "A-1-4", "A-1-5"}
	c := f.checksOut("p", l).Pays(fakestripe.Good)
	f.opensRoom()

	var three []string
	for _, seat := range l.Seats[:3] {
		three = append(three, c.TicketFor("tour", seat).Name)
	}
	c.Must(saletest.Transfer(t.Context(), c.Sale, c.Now(), three, "friend", saletest.Ann))
	c.Finish(t, "friend")

	c.Reseats("tour", "A-1-4>A-2-1")
	c.Grants(c.RequestTo(sale.ToTicketType, "tour", "A-1-5>child"))
	f.Corrects(t, c.ID, "right@buyer.test")
	f.Has(c, 2, 25000, 3500, "")
	if got := f.TicketsOf(t, "friend"); len(got) != 3 {
		t.Errorf("the friend has %v", got)
	}
}

func TestAGuestChangesACartWithThePassOfAnInvitation(t *testing.T) {
	f, ctx := newLateFair(t), t.Context()
	core := f.Sale.Core
	_, err := core.PutRoom(ctx, "tour", client.RoomSettings{
		Mode: "fifo", Join: "invitation", MaxPlacesPerBuyer: 2, StaySeconds: 60, IdleSeconds: 60,
	})
	must(t, err)

	// As in the shop's own invitations, the pass names the guest, and the hold names the purchase.
	invited, err := core.Invite(ctx, "tour", client.InviteRequest{Lane: "public", Buyer: "guest", AnyBuyer: true})
	must(t, err)
	visitor, err := core.JoinRoom(ctx, "tour", client.JoinRequest{Buyer: "guest", Invitation: invited.Invitation})
	must(t, err)

	l := &sale.Line{ID: "0", Event: "tour"}
	l.Seats = []string{"A-1-1", "A-1-2"}
	poll.For(t, "the guest to be let in", func() bool {
		inside, err := core.EnterRoom(ctx, "tour", visitor.Token)
		if err == nil {
			l.Pass = inside.Pass
		}
		return err == nil
	})

	c := f.Start(saletest.WithLines("p", l))
	becomes := func(seat string, total int64) {
		t.Helper()
		c.Must(c.EditCart(ctx, c.ID, sale.CartEdit{Types: []client.SeatTicket{{Seat: seat, Type: "child"}}}))
		if p := c.Now(); p.Step != sale.Cart || p.Amount != total {
			t.Fatalf("the purchase is %s %q, and costs %d, want %d", p.Step, p.Reason, p.Amount, total)
		}
	}
	becomes("A-1-1", 6500)
	f.pass(90 * time.Second) // the stay is over, and the hold is not
	becomes("A-1-2", 3000)
	c.Buys()
	f.Has(c, 2, 3000, 0, "")
}

func TestAnOrderWithAFullHistoryCanBePassedOnAndRefunded(t *testing.T) {
	const maxOrderSize = 4_000 // the cluster's limit

	const places = 50
	f, ctx := newLateFair(t), t.Context()
	c := f.atTill("p", places).PaysCash()
	all := f.TicketsOf(t, c.ID)

	for i := range maxOrderSize/places - 1 {
		var replace []client.Replacement
		for _, ticket := range all {
			other := client.Replacement{Ticket: ticket.Name, Type: adultsAndChildren[1-i%2].Key, Price: &ticket.Price}
			replace = append(replace, other)
		}
		_, err := c.Core.ChangeOrder(ctx, "tour", c.Now().Hold, client.OrderChangeRequest{Replace: replace, Override: true})
		c.Must(err)
	}

	move := all[0].Place + ">A-40-1"
	_, err := c.Accept(ctx, c.Now(), c.RequestTo(sale.ToOtherSeats, "tour", move), sale.Consent{})
	if err == nil || !strings.Contains(err.Error(), "use Exchange or Transfer") {
		t.Fatalf("another seat gets %v", err)
	}

	c.Grants(refundOf(all[1]))
	c.Scans(all[1], client.CodeTicketVoid)
	c.Must(saletest.Transfer(ctx, c.Sale, c.Now(), []string{all[0].Name}, "friend", saletest.Ann))
	c.Finish(t, "friend")
	friend := *c
	friend.ID = "friend"
	friend.Reseats("tour", move)
}
