package waitroom

import (
	"fmt"
	"math/bits"
)

func broken(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrBroken, fmt.Sprintf(format, args...))
}

// Verify checks every invariant of the state, in time proportional to it.
func (r *Room) Verify() error {
	for slot := range r.slots {
		s := r.sessions.At(slot)
		if s.serial != 0 && int(s.lane) < r.laneCount() && r.lanes[s.lane].place(s.number) != s.place {
			return broken("session %d: %d is not the place of number %d", s.serial, s.place, s.number)
		}
	}
	return r.verify()
}

// verify checks like Verify, but skips the slow redraw of every place. The state hash covers the draw.
func (r *Room) verify() error {
	for _, check := range []func() error{
		r.verifyScalars, r.verifyKeys, r.verifyLanes, r.verifySessions,
		r.verifyHeap,
	} {
		if err := check(); err != nil {
			return err
		}
	}
	if again := r.Rehash(); again != r.Hash() {
		return broken("hash is %016x, from scratch %016x", r.Hash(), again)
	}
	return nil
}

func (r *Room) verifyScalars() error {
	if !r.live {
		blank := r.nowMillis == 0 && r.serial == 0 && r.ring == nil && r.config.Mode == 0 && !r.opened && r.inside == 0
		if !blank {
			return broken("a room without settings has state")
		}
		return nil
	}
	if field, reason := r.config.fault(); field != "" {
		return broken("%s %s", field, reason)
	}
	switch {
	case r.phase < PhaseBefore || r.phase > PhaseSaleOff:
		return broken("phase %d", r.phase)
	case r.pace.pressure < minPressure || r.pace.pressure > fullPressure:
		return broken("pressure %d", r.pace.pressure)
	case r.pace.credit > perCall+MaxPerMinute*fullPressure*burstMillis:
		return broken("credit %d", r.pace.credit)
	case r.pace.atMillis > r.nowMillis:
		return broken("credit of the future")
	case int(r.turn.lane) >= r.laneCount() || r.turn.left > MaxShare:
		return broken("turn %+v", r.turn)
	case r.sales.places > 2*forgetPlaces || r.sales.expired > 2*forgetPlaces || r.sales.orders > r.sales.places:
		return broken("trade %+v", r.sales)
	}
	return nil
}

func (r *Room) verifyKeys() error {
	if r.live && (len(r.ring) == 0 || len(r.ring) > MaxKeys || r.ring[len(r.ring)-1].Number != r.ringNumber) {
		return broken("%d keys, the newest is not %d", len(r.ring), r.ringNumber)
	}
	for i, k := range r.ring {
		newest := i == len(r.ring)-1
		if newest != (k.RetiredMillis == 0) || i > 0 && k.Number != r.ring[i-1].Number+1 {
			return broken("key %d", k.Number)
		}
	}
	if len(r.admits) > rememberedAdmits {
		return broken("%d admits remembered", len(r.admits))
	}
	return nil
}

func (r *Room) verifyLanes() error {
	var called uint32
	for i := range r.lanes {
		l := &r.lanes[i]
		if i >= r.laneCount() && (l.given > 0 || l.frontier > 0) {
			return broken("lane %d is in use", i)
		}
		verify := l.verify
		if r.presenceChecks {
			verify = l.verifyAsked
		}
		if err := verify(i); err != nil {
			return err
		}
		if l.drawn > 0 && !(r.opened && r.lottery || r.earlyDrawn) || l.frontier > 0 && !r.opened {
			return broken("lane %d was drawn or called before the opening", i)
		}
		_, n := l.places.count(l.places.floor(), max(l.frontier, l.asked))
		called += uint32(n)
	}
	if r.presenceChecks {
		return nil // verifySessions counts
	}
	if called != r.called {
		return broken("%d called, counted %d", r.called, called)
	}
	return nil
}

func (l *lane) verify(number int) error {
	if l.drawn > l.given || l.frontier > l.given || l.expired > l.frontier || l.places.floor() > l.expired ||
		(l.order != nil) != (l.drawn > 0) {
		return broken("lane %d: given %d, drawn %d, called %d, expired %d, floor %d", number, l.given, l.drawn,
			l.frontier, l.expired, l.places.floor())
	}
	if end := l.places.words.Tail * placesPerWord; end < l.frontier {
		return broken("lane %d: fates end at %d", number, end)
	}
	for at := l.places.words.Head; at < l.places.words.Tail; at++ {
		word, first := *l.places.words.At(at), at*placesPerWord
		if first+placesPerWord > l.frontier {
			if rest := l.frontier - min(l.frontier, first); word>>(2*rest) != 0 {
				return broken("lane %d: fates beyond the frontier", number)
			}
		}
		if open := ^(word | word>>1) & lowBits; open != 0 && first+uint64(bits.TrailingZeros64(open)/2) < l.expired {
			return broken("lane %d: word %d has a call that should have expired", number, at)
		}
	}
	from, last := l.expired, int64(0)
	for n := l.calls.Head; n < l.calls.Tail; n++ {
		c := l.calls.At(n)
		if c.to <= from || c.expiresMillis < last {
			return broken("lane %d: call %+v after %d", number, *c, from)
		}
		from, last = c.to, c.expiresMillis
	}
	if from != l.frontier {
		return broken("lane %d: calls end at %d, the frontier is %d", number, from, l.frontier)
	}
	return nil
}

// verifyAsked does the part of verify that needs presence checks.
func (l *lane) verifyAsked(number int) error {
	if l.drawn > l.given || l.frontier > l.asked || l.asked > l.given || l.places.floor() > l.frontier ||
		l.expired != 0 || (l.order != nil) != (l.drawn > 0) {
		return broken("lane %d: given %d, drawn %d, asked %d, called %d, floor %d", number, l.given, l.drawn,
			l.asked, l.frontier, l.places.floor())
	}
	if end := l.places.words.Tail * placesPerWord; end < l.asked {
		return broken("lane %d: fates end at %d", number, end)
	}
	if at := l.asked / placesPerWord; at < l.places.words.Tail &&
		*l.places.words.At(at)>>(l.asked%placesPerWord*2) != 0 {
		return broken("lane %d: fates beyond those asked", number)
	}
	from := l.frontier
	for n := l.calls.Head; n < l.calls.Tail; n++ {
		c := l.calls.At(n)
		if c.to <= from {
			return broken("lane %d: asked %+v after %d", number, *c, from)
		}
		from = c.to
	}
	if from != l.asked {
		return broken("lane %d: stretches end at %d, asked were %d", number, from, l.asked)
	}
	return nil
}

func (r *Room) verifySessions() error {
	var records, inside, called, holding, places uint32
	for i := range r.lanes {
		l := &r.lanes[i]
		n, _ := l.places.count(l.places.floor(), max(l.frontier, l.asked))
		places += uint32(n)
	}
	for slot := range r.slots {
		s := r.sessions.At(slot)
		if s.serial == 0 {
			continue
		}
		records++
		switch s.stage {
		case stageInside:
			inside++
		case stageCalled:
			called++
		}
		if s.hold != 0 {
			holding++
		}
		if err := r.verifySession(slot, s); err != nil {
			return err
		}
	}
	if inside != r.inside || places != records || holding != r.holding || records+uint32(len(r.freeSlots)) != r.slots {
		return broken("%d inside, %d of %d sessions, %d fates; %d holding, counted %d", r.inside, inside, records,
			places, r.holding, holding)
	}
	if r.presenceChecks && called != r.called {
		return broken("%d called, counted %d", r.called, called)
	}
	return nil
}

// verifySession looks up the session in each index. The first match must be this session, so there is no duplicate.
func (r *Room) verifySession(slot uint32, s *session) error {
	if s.serial > r.serial || int(s.lane) >= r.laneCount() || s.number >= r.lanes[s.lane].given {
		return broken("session %+v", *s)
	}
	l := &r.lanes[s.lane]
	if s.place < l.places.floor() || s.place >= max(l.frontier, l.asked) || l.places.at(s.place) != placeInside {
		return broken("session %d: place %d is not inside", s.serial, s.place)
	}
	if other, ok := r.sessionOf(s.lane, s.number); !ok || other != slot {
		return broken("session %d is not the only one of its number", s.serial)
	}
	if other, ok := r.sessionOfBuyer(s.buyer); s.buyer != 0 && (!ok || other != slot) {
		return broken("session %d is not the only one of its buyer", s.serial)
	}
	if other, ok := r.sessionOfHold(s.hold); s.hold != 0 && (!ok || other != slot) {
		return broken("session %d is not the only one of its hold", s.serial)
	}
	return nil
}

func (r *Room) verifyHeap() error {
	count := r.slots - uint32(len(r.freeSlots)) - uint32(len(r.heap))
	for i := range r.lanes {
		count -= uint32(len(r.lanes[i].present))
		if err := r.verifyOrder(r.lanes[i].present); err != nil {
			return err
		}
	}
	if count != 0 {
		return broken("%d sessions are in no heap, or in two", int32(count))
	}
	return r.verifyOrder(r.heap)
}

func (r *Room) verifyOrder(h []due) error {
	for at := range h {
		d := &h[at]
		s := r.sessions.At(d.slot)
		if s.serial != d.serial || int(s.position) != at || d.at > r.dueOf(d.slot).at || at > 0 &&
			d.before(&h[(at-1)/2]) {
			return broken("heap %d: %+v", at, *d)
		}
	}
	return nil
}
