package cluster

import (
	"fmt"
	"strings"
	"time"
)

// A replica "halts" when it stops applying its log, for example because its state hash differs from the leader's. If it
// halts alone, its node becomes unready, so that the load balancer uses the others. But a command that panics halts
// every replica of the partition. No node is better then, so all stay ready for the other partitions, and that
// partition needs an operator. This file tells the two cases apart, from the peers' status reports.

// mostHalted reports whether a majority of the voters is within reach and has halted the partition. It also returns the
// newest entry that one of the halted voters has applied.
func (n *Node) mostHalted(part *partition) (applied uint64, majority bool) {
	voters := n.members().voters()
	now := time.Now()
	halted := 0
	for _, voter := range voters {
		if voter == n.meta.Node {
			if part.machine.Halted() != nil {
				halted++
				applied = max(applied, part.machine.AppliedIndex())
			}
			continue
		}

		state, reachable := n.peerTable.lookup(voter, now)
		if reachable && state.report.Partitions[part.id].Halted != "" {
			halted++
			applied = max(applied, state.report.Partitions[part.id].Applied)
		}
	}
	return applied, halted > len(voters)/2
}

// needsOperatorAt reports whether a partition waits for an operator: most voters have halted it, and no other voter
// leads it. It also returns the newest entry that was decided, as far as the halted voters know.
func (n *Node) needsOperatorAt(part *partition) (applied uint64, needed bool) {
	if n.peerTable.reportedLeader(part.id) != nil {
		return 0, false
	}
	if leads(part.group.Leadership()) && part.machine.Halted() == nil {
		return 0, false
	}
	return n.mostHalted(part)
}

// needsOperator reports whether a partition waits for an operator: see needsOperatorAt.
func (n *Node) needsOperator(part *partition) bool {
	_, needed := n.needsOperatorAt(part)
	return needed
}

// mayTakeOver reports whether a peer could do better than this node's halted replica as the partition's leader.
func (n *Node) mayTakeOver(partition uint32, peer string) bool {
	state, reachable := n.peerTable.lookup(peer, time.Now())
	return reachable && state.report.Partitions[partition].Halted == ""
}

// checkHalted returns the line of /readyz that fails if a replica of this node is halted. While no other node serves
// better, the failure is advisory: it does not make the node unready.
func (n *Node) checkHalted() Check {
	var halted []string
	advisory := true
	for _, part := range n.parts {
		if reason := part.machine.Halted(); reason != nil {
			halted = append(halted, fmt.Sprintf("%d: %v", part.id, reason))
			advisory = advisory && !n.othersServeBetter(part)
		}
	}

	if halted != nil {
		return Check{Name: "partitions", Advisory: advisory, Detail: "halted: " + strings.Join(halted, "; ")}
	}
	return Check{Name: "partitions", OK: true, Detail: "none is halted"}
}

// othersServeBetter reports whether a node with a halted replica should leave its traffic to other nodes.
func (n *Node) othersServeBetter(part *partition) bool {
	if _, majority := n.mostHalted(part); !majority {
		return true
	}
	if part.id == 0 && n.lacksKeys() { // this node would accept revoked keys
		return true
	}

	// Most voters have halted, but a peer that has not may still lead the partition.
	leader := n.peerTable.reportedLeader(part.id)
	if leader == nil {
		return false
	}
	state, _ := n.peerTable.lookup(leader.node, time.Now())
	return state.report.Ready // until that leader is ready, this node must serve the other partitions
}

// lacksKeys reports whether any peer has reported a newer version of the API keys. A halted replica still takes changes
// of keys from log entries, but not from a snapshot, so it may never get that version.
func (n *Node) lacksKeys() bool {
	for _, p := range n.members().peers {
		if state, _ := n.peerTable.lookup(p.member.Node, time.Now()); state.report.Access > n.Access().Version {
			return true
		}
	}
	return false
}

// operatorWarnings returns a warning for each partition that waits for an operator.
func (n *Node) operatorWarnings() (all []Warning) {
	for _, part := range n.parts {
		if n.needsOperator(part) {
			all = append(all, Warning{Node: n.meta.Node, Check: "partitions", Detail: fmt.Sprintf(
				"partition %d is halted on most voters, and no node leads it. Replace no node: "+
					"follow \"All nodes halt at one index\" in the runbook", part.id)})
		}
	}
	return all
}
