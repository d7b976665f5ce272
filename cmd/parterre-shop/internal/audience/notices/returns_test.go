package notices

import (
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

func TestABallotsLineTakesAThirdOfWhatItWants(t *testing.T) {
	// Two entries have offers. The others want 12 places, and one place is free at the second date.
	l := newWorld(t).show("tour", 3, 4).enter(3, 3, 3, 3, 3, 3).draw().becomes("offered offered in in in in")
	for _, c := range []struct {
		date     int
		category string
		want     int
	}{{0, "1", 4}, {1, "1", 3}, {0, "2", 0}} {
		e, err := l.Post.Tickets.Catalog.Event(t.Context(), l.dates[c.date], client.Strong())
		l.must(err)
		got, err := l.LineTakes(t.Context(), e, c.category, 8)
		l.must(err)
		if got != c.want {
			t.Errorf("%+v: %d", c, got)
		}
	}
}
