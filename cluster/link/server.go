package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/raftlog"
)

// Submitter submits batches to this node's own groups. It never forwards, so that two nodes that disagree about the
// leader cannot pass a command back and forth.
type Submitter interface {
	// SubmitLocal is raftlog.Group.Submit of the partition's group.
	SubmitLocal(partition uint32, b *raftlog.Batch) error
}

// ServeOptions says how a connection is served; zero values are the defaults.
type ServeOptions struct {
	// Commands bounds the commands in flight on one connection. Further commands get ErrOverloaded. 0 = 16,384.
	Commands int
	// Exchange answers Client.Exchange. It runs on the connection's reader, so it must be quick. It may keep the payload.
	// An answer longer than MaxExchangeBytes is replaced by an empty answer. nil = every answer is empty.
	Exchange func(payload []byte) []byte
	Logger   *slog.Logger // nil = nothing is logged
	Metrics  *Metrics     // nil = not counted
}

// Serve answers the frames of one connection until it ends, and closes it. It returns nil if the peer closed it or ctx
// ended. Batches that are still in flight are decided, but their answers are dropped.
func Serve(ctx context.Context, conn net.Conn, s Submitter, o ServeOptions) error {
	o.Commands = cmp.Or(o.Commands, defaultCommands)
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	if o.Metrics == nil {
		o.Metrics = NewMetrics(nil)
	}

	session := &session{conn: conn, submitter: s, options: o, wake: make(chan struct{}, 1)}
	defer guard.CloseAfter(ctx, conn)()

	// Writer and reader each close the connection when they end, which ends the other.
	lost := make(chan struct{})
	written := make(chan struct{})
	var writeErr error
	guard.Connection(o.Logger, conn).Go(func() {
		defer close(written)
		writeErr = session.write(lost)
		_ = conn.Close() // ends the reader
	})
	err := guard.Connection(o.Logger, conn).Run(session.read)
	close(lost)
	_ = conn.Close()
	<-written

	session.shut()
	return serveError(ctx, err, writeErr)
}

// serveError picks the error to report. The side that fails first closes the connection, so the other side's error is
// only a consequence.
func serveError(ctx context.Context, readErr, writeErr error) error {
	switch {
	case errors.Is(readErr, ErrFrame), errors.Is(readErr, ErrFlooded):
		return readErr
	case ctx.Err() != nil:
		return nil
	case writeErr != nil:
		return writeErr
	case errors.Is(readErr, io.EOF):
		return nil
	}
	return readErr
}

// session is one connection that is served.
type session struct {
	conn      net.Conn
	submitter Submitter
	options   ServeOptions
	wake      chan struct{} // capacity 1: there is something to write
	reads     atomic.Uint64
	inFlight  atomic.Int64 // commands that were submitted and whose answers no flush has taken
	// budget counts the large results that wait for the writer.
	budget command.ResultBudget

	mu      sync.Mutex // no other lock is taken while it is held
	asleep  bool       // the writer waits for wake
	closed  bool
	answers []outgoing
	unread  int // answers made by the reader that no flush has taken
}

// outgoing is an answer that waits to be written: a call's results, a refusal, a pong, or an exchange's answer.
type outgoing struct {
	kind    frameType
	id      uint64
	call    *call
	code    code
	payload []byte
}

// read handles frames until the connection ends or must be closed, and returns the reason.
func (s *session) read() error {
	err := s.readFrames()
	if errors.Is(err, ErrFrame) {
		s.options.Metrics.malformed.Inc()
	}
	return err
}

// readFrames handles one frame after the other, until the first error.
func (s *session) readFrames() error {
	frames := newFrameReader(s.conn, &s.reads)
	var decoder command.Decoder
	for {
		body, err := frames.next()
		if err != nil {
			return err
		}
		h, rest, err := parseHead(body)
		if err != nil {
			return err
		}

		if err := s.take(h, rest, &decoder); err != nil {
			return err
		}
	}
}

// take handles one frame. An error closes the connection.
func (s *session) take(h head, rest []byte, d *command.Decoder) error {
	switch h.kind {
	case typeRequest:
		return s.request(h, rest, d)
	case typeExchange:
		var payload []byte
		if s.options.Exchange != nil {
			payload = s.options.Exchange(h.payload)
		}
		if len(payload) > MaxExchangeBytes {
			s.options.Logger.Error("link exchange answer too large", "bytes", len(payload))
			payload = nil
		}
		s.options.Metrics.exchangeds.Inc()
		return s.send(outgoing{kind: typeExchangeAnswer, id: h.id, payload: payload})
	case typePing:
		return s.send(outgoing{kind: typePong, id: h.id})
	}
	return fmt.Errorf("%w: type %d is not a request", ErrFrame, h.kind)
}

// request submits a frame's commands as one batch, or refuses them all.
func (s *session) request(h head, rest []byte, d *command.Decoder) error {
	switch {
	case h.count == 0:
		return fmt.Errorf("%w: request without commands", ErrFrame)
	case h.remainingMillis == 0:
		return s.refuse(h, codeExpired)
	case s.inFlight.Load()+int64(h.count) > int64(s.options.Commands):
		return s.refuse(h, codeOverloaded)
	}

	c := newCall(s, h)
	d.Reset(rest)
	for i := range c.batch.Commands {
		// The checksum was right, so the peer wrote this, most likely as a newer version's command. The connection stays
		// usable.
		if err := d.Command(&c.batch.Commands[i]); err != nil {
			s.options.Metrics.malformed.Inc()
			s.options.Logger.Warn("link cannot read a forwarded command", "partition", h.partition, "error", err)
			c.recycle()
			return s.refuse(h, codeMalformed)
		}
	}
	if d.Remaining() != 0 {
		c.recycle()
		return fmt.Errorf("%w: %d bytes after the commands", ErrFrame, d.Remaining())
	}

	// The commands are counted first, since the writer may release them before SubmitLocal returns.
	s.inFlight.Add(int64(h.count))
	if err := s.submitter.SubmitLocal(h.partition, &c.batch); err != nil {
		s.inFlight.Add(-int64(h.count))
		c.recycle()
		return s.refuse(h, codeOf(err, true))
	}
	return nil
}

func (s *session) refuse(h head, c code) error {
	s.options.Metrics.refused.Add(float64(h.count))
	return s.send(outgoing{kind: typeAnswer, id: h.id, code: c})
}

// send queues an answer that the reader made itself. A peer that does not read such answers is disconnected.
func (s *session) send(o outgoing) error {
	s.mu.Lock()
	if s.unread >= maxUnread {
		s.mu.Unlock()
		return ErrFlooded
	}
	s.unread++
	s.queue(o)
	return nil
}

// queue appends an answer, wakes the writer, and unlocks s.mu, which is held.
func (s *session) queue(o outgoing) {
	s.answers = append(s.answers, o)
	wake := s.asleep
	s.asleep = false
	s.mu.Unlock()

	if wake {
		select {
		case s.wake <- struct{}{}:
		default:
		}
	}
}

// call is one request frame on its way through this node's group, as one batch.
type call struct {
	session *session
	id      uint64
	batch   raftlog.Batch
	// largeBytes is the size of its results in the session's budget.
	largeBytes int
}

// calls pools calls to reuse their slices of commands and results, but not the bytes that their strings alias: see
// frameReader. The group keeps no reference to a batch after Done (raftlog.Batch).
var calls sync.Pool

func newCall(s *session, h head) *call {
	c, _ := calls.Get().(*call)
	if c == nil {
		c = &call{}
		c.batch.Done = c.done
	}

	c.session = s
	c.id = h.id
	b := &c.batch
	if cap(b.Commands) < h.count {
		b.Commands = make([]command.Command, h.count)
	}
	b.Commands = b.Commands[:h.count]
	b.Decided = 0
	b.Err = nil
	return c
}

// recycle pools the call. A call that carried a chart or large results is dropped, or the pool would keep megabytes
// alive.
func (c *call) recycle() {
	if c.largeBytes > 0 {
		c.session.budget.Give(c.largeBytes)
		return
	}
	for i := range c.batch.Commands {
		if c.batch.Commands[i].Chart != nil {
			return
		}
	}

	c.session = nil
	calls.Put(c)
}

// countResults counts the call's large results, and drops them if too many are waiting for a slow peer.
func (c *call) countResults() {
	b := &c.batch
	for i := range min(b.Decided, len(b.Results)) {
		switch size := b.Results[i].LargeBytes(); {
		case size == 0:
		case c.session.budget.Take(size):
			c.largeBytes += size
		default:
			b.Results[i].Drop(&b.Commands[i])
		}
	}
}

// done queues the answer. It is the batch's Done.
func (c *call) done(*raftlog.Batch) {
	c.countResults()

	s := c.session
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		c.recycle()
		return
	}
	s.queue(outgoing{kind: typeAnswer, id: c.id, call: c}) // unlocks s.mu
}

// write writes answers until a Write fails or lost is closed. Answers that arrive during a Write form the next flush.
func (s *session) write(lost <-chan struct{}) error {
	var buf []byte
	var taken []outgoing
	for {
		taken = s.takeAnswers(taken)
		for i := 0; i < len(taken); {
			if cap(buf) > keepBytes {
				buf = nil
			}

			buf = buf[:0]
			own := 0 // answers that the reader made itself
			commands := 0
			for ; i < len(taken) && len(buf) < flushBytes; i++ {
				if c := taken[i].call; c != nil {
					commands += len(c.batch.Commands)
				} else {
					own++
				}
				buf = s.append(buf, &taken[i])
			}

			// Release before the Write, so that the capacity is free when the peer reads the answer.
			s.release(own, commands)
			_ = s.conn.SetWriteDeadline(time.Now().Add(writeTimeout)) // fails only where the Write fails, too
			if _, err := s.conn.Write(buf); err != nil {
				return err
			}
		}

		// The writer may sleep only after takeAnswers has found nothing: only then does the next answer wake it.
		if len(taken) > 0 {
			continue
		}
		select {
		case <-s.wake:
		case <-lost:
			return nil
		}
	}
}

// takeAnswers returns the queued answers, and reuses the slice used as the new queue. If there are none, the next
// answer wakes the writer.
func (s *session) takeAnswers(used []outgoing) []outgoing {
	clear(used)
	s.mu.Lock()
	defer s.mu.Unlock()
	taken := s.answers
	s.answers = used[:0]
	s.asleep = len(taken) == 0
	return taken
}

// release subtracts flushed answers from the counts of unread answers and of commands in flight.
func (s *session) release(own, commands int) {
	s.inFlight.Add(-int64(commands))
	s.options.Metrics.served.Add(float64(commands))
	if own > 0 {
		s.mu.Lock()
		s.unread -= own
		s.mu.Unlock()
	}
}

// append encodes an answer, and gives its call back.
func (s *session) append(buf []byte, o *outgoing) []byte {
	switch o.kind {
	case typePong:
		return appendPing(buf, typePong, o.id)
	case typeExchangeAnswer:
		return appendExchange(buf, typeExchangeAnswer, o.id, o.payload)
	}

	start := len(buf)
	if o.call == nil { // a refusal
		buf = appendAnswerHead(buf, o.id, 0, o.code)
		seal(buf, start)
		return buf
	}

	buf = s.appendResults(buf, o.id, &o.call.batch)
	seal(buf, start)
	o.call.recycle()
	o.call = nil
	return buf
}

// appendResults appends the answer to a batch, without its seal. The frame ends at maxAnswerBytes, or before a
// dropped result. The commands whose results are left out are decided, so their outcome counts as unknown: the peer
// sends them again, and their keys get the same answers.
func (s *session) appendResults(buf []byte, id uint64, b *raftlog.Batch) []byte {
	c := codeNone
	decided := min(b.Decided, len(b.Results))
	if decided < len(b.Commands) {
		c = codeOf(b.Err, false)
		if c == codeNone {
			c = codeOutcomeUnknown
		}
	}

	start := len(buf)
	buf = appendAnswerHead(buf, id, decided, c)
	for i := range b.Results[:decided] {
		mark := len(buf)
		if mark-start < maxAnswerBytes && !b.Results[i].Dropped {
			b.Results[i].FitDecoder()
			buf = command.AppendResult(buf, &b.Results[i])
			if len(buf)-start-prefixBytes <= MaxFrameBytes {
				continue
			}
			s.options.Logger.Warn("link result does not fit into its frame", "position", i, "bytes", len(buf)-mark)
		}

		// Result i is left out. A head has a fixed width, so the shorter count can be written over the first head.
		appendAnswerHead(buf[:start], id, i, codeOutcomeUnknown)
		return buf[:mark]
	}
	return buf
}

// shut drops the queued answers. Later answers are dropped as they arrive.
func (s *session) shut() {
	s.mu.Lock()
	s.closed = true
	left := s.answers
	s.answers = nil
	s.mu.Unlock()

	for i := range left {
		if c := left[i].call; c != nil {
			c.recycle()
		}
	}
}
