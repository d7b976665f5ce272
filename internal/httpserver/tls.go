package httpserver

import (
	"context"
	"crypto/tls"
	"net"
	"sync"
	"time"

	"github.com/parterre/parterre/internal/guard"
)

// This file does TLS handshakes, and lets a slot follow the decrypted bytes of its connection: those of HTTP/1 in
// framing.go, and those of HTTP/2 in unseen.go. So a connection is wrapped when its handshake has chosen the protocol.

// burstConnections is the number of connections from which on an address's handshakes have BurstTimeout.
const burstConnections = 16

// Handshake does a session's handshake within a timeout, or within BurstTimeout if its client has many connections.
// Java's client opens a connection for each request of its first burst, and needs seconds for all their handshakes.
func Handshake(ctx context.Context, session *tls.Conn, timeout time.Duration) error {
	// A deadline fails only on a closed connection, whose handshake fails, too.
	_ = session.SetDeadline(time.Now().Add(max(timeout, Timeout(BurstTimeout))))

	if slot := slotOf(session); !slot.isInBurst() {
		timer := time.AfterFunc(timeout, guard.Task(nil, "ending a slow handshake").Func(func() {
			if !slot.isInBurst() { // it may have been the first of a burst
				_ = session.SetDeadline(time.Now())
			}
		}))
		defer timer.Stop()
	}

	if err := session.HandshakeContext(ctx); err != nil {
		return err
	}
	_ = session.SetDeadline(time.Time{})
	return nil
}

// isInBurst reports whether the connection's address has many connections.
func (s *Slot) isInBurst() bool {
	if s == nil {
		return false
	}
	s.port.mu.Lock()
	defer s.port.mu.Unlock()
	return len(s.port.addresses[s.address]) >= burstConnections
}

// Session is a TLS connection whose handshake has ended.
type Session interface {
	net.Conn
	CloseWrite() error
	ConnectionState() tls.ConnectionState
	NetConn() net.Conn
}

// Decrypted returns the connection that net/http must serve in place of a session. A Front calls it for each session
// that it hands over. A failed session, or one with another protocol than HTTP, is returned as it is.
func Decrypted(c Session) net.Conn {
	slot := slotOf(c)
	state := c.ConnectionState()
	if slot == nil || !state.HandshakeComplete {
		return c
	}

	switch state.NegotiatedProtocol {
	case "", "http/1.1":
		return &followedSession{Session: c, framing: &slot.framing}
	case "h2":
		slot.unseen.isHTTP2.Store(true) // the server's first frame may precede the client's preface
		return &http2Session{Session: c, slot: slot}
	}
	return c
}

// followedSession is a session whose HTTP/1 input is followed.
type followedSession struct {
	Session
	framing *framing
}

func (c *followedSession) Read(b []byte) (int, error) {
	n, err := c.Session.Read(b)
	c.framing.follow(b[:n], err)
	return n, err
}

// handshaker encrypts a port without a Front. Accept returns a connection when its handshake has ended.
type handshaker struct {
	net.Listener
	config  *tls.Config
	timeout time.Duration
	task    guard.Scope

	open       context.Context // ends when the listener is closed
	end        context.CancelFunc
	accepted   chan accepted
	goroutines *sync.WaitGroup
}

type accepted struct {
	conn net.Conn
	err  error
}

// encrypt returns a listener that encrypts the server's port.
func (s *Server) encrypt(failed func(error)) net.Listener {
	h := &handshaker{
		Listener:   s.port,
		config:     s.http.TLSConfig.Clone(), // net/http writes to its own when it begins to serve
		timeout:    s.http.ReadHeaderTimeout,
		task:       guard.Task(s.log, "a TLS handshake"),
		accepted:   make(chan accepted),
		goroutines: &s.serving,
	}
	h.open, h.end = context.WithCancel(context.Background())
	guard.Task(s.log, "accepting connections").OnPanic(failed).GoIn(h.goroutines, h.accept)
	return h
}

// accept starts each connection's handshake. It passes errors to the server, which decides how long to pause.
func (h *handshaker) accept() {
	for h.open.Err() == nil {
		c, err := h.Listener.Accept()
		if err != nil {
			h.pass(accepted{err: err})
			continue
		}
		h.task.OnPanic(func(error) { _ = c.Close() }).GoIn(h.goroutines, func() {
			session := tls.Server(c, h.config)
			_ = Handshake(h.open, session, h.timeout) // net/http gets the error again, and answers and logs it
			h.pass(accepted{conn: Decrypted(session)})
		})
	}
}

// pass passes a connection or an error to Accept.
func (h *handshaker) pass(a accepted) {
	select {
	case h.accepted <- a:
	case <-h.open.Done():
		if a.conn != nil {
			_ = a.conn.Close()
		}
	}
}

func (h *handshaker) Accept() (net.Conn, error) {
	select {
	case a := <-h.accepted:
		return a.conn, a.err
	case <-h.open.Done():
		return nil, net.ErrClosed
	}
}

// Close closes the port, and ends the handshakes.
func (h *handshaker) Close() error {
	h.end()
	return h.Listener.Close()
}
