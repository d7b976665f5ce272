package reports

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// Measure is a quantity that can be summed up.
type Measure struct {
	Key     string
	Name    i18n.Label
	column  string // of the view sales
	isMoney bool
}

// Measures lists all measures.
var Measures = []Measure{
	{"takings", "Takings", "takings", true},
	{"tickets", "Tickets, less those returned", "tickets_sold - tickets_returned", false},
	{"sold", "Tickets sold", "tickets_sold", false},
	{"returned", "Tickets returned", "tickets_returned", false},
	{"prices", "Prices, less those given back", "prices - prices_returned", true},
	{"fees", "Fees, less those given back", "fees - fees_returned", true},
	{"given_back", "Given back", "prices_returned + fees_returned", true},
}

// Choice says what a pivot table shows, by keys. Without Columns there is one column.
type Choice struct{ Rows, Columns, Measure string }

// maxColumns is the most columns that a readable table can have.
const maxColumns = 100

// Pivot sums up one thing by one or two others.
func (b *Books) Pivot(ctx context.Context, q *Query, c Choice) (*Table, error) {
	rows, columns := dimension(c.Rows), dimension(c.Columns)
	i := slices.IndexFunc(Measures, func(m Measure) bool { return m.Key == c.Measure })
	if rows == nil || columns == nil && c.Columns != "" || i < 0 {
		return nil, fmt.Errorf("%w: %+v", ErrNoChoice, c)
	}
	p := pivot{measure: &Measures[i], table: &Table{Columns: labels(rows.Name)}}
	by := []*Dimension{rows}
	if columns != nil {
		by = append(by, columns)
	}
	lines, err := b.sum(ctx, q, []string{p.measure.column}, by...)
	if err != nil {
		return nil, err
	}
	hasColumns := func(l line) bool { return len(l.cells) > 1 && l.cells[1] != none }
	if !slices.ContainsFunc(lines, hasColumns) {
		for i := range lines {
			lines[i].cells = append(lines[i].cells[:1], p.measure.Name)
		}
	}
	if err := b.noteGiftCards(ctx, q, p.table); err != nil {
		return nil, err
	}
	return p.fill(lines)
}

// ErrNoChoice says that a choice names something that is not there.
var ErrNoChoice = errors.New("reports: there is no such sum")

type pivot struct {
	measure *Measure
	table   *Table
	columns []any
}

func (p *pivot) fill(lines []line) (*Table, error) {
	for i := range lines {
		if name := lines[i].cells[1]; !slices.Contains(p.columns, name) {
			p.columns = append(p.columns, name)
		}
		if len(p.columns) > maxColumns {
			return nil, fmt.Errorf("%w: the table would have over %d columns", ErrTooMuch, maxColumns)
		}
	}
	// Days and hours, too, are written so that this is their order.
	slices.SortStableFunc(p.columns, func(a, b any) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	t := p.table
	t.Columns = append(t.Columns, p.columns...)
	if len(p.columns) > 1 {
		t.Columns = append(t.Columns, i18n.Label("Total"))
	}
	t.Drawn = len(t.Columns) - 1
	at := map[[2]any]int{}
	for i := range lines {
		p.add(at, &lines[i])
	}
	return t, nil
}

// add adds a sum to its row, which is made if there is none yet.
func (p *pivot) add(at map[[2]any]int, l *line) {
	t := p.table
	if !p.measure.isMoney {
		l.currency = "" // tickets are added whatever they cost
	}
	key := [2]any{l.cells[0], l.currency}
	row, found := at[key]
	if !found {
		row = len(t.Rows)
		at[key] = row
		cells := slices.Repeat([]any{p.value(0)}, len(t.Columns))
		cells[0] = l.cells[0]
		t.Rows = append(t.Rows, Row{l.currency, cells})
	}
	columns := []int{1 + slices.Index(p.columns, l.cells[1])}
	if len(p.columns) > 1 {
		columns = append(columns, len(t.Columns)-1) // the total
	}
	for _, column := range columns {
		before, _ := Number(t.Rows[row].Cells[column])
		t.Rows[row].Cells[column] = p.value(before + l.sums[0])
	}
}

// value converts a number to a cell.
func (p *pivot) value(number int64) any {
	if p.measure.isMoney {
		return Money(number)
	}
	return number
}
