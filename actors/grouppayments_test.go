package actors

import (
	"errors"
	"fmt"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// purchase is a seat in each of two events: a group's hold, or two joint holds.
type purchase struct {
	*replica
	joint bool
}

func eachPurchase(t *testing.T, test func(t *testing.T, p purchase)) {
	for name, joint := range map[string]bool{"a group's hold": false, "joint holds": true} {
		for _, level := range []uint8{feature.FinalRefusals, feature.Newest} {
			t.Run(fmt.Sprint(name, " at level ", level), func(t *testing.T) {
				p := purchase{newReplica(t), joint}
				p.Raise(level)
				p.open(12, "tour:a", "tour:b")
				test(t, p)
			})
		}
	}
}

func (p purchase) hold() {
	if p.joint {
		p.do(hold("tour:a", 1, "A-1"), seatmap.CodeOK)
		p.do(hold("tour:b", 1, "A-1"), seatmap.CodeOK)
	} else {
		p.do(holdTogether(1, map[string]seatmap.Selection{"a": named("A-1"), "b": named("A-1")}), seatmap.CodeOK)
	}
}

// pay returns the purchase's confirmation, which expects a total.
func (p purchase) pay(key uint64, total int64, retake bool) command.Command {
	c := aboutTogether(key, seatmap.OpConfirm, idOf(1))
	c.Request.BoxOffice = &seatmap.BoxOfficeRequest{ExpectedTotal: seatmap.AmountOf(total)}
	c.Request.Retake = retake
	if p.joint {
		c.Request.ID, c.Parts = seatmap.ID{}, []command.Command{confirm("tour:a", 0, 1), confirm("tour:b", 0, 1)}
	}
	c.Request.Fingerprint = command.Fingerprint(&c)
	return c
}

// getsOrders expects that a confirmation is answered with both orders, which existed before.
func (p purchase) getsOrders(c command.Command) {
	p.t.Helper()
	r := p.apply(c)[0]
	if a := r.Answer; a.Code != seatmap.CodeOK || a.Created || a.Total != 24_000 || len(r.Parts) != 2 {
		p.t.Fatalf("%+v, of %d parts", a, len(r.Parts))
	}
}

func TestAGroupPurchaseIsNeverSoldByHalf(t *testing.T) {
	eachPurchase(t, func(t *testing.T, p purchase) {
		for n := range uint64(300) { // more than one command forgets
			p.apply(hold("tour:b", 100+n, "A-2"), release("tour:b", 1_000+n, 100+n))
		}
		p.hold()
		p.nowMillis += 480_000
		p.apply(expire("tour:b"))
		p.nowMillis += 1_000
		p.do(p.pay(2, 24_000, false), seatmap.CodeHoldExpired) // a group's hold stays known
		p.nowMillis += seatmap.KeyLifeMillis - 500
		code := p.apply(p.pay(3, 24_000, true))[0].Answer.Code
		for _, event := range []string{"tour:a", "tour:b"} {
			if status := p.status(event, "A-1"); (status == seatmap.StatusSold) != (code == seatmap.CodeOK) {
				t.Errorf("the answer is %s, and the seat of %s is %v", code, event, status)
			}
		}
	})
}

func TestAPartThatDiffersFromItsTrialHaltsThePartition(t *testing.T) {
	eachPurchase(t, func(t *testing.T, p purchase) {
		p.hold()
		p.injectFault = func(_, event string, c *command.Command) {
			if c != nil && event == "tour:b" && c.Request.Group == seatmap.GroupDo {
				c.Request.ID = idOf(99)
			}
		}
		if err := p.try([]command.Command{p.pay(2, 24_000, false)}, nil); !errors.Is(err, ErrHalted) {
			t.Errorf("half a purchase: %v", err)
		}
	})
}

func TestAGroupsWrongTotalIsFinalUntilItIsMended(t *testing.T) {
	eachPurchase(t, func(t *testing.T, p purchase) {
		p.hold()
		first := p.do(p.pay(2, 12_000, false), seatmap.CodeTotalMismatch)
		again := p.do(p.pay(2, 12_000, false), seatmap.CodeTotalMismatch)
		if !again.Replayed || again.Total != 24_000 || again.Reason != first.Reason || again.Field != first.Field {
			t.Errorf("first %+v, then %+v", first, again)
		}
		p.do(p.pay(2, 24_000, false), seatmap.CodeOK)
		p.getsOrders(p.pay(2, 12_000, false))
		p.getsOrders(p.pay(3, 12_000, false))
		p.do(p.pay(2, 1, false), seatmap.CodeIdempotencyMismatch)
	})
}

func TestAGroupsLateConfirmationGetsTheOrdersOfItsMend(t *testing.T) {
	eachPurchase(t, func(t *testing.T, p purchase) {
		p.hold()
		p.nowMillis += 480_000
		p.do(p.pay(2, 24_000, false), seatmap.CodeHoldExpired)
		p.do(p.pay(2, 24_000, true), seatmap.CodeOK)
		p.getsOrders(p.pay(2, 24_000, false))
	})
}

func TestAGroupsPaymentGetsItsOrdersAfterMoreThanADay(t *testing.T) {
	eachPurchase(t, func(t *testing.T, p purchase) {
		p.hold()
		p.do(p.pay(2, 24_000, false), seatmap.CodeOK)
		p.nowMillis += 2 * seatmap.KeyLifeMillis
		p.getsOrders(p.pay(2, 24_000, false))
		second := p.pay(3, 24_000, false)
		second.Request.Reference = "psp-2"
		if p.apply(second)[0].Answer.Code == seatmap.CodeOK {
			t.Error("a second payment gets the orders of the first")
		}
	})
}
