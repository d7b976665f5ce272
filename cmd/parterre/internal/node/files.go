package node

import (
	"fmt"

	"github.com/parterre/parterre/internal/httpserver"
)

// This file divides the process's limit on open files, so that a rush of clients cannot take the file descriptors that
// the disk and the other nodes need.

const (
	// diskParts keeps a quarter of the limit on open files for the disk and the process itself.
	diskParts = 4
	// peerParts keeps a sixth for each direction of the connections with peers.
	peerParts = 6

	// processFiles is how many files the process needs for its logs, listeners and pollers.
	processFiles = 16
	// partitionFiles is how many files a partition needs for its log, votes and journal, and for the snapshot and the
	// archive file that are being written.
	partitionFiles = 12
	// memberConnections is how many connections each other member needs apart from the partitions: for forwarded
	// commands (package link), and for a greeting.
	memberConnections = 2
	// partitionConnections is how many connections a partition needs to each other member: for heartbeats, entries and
	// votes.
	partitionConnections = 3
)

// nodeFiles divides a node's open files among its disk, its peers and its listeners.
type nodeFiles struct {
	budget                   *httpserver.Budget
	http, admin, owner, peer int // incoming connections
}

// divideFiles takes the shares out of a budget, and gives the rest to the HTTP API.
func divideFiles(b *httpserver.Budget) nodeFiles {
	// Share(parts, limit) takes 1/parts of all files, but no more than limit. These first two shares are only set
	// aside, since no listener enforces them.
	b.Share(diskParts, 1_024)
	b.Share(peerParts, 1_024) // outgoing connections to peers

	f := nodeFiles{budget: b}
	f.peer = b.Share(peerParts, 1_024)
	f.admin = b.MetricsShare()
	f.owner = b.Share(32, 256) // the local Unix socket, for the owner of the data directory
	f.http = b.Left()
	return f
}

// check returns an error if disk or peers may need more files than their shares. It is only a warning: they can take
// the files that clients leave unused, so the node works until its ports are nearly full.
func (f nodeFiles) check(partitions, members int) error {
	disk := processFiles + partitions*partitionFiles
	peers := (members - 1) * (memberConnections + partitions*partitionConnections)
	// The disk gets only 1/diskParts of all files, so the limit must be diskParts times its need. Likewise for peers.
	return f.budget.Require(max(diskParts*disk, peerParts*peers),
		fmt.Sprintf("a node with %d partitions among %d members", partitions, members))
}

// connections returns the HTTP API's limit: wanted, but no more than its share. 0 wants the whole share.
func (f nodeFiles) connections(wanted int) int {
	if wanted == 0 {
		return f.http
	}
	return min(wanted, f.http)
}
