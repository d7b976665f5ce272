package actors

import (
	"fmt"

	"github.com/parterre/parterre/actors/coder"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/waitroom"
)

// This file writes the events' waiting rooms to a snapshot, and reads them back. An event may have a general room, and
// named rooms, each in a numbered slot. The event's roomLedger has the rooms' names, and what must be remembered of
// deleted rooms. That ledger is empty, and is not written, while the event has had only one general room.

// frozenRooms is the copy-on-write state of an event's rooms.
type frozenRooms struct {
	general *waitroom.Frozen   // nil = none
	ledger  *roomLedger        // nil = it is empty
	named   []*waitroom.Frozen // by slot
}

// freeze takes a copy-on-write image of the rooms, which can be written while they go on changing.
func (rs *rooms) freeze() (f frozenRooms) {
	for _, room := range rs.each(generalRoom) { // at most one
		f.general = room.Freeze()
	}
	for _, room := range rs.each(rs.named()) {
		f.named = append(f.named, room.Freeze())
	}
	if !rs.ledger.isEmpty() {
		f.ledger = new(rs.ledger) // a copy
	}
	return f
}

func (f *frozenRooms) release() {
	if f.general != nil {
		f.general.Release()
	}
	for _, room := range f.named {
		room.Release()
	}
}

// encodeRooms writes all general rooms, and then each ledger with its named rooms.
func encodeRooms(out *recordWriter, events []*freezeRequest) {
	for _, e := range events {
		if e.rooms.general != nil {
			out.stream(frameRoom, appendText(nil, e.event.key), e.rooms.general)
		}
	}

	for _, e := range events {
		if e.rooms.ledger != nil {
			out.stream(frameRoomLedger, appendText(nil, e.event.key), e.rooms.ledger)
		}
		for _, room := range e.rooms.named {
			out.stream(frameNamedRoom, nil, room)
		}
	}
}

// readRooms reads what encodeRooms has written.
func (s *stagedState) readRooms() error {
	readGeneral := func(into *rooms) error { return s.readRoom(into, waitroom.GeneralSlot) }
	if err := s.readRoomRecords(frameRoom, s.header.Rooms, readGeneral); err != nil {
		return err
	}
	return s.readRoomRecords(frameRoomLedger, s.header.RoomLedgers, s.readLedger)
}

// readRoomRecords reads records that begin with the key of an event that was read before.
func (s *stagedState) readRoomRecords(kind byte, count uint32, readRest func(into *rooms) error) error {
	last := ""
	for range count {
		s.in.begin(kind)
		key := s.in.text(command.MaxEventKeyBytes)
		if s.in.err != nil {
			return s.in.err
		}

		e := s.state.byKey[key]
		if e == nil || key <= last { // the keys must ascend
			return fmt.Errorf("%w: the room of event %q stands where none may", ErrSnapshotContent, key)
		}
		if !e.inRoomIndex { // this is the event's first record about rooms
			e.inRoomIndex = true
			s.rooms[e] = &rooms{}
			s.state.eventsWithRoom.Set(e.key, e)
		}

		// The reader's own error comes first: a damaged frame also makes the content look wrong.
		err := readRest(s.rooms[e])
		if s.in.err != nil {
			return s.in.err
		}
		if err != nil {
			return fmt.Errorf("%w: room of event %q: %w", ErrSnapshotContent, key, err)
		}
		last = key
	}
	return nil
}

// readLedger reads the rest of a ledger's record, and a record for each room that it names.
func (s *stagedState) readLedger(into *rooms) error {
	if err := into.ledger.encodeOrDecode(coder.NewReader(s.in, waitroom.ErrDamaged)); err != nil {
		return err
	}
	into.ledgerHash = into.ledger.hash()

	if err := s.in.end(); err != nil {
		return err
	}

	for slot := range uint8(roomSlots) {
		if into.ledger.slots[slot].name == "" { // the slot is vacant, or has the general room
			continue
		}
		s.in.begin(frameNamedRoom)
		if err := s.readRoom(into, slot); err != nil {
			return err
		}
	}
	return nil
}

func (s *stagedState) readRoom(into *rooms, slot uint8) error {
	room, err := waitroom.Restore(s.in)
	if err != nil {
		return err
	}
	into.occupy(slot, room)
	return s.in.end()
}
