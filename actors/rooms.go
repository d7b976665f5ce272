package actors

import (
	"iter"
	"math/bits"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

// This file holds the set of an event's waiting rooms, and adds them to the event's hash and deadlines. An event may
// have one general room, and several named rooms, each of which is the queue for certain allotments.

// roomSlots is the number of rooms that an event can have. Each room has a numbered position, its slot, and one slot is
// kept for the general room. These slots have nothing to do with those of seats.
const roomSlots = 1 + waitroom.MaxNamedRooms

// slotSet has a bit for each slot.
type slotSet uint16

const generalRoom slotSet = 1 << waitroom.GeneralSlot

func (s slotSet) has(slot uint8) bool { return s>>slot&1 != 0 }

// rooms are the waiting rooms of one event. They are nil until the event gets its first room.
type rooms struct {
	inSlot [roomSlots]*waitroom.Room // nil = the slot is vacant
	used   slotSet                   // the slots that have a room
	ledger roomLedger                // the rooms' names, and what outlasts a deleted room
	// ledgerHash is the cached hash of ledger.
	ledgerHash uint64
}

// in yields the slot and the room for each of the given slots that has a room, in ascending order.
func (s *rooms) in(slots slotSet) iter.Seq2[uint8, *waitroom.Room] {
	return func(yield func(uint8, *waitroom.Room) bool) {
		for left := slots & s.used; left != 0; left &= left - 1 { // clears the lowest bit
			slot := uint8(bits.TrailingZeros16(uint16(left)))
			if !yield(slot, s.inSlot[slot]) {
				return
			}
		}
	}
}

// named returns the slots of the named rooms.
func (s *rooms) named() slotSet { return s.used &^ generalRoom }

// find returns the room of that name, or nil. The general room's name is empty.
func (s *rooms) find(name string) (uint8, *waitroom.Room) {
	for slot, room := range s.in(s.used) {
		if s.ledger.slots[slot].name == name {
			return slot, room
		}
	}
	return 0, nil
}

func (s *rooms) occupy(slot uint8, room *waitroom.Room) {
	s.inSlot[slot] = room
	s.used |= 1 << slot
}

// revision returns a number that rises with each change that a view shows. It includes the revisions of deleted rooms,
// so that it does not fall when a room is deleted.
func (s *rooms) revision() uint64 {
	sum := s.ledger.deletedRevisions
	for _, room := range s.in(s.used) {
		sum += room.Revision()
	}
	return sum
}

// eventHash returns the hash of an event's state. Without a room, that is the seat map's hash.
func eventHash(seats *seatmap.Map, s *rooms) uint64 {
	if s == nil {
		return seats.Hash()
	}
	return s.mixInto(seats.Hash(), s.ledgerHash, (*waitroom.Room).Hash)
}

// rehashEvent computes eventHash from scratch.
func rehashEvent(seats *seatmap.Map, s *rooms) uint64 {
	if s == nil {
		return seats.Rehash()
	}
	return s.mixInto(seats.Rehash(), s.ledger.hash(), (*waitroom.Room).Rehash)
}

// mixInto adds the rooms and the ledger to a seat map's hash. An empty ledger adds nothing, so that an event with only
// a general room keeps the hash that it had before there were named rooms.
func (s *rooms) mixInto(hash, ledgerHash uint64, hashOf func(*waitroom.Room) uint64) uint64 {
	for _, room := range s.in(s.used) {
		hash = mix(hash, hashOf(room))
	}
	if ledgerHash != 0 {
		hash = mix(hash, ledgerHash)
	}
	return hash
}

// nextDue returns the earliest log time at which the seat map or a room has work to do without a request, such as
// expiring a hold. ok is false if there is none. s is nil for an event without rooms.
func nextDue(seats *seatmap.Map, s *rooms) (atMillis int64, ok bool) {
	atMillis, ok = seats.NextDeadlineMillis()
	if s == nil {
		return atMillis, ok
	}

	for _, room := range s.in(s.used) {
		if at, due := room.NextDueMillis(); due && (!ok || at < atMillis) {
			atMillis = at
			ok = true
		}
	}
	return atMillis, ok
}
