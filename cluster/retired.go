package cluster

import (
	"time"

	"github.com/parterre/parterre/cluster/link"
)

// SetJitter replaces link.Jitter, the function that picks the random part of a pause between retries.
//
// Deprecated: use link.Jitter.
func SetJitter(f func(d time.Duration) time.Duration) { link.Jitter = f }
