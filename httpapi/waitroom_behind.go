package httpapi

import (
	"context"
	"errors"
	"time"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/actors/waitroom/pass"
)

// A node that has just started, or was cut off, may lack the room or the key that has signed a pass, a token or an
// invitation. It must catch up before it judges them, since a refusal sends their visitor to the end of the line.

// A text that is older than justSigned needs no new read barrier: any barrier of the last recentBarrier has brought its
// key. The difference between the two durations allows for the signer's clock.
const (
	justSigned    = 3 * time.Second
	recentBarrier = time.Second
)

// roomsFor returns a view of an event's rooms that is new enough to judge a signed text, or nil if the event is unknown.
func (a *api) roomsFor(text, event string) (*actors.RoomsView, *problem) {
	if rooms := a.localRooms(event); !mayBeNewer(text, event, rooms) {
		return rooms, nil
	}

	rooms, p := a.roomsAfterSigning(text, event)
	if p != nil && p.code == codeUnknownEvent {
		return nil, nil
	}
	return rooms, p
}

// roomsAfterSigning returns an event's rooms after this node has applied all that was decided before a text was signed.
func (a *api) roomsAfterSigning(text, event string) (*actors.RoomsView, *problem) {
	// An empty ring verifies nothing, but reads the fields. The time only decides how new the barrier must be.
	unchecked, _ := pass.Ring{}.Check(text, pass.KindPass, pass.EventHash(event), 0)

	moment := time.Now()
	age := a.millis() - unchecked.IssuedMillis
	if max(age, -age) > justSigned.Milliseconds() {
		moment = moment.Add(-recentBarrier)
	}
	return a.roomsAsOf(moment, event)
}

// roomsAsOf works like eventAsOf, and returns the event's rooms.
func (a *api) roomsAsOf(moment time.Time, event string) (*actors.RoomsView, *problem) {
	e, p := a.eventAsOf(moment, event)
	if p != nil {
		return nil, p
	}

	ctx, cancel := context.WithTimeout(context.Background(), catchUpTimeout)
	defer cancel()
	rooms, err := e.FreshRooms(ctx)
	if err != nil {
		return nil, problemOfError(err, false)
	}
	return rooms, nil
}

// mayBeNewer reports whether a signed text names this event, and a key that comes after all keys of a view.
func mayBeNewer(text, event string, rooms *actors.RoomsView) bool {
	slotAndLane, key := pass.Peek(text)
	slot, _ := waitroom.SlotAndLane(slotAndLane)
	if key == 0 || slot > waitroom.MaxNamedRooms { // no room can have signed it
		return false
	}
	if rooms != nil && hasSeenKey(rooms, slot, key) {
		return false
	}

	_, err := pass.Ring{}.Check(text, pass.KindPass, pass.EventHash(event), 0)
	return errors.Is(err, pass.ErrBadSignature) // an empty ring finds all other faults first
}

// hasSeenKey reports whether a view knows a signing key of the room in a slot, or a later key. Keys are numbered by
// age.
func hasSeenKey(rooms *actors.RoomsView, slot uint8, key uint32) bool {
	room := rooms.InSlot(slot)
	if room == nil {
		return rooms.IsDeletedKey(slot, key)
	}
	ring := room.Figures().Ring
	return len(ring) > 0 && key <= ring[len(ring)-1].Number
}

// roomFor works like roomOf, but returns a view that is new enough to judge a signed text.
func (a *api) roomFor(r *request, at roomName, text string) *actors.RoomView {
	if r.problem != nil || text == "" {
		return a.roomOf(r, at)
	}

	rooms := a.localRooms(at.event)
	if rooms == nil || rooms.Named(at.room) == nil || mayBeNewer(text, at.event, rooms) {
		var p *problem
		if rooms, p = a.roomsAfterSigning(text, at.event); p != nil {
			r.refuse(p)
			return nil
		}
	}

	room := rooms.Named(at.room)
	if room == nil {
		r.refuse(a.unknownRoom(at))
	}
	return room
}

// localRooms returns this node's view of an event's rooms, or nil if it does not know the event.
func (a *api) localRooms(event string) *actors.RoomsView {
	if e, found := a.node.Event(event); found {
		return e.Rooms()
	}
	return nil
}
