package stripe

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

const (
	// pacedFor is for how long after a refusal calls are spaced. Then they find out whether the limit is higher.
	pacedFor = 10 * time.Second
	// maxTurn bounds the wait of a call for its turn.
	maxTurn = 2 * time.Second
)

// pace spaces calls of a kind evenly once the provider has refused one as too many. Bursts with pauses between them
// would leave much of the limit unused.
type pace struct {
	mu          sync.Mutex
	rate        pay.Rate
	next, until time.Time // the next free turn, and the end of the spacing
}

// paceOf returns the pace of calls with a method for a kind of object, as in /v1/refunds.
func (s *Client) paceOf(method, path string) *pace {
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
	wait = max(0, p.next.Sub(now))
	if wait > maxTurn {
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
	} else if errors.Is(err, pay.ErrBusy) {
		p.rate.Refused(now)
		p.until = now.Add(pacedFor)
	}
}

// run makes a call when its turn comes. It returns ErrBusy if too many calls wait already.
func (p *pace) run(ctx context.Context, call func() error) error {
	wait, found := p.turn(time.Now())
	if !found {
		return pay.ErrBusy
	}
	if err := jobs.Sleep(ctx, wait); err != nil {
		return err
	}
	err := call()
	p.note(time.Now(), err)
	return err
}
