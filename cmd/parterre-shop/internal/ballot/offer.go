package ballot

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
)

// NextOffer returns the purchase of an entry's next offer, and the write that reports whether the entry takes it.
// The purchase is a new one, unless Restore has left one with the entry.
func (s Line) NextOffer(ctx context.Context, entry string) (id string, claim func(*sql.Tx) (bool, error), _ error) {
	var restored string
	err := s.Post.Store.QueryRowContext(ctx, `select offer from entries where entry = $1`, entry).Scan(&restored)
	id = cmp.Or(restored, rand.Text())
	return id, func(tx *sql.Tx) (bool, error) {
		return store.Changed(tx.Exec(`update entries set state = 'offered', offer = $2
			where entry = $1 and state = 'in' and offer = $3`, entry, id, restored))
	}, err
}

// Restore gives an entry from a backup the offer that it has paid since. If that sale can still fail, the entry waits,
// and gets the same purchase at its turn.
func Restore(entry, offer string, isSold bool) func(*sql.Tx) error {
	return store.Statement(`update entries set offer = $2, state = case when $3 = 1 then 'bought' else 'in' end
		where entry = $1 and state in ('in', 'offered') and offer != $2`, entry, offer, store.Bit(isSold))
}

// EndOffer gives an entry its state after an offer: Bought, Left, or In. A withdrawn entry does not come back.
func EndOffer(entry, offer string, to State, wasRefused bool) func(*sql.Tx) error {
	return store.Statement(`update entries set state = $3, offer = case when $3 = 'in' then '' else offer end,
		refusals = refusals + $4 where entry = $1 and offer = $2 and (state = 'offered' or $3 = 'bought')`,
		entry, offer, string(to), store.Bit(wasRefused))
}
