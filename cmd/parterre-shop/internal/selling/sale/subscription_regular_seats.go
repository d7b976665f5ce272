package sale

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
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
//
// findSoldSeats and soldSeatsIn have another task: they guess the sold seats of a subscription that a recovery has
// restored without them.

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

// findSoldSeats repairs the regular seats of a subscription that a recovery of release 0.4.0 has restored. That release
// gave the line only the places that its first event still had, so seats may be missing. They are worked out from the
// tickets in the shop's copy. It runs when a sold purchase is read, and changes only l.
func (s *Sale) findSoldSeats(ctx context.Context, p *Purchase, l *Line) error {
	if l.Regular != nil || !l.IsSeason() || p.Payer != "" {
		return nil
	}

	// Only a purchase whose history says that it was restored, or a line without any places, needs the guess.
	var isRestored bool
	err := s.Store.QueryRowContext(ctx, `select exists (select 1 from staff_actions where purchase = $1 and what = $2)`,
		p.ID, string(actionRestored)).Scan(&isRestored)
	if err != nil {
		return err
	}
	if !isRestored && len(l.Places) > 0 {
		return nil
	}

	// Make up the orders that soldSeatsIn wants from the copy, one for each event. Only the seats and the reasons of
	// their removal matter, so valid tickets are listed among the removed ones, too. A ticket with "/lost" in its name
	// is a sale that a restored cluster has lost, of a seat that the order got again.
	var orders []*client.Order
	for _, part := range l.Parts() {
		places, err := store.All(s.Store.Rows(ctx, `select place, cancelled_why from tickets
			where event = $1 and order_id = $2 and kind = 'seat' and ticket not like '%/lost%'`, part.Event, part.Hold),
			func(place *client.RemovedPlace) []any { return []any{&place.Seat, &place.Why} })
		if err != nil {
			return err
		}
		if len(places) == 0 { // it has standing places, or is not copied yet
			return nil
		}
		orders = append(orders, &client.Order{Removed: places})
	}

	// The guess never shortens the list: an order that was sold again may have fewer seats than the line knows.
	if seats := l.soldSeatsIn(orders); len(seats) >= len(l.regularSeats()) {
		l.Regular = seats
	}
	return nil
}

// soldSeatsIn guesses which seats a subscription was sold with, from its orders, of which it has one for each event. It
// takes as many seats as the largest order was sold with, and prefers the seats that most orders have ever had. Among
// equals, those that the line already names come first.
//
// Say three orders were sold with A1 and A2, and in one of them A2 was changed for B7. Each order was sold with two
// seats. Three orders have had A1 and A2, and only one has had B7. So the guess is A1 and A2.
func (l *Line) soldSeatsIn(orders []*client.Order) (seats []record.Seat) {
	times := map[string]int{} // how many orders had each seat
	count := 0                // the most seats that an order was sold with
	for _, o := range orders {
		sold := 0
		isCounted := map[string]bool{}
		for i, place := range EverSold(o) {
			if place.Seat == "" {
				continue
			}
			times[place.Seat] += store.Bit(!isCounted[place.Seat]) // once for each order
			isCounted[place.Seat] = true

			// EverSold lists the removed places last. A seat that was changed for another one must not count twice.
			if i < len(o.Places) || o.Removed[i-len(o.Places)].Why != WhyChanged {
				sold++
			}
		}
		count = max(count, sold)
	}

	labels := slices.SortedFunc(maps.Keys(times), func(a, b string) int {
		byTimes := times[b] - times[a]
		byKnown := store.Bit(l.wasSoldWith(b)) - store.Bit(l.wasSoldWith(a))
		return cmp.Or(byTimes, byKnown, CompareLabels(a, b))
	})
	for _, label := range labels[:min(count, len(labels))] {
		seats = append(seats, record.Seat{Sold: label})
	}
	return seats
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
// seat already, and pl.Becomes has each of them with the wanted seat. pl.old is the purchase that owns them, and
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
		if at < 0 || pl.payer != pl.old { // it is no subscription's ticket, or it came by a transfer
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
