package sale

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/httpapi/client"
)

// replaceLevel is the feature level from which the core can replace tickets.
const replaceLevel = 7

// The obstacles that other seats and other ticket types share.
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

// replacements is what a plan for other seats or types has found.
type replacements struct {
	canReplace bool
	regular    []wantedSeat
	discounts  map[string]int64           // by ticket: what the code takes off afterwards
	newFees    map[string][]client.Charge // by order: the fees that it gets with its first price
}

// planReplacing plans other seats or other ticket types. A ticked ticket for which the request names nothing stays.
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

	// This reads the events strongly, which the prices need too: the core takes a named price unchecked.
	if err := pl.refuseCalledOff(ctx); err != nil {
		return err
	}

	if pl.Request.Kind == ToOtherSeats {
		return s.planSeats(ctx, pl)
	}
	return s.planTypes(ctx, pl)
}

// firstNameOf returns the name with which a valid ticket was sold: see ticket_identity.go.
func (pl *Plan) firstNameOf(t Ticket) string {
	l, o := pl.families.find(t.Name)
	return lineage{pl.payer, pl.families.of(l)}.firstName(o, t.Name, len(o.Removed))
}
