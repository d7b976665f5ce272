package e2e

import (
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// SubscriptionsPage is where staff make subscriptions.
const SubscriptionsPage = "/staff/subscriptions"

// SubscriptionID returns the ID of the subscription with a name.
func SubscriptionID(name string) string { return (&shows.Subscription{Name: name}).ID() }

// PutShows puts events on sale, one day after the other. Each costs 45.00 and a fee, and has no ticket types.
func (h *House) PutShows(t *testing.T, keys ...string) {
	for i, key := range keys {
		h.PutEvent(t, key, func(s *client.Settings) { s.TicketTypes, s.StartsAt = nil, new(s.StartsAt.AddDate(0, 0, i)) })
	}
}

// Subscription sends the form of a subscription, and returns the status. An empty id makes a new one.
func (b *PlainBrowser) Subscription(id, name, percent string, dates ...string) int {
	b.T.Helper()
	form := url.Values{"name": {name}, "percent": {percent}, "date": dates}
	return b.Status(b.HTTP.PostForm(b.Shop+SubscriptionsPage+"?edit="+id, form))
}

// AwaitSubscription waits until a subscription's page has so many dates; 0 = until it is gone.
func (h *House) AwaitSubscription(t *testing.T, name string, dates int) (address string) {
	t.Helper()
	path := season.Path(SubscriptionID(name), "", "")
	poll.Until(t, func() error {
		_, page := h.Fetch(t, path)
		return poll.Expect(strings.Count(page, "<li><strong>") == dates, "%s has not %d dates: %s", name, dates, page)
	})
	return h.Shop + path
}
