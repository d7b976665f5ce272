//go:build faults

package main

import "github.com/parterre/parterre/cluster/faults"

func init() { FollowFaults = faults.Follow }
