package httpapi

import (
	"runtime/debug"
	"time"

	"github.com/parterre/parterre/httpapi/body"
)

// This file is the writing goroutine of a stream (POST /v1/stream). Another goroutine reads operations and submits them
// in batches (stream_read.go). When a batch is decided, it is put on the list stream.ended, and the writer is woken.
// The writer encodes and sends the answers, and then lets the reader go on. It also sends keep-alives.

// write writes answers until the input has ended and everything is answered. If the client stops reading, operations in
// flight are still decided, and their answers are dropped.
func (s *stream) write() {
	w := body.NewWriter(s.frames.Msgpack)
	defer w.Free()
	out := &streamOut{stream: s, w: w}
	defer out.rescue()

	alive := time.NewTicker(s.a.limits.StreamKeepAlive)
	defer alive.Stop()
	draining := s.a.draining

	for {
		// done is read before the list of ended batches, so that the reader's last batch is not missed. underWay counts
		// the operations whose answers are not sent yet.
		done := s.readDone.Load()
		out.takeEnded()
		if done && s.underWay.Load() == 0 {
			out.end()
			return
		}
		select {
		case <-s.wake:
		case <-draining:
			draining = nil // a closed channel would be ready again in each round
			out.stopReading(&problem{code: codeDraining})
		case <-alive.C:
			out.keepAlive()
		}
	}
}

// rescue recovers from a panic of the writer, and ends the stream. It must be deferred.
func (o *streamOut) rescue() {
	cause := recover()
	if cause == nil {
		return
	}

	s := o.stream
	s.a.logger.Error("the writer of a stream panicked", "panic", cause, "stack", string(debug.Stack()))
	s.a.streamed.Add(-s.counted.Load()) // take this stream's operations out of the node's total; nobody else will
	o.stopReading(nil)
}

// streamOut is the writer's state.
type streamOut struct {
	stream       *stream
	w            *writer
	tally        tally     // counts answers by status, for the metrics
	taken        []*batch  // reused memory for the stream's next list of ended batches
	encoded      int       // operations whose answers are in w
	failed       bool      // writing to the client failed
	stopping     bool      // the reader was told to stop
	wrote        bool      // something was sent since the last call of keepAlive
	deadline     time.Time // the connection's present deadline for writes
	finalProblem *problem  // ends the stream, in place of the reader's problem (stream.last)
}

// takeEnded writes the answers of all batches that have ended, in the order of their ends.
func (o *streamOut) takeEnded() {
	s := o.stream
	// Two lists take turns, so that neither is allocated again.
	s.mu.Lock()
	ended := s.ended
	s.ended = o.taken[:0]
	s.mu.Unlock()

	for _, b := range ended {
		o.batch(b)
	}
	clear(ended)
	o.taken = ended

	o.flush()
}

// batch encodes the answers of a batch, and gives the batch back.
func (o *streamOut) batch(b *batch) {
	s := o.stream
	for i := range b.refusals {
		status := s.a.refusedOutcome(o.w, &b.refusals[i])
		o.tally.count(b.refusals[i].op, status)
		o.answered()
	}
	for i := range b.many.Commands {
		status := s.a.outcome(o.w, b, i)
		o.tally.count(b.many.Commands[i].Request.Op, status)
		o.answered()
	}

	n := len(b.refusals) + len(b.many.Commands)
	s.giveBack(b) // for the reader to reuse
	s.count(-n)   // they no longer count against the node's limit for all streams
}

// answered finishes the answer that was just encoded, and sends the buffer if it is full.
func (o *streamOut) answered() {
	if !o.w.Msgpack {
		o.w.Bytes = append(o.w.Bytes, '\n')
	}
	o.encoded++
	if len(o.w.Bytes) >= maxStreamWrite {
		o.flush()
	}
}

// flush writes what is encoded, in one piece, and lets the reader go on.
func (o *streamOut) flush() {
	o.send()
	if o.encoded == 0 {
		return
	}

	s := o.stream
	s.underWay.Add(int64(-o.encoded))
	o.encoded = 0
	o.tally.flush(s.a.metrics, streamRoute)
	poke(s.resume)
}

// send writes the buffer, unless the client is gone.
func (o *streamOut) send() {
	if len(o.w.Bytes) == 0 {
		return
	}

	if !o.failed {
		if err := o.sendOrFail(); err != nil {
			o.failed = true
			o.stopReading(nil)
		}
	}

	o.w.Bytes = o.w.Bytes[:0]
	o.wrote = true
}

func (o *streamOut) sendOrFail() error {
	s := o.stream

	// Setting a deadline is costly, so it is moved only after half of it has passed.
	if now := time.Now(); o.deadline.Sub(now) < s.a.limits.StreamWrite/2 {
		o.deadline = now.Add(s.a.limits.StreamWrite)
		if err := s.control.SetWriteDeadline(o.deadline); err != nil {
			return err
		}
	}

	if _, err := s.out.Write(o.w.Bytes); err != nil {
		return err
	}
	return s.control.Flush()
}

// stopReading makes the reader stop where it is. The stream then ends with the problem p, or without one if p is nil.
func (o *streamOut) stopReading(p *problem) {
	if o.stopping {
		return
	}
	o.stopping = true
	o.finalProblem = p

	// A deadline in the past ends a read that is waiting for the client.
	close(o.stream.stop)
	_ = o.stream.control.SetReadDeadline(time.Unix(1, 0)) // if this fails, so does reading
}

// keepAlive sends a keep-alive after a period without writes, and ends an idle stream.
func (o *streamOut) keepAlive() {
	s := o.stream
	if s.underWay.Load() == 0 && !o.wrote {
		s.trim() // the stream is quiet, so free its spare batches
	}
	// lastRead is when the client last sent something, in Unix nanoseconds.
	if s.underWay.Load() == 0 && s.a.now().UnixNano()-s.lastRead.Load() > int64(s.a.limits.StreamIdle) {
		o.stopReading(nil)
		return
	}

	if o.wrote {
		o.wrote = false

		// No keep-alive is needed this time. But lift the write deadline: it may pass before the next write, and HTTP/2
		// resets a stream at its deadline even if nothing is being written.
		o.deadline = time.Time{}
		_ = s.control.SetWriteDeadline(o.deadline) // if this fails, so does the next write
		return
	}

	if o.w.Msgpack {
		o.w.Bytes = append(o.w.Bytes, 0xc0) // msgpack's nil
	} else {
		o.w.Bytes = append(o.w.Bytes, '\n')
	}
	o.send()
	o.wrote = false // send has set it, which would skip the next keep-alive
}

// end writes the final problem, if any, as an answer without an id.
func (o *streamOut) end() {
	p := o.finalProblem
	if p == nil {
		p = o.stream.last
	}
	if p == nil {
		return
	}

	const noID, replayed = "", false
	beginOutcome(o.w, noID, kinds[p.code].status, replayed)
	o.w.Boolean("last", true)
	o.w.ObjectValue("body")
	p.encode(o.w)
	o.w.EndObject()
	if !o.w.Msgpack {
		o.w.Bytes = append(o.w.Bytes, '\n')
	}
	o.send()
}
