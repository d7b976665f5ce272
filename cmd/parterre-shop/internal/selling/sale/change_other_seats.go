package sale

import (
	"context"
	"crypto/rand"
	"maps"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file lets staff give sold tickets other seats, at the same price. The work has three parts:
//
//  1. planSeats completes the Plan, the preview of the change (change_plan.go). pl.Request.To has the wanted seats, and
//     pl.Becomes gets each ticket as it will be, both by the tickets' names. A reason against the change is no error:
//     pl.refuse notes it in the plan.
//  2. When staff accept the plan, seatMoves turns it into one seatMove for each order. change_intent.go stores those in
//     the purchase, and then calls moveSeats, which sends them to the core one by one.
//  3. If that is interrupted, a worker reads the stored moves (completeIntent). isMadeIn tells it which orders have
//     moved. If any has, it sends the other moves.
//
// From the feature level replaceLevel on, the core replaces a ticket's seat. Below it, the shop removes the old seat
// and adds the new one. Either way a ticket's name changes with its seat. So its "first name", with which it was sold,
// is noted in its metadata.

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
	isVacated := pl.isVacated(i, next.Place)
	isThere := func(other Ticket) bool { return other.Event == t.Event && other.Place == next.Place }
	switch {
	case slices.ContainsFunc(pl.Tickets[:i], func(other Ticket) bool { return isThere(pl.Becomes[other.Name]) }):
		pl.refuse(ErrOwnSeat, t) // an earlier ticket of the plan is to get the seat
	case !isVacated && slices.ContainsFunc(pl.valid, isThere): // another ticket of the purchase has it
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

// seatMove gives tickets of one order other seats. Part names that order. It implements orderChange (change_intent.go).
type seatMove struct {
	Part
	Version    uint32            `json:"version"` // of the order, as the plan has read it
	Removed    int               `json:"removed"` // how many places the order had lost at that version
	Seats      map[string]string `json:"seats"`   // the new seats by the present ones
	First      map[string]string `json:"first"`   // the tickets' first names, by their present and their new seats
	Allotments []string          `json:"allotments,omitempty"`
	CanReplace bool              `json:"can_replace,omitempty"` // the cluster had replaceLevel when the plan was made
}

// moveSeats sends the moves, and tries to make all of them or none. The core changes one order at a time. So if there
// are several orders, trySeats first checks that all new seats can be held. If another buyer gets one of them in the
// next moment, moveBack gives the earlier orders their seats back.
//
// Two errors say that only some orders may have moved: errUnfinished and ErrPartlyMoved.
func (pl *Plan) moveSeats(ctx context.Context, core *client.Client, all []seatMove) error {
	if len(all) > 1 {
		if err := pl.trySeats(ctx, core); err != nil {
			return err
		}
	}

	var moved []*client.Order
	for _, m := range all {
		o, err := m.send(ctx, core, pl.orderOf(m.Hold+"-")) // the names of an order's tickets begin like this
		switch {
		case err == nil:
			moved = append(moved, o)
		case len(moved) > 0 && !isDenied(err):
			// The core has not refused, so this order may have moved, too. Nothing is taken back: the worker that
			// settles the purchase finishes the change.
			return errUnfinished
		default: // the core has refused, or this is the first order, and moveBack has nothing to do
			if backErr := moveBack(ctx, core, all, moved); backErr != nil {
				return backErr
			}
			return err
		}
	}
	return nil
}

// moveBack gives the moved orders their old seats again. moved[i] is the order after the move all[i]. The last order
// goes first, since it may have taken a seat that an earlier order gave up.
func moveBack(ctx context.Context, core *client.Client, all []seatMove, moved []*client.Order) error {
	for i, o := range slices.Backward(moved) {
		back := all[i]
		back.Version = o.Version
		back.Seats = map[string]string{}
		for from, to := range all[i].Seats {
			back.Seats[to] = from
		}

		if _, err := back.send(ctx, core, o); err != nil {
			return ErrPartlyMoved
		}
	}
	return nil
}

// seatMoves returns the plan's moves, one for each order.
func (pl *Plan) seatMoves() (all []seatMove) {
	for _, t := range where(pl.Tickets, pl.moves) {
		o := pl.orderOf(t.Name)
		// The tickets come order by order, so a new move begins whenever the order differs from the last move's.
		if part := (Part{o.Event, o.Order}); len(all) == 0 || all[len(all)-1].Part != part {
			all = append(all, seatMove{
				Part: part, Version: o.Version, Removed: len(o.Removed),
				Seats: map[string]string{}, First: map[string]string{},
				Allotments: pl.Request.Allotments, CanReplace: pl.canReplace,
			})
		}

		m := all[len(all)-1] // a copy, which shares the maps
		seat := pl.Becomes[t.Name].Place
		first := pl.firstNameOf(t)
		m.Seats[t.Place] = seat
		m.First[t.Place] = first
		m.First[seat] = first
	}
	return all
}

// trySeats checks that the new seats can be had, by holding them and releasing them at once. It leaves out the seats
// that the plan itself vacates.
func (pl *Plan) trySeats(ctx context.Context, core *client.Client) error {
	byEvent := map[string][]string{}
	for i, t := range pl.Tickets {
		if seat := pl.Becomes[t.Name].Place; pl.moves(t) && !pl.isVacated(i, seat) {
			byEvent[t.Event] = append(byEvent[t.Event], seat)
		}
	}

	for event, seats := range byEvent {
		trial := client.HoldRequest{Buyer: rand.Text(), Override: true, Allotments: pl.Request.Allotments}
		trial.Seats = seats
		h, err := core.Hold(ctx, event, trial)
		if err != nil {
			return err
		}
		if err := core.Release(ctx, event, h.Hold); err != nil {
			return err
		}
	}
	return nil
}

func (m seatMove) order() Part { return m.Part }

// isMadeIn reports whether an order shows that the move was made. It does if it has one of the new seats, or has
// cancelled or passed on one of them since the plan.
func (m seatMove) isMadeIn(o *client.Order) bool {
	wanted := slices.Collect(maps.Values(m.Seats))
	for i, gone := range o.Removed {
		// Only places that were removed after the plan count. The core may have truncated a long list, which shifts the
		// positions. Then all count: the plan has made sure that no wanted seat had ended before.
		isNew := i >= m.Removed || o.Truncated
		if isNew && gone.Why != WhyChanged && slices.Contains(wanted, gone.Seat) {
			return true
		}
	}

	return slices.ContainsFunc(o.Places, func(p client.Place) bool { return slices.Contains(wanted, p.Seat) })
}

func (m seatMove) describe(*client.Order) (all []string) {
	for _, from := range slices.SortedFunc(maps.Keys(m.Seats), CompareLabels) {
		all = append(all, from+" → "+m.Seats[from])
	}
	return all
}

// send makes the move in the order o, and returns the changed order. A replaced ticket keeps its metadata, so the first
// names are noted before the change. Below replaceLevel the old tickets end, so the new ones get the notes afterwards.
func (m seatMove) send(ctx context.Context, core *client.Client, o *client.Order) (*client.Order, error) {
	if o.Version != m.Version { // its seats may belong to other tickets now
		return nil, &client.Problem{Status: http.StatusConflict, Code: client.CodeVersionChanged}
	}

	if m.CanReplace {
		if err := m.noteFirstNames(ctx, core, o); err != nil {
			return nil, err
		}
	}

	// Build the request. It names each ticket's present price, so that the new seat costs the same.
	r := client.OrderChangeRequest{Override: true, Allotments: m.Allotments, IfVersion: o.Version}
	if !m.CanReplace {
		r.Remove, r.Add = &client.Selection{}, &client.Selection{}
	}
	for _, place := range o.Places {
		seat := m.Seats[place.Seat]
		switch {
		case seat == "":
			continue
		case m.CanReplace:
			r.Replace = append(r.Replace, client.Replacement{Ticket: place.Ticket, Seat: seat, Price: &place.Price})
		default:
			r.Remove.Seats = append(r.Remove.Seats, place.Seat)
			r.Add.Tickets = append(r.Add.Tickets, client.SeatTicket{Seat: seat, Type: place.Type, Price: &place.Price})
		}
	}

	// From here on, o is the order with its new seats.
	o, err := core.ChangeOrder(ctx, o.Event, o.Order, r)
	if err != nil {
		return nil, err
	}

	if !m.CanReplace {
		_ = m.noteFirstNames(ctx, core, o) // the move is made; without notes, settling pairs the tickets by their types
	}
	return o, nil
}

// noteFirstNames writes the first names of the moving tickets into their metadata, as far as that has room.
func (m seatMove) noteFirstNames(ctx context.Context, core *client.Client, o *client.Order) error {
	for _, place := range o.Places {
		first := m.First[place.Seat]
		if first == "" || o.TicketMetadata[place.Ticket][record.FirstName] == first {
			continue
		}

		_, err := core.SetTicketMetadata(ctx, o.Event, place.Ticket, client.Metadata{record.FirstName: first})
		if err != nil && !IsRefusal(err) {
			return err
		}
	}
	return nil
}
