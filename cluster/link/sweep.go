package link

import (
	"math"
	"net"
	"time"

	"github.com/parterre/parterre/raftlog"
)

// sweep ends expired batches and closes silent connections. It polls every 50 ms instead of using a timer per command.
func (c *Client) sweep() {
	defer c.wg.Done()
	ticker := time.NewTicker(sweepInterval)
	defer ticker.Stop()

	watches := [...]watch{{connection: c.ordinary}, {connection: c.bulk}}
	// Silence is measured by counting polls, so that a pause of this node is not mistaken for a silent peer.
	for awake := time.Now(); ; awake = awake.Add(sweepInterval) {
		select {
		case <-c.ctx.Done():
			return
		case <-ticker.C:
		}

		c.metrics.inFlight.Set(float64(c.inFlight.Load()))
		for i := range watches {
			watches[i].connection.expire(c.nowNanos())
			watches[i].look(awake)
		}
	}
}

// expire ends the batches whose deadlines have passed.
func (l *connection) expire(now int64) {
	var unsent, sent []waiting
	l.mu.Lock()
	for _, q := range l.ready {
		if q.earliest <= now {
			unsent, q.earliest = expire(q.items[q.head:], now, unsent)
		}
	}
	for id, f := range l.pending {
		if f.earliest > now {
			continue
		}
		sent, f.earliest = expire(f.waiting, now, sent)
		if f.earliest == math.MaxInt64 { // all of its batches have ended
			delete(l.pending, id) // a late answer finds nothing
		}
	}

	l.mu.Unlock()

	l.client.endAll(unsent, ErrUnreachable)
	l.client.endAll(sent, raftlog.ErrOutcomeUnknown)
}

// expire moves the expired items to dst, and returns the earliest deadline of the rest. An expired item keeps its place
// without its batch, since the results of an answer are assigned by position.
func expire(items []waiting, now int64, dst []waiting) ([]waiting, int64) {
	earliest := int64(math.MaxInt64)
	for i := range items {
		w := &items[i]
		switch {
		case w.batch == nil:
		case w.deadline <= now:
			dst = append(dst, *w)
			w.batch = nil
		default:
			earliest = min(earliest, w.deadline)
		}
	}
	return dst, earliest
}

// watch notices a peer that owes answers and does not even answer a ping: a host that vanished, or a frozen process.
// TCP alone would notice after many minutes.
type watch struct {
	connection *connection
	conn       net.Conn  // the connection at the last sign of life
	reads      uint64    // connection.reads at that moment
	since      time.Time // when the silence began
	pinged     bool
	pings      uint64 // pings written before this ping was queued
}

// look pings a peer that has been silent for pingAfter, and closes the connection at silenceLimit.
func (w *watch) look(now time.Time) {
	l := w.connection
	reads := l.reads.Load()

	l.mu.Lock()
	conn := l.conn
	owes := len(l.pending)+len(l.sentAsks) > 0 || w.pinged
	silent := conn != nil && conn == w.conn && owes && reads == w.reads
	ping := silent && !w.pinged && now.Sub(w.since) >= pingAfter
	if ping {
		l.ping = true
		w.pinged = true
		w.pings = l.pings.Load()
		if l.mustWake() {
			l.poke()
		}
	}
	l.mu.Unlock()

	switch {
	case !silent:
		*w = watch{connection: l, conn: conn, reads: reads, since: now}
	case w.pinged && l.pings.Load() == w.pings:
		// The writer is still busy with data before the ping. The peer's time to answer has not begun.
		w.since = now.Add(-pingAfter)
	case now.Sub(w.since) >= silenceLimit:
		l.client.options.Logger.Warn("link is silent, closing it",
			"peer", l.client.options.Peer, "lane", l.name, "silent", now.Sub(w.since))
		_ = conn.Close() // the writer and the reader notice, and end what is under way
	}
}
