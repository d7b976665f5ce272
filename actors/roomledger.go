package actors

import (
	"io"
	"math"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/parterre/parterre/actors/coder"
	"github.com/parterre/parterre/actors/waitroom"
)

// This file keeps the ledger of an event's waiting rooms: their names, and what must outlast a deleted room. Each room
// stands in a numbered slot, which a later room may take. A draw is the lottery that orders the visitors who came
// before a room opened. Visitors see the draws of deleted rooms too, so that nobody can repeat a draw in secret.

// maxKeptDraws bounds the draws of deleted rooms that an event lists. Each is part of every answer to a visitor.
const maxKeptDraws = 8

// roomLedger is an event's ledger. While the event has had only one general (unnamed) room, the ledger is empty, and is
// in no hash or snapshot.
type roomLedger struct {
	slots            [roomSlots]slotRecord
	deletions        uint32
	deletedRevisions uint64          // the deleted rooms' revisions, so that the sum over all rooms never falls
	deletedDraws     uint32          // counts the deleted rooms that had drawn
	draws            []waitroom.Draw // the largest of these draws, in the order of deletion; replaced, never changed
}

// slotRecord is what the ledger knows about one slot.
type slotRecord struct {
	name      string           // "" for the general room, and in a vacant slot
	round     uint32           // how many rooms the event had deleted when this room was made; tells namesakes apart
	deleted   waitroom.Serials // the last numbers of key and visit that a deleted room gave out
	deletedBy uint64           // hash of the request that deleted that room
}

func (l *roomLedger) isEmpty() bool { return l.slots == [roomSlots]slotRecord{} }

// noteDeletion makes a slot vacant, and keeps what must outlast its room. by is the hash of the deleting request.
func (l *roomLedger) noteDeletion(nowMillis int64, slot uint8, room *waitroom.Room, by uint64) {
	if draw := room.Draw(l.slots[slot].name); draw.Numbers > 0 { // Numbers counts the visitors in the draw
		draw.DeletedMillis = nowMillis
		l.keepDraw(draw)
	}

	l.slots[slot] = slotRecord{deleted: room.Serials(), deletedBy: by}
	l.deletions++
	l.deletedRevisions += room.Revision() + 1 // the deletion itself is a change
}

// keepDraw adds a draw. At the limit the draw with the fewest visitors is dropped, so that small test draws cannot push
// a real one out.
func (l *roomLedger) keepDraw(draw waitroom.Draw) {
	l.deletedDraws++
	l.draws = append(slices.Clone(l.draws), draw)
	if len(l.draws) <= maxKeptDraws {
		return
	}

	smallest := 0
	for i := range l.draws {
		if l.draws[i].Numbers < l.draws[smallest].Numbers {
			smallest = i
		}
	}
	l.draws = slices.Delete(l.draws, smallest, smallest+1)
}

// hash returns the hash of the ledger's bytes, or 0 if it is empty.
func (l *roomLedger) hash() uint64 {
	if l.isEmpty() {
		return 0
	}
	digest := xxhash.New()
	_ = l.Encode(digest) // a digest never fails
	return digest.Sum64()
}

// Encode writes the ledger for a snapshot.
func (l *roomLedger) Encode(w io.Writer) error { return l.encodeOrDecode(coder.NewWriter(w)) }

// encodeOrDecode writes or reads the ledger, depending on c, so that one list of fields serves both. The texts name the
// fields in errors. Words handles numbers of 32 bits. The last argument of Text, Number and List is the largest valid
// length or value. Want makes the reading fail unless its condition holds.
func (l *roomLedger) encodeOrDecode(c *coder.Coder) error {
	for i := range l.slots {
		s := &l.slots[i]
		c.Text("room", &s.name, waitroom.MaxRoomName)
		c.Words("round and key", &s.round, &s.deleted.Key)
		coder.Number(c, "session", &s.deleted.Session, math.MaxUint64)
		c.Hash("deletion", &s.deletedBy)
	}

	c.Want("the general room's name", l.slots[waitroom.GeneralSlot].name == "")
	c.Words("deletions", &l.deletions, &l.deletedDraws)
	coder.Number(c, "revisions", &l.deletedRevisions, math.MaxUint64)

	for _, draw := range coder.List(c, "draws", &l.draws, maxKeptDraws) {
		c.Text("room", &draw.Room, waitroom.MaxRoomName)
		coder.Number(c, "opening", &draw.OpensMillis, math.MaxInt64)
		coder.Number(c, "numbers", &draw.Numbers, math.MaxUint64)
		c.Bytes("seed's hash", draw.SeedHash[:])
		coder.Number(c, "deletion", &draw.DeletedMillis, math.MaxInt64)
	}
	return c.Close()
}
