package raftlog

import (
	"fmt"

	"github.com/parterre/parterre/actors/command"
)

// This file queues commands until they are proposed to Raft. A caller submits a Batch, and its commands are encoded
// straight into the last draft of the queue. A draft is the bytes of a future log entry. The proposer is the loop that
// takes the drafts in order and hands them to Raft, and the FSM is the state machine that applies them.

// Batch is a list of commands whose caller is told once, when all are answered. A batch may be decided in several
// entries, always in order, and shares entries with other batches.
//
// From a successful Submit until Done is called, the batch and everything it points to belong to the group. Afterwards
// the caller owns them again, and the group keeps no reference. Results stay valid as long as the caller keeps them:
// their strings alias the entry's bytes, the chart or the map's arenas, which are never overwritten. A retained Result
// therefore keeps up to one entry's bytes (256 KiB) alive.
//
// To submit the same Batch again without allocating, leave Results in place. Its slices are reused, which overwrites
// the previous results.
type Batch struct {
	Commands []command.Command
	// Results is filled by the group and is valid for the first Decided commands. Err applies to the others. The group
	// allocates it if its capacity is smaller than len(Commands).
	Results []command.Result
	Decided int
	// Err is why the commands from Decided on have no result. After ErrNotLeader, ErrHalted or ErrClosed they were not
	// proposed. After ErrOutcomeUnknown some of them may have been proposed, and may yet be applied.
	Err error
	// Done is called once, from the proposer's goroutine, and must not block. It may call Submit.
	Done func(*Batch)
}

// reset prepares b for a submission.
func (b *Batch) reset() {
	b.Decided = 0
	b.Err = nil

	if n := len(b.Commands); cap(b.Results) >= n {
		b.Results = b.Results[:n]
	} else {
		b.Results = make([]command.Result, n)
	}
}

// Limits of the proposer's queue, besides Config.QueueCommands.
const (
	maxQueueBytes = 128 << 20
	// preEncodeBytes is the size above which a chart is encoded before the queue's lock is taken.
	preEncodeBytes = 64 << 10
	// maxSpareDrafts bounds the drafts kept for another use.
	maxSpareDrafts = 4
	// minDraftBytes is the smallest capacity of a draft's buffer.
	minDraftBytes = 1 << 10
)

// draft is an entry that is being filled or is in flight. The submitting goroutines encode the commands, so that the
// proposer's loop, the serial part of the path, only adds time and checksum.
type draft struct {
	// data is the entry's bytes, including the header. Raft's log cache keeps it, so it is never reused.
	data     []byte
	kind     entryKind
	count    int // commands
	segments []segment

	// The proposer sets the following fields. The FSM writes to them too, if it takes the draft while it applies the
	// entry (see proposer.takeAwaited). A checkpoint is an entry with the leader's state hash, which replicas compare.
	results  []command.Result
	wantHash bool   // the FSM must hash the state after this entry, for a checkpoint
	index    uint64 // log index of the entry, if hashed
	hash     uint64
	hashed   bool
	// outcome is set by the proposer; nil = results are valid.
	outcome error
	// abandoned is set if the FSM may still read the draft and write its results after its outcome was reported. Such a
	// draft is never reused.
	abandoned bool
}

// segment is the part of a batch that an entry decides: its commands [from, to).
type segment struct {
	batch    *Batch
	from, to int
}

// queue holds drafts in order. It is guarded by the proposer's lock.
type queue struct {
	drafts   []*draft
	commands int
	bytes    int
	spare    []*draft
	// lastEntryBytes is the approximate size of the last entry, used as the capacity of the next buffer.
	lastEntryBytes int
}

// isLarge reports whether a command is encoded before the lock is taken.
func isLarge(c *command.Command) bool {
	return c.Chart != nil && len(c.Chart.Document)+len(c.Chart.PlanCode) >= preEncodeBytes
}

func hasLarge(b *Batch) bool {
	for i := range b.Commands {
		if isLarge(&b.Commands[i]) {
			return true
		}
	}
	return false
}

// encodeLarge encodes a batch's large commands, each with room for an entry's header before it. The elements for the
// other commands are nil.
func encodeLarge(b *Batch) [][]byte {
	encoded := make([][]byte, len(b.Commands))
	for i := range b.Commands {
		if c := &b.Commands[i]; isLarge(c) {
			// minDraftBytes leaves some room for the command's other fields.
			capacity := entryHeaderBytes + len(c.Chart.Document) + len(c.Chart.PlanCode) + minDraftBytes
			encoded[i] = command.AppendCommand(make([]byte, entryHeaderBytes, capacity), c)
		}
	}
	return encoded
}

// add appends the batch's commands, all of them or none. encoded is nil, or the result of encodeLarge.
func (q *queue) add(b *Batch, encoded [][]byte) error {
	// The rollback is deferred, so that it also runs if the encoder panics.
	before := q.savepoint()
	added := false
	defer func() {
		if !added {
			q.rollBack(before)
		}
	}()

	for i := range b.Commands {
		var err error
		if encoded != nil && encoded[i] != nil {
			err = q.addEncoded(b, i, encoded[i])
		} else {
			err = q.addCommand(b, i)
		}
		if err != nil {
			return err
		}
	}

	added = true
	return nil
}

// addCommand encodes command i of b into the open draft.
func (q *queue) addCommand(b *Batch, i int) error {
	// The size of a command is known only after it is encoded.
	d := q.openDraft()
	start := len(d.data)
	d.data = command.AppendCommand(d.data, &b.Commands[i])
	size := len(d.data) - start
	if size > MaxLoneCommandBytes {
		d.data = d.data[:start:start] // also cuts the capacity, so the next append leaves the huge buffer behind
		return fmt.Errorf("%w: %d bytes", ErrTooLarge, size)
	}

	// A command that overfills the draft moves to a new draft. Only a command that is alone may exceed MaxEntryBytes.
	if len(d.data)-entryHeaderBytes > MaxEntryBytes && d.count > 0 {
		next := q.newDraft(nil)
		next.data = append(next.data, d.data[start:]...)
		d.data = d.data[:start]
		if cap(d.data) > 2*MaxEntryBytes { // the log cache would retain the capacity that a large command left behind
			d.data = append(make([]byte, 0, start+entryTrailerBytes), d.data...)
		}
		d = next
	}

	q.noteAdded(d, b, i, size)
	return nil
}

// addEncoded appends command i of b, which encodeLarge has encoded. code has room for an entry's header, and then the
// command's bytes.
func (q *queue) addEncoded(b *Batch, i int, code []byte) error {
	size := len(code) - entryHeaderBytes
	if size > MaxLoneCommandBytes {
		return fmt.Errorf("%w: %d bytes", ErrTooLarge, size)
	}

	d := q.openDraft()
	if d.count == 0 {
		d.data = code // no copy: code has room for the header
	} else if len(d.data)+size-entryHeaderBytes > MaxEntryBytes {
		d = q.newDraft(code)
	} else {
		d.data = append(d.data, code[entryHeaderBytes:]...)
	}

	q.noteAdded(d, b, i, size)
	return nil
}

// noteAdded records that command i of b, of size bytes, was appended to d.
func (q *queue) noteAdded(d *draft, b *Batch, i, size int) {
	d.count++
	q.commands++
	q.bytes += size

	if n := len(d.segments); n > 0 && d.segments[n-1].batch == b {
		d.segments[n-1].to++
		return
	}
	d.segments = append(d.segments, segment{batch: b, from: i, to: i + 1})
}

// openDraft returns the draft for the next command: the last draft, or a new draft if that is full.
func (q *queue) openDraft() *draft {
	if n := len(q.drafts); n > 0 {
		d := q.drafts[n-1]
		if d.count < MaxEntryCommands && len(d.data)-entryHeaderBytes < MaxEntryBytes {
			return d
		}
	}
	return q.newDraft(nil)
}

// newDraft appends an empty draft to the queue. Its buffer is data, or a new buffer if data is nil.
func (q *queue) newDraft(data []byte) *draft {
	d := q.emptyDraft()
	if data == nil {
		// A quarter more than the last entry, so that the buffer rarely has to grow.
		capacity := min(max(q.lastEntryBytes+q.lastEntryBytes/4, minDraftBytes), MaxEntryBytes+minDraftBytes)
		data = make([]byte, entryHeaderBytes, capacity)
	}

	d.data = data
	d.kind = kindCommands
	q.drafts = append(q.drafts, d)
	return d
}

// emptyDraft returns an empty draft that is not in the queue.
func (q *queue) emptyDraft() *draft {
	if n := len(q.spare); n > 0 {
		d := q.spare[n-1]
		q.spare = q.spare[:n-1]
		return d
	}
	return new(draft)
}

// pop takes the oldest draft; nil if none waits.
func (q *queue) pop() *draft {
	if len(q.drafts) == 0 {
		return nil
	}

	d := q.drafts[0]
	copy(q.drafts, q.drafts[1:]) // the queue is short, and nearly always has one draft
	q.drafts[len(q.drafts)-1] = nil
	q.drafts = q.drafts[:len(q.drafts)-1]

	q.commands -= d.count
	q.bytes -= len(d.data) - entryHeaderBytes
	q.lastEntryBytes = len(d.data)
	return d
}

// recycle empties a draft whose results are delivered, and keeps it for another use if there is room. It is emptied in
// any case: Raft's log cache keeps each draft alive as the response of its entry, and would so keep its batches and
// their results alive too.
func (q *queue) recycle(d *draft) {
	clear(d.segments)
	*d = draft{segments: d.segments[:0]}

	if len(q.spare) < maxSpareDrafts {
		q.spare = append(q.spare, d)
	}
}

// savepoint is a state of the queue to which it can be rolled back.
type savepoint struct {
	drafts, commands, bytes    int
	dataBytes, count, segments int // of the last draft
}

func (q *queue) savepoint() savepoint {
	p := savepoint{drafts: len(q.drafts), commands: q.commands, bytes: q.bytes}
	if p.drafts > 0 {
		last := q.drafts[p.drafts-1]
		p.dataBytes = len(last.data)
		p.count = last.count
		p.segments = len(last.segments)
	}
	return p
}

// rollBack removes all that was added since the savepoint p. The lock must have been held since then.
func (q *queue) rollBack(p savepoint) {
	clear(q.drafts[p.drafts:])
	q.drafts = q.drafts[:p.drafts]
	q.commands = p.commands
	q.bytes = p.bytes

	if p.drafts > 0 {
		last := q.drafts[p.drafts-1]
		last.data = last.data[:p.dataBytes]
		last.count = p.count
		clear(last.segments[p.segments:])
		last.segments = last.segments[:p.segments]
	}
}
