package sale

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/httpapi/client"
)

// Staff can give sold tickets other seats (change_other_seats.go) or other ticket types (change_ticket_type.go). This
// file has the first part of the plan, which is the same for both. To "replace" a ticket is to change its seat or type
// in its order, with one operation of the core.

// replaceLevel is the feature level from which the core can replace tickets.
const replaceLevel = 7

// Reasons why a change of seats or of ticket types is refused.
var (
	ErrNothingNew = i18n.NewText("The ticket has that seat or ticket type already.")
	ErrCalledOff  = i18n.NewText("The performance is cancelled, so its tickets cannot be changed.")
)

// canReplace reports whether the cluster can replace tickets. Only a yes is cached, since an upgrade can change a no.
func (s *Sale) canReplace(ctx context.Context) (bool, error) {
	if s.hasReplaceLevel.Load() {
		return true, nil
	}

	level, err := s.Core.FeatureLevel(ctx)
	if err != nil {
		return false, err
	}

	can := level >= replaceLevel
	s.hasReplaceLevel.Store(can)
	return can, nil
}

// replacements is the part of a plan that only a change of seats or ticket types has.
type replacements struct {
	canReplace bool
	// regular has the new seats that a subscription is to keep when it is renewed.
	regular []wantedSeat
	// discounts has what the purchase's promo code takes off each ticket after the change, by the ticket's name.
	discounts map[string]int64
	// newFees has the fees that the core adds when an order of free tickets gets a paid one, by the order's ID.
	newFees map[string][]client.Charge
}

// planReplacing plans other seats or other ticket types. It leaves out a ticket that the user has selected on the form
// without naming a new seat or type for it.
func (s *Sale) planReplacing(ctx context.Context, pl *Plan) (err error) {
	pl.Tickets = where(pl.Tickets, func(t Ticket) bool { return pl.Request.To[t.Name] != "" })
	if len(pl.Tickets) == 0 && pl.Err() == nil {
		pl.refuse(ErrNoneTicked)
	}

	pl.discounts = map[string]int64{}
	pl.newFees = map[string][]client.Charge{}
	if pl.canReplace, err = s.canReplace(ctx); err != nil {
		return err
	}

	// refuseCalledOff refuses the tickets of cancelled events. It also puts the events into the plan's cache, read
	// through the log and so up to date. The new prices are taken from there, and must not be stale: the core does not
	// check a price that the shop names.
	if err := pl.refuseCalledOff(ctx); err != nil {
		return err
	}

	if pl.Request.Kind == ToOtherSeats {
		return s.planSeats(ctx, pl)
	}
	return s.planTypes(ctx, pl)
}

// firstNameOf returns the name with which a valid ticket was sold. A ticket gets a new name with each new seat or code:
// see ticket_identity.go.
func (pl *Plan) firstNameOf(t Ticket) string {
	line, order := pl.families.find(t.Name)
	history := lineage{Purchase: pl.payer, orders: pl.families.of(line)}
	stillValid := len(order.Removed) // an index past the removed places stands for a ticket that the order still has
	return history.firstName(order, t.Name, stillValid)
}
