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

// Places that are to be paid alone first become a reservation of their own, so no money moves while holds are split. The
// core cannot split off a whole hold, or a part of a group's hold. Such places are released and held again at once. If
// another buyer is faster, they count as a lost hold.

// Tick names one place of a cart: a line, and an index into its Places. An area has a tick for each of its places.
type Tick struct {
	Line  string
	Index int
}

// ErrAllTicked says that a reservation would have no place left.
var ErrAllTicked = errors.New("sale: all places of the reservation are ticked")

// splitting is what the step Split is to do.
type splitting struct {
	Key   string `json:"key"`            // for the core
	Into  string `json:"into,omitempty"` // the new reservation; "" = the places are released
	Who   string `json:"who,omitempty"`
	Ticks []Tick `json:"ticks"`
}

// SplitOff moves places of a reservation into a new one with the same person and deadline, and returns its ID. form
// names the request, so that sending it again gives the same ID. seen is the [Purchase.Version] that the ticks are for.
func (s *Sale) SplitOff(ctx context.Context, id, seen string, ticks []Tick, form, who string) (string, error) {
	const idLength = 26
	into := base32.StdEncoding.EncodeToString(s.Store.HashCode("split " + id + " " + seen + " " + form))[:idLength]
	refusal := s.beginSplit(ctx, id, seen, &splitting{Into: into, Who: who, Ticks: ticks})
	s.Queue().Run(context.WithoutCancel(ctx), into)
	_, err := s.Await(ctx, into, tillPatience)
	if errors.Is(err, ErrNotFound) {
		return "", cmp.Or(refusal, ErrBusy)
	}
	return into, err
}

// ReleaseSome gives places of a reservation back. The others keep their seats and prices. seen is as for SplitOff.
func (s *Sale) ReleaseSome(ctx context.Context, id, seen string, ticks []Tick) error {
	return s.beginSplit(ctx, id, seen, &splitting{Ticks: ticks})
}

func (s *Sale) beginSplit(ctx context.Context, id, seen string, work *splitting) error {
	work.Key = rand.Text()
	return s.changeWhenFree(ctx, id, func(tx *sql.Tx) error {
		p, err := seizeCart(tx, id, Split)
		if err != nil || !p.IsReserved() {
			return cmp.Or(err, ErrNoCart)
		}
		if p.Version() != seen {
			return ErrSumChanged
		}
		if err := p.checkTicks(work); err != nil {
			return err
		}
		return errors.Join(p.set(`edit = $2, refused = ''`, asJSON{work})(tx), returnToGiftCards(tx, id, math.MaxInt64))
	})
}

// checkTicks returns an error unless each tick names a place, and each reservation will have more than extras.
func (p *Purchase) checkTicks(work *splitting) error {
	var found, going, staying int
	for _, l := range p.Lines {
		ticked, others := l.sortOut(work.Ticks)
		found += len(singles(ticked))
		if !l.IsExtra {
			going += len(ticked)
			staying += len(others)
		}
	}
	switch {
	case found != len(work.Ticks):
		return ErrSumChanged
	case found == 0 || going == 0 && work.Into != "":
		return ErrNoneTicked
	case staying == 0:
		return ErrAllTicked
	}
	return nil
}

// sortOut returns the ticked places of a line, and its other places.
func (l *Line) sortOut(ticks []Tick) (ticked, others []client.Place) {
	counts := map[Tick]int{}
	for _, tick := range ticks {
		counts[tick]++
	}
	for i := range l.Places {
		for n, place := range singles(l.Places[i : i+1]) {
			if n < counts[Tick{l.ID, i}] {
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
	var work splitting
	err := s.Store.QueryRowContext(ctx, `select edit from purchases where purchase = $1`, p.ID).Scan(asJSON{&work})
	// The fee per order stays with the first reservation. Only a whole season takes its own fees along.
	into := &Purchase{ID: work.Into, Bill: p.Bill, Request: Request{ByStaff: true, WaivesFee: true}}
	for i := 0; i < len(p.Lines) && err == nil; i++ {
		l := p.Lines[i]
		var ticked []client.Place
		ticked, l.Places = l.sortOut(work.Ticks)
		switch {
		case len(ticked) == 0:
		case work.Into == "":
			err = s.shrinkLine(ctx, l, ticked, work.Key)
		default:
			err = s.splitLine(ctx, l, ticked, into, work.Key)
		}
		if l.IsSeason() && len(l.Places) == 0 {
			into.Request.WaivesFee = p.Request.WaivesFee
		}
	}
	p.Lines = slices.DeleteFunc(p.Lines, func(l *Line) bool { return len(l.Places) == 0 })
	next := jobs.Next{Step: Hold, Write: store.InOrder(p.writeLines, p.set(`edit = ''`))}
	if work.Into != "" {
		next.Write = store.InOrder(next.Write, func(tx *sql.Tx) error { return s.writeSplit(tx, p, into, work.Who) })
	}
	return next, err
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
	if standing := repricing(places).Remove; standing != nil {
		some.Areas = standing.Areas
	}
	return some
}

// shrinkLine takes places out of the holds of a line, which has only its other places by now.
func (s *Sale) shrinkLine(ctx context.Context, l *Line, gone []client.Place, key string) error {
	if len(l.Places) == 0 {
		_, err := l.giveBack(ctx, s.Core)
		return err
	}
	change := client.ChangeRequest{Remove: new(selectionOf(gone)), Override: true}
	for _, part := range l.Parts() {
		h, err := s.Core.GetHold(ctx, part.Event, part.Hold)
		if err == nil && !l.hasPlacesOf(h) {
			_, err = s.Core.Change(ctx, part.Event, part.Hold, change, client.WithKey(key+"/"+part.Hold))
		}
		if isHopeless(err) {
			err = s.releasePart(ctx, l, part)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// splitLine gives places of a line to a new reservation. Where they cannot be held, the new line names a hold that has
// ended.
func (s *Sale) splitLine(ctx context.Context, l *Line, places []client.Place, into *Purchase, key string) error {
	moved, parts := *l, l.Parts()
	moved.Places, moved.Buyer, moved.AtCounter, moved.With = places, "", "", ""
	moved.IsSplitOff = l.IsSplitOff || len(l.Places) > 0
	moved.Season = Season{Others: l.Season.Others}
	if l.IsSeason() {
		moved.Buyer = into.seasonBuyer()
	}
	request := client.SplitRequest{Selection: selectionOf(places), Buyer: moved.BuyerIn(into)}
	for i, part := range parts {
		if isFound, err := s.findHold(ctx, into, &moved, &parts[i]); err != nil {
			return err
		} else if isFound {
			continue
		}
		h, err := s.Core.Split(ctx, part.Event, part.Hold, request, client.WithKey(key+"/"+part.Hold))
		if err == nil {
			parts[i].Hold = h.Hold
			continue
		}
		if isHopeless(err) {
			err = s.releasePart(ctx, l, part)
		}
		if err != nil {
			return err
		}
		if err := s.holdAgain(ctx, into, &moved, &parts[i]); err != nil && !isHopeless(err) {
			return err
		}
	}
	moved.setParts(parts)
	into.Lines = append(into.Lines, &moved)
	into.CodeUses += min(l.Uses, int64(moved.Count()))
	return nil
}

// writeSplit writes the new reservation. It takes over the uses of a code that its places had.
func (s *Sale) writeSplit(tx *sql.Tx, from, p *Purchase, who string) error {
	p.Language, p.Currency, p.CodeUses = from.Language, from.Currency, min(p.CodeUses, from.CodeUses)
	if p.CodeUses > 0 {
		p.Code = from.Code
	}
	if isNew, err := insert(tx, p, Cart); err != nil || !isNew { // else a recovery has brought it back
		return err
	}
	now, _, err := readRow(context.Background(), tx, from.ID) // its person may have been erased meanwhile
	if err != nil {
		return err
	}
	person, err := s.BuyerOf(now)
	return errors.Join(err, s.writePerson(tx, p.ID, person), p.writeLines(tx),
		p.reserve(from.ReservedUntil, from.reservedFor)(tx),
		p.set(`step = $2, bill = $3, code_uses = $4`, Hold, asJSON{p.Bill}, p.CodeUses)(tx),
		from.set(`code_uses = code_uses - $2`, p.CodeUses)(tx),
		s.History().Add(tx, p.ID, &orderhistory.Action{Who: who, What: "Split off a reservation"}))
}
