package sale

import (
	"context"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

// In a rush, the provider refuses some requests for a payment page as too many. This file then lines the purchases up,
// so that they ask one after another at a rate that the provider accepts. Their places stay held while they wait.

const (
	// maxQueueWait bounds the wait for a payment page.
	maxQueueWait = time.Hour
	// crowdedPause is the pause of a purchase whose turn has come, after the provider refused it as one too many.
	crowdedPause = time.Second
	// maxPauses is the number of pauses in one step for which putOff extends a purchase's holds. Later pauses do not.
	maxPauses = 100
	// keptForRead is how long places stay held after the end of a pause, if the pause is made because the purchase's
	// payment could not be read from the provider.
	keptForRead = time.Minute
)

// paymentThrottle queues purchases for a payment page while the provider refuses calls as too many. The queue is no
// list: each purchase gets a time, its turn. That is stored as the time at which its row is due, so no crash loses it.
type paymentThrottle struct {
	mu   sync.Mutex
	last time.Time // the last turn; in the past = there is no queue
	rate pay.Rate
}

// Replace makes a new Sale go on with the queue of a former one, and with its knowledge that webhooks come. The shop
// builds a new Sale whenever staff save its settings.
func (s *Sale) Replace(former *Sale) {
	s.lastWebhook.Store(former.lastWebhook.Load())

	former.throttle.mu.Lock()
	defer former.throttle.mu.Unlock()
	s.throttle.last = former.throttle.last
	s.throttle.rate = former.throttle.rate
}

// count notes that the provider has opened a page.
func (t *paymentThrottle) count(now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.rate.Count(now)
}

// join gives a purchase the next free turn, and returns how long it must wait for it. wasRefused says that the provider
// has just refused this purchase. Such a refusal begins a queue if there is none. Without a queue or a refusal, the
// wait is 0.
func (t *paymentThrottle) join(now time.Time, wasRefused bool) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()

	if wasRefused {
		t.rate.Refused(now)
	}

	wait := t.last.Sub(now)
	switch {
	case wait > 0: // there is a queue, and the purchase joins its end
		wait = min(wait+t.rate.Gap(), maxQueueWait)
	case wasRefused:
		wait = crowdedPause
	default:
		return 0
	}
	t.last = now.Add(wait)
	return wait
}

// putOff returns the result that repeats the present step after a wait. The purchase's places must stay held during the
// wait, and for the time margin after it, such as the buyer's time to pay. putOff extends holds that would end sooner.
func (s *Sale) putOff(ctx context.Context, p *Purchase, t *jobs.Task, wait, margin time.Duration) (jobs.Next, error) {
	t.Tries++ // it counts the pauses, and tells the step Open that the purchase has its turn
	if t.Tries <= maxPauses && time.Until(time.UnixMilli(p.PayUntil)) < wait+margin {
		if err := s.KeepFor(ctx, p, wait+margin); err != nil {
			return jobs.Next{}, err
		}
	}
	return jobs.Next{Wait: wait, Write: p.set(`pay_until = $2`, p.PayUntil)}, nil
}
