package salesdb

import (
	"context"
	"time"
)

// freePages is how many pages are copied without a pause after a quiet time.
const freePages = 10

// pace spaces the pages of a partition while changes keep coming.
type pace struct {
	gap  time.Duration
	next time.Time // when the next page may be read
}

// pause counts a page, and returns the time until the next page.
func (p *pace) pause(now time.Time) time.Duration {
	if earliest := now.Add(-freePages * p.gap); p.next.Before(earliest) {
		p.next = earliest
	}
	p.next = p.next.Add(p.gap)
	return max(0, p.next.Sub(now))
}

// wait counts a page, and waits until the next page may be read or ctx ends.
func (p *pace) wait(ctx context.Context) {
	select {
	case <-time.After(p.pause(time.Now())):
	case <-ctx.Done():
	}
}
