package ticket

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

func TestReturnsEndWhenTheDoorsOpen(t *testing.T) {
	m, now := &Maker{Returns: time.Hour}, time.Now()
	starts := now.Add(2 * time.Hour)
	for doors, want := range map[time.Duration]time.Duration{
		-time.Minute: -time.Minute, 30 * time.Minute: 30 * time.Minute, 90 * time.Minute: time.Hour,
	} {
		event := &catalog.Event{Event: client.Event{StartsAt: &starts, DoorsOpenAt: new(now.Add(doors))}}
		until, can := m.ReturnUntil(&Order{Purchase: &sale.Purchase{}, Event: event})
		if got := until.Sub(now); got != want || can != (want > 0) {
			t.Errorf("doors open in %v: returns end in %v, and can is %t", doors, got, can)
		}
	}
}
