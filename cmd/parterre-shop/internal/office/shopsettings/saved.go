package shopsettings

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// The names of settings. Where a flag sets the same, it has the same name. Texts are named by [TextName].
const (
	Name     = "name"
	Zone     = "time-zone"
	Contact  = "contact"
	Imprint  = "imprint" // what the legal notice says after address and contact
	Colour   = "colour"
	Logo     = "logo"     // a picture in Base64
	EmbedIn  = "embed-in" // an origin on each line
	Returns  = "returns"  // a duration
	Sender   = "mail-from"
	MailHost = "mail-host" // with the port
	MailUser = "mail-user"
	Payments = "payments" // Online or Offline; "" = nobody has chosen yet
	// Attachments says how mails bring tickets and receipts: as Files or as Links; "" = as files.
	Attachments = "attachments"
	// FirstZone is the time zone of the invoices that were written before invoices kept their own.
	FirstZone = "first-zone"

	mailPassword  = "mail-password"
	stripeKey     = "stripe-key"
	stripeWebhook = "stripe-webhook"
	state         = "state" // closed or opened; "" = the shop was never closed
)

// The values of Payments, of Attachments and of state.
const (
	Online, Offline = "online", "offline"
	Files, Links    = "files", "links"
	closed, opened  = "closed", "open"
)

func isSecret(name string) bool {
	return name == mailPassword || name == stripeKey || name == stripeWebhook
}

// Values are the values of settings, by their names.
type Values map[string]string

// Sources names the flag, variable or file of each setting that one of them gives. MailHost stands for user and
// password, too, and the key of a text for all its languages.
type Sources map[string]string

// Of returns the source of a setting; "" = its page decides.
func (s Sources) Of(name string) string {
	switch name {
	case MailUser, mailPassword:
		name = MailHost
	}
	name, _, _ = strings.Cut(name, "_")
	return s[name]
}

// Saved has what staff have saved, without the settings that have another source.
type Saved struct {
	Values Values
	Seller remittance.Account // its name is empty until staff have entered one

	secrets  Values
	versions map[string]int64
}

// Version returns a text that changes whenever [Read] would return something else.
func Version(ctx context.Context, db *store.Store) (string, error) {
	var sum int64
	var seller string
	err := db.QueryRowContext(ctx, `select (select cast(coalesce(sum(version), 0) as bigint) from settings), account
		from shop`).Scan(&sum, &seller)
	return fmt.Sprint(sum, seller), err
}

// Read returns the saved settings.
func Read(ctx context.Context, db store.Querier, keys *store.Keys, given Sources) (_ *Saved, err error) {
	s := &Saved{Values: Values{}, secrets: Values{}, versions: map[string]int64{}}
	for scan := range store.RowsIn(ctx, db, `select name, value, secret, version from settings`) {
		var name, value string
		var sealed []byte
		var version int64
		if err := scan(&name, &value, &sealed, &version); err != nil {
			return nil, err
		}
		s.versions[name] = version
		switch {
		case given.Of(name) != "" || name == lastZone:
		case !isSecret(name):
			s.Values[name] = value
		default:
			if s.secrets[name], err = keys.Unseal(sealed, "setting", name); err != nil {
				return nil, fmt.Errorf("the setting %s: %w", name, err)
			}
		}
	}
	s.Seller, err = sale.ReadSeller(ctx, db)
	return s, err
}

// VersionOf returns a number that rises whenever one of some settings is saved.
func (s *Saved) VersionOf(names ...string) (sum int64) {
	for _, name := range names {
		sum += s.versions[name]
	}
	return sum
}

// IsClosed reports whether the shop has yet to be opened.
func (s *Saved) IsClosed() bool { return s.Values[state] == closed }

// BeginClosed closes a new shop until staff open it. It leaves a shop alone that was opened, or has sold.
func BeginClosed(ctx context.Context, db *store.Store) error {
	hasSold, err := hasPurchases(ctx, db)
	if err != nil {
		return err
	}
	if hasSold {
		return nil
	}
	return writeOnce(db, state, closed)
}

// HasPurchases reports whether the shop has any purchase, even an unfinished one.
func (h *House) HasPurchases(ctx context.Context) (bool, error) {
	return hasPurchases(ctx, h.Post.Store)
}

func hasPurchases(ctx context.Context, db *store.Store) (bool, error) {
	var last sql.NullInt64
	err := db.QueryRowContext(ctx, `select max(created) from purchases`).Scan(&last)
	return last.Valid, err
}

// KeepFirstZone saves FirstZone, once the shop has invoices.
func KeepFirstZone(ctx context.Context, db *store.Store, zone *time.Location) error {
	var isDue bool
	err := db.QueryRowContext(ctx, `select invoices > 0 and not exists (select 1 from settings where name = $1) from shop`,
		FirstZone).Scan(&isDue)
	if err != nil {
		return err
	}
	if !isDue {
		return nil
	}
	return writeOnce(db, FirstZone, zone.String())
}

func writeOnce(db *store.Store, name, value string) error {
	return db.ExecTx(`insert into settings (name, value) values ($1, $2) on conflict do nothing`, name, value)
}

func write(tx *sql.Tx, keys *store.Keys, name, value string) error {
	var sealed []byte
	if isSecret(name) {
		sealed, value = keys.Seal(value, "setting", name), ""
	}
	_, err := tx.Exec(`insert into settings as s (name, value, secret) values ($1, $2, $3) on conflict (name)
		do update set value = excluded.value, secret = excluded.secret, version = s.version + 1`, name, value, sealed)
	return err
}
