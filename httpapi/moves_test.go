package httpapi

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/httpapi/body"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testlimits"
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

// pausedWithAPremiumSeat creates an event in which A-1-1 was moved to category 2, and a copy of its chart.
func (h *harness) pausedWithAPremiumSeat() {
	h.t.Helper()
	h.opening("opening", withLivePrices, func(s *client.Settings) { s.State = "paused" })
	h.moveToCategory("2", seats("A-1-1"))
	h.ok(second(h.PutChart(h.ctx(), "copy", client.Drawing(strings.Replace(arena, "Arena", "Arena 2", 1)))))
}

func (h *harness) priceOf(seat string) int64 {
	h.t.Helper()
	h.ok(second(h.PatchEvent(h.ctx(), "opening", client.Settings{State: "on_sale"})))
	hold, err := h.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats(seat)})
	h.ok(err)
	h.ok(h.Release(h.ctx(), "opening", hold.Hold))
	h.ok(second(h.PatchEvent(h.ctx(), "opening", client.Settings{State: "paused"})))
	return hold.Total
}

func TestAMoveLosesNoLiveCategoryInSilence(t *testing.T) {
	h := newHarness(t, 3)
	h.pausedWithAPremiumSeat()
	h.ok(second(h.MoveEvent(h.ctx(), "opening", client.MoveRequest{Chart: "copy"})))
	if price := h.priceOf("A-1-1"); price != 6500 {
		t.Errorf("the seat costs %d", price)
	}

	h.ok(second(h.Block(h.ctx(), "opening", seats("A-1-2"))))
	h.ok(second(h.PutChart(h.ctx(), "renamed", client.Drawing(strings.Replace(arena, `"key": "A"`, `"key": "B"`, 1)))))
	move := client.MoveRequest{Chart: "renamed"}
	for _, move.DryRun = range []bool{true, false} {
		_, err := h.MoveEvent(h.ctx(), "opening", move, client.WithKey("k"))
		h.refusedField(err, "accept_category_loss")
		if p := h.refused(err, client.CodeInvalid); !cmp.Equal(p.Seats, []string{"A-1-1"}) {
			t.Errorf("%+v", p)
		}
	}

	move.AcceptCategoryLoss = true
	_, err := h.MoveEvent(h.ctx(), "opening", move, client.WithKey("k"))
	h.refusedField(err, "accept_allotment_loss")
	if p := h.refused(err, client.CodeInvalid); !cmp.Equal(p.Seats, []string{"A-1-2"}) {
		t.Errorf("%+v", p)
	}

	move.AcceptAllotmentLoss = true
	for range 2 {
		moved, err := h.MoveEvent(h.ctx(), "opening", move, client.WithKey("k"))
		h.ok(err)
		if !cmp.Equal(moved.Warnings, []string{"allotments_lost"}) {
			t.Errorf("%+v", moved)
		}
	}
	if price := h.priceOf("B-1-1"); price != 12000 {
		t.Errorf("the seat costs %d", price)
	}
}

func TestBelowItsLevelAMoveIsRefusedUntilItAcceptsTheLossOfAllCategories(t *testing.T) {
	testlimits.Level.Store(uint32(feature.KeptCategories - 1))
	defer testlimits.Level.Store(0)
	sequential := struct{ testing.TB }{t} // it lacks Parallel: the level counts for all clusters of this process
	c := clustertest.Start(sequential, 1, clustertest.Alone())
	poll.For(t, "the level before", func() bool { return c.Node(0).FeatureLevel().Level == feature.KeptCategories-1 })
	h := harnessOf(t, c, 1)
	h.pausedWithAPremiumSeat()

	h.ok(second(h.MoveEvent(h.ctx(), "opening", client.MoveRequest{Chart: "arena"})))
	move := client.MoveRequest{Chart: "copy"}
	for _, move.DryRun = range []bool{true, false} {
		h.refusedField(second(h.MoveEvent(h.ctx(), "opening", move)), "accept_category_loss")
	}

	move.AcceptCategoryLoss = true
	move.AcceptAllotmentLoss = true // this level does not need it
	h.ok(second(h.MoveEvent(h.ctx(), "opening", move)))
	if price := h.priceOf("A-1-1"); price != 12000 {
		t.Errorf("the seat costs %d", price)
	}
	h.ok(second(h.MoveEvent(h.ctx(), "opening", client.MoveRequest{Chart: "arena"})))
}

func TestEveryWayToSetPricesWarnsOfADearReduction(t *testing.T) {
	h := newHarness(t, 3)
	h.opening("opening")
	const types = `"ticket_types":[{"key":"adult"},{"key":"child","price":6000}]`
	for _, c := range []struct {
		request, body string
		warns         bool
	}{
		{"PATCH opening", `{"state":"paused",` + types + `}`, false},
		{"PATCH opening", `{"prices":{"1":4000}}`, true},
		{"PATCH opening", `{"prices":{"1":9000}}`, false},
		{"POST opening/move", `{"chart":"arena","prices":{"1":9000,"2":5000},"dry_run":true}`, true},
		{"POST opening/move", `{"chart":"arena","prices":{"1":9000,"2":5000}}`, true},
		{"PUT tour:a", `{"chart":"arena","currency":"CHF","prices":{"1":9000,"2":5000},` + types + `}`, true},
		{"PUT tour:b", `{"chart":"arena","currency":"CHF","prices":{"1":9000,"2":7000},` + types + `}`, false},
	} {
		method, path, _ := strings.Cut(c.request, " ")
		r := h.raw(method, "/v1/events/"+path, c.body, asJSON)
		if r.status >= 300 || strings.Contains(string(r.body), `"warnings":["reduced_above_full_price"]`) != c.warns {
			t.Errorf("%s %s: %s", c.request, c.body, r.body)
		}
	}
}
