package sale

import (
	"cmp"
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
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
// says why. After a change of seats (WhyChanged), ReplacedBy has the ticket's next name, its "successor". A cluster
// below the feature level replaceLevel does not set ReplacedBy. There, only the shop's note in a ticket's metadata
// tells its first name (ticket_identity.go).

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
	for _, gone := range copied {
		ended[gone.Seat] = true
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
		if livesOnAs(o, i) != ticket {
			return false, nil
		}
		isOwn = true
	}

	// The copy may know of an ending on that seat that a restored cluster has lost.
	copied, err := s.endedInCopy(ctx, Part{o.Event, o.Order})
	if err != nil {
		return false, err
	}

	hasEnded := func(gone client.RemovedPlace) bool { return gone.Seat == seat && gone.Why != WhyChanged }
	return isOwn && !slices.ContainsFunc(copied, hasEnded), nil
}

// checkHistory refuses an order whose oldest records the cluster has left out. Those records may have ended a seat's
// code, or name a split-off order whose tickets would otherwise be refunded.
func checkHistory(o *client.Order) error {
	if !o.Truncated {
		return nil
	}
	return historyTooLong(o)
}

// maxPlannedHistory is well below the 60,000 records that the cluster lists. So a change that the shop begins never
// truncates its order, and can be settled.
const maxPlannedHistory = 50_000

// checkRoomInHistory refuses to plan a change of orders whose history is nearly too long to be read.
func checkRoomInHistory(orders []*client.Order) error {
	for _, o := range orders {
		if len(o.Removed)+len(o.Repriced) > maxPlannedHistory {
			return historyTooLong(o)
		}
	}
	return nil
}

func historyTooLong(o *client.Order) error {
	return i18n.NewText("The order %s has changed so often that the shop cannot read its whole history. "+
		"It can be changed only through the API.", o.Order).At("" /* field */)
}

// followReplacements follows the ticket of o.Removed[i] through its changes of seats. It returns the ticket's last
// name, and the index in o.Removed at which that name ended; -1 = the name is still valid.
func followReplacements(o *client.Order, i int) (name string, end int) {
	name = o.Removed[i].Ticket
	for i >= 0 && o.Removed[i].ReplacedBy != "" {
		name = o.Removed[i].ReplacedBy
		i = endOf(o, name, i+1)
	}
	return name, i
}

// livesOnAs returns the name under which the ticket of o.Removed[i] is valid now; "" = it has ended, or that is
// unknown.
func livesOnAs(o *client.Order, i int) string {
	name, end := followReplacements(o, i)
	if end < 0 {
		return name
	}

	// The history names no successor. If the ticket only changed seats, its successor is the valid ticket whose note
	// has the same first name. But the note under a name is about the last ticket that had that name, so it is of no
	// use if the name was used again.
	if o.Removed[end].Why != WhyChanged || endOf(o, name, end+1) >= 0 {
		return ""
	}
	return notedAs(o, cmp.Or(o.TicketMetadata[name][record.FirstName], name))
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
	for _, gone := range slices.Backward(o.Removed[:end]) {
		if gone.ReplacedBy == name {
			name = gone.Ticket
			names = append(names, name)
		} else if gone.Ticket == name { // this is an earlier ticket: the seat was added again after it
			break
		}
	}

	return slices.DeleteFunc(names, func(name string) bool { return !hasTicket(o, name) })
}

// DoubtfulNames returns the valid names of an order for which [RevivedNames] cannot tell whether they are revived. A
// change of the chart, and a change of seats below replaceLevel, record only the seat that was left, and no successor.
// A name is in doubt if a ticket has left it in that way, and some ticket has ended since, which may have been that
// one.
//
// For example, the history says: A-1 left its seat, A-7 was refunded, A-2 left its seat. A-1 is valid now. Perhaps the
// first ticket went to seat 2 and came back, which is harmless. Or it went to seat 7 and was refunded, and another
// ticket has taken seat 1. Both leave the same history, so A-1 is in doubt.
func DoubtfulNames(o *client.Order) map[string]bool {
	// The history is read from its end, so hasEndedLater says whether a ticket has ended after the present entry.
	// mayHaveEnded says, for each name, whether the ticket that left it may have ended without the history showing
	// that. An older entry for the name overwrites it, while isLeftInDoubt keeps each name for which it was ever true.
	mayHaveEnded := map[string]bool{}
	isLeftInDoubt := map[string]bool{}
	hasEndedLater := false

	for _, gone := range slices.Backward(o.Removed) {
		switch {
		case gone.Seat == "":
			continue
		case gone.Why != WhyChanged:
			hasEndedLater = true
			mayHaveEnded[gone.Ticket] = false // this ending is certain, so RevivedNames covers it
		case gone.ReplacedBy != "":
			mayHaveEnded[gone.Ticket] = mayHaveEnded[gone.ReplacedBy]
		default: // the successor is unknown
			mayHaveEnded[gone.Ticket] = hasEndedLater
		}

		if mayHaveEnded[gone.Ticket] {
			isLeftInDoubt[gone.Ticket] = true
		}
	}

	doubtful := map[string]bool{}
	for _, place := range o.Places {
		if isLeftInDoubt[place.Ticket] {
			doubtful[place.Ticket] = true
		}
	}
	return doubtful
}
