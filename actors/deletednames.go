package actors

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"
	"github.com/tidwall/btree"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
)

// This file remembers the names of deleted events, each with its last revision. The names are replicated state, so
// every change also updates the state hash.

// deletedName is all that a partition keeps of a deleted event.
type deletedName struct {
	name     string
	revision uint64 // the event's last revision
	index    uint64 // the index of the log entry that deleted the event; 0 = unknown
}

func (n deletedName) isOlderThan(other deletedName) bool {
	return cmp.Or(cmp.Compare(n.index, other.index), cmp.Compare(n.name, other.name)) < 0
}

// element returns the name's element of the state hash. An unknown index is left out, so that names from before
// feature.ForgottenNames keep their hash.
func (n deletedName) element() uint64 {
	withIndex := n.index != 0
	return mix(deletedSeed, xxhash.Sum64(n.appendFields(nil, withIndex)))
}

func (n deletedName) appendFields(b []byte, withIndex bool) []byte {
	b = binary.LittleEndian.AppendUint64(appendText(b, n.name), n.revision)
	if withIndex {
		b = binary.LittleEndian.AppendUint64(b, n.index)
	}
	return b
}

// deletedNames lets a new event begin after the revisions of every deleted event of its name. So an ETag, or a position
// in the feed of changes, that a client has from the old event never matches the new one. It keeps the newest names,
// and one number for all older names.
type deletedNames struct {
	byName btree.Map[string, deletedName]
	byAge  *btree.BTreeG[deletedName]
	// firstRevision is above the revisions of all forgotten names. An event whose name is unknown begins with it.
	firstRevision uint64
}

func newDeletedNames() deletedNames {
	return deletedNames{byAge: btree.NewBTreeG(deletedName.isOlderThan)}
}

// put adds a name, or replaces it.
func (d *deletedNames) put(sum *stateSum, n deletedName) {
	d.remove(sum, n.name)
	d.byName.Set(n.name, n)
	d.byAge.Set(n)
	sum.add(n.element())
}

func (d *deletedNames) remove(sum *stateSum, name string) (n deletedName, found bool) {
	n, found = d.byName.Delete(name)
	if found {
		d.byAge.Delete(n)
		sum.remove(n.element())
	}
	return n, found
}

// take gives a name to a new event, and returns that event's first revision.
func (d *deletedNames) take(sum *stateSum, name string) uint64 {
	if n, found := d.remove(sum, name); found {
		return n.revision + 1
	}
	return d.firstRevision
}

// keepNewest forgets the oldest names until at most limit are left.
func (d *deletedNames) keepNewest(sum *stateSum, limit int) {
	for d.byName.Len() > limit {
		oldest, _ := d.byAge.Min()
		d.remove(sum, oldest.name)
		d.raiseFirstRevision(sum, oldest.revision+1)
	}
}

func (d *deletedNames) raiseFirstRevision(sum *stateSum, to uint64) {
	before := d.firstRevisionElement()
	d.firstRevision = max(d.firstRevision, to)
	sum.replace(before, d.firstRevisionElement())
}

// firstRevisionElement returns what firstRevision adds to the state hash. That is 0 until a name is forgotten, so that
// the hashes of earlier feature levels stay the same.
func (d *deletedNames) firstRevisionElement() uint64 {
	if d.firstRevision == 0 {
		return 0
	}
	return mix(firstRevisionSeed, d.firstRevision)
}

// encodeDeleted writes the names into a snapshot of the given feature level, sorted and in one record.
func encodeDeleted(out *recordWriter, names *btree.Map[string, deletedName], level uint16) {
	writeAll(out, frameDeleted, slices.Values(names.Values()), func(n deletedName, b []byte) []byte {
		return n.appendFields(b, level >= uint16(feature.ForgottenNames))
	})
}

// readDeleted reads the snapshot's record of the names of deleted events, if there is one.
func (s *stagedState) readDeleted() error {
	s.state.deleted.raiseFirstRevision(&s.sum, s.header.FirstRevision)
	if s.header.Deleted == 0 {
		return nil
	}

	s.in.begin(frameDeleted)
	last := ""
	for i := uint32(0); i < s.header.Deleted && s.in.err == nil; i++ {
		n := deletedName{name: s.in.text(command.MaxEventKeyBytes), revision: s.in.uint64()}
		if s.level >= uint16(feature.ForgottenNames) {
			n.index = s.in.uint64()
		}

		// The names must ascend, and no existing event may have one of them.
		if n.name <= last || s.state.byKey[n.name] != nil {
			return fmt.Errorf("%w: deleted event %q stands where none may", ErrSnapshotContent, n.name)
		}
		last = n.name
		s.state.deleted.put(&s.sum, n)
	}
	return s.in.end()
}
