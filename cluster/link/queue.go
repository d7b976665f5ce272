package link

import (
	"math"
	"net"
	"runtime"
	"slices"
	"time"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/raftlog"
)

// This file is the client's writer: it takes batches from the partitions' queues, packs them into frames, and writes
// several frames at once. One such Write is called a flush.

// maxSpareFrames bounds the frames kept for another use.
const maxSpareFrames = 64

// waiting is a batch under way.
type waiting struct {
	batch    *raftlog.Batch // nil once it has ended and belongs to the caller again
	commands int
	deadline int64 // nanoseconds since Client.base
}

// frame is a request frame under way.
type frame struct {
	id        uint64
	partition uint32
	waiting   []waiting
	commands  int
	earliest  int64 // the earliest deadline in the frame
	end       int   // offset of the frame's end within its flush
	unsent    bool  // the connection was lost before its last byte was written
}

// queue holds the batches of one partition that no frame has taken yet: items[head:].
type queue struct {
	partition uint32
	items     []waiting
	head      int
	earliest  int64 // no item has an earlier deadline
	listed    bool  // in connection.ready
}

// pop takes up to a frame's worth of batches from one partition, round robin. Only the writer may use them until
// settle. It returns nil if nothing is queued.
func (l *connection) pop() (*frame, *queue) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.ready) == 0 {
		return nil, nil
	}

	q := l.ready[0]
	l.ready = slices.Delete(l.ready, 0, 1)
	q.listed = false

	f := l.newFrame(q.partition)
	for q.head < len(q.items) {
		w := q.items[q.head]
		if w.batch != nil { // otherwise it has expired in the queue
			if f.commands+w.commands > MaxFrameCommands {
				break
			}
			f.waiting = append(f.waiting, w)
			f.commands += w.commands
		}
		q.items[q.head] = waiting{}
		q.head++
	}

	// A queue with more batches goes to the end of the line, so that a busy partition does not starve the others.
	q.shrink()
	if q.head < len(q.items) {
		l.list(q)
	}
	return f, q
}

// shrink releases the space before head, so that appending does not grow the queue for ever.
func (q *queue) shrink() {
	switch {
	case q.head == len(q.items):
		q.items = q.items[:0]
		q.head = 0
	case q.head > len(q.items)/2:
		n := copy(q.items, q.items[q.head:])
		clear(q.items[n:])
		q.items = q.items[:n]
		q.head = 0
	}
}

// settle registers a frame as pending before its first byte is written, since the answer may come quickly. It returns
// the batches that did not fit to the head of their queue.
func (l *connection) settle(f *frame, q *queue, back []waiting) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if len(back) > 0 {
		q.items = slices.Insert(q.items, q.head, back...)
		for _, w := range q.items[q.head:] {
			q.earliest = min(q.earliest, w.deadline)
		}
		l.list(q)
	}

	if f.commands > 0 {
		l.pending[f.id] = f
		return
	}
	l.recycle(f)
}

// newFrame takes a frame that was used before, if there is one; l.mu is held.
func (l *connection) newFrame(partition uint32) *frame {
	f := &frame{}
	if n := len(l.spare); n > 0 {
		f = l.spare[n-1]
		l.spare = l.spare[:n-1]
	}
	f.id = l.client.lastID.Add(1)
	f.partition = partition
	return f
}

// recycle keeps a frame for another use; l.mu is held.
func (l *connection) recycle(f *frame) {
	if len(l.spare) == maxSpareFrames {
		return
	}
	clear(f.waiting[:cap(f.waiting)])
	*f = frame{waiting: f.waiting[:0]}
	l.spare = append(l.spare, f)
}

// takeAll moves the batches that have not ended to dst.
func (q *queue) takeAll(dst []waiting) []waiting {
	for _, w := range q.items[q.head:] {
		if w.batch != nil {
			dst = append(dst, w)
		}
	}
	clear(q.items)
	q.items = q.items[:0]
	q.head = 0
	return dst
}

// takeAll moves the batches that have not ended to dst.
func (f *frame) takeAll(dst []waiting) []waiting {
	for _, w := range f.waiting {
		if w.batch != nil {
			dst = append(dst, w)
		}
	}
	return dst
}

// packer makes the bytes of one flush after another.
type packer struct {
	connection *connection
	buf        []byte
	frames     []*frame  // the frames in this flush
	ping       bool      // the flush begins with a ping
	failed     []failure // batches that are not sent; they are ended outside the lock
	now        int64     // nanoseconds since Client.base, at the flush's beginning
}

type failure struct {
	waiting waiting
	err     error
}

// pack fills the buffer, up to flushBytes or what a single frame needs.
func (p *packer) pack() {
	if cap(p.buf) > keepBytes {
		p.buf = nil
	}
	clear(p.frames)
	p.buf = p.buf[:0]
	p.frames = p.frames[:0]
	p.now = p.connection.client.nowNanos()

	p.packAsks()
	for len(p.buf) < flushBytes {
		f, q := p.connection.pop()
		if f == nil {
			return
		}

		back := p.encode(f)
		if f.commands > 0 {
			p.frames = append(p.frames, f)
			p.connection.client.metrics.perFrame.Observe(float64(f.commands))
		}
		p.connection.settle(f, q, back) // from here on the reader may use f, too

		for _, failed := range p.failed {
			p.connection.client.end(failed.waiting, failed.err)
		}
		clear(p.failed)
		p.failed = p.failed[:0]
	}
}

// packAsks appends the waiting exchanges and the ping. They count as sent from here on, since the answer may come
// quickly.
func (p *packer) packAsks() {
	l := p.connection
	l.mu.Lock()
	queuedAsks := l.queuedAsks
	ping := l.ping
	l.queuedAsks = nil
	l.ping = false
	for _, a := range queuedAsks {
		l.sentAsks[a.id] = a
	}
	l.mu.Unlock()

	for _, a := range queuedAsks {
		p.buf = appendExchange(p.buf, typeExchange, a.id, a.payload)
	}
	p.ping = ping
	if ping {
		p.buf = appendPing(p.buf, typePing, l.client.lastID.Add(1))
	}
}

// encode appends the frame to the buffer, with as many batches as fit, and returns the remaining batches. f keeps the
// encoded batches, and has no commands if no batch was encoded.
func (p *packer) encode(f *frame) (back []waiting) {
	start := len(p.buf)
	p.buf = beginRequest(p.buf, f.id, f.partition)

	// The batches that are sent are filtered in place.
	all := f.waiting
	f.waiting = all[:0]
	f.commands = 0
	f.earliest = math.MaxInt64
	latest := int64(0)
	for i, w := range all {
		if w.deadline <= p.now {
			p.failed = append(p.failed, failure{w, ErrUnreachable})
			continue
		}

		// Only the first batch may make a frame longer than MaxPackedBytes. So a later batch that does not fit waits for
		// the next frame, while a first batch that does not fit can never be sent.
		mark := len(p.buf)
		limit := MaxFrameBytes
		if f.commands > 0 {
			limit = MaxPackedBytes
		}
		var fits bool
		p.buf, fits = appendCommands(p.buf, w.batch.Commands, start+prefixBytes+limit)
		if !fits {
			p.buf = p.buf[:mark]
			if f.commands > 0 {
				back = append(back, all[i:]...)
				break
			}
			p.failed = append(p.failed, failure{w, raftlog.ErrTooLarge})
			continue
		}

		f.waiting = append(f.waiting, w)
		f.commands += w.commands
		f.earliest = min(f.earliest, w.deadline)
		latest = max(latest, w.deadline)
	}
	if f.commands == 0 {
		p.buf = p.buf[:start]
		return back
	}

	// The frame carries the latest deadline of its batches, rounded up, since 0 means expired. The sweep enforces the
	// earlier deadlines.
	millis := (latest - p.now + int64(time.Millisecond) - 1) / int64(time.Millisecond)
	finishRequest(p.buf, start, uint32(min(millis, math.MaxUint32)), f.commands)
	f.end = len(p.buf)
	return back
}

// appendCommands appends the commands, and reports whether b stays within limit bytes. It stops as soon as it does not.
func appendCommands(b []byte, commands []command.Command, limit int) ([]byte, bool) {
	for i := range commands {
		b = command.AppendCommand(b, &commands[i])
		if len(b) > limit {
			return b, false
		}
	}
	return b, true
}

// write packs and writes all queued work until a Write fails or lost is closed. No timer waits for more: batches that
// arrive during a Write form the next flush.
func (l *connection) write(conn net.Conn, lost <-chan struct{}) error {
	p := packer{connection: l}
	for {
		p.pack()
		if len(p.buf) > 0 {
			if err := p.flush(conn); err != nil {
				return err
			}
			continue
		}

		if l.sleep() {
			select {
			case <-l.wake:
				// Other runnable goroutines may have commands for this peer too, and one frame for all costs less.
				runtime.Gosched()
			case <-lost:
				return nil
			}
		}
	}
}

// sleep reports whether there is nothing to write. If so, the next caller that queues work wakes the writer.
func (l *connection) sleep() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.asleep = len(l.ready) == 0 && len(l.queuedAsks) == 0 && !l.ping
	return l.asleep
}

// flush writes the buffer with one Write. If that fails, incompletely written frames count as not sent, since the peer
// submits only whole frames.
func (p *packer) flush(conn net.Conn) error {
	l := p.connection
	_ = conn.SetWriteDeadline(time.Now().Add(writeTimeout)) // fails only where the Write fails, too
	n, err := conn.Write(p.buf)
	if err == nil {
		if p.ping {
			l.pings.Add(1)
		}
		return nil
	}

	// The reader may have answered and recycled a frame meanwhile, so only frames that are still pending are marked.
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, f := range p.frames {
		if l.pending[f.id] == f && f.end > n {
			f.unsent = true
		}
	}
	return err
}
