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
// That may be a later offer than the next, since a recovery does not bring back the offers that have failed.
func (s Line) NextOffer(ctx context.Context, entry string) (id string, claim func(*sql.Tx) (bool, error), _ error) {
	var offers int
	err := s.Post.Store.QueryRowContext(ctx, `select offers from entries where entry = $1`, entry).Scan(&offers)
	next := make([]any, 10)
	for i := range next {
		next[i] = base32.StdEncoding.EncodeToString(s.Post.Store.HashMail(fmt.Sprintln("offer", entry, offers+i)))[:26]
	}
	if err == nil {
		err = s.Post.Store.QueryRowContext(ctx, `select coalesce(max(case when sold_at > 0 then purchase end), $1)
			from purchases where purchase in ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)`, next...).Scan(&id)
	}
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
