package waitroom

import (
	"github.com/parterre/parterre/actors/waitroom/draw"
)

// maxExpiredAtOnce bounds the sessions that one Advance ends. The remaining sessions stay until the next Advance, which
// is due at once. Their passes are invalid meanwhile.
const maxExpiredAtOnce = 16_384

// Advance does all work that is due: sessions and calls expire, the room opens, and the next visitors are called. It
// runs with every command of an event that has a room, so it is cheap if nothing is due.
func (r *Room) Advance(nowMillis int64, stock Stock) {
	if !r.live {
		return
	}
	r.nowMillis = max(r.nowMillis, nowMillis)
	if !r.presenceChecks {
		stock.Off, stock.TurnsMillis = false, 0
	}
	r.observeStock(stock)
	if r.presenceChecks && !r.earlyDrawn && !r.opened && r.config.Mode == ModeFIFO &&
		r.nowMillis >= r.config.PreQueueOpensMillis {
		r.earlyDrawn = true
		r.draw()
		r.revision++
	}
	if !r.opened && r.config.Mode <= ModeFIFO && r.nowMillis >= r.config.OpensMillis {
		r.open()
	}
	r.keepTime()
	r.expireSessions()
	r.expireCalls()
	r.soldOut = r.opened && stock.Free == 0 && stock.Held == 0
	r.pace.fill(r.nowMillis, r.speed())
	r.askLanes()
	r.callNext()
	if r.lots != nil {
		r.dropReachedLots()
	}
	if phase := r.phaseNow(); phase != r.phase {
		r.phase = phase
		r.revision++
	}
}

func (r *Room) expireSessions() {
	if r.offMillis > 0 {
		return
	}
	for range maxExpiredAtOnce {
		first, ok := r.nextExpiry()
		if !ok || first.at > r.nowMillis {
			return
		}
		if r.sessions.At(first.slot).stage == stageCalled {
			r.expireCall(first.slot)
		} else {
			r.endSession(first.slot)
		}
	}
}

func (r *Room) popCall(lane uint8) {
	calls := &r.lanes[lane].calls
	r.sum -= callElement(lane, calls.At(calls.Head))
	calls.Pop()
}

// open opens the room and runs the draw, if there is one. Later visitors queue behind the drawn visitors.
func (r *Room) open() {
	r.opened = true
	r.pace.openedMillis = r.nowMillis
	if r.lottery {
		r.draw()
	}
	r.revision++
}

// draw shuffles all visitors who have joined. In ModeFIFO these are the visitors who came before the pre-queue opened,
// so coming early costs no place.
func (r *Room) draw() {
	for i := range r.lanes {
		if l := &r.lanes[i]; l.given > 0 {
			l.drawn = l.given
			l.order = draw.New(&r.seed, uint8(i), l.drawn)
		}
	}
}

// callNext calls as many visitors as the free places, the rate and the stock allow.
func (r *Room) callNext() {
	if r.phaseNow() != PhaseSelling {
		return
	}
	n := r.freePlaces()
	if n == 0 || !r.anyWaiting(r.nowMillis) {
		return
	}
	n = min(n, r.searchersAllowed())
	if r.presenceChecks {
		n = min(n, maxCall)
	}
	if r.config.AdmitPerMinute > 0 {
		n = min(n, r.pace.ready())
		r.pace.spend(r.call(n))
		return
	}
	r.call(n)
}

// freePlaces returns how many more visitors may be inside or called. Where no rate is set, the cluster's pressure
// narrows the room.
func (r *Room) freePlaces() uint32 {
	most := r.config.MaxInside
	if r.config.AdmitPerMinute == 0 {
		most = max(1, uint32(uint64(most)*uint64(r.pressure())/fullPressure))
	}
	return most - min(most, r.inside+r.called)
}

func (r *Room) anyWaiting(atMillis int64) bool {
	for i := range r.lanes[:r.laneCount()] {
		if r.callable(i, atMillis) > 0 {
			return true
		}
	}
	return false
}

// NextDueMillis returns when Advance next has work to do without a request, given the last stock that it saw. The time
// is in the future, unless Advance left expired sessions over.
func (r *Room) NextDueMillis() (atMillis int64, ok bool) {
	if !r.live {
		return 0, false
	}
	soonest := func(at int64) {
		if !ok || at < atMillis {
			atMillis, ok = at, true
		}
	}
	if first, any := r.nextExpiry(); any && r.offMillis == 0 && first.at < never {
		soonest(first.at)
	}
	if turns := r.sales.stock.TurnsMillis; turns > 0 {
		soonest(turns)
	}
	for i := range r.lanes[:r.laneCount()] {
		l := &r.lanes[i]
		if !r.presenceChecks && l.calls.Count() > 0 {
			soonest(l.calls.At(l.calls.Head).expiresMillis)
		}
		if at, ok := l.asksAtMillis(); ok && r.presenceChecks && r.phase == PhaseSelling {
			soonest(at)
		}
	}
	if !r.opened && r.config.Mode <= ModeFIFO { // even while it is closed: a draw must not wait for a request
		soonest(r.config.OpensMillis)
	}
	if r.config.ClosesMillis > r.nowMillis {
		soonest(r.config.ClosesMillis)
	}
	switch r.phase {
	case PhaseBefore:
		soonest(r.config.PreQueueOpensMillis)
	case PhaseSelling:
		if r.freePlaces() == 0 || r.searchersAllowed() == 0 {
			break
		}
		at := r.nowMillis // for sessions that the last Advance did not remove
		if r.config.AdmitPerMinute > 0 {
			at = r.pace.nextMillis(r.speed())
		}
		if r.anyWaiting(at) {
			soonest(at)
		}
	}
	return atMillis, ok
}
