package sale

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/httpapi/client"
)

// This file compares the shop's database with the provider's list of payments, once a day. That finds what a lost
// webhook or a restored backup has hidden: payments without a purchase, and refunds or disputes that the shop has
// missed. Such purchases are written again or settled again. Money that belongs to no purchase becomes a case.

const (
	reconcileEvery = 24 * time.Hour
	reconcileBack  = 7 * 24 * time.Hour // how far back the daily comparison reads payments
	// changesBack is how long after its beginning a refund or a dispute is expected to change.
	changesBack    = 180 * 24 * time.Hour
	reconcileRetry = time.Minute // the first pause after a failure; it doubles, since a comparison costs many calls
)

// ReconcileDaily compares the shop's database with the providers' payments, now and every day, until ctx ends.
func (s *Sale) ReconcileDaily(ctx context.Context) {
	for retry := reconcileRetry; ctx.Err() == nil; {
		pause := reconcileEvery
		found, err := s.Reconcile(ctx, time.Now().Add(-reconcileBack))
		if err != nil && ctx.Err() == nil {
			s.Log.Warn("comparing with the payment provider failed; trying again", "error", err)
			pause = retry
			retry = min(2*retry, reconcileEvery)
		} else {
			retry = reconcileRetry
			if found > 0 { // some may only have changed while the list was read
				s.Log.Warn("payments differ from the books, and are settled again", "payments", found)
			}
		}

		_ = jobs.Sleep(ctx, pause) // it fails only when ctx has ended, which ends the loop
	}
}

// Reconcile compares each provider's payments since a time with the database, and returns how many differed. A purchase
// that the database lacks, as after a restore, is written again in the step Pay. A purchase whose sums differ is
// settled again. Refunds and disputes are compared however old their payments are.
func (s *Sale) Reconcile(ctx context.Context, since time.Time) (found int, err error) {
	for _, provider := range s.Providers() { // a provider that fails does not hold up the others
		// Partial result: the purchases that were found before an error are scheduled, and so they count.
		differing, compareErr := s.comparePayments(ctx, provider, since, s.compareWithRow)
		found += differing

		learnErr := s.learnMethods(ctx, provider) // fills in the payment method of the purchases that lack it
		err = errors.Join(err, compareErr, learnErr)
	}

	// The provider never answered a refund of these purchases. Settling them again finds out what has become of it.
	unclear, readErr := s.cases(ctx, `settled_at = 0 and kind = $1`, CaseUnclear)
	if readErr != nil {
		return found, errors.Join(err, readErr)
	}
	for i := range unclear {
		reopenErr := s.reopen(unclear[i].Purchase)
		err = errors.Join(err, reopenErr)
	}
	return found, err
}

// comparePayments calls compare for each of this shop's payments since a time, and then compares refunds and disputes.
// It returns how many differed, also after an error.
func (s *Sale) comparePayments(
	ctx context.Context, provider pay.Provider, since time.Time,
	compare func(ctx context.Context, provider string, money *pay.Payment) (differed bool, err error),
) (found int, err error) {
	for money, err := range provider.List(ctx, since) {
		if err != nil {
			return found, err
		}
		if money.Purchase == "" || money.Shop != s.Store.Shop() || money.State == pay.Cancelled {
			continue
		}

		differed, err := compare(ctx, provider.Name(), money)
		if err != nil {
			return found, err
		}
		if differed {
			found++
		}
	}

	// Partial result: the purchases that were found before an error are scheduled, and so they count.
	changed, err := s.compareChanges(ctx, provider)
	return found + changed, err
}

// compareChanges schedules purchases for settling if their refunds or disputes have changed without a webhook.
func (s *Sale) compareChanges(ctx context.Context, provider pay.Provider) (found int, err error) {
	for hint, err := range provider.Changes(ctx, time.Now().Add(-changesBack)) {
		if err != nil {
			return found, err
		}

		isNews, err := s.reopenIfNewMark(ctx, hint)
		if err != nil {
			return found, err
		}
		if isNews {
			found++
		}
	}
	return found, nil
}

// compareWithRow compares a payment with its purchase's row, and reports whether it has scheduled a step.
func (s *Sale) compareWithRow(ctx context.Context, provider string, money *pay.Payment) (differed bool, err error) {
	var step, bookedProvider, bookedPayment string
	var captured, refunded int64
	const query = `select step, provider, payment, captured, refunded from purchases where purchase = $1`
	err = s.Store.QueryRowContext(ctx, query, money.Purchase).
		Scan(&step, &bookedProvider, &bookedPayment, &captured, &refunded)
	if errors.Is(err, sql.ErrNoRows) { // as after a restore from a backup
		return s.handleMissingRow(ctx, provider, money)
	}
	if err != nil {
		return false, err
	}

	switch {
	case !Finished.Has(step): // its own steps will read the payment
		return false, nil
	case bookedProvider != provider || bookedPayment != money.ID:
		// The provider has opened this payment in a call that seemed to fail, or the row comes from a backup.
		return false, s.reportUnknownPayment(money)
	case captured == money.Captured && refunded == money.Refunded && money.State == pay.Paid:
		return false, nil
	}

	// The purchase moves only if it is still in the step that was read.
	err = s.Store.Tx(func(tx *sql.Tx) (err error) {
		differed, err = moveOn(tx, money.Purchase, step, Settle)
		return err
	})
	return differed, err
}

// handleMissingRow deals with a payment whose purchase the database lacks, and reports whether it has written the
// purchase again.
func (s *Sale) handleMissingRow(ctx context.Context, provider string, money *pay.Payment) (isRestored bool, _ error) {
	isKnown, err := s.isAnyHoldKnown(ctx, money)
	if err != nil {
		return false, err
	}
	if !isKnown {
		return false, s.reportUnknownPayment(money)
	}
	return s.restoreFromPayment(provider, money)
}

// isAnyHoldKnown reports whether the core knows a hold that a payment names. If it knows none, the payment may come
// from a copy of this shop, or belong to another cluster. A person has to find that out, and nothing is refunded.
func (s *Sale) isAnyHoldKnown(ctx context.Context, money *pay.Payment) (bool, error) {
	purchase := &Purchase{Lines: linesOf(&money.About)} // only for listing the holds that the payment names
	for _, part := range purchase.Parts() {
		_, err := s.Core.GetHold(ctx, part.Event, part.Hold)
		switch code := client.CodeOf(err); {
		case code == client.CodeUnknownHold, code == client.CodeUnknownEvent: // try the next hold
		case err == nil, IsRefusal(err): // any other refusal is about a hold that has existed
			return true, nil
		default:
			return false, err
		}
	}
	return false, nil
}

// reportUnknownPayment opens a case for a payment that belongs to no purchase, or drops it if the payment is refunded.
func (s *Sale) reportUnknownPayment(money *pay.Payment) error {
	if money.State != pay.Paid && money.State != pay.Authorised {
		return nil
	}

	c := &Case{
		ID: money.ID, Kind: CaseUnknown, Purchase: money.Purchase, Event: money.Event, Payment: money.Reference,
		Amount: money.Kept(), Currency: money.Currency,
	}
	if money.State == pay.Authorised {
		c.Amount = money.Amount
		c.Detail = string(i18n.Label("The amount is only reserved. Cancel it at the provider, and settle this item."))
	}

	if c.Amount <= 0 {
		return s.Store.Tx(c.drop)
	}
	s.logCase(c)
	return s.Store.Tx(c.open)
}

// restoreFromPayment writes the purchase of a payment that the database lacks, unless staff have settled the payment's
// case of the kind CaseUnknown. It reports whether it has written the purchase.
func (s *Sale) restoreFromPayment(provider string, money *pay.Payment) (isNew bool, err error) {
	gifts := readGiftShares(money.Gifts, money.Purchase, money.Currency)
	err = s.Store.Tx(func(tx *sql.Tx) (err error) {
		// drop deletes only an open case. So a case that is still there afterwards was settled by staff.
		if err := (&Case{ID: money.ID}).drop(tx); err != nil {
			return err
		}
		var isSettled bool
		err = tx.QueryRow(`select exists (select 1 from money_cases where id = $1)`, money.ID).Scan(&isSettled)
		if err != nil {
			return err
		}
		if isSettled {
			return nil
		}

		// The purchase begins in the step Pay, which reads the payment and goes on as for any other purchase.
		isNew, err = store.Insert(tx, `insert into purchases
			(purchase, step, due, created, event, request, hold, lines, payment, amount, currency, provider)
			values ($1, $2, $3, $3, $4, $11, $5, $6, $7, $8, $9, $10)`,
			money.Purchase, Pay, jobs.Now(), money.Event, money.Hold,
			asJSON{linesOf(&money.About)}, money.ID, money.Amount+gifts.Sum(),
			money.Currency, provider, asJSON{&Request{Entry: money.Entry}})
		if err != nil {
			return err
		}
		if !isNew {
			return nil
		}

		// The backup has the gift cards' balances from before this purchase, so their shares are booked again.
		for i := range gifts {
			if _, err := book(tx, &gifts[i]); err != nil {
				return err
			}
		}
		return nil
	})
	return isNew, err
}
