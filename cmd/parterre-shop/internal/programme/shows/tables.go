package shows

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Tables has the settings. Pages read and write them through it, since they have no database.
type Tables struct{ Store *store.Store }

// SaveShow works like [Show.Save].
func (t Tables) SaveShow(sh Show, scope string, first Column, more ...Column) error {
	return sh.Save(t.Store, scope, first, more...)
}

// Lock works like [store.Store.Lock]. Forms that change a setting take turns with it.
func (t Tables) Lock(ctx context.Context, name string) (unlock func(), err error) {
	return t.Store.Lock(ctx, name)
}
