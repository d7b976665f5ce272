package sale

import (
	"context"
	"crypto/rand"
	"maps"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file carries out a plan for other seats (change_other_seats.go). seatMoves turns the plan into one seatMove for
// each order. change_intent.go stores those in the purchase, and then calls moveSeats, which sends them to the core one
// by one. If that is interrupted, a worker reads the stored moves (completeIntent). isMadeIn tells it which orders have
// moved. If any has, it sends the other moves.
//
// From the feature level replaceLevel on, the core replaces a ticket's seat. Below it, the shop removes the old seat
// and adds the new one. Either way a ticket's name changes with its seat. So its "first name", with which it was sold,
// is noted in its metadata.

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
		o, err := m.send(ctx, core, pl.families.orderByID(m.Hold))
		if err == nil {
			moved = append(moved, o)
			continue
		}

		// Without a refusal, this order may have moved, too. Nothing is taken back then: the worker that settles the
		// purchase finishes the change.
		if len(moved) > 0 && !isDenied(err) {
			return errUnfinished
		}
		if backErr := moveBack(ctx, core, all, moved); backErr != nil {
			return backErr
		}
		return err
	}
	return nil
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

	changed, err := core.ChangeOrder(ctx, o.Event, o.Order, m.request(o))
	if err != nil {
		return nil, err
	}

	if !m.CanReplace {
		// The move is made. Without notes, settling pairs the tickets by their types.
		_ = m.noteFirstNames(ctx, core, changed)
	}
	return changed, nil
}

// request returns the core's request for the move. It names each ticket's present price, so that the new seat costs the
// same.
func (m seatMove) request(o *client.Order) client.OrderChangeRequest {
	r := client.OrderChangeRequest{Override: true, Allotments: m.Allotments, IfVersion: o.Version}
	if !m.CanReplace {
		r.Remove, r.Add = &client.Selection{}, &client.Selection{}
	}

	for _, place := range o.Places {
		seat := m.Seats[place.Seat]
		if seat == "" {
			continue
		}
		if m.CanReplace {
			r.Replace = append(r.Replace, client.Replacement{Ticket: place.Ticket, Seat: seat, Price: &place.Price})
		} else {
			r.Remove.Seats = append(r.Remove.Seats, place.Seat)
			r.Add.Tickets = append(r.Add.Tickets, client.SeatTicket{Seat: seat, Type: place.Type, Price: &place.Price})
		}
	}
	return r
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
