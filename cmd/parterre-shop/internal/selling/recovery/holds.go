package recovery

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// This file releases and renews holds in a cluster that was restored from a backup. Such a cluster has holds that had
// ended since, and lacks newer ones. That matters most for reservations, the unpaid purchases whose seats staff keep
// for a customer.

// keepReservations gives an older cluster the holds of all reservations, before a shop can sell their seats. It frees
// all seats first, since the older hold of one reservation may have the seats of another.
func (r *Recovery) keepReservations(ctx context.Context) error {
	if !r.IsClusterOlder {
		return nil
	}

	const allEvents, fromStart, noLimit = "", "", math.MaxInt32
	ids, err := r.sale.ReservationIDs(ctx, allEvents, fromStart, noLimit)
	if err != nil {
		return err
	}

	for _, id := range ids {
		if err := r.freeReservedSeats(ctx, id); err != nil {
			return fmt.Errorf("reservation %s: %w", id, err)
		}
	}

	for _, id := range ids {
		if err := r.repair.HoldReserved(ctx, id); err != nil {
			return fmt.Errorf("reservation %s: %w", id, err)
		}
	}
	return nil
}

// freeReservedSeats releases the holds that a restore has brought back on the seats of a reservation.
func (r *Recovery) freeReservedSeats(ctx context.Context, id string) error {
	p, err := r.sale.Find(ctx, id)
	if err != nil {
		return err
	}

	for _, l := range p.Lines {
		if l.IsNew { // it has no hold yet
			continue
		}
		for _, part := range l.Parts() {
			if err := r.freeSeatsOf(ctx, l, part); err != nil {
				return err
			}
		}
	}
	return nil
}

// freeSeatsOf frees the seats of a reservation's line at one event, so that they can be held again. That is needed if
// the cluster lacks the line's hold, or has it with other seats than the database. But if the database was restored
// too, the cluster's seats may be the newer ones, so the hold then stays.
func (r *Recovery) freeSeatsOf(ctx context.Context, l *sale.Line, part sale.Part) error {
	h, err := r.sale.Core.GetHold(ctx, part.Event, part.Hold)
	switch {
	case client.CodeOf(err) == client.CodeUnknownHold: // the cluster has lost it
	case sale.IsRefusal(err): // the cluster has seen it end, so other holds on its seats are newer
		return nil
	case err != nil:
		return err
	case l.HasPlacesOf(h) || r.IsDatabaseOlder():
		return nil
	default: // the hold has the seats from before a change
		if err := r.releaseHold(ctx, part.Event, h); err != nil {
			return unlessTaken(err)
		}
	}

	// A reservation comes before other holds on its seats and tables. Holds in a standing area stay.
	for _, place := range l.HeldPlaces() {
		if place.Area != "" {
			continue
		}
		if err := r.releaseHoldsOn(ctx, part.Event, seatOrTable(place)); err != nil {
			return unlessTaken(err)
		}
	}
	return nil
}

// unlessTaken returns nil if an error says that a seat cannot be had, as when the event's older chart lacks it. Such a
// seat must not stop the recovery: its reservation becomes an open item. Any other error is returned as it is.
func unlessTaken(err error) error {
	if sale.IsRefusal(err) || errors.Is(err, errUnknownGroup) {
		return nil
	}
	return err
}

// releaseHoldsOn releases all holds on one place. place is the label of a seat, a table or an area.
func (r *Recovery) releaseHoldsOn(ctx context.Context, event, place string) error {
	for h, err := range r.sale.Core.AllHolds(ctx, event, client.ListQuery{Seat: place}, client.Strong()) {
		if err != nil {
			return err
		}
		if err := r.releaseHold(ctx, event, h); err != nil {
			return err
		}
	}
	return nil
}

// errUnknownGroup says that a hold cannot be released, because the shop does not know the id of its group's hold. Its
// text continues the sentence in releaseGroupOf.
var errUnknownGroup = errors.New("it belongs to a group's hold that no cart of this shop has. " +
	"Have its seller release that hold, or wait until it expires, within a day")

// releaseHold releases a hold, with its whole group if it belongs to a subscription in one of the shop's carts.
func (r *Recovery) releaseHold(ctx context.Context, event string, h *client.Hold) error {
	err := r.sale.Core.Release(ctx, event, h.Hold)
	if client.CodeOf(err) == client.CodeInGroup {
		err = r.releaseGroupOf(ctx, event, h)
	}
	if sale.IsRefusal(err) { // it has ended, or is an order
		return nil
	}
	return err
}

// releaseGroupOf releases the group's hold that a hold is part of. Only the line of a cart knows that group's id.
func (r *Recovery) releaseGroupOf(ctx context.Context, event string, h *client.Hold) error {
	// If the buyer is no purchase of this shop, Find returns an empty purchase, and no line names the hold.
	p, err := r.sale.Find(ctx, h.Buyer)
	if store.Optional(err) != nil {
		return err
	}

	for _, l := range p.Lines {
		if !l.IsNew && l.Season.Hold != "" && slices.Contains(l.Parts(), sale.Part{Event: event, Hold: h.Hold}) {
			group, _, _ := strings.Cut(l.Event, ":") // the key of a group's event is "group:name"
			return r.sale.Core.ReleaseGroup(ctx, group, l.Season.Hold)
		}
	}
	return fmt.Errorf("the hold %s has its seats, and %w", h.Hold, errUnknownGroup)
}
