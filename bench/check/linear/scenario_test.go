package linear

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// scenario is a history that a test makes up. Times are in milliseconds since the run's start; seats are numbered
// from 0, the table is 6 and the area 7, with room for 10. Holds last 2 s, and a buyer may have 4 places.
type scenario struct {
	run *history.Run
	log *history.Log
}

const (
	theTable = 6
	theArea  = 7
)

func newScenario() *scenario {
	t := &scenario{run: history.New()}
	event := t.run.AddEvent("opening", t.run.AddChart(&history.Chart{
		Seats: []string{"A", "B", "C", "D", "E", "F"}, Tables: []string{"T"},
		Areas: []history.Area{{Key: "Floor", Capacity: 10}},
	}))
	t.run.Allow(event, 4, 2)
	t.log = t.run.NewLog()
	return t
}

// call is one operation of a scenario.
type call struct {
	*scenario
	op history.Op
	at int64
}

// id returns the id of a hold by its number.
func id(n byte) history.ID { return history.ID{0: 1, 15: n} }

// from begins an operation that lasts from one moment to another.
func (t *scenario) from(at, until int64, kind history.Kind, about byte) *call {
	o := &call{scenario: t, at: until}
	o.op.Begin(kind, 0, at*1e6)
	if about != 0 {
		o.op.ID = id(about)
	}
	return o
}

func (o *call) seats(numbers ...uint32) *call {
	for _, n := range numbers {
		o.op.Ask(n)
	}
	return o
}

func (o *call) floor(quantity uint32) *call { o.op.AskPlaces(theArea, quantity); return o }
func (o *call) gives(numbers ...uint32) *call {
	for _, n := range numbers {
		o.op.Give(n)
	}
	return o
}
func (o *call) takes(number uint32) *call     { o.op.Take(number); return o }
func (o *call) buyer(n uint64) *call          { o.op.Buyer = n; return o }
func (o *call) key(n uint64) *call            { o.op.Key = n; return o }
func (o *call) flags(f history.Flag) *call    { o.op.Flags |= f; return o }
func (o *call) reference(text string) *call   { o.op.Reference = history.Digest(text); return o }
func (o *call) state(s history.State) *call   { o.op.State = s; return o }
func (o *call) ttl(seconds uint32) *call      { o.op.TTLSeconds = seconds; return o }
func (o *call) atLeast(revision uint64) *call { o.op.MinRevision = revision; return o }
func (o *call) until(millis int64) *call {
	o.op.Deadline = o.run.UnixNano(millis*1e6) / 1e6
	return o
}

// done, refused and lost end an operation.
func (o *call) done(revision uint64) {
	o.op.Revision = revision
	o.op.Answered(200, history.CodeNone, o.at*1e6)
	o.log.Add(&o.op)
}

func (o *call) refused(code history.Code, revision uint64) {
	o.op.Revision = revision
	o.op.Answered(409, code, o.at*1e6)
	o.log.Add(&o.op)
}

func (o *call) lost() {
	o.op.ID = history.ID{}
	o.unknown()
}

func (o *call) unknown() {
	o.op.Broke(o.at * 1e6)
	o.log.Add(&o.op)
}

// hold adds an acknowledged hold of some seats, decided when it returns.
func (t *scenario) hold(at int64, n byte, revision uint64, seats ...uint32) {
	t.from(at, at+5, history.KindHold, n).seats(seats...).gives(seats...).state(history.StateHeld).
		until(at + 2002).done(revision)
}

func (t *scenario) confirm(at int64, n byte, revision uint64, seats ...uint32) {
	t.from(at, at+5, history.KindConfirm, n).reference("psp").gives(seats...).state(history.StateConfirmed).done(revision)
}

func (t *scenario) release(at int64, n byte, revision uint64) {
	t.from(at, at+5, history.KindRelease, n).done(revision)
}

// sold adds order 1, at revision 2.
func (t *scenario) sold(seats ...uint32) {
	t.hold(10, 1, 1, seats...)
	t.confirm(20, 1, 2, seats...)
}

func (t *scenario) scan(at int64, seat uint32, revision uint64) {
	t.from(at, at+5, history.KindCheckIn, 1).seats(seat).done(revision)
}

// split takes a ticket from order 1.
func (t *scenario) split(at int64, into byte, seat uint32) *call {
	o := t.from(at, at+5, history.KindSplit, into).seats(seat)
	o.op.From = id(1)
	return o
}

func (t *scenario) check(test *testing.T) *rules.Result {
	r := rules.New()
	if err := Check(r, t.run, Options{
		PerEvent: 5 * time.Second, ClockSlack: 10 * time.Millisecond,
	}); err != nil {
		test.Fatal(err)
	}
	return r
}

func TestEachBrokenPromiseIsNamed(t *testing.T) {
	const held, confirmed = history.StateHeld, history.StateConfirmed
	for name, c := range map[string]struct {
		history    func(*scenario)
		rule, says string
	}{
		"a seat held twice": {func(h *scenario) {
			h.hold(10, 1, 1, 0, 1)
			h.hold(20, 2, 2, 1, 2)
		}, "linearizable", "B is "},
		"a table sold twice": {func(h *scenario) {
			h.hold(10, 1, 1, theTable)
			h.from(20, 25, history.KindSale, 2).seats(theTable).gives(theTable).state(confirmed).done(2)
		}, "linearizable", "T is "},
		"another seat than was asked for": {func(h *scenario) {
			h.from(10, 15, history.KindHold, 1).seats(0).gives(1).state(held).until(2012).done(1)
		}, "linearizable", "other places were given"},
		"a lost hold": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(20, 25, history.KindReadHold, 1).refused(history.CodeUnknownHold, 1)
		}, "linearizable", "it is held"},
		"a lost order": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.confirm(20, 1, 2, 0)
			h.from(30, 35, history.KindReadOrder, 1).refused(history.CodeUnknownOrder, 2)
		}, "linearizable", "it is an order"},
		"a lost seat of a hold": {func(h *scenario) {
			h.hold(10, 1, 1, 0, 1)
			h.hold(20, 2, 2, 1)
		}, "linearizable", "B is "},
		"a release that did not take place": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.release(20, 1, 2)
			h.from(30, 35, history.KindReadHold, 1).gives(0).state(held).until(2012).done(2)
		}, "linearizable", "it is released"},
		"a confirmation after a release": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.release(20, 1, 2)
			h.confirm(30, 1, 3, 0)
		}, "linearizable", "the hold is released"},
		"expiry before the deadline": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(1500, 1505, history.KindConfirm, 1).refused(history.CodeHoldExpired, 2)
		}, "linearizable", "it is held"},
		"a seat given away before the deadline": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.hold(1500, 2, 3, 0)
		}, "linearizable", "A is "},
		"a hold alive after its deadline": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.confirm(2400, 1, 2, 0)
		}, "linearizable", "the hold is expired"},
		"a seat refused that is free": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(20, 25, history.KindHold, 0).seats(1).gives(1).refused(history.CodeSeatUnavailable, 1)
		}, "linearizable", "B is nobody's"},
		"a seat refused whose hold expired": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(2400, 2405, history.KindHold, 0).seats(0).gives(0).refused(history.CodeSeatUnavailable, 1)
		}, "linearizable", "A is nobody's"},
		"a refusal that does not say all": {func(h *scenario) {
			h.hold(10, 1, 1, 0, 1)
			h.from(20, 25, history.KindHold, 0).seats(0, 1).gives(0).refused(history.CodeSeatUnavailable, 1)
		}, "linearizable", "did not say so"},
		"an area sold past its room": {func(h *scenario) {
			for n := range byte(3) {
				o := h.from(10+10*int64(n), 15+10*int64(n), history.KindSale, n+1).floor(4).state(confirmed)
				o.op.GivePlaces(theArea, 4)
				o.done(uint64(n) + 1)
			}
		}, "linearizable", "8 of the 10 places of Floor"},
		"an area refused that has room": {func(h *scenario) {
			o := h.from(10, 15, history.KindHold, 0).floor(4)
			o.op.GivePlaces(theArea, 1)
			o.refused(history.CodeNotEnoughSeats, 1)
		}, "linearizable", "Floor has 10 places left"},
		"a buyer past the limit": {func(h *scenario) {
			h.from(10, 15, history.KindHold, 1).buyer(7).seats(0, 1, 2).gives(0, 1, 2).state(held).until(2012).done(1)
			h.from(20, 25, history.KindHold, 2).buyer(7).seats(3, 4).gives(3, 4).state(held).until(2022).done(2)
		}, "linearizable", "has 3 places already, and may have 4"},
		"a buyer refused below the limit": {func(h *scenario) {
			h.from(10, 15, history.KindHold, 0).buyer(7).seats(0, 1, 2).refused(history.CodeBuyerLimit, 1)
		}, "linearizable", "the buyer has at most 0"},
		"an order with another reference": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.confirm(20, 1, 2, 0)
			h.from(30, 35, history.KindConfirm, 1).
				reference("other").flags(history.FlagRepeated).gives(0).state(confirmed).done(2)
		}, "linearizable", "another reference"},
		"an order with other places": {func(h *scenario) {
			h.hold(10, 1, 1, 0, 1)
			h.confirm(20, 1, 2, 0, 1)
			h.from(30, 35, history.KindReadOrder, 1).gives(0, 2).state(confirmed).done(2)
		}, "linearizable", "other places"},
		"a retake of what another has": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.hold(2400, 2, 3, 0)
			h.from(2410, 2415, history.KindConfirm, 1).
				flags(history.FlagRetake).reference("psp").gives(0).state(confirmed).done(4)
		}, "linearizable", "A is "},
		"a change that did not take place": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(20, 25, history.KindChange, 1).seats(1).takes(0).gives(1).state(held).until(2012).done(2)
			h.from(30, 35, history.KindHold, 0).seats(0).gives(0).refused(history.CodeSeatUnavailable, 2)
		}, "linearizable", "A is nobody's"},
		"a cancellation that did not take place": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.confirm(20, 1, 2, 0)
			h.from(30, 35, history.KindCancel, 1).state(history.StateCancelled).done(3)
			h.from(40, 45, history.KindReadMap, 0).flags(history.FlagStrong).seats(0).gives(0).done(3)
		}, "linearizable", "A is nobody's"},
		"a ticket that lets in twice": {func(h *scenario) {
			h.sold(0, 1)
			h.scan(30, 0, 3)
			h.scan(40, 0, 4)
		}, "linearizable", "there was a check-in with the ticket for A before"},
		"a cancelled ticket that lets in": {func(h *scenario) {
			h.sold(0, 1)
			h.from(30, 35, history.KindCancel, 1).takes(0).gives(1).state(confirmed).done(3)
			h.scan(40, 0, 4)
		}, "linearizable", "no ticket for A"},
		"a swapped ticket that lets in": {func(h *scenario) {
			h.sold(0, 1)
			h.from(30, 35, history.KindChangeOrder, 1).takes(0).seats(2).gives(1, 2).state(confirmed).done(3)
			h.scan(40, 0, 4)
		}, "linearizable", "no ticket for A"},
		"a split ticket that lets in": {func(h *scenario) {
			h.sold(0, 1)
			h.split(30, 2, 0).gives(0).state(confirmed).done(3)
			h.scan(40, 0, 4)
		}, "linearizable", "no ticket for A"},
		"a good ticket that is refused": {func(h *scenario) {
			h.sold(0, 1)
			h.from(30, 35, history.KindCheckIn, 1).seats(0).refused(history.CodeTicketVoid, 2)
		}, "linearizable", "it is an order"},
		"a split of what the order does not have": {func(h *scenario) {
			h.sold(0, 1)
			h.split(30, 2, 2).gives(2).state(confirmed).done(3)
		}, "linearizable", "C is not part of the order"},
		"a swap to somebody's seat": {func(h *scenario) {
			h.sold(0, 1)
			h.hold(30, 2, 3, 2)
			h.from(40, 45, history.KindChangeOrder, 1).takes(0).seats(2).gives(1, 2).state(confirmed).done(4)
		}, "linearizable", "C is "},
		"a read of a view that never was": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.hold(20, 2, 2, 1)
			h.from(30, 35, history.KindReadMap, 0).seats(0, 1).gives(0, 1).done(1)
		}, "linearizable", "B is nobody's"},
		"a writer who misses his own write": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(20, 25, history.KindReadMap, 0).atLeast(1).seats(0).done(1)
		}, "linearizable", "A is "},
		"a revision used twice": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.hold(20, 2, 1, 1)
		}, "revisions", "two changes have revision 1"},
		"revisions against the calls": {func(h *scenario) {
			h.hold(10, 1, 5, 0)
			h.hold(20, 2, 4, 1)
		}, "revisions", "a call got revision 4"},
		"a stale strong read": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.hold(20, 2, 2, 1)
			h.from(30, 35, history.KindReadMap, 0).flags(history.FlagStrong).done(1)
		}, "revisions", "a stale strong read: revision 1"},
		"a change that nobody asked for": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.hold(20, 2, 3, 1)
		}, "revisions", "1 changes were made without an acknowledgement, but at most 0 are possible"},
		"two answers to one key": {func(h *scenario) {
			h.from(10, 15, history.KindHold, 1).key(9).seats(0).gives(0).state(held).until(2012).done(1)
			h.from(20, 25, history.KindHold, 2).key(9).seats(0).gives(0).state(held).until(2022).done(2)
		}, "retries", "the same key"},
		"a key that was forgotten": {func(h *scenario) {
			h.from(10, 15, history.KindHold, 1).key(9).seats(0).gives(0).state(held).until(2012).done(1)
			h.from(20, 25, history.KindHold, 0).key(9).seats(0).gives(0).refused(history.CodeSeatUnavailable, 1)
		}, "retries", "done and with refused"},
		"a read older than asked for": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(20, 25, history.KindReadMap, 0).atLeast(4).done(3)
		}, "sessions", "revision 3 was answered to a read that asked for 4"},
		"a deadline too near": {func(h *scenario) {
			h.from(10, 15, history.KindHold, 1).seats(0).gives(0).state(held).until(1500).done(1)
		}, "deadlines", "not within the request"},
		"an extension too far": {func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(20, 25, history.KindExtend, 1).ttl(5).gives(0).state(held).until(5222).done(2)
		}, "deadlines", "not within the request"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newScenario()
			c.history(h)
			v := h.check(t)
			for _, r := range v.Rules() {
				if r.Name == c.rule && slices.ContainsFunc(r.Details,
					func(f rules.Finding) bool { return strings.Contains(f.Says, c.says) }) {
					return
				}
			}
			var b strings.Builder
			v.Print(&b)
			t.Errorf("want %s: …%s…\n%s", c.rule, c.says, b.String())
		})
	}
}

func TestUnusualButCorrectScenariosAreAccepted(t *testing.T) {
	const held, confirmed = history.StateHeld, history.StateConfirmed
	for name, history := range map[string]func(*scenario){
		"a lost answer explains a refusal": func(h *scenario) {
			h.from(10, 15, history.KindHold, 0).seats(0).lost()
			h.from(20, 25, history.KindHold, 0).seats(0).gives(0).refused(history.CodeSeatUnavailable, 1)
		},
		"a lost request is never decided": func(h *scenario) {
			h.from(10, 15, history.KindHold, 0).seats(0).lost()
			h.hold(20, 1, 1, 0)
			h.confirm(30, 1, 2, 0)
		},
		"a lost hold comes late, and expires": func(h *scenario) {
			h.from(10, 15, history.KindHold, 0).seats(0).lost()
			h.hold(20, 1, 1, 0)
			h.release(30, 1, 2)
			h.from(40, 45, history.KindHold, 0).seats(0).gives(0).refused(history.CodeSeatUnavailable, 3)
			h.hold(2500, 2, 5, 0)
		},
		"a best-available request of unknown outcome may have any seat": func(h *scenario) {
			o := h.from(10, 15, history.KindBestAvailable, 0)
			o.op.Wanted = 2
			o.lost()
			h.from(20, 25, history.KindHold, 0).seats(5).gives(5).refused(history.CodeSeatUnavailable, 1)
		},
		"a confirmation of unknown outcome was done": func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(20, 25, history.KindConfirm, 1).reference("psp").unknown()
			h.from(5000, 5005, history.KindReadOrder, 1).gives(0).state(confirmed).done(2)
		},
		"a confirmation of unknown outcome was not done": func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(20, 25, history.KindConfirm, 1).reference("psp").unknown()
			h.hold(5000, 2, 3, 0)
		},
		"a release of unknown outcome was done": func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(20, 25, history.KindRelease, 1).unknown()
			h.hold(30, 2, 3, 0)
		},
		"an extension of unknown outcome was done": func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(20, 25, history.KindExtend, 1).ttl(10).unknown()
			h.confirm(5000, 1, 3, 0)
		},
		"an extension of unknown outcome shortened the hold": func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(20, 25, history.KindExtend, 1).ttl(1).unknown()
			h.hold(1200, 2, 4, 0)
		},
		"a change of unknown outcome was done": func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(20, 25, history.KindChange, 1).seats(1).takes(0).unknown()
			h.hold(30, 2, 3, 0)
			h.confirm(40, 1, 4, 1)
		},
		"a cancellation of unknown outcome was done": func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.confirm(20, 1, 2, 0)
			h.from(30, 35, history.KindCancel, 1).unknown()
			h.hold(40, 2, 4, 0)
		},
		"the last ticket is split off, and a change of unknown outcome was not done": func(h *scenario) {
			h.sold(0)
			h.from(30, 35, history.KindChange, 1).seats(1).takes(0).unknown()
			h.split(40, 2, 0).gives(0).state(confirmed).done(3)
			h.from(50, 55, history.KindReadOrder, 1).state(history.StateCancelled).done(3)
		},
		"a ticket is split from a sale of unknown outcome": func(h *scenario) {
			h.from(10, 15, history.KindSale, 1).seats(0, 1).lost()
			h.split(30, 2, 0).gives(0).state(confirmed).done(2)
			h.from(40, 45, history.KindReadMap, 0).seats(0, 1).gives(0, 1).done(2)
			h.from(50, 55, history.KindCancel, 2).state(history.StateCancelled).done(3)
			h.hold(60, 3, 4, 0)
		},
		"a check-in, a swap and a split of unknown outcome were done": func(h *scenario) {
			h.sold(0, 1, 2)
			h.from(30, 35, history.KindCheckIn, 1).seats(0).unknown()
			h.from(40, 45, history.KindChangeOrder, 1).takes(1).seats(3).unknown()
			h.split(50, 0, 2).unknown()
			h.from(60, 65, history.KindCheckIn, 1).seats(0).refused(history.CodeAlreadyInside, 5)
			h.from(60, 65, history.KindCheckIn, 1).seats(1).refused(history.CodeTicketVoid, 5)
			h.from(70, 75, history.KindReadOrder, 1).gives(0, 3).state(confirmed).done(5)
		},
		"a check-in, a swap and a split of unknown outcome were not done": func(h *scenario) {
			h.sold(0, 1, 2)
			h.from(30, 35, history.KindCheckIn, 1).seats(0).unknown()
			h.from(40, 45, history.KindChangeOrder, 1).takes(1).seats(3).unknown()
			h.split(50, 0, 2).unknown()
			for n := range uint32(3) {
				h.scan(60+10*int64(n), n, 3+uint64(n))
			}
			h.hold(90, 2, 6, 3)
		},
		"a hold expires between two looks at its deadline": func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(2005, 2012, history.KindReadHold, 1).gives(0).state(held).until(2012).done(1)
			h.from(2014, 2016, history.KindReadHold, 1).refused(history.CodeHoldExpired, 2)
		},
		"expiry up to 250 ms late": func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.confirm(2200, 1, 2, 0)
		},
		"an expired hold is taken again": func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.from(2400, 2405, history.KindConfirm, 1).
				flags(history.FlagRetake).reference("psp").gives(0).state(confirmed).done(3)
			h.from(2410, 2415, history.KindConfirm, 1).
				reference("psp").flags(history.FlagRepeated).gives(0).state(confirmed).done(3)
		},
		"a release finds the hold expired, and leaves it so": func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.release(2400, 1, 2)
			h.from(2410, 2415, history.KindReadHold, 1).refused(history.CodeHoldExpired, 2)
		},
		"a release ends an expired hold for good": func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.release(2400, 1, 3)
			h.from(2410, 2415, history.KindReadHold, 1).refused(history.CodeHoldReleased, 3)
		},
		"calls that overlap are decided in another order": func(h *scenario) {
			h.from(10, 100, history.KindHold, 1).seats(0).gives(0).state(held).until(2050).done(2)
			h.from(20, 90, history.KindHold, 2).seats(1).gives(1).state(held).until(2050).done(1)
		},
		"a refusal by a hold that returns later": func(h *scenario) {
			h.from(10, 100, history.KindHold, 1).seats(0).gives(0).state(held).until(2050).done(1)
			h.from(20, 30, history.KindHold, 0).seats(0).gives(0).refused(history.CodeSeatUnavailable, 1)
		},
		"a view that is a moment old": func(h *scenario) {
			h.hold(10, 1, 1, 0)
			h.hold(20, 2, 2, 1)
			h.release(30, 1, 3)
			h.from(100, 105, history.KindReadMap, 0).seats(0, 1).gives(0).done(1)
			h.from(110, 115, history.KindReadMap, 0).seats(0, 1).done(0)
		},
		"a request made again is answered again": func(h *scenario) {
			h.from(10, 15, history.KindHold, 1).key(9).seats(0).gives(0).state(held).until(2012).done(1)
			h.release(20, 1, 2)
			h.from(30, 35, history.KindHold, 1).
				key(9).flags(history.FlagReplayed).seats(0).gives(0).state(history.StateReleased).until(2012).done(1)
		},
		"a node's own second request was answered": func(h *scenario) {
			h.from(10, 15, history.KindHold, 1).flags(history.FlagReplayed).seats(0).gives(0).state(held).until(2012).done(1)
			h.from(20, 25, history.KindHold, 0).seats(0).gives(0).refused(history.CodeSeatUnavailable, 1)
		},
		"a refusal without a key, by a view": func(h *scenario) {
			h.from(10, 15, history.KindHold, 0).
				flags(history.FlagKeyless).seats(0).gives(0).refused(history.CodeSeatUnavailable, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := newScenario()
			history(h)
			if v := h.check(t); v.Err() != nil {
				var b strings.Builder
				v.Print(&b)
				t.Error(b.String())
			}
		})
	}
}
