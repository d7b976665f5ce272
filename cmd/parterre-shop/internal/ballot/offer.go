package ballot

import (
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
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
