package waitroom

import (
	"github.com/parterre/parterre/actors/feature"
)

// From feature.PresenceChecks on, visitors who have left are not called. The room asks a stretch of each line beyond
// its frontier whether the visitors are present. Nodes answer for the visitors who poll for their place (OpPresent). A
// visitor who has answered gets a session and is called in order. A silent visitor is also called while an answer can
// still come, but must answer soon. Otherwise the place is passed over. If the visitor comes back, that place is the
// lowest, so the visitor is next.
//
// Each buyer has one session: a buyer with two numbers keeps the better place.
const (
	answerMillis   = 20_000 // time to answer a check or a call; longer if many visitors slow down polling
	arrivedMillis  = 5_000  // for a visitor who has just joined, since a page polls at once
	presentMillis  = 90_000 // a visitor who answered counts as present for this long
	refreshMillis  = 60_000 // a visitor is asked again when only this much of presentMillis is left
	minAsk         = 4_096  // least number of places of a line that are asked together
	askEveryMillis = 1_000
	enoughPresent  = 2_048 // asking pauses while this many visitors wait to be called
	maxCall        = 16_384
	never          = maxMillis
)

// At sets the feature level for the following requests. Presence checks stay on once they are on, since levels never
// fall.
func (r *Room) At(level uint8) {
	r.sweepsBuyers = level >= feature.LastingLimits
	r.notesFirstCall = level >= feature.FirstCall
	r.keepsDraws = level >= feature.KeptDraws
	r.takesSameMode = level >= feature.Desk
	r.trustsPuts = level >= feature.WholeRoomSettings
	switch calls := level >= feature.PresenceChecks; {
	case !r.live:
		r.presenceChecks = calls
	case calls && !r.presenceChecks:
		r.convert()
	}
}

// addSession gives a visitor a session.
func (r *Room) addSession(s session) (slot uint32) {
	r.serial++
	s.serial = r.serial
	r.setPlaceState(s.lane, s.place, placeKnown)
	r.revision++
	return r.insertSession(s)
}

// isSuspended reports whether calling is suspended. No call expires meanwhile.
func (r *Room) isSuspended() bool {
	phase := r.phaseNow()
	return phase != PhaseSelling && phase != PhaseSoldOut
}

// keepTime makes sure that visitors lose no time while calling is suspended. Afterwards a called visitor has the full
// time again, and a visitor inside has the time that was left when the sale stopped.
func (r *Room) keepTime() {
	if !r.presenceChecks {
		return
	}
	gone := int64(0)
	switch off := r.sales.stock.Off; {
	case off && r.offMillis == 0:
		r.offMillis = max(r.nowMillis, 1)
	case !off && r.offMillis > 0:
		gone = r.nowMillis - r.offMillis
		r.offMillis = 0
	}
	rested := r.suspended
	r.suspended = r.isSuspended()
	if gone == 0 && (!rested || r.suspended) {
		return
	}
	if !r.suspended {
		r.pace.openedMillis = r.nowMillis
	}
	for slot := range r.slots {
		switch s := r.sessions.At(slot); {
		case s.serial == 0 || s.stage == stagePresent:
		case s.stage == stageCalled:
			r.changeSession(slot, r.startCall)
		case gone > 0:
			r.changeSession(slot, func(s *session) {
				s.idleMillis += gone
				s.endsMillis += gone
			})
		}
	}
}

// answerPeriod returns how long a visitor may take to answer a presence check.
func (r *Room) answerPeriod() int64 {
	waiting := uint64(0)
	for i := range r.lanes {
		waiting += r.lanes[i].given - r.lanes[i].frontier
	}
	return answerMillis + 1000*int64(pollDelay(waiting))
}

// startCall calls a visitor. A visitor who does not answer soon is passed over, however long the call is valid.
func (r *Room) startCall(s *session) {
	s.stage, s.enteredMillis = stageCalled, r.nowMillis
	s.endsMillis = r.nowMillis + millis(r.config.EnterWithinSeconds)
	s.idleMillis = min(r.nowMillis+r.answerPeriod(), s.endsMillis-1)
}

// expireCall ends an expired call. The visitor keeps the place if the visitor never answered, or if all places are
// sold.
func (r *Room) expireCall(slot uint32) {
	hasAnswered := r.sessions.At(slot).hasAnswered()
	switch {
	case r.suspended:
		r.changeSession(slot, func(s *session) { s.idleMillis, s.endsMillis = never, never })
	case hasAnswered && !r.soldOut:
		r.removeSession(slot, placeExpired)
	default:
		r.removeSession(slot, placeAbsent)
		r.pace.credit += perCall // the call reached no visitor
		r.pace.fill(r.nowMillis, r.speed())
	}
}

// hasAnswered reports whether a visitor answered since the call.
func (s *session) hasAnswered() bool { return s.idleMillis == s.endsMillis }

// asksAtMillis returns when the next stretch of a lane is to be asked.
func (l *lane) asksAtMillis() (atMillis int64, ok bool) {
	if l.asked == l.given || len(l.present) >= enoughPresent || l.asked-l.places.floor() >= maxSpan {
		return 0, false
	}
	return l.askedMillis + askEveryMillis, true
}

// askLanes starts presence checks for the next visitors of each lane.
func (r *Room) askLanes() {
	if !r.presenceChecks || r.phaseNow() != PhaseSelling {
		return
	}
	for i := range r.lanes[:r.laneCount()] {
		if at, ok := r.lanes[i].asksAtMillis(); ok && at <= r.nowMillis {
			r.lanes[i].askedMillis = r.nowMillis
			r.ask(uint8(i), max(minAsk, uint64(r.freePlaces())), r.answerPeriod())
		}
	}
}

// ask starts a presence check for at most n more places.
func (r *Room) ask(lane uint8, n uint64, periodMillis int64) {
	l := &r.lanes[lane]
	n = min(n, l.given-l.asked, maxSpan-min(maxSpan, l.asked-l.places.floor()))
	if n == 0 {
		return
	}
	l.asked += n
	r.forgetBuyers()
	if r.sweepsBuyers && r.isSweepDue(n) {
		r.sweepBuyers()
	}
	l.places.reach(l.asked)
	// Whole seconds, so that visitors who join one after the other make few stretches.
	c := call{to: l.asked, expiresMillis: (r.nowMillis + periodMillis + 999) / 1000 * 1000}
	for l.calls.Count() > 0 { // merge with the last stretch if both expire together or have expired
		last := *l.calls.At(l.calls.Tail - 1)
		over := l.calls.Count() > 1 &&
			max(last.expiresMillis, l.calls.At(l.calls.Tail-2).expiresMillis) <= r.nowMillis
		if !over && last.expiresMillis != c.expiresMillis {
			break
		}
		l.calls.Tail--
		r.sum -= callElement(lane, &last)
		if over {
			before := l.calls.Edit(l.calls.Tail - 1)
			r.sum -= callElement(lane, before)
			before.to = last.to
			r.sum += callElement(lane, before)
		}
	}
	l.calls.Push(c)
	r.sum += callElement(lane, &c)
	r.revision++
}

// unanswered returns the first place beyond the frontier from which an answer can still come.
func (l *lane) unanswered(atMillis int64) (place uint64, ok bool) {
	from := l.frontier
	for n := l.calls.Head; n < l.calls.Tail && !ok; n++ {
		c := l.calls.At(n)
		if c.expiresMillis > atMillis {
			place, ok = l.places.absent(from, c.to)
		}
		from = max(from, c.to)
	}
	return place, ok
}

// callNextOf calls the next visitor of a lane, which must have one: the first visitor who answered, unless an earlier
// visitor can still answer.
func (r *Room) callNextOf(lane uint8) {
	l := &r.lanes[lane]
	place, unanswered := l.unanswered(r.nowMillis)
	if len(l.present) > 0 && (!unanswered || l.present[0].at < int64(place)) {
		place = uint64(l.present[0].at)
		r.changeSession(l.present[0].slot, r.startCall)
	} else {
		s := session{lane: lane, number: l.number(place), place: place}
		r.startCall(&s)
		r.addSession(s)
	}
	l.frontier = max(l.frontier, place+1)
	if r.notesFirstCall && r.pace.beganMillis == 0 && !r.suspended { // OpAdmit also calls before the sale
		r.pace.beganMillis = r.pace.openedMillis
	}
	for l.calls.Count() > 0 && l.calls.At(l.calls.Head).to <= l.frontier {
		r.popCall(lane)
	}
	r.pace.calls.count(r.nowMillis, 1)
	r.dropAbsent(lane)
}

// dropAbsent removes the sessions at the front of a lane whose visitors are no longer present.
func (r *Room) dropAbsent(lane uint8) {
	for l := &r.lanes[lane]; len(l.present) > 0; {
		slot := l.present[0].slot
		if r.sessions.At(slot).endsMillis > r.nowMillis {
			return
		}
		r.removeSession(slot, placeAbsent)
	}
}

// markPresent records that a visitor is present. If a buyer has two places, the better place counts: a place inside,
// else a called place, else the first in line.
func (r *Room) markPresent(g *Visitor) {
	if int(g.Lane) >= r.laneCount() || g.Number >= r.lanes[g.Lane].given {
		return
	}
	slot, known := r.sessionOf(g.Lane, g.Number)
	mine := session{stage: stagePresent, lane: g.Lane, number: g.Number, buyer: g.Buyer, enteredMillis: r.nowMillis}
	wanted := known
	if known {
		mine = *r.sessions.At(slot)
	} else {
		place, state := r.lanes[g.Lane].find(g.Number)
		mine.place, wanted = place, place < r.lanes[g.Lane].asked && state == placeAbsent
	}
	if other, ok := r.sessionOfBuyer(g.Buyer); ok && (!known || other != slot) {
		if !wanted || !mine.before(r.sessions.At(other)) {
			if known {
				r.removeSession(slot, placeAbsent)
			}
			r.refresh(other, g.Buyer)
			return
		}
		r.removeSession(other, placeAbsent)
	}
	switch {
	case known:
		r.refresh(slot, g.Buyer)
	case wanted:
		mine.idleMillis = r.nowMillis + presentMillis
		mine.endsMillis = mine.idleMillis
		r.addSession(mine)
	}
}

// before reports whether a place is better than another of the same buyer.
func (s *session) before(other *session) bool {
	if s.stage != other.stage {
		return s.stage == stageInside || other.stage == stagePresent
	}
	return s.stage == stagePresent && s.lane == other.lane && s.place < other.place
}

// refresh notes that the visitor of a session answered.
func (r *Room) refresh(slot uint32, buyer uint64) {
	s := r.sessions.Edit(slot)
	r.sum -= s.element()
	switch s.stage {
	case stagePresent:
		s.idleMillis = r.nowMillis + presentMillis
		s.endsMillis = s.idleMillis
	case stageCalled:
		s.idleMillis = s.endsMillis
	}
	named := s.buyer == 0 && buyer != 0
	if named {
		s.buyer = buyer
	}
	r.sum += s.element()
	if named {
		r.byBuyer.insert(r, slot)
	}
	r.revision++
}
