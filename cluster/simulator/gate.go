package simulator

import (
	"context"
	"log/slog"
	"net"
	"time"

	"github.com/cespare/xxhash/v2"
)

var quiet = slog.New(slog.DiscardHandler)

// gate is the context of a request. The node calls Err before each attempt, which blocks until the scheduler lets it
// pass. So requests that wake together, for example after a change of leader, continue in an order that the seed
// determines.
type gate struct {
	context.Context
	op *op
}

// Err waits at the gate.
func (g *gate) Err() error {
	w := g.op.client.w
	w.pass(rankGate|uint64(g.op.client.id), func() bool { return g.op.aborted })
	return g.Context.Err()
}

// turn returns the function at which a node's group of commands waits before a retry. A node has one group at a time.
func (n *node) turn(life int) func() {
	return func() { n.w.pass(rankTurn|uint64(n.id), func() bool { return n.gone(life) }) }
}

// pass returns when the scheduler allows it. For a dead process it returns at once and draws no random number.
func (w *world) pass(rank uint64, gone func() bool) {
	passed := make(chan struct{})
	w.post(rank, func() {
		if gone() {
			close(passed)
			return
		}
		w.after(w.between(time.Microsecond, 50*time.Microsecond), func() { close(passed) })
	})
	<-passed
}

// chanceOf replaces the jitter. Its result depends only on the seed, the time and the limit, so the order of calls does
// not matter.
func (w *world) chanceOf(d time.Duration) time.Duration {
	if d <= 0 {
		return 0
	}
	var b [24]byte
	for i, v := range [...]uint64{w.o.Seed, uint64(w.now()), uint64(d)} {
		for j := range 8 {
			b[8*i+j] = byte(v >> (8 * j))
		}
	}
	return time.Duration(xxhash.Sum64(b[:]) % uint64(d))
}

func (n *node) dialer(life int) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, peer string) (net.Conn, error) {
		return n.w.dial(ctx, n, life, int(peer[2]-'1'))
	}
}
