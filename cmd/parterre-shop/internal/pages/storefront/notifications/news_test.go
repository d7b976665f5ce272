package notifications

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// A season ticket holder is told of its last match, too, after the first one is over.
func TestNewsEndWithTheLastEvent(t *testing.T) {
	event := func(key string, days int) *catalog.Event {
		begins := time.Now().AddDate(0, 0, days)
		return &catalog.Event{Event: client.Event{Event: key, StartsAt: &begins}}
	}
	first, last, parking := event("first", 1), event("last", 90), event("parking", 30)
	o := &ticket.Order{Event: first, Tickets: []ticket.Ticket{{Of: first}, {Of: last}, {Of: parking}}}
	if got := lastEvent(o); got != "last" {
		t.Errorf("they end with %s", got)
	}
	last.StartsAt = nil // nobody knows when it will be
	if got := lastEvent(o); got != "last" {
		t.Errorf("they end with %s", got)
	}
}
