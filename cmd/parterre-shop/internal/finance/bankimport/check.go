package bankimport

import (
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// checkAll books or lists the unchecked transfers: the oldest first, and of one day the largest. Those of a purchase
// that stays busy remain unchecked.
func (im Import) checkAll(ctx context.Context, who string) (checked []*transfer, err error) {
	all, err := im.openTransfers(ctx, `and reason = $1 order by at, amount desc, transfer`, string(unchecked))
	if err != nil {
		return nil, err
	}
	isBusy := map[string]bool{}
	for _, t := range all {
		if isBusy[t.purchases[0]] {
			continue
		}
		switch err := im.check(ctx, t, who); {
		case errors.Is(err, sale.ErrBusy):
			isBusy[t.purchases[0]] = true
		case errors.Is(err, ErrGone): // staff were faster
			t.state, t.reason = stateAside, decidedByHand
		case err != nil:
			return nil, err
		}
	}
	return all, nil
}

var errObjection = errors.New("banking: the transfer is not certain")

// check books a transfer, or gives it the reason for which it is listed. The first look at its purchases spares them
// from being locked for a transfer that is listed.
func (im Import) check(ctx context.Context, t *transfer, who string) error {
	var purchases []sale.Purchase
	for _, id := range t.purchases {
		p, err := im.Sale.Find(ctx, id)
		if err != nil {
			return err
		}
		purchases = append(purchases, *p)
	}
	if t.amount < 0 {
		return im.Sale.Store.Tx(func(tx *sql.Tx) error { return checkDebit(tx, t, &purchases[0]) })
	}
	why := objection(t, purchases)
	if why == unchecked {
		err := im.book(ctx, t, t.purchases, who, func(now []sale.Purchase) error {
			why = objection(t, now)
			if why != unchecked {
				return errObjection
			}
			return nil
		})
		if !errors.Is(err, errObjection) {
			return err
		}
	}
	return im.Sale.Store.Tx(func(tx *sql.Tx) error { return t.decide(tx, stateOpen, why) })
}

// maxPayments bounds the payments that files book for one purchase, since each transfer reads them all.
const maxPayments = 50

// objection returns why a credit is not booked for its purchases as they are now; unchecked = nothing speaks against
// it. One for several purchases must pay them exactly, or their shares would be a guess.
func objection(t *transfer, purchases []sale.Purchase) reason {
	var open int64
	for i := range purchases {
		p := &purchases[i]
		if slices.ContainsFunc(p.Payments, func(m sale.Payment) bool { return m.IsBankByHand() && m.Amount > 0 }) {
			return paidByHand
		}
		if len(p.Payments) >= maxPayments {
			return tooMany
		}
		open += max(0, p.Outstanding)
	}
	switch {
	case t.amount > open:
		return tooMuch
	case t.amount < open && len(purchases) > 1:
		return severalNamed
	}
	return unchecked
}

// checkDebit lists a debit, unless staff have noted a refund of its sum for which no other debit stands.
func checkDebit(tx *sql.Tx, t *transfer, p *sale.Purchase) error {
	var refunds, debits int
	for i := range p.Payments {
		if m := &p.Payments[i]; m.IsBankByHand() && m.Amount == t.amount {
			refunds++
		}
	}
	err := tx.QueryRow(`select count(*) from transfer_purchases n cross join transfers t
		where n.purchase = $1 and t.transfer = n.transfer and amount = $2 and state = 'aside'`,
		p.ID, t.amount).Scan(&debits)
	if err != nil {
		return err
	}
	if debits < refunds {
		return t.decide(tx, stateAside, refundNoted)
	}
	return t.decide(tx, stateOpen, takenBack)
}
