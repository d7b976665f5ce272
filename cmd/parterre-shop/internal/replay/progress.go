package replay

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
)

// progressInterval is the time between two lines of progress.
const progressInterval = 15 * time.Second

// showProgress writes a line every few seconds, until stop is called.
func (p *player) showProgress() (stop func()) {
	if p.Progress == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(p.ctx)
	var showing sync.WaitGroup
	showing.Go(func() {
		for work.Sleep(ctx, progressInterval) == nil {
			fmt.Fprintln(p.Progress, p.progress())
		}
	})
	return func() {
		cancel()
		showing.Wait()
	}
}

func (p *player) progress() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return fmt.Sprintf("%s: %s come, %s in line, %s tickets", time.Since(p.began).Round(time.Second),
		Plural(p.came(), "person has", "people have"), Plural(p.inLine.Load(), "waits", "wait"),
		Plural(p.outcomes[sold], "has", "have"))
}
