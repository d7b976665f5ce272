package sale

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// This file keeps Line.Moved, the list of a line's tickets that have got another seat, so that pages need not ask the
// core. followMoves brings it up to date when a purchase is settled, or gets new barcodes.
//
// A ticket's name is its order's ID, a dash and a number that stands for the seat. Its first name is its identity
// (ticket_identity.go). For example, a ticket is sold as A-1. It gets another seat, and is now A-7. Then it is split
// off into the order B, where it keeps its number and is B-7.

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

// renaming is a ticket of a line that has got another seat since the last settling, with its names then and now.
type renaming struct {
	line     *Line
	from, to string
}

// followMoves updates each line's list of moved tickets, and lets the uses of a promo code follow them. It returns the
// moves since the last settling. The caller stores the purchase, and passes the moves to renameAnswers.
func (p *Purchase) followMoves(sold *soldOrders) (moves []renaming) {
	for _, l := range p.Lines {
		moves = append(moves, l.updateMoved(lineage{p, sold.byLine[l]})...)
	}

	// p.assignedUses has the tickets that use the code, each under the key that useOf gives.
	for i, use := range p.assignedUses {
		if at := slices.IndexFunc(moves, func(r renaming) bool { return r.line.useOf(r.from) == use }); at >= 0 {
			p.assignedUses[i] = moves[at].line.useOf(moves[at].to)
		}
	}
	return moves
}

// updateMoved works l.Moved out anew from the line's orders, and returns the moves since the last settling.
func (l *Line) updateMoved(g lineage) (moves []renaming) {
	before := l.Moved
	if len(before) == 0 && !slices.ContainsFunc(g.orders, mayHaveMoved) {
		return nil
	}

	// Entries stay only for the orders that the core no longer has.
	l.Moved = slices.DeleteFunc(slices.Clone(before), func(m MovedTicket) bool { return g.hasOrderOf(m.Name) })
	for _, t := range g.allNames(before) {
		if !isSameSeat(t.Name, t.First) {
			l.Moved = append(l.Moved, t)
		}
		if from := lastName(before, t.First); t.IsLast && !isSameSeat(from, t.Name) {
			moves = append(moves, renaming{l, from, t.Name})
		}
	}
	return moves
}

// isSameSeat reports whether two names of a ticket stand for the same seat. They may be in different orders.
func isSameSeat(a, b string) bool { return TicketNumber(a) == TicketNumber(b) }

// allNames returns the names in the lineage's orders, each with its first name and its sold seat. The valid tickets
// come first, and then the ended names, except for those that have a ReplacedBy. Tickets that have never moved are
// included. known is Line.Moved as the last settling has left it.
func (g lineage) allNames(known []MovedTicket) []MovedTicket {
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

		for i, entry := range slices.Backward(o.Removed) {
			if entry.ReplacedBy != "" || hasTicket(o, entry.Ticket) {
				continue
			}
			first := g.firstName(o, entry.Ticket, i)
			isLast := entry.Why == WhyCancelled // after any other end, the ticket goes on under another name
			ended = append(ended, MovedTicket{Name: entry.Ticket, First: first, SoldSeat: seats[first], IsLast: isLast})
		}
	}

	all := append(valid, ended...)
	keepOneLastName(all)
	return all
}

// keepOneLastName leaves IsLast set only in the earliest such entry of each first name. Two tickets have the same first
// name if an order got a seat again, and allNames lists the newest ticket first.
func keepOneLastName(names []MovedTicket) {
	isSeen := map[string]bool{}
	for i := range names {
		if t := &names[i]; t.IsLast {
			t.IsLast = !isSeen[t.First]
			isSeen[t.First] = true
		}
	}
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
