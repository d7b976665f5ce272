package sale

import (
	"context"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/httpapi/client"
)

// This file plans other seats for sold tickets, which staff may give them at the same price. planSeats completes the
// Plan, the preview of the change (change_plan.go). pl.Request.To has the wanted seats, and pl.Becomes gets each ticket
// as it will be, both by the tickets' names. A reason against the change is no error: pl.refuse notes it in the plan.
// change_seat_moves.go carries the plan out.

// Reasons why a plan for other seats is refused, besides the core's refusals of an unknown or taken seat.
var (
	ErrNoSeat  = i18n.NewText("Only a ticket for a single seat can get another seat. Exchange it instead.")
	ErrOwnSeat = i18n.NewText("Another ticket of this order has that seat, or is to get it. Choose a free seat. " +
		"People of one order can trade seats without any change.")
	ErrGuestIn = i18n.NewText("A guest who is inside can be moved once all nodes are upgraded.")
	// ErrEndedSeat refuses a seat that another ticket of the order has had: see [Sale.MayTakeSeat].
	ErrEndedSeat = i18n.NewText("Another ticket of this order once had the new seat, and its old code would be " +
		"valid again. Use Exchange instead, which makes a new order.")
)

// ErrPartlyMoved says that a refused change of seats could not be taken back. At("") makes the text a refusal that is
// about no single field of the form.
var ErrPartlyMoved = i18n.NewText("Only some of the seats were changed. Open the order to see its seats.").At("")

// planSeats notes the new seats of the plan's tickets in pl.Becomes. A ticket that has its seat already leaves the
// plan, unless that seat is to become a regular seat, which a subscription keeps when it is renewed.
func (s *Sale) planSeats(ctx context.Context, pl *Plan) error {
	// Check each new seat. A ticket keeps its price, and so also what a promo code has taken off it.
	for i, t := range pl.Tickets {
		next := t
		next.Place = pl.Request.To[t.Name]
		switch {
		case t.Kind != "seat":
			pl.refuse(ErrNoSeat, t)
		case next.Place != t.Place:
			if err := s.findSeat(ctx, pl, i, &next); err != nil {
				return err
			}
		}

		pl.Becomes[t.Name] = next
		pl.discounts[t.Name] = pl.soldIn(t).discountOf(client.Place{
			Ticket: t.Name, Seat: t.Place, Category: t.Category, Type: t.Type, Price: t.Price,
		})
	}

	// Below replaceLevel a move ends the old ticket, and the new ticket would lack its check-in.
	moving := where(pl.Tickets, pl.moves)
	if !pl.canReplace {
		inside, err := s.scannedOf(ctx, pl, moving, stillInside)
		if err != nil {
			return err
		}
		pl.refuseIf(ErrGuestIn, among(inside))
	}

	// Only the tickets that move stay in the plan, unless the request is about regular seats.
	if pl.Request.AreRegular {
		return s.planRegular(ctx, pl)
	}
	if len(moving) == 0 {
		pl.refuseIf(ErrNothingNew, among(pl.Tickets))
	}
	pl.Tickets = moving
	return nil
}

// moves reports whether the plan gives a ticket another seat.
func (pl *Plan) moves(t Ticket) bool { return pl.Becomes[t.Name].Place != t.Place }

// findSeat looks up the new seat of the plan's i-th ticket. next comes with the seat's label as staff have given it,
// and gets the core's label and the seat's category. If the ticket cannot have that seat, findSeat notes the reason in
// the plan. Whether an allotment allows the seat is left to the core.
func (s *Sale) findSeat(ctx context.Context, pl *Plan, i int, next *Ticket) error {
	t := pl.Tickets[i]
	refuse := func(status int, code string) {
		pl.refuse(&client.Problem{Status: status, Code: code, Seats: []string{next.Place}}, t)
	}

	seat, err := s.Core.Seat(ctx, t.Event, next.Place, client.Strong())
	if err != nil && !IsRefusal(err) {
		return err
	}
	if IsRefusal(err) || seat.Seat == "" {
		refuse(http.StatusNotFound, client.CodeUnknownSeat)
		return nil
	}
	next.Place = seat.Seat
	next.Category = seat.Category

	// If another ticket of this order once had the seat, that ticket's barcode would become valid again.
	mayTake, err := s.MayTakeSeat(ctx, pl.orderOf(t.Name), t.Name, next.Place)
	if err != nil {
		return err
	}

	// The seat must be free by the time that this ticket moves. The first reason against it is noted.
	isThere := func(other Ticket) bool { return other.Event == t.Event && other.Place == next.Place }
	goesThere := func(other Ticket) bool { return isThere(pl.Becomes[other.Name]) }
	isVacated := pl.isVacated(i, next.Place)
	isPlannedForOther := slices.ContainsFunc(pl.Tickets[:i], goesThere)
	isKeptByOther := !isVacated && slices.ContainsFunc(pl.valid, isThere)
	switch {
	case isPlannedForOther, isKeptByOther:
		pl.refuse(ErrOwnSeat, t)
	case !isVacated && (seat.State == "held" || seat.State == "sold"):
		refuse(http.StatusConflict, client.CodeSeatUnavailable)
	case !mayTake:
		pl.refuse(ErrEndedSeat, t)
	}
	return nil
}

// isVacated reports whether a seat will be free by the time that the plan's i-th ticket moves. That is so if an earlier
// ticket of the plan has it now, and belongs to another order, since the orders are changed one after the other. For
// example, if the first order moves from seat 5 to seat 6, the second can move from seat 4 to seat 5.
func (pl *Plan) isVacated(i int, seat string) bool {
	t := pl.Tickets[i]
	return slices.ContainsFunc(pl.Tickets[:i], func(other Ticket) bool {
		return other.Event == t.Event && other.Place == seat && orderIn(other.Name) != orderIn(t.Name)
	})
}
