package journal

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Line is a row of the journal, or a sum of rows. A sum has only the fields by which it was made.
type Line struct {
	Row
	At                     int64
	Voucher, Subject, Till string
	Undoes                 bool   // a payment that was booked with the wrong means
	Invoice, eventDate     string // only [Lines] reads these
}

// The columns by which [Sum] groups rows.
const (
	ByTime     = `at`
	ByQuarter  = `at / 900000 * 900000` // of an hour: in every zone it lies within one day
	BySubject  = `subject`
	ByKind     = `kind`
	ByDebit    = `debit`
	ByCredit   = `credit`
	ByEvent    = `event`
	ByTill     = `till`
	ByRate     = `rate`
	ByUndoing  = `voucher like '%/wrong'`
	ByReversal = `amount < 0 or amount = 0 and vat < 0` // the sign of the sum tells which it is
)

// Sum sums up the journal's rows that meet a condition in SQL: by currency and by some columns.
//
// The sums come in any order. PostgreSQL takes the view for having many groups: asked for an order, it sorts all rows
// before it sums them, which takes four times as long.
func Sum(ctx context.Context, db store.Querier, which string, args []any, by ...string) iter.Seq2[Line, error] {
	columns := strings.Join(by, ", ") + `, currency`
	var l Line
	fields := map[string]any{
		ByTime: &l.At, ByQuarter: &l.At, BySubject: &l.Subject, ByKind: &l.Kind, ByDebit: &l.Debit, ByCredit: &l.Credit,
		ByEvent: &l.Event, ByTill: &l.Till, ByRate: &l.Rate, ByUndoing: &l.Undoes, ByReversal: new(bool),
	}
	var into []any
	for _, column := range by {
		into = append(into, fields[column])
	}
	rows := store.RowsIn(ctx, db, `select `+columns+`, cast(sum(amount) as bigint), cast(sum(vat) as bigint)
		from journal where `+which+` group by `+columns, args...)
	return each(rows, &l, append(into, &l.Currency, &l.Amount, &l.VAT)...)
}

// SumOf sums up the rows of each of some subjects by kind, accounts and event. It looks the subjects up, since in a
// join with another table PostgreSQL may read the whole journal.
func SumOf(ctx context.Context, db store.Querier, subjects []string) iter.Seq2[Line, error] {
	return func(yield func(Line, error) bool) {
		for batch := range store.Batches(subjects) {
			for l, err := range Sum(ctx, db, `subject`+store.InBatch, batch, BySubject, ByKind, ByDebit, ByCredit, ByEvent) {
				if !yield(l, err) || err != nil {
					return
				}
			}
		}
	}
}

// each yields a line for each row. into are the line's fields that get the row's columns.
func each(rows iter.Seq[func(...any) error], l *Line, into ...any) iter.Seq2[Line, error] {
	return func(yield func(Line, error) bool) {
		for scan := range rows {
			if err := scan(into...); !yield(*l, err) || err != nil {
				return
			}
		}
	}
}

// InPeriod is the condition for the rows from the time $1 until before $2.
const InPeriod = `at >= $1 and at < $2`

// Lines returns the rows of a period, in the order of their times. What they name beside the journal does not depend on
// the period, and never changes once their day is closed. One is the day of their event as it was at the closing. The
// other is the invoice or credit note that was written with them, or else their purchase's first invoice, unless that
// is of a later day.
func Lines(ctx context.Context, db store.Querier, days *Calendar, from, until int64) iter.Seq2[Line, error] {
	const paper = `(select printed from invoices i where i.purchase = subject and i.unrecorded = 0`
	rows := store.RowsIn(ctx, db, `
		select at, voucher, subject, kind, debit, credit, event, till, rate, currency, amount, vat,
			coalesce(`+paper+` and i.at = j.at order by number limit 1), `+paper+` order by number limit 1), ''),
			coalesce((select i.at from invoices i where i.purchase = subject order by number limit 1), 0),
			case event when '' then '' else coalesce(
				(select day from closed_events c where c.event = j.event and c.until > j.at order by c.until limit 1),
				(select `+eventStart+` from events e where e.event = j.event), '') end
		from journal j where `+InPeriod+` order by at, voucher, kind, debit, credit, event, rate, currency`, from, until)
	return func(yield func(Line, error) bool) {
		var read Line
		var invoicedAt int64
		for l, err := range each(rows, &read, &read.At, &read.Voucher, &read.Subject, &read.Kind, &read.Debit, &read.Credit,
			&read.Event, &read.Till, &read.Rate, &read.Currency, &read.Amount, &read.VAT, &read.Invoice, &invoicedAt,
			&read.eventDate) {
			if invoicedAt > l.At && days.Day(invoicedAt) > days.Day(l.At) {
				l.Invoice = ""
			}
			if !yield(l, err) {
				return
			}
		}
	}
}

// Account is an account in one currency. Income and VAT are kept apart by rate, and a till's money by till.
type Account struct {
	Key      string
	Rate     int
	Till     string
	Currency string
}

// account returns one of the line's accounts.
func (l *Line) account(key string) Account {
	a := Account{Key: key, Currency: l.Currency}
	switch key {
	case Cash, Terminal:
		a.Till = l.Till
	case Tickets, Fees, Donations, VAT:
		a.Rate = l.Rate
	}
	return a
}

// Sides returns the line's debit and credit account.
func (l *Line) Sides() (debit, credit Account) { return l.account(l.Debit), l.account(l.Credit) }

// Upright returns the line with its sides swapped if it is a reversal, so that its amount is not below 0.
func (l *Line) Upright() Line {
	up := *l
	if l.Amount < 0 || l.Amount == 0 && l.VAT < 0 {
		up.Debit, up.Credit, up.Amount, up.VAT = l.Credit, l.Debit, -l.Amount, -l.VAT
	}
	return up
}

// Into returns what the line adds to the debit of an account, with its VAT.
func (l *Line) Into(account string) int64 {
	switch account {
	case l.Debit:
		return l.Amount
	case l.Credit:
		return -l.Amount
	}
	return 0
}

// Balances has the balance of each account. Debits are above 0, and the balances of a currency add up to 0.
type Balances map[Account]int64

// BalancesBefore returns the balances of all rows before a time. Accounts whose balance is 0 are left out. db must be
// a snapshot.
func BalancesBefore(ctx context.Context, db store.Querier, until int64) (Balances, error) {
	all := Balances{}
	for _, rows := range []iter.Seq2[Line, error]{ // most rows have no till, and are summed sooner without that column
		Sum(ctx, db, `at < $1 and till = ''`, []any{until}, ByDebit, ByCredit, ByRate),
		Sum(ctx, db, `at < $1 and till != ''`, []any{until}, ByDebit, ByCredit, ByRate, ByTill),
	} {
		for l, err := range rows {
			if err != nil {
				return nil, err
			}
			all[l.account(l.Debit)] += l.Amount
			all[l.account(l.Credit)] -= l.Amount - l.VAT
			all[l.account(VAT)] -= l.VAT
		}
	}
	maps.DeleteFunc(all, func(_ Account, balance int64) bool { return balance == 0 })
	return all, nil
}

// Accounts returns the accounts by currency, and then in the order of the chart.
func (b Balances) Accounts() []Account {
	return slices.SortedFunc(maps.Keys(b), func(x, y Account) int {
		return cmp.Or(cmp.Compare(x.Currency, y.Currency), cmp.Compare(placeOf(x.Key), placeOf(y.Key)),
			cmp.Compare(x.Key, y.Key), cmp.Compare(x.Rate, y.Rate), cmp.Compare(x.Till, y.Till))
	})
}
