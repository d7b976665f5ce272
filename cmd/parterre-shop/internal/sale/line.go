package sale

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	// longestLine bounds the wait for a payment page.
	longestLine = time.Hour
	// crowdedPause is the pause of a purchase whose turn has come, after the provider refused it as one too many.
	crowdedPause = time.Second
	// mostPauses is how often a purchase's places are kept for longer in one step.
	mostPauses = 100
	// keptForRead is how long places are kept beyond a pause, while their payment cannot be read.
	keptForRead = time.Minute
)

// line gives purchases their turns for a payment page while the provider refuses calls as too many. A turn is stored as
// the time at which the row is due, so nobody loses it in a crash.
type line struct {
	mu   sync.Mutex
	last time.Time // the last turn; in the past = there is no line
	rate pay.Rate
}

// count notes that the provider has opened a page.
func (l *line) count(now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rate.Count(now)
}

// join returns the time until the next free turn. If there is no line, it begins one for a purchase that the provider
// has refused, and returns 0 for any other purchase.
func (l *line) join(now time.Time, wasRefused bool) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if wasRefused {
		l.rate.Refused(now)
	}
	wait := l.last.Sub(now)
	switch {
	case wait > 0:
		wait = min(wait+l.rate.Gap(), longestLine)
	case wasRefused:
		wait = crowdedPause
	default:
		return 0
	}
	l.last = now.Add(wait)
	return wait
}

// putOff repeats a step after a wait that the provider's limit causes. The places stay held during the wait, and for
// some time after it.
func (s *Sale) putOff(ctx context.Context, p *Purchase, t *work.Task, wait, after time.Duration) (work.Next, error) {
	if t.Tries++; t.Tries <= mostPauses && time.Until(time.UnixMilli(p.PayUntil)) < wait+after {
		if err := s.keepFor(ctx, p, wait+after); err != nil {
			return work.Next{}, err
		}
	}
	return work.Next{Wait: wait, Write: p.set(`pay_until = $2`, p.PayUntil)}, nil
}

// keepFor keeps a purchase's places for a time from now, and notes that in PayUntil. A key without the role
// box_office needs one of the extensions that the event allows.
func (s *Sale) keepFor(ctx context.Context, p *Purchase, long time.Duration) error {
	const longestHold = 24 * time.Hour // that the core allows
	seconds := int(math.Ceil(min(long, longestHold).Seconds()))
	for i, r := range p.reservations() {
		var options []client.Option
		if i == 0 {
			options = p.showPass()
		}
		ends, err := r.extend(ctx, s.Core, seconds, true, options...)
		if client.CodeOf(err) == client.CodeNotAllowed {
			ends, err = r.extend(ctx, s.Core, seconds, false, options...)
		}
		if err != nil && !refused(err) && !lacksPass(err) { // it may have had its extensions, or be over
			return err
		}
		if i == 0 && ends != nil {
			p.PayUntil = ends.UnixMilli()
		}
	}
	return nil
}
