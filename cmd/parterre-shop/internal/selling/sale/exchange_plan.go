package sale

import (
	"cmp"
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
)

// This file completes the Plan of an exchange (exchange.go), which says what old tickets the exchange may give back. A
// reason against the exchange is no error: pl.refuse notes it in the plan, and pl.Err returns it.
//
// "Ticked" tickets are those that the user has selected. The plan's owner is the purchase that has the tickets, and its
// payer the one that has paid for them. An "evening" is a ticket at a subscription's price, which its new ticket may
// take over.

// planExchange completes the plan of an exchange. It adds the "followers": the add-ons that end together with the
// ticked tickets. It then gives the plan its key, and notes in the plan each reason to refuse it.
func (s *Sale) planExchange(ctx context.Context, pl *Plan) error {
	// AllTheSame lets staff exchange tickets that were scanned. A cart remembers that choice by a signature in its key.
	request := &pl.Request
	request.AllTheSame = request.ByStaff && (request.AllTheSame || s.hasOverrideSignature(pl.owner.ID, request.Key))
	if err := s.addFollowers(ctx, pl); err != nil {
		return err
	}

	// The key is made only now, since it names the followers, too.
	pl.key = s.keyOf(pl)
	pl.Evenings = len(where(pl.Tickets, pl.isEvening))
	if pl.hasLegacyRules { // release 0.4.0 or an earlier one began the cart, which keeps its key and its rules
		pl.key = request.Key
	}

	if err := s.checkExchangedSeasons(ctx, pl); err != nil {
		return err
	}

	// Check the tickets and their money. Evenings need one of two rights: to pass their price on to new tickets, or to
	// be exchanged for another subscription.
	pl.refuseMixture()
	if !pl.mayCarryPrices() && !pl.AllowsSeason {
		pl.refuseIf(ErrNoExchange, pl.isEvening)
	}
	if err := s.refuseDoubtful(ctx, pl); err != nil {
		return err
	}
	if err := s.refusePastPerformances(ctx, pl); err != nil {
		return err
	}

	// Check deadlines and scans, but only before there is a cart. For a cart that has begun, checkExchange checks them,
	// so that its buyer learns the exact reason.
	if request.BeganMillis > 0 {
		return nil
	}
	isInTime, err := s.isInTime(ctx, pl)
	if err != nil {
		return err
	}
	if !isInTime {
		pl.refuse(ErrTooLate)
	}
	return s.refuseScanned(ctx, pl)
}

// checkExchangedSeasons sets pl.AllowsSeason, and refuses a broken subscription where the rules up to release 0.4.0
// apply. Each place of a subscription has a ticket for each evening. It is broken if one of those was passed on or
// exchanged.
func (s *Sale) checkExchangedSeasons(ctx context.Context, pl *Plan) error {
	places, err := s.seasonPlaces(ctx, pl.owner, pl.valid, pl.families)
	if err != nil {
		return err
	}
	for _, place := range places {
		if pl.hasLegacyRules && place.IsBroken {
			pl.refuseIf(ErrSeasonBroken, among(place.Tickets))
		}
	}

	pl.AllowsSeason, err = s.allowsSeason(ctx, pl, places)
	return err
}

// performances returns the plan's tickets without the add-ons.
func (pl *Plan) performances() []Ticket {
	return where(pl.Tickets, func(t Ticket) bool { return pl.events.isPerformance(pl.soldIn(t)) })
}

// refuseMixture refuses what no exchange takes: gift cards, donations, extras alone, and several dates that are not a
// subscription's.
func (pl *Plan) refuseMixture() {
	performances := pl.performances()
	pl.refuseIf(ErrNoExchange, func(t Ticket) bool {
		isExtraAlone := len(performances) == 0 && pl.soldIn(t).IsExtra
		return pl.events.isCardOrDonation(t.Event) || isExtraAlone
	})

	hasSeveralDates := slices.ContainsFunc(performances, func(t Ticket) bool { return t.Event != performances[0].Event })
	if hasSeveralDates && slices.ContainsFunc(performances, func(t Ticket) bool { return !pl.soldIn(t).IsEvening(t) }) {
		pl.refuse(ErrSeveralDates)
	}
}

// refuseDoubtful refuses an exchange whose money staff have settled by hand, or a bank may have taken back.
func (s *Sale) refuseDoubtful(ctx context.Context, pl *Plan) error {
	isInDoubt, err := s.mayBeTakenBack(ctx, pl.payer)
	if err != nil {
		return err
	}
	if isInDoubt || pl.payer.isHandledByStaff {
		pl.refuse(ErrNoExchange)
	}
	return nil
}

// refusePastPerformances refuses tickets whose performance was over when the exchange began, unless a person has ticked
// them one by one.
func (s *Sale) refusePastPerformances(ctx context.Context, pl *Plan) error {
	if len(pl.Request.Tickets) > 0 || readKey(pl.owner, pl.Request.Key).isTicked {
		return nil
	}

	isOver, err := s.isAnyOver(ctx, pl.performances(), cmp.Or(pl.Request.BeganMillis, jobs.Now()))
	if err != nil {
		return err
	}
	if isOver {
		pl.refuse(ErrOverNotTicked)
	}
	return nil
}

// isInTime reports whether the deadlines allow an exchange. Evenings must be within the deadline for moving them, and
// other tickets within that for returns. Staff have no deadline, and neither has an add-on that follows.
func (s *Sale) isInTime(ctx context.Context, pl *Plan) (bool, error) {
	if pl.Request.ByStaff {
		return true, nil
	}

	may, err := allows(ctx, s.Ticketing.MayMoveEvening, pl.owner, where(pl.Tickets, pl.isEvening))
	if err != nil {
		return false, err
	}
	if !may {
		return false, nil
	}

	follows := among(pl.Followers)
	others := where(pl.Tickets, func(t Ticket) bool { return !pl.isEvening(t) && !follows(t) })
	return allows(ctx, s.Ticketing.MayReturn, pl.owner, others)
}

// deadlineCheck reports whether a buyer can still give some tickets back.
type deadlineCheck func(context.Context, *Purchase, []Ticket) (bool, error)

// allows runs a check of deadlines, unless there is no ticket to check.
func allows(ctx context.Context, isInTime deadlineCheck, p *Purchase, tickets []Ticket) (bool, error) {
	if len(tickets) == 0 {
		return true, nil
	}
	return isInTime(ctx, p, tickets)
}
