package sale

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// This file stores, reads and counts the cases, which staff see as open items. settle_cases_staff.go has what staff do
// about them.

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
	CaseGiveBack = "give_back"       // more was paid at a till, by transfer or in the old system than is due
	CaseUnknown  = "unknown"         // no purchase belongs to the payment
	CaseStuck    = "stuck"           // the purchase cannot go on
	CaseRestored = "restored"        // a recovery has left something to do

	CaseUnfinished = "unfinished"  // some tickets have not followed an accepted change
	CaseUnreserved = "unreserved"  // a reservation has lost places, and its customer does not know
	CaseSharedSeat = "shared_seat" // a subscriber has got another subscriber's regular seat
)

// CaseKinds are all of them, the most urgent first.
var CaseKinds = []string{
	CaseRestored, CaseFailed, CaseRefused, CaseTooOld, CaseHeld, CaseUnfunded, CaseDispute, CaseLost, CaseUnknown,
	CaseStuck, CaseUnfinished, CaseUnreserved, CaseSharedSeat, CaseGiveBack, CaseMissing, CaseBlocked, CaseUnclear,
	CasePending,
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

// caseID returns the ID of a case. The same cause gives the same ID in each settling, so it opens only one case.
func (p *Purchase) caseID(kind, name string) string { return p.ID + "/" + kind + "/" + name }

func (p *Purchase) newCase(kind, name string, amount int64, detail string) *Case {
	c := &Case{
		ID: p.caseID(kind, name), Kind: kind, Purchase: p.ID, Event: p.Event,
		Amount: amount, Currency: p.Currency, Detail: detail,
	}
	if p.HasProvider() {
		c.Payment = p.Payment
	}
	return c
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

// notifyBuyer queues a mail for a case that breaks a promise to the buyer: a refund has failed, or the provider has
// refused a refund that a mail about a cancelled event or about a later exchange had announced. Other refused refunds
// get no mail here, since the mail about the returned tickets tells of them. If the payment is too old for a refund,
// the buyer always gets the mail, which asks for a bank account.
func (c *Case) notifyBuyer(tx *sql.Tx) error {
	needsMail := c.Kind == CaseFailed || c.Kind == CaseTooOld
	if c.Kind == CaseRefused {
		err := tx.QueryRow(`select exists (select 1 from mails where purchase = $1 and template = $2)
			or exists (select 1 from payments where purchase = $1 and source = $1 and amount > 0)`,
			c.Purchase, mailCancellationWithRefund).Scan(&needsMail)
		if err != nil {
			return err
		}
	}
	if !needsMail {
		return nil
	}

	// Each settling comes here again. The mail is named after the case, so it is queued once.
	return AddMail(tx, strings.ReplaceAll(c.ID, "/", "."), c.Purchase, MailOwed)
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

var casesMetric = prometheus.NewDesc("parterre_shop_money_cases",
	"Cases on the staff page \"Open items\", by kind. Staff must handle every kind except refund_pending.",
	[]string{"kind"}, nil)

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
