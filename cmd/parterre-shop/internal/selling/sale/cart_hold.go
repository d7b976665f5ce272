package sale

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// This file is the step Hold, which runs whenever a cart begins or changes. It makes the core's holds match the
// purchase's lines, and then has the cart priced. A line that cannot be had is "turned down": it leaves the cart, and
// the buyer is told why. A "season" is a line with the same places at several events, and a "code" is a promo code.
//
// The shop does not make every hold. A buyer's browser can hold places in the core itself, and then name that hold in a
// line. So a named hold is read and checked before the cart relies on it.

// Refusal says why a line could not be had.
type Refusal struct {
	Line    string `json:"line"`
	Event   string `json:"event"`
	Reason  string `json:"reason"`
	IsExtra bool   `json:"extra,omitempty"`
	Place   string `json:"place,omitempty"` // the place of an offered ticket, if that is the cause
	// Season is the line's request for a season, or nil.
	Season *SeasonRequest `json:"season,omitempty"`
}

func (l *Line) refusal(why string) Refusal {
	return Refusal{Line: l.ID, Event: l.Event, Reason: why, IsExtra: l.IsExtra, Season: l.Choice.Season}
}

// holds has the holds of each line: one, or one for each event of a season.
type holds map[*Line][]client.Hold

// maxJoinTries is how often the hold of a line that joins a cart may fail, since the whole cart waits meanwhile.
const maxJoinTries = 3

// hold releases the lines that leave a purchase, holds its new lines, and reads the holds of all others again.
func (s *Sale) hold(ctx context.Context, p *Purchase, t *jobs.Task) (jobs.Next, error) {
	if err := s.releaseLeaving(ctx, p); err != nil {
		return jobs.Next{}, err
	}

	if p.IsReserved() {
		next, err := s.keepReserved(ctx, p)
		if err != nil {
			return jobs.Next{}, err
		}
		if next.Step != "" { // without a step, this function goes on; the same holds for assessLines below
			return next, nil
		}
	}

	// The fraud rules come before the holds, so that a refused buyer takes no places from others.
	next, err := s.assessLines(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if next.Step != "" {
		return next, nil
	}

	held := holds{}
	for _, l := range p.Lines {
		// The best seats of a season are stored before they are held. After a crash, the same idempotency key must ask
		// for the same seats.
		if l.needsSeatChoice() {
			if err := s.chooseSeats(ctx, l); err != nil {
				return s.afterFailedHold(ctx, p, t, l, err)
			}
			return jobs.Next{Step: Hold, Write: p.writeLines}, nil
		}

		isNewHold := l.Hold == ""
		if held[l], err = s.holdLine(ctx, p, l); err != nil {
			return s.afterFailedHold(ctx, p, t, l, err)
		}
		if err := s.copyHeldPlaces(ctx, p, l, held[l], isNewHold); err != nil {
			return s.afterFailedHold(ctx, p, t, l, err)
		}
		if !isNewHold {
			continue
		}
		if err := s.refuseRegularSeats(ctx, p, l); err != nil {
			return s.afterFailedHold(ctx, p, t, l, err)
		}
	}

	return s.finishHolding(ctx, p, held)
}

// needsSeatChoice reports whether a line asks for the best seats of a season, which the shop has yet to choose.
func (l *Line) needsSeatChoice() bool {
	return l.Choice.Season != nil && l.BestAvailable != nil && l.Season.Chosen == nil
}

// finishHolding ends the step Hold once all lines are held. A cart with a promo code goes to the step Price, which
// reads the holds again, reduces them, and then calls fillCart. Any other cart has its prices already, and is filled
// now.
func (s *Sale) finishHolding(ctx context.Context, p *Purchase, held holds) (jobs.Next, error) {
	// A line that does not fit leaves now, before it can take the code's uses from other lines.
	refused, why, err := s.findLineOverLimit(ctx, p, held)
	if err != nil {
		return jobs.Next{}, err
	}
	if refused != nil {
		return p.turnDown(refused, why), nil
	}

	// Each place that gets a promo code's price needs one of the code's "uses". The cart takes these first.
	if p.hasCodePrices() || slices.ContainsFunc(p.Lines, p.needsCode) {
		return s.takeUses(ctx, p)
	}
	return s.fillCart(ctx, p, held)
}

// afterFailedHold returns the step that follows when a line could not be held. If another try may help, it returns err.
func (s *Sale) afterFailedHold(ctx context.Context, p *Purchase, t *jobs.Task, l *Line, err error) (jobs.Next, error) {
	why := cmp.Or(client.CodeOf(err), client.CodeInvalid)
	// A new line in an existing cart: the line has no end of its hold yet, but the cart has its time for paying.
	isJoining := l.Until == 0 && p.PayUntil > 0
	isTaken := why == client.CodeSeatUnavailable || why == ReasonRegularSeat

	switch {
	case why == client.CodeLimitReached: // the cart stores only the error's code, so its remedy goes to the log
		s.Log.Error("an event has reached a limit", "event", l.Event, "error", err)
		return p.turnDown(l, why), nil
	case lacksPass(err):
		return p.turnDown(l, client.CodePassRequired), nil
	case isTaken && l.Season.Chosen != nil && l.Season.Tries < maxChoiceTries:
		return s.chooseAgain(ctx, p, l) // somebody has taken one of the best seats that the shop chose for a season
	case isHopeless(err), isJoining && t.Tries >= maxJoinTries:
		return p.turnDown(l, why), nil
	}
	return jobs.Next{}, err
}

// releaseLeaving gives back the lines that leave, with the extras that went with them.
func (s *Sale) releaseLeaving(ctx context.Context, p *Purchase) error {
	dates := p.Dates()
	for _, l := range p.Lines {
		l.IsLeaving = l.IsLeaving || (l.IsExtra && l.With != "" && !slices.Contains(dates, l.With))
		if l.IsLeaving {
			if _, err := l.giveBack(ctx, s.Core); err != nil {
				return err
			}
		}
	}

	p.Lines = slices.DeleteFunc(p.Lines, func(l *Line) bool { return l.IsLeaving })
	p.arrange()
	return nil
}

// holdLine returns the holds of a line, and makes them if the line names none.
func (s *Sale) holdLine(ctx context.Context, p *Purchase, l *Line) (held []client.Hold, err error) {
	switch {
	case l.HasEnded: // the shop no longer sells this date or season, though the core might
		err = &client.Problem{Status: http.StatusConflict, Code: client.CodeNotOnSale}
	case l.Hold != "":
		held, err = s.readHolds(ctx, l)
	case l.Choice.Season != nil:
		held, err = s.newSeason(ctx, p, l)
	default:
		held, err = s.newHold(ctx, p, l)
	}
	if err != nil {
		return nil, err
	}

	// A hold that a browser has named may be another buyer's. A repeated key may return a hold that has ended since.
	for i := range held {
		if !isHeld(&held[i], l.BuyerIn(p)) {
			return nil, &client.Problem{Status: http.StatusGone, Code: client.CodeHoldExpired}
		}
	}

	l.Hold = held[0].Hold
	l.IsNew = false
	if l == p.Lines[0] {
		p.Currency = cmp.Or(p.Currency, held[0].Currency)
	}
	return held, nil
}

// readHolds reads the holds that a line names.
func (s *Sale) readHolds(ctx context.Context, l *Line) (held []client.Hold, err error) {
	for _, part := range l.Parts() {
		h, err := s.Core.GetHold(ctx, part.Event, part.Hold)
		if err != nil {
			return nil, err
		}
		// Places that the buyer has removed from a season are still held in the core. They must not be priced, so they
		// are taken off h.
		l.Season.leaveOutDropped(h)
		held = append(held, *h)
	}
	return held, nil
}

// newHold holds the places of a line at one event. The line's key is stored, so a repeated step gets the same hold.
func (s *Sale) newHold(ctx context.Context, p *Purchase, l *Line) ([]client.Hold, error) {
	request := l.HoldRequest
	request.Buyer = p.ID
	request.Tickets = l.TypedSeats
	h, err := s.Core.Hold(ctx, l.Event, request, append(l.showPass(), client.WithKey(l.Key))...)
	if err != nil {
		return nil, err
	}

	if h, err = s.extendOfferHold(ctx, p, h); err != nil {
		return nil, err
	}

	// An amount that the buyer has chosen, as for a donation, is set by a second call, since a request with a price
	// overrides the waiting room and all limits. The line notes the hold first, so that the hold is released if the
	// price is refused.
	if l.Amount > 0 && isHeld(h, p.ID) {
		l.Hold = h.Hold
		l.IsNew = false
		if h, err = s.Core.Change(ctx, l.Event, h.Hold, atPrice(h.Places, l.Amount)); err != nil {
			return nil, err
		}
	}
	return []client.Hold{*h}, nil
}

func isHeld(h *client.Hold, buyer string) bool {
	return h.Buyer == buyer && h.State == "held" && h.ExpiresAt != nil
}

// cartTime is how long places are usually held.
const cartTime = 8 * time.Minute

// isOverdue reports whether a purchase that nobody can have paid yet is late by more than cartTime. Its step is then
// not tried again, so that such rows cannot occupy the workers for good. A reservation ends only by its own deadline.
func (p *Purchase) isOverdue() bool {
	return Preparing.Has(p.Step) && !p.IsReserved() && time.Since(time.UnixMilli(max(p.Created, p.PayUntil))) > cartTime
}

// isHopeless reports whether a request for places would be refused again. A refused API key or a rate limit is not
// hopeless: the key can be mended, and the limit passes.
func isHopeless(err error) bool {
	problem, isProblem := errors.AsType[*client.Problem](err)
	if !isProblem {
		return false
	}

	temporary := []int{http.StatusUnauthorized, http.StatusForbidden, http.StatusTooManyRequests}
	isFinal := problem.Status/100 == 4 && !slices.Contains(temporary, problem.Status)
	// CodeTooManyHolds comes with the status 429, too. But it is the limit of unpaid places: the buyer has to pay for
	// some or give some back, so the step does not wait for it.
	return isFinal || problem.Code == client.CodeTooManyHolds || lacksPass(err)
}

// turnDown returns the step that takes a line out of a cart. If at most extras, such as parking, would be left, the
// whole purchase ends.
func (p *Purchase) turnDown(l *Line, why string) jobs.Next {
	p.Refused = append(p.Refused, l.refusal(why))

	next := jobs.Next{Step: Hold}
	// Only this line leaves if it is an extra, or if the buyer has chosen other lines. Otherwise the purchase ends.
	cartGoesOn := l.IsExtra || len(p.Chosen()) > 1
	l.IsLeaving = cartGoesOn
	if !cartGoesOn {
		next = p.cannotHold(why)
	}

	next.Write = store.InOrder(next.Write, p.writeLines, p.reportLoss(l, why))
	return next
}

// cannotHold ends a purchase whose places are not available.
func (p *Purchase) cannotHold(why string) jobs.Next {
	next := p.undo(why)
	hasHold := slices.ContainsFunc(p.Lines, func(l *Line) bool { return !l.IsNew })
	if !hasHold { // the step Undo would have nothing to give back
		next.Step = jobs.Failed
	}
	return next
}
