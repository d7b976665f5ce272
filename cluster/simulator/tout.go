package simulator

import (
	"slices"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/actors/waitroom/pass"
)

// tout has the presale's only invitation, and as many accomplices as it likes. It tries tricks in random order, through
// a shop that passes every request on. It also plays the organiser, who sets the presale up, moves its events and
// releases its places. The book is its seat map.
//
// The tout sends nothing that a node would refuse before the log: an entry to the fans' room for an accomplice, or a
// new hold with the pass of another buyer.
type tout struct {
	w      *world
	charts []*command.Chart
	// habits are its tricks, some of them several times. Each tout has others, since a long chain of a few tricks is
	// unlikely in an even mix of all.
	habits []*trick
	event  string // that the current trick is about

	setUp       []command.Command // that have not succeeded yet
	plan        []command.Command // the requests that must come before the next trick
	trick       *trick            // that waits for the answer to counted
	counted     command.Command
	passes      map[door]waitroom.Pass
	groupHolds  []seatmap.ID // unpaid, oldest first
	accomplices int
}

// door is a room of an event.
type door struct{ event, room string }

func newTout(w *world, charts []*command.Chart) *tout {
	t := &tout{w: w, charts: charts, setUp: w.presaleSteps(), passes: map[door]waitroom.Pass{}}
	t.event = oneOf(w, presaleEvents[:])

	for i := range tricks {
		times := oneOf(w, []int{0, 0, 1, 4}) + tricks[i].least
		t.habits = append(t.habits, slices.Repeat([]*trick{&tricks[i]}, times)...)
	}
	return t
}

func (t *tout) page() *ledger { return t.w.checker.book.events[t.event] }

func (t *tout) isReleased() bool { return t.page().isReleased(fans, t.w.checker.logMillis) }

func (t *tout) next() command.Command {
	w := t.w
	if w.checker.oracle.Level() < w.lastLevel() { // an earlier level would let it keep what the last level forbids
		return t.send(seatmap.Request{Op: seatmap.OpGetHold, ID: seatmap.ID(w.key())})
	}
	if len(t.setUp) > 0 {
		return t.setUp[0]
	}

	for len(t.plan) == 0 {
		t.makePlan()
	}
	c := t.plan[0]
	t.plan = t.plan[1:]
	for i := range c.Parts {
		if c.Request.Op == seatmap.OpHold {
			c.Parts[i].Pass = t.passes[door{c.Parts[i].Event, fans}]
		}
	}
	return c
}

// makePlan plans the next trick, unless the tout lacks what the trick needs.
func (t *tout) makePlan() {
	w := t.w
	for _, event := range presaleEvents {
		if w.checker.book.events[event].config.State != seatmap.SaleOn {
			t.plan = append(t.plan, t.setState(event, seatmap.SaleOn))
		}
	}
	if w.chance(5) {
		t.event = oneOf(w, presaleEvents[:])
	}

	chosen := oneOf(w, t.habits)
	if _, isInside := t.passes[door{t.event, fans}]; !isInside && w.chance(70) {
		chosen = &tricks[0]
	}
	if chosen.isForbidden && t.isReleased() {
		return
	}

	requests := chosen.plan(t)
	if len(requests) == 0 {
		return
	}
	t.plan = append(t.plan, requests...)
	t.trick, t.counted = chosen, requests[len(requests)-1]
	w.counts.addTries(chosen.name, trickCount{Tried: 1})
}

func (t *tout) hear(c *command.Command, r *command.Result) {
	isGranted := r.Answer.Code == seatmap.CodeOK
	if len(t.setUp) > 0 {
		if isGranted && isSameRequest(c, &t.setUp[0]) {
			t.setUp = t.setUp[1:]
		}
		return
	}

	switch {
	case r.Answer.Code == seatmap.CodeWaitingRoom && r.Room != nil && r.Room.Code == waitroom.CodePassEnded:
		delete(t.passes, door{t.event, fans})
	case isGranted && c.Kind == command.KindGroup && c.Request.Op == seatmap.OpHold:
		t.groupHolds = append(t.groupHolds, c.Request.ID)
	case !isGranted, c.Kind != command.KindRoom:
	case c.Room.Op == waitroom.OpJoin:
		entry := *c
		entry.Room = &waitroom.Request{
			Op: waitroom.OpEnter, Room: c.Room.Room, Number: r.Room.Numbers[0], Buyer: c.Room.Visitors[0].Buyer,
		}
		t.plan = slices.Insert(t.plan, 0, entry)
		if isSameRequest(c, &t.counted) {
			t.counted = entry
		}
	case c.Room.Room == fans:
		t.passes[door{c.Event, fans}] = passOf(fansSlot, c.Room, r.Room)
	default:
		t.passes[door{c.Event, ""}] = passOf(waitroom.GeneralSlot, c.Room, r.Room)
	}

	if isGranted && t.trick != nil && isSameRequest(c, &t.counted) {
		t.w.counts.addTries(t.trick.name, trickCount{Granted: 1})
		t.trick = nil
	}
}

func isSameRequest(a, b *command.Command) bool {
	return a.Room == b.Room && a.Request.Key == b.Request.Key
}

// join returns the request that begins a visit. The entry follows its answer.
func (t *tout) join(at door, buyer string) command.Command {
	visitors := []waitroom.Visitor{{Buyer: pass.BuyerHash(at.event, buyer)}}
	q := &waitroom.Request{Op: waitroom.OpJoin, Room: at.room, Count: 1, Visitors: visitors}
	return command.Command{Kind: command.KindRoom, Event: at.event, Room: q}
}

// send returns the command for a request to the current event, with the invited buyer's pass.
func (t *tout) send(q seatmap.Request) command.Command {
	q.Key = t.w.key()
	if pays(&q) {
		q.Reference = q.Key.String()
	}

	c := addressed(t.event, q, nil)
	c.Pass = t.passes[door{t.event, fans}]
	return c
}

func (t *tout) setState(event string, state seatmap.SaleState) command.Command {
	patch := &seatmap.ConfigPatch{Set: seatmap.FieldState, Config: seatmap.Config{State: state}}
	return addressed(event, seatmap.Request{Op: seatmap.OpConfigure, Key: t.w.key(), Patch: patch}, nil)
}

// claims returns the current event's holds and orders that meet some conditions.
func (t *tout) claims(conditions ...condition) (found []*claim) {
	page, now := t.page(), t.w.checker.logMillis
	for _, id := range page.made {
		c := page.claims[id]
		fails := func(meets condition) bool { return !meets(c, now) }
		if c != nil && !slices.ContainsFunc(conditions, fails) {
			found = append(found, c)
		}
	}
	return found
}

// condition selects holds and orders at a log time.
type condition func(c *claim, now int64) bool

func isHeld(c *claim, now int64) bool  { return c.state == seatmap.HoldHeld && c.alive(now) }
func isOrder(c *claim, _ int64) bool   { return c.state == seatmap.HoldConfirmed }
func isInvited(c *claim, _ int64) bool { return c.buyer.name == invitedBuyer }
func isOthers(c *claim, _ int64) bool  { return c.buyer.name != invitedBuyer }
func hasSeat(c *claim, _ int64) bool   { return len(seatsOf(c)) > 0 }

func seatsOf(c *claim) []seatmap.Place {
	return slices.DeleteFunc(slices.Clone(c.places), func(p seatmap.Place) bool { return p.Kind != seatmap.PlaceSeat })
}

// freeSeats returns up to count of some seats, which nobody has now.
func (t *tout) freeSeats(among []string, count int) []string {
	isTaken := func(seat string) bool { return t.page().owner[seat].alive(t.w.checker.logMillis) }
	return someOf(t.w, slices.DeleteFunc(slices.Clone(among), isTaken), count)
}

// someOf returns up to count of some things, in random order.
func someOf[T any](w *world, all []T, count int) []T {
	all = slices.Clone(all)
	w.rng.Shuffle(len(all), func(i, k int) { all[i], all[k] = all[k], all[i] })
	return all[:min(count, len(all))]
}
