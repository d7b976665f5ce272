package sale

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"path"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

// This file tracks the uses of a promo code after the sale. A code may have a limited number of uses. Each use that a
// purchase has taken belongs to one of its tickets, and goes back to the code when that ticket is cancelled.
//
// An exchange is a new purchase that replaces tickets of an old one (Request.Instead). It borrows the uses of the
// tickets that it will cancel, so it needs no free use for them, even if the code has ended. Its sale is undone unless
// it does cancel these tickets.

// useOf returns the name under which a ticket's use is stored: the ticket's number, after the line's ID and a slash
// unless it is the first line. Unlike the ticket's own name, it stays the same when the ticket moves to another order.
func (l *Line) useOf(ticket string) string {
	if l.ID == FirstLine {
		return TicketNumber(ticket)
	}
	return l.ID + "/" + TicketNumber(ticket)
}

// codedTickets looks through the orders of a line, and returns the valid tickets that have a use, as useOf names them.
// If such a ticket has changed seats and the shop cannot tell which ticket it has become, its use goes to a valid
// ticket of the same type and price.
func (p *Purchase) codedTickets(l *Line, orders []*client.Order) (numbers []string) {
	var valid, cancelled []client.Place
	ended := map[string]*client.RemovedPlace{} // by number
	for _, o := range orders {
		valid = append(valid, o.Places...)
		for i := range o.Removed {
			r := &o.Removed[i]
			ended[l.useOf(r.Ticket)] = r
			if r.Why == WhyCancelled {
				cancelled = append(cancelled, r.Place)
			}
		}
	}

	// codeTickets is nil until the first settling has assigned the uses. Cancelled tickets take part in that
	// assignment, so that their uses go back to the code.
	had := p.codeTickets
	if had == nil {
		had = p.assignUses(l, slices.Concat(valid, cancelled))
	}

	for _, number := range had {
		at := slices.IndexFunc(valid, func(t client.Place) bool { return l.useOf(t.Ticket) == number })
		if old := ended[number]; at < 0 && old != nil && old.Why == WhyChanged {
			at = slices.IndexFunc(valid, func(t client.Place) bool {
				return t.Type == old.Type && t.Price == old.Price && !slices.Contains(had, l.useOf(t.Ticket))
			})
		}
		if at >= 0 {
			numbers = append(numbers, l.useOf(valid[at].Ticket))
			valid = slices.Delete(valid, at, at+1)
		}
	}
	return numbers
}

// assignUses returns the names of the tickets that get a line's uses: first the tickets that need the code,
// then the reduced tickets.
func (p *Purchase) assignUses(l *Line, tickets []client.Place) (numbers []string) {
	rank := func(t client.Place) int {
		if p.needsCodeIn(l)(t) {
			return 0
		}
		// The ticket counts as reduced if it has a discount, or if the line has no list price for its kind.
		if l.findKind(t) < 0 || l.discountOf(t) > 0 {
			return 1
		}
		return 2
	}
	slices.SortStableFunc(tickets, func(a, b client.Place) int { return cmp.Compare(rank(a), rank(b)) })

	for _, t := range tickets[:min(len(tickets), int(l.Uses))] {
		numbers = append(numbers, l.useOf(t.Ticket))
	}
	return numbers
}

// settleCode gives back the uses of cancelled tickets, and writes the discount of the remaining tickets.
func (p *Purchase) settleCode(tx *sql.Tx, sold *soldOrders) error {
	if p.CodeUses == 0 && p.Request.HasEvenings { // a subscription's price is no discount on a receipt
		return p.set(`discount = 0`)(tx)
	}

	// The tickets of a deleted event cannot be read, and keep their uses.
	cannotAssign := p.codeTickets == nil && p.SoldAt > 0 && sold.of[p.Lines[0]] == nil
	if p.CodeUses == 0 || len(sold.orders) == 0 || cannotAssign {
		return nil
	}

	var numbers []string
	var discount int64
	for _, l := range p.Chosen() {
		if sold.of[l] == nil { // its event is deleted, so it keeps the names that are stored for it
			// A stored name is "7" in the first line, and "ID/7" in any other. "-7" stands in for a ticket with that
			// number, since useOf reads only what follows the last dash. If l names it otherwise, it is not l's ticket.
			isOfOtherLine := func(number string) bool { return l.useOf("-"+path.Base(number)) != number }
			numbers = append(numbers, slices.DeleteFunc(slices.Clone(p.codeTickets), isOfOtherLine)...)
		} else if l.IsCoded {
			l.assignReductions(sold.of[l])
			numbers = append(numbers, p.codedTickets(l, sold.of[l])...)
			l.Discount = 0
			for _, o := range sold.of[l] {
				l.Discount += l.discountOf(o.Places...)
			}
		}
		discount += max(0, l.Discount)
	}

	if err := p.keepUses(tx, int64(len(numbers))); err != nil {
		return err
	}
	return p.set(`discount = $2, code_tickets = $3, lines = $4`, discount, asJSON{numbers}, asJSON{p.Lines})(tx)
}

// discountOf returns what the code takes off tickets of the line. Line.Discounts has that amount for some tickets. For
// the others (unchanged), it is the list price less the ticket's price.
func (l *Line) discountOf(tickets ...client.Place) (discount int64) {
	var unchanged []client.Place
	for _, t := range tickets {
		if noted, has := l.Discounts[discountKey(l.firstNumber(t.Ticket), t.Price)]; has {
			discount += noted
		} else {
			unchanged = append(unchanged, t)
		}
	}
	return discount + worth(l.atListPrices(unchanged)) - worth(unchanged)
}

// discountKey returns a ticket's key in Line.Discounts, from the number that it was sold with and its price. The price
// is in the key since a discount is noted before a change, and must not count if the core refuses that change.
func discountKey(firstNumber string, price int64) string { return fmt.Sprint(firstNumber, "@", price) }

// keepUses gives back the uses that a purchase has beyond a number.
func (p *Purchase) keepUses(tx *sql.Tx, maxUses int64) error {
	// The row is read again, since p may be stale. So a repeat gives nothing back twice.
	var code string
	var had int64
	err := tx.QueryRow(`select code, code_uses from purchases where purchase = $1`, p.ID).Scan(&code, &had)
	if err != nil {
		return err
	}
	if had <= maxUses {
		return nil
	}

	wanted, granted := maxUses, maxUses // all wanted uses are granted, so Take only gives the others back
	if _, err := codes.Take(tx, code, had, wanted, granted); err != nil {
		return err
	}
	return p.set(`code_uses = $2`, maxUses)(tx)
}

// lendable returns the old tickets whose uses the cart p may borrow, as useOf names them: those that the exchange x
// would cancel, and that have a use of the cart's code. x is nil if the cart is no exchange.
func (x *Plan) lendable(p *Purchase) (numbers []string) {
	if x == nil || x.old.Code != p.Code || x.old.CodeUses == 0 {
		return nil
	}

	for _, name := range x.Names() {
		if l := x.old.LineOf(name); l.IsCoded && slices.Contains(x.old.codedTickets(l, x.families.of(l)), l.useOf(name)) {
			numbers = append(numbers, l.useOf(name))
		}
	}
	return numbers
}

// borrow lets the cart borrow up to wanted uses from the lendable tickets, stores which, and returns how many. It skips
// the tickets whose uses another exchange of the same old purchase has borrowed.
func (p *Purchase) borrow(tx *sql.Tx, lendable []string, wanted int64) (uses int64, err error) {
	if p.Request.Instead == "" {
		return 0, nil
	}

	// The lock keeps two exchanges of one purchase from borrowing the same use.
	if err := codes.Lock(tx, p.Code); err != nil {
		return 0, err
	}
	lent, err := lentBy(tx, p.Request.Instead)
	if err != nil {
		return 0, err
	}

	lendable = slices.DeleteFunc(slices.Clone(lendable), func(n string) bool { return lent[n] != "" && lent[n] != p.ID })
	uses = min(wanted, int64(len(lendable)))
	return uses, p.set(`borrowed = $2, lender = $3`, asJSON{lendable[:uses]}, p.Request.Instead)(tx)
}

// lentBy returns the exchanges that have borrowed the uses of a purchase's tickets, by the tickets' numbers.
func lentBy(tx *sql.Tx, lender string) (map[string]string, error) {
	const query = `select purchase, borrowed from purchases where lender = $1 and lender != '' and code_uses > 0`
	lent := map[string]string{}
	for scan := range store.RowsIn(context.Background(), tx, query, lender) {
		var exchange string
		var numbers []string
		if err := scan(&exchange, asJSON{&numbers}); err != nil {
			return nil, err
		}
		for _, number := range numbers {
			lent[number] = exchange
		}
	}
	return lent, nil
}
