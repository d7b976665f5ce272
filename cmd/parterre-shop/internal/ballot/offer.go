package ballot

import (
	"context"
	"database/sql"
	"encoding/base32"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
)

// NextOffer returns the purchase of an entry's next offer, and the write that reports whether the entry takes it.
// The purchase follows from the entry, so a database that was recovered from a backup finds what the entry has bought.
func (s Line) NextOffer(ctx context.Context, entry string) (id string, claim func(*sql.Tx) (bool, error), _ error) {
	var offers int
	err := s.Post.Store.QueryRowContext(ctx, `select offers from entries where entry = $1`, entry).Scan(&offers)
	id = base32.StdEncoding.EncodeToString(s.Post.Store.HashMail(fmt.Sprintln("offer", entry, offers)))[:26]
	return id, func(tx *sql.Tx) (bool, error) {
		return store.Changed(tx.Exec(`update entries set state = 'offered', offer = $2, offers = offers + 1
			where entry = $1 and state = 'in' and offers = $3`, entry, id, offers))
	}, err
}

// EndOffer gives an entry its state after an offer: Bought, Left, or In. A withdrawn entry does not come back.
func EndOffer(entry, offer string, to State, wasRefused bool) func(*sql.Tx) error {
	return store.Statement(`update entries set state = $3, offer = case when $3 = 'in' then '' else offer end,
		refusals = refusals + $4 where entry = $1 and offer = $2 and (state = 'offered' or $3 = 'bought')`,
		entry, offer, string(to), store.Bit(wasRefused))
}
