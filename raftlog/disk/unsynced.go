package disk

import (
	"slices"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/internal/guard"
)

// unsynced tracks the leader's pending write, which Raft considers done but which may not be durable yet: see doc.go.
type unsynced struct {
	// leads reports whether this node leads the group; nil = Raft is not running yet.
	leads atomic.Pointer[func() bool]
	write atomic.Pointer[openWrite]
}

type openWrite struct {
	first uint64        // index of its first entry
	done  chan struct{} // closed when err is known
	err   error
}

// allows reports whether these entries may be sent before they are fsynced. Only a leader's commands may be. A term's
// first entry and a membership change must be durable first, since Raft acts on them as soon as it counts them as
// committed.
func (u *unsynced) allows(entries []*raft.Log) bool {
	leads := u.leads.Load()
	return leads != nil && (*leads)() &&
		!slices.ContainsFunc(entries, func(entry *raft.Log) bool { return entry.Type != raft.LogCommand })
}

// begin starts a write in the background. The previous write must have ended.
func (u *unsynced) begin(first uint64, write func() error) {
	w := &openWrite{first: first, done: make(chan struct{})}
	u.write.Store(w)
	guard.Process("the log may be half written").Go(func() {
		w.err = write()
		close(w.done) // not deferred: after a panic, waiters would take the entries for fsynced until the process ends
	})
}

// await returns once all entries up to index are fsynced. A write's error is permanent.
func (u *unsynced) await(index uint64) error {
	w := u.write.Load()
	if w == nil || index < w.first {
		return nil
	}
	<-w.done
	return w.err
}

// end waits for the pending write.
func (u *unsynced) end() error { return u.await(^uint64(0)) }

// synced returns the newest fsynced index that is not above index.
func (u *unsynced) synced(index uint64) uint64 {
	w := u.write.Load()
	if w == nil || index < w.first {
		return index
	}
	select {
	case <-w.done:
		if w.err == nil {
			return index
		}
	default:
	}
	return w.first - 1
}
