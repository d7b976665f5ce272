package sale

import (
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
)

// The credit of an exchange is the money of its old tickets that pays for the new ones. The step Swap
// (exchange_swap.go) books it as a pair of [Payment] rows, one in each purchase. The Source of both is the old
// purchase: it has "lent" the money, and the exchange has "borrowed" it. If the old tickets came by a transfer, the
// lender is the purchase that paid for them: see [Purchase.CreditFrom].
//
// For example, old tickets are worth 50, and the new ones cost 80. The buyer pays 30 online. Swap books -50 in the old
// purchase, and +50 in the exchange. Later the buyer returns a new ticket for 40. The provider refunds its 30, and
// returnCredit books 10 back to the old purchase, which refunds them. For the exchange, FromExchanged is now 50,
// ToEarlier is 10, and borrowed is 40. For the old purchase, ToExchanges is 40.

// moveCredit books an amount from one purchase to another. The caller has locked the rows of both.
func moveCredit(tx *sql.Tx, m Payment, from, to string) error {
	if m.Amount <= 0 {
		return nil
	}
	m.Means = Credit
	m.At = jobs.Now() // both rows get the same time, by which Successors finds the pair

	out := m
	out.Purchase = from
	out.Amount = -m.Amount
	if _, err := book(tx, &out); err != nil {
		return err
	}

	m.Purchase = to
	_, err := book(tx, &m)
	return err
}

// returnCredit books an amount of credit back from the exchange p to its lender, but no more than p still has. It then
// has the lender settled again, which refunds that money.
func (p *Purchase) returnCredit(tx *sql.Tx, amount int64) error {
	if amount <= 0 {
		return nil
	}

	source := p.CreditFrom()
	if err := lockRow(tx, source); err != nil {
		return err
	}
	all, err := paymentsOf(tx, p.ID)
	if err != nil {
		return err
	}

	m := Payment{Source: source, Amount: min(amount, all.borrowed()), Currency: p.Currency}
	if err := moveCredit(tx, m, p.ID, source); err != nil {
		return err
	}
	return SettleAgain(tx, source)
}

// lockRow keeps other transactions from changing a purchase, by an update that changes nothing.
func lockRow(tx *sql.Tx, id string) error {
	_, err := tx.Exec(`update purchases set stale = stale where purchase = $1`, id)
	return err
}

// isBorrowed reports whether a row moves the money of an earlier purchase: into an exchange, or back.
func (m *Payment) isBorrowed() bool { return m.Source != "" && m.Source != m.Purchase }

// isLent reports whether a row moves the purchase's own money: to a later exchange, or back.
func (m *Payment) isLent() bool { return m.Source != "" && m.Source == m.Purchase }

// borrowed returns the credit that an exchange has not given back.
func (all Payments) borrowed() int64 { return all.sum((*Payment).isBorrowed) }

// FromExchanged returns how much of an exchange its old tickets have paid.
func (p *Purchase) FromExchanged() int64 { return p.Payments.borrowed() + p.ToEarlier() }

// ToExchanges returns how much of a purchase's money now pays for the tickets of later exchanges.
func (p *Purchase) ToExchanges() int64 { return -p.Payments.sum((*Payment).isLent) }

// ToEarlier returns the credit that an exchange has given back to the earlier purchase, which refunds it.
func (p *Purchase) ToEarlier() int64 {
	return -p.Payments.sum(func(m *Payment) bool { return m.isBorrowed() && m.Amount < 0 })
}

// Successors returns the exchanges that a purchase's money has paid for, the oldest first.
func (s *Sale) Successors(ctx context.Context, p *Purchase) ([]string, error) {
	if p.ToExchanges() == 0 {
		return nil, nil
	}
	return s.Store.Texts(ctx, `select got.purchase from payments gave
		join payments got on got.at = gave.at and got.source = $1 and got.purchase != $1
		where gave.purchase = $1 and gave.source = $1 group by got.purchase order by min(got.at), got.purchase`, p.ID)
}
