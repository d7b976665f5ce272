package sale

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file recognises a ticket after its name has changed. A name is the order's ID, a dash and a number that stands
// for the seat. So it changes when the ticket gets another seat, or moves to another order for a new barcode. A
// ticket's identity is its first name, which the shop notes in the ticket's metadata before it moves the ticket.
//
// For example, a ticket is sold as A-1. It gets another seat, and is now A-7. Then it is split off into the order B,
// where it keeps its number and is B-7. Its first name is still A-1.
//
// Without that note, the order's history tells. o.Removed lists the names that have ended, oldest first. In the
// example, A has two entries: A-1 with ReplacedBy with Order B.
//
// The file has three parts:
//
//   - firstName goes back from any name to the first one: from B-7 to A-1.
//   - followMoves runs when a purchase is settled, or gets new barcodes. It lists the tickets with other seats in
//     Line.Moved, so that pages need not ask the core. The uses of a promo code and the buyer's answers to questions
//     (renameAnswers) follow to the new names.
//   - PresentName goes forward from an old name to the valid one, for a ticket that was scanned offline.

// MovedTicket is a name of a ticket, with what the ticket was at its sale. Line.Moved has those whose seat has changed.
// In the example above, it has B-7 and A-7. Both have the first name A-1, and only B-7 has IsLast.
type MovedTicket struct {
	Name     string `json:"name"`
	First    string `json:"first"`          // its first name, which is its identity
	SoldSeat string `json:"seat"`           // the label of the place for which it was sold
	IsLast   bool   `json:"last,omitempty"` // it has got no other name since
}

// MoveOf returns what the line's last settling knew of a ticket; zero = it had not moved.
func (l *Line) MoveOf(ticket string) MovedTicket {
	if at := slices.IndexFunc(l.Moved, func(m MovedTicket) bool { return m.Name == ticket }); at >= 0 {
		return l.Moved[at]
	}
	return MovedTicket{}
}

// firstNumber returns the number with which a ticket was sold.
func (l *Line) firstNumber(ticket string) string {
	return TicketNumber(cmp.Or(l.MoveOf(ticket).First, ticket))
}

// soldSeat returns the label of the place for which a ticket was sold.
func (l *Line) soldSeat(ticket, place string) string { return cmp.Or(l.MoveOf(ticket).SoldSeat, place) }

// orderIn returns the order that a ticket's name begins with.
func orderIn(ticket string) string {
	order, _, _ := strings.Cut(ticket, "-")
	return order
}

// lineage is where a ticket's history is looked up: the orders of one line of a purchase, with those that were split
// off from them.
type lineage struct {
	*Purchase
	orders []*client.Order
}

// hasOrderOf reports whether a ticket's name belongs to one of the lineage's orders.
func (g lineage) hasOrderOf(ticket string) bool {
	return slices.ContainsFunc(g.orders, func(o *client.Order) bool { return o.Order == orderIn(ticket) })
}

// firstName returns the first name of a ticket of the order o. A name can be used again after it has ended, so n says
// which use is meant: it is the index in o.Removed at which the name ended, or len(o.Removed) if the ticket is valid.
//
// It does not look beyond the purchase's own orders. So a ticket that came by a transfer has its first name from that
// transfer.
func (g lineage) firstName(o *client.Order, ticket string, n int) string {
	// Try the note first. The note under a name is about the last ticket that had this name, so it does not count if
	// the name was used again later. Nor does a note that names another purchase's order: it is from an earlier owner.
	hasEnded := n < len(o.Removed)
	isReused := hasEnded && (hasTicket(o, ticket) || endOf(o, ticket, n+1) >= 0) // it is valid again, or ended again
	noted := o.TicketMetadata[ticket][record.FirstName]
	// An order of this purchase is among g.orders, unless a restored cluster has lost it.
	isOwnOrder := func() bool { return g.hasOrderOf(noted) || g.HasLost(Part{o.Event, orderIn(noted)}) }
	if !isReused && noted != "" && isOwnOrder() {
		return noted
	}

	// There is no usable note, as after a move that another program has made. So walk back through the order's history,
	// from each name to the one that it has replaced.
	for _, gone := range slices.Backward(o.Removed[:n]) {
		switch ticket {
		case gone.ReplacedBy:
			ticket = gone.Ticket
		case gone.Ticket: // an earlier ticket had this name, so ours began after it
			return ticket
		}
	}

	// ticket is now the oldest name in this order. If it was split off from another order, its history goes on there.
	for _, parent := range g.orders {
		for i, gone := range parent.Removed {
			if gone.Order == o.Order && TicketNumber(gone.Ticket) == TicketNumber(ticket) {
				return g.firstName(parent, gone.Ticket, i)
			}
		}
	}
	return ticket
}

// FirstName returns the first name of a valid ticket of an order, which belongs to a family of the purchase's orders.
func (p *Purchase) FirstName(family []*client.Order, o *client.Order, ticket string) string {
	return lineage{p, family}.firstName(o, ticket, len(o.Removed))
}

func hasTicket(o *client.Order, ticket string) bool {
	return slices.ContainsFunc(o.Places, func(p client.Place) bool { return p.Ticket == ticket })
}

// endOf returns the first index in o.Removed, at or after from, at which a ticket's name ended; or -1.
func endOf(o *client.Order, ticket string, from int) int {
	for i := from; i < len(o.Removed); i++ {
		if o.Removed[i].Ticket == ticket {
			return i
		}
	}
	return -1
}

// trace returns the names in the lineage's orders, each with its first name and its sold seat. The valid tickets come
// first, and then the ended names, except for those that have a ReplacedBy. Tickets that have never moved are included.
// known is Line.Moved as the last settling has left it.
func (g lineage) trace(known []MovedTicket) []MovedTicket {
	// seats has the label of each ticket's place, by the ticket's name. It begins with the known tickets, since the
	// cluster may have lost the orders in which they were sold.
	seats := map[string]string{}
	for _, m := range known {
		seats[m.First] = m.SoldSeat
	}

	var valid, ended []MovedTicket
	for _, o := range g.orders {
		for _, place := range EverSold(o) {
			seats[place.Ticket] = labelOf(&place)
		}

		for _, place := range o.Places {
			first := g.firstName(o, place.Ticket, len(o.Removed))
			valid = append(valid, MovedTicket{Name: place.Ticket, First: first, SoldSeat: seats[first], IsLast: true})
		}

		for i, gone := range slices.Backward(o.Removed) {
			if gone.ReplacedBy == "" && !hasTicket(o, gone.Ticket) {
				first := g.firstName(o, gone.Ticket, i)
				// Only a cancellation ends the ticket itself, so only then is this its last name. After a change of
				// seat or a move to another order, the ticket goes on under another name.
				ended = append(ended, MovedTicket{
					Name: gone.Ticket, First: first, SoldSeat: seats[first], IsLast: gone.Why == WhyCancelled,
				})
			}
		}
	}

	// If an order got a seat again, two tickets have the same first name. Only the newest of them, which comes first in
	// the list, keeps IsLast.
	all := append(valid, ended...)
	isSeen := map[string]bool{}
	for i := range all {
		if t := &all[i]; t.IsLast {
			t.IsLast = !isSeen[t.First]
			isSeen[t.First] = true
		}
	}
	return all
}

// renaming is a ticket of a line that has got another seat since the last settling, with its names then and now.
type renaming struct {
	line     *Line
	from, to string
}

// followMoves updates each line's list of moved tickets, and renames them in p.codeTickets, the tickets that have the
// uses of a promo code. It returns the moves since the last settling. The caller stores the purchase, and passes the
// moves to renameAnswers.
func (p *Purchase) followMoves(sold *soldOrders) (all []renaming) {
	for _, l := range p.Lines {
		g := lineage{p, sold.of[l]}
		known := l.Moved
		if len(known) == 0 && !slices.ContainsFunc(g.orders, mayHaveMoved) {
			continue
		}

		// Entries stay for the orders that the core no longer has. All others are worked out anew.
		l.Moved = slices.DeleteFunc(slices.Clone(known), func(m MovedTicket) bool { return g.hasOrderOf(m.Name) })
		for _, t := range g.trace(known) {
			// Only the numbers are compared, since a move to another order keeps the number and the seat. The ticket is
			// listed if its seat is not the first one. It is returned if its seat is not that of the last settling.
			if TicketNumber(t.Name) != TicketNumber(t.First) {
				l.Moved = append(l.Moved, t)
			}
			if from := lastName(known, t.First); t.IsLast && TicketNumber(from) != TicketNumber(t.Name) {
				all = append(all, renaming{l, from, t.Name})
			}
		}
	}

	// The uses of the promo code follow their tickets. useOf gives the key under which a ticket's use is stored.
	for i, use := range p.codeTickets {
		if at := slices.IndexFunc(all, func(r renaming) bool { return r.line.useOf(r.from) == use }); at >= 0 {
			p.codeTickets[i] = all[at].line.useOf(all[at].to)
		}
	}
	return all
}

// mayHaveMoved reports whether an order has one of the two signs of a move: an ended name, or a ticket with metadata.
func mayHaveMoved(o *client.Order) bool { return len(o.Removed)+len(o.TicketMetadata) > 0 }

// lastName returns the newest name that a list has for the ticket whose first name is first. If the list has none, it
// returns first.
func lastName(moved []MovedTicket, first string) string {
	for _, m := range slices.Backward(moved) {
		if m.First == first && m.IsLast {
			return m.Name
		}
	}
	return first
}

// renameAnswers moves the answers of moved tickets to their new names, which may be each other's old names.
func (s *Sale) renameAnswers(ctx context.Context, tx *sql.Tx, p *Purchase, moves []renaming) error {
	if len(moves) == 0 {
		return nil
	}
	answers, err := s.readAnswers(ctx, tx, `purchase = $1`, p.ID)
	if err != nil {
		return err
	}

	// All old rows are deleted before any new row is written, since two tickets may have swapped names.
	renamed := Answered{}
	for about, given := range answers {
		// The move must be that of this ticket: it has the same number and the same line, and its new order is in the
		// same event.
		at := slices.IndexFunc(moves, func(r renaming) bool {
			return TicketNumber(r.from) == TicketNumber(about.Ticket) && p.LineOf(about.Ticket) == r.line &&
				slices.Contains(p.PartsOf(r.line), Part{about.Event, orderIn(r.to)})
		})
		if at < 0 {
			continue
		}

		renamed[AnswerSubject{p.ID, about.Event, moves[at].to}] = given
		if err := deleteAnswers(tx, about); err != nil {
			return err
		}
	}

	for about, given := range renamed {
		if err := s.writeAnswers(tx, about, given); err != nil {
			return err
		}
	}
	return nil
}

// PresentName takes a ticket's name that is no longer valid, and returns the name under which that ticket is valid now;
// "" = it has none. scanned is when the old name was scanned, or nil.
//
// A change of seat is followed whenever it was made. A move to another order, by a transfer or for a new barcode, is
// followed only if it came after the scan. Say A-7 was scanned at 19:00. If it became B-7 at 19:05, the result is B-7.
// If it did so at 18:00, the result is "": a former holder with the old barcode must not lock the new owner out.
func (s *Sale) PresentName(ctx context.Context, event, ticket string, scanned *time.Time) (string, error) {
	o, err := s.Core.Order(ctx, event, orderIn(ticket), client.Strong())
	if err != nil {
		return "", err
	}

	// Find at, the entry of o.Removed at which the scanned ticket lost this name. The name may have ended several
	// times. Then the first end after the scan is meant, or the last end if all came before the scan.
	isBeforeScan := func(i int) bool { return scanned == nil || o.Removed[i].At.Before(*scanned) }
	nextEnd := func(i int) int { return endOf(o, ticket, i+1) }
	at := endOf(o, ticket, 0)
	for at >= 0 && nextEnd(at) >= 0 && isBeforeScan(at) {
		at = nextEnd(at)
	}

	// Each round follows the ticket to its next name. The loop ends at a name that has not ended, and so is valid.
	for ; at >= 0; at = endOf(o, ticket, at+1) {
		switch gone := o.Removed[at]; {
		case gone.ReplacedBy != "":
			ticket = gone.ReplacedBy
		case gone.Why == WhyChanged: // another seat without a known successor, so the notes must tell
			return notedAs(o, cmp.Or(o.TicketMetadata[ticket][record.FirstName], ticket)), nil
		case gone.Order != "" && scanned != nil && scanned.Before(gone.At):
			return s.PresentName(ctx, event, gone.Order+"-"+TicketNumber(ticket), scanned)
		default:
			return "", nil
		}
	}
	return ticket, nil
}

// notedAs returns the valid ticket of an order whose noted first name is first, or "" if there is none.
func notedAs(o *client.Order, first string) string {
	for _, place := range o.Places {
		if o.TicketMetadata[place.Ticket][record.FirstName] == first {
			return place.Ticket
		}
	}
	return ""
}
