package recovery

import (
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// This file compares a family's tickets in the copy with those that the cluster has at this moment. Each step of the
// family's repair (family.go) begins with that, and so does only what is left to do.
//
// A ticket of the copy is "lost" if the cluster lacked its sale before the repair began. So it still counts as lost
// after it is sold again, and match then finds the ticket that stands in for it.

// clusterTicket is a valid ticket of the cluster, with its order.
type clusterTicket struct {
	client.Place
	order *client.Order
}

// matching is the result of [lostFamily.match].
type matching struct {
	standIns map[*copiedTicket]clusterTicket // by lost ticket: the cluster's ticket with the same place and price
	missing  []*copiedTicket                 // the lost tickets without a stand-in, which must be sold again
	ended    []clusterTicket                 // the cluster's outdated tickets that stand in for none, to be cancelled
}

// match pairs the family's lost tickets with valid tickets of the cluster. It changes nothing.
func (f *lostFamily) match() matching {
	spare := slices.DeleteFunc(f.clusterTickets(), f.isUpToDate)
	missing := slices.DeleteFunc(slices.Clone(f.tickets), func(t *copiedTicket) bool { return !t.isLost() })
	standIns := map[*copiedTicket]clusterTicket{}

	// Place and price must always agree, but that is true of many standing places. So there are four passes, from the
	// closest likeness to the weakest.
	for _, isAlike := range []likeness{f.haveSameNumber, f.haveSameOwnerAndType, haveSameType, anyLikeness} {
		var unpaired []*copiedTicket
		for _, t := range missing {
			at := slices.IndexFunc(spare, func(s clusterTicket) bool {
				return isSamePlace(s.Place, t.Place) && s.Price == t.Price && isAlike(t, s)
			})
			if at < 0 {
				unpaired = append(unpaired, t)
				continue
			}
			standIns[t] = spare[at]
			spare = slices.Delete(spare, at, at+1)
		}
		missing = unpaired
	}

	// The spare tickets that are left over must end, except for those that the copy does not know at all.
	ended := slices.DeleteFunc(spare, func(s clusterTicket) bool { return f.copyOf(s.Ticket) == nil })
	return matching{standIns: standIns, missing: missing, ended: ended}
}

// A likeness reports whether a ticket of the cluster resembles a lost ticket.
type likeness func(*copiedTicket, clusterTicket) bool

// haveSameNumber never holds for an order that was sold again, since that has numbered its tickets anew.
func (f *lostFamily) haveSameNumber(t *copiedTicket, s clusterTicket) bool {
	return sale.TicketNumber(t.Ticket) == sale.TicketNumber(s.Ticket) && f.resold[f.root] == ""
}

func (f *lostFamily) haveSameOwnerAndType(t *copiedTicket, s clusterTicket) bool {
	return f.owner(t.owner) == f.owner(s.order.Buyer) && haveSameType(t, s)
}

func haveSameType(t *copiedTicket, s clusterTicket) bool { return t.Type == s.Type }

func anyLikeness(*copiedTicket, clusterTicket) bool { return true }

// clusterTickets returns the family's valid tickets in the cluster.
func (f *lostFamily) clusterTickets() (tickets []clusterTicket) {
	for _, o := range f.clusterOrders() {
		for _, place := range o.Places {
			tickets = append(tickets, clusterTicket{Place: place, order: o})
		}
	}
	return tickets
}

// isUpToDate reports whether a ticket of the cluster is a ticket of the copy, which has no newer state of it. Any other
// ticket is spare, and may stand in for a lost one.
func (f *lostFamily) isUpToDate(s clusterTicket) bool {
	t := f.copyOf(s.Ticket)
	return t != nil && !t.isNewerInCopy() && !f.isBorrowed(t)
}

// isBorrowed reports whether a ticket has ended in the copy, and a lost ticket of the family has its seat. Say A-1 was
// returned, and its seat was later sold as the lost ticket. When the repair sells that seat again, the cluster may call
// it A-1. The lost ticket only borrows that name: split then moves the seat to a new order, where it gets a new name.
// A standing place (one with an Area) has no seat that another ticket could have, so it never counts.
func (f *lostFamily) isBorrowed(ended *copiedTicket) bool {
	hasItsSeat := func(t *copiedTicket) bool { return t.isLost() && t.Seat == ended.Seat && t.Table == ended.Table }
	return !ended.isValid() && ended.Area == "" && slices.ContainsFunc(f.tickets, hasItsSeat)
}

// copyOf returns the family's ticket of a name as the copy has it, or nil.
func (f *lostFamily) copyOf(ticket string) *copiedTicket {
	if at := slices.IndexFunc(f.tickets, func(t *copiedTicket) bool { return t.Ticket == ticket }); at >= 0 {
		return f.tickets[at]
	}
	return nil
}
