package sale

import "time"

// LengthenLine makes the line for the payment page so long.
func LengthenLine(s *Sale, wait time.Duration) { s.throttle.last = time.Now().Add(wait) }
