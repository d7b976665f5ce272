package seatmap

import (
	"math"

	"github.com/parterre/parterre/actors/feature"
)

// This file counts the places that a buyer has passed on to other buyers, by splitting a hold or order. Without the
// count, a buyer could take as many places as a waiting room allows, pass them to a friend, and take as many again.
// Ending the giver's visit would not prevent that, since the giver's invitation can join the room again.
//
// So, since feature.GuardedSteps, such places still count towards the giver's limit in a waiting room. The count never
// falls, and keeps the buyer's record alive after the buyer's last hold is forgotten.

// notePassed counts places that go from a buyer to another buyer.
func (m *Map) notePassed(giver buyerID, places uint32) {
	if giver.name == "" || m.level < feature.GuardedSteps {
		return
	}

	// b.holds is the reference count of the buyer's record, and joinBuyer adds one to it. The passed places need
	// exactly one reference, so it is taken back if an earlier call has added it already.
	number := m.joinBuyer(giver)
	b := m.buyers.edit(number)
	if b.passed > 0 {
		b.holds--
	}

	m.sum -= passedElement(number, b.passed)
	b.passed += min(places, math.MaxUint32-b.passed) // the count must not wrap around
	m.sum += passedElement(number, b.passed)
}

// carryPassed copies the counts from the earlier map when the event moves to another chart.
func (m *Map) carryPassed(before *Map) {
	for number := range before.buyers.high { // all records of buyers have a number below high
		if passed := before.buyers.at(number).passed; passed > 0 {
			m.notePassed(before.buyerID(number), passed)
		}
	}
}

// passedElement returns what one buyer's count adds to the state hash, m.sum. pair, fold and finish are the steps of
// the hash function (hash.go).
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

// passed writes the counts to a snapshot, or reads them from it. s.selected visits only the buyers who have a count,
// and s.Words writes or reads the count. s.Want makes a reader reject the snapshot as damaged if its condition is
// false.
func (s *snapshot) passed() {
	const what = "passed places"
	s.selected(what, int(s.m.buyers.high), s.m.isGiver, func(number int) {
		b := s.m.buyers.at(uint32(number))
		s.Words(what, &b.passed)
		s.Want(what, b.passed > 0 && b.holds > 0)
	})
	s.Want(what, s.m.hasGivers()) // an event without givers does not write this part
}
