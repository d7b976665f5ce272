package main

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// openDatabase opens the shop's database, and brings its tables and its books up to this version.
func openDatabase(ctx context.Context, url string, keys *store.Keys, log *slog.Logger) (*store.Store, error) {
	db, err := store.Open(ctx, url, keys, log)
	if err != nil {
		return nil, err
	}
	if err := sale.OpenBooks(ctx, db, log); err != nil {
		_ = db.Close()
		return nil, fmt.Errorf("opening the books: %w", err)
	}
	return db, nil
}
