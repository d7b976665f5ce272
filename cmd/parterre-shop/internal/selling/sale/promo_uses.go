package sale

import (
	"cmp"
	"database/sql"
	"path"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

// This file tracks the uses of a promo code after the sale; promo.go takes them for the cart. A code may have a limited
// number of uses. Each use that a purchase has taken belongs to one of its tickets, and is named after it (useOf). It
// goes back to the code when that ticket is cancelled.
//
// Say that a purchase has two uses and the tickets. The first settling gives the uses to the two
// reduced tickets, and stores them in p.assignedUses as "7" and "8". After X-8 is refunded, the next settling finds
// only "7", and gives one use back.

// useOf returns the name under which a ticket's use is stored. For the ticket X-7 of the order X, that is "7" in the
// line with the ID FirstLine, and "B/7" in a line with the ID B. Unlike the ticket's own name, it stays the same when
// the ticket moves to another order.
func (l *Line) useOf(ticket string) string {
	if l.ID == FirstLine {
		return TicketNumber(ticket)
	}
	return l.ID + "/" + TicketNumber(ticket)
}

// hasUse reports whether the name of a use, such as "7" or "B/7", belongs to the line.
func (l *Line) hasUse(use string) bool {
	number := path.Base(use)
	return l.useOf(number) == use // useOf needs only the number of a ticket
}

// settleCode gives back the uses of cancelled tickets, and writes the discount of the remaining tickets. sold has the
// purchase's orders as the core has them now.
func (p *Purchase) settleCode(tx *sql.Tx, sold *soldOrders) error {
	if p.CodeUses == 0 && p.Request.HasEvenings { // a subscription's price is no discount on a receipt
		return p.set(`discount = 0`)(tx)
	}
	if p.CodeUses == 0 || len(sold.orders) == 0 {
		return nil
	}

	// The tickets of a deleted event cannot be read. If the uses were never given to tickets, the purchase keeps all.
	areUsesAssigned := p.assignedUses != nil
	isFirstEventDeleted := p.SoldAt > 0 && sold.byLine[p.Lines[0]] == nil
	if !areUsesAssigned && isFirstEventDeleted {
		return nil
	}

	var uses []string
	var discount int64
	for _, l := range p.Chosen() {
		switch orders := sold.byLine[l]; {
		case orders == nil: // its event is deleted
			uses = append(uses, p.storedUses(l)...)
		case l.IsCoded:
			l.assignPendingDiscounts(orders)
			uses = append(uses, p.usesOfValidTickets(l, orders)...)
			l.Discount = l.discountOfOrders(orders)
		}
		discount += max(0, l.Discount)
	}

	if err := p.keepUses(tx, int64(len(uses))); err != nil {
		return err
	}
	return p.set(`discount = $2, code_tickets = $3, lines = $4`, discount, asJSON{uses}, asJSON{p.Lines})(tx)
}

// storedUses returns the uses that the purchase has stored for a line.
func (p *Purchase) storedUses(l *Line) []string {
	return slices.DeleteFunc(slices.Clone(p.assignedUses), func(use string) bool { return !l.hasUse(use) })
}

// usesOfValidTickets returns the uses that the valid tickets in a line's orders have.
func (p *Purchase) usesOfValidTickets(l *Line, orders []*client.Order) (uses []string) {
	var valid, cancelled []client.Place
	ended := map[string]*client.RemovedPlace{} // the tickets that have left an order, by the name of their use
	for _, o := range orders {
		valid = append(valid, o.Places...)
		for i := range o.Removed {
			removed := &o.Removed[i]
			ended[l.useOf(removed.Ticket)] = removed
			if removed.Why == WhyCancelled {
				cancelled = append(cancelled, removed.Place)
			}
		}
	}

	assigned := p.assignedUses
	if assigned == nil { // cancelled tickets take part in the first assignment, so that their uses go back to the code
		assigned = p.assignUses(l, slices.Concat(valid, cancelled))
	}

	for _, use := range assigned {
		at := slices.IndexFunc(valid, func(t client.Place) bool { return l.useOf(t.Ticket) == use })
		if at < 0 {
			at = l.indexOfSuccessor(valid, ended[use], assigned)
		}
		if at >= 0 {
			uses = append(uses, l.useOf(valid[at].Ticket))
			valid = slices.Delete(valid, at, at+1) // so that the ticket gets no second use
		}
	}
	return uses
}

// indexOfSuccessor returns which of the valid tickets takes over the use of an ended ticket, or -1. Only a ticket that
// has changed seats has a successor. The shop cannot tell which ticket it has become, and so takes one of the same type
// and price that has none of the assigned uses.
func (l *Line) indexOfSuccessor(valid []client.Place, ended *client.RemovedPlace, assigned []string) int {
	if ended == nil || ended.Why != WhyChanged {
		return -1
	}
	return slices.IndexFunc(valid, func(t client.Place) bool {
		return t.Type == ended.Type && t.Price == ended.Price && !slices.Contains(assigned, l.useOf(t.Ticket))
	})
}

// assignUses chooses the l.Uses tickets that get a line's uses, and returns the names of these uses.
func (p *Purchase) assignUses(l *Line, tickets []client.Place) (uses []string) {
	const needsCode, isReduced, isOther = 0, 1, 2 // the order in which tickets get uses
	rank := func(t client.Place) int {
		if p.needsCodeIn(l)(t) {
			return needsCode
		}
		if hasListPrice := l.findKind(t) >= 0; !hasListPrice || l.discountOf(t) > 0 {
			return isReduced
		}
		return isOther
	}
	slices.SortStableFunc(tickets, func(a, b client.Place) int { return cmp.Compare(rank(a), rank(b)) })

	for _, t := range tickets[:min(len(tickets), int(l.Uses))] {
		uses = append(uses, l.useOf(t.Ticket))
	}
	return uses
}

// keepUses lets a purchase keep at most maxUses uses, and gives the others back to the code.
func (p *Purchase) keepUses(tx *sql.Tx, maxUses int64) error {
	// The row is read again, since p may be stale. So a repeat gives nothing back twice.
	var code string
	var taken int64
	err := tx.QueryRow(`select code, code_uses from purchases where purchase = $1`, p.ID).Scan(&code, &taken)
	if err != nil {
		return err
	}
	if taken <= maxUses {
		return nil
	}

	wanted, granted := maxUses, maxUses // all wanted uses are granted, so Take only gives the others back
	if _, err := codes.Take(tx, code, taken, wanted, granted); err != nil {
		return err
	}
	return p.set(`code_uses = $2`, maxUses)(tx)
}
