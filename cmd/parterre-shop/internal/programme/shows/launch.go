package shows

import (
	"context"
	"crypto/sha256"
	"encoding/binary"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Everybody is the share of a sale that is open for all, in percent. A silent launch is for fewer visitors first: for all
// others the event is not on sale yet.
const Everybody = 100

// Share returns the percentage of visitors for whom an event's sale is open.
func (t Tables) Share(ctx context.Context, event string) (percent int, err error) {
	percent = Everybody
	err = t.Store.QueryRowContext(ctx, `select percent from shows where scope = $1`, event).Scan(&percent)
	return percent, store.Optional(err)
}

// SetShare opens an event's sale for a share of the visitors.
func (t Tables) SetShare(event string, percent int) error {
	return t.Store.ExecTx(`insert into shows (scope, percent) values ($1, $2)
		on conflict (scope) do update set percent = excluded.percent`, event, percent)
}

// Admits reports whether a visitor belongs to a share. The answer is always the same, and an admitted visitor stays
// admitted when the share grows.
func Admits(visitor, event string, percent int) bool {
	hash := sha256.Sum256([]byte(event + " " + visitor))
	return binary.BigEndian.Uint64(hash[:])%Everybody < uint64(percent)
}
