package ballot

import (
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// BeginOffer gives an entry an offer, and reports whether the entry was still waiting.
func BeginOffer(tx *sql.Tx, entry, offer string) (bool, error) {
	return store.Changed(tx.Exec(`update entries set state = 'offered', offer = $2 where entry = $1 and state = 'in'`,
		entry, offer))
}

// EndOffer gives an entry its state after an offer: Bought, Left, or In. A withdrawn entry does not come back.
func EndOffer(entry, offer string, to State, wasRefused bool) func(*sql.Tx) error {
	return store.Statement(`update entries set state = $3, offer = case when $3 = 'in' then '' else offer end,
		refusals = refusals + $4 where entry = $1 and offer = $2 and state = 'offered'`,
		entry, offer, string(to), store.Bit(wasRefused))
}

// Claim reports whether a purchase may be sold: it may not if its entry has paid another that has not failed. An entry
// has one offer at a time, but a database from a backup may make another before the first is restored.
func (s Line) Claim(entry, purchase string) (bool, error) {
	paid := purchase // the entry may be erased
	err := s.Post.Store.Tx(func(tx *sql.Tx) error {
		return store.Optional(tx.QueryRow(`update entries set paid = coalesce((select purchase from purchases
			where purchase = entries.paid and (sold_at > 0 or step != 'failed' and reason = '')), $2)
			where entry = $1 returning paid`, entry, purchase).Scan(&paid))
	})
	return paid == purchase, err
}

// NoteSale gives an entry the purchase that was sold to it.
func NoteSale(entry, purchase string) func(*sql.Tx) error {
	return store.Statement(`update entries set offer = $2, paid = $2,
		state = case when state in ('asked', 'aside') then state else 'bought' end
		where entry = $1 and state != 'bought'`, entry, purchase)
}
