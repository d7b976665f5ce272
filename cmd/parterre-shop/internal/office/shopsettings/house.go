package shopsettings

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
)

// House reads and saves the settings for the staff's pages.
type House struct {
	Post  *mailer.Post
	Given Sources
	// Usual are the values of flags and files, or their defaults. They have no secret.
	Usual Values
	// IsClosed says that buyers see "Tickets soon".
	IsClosed bool
	// Stripe returns a client for a key.
	Stripe   func(key, webhookSecret string) *stripe.Client
	Dial     func(address string) (*mailer.Server, error)
	Resolver *net.Resolver // nil = that of this machine
	Backups  store.Source
	// LastCopy returns when the last copy left the server, and whether copies are expected; nil = they are not.
	LastCopy func() (at time.Time, isExpected bool)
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

// Save saves checked values, all or none. It leaves out the settings that have another source. It refuses the settings
// of payments and email, whose own methods record the change.
func (h *House) Save(ctx context.Context, values Values) error {
	return h.save(ctx, values, refuseGuarded(values))
}

var errGuarded = errors.New("venue: this setting can be changed only behind the guard")

// refuseGuarded returns a write that fails if a value can redirect money or mail.
func refuseGuarded(values Values) func(*sql.Tx) error {
	return func(*sql.Tx) error {
		for name := range values {
			if isSecret(name) || slices.Contains([]string{Payments, MailHost, MailUser, Sender}, name) {
				return fmt.Errorf("%w: %s", errGuarded, name)
			}
		}
		return nil
	}
}

// save saves values in one transaction with other writes.
func (h *House) save(ctx context.Context, values Values, also ...func(*sql.Tx) error) error {
	if zone := values[Zone]; zone != "" && h.Given.Of(Zone) == "" {
		also = append(slices.Clip(also), noteZone(zone)) // the page has checked this change, so no start warns of it
	}

	err := h.Post.Store.Tx(func(tx *sql.Tx) error {
		err := store.InOrder(also...)(tx)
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
