package codes

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
)

// List has the codes and gift cards, for pages, which have no database.
type List struct{ Store *store.Store }

// FirstOf works like [FirstOf].
func (l List) FirstOf(ctx context.Context, batch string) (*Code, error) {
	return FirstOf(ctx, l.Store, batch)
}

// Make works like [Make].
func (l List) Make(c *Code) error { return Make(l.Store, c) }

// MakeMany works like [MakeMany].
func (l List) MakeMany(ctx context.Context, c *Code, count int) error {
	return MakeMany(ctx, l.Store, c, count)
}
