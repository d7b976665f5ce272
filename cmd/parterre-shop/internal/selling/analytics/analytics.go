// Package analytics reports sales to analytics services, without any data about buyers.
//
// The change feed writes a row for each order and service, which package jobs sends. So no sale waits for a service.
package analytics

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jsonapi"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// Service is an analytics service. A sale may be sent to it more than once.
type Service interface {
	Name() string
	Send(ctx context.Context, s *Sale) error
}

// Sale is an order, or what was cancelled of one.
type Sale struct {
	Message  string // the same if it is sent again
	Order    string // a keyed hash
	IsRefund bool
	At       time.Time
	Items    []Item

	// These fields hold the values at the time of sending.
	Event, Title, Currency string
}

// Item is a number of places of one kind. Their price excludes fees.
type Item struct {
	Category, Type string
	Price          int64
	Quantity       int
}

// amount converts minor units to a JSON number.
func (s *Sale) amount(minor int64) json.Number {
	return json.Number(i18n.Decimal(minor, s.Currency))
}

func (s *Sale) total() (total int64) {
	for _, item := range s.Items {
		total += item.Price * int64(item.Quantity)
	}
	return total
}

// Analytics reports sales to services.
type Analytics struct {
	Services []Service
	Store    *store.Store
	Log      *slog.Logger
	// TestPayments begins the IDs of payments that move no money; "" = there are none.
	TestPayments string
}

// errAddress does not repeat the address, since it has a key.
var errAddress = errors.New("want ga4://SECRET@G-ID or mixpanel://TOKEN@api.mixpanel.com, or both with a space between")

// Parse reads the addresses of services; "" = there are none.
func Parse(text string) (services []Service, err error) {
	for address := range strings.FieldsSeq(text) {
		u, err := url.Parse(address)
		switch {
		case err != nil || u.User.Username() == "" || u.Host == "":
			return nil, errAddress
		case u.Scheme == "ga4":
			services = append(services, &GA4{"https://www.google-analytics.com", u.Host, u.User.Username()})
		case u.Scheme == "mixpanel":
			services = append(services, &Mixpanel{"https://" + u.Host, u.User.Username()})
		default:
			return nil, errAddress
		}
	}
	return services, nil
}

// oldest is the maximum age of a sale that is reported: GA4 refuses older sales.
const oldest = 72 * time.Hour

// Follow queues reports of new orders and of cancellations. It is a hook for salesdb.Copier.
func (a *Analytics) Follow(ctx context.Context, tx *sql.Tx, changes []client.Change) error {
	for i := range changes {
		c := &changes[i]
		isSale := c.Type == client.ChangeOrderConfirmed || c.Type == client.ChangeOrderCancelled
		if !isSale || time.Since(c.At) > oldest || len(a.Services) == 0 {
			continue
		}

		isTest, err := a.isPaidInTest(ctx, tx, c)
		if err != nil {
			return err
		}
		if isTest {
			continue
		}

		for _, service := range a.Services {
			if err := a.write(ctx, tx, service.Name(), c); err != nil {
				return err
			}
		}
	}
	return nil
}

// isPaidInTest reports whether a change is about an order that a test payment has paid. The payment decides, and not
// the shop's present key, so that an order and its cancellation are either both reported or both left out.
func (a *Analytics) isPaidInTest(ctx context.Context, tx *sql.Tx, c *client.Change) (isTest bool, err error) {
	if a.TestPayments == "" {
		return false, nil
	}

	// The buyer of a season, or of a line that has joined a cart, is not the purchase's ID. Its reference is.
	err = tx.QueryRowContext(ctx, `select exists (select 1 from purchases p cross join purchases paid
		where p.purchase in ($1, $2) and paid.purchase in (p.purchase, p.payer) and paid.payment like $3)`,
		c.Buyer, c.Reference, a.TestPayments+"%").Scan(&isTest)
	return isTest, err
}

func (a *Analytics) write(ctx context.Context, tx *sql.Tx, service string, c *client.Change) error {
	text, err := json.Marshal(&Sale{
		Message: a.hash(c.Event, c.Revision), Order: a.hash(c.Event, c.Order), At: c.At,
		IsRefund: c.Type == client.ChangeOrderCancelled, Items: itemsOf(c.Places),
	})
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, `insert into analytics (message, step, due, created, service, event, sale)
		values ($1, 'send', $2, $2, $3, $4, $5) on conflict do nothing`,
		a.hash(service, c.Event, c.Revision), jobs.Now(), service, c.Event, string(text))
	return err
}

// hash returns a keyed hash, which only this shop can link to its parts.
func (a *Analytics) hash(parts ...any) string {
	const length = 16
	return hex.EncodeToString(a.Store.HashMail("analytics " + fmt.Sprintln(parts...))[:length])
}

func itemsOf(places []client.ChangedPlace) (items []Item) {
	for i := range places {
		p := &places[i]
		item := Item{Category: p.Category, Type: p.Type, Price: p.Price}
		at := slices.IndexFunc(items, func(other Item) bool {
			other.Quantity = 0
			return other == item
		})
		if at < 0 {
			at, items = len(items), append(items, item)
		}
		items[at].Quantity += max(p.Quantity, 1)
	}
	return items
}

// Run sends the queued reports until ctx ends.
func (a *Analytics) Run(ctx context.Context) {
	if len(a.Services) > 0 {
		a.queue().Sweep(ctx)
	}
}

func (a *Analytics) queue() *jobs.Queue {
	const maxPause = 10 * time.Minute
	return &jobs.Queue{
		Store: a.Store, Table: "analytics", Key: "message", Do: a.send, Log: a.Log, Pause: maxPause,
	}
}

func (a *Analytics) send(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	s, service, err := a.read(ctx, t.ID)
	if err != nil {
		return jobs.Next{}, err
	}
	if service != nil && time.Since(s.At) < oldest {
		err = service.Send(ctx, s)
	}
	if refusal, is := errors.AsType[*jsonapi.Refusal](err); is && refusal.Status == http.StatusBadRequest {
		a.Log.Warn("a sale is missing in analytics", "service", service.Name(), "event", s.Event, "error", err)
		err = nil
	}
	return jobs.Next{Step: jobs.Done, Write: store.Statement(`delete from analytics where message = $1`, t.ID)}, err
}

// read returns the sale to send and its service; nil = the service is not configured any more.
func (a *Analytics) read(ctx context.Context, message string) (s *Sale, to Service, err error) {
	s = &Sale{}
	var service, text, event, name, currency string
	err = a.Store.QueryRowContext(ctx, `select a.service, a.sale, a.event, e.name, e.currency
		from analytics a join events e on e.event = a.event where a.message = $1`, message).
		Scan(&service, &text, &event, &name, &currency)
	if err != nil {
		return nil, nil, err
	}
	err = json.Unmarshal([]byte(text), s)
	s.Event, s.Title, s.Currency = event, cmp.Or(name, event), currency
	for _, known := range a.Services {
		if known.Name() == service {
			to = known
		}
	}
	return s, to, err
}
