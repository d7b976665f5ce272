package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// tourShop sends payments to the events tour:a and tour:b, and to their group.
type tourShop struct{ *harness }

func newTourShop(t *testing.T) tourShop {
	s := tourShop{newHarness(t, 1)}
	s.opening("tour:a")
	s.opening("tour:b")
	return s
}

var onePlace = client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}}}

func (s tourShop) held(event string) string {
	hold, err := s.Hold(s.ctx(), event, client.HoldRequest{Selection: onePlace})
	s.ok(err)
	return hold.Hold
}

// confirm confirms a hold of tour:a.
func (s tourShop) confirm(key, hold string) error {
	r := client.ConfirmRequest{Hold: hold, Reference: key, IfExpired: "retake"}
	return second(s.Confirm(s.ctx(), "tour:a", r, client.WithKey(key)))
}

// keyIsUsed expects that a request was refused because of its key's first answer.
func (s tourShop) keyIsUsed(err error, first string) {
	s.t.Helper()
	if p := s.refused(err, client.CodeIdempotencyMismatch); p.FirstAnswer != first {
		s.t.Errorf("first_answer is %q, want %q", p.FirstAnswer, first)
	}
}

// lostHold returns a hold of tour:a that expired before the event moved to another chart. It cannot be retaken.
func (s tourShop) lostHold() string {
	hold := s.held("tour:a")
	s.ok(second(s.Extend(s.ctx(), "tour:a", hold, 1)))
	s.ok(second(s.PutChart(s.ctx(), "arena-2", client.Drawing(strings.Replace(arena, `"count": 20`, `"count": 19`, 1)))))
	s.ok(second(s.PatchEvent(s.ctx(), "tour:a", client.Settings{State: "paused"})))
	poll.For(s.t, "the event has moved", func() bool {
		return second(s.MoveEvent(s.ctx(), "tour:a", client.MoveRequest{Chart: "arena-2"})) == nil
	})
	s.ok(second(s.PatchEvent(s.ctx(), "tour:a", client.Settings{State: "on_sale"})))
	return hold
}

func TestAnIDThatCannotExistObeysTheRuleForPayments(t *testing.T) {
	s := newTourShop(t)
	for way, confirm := range map[string]func(key, hold string) error{
		"route": s.confirm,
		"batch": func(key, hold string) error {
			outcomes, err := s.Batch(s.ctx(), []client.Operation{{
				Op: client.OpConfirm, Event: "tour:a", Key: key, Body: client.ConfirmRequest{Hold: hold},
			}})
			s.ok(err)
			return outcomes[0].Err()
		},
		"stream": func(key, hold string) error {
			line := streamOp(1, "confirm", "tour:a", fmt.Sprintf(`{"hold":%q}`, hold), fmt.Sprintf(`"key":%q`, key))
			var outcome struct{ Body *client.Problem }
			s.ok(json.Unmarshal(s.raw(http.MethodPost, streamRoute, line+"\n", asLines).body, &outcome))
			return outcome.Body
		},
	} {
		s.refused(confirm(way, "undefined"), client.CodeUnknownHold)
		s.keyIsUsed(confirm(way, s.held("tour:a")), client.CodeUnknownHold)
		s.ok(s.confirm(way+"-paid", s.held("tour:a")))
		s.keyIsUsed(confirm(way+"-paid", "undefined"), "ok")
	}
}

func TestARefundedSaleBuysNothingWithAnotherBody(t *testing.T) {
	s := newTourShop(t)
	sell := func(key string, r client.SaleRequest) error {
		return second(s.Sell(s.ctx(), "tour:a", r, client.WithKey(key)))
	}
	s.ok(sell("paid", client.SaleRequest{Selection: seats("A-1-1")}))
	for code, sale := range map[string]client.SaleRequest{
		client.CodeTotalMismatch:    {Selection: onePlace, ExpectedTotal: new(int64(1))},
		client.CodeUnknownSeat:      {Selection: seats("nowhere")},
		client.CodeUnknownAllotment: {Selection: onePlace, Allotments: []string{"nobody"}},
		client.CodeSeatUnavailable:  {Selection: seats("A-1-1")},
	} {
		s.refused(sell(code, sale), code)
		s.keyIsUsed(sell(code, client.SaleRequest{Selection: onePlace}), code)
		s.keyIsUsed(s.confirm(code, s.held("tour:a")), code)
	}
}

func TestARetakeThatIsRefusedAfterAMoveIsFinal(t *testing.T) {
	s := newTourShop(t)
	lost := s.lostHold()
	s.refused(s.confirm("p1", lost), client.CodeHoldExpired)
	s.keyIsUsed(s.confirm("p1", s.held("tour:a")), client.CodeHoldExpired)
	s.refused(s.confirmJointly("p2", lost, ""), client.CodeHoldExpired)
	s.keyIsUsed(s.confirmJointly("p2", "", s.held("tour:b")), client.CodeHoldExpired)
}

func TestAReleaseAndACorrectionMakeAWrongTotalFinal(t *testing.T) {
	s := newTourShop(t)
	short := client.ConfirmRequest{Hold: s.held("tour:a"), ExpectedTotal: new(int64(1))}
	s.refused(second(s.Confirm(s.ctx(), "tour:a", short, client.WithKey("p1"))), client.CodeTotalMismatch)
	s.ok(s.Release(s.ctx(), "tour:a", short.Hold))
	s.refused(s.confirm("p1", short.Hold), client.CodeHoldReleased)
	s.keyIsUsed(s.confirm("p1", s.held("tour:a")), client.CodeHoldReleased)
}

// confirmJointly confirms a hold of tour:a, and a hold of tour:b. An empty id leaves its event out.
func (s tourShop) confirmJointly(key, a, b string) error {
	r := client.JointConfirmRequest{Holds: map[string]string{"a": a, "b": b}, Reference: key, IfExpired: "retake"}
	maps.DeleteFunc(r.Holds, func(_, id string) bool { return id == "" })
	return second(s.ConfirmHolds(s.ctx(), "tour", r, client.WithKey(key)))
}

func (s tourShop) confirmGroup(key, hold string) error {
	return second(s.ConfirmGroup(s.ctx(), "tour", client.ConfirmRequest{Hold: hold, Reference: key}, client.WithKey(key)))
}

func (s tourShop) heldInGroup() *client.GroupHold {
	parts := map[string]client.GroupPart{"a": {Selection: onePlace}}
	hold, err := s.HoldGroup(s.ctx(), "tour", client.GroupHoldRequest{Events: parts})
	s.ok(err)
	return hold
}

func (s tourShop) released(event string) string {
	hold := s.held(event)
	s.ok(s.Release(s.ctx(), event, hold))
	return hold
}

func TestAPaymentThatAGroupRefundsBuysNothingWithAnotherBody(t *testing.T) {
	s := newTourShop(t)
	a, b := s.held("tour:a"), s.released("tour:b")
	s.refused(s.confirmJointly("p1", a, b), client.CodeHoldReleased)
	s.keyIsUsed(s.confirmJointly("p1", a, ""), client.CodeHoldReleased)
	s.refused(s.confirmJointly("p1", a, b), client.CodeHoldReleased)

	s.refused(s.confirmGroup("p2", "undefined"), client.CodeUnknownHold)
	s.keyIsUsed(s.confirmGroup("p2", s.heldInGroup().Hold), client.CodeUnknownHold)

	s.ok(s.confirmJointly("p3", a, ""))
	s.keyIsUsed(s.confirmGroup("p3", "undefined"), "ok")
	s.keyIsUsed(s.confirmJointly("p3", "", b), "ok")

	b = s.held("tour:b")
	s.ok(second(s.PatchEvent(s.ctx(), "tour:b", client.Settings{State: "cancelled"})))
	s.refused(s.confirmJointly("p4", "", b), client.CodeEventCancelled)
	s.keyIsUsed(s.confirmJointly("p4", s.held("tour:a"), ""), client.CodeEventCancelled)
}

func TestAGroupRefundsNoPaymentThatHasBoughtOneOfItsHolds(t *testing.T) {
	s := newTourShop(t)
	a := s.held("tour:a")
	s.ok(s.confirm("p1", a))
	s.keyIsUsed(s.confirmJointly("p1", a, s.released("tour:b")), "ok")
}

func TestAPaymentThatNamedAPartCanStillBuyTheGroupsHold(t *testing.T) {
	s := newTourShop(t)
	hold := s.heldInGroup()
	s.refused(s.confirm("p1", hold.Holds[0].Hold), client.CodeInGroup)
	s.refused(s.confirmJointly("p1", hold.Holds[0].Hold, ""), client.CodeInGroup)
	s.ok(s.confirmGroup("p1", hold.Hold))
}

func TestARefundIsFinalOnTheRoutesOfAGroupAndOfItsEvents(t *testing.T) {
	s := newTourShop(t)
	a, sale := s.held("tour:a"), client.SaleRequest{Selection: onePlace}
	s.refused(s.confirmJointly("p1", a, s.released("tour:b")), client.CodeHoldReleased)
	s.keyIsUsed(s.confirm("p1", a), client.CodeHoldReleased)

	s.refused(s.confirmGroup("p2", "undefined"), client.CodeUnknownHold)
	s.keyIsUsed(second(s.Sell(s.ctx(), "tour:b", sale, client.WithKey("p2"))), client.CodeUnknownHold)

	s.refused(s.confirm("p3", s.released("tour:a")), client.CodeHoldReleased)
	s.keyIsUsed(s.confirmJointly("p3", a, s.held("tour:b")), client.CodeHoldReleased)
	s.keyIsUsed(s.confirmGroup("p3", s.heldInGroup().Hold), client.CodeHoldReleased)
}

func TestNoEventRefundsAPaymentThatHasBoughtInItsGroup(t *testing.T) {
	s := newTourShop(t)
	s.ok(s.confirmGroup("p1", s.heldInGroup().Hold))
	s.keyIsUsed(s.confirm("p1", s.released("tour:a")), "ok")
	s.ok(s.confirm("p1", s.held("tour:a"))) // one payment may cover a group's hold and a single hold
}

func TestNoGroupRefundsAPaymentThatHasBoughtInOneOfItsEvents(t *testing.T) {
	s := newTourShop(t)
	for _, key := range []string{"p1", "p2", "p3"} {
		s.ok(s.confirm(key, s.held("tour:a")))
	}
	s.keyIsUsed(s.confirmJointly("p1", s.held("tour:a"), s.released("tour:b")), "ok")

	hold := s.heldInGroup().Hold
	s.ok(s.ReleaseGroup(s.ctx(), "tour", hold))
	s.keyIsUsed(s.confirmGroup("p2", hold), "ok")

	s.ok(s.confirmGroup("p3", s.heldInGroup().Hold))
}

func TestAGroupDoesNotTakeTheKeyOfAHoldForAPayment(t *testing.T) {
	s := newTourShop(t)
	hold := func(key string) error {
		return second(s.Hold(s.ctx(), "tour:a", client.HoldRequest{Selection: seats("A-1-1")}, client.WithKey(key)))
	}
	s.ok(hold("cart-1"))
	s.refused(s.confirmJointly("cart-1", s.released("tour:a"), ""), client.CodeHoldReleased)
	s.refused(hold("cart-2"), client.CodeSeatUnavailable)
	s.ok(s.confirmJointly("cart-2", s.held("tour:a"), ""))
}

// beforeFinalPayments is a node whose cluster has not reached feature.FinalPayments.
type beforeFinalPayments struct{ *faulty }

func (beforeFinalPayments) Permits(c *command.Command) error {
	if c.Level() >= feature.FinalPayments {
		return &cluster.LevelError{Need: c.Level(), Have: feature.FinalRefusals}
	}
	return nil
}

func TestAGroupsConfirmationGetsNoNewPartDuringAnUpgrade(t *testing.T) {
	node := &faulty{submit: func(_ context.Context, c *command.Command) (*command.Result, error) {
		if c.Request.BoxOffice != nil {
			t.Errorf("the command has the part %+v", c.Request.BoxOffice)
		}
		return &command.Result{Answer: seatmap.Answer{Code: seatmap.CodeUnknownHold}}, nil
	}}
	s := tourShop{newFaultyNode(t, Options{}, beforeFinalPayments{node})}
	s.refused(s.confirmGroup("p1", "undefined"), client.CodeUnknownHold)
}

func TestARetryOnAnotherRouteIsNotRefunded(t *testing.T) {
	s := newTourShop(t)
	s.opening("other")
	hold := s.held("tour:a")
	s.ok(s.confirm("paid", hold))
	groupHold := s.heldInGroup().Hold
	s.ok(s.confirmGroup("paid-in-group", groupHold))

	inEvent := func(event, key, hold string) error {
		return second(s.Confirm(s.ctx(), event, client.ConfirmRequest{Hold: hold, Reference: key}, client.WithKey(key)))
	}
	inBatch := func(event, key, hold string) error {
		body := client.ConfirmRequest{Hold: hold, Reference: key}
		outcomes, err := s.Batch(s.ctx(), []client.Operation{{Op: client.OpConfirm, Event: event, Key: key, Body: body}})
		s.ok(err)
		return outcomes[0].Err()
	}
	wantPayment := func(want string, errs ...error) {
		t.Helper()
		for i, err := range errs {
			if p := s.refused(err, client.CodeUnknownHold); p.Payment != want {
				t.Errorf("request %d: the payment is %q, want %q: %v", i, p.Payment, want, err)
			}
		}
	}

	for range 2 {
		wantPayment("keep", inEvent("tour:b", "paid", hold), inEvent("other", "paid", hold),
			inBatch("other", "paid", hold), inEvent("other", "paid-in-group", groupHold), s.confirmGroup("paid", hold),
			s.confirmJointly("joint", "", hold))
	}
	s.ok(s.confirm("paid", hold))

	// A payment that goes astray first is not refunded either, since it can still buy.
	hold = s.held("tour:a")
	wantPayment("keep", inEvent("other", "astray", hold))
	s.keyIsUsed(inEvent("other", "astray", "none"), client.CodeUnknownHold) // giving it up there asks for no refund
	s.ok(s.confirm("astray", hold))

	// An event forgets its own holds after a day, and a very late payment needs no person.
	old := holdIDAt(time.Now().Add(-25 * time.Hour).UnixNano()).String()
	wantPayment("refund", inEvent("other", "late", old), inBatch("other", "late", old), s.confirmGroup("late", old),
		s.confirmJointly("late-joint", "", old), inEvent("other", "given-up", "none"))
}

// A request with other holds on another route is another purchase. The manual names these cases.
func TestAKeyOnAnotherRouteWithOtherHoldsIsAnotherPurchase(t *testing.T) {
	s := newTourShop(t)
	hold := s.held("tour:a")
	s.ok(s.confirm("paid-1", hold))
	s.ok(s.confirm("paid-2", s.held("tour:a")))
	confirmInB := func(key, hold string) error {
		r := client.ConfirmRequest{Hold: hold, Reference: key}
		return second(s.Confirm(s.ctx(), "tour:b", r, client.WithKey(key)))
	}

	// The key has an order in tour:a. Other routes tell the shop to refund, unless they confirm a hold of tour:a.
	s.refused(confirmInB("paid-1", s.released("tour:b")), client.CodeHoldReleased)
	s.refused(s.confirmJointly("paid-2", "", s.released("tour:b")), client.CodeHoldReleased)

	// The route where the payment began still has its order.
	s.ok(s.confirm("paid-1", hold))

	// After a refund in tour:a, the key buys nothing there, but can buy in other events.
	for _, key := range []string{"refunded-1", "refunded-2"} {
		s.refused(s.confirm(key, s.released("tour:a")), client.CodeHoldReleased)
		s.keyIsUsed(s.confirm(key, s.held("tour:a")), client.CodeHoldReleased)
	}
	s.ok(confirmInB("refunded-1", s.held("tour:b")))
	s.ok(s.confirmJointly("refunded-2", "", s.held("tour:b")))

	// On the group's route alone, the rule holds whichever events a retry names.
	s.ok(s.confirmJointly("paid-3", s.held("tour:a"), ""))
	s.keyIsUsed(s.confirmJointly("paid-3", "", s.released("tour:b")), "ok")
	s.refused(s.confirmJointly("refunded-3", s.released("tour:a"), ""), client.CodeHoldReleased)
	s.keyIsUsed(s.confirmJointly("refunded-3", "", s.held("tour:b")), client.CodeHoldReleased)
}
