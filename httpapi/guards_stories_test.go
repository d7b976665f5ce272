package httpapi

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testlimits"
)

// These tests tell how callers got past a guard with several requests.

func newPresale(t *testing.T, change ...func(*client.Settings)) *harness {
	return withPresale(newHarness(t, 1), change...)
}

func withPresale(h *harness, change ...func(*client.Settings)) *harness {
	h.Client = h.with(h.key(access.Key{Name: "organiser", Roles: []string{"box_office", "planner", "operator"}}))
	h.opening(tourDate, change...)
	h.presale(tourDate)
	return h
}

func (h *harness) annsPass() string {
	return h.invitedPass(tourDate, client.InviteRequest{Buyer: "ann"})
}

// lapse lets a hold expire.
func (h *harness) lapse(hold string) {
	h.t.Helper()
	_, err := h.ExtendOverriding(h.ctx(), tourDate, hold, 1)
	h.ok(err)
	poll.For(h.t, "the hold to expire", func() bool {
		_, err := h.GetHold(h.ctx(), tourDate, hold)
		return client.CodeOf(err) == client.CodeHoldExpired
	})
}

func latePayment(hold string) client.ConfirmRequest {
	return client.ConfirmRequest{Hold: hold, Reference: "pay-" + hold, IfExpired: "retake"}
}

func TestSplitsDoNotEmptyAFansCount(t *testing.T) {
	h := newPresale(t)
	pass := h.annsPass()
	hold, err := h.holdInTour(pass, "fans", "A-1-1", "A-1-2", "A-1-3", "A-1-4")
	h.ok(err)
	forBob := client.SplitRequest{Buyer: "bob", Selection: seats("A-1-3", "A-1-4")}
	part, err := h.Split(h.ctx(), tourDate, hold.Hold, forBob)
	h.ok(err)

	more := client.ChangeRequest{Add: ptr(seats("A-1-5")), Allotments: []string{"fans"}}
	_, err = h.Change(h.ctx(), tourDate, hold.Hold, more, client.WithPass(pass))
	h.refused(err, codePassExpired)

	_, err = h.Extend(h.ctx(), tourDate, hold.Hold, 600, client.WithPass(pass))
	h.ok(err)
	h.payInTour(part, nil)
	h.payInTour(hold, nil)

	_, err = h.holdInTour(h.annsPass(), "fans", "A-1-5")
	if p := h.refused(err, client.CodeBuyerLimit); !strings.Contains(p.Detail, "passed to others count, too: there are 2") {
		t.Error(p.Detail)
	}
}

func TestExpiredHoldsCannotBePiledUpAndPaidLate(t *testing.T) {
	h := newPresale(t)
	pass := h.annsPass()
	token, err := h.BuyerToken(h.ctx(), tourDate, client.BuyerTokenRequest{Buyer: "ann", Allotments: []string{"fans"}})
	h.ok(err)
	ann := h.with(token.Token)

	first, err := ann.Hold(h.ctx(), tourDate, annsHold("fans", "A-1-1", "A-1-2", "A-1-3"), client.WithPass(pass))
	h.ok(err)
	shortened, err := ann.Extend(h.ctx(), tourDate, first.Hold, 1, client.WithPass(pass))
	h.ok(err)
	if !shortened.ExpiresAt.Equal(*first.ExpiresAt) {
		t.Errorf("the buyer has moved the deadline from %v to %v", first.ExpiresAt, shortened.ExpiresAt)
	}

	h.lapse(first.Hold)
	h.payInTour(ann.Hold(h.ctx(), tourDate, annsHold("fans", "A-1-4", "A-1-5"), client.WithPass(pass)))
	_, err = h.Confirm(h.ctx(), tourDate, latePayment(first.Hold))
	h.refused(err, client.CodeBuyerLimit)
}

// The node checks this itself, so it holds before the level rises.
func TestABuyerTokenCannotUseALentPassForAChange(t *testing.T) {
	testlimits.Level.Store(uint32(feature.GuardedSteps - 1))
	defer testlimits.Level.Store(0)
	sequential := struct{ testing.TB }{t} // it lacks Parallel: the level counts for all clusters of this process
	c := clustertest.Start(sequential, 1, clustertest.Alone())
	poll.For(t, "the level before", func() bool { return c.Node(0).FeatureLevel().Level == feature.GuardedSteps-1 })
	h := withPresale(harnessOf(t, c, 1))

	request := client.BuyerTokenRequest{Buyer: "tout", Allotments: []string{"open", "fans"}}
	token, err := h.BuyerToken(h.ctx(), tourDate, request)
	h.ok(err)
	tout := h.with(token.Token)
	hold, err := tout.Hold(h.ctx(), tourDate, client.HoldRequest{Allotments: []string{"open"}, Selection: seats("A-2-2")})
	h.ok(err)

	change := client.ChangeRequest{Add: ptr(seats("A-1-1")), Allotments: []string{"fans"}}
	_, err = tout.Change(h.ctx(), tourDate, hold.Hold, change, client.WithPass(h.annsPass()))
	h.refused(err, codePassBorrowed)
}

func TestAPassForAnyBuyerChangesTheHoldOfAnyBuyer(t *testing.T) {
	h := newPresale(t)
	pass := h.invitedPass(tourDate, client.InviteRequest{Buyer: "session-7", AnyBuyer: true})
	hold, err := h.holdInTour(pass, "fans", "A-1-1")
	h.ok(err)

	change := client.ChangeRequest{Add: ptr(seats("A-1-2")), Allotments: []string{"fans"}}
	_, err = h.Change(h.ctx(), tourDate, hold.Hold, change, client.WithPass(pass))
	h.ok(err)
}

func withChildren(s *client.Settings) {
	s.TicketTypes = []client.TicketType{{Key: "adult"}, {Key: "child", Price: ptr[int64](3000)}}
}

func TestAPartnerNeedsTheRolePricingToChangeAType(t *testing.T) {
	h := newPresale(t, withChildren)
	for role, want := range map[string]string{"seller": codeNotAllowed, "pricing": ""} {
		partner := h.with(h.key(access.Key{
			Name: role, Roles: []string{role}, Partner: true, Account: role, Allotments: []string{"open"},
		}))
		order, err := partner.Sell(h.ctx(), tourDate, client.SaleRequest{Selection: floor(1)})
		h.ok(err)

		cheaper := client.OrderChangeRequest{Replace: []client.Replacement{{Ticket: order.Places[0].Ticket, Type: "child"}}}
		_, err = partner.ChangeOrder(h.ctx(), tourDate, order.Order, cheaper)
		if client.CodeOf(err) != want || want == "" && err != nil {
			t.Errorf("a partner with the role %s gets %v", role, err)
		}
	}
}

func TestAPartnerCannotTakeAUsedTicketOffItsBill(t *testing.T) {
	h := newPresale(t)
	key := access.Key{
		Name: "agency-1", Roles: []string{"seller", "gate"}, Partner: true, Account: "agency", Allotments: []string{"open"},
	}
	secret := h.key(key)
	partner := h.with(secret)

	order, err := partner.Sell(h.ctx(), tourDate, client.SaleRequest{Selection: floor(1)})
	h.ok(err)
	ticket := order.Places[0].Ticket
	_, err = partner.CheckIn(h.ctx(), tourDate, ticket, client.Scan{})
	h.ok(err)

	_, err = partner.CheckOut(h.ctx(), tourDate, ticket, client.Scan{})
	h.refused(err, codeNotAllowed)
	checkOut := attempt{op: seatmap.OpCheckOut, event: tourDate, key: secret, subject: ticket, fields: `"gate": "N"`}
	for _, transport := range []string{"batch", "stream"} {
		if status, body := transports[transport](h, checkOut); status != http.StatusForbidden {
			t.Errorf("a check-out by %s gets %d %s", transport, status, body)
		}
	}
	_, err = partner.CancelOrder(h.ctx(), tourDate, order.Order)
	h.refused(err, client.CodeAlreadyInside)

	key.Roles = []string{"pricing", "gate"}
	h.key(key)
	_, err = partner.CheckOut(h.ctx(), tourDate, ticket, client.Scan{})
	h.ok(err)
}

func TestAPartnersLatePaymentIsBoundByItsKey(t *testing.T) {
	h := newPresale(t)
	h.allotInTour("agency", client.AllotmentRequest{Add: &client.AllottedPlaces{Selection: floor(10)}})
	agency := access.Key{
		Name: "agency-1", Roles: []string{"seller"}, Partner: true, Account: "agency", Allotments: []string{"ag*"},
	}
	partner := h.with(h.key(agency))

	var holds []string
	one := client.HoldRequest{Allotments: []string{"agency"}, Selection: floor(1)}
	for range 4 {
		hold, err := partner.Hold(h.ctx(), tourDate, one)
		h.ok(err)
		holds = append(holds, hold.Hold)
		_, err = h.ExtendOverriding(h.ctx(), tourDate, hold.Hold, 1)
		h.ok(err)
	}
	h.lapse(holds[3])
	pay := func(c *client.Client, hold string) (*client.Order, error) {
		return c.Confirm(h.ctx(), tourDate, latePayment(hold), client.WithKey("pay-"+hold))
	}
	paid, err := pay(partner, holds[0])
	h.ok(err)

	h.ok(h.DeleteAllotment(h.ctx(), tourDate, "agency"))
	_, err = pay(partner, holds[1])
	h.refused(err, client.CodeNotOnSale)
	jointly := client.JointConfirmRequest{Holds: map[string]string{"zurich": holds[2]}, IfExpired: "retake"}
	_, err = partner.ConfirmHolds(h.ctx(), "tour", jointly, client.WithKey("pay-jointly"))
	h.refused(err, client.CodeNotOnSale)

	// A key that allows more repeats the first answers, since a payment may have been given back.
	agency.Name, agency.Allotments = "agency-2", []string{"open"}
	wider := h.with(h.key(agency))
	again, err := pay(wider, holds[0])
	h.ok(err)
	if again.Order != paid.Order {
		t.Errorf("the retry gets %+v", again)
	}
	_, err = pay(wider, holds[1])
	h.refused(err, client.CodeNotOnSale)
	_, err = pay(wider, holds[3])
	h.ok(err)
}

func TestAChangeOfTypeAddsNoUnpaidPlace(t *testing.T) {
	h := newHarness(t, 2, withUnpaid(2, 0))
	h.opening("opening", withChildren)
	token := h.buyerToken("b-1", 0)
	hold, err := h.with(token).At(0).Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-1", "A-1-2")})
	h.ok(err)

	change := func(labels ...string) *reply {
		var tickets []string
		for _, label := range labels {
			tickets = append(tickets, fmt.Sprintf(`{"seat": %q, "type": "child"}`, label))
		}
		body := `{"add": [` + strings.Join(tickets, ",") + `]}`
		return h.raw("PATCH", "/v1/events/opening/holds/"+hold.Hold, body, asJSON, "Authorization: Bearer "+token)
	}
	if r := change("A-1-1", "A-1-2"); r.status != 200 {
		t.Errorf("%d %s", r.status, r.body)
	}
	if r := change("A-1-1", "A-1-3"); r.problem(t).Code != codeTooManyHolds {
		t.Errorf("%d %s", r.status, r.body)
	}
}
