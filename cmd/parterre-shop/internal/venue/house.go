package venue

import (
	"cmp"
	"context"
	"database/sql"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/bank"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/post"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
)

// House reads and saves the settings for the staff's pages.
type House struct {
	Post  *post.Post
	Given Sources
	// Usual are the values of flags and files, or their defaults. They have no secret.
	Usual Values
	// IsClosed says that buyers see "Tickets soon".
	IsClosed bool
	// Stripe returns a client for a key.
	Stripe   func(key, webhookSecret string) *stripe.Client
	Dial     func(address string) (*post.Server, error)
	Resolver *net.Resolver // nil = that of this machine
	Backups  store.Source
	// Apply makes this process follow a change at once.
	Apply func(context.Context)

	probed catalog.Recent[struct{}]
	pooled catalog.Recent[bool]
}

// Read returns the values that count now, whatever their source is.
func (h *House) Read(ctx context.Context) (*Saved, error) {
	s, err := Read(ctx, h.Post.Store, h.Post.Store.Keys, h.Given)
	if err != nil {
		return nil, err
	}
	for name, usual := range h.Usual {
		s.Values[name] = cmp.Or(s.Values[name], usual)
	}
	return s, nil
}

// Save saves checked values, all or none. It leaves out the settings that have another source.
func (h *House) Save(ctx context.Context, values Values) error { return h.SaveWith(ctx, values, nil) }

// SaveWith works like Save, and saves the seller, too, unless that is nil.
func (h *House) SaveWith(ctx context.Context, values Values, seller *bank.Account) error {
	err := h.Post.Store.Tx(func(tx *sql.Tx) (err error) {
		if seller != nil {
			err = sale.WriteSeller(tx, seller)
		}
		for _, name := range slices.Sorted(maps.Keys(values)) {
			if err == nil && h.Given.Of(name) == "" {
				err = write(tx, h.Post.Store.Keys, name, values[name])
			}
		}
		return err
	})
	if err == nil {
		h.Apply(ctx)
	}
	return err
}

// without returns another server's answer without a secret that it repeats.
func without(secret, answer string) string {
	if secret == "" {
		return answer
	}
	return strings.ReplaceAll(answer, secret, "…")
}
