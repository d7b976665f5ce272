package actors

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

// This file decides the requests to an event's waiting rooms. The event's actor itself creates and deletes rooms, and
// passes all other requests to the room. An event may have a general room, whose name is empty, and named rooms that
// guard certain allotments. Each room stands in a numbered slot. The ledger has the names, and what outlasts a deleted
// room. A room's stock counts the free, held and sold places behind it.

// decideRoomRequest decides a request to a room. result is nil if no caller waits. result.Room gets the room's own
// answer, unless the event has refused the request before it reached the room.
func (a *eventActor) decideRoomRequest(nowMillis int64, q *waitroom.Request, result *command.Result) {
	if a.rooms == nil {
		a.rooms = &rooms{}
	}

	var answer waitroom.Answer
	refusal := a.operateRoom(nowMillis, q, &answer)
	revision := a.rooms.revision()
	if revision == 0 { // the event has never had a room, so its commands keep the path without rooms
		a.rooms = nil
	}

	if result == nil {
		return
	}
	result.Answer = refusal
	result.Answer.Revision = revision
	if refusal.Code == seatmap.CodeOK {
		result.Room = &answer
	}
	if answer.Code != waitroom.CodeOK {
		result.Answer.Code = seatmap.CodeWaitingRoom
	}
}

// operateRoom carries out q. The room writes its answer into answer, and a refusal by the event is returned.
func (a *eventActor) operateRoom(
	nowMillis int64, q *waitroom.Request, answer *waitroom.Answer,
) (refusal seatmap.Answer) {
	if q.Op == waitroom.OpPut && q.Room != "" {
		if refusal := a.checkRoomAllotments(nowMillis, q); refusal.Code != seatmap.CodeOK {
			return refusal
		}
	}
	if q.Op == waitroom.OpDelete && a.rooms.isRepeatedDeletion(q) {
		return seatmap.Answer{} // a retry succeeds, and deletes nothing
	}

	slot, room := a.rooms.find(q.Room)
	givesAllSettings := q.Op == waitroom.OpPut && q.Set == 0 // otherwise q.Set names the settings to change
	if room == nil && givesAllSettings {
		return a.createRoom(nowMillis, q, answer)
	}

	// A room's round is how many rooms the event had deleted when the room was made. So a request of another round is
	// about the visitors of a deleted room that had the same name.
	isForDeletedRoom := q.Op.NamesVisitors() && q.Round != a.rooms.ledger.slots[slot].round
	if room == nil || isForDeletedRoom {
		answer.Code = waitroom.CodeNoRoom
		return seatmap.Answer{}
	}
	if q.Op == waitroom.OpDelete {
		return a.deleteRoom(nowMillis, slot, q)
	}

	isNewcomer := q.Op == waitroom.OpEnter && !room.IsInside(q)
	room.Do(nowMillis, q, a.roomStock(nowMillis, slot, room.Allotments()), answer)
	if isNewcomer && answer.Session != 0 {
		a.event.entries.Add(1) // for metrics
	}
	return seatmap.Answer{}
}

// checkRoomAllotments checks the allotments that a request gives to a named room.
func (a *eventActor) checkRoomAllotments(nowMillis int64, q *waitroom.Request) (refusal seatmap.Answer) {
	// The allotments stay as they are if the request has no settings, or if q.Set names only other settings.
	if q.Config == nil || (q.Set != 0 && q.Set&waitroom.SetAllotments == 0) {
		return refusal
	}

	if len(q.Config.Allotments) == 0 {
		return invalid("allotments", "a named room needs 1 to 16")
	}
	for i, name := range q.Config.Allotments {
		if name == seatmap.OpenPlaces || name == seatmap.BlockedPlaces {
			return invalid(fmt.Sprintf("allotments[%d]", i), "a named room guards neither open nor blocked places")
		}
		if !a.seats.AllotmentState(nowMillis, name).Exists {
			return seatmap.Answer{Code: seatmap.CodeUnknownAllotment, Reason: "The event has no allotment " + name + "."}
		}
	}
	return refusal
}

// createRoom decides the first OpPut of a room. A named room takes the first vacant slot.
func (a *eventActor) createRoom(nowMillis int64, q *waitroom.Request, answer *waitroom.Answer) (refusal seatmap.Answer) {
	rs := a.rooms
	slot := uint8(waitroom.GeneralSlot)
	var counted []string // the allotments of its stock; nil, for the general room, means the open places
	if q.Room != "" && q.Config != nil {
		slot = uint8(bits.TrailingZeros16(^uint16(rs.used | generalRoom))) // the lowest bit that is not set
		counted = q.Config.Allotments
	}
	if slot == roomSlots {
		const reason = "The event has as many named rooms as it may. Delete the room of a past phase first."
		return seatmap.Answer{Code: seatmap.CodeLimitReached, Reason: reason}
	}

	record := &rs.ledger.slots[slot]
	room := waitroom.NewAfter(record.deleted) // so that the passes of the slot's deleted room stay invalid
	room.At(a.level)
	room.Do(nowMillis, q, a.roomStock(nowMillis, slot, counted), answer)

	if answer.Code == waitroom.CodeOK {
		rs.occupy(slot, room)
		record.name = strings.Clone(q.Room)
		record.round = rs.ledger.deletions
		a.noteRoomsChanged()
	}
	return refusal
}

// deleteRoom deletes a room unless visitors or places still need it.
func (a *eventActor) deleteRoom(nowMillis int64, slot uint8, q *waitroom.Request) (refusal seatmap.Answer) {
	rs := a.rooms
	room := rs.inSlot[slot]

	a.advanceRooms(nowMillis, onlyRoom(slot)) // so that expired visits do not count
	if reason := cmp.Or(neededByVisitors(nowMillis, slot, room), a.neededByPlaces(nowMillis, slot)); reason != "" {
		return inUse(reason)
	}

	rs.ledger.noteDeletion(nowMillis, slot, room, deletionHash(q))
	rs.inSlot[slot] = nil
	rs.used &^= onlyRoom(slot)
	a.noteRoomsChanged()
	return refusal
}

// noteRoomsChanged notes that a room was made or deleted. The next view of the rooms is published at once, since nodes
// take the keys with which they sign passes from that view.
func (a *eventActor) noteRoomsChanged() {
	a.rooms.ledgerHash = a.rooms.ledger.hash()
	a.roomsPublishedAt = 0 // as if no view had been published yet
}

// neededByVisitors returns why visitors still need a room, or "".
func neededByVisitors(nowMillis int64, slot uint8, room *waitroom.Room) string {
	switch {
	case room.HasLine():
		return "Visitors wait in this room. Close it first: that ends their wait."
	case room.HasVisitorsInside():
		return adviceOnVisits(nowMillis, room)
	case isNamedQueue(nowMillis, slot, room): // a named room that is neither closed nor in the mode "open"
		return "Visitors may still come to this room. Close it first."
	}
	return ""
}

// adviceOnVisits returns when and how the visits in a room end.
func adviceOnVisits(nowMillis int64, room *waitroom.Room) string {
	advice := "Visitors are inside this room. "
	if !room.IsClosedAt(nowMillis) {
		advice += "Close it, so that no more come in. "
	}
	ends := time.UnixMilli(room.LastVisitEndsMillis()).Add(time.Second).UTC().Format(time.RFC3339)
	return advice + "If they stay idle, the last visit ends by " + ends +
		". A visitor can leave earlier, with POST …/visitors/me/leave."
}

// neededByPlaces returns a reason to keep the room in a slot, if places on sale would need no pass without it; else "".
func (a *eventActor) neededByPlaces(nowMillis int64, slot uint8) string {
	// Compare the rooms as they are with a copy in which this room's slot is vacant.
	with := a.rooms
	without := *a.rooms
	without.used &^= onlyRoom(slot)

	for _, name := range a.seats.SellableAllotments() {
		state := a.seats.AllotmentState(nowMillis, name)
		losesGuard := state.OnSale && with.needPass(nowMillis, with.guardsOf(name, state)) &&
			!without.needPass(nowMillis, without.guardsOf(name, state))
		if !losesGuard {
			continue
		}

		if left, _, _ := a.seats.Stock(nowMillis, []string{name}); left.Free+left.Held > 0 {
			return fmt.Sprintf("The places in %q are on sale, and would need no pass any more. Pause the sale first, "+
				`as with "parterre event state paused %s".`, name, a.event.key)
		}
	}
	return ""
}

// isRepeatedDeletion reports whether a deletion is a retry, which must not delete a newer room of the same name.
func (rs *rooms) isRepeatedDeletion(q *waitroom.Request) bool {
	isSame := func(r slotRecord) bool { return r.deletedBy == deletionHash(q) }
	return q.Key != [16]byte{} && slices.ContainsFunc(rs.ledger.slots[:], isSame)
}

func deletionHash(q *waitroom.Request) uint64 {
	return mix(xxhash.Sum64(q.Key[:]), xxhash.Sum64String(q.Room))
}
