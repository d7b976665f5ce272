package raftlog

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/raftlog/transport"
)

// This file hands the leadership of a group over to another node, which Raft calls a transfer. That happens on request,
// and when the leader's replica has halted after a fault and can decide nothing more.

// Limits of leadership transfers.
const (
	// handoverPause is the pause before a failed transfer to a follower is retried in the same term. It exceeds the
	// timeout of a message to that follower.
	handoverPause = transport.DefaultTimeout + 2*time.Second
	// handoverStuck is how long an unfinished transfer of an earlier term may block a new leader before the Raft instance
	// is reopened. The last message of a transfer may take transport.HandoverLimit.
	handoverStuck = 5 * time.Second
)

// errHandoverFailed means that a transfer to this follower failed recently.
var errHandoverFailed = errors.New("raftlog: transfer: a transfer to this node failed recently")

// failedTransfers remembers the followers to which a leadership transfer failed, to avoid a fault of the Raft library
// (v1.7.3, raft.go, leadershipTransfer). A transfer signals the goroutine that replicates to the follower, on a channel
// of capacity 1. If the follower is silent, that goroutine is busy and the signal stays in the channel, so a second
// attempt blocks. If the leadership ends meanwhile, it blocks for ever, and in every later term Raft reports a transfer
// in progress and refuses everything. So a second attempt is allowed only after handoverPause, by when the first signal
// has been received.
type failedTransfers struct {
	mu     sync.Mutex
	term   uint64
	failed map[string]time.Time // failed transfers in this term, by follower
}

// mayOffer reports whether the leadership of a term may be offered to a follower. Failures of other terms do not count.
func (f *failedTransfers) mayOffer(term uint64, to string, now time.Time) bool {
	f.mu.Lock()
	defer f.mu.Unlock()

	at, failed := f.failed[to]
	return term != f.term || !failed || now.Sub(at) >= handoverPause
}

// add notes that a follower did not take the leadership of a term.
func (f *failedTransfers) add(term uint64, to string, now time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()

	if term != f.term || f.failed == nil {
		f.term = term
		f.failed = map[string]time.Time{}
	}
	f.failed[to] = now
}

// MayTransfer reports whether the leadership may be offered to a node. It returns false for a while after a failed
// transfer: see TransferLeadership.
func (g *Group) MayTransfer(to string) bool {
	return g.failedTransfers.mayOffer(g.Leadership().Term, to, time.Now())
}

// TransferLeadership transfers the leadership to another node, which must catch up within an election timeout. It
// returns ErrNotLeader if this node does not lead. Commands wait during the transfer, and are not refused if it fails.
// After a failure the same node is not tried again for 12 s in this term.
func (g *Group) TransferLeadership(ctx context.Context, to string) error {
	return g.runAndWait(ctx, func() error { return g.transfer(to) })
}

// transfer offers the leadership to one voter, and waits for the outcome.
func (g *Group) transfer(to string) error {
	return g.withInstance(func(in *instance) error {
		// Raft's future is answered only while its main loop runs; withInstance keeps the instance open until then.
		r := in.raft
		term := r.CurrentTerm()
		if r.State() != raft.Leader {
			return ErrNotLeader
		}

		address, ok := voterAddress(r, to)
		if !ok {
			return fmt.Errorf("raftlog: transfer: %q is not a voter of the group", to)
		}
		if !g.failedTransfers.mayOffer(term, to, time.Now()) {
			return errHandoverFailed
		}

		in.transport.Hurry(raft.ServerID(to)) // stop delaying entries for that peer: the transfer waits for them
		err := r.LeadershipTransferToServer(raft.ServerID(to), address).Error()
		switch {
		case errors.Is(err, raft.ErrNotLeader):
			return ErrNotLeader
		case errors.Is(err, raft.ErrLeadershipTransferInProgress): // a concurrent attempt
			return fmt.Errorf("raftlog: transfer: %w", err)
		case err != nil:
			g.failedTransfers.add(term, to, time.Now())
			return fmt.Errorf("raftlog: transfer: %w", err)
		}
		return nil
	})
}

// resign gives the leadership to any voter that takes it. It does nothing if no voter may take over.
func (g *Group) resign() error {
	var others []Member
	err := g.withRaft(func(r *raft.Raft) error {
		if r.State() != raft.Leader {
			return ErrNotLeader
		}
		others = voters(r)
		return nil
	})
	if err != nil {
		return err
	}

	var errs []error
	for _, m := range others {
		if m.Node == g.config.Node {
			continue
		}
		if may := g.config.MayTakeOver; may != nil && !may(m.Node) {
			continue
		}

		err := g.transfer(m.Node)
		if err == nil {
			return nil
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// resignInterval is how often a halted leader tries to transfer its leadership. A halted replica keeps its log and its
// vote, so it can be elected again although it cannot decide anything.
const resignInterval = time.Second

// resignLoop makes a halted leader give its leadership to a replica that can decide.
func (g *Group) resignLoop() {
	select {
	case <-g.halted:
	case <-g.closing:
		return
	}

	g.mu.RLock()
	if g.instance != nil {
		g.instance.leadership.publish() // so that callers see that this leader is not ready
	}
	g.mu.RUnlock()

	ticker := time.NewTicker(resignInterval)
	defer ticker.Stop()
	for {
		err := g.resign()
		expected := errors.Is(err, ErrNotLeader) || errors.Is(err, ErrClosed) || errors.Is(err, errReopening)
		if err != nil && !expected {
			g.logger.Warn("a halted leader could not transfer its leadership", "error", err.Error())
		}

		select {
		case <-ticker.C:
		case <-g.closing:
			return
		}
	}
}
