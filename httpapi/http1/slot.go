package http1

import (
	"net/http"

	"golang.org/x/sys/unix"

	"github.com/parterre/parterre/internal/httpserver"
)

// A port of package httpserver limits its open connections. Each has a slot there. To make room, a full port cuts
// (closes) connections that only wait for their clients. This file lets it do so with those that this package serves.

// takeOverSlot takes over the connection's slot, so that a full port can cut the connection.
func (c *conn) takeOverSlot() { c.slot = httpserver.Detach(c.Conn, c.cut) }

// stall tells the port how a write stands. left is the number of bytes that wait for the client to read, or 0 if the
// write has ended. To the port, StateIdle means "waits for its client from now on", even in the middle of an answer. It
// is reported only if left has changed, so that the port measures the wait from the client's last progress.
func (c *conn) stall(left int) {
	switch before := c.unsent.Swap(int64(left)); {
	case left == 0:
		c.slot.Follow(http.StateActive)
	case before != int64(left):
		c.slot.Follow(http.StateIdle)
	}
}

// cut closes a connection that waits for its client. It returns false if a request is being decided.
func (c *conn) cut() bool {
	// The owner of a connection is the goroutine that serves it at the moment. While the lock is held and the
	// connection is listed, nobody closes its descriptor.
	c.l.mu.Lock()
	listed := c.l.conns[c.fd] == c
	blocked := listed && c.unsent.Load() > 0
	if blocked {
		_ = unix.Shutdown(c.fd, unix.SHUT_RDWR) // the owner's write then fails, and the owner closes the connection
	}
	// An idle connection has no owner. Setting it to busy makes this goroutine the owner, which may close it.
	taken := listed && c.state.CompareAndSwap(idle, busy)
	c.l.mu.Unlock()

	// finish takes the lock itself.
	if taken {
		c.finish()
	}
	return blocked || taken
}
