//go:build faults

package main

import (
	"github.com/parterre/parterre/cluster/faults"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
)

// Only the program parterre-faults has a disk and a clock that misbehave on purpose.
func init() { node.FollowFaults = faults.Follow }
