package actors

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// carelessShop sends random payments to two events and their group. It uses few keys, each with many bodies and routes.
type carelessShop struct {
	*replica
	random *rand.Rand
	charts []*command.Chart
	serial uint64 // the newest number of a hold, or of a key that is no payment's
	holds  map[string][]uint64
	sent   []command.Command
	moves  int
}

func (s *carelessShop) next() uint64 {
	s.serial++
	return s.serial
}

func (s *carelessShop) someEvent() string { return []string{"tour:a", "tour:b"}[s.random.IntN(2)] }

func (s *carelessShop) someSeat() string { return fmt.Sprint("A-", 1+s.random.IntN(6)) }

// someHold returns one of the newest holds on a route, or 0, with which a payment is given up.
func (s *carelessShop) someHold(route string) uint64 {
	holds := s.holds[route]
	if back := s.random.IntN(4); back < min(len(holds), 3) {
		return holds[len(holds)-1-back]
	}
	return 0
}

func (s *carelessShop) setState(event string, state seatmap.SaleState) {
	s.apply(patched(event, s.next(), seatmap.FieldState, seatmap.Config{State: state}))
}

// disturb does one thing that is no payment.
func (s *carelessShop) disturb() {
	event := s.someEvent()
	switch n := s.next(); s.random.IntN(12) {
	case 0, 1, 2, 3:
		s.apply(hold(event, n, s.someSeat()))
		s.holds[event] = append(s.holds[event], n)
	case 4, 5:
		s.apply(holdTogether(n, map[string]seatmap.Selection{"a": floor(1), "b": floor(1)}))
		s.holds["tour"] = append(s.holds["tour"], n)
	case 6:
		s.apply(release(event, n, s.someHold(event)))
	case 7:
		s.nowMillis += []int64{481_000, seatmap.KeyLifeMillis / 3}[s.random.IntN(2)]
	case 8:
		s.nowMillis += 481_000 // a move needs all holds to have ended
		s.setState(event, seatmap.SalePaused)
		chart := s.charts[s.random.IntN(2)]
		if s.apply(install(chart), moveTo(event, n, chart))[1].Answer.Moved != nil {
			s.moves++
		}
		s.setState(event, seatmap.SaleOn)
	case 9:
		s.setState(event, seatmap.SalePaused) // undoes a cancellation
		s.setState(event, []seatmap.SaleState{seatmap.SaleOn, seatmap.SaleOn, seatmap.SaleCancelled}[s.random.IntN(3)])
	case 10:
		s.restart()
	case 11:
		s.Raise(feature.NamedRefunds)
	}
}

// payment returns an earlier payment, or a new one.
func (s *carelessShop) payment() command.Command {
	if len(s.sent) > 0 && s.random.IntN(3) == 0 {
		return s.sent[s.random.IntN(len(s.sent))]
	}

	key := uint64(1 + len(s.sent)/6 + s.random.IntN(3))
	event := s.someEvent()
	c := confirm(event, key, s.someHold(event))
	box := c.Request.WithBoxOffice()
	switch s.random.IntN(5) {
	case 0:
		c.Request.Op = seatmap.OpSale
		c.Request.ID = idOf(s.next())
		c.Request.Add = named(s.someSeat())
	case 1:
		c.Request.ID = seatmap.ID{}
		c.Parts = []command.Command{confirm("tour:a", 0, s.someHold("tour:a")), confirm("tour:b", 0, s.someHold("tour:b"))}
		fallthrough
	case 2:
		c.Kind = command.KindGroup
		c.Event = "tour"
		c.Request.Key = keyOf(^key)
		box.EventKey = keyOf(key)
		if c.Parts == nil {
			c.Request.ID = idOf(s.someHold("tour"))
		}
	}

	c.Request.CallerKey = true
	c.Request.Reference = fmt.Sprint("pay-", key)
	c.Request.Retake = c.Request.Op == seatmap.OpConfirm && s.random.IntN(2) == 0
	if s.random.IntN(3) == 0 {
		box.ExpectedTotal = seatmap.AmountOf(1)
	}
	c.Request.Fingerprint = command.Fingerprint(&c)
	s.sent = append(s.sent, c)
	return c
}

// The promise of docs/reference/payments.md holds over moves, cancellations, restarts and the step to its level.
func TestNoKeyBothBuysAndIsRefundedOnOneRoute(t *testing.T) {
	larger := hall(t, 30)
	larger.Name = "stadium"
	orders := 0
	refunds := 0
	moves := 0

	for seed := range uint64(40) {
		s := &carelessShop{
			replica: newReplica(t), random: rand.New(rand.NewPCG(seed, 0)), serial: 1_000, holds: map[string][]uint64{},
		}
		s.Raise(feature.FinalPayments)
		s.charts = []*command.Chart{s.open(12, "tour:a", "tour:b"), larger}

		// These maps have the time of a key's order, and of its first refund, by route and key.
		bought := map[string]int64{}
		refunded := map[string]int64{}
		isRecent := func(millis int64) bool { return s.nowMillis-millis < seatmap.KeyLifeMillis }
		for step := range 150 {
			s.disturb()
			c := s.payment()
			answer := s.apply(c)[0].Answer
			name := c.Event + " " + c.Request.Reference

			// At the first level, the node infers a refund from the code.
			isFinal := c.Request.IsRefundedAfter(answer.Code)
			switch {
			case answer.Refund != (isFinal && s.Level() >= feature.NamedRefunds):
				t.Fatalf("seed %d, step %d: Refund is %t after %v", seed, step, answer.Refund, answer.Code)
			case isFinal && isRecent(bought[name]):
				t.Fatalf("seed %d, step %d: %s has bought, and is refunded after %v", seed, step, name, answer.Code)
			case isFinal && refunded[name] == 0:
				refunded[name] = s.nowMillis
				refunds++
			case answer.Created && !answer.Replayed && isRecent(refunded[name]):
				t.Fatalf("seed %d, step %d: %s was refunded, and buys", seed, step, name)
			case answer.Created && !answer.Replayed:
				bought[name] = s.nowMillis
				orders++
			}
		}
		moves += s.moves
		s.Stop()
	}

	if orders == 0 || refunds == 0 || moves == 0 {
		t.Errorf("%d orders, %d refunds and %d moves", orders, refunds, moves)
	}
}
