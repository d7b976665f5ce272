package sale

import (
	"context"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// This file keeps the barcode of an ended ticket from becoming valid again. A ticket's name is made of its order and
// its seat, and its barcode is that name with a signature. So if an order gets a seat again, the old barcode for that
// seat works again. That is harmless only if the same ticket comes back. Otherwise a guest could enter with the barcode
// of a ticket that was refunded.
//
// For example, the ticket A-1 of the order A moves to seat 7, and is now A-7. It may move back to seat 1, but no other
// ticket of A may go there. Once it is refunded, no ticket of A may take seat 1 or seat 7.
//
// MayTakeSeat enforces this rule before a change of seats. RevivedNames and DoubtfulNames find the barcodes of ended
// tickets that work again all the same.
//
// All three read the order's history, which is its list Removed, oldest first. Each entry is a name that has ended, and
// says why. After a change of seats (WhyChanged), ReplacedBy has the ticket's next name, if the cluster has recorded
// it.

// endedSeats returns the seats that any ticket of an order has or had. No other ticket of the order may get them.
func (s *Sale) endedSeats(ctx context.Context, o *client.Order) (map[string]bool, error) {
	if err := checkHistory(o); err != nil {
		return nil, err
	}

	// A restored cluster may have lost a part of the order's history, which the copy still has.
	copied, err := s.endedInCopy(ctx, Part{o.Event, o.Order})
	if err != nil {
		return nil, err
	}

	ended := map[string]bool{}
	for _, place := range EverSold(o) {
		ended[place.Seat] = true
	}
	for _, entry := range copied {
		ended[entry.Seat] = true
	}

	delete(ended, "") // areas and tables
	return ended, nil
}

// MayTakeSeat reports whether a valid ticket of an order may move to a seat. It may if the order has never had that
// seat, or if only this same ticket has had it.
func (s *Sale) MayTakeSeat(ctx context.Context, o *client.Order, ticket, seat string) (bool, error) {
	ended, err := s.endedSeats(ctx, o)
	if err != nil {
		return false, err
	}
	if !ended[seat] {
		return true, nil
	}

	// Every ticket that has left the seat must be this ticket under an earlier name, and there must be at least one.
	// Only the cluster's history can show that, since the copy does not say which ticket had the seat.
	isOwn := false
	for i := range o.Removed {
		if o.Removed[i].Seat != seat {
			continue
		}
		if validNameAfter(o, i) != ticket {
			return false, nil
		}
		isOwn = true
	}

	// The copy may know of an ending on that seat that a restored cluster has lost.
	copied, err := s.endedInCopy(ctx, Part{o.Event, o.Order})
	if err != nil {
		return false, err
	}

	hasEnded := func(entry client.RemovedPlace) bool { return entry.Seat == seat && entry.Why != WhyChanged }
	return isOwn && !slices.ContainsFunc(copied, hasEnded), nil
}

// RevivedNames returns the barcodes of an ended ticket that work again. It takes the ticket that ended at
// o.Removed[end], and returns those of its names, from any of its seats, that are valid in the order now. Such names
// exist because release 1.0.0 allowed another ticket of the order to take an ended ticket's seat.
//
// For example, A-1 became A-7 and was refunded, and then another ticket moved to seat 1. For the entry of A-7, the
// result is A-1.
func RevivedNames(o *client.Order, end int) (names []string) {
	if o.Removed[end].Why == WhyChanged {
		return nil
	}

	// Walk back through the history, and collect the names that the ticket had before.
	name := o.Removed[end].Ticket
	names = append(names, name)
	for _, entry := range slices.Backward(o.Removed[:end]) {
		if entry.ReplacedBy == name {
			name = entry.Ticket
			names = append(names, name)
		} else if entry.Ticket == name { // this is an earlier ticket: the seat was added again after it
			break
		}
	}

	return slices.DeleteFunc(names, func(name string) bool { return !hasTicket(o, name) })
}

// DoubtfulNames returns the valid names of an order for which [RevivedNames] cannot tell whether they are revived. A
// change of the chart, and a change of seats below the feature level replaceLevel, record only the seat that was left,
// and no next name. A name is in doubt if a ticket has left it in that way, and some ticket has ended since, which may
// have been that one.
//
// For example, the history says: A-1 left its seat, A-7 was refunded, A-2 left its seat. A-1 is valid now. Perhaps the
// first ticket went to seat 2 and came back, which is harmless. Or it went to seat 7 and was refunded, and another
// ticket has taken seat 1. Both leave the same history, so A-1 is in doubt.
func DoubtfulNames(o *client.Order) map[string]bool {
	isLeftInDoubt := map[string]bool{}
	for _, entry := range doubtfulMoves(o.Removed) {
		isLeftInDoubt[entry.Ticket] = true
	}

	doubtful := map[string]bool{}
	for _, place := range o.Places {
		if isLeftInDoubt[place.Ticket] {
			doubtful[place.Ticket] = true
		}
	}
	return doubtful
}

// doubtfulMoves returns the changes of seats in a history after which the ticket may have ended unnoticed. That depends
// on the later entries, so it reads the history from its end.
func doubtfulMoves(history []client.RemovedPlace) (moves []client.RemovedPlace) {
	hasLaterEnd := false
	isNextEntryDoubtful := map[string]bool{} // by name

	for _, entry := range slices.Backward(history) {
		if entry.Seat == "" {
			continue
		}

		isDoubtful := false
		switch {
		case entry.Why != WhyChanged: // a certain end, which RevivedNames covers
			hasLaterEnd = true
		case entry.ReplacedBy != "": // the ticket's fate is that of its next name
			isDoubtful = isNextEntryDoubtful[entry.ReplacedBy]
		default: // its next name is unknown, so any later end may be its own
			isDoubtful = hasLaterEnd
		}

		isNextEntryDoubtful[entry.Ticket] = isDoubtful
		if isDoubtful {
			moves = append(moves, entry)
		}
	}
	return moves
}
