package seatmap

import (
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

func (v *moving) scan(order ID, ticket uint32) Code {
	v.t.Helper()
	_, ans := v.ask(Request{Op: OpCheckIn, ID: order, Tickets: []uint32{ticket}})
	return ans.Code
}

// An order keeps the seat a and loses the seat b. The move then gives it b in place of a.
func TestAMoveMakesNoVoidTicketValidAgain(t *testing.T) {
	const ticketOfA, ticketOfB = 0, 1
	losses := map[string]Request{
		"cancelled": {Op: OpCancel, Tickets: []uint32{ticketOfB}},
		"split off": {Op: OpSplitOrder, Tickets: []uint32{ticketOfB}, BoxOffice: &BoxOfficeRequest{Into: ID{0xff}}},
		"replaced":  replacingIn(ID{}, Replacement{Ticket: ticketOfB, Seat: "c"}),
	}
	moves := map[string]MoveRequest{
		"named":          {Places: []Swap{{"a", "b"}}},
		"best available": {BestAvailable: true},
	}

	for lossName, loss := range losses {
		for moveName, q := range moves {
			t.Run(lossName+", "+moveName, func(t *testing.T) {
				v := movingWith(t, feature.FreshTickets, rowOf(t, "std", "a b c"))
				order := v.sell(seats("a", "b"))
				loss.ID = order
				v.ok(loss)
				if loss.Op == OpSplitOrder {
					v.ok(Request{Op: OpCancel, ID: ID{0xff}})
				}
				if loss.Op != OpChangeOrder {
					v.sell(seats("c"))
				}
				v.ok(Request{Op: OpCheckIn, ID: order, Tickets: []uint32{ticketOfA}})
				v.pause()

				q.To = rowOf(t, "std", "b c")
				v.ok(moveTo(q))
				v.check()

				place := v.ok(Request{Op: OpGetOrder, ID: order}).Places[0]
				if place.Label != "b" {
					t.Fatalf("the order has %+v", place)
				}
				if code := v.scan(order, ticketOfB); code != CodeTicketVoid {
					t.Errorf("the lost ticket gets %v", code)
				}
				if code := v.scan(order, place.Ticket); code != CodeAlreadyInside {
					t.Errorf("the guest's new ticket gets %v", code)
				}
			})
		}
	}
}

// The guest of the seat b gets another seat, and the order's other guest gets b. The first guest is then refunded.
func TestAMoveGivesNoTicketTheNameOfAnotherInItsOrder(t *testing.T) {
	const ticketOfB = 1
	for name, q := range map[string]MoveRequest{
		"a row is shifted":  {To: rowOf(t, "std", "a b c"), Places: []Swap{{"a", "b"}, {"b", "c"}}},
		"seats are swapped": {To: rowOf(t, "std", "a b c"), Places: []Swap{{"a", "b"}, {"b", "a"}}},
		"best available":    {To: rowOf(t, "std", "b c"), Places: []Swap{{"b", "c"}}, BestAvailable: true},
	} {
		v := movingWith(t, feature.FreshTickets, rowOf(t, "std", "a b c"))
		order := v.sell(seats("a", "b"))
		v.pause()
		v.ok(moveTo(q))
		v.check()

		for _, place := range v.ok(Request{Op: OpGetOrder, ID: order}).Places {
			if place.Label != "b" {
				v.ok(Request{Op: OpCancel, ID: order, Tickets: []uint32{place.Ticket}})
			}
		}
		if code := v.scan(order, ticketOfB); code != CodeTicketVoid {
			t.Errorf("%s: the refunded guest's first ticket gets %v", name, code)
		}
	}
}

func TestAMoveRenewsATicketOnlyFromItsLevel(t *testing.T) {
	for level, want := range map[uint8]Code{feature.FreshTickets - 1: CodeOK, feature.FreshTickets: CodeTicketVoid} {
		v := movingWith(t, level, rowOf(t, "std", "a b"))
		order := v.sell(seats("a"))
		v.pause()
		v.ok(moveTo(MoveRequest{To: v.m.plan, Places: []Swap{{"a", "b"}}}))
		v.ok(moveTo(MoveRequest{To: v.m.plan, Places: []Swap{{"b", "a"}}}))
		v.check()

		if code := v.scan(order, 0); code != want {
			t.Errorf("at level %d, the first ticket gets %v, want %v", level, code, want)
		}
	}
}

func TestAMoveThatNamesASeatAsItselfKeepsItsTicket(t *testing.T) {
	v := movingWith(t, feature.FreshTickets, rowOf(t, "std", "a b"))
	order := v.sell(seats("a"))
	v.pause()
	for range 2 { // the first move puts the ticket into the order's history
		v.ok(moveTo(MoveRequest{To: v.m.plan, Places: []Swap{{"a", "a"}}}))
	}

	if code := v.scan(order, 0); code != CodeOK {
		t.Errorf("the ticket gets %v", code)
	}
}
