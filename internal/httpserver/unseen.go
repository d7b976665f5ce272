package httpserver

import (
	"cmp"
	"io"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/internal/guard"
)

// This file counts the streams of HTTP/2 that no handler sees. net/http answers a request itself if its headers are too
// large, too many or forbidden, and that answer can wait for the client like any other. net/http has no hook for such a
// stream. So each HEADERS frame counts as an unseen stream, until a handler begins or the stream must have timed out.
// The count ignores the streams' numbers, since a client can make net/http and an observer disagree about them.

const (
	// ownUnseenStreams is how many of a connection's unseen streams are not counted as waiting.
	ownUnseenStreams = 32
	// yieldUnseenStreams is the number at which a connection's reader lets the handlers catch up. Go would let
	// thousands of them wait for a processor, and their streams are unseen meanwhile.
	yieldUnseenStreams = ownUnseenStreams / 4

	// expiryRetry is the pause before the next attempt to forget streams, if the connection was writing.
	expiryRetry = 100 * time.Millisecond
)

// unseenCost says with how much memory an unseen stream counts, and for how long.
type unseenCost struct {
	bytes int64
	life  time.Duration
}

// unseenCostOf assumes that a stream's headers reach the limits of a server. Trailers can take twice as much again.
func unseenCostOf(server *http.Server) unseenCost {
	text := cmp.Or(server.MaxHeaderBytes, http.DefaultMaxHeaderBytes)
	fields := cmp.Or(server.MaxHeaderValueCount, http.DefaultMaxHeaderValueCount)
	return unseenCost{bytes: int64(streamBytes + text + fields*fieldBytes), life: server.WriteTimeout}
}

// unseenStreams follows a connection's frames, and counts its unseen streams.
type unseenStreams struct {
	// Used by the reader of the connection.
	prefaceBytes int // read so far
	lacksPreface bool
	in           frameScanner

	out       frameScanner // used by the writer
	isHTTP2   atomic.Bool
	isWriting atomic.Bool
	isLeaving atomic.Bool // GOAWAY was sent, so net/http ignores further requests

	mu       sync.Mutex
	count    int
	expiry   *time.Timer // nil = none is planned
	isClosed bool
}

// followFrames takes the decrypted bytes that net/http has read.
func (s *Slot) followFrames(b []byte) {
	u := &s.unseen
	begun := u.in.count(u.skipPreface(b), frameHeaders)
	if begun == 0 || u.isLeaving.Load() {
		return
	}

	if s.addUnseen(begun) >= yieldUnseenStreams {
		runtime.Gosched()
	}
}

// skipPreface returns the part of the input that follows the client's preface. HTTP/1 has no such part.
func (u *unseenStreams) skipPreface(b []byte) []byte {
	missing := clientPreface[u.prefaceBytes:]
	if missing == "" {
		return b
	}

	n := min(len(b), len(missing))
	u.lacksPreface = u.lacksPreface || !strings.HasPrefix(missing, string(b[:n]))
	if u.lacksPreface {
		return nil
	}

	u.prefaceBytes += n
	if n == len(missing) {
		u.isHTTP2.Store(true)
	}
	return b[n:]
}

// write passes net/http's output on to the connection, and follows its frames.
func (u *unseenStreams) write(c io.Writer, b []byte) (int, error) {
	if !u.isHTTP2.Load() {
		return c.Write(b)
	}

	u.isWriting.Store(true)
	defer u.isWriting.Store(false)

	// Partial result: after a timeout, net/http writes the rest again.
	n, err := c.Write(b)
	if u.out.count(b[:n], frameGoAway) > 0 {
		u.isLeaving.Store(true)
	}
	return n, err
}

// addUnseen changes the number of unseen streams, and returns the new number.
func (s *Slot) addUnseen(streams int) int {
	u := &s.unseen
	u.mu.Lock()
	before := u.count
	after := max(before+streams, 0)
	if u.isClosed {
		after = 0
	}
	u.count = after

	if after >= yieldUnseenStreams && u.expiry == nil {
		expire := guard.Task(s.port.log, "forgetting unseen streams").Func(func() { s.expireUnseen(after) })
		u.expiry = time.AfterFunc(s.port.unseenCost.life, expire)
	}
	u.mu.Unlock()

	added := max(after, ownUnseenStreams) - max(before, ownUnseenStreams)
	s.countWaiting(int64(added) * s.port.unseenCost.bytes)
	return after
}

// expireUnseen forgets streams that have timed out. net/http ends such a stream only when it can write the reset.
func (s *Slot) expireUnseen(streams int) {
	u := &s.unseen
	if u.isWriting.Load() {
		u.mu.Lock()
		defer u.mu.Unlock()
		if !u.isClosed {
			u.expiry.Reset(expiryRetry)
		}
		return
	}

	s.addUnseen(-streams)

	u.mu.Lock()
	u.expiry = nil
	u.mu.Unlock()
	s.addUnseen(0) // plans the next expiry
}

// closeUnseen forgets the streams of a connection that is closed.
func (s *Slot) closeUnseen() {
	u := &s.unseen
	u.mu.Lock()
	u.isClosed = true
	if u.expiry != nil {
		u.expiry.Stop()
	}
	u.mu.Unlock()

	s.addUnseen(0)
}

// http2Session is a TLS connection whose frames are followed.
type http2Session struct {
	Session
	slot *Slot
}

func (c *http2Session) Read(b []byte) (int, error) {
	n, err := c.Session.Read(b)
	c.slot.followFrames(b[:n])
	return n, err
}

func (c *http2Session) Write(b []byte) (int, error) { return c.slot.unseen.write(c.Session, b) }
