package cluster

import (
	"cmp"
	"fmt"
	"time"

	"github.com/parterre/parterre/raftlog"
)

const (
	redialInterval = 10 * time.Second
	// redialFailures is how many new connections in a row must fail before a warning.
	redialFailures = 3
)

// redial tries new connections to the reachable peers. Open connections outlive a change of certificates, names or
// firewalls, so such a fault would otherwise show only at the next restart or election.
func (n *Node) redial() {
	var failures map[string]int // by peer: how many new connections in a row have failed
	for sleep(n.ctx, cmp.Or(n.cfg.Limits.redialInterval, redialInterval)) {
		var warnings []Warning
		// A new map for each round forgets every peer that does not fail again.
		before := failures
		failures = map[string]int{}
		for _, p := range n.members().peers {
			node := p.member.Node
			// A peer that is not reachable at all gets its warning from the exchange of status reports.
			if _, reachable := n.peerTable.lookup(node, time.Now()); !reachable {
				continue
			}

			// A greeting opens a new connection. Only its success matters here.
			_, err := n.founder.greet(n.ctx, raftlog.Member{Node: node, Peer: n.addressOf(node)})
			if err != nil {
				failures[node] = before[node] + 1
			}
			if failures[node] >= redialFailures {
				warnings = append(warnings, Warning{Check: "connection", Detail: fmt.Sprintf(
					"only old connections reach %s, and a new one fails (%.300s): "+
						"correct certificates, names or firewall before any node restarts", node, err)})
			}
		}
		n.health.undialledPeers.Store(&warnings) // for `parterre status`
	}
}
