package cluster

import (
	"time"

	"github.com/parterre/parterre/raftlog"
)

// This file follows who leads each partition, by this node's Raft and by the peers' status reports, and acts on a
// change of leader.

// abandonAfter is how long forwarded commands may still be answered by a node that has lost the leadership to another.
const abandonAfter = 100 * time.Millisecond

// leads reports whether this node is the leader and takes proposals.
func leads(l raftlog.Leadership) bool { return l.Self && l.Ready }

// watchLeader follows a group's leadership and reports changes to the peers at once. It also abandons commands that
// were forwarded to a former leader, so that they reach the new leader before their deadline. A leader that was cut off
// or stopped never reports its loss itself.
func (n *Node) watchLeader(part *partition) {
	for {
		changes := n.leaderChanges(part)
		part.noteLeader(part.group.Leadership().Node)

		// The former leader gets a moment to answer what it has decided already.
		if n.LeaderOf(part.id) != "" && sleep(n.ctx, abandonAfter) {
			n.abandonFormerLeaders(part)
		}

		select {
		case <-n.ctx.Done():
			return
		case <-changes.leadership:
		case <-changes.reportedLeader: // Raft reports nothing while this node's disk hangs
		}

		// If Raft has reported a change, the peers hear of it at once. Its channel is closed, so it can be read again
		// here, whichever channel the select above has chosen.
		select {
		case <-changes.leadership:
			n.gossipNow()
		default:
		}
	}
}

// abandonFormerLeaders ends the partition's commands that wait for any peer but its leader. The last report of a frozen
// peer still says that it leads, but in an older term.
func (n *Node) abandonFormerLeaders(part *partition) {
	leader := n.LeaderOf(part.id)
	for _, p := range n.members().peers {
		if leader != "" && p.member.Node != leader {
			p.link.Abandon(part.id)
		}
	}
}

// noteLeader records since when the partition has had no known leader.
func (p *partition) noteLeader(node string) {
	if node != "" {
		p.leaderless.Store(nil)
		return
	}
	if p.leaderless.Load() == nil {
		now := time.Now()
		p.leaderless.Store(&now)
	}
}
