package waitroom

import "github.com/parterre/parterre/actors/pages"

// session is a visitor who is inside. From feature.PresenceChecks on, it may also be a called visitor, or a present
// visitor near the front. The record is flat, so a hundred thousand sessions cost the garbage collector nothing.
type session struct {
	serial        uint64 // 0 = the slot is free
	number        uint64
	place         uint64 // the number's place in line, cached because it is slow to compute
	buyer         uint64 // 0 = unknown
	hold          uint64 // the newest hold of the session; 0 = none
	holdMillis    int64  // that hold's deadline: a visitor who may still pay is not sent away
	enteredMillis int64  // when the visitor entered, was called, or was first present
	idleMillis    int64  // the session expires at the earlier of idleMillis and endsMillis
	endsMillis    int64
	position      uint32 // index in its heap
	lane          uint8
	stage         stage
	shared        bool // another number of the same buyer has entered with it
}

// stage is the progress of a session's visitor. Numbers are stored in snapshots.
type stage uint8

const (
	stageInside  stage = 0
	stagePresent stage = 1 // waits; both times say until when the visitor counts as present
	// stageCalled: idleMillis is until when to answer a presence check, endsMillis until when to enter. Both are the
	// same once the visitor has answered.
	stageCalled stage = 2
)

const stages = 3

func (s *session) dueMillis() int64 { return max(min(s.idleMillis, s.endsMillis), s.holdMillis) }

// Hashes for the indexes; 0 = the session is not in that index.

func numberHash(lane uint8, number uint64) uint64 {
	return max(1, finish(fold(uint64(lane)+1, number)))
}

func buyerHash(buyer uint64) uint64 { return hashUnlessZero(mixFinal, buyer) }

func holdHash(hold uint64) uint64 { return hashUnlessZero(mixMultiplier, hold) }

func hashUnlessZero(seed, v uint64) uint64 {
	if v == 0 {
		return 0
	}
	return max(1, finish(fold(seed, v)))
}

// sessionTable is the sessions by slot, and indexes to find them. A view shares its pages.
type sessionTable struct {
	sessions                  pages.Array[session]
	byNumber, byBuyer, byHold index
}

func newSessionTable() (t sessionTable) {
	t.sessions = pages.NewArray[session](sessionPageShift)
	t.byNumber.hash = func(s *session) uint64 { return numberHash(s.lane, s.number) }
	t.byBuyer.hash = func(s *session) uint64 { return buyerHash(s.buyer) }
	t.byHold.hash = func(s *session) uint64 { return holdHash(s.hold) }
	return t
}

func (t *sessionTable) sessionOf(lane uint8, number uint64) (slot uint32, ok bool) {
	return t.byNumber.find(&t.sessions, numberHash(lane, number), func(s *session) bool {
		return s.number == number && s.lane == lane
	})
}

func (t *sessionTable) sessionOfBuyer(buyer uint64) (slot uint32, ok bool) {
	return t.byBuyer.find(&t.sessions, buyerHash(buyer), func(s *session) bool { return s.buyer == buyer })
}

func (t *sessionTable) sessionOfHold(hold uint64) (slot uint32, ok bool) {
	return t.byHold.find(&t.sessions, holdHash(hold), func(s *session) bool { return s.hold == hold })
}

// insertSession puts a session into a free slot, its indexes and the heap. The choice of slot affects no decision.
func (r *Room) insertSession(s session) (slot uint32) {
	if n := len(r.freeSlots); n > 0 {
		slot = r.freeSlots[n-1]
		r.freeSlots = r.freeSlots[:n-1]
	} else {
		slot = r.slots
		r.slots++
		r.sessions.Grow(slot)
	}
	*r.sessions.Edit(slot) = s
	r.byNumber.insert(r, slot)
	r.byBuyer.insert(r, slot)
	r.byHold.insert(r, slot)
	r.count(&s, 1)
	r.sum += s.element()
	r.schedule(slot)
	return slot
}

// count adds by, which is 1 or -1, to the counters of sessions.
func (r *Room) count(s *session, by int) {
	switch s.stage {
	case stageInside:
		r.inside += uint32(by)
	case stageCalled:
		r.called += uint32(by)
	}
	if s.hold != 0 {
		r.holding += uint32(by)
	}
}

// changeSession changes a session in a way that may move it to another heap, or forward in its own.
func (r *Room) changeSession(slot uint32, change func(s *session)) {
	r.unschedule(slot)
	s := r.sessions.Edit(slot)
	r.sum -= s.element()
	r.count(s, -1)
	change(s)
	r.count(s, 1)
	r.sum += s.element()
	r.schedule(slot)
	r.revision++
}

// endSession frees the place of a visitor who was inside.
func (r *Room) endSession(slot uint32) { r.removeSession(slot, placeLeft) }

// removeSession removes a session, and sets its place to the state to.
func (r *Room) removeSession(slot uint32, to placeState) {
	s := r.sessions.Edit(slot)
	lane := s.lane
	r.setPlaceState(lane, s.place, to)
	r.unschedule(slot)
	r.byNumber.remove(r, slot)
	r.byBuyer.remove(r, slot)
	r.byHold.remove(r, slot)
	r.sum -= s.element()
	r.count(s, -1)
	if s.stage != stagePresent {
		r.pace.freed.count(r.nowMillis, 1)
	}
	*s = session{}
	r.freeSlots = append(r.freeSlots, slot)
	r.revision++
	r.trim(lane)
}

// extendIdle postpones a session's idle deadline, since its visitor did something.
func (r *Room) extendIdle(slot uint32) {
	s := r.sessions.Edit(slot)
	r.sum -= s.element()
	s.idleMillis = max(s.idleMillis, r.nowMillis+millis(r.config.IdleSeconds))
	r.sum += s.element()
}

// setHold notes the newest hold of a session; 0 for none.
func (r *Room) setHold(slot uint32, hold uint64) {
	s := r.sessions.Edit(slot)
	r.byHold.remove(r, slot)
	r.sum -= s.element()
	if s.hold != 0 {
		r.holding--
	}
	s.hold = hold
	if hold != 0 {
		r.holding++
	}
	r.sum += s.element()
	r.byHold.insert(r, slot)
}

func millis(seconds uint32) int64 { return int64(seconds) * 1000 }
