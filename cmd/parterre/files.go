package main

import (
	"fmt"

	"github.com/parterre/parterre/internal/httpserver"
)

const (
	// diskParts is the part of the limit on open files that is kept for the disk and the process itself.
	diskParts = 4
	// processFiles are the logs, listeners and pollers of the process. partitionFiles are a partition's log, votes,
	// journal, and a snapshot and an archive's file that are being written.
	processFiles, partitionFiles = 16, 12
)

// nodeFiles divides a node's open files among its disk, its peers and its listeners.
type nodeFiles struct {
	budget                   *httpserver.Budget
	http, admin, owner, peer int // incoming connections
}

func divideFiles(b *httpserver.Budget) nodeFiles {
	b.Share(diskParts, 1_024)
	b.Share(6, 1_024) // connections to peers
	f := nodeFiles{budget: b, peer: b.Share(6, 1_024), admin: b.MetricsShare(), owner: b.Share(32, 256)}
	f.http = b.Left()
	return f
}

// check returns an error if the disk's share is too small for so many partitions.
func (f nodeFiles) check(partitions int) error {
	return f.budget.Require(diskParts*(processFiles+partitions*partitionFiles),
		fmt.Sprintf("a node with %d partitions", partitions))
}

// connections returns the HTTP API's limit: wanted, but no more than its share. 0 wants the whole share.
func (f nodeFiles) connections(wanted int) int {
	if wanted == 0 {
		return f.http
	}
	return min(wanted, f.http)
}
