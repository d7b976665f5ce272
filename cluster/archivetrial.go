package cluster

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/parterre/parterre/raftlog/archive"
)

// Only leaders write the archive, so a follower's wrong credentials or missing mount would show only after a failover.
// In this file each node therefore makes a "trial" of its archive, at its start and from time to time. A failed trial
// is a warning. It never makes the node unready.

// CheckArchiveTrial names the advisory check that passes while this node's newest trial of its archive has succeeded.
// The warning about a failed trial has the same name.
const CheckArchiveTrial = "archive_trial"

const (
	// trialIntervals is the time between two successful trials, in intervals of the archive. A failed trial is repeated
	// after one interval. Both pauses end after maxTrialPause.
	trialIntervals = 30
	maxTrialPause  = 5 * time.Minute
)

// trialResult is the outcome of a trial.
type trialResult struct{ err error }

// trialBasis is what a trial compares the archive with. A change makes the next trial due.
type trialBasis struct {
	leader   string // of partition 0
	isShared bool   // another node leads, and has archived to this node's address
}

// watchArchive makes trials until ctx ends.
func (n *Node) watchArchive(ctx context.Context, shipper *archive.Shipper) {
	interval := cmp.Or(n.cfg.Archive.Interval, archive.DefaultInterval)
	var tried trialBasis
	var due time.Time

	for sleep(ctx, healthInterval) {
		basis, archived := n.trialBasis()
		if basis.leader == "" || basis == tried && time.Now().Before(due) {
			continue
		}

		err := shipper.Try(ctx, n.meta.Node, archived)
		if ctx.Err() != nil {
			return
		}
		n.recordTrial(err)

		pause := interval
		if err == nil {
			pause *= trialIntervals
		}
		tried = basis
		due = time.Now().Add(min(pause, maxTrialPause))
	}
}

// trialBasis returns the basis for a trial now, and the index that this node must find in its archive, or 0. It names
// no leader until that leader's report is known.
func (n *Node) trialBasis() (basis trialBasis, archived uint64) {
	leader := n.LeaderOf(0)
	if leader == n.meta.Node {
		return trialBasis{leader: leader}, 0
	}

	state, reachable := n.peerTable.lookup(leader, time.Now())
	if !reachable {
		return trialBasis{}, 0
	}
	if state.report.Archive == n.cfg.Facts().Archive { // the addresses differ while an operator changes them
		archived = state.report.Shipped
	}
	return trialBasis{leader: leader, isShared: archived > 0}, archived
}

// recordTrial stores a trial's outcome, and logs when trials begin and cease to fail.
func (n *Node) recordTrial(err error) {
	previous := n.shipping.trial.Swap(&trialResult{err})
	hadFailed := previous != nil && previous.err != nil

	switch {
	case err != nil && !hadFailed:
		n.log.Warn("this node cannot use its archive, so backups stop while it leads", "error", err)
	case err == nil && hadFailed:
		n.log.Info("this node can use its archive again")
	}
}

// triesArchive reports whether this node makes trials. A gateway never leads.
func (n *Node) triesArchive() bool { return n.cfg.Archive.Store != nil && n.cfg.Role != RoleGateway }

// trialChecks returns the line of /readyz about the trial, if this node makes trials. The line leaves the cause out,
// which may name the address: /readyz needs no key.
func (n *Node) trialChecks() []Check {
	if !n.triesArchive() {
		return nil
	}

	c := Check{Name: CheckArchiveTrial, Advisory: true}
	switch result := n.shipping.trial.Load(); {
	case result == nil:
		c.Detail = "this node has not tried its archive yet"
	case result.err != nil:
		c.Detail = "this node cannot use its archive: `parterre status` says why"
	default:
		c.OK = true
		c.Detail = "this node has written to its archive, and read from it"
	}
	return []Check{c}
}

// archiveWarnings returns a warning if backups would stop while this node leads.
func (n *Node) archiveWarnings(now time.Time) []Warning {
	if result := n.shipping.trial.Load(); result != nil && result.err != nil {
		return []Warning{{Check: CheckArchiveTrial, Detail: fmt.Sprintf(
			"it cannot use its archive, so backups stop while it leads (%v): "+
				`see "If a node cannot archive" on the manual's page "Back up the cluster"`, result.err)}}
	}
	if n.cfg.Archive.Store != nil || n.cfg.Role == RoleGateway {
		return nil
	}

	for _, voter := range n.members().voters() {
		if state, reachable := n.peerTable.lookup(voter, now); reachable && state.report.Archives {
			return []Warning{{Check: "backup", Detail: fmt.Sprintf(
				"it has no archive, but %s has, so backups stop while it leads: give all nodes the same setting `archive`",
				voter)}}
		}
	}
	return nil
}

// trialNotes returns a note while a learner's first trial is pending, so that `parterre setup` on another host does not
// promote that learner yet.
func (n *Node) trialNotes() []Warning {
	if !n.triesArchive() || n.shipping.trial.Load() != nil || n.state() == MemberVoter {
		return nil
	}
	return []Warning{{Check: CheckArchiveTrial, Detail: "it has not tried its archive yet"}}
}

// cannotArchive returns the value of the gauge of that name.
func (n *Node) cannotArchive() float64 { return float64(len(n.archiveWarnings(time.Now()))) }
