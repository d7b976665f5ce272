package actors

import (
	"bytes"
	"cmp"
	"container/heap"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file keeps the partition's table of group holds. A group hold is one hold over several events: each event has an
// ordinary hold as its part, and this table records which parts belong together. The table is replicated state, so it
// is written to snapshots, and each change also updates the state hash.

// groupHold links holds of several events that are paid, extended and released together. It is immutable: a change
// replaces it, so that a snapshot can be written meanwhile.
type groupHold struct {
	id          seatmap.ID
	key         seatmap.Key // idempotency key of the request that made it
	fingerprint uint64      // hash of that request, which tells a retry from another request
	account     string      // the partner that owns it; "" = the organiser
	events      []string    // their keys, in order
	// untilMillis is the deadline while the hold is open, and afterwards the time of the last request about it. An
	// ended hold is kept for a day from then, because the events remember idempotency keys that long, and a retry must
	// find them.
	untilMillis int64
	ended       bool

	position int // in the queue; no part of the state
}

// dueMillis returns when the hold next changes without a request.
func (h *groupHold) dueMillis() int64 {
	if h.ended {
		return h.untilMillis + seatmap.KeyLifeMillis
	}
	return h.untilMillis
}

// groupHolds are the group holds of a partition, by id and by the key that created them.
type groupHolds struct {
	byID  map[seatmap.ID]*groupHold
	byKey map[seatmap.Key]*groupHold
	queue groupQueue
	open  int // holds that have not ended
}

func newGroupHolds() groupHolds {
	return groupHolds{byID: map[seatmap.ID]*groupHold{}, byKey: map[seatmap.Key]*groupHold{}}
}

// findNamed returns the group hold that a request names, or nil. A partner finds only its own holds.
func (g *groupHolds) findNamed(r *seatmap.Request) *groupHold {
	h := g.byID[r.ID]
	if h != nil && r.Account != "" && h.account != r.Account {
		return nil
	}
	return h
}

// full reports whether the limit of group holds is reached.
func (g *groupHolds) full() bool {
	return g.open >= MaxGroupHolds || len(g.queue) >= maxKnownGroupHolds
}

// put adds a group hold, or replaces the one with its id.
func (g *groupHolds) put(sum *stateSum, h *groupHold) {
	old := g.byID[h.id]
	if old != nil {
		sum.remove(old.element())
		g.count(old, -1)
		h.position = old.position
		g.queue[h.position] = h
		heap.Fix(&g.queue, h.position)
	} else {
		heap.Push(&g.queue, h)
	}

	g.byID[h.id] = h
	g.byKey[h.key] = h
	sum.add(h.element())
	g.count(h, 1)
}

// count adds n to the number of open holds, if h is open.
func (g *groupHolds) count(h *groupHold, n int) {
	if !h.ended {
		g.open += n
	}
}

// expire ends expired holds and forgets holds that ended a day ago, a bounded number at a time.
func (g *groupHolds) expire(sum *stateSum, nowMillis int64) {
	for range forgetPerGroupCommand {
		if len(g.queue) == 0 || g.queue[0].dueMillis() > nowMillis {
			return
		}

		h := g.queue[0]
		if !h.ended {
			g.put(sum, h.endedAt(h.untilMillis))
			continue
		}

		heap.Pop(&g.queue)
		delete(g.byID, h.id)
		delete(g.byKey, h.key)
		sum.remove(h.element())
	}
}

// openUntil returns a copy of the group hold that is open, and has the given deadline.
func (h *groupHold) openUntil(deadlineMillis int64) *groupHold {
	next := *h
	next.untilMillis = deadlineMillis
	next.ended = false
	return &next
}

// endedAt returns a copy of the group hold that has ended, and is remembered for a day from the given time.
func (h *groupHold) endedAt(millis int64) *groupHold {
	next := *h
	next.untilMillis = millis
	next.ended = true
	return &next
}

// element returns the hold's element of the state hash.
func (h *groupHold) element() uint64 {
	fields := h.appendFields(make([]byte, 0, 512))
	return mix(groupHoldSeed, xxhash.Sum64(fields))
}

// The flags of a group hold in a snapshot.
const (
	groupHoldHasEnded   = 1 << iota
	groupHoldHasAccount // the account's name follows the list of events
)

// appendFields appends the hold as it stands in a snapshot. The hash uses the same bytes.
func (h *groupHold) appendFields(b []byte) []byte {
	b = append(b, h.id[:]...)
	b = append(b, h.key[:]...)
	b = binary.LittleEndian.AppendUint64(b, h.fingerprint)
	b = binary.LittleEndian.AppendUint64(b, uint64(h.untilMillis))

	flags := uint32(0)
	if h.ended {
		flags |= groupHoldHasEnded
	}
	if h.account != "" {
		flags |= groupHoldHasAccount
	}
	b = binary.LittleEndian.AppendUint32(b, flags)

	b = binary.LittleEndian.AppendUint32(b, uint32(len(h.events)))
	for _, event := range h.events {
		b = appendText(b, event)
	}
	if h.account != "" {
		b = appendText(b, h.account)
	}
	return b
}

// groupHold reads the fields that appendFields wrote.
func (r *recordReader) groupHold() *groupHold {
	h := &groupHold{}
	r.fields(h.id[:], h.key[:])
	h.fingerprint = r.uint64()
	h.untilMillis = int64(r.uint64())

	numbers := r.uint64() // the flags in the low 32 bits, and the number of events in the high 32 bits
	flags := uint32(numbers)
	events := uint32(numbers >> 32)
	h.ended = flags&groupHoldHasEnded != 0
	hasUnknownFlags := flags > (groupHoldHasEnded | groupHoldHasAccount)
	if hasUnknownFlags || events == 0 || events > command.MaxGroupEvents {
		r.refuse(ErrSnapshotContent, "group hold of %d events", events)
		return h
	}

	for range events {
		h.events = append(h.events, r.text(command.MaxEventKeyBytes))
	}
	if flags&groupHoldHasAccount != 0 {
		h.account = r.text(seatmap.MaxAccountBytes)
	}
	return h
}

// readGroupHolds reads the snapshot's record of the group holds, if there is one.
func (s *stagedState) readGroupHolds() error {
	if s.header.GroupHolds == 0 {
		return nil
	}

	s.in.begin(frameGroupHolds)
	last := seatmap.ID{}
	for n := uint32(0); n < s.header.GroupHolds && s.in.err == nil; n++ {
		h := s.in.groupHold()
		// The ids must ascend, and no two holds may have the same key.
		if bytes.Compare(h.id[:], last[:]) <= 0 || s.state.groupHolds.byKey[h.key] != nil {
			return fmt.Errorf("%w: group hold %s stands where none may", ErrSnapshotContent, h.id)
		}
		last = h.id
		s.state.groupHolds.put(&s.sum, h)
	}
	return s.in.end()
}

// encodeGroupHolds writes the group holds in the order of their ids.
func encodeGroupHolds(out *recordWriter, holds []*groupHold) {
	byID := func(a, b *groupHold) int { return bytes.Compare(a.id[:], b.id[:]) }
	sorted := slices.SortedFunc(slices.Values(holds), byID)
	writeAll(out, frameGroupHolds, slices.Values(sorted), (*groupHold).appendFields)
}

// groupQueue is a heap of the group holds by due time. Ties have a fixed order, too, since all replicas must take the
// same holds first.
type groupQueue []*groupHold

func (q groupQueue) Len() int { return len(q) }

func (q groupQueue) Less(i, j int) bool {
	a, b := q[i], q[j]
	return cmp.Or(cmp.Compare(a.dueMillis(), b.dueMillis()), bytes.Compare(a.id[:], b.id[:])) < 0
}

func (q groupQueue) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].position, q[j].position = i, j
}

// Push implements heap.Interface.
func (q *groupQueue) Push(x any) {
	h := x.(*groupHold)
	h.position = len(*q)
	*q = append(*q, h)
}

// Pop implements heap.Interface.
func (q *groupQueue) Pop() any {
	last := len(*q) - 1
	h := (*q)[last]
	(*q)[last] = nil
	*q = (*q)[:last]
	return h
}
