package raftlog

import (
	"time"
)

// This file decides when the leader writes two kinds of entries without commands. A checkpoint carries the leader's
// state hash, which every replica compares with its own. A commit flush is an empty entry that tells the followers that
// the entry before it is committed. Both are proposed by the proposer, the loop that hands entries to Raft. A draft is
// the proposer's record of one entry.

// A checkpoint is proposed after this many entries, or this long after the last checkpoint if the state has changed.
const (
	checkpointEntries  = 1_024
	checkpointInterval = 10 * time.Second
)

// checkpointer decides when the leader proposes a checkpoint. That takes two entries. The first has draft.wantHash set,
// so the state machine (FSM) puts the state hash into the draft right after applying it. The very next entry is the
// checkpoint with that hash. No entry comes in between, so the hash is exactly that of the state before the checkpoint.
// Only the proposer's loop uses the checkpointer, so it needs no lock.
type checkpointer struct {
	entries int         // entries with commands since the last checkpoint
	lastAt  time.Time   // time of the last checkpoint, or of the first change after the start
	pending *checkpoint // hashed, but not proposed yet
}

func newCheckpointer() checkpointer { return checkpointer{} }

// due reports whether a checkpoint should be made.
func (c *checkpointer) due(now time.Time) bool {
	return c.entries >= checkpointEntries || (c.entries > 0 && now.Sub(c.lastAt) >= checkpointInterval)
}

// dueWith reports whether a checkpoint should follow the entry of count commands that is being proposed.
func (c *checkpointer) dueWith(count int, now time.Time) bool {
	return c.entries+min(count, 1) >= checkpointEntries || c.due(now) // an entry counts only if it has commands
}

// dueAt returns when due becomes true if no further entry comes; zero = never.
func (c *checkpointer) dueAt() time.Time {
	if c.entries == 0 {
		return time.Time{}
	}
	return c.lastAt.Add(checkpointInterval)
}

// noteApplied notes that d was applied.
func (c *checkpointer) noteApplied(d *draft, now time.Time) {
	if d.kind == kindCheckpoint {
		c.entries = 0
		c.lastAt = now
		return
	}

	if d.count > 0 {
		if c.entries == 0 && c.lastAt.IsZero() {
			c.lastAt = now
		}
		c.entries++
	}

	if d.hashed {
		c.pending = &checkpoint{applied: d.index, hash: d.hash}
	}
}

// takePending returns the checkpoint that must be the next entry, if there is any, and forgets it.
func (c *checkpointer) takePending() (checkpoint, bool) {
	if c.pending == nil {
		return checkpoint{}, false
	}
	p := *c.pending
	c.pending = nil
	return p, true
}

// forget drops the pending checkpoint, which is stale once the leadership is lost.
func (c *checkpointer) forget() { c.pending = nil }

// flushAfter is the idle time after which an empty entry follows the last entry.
const flushAfter = 10 * time.Millisecond

// commitFlush decides when an empty entry follows the last entry of a burst, to carry the commit index to the
// followers. A follower learns from the next entry that an entry is committed. Raft alone would send the index after
// CommitTimeout, which must be long: in an idle cluster each such message wakes threads on two nodes. With the flush,
// followers' views and strong reads lag by at most flushAfter plus one entry. Only the proposer's loop uses it.
type commitFlush struct {
	at time.Time // zero = never
}

// noteApplied notes that d was applied. An empty entry needs no flush, or each flush would cause the next.
func (f *commitFlush) noteApplied(d *draft, now time.Time) {
	f.at = time.Time{}
	if d.kind == kindCheckpoint || d.count > 0 {
		f.at = now.Add(flushAfter)
	}
}

func (f *commitFlush) due(now time.Time) bool { return !f.at.IsZero() && !now.Before(f.at) }

// earlierOf returns the earlier of u and the time at which the flush is due; zero = never.
func (f *commitFlush) earlierOf(u time.Time) time.Time {
	if u.IsZero() || (!f.at.IsZero() && f.at.Before(u)) {
		return f.at
	}
	return u
}

// forget cancels the flush when the leadership is lost.
func (f *commitFlush) forget() { f.at = time.Time{} }
