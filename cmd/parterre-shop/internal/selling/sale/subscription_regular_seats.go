package sale

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// A subscription's regular seats are the seats that its buyer can renew for the next season. They are the seats that
// were sold, until staff name others while they move the subscriber's tickets. In a record.Seat, Sold is the seat as it
// was sold, and Regular is the one that staff have named instead, if any. subscription_renewal.go says which of these
// seats still renew.
//
// A new regular seat gets into Line.Regular in three steps:
//
//  1. While the move is planned, planRegular checks the wish, and notes it in the plan as a wantedSeat.
//  2. Sale.replace (change_intent.go) stores the wish in the Intent of the purchase's first line, where a change is
//     kept while it is under way. Then it asks the core to move the tickets.
//  3. The step Settle calls adoptRegular, which writes the wish into the line if the tickets really have moved.

// The reasons for which a new regular seat is refused.
var (
	ErrNoSubscription = i18n.NewText("Only the tickets of a subscription have regular seats.")
	ErrOthersSeat     = i18n.NewText("That is the regular seat of another subscription. Choose another seat, or untick the box.")
	ErrSeatsDiffer    = i18n.NewText("A regular seat must be the same for all performances.")
)

// regularSeats returns the seats that a subscription was sold with, and those that staff have put in their place.
func (l *Line) regularSeats() []record.Seat {
	if l.Regular != nil || !l.IsSeason() {
		return slices.Clone(l.Regular)
	}

	var seats []record.Seat
	for _, place := range l.Places {
		if place.Seat != "" {
			seats = append(seats, record.Seat{Sold: place.Seat})
		}
	}
	return seats
}

// wasSoldWith reports whether a subscription was sold with a seat.
func (l *Line) wasSoldWith(seat string) bool {
	return slices.ContainsFunc(l.regularSeats(), func(s record.Seat) bool { return s.Sold == seat })
}

// wantedSeat is a regular seat that staff have asked for in a change of seats. Part names the order of the ticket that
// is to move, and Line is the ID of the subscription's line. Sold is the seat that the subscription was sold with, and
// Regular is the wanted one. Moving one seat on three evenings gives three of these, one for each ticket.
type wantedSeat struct {
	Part
	record.Seat
	Line string `json:"line"`
}

// adoptRegular gives the lines the wanted regular seats, if the orders have them all. Otherwise it changes nothing, and
// the wish stays in the intent. It changes only p, which the caller writes.
func (p *Purchase) adoptRegular(orders []*client.Order) {
	wanted := p.Lines[0].Intent.Regular
	for _, w := range wanted {
		// The seat is in the order that w names, or in an order that has the purchase's tickets under new codes.
		hasSeat := func(o *client.Order) bool {
			return o.Event == w.Event && (o.Order == w.Hold || p.IsReissued(o.Event, o.Order)) &&
				slices.ContainsFunc(o.Places, func(place client.Place) bool { return place.Seat == w.Regular })
		}
		if !slices.ContainsFunc(orders, hasSeat) {
			return
		}
	}

	// All tickets have moved. Each wanted seat takes the place of the entry with the same sold seat.
	for _, w := range wanted {
		l := p.Line(w.Line)
		l.Regular = l.regularSeats()
		for i := range l.Regular {
			if l.Regular[i].Sold == w.Sold {
				l.Regular[i] = w.Seat
			}
		}
	}
	p.Lines[0].Intent.Regular = nil
}

// planRegular notes in a plan for other seats that they are to become the regular seats of their subscriptions. It
// refuses the tickets for which that is not possible. pl.Tickets has the chosen tickets, also those that have their
// seat already, and pl.Becomes has each of them with the wanted seat. pl.owner is the purchase that owns them, and
// pl.payer the one that has paid.
func (s *Sale) planRegular(ctx context.Context, pl *Plan) error {
	// Find for each ticket which seat of its subscription it stands for. tickets[i] is the ticket of pl.regular[i].
	var tickets []Ticket
	for _, t := range pl.Tickets {
		l := pl.soldIn(t)
		seats, err := s.subscribedSeats(ctx, pl.payer, l)
		if err != nil {
			return err
		}
		at := slices.IndexFunc(seats, func(seat *subscribedSeat) bool { return seat.has(t.Name) })
		if at < 0 || pl.payer != pl.owner { // it is no subscription's ticket, or it came by a transfer
			pl.refuse(ErrNoSubscription, t)
			continue
		}

		seat := record.Seat{Sold: seats[at].Sold, Regular: pl.Becomes[t.Name].Place}
		part := Part{Event: t.Event, Hold: orderIn(t.Name)}
		pl.regular = append(pl.regular, wantedSeat{Part: part, Seat: seat, Line: l.ID})
		tickets = append(tickets, t)
	}

	// The seats are checked only when all are known, since one may be free because the same plan gives it up.
	for i, w := range pl.regular {
		isTaken, err := s.isOthersSeat(ctx, pl, w)
		switch {
		case err != nil:
			return err
		case isTaken:
			pl.refuse(ErrOthersSeat, tickets[i])
		case slices.ContainsFunc(pl.regular[:i], w.contradicts):
			pl.refuse(ErrSeatsDiffer, tickets[i])
		}
	}
	return nil
}

// contradicts reports whether one seat of a subscription would get two regular seats, or two seats the same one.
func (w wantedSeat) contradicts(other wantedSeat) bool {
	return w.Line == other.Line && (w.Sold == other.Sold) != (w.Regular == other.Regular)
}

// isOthersSeat reports whether another subscription for any of the same performances renews a wanted seat, and does not
// give it up in the same plan.
func (s *Sale) isOthersSeat(ctx context.Context, pl *Plan, w wantedSeat) (bool, error) {
	// A renewal is one subscription's right to renew one seat. Its field seat is that regular seat as it is now.
	all, err := s.renewalsAt(ctx, pl.payer.Line(w.Line).Events(), w.Regular)
	if err != nil {
		return false, err
	}

	return slices.ContainsFunc(all, func(r renewal) bool {
		isGivenUp := func(own wantedSeat) bool { return r.purchase == pl.Payer && r.line == own.Line && r.sold == own.Sold }
		return r.seat == w.Regular && !slices.ContainsFunc(pl.regular, isGivenUp)
	}), nil
}
