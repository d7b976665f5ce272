package sale

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
)

// This file stores the cases, which staff see as open items, and has the three ways in which staff end one: they pay or
// take its amount (PayCase), mark it as dealt with (SettleCase), or let the shop ask the provider again (RetryCase). A
// settled case stays in the table. So it is not opened again at the next step Settle of its purchase, which makes the
// money agree with the tickets.

// The kinds of money that needs a person.
const (
	CaseFailed   = "refund_failed"   // the provider took the refund, and it never reached the buyer
	CaseRefused  = "refund_refused"  // the provider did not take it
	CaseTooOld   = "refund_too_old"  // the payment's method takes no refunds any more
	CaseUnclear  = "refund_unclear"  // the provider failed while it was asked, and may still make it
	CaseHeld     = "refund_held"     // it is held back: staff have settled the purchase by hand, and may have paid it
	CaseBlocked  = "refund_blocked"  // a held refund that would go to a gift card which is blocked for fraud
	CaseUnfunded = "refund_unfunded" // it waits until the seller's balance covers it
	CasePending  = "refund_pending"  // the provider is working on it
	CaseDispute  = "dispute"         // the buyer has complained to the bank
	CaseLost     = "dispute_lost"    // the bank has decided for the buyer
	CaseMissing  = "missing"         // less was paid than the order costs
	CaseGiveBack = "give_back"       // more was paid at a till or by bank transfer than the order costs
	CaseUnknown  = "unknown"         // no purchase belongs to the payment
	CaseStuck    = "stuck"           // the purchase cannot go on
	CaseRestored = "restored"        // a recovery has left something to do

	CaseUnfinished = "unfinished" // some tickets have not followed an accepted change
	CaseUnreserved = "unreserved" // a reservation has lost places, and its customer does not know
)

// CaseKinds are all of them, the most urgent first.
var CaseKinds = []string{
	CaseRestored, CaseFailed, CaseRefused, CaseTooOld, CaseHeld, CaseUnfunded, CaseDispute, CaseLost, CaseUnknown,
	CaseStuck, CaseUnfinished, CaseUnreserved, CaseGiveBack, CaseMissing, CaseBlocked, CaseUnclear, CasePending,
}

// Case is a row of money_cases: money that needs a person. Staff see it as an open item.
type Case struct {
	ID, Kind                 string
	Purchase, Event, Payment string
	Amount                   int64
	Currency, Detail         string
	Since                    int64
	SettledAt                int64 // 0 = it is open
}

// IsOwed reports whether the case is a refund that the seller owes the buyer, and that the provider is not sending.
func (c *Case) IsOwed() bool {
	return slices.Contains([]string{CaseFailed, CaseRefused, CaseTooOld, CaseUnclear, CaseHeld}, c.Kind)
}

// CanRetry reports whether the provider may answer differently when it is asked again.
func (c *Case) CanRetry() bool {
	return c.Kind == CaseRefused || c.Kind == CaseUnclear || c.Kind == CaseStuck || c.Kind == CaseHeld
}

// open writes a case, or brings it up to date. A settled case stays as it is.
func (c *Case) open(tx *sql.Tx) error {
	_, err := tx.Exec(`insert into money_cases (id, kind, purchase, event, payment, amount, currency, detail, since)
		values ($1, $2, $3, $4, $5, $6, $7, $8, $9) on conflict (id) do update
		set amount = excluded.amount, detail = excluded.detail where money_cases.settled_at = 0`,
		c.ID, c.Kind, c.Purchase, c.Event, c.Payment, c.Amount, c.Currency, c.Detail, jobs.Now())
	return err
}

// reopen writes a case anew, even if it was settled.
func (c *Case) reopen(tx *sql.Tx) error {
	return store.InOrder(store.Statement(`delete from money_cases where id = $1`, c.ID), c.open)(tx)
}

// drop deletes a case whose cause is gone, unless it is settled.
func (c *Case) drop(tx *sql.Tx) error {
	_, err := tx.Exec(`delete from money_cases where id = $1 and settled_at = 0`, c.ID)
	return err
}

// cases returns the cases that meet an SQL condition.
func (s *Sale) cases(ctx context.Context, which string, args ...any) (cases []Case, err error) {
	const columns = `select id, kind, purchase, event, payment, amount, currency, detail, since, settled_at
		from money_cases where `
	return store.All(s.Store.Rows(ctx, columns+which, args...), func(c *Case) []any {
		return []any{
			&c.ID, &c.Kind, &c.Purchase, &c.Event, &c.Payment, &c.Amount, &c.Currency, &c.Detail, &c.Since, &c.SettledAt,
		}
	})
}

// OpenCases returns a page of the open cases of a kind, the oldest first.
func (s *Sale) OpenCases(ctx context.Context, kind string, skip, limit int) ([]Case, error) {
	return s.cases(ctx, `settled_at = 0 and kind = $1 order by since, id limit $2 offset $3`, kind, limit, skip)
}

// CountCases returns how many cases of each kind are open.
func (s *Sale) CountCases(ctx context.Context) (map[string]int64, error) {
	counts := map[string]int64{}
	for scan := range s.Store.Rows(ctx, `select kind, count(*) from money_cases where settled_at = 0 group by kind`) {
		var kind string
		var count int64
		if err := scan(&kind, &count); err != nil {
			return nil, err
		}
		counts[kind] = count
	}
	return counts, nil
}

// ErrCaseChanged means that a case is closed, or that its amount is not the amount that staff saw.
var ErrCaseChanged = errors.New("sale: the case has changed")

// OpenCase reads an open case. It returns ErrCaseChanged if the case has ended, or no longer has the given amount.
func (s *Sale) OpenCase(ctx context.Context, id string, amount int64) (*Case, error) {
	cases, err := s.cases(ctx, `id = $1 and amount = $2 and settled_at = 0`, id, amount)
	if err != nil {
		return nil, err
	}
	if len(cases) == 0 {
		return nil, ErrCaseChanged
	}
	return &cases[0], nil
}

// CasesOf returns the open cases of a purchase.
func (s *Sale) CasesOf(ctx context.Context, purchase string) ([]Case, error) {
	return s.cases(ctx, `purchase = $1 and settled_at = 0 order by since, id`, purchase)
}

// CanPay reports whether staff can end the case by taking or giving its amount.
func (c *Case) CanPay() bool { return c.IsOwed() || c.Kind == CaseGiveBack || c.Kind == CaseMissing }

// Due returns what the buyer pays to end a case; below 0 = the buyer gets it.
func (c *Case) Due() int64 {
	if c.Kind == CaseMissing {
		return c.Amount
	}
	return -c.Amount
}

// PayCase books the money that staff have taken or given back for a case, by a means and at a till. The provider is
// never asked for that money again.
func (s *Sale) PayCase(ctx context.Context, c *Case, means, till string, a *orderhistory.Action) error {
	if !c.CanPay() {
		return ErrCaseChanged
	}

	m := &Payment{Purchase: c.Purchase, Means: means, Amount: c.Due(), Currency: c.Currency, Till: till, Who: a.Who}
	return s.decideCase(ctx, c, a, func(tx *sql.Tx, _ bool) (sql.Result, error) {
		if _, err := book(tx, m); err != nil {
			return nil, err
		}

		// If the buyer has to name a bank account, staff may have downloaded this refund in a list of bank transfers.
		// The column purchases.listed then has its amount, for a warning against paying it twice. That amount is paid
		// now, so a later refund must not get the warning.
		if c.NeedsAccount() {
			if _, err := tx.Exec(`update purchases set listed = 0 where purchase = $1`, c.Purchase); err != nil {
				return nil, err
			}
		}

		// The provider's payment will always show a failed refund. So a case about money that the shop owes is kept as
		// settled, or settling would open it again. Any other case has lost its cause with this payment, and is
		// deleted.
		if c.IsOwed() {
			return c.settle(tx, a.Who, nil /* note */)
		}
		return c.remove(tx)
	})
}

// settle marks a case as settled. It changes no row if the case is no longer what staff saw.
func (c *Case) settle(tx *sql.Tx, who string, note []byte) (sql.Result, error) {
	return tx.Exec(`update money_cases set settled_at = $3, settled_by = $4, note = $5
		where id = $1 and amount = $2 and settled_at = 0`, c.ID, c.Amount, jobs.Now(), who, note)
}

// remove deletes a case. It changes no row if the case is no longer what staff saw.
func (c *Case) remove(tx *sql.Tx) (sql.Result, error) {
	return tx.Exec(`delete from money_cases where id = $1 and amount = $2 and settled_at = 0`, c.ID, c.Amount)
}

// SettleCase records that staff have dealt with a case. A refund that has failed counts as transferred by bank; other
// sums are waived. The shop cannot know what staff did about a stuck purchase, so it no longer takes or refunds that
// money by itself.
func (s *Sale) SettleCase(ctx context.Context, c *Case, a *orderhistory.Action) error {
	if c.IsOwed() {
		return s.PayCase(ctx, c, Bank, "", a) // at no till
	}

	return s.decideCase(ctx, c, a, func(tx *sql.Tx, hasPurchase bool) (sql.Result, error) {
		// If this is the case by which a recovery has held the purchase's money back, that money may move again.
		if err := c.endDoubt(tx); err != nil {
			return nil, err
		}

		// The reason goes into the purchase's history. Without a purchase, the case keeps it.
		var note []byte
		if !hasPurchase {
			note = s.Store.Seal(a.Why, "why", c.ID)
		}
		return c.settle(tx, a.Who, note)
	})
}

// RetryCase deletes a case, and lets the purchase ask the provider again. The case comes back if the answer is the
// same. Retrying a held refund also says that staff have not paid it, so the shop moves the purchase's money by itself
// again.
func (s *Sale) RetryCase(ctx context.Context, c *Case, a *orderhistory.Action) error {
	if !c.CanRetry() {
		return ErrCaseChanged
	}

	return s.decideCase(ctx, c, a, func(tx *sql.Tx, _ bool) (sql.Result, error) {
		// A settled case of the kind CaseStuck is what marks a purchase as settled by hand.
		if c.Kind == CaseHeld {
			_, err := tx.Exec(`delete from money_cases where purchase = $1 and kind = $2`, c.Purchase, CaseStuck)
			if err != nil {
				return nil, err
			}
		}
		return c.remove(tx)
	})
}

// decideCase changes a case while no worker has its purchase, and then resumes the purchase. write makes the change,
// and returns the result of its statement on the case's row. If that has changed no row, the error is ErrCaseChanged.
func (s *Sale) decideCase(
	ctx context.Context, c *Case, a *orderhistory.Action, write func(tx *sql.Tx, hasPurchase bool) (sql.Result, error),
) error {
	var hasPurchase bool
	err := s.Store.QueryRowContext(ctx, `select exists (select 1 from purchases where purchase = $1)`, c.Purchase).
		Scan(&hasPurchase)
	if err != nil {
		return err
	}

	return s.changeWhenFree(ctx, c.Purchase, func(tx *sql.Tx) error {
		if hasPurchase {
			if err := s.resume(tx, c.Purchase, a); err != nil {
				return err
			}
		}

		// If another member of staff was faster, the error also takes back what write has booked.
		isChanged, err := store.Changed(write(tx, hasPurchase))
		if err != nil {
			return err
		}
		if !isChanged {
			return ErrCaseChanged
		}
		return nil
	})
}

// resume makes a purchase due, and records what staff did, if anything. A finished purchase is settled again. It
// returns ErrBusy while a worker has the purchase, since that worker may be moving the same money.
func (s *Sale) resume(tx *sql.Tx, id string, a *orderhistory.Action) error {
	// A purchase that is finished (due is null), or only waits for a bank transfer (the step Owed), goes to the step
	// Settle. Any other keeps its step.
	isFree, err := store.Changed(tx.Exec(`update purchases set step = case when due is null or step = $4 then $2
		else step end, due = $3, tries = 0, version = version + 1 where purchase = $1 and busy = 0`,
		id, Settle, jobs.Now(), Owed))
	if err != nil {
		return err
	}
	if !isFree {
		return ErrBusy
	}

	return s.History().Add(tx, id, a)
}

var casesMetric = prometheus.NewDesc("parterre_shop_money_cases",
	"Cases on the staff's page Open items. All kinds but refund_pending need a person.", []string{"kind"}, nil)

// Metrics returns a collector that counts the open cases whenever it is asked.
func (s *Sale) Metrics() prometheus.Collector { return caseCollector{s} }

type caseCollector struct{ sale *Sale }

// Describe implements prometheus.Collector.
func (caseCollector) Describe(to chan<- *prometheus.Desc) { to <- casesMetric }

// Collect implements prometheus.Collector.
func (c caseCollector) Collect(to chan<- prometheus.Metric) {
	const patience = 3 * time.Second
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()

	counts, err := c.sale.CountCases(ctx)
	if err != nil {
		to <- prometheus.NewInvalidMetric(casesMetric, err)
		return
	}

	for _, kind := range CaseKinds {
		to <- prometheus.MustNewConstMetric(casesMetric, prometheus.GaugeValue, float64(counts[kind]), kind)
	}
}
