package waitroom

// The rules of feature level 1, below feature.PresenceChecks: the next visitor is called, present or not, and a call
// has no session. This file exists only so that logs and snapshots of that level keep their original rules and format.

import (
	"sort"

	"github.com/parterre/parterre/actors/pages"
)

// convert creates sessions for the visitors who were called under the older rules.
func (r *Room) convert() {
	r.presenceChecks, r.called = true, 0
	r.earlyDrawn = r.nowMillis >= r.config.PreQueueOpensMillis
	r.suspended = r.isSuspended()
	for i := range r.lanes {
		l := &r.lanes[i]
		from := l.expired
		for ; l.calls.Count() > 0; r.popCall(uint8(i)) {
			c := *l.calls.At(l.calls.Head)
			for ; from < c.to; from++ {
				if l.places.at(from) == placeCalled {
					r.addSession(session{
						stage: stageCalled, lane: uint8(i), number: l.number(from), place: from,
						enteredMillis: min(r.nowMillis, c.expiresMillis),
						idleMillis:    c.expiresMillis, endsMillis: c.expiresMillis,
					})
				}
			}
		}
		l.expired, l.asked = 0, l.frontier
	}
	r.revision++
}

// expireCalls expires the calls of rooms without presence checks: with them, each call is a session.
func (r *Room) expireCalls() {
	if r.presenceChecks {
		return
	}
	for i := range r.lanes[:r.laneCount()] {
		l := &r.lanes[i]
		for l.calls.Count() > 0 {
			first := l.calls.At(l.calls.Head)
			if first.expiresMillis > r.nowMillis {
				break
			}
			expired := r.expireCalled(uint8(i), l.expired, first.to)
			r.called -= expired
			r.pace.freed.count(r.nowMillis, expired)
			l.expired = first.to
			r.popCall(uint8(i))
			r.trim(uint8(i))
			r.revision++
		}
	}
}

// callIn calls the next m visitors of a lane.
func (r *Room) callIn(lane uint8, m uint32) {
	l := &r.lanes[lane]
	l.frontier += uint64(m)
	l.places.reach(l.frontier)
	c := call{to: l.frontier, expiresMillis: r.nowMillis + millis(r.config.EnterWithinSeconds)}
	if l.calls.Count() > 0 {
		last := l.calls.At(l.calls.Tail - 1)
		c.expiresMillis = max(c.expiresMillis, last.expiresMillis)
		if c.expiresMillis == last.expiresMillis {
			r.sum += callElement(lane, &c) - callElement(lane, last)
			*l.calls.Edit(l.calls.Tail - 1) = c
			r.countCalls(m)
			return
		}
	}
	l.calls.Push(c)
	r.sum += callElement(lane, &c)
	r.countCalls(m)
}

func (r *Room) countCalls(m uint32) {
	r.called += m
	r.pace.calls.count(r.nowMillis, m)
	r.revision++
}

// expireCalled makes all called places of [from, to) expired, and counts them.
func (r *Room) expireCalled(lane uint8, from, to uint64) (expired uint32) {
	for ; from < to; from++ {
		if r.lanes[lane].places.at(from) == placeCalled {
			r.setPlaceState(lane, from, placeExpired)
			expired++
		}
	}
	return expired
}

// standing is where a number stands: its place, and whether it has a valid call. It is computed once for each
// operation, since the draw takes a while.
type standing struct {
	place      uint64
	placeState placeState
	code       Code
}

// locate looks a number up. CodeOK: it was called and may enter, or is inside.
func (r *Room) locate(lane uint8, number uint64) (s standing) {
	if int(lane) >= r.laneCount() {
		return standing{code: CodeUnknownLane}
	}
	l := &r.lanes[lane]
	if number >= l.given {
		return standing{code: CodeUnknownNumber}
	}
	s.place = l.place(number)
	switch {
	case s.place >= l.frontier:
		s.code = CodeNotCalled
		if r.isClosed() {
			s.code = CodeClosed
		}
		return s
	case s.place < l.places.floor(): // only known to have ended
		s.placeState = placeExpired
	default:
		s.placeState = l.places.at(s.place)
	}
	switch {
	case s.placeState == placeExpired:
		s.code = CodeCallExpired
	case s.placeState == placeLeft:
		s.code = CodeSessionEnded
	case s.placeState == placeCalled && r.isClosed():
		s.code = CodeClosed
	}
	return s
}

// enterLevel1 lets a called visitor in. If the buyer is already inside, the visitor gets that session and gives up the
// call.
func (r *Room) enterLevel1(q *Request, a *Answer) {
	if !r.queues() {
		return // the visitor needs no session
	}
	at := r.locate(q.Lane, q.Number)
	a.Code = at.code
	if a.Code == CodeUnknownLane || a.Code == CodeUnknownNumber {
		return
	}
	slot, inside := r.sessionOf(q.Lane, q.Number)
	if !inside {
		slot, inside = r.sessionOfBuyer(q.Buyer)
	}
	if inside && r.sessions.At(slot).dueMillis() <= r.nowMillis { // expired, but not yet removed by Advance
		r.endSession(slot)
		inside, at = false, r.locate(q.Lane, q.Number)
	}
	a.Code = at.code
	switch {
	case inside:
		if at.code == CodeOK && at.placeState == placeCalled {
			r.giveUp(q.Lane, at.place)
		}
		a.Code = CodeOK
		r.extendIdle(slot)
	case at.code == CodeOK:
		slot = r.letIn(q, at.place)
	default:
		return
	}
	s := r.sessions.At(slot)
	a.Lane, a.Number, a.Session = s.lane, s.number, s.serial
	a.IdleAtMillis, a.EndsAtMillis = s.dueMillis(), s.endsMillis
}

func (r *Room) letIn(q *Request, place uint64) (slot uint32) {
	r.serial++
	r.called--
	r.setPlaceState(q.Lane, place, placeInside)
	r.revision++
	return r.insertSession(session{
		serial: r.serial, lane: q.Lane, number: q.Number, place: place, buyer: q.Buyer, enteredMillis: r.nowMillis,
		idleMillis: r.nowMillis + millis(r.config.IdleSeconds), endsMillis: r.nowMillis + millis(r.config.StaySeconds),
	})
}

func (r *Room) giveUp(lane uint8, place uint64) {
	r.called--
	r.setPlaceState(lane, place, placeLeft)
	r.pace.freed.count(r.nowMillis, 1)
	r.revision++
}

// leaveLevel1 ends a session, or gives up a call. It also succeeds if the visitor has already left. A number enters
// only once, so it identifies the session if the request names no session.
func (r *Room) leaveLevel1(q *Request, a *Answer) {
	at := r.locate(q.Lane, q.Number)
	a.Code = at.code
	if a.Code == CodeUnknownLane || a.Code == CodeUnknownNumber {
		return
	}
	slot, inside := r.sessionOf(q.Lane, q.Number)
	switch {
	case inside && q.Session != 0 && r.sessions.At(slot).serial != q.Session:
		a.Code = CodePassForeign
	case inside:
		a.Code = CodeOK
		r.endSession(slot)
	case at.placeState == placeCalled && at.place < r.lanes[q.Lane].frontier && q.Session == 0:
		a.Code = CodeOK
		r.giveUp(q.Lane, at.place)
	case a.Code == CodeSessionEnded, a.Code == CodeCallExpired:
		a.Code = CodeOK
	}
}

// called fills in the state of a called visitor, and the deadline for entering.
func (p *View) called(s *Status, lane uint8, nowMillis int64) {
	l := &p.lines[lane]
	s.State = StateExpired
	if s.Place < l.places.floor() {
		return
	}
	switch l.places.at(s.Place) {
	case placeInside:
		s.State = StateInside
	case placeLeft:
		s.State = StateLeft
	case placeCalled:
		s.EnterByMillis = expiryOf(&l.calls, s.Place)
		switch {
		case p.figures.Phase == PhaseClosed:
			s.State = StateClosed
		case nowMillis < s.EnterByMillis:
			s.State = StateReady
		}
	}
}

// expiryOf returns when the call of a place expires.
func expiryOf(calls *pages.Queue[call], place uint64) int64 {
	n := sort.Search(int(calls.Count()), func(i int) bool { return calls.At(calls.Head+uint64(i)).to > place })
	if n == int(calls.Count()) {
		return 0
	}
	return calls.At(calls.Head + uint64(n)).expiresMillis
}
