package pay

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"
)

const (
	// usualLimit is how many calls of a kind a provider takes in a second, unless it has taken more before.
	usualLimit = 25
	// paddedSecond leaves room for calls that arrive a little early.
	paddedSecond = 1010 * time.Millisecond
	// pacedFor is for how long after a refusal calls are spaced. Then they find out whether the limit is higher.
	pacedFor = 10 * time.Second
	// longestTurn bounds the wait of a call for its turn.
	longestTurn = 2 * time.Second
)

// Rate learns how many calls of a kind the provider takes in a second. It is not safe for concurrent use.
type Rate struct {
	second        int64 // of the latest call
	calls, before int   // in that second, and in the one before
	most          int   // in a second, as far as known
	lowered       int64 // the second of the last refusal
}

// Count notes a call that the provider has taken.
func (r *Rate) Count(now time.Time) {
	r.advance(now)
	r.calls++
	r.most = max(r.most, r.calls)
}

// Refused notes that the provider has refused a call as one too many: its limit is what it has just taken. One slow
// second proves little, so the rate falls by half in a second at most.
func (r *Rate) Refused(now time.Time) {
	if r.advance(now); r.lowered != r.second {
		r.most, r.lowered = max(r.calls, r.before, r.most/2), r.second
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
func (r *Rate) Gap() time.Duration { return paddedSecond / time.Duration(max(usualLimit, r.most)) }

// pace spaces calls of a kind evenly once the provider has refused one as too many. Bursts with pauses between them
// would leave much of the limit unused.
type pace struct {
	mu          sync.Mutex
	rate        Rate
	next, until time.Time // the next free turn, and the end of the spacing
}

// paceOf returns the pace of calls with a method for a kind of object, as in /v1/refunds.
func (s *Stripe) paceOf(method, path string) *pace {
	kind, _, _ := strings.Cut(strings.TrimPrefix(path, "/v1/"), "/")
	kind, _, _ = strings.Cut(kind, "?")
	p, _ := s.paces.LoadOrStore(method+" "+kind, &pace{})
	return p.(*pace)
}

// turn takes the next turn and returns the time until then, unless that is too long.
func (p *pace) turn(now time.Time) (wait time.Duration, found bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if now.After(p.until) {
		return 0, true
	}
	if wait = max(0, p.next.Sub(now)); wait > longestTurn {
		return 0, false
	}
	p.next = now.Add(wait + p.rate.Gap())
	return wait, true
}

// note learns from the result of a call.
func (p *pace) note(now time.Time, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		p.rate.Count(now)
	} else if errors.Is(err, ErrBusy) {
		p.rate.Refused(now)
		p.until = now.Add(pacedFor)
	}
}

// run makes a call when its turn comes. It returns ErrBusy if too many calls wait already.
func (p *pace) run(ctx context.Context, call func() error) error {
	wait, found := p.turn(time.Now())
	if !found {
		return ErrBusy
	}
	select {
	case <-time.After(wait):
	case <-ctx.Done():
		return ctx.Err()
	}
	err := call()
	p.note(time.Now(), err)
	return err
}
