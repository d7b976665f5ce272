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

// Refusal says why a line could not be had.
type Refusal struct {
	Line    string `json:"line"`
	Event   string `json:"event"`
	Reason  string `json:"reason"`
	IsExtra bool   `json:"extra,omitempty"`
	// Season is the line's request for a season, or nil.
	Season *SeasonRequest `json:"season,omitempty"`
}

func (l *Line) refusal(why string) Refusal {
	return Refusal{l.ID, l.Event, why, l.IsExtra, l.Choice.Season}
}

// holds has the holds of each line: one, or one for each event of a season.
type holds map[*Line][]client.Hold

// triesForAddition is how often the hold of a line that joins a cart may fail, since the whole cart waits meanwhile.
const triesForAddition = 3

// hold releases the lines that leave a purchase, holds its new lines, and reads the holds of all others again.
func (s *Sale) hold(ctx context.Context, p *Purchase, t *jobs.Task) (jobs.Next, error) {
	if err := s.releaseLeaving(ctx, p); err != nil {
		return jobs.Next{}, err
	}
	if p.IsReserved() {
		if next, err := s.keepReserved(ctx, p); err != nil || next.Step != "" {
			return next, err
		}
	}
	if next, err := s.assessLines(ctx, p); err != nil || next.Step != "" {
		return next, err
	}
	held := holds{}
	for _, l := range p.Lines {
		wasNamed := l.Hold != ""
		var err error
		if l.Choice.Season != nil && l.BestAvailable != nil && l.Season.Chosen == nil {
			if err = s.chooseSeats(ctx, l); err == nil {
				return jobs.Next{Step: Hold, Write: p.writeLines}, nil
			}
		} else if held[l], err = s.holdLine(ctx, p, l); err == nil {
			err = s.notePlaces(ctx, p, l, held[l], wasNamed)
		}
		switch why := cmp.Or(client.CodeOf(err), client.CodeInvalid); {
		case why == client.CodeLimitReached: // the cart keeps only the code, and the error has the remedy
			s.Log.Error("an event has reached a limit", "event", l.Event, "error", err)
			return p.turnDown(l, why), nil
		case lacksPass(err):
			return p.turnDown(l, client.CodePassRequired), nil
		case why == client.CodeSeatUnavailable && l.Season.Chosen != nil && l.Season.Tries < maxTries:
			return s.chooseAgain(ctx, p, l)
		case isHopeless(err), err != nil && l.Until == 0 && p.PayUntil > 0 && t.Tries >= triesForAddition:
			return p.turnDown(l, why), nil
		case err != nil:
			return jobs.Next{}, err
		}
	}
	switch wrong, why, err := s.misfit(ctx, p, held); {
	case err != nil:
		return jobs.Next{}, err
	case wrong != nil: // before it takes uses from other lines
		return p.turnDown(wrong, why), nil
	case p.hasCodePrices() || slices.ContainsFunc(p.Lines, p.needsCode):
		return s.takeUses(ctx, p)
	}
	return s.fillCart(ctx, p, held)
}

// releaseLeaving gives back the lines that leave, with the extras that went with them.
func (s *Sale) releaseLeaving(ctx context.Context, p *Purchase) error {
	dates := p.Dates()
	for _, l := range p.Lines {
		l.IsLeaving = l.IsLeaving || l.With != "" && !slices.Contains(dates, l.With)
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
	case l.HasEnded:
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
	for i := range held {
		if !isHeld(&held[i], l.BuyerIn(p)) { // a key that comes again may find that it is over
			return nil, &client.Problem{Status: http.StatusGone, Code: client.CodeHoldExpired}
		}
	}
	l.Hold, l.IsNew = held[0].Hold, false
	if l == p.Lines[0] {
		p.Currency = cmp.Or(p.Currency, held[0].Currency)
	}
	return held, nil
}

func (s *Sale) readHolds(ctx context.Context, l *Line) (held []client.Hold, err error) {
	for _, part := range l.Parts() {
		h, err := s.Core.GetHold(ctx, part.Event, part.Hold)
		if err != nil {
			return nil, err
		}
		l.Season.leaveOutDropped(h)
		held = append(held, *h)
	}
	return held, nil
}

func (s *Sale) newHold(ctx context.Context, p *Purchase, l *Line) ([]client.Hold, error) {
	request := l.HoldRequest
	request.Buyer, request.Tickets = p.ID, l.TypedSeats
	h, err := s.Core.Hold(ctx, l.Event, request, append(l.showPass(), client.WithKey(l.Key))...)
	if err == nil {
		h, err = s.keepLonger(ctx, p, h)
	}
	if err == nil && l.Amount > 0 && isHeld(h, p.ID) { // only now: a price overrides the waiting room and all limits
		l.Hold, l.IsNew = h.Hold, false // so that it is released if the price is refused
		h, err = s.Core.Change(ctx, l.Event, h.Hold, atPrice(h.Places, l.Amount))
	}
	if err != nil {
		return nil, err
	}
	return []client.Hold{*h}, nil
}

func isHeld(h *client.Hold, buyer string) bool {
	return h.Buyer == buyer && h.State == "held" && h.ExpiresAt != nil
}

// cartTime is how long places are usually held.
const cartTime = 8 * time.Minute

// isOverdue reports whether a purchase that nobody can have paid yet is a cart's time late. Its step is then not tried
// again, so that such rows cannot occupy the workers for good. A reservation ends only by its own deadline.
func (p *Purchase) isOverdue() bool {
	return Preparing.Has(p.Step) && !p.IsReserved() && time.Since(time.UnixMilli(max(p.Created, p.PayUntil))) > cartTime
}

// isHopeless reports whether a request for places would be refused again. A key can be mended, and a rate limit passes.
func isHopeless(err error) bool {
	p, isProblem := errors.AsType[*client.Problem](err)
	passing := []int{http.StatusUnauthorized, http.StatusForbidden, http.StatusTooManyRequests}
	return isProblem && (p.Status/100 == 4 && !slices.Contains(passing, p.Status) ||
		p.Code == client.CodeTooManyHolds || lacksPass(err))
}

// turnDown returns the step that takes a line out of a cart. The purchase ends with its last chosen line.
func (p *Purchase) turnDown(l *Line, why string) jobs.Next {
	p.Refused = append(p.Refused, l.refusal(why))
	next := jobs.Next{Step: Hold}
	l.IsLeaving = l.IsExtra || len(p.Chosen()) > 1
	if !l.IsLeaving {
		next = p.cannotHold(why)
	}
	next.Write = store.InOrder(next.Write, p.writeLines, p.reportLoss(l, why))
	return next
}

// cannotHold ends a purchase whose places are not available.
func (p *Purchase) cannotHold(why string) jobs.Next {
	next := p.undo(why)
	if !slices.ContainsFunc(p.Lines, func(l *Line) bool { return !l.IsNew }) {
		next.Step = jobs.Failed
	}
	return next
}
