package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/raftlog"
)

// This file collects the "findings": the lines of `parterre status` that ask for attention. A warning needs action, and
// a note does not. "Advice" is a finding that is a warning on a strict node (Facts.Strict), and otherwise a note. Each
// node sends its own findings to its peers in its status report, so that any node can show them all.

// Facts are what the program around a node knows about its health. Status shows them on all nodes.
type Facts struct {
	// Strict turns this node's advice into warnings. Otherwise the advice becomes notes.
	Strict bool
	// CertificateRenews means that the node signs certificates for itself.
	CertificateRenews bool
	// CertificateEnds is the earliest expiry of a certificate that the node does not renew; zero = there is none.
	CertificateEnds time.Time
	// Archive identifies the address of the backups, so that nodes can compare theirs; "" = there is none.
	Archive string
	// Warnings and Advice may leave their field Node empty: the node fills in its name.
	Warnings, Advice []Warning
	// Notes stay notes, also for a strict node. They may leave Node empty, too.
	Notes []Warning
}

const (
	// safeVoters is the smallest number of voters with which the cluster survives the failure of one.
	safeVoters = 3
	// A leader steps down if it does not hear from a majority within its "lease". If a round trip takes farApart or
	// more, resending one lost packet can take longer than a lease that is shorter than farLease.
	farApart = 20 * time.Millisecond
	farLease = 750 * time.Millisecond
)

// addFindings adds this node's facts, warnings and notes to its report.
func (n *Node) addFindings(r *report, now time.Time) {
	facts := n.cfg.Facts()
	r.Strict = facts.Strict
	r.Archive = facts.Archive
	r.Archives = n.cfg.Archive.Store != nil
	r.CertificateRenews = facts.CertificateRenews
	r.CertificateEnds = facts.CertificateEnds

	nodeWarnings := n.warnings()
	limits := loadWarnings(&n.health.nearLimits)
	undialledPeers := loadWarnings(&n.health.undialledPeers) // the peers that only old connections still reach
	r.Warnings = slices.Concat(nodeWarnings, n.archiveWarnings(now), facts.Warnings, limits, undialledPeers)
	advice := slices.Concat(facts.Advice, n.distantVoters(now))
	if address := n.checkAddress(); !address.OK { // behind NAT, a single node may never find itself
		advice = append(advice, Warning{Check: address.Name, Detail: address.Detail})
	}
	if facts.Strict {
		r.Warnings = append(r.Warnings, advice...)
	} else {
		r.Notes = advice
	}
	r.Notes = slices.Concat(r.Notes, facts.Notes, n.trialNotes())

	for _, findings := range [][]Warning{r.Warnings, r.Notes} {
		for i := range findings {
			findings[i].Node = r.Node
		}
	}
}

// loadWarnings returns the warnings that a background check, such as watchLimits, has stored; nil before its first
// run.
func loadWarnings(warnings *atomic.Pointer[[]Warning]) []Warning {
	if found := warnings.Load(); found != nil {
		return *found
	}
	return nil
}

// distantVoters returns advice if this voter's lease is too short for its distance to the other voters.
func (n *Node) distantVoters(now time.Time) []Warning {
	lease := cmp.Or(n.cfg.Timing.LeaderLease, raftlog.DefaultLeaderLease)
	if lease >= farLease || n.state() != MemberVoter {
		return nil
	}

	for _, voter := range n.members().voters() {
		state, reachable := n.peerTable.lookup(voter, now)
		// The peer needs a full set of measurements, since the first ones include the time to connect.
		if trip := state.trips.shortest(); reachable && state.trips.count >= keptRoundTrips && trip >= farApart {
			return []Warning{{Check: "distance", Detail: fmt.Sprintf(
				"a round trip to %s takes %v, so with a lease of %v one lost packet can cause an election: "+
					"set raft-heartbeat, raft-election and raft-lease to %v, and restart the node", voter, trip, lease, farLease)}}
		}
	}
	return nil
}

// addClusterFindings adds the findings about the whole cluster to a status. reports has each member's newest report.
// One strict member is enough to turn the advice into warnings.
func (n *Node) addClusterFindings(s *Status, reports []*report, now time.Time) {
	strict := slices.ContainsFunc(reports, func(r *report) bool { return r.Strict })
	advice := &s.Notes
	remedy := "add nodes with `parterre member add` and `parterre member promote`"
	voters := n.members().voters()
	switch {
	case strict:
		advice = &s.Warnings
		remedy = "run `parterre member token`, and its command on further hosts"
	case len(voters) == 1:
		remedy = "on a single server with the package, run `sudo parterre setup --address IP`. Otherwise " + remedy
	}

	add := func(to *[]Warning, check, format string, args ...any) {
		*to = append(*to, Warning{Node: n.meta.Node, Check: check, Detail: fmt.Sprintf(format, args...)})
	}

	if len(voters) < safeVoters {
		add(advice, "voters", "the cluster has fewer than three voters, so sales stop if %s fails: %s",
			strings.Join(voters, " or "), remedy)
	}
	if one, other := differentArchives(reports, voters); one != "" {
		add(advice, "backup", "%s and %s have different backup addresses, so neither may have all orders: "+
			"give all nodes the same setting `archive`", one, other)
	}
	for _, node := range s.PreferredLeaders {
		if left := n.preference.remainingWait(node, now); left > 0 {
			add(&s.Notes, "preferred", "%s did not take or keep its leaderships: it waits another %v",
				node, left.Round(time.Second))
		}
	}
}

// differentArchives returns two voters whose backups go to different addresses, or "".
func differentArchives(reports []*report, voters []string) (one, other string) {
	var first *report
	for _, r := range reports {
		if r.Archive == "" || !slices.Contains(voters, r.Node) {
			continue
		}
		first = cmp.Or(first, r)
		if r.Archive != first.Archive {
			return first.Node, r.Node
		}
	}
	return "", ""
}
