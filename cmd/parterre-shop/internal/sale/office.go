package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"time"
)

// How long a request waits for a busy order, and how often it checks.
const (
	busyLimit = 20 * time.Second
	busyPause = 100 * time.Millisecond
)

// Refund calls GiveBack for staff. It waits while the order is settled after an earlier change.
func (s *Sale) Refund(ctx context.Context, id string, tickets []string, a *Action) error {
	if err := s.checkGiftCards(ctx, id, tickets, false); err != nil {
		return err
	}
	return whenFree(ctx, func() error {
		return s.change(ctx, id, func(tx *sql.Tx) error {
			if err := giveBack(tx, id, tickets); err != nil {
				return err
			}
			_, err := s.keep(tx, id, a)
			return err
		})
	})
}

// ReturnTickets calls GiveBack for a buyer. It waits while the order is busy, since the same form may have come twice.
// The remaining tickets of a season's place that was partly passed on stay valid.
func (s *Sale) ReturnTickets(ctx context.Context, p *Purchase, tickets []string) error {
	return whenFree(ctx, func() error {
		if isLeft, err := s.isLeftOver(ctx, p, tickets); err != nil || isLeft {
			return err
		}
		return s.GiveBack(ctx, p.ID, tickets)
	})
}

// whenFree makes a change as soon as the order is not busy.
func whenFree(ctx context.Context, change func() error) (err error) {
	for end := time.Now().Add(busyLimit); time.Now().Before(end) && ctx.Err() == nil; time.Sleep(busyPause) {
		if err = change(); !errors.Is(err, ErrBusy) {
			return err
		}
	}
	return cmp.Or(err, ErrBusy)
}

// PassOn works like TakeOver, for staff, who may do it any number of times.
func (s *Sale) PassOn(ctx context.Context, from *Purchase, tickets []string, id string, who Person, a *Action) error {
	return s.give(ctx, from, tickets, id, from.Language, who, func(tx *sql.Tx) error {
		_, err := s.keep(tx, from.ID, a)
		return err
	})
}

// Change runs a call by which staff change an order in their own name, and then settles the purchase. If the shop
// crashes in between, Follow schedules the settling.
func (s *Sale) Change(ctx context.Context, p *Purchase, a *Action, call func() error) error {
	var action string
	err := s.Store.Tx(func(tx *sql.Tx) (err error) {
		action, err = s.keep(tx, p.ID, a)
		return err
	})
	if err != nil {
		return err
	}
	if err := call(); err != nil {
		if refused(err) { // nothing was done
			err = errors.Join(err, s.Store.ExecTx(`delete from staff_actions where action = $1`, action))
		}
		return err
	}
	return s.change(ctx, p.ID, func(tx *sql.Tx) error {
		return settleAgain(context.WithoutCancel(ctx), tx, cmp.Or(p.Payer, p.ID), p.ID)
	})
}
