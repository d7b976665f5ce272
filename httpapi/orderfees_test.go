package httpapi

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/client"
)

const seatAndTicketFee = 12000 + 100

// feesOnSale opens events with a fee per order and a fee per ticket. The returned function holds another seat.
func (h *harness) feesOnSale(events ...string) (hold func(event string) string) {
	for _, event := range events {
		h.opening(event, func(s *client.Settings) { s.Fees = fees })
	}
	return func(event string) string {
		h.t.Helper()
		held, err := h.Hold(h.ctx(), event, client.HoldRequest{BestAvailable: &client.BestAvailable{Quantity: 1}})
		h.ok(err)
		if held.Total != seatAndTicketFee+350 {
			h.t.Fatalf("the hold costs %d", held.Total)
		}
		return held.Hold
	}
}

// Of the three nodes, the second is served by net/http.
func TestAConfirmationWaivesTheFeesPerOrder(t *testing.T) {
	h := newHarness(t, 3)
	hold := h.feesOnSale("opening")
	for i, url := range h.urls {
		_, node := newTestClient(t, []string{url})
		key := client.WithKey(fmt.Sprint("pay-", i))
		payment := client.ConfirmRequest{Hold: hold("opening"), OrderFees: ptr(false), ExpectedTotal: ptr(int64(seatAndTicketFee))}
		for range 2 {
			order, err := node.Confirm(h.ctx(), "opening", payment, key)
			h.ok(err)
			if order.Total != seatAndTicketFee || len(order.Fees) != 1 || order.Fees[0].Per != "ticket" {
				t.Errorf("%+v", order)
			}
		}
		payment.OrderFees = nil
		_, err := node.Confirm(h.ctx(), "opening", payment, key)
		h.refused(err, client.CodeIdempotencyMismatch)
		returned, err := node.CancelOrder(h.ctx(), "opening", payment.Hold)
		h.ok(err)
		if returned.Due != -seatAndTicketFee {
			t.Errorf("%d are due", returned.Due)
		}
	}

	t.Run("true is the default", func(t *testing.T) {
		payment := client.ConfirmRequest{Hold: hold("opening")}
		for _, payment.OrderFees = range []*bool{ptr(true), nil} {
			order, err := h.Confirm(h.ctx(), "opening", payment, client.WithKey("charged"))
			h.ok(err)
			if order.Total != seatAndTicketFee+350 {
				t.Errorf("it costs %d", order.Total)
			}
		}
	})
	t.Run("only false waives", func(t *testing.T) {
		held := hold("opening")
		for _, value := range []string{"0", `"false"`} {
			r := h.raw("POST", "/v1/events/opening/orders", `{"hold":"`+held+`","order_fees":`+value+`}`, asJSON)
			if r.status != http.StatusUnprocessableEntity {
				t.Fatalf("%s: %d %s", value, r.status, r.body)
			}
			h.refusedField(r.problem(t), "order_fees")
		}
	})
}

func TestAGroupsConfirmationWaivesTheFeesOfAllItsOrders(t *testing.T) {
	h := newHarness(t, 1)
	hold := h.feesOnSale("tour:a", "tour:b")
	want := int64(2 * seatAndTicketFee)
	one := client.GroupPart{BestAvailable: &client.BestAvailable{Quantity: 1}}
	held, err := h.HoldGroup(h.ctx(), "tour", client.GroupHoldRequest{Events: map[string]client.GroupPart{"a": one, "b": one}})
	h.ok(err)
	payment := client.ConfirmRequest{Hold: held.Hold, OrderFees: ptr(false), ExpectedTotal: &held.Total}
	_, err = h.ConfirmGroup(h.ctx(), "tour", payment)
	if p := h.refused(err, client.CodeTotalMismatch); p.Total != want {
		t.Errorf("the refusal names a total of %d", p.Total)
	}
	payment.ExpectedTotal = &want
	whole, err := h.ConfirmGroup(h.ctx(), "tour", payment)
	h.ok(err)
	joint, err := h.ConfirmHolds(h.ctx(), "tour", client.JointConfirmRequest{
		Holds: map[string]string{"a": hold("tour:a"), "b": hold("tour:b")}, OrderFees: ptr(false), ExpectedTotal: &want,
	})
	h.ok(err)
	if whole.Total != want || joint.Total != want {
		t.Errorf("the group's hold costs %d, the joint holds %d", whole.Total, joint.Total)
	}
}

func TestOnlyPricingAndBoxOfficeWaiveFees(t *testing.T) {
	h := newHarness(t, 1)
	hold := h.feesOnSale("tour:a")
	if may, err := h.MayWaiveOrderFees(h.ctx()); err != nil || !may {
		t.Errorf("a cluster that needs no key: %v, %v", may, err)
	}
	roles, held := map[string]bool{"seller": false, "pricing": true, "box_office": true}, map[string][3]string{}
	for role := range roles {
		held[role] = [3]string{hold("tour:a"), hold("tour:a"), hold("tour:a")}
	}
	_, err := h.cluster.Node(0).SetAccessMode(h.ctx(), access.On)
	h.ok(err)
	for role, allowed := range roles {
		c := h.with(h.key(access.Key{Name: role, Roles: []string{role}}))
		if may, err := c.MayWaiveOrderFees(h.ctx()); err != nil || may != allowed {
			t.Errorf("%s is told %v, %v", role, may, err)
		}
		_, alone := c.Confirm(h.ctx(), "tour:a", client.ConfirmRequest{Hold: held[role][0], OrderFees: ptr(false)})
		_, joint := c.ConfirmHolds(h.ctx(), "tour", client.JointConfirmRequest{
			Holds: map[string]string{"a": held[role][1]}, OrderFees: ptr(false),
		})
		batch, err := c.Batch(h.ctx(), []client.Operation{
			{Op: client.OpConfirm, Event: "tour:a", Body: client.ConfirmRequest{Hold: held[role][2], OrderFees: ptr(false)}},
		})
		h.ok(err)
		for _, err := range []error{alone, joint, batch[0].Err()} {
			if allowed {
				h.ok(err)
			} else {
				h.refused(err, client.CodeNotAllowed)
			}
		}
	}
}

func TestAPartnerCannotSplitPlacesOffFromAFeePerOrder(t *testing.T) {
	h := newHarness(t, 1)
	h.feesOnSale("tour:a")
	h.opening("tour:b", func(s *client.Settings) { s.Fees = []client.Fee{{Key: "system", Per: "ticket", Amount: 100}} })
	organiser := h.organiser()
	pricing := h.with(h.partnerKey("agency-1", "agency"))
	seller := h.with(h.key(access.Key{
		Name: "agency-2", Roles: []string{"seller"}, Partner: true, Account: "agency", Allotments: []string{"open"},
	}))

	three := client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 3}}}
	splitHold := func(c *client.Client, event string) error {
		hold, err := seller.Hold(h.ctx(), event, client.HoldRequest{Selection: three})
		h.ok(err)
		return second(c.Split(h.ctx(), event, hold.Hold, client.SplitRequest{Selection: onePlace}))
	}
	sell := func(event string) *client.Order {
		order, err := seller.Sell(h.ctx(), event, client.SaleRequest{Selection: three})
		h.ok(err)
		return order
	}
	splitOrder := func(c *client.Client, order *client.Order, places int) (*client.Order, error) {
		var r client.OrderSplitRequest
		for _, place := range order.Places[:places] {
			r.Tickets = append(r.Tickets, place.Ticket)
		}
		return c.SplitOrder(h.ctx(), order.Event, order.Order, r)
	}

	h.refusedField(splitHold(seller, "tour:a"), "seats")
	order := sell("tour:a")
	h.refusedField(second(splitOrder(seller, order, 2)), "tickets")

	whole, err := splitOrder(seller, order, 3)
	h.ok(err)
	wantEqual(t, "the total after a transfer of all tickets", whole.Total, order.Total)

	// An event without such a fee has nothing to protect, and neither has a part that does not pay it.
	h.ok(splitHold(seller, "tour:b"))
	h.ok(second(splitOrder(seller, sell("tour:b"), 2)))
	for _, allowed := range []*client.Client{pricing, organiser} {
		h.ok(splitHold(allowed, "tour:a"))
		part, err := splitOrder(allowed, sell("tour:a"), 2)
		h.ok(err)
		h.ok(second(splitOrder(seller, part, 1)))
	}
}
