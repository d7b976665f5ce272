package actors

import (
	"math"

	"github.com/parterre/parterre/actors/waitroom"
)

// This file advances an event's waiting rooms: it tells them the time and their stock, which counts the free, held and
// sold places behind a room. A room then ends the expired visits, and calls the next visitors as far as the stock
// allows.

func (a *eventActor) advanceGeneralRoom(nowMillis int64) {
	if room := a.rooms.inSlot[waitroom.GeneralSlot]; room != nil {
		room.Advance(nowMillis, a.stockOf(nowMillis, room.Allotments()))
	}
}

// advanceRooms tells some rooms the time and their stock. It closes a named room once all its allotments are released,
// which opens their places to everybody: its passes then buy nothing any more.
func (a *eventActor) advanceRooms(nowMillis int64, slots roomSet) {
	for slot, room := range a.rooms.each(slots) {
		stock := a.roomStock(nowMillis, slot, room.Allotments())
		// A named room whose allotments are all released has an empty stock. That cheap test comes first.
		hasQueue := isNamedQueue(nowMillis, slot, room)
		if hasQueue && stock == (waitroom.Stock{}) && len(a.appendUnreleased(nil, nowMillis, room.Allotments())) == 0 {
			room.Do(nowMillis, &waitroom.Request{Op: waitroom.OpClose}, stock, nil) // nil: no answer is needed
		}
		room.Advance(nowMillis, stock)
	}
}

// roomStock returns the stock of the room in a slot, which has the given allotments. Unlike stockOf, it leaves out the
// released allotments of a named room.
func (a *eventActor) roomStock(nowMillis int64, slot uint8, allotments []string) waitroom.Stock {
	if slot == waitroom.GeneralSlot {
		return a.stockOf(nowMillis, allotments)
	}

	var buffer [waitroom.MaxAllotments]string
	guarded := a.appendUnreleased(buffer[:0], nowMillis, allotments)
	if len(guarded) == 0 {
		return waitroom.Stock{}
	}
	return a.stockOf(nowMillis, guarded)
}

// appendUnreleased appends those allotments to names that are not released.
func (a *eventActor) appendUnreleased(names []string, nowMillis int64, allotments []string) []string {
	for _, name := range allotments {
		if !a.seats.AllotmentState(nowMillis, name).Released {
			names = append(names, name)
		}
	}
	return names
}

// stockOf returns how many places of some allotments are free, held and sold, whether they are on sale, and when that
// next changes.
func (a *eventActor) stockOf(nowMillis int64, allotments []string) waitroom.Stock {
	c, on, turnsMillis := a.seats.Stock(nowMillis, allotments)
	return waitroom.Stock{
		Free: places32(c.Free), Held: places32(c.Held), Sold: places32(c.Sold), Off: !on, TurnsMillis: turnsMillis,
	}
}

func places32(n int) uint32 { return uint32(min(n, math.MaxUint32)) }
