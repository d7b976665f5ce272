package sale

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

// This file makes the numbers that are printed on invoices, such as "R2027-0042". Staff choose a prefix, such as
// "R{year}-". With the year filled in, that is the "series", and a count follows it. (Invoice.Number is something else:
// the row's key, which nobody sees.)
//
// No series ends with a digit, so two series never share a number. Each series counts on where it stopped, so no change
// of the prefix leaves a gap or brings a number back.

const (
	yearMark = "{year}" // in a prefix
	// MaxPrefix is how many characters the prefix of invoices' numbers may have.
	MaxPrefix = 20
	maxFirst  = 999_999_999 // the highest count with which staff may begin a series
)

// A series must not begin with a sign such as "-", which spreadsheets would take for a formula. No word in it may begin
// with "RF", as the reference of a bank transfer does.
var (
	goodSeries    = regexp.MustCompile(`^([A-Z]|[A-Z0-9][A-Z0-9/.-]*[A-Z/.-])?$`)
	likeReference = regexp.MustCompile(`(^|[^A-Z])RF`)
)

// The reasons for which [Sale.ReadNumbering] refuses what staff have typed.
var (
	ErrPrefix       = errors.New("sale: this is no prefix for invoices' numbers")
	ErrFirstTooHigh = errors.New("sale: the first number is too high")
	ErrSeriesBegun  = errors.New("sale: another first number would leave a gap, or bring a number back")
)

// ReadNumbering checks the prefix and the first count that staff have typed, and returns them as a numbering. first is
// 0 if they have typed none. old is the numbering so far.
func (s *Sale) ReadNumbering(
	ctx context.Context, prefix string, first int64, old *remittance.Numbering,
) (n remittance.Numbering, err error) {
	n.Prefix = strings.ReplaceAll(strings.ToUpper(prefix), strings.ToUpper(yearMark), yearMark)
	series, _ := seriesOf(&n, s.local(jobs.Now()))
	switch {
	case len(n.Prefix) > MaxPrefix || !goodSeries.MatchString(series) || likeReference.MatchString(series):
		return n, ErrPrefix
	case first > maxFirst:
		return n, ErrFirstTooHigh
	case first <= 0:
		return n, nil
	}

	n.First = first
	n.FirstIn = series
	issued, err := s.issuedIn(ctx, series)
	if err != nil {
		return n, err
	}

	// An unchanged numbering is no mistake: it may have had its first invoice while the form was open.
	if issued > 0 && n != *old {
		return n, ErrSeriesBegun
	}
	return n, nil
}

// issuedIn returns the count of the last invoice of a series; 0 = it has none.
func (s *Sale) issuedIn(ctx context.Context, series string) (issued int64, err error) {
	err = s.Store.QueryRowContext(ctx, `select issued from invoice_series where series = $1`, series).Scan(&issued)
	return issued, store.Optional(err)
}

// NextNumber returns the printed number that an invoice would get now. If that invoice would begin its series with the
// count that staff have set (n.First), first is that count. Otherwise first is 0.
func (s *Sale) NextNumber(ctx context.Context, n *remittance.Numbering) (printed string, first int64, err error) {
	series, count := seriesOf(n, s.local(jobs.Now()))
	issued, err := s.issuedIn(ctx, series)
	if err != nil {
		return "", 0, err
	}

	if issued > 0 {
		count = issued + 1
	} else if count == n.First {
		first = count
	}
	return printedNumber(series, count), first, nil
}

// seriesOf returns the series of an invoice that is written at a time, and the count with which it would begin.
func seriesOf(n *remittance.Numbering, at time.Time) (series string, first int64) {
	series = strings.ReplaceAll(n.Prefix, yearMark, strconv.Itoa(at.Year()))
	if series != n.FirstIn {
		return series, 1
	}
	return series, max(1, n.First)
}

// printedNumber returns the number of an invoice. After a prefix, the count has four digits at least.
func printedNumber(series string, count int64) string {
	if series == "" {
		return strconv.FormatInt(count, 10)
	}
	return fmt.Sprintf("%s%04d", series, count)
}

// readNumber returns the parts of a printed number.
func readNumber(typed string) (series string, count int64, isNumber bool) {
	typed = strings.ToUpper(strings.TrimSpace(typed))
	series = strings.TrimRight(typed, "0123456789")
	count, err := strconv.ParseInt(typed[len(series):], 10, 64)
	return series, count, err == nil
}

// takeNumber returns the next printed number, and counts it. The transaction must have locked the only row of the table
// shop, so that printed numbers rise in the same order as the invoices' keys (Invoice.Number).
func takeNumber(tx *sql.Tx, n *remittance.Numbering, at time.Time) (string, error) {
	series, count := seriesOf(n, at)
	err := tx.QueryRow(`insert into invoice_series as known (series, issued) values ($1, $2)
		on conflict (series) do update set issued = known.issued + 1 returning issued`, series, count).Scan(&count)
	if err != nil {
		return "", err
	}
	return printedNumber(series, count), nil
}

// InvoiceKey returns the Number of the invoice whose printed number somebody has typed; 0 = there is none. Capitals and
// zeros before the count do not matter.
func (s *Sale) InvoiceKey(ctx context.Context, typed string) (number int64, err error) {
	series, count, isNumber := readNumber(typed)
	if !isNumber {
		return 0, nil
	}

	err = s.Store.QueryRowContext(ctx, `select number from invoices where printed = $1`, printedNumber(series, count)).
		Scan(&number)
	return number, store.Optional(err)
}
