package cluster

import (
	"time"

	"github.com/parterre/parterre/cluster/link"
)

// SetJitter sets link.Jitter.
//
// Deprecated: use link.Jitter.
func SetJitter(f func(d time.Duration) time.Duration) { link.Jitter = f }
