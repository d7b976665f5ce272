package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// This file finds two faults with which all nodes run and sell, but the next failure stops the cluster: a voter that
// cannot reach another, and a voter that does not keep up with the log. Each node finds them in the reports that it
// gets anyway, so it also finds them on nodes of an older version.

const (
	redundancyInterval = gossipInterval
	// redundancyPatience is how long such a fault must last before it is a warning. After a node's start or end, the
	// others need less time to agree on whether it runs.
	redundancyPatience = 5 * time.Second
)

// direction is the way from one node to another.
type direction struct{ from, to string }

// replicaID names one node's replica of a partition.
type replicaID struct {
	node      string
	partition int
}

// pursuit records for how long a replica has lacked an entry that another replica has applied.
type pursuit struct {
	entry  uint64
	waited time.Duration
}

// redundancyAssessor keeps the state between checks. It measures time by counting checks: see watchHealth.
type redundancyAssessor struct {
	closedFor map[direction]time.Duration
	pursuits  map[replicaID]pursuit
}

// watchRedundancy records the lasting faults between the voters.
func (n *Node) watchRedundancy() {
	var assessor redundancyAssessor
	for sleep(n.ctx, redundancyInterval) {
		warnings := n.assessRedundancy(&assessor, time.Now())
		n.health.lostRedundancy.Store(&warnings)
	}
}

func (n *Node) assessRedundancy(a *redundancyAssessor, now time.Time) []Warning {
	members := n.members()
	reports := n.freshReports(now)

	var warnings []Warning
	for _, d := range a.closedDirections(reports) {
		// A learner counts, too: setup is about to give it a vote.
		if members.isMeantToVote(d.from) && members.isMeantToVote(d.to) {
			warnings = append(warnings, closedPortWarning(d, n.addressOf(d.to)))
		}
	}

	voters := members.voters()
	ofVoters := slices.DeleteFunc(reports, func(r *report) bool { return !slices.Contains(voters, r.Node) })
	return append(warnings, a.lagWarnings(ofVoters)...)
}

// freshReports returns this node's report, and the reports that have just arrived from its peers.
func (n *Node) freshReports(now time.Time) []*report {
	reports := []*report{n.report()}
	for _, p := range n.members().peers {
		if state, _ := n.peerTable.lookup(p.member.Node, now); state.isFresh(now) {
			reports = append(reports, &state.report)
		}
	}
	return reports
}

// isMeantToVote reports whether a member votes, or will once it is promoted.
func (list *memberList) isMeantToVote(node string) bool {
	m := list.member(node)
	return m != nil && m.Role == RoleVoter && m.State != MemberLeaving
}

// closedDirections returns the directions in which one running node has not reached another for redundancyPatience.
func (a *redundancyAssessor) closedDirections(reports []*report) (closed []direction) {
	before := a.closedFor
	a.closedFor = map[direction]time.Duration{}

	running := runningNodes(reports)
	for _, r := range reports {
		if r.RoundTripsMillis == nil || r.Draining { // an older version does not say whom it reaches
			continue
		}

		for _, to := range running {
			if _, reaches := r.RoundTripsMillis[to]; reaches || to == r.Node {
				continue
			}
			d := direction{from: r.Node, to: to}
			a.closedFor[d] = before[d] + redundancyInterval
			if a.closedFor[d] >= redundancyPatience {
				closed = append(closed, d)
			}
		}
	}
	return closed
}

// runningNodes returns the nodes that have sent the reports, or that the senders reach, unless they are stopping.
func runningNodes(reports []*report) []string {
	running := map[string]bool{}
	for _, r := range reports {
		running[r.Node] = true
		for reached := range r.RoundTripsMillis {
			running[reached] = true
		}
	}

	for _, r := range reports {
		if r.Draining {
			delete(running, r.Node)
		}
	}
	return slices.Sorted(maps.Keys(running))
}

func closedPortWarning(d direction, address string) Warning {
	return Warning{Node: d.from, Check: "connection", Detail: fmt.Sprintf(
		"%s cannot reach %s at %s, although both run, so the next failure can stop sales: "+
			"open that port for %[1]s in each firewall between them. If it is open, the log of %[1]s names the cause",
		d.from, d.to, address)}
}

// lagWarnings returns a warning for each node that has lacked one entry for redundancyPatience. A replica that is
// always a little behind gets no warning, however many entries that is.
func (a *redundancyAssessor) lagWarnings(reports []*report) (warnings []Warning) {
	before := a.pursuits
	a.pursuits = map[replicaID]pursuit{}

	for _, r := range reports {
		var behind []string
		for i, replica := range r.Partitions {
			id := replicaID{node: r.Node, partition: i}
			p := before[id]
			p.waited += redundancyInterval
			if replica.Applied >= p.entry || replica.Halted != "" { // a halt is shown anyway
				p = pursuit{entry: newestApplied(reports, i)}
			}

			a.pursuits[id] = p
			if p.waited >= redundancyPatience {
				behind = append(behind, fmt.Sprint(i))
			}
		}

		if behind != nil {
			warnings = append(warnings, Warning{Node: r.Node, Check: "lag", Detail: fmt.Sprintf(
				"it is more than %v behind (partitions: %s), so it cannot stand in for another voter: stop no node. "+
					"If LAG does not shrink, look at its log, disk and network", redundancyPatience, strings.Join(behind, ", "))})
		}
	}
	return warnings
}

func newestApplied(reports []*report, partition int) (newest uint64) {
	for _, r := range reports {
		newest = max(newest, r.Partitions[partition].Applied)
	}
	return newest
}

// catchUpWarnings returns a warning until this node has caught up after its start. So a script that restarts one node
// after the other can wait for `parterre status`.
func (n *Node) catchUpWarnings() []Warning {
	c := n.checkCaughtUp()
	if c.OK {
		return nil
	}
	return []Warning{{Node: n.meta.Node, Check: "lag", Detail: "it has not caught up since its start (" + c.Detail + ")"}}
}
