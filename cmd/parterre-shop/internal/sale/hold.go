package sale

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// hold holds the places of a purchase, or reads its holds again after a change.
func (s *Sale) hold(ctx context.Context, p *Purchase) (work.Next, error) {
	risk, err := s.assess(ctx, p)
	if err != nil {
		return work.Next{}, err
	}
	if risk.Decision == Refuse {
		next := p.refuse(risk)
		next.Step = work.Failed // the owner of the form's hold is not known yet, so the hold must not be released
		return next, nil
	}
	if p.Request.Season != nil && p.Request.BestAvailable != nil && p.Season.Chosen == nil {
		return s.chooseSeats(ctx, p)
	}
	holds, err := s.held(ctx, p)
	if lacksPass(err) {
		return p.cannotHold(client.CodePassRequired), nil
	}
	if err != nil {
		return work.Next{}, err
	}
	h := &holds[0]
	if p.Request.Season != nil || p.Request.ByStaff && p.isPlain(h) { // no browser can change these holds
		return s.fillCart(ctx, p, holds, placesOf(holds))
	}
	listed, err := s.listPrices(ctx, p, h)
	switch {
	case err != nil:
		return work.Next{}, err
	case p.isPlain(h):
		return s.fillCart(ctx, p, holds, listed)
	}
	return s.takeUses(ctx, p, h, listed)
}

// cartTime is how long places are usually held.
const cartTime = 8 * time.Minute

// isOverdue reports whether a purchase that nobody can have paid yet is a cart's time late. Its step is then not tried
// again, so that such rows cannot occupy the workers for good.
func (p *Purchase) isOverdue() bool {
	return slices.Contains([]string{Hold, Price, Edit, Open}, p.Step) &&
		time.Since(time.UnixMilli(max(p.Created, p.PayUntil))) > cartTime
}

// isHopeless reports whether a request for places would be refused again. A key can be mended, and a rate limit passes.
func isHopeless(err error) bool {
	p, isProblem := errors.AsType[*client.Problem](err)
	passing := []int{http.StatusUnauthorized, http.StatusForbidden, http.StatusTooManyRequests}
	return isProblem && (p.Status/100 == 4 && !slices.Contains(passing, p.Status) ||
		p.Code == client.CodeTooManyHolds || lacksPass(err))
}

// cannotHold ends a purchase whose places are not available.
func (p *Purchase) cannotHold(why string) work.Next {
	switch {
	case len(p.Places) > 0: // else a hold that the form names may be another buyer's
		return p.undo(why)
	case why == client.CodeSeatUnavailable && p.Season.Chosen != nil && p.Season.Tries < mostTries:
		return p.chooseAgain()
	}
	return work.Next{Step: work.Failed, Write: p.set(`reason = $2`, why)}
}

// fillCart holds the extras, and writes all places into the cart, which then waits for the buyer. listed are the chosen
// places at their list prices. Places that the buyer may not have end the purchase.
func (s *Sale) fillCart(
	ctx context.Context, p *Purchase, chosen []client.Hold, listed []client.Place,
) (work.Next, error) {
	extras, more, err := s.holdExtras(ctx, p)
	if err != nil {
		return work.Next{}, err
	}
	p.Places, p.Extras, p.Discount = listed, extras, worth(listed)-worth(placesOf(chosen))
	first, holds, got := &chosen[0], slices.Concat(chosen, more), map[Part][]client.Place{}
	p.Bill, p.Amount, p.Currency = nil, 0, first.Currency
	for i := range holds {
		h := &holds[i]
		p.Bill.addPlaces(h.Event, h.Places)
		p.Bill.addFees(h.Event, h.Fees)
		p.Amount, got[Part{h.Event, h.Hold}] = p.Amount+h.Total, h.Places
	}
	reason, err := s.judge(ctx, p, got)
	if err = cmp.Or(err, s.addVAT(ctx, p.Bill, nil)); err != nil {
		return work.Next{}, err
	}
	next := work.Next{Step: Cart, Wait: time.Until(*first.ExpiresAt), Write: p.refuseCardForCard}
	if reason != "" {
		next = p.undo(reason)
	}
	next.Update = withStep(`hold = $8, places = $9, season = $10, extras = $11, bill = $12, amount = $13, currency = $14,
		pay_until = $15, discount = $16`,
		first.Hold, asJSON{p.Places}, asJSON{&p.Season}, asJSON{p.Extras}, asJSON{p.Bill}, p.Amount, p.Currency,
		first.ExpiresAt.UnixMilli(), p.Discount)
	return next, nil
}

// held returns what a purchase holds: in one event, or in several of a season.
func (s *Sale) held(ctx context.Context, p *Purchase) (holds []client.Hold, err error) {
	if p.Request.Season != nil {
		holds, err = s.holdSeason(ctx, p)
	} else {
		holds, err = s.holdOne(ctx, p)
	}
	for i := range holds {
		if !isHeld(&holds[i], p.ID) { // a key that comes again may find that it is over
			return nil, &client.Problem{Status: http.StatusGone, Code: client.CodeHoldExpired}
		}
	}
	return holds, err
}

// holdOne finds the hold that the buyer's seat map has made, or makes one.
func (s *Sale) holdOne(ctx context.Context, p *Purchase) (holds []client.Hold, err error) {
	var h *client.Hold
	if p.Hold != "" {
		h, err = s.Core.GetHold(ctx, p.Event, p.Hold)
	} else {
		p.Request.Buyer, p.Request.Tickets = p.ID, p.Request.TypedSeats
		options := append(p.showPass(), client.WithKey(fmt.Sprintf("%s/hold/%d", p.ID, p.round)))
		if h, err = s.Core.Hold(ctx, p.Event, p.Request.HoldRequest, options...); err == nil {
			h, err = s.keepLonger(ctx, p, h)
		}
	}
	if err != nil {
		return nil, err
	}
	return []client.Hold{*h}, nil
}

func isHeld(h *client.Hold, buyer string) bool {
	return h.Buyer == buyer && h.State == "held" && h.ExpiresAt != nil
}
