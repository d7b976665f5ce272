package check

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

const (
	fan, friend = 17, 18
	fansLimit   = 2
	holdLife    = 3 * second / 2 // after its answer, so that a hold outlasts the next operation
)

var firstID, secondID, thirdID = history.ID{1}, history.ID{2}, history.ID{3}

// limitedShow returns a show without operations whose presale has a limit.
func limitedShow(level int) *show {
	terms := fairShow().terms
	terms.Settled, terms.FeePerOrder, terms.FeePerTicket = false, 0, 0
	terms.FeatureLevel, terms.RoomLimits = level, []uint32{0, fansLimit}
	return &show{ops: map[string]*history.Op{}, terms: terms, limit: 10}
}

// do adds an operation whose answer shows some seats at the first price.
func (s *show) do(o history.Op, seats ...uint32) *history.Op {
	o.Given, o.Total, o.Owner = numbered(seats...), 100*int64(len(seats)), o.Account
	if o.Kind.Begins() && o.Asked == nil {
		o.Asked = o.Given
	}

	name := string(rune('a' + len(s.ops)))
	s.add(name, o, slices.Repeat([]history.Fare{{Price: 100}}, len(seats))...)
	return s.ops[name]
}

func (s *show) sell(id history.ID, room uint32, seats ...uint32) {
	s.do(history.Op{Kind: history.KindSale, ID: id, Buyer: fan, Room: room}, seats...)
}

func (s *show) hold(account uint64, room uint32, seats ...uint32) {
	o := s.do(history.Op{Kind: history.KindHold, ID: firstID, Buyer: fan, Account: account, Room: room}, seats...)
	o.Deadline = o.Returned + holdLife
}

func (s *show) payLate(account uint64, seats ...uint32) {
	s.do(history.Op{Kind: history.KindConfirm, ID: firstID, Account: account, Flags: history.FlagRetake}, seats...)
}

// passOn lets the fan buy two seats of the presale, and give one to a friend.
func (s *show) passOn() {
	s.sell(firstID, fansRoom, fanSeat, fanSeat+1)
	s.do(history.Op{Kind: history.KindSplit, ID: secondID, From: firstID, Buyer: friend}, fanSeat+1)
}

// trick is a history that level 7 allows, and level 8 does not.
type trick struct {
	rule rules.ID
	says string
	play func(*show)
}

var tricks = map[string]trick{
	"a transfer and a new visit": {rules.Guard, "got to 3 places, with 1 that were passed on", func(s *show) {
		s.passOn()
		s.sell(thirdID, fansRoom, fanSeat+2)
	}},
	"an exchange above the limit": {rules.Guard, "got to 3 places", func(s *show) {
		s.sell(firstID, fansRoom, fanSeat, fanSeat+1)
		s.sell(secondID, generalRoom, openSeat)
		s.do(history.Op{
			Kind: history.KindChangeOrder, ID: secondID, Room: fansRoom,
			Taken: numbered(openSeat), Asked: numbered(fanSeat + 2),
		}, fanSeat+2)
	}},
	"a lent pass": {rules.Guard, "F1 was taken with another buyer's pass", func(s *show) {
		s.sell(firstID, generalRoom, openSeat)
		s.do(history.Op{
			Kind: history.KindChangeOrder, ID: firstID, Room: fansRoom, PassLent: true, Asked: numbered(fanSeat),
		}, openSeat, fanSeat)
	}},
	"a late payment above the limit": {rules.Guard, "got to 3 places", func(s *show) {
		s.hold(0, fansRoom, fanSeat)
		s.pause += 2 * second
		s.sell(secondID, fansRoom, fanSeat+1, fanSeat+2)
		s.payLate(0, fanSeat)
	}},
	"a late payment after the release": {rules.Guard, "got to 3 places", func(s *show) {
		s.hold(0, fansRoom, fanSeat)
		s.pause += 2 * second
		s.sell(secondID, fansRoom, fanSeat+1, fanSeat+2)
		s.terms.Allotments[0].Released = s.do(history.Op{Kind: history.KindConfigure}).Revision
		s.payLate(0, fanSeat)
	}},
	"a partner's late payment": {rules.Guard, "general room, and was taken by a partner", func(s *show) {
		s.hold(agency, 0, agencySeat)
		s.pause += 2 * second
		s.terms.Allotments[1].Released = s.do(history.Op{Kind: history.KindConfigure}).Revision
		s.payLate(agency, agencySeat)
	}},
	"an old price": {rules.Price, "bought seats for 100 that cost 120", func(s *show) {
		s.payAfterRise(31*time.Minute, 120)
	}},
}

func (s *show) payAfterRise(pause time.Duration, price int64) {
	s.hold(0, fansRoom, fanSeat)
	s.add("new price", history.Op{Kind: history.KindSetPrices}, history.Fare{Price: price})
	s.pause += int64(pause)
	s.payLate(0, fanSeat)
}

func (s *show) expectFair(t *testing.T) {
	t.Helper()
	if r, printed := s.check(t); r.Err() != nil {
		t.Error(printed)
	}
}

func (s *show) expectFinding(t *testing.T, rule rules.ID, says string) {
	t.Helper()
	r, printed := s.check(t)
	if !slices.ContainsFunc(r.Rule(rule).Details, func(f rules.Finding) bool { return strings.Contains(f.Says, says) }) {
		t.Errorf("%q was not found:\n%s", says, printed)
	}
}

func TestATrickIsBlamedOnlyFromLevel8(t *testing.T) {
	for name, trick := range tricks {
		t.Run(name, func(t *testing.T) {
			for _, level := range []int{0, guardedLevel - 1} {
				s := limitedShow(level)
				trick.play(s)
				s.expectFair(t)
			}

			s := limitedShow(guardedLevel)
			trick.play(s)
			s.expectFinding(t, trick.rule, trick.says)
		})
	}
}

func TestARoomsLimitBindsAHoldAtEveryLevel(t *testing.T) {
	s := limitedShow(guardedLevel - 1)
	s.hold(0, fansRoom, fanSeat)
	s.sell(secondID, fansRoom, fanSeat+1, fanSeat+2)
	s.expectFinding(t, rules.Guard, "got to 3 places")
}

func TestWhatLevel8AllowsIsNotBlamed(t *testing.T) {
	for name, play := range map[string]func(*show){
		"an old price in time": func(s *show) { s.payAfterRise(29*time.Minute, 120) },
		"a price that fell":    func(s *show) { s.payAfterRise(31*time.Minute, 80) },
		"a partner's late payment in its allotment": func(s *show) {
			s.hold(agency, 0, agencySeat)
			s.pause += 2 * second
			s.payLate(agency, agencySeat)
		},
		"a partner's payment in time": func(s *show) {
			s.terms.Allotments[1].Released = 2
			s.hold(agency, 0, agencySeat)
			s.ops["a"].Deadline += 2 * second
			s.do(history.Op{Kind: history.KindConfigure})
			s.payLate(agency, agencySeat)
		},
		"a purchase after a hold has lapsed": func(s *show) {
			s.hold(0, fansRoom, fanSeat)
			s.pause += 2 * second
			s.sell(secondID, fansRoom, fanSeat+1, fanSeat+2)
		},
		"a purchase after a cancellation without an answer": func(s *show) {
			s.sell(firstID, fansRoom, fanSeat)
			loseAnswer(s.do(history.Op{Kind: history.KindCancel, ID: firstID}))
			s.sell(secondID, fansRoom, fanSeat+1, fanSeat+2)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := limitedShow(guardedLevel)
			play(s)
			s.expectFair(t)
		})
	}
}

func TestOnlyAPaymentNearItsDeadlineCountsAsNotChecked(t *testing.T) {
	for pause, want := range map[int64]int64{0: 0, second / 2: 1, 2 * second: 0} {
		s := limitedShow(guardedLevel)
		s.hold(0, fansRoom, fanSeat)
		s.pause += pause
		s.payLate(0, fanSeat)

		if r, printed := s.check(t); r.Rule(rules.Guard).Skipped != want {
			t.Errorf("after a pause of %v, want %d skipped:\n%s", time.Duration(pause), want, printed)
		}
	}
}

func (s *show) refuseOverLimit(room uint32, seat uint32) {
	s.do(history.Op{Kind: history.KindHold, Buyer: fan, Room: room, Asked: numbered(seat), Code: history.CodeBuyerLimit})
}

// The level may rise during a run, so the refusals of level 8 are right whatever the level was at first.
func TestPassedPlacesExplainARefusalOnlyInARoomWithALimit(t *testing.T) {
	for _, level := range []int{guardedLevel - 1, guardedLevel} {
		s := limitedShow(level)
		s.passOn()
		s.refuseOverLimit(fansRoom, fanSeat+2)
		s.expectFair(t)

		s = limitedShow(level)
		s.passOn()
		s.refuseOverLimit(generalRoom, openSeat)
		s.expectFinding(t, rules.Linearizable, "")

		s = limitedShow(level)
		s.sell(firstID, fansRoom, fanSeat)
		s.refuseOverLimit(fansRoom, fanSeat+2)
		s.expectFinding(t, rules.Linearizable, "")
	}
}

func TestOnlyALentPassIsRefusedAsBorrowed(t *testing.T) {
	s := limitedShow(guardedLevel)
	s.sell(firstID, generalRoom, openSeat)
	change := s.do(history.Op{
		Kind: history.KindChangeOrder, ID: firstID, Room: fansRoom, PassLent: true, Asked: numbered(fanSeat),
		Code: history.CodePassBorrowed,
	})
	s.expectFair(t)

	change.PassLent = false
	s.expectFinding(t, rules.Guard, "a buyer's own pass was refused")
}
