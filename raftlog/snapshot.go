package raftlog

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/raftlog/journal"
)

// This file decides when a group takes a snapshot, and writes it. Once a snapshot is complete, Raft trims the log: it
// deletes the entries that the snapshot covers. A follower that needs trimmed entries is sent the snapshot, and
// installs it.

const (
	snapshotBufferBytes = 256 << 10
	// snapshotJitter staggers the replicas' snapshots: each raises its limits by a random fraction up to this value.
	snapshotJitter = 0.25
	// installRestorers is the number of extra goroutines that restore a leader's snapshot. It is low because the node has
	// other work.
	installRestorers = 1
	// sendingGrace is how long the next snapshot waits for a follower to catch up after it received a snapshot. Meanwhile
	// the log may grow to overdueFactor times the limits.
	sendingGrace  = 10 * time.Second
	overdueFactor = 8
	// installRest throttles the restore of a leader's snapshot: after each event, a goroutine sleeps this many times as
	// long as the event took.
	installRest = 4
	// snapshotRetry is the pause after a snapshot that failed.
	snapshotRetry = 5 * time.Second
	// transferPoll is the pause after Raft has refused a snapshot because of a leadership transfer.
	transferPoll = 100 * time.Millisecond
)

// snapshot streams a frozen state to the disk while later entries are applied.
type snapshot struct {
	frozen    *actors.Frozen
	registers [registerCount]Register // small values beside the state, such as the members
	journal   *journal.Journal        // the stored changes of each entry; nil = no journal
	abort     <-chan struct{}         // closed when the group closes: a half-written snapshot is worth nothing
	metrics   *metrics
}

// Persist writes the state. Raft removes what was written if it fails.
func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	start := time.Now()
	out := &countingWriter{to: sink, abort: s.abort}
	buffered := bufio.NewWriterSize(out, snapshotBufferBytes)

	// A bufio.Writer keeps its error for the next Write.
	_, _ = buffered.Write(appendRegisters(nil, &s.registers))
	if err := s.frozen.Encode(buffered); err != nil {
		_ = sink.Cancel()
		return fmt.Errorf("raftlog: encode snapshot: %w", err)
	}
	if err := buffered.Flush(); err != nil {
		_ = sink.Cancel()
		return fmt.Errorf("raftlog: write snapshot: %w", err)
	}

	// The journal must be on disk before the snapshot is complete. Raft then trims the log, so changes that the journal
	// loses in a crash could no longer be worked out from their entries.
	if s.journal != nil {
		if err := s.journal.Sync(); err != nil {
			_ = sink.Cancel()
			return err
		}
	}

	if err := sink.Close(); err != nil {
		return fmt.Errorf("raftlog: close snapshot: %w", err)
	}

	s.metrics.snapshotTaken(out.bytes, time.Since(start))
	return nil
}

// Release frees the frozen state, so that the actors no longer copy a page before they change it.
func (s *snapshot) Release() { s.frozen.Release() }

// countingWriter counts the bytes that it passes on. It fails once abort is closed.
type countingWriter struct {
	to    io.Writer
	abort <-chan struct{}
	bytes int64
}

func (w *countingWriter) Write(b []byte) (int, error) {
	select {
	case <-w.abort:
		return 0, ErrClosed
	default:
	}

	n, err := w.to.Write(b)
	w.bytes += int64(n)
	return n, err
}

// backlog counts what was logged since the last snapshot, and requests the next. Raft's own threshold counts only
// entries, whose sizes differ by a factor of a thousand. Only the apply goroutine uses the counts.
type backlog struct {
	maxBytes, maxEntries float64
	bytes, entries       float64
	jitter               float64       // random factor on the limits until the next snapshot
	due                  chan struct{} // capacity 1
	// overdue is set when the log has grown so long that a snapshot does not wait for followers.
	overdue atomic.Bool
}

func newBacklog(maxBytes int64, maxEntries uint64) *backlog {
	b := &backlog{maxBytes: float64(maxBytes), maxEntries: float64(maxEntries), due: make(chan struct{}, 1)}
	b.reset()
	return b
}

// add counts an entry of that size, and requests a snapshot if a limit is reached.
func (b *backlog) add(bytes int) {
	b.bytes += float64(bytes)
	b.entries++
	if b.bytes < b.jitter*b.maxBytes && b.entries < b.jitter*b.maxEntries {
		return
	}

	if b.bytes >= overdueFactor*b.maxBytes || b.entries >= overdueFactor*b.maxEntries {
		b.overdue.Store(true)
	}
	b.requestSnapshot()
}

// requestSnapshot requests a snapshot. Any goroutine may call it.
func (b *backlog) requestSnapshot() {
	signal(b.due)
}

// reset starts the count again: the state up to here is in a snapshot, or is about to be.
func (b *backlog) reset() {
	b.bytes = 0
	b.entries = 0
	b.overdue.Store(false)

	select {
	case <-b.due: // a pending request is dropped, since the snapshot that causes this reset fulfils it
	default:
	}

	b.jitter = 1 + snapshotJitter*rand.Float64()
}

// sendingPoll is how often a postponed snapshot checks whether the follower has caught up.
const sendingPoll = 250 * time.Millisecond

// isSendingSnapshot reports whether a follower is catching up from a snapshot. Another snapshot would trim the entries
// that the follower needs next, so it would be sent the whole state again and again.
func (g *Group) isSendingSnapshot() bool {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.instance != nil && g.instance.transport.Sending(sendingGrace)
}

// snapshotLoop takes a snapshot whenever enough was logged and no follower is catching up from a snapshot.
func (g *Group) snapshotLoop() {
	for {
		select {
		case <-g.backlog.due:
		case <-g.closing:
			return
		}

		if g.isSendingSnapshot() && !g.backlog.overdue.Load() {
			select {
			case <-time.After(sendingPoll):
				g.backlog.requestSnapshot()
			case <-g.closing:
				return
			}
			continue
		}

		err := g.snapshot()
		if err == nil {
			continue
		}
		if errors.Is(err, ErrHalted) || errors.Is(err, ErrClosed) {
			return
		}

		g.logger.Warn("snapshot failed, trying again", "error", err.Error(), "pause", snapshotRetry)
		select {
		case <-time.After(snapshotRetry):
			g.backlog.requestSnapshot() // the failed attempt has reset the count, so add would not ask soon
		case <-g.closing:
			return
		}
	}
}

// Snapshot writes a snapshot now, or after a leadership transfer that is under way. It does nothing before the first
// entry is applied.
func (g *Group) Snapshot(ctx context.Context) error {
	for {
		err := g.runAndWait(ctx, g.snapshot)
		if !errors.Is(err, raft.ErrLeadershipTransferInProgress) {
			return err
		}

		select {
		case <-time.After(transferPoll):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// snapshot lets Raft take a snapshot, and waits until it is written.
func (g *Group) snapshot() error {
	if err := g.config.Machine.Halted(); err != nil {
		return fmt.Errorf("%w: %w", ErrHalted, err)
	}

	return g.withRaft(func(r *raft.Raft) error {
		err := r.Snapshot().Error()
		if err == nil || errors.Is(err, raft.ErrNothingNewToSnapshot) {
			return nil
		}
		return fmt.Errorf("raftlog: snapshot: %w", err)
	})
}
