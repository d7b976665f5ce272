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

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/httpapi/client"
)

// This file takes some places out of a reservation, which is a cart that staff keep for a customer. Staff tick the
// places in a form. They are then released, or split off into a new reservation that can be paid by itself. No money
// moves during a split.
//
// Places that are split off must never be free in between, so the core has to split their hold in one step. That rules
// out two cases: all places of a hold, since the core cannot give a whole hold another buyer, and the places of a
// subscription, which has a hold at each of its events.

// CartPlace names one place of a cart: a line, and an index into its Places. A tick is such a place that staff have
// marked in a form. An area has a tick for each of its places.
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

// splitRequest is what the step Split is to do.
type splitRequest struct {
	Key   string      `json:"key"`            // the idempotency key for the core
	Into  string      `json:"into,omitempty"` // the new reservation; "" = the places are released
	Who   string      `json:"who,omitempty"`  // the member of staff, for the history
	Ticks []CartPlace `json:"ticks"`
}

// SplitOff moves places of a reservation into a new one with the same person and deadline, and returns its ID. form
// names the request, so that sending it again gives the same ID. seen is the [Purchase.Version] that the ticks are for.
func (s *Sale) SplitOff(ctx context.Context, id, seen string, ticks []CartPlace, form, who string) (string, error) {
	const idLength = 26
	hash := s.Store.HashCode("split " + id + " " + seen + " " + form)
	into := base32.StdEncoding.EncodeToString(hash)[:idLength]

	// The error of beginSplit counts only if the new reservation does not exist. If a form is sent twice, the first
	// request changes the cart's version, so the second is refused although the split has happened.
	refusal := s.beginSplit(ctx, id, seen, &splitRequest{Into: into, Who: who, Ticks: ticks})
	s.Queue().Run(context.WithoutCancel(ctx), into)
	p, err := s.Await(ctx, into, tillPatience)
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
	return into, nil
}

// ReservedFee returns the fees per order of a reservation. They stay with it when places are split off.
func (s *Sale) ReservedFee(ctx context.Context, id string) (fee int64, _ error) {
	p, err := s.Find(ctx, id)
	if err != nil {
		return 0, err
	}

	for _, part := range p.partsIf(func(l *Line) bool { return !l.NoFee && !l.IsNew }) {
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
func (s *Sale) ReleaseSome(ctx context.Context, id, seen string, ticks []CartPlace) error {
	return s.beginSplit(ctx, id, seen, &splitRequest{Ticks: ticks})
}

// beginSplit stores a request with the step Split, and works on it. The key for the core is stored, too, so that a step
// that is repeated after a crash splits nothing twice.
func (s *Sale) beginSplit(ctx context.Context, id, seen string, work *splitRequest) error {
	work.Key = rand.Text()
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
		if err := p.checkTicks(work); err != nil {
			return err
		}

		if err := p.set(`edit = $2, refused = ''`, asJSON{work})(tx); err != nil {
			return err
		}
		return returnToGiftCards(tx, id, math.MaxInt64) // no limit: each card gets its whole share
	})
}

// checkTicks returns an error unless each tick names a place that can leave the reservation. Neither the old
// reservation nor a new one may be left with extras alone.
func (p *Purchase) checkTicks(work *splitRequest) error {
	var found, going, staying int // the ticks that name a place; the places that go and stay, without extras
	var inseparable error
	for _, l := range p.Lines {
		ticked, others := l.divideByTicks(work.Ticks)
		found += len(singles(ticked))
		switch {
		case len(ticked) == 0 || work.Into == "": // any place can be released
		case l.IsSeason():
			inseparable = ErrSeasonTicked
		case len(others) == 0:
			inseparable = ErrHoldTicked
		}
		if !l.IsExtra {
			going += len(ticked)
			staying += len(others)
		}
	}

	switch {
	case found != len(work.Ticks):
		return ErrSumChanged
	case found == 0 || (going == 0 && work.Into != ""):
		return ErrNoneTicked
	case staying == 0:
		return ErrAllTicked
	}
	return inseparable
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

// split takes the ticked places out of a reservation. The step Hold then reads what its holds have become.
func (s *Sale) split(ctx context.Context, p *Purchase) (jobs.Next, error) {
	var work splitRequest
	err := s.Store.QueryRowContext(ctx, `select edit from purchases where purchase = $1`, p.ID).Scan(asJSON{&work})
	if err != nil {
		return jobs.Next{}, err
	}

	// The core leaves the fee per order with the hold that is split.
	into := &Purchase{ID: work.Into, Bill: p.Bill, Request: Request{ByStaff: true, WaivesFee: true}}
	for _, l := range p.Lines {
		ticked, others := l.divideByTicks(work.Ticks)
		if len(ticked) == 0 {
			continue
		}

		if work.Into == "" {
			// shrinkLine needs the line as it will be afterwards.
			l.Places = others
			err = s.shrinkLine(ctx, l, ticked, work.Key)
		} else {
			err = s.splitLine(ctx, l, ticked, into, work.Key)
		}
		if isHopeless(err) { // the later lines keep their places, and the step Hold reads what this line's hold has
			break
		}
		if err != nil {
			return jobs.Next{}, err
		}
		l.Places = others
	}

	// Both reservations are written in one transaction, so that no hold is in both or in neither.
	p.Lines = slices.DeleteFunc(p.Lines, func(l *Line) bool { return len(l.Places) == 0 })
	next := jobs.Next{Step: Hold, Write: store.InOrder(p.writeLines, p.set(`edit = ''`))}
	if len(into.Lines) > 0 {
		next.Write = store.InOrder(next.Write, func(tx *sql.Tx) error { return s.writeSplit(tx, p, into, work.Who) })
	}
	return next, nil
}

// selectionOf returns the request for places that leave a hold.
func selectionOf(places []client.Place) (some client.Selection) {
	for _, place := range places {
		if place.Seat != "" {
			some.Seats = append(some.Seats, place.Seat)
		} else if place.Table != "" {
			some.Tables = append(some.Tables, client.Table{Table: place.Table})
		}
	}
	// The Remove of repricing lists the standing places by area and type, without prices, as is needed here.
	if standing := repricing(places).Remove; standing != nil {
		some.Areas = standing.Areas
	}
	return some
}

// shrinkLine takes the places gone out of the holds of a line. l.Places already lacks them. If the core refuses to
// change a subscription's holds, the places are noted as dropped instead: they stay held, and are cancelled right after
// the sale.
func (s *Sale) shrinkLine(ctx context.Context, l *Line, gone []client.Place, key string) error {
	if len(l.Places) == 0 {
		_, err := l.giveBack(ctx, s.Core)
		return err
	}

	change := client.ChangeRequest{Remove: new(selectionOf(gone)), Override: true}
	for _, part := range l.Parts() {
		err := s.shrinkHold(ctx, l, part, change, key)
		if isHopeless(err) && l.IsSeason() {
			l.Season.Dropped = append(l.Season.Dropped, singles(gone)...)
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// shrinkHold changes one hold of a line, unless it already has just the line's places.
func (s *Sale) shrinkHold(ctx context.Context, l *Line, part Part, change client.ChangeRequest, key string) error {
	h, err := s.Core.GetHold(ctx, part.Event, part.Hold)
	if IsRefusal(err) { // the hold has ended, and the step Hold takes the remaining places again
		return nil
	}
	if err != nil {
		return err
	}
	if l.HasPlacesOf(h) { // as when the step is repeated
		return nil
	}

	_, err = s.Core.Change(ctx, part.Event, part.Hold, change, client.WithKey(key+"/"+part.Hold))
	return err
}

// splitLine gives some places of a line to a new reservation.
func (s *Sale) splitLine(ctx context.Context, l *Line, places []client.Place, into *Purchase, key string) error {
	// The new line is a copy. Its hold will have the new reservation as its buyer, which an empty Buyer means. It also
	// drops the old line's note of a till's request (AtCounter), and the event that an extra depends on (With).
	moved := *l
	moved.Places = places
	moved.Buyer = ""
	moved.AtCounter = ""
	moved.With = ""

	// An earlier try of this step may have split the hold already.
	part := Part{Event: l.Event}
	isFound, err := s.findHold(ctx, into, &moved, &part)
	if err != nil {
		return err
	}
	if !isFound {
		request := client.SplitRequest{Selection: selectionOf(places), Buyer: into.ID}
		h, err := s.Core.Split(ctx, l.Event, l.Hold, request, client.WithKey(key+"/"+l.Hold))
		if err != nil {
			return err
		}
		part.Hold = h.Hold
	}

	moved.Hold = part.Hold
	moved.IsSplitOff = true
	into.Lines = append(into.Lines, &moved)
	into.CodeUses += min(l.Uses, int64(moved.Count()))
	return nil
}

// writeSplit writes the new reservation p, which was split off from the reservation from. It takes over the uses of the
// promo code that its places had.
func (s *Sale) writeSplit(tx *sql.Tx, from, p *Purchase, who string) error {
	p.Language = from.Language
	p.Currency = from.Currency
	p.CodeUses = min(p.CodeUses, from.CodeUses)
	if p.CodeUses > 0 {
		p.Code = from.Code
	}

	isNew, err := insert(tx, p, Cart)
	if err != nil {
		return err
	}
	if !isNew { // a recovery has brought it back
		return nil
	}

	// The row is read again, since its person may have been erased meanwhile.
	current, _, err := readRow(context.Background(), tx, from.ID)
	if err != nil {
		return err
	}
	person, err := s.BuyerOf(current)
	if err != nil {
		return err
	}

	// The row gets the step Hold only now: for that step, insert would take its lines for new ones without holds.
	action := &orderhistory.Action{Who: who, What: "Split off a reservation"}
	return store.InOrder(
		func(tx *sql.Tx) error { return s.writePerson(tx, p.ID, person) },
		p.writeLines,
		p.reserve(from.ReservedUntil, from.reservedFor),
		p.set(`step = $2, bill = $3, code_uses = $4`, Hold, asJSON{p.Bill}, p.CodeUses),
		from.set(`code_uses = code_uses - $2`, p.CodeUses),
		func(tx *sql.Tx) error { return s.History().Add(tx, p.ID, action) },
	)(tx)
}
