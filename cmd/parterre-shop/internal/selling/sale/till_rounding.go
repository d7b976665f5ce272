package sale

import (
	"context"
	"database/sql"
)

// In some currencies the smallest coin is larger than the minor unit, such as five cents, so cash must be rounded. This
// file does that, when a payment is booked. The payment keeps its exact Amount, so what a purchase owes does not depend
// on coins. The difference is stored as its Rounding, which only drawers, receipts and the books add. "Handed" is the
// sum of both: the cash that has really changed hands.

// Handed returns the money that has changed hands.
func (m Payment) Handed() int64 { return m.Amount + m.Rounding }

// Handed returns the money that has changed hands by one means of payment, such as Cash: what was paid, less what was
// given back.
func (all Payments) Handed(means string) (sum int64) {
	for i := range all {
		if all[i].Means == means {
			sum += all[i].Handed()
		}
	}
	return sum
}

// Rounding returns the sum of all roundings of cash, those of payments and those of refunds. It is above 0 if they
// favour the seller.
func (all Payments) Rounding() int64 { return all.Handed(Cash) - all.By(Cash) }

// RoundedIn works like Rounding, but leaves the refunds out: it returns how much more cash the buyer has handed in
// than the payments' amounts say.
func (all Payments) RoundedIn() int64 { return all.Rounding() + all.roundedBack() }

// HandedIn returns [Purchase.Taken] for people to read: with cash as it was rounded.
func (p *Purchase) HandedIn() int64 { return p.Taken() + p.Payments.RoundedIn() }

// HandedBack returns [Purchase.GivenBack] with cash as it was rounded.
func (p *Purchase) HandedBack() int64 { return p.GivenBack() + p.Payments.roundedBack() }

// HandedBackByStaff returns [Purchase.ByHand] with cash as it was rounded, and without [Purchase.ThroughBank].
func (p *Purchase) HandedBackByStaff() int64 {
	return p.ByHand() - p.ThroughBank() + p.Payments.roundedBack()
}

// roundedBack returns how much more cash the buyer has got back than the payments' amounts say.
func (all Payments) roundedBack() (sum int64) {
	for _, m := range all.Valid() {
		if m.Amount < 0 {
			sum -= m.Rounding
		}
	}
	return sum
}

// cashSoFar is a purchase's cash: the sum of the exact amounts, and the sum of their roundings.
type cashSoFar struct{ amount, rounding int64 }

// inCoins returns the cash that changes hands for a further amount of the purchase; below 0 = it is given back. coin is
// the value of the smallest coin, and half a coin is rounded up. The result makes up for the purchase's earlier
// roundings, so several partial returns give back no more than a single return would. The last return gives back all
// that is left of what the buyer handed over, even if the smallest coin has changed since.
func (c cashSoFar) inCoins(amount, coin int64) int64 {
	sign := int64(1)
	if amount < 0 {
		sign = -1
	}

	// With a coin of 5, an amount of 1,002 becomes 1,000. If another 1,002 follows, 1,004 is due, which becomes 1,005.
	due := max(0, sign*(amount-c.rounding)) // without its sign, and corrected by the earlier roundings
	coins := (due + coin/2) / coin          // the nearest whole number of coins
	cash := sign * coins * coin
	switch {
	case c.amount+amount == 0: // the last return
		return sign * due
	case amount%coin == 0: // it can be paid exactly
		cash = amount
	}

	// A partial return never gives back more than the buyer has left at the till, even if the smallest coin has
	// changed.
	if amount < 0 && c.amount+amount > 0 {
		handedSoFar := c.amount + c.rounding
		cash = max(cash, min(0, -handedSoFar)) // both are 0 or negative, so max picks the smaller refund
	}
	return cash
}

// rowReader is a database or a transaction.
type rowReader interface {
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// inCash works like [Sale.InCash], also in a transaction.
func inCash(ctx context.Context, db rowReader, purchase, currency string, amount int64) (int64, error) {
	var before cashSoFar
	var coin int64
	err := db.QueryRowContext(ctx, `select coalesce((select coin from coins where currency = $2), 1),
		cast(coalesce(sum(amount), 0) as bigint), cast(coalesce(sum(rounding), 0) as bigint)
		from payments where purchase = $1 and means = 'cash'`, purchase, currency).
		Scan(&coin, &before.amount, &before.rounding)
	if err != nil {
		return 0, err
	}
	return before.inCoins(amount, coin), nil
}

// InCash returns the cash that would change hands now for an amount of a purchase; below 0 = it is given back.
func (s *Sale) InCash(ctx context.Context, purchase, currency string, amount int64) (int64, error) {
	return inCash(ctx, s.Store, purchase, currency, amount)
}

// round sets the Rounding of a new cash payment for a purchase. It skips the row by which a correction undoes a wrong
// payment, since that row already has the opposite of that payment's rounding. The ID of such a row is the wrong
// payment's ID (m.Corrects) with the suffix undoing.
func (m *Payment) round(tx *sql.Tx) error {
	if m.Means != Cash || m.Purchase == "" || m.ID == m.Corrects+undoing {
		return nil
	}

	cash, err := inCash(context.Background(), tx, m.Purchase, m.Currency, m.Amount)
	if err != nil {
		return err
	}
	m.Rounding = cash - m.Amount
	return nil
}
