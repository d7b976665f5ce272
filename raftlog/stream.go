package raftlog

import (
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/raftlog/transport"
)

// This file lets a group restart Raft without losing its way to the peers. A stream layer is Raft's listener and dialer
// for connections between nodes. A group gets only one, but Raft closes its stream layer when it stops. So each run of
// Raft, an instance, gets a lease: a stand-in that it may close.

// streams owns the group's stream layer, and passes its connections to the current lease.
type streams struct {
	raft.StreamLayer

	mu      sync.Mutex
	current *lease
	closed  bool
	done    chan struct{} // closed when accept has ended
}

func newStreams(layer raft.StreamLayer) *streams {
	s := &streams{StreamLayer: layer, done: make(chan struct{})}
	fatalOnPanic.Go(s.accept)
	return s
}

// accept passes incoming connections to the running instance. Without an instance it closes them, and the peer redials.
func (s *streams) accept() {
	defer close(s.done)
	const pause = 5 * time.Millisecond // after a failed Accept, so that the loop does not spin

	for {
		conn, err := s.StreamLayer.Accept()

		s.mu.Lock()
		current := s.current
		closed := s.closed
		s.mu.Unlock()

		switch {
		case err != nil && closed:
			return
		case err != nil:
			time.Sleep(pause)
		case current == nil:
			_ = conn.Close()
		default:
			if taken := current.deliver(conn); !taken {
				_ = conn.Close()
			}
		}
	}
}

// lend returns the stream layer for a new instance.
func (s *streams) lend() *lease {
	l := &lease{owner: s, incoming: make(chan net.Conn), closed: make(chan struct{})}
	s.mu.Lock()
	s.current = l
	s.mu.Unlock()
	return l
}

// close stops accept and waits for it.
func (s *streams) close() error {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()

	err := s.StreamLayer.Close()
	<-s.done
	return err
}

// lease is a stream layer for one Raft instance. Closing it leaves the group's stream layer open; the instance's
// transport closes its own connections.
type lease struct {
	owner     *streams
	incoming  chan net.Conn
	closed    chan struct{}
	closeOnce sync.Once
}

var _ raft.StreamLayer = (*lease)(nil)

// deliver passes conn to the instance's Accept. It returns false if the lease has ended.
func (l *lease) deliver(conn net.Conn) bool {
	select {
	case l.incoming <- conn:
		return true
	case <-l.closed:
		return false
	}
}

// Accept waits for a connection that a peer opened.
func (l *lease) Accept() (net.Conn, error) {
	select {
	case conn := <-l.incoming:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Dial opens a connection to a peer.
func (l *lease) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	return l.owner.Dial(address, timeout)
}

// DialMember implements transport.MemberDialer.
func (l *lease) DialMember(node string, address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	return transport.DialMember(l.owner.StreamLayer, node, address, timeout)
}

// Addr returns the group's own address.
func (l *lease) Addr() net.Addr { return l.owner.Addr() }

// Close ends the lease.
func (l *lease) Close() error {
	l.closeOnce.Do(func() { close(l.closed) })
	return nil
}
