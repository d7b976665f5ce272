package seatmap

import (
	"math"

	"github.com/parterre/parterre/actors/feature"
)

// Since feature.GuardedSteps, places that a buyer has passed to another still count towards the giver's limit in a
// waiting room. Ending the giver's visit is not enough, since an invitation can join again. The count never falls, and
// keeps the buyer's record alive after the buyer's last hold is forgotten.

// notePassed counts places that go from a buyer to another buyer.
func (m *Map) notePassed(giver buyerID, places uint32) {
	if giver.name == "" || m.level < feature.GuardedSteps {
		return
	}

	number := m.joinBuyer(giver)
	b := m.buyers.edit(number)
	if b.passed > 0 {
		b.holds-- // the record is kept alive already
	}

	m.sum -= passedElement(number, b.passed)
	b.passed += min(places, math.MaxUint32-b.passed) // the count must not wrap around
	m.sum += passedElement(number, b.passed)
}

// carryPassed gives the map after a move the counts of the map before it.
func (m *Map) carryPassed(before *Map) {
	for number := range before.buyers.high {
		if passed := before.buyers.at(number).passed; passed > 0 {
			m.notePassed(before.buyerID(number), passed)
		}
	}
}

func passedElement(number, passed uint32) uint64 {
	if passed == 0 {
		return 0
	}
	return finish(fold(seedPassed, pair(number, passed)))
}

func (m *Map) recomputeSumOfPassed() (sum uint64) {
	for number := range m.buyers.high {
		sum += passedElement(number, m.buyers.at(number).passed)
	}
	return sum
}

func (m *Map) isGiver(number int) bool { return m.buyers.at(uint32(number)).passed > 0 }

func (m *Map) hasGivers() bool {
	for number := range int(m.buyers.high) {
		if m.isGiver(number) {
			return true
		}
	}
	return false
}

// passed codes the counts of the buyers who have passed places on.
func (s *snapshot) passed() {
	const what = "passed places"
	s.some(what, int(s.m.buyers.high), s.m.isGiver, func(number int) {
		b := s.m.buyers.at(uint32(number))
		s.Words(what, &b.passed)
		s.Want(what, b.passed > 0 && b.holds > 0)
	})
	s.Want(what, s.m.hasGivers())
}
