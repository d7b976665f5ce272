package httpserver

import (
	"cmp"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
)

// This file counts the streams of HTTP/2 that no handler sees. net/http answers a request itself if its headers are too
// large, too many or forbidden, and that answer can wait for the client like any other. net/http has no hook for such a
// stream, so a slot follows the connection's frames: a stream that is open and has no handler is unseen.

const (
	// ownUnseenStreams is how many of a connection's unseen streams are not counted. Every stream is unseen until its
	// handler begins.
	ownUnseenStreams = 8
	// yieldUnseenStreams is the number from which on a connection's reader lets the handlers catch up.
	yieldUnseenStreams = ownUnseenStreams / 2
)

// largestStreamBytes estimates the memory of a stream whose headers reach the limits of a server.
func largestStreamBytes(server *http.Server) int64 {
	text := cmp.Or(server.MaxHeaderBytes, http.DefaultMaxHeaderBytes)
	fields := cmp.Or(server.MaxHeaderValueCount, http.DefaultMaxHeaderValueCount)
	return int64(streamBytes + text + fields*fieldBytes)
}

// streamTally follows the streams of a connection.
type streamTally struct {
	// Used by the reader of the connection.
	prefaceBytes int // read so far
	lacksPreface bool
	in           frameScanner

	out     frameScanner // used by the writer
	isHTTP2 atomic.Bool
	unseen  atomic.Int64 // written under mu

	mu        sync.Mutex
	open      map[uint32]struct{}
	newest    uint32 // no stream up to this one can still be opened
	unhandled int    // streams that got no handler, open or not
	handled   int    // open streams that got one
}

// followInput takes the decrypted bytes that net/http has read.
func (s *Slot) followInput(b []byte) {
	t := &s.streams
	if t.lacksPreface {
		return
	}

	if missing := clientPreface[t.prefaceBytes:]; missing != "" {
		n := min(len(b), len(missing))
		if !strings.HasPrefix(missing, string(b[:n])) {
			t.lacksPreface = true
			return
		}
		t.prefaceBytes += n
		if n < len(missing) {
			return
		}

		t.isHTTP2.Store(true)
		b = b[n:]
	}

	t.in.scan(b, func(f frame) {
		switch f.kind {
		case frameHeaders:
			s.tally(func() { t.begin(f.stream) })
		case frameReset:
			s.tally(func() { delete(t.open, f.stream) })
		}
	})
}

// followOutput takes the bytes that net/http is about to write, before their encryption.
func (s *Slot) followOutput(b []byte) {
	t := &s.streams
	if !t.isHTTP2.Load() {
		return
	}

	t.out.scan(b, func(f frame) {
		switch {
		case f.endsAnswer():
			s.tally(func() { delete(t.open, f.stream) })
		case f.kind == frameGoAway: // net/http ignores later requests
			s.tally(func() { t.newest = maxStreamID })
		}
	})
}

// begin records that the client has sent a stream's headers, or its trailers.
func (t *streamTally) begin(stream uint32) {
	if stream <= t.newest {
		return
	}

	if t.open == nil {
		t.open = map[uint32]struct{}{}
	}
	t.open[stream] = struct{}{}
	t.newest = stream
	t.unhandled++
}

// handleStream records that a stream's handler has begun.
func (s *Slot) handleStream() {
	s.tally(func() {
		s.streams.unhandled--
		s.streams.handled++
	})
}

// endHandledStream records that net/http has closed a stream that got a handler.
func (s *Slot) endHandledStream() { s.tally(func() { s.streams.handled-- }) }

// endStreams records that the connection is closed.
func (s *Slot) endStreams() {
	s.tally(func() {
		s.streams.open = nil
		s.streams.newest = maxStreamID
	})
}

// tally applies a change to the streams, and counts the memory of the unseen ones as waiting.
func (s *Slot) tally(change func()) {
	t := &s.streams
	t.mu.Lock()
	change()

	// Both numbers are upper bounds. The second is too high for a moment when many answers are sent together, since
	// net/http closes a stream before it flushes the last frame. The first keeps that from affecting a faultless client.
	after := int64(max(min(t.unhandled, len(t.open)-t.handled), 0))
	before := t.unseen.Swap(after)
	t.mu.Unlock()

	added := max(after, ownUnseenStreams) - max(before, ownUnseenStreams)
	s.countWaiting(added * s.port.unseenBytes)
}

// http2Session is a TLS connection whose frames are followed.
type http2Session struct {
	Session
	slot *Slot
}

func (c *http2Session) Read(b []byte) (int, error) {
	c.slot.yield()
	n, err := c.Session.Read(b)
	c.slot.followInput(b[:n])
	return n, err
}

func (c *http2Session) Write(b []byte) (int, error) {
	c.slot.followOutput(b)
	return c.Session.Write(b)
}
