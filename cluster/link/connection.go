package link

import (
	"context"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/raftlog"
)

// ask is one call of Client.Exchange that waits for its reply.
type ask struct {
	id      uint64
	payload []byte
	reply   chan reply // capacity 1
}

type reply struct {
	payload []byte
	err     error
}

// connectionState says whether a connection takes anything.
type connectionState uint8

const (
	stateIdle     connectionState = iota // never used
	stateDialling                        // the first dial, or one after a good connection was lost: batches may wait for it
	stateUp                              // connected
	stateDown                            // the last dial failed: everything is refused until one succeeds
	stateClosed                          // permanently
)

// connection is one connection to the peer, redialled as needed, and its pending work. A batch is always in exactly one
// place: a queue, the frame that the writer is building, a pending frame, or the goroutine that ends it. The goroutine
// that removes it from its place, under the lock, ends it outside the lock.
type connection struct {
	client *Client
	name   string
	wake   chan struct{} // capacity 1: there is something to write
	reads  atomic.Uint64 // total number of reads that returned bytes
	pings  atomic.Uint64 // total number of pings written

	mu         sync.Mutex // a leaf; guards everything below
	state      connectionState
	asleep     bool // the writer waits for wake
	queues     map[uint32]*queue
	ready      []*queue // the queues that are not empty
	pending    map[uint64]*frame
	queuedAsks []*ask          // exchanges that wait to be written
	sentAsks   map[uint64]*ask // exchanges that were written
	ping       bool            // a ping waits to be written
	conn       net.Conn        // nil unless up
	spare      []*frame
}

func newConnection(c *Client, name string) *connection {
	return &connection{
		client: c, name: name, wake: make(chan struct{}, 1), queues: map[uint32]*queue{},
		pending: map[uint64]*frame{}, sentAsks: map[uint64]*ask{},
	}
}

// forward queues a batch, or refuses it.
func (l *connection) forward(partition uint32, w waiting) error {
	l.mu.Lock()
	if err := l.admit(); err != nil {
		l.mu.Unlock()
		return err
	}

	q := l.queues[partition]
	if q == nil {
		q = &queue{partition: partition}
		l.queues[partition] = q
	}
	// The first batch of an empty queue replaces the stale value.
	if q.head == len(q.items) || w.deadline < q.earliest {
		q.earliest = w.deadline
	}
	q.items = append(q.items, w)
	l.list(q)

	wake := l.mustWake()
	l.mu.Unlock()
	if wake {
		l.poke()
	}
	return nil
}

// exchange queues an ask, or refuses it.
func (l *connection) exchange(a *ask) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.admit(); err != nil {
		return err
	}
	if len(l.queuedAsks)+len(l.sentAsks) >= maxExchanges {
		return raftlog.ErrOverloaded
	}

	a.id = l.client.lastID.Add(1)
	l.queuedAsks = append(l.queuedAsks, a)
	if l.mustWake() {
		l.poke()
	}
	return nil
}

// forgetAsk removes an ask whose caller has stopped waiting.
func (l *connection) forgetAsk(a *ask) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.sentAsks, a.id)
	for i, other := range l.queuedAsks {
		if other == a {
			l.queuedAsks = append(l.queuedAsks[:i], l.queuedAsks[i+1:]...)
			return
		}
	}
}

// admit refuses work while the connection is down or closed, and starts its goroutine on first use; l.mu is held.
func (l *connection) admit() error {
	switch l.state {
	case stateClosed:
		return raftlog.ErrClosed
	case stateDown:
		return ErrUnreachable
	case stateIdle:
		l.state = stateDialling
		c := l.client
		c.wg.Add(1)
		guard.Process("commands would wait for ever").Go(l.run)
		c.sweeper.Do(func() {
			c.wg.Add(1)
			guard.Process("commands would wait for ever").Go(c.sweep)
		})
	}
	return nil
}

// list puts a queue that is not empty among the ready ones; l.mu is held.
func (l *connection) list(q *queue) {
	if !q.listed {
		q.listed = true
		l.ready = append(l.ready, q)
	}
}

// mustWake reports whether the writer must be woken, which is poke's job; l.mu is held.
func (l *connection) mustWake() bool {
	wake := l.asleep
	l.asleep = false
	return wake
}

func (l *connection) poke() {
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

func (l *connection) connected() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state == stateUp
}

// close refuses everything from now on. Client.Close cancels the context, which ends what is under way.
func (l *connection) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.state = stateClosed
}

// abandon ends the waiting batches of a partition.
func (l *connection) abandon(partition uint32) {
	var unsent, sent []waiting
	l.mu.Lock()
	if q := l.queues[partition]; q != nil {
		unsent = q.takeAll(nil)
	}
	for id, f := range l.pending {
		if f.partition == partition {
			sent = f.takeAll(sent)
			delete(l.pending, id)
		}
	}
	l.mu.Unlock()

	l.client.endAll(unsent, ErrUnreachable)
	l.client.endAll(sent, raftlog.ErrOutcomeUnknown)
}

// run keeps the connection connected until the client is closed.
func (l *connection) run() {
	c := l.client
	defer c.wg.Done()

	failures := 0
	for c.ctx.Err() == nil {
		// Partial result: connect always ends with an error, and the connection's lifetime decides when to dial again.
		lived, err := l.connect()
		if lived >= steadyAfter {
			failures = 0
			l.reset(stateDialling, err)
			continue
		}

		// A connection that broke soon counts as a failed dial, so that such a peer is not dialled without a pause.
		l.reset(stateDown, err)
		if !c.pause(failures) {
			break
		}
		failures++
	}
	l.reset(stateClosed, raftlog.ErrClosed)
}

// connect dials and uses the connection until it is lost. It returns the connection's lifetime and the error.
func (l *connection) connect() (lived time.Duration, err error) {
	c := l.client
	ctx, cancel := context.WithTimeout(c.ctx, c.options.DialTimeout)
	conn, err := c.options.Dial(ctx)
	cancel()
	if err != nil {
		if c.ctx.Err() == nil {
			c.metrics.failed.Inc()
			c.options.Logger.Debug("link cannot connect", "peer", c.options.Peer, "lane", l.name, "error", err)
		}
		return 0, err
	}

	c.metrics.connected.Inc()
	start := time.Now()
	err = l.use(conn)
	if c.ctx.Err() == nil {
		c.metrics.lost.Inc()
		// Not a warning: every restart of the peer causes it, and the node warns if the peer stays unreachable.
		c.options.Logger.Info("link lost", "peer", c.options.Peer, "lane", l.name, "error", err)
	}
	return time.Since(start), err
}

// use writes and reads until either fails, and returns when both have ended.
func (l *connection) use(conn net.Conn) error {
	defer guard.CloseAfter(l.client.ctx, conn)()
	l.mu.Lock()
	if l.state != stateClosed {
		l.state = stateUp
	}
	l.conn = conn
	l.mu.Unlock()

	lost := make(chan struct{})
	var readErr error
	guard.Process("commands would wait for ever").Go(func() {
		defer close(lost)
		readErr = l.read(conn)
		_ = conn.Close() // ends a Write that is under way
	})

	writeErr := l.write(conn, lost)
	_ = conn.Close() // ends the reader
	<-lost
	if writeErr != nil {
		return writeErr
	}
	return readErr
}

// reset puts the connection into a state in which nothing is connected, and ends everything under way.
func (l *connection) reset(s connectionState, cause error) {
	var unsent, sent []waiting
	l.mu.Lock()
	if l.state != stateClosed {
		l.state = s
	}
	l.conn = nil
	l.asleep = false
	l.ping = false

	for _, q := range l.ready {
		unsent = q.takeAll(unsent)
		q.listed = false
	}
	clear(l.ready)
	l.ready = l.ready[:0]

	for _, f := range l.pending {
		if f.unsent {
			unsent = f.takeAll(unsent)
		} else {
			sent = f.takeAll(sent)
		}
	}
	clear(l.pending)

	asks := l.queuedAsks
	for _, a := range l.sentAsks {
		asks = append(asks, a)
	}
	l.queuedAsks = nil
	clear(l.sentAsks)
	l.mu.Unlock()

	// Done may submit a batch again, so the batches end outside the lock.
	peer := l.client.options.Peer
	unreachable := fmt.Errorf("%w (peer %s: %w)", ErrUnreachable, peer, cause)
	l.client.endAll(unsent, unreachable)
	l.client.endAll(sent, fmt.Errorf("%w: connection to peer %s lost: %w", raftlog.ErrOutcomeUnknown, peer, cause))
	for _, a := range asks {
		a.reply <- reply{err: unreachable}
	}
}

// pause waits before another dial. It returns false if the client was closed.
func (c *Client) pause(failures int) bool {
	longest := min(firstPause<<min(failures, 16), maxPause)
	t := time.NewTimer(longest/2 + Jitter(longest/2))
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-c.ctx.Done():
		return false
	}
}
