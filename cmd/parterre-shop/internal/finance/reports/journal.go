package reports

import (
	"cmp"
	"context"
	"errors"
	"io"
	"iter"
	"maps"
	"slices"
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
)

// inBooks returns a query for the same days, as the books have them. Each report from the journal begins with it.
func (b *Books) inBooks(ctx context.Context, q *Query) (*Query, error) {
	days, err := journal.ReadCalendar(ctx, b.Store, b.Zone)
	if err != nil {
		return nil, err
	}

	own := *q
	own.From, own.Until = days.Bound(q.From), days.Bound(q.Until)
	own.days = days
	return &own, nil
}

// dayOf returns the day on which a time in milliseconds counts in the books.
func (q *Query) dayOf(at int64) Day { return Day(q.days.Day(at)) }

// period returns the parameters of [journal.InPeriod].
func (q *Query) period() []any { return []any{q.From.UnixMilli(), q.Until.UnixMilli()} }

// checkRows returns an [ErrTooMuch] if the journal has too many rows that meet a condition. It reads no further.
func (b *Books) checkRows(ctx context.Context, limit int, which string, args []any) error {
	var rows int
	err := b.Store.QueryRowContext(ctx, `select count(*) from (select 1 from journal where `+which+`
		limit `+strconv.Itoa(limit+1)+`) as first_rows`, args...).Scan(&rows)
	if err == nil && rows > limit {
		err = errors.Join(ErrTooMuch, i18n.NewText("The journal has more than %s rows in this period. Choose fewer "+
			"days, or download the journal as CSV or as a ledger file, which have no limit.", limit))
	}
	return err
}

// rateCell returns the cell for a rate of VAT.
func rateCell(rate int) any {
	if rate == 0 {
		return ""
	}
	return Rate(rate)
}

func journalTable() *Table {
	return &Table{HasNoTotals: true, AfterCurrency: 4, eventKeys: 8, Columns: labels(
		"Day", "Voucher", "Kind", "Debit", "Credit", "Amount", "VAT rate", "VAT", "Event", "Event’s date", "Till", "Invoice",
	)}
}

// journalRows returns a row for each row of the journal in the period.
func journalRows(ctx context.Context, db store.Querier, q *Query, n journal.Numbers) iter.Seq2[Row, error] {
	return func(yield func(Row, error) bool) {
		for line, err := range journal.Lines(ctx, db, q.days, q.From.UnixMilli(), q.Until.UnixMilli()) {
			l, eventDay := line.Upright(), any("")
			if day, hasDay := q.days.EventDay(&l); hasDay {
				eventDay = Day(day)
			}
			debit, credit := l.Sides()
			if !yield(Row{l.Currency, []any{
				q.dayOf(l.At), l.Voucher, l.Kind, n.Of(debit), n.Of(credit), Money(l.Amount), rateCell(l.Rate), Money(l.VAT),
				l.Event, eventDay, l.Till, l.Invoice,
			}}, err) {
				return
			}
		}
	}
}

// MaxJournalPage is how many rows of the journal a page shows. A workbook has up to [MaxLines], and CSV has no limit.
const MaxJournalPage = 10_000

// Journal returns the rows of the journal in the period, or an [ErrTooMuch] if it has more than a limit.
func (b *Books) Journal(ctx context.Context, q *Query, limit int) (*Table, error) {
	q, err := b.inBooks(ctx, q)
	if err != nil {
		return nil, err
	}
	numbers, _, err := journal.ReadNumbers(ctx, b.Store)
	if err := cmp.Or(err, b.checkRows(ctx, limit, journal.InPeriod, q.period())); err != nil {
		return nil, err
	}
	t := journalTable()
	for row, err := range journalRows(ctx, b.Store, q, numbers) {
		if err != nil {
			return nil, err
		}
		t.Rows = append(t.Rows, row)
	}
	t.note("Amounts include VAT. In a reversal, debit and credit are swapped.")
	t.note("A sale or a return names its own invoice or credit note. Other rows name the order’s first invoice, unless " +
		"that is of a later day.")
	return t, b.noteState(ctx, q, t)
}

// WriteJournalCSV writes the same rows as CSV, however many there are. After an error the file is incomplete.
func (b *Books) WriteJournalCSV(ctx context.Context, q *Query, out io.Writer, d Dialect) error {
	q, err := b.inBooks(ctx, q)
	if err != nil {
		return err
	}
	numbers, _, err := journal.ReadNumbers(ctx, b.Store)
	if err != nil {
		return err
	}
	return b.Store.Snapshot(ctx, func(db store.Querier) error {
		return journalTable().StreamCSV(out, d, journalRows(ctx, db, q, numbers))
	})
}

// JournalByDay returns a row for each day, pair of accounts, rate and till.
func (b *Books) JournalByDay(ctx context.Context, q *Query) (*Table, error) {
	q, err := b.inBooks(ctx, q)
	if err != nil {
		return nil, err
	}
	numbers, _, err := journal.ReadNumbers(ctx, b.Store)
	if err != nil {
		return nil, err
	}
	type key struct {
		day                           Day
		debit, credit, till, currency string
		rate                          int
	}
	sums := map[key][2]Money{}
	for line, err := range journal.Sum(ctx, b.Store, journal.InPeriod, q.period(),
		journal.ByQuarter, journal.ByDebit, journal.ByCredit, journal.ByRate, journal.ByTill, journal.ByReversal) {
		if err != nil {
			return nil, err
		}
		l := line.Upright()
		debit, credit := l.Sides()
		k := key{q.dayOf(l.At), numbers.Of(debit), numbers.Of(credit), l.Till, l.Currency, l.Rate}
		sums[k] = [2]Money{sums[k][0] + Money(l.Amount), sums[k][1] + Money(l.VAT)}
		if len(sums) > MaxLines {
			return nil, errTooManyLines
		}
	}
	t := &Table{
		HasNoTotals: true, AfterCurrency: 1, Columns: labels("Day", "Debit", "Credit", "Amount", "VAT rate", "VAT", "Till"),
	}
	for _, k := range slices.SortedFunc(maps.Keys(sums), func(x, y key) int {
		return cmp.Or(cmp.Compare(x.day, y.day), cmp.Compare(x.currency, y.currency), cmp.Compare(x.debit, y.debit),
			cmp.Compare(x.credit, y.credit), cmp.Compare(x.rate, y.rate), cmp.Compare(x.till, y.till))
	}) {
		t.Rows = append(t.Rows,
			Row{k.currency, []any{k.day, k.debit, k.credit, sums[k][0], rateCell(k.rate), sums[k][1], k.till}})
	}
	t.note("Amounts include VAT. In a reversal, debit and credit are swapped.")
	return t, b.noteState(ctx, q, t)
}

// Balances returns the balance of each account at the end of the period, on its side.
func (b *Books) Balances(ctx context.Context, q *Query) (*Table, error) {
	q, err := b.inBooks(ctx, q)
	if err != nil {
		return nil, err
	}
	numbers, _, err := journal.ReadNumbers(ctx, b.Store)
	if err != nil {
		return nil, err
	}
	var balances journal.Balances
	err = b.Store.ReadMany(ctx, func(db store.Querier) (err error) {
		balances, err = journal.BalancesBefore(ctx, db, q.Until.UnixMilli())
		return err
	})
	if err != nil {
		return nil, err
	}
	t := &Table{Columns: labels("Account", "Name", "VAT rate", "Till", "Debit", "Credit")}
	for _, a := range balances.Accounts() {
		t.Rows = append(t.Rows, Row{a.Currency, []any{
			numbers.Of(a), journal.TitleOf(a.Key).Name, rateCell(a.Rate), a.Till,
			Money(max(0, balances[a])), Money(max(0, -balances[a])),
		}})
	}
	t.note("These are the balances at the end of the day. Income excludes VAT.")
	return t, b.noteState(ctx, q, t)
}

// noteState adds to a table's note what the journal lacks, whether the period is closed, and from when it is exact.
func (b *Books) noteState(ctx context.Context, q *Query, t *Table) error {
	var closedUntil, opened int64
	err := b.Store.QueryRowContext(ctx, `select closed_until, books_opened from shop`).Scan(&closedUntil, &opened)
	t.note("Orders that were sold outside the shop, through the API, are not in the books.")
	if q.Until.UnixMilli() <= closedUntil {
		t.note("The books are closed for this period.")
	} else {
		t.note("The books are not closed for this period, so rows may still be added.")
	}
	if opened > 1 {
		t.note("Balances are exact from %s on, when the journal began. Earlier orders count on the day of their sale, "+
			"with all that was refunded until then.", q.dayOf(opened))
	}
	return err
}

// LastClosedDay returns the day up to which the books are closed, as 2027-03-01; "" = they were never closed.
func (b *Books) LastClosedDay(ctx context.Context) (string, error) {
	var until int64
	if err := b.Store.QueryRowContext(ctx, `select closed_until from shop`).Scan(&until); err != nil {
		return "", err
	}
	if until == 0 {
		return "", nil
	}

	days, err := journal.ReadCalendar(ctx, b.Store, b.Zone)
	if err != nil {
		return "", err
	}
	return Day(days.Day(until - 1)).String(), nil
}

// NameEvents replaces a table's keys of events by their names, for a page. Closed days keep the keys, since an event
// may be renamed or moved. So do files, which programs read.
func (b *Books) NameEvents(ctx context.Context, t *Table) error {
	if t.eventKeys == 0 {
		return nil
	}

	closed, err := b.LastClosedDay(ctx)
	if err != nil {
		return err
	}
	for _, row := range t.Rows {
		if key, isKey := row.Cells[t.eventKeys].(string); isKey && row.Text(row.Cells[0]) > closed {
			row.Cells[t.eventKeys] = b.Names.Event(key)
		}
	}
	return nil
}

// AccountNumbers returns the house's numbers for accounts as staff have typed them.
func (b *Books) AccountNumbers(ctx context.Context) (string, error) {
	_, text, err := journal.ReadNumbers(ctx, b.Store)
	return text, err
}

// Numberings returns them as the rows of a form: see [journal.ReadNumberings].
func (b *Books) Numberings(ctx context.Context) (accounts, parts []journal.Numbering, err error) {
	return journal.ReadNumberings(ctx, b.Store)
}

// SaveAccountNumbers stores them, or returns a refusal that names the faulty line.
func (b *Books) SaveAccountNumbers(text string) error { return journal.SaveNumbers(b.Store, text) }
