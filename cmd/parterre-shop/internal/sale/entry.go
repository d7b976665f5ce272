package sale

import (
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
)

// A ballot's entry buys once. It has one offer at a time, but a database from a backup may make another before the
// first comes back from an order's record or from the provider.

// claimEntry reports whether a purchase may be sold: it may not if its entry has paid another that has not failed.
func (s *Sale) claimEntry(p *Purchase) (bool, error) {
	if p.Request.Entry == "" {
		return true, nil
	}
	paid := p.ID // the entry may be erased
	err := s.Store.Tx(func(tx *sql.Tx) error {
		return store.Optional(tx.QueryRow(`update entries set paid = coalesce((select purchase from purchases
			where purchase = entries.paid and (sold_at > 0 or step != 'failed' and reason = '')), $2)
			where entry = $1 returning paid`, p.Request.Entry, p.ID).Scan(&paid))
	})
	return paid == p.ID, err
}

// endEntry takes the entry of a sold purchase off its lines. The waiting list ends any other offer that it has.
func (p *Purchase) endEntry(tx *sql.Tx, soldAt int64) error {
	if p.Request.Entry == "" || soldAt == 0 {
		return nil
	}
	return store.InOrder(
		store.Statement(`update entries set offer = $2, paid = $2,
			state = case when state in ('asked', 'aside') then state else 'bought' end
			where entry = $1 and state != 'bought'`, p.Request.Entry, p.ID),
		store.Statement(`delete from subscribers where entry != '' and entry = $1 and offer = ''`, p.Request.Entry),
	)(tx)
}
