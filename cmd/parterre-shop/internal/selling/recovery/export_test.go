package recovery

import "time"

// Postpone makes a recovery seem to begin later.
func Postpone(r *Recovery, by time.Duration) { r.repair.Began += by.Milliseconds() }
