package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/httpapi/client"
)

// Once a cart is sold, each use of its code belongs to a ticket, and ends when that ticket is cancelled. An exchange
// borrows the uses of tickets that it will cancel: it needs no free use for them, even if the code has ended. The sale
// of the exchange is undone unless these tickets can still be cancelled, and they cannot be passed on during that sale.

// codedTickets returns the numbers of the valid tickets that have a use, among the orders of the purchase's own event.
// The use of a seat that the box office has changed goes to a ticket of the same type and price.
func (p *Purchase) codedTickets(orders []*client.Order) (numbers []string) {
	var valid, cancelled []client.Place
	ended := map[string]*client.RemovedPlace{} // by number
	for _, o := range orders {
		valid = append(valid, o.Places...)
		for i := range o.Removed {
			r := &o.Removed[i]
			if ended[numberOf(r.Ticket)] = r; r.Why == WhyCancelled {
				cancelled = append(cancelled, r.Place)
			}
		}
	}
	had := p.codeTickets
	if had == nil {
		had = p.assignUses(slices.Concat(valid, cancelled))
	}
	for _, number := range had {
		at := slices.IndexFunc(valid, func(t client.Place) bool { return numberOf(t.Ticket) == number })
		if old := ended[number]; at < 0 && old != nil && old.Why == WhyChanged {
			at = slices.IndexFunc(valid, func(t client.Place) bool {
				return t.Type == old.Type && t.Price == old.Price && !slices.Contains(had, numberOf(t.Ticket))
			})
		}
		if at >= 0 {
			numbers = append(numbers, numberOf(valid[at].Ticket))
			valid = slices.Delete(valid, at, at+1)
		}
	}
	return numbers
}

// assignUses returns the numbers of the tickets that get the purchase's uses: first the tickets that need the code,
// then the reduced tickets.
func (p *Purchase) assignUses(tickets []client.Place) (numbers []string) {
	rank := func(t client.Place) int {
		if p.needsCode(t) {
			return 0
		}
		if at := p.findKind(t); at < 0 || t.Price < p.Places[at].Price {
			return 1
		}
		return 2
	}
	slices.SortStableFunc(tickets, func(a, b client.Place) int { return cmp.Compare(rank(a), rank(b)) })
	for _, t := range tickets[:min(len(tickets), int(p.CodeUses))] {
		numbers = append(numbers, numberOf(t.Ticket))
	}
	return numbers
}

// settleCode gives back the uses of cancelled tickets, and writes the discount of the remaining tickets.
func (p *Purchase) settleCode(tx *sql.Tx, sold *sold) error {
	orders := slices.DeleteFunc(slices.Clone(sold.orders), func(o *client.Order) bool { return o.Event != p.Event })
	if p.CodeUses == 0 || len(orders) == 0 { // the tickets of a deleted event keep their uses
		return nil
	}
	numbers, discount := p.codedTickets(orders), int64(0)
	for _, o := range orders {
		discount += worth(p.atListPrices(o.Places)) - worth(o.Places)
	}
	return errors.Join(p.recallUses(tx, numbers), p.keepUses(tx, int64(len(numbers))),
		p.set(`discount = $2, code_tickets = $3`, max(0, discount), asJSON{numbers})(tx))
}

// keepUses gives back the uses that a purchase has beyond a number.
func (p *Purchase) keepUses(tx *sql.Tx, most int64) error {
	var code string
	var had int64
	err := tx.QueryRow(`select code, code_uses from purchases where purchase = $1`, p.ID).Scan(&code, &had)
	if err != nil || had <= most {
		return err
	}
	_, err = codes.Take(tx, code, had, most, most)
	return errors.Join(err, p.set(`code_uses = $2`, most)(tx))
}

// lendable returns the numbers of the tickets with a use of the cart's code that its exchange would cancel now. The
// core cancels no ticket of an order while a guest is inside, and no ticket that was passed on.
func (s *Sale) lendable(ctx context.Context, p *Purchase) (numbers []string, err error) {
	if p.Request.Instead == "" || p.Code == "" {
		return nil, nil
	}
	old, err := s.Find(ctx, p.Request.Instead)
	if err != nil || old.Code != p.Code || old.CodeUses == 0 || old.SoldAt == 0 {
		return nil, err
	}
	var isTaken bool
	err = s.Store.QueryRowContext(ctx, `select exists (select 1 from purchases where payer = $1 and payer != ''
		and step = $2)`, old.ID, Take).Scan(&isTaken)
	if err != nil || isTaken {
		return nil, err
	}
	family, err := s.family(ctx, old, Part{old.Event, old.Hold})
	if refused(err) { // its event was deleted
		return nil, nil
	}
	coded := old.codedTickets(family)
	for _, o := range family {
		var isInside bool
		err = cmp.Or(err, s.Store.QueryRowContext(ctx, `select exists (select 1 from admissions
			where event = $1 and order_id = $2)`, o.Event, o.Order).Scan(&isInside))
		isCancelled := !isInside && slices.Contains(old.Parts(), Part{o.Event, o.Order})
		for _, t := range o.Places {
			if isCancelled && slices.Contains(coded, numberOf(t.Ticket)) {
				numbers = append(numbers, numberOf(t.Ticket))
			}
		}
	}
	return numbers, err
}

// borrow writes which of the lendable tickets lend the cart their uses, and returns how many. All exchanges of a
// purchase share its tickets.
func (p *Purchase) borrow(tx *sql.Tx, lendable []string, wanted int64) (uses int64, err error) {
	if p.Request.Instead == "" {
		return 0, nil
	}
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

// recallUses cancels a sold exchange whose old tickets keep their uses, since a guest went in at the last moment.
func (p *Purchase) recallUses(tx *sql.Tx, numbers []string) error {
	if p.Reason != client.CodeAlreadyInside {
		return nil
	}
	lent, err := lentBy(tx, p.ID)
	for _, number := range numbers {
		var isSold bool
		if err == nil && lent[number] != "" {
			err = tx.QueryRow(`select sold_at > 0 from purchases where purchase = $1`, lent[number]).Scan(&isSold)
		}
		if isSold {
			return giveBack(tx, lent[number], nil) // while it is busy, this fails and is tried again
		}
	}
	return err
}

// awaitExchange returns ErrBusy for both purchases of an exchange, from its sale until the old tickets are cancelled or
// the uses recalled. The caller's step Take is written before this read, and the exchange reads for that step after
// writing its own. So at least one of them sees the other.
func (s *Sale) awaitExchange(ctx context.Context, purchase string) error {
	var isExchanged bool
	err := s.Store.QueryRowContext(ctx, `select exists (select 1 from purchases
			where purchase in ($1, (select lender from purchases where purchase = $1))
			and (step = $2 or step = $4 and reason = $5))
		or exists (select 1 from purchases where lender = $1 and lender != '' and sold_at = 0 and step in ($3, $4))`,
		purchase, Cancel, Confirm, Settle, client.CodeAlreadyInside).Scan(&isExchanged)
	if err == nil && isExchanged {
		err = ErrBusy
	}
	return err
}
