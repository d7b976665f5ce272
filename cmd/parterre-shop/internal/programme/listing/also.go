package listing

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// MinBuyers is how many people must have had tickets for two events before one is named beside the other. A smaller
// number would reveal where single people went.
const MinBuyers = 10

const (
	freshOthers = time.Hour
	// mostPatience is how long a visitor waits whose request refreshes the cache. Other visitors do not wait.
	mostPatience = 2 * time.Second
	// lastOrders of an event are enough to know where its buyers go. More would take seconds.
	lastOrders = 5000
)

// Also finds the other events that an event's buyers went to. It uses orders only.
type Also struct {
	Store *store.Store
	Log   *slog.Logger

	known sync.Map // of others, by event
}

type others struct {
	events []string
	readAt time.Time
}

// WentTo returns the events with the most buyers in common, the largest number first.
func (a *Also) WentTo(ctx context.Context, event string) []string {
	known, _ := a.known.Load(event)
	had, _ := known.(others)
	if time.Since(had.readAt) < freshOthers {
		return had.events
	}
	a.known.Store(event, others{had.events, time.Now()})
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), mostPatience)
	defer cancel()
	events, err := a.read(ctx, event)
	if err != nil {
		a.Log.Warn("the other events for an event's page could not be read", "event", event, "error", err)
		return had.events
	}
	a.known.Store(event, others{events, time.Now()})
	return events
}

// read finds people by their hashed mail addresses: each purchase is another buyer for the cluster.
func (a *Also) read(ctx context.Context, event string) ([]string, error) {
	return a.Store.Texts(ctx, `select theirs.event from (
			select buyer from orders where event = $1 and state = 'confirmed' order by confirmed_at desc limit $3
		) o join people on people.purchase = o.buyer
		join people again on again.mail_hash = people.mail_hash
		join orders theirs on theirs.buyer = again.purchase
		where theirs.event != $1 and theirs.state = 'confirmed'
		group by theirs.event having count(distinct people.mail_hash) >= $2
		order by count(distinct people.mail_hash) desc, theirs.event limit 20`, event, MinBuyers, lastOrders)
}
