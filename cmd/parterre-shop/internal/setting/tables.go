package setting

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
)

// Tables has the settings, for pages, which have no database.
type Tables struct{ Store *store.Store }

// ShowOf works like [ShowOf].
func (t Tables) ShowOf(ctx context.Context, event string) (Show, error) {
	return ShowOf(ctx, t.Store, event)
}

// ReadShow works like [ReadShow].
func (t Tables) ReadShow(ctx context.Context, scope string) (Show, error) {
	return ReadShow(ctx, t.Store, scope)
}

// SaveShow works like [Show.Save].
func (t Tables) SaveShow(sh Show, scope string, first Column, more ...Column) error {
	return sh.Save(t.Store, scope, first, more...)
}

// LayoutOf works like [LayoutOf].
func (t Tables) LayoutOf(ctx context.Context, event string) (*Layout, error) {
	return LayoutOf(ctx, t.Store, event)
}

// SaveLayout works like [Layout.Save].
func (t Tables) SaveLayout(l *Layout, scope string, vat Rates) error {
	return l.Save(t.Store, scope, vat)
}

// Share works like [Share].
func (t Tables) Share(ctx context.Context, event string) (int, error) {
	return Share(ctx, t.Store, event)
}

// ChangePictures works like [ChangePictures].
func (t Tables) ChangePictures(scope string, remove []string, first string, add ...*Upload) error {
	return ChangePictures(t.Store, scope, remove, first, add...)
}

// Lock works like [store.Store.Lock]. Forms that change a setting take turns with it.
func (t Tables) Lock(ctx context.Context, name string) (unlock func(), err error) {
	return t.Store.Lock(ctx, name)
}
