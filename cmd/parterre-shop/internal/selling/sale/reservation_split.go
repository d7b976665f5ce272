package sale

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/base32"
	"errors"
	"math"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// Staff can take some places out of a reservation, which is a cart that they keep for a customer. The places are
// released (ReleaseSome), or split off into a new reservation that can be paid by itself (SplitOff). This file checks
// such a request, and stores it in the reservation's row. The step Split carries it out (reservation_split_step.go).

// CartPlace names one place of a cart by a line's ID, and an index into that line's Places. A "tick" is a CartPlace
// that staff have marked in a form. One entry of Places can stand for several places of an area. To take two of those,
// the same tick is given twice.
type CartPlace struct {
	Line  string
	Index int
}

// Errors about ticked places. All places stay reserved.
var (
	ErrAllTicked    = errors.New("sale: all places of the reservation are ticked")
	ErrHoldTicked   = errors.New("sale: all places of one hold are ticked")
	ErrSeasonTicked = errors.New("sale: a place of a subscription is ticked")
	ErrNotSplit     = errors.New("sale: not all ticked places were split off")
)

// splitRequest tells the step Split what to do. It is stored in the column edit of the reservation's row.
type splitRequest struct {
	Key   string      `json:"key"`            // the idempotency key for the core
	Into  string      `json:"into,omitempty"` // the new reservation; "" = the places are released
	Who   string      `json:"who,omitempty"`  // the member of staff, for the history
	Ticks []CartPlace `json:"ticks"`
}

// isRelease reports whether the places are released, and not split off.
func (r *splitRequest) isRelease() bool { return r.Into == "" }

// SplitOff moves the ticked places of the reservation id into a new one with the same person and deadline, and returns
// the new ID. seen is the [Purchase.Version] that the form has shown; with another version the ticks could mean other
// places, so they are refused. form identifies the form, so that sending it again gives the same new ID. who is the
// member of staff.
func (s *Sale) SplitOff(ctx context.Context, id, seen string, ticks []CartPlace, form, who string) (string, error) {
	const idLength = 26
	hash := s.Store.HashCode("split " + id + " " + seen + " " + form)
	newID := base32.StdEncoding.EncodeToString(hash)[:idLength]

	// The error of beginSplit counts only if the new reservation does not exist. If a form is sent twice, the first
	// request changes the cart's version, so the second is refused although the split has happened.
	refusal := s.beginSplit(ctx, id, seen, &splitRequest{Into: newID, Who: who, Ticks: ticks})
	s.Queue().Run(context.WithoutCancel(ctx), newID)
	p, err := s.Await(ctx, newID, tillPatience)
	if errors.Is(err, ErrNotFound) {
		return "", cmp.Or(refusal, ErrNotSplit)
	}
	if err != nil {
		return "", err
	}

	// If the core has refused one line, only the lines before it were split off.
	count := 0
	for _, l := range p.Lines {
		count += l.Count()
	}
	if count < len(ticks) {
		return "", ErrNotSplit
	}
	return newID, nil
}

// ReservedFee returns the fees per order of a reservation. They stay with it when places are split off.
func (s *Sale) ReservedFee(ctx context.Context, id string) (fee int64, _ error) {
	p, err := s.Find(ctx, id)
	if err != nil {
		return 0, err
	}

	for _, part := range p.partsIf(func(l *Line) bool { return !l.IsNew }) {
		if p.lineOfOrder(part.Hold).WaivesFeeAt(part.Event) {
			continue
		}

		h, err := s.Core.GetHold(ctx, part.Event, part.Hold)
		if IsRefusal(err) { // the hold has ended
			continue
		}
		if err != nil {
			return 0, err
		}
		fee += orderFees(h)
	}
	return fee, nil
}

// ReleaseSome gives places of a reservation back. The others keep their seats and prices. seen is as for SplitOff.
// If the place of an offered ticket cannot leave a subscription, all places stay, and the error is ErrDropOffered.
func (s *Sale) ReleaseSome(ctx context.Context, id, seen string, ticks []CartPlace) error {
	if err := s.beginSplit(ctx, id, seen, &splitRequest{Ticks: ticks}); err != nil {
		return err
	}

	p, err := s.Find(ctx, id)
	if err != nil {
		return err
	}
	if p.Step != Cart || p.Version() != seen {
		return nil
	}
	return s.checkRelease(ctx, p, ticks) // says why nothing has changed
}

// beginSplit stores a request, moves the reservation from the step Cart to Split, and then has the queue run its steps.
// It returns only the error of storing, and none of the steps. The idempotency key for the core is stored with the
// request, so that a step that is repeated after a crash splits nothing twice.
func (s *Sale) beginSplit(ctx context.Context, id, seen string, request *splitRequest) error {
	request.Key = rand.Text()
	return s.changeWhenFree(ctx, id, func(tx *sql.Tx) error {
		p, err := seizeCart(tx, id, Split)
		if err != nil {
			return err
		}
		if !p.IsReserved() {
			return ErrNoCart
		}
		if p.Version() != seen {
			return ErrSumChanged
		}
		if err := p.checkTicks(request); err != nil {
			return err
		}

		// Store the request. Gift cards get back what they have paid towards the cart, whose sum is about to change.
		if err := p.set(`edit = $2, refused = ''`, asJSON{request})(tx); err != nil {
			return err
		}
		return returnToGiftCards(tx, id, math.MaxInt64) // no limit: each card gets its whole share
	})
}

// checkTicks returns an error unless each tick names a place that can leave the reservation. Neither the old
// reservation nor a new one may be left with extras alone, such as parking.
func (p *Purchase) checkTicks(request *splitRequest) error {
	validTicks := 0
	var movesTickets, keepsTickets bool // extras do not count
	for _, l := range p.Lines {
		ticked, others := l.divideByTicks(request.Ticks)
		validTicks += len(singles(ticked))
		if !l.IsExtra {
			movesTickets = movesTickets || len(ticked) > 0
			keepsTickets = keepsTickets || len(others) > 0
		}
	}

	switch {
	case validTicks != len(request.Ticks):
		return ErrSumChanged
	case validTicks == 0, !request.isRelease() && !movesTickets:
		return ErrNoneTicked
	case !keepsTickets:
		return ErrAllTicked
	case request.isRelease(): // any place can be released
		return nil
	}
	return p.checkSeparable(request.Ticks)
}

// checkSeparable returns an error for the last line whose ticked places cannot be split off. Such places must never be
// free in between, so the core has to split their hold in one call. That rules out a subscription, which has a hold at
// each event. It also rules out all places of one hold, since the core cannot give a whole hold another buyer.
func (p *Purchase) checkSeparable(ticks []CartPlace) error {
	for _, l := range slices.Backward(p.Lines) {
		ticked, others := l.divideByTicks(ticks)
		if len(ticked) == 0 {
			continue
		}
		if l.IsSeason() {
			return ErrSeasonTicked
		}
		if len(others) == 0 {
			return ErrHoldTicked
		}
	}
	return nil
}

// divideByTicks returns the ticked places of a line, and its other places.
func (l *Line) divideByTicks(ticks []CartPlace) (ticked, others []client.Place) {
	counts := map[CartPlace]int{}
	for _, tick := range ticks {
		counts[tick]++
	}

	// An entry of l.Places may stand for several places of an area, and singles lists them one by one. As many of them
	// are ticked as there are ticks for that entry.
	for i := range l.Places {
		for n, place := range singles(l.Places[i : i+1]) {
			if n < counts[CartPlace{l.ID, i}] {
				ticked = AddPlace(ticked, place)
			} else {
				others = AddPlace(others, place)
			}
		}
	}
	return ticked, others
}
