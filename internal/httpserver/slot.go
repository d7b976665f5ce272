package httpserver

import (
	"errors"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// state is the state of a connection: see the package's comment.
type state int

const (
	deciding state = iota
	waiting
	streaming
	states
)

var started = time.Now()

// now returns the monotonic time. It is above 0, so that 0 can stand for no time.
func now() time.Duration { return time.Since(started) + 1 }

// Slot is one connection's place in its port. Only a Front calls its methods, which do nothing for a nil Slot.
type Slot struct {
	port    *port
	address netip.Addr
	since   atomic.Int64 // when the connection began to wait, by now; 0 = a Front decides its request
	framing framing      // of the input that net/http reads
	unseen  unseenStreams
	// countedBytes is the part of waitingBytes that the port counts. It is written under mu.
	countedBytes atomic.Int64

	mu        sync.Mutex
	socket    *socket     // nil = a Front serves the connection
	cutFront  func() bool // see Detach
	exchanges []*exchange // the requests whose handlers run
	isCut     bool
	// waitingBytes is the memory of the HTTP/2 streams that wait for the client.
	waitingBytes int64
}

// Detach tells the port that a Front serves an accepted connection from a copy of its file, so that closing c no longer
// frees its slot. cut closes the copy, or returns false if a request is being decided. Detach returns nil if c is not
// from a server of this package.
func Detach(c net.Conn, cut func() bool) *Slot {
	own, ok := c.(*socket)
	if !ok {
		return nil
	}

	s := own.slot
	s.mu.Lock()
	defer s.mu.Unlock()
	s.socket = nil
	s.cutFront = cut
	return s
}

// IsCut reports whether the port cut the connection before Detach. The Front must then close its copy.
func (s *Slot) IsCut() bool {
	if s == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isCut
}

// Attach gives the slot to c, and returns the connection that net/http must serve. Closing that frees the slot.
func (s *Slot) Attach(c net.Conn) net.Conn {
	if s == nil {
		return c
	}

	s.since.CompareAndSwap(0, int64(now()))

	s.mu.Lock()
	defer s.mu.Unlock()
	s.socket = &socket{Conn: c, slot: s}
	s.cutFront = nil
	return s.socket
}

// Follow records a state of a connection that a Front serves. http.StateIdle means that it waits for its client from
// now on, also in the middle of an answer.
func (s *Slot) Follow(state http.ConnState) {
	switch {
	case s == nil:
	case state == http.StateActive:
		s.since.Store(0)
	case state == http.StateIdle:
		s.waits()
	case state == http.StateClosed:
		s.port.remove(s)
	}
}

// Crowded reports whether the connection should close after its next answer, because its port is nearly full. As an
// idle connection it might be cut just when its client sends the next request.
func (s *Slot) Crowded() bool { return s != nil && s.port.crowded() }

// waits records that the connection waits from now on, unless a handler runs.
func (s *Slot) waits() { s.since.Store(int64(now())) }

// state returns the connection's state at a time, and for how long it has been waiting or streaming.
func (s *Slot) state(at time.Duration) (state, time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lockedState(at)
}

// lockedState works like state. The caller holds mu.
func (s *Slot) lockedState(at time.Duration) (state, time.Duration) {
	since := time.Duration(s.since.Load())
	if since == 0 {
		return deciding, 0
	}

	// Without a handler, the connection waits for a request. With handlers, it decides if any of them does, and streams
	// if all of them do. Otherwise it waits, for as long as the shortest of their waits.
	combined := waiting
	shortest := at - since
	if len(s.exchanges) > 0 {
		combined = streaming
	}
	for _, x := range s.exchanges {
		switch state, waited := x.state(at); state {
		case deciding:
			return deciding, 0
		case waiting:
			combined = waiting
			shortest = min(shortest, waited)
		}
	}
	return combined, shortest
}

// cutAfter closes the connection if it has been in a state for at least that long, and reports whether it did.
func (s *Slot) cutAfter(in state, least time.Duration) bool {
	// isCut is set under the same lock as the state is read, so that no handler can start in between.
	s.mu.Lock()
	state, waited := s.lockedState(now())
	socket := s.socket
	cutFront := s.cutFront
	due := state == in && waited >= least
	if due && socket != nil {
		s.isCut = true
	}
	s.mu.Unlock()

	switch {
	case !due:
		return false
	case socket != nil:
		_ = socket.Close()
	case !cutFront(): // the Front has begun a request meanwhile
		return false
	}
	s.port.remove(s)
	return true
}

// socket is a connection that has a slot.
type socket struct {
	net.Conn
	slot *Slot
}

// slotOf returns the slot of a connection, which may be wrapped in the way of tls.Conn.
func slotOf(c net.Conn) *Slot {
	for {
		switch own := c.(type) {
		case *socket:
			return own.slot
		case interface{ NetConn() net.Conn }:
			c = own.NetConn()
		default:
			return nil
		}
	}
}

func (c *socket) Read(b []byte) (int, error) {
	c.slot.yield()
	n, err := c.Conn.Read(b)
	if !c.slot.port.encrypted { // else see Decrypted
		c.slot.framing.follow(b[:n], err)
		c.slot.followFrames(b[:n])
	}
	return n, err
}

func (c *socket) Write(b []byte) (int, error) {
	if c.slot.port.encrypted { // see Decrypted
		return c.Conn.Write(b)
	}
	return c.slot.unseen.write(c.Conn, b)
}

// Close closes the socket, and frees its slot unless a Front has taken that over.
func (c *socket) Close() error {
	err := c.Conn.Close()

	c.slot.mu.Lock()
	attached := c.slot.socket == c
	c.slot.mu.Unlock()
	if attached {
		c.slot.closeUnseen()
		c.slot.port.remove(c.slot)
	}
	return err
}

// CloseWrite lets net/http close a connection in two steps, so that the answer arrives.
func (c *socket) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

// SyscallConn lets a Front copy the connection's file.
func (c *socket) SyscallConn() (syscall.RawConn, error) {
	if file, ok := c.Conn.(syscall.Conn); ok {
		return file.SyscallConn()
	}
	return nil, errors.ErrUnsupported
}
