package moving

import (
	"context"
	"errors"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/movefile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/barcodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/internal/guard"
)

const (
	// Portion is how long a request works before its page shows the progress.
	Portion = 20 * time.Second
	// overtime is how long the last part of a portion may take. The next request repeats a part that was cut off.
	overtime = 20 * time.Second
	// workers is how many items are under way at once. They mostly wait for commits.
	workers = 4
	// maxWaits is how often a part is repeated for a busy order, as after a crash, before that order is listed.
	maxWaits = 12
)

var errStillBusy = i18n.NewText("The shop is still working on this order. Try again in a few minutes.")

// portion is the work of one request on a draft.
type portion struct {
	*Mover
	*Draft
	barcodes barcodes.Table
	free     map[string]map[spot]int64   // the free places of the events that were read
	spare    map[string]map[string]int64 // for the same events, as from [sale.Sale.SparePlaces]
	listed   *listing                    // nil = it was not read yet
	linking  sync.Mutex                  // see importOrder
}

// Work goes on with a draft's phase. It does at least one step, and begins none after a time.
func (m *Mover) Work(ctx context.Context, d *Draft, limit time.Duration) error {
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, limit+overtime)
	defer cancel()
	err := m.change(ctx, d, func() error {
		p := &portion{
			Mover: m, Draft: d, barcodes: barcodes.Table{Store: m.Sale.Store},
			free: map[string]map[spot]int64{}, spare: map[string]map[string]int64{},
		}
		for d.IsWorking() && !d.IsStopped {
			err := p.step(ctx)
			if errors.Is(err, sale.ErrBusy) {
				d.Waits++
				return m.save(d)
			}
			if err != nil {
				return err
			}
			if time.Since(began) >= limit {
				return nil
			}
		}
		return nil
	})
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// step does a small piece of the work, and stores the draft.
func (p *portion) step(ctx context.Context) error {
	switch {
	case p.Phase == TakingBack:
		return p.takeSomeBack(ctx)
	case p.Part < p.Parts:
		return p.workOnPart(ctx)
	}
	return p.listSomeMissing(ctx)
}

func (p *portion) workOnPart(ctx context.Context) error {
	items, err := p.readItems(ctx, p.Draft, p.Part)
	if err != nil {
		return err
	}
	if p.Phase == Checking {
		err = forEach(ctx, items, 1, p.check) // one by one, since they share the free places
	} else {
		err = forEach(ctx, items, workers, p.bring)
	}
	if err != nil {
		return err
	}
	if p.Kind == movefile.Tickets {
		if err := forEach(ctx, items, 1, p.findHeld); err != nil {
			return err
		}
	}

	p.Done += len(items)
	return p.finishPart(items)
}

// finishPart adds items to the report, and stores them as the present part.
func (p *portion) finishPart(items []*item) error {
	for _, it := range items {
		p.Report.add(it)
	}
	write := p.writeItems(p.Draft, p.Part, items)
	p.Part++
	p.Waits = 0
	return p.save(p.Draft, write)
}

// check compares an item with the shop, and writes nothing.
func (p *portion) check(ctx context.Context, it *item) error {
	switch {
	case it.Refusal != nil:
		return nil
	case it.Order != nil:
		return p.checkOrder(ctx, it)
	case it.Card != nil:
		return p.checkCard(ctx, it)
	case it.Seat != nil:
		return p.checkSeat(ctx, it)
	}
	return p.checkCustomer(ctx, it)
}

// bring imports an item that the preview has accepted.
func (p *portion) bring(ctx context.Context, it *item) error {
	switch {
	case it.Refusal != nil:
		return p.Customers.BringRefusal(ctx, p.ID, *it.Refusal)
	case it.State == Failed || it.State == LeftOut:
		return nil
	case it.Order != nil:
		return p.bringOrder(ctx, it)
	case it.Card != nil:
		return p.bringCard(ctx, it)
	case it.Seat != nil:
		return p.bringSeat(ctx, it)
	}

	outcome, err := p.bringCustomer(ctx, it) // a different record stays, but its customer's no counts
	if err != nil {
		return err
	}
	if outcome.State == customers.Different {
		p.noteCustomer(it, outcome)
	}
	return nil
}

// forEach calls a function for some items at once. After an error it begins no further call, but ends none.
func forEach(ctx context.Context, items []*item, atOnce int, do func(context.Context, *item) error) error {
	group, untilFailure := errgroup.WithContext(ctx)
	group.SetLimit(atOnce)
	for _, it := range items {
		group.Go(guard.Task(nil, "moving in").Failing(func() error {
			if err := untilFailure.Err(); err != nil {
				return err
			}
			return do(ctx, it)
		}))
	}
	return group.Wait()
}
