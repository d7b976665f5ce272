package recovery

import (
	"context"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/httpapi/client"
)

// This file reads the tickets of the shop's copy, and tells whether the copy or the cluster knows more of a ticket.
//
// Each side counts how often a ticket's name was sold and how often it has ended, that is, was cancelled, changed or
// passed on. Each is one step: 1 = sold, 2 = ended, 3 = sold again under the same name, as when its fare changes. So an
// odd count means that the ticket is valid, and the side with the higher count has the newer state:
//
//	copy  cluster  what has happened                      what the repair does
//	1     0        sold after the backup (isLost)         sells it again
//	3     1        another fare since then (isLost)       repeats that change
//	2     1        ended after the backup (isEndLost)     cancels it
//	2     0        sold and ended after the backup        marks it in the copy (markUnknown)
//	1     2        ended, and the copy has not seen that  has its purchase settled (settleChanged)

// The steps that one sale of a name counts.
const (
	stepsOfValid = 1 // the sale
	stepsOfEnded = 2 // the sale and its end
)

// copiedTicket is a ticket of the shop's copy.
type copiedTicket struct {
	client.Place
	order, owner, allotment string // owner is the order's buyer
	why                     string // why it has ended; "" = it is valid
	soldAt                  salesdb.Time
	isUncopied              bool  // the shop has written it, and it is not copied yet, so soldAt is that of its order
	fees, orderFees         int64 // the ticket's own fees, and its order's fees per order
	isOtherSellers          bool

	stepsInCopy, stepsInCluster int
	earlier                     []client.Place // its earlier sales, oldest first
	isRepriced                  bool           // the repair has repeated its changes of fare: see repriceAgain
}

// isValid reports whether the ticket is valid in the copy.
func (t *copiedTicket) isValid() bool { return t.stepsInCopy%2 == 1 }

// isValidInCluster reports whether the ticket was valid in the cluster when both sides were compared.
func (t *copiedTicket) isValidInCluster() bool { return t.stepsInCluster%2 == 1 }

// isNewerInCopy reports whether the copy knows more of the ticket than the cluster.
func (t *copiedTicket) isNewerInCopy() bool { return t.stepsInCopy > t.stepsInCluster }

// isLost reports whether only the copy knows that the ticket is valid.
func (t *copiedTicket) isLost() bool { return t.isNewerInCopy() && t.isValid() }

// isEndLost reports whether only the copy knows that the ticket has ended.
func (t *copiedTicket) isEndLost() bool {
	return t.isNewerInCopy() && !t.isValid() && t.isValidInCluster()
}

// label returns the label of the ticket's seat, table or area. Only one of them is set.
func (t *copiedTicket) label() string { return t.Seat + t.Table + t.Area }

// seatOrTable returns the label of a place's seat or table, or "" for a standing place.
func seatOrTable(place client.Place) string { return place.Seat + place.Table }

// isSamePlace reports whether two tickets are for the same seat, table or area.
func isSamePlace(a, b client.Place) bool {
	return a.Seat == b.Seat && a.Table == b.Table && a.Area == b.Area
}

// isOlderThan reports whether the ticket was sold before another. Sales are copied in the order in which they happened,
// so one that is not copied yet is later than any that is.
func (t *copiedTicket) isOlderThan(other *copiedTicket) bool {
	if t.isUncopied != other.isUncopied {
		return other.isUncopied
	}
	return t.soldAt.Before(other.soldAt.Time)
}

// copiedTickets has the tickets of one event in the copy.
type copiedTickets struct {
	byName      map[string]*copiedTicket
	byReference map[string][]*copiedTicket // by the purchase that has paid for them
}

// add adds a row of the copy, which has one for each sale of a name. The latest sale has the plain name, and must come
// first. The names of earlier sales have a suffix after a slash.
func (all copiedTickets) add(reference string, row *copiedTicket, hasEnded bool) {
	row.Ticket, _, _ = strings.Cut(row.Ticket, "/")
	t := all.byName[row.Ticket]
	if t == nil {
		t = row
		all.byName[t.Ticket] = t
		all.byReference[reference] = append(all.byReference[reference], t)
	} else {
		t.earlier = append(t.earlier, row.Place)
	}

	if hasEnded {
		t.stepsInCopy += stepsOfEnded
	} else {
		t.stepsInCopy += stepsOfValid
	}
}

// readCopy returns the tickets of an event with their steps in the copy. It leaves out the earlier sales that a restore
// has lost (their names contain "/lost"), since the cluster does not count them.
func (r *Recovery) readCopy(ctx context.Context, event string) (copiedTickets, error) {
	all := copiedTickets{byName: map[string]*copiedTicket{}, byReference: map[string][]*copiedTicket{}}
	// A negative t.counted marks a ticket that only the shop has written. An order whose reference is no purchase of
	// this shop is another seller's.
	for scan := range r.sale.Store.Rows(ctx, `select o.reference, o.order_id, o.buyer, o.fees, t.ticket, t.kind, t.place,
		t.ticket_type, t.price, t.fees, t.allotment, t.cancelled_why, t.cancelled_at is not null, t.sold_at,
		t.counted < 0, not exists (select 1 from purchases where purchase = o.reference)
		from orders o cross join tickets t where o.event = $1 and t.event = o.event and t.order_id = o.order_id
		and t.ticket not like '%/lost%' order by o.order_id, length(t.ticket), t.ticket`, event) {
		var reference, kind, place string
		var hasEnded bool
		t := &copiedTicket{}
		err := scan(&reference, &t.order, &t.owner, &t.orderFees, &t.Ticket, &kind, &place, &t.Type, &t.Price, &t.fees,
			&t.allotment, &t.why, &hasEnded, &t.soldAt, &t.isUncopied, &t.isOtherSellers)
		if err != nil {
			return copiedTickets{}, err
		}

		fieldOfKind := map[string]*string{"seat": &t.Seat, "table": &t.Table, "area": &t.Area}
		*fieldOfKind[kind] = place
		all.add(reference, t, hasEnded)
	}
	return all, nil
}
