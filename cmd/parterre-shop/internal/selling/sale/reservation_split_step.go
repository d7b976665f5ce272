package sale

import (
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has the step Split, which takes the places that staff have ticked out of a reservation. It releases them,
// or moves them to a new reservation, as the stored splitRequest says (reservation_split.go). After a crash or an error
// the queue runs the step again, so each call to the core can be repeated.
//
// A [Line] has one hold, unless it is a subscription (a season), which has a hold at each of its events.

// split is the step Split. It leads to the step Hold, which reads the holds again and works out what they cost now.
func (s *Sale) split(ctx context.Context, p *Purchase) (jobs.Next, error) {
	var request splitRequest
	err := s.Store.QueryRowContext(ctx, `select edit from purchases where purchase = $1`, p.ID).Scan(asJSON{&request})
	if err != nil {
		return jobs.Next{}, err
	}

	if request.isRelease() {
		err := s.checkRelease(ctx, p, request.Ticks)
		if errors.Is(err, ErrDropOffered) {
			return jobs.Next{Step: Hold, Write: p.set(`edit = ''`)}, nil
		}
		if err != nil {
			return jobs.Next{}, err
		}
	}

	// The new reservation stays without lines if the places are released. It has no fee per order, since the core
	// leaves that fee with the old hold.
	target := &Purchase{ID: request.Into, Bill: p.Bill, Request: Request{ByStaff: true, WaivesFee: true}}
	for _, l := range p.Lines {
		err := s.takeOutTicked(ctx, l, &request, target)
		if isHopeless(err) { // the later lines keep their places, and the step Hold reads what this line has left
			break
		}
		if err != nil {
			return jobs.Next{}, err
		}
	}

	// Both reservations are written in one transaction, so that no hold is in both or in neither.
	p.Lines = slices.DeleteFunc(p.Lines, func(l *Line) bool { return len(l.Places) == 0 })
	write := store.InOrder(p.writeLines, p.set(`edit = ''`))
	if len(target.Lines) > 0 {
		write = store.InOrder(write, func(tx *sql.Tx) error { return s.writeSplit(tx, p, target, request.Who) })
	}
	return jobs.Next{Step: Hold, Write: write}, nil
}

// takeOutTicked takes the ticked places out of a line and its holds. It releases them, or gives them to target.
func (s *Sale) takeOutTicked(ctx context.Context, l *Line, request *splitRequest, target *Purchase) error {
	ticked, others := l.divideByTicks(request.Ticks)
	if len(ticked) == 0 {
		return nil
	}

	if request.isRelease() {
		l.Places = others
		return s.shrinkLine(ctx, l, ticked, request.Key)
	}
	if err := s.splitLine(ctx, l, ticked, target, request.Key); err != nil {
		return err
	}
	l.Places = others
	return nil
}

// shrinkLine takes released places out of the holds of a line. l.Places already lacks them. If the core refuses to
// change a subscription's holds, the places are noted as dropped instead: they stay held, and are cancelled right after
// the sale.
func (s *Sale) shrinkLine(ctx context.Context, l *Line, released []client.Place, key string) error {
	if len(l.Places) == 0 {
		_, err := l.giveBack(ctx, s.Core)
		return err
	}

	change := client.ChangeRequest{Remove: new(selectionOf(released)), Override: true}
	for _, part := range l.Parts() {
		err := s.shrinkHold(ctx, l, part, change, key)
		if isHopeless(err) && l.IsSeason() {
			l.Season.Dropped = append(l.Season.Dropped, singles(released)...)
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
// reservation, target. It changes target only in memory, and l not at all.
func (s *Sale) splitLine(ctx context.Context, l *Line, places []client.Place, target *Purchase, key string) error {
	// The new line is a copy. Its hold will have the new reservation as its buyer, which an empty Buyer means. It also
	// drops the old line's note of a till's request (AtCounter), and the event that an extra depends on (With).
	moved := *l
	moved.Places = places
	moved.Buyer = ""
	moved.AtCounter = ""
	moved.With = ""

	// An earlier try of this step may have split the hold already.
	part := Part{Event: l.Event}
	isFound, err := s.findHold(ctx, target, &moved, &part)
	if err != nil {
		return err
	}
	if !isFound {
		request := client.SplitRequest{Selection: selectionOf(places), Buyer: target.ID}
		h, err := s.Core.Split(ctx, l.Event, l.Hold, request, client.WithKey(key+"/"+l.Hold))
		if err != nil {
			return err
		}
		part.Hold = h.Hold
	}

	// Each place that moves may take one use of the promo code along, as far as the line has uses.
	moved.Hold = part.Hold
	moved.IsSplitOff = true
	target.Lines = append(target.Lines, &moved)
	target.CodeUses += min(l.Uses, int64(moved.Count()))
	return nil
}

// selectionOf returns the request for places that leave a hold.
func selectionOf(places []client.Place) (selection client.Selection) {
	for _, place := range places {
		if place.Seat != "" {
			selection.Seats = append(selection.Seats, place.Seat)
		} else if place.Table != "" {
			selection.Tables = append(selection.Tables, client.Table{Table: place.Table})
		}
	}
	// The Remove of repricing lists the standing places by area and type, without prices, as is needed here.
	if standing := repricing(places).Remove; standing != nil {
		selection.Areas = standing.Areas
	}
	return selection
}

// writeSplit inserts the row of the new reservation, target. It gets the person and the deadline of the old one,
// source, and some of its uses of the promo code. If source has 3 uses and splitLine has counted 2 for target, source
// keeps 1.
func (s *Sale) writeSplit(tx *sql.Tx, source, target *Purchase, who string) error {
	target.Language = source.Language
	target.Currency = source.Currency
	target.CodeUses = min(target.CodeUses, source.CodeUses)
	if target.CodeUses > 0 {
		target.Code = source.Code
	}

	isNew, err := insert(tx, target, Cart)
	if err != nil {
		return err
	}
	if !isNew { // a recovery has brought it back
		return nil
	}

	// Take the person from the old row as it is now, since the person may have been erased while the step ran.
	current, _, err := readRow(context.Background(), tx, source.ID)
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
		func(tx *sql.Tx) error { return s.writePerson(tx, target.ID, person) },
		target.writeLines,
		target.reserve(source.ReservedUntil, source.reservedFor),
		target.set(`step = $2, bill = $3, code_uses = $4`, Hold, asJSON{target.Bill}, target.CodeUses),
		source.set(`code_uses = code_uses - $2`, target.CodeUses),
		func(tx *sql.Tx) error { return s.History().Add(tx, target.ID, action) },
	)(tx)
}
