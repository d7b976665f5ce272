package sale_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// answering is a network that answers all requests with one status.
type answering int

func (status answering) RoundTrip(r *http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: int(status), Header: http.Header{}, Body: http.NoBody, Request: r}, nil
}

func TestARequestForPlacesIsNotTriedForEver(t *testing.T) {
	w := newWorld(t)
	late := func(c *counter) {
		ago := time.Now().Add(-time.Hour).UnixMilli()
		c.exec(`due = 1, created = $2, pay_until = $2`, ago)
		c.Queue().Run(t.Context(), c.id)
	}
	for status, want := range map[int]string{
		400: jobs.Failed, 413: jobs.Failed, 431: jobs.Failed, 401: sale.Hold, 403: sale.Hold, 429: sale.Hold, 503: sale.Hold,
	} {
		c := &counter{w, w.shop(t, answering(status)), t, http.StatusText(status)}
		if c.must(c.Start(t.Context(), newPurchase(c.id))); c.now().Step != want {
			t.Errorf("%d: %s, want %s", status, c.now().Step, want)
		}
		if want == sale.Hold {
			if late(c); c.now().Step != jobs.Failed {
				t.Errorf("%d: %s after an hour", status, c.now().Step)
			}
		}
	}

	// With the seat map's hold, the pass is first sent at the checkout.
	c := w.mapCart(t, "bad-pass", shoptest.Event, func(p *sale.Purchase) { p.Request.Pass = "a\nb" }, "A-1-1")
	if c.must(c.Checkout(t.Context(), c.id, ann)); c.now().Step != sale.Open {
		t.Fatalf("%+v", c.now())
	}
	late(c)
	seat, err := c.Core.Seat(t.Context(), shoptest.Event, "A-1-1", client.Strong())
	if c.must(err); c.now().Step != jobs.Failed || seat.State != "free" {
		t.Errorf("%s after an hour, and the seat is %s", c.now().Step, seat.State)
	}
}

var ann = sale.Person{Name: "Ann", Mail: "ann@buyer.test"}

// mapCart begins a purchase with seats that a seat map has held. change may be nil.
func (w *world) mapCart(t *testing.T, id, event string, change func(*sale.Purchase), seats ...string) *counter {
	t.Helper()
	c := &counter{w, w.shop(t, http.DefaultTransport), t, id}
	h, err := c.Core.Hold(t.Context(), event, client.HoldRequest{Buyer: id, Selection: client.Selection{Seats: seats}})
	c.must(err)
	p := &sale.Purchase{ID: id, Event: event, Hold: h.Hold}
	if change != nil {
		change(p)
	}
	c.must(c.Start(t.Context(), p))
	return c
}
