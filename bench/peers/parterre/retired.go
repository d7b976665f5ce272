package parterre

import (
	"github.com/parterre/parterre/bench/internal/roads"
	"github.com/parterre/parterre/bench/peers"
)

// The values of Peer.LogStore.
//
// Deprecated: use Peer.Bolt.
const (
	Bolt = "bolt"
	WAL  = "wal"
)

// Modes that use only the leader's node, or only the two others.
//
// Deprecated: use HTTP, whose clients move to the leader.
const (
	HTTPLeader = "http-leader"
	HTTPOthers = "http-others"
)

var retiredModes = roads.Complete(
	single(HTTPLeader, "HTTP, through the leader's node", peers.Special),
	single(HTTPOthers, "HTTP, through the other nodes", peers.Special),
)

// uses reports whether a mode sends requests to a node that leads, or to a node that does not.
func uses(mode string, leads bool) bool {
	return leads && mode != HTTPOthers || !leads && mode != HTTPLeader
}
