package reports

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// Table is a report. Its own words are a i18n.Label or a *i18n.Text, which pages translate. A string is a name or a
// key, and stays as it is.
type Table struct {
	Notes   []*i18n.Text // on top of it
	Columns []any
	Rows    []Row
	Drawn   int // the column that charts show; 0 = there are none
	// AfterCurrency is how many of the last columns come after the column of the currency in files.
	AfterCurrency int
	HasNoTotals   bool
	eventKeys     int // the column that has the keys of events, in rows that begin with a Day; 0 = none
}

// labels returns the names of columns.
func labels(names ...i18n.Label) (columns []any) {
	for _, name := range names {
		columns = append(columns, name)
	}
	return columns
}

// note adds a text to the notes.
func (t *Table) note(key i18n.Label, values ...any) {
	t.Notes = append(t.Notes, i18n.NewText(key, values...))
}

// Row is a line of a table. Its money is in one currency.
type Row struct {
	Currency string
	Cells    []any // i18n.Label, string, int64, Money, Rate or Day
}

// Money is an amount in minor units.
type Money int64

// Rate is a rate of VAT in hundredths of a percent. Files have it as a number of percent.
type Rate int

func (r Rate) String() string { return shows.FormatRate(int(r)) }

// Day counts from the first day of 1970.
type Day int64

const secondsOfDay = 24 * 60 * 60

func (d Day) String() string { return time.Unix(int64(d)*secondsOfDay, 0).UTC().Format(time.DateOnly) }

var english = i18n.In("en", time.UTC)

// Text formats a cell for people.
func (r Row) Text(cell any) string {
	if m, isMoney := cell.(Money); isMoney {
		return english.Money(int64(m), r.Currency)
	}
	return fmt.Sprint(cell)
}

// Number returns the value of a cell that can be summed up.
func Number(cell any) (value int64, isNumber bool) {
	switch v := cell.(type) {
	case int64:
		return v, true
	case Money:
		return int64(v), true
	}
	return 0, false
}

// IsNumber reports whether a cell is a number.
func (r Row) IsNumber(cell any) bool {
	_, isNumber := Number(cell)
	return isNumber
}

// IsNumber reports whether a column has numbers.
func (t *Table) IsNumber(column int) bool {
	return slices.ContainsFunc(t.Rows, func(r Row) bool { return r.IsNumber(r.Cells[column]) })
}

// Totals returns the sums of the rows, for each currency.
func (t *Table) Totals() (totals []Row) {
	if len(t.Rows) < 2 || t.HasNoTotals {
		return nil
	}
	for _, row := range t.Rows {
		i := slices.IndexFunc(totals, func(total Row) bool { return total.Currency == row.Currency })
		if i < 0 {
			i = len(totals)
			totals = append(totals, Row{row.Currency, slices.Repeat([]any{""}, len(row.Cells))})
			totals[i].Cells[0] = i18n.Label("Total")
		}
		total := totals[i].Cells
		for k, cell := range row.Cells {
			before, _ := Number(total[k])
			switch more := cell.(type) {
			case int64:
				total[k] = before + more
			case Money:
				total[k] = Money(before) + more
			}
		}
	}
	return totals
}

// share returns a part of a whole in percent.
func share(part, whole int64) string {
	if whole == 0 {
		return ""
	}
	const percent = 100
	return strconv.FormatFloat(percent*float64(part)/float64(whole), 'f', 1, 64) + " %"
}
