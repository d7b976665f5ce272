package mailer

import (
	"context"
	"fmt"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// SendSlowly sends the mails of a low-priority queue one by one, until ctx ends. Tickets and all other mails of the
// shop come first.
func (p *Post) SendSlowly(ctx context.Context, q *jobs.Queue) {
	tick := time.NewTicker(p.Store.Pauses.BulkMail)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		id, err := p.nextSlow(ctx, q)
		switch {
		case err != nil && ctx.Err() == nil:
			p.Log.Warn("looking for mails failed", "table", q.Table, "error", err)
		case id != "":
			q.Run(jobs.Detach(ctx), id)
		}
	}
}

// nextSlow returns the next slow mail, or "" if none is due or other mails come first.
func (p *Post) nextSlow(ctx context.Context, q *jobs.Queue) (id string, err error) {
	err = p.Store.QueryRowContext(ctx, fmt.Sprintf(`select %s from %s where due <= $1
		and not exists (select 1 from mails where due <= $1 and tries = 0)
		and not exists (select 1 from notices where due <= $1 and tries = 0)
		order by due limit 1`, q.Key, q.Table), jobs.Now()).Scan(&id)
	return id, store.Optional(err)
}
