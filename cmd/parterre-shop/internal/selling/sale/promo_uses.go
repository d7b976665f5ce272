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

// This file tracks the uses of a promo code after the sale; promo.go takes them for the cart. A code may have a limited
// number of uses. Each use that a purchase has taken belongs to one of its tickets, and goes back to the code when that
// ticket is cancelled.
//
// The step Settle calls settleCode when it writes its result, with the orders as the core has them now (sold). Say
// that a purchase has two uses and the tickets. At the first settling, assignUses gives the uses to
// the two reduced tickets, and p.codeTickets becomes "7" and "8". After X-8 is refunded, codedTickets finds only "7",
// and keepUses gives one use back. The variables called number or numbers have such names of uses: see useOf.
//
// An exchange is a new purchase that replaces tickets of an old one (Request.Instead). It borrows the uses of the
// tickets that it will cancel, so it needs no free use for them, even if the code has ended. takeUses calls lendable to
// find these tickets, and borrow to reserve their uses. The exchange's sale is undone unless it does cancel them.

// useOf returns the name under which a ticket's use is stored. For the ticket X-7 of the order X, that is "7" in the
// line with the ID FirstLine, and "B/7" in a line with the ID B. Unlike the ticket's own name, it stays the same when
// the ticket moves to another order.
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
	// Collect the line's valid tickets, and those that have left an order.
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

	// Each use stays with its ticket if that is valid. If the ticket was changed, the use goes to a like ticket that
	// has none. Otherwise it is left out. A ticket that has got a use leaves valid, so that it gets no second one.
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

// assignUses chooses the l.Uses tickets that get a line's uses, and returns their names as useOf gives them. The
// tickets that need the code come first, then the reduced ones, and then the rest.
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

	// There is nothing to do without uses or orders. The tickets of a deleted event cannot be read: if that is the
	// first line's event and the uses were never assigned, the purchase keeps them all.
	cannotAssign := p.codeTickets == nil && p.SoldAt > 0 && sold.of[p.Lines[0]] == nil
	if p.CodeUses == 0 || len(sold.orders) == 0 || cannotAssign {
		return nil
	}

	// Go through the lines, and collect the uses that stay, and the discount that is left.
	var numbers []string
	var discount int64
	for _, l := range p.Chosen() {
		if sold.of[l] == nil { // its event is deleted, so it keeps the names that are stored for it
			// p.codeTickets has the names of all lines, such as "7" and "B/7". To test one, make up a ticket with its
			// number, "-7". The name is this line's if useOf gives that ticket the same name.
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

// discountKey returns a ticket's key in Line.Discounts, such as "7@4500": the number that it was sold with, and its
// price. The price is in the key since a discount is noted before a change, and must not count if the core refuses that
// change.
func discountKey(firstNumber string, price int64) string { return fmt.Sprint(firstNumber, "@", price) }

// keepUses lets a purchase keep at most maxUses uses, and gives the others back to the code.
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

// lendable returns the uses that the cart p may borrow, as useOf names them. x is the plan of the cart's exchange,
// or nil. A use is lendable if the old purchase (x.old) has the same code, and the plan cancels the use's ticket.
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

// lentBy returns the uses that exchanges have borrowed from the purchase lender. It maps the name of each use to the ID
// of the exchange that has it.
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
