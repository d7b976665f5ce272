package pay

import "time"

const (
	// usualLimit is how many calls of a kind a provider takes in a second, unless it has taken more before.
	usualLimit = 25
	// paddedSecond leaves room for calls that arrive a little early.
	paddedSecond = 1010 * time.Millisecond
)

// Rate learns how many calls of a kind the provider takes in a second. It is not safe for concurrent use.
type Rate struct {
	second        int64 // of the latest call
	calls, before int   // in that second, and in the one before
	maxCalls      int   // in a second, as far as known
	lowered       int64 // the second of the last refusal
}

// Count notes a call that the provider has taken.
func (r *Rate) Count(now time.Time) {
	r.advance(now)
	r.calls++
	r.maxCalls = max(r.maxCalls, r.calls)
}

// Refused notes that the provider has refused a call as one too many: its limit is what it has just taken. One slow
// second proves little, so the rate falls by half in a second at most.
func (r *Rate) Refused(now time.Time) {
	r.advance(now)
	if r.lowered != r.second {
		r.maxCalls, r.lowered = max(r.calls, r.before, r.maxCalls/2), r.second
	}
}

// advance begins a new count if another second has begun. A caller's time may be a little older than the last one.
func (r *Rate) advance(now time.Time) {
	switch second := now.Unix(); {
	case second == r.second+1:
		r.second, r.calls, r.before = second, 0, r.calls
	case second != r.second && second != r.second-1:
		r.second, r.calls, r.before = second, 0, 0
	}
}

// Gap returns the time between two calls that keeps them within the limit.
func (r *Rate) Gap() time.Duration { return paddedSecond / time.Duration(max(usualLimit, r.maxCalls)) }
