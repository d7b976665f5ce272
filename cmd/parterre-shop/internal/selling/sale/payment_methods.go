package sale

import (
	"cmp"
	"context"
	"database/sql"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

// This file deals with the method by which a buyer has paid at the provider, such as a card or a direct debit. The
// method matters twice. Some methods take refunds only for a limited time. And an event that limits the tickets for
// each person must recognise the payer, which not every method allows.

// unknownMethod is stored if the provider does not name a payment's method, so that learnMethods does not ask the
// provider for it again.
const unknownMethod = "unknown"

// methodOf returns the method to store for a payment; "" = it has taken no money.
func methodOf(money *pay.Payment) string {
	if money.Captured == 0 {
		return ""
	}
	return cmp.Or(money.Method, unknownMethod)
}

// MethodName returns the name of the purchase's payment method; "" = it is a card, or unknown.
func (p *Purchase) MethodName() string {
	if p.Method == "card" || p.Method == unknownMethod {
		return ""
	}
	return pay.NameOf(p.Method)
}

// isTooOld reports whether a deadline for refunds has passed; 0 = there is none.
func isTooOld(refundUntilMillis int64) bool {
	return refundUntilMillis > 0 && refundUntilMillis <= jobs.Now()
}

// IsTooOldToRefund reports whether the purchase's payment method has stopped taking refunds.
func (p *Purchase) IsTooOldToRefund() bool { return isTooOld(p.RefundUntil) }

// payersOf returns which payment methods a purchase may use. Without a limit for each person, any will do. With a
// limit, a wallet must not hide the card that is behind it. A show, which is the programme's entry for the event, can
// be stricter, and demand a method that names a card or an account.
func (s *Sale) payersOf(ctx context.Context, p *Purchase) (pay.Payers, error) {
	limits, err := s.limitsOf(ctx, p)
	if err != nil {
		return pay.AnyPayers, err
	}
	if len(limits) == 0 {
		return pay.AnyPayers, nil
	}

	for _, l := range limits {
		show, err := shows.Tables{Store: s.Store}.ShowOf(ctx, l.event)
		if err != nil {
			return pay.KnownPayers, err
		}
		if show.NeedsKnownPayers {
			return pay.KnownPayers, nil
		}
	}
	return pay.UnhiddenCards, nil
}

// evadesLimit reports whether a payment was made by a method that payersOf forbids. The payment page leaves such
// methods out, but it may have been opened before the limit was set, or offer a new method. evadesLimit reports false
// if the purchase may have been sold before a backup was restored, since that sale must not be undone.
func (s *Sale) evadesLimit(ctx context.Context, p *Purchase, money *pay.Payment) (bool, error) {
	if money.Card != "" { // the payer can be recognised
		return false, nil
	}

	payers, err := s.payersOf(ctx, p)
	if err != nil {
		return false, err
	}
	if payers.Admits(money) {
		return false, nil
	}

	isSold, err := s.mayBeSoldAlready(ctx, p, money)
	if err != nil {
		return false, err
	}
	return !isSold, nil
}

// lacksMethod is the SQL condition for the payments at the provider $1 that earlier releases have settled without
// storing their method.
const lacksMethod = `provider = $1 and method = '' and captured > 0`

// learnMethods fills in the method of the purchases that meet lacksMethod. It reads the provider's list of payments,
// which takes fewer calls than reading each payment. A payment that the list lacks, such as one of a former account at
// the provider, gets unknownMethod.
func (s *Sale) learnMethods(ctx context.Context, provider pay.Provider) error {
	var oldest int64
	began := jobs.Now()
	err := s.Store.QueryRowContext(ctx, `select created from purchases where `+lacksMethod+` order by created limit 1`,
		provider.Name()).Scan(&oldest)
	if err != nil {
		return store.Optional(err) // no row means that there is nothing to do
	}

	// The list begins a week (reconcileBack) before the oldest row, since a row that was written again after a restore
	// is younger than its payment.
	since := time.UnixMilli(oldest).Add(-reconcileBack)
	if err := s.noteListedMethods(ctx, provider, since); err != nil {
		return err
	}

	// Only after the whole list was read are the remaining payments marked, so that they are not looked for again.
	return s.markMethodsUnknown(ctx, provider, began)
}

// noteListedMethods stores the methods of the provider's payments since a time, in portions.
func (s *Sale) noteListedMethods(ctx context.Context, provider pay.Provider, since time.Time) error {
	var writes []func(*sql.Tx) error
	for money, err := range provider.List(ctx, since) {
		if err != nil {
			return err
		}
		if money.Captured > 0 {
			writes = append(writes, noteMethod(money))
		}
		if len(writes) == store.Portion {
			if err := s.Store.Background(ctx, store.InOrder(writes...)); err != nil {
				return err
			}
			writes = nil
		}
	}
	return s.Store.Background(ctx, store.InOrder(writes...))
}

// markMethodsUnknown gives unknownMethod to the purchases that meet lacksMethod, and were created until a time.
func (s *Sale) markMethodsUnknown(ctx context.Context, provider pay.Provider, untilMillis int64) error {
	for hasMore := true; hasMore; {
		err := s.Store.Background(ctx, func(tx *sql.Tx) (err error) {
			hasMore, err = store.Changed(tx.Exec(`update purchases set method = $2 where method = '' and purchase in
				(select purchase from purchases where `+lacksMethod+` and created <= $3 limit $4)`,
				provider.Name(), unknownMethod, untilMillis, store.Portion))
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// noteMethod returns the function that stores a payment's method. It also fills in the column card, by which limits
// recognise the payer, but only while the column origin is still set. The two are personal data that expire and are
// erased together, so an empty origin means that the card must not be stored again.
func noteMethod(money *pay.Payment) func(*sql.Tx) error {
	return store.Statement(`update purchases set method = $3, refund_until = $4,
		card = case when card = '' and origin != '' then $5 else card end
		where purchase = $1 and payment = $2 and method = ''`,
		money.Purchase, money.ID, methodOf(money), money.RefundUntilMillis, money.Card)
}
