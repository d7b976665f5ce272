package link

import "time"

// SetJitter sets Jitter.
//
// Deprecated: use Jitter.
func SetJitter(f func(d time.Duration) time.Duration) { Jitter = f }
