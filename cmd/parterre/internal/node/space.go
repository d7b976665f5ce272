package node

import (
	"fmt"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/internal/diskfree"
)

// This file has the warning of `parterre status` about a disk that fills. The node itself notices a full disk late,
// since its log's newest file is allocated in advance.

// A disk is nearly full if less than minFreeShare of it is free, unless the rest is still ample. So a large disk that
// other programs have mostly filled causes no warning.
const (
	minFreeShare = 0.15
	ampleBytes   = 10 << 30
	ampleInodes  = 100_000
)

// spaceWarnings returns a warning if the data directory's disk runs out of bytes, and one if it runs out of inodes.
func spaceWarnings(dir string, room diskfree.Room) (warnings []cluster.Warning) {
	warn := func(left, remedy string) {
		warnings = append(warnings, cluster.Warning{Check: "space", Detail: fmt.Sprintf(
			"the disk of %s is nearly full, with %s free, and a node stops when it cannot write: %s, "+
				"but nothing in that directory", dir, left, remedy)})
	}

	if isScarce(room.FreeBytes, room.Bytes, ampleBytes) {
		warn(fmt.Sprintf("%d of %d MiB", room.FreeBytes>>20, room.Bytes>>20), "enlarge the disk, or delete files")
	}
	if isScarce(room.FreeInodes, room.Inodes, ampleInodes) {
		warn(fmt.Sprintf("%d of %d inodes", room.FreeInodes, room.Inodes), "delete many small files")
	}
	return warnings
}

func isScarce(free, size, ample uint64) bool {
	return free < ample && float64(free) < minFreeShare*float64(size)
}
