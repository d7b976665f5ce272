package httpapi

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/body"
	"github.com/parterre/parterre/httpapi/client"
)

// A row is broken: the event moves to an edited chart, and the row's buyers get other seats.
func TestAnEventMovesToAnotherChart(t *testing.T) {
	h := newHarness(t, 3)
	h.opening("opening")
	order, err := h.Sell(h.ctx(), "opening", client.SaleRequest{Buyer: "b-81", Selection: seats("A-1-20", "A-2-1")})
	h.ok(err)
	live := (&display{t: t, event: "opening"}).follow(h.urls[0], "")
	_, err = h.PutChart(h.ctx(), "arena-2", client.Drawing(strings.Replace(arena, `"count": 20`, `"count": 19`, 1)))
	h.ok(err)

	move := client.MoveRequest{Chart: "arena-2"}
	_, err = h.MoveEvent(h.ctx(), "opening", move)
	h.refusedField(err, "state")
	_, err = h.PatchEvent(h.ctx(), "opening", client.Settings{State: "paused"})
	h.ok(err)
	_, err = h.MoveEvent(h.ctx(), "opening", move)
	if p := h.refused(err, client.CodeNotEnoughSeats); !cmp.Equal(p.Seats, []string{"A-1-20"}) {
		t.Fatalf("%+v", p)
	}
	move.Rest, move.DryRun = "best_available", true
	would, err := h.MoveEvent(h.ctx(), "opening", move)
	h.ok(err)
	move.DryRun = false
	moved, err := h.MoveEvent(h.ctx(), "opening", move, client.WithKey("k-1"))
	h.ok(err)
	if diff := cmp.Diff(would.Reseated, moved.Reseated); diff != "" || moved.Moved != 1 || moved.Reseated[0].From != "A-1-20" {
		t.Fatalf("%+v, announced was\n%s", moved, diff)
	}
	again, err := h.MoveEvent(h.ctx(), "opening", move, client.WithKey("k-1"))
	h.ok(err)
	if diff := cmp.Diff(moved, again); diff != "" {
		t.Errorf("asked again:\n%s", diff)
	}
	now, err := h.Order(h.ctx(), "opening", order.Order)
	h.ok(err)
	if now.Total != order.Total || now.Places[0].Seat != moved.Reseated[0].To || now.Places[1].Ticket != order.Places[1].Ticket {
		t.Errorf("%+v, before %+v", now, order)
	}
	event, err := h.Event(h.ctx(), "opening", client.Strong())
	h.ok(err)
	if event.Chart != "arena-2" {
		t.Errorf("it takes place in %s", event.Chart)
	}
	m, err := h.SeatMap(h.ctx(), "opening", client.Strong())
	h.ok(err)
	if len(m.States) != arenaSeats-1 {
		t.Errorf("%d seats", len(m.States))
	}
	live.reaches(m.Revision)
	live.isLike(m)

	_, err = h.MoveEvent(h.ctx(), "opening", client.MoveRequest{Chart: "nowhere"})
	h.refused(err, client.CodeUnknownChart)
}

func TestADryRunCanBeRepeatedWithItsKey(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("e")
	_, err := h.Sell(h.ctx(), "e", client.SaleRequest{Selection: seats("A-1-1")})
	h.ok(err)
	_, err = h.PatchEvent(h.ctx(), "e", client.Settings{State: "paused"})
	h.ok(err)
	event, err := h.Event(h.ctx(), "e", client.Strong())
	h.ok(err)
	for range 2 {
		would, err := h.MoveEvent(h.ctx(), "e", client.MoveRequest{Chart: event.Chart, DryRun: true}, client.WithKey("k"))
		h.ok(err)
		if would.Moved != 1 {
			t.Errorf("%+v", would)
		}
	}
}

// A move's key can outlive the map that holds its report.
func TestAMoveWhoseReportIsForgottenIsAnswered(t *testing.T) {
	w := body.NewWriter(false)
	defer w.Free()
	encodeMoved(w, "e", &seatmap.Answer{Replayed: true, Revision: 7})
	if got := string(w.Bytes); got != `{"event":"e","moved":0,"reseated":[],"revision":7}` {
		t.Error(got)
	}
}
