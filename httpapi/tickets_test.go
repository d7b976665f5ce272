package httpapi

import (
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/client"
)

func TestATicketLetsSomebodyInOnce(t *testing.T) {
	h := newHarness(t, 2)
	h.opening("opening")
	h.atNewestLevel()
	order, err := h.Sell(h.ctx(), "opening", client.SaleRequest{Selection: seats("A-1-1", "A-1-2")})
	h.ok(err)
	first, second := order.Places[0].Ticket, order.Places[1].Ticket
	gate := h.with(h.key(access.Key{Name: "door", Roles: []string{"gate"}}))

	_, err = gate.Order(h.ctx(), "opening", order.Order)
	h.refused(err, client.CodeNotAllowed)
	in, err := gate.CheckIn(h.ctx(), "opening", first, client.Scan{Gate: "N2"}, client.WithKey("scan-1"))
	h.ok(err)
	again, err := gate.CheckIn(h.ctx(), "opening", first, client.Scan{Gate: "N2"}, client.WithKey("scan-1"))
	h.ok(err)
	if in.State != "inside" || in.Seat != "A-1-1" || in.Gate != "N2" || !again.CheckedInAt.Equal(*in.CheckedInAt) {
		t.Errorf("%+v\n%+v", in, again)
	}
	got := h.raw("POST", "/v1/events/opening/tickets/"+first+"/check-in", `{"gate":"S"}`, asJSON, "Authorization: Bearer "+h.key(access.Key{Name: "door-2", Roles: []string{"gate"}}))
	if body := string(got.body); got.status != 409 || !strings.Contains(body, `"gate":"N2"`) || !strings.Contains(body, `"checked_in_at":"`) {
		t.Errorf("%d %s", got.status, body)
	}
	late := []client.Operation{
		{Op: client.OpCheckIn, Event: "opening", Key: "scan-3", Body: client.Scan{Ticket: first, Gate: "S", Offline: true}},
		{Op: client.OpCheckIn, Event: "opening", Key: "scan-4", Body: client.Scan{Ticket: second, Gate: "S", Offline: true}},
		{Op: client.OpCheckOut, Event: "opening", Key: "scan-5", Body: client.Scan{Ticket: first}},
	}
	results, err := gate.Batch(h.ctx(), late)
	h.ok(err)
	for i, want := range []string{`"conflict":"already_inside"`, `"state":"inside"`, `"state":"valid"`} {
		if r := results[i]; r.Status != 200 || !strings.Contains(string(r.Body), want) {
			t.Errorf("%d: %d %s, want %s", i, r.Status, r.Body, want)
		}
	}
	shop := h.with(h.key(access.Key{Name: "shop", Roles: []string{"seller"}}))
	_, err = shop.CancelOrder(h.ctx(), "opening", order.Order)
	h.refused(err, client.CodeAlreadyInside)
	ticket, err := gate.Ticket(h.ctx(), "opening", second)
	h.ok(err)
	if ticket.State != "inside" || ticket.Order != order.Order {
		t.Errorf("%+v", ticket)
	}
	_, err = shop.Cancel(h.ctx(), "opening", order.Order, client.CancelRequest{Tickets: []string{first}})
	h.ok(err)
	_, err = gate.CheckIn(h.ctx(), "opening", first, client.Scan{})
	h.refused(err, client.CodeTicketVoid)
	_, err = gate.Ticket(h.ctx(), "opening", order.Order+"-99999")
	h.refused(err, client.CodeUnknownTicket)
}

func TestNobodyComesInBeforeTheDoorsOpenOrWhenTheEventIsCalledOff(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	h.atNewestLevel()
	order, err := h.Sell(h.ctx(), "opening", client.SaleRequest{Selection: seats("A-1-1")})
	h.ok(err)
	_, err = h.PatchEvent(h.ctx(), "opening", client.Settings{DoorsOpenAt: ptr(time.Now().Add(time.Hour))})
	h.ok(err)
	_, err = h.CheckIn(h.ctx(), "opening", order.Places[0].Ticket, client.Scan{})
	h.refused(err, client.CodeDoorsClosed)
	_, err = h.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-2")})
	h.ok(err)
	_, err = h.PatchEvent(h.ctx(), "opening", client.Settings{State: "paused"})
	h.ok(err)
	_, err = h.MoveEvent(h.ctx(), "opening", client.MoveRequest{Chart: "arena"})
	h.refused(err, client.CodeHoldsOpen)
	_, err = h.PatchEvent(h.ctx(), "opening", client.Settings{State: "cancelled"})
	h.ok(err)
	_, err = h.PatchEvent(h.ctx(), "opening", client.Settings{State: "on_sale"})
	h.refusedField(err, "state")
	_, err = h.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-2")})
	h.refused(err, client.CodeEventCancelled)
}
