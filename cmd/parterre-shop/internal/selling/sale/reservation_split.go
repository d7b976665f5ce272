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

// This file takes some places out of a reservation, which is a cart that staff keep for a customer. The places are
// released (ReleaseSome), or split off into a new reservation that can be paid by itself (SplitOff). Both go this way:
//
//  1. beginSplit checks the request, stores it in the reservation's row, and moves that row to the step Split.
//  2. The queue runs that step, which is the function split. After a crash or an error it runs it again.
//  3. split changes the holds in the core, line by line. shrinkLine releases places, and splitLine moves them to a new
//     hold.
//  4. One transaction writes the lines that are left, and the new reservation if there is one (writeSplit).
//  5. The step Hold (cart_hold.go) reads the holds of each reservation again, and works out what it costs now.
//
// A [Line] is one choice in the cart. It has one hold, unless it is a subscription (a season), which has a hold at each
// of its events. An extra is a line such as parking.
//
// Places that are split off must never be free in between, so the core has to split their hold in one call. That rules
// out the places of a subscription. It also rules out all places of one hold, since the core cannot give a whole hold
// another buyer. Such places can only be released.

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

// SplitOff moves the ticked places of the reservation id into a new one with the same person and deadline, and returns
// the new ID. seen is the [Purchase.Version] that the form has shown; with another version the ticks could mean other
// places, so they are refused. form identifies the form, so that sending it again gives the same new ID. who is the
// member of staff.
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

// beginSplit stores a request, moves the reservation from the step Cart to Split, and then has the queue run its steps.
// It returns only the error of storing, and none of the steps. The idempotency key for the core is stored with the
// request, so that a step that is repeated after a crash splits nothing twice.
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

		// Store the request. Gift cards get back what they have paid towards the cart, whose sum is about to change.
		if err := p.set(`edit = $2, refused = ''`, asJSON{work})(tx); err != nil {
			return err
		}
		return returnToGiftCards(tx, id, math.MaxInt64) // no limit: each card gets its whole share
	})
}

// checkTicks returns an error unless each tick names a place that can leave the reservation. Neither the old
// reservation nor a new one may be left with extras alone.
func (p *Purchase) checkTicks(work *splitRequest) error {
	// found counts the ticks that name a place of the cart. going and staying count the entries of places that go and
	// that stay, without extras. inseparable is the reason why a ticked place cannot be split off, if there is one.
	var found, going, staying int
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

// split is the step Split. It carries out the request that beginSplit has stored, and leads to the step Hold.
func (s *Sale) split(ctx context.Context, p *Purchase) (jobs.Next, error) {
	var work splitRequest
	err := s.Store.QueryRowContext(ctx, `select edit from purchases where purchase = $1`, p.ID).Scan(asJSON{&work})
	if err != nil {
		return jobs.Next{}, err
	}

	// Take the ticked places out of each line. into is the new reservation, and stays without lines if the places are
	// released. It has no fee per order, since the core leaves that fee with the old hold.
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
		// If the core refuses for good, the later lines keep their places. The step Hold reads what this line has left.
		if isHopeless(err) {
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

// shrinkHold applies change to one hold of a line, unless that hold already has exactly the places that are to stay.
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

// splitLine moves some places of a line to a new hold in the core, and adds a line with that hold to the new
// reservation into. It changes into only in memory, and l not at all.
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

	// Each place that moves may take one use of the promo code along, as far as the line has uses.
	moved.Hold = part.Hold
	moved.IsSplitOff = true
	into.Lines = append(into.Lines, &moved)
	into.CodeUses += min(l.Uses, int64(moved.Count()))
	return nil
}

// writeSplit inserts the row of the new reservation p, which was split off from the old reservation from. p gets the
// person and the deadline of from, and some of its uses of the promo code. For example, if from has 3 uses and
// splitLine has counted 2 for p, then from keeps 1.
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

	// Take the person from the old row as it is now, since the person may have been erased while the step ran.
	current, _, err := readRow(context.Background(), tx, from.ID)
	if err != nil {
		return err
	}
	person, err := s.BuyerOf(current)
	if err != nil {
		return err
	}

	// Complete the new row, and take its uses of the code from the old row. The new row gets the step Hold only now:
	// for that step, insert would have treated its lines as new ones without holds.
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
