package sale

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
)

// A purchase is busy while a worker runs one of its steps, and no request may change it then. This file has the helpers
// that wait and try again. It also has ChangeOrder, for changes that staff make directly in the core.

// ErrBusy says that something else is being done with a purchase.
var ErrBusy = errors.New("sale: the purchase is being worked on")

// How long a request waits for a busy order, and how often it checks.
const (
	busyLimit = 20 * time.Second
	busyPause = 100 * time.Millisecond
)

// whenFree calls change, and calls it again while it returns ErrBusy, for at most busyLimit.
func whenFree(ctx context.Context, change func() error) (err error) {
	for end := time.Now().Add(busyLimit); time.Now().Before(end) && ctx.Err() == nil; time.Sleep(busyPause) {
		if err = change(); !errors.Is(err, ErrBusy) {
			return err
		}
	}
	return cmp.Or(err, ErrBusy)
}

// changeWhenFree calls Sale.change, which runs write and then the purchase's steps. It tries again while write returns
// ErrBusy.
func (s *Sale) changeWhenFree(ctx context.Context, id string, write func(*sql.Tx) error) error {
	return whenFree(ctx, func() error { return s.change(ctx, id, write) })
}

// Await returns a purchase once no worker has it, or as it is after a while. A webhook often comes just before the
// buyer, who would otherwise see a waiting page.
func (s *Sale) Await(ctx context.Context, id string, maxWait time.Duration) (*Purchase, error) {
	p, err := s.Find(ctx, id)
	if err != nil {
		return p, err
	}
	if !p.Busy || maxWait <= 0 {
		return p, nil
	}

	// AwaitProgress returns sql.ErrNoRows if the edition has changed meanwhile. store.Optional ignores that error, so
	// the purchase is still returned, with its new edition.
	if _, err := s.AwaitProgress(ctx, p, maxWait); store.Optional(err) != nil {
		return nil, err
	}
	return s.Find(ctx, id)
}

// Progress says how far a purchase has come.
type Progress struct{ Step, PaymentURL string }

// AwaitProgress waits as [Sale.Await] does, and reads only a few columns. It returns sql.ErrNoRows if the links of the
// purchase have ended since it was read.
func (s *Sale) AwaitProgress(ctx context.Context, p *Purchase, maxWait time.Duration) (now Progress, err error) {
	const minPause, maxPause = 20 * time.Millisecond, 200 * time.Millisecond
	end := time.Now().Add(maxWait)
	for pause := minPause; ; pause = min(2*pause, maxPause) {
		var isBusy bool
		err := s.Store.QueryRowContext(s.Store.Brief(ctx), `select step, payment_url, busy = 1 from purchases
			where purchase = $1 and edition = $2`, p.ID, p.Edition).Scan(&now.Step, &now.PaymentURL, &isBusy)
		if err != nil {
			return now, err
		}
		if !isBusy || time.Now().After(end) {
			return now, nil
		}

		if err := jobs.Sleep(ctx, pause); err != nil {
			return now, err
		}
	}
}

// ChangeOrder runs call, which changes an order in the core with the key of a member of staff. It notes the action a in
// the purchase's history, and then settles the purchase. If the shop crashes before that, [Sale.Follow] sees the change
// in the core's feed, and schedules the settling.
func (s *Sale) ChangeOrder(ctx context.Context, p *Purchase, a *orderhistory.Action, call func() error) error {
	// The history is written first, so that no crash leaves a change without the name of its author.
	action := rand.Text() // the ID of the entry, by which it can be withdrawn
	if err := s.Store.Tx(func(tx *sql.Tx) error { return s.History().AddAs(tx, action, p.ID, a) }); err != nil {
		return err
	}

	if err := call(); err != nil {
		if isDenied(err) { // nothing was done; after any other error the change may have happened
			err = errors.Join(err, s.History().Withdraw(action))
		}
		return err
	}

	return s.change(ctx, p.ID, func(tx *sql.Tx) error {
		payer := cmp.Or(p.Payer, p.ID) // p.Payer is set only if the tickets were passed on to p
		return settleAgain(context.WithoutCancel(ctx), tx, payer, p.ID)
	})
}
