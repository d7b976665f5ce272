package sale

import (
	"context"
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

// This file completes the plans of a refund and of a transfer (change_plan.go). An "obstacle" is a reason why the
// change is refused. It is no error: the functions whose names begin with refuse add it to the plan, and planning goes
// on. "Ticked" tickets are those that the user has selected, and an add-on, such as parking, may "follow" them.

// refuse adds an obstacle.
func (pl *Plan) refuse(why error, tickets ...Ticket) {
	pl.Obstacles = append(pl.Obstacles, Obstacle{why, tickets})
}

// refuseIf adds an obstacle for the plan's tickets that meet a condition, if there are any.
func (pl *Plan) refuseIf(why error, isRefused func(Ticket) bool) {
	if refused := where(pl.Tickets, isRefused); len(refused) > 0 {
		pl.refuse(why, refused...)
	}
}

// planRefund adds what ends together with the ticked tickets, and finds the obstacles of a refund.
func (s *Sale) planRefund(ctx context.Context, pl *Plan) error {
	// A buyer may have to return a subscription's place with all its evenings. Staff may return single evenings.
	if !pl.Request.ByStaff {
		if err := s.keepPlacesWhole(ctx, pl); err != nil {
			return err
		}
	}
	if err := s.addFollowers(ctx, pl); err != nil {
		return err
	}

	// An add-on that follows its tickets needs no right of its own to be returned.
	if !pl.Request.ByStaff {
		follows := among(pl.Followers)
		pl.refuseIf(ErrTooLate, func(t Ticket) bool { return pl.rightTo(t) == NoReturn && !follows(t) })
	}

	if err := s.refuseScanned(ctx, pl); err != nil {
		return err
	}
	return s.refuseCards(ctx, pl)
}

// rightTo returns how the buyer may return a ticket. If the request brings no rights, the buyer may return every ticket
// that does not come from a subscription.
func (pl *Plan) rightTo(t Ticket) Right {
	switch {
	case pl.Request.Rights != nil:
		return pl.Request.Rights[t.Name]
	case pl.soldIn(t).IsFromSeason():
		return NoReturn
	}
	return ReturnWithPlace
}

// planTransfer finds the obstacles of a transfer. Tickets cannot be passed on while they wait for an invoice to be
// paid, and a buyer cannot pass on tickets that are bound to that buyer.
func (s *Sale) planTransfer(ctx context.Context, pl *Plan) error {
	// HidesCodes means that the tickets' barcodes are withheld for an unpaid invoice. ErrUnpaid replaces any obstacle
	// that was found before.
	if pl.owner.HidesCodes() || pl.owner.SoldAt == 0 { // an order that is not settled may still be undone
		pl.Obstacles = []Obstacle{{Why: ErrUnpaid}}
	}

	if !pl.Request.ByStaff {
		err := s.checkUnbound(ctx, pl.owner, pl.Names())
		if errors.Is(err, ErrBound) {
			pl.refuse(ErrBound)
		} else if err != nil {
			return err
		}
	}

	if err := pl.refuseCalledOff(ctx); err != nil {
		return err
	}
	if err := s.refuseInside(ctx, pl); err != nil {
		return err
	}
	return s.refuseCards(ctx, pl)
}

// refuseCalledOff refuses the tickets of cancelled events. The core lets such tickets end, but not change.
func (pl *Plan) refuseCalledOff(ctx context.Context) error {
	isCalledOff := map[string]bool{}
	for _, t := range pl.Tickets {
		e, err := pl.events.read(ctx, t.Event, client.Strong())
		if err != nil {
			return err
		}
		isCalledOff[t.Event] = e.IsCancelled()
	}

	pl.refuseIf(ErrCalledOff, func(t Ticket) bool { return isCalledOff[t.Event] })
	return nil
}

// refuseCards adds an obstacle for each gift card among the plan's tickets that must stay with the purchase. A card
// is never passed on. For other changes, whyCardStays decides: a card stays if it was used, for example.
func (s *Sale) refuseCards(ctx context.Context, pl *Plan) error {
	cards, err := codes.BoughtBy(ctx, s.Store, pl.owner.ID)
	if err != nil {
		return err
	}

	for _, card := range cards {
		why := whyCardStays(card, pl.Request.ByStaff)
		if pl.Request.Kind == ToTransfer {
			why = ErrCardKept
		}
		if why != nil {
			pl.refuseIf(why, func(t Ticket) bool { return t.Name == card.Ticket })
		}
	}
	return nil
}
