package sale

import (
	"cmp"
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// A ticket's name is its order and its seat, and its code is that name with a signature. So an order that gets a seat
// again makes the old code valid again. That is harmless only if the same ticket comes back. Another ticket would keep
// the code valid after the first one is refunded.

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

// MayTakeSeat reports whether no other ticket of a valid ticket's order has ever had a seat.
func (s *Sale) MayTakeSeat(ctx context.Context, o *client.Order, ticket, seat string) (bool, error) {
	ended, err := s.endedSeats(ctx, o)
	if err != nil {
		return false, err
	}
	if !ended[seat] {
		return true, nil
	}

	isOwn := false // the copy does not say whose seat it was, so the cluster must know
	for i := range o.Removed {
		if o.Removed[i].Seat != seat {
			continue
		}
		if livesOnAs(o, i) != ticket {
			return false, nil
		}
		isOwn = true
	}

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
		"It can be changed only through the API.", o.Order).At("")
}

// followReplacements follows the ticket that left an order's i-th removed place. It returns the ticket's last name, and
// the index at which that name was removed; -1 = the name is valid.
func followReplacements(o *client.Order, i int) (name string, end int) {
	name = o.Removed[i].Ticket
	for i >= 0 && o.Removed[i].ReplacedBy != "" {
		name = o.Removed[i].ReplacedBy
		i = endOf(o, name, i+1)
	}
	return name, i
}

// livesOnAs returns the valid name of the ticket that left an order's i-th removed place; "" = none is known.
func livesOnAs(o *client.Order, i int) string {
	name, end := followReplacements(o, i)
	if end < 0 {
		return name
	}

	// Below replaceLevel, only the notes say which ticket has taken over. A name's note is about its last ticket.
	if o.Removed[end].Why != WhyChanged || endOf(o, name, end+1) >= 0 {
		return ""
	}
	return notedAs(o, cmp.Or(o.TicketMetadata[name][record.FirstName], name))
}

// RevivedNames returns the valid names of an order that a ticket had at any time before it ended as the end-th removed
// place. Release 1.0.0 let other tickets take those seats.
func RevivedNames(o *client.Order, end int) (names []string) {
	if o.Removed[end].Why == WhyChanged {
		return nil
	}

	name := o.Removed[end].Ticket
	names = append(names, name)
	for _, gone := range slices.Backward(o.Removed[:end]) {
		if gone.ReplacedBy == name {
			name = gone.Ticket
			names = append(names, name)
		} else if gone.Ticket == name { // the seat was added again
			break
		}
	}

	return slices.DeleteFunc(names, func(name string) bool { return !hasTicket(o, name) })
}

// DoubtfulNames returns the valid names of an order that [RevivedNames] cannot judge: the ticket that left such a name
// cannot be followed, and some ticket has ended since. A change of the hall, and a move below replaceLevel, record only
// the seat that was left. So a ticket that has come back leaves the same history as another that has taken its seat.
func DoubtfulNames(o *client.Order) map[string]bool {
	mayHaveEnded := map[string]bool{} // by the name that the ticket leaves next
	isLeftInDoubt := map[string]bool{}
	hasEndedLater := false

	for _, gone := range slices.Backward(o.Removed) {
		switch {
		case gone.Seat == "":
			continue
		case gone.Why != WhyChanged:
			hasEndedLater = true
			mayHaveEnded[gone.Ticket] = false // that is certain
		case gone.ReplacedBy != "":
			mayHaveEnded[gone.Ticket] = mayHaveEnded[gone.ReplacedBy]
		default:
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
