package bankfile

import (
	"cmp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
)

const (
	maxTitleRows = 40  // above the heading, with the account's name and balance
	maxColumns   = 100 // that a heading names
)

// table is a CSV file, cut into cells.
type table struct {
	separator byte
	titles    []*Record // above the heading
	heading   *Record   // without cells and line if there is none
	records   []*Record // below it
	dated     []*Record // those of them that have a day
	width     int
	narrowest int // the fewest cells of a line with a day
}

// readTable finds a file's separator and heading, and cuts it.
func (f *File) readTable(text string) (*table, error) {
	t, start, best := &table{}, 0, 0
	for _, separator := range []byte(";,\t|") {
		s := &splitter{rest: text, separator: separator}
		var first []*Record
		for len(first) <= maxTitleRows {
			r, _ := s.next() // a line may be too long with this separator only
			if r == nil {
				break
			}
			if err := f.count(0, 10*r.Width); err != nil {
				return nil, err
			}
			first = append(first, r)
			if r.isHeading() {
				t = &table{separator: separator, titles: first[:len(first)-1], heading: r}
				return t, f.readRecords(t, text, r.Line+1)
			}
		}
		if top, rows := findRows(first); rows > best {
			t, start, best = &table{separator: separator, titles: first[:top], heading: &Record{}}, first[top].Line, rows
			if at := findHeading(first[:top], first[top]); at >= 0 {
				t.titles, t.heading, start = first[:at], first[at], first[at].Line+1
			}
		}
	}
	if best == 0 {
		return nil, errFormat
	}
	return t, f.readRecords(t, text, start)
}

// isHeading reports whether a line names a column of days and one of amounts.
func (r *Record) isHeading() bool {
	const maxBytes = 60
	var hasDay, hasMoney bool
	for column := range min(len(r.Cells), maxColumns) {
		if name := r.cell(column); name != "" && len(name) <= maxBytes && (name[0] < '0' || name[0] > '9') {
			if rank, _ := terms.ReadHeading(name); rank >= 0 {
				m := meaningOf(rank)
				hasDay, hasMoney = hasDay || m == OfDay || m == OfValueDay, hasMoney || m == OfAmount || m == OfCredit
			}
		}
	}
	return hasDay && hasMoney && len(r.Cells) <= maxColumns && !r.hasDay()
}

func (r *Record) hasDay() bool {
	for column := range min(len(r.Cells), maxColumns) {
		if terms.IsDay(r.cell(column)) {
			return true
		}
	}
	return false
}

// isSummary reports whether a line is the first of its file and unlike a row, as that in which French banks give the
// account, some days and the balance without any label.
func (r *Record) isSummary(row *Record) bool {
	return r.Line == 1 && r.Width != row.Width && !terms.IsDay(r.cell(slices.IndexFunc(row.Cells, terms.IsDay))) &&
		!terms.IsDay(r.cell(0)) && !mentionsReference.MatchString(joined(r.Cells...))
}

// findRows returns the first line that has a day and a number, and how many cells such lines have.
func findRows(records []*Record) (top, cells int) {
	for i, r := range slices.Backward(records) {
		if r.Width > maxColumns || !r.hasDay() || cells > 0 && r.isSummary(records[top]) {
			continue
		}
		label, _ := r.label()
		if values := r.filled(); !strings.HasSuffix(values[0], ":") && !terms.BalanceLabel.MatchString(label) &&
			slices.ContainsFunc(values, func(value string) bool { return isFigure(value) && !terms.IsDay(value) }) {
			top, cells = i, cells+r.Width
		}
	}
	return top, cells
}

// findHeading returns the last line above a row that has only words, and enough of them; -1 = there is none.
func findHeading(above []*Record, row *Record) int {
	for i, r := range slices.Backward(above) {
		if names := r.filled(); r.Width >= len(row.Cells) && 2*len(names) > len(row.Cells) && len(r.Cells) <= maxColumns &&
			!r.hasDay() && !slices.ContainsFunc(names, isFigure) {
			return i
		}
	}
	return -1
}

// readRecords cuts the text from a line on.
func (f *File) readRecords(t *table, text string, start int) error {
	t.width = len(t.heading.Cells)
	for s := (&splitter{rest: text, separator: t.separator}); ; {
		r, err := s.next()
		if err != nil {
			return err
		}
		if r == nil {
			t.closeGaps()
			return nil
		}
		if r.Line < start {
			continue
		}

		const cellsOfPiece = 2
		if err := f.count(1, len(r.Cells)/cellsOfPiece); err != nil {
			return err
		}
		t.records = append(t.records, r)
		if !r.hasDay() {
			continue
		}

		t.narrowest = min(cmp.Or(t.narrowest, r.Width), r.Width)
		t.dated = append(t.dated, r)
		if t.heading.Line == 0 {
			t.width = min(t.dated[0].Width, maxColumns)
		} else if len(r.Cells) <= min(t.heading.Width, maxColumns) { // it may fill a column without a name
			t.width = max(t.width, len(r.Cells))
		}
	}
}

// closeGaps forgets the empty lines of a file that has one above each row, since they set nothing apart.
func (t *table) closeGaps() {
	if len(t.dated) > 1 && !slices.ContainsFunc(t.dated, func(r *Record) bool { return !r.IsAfterGap }) {
		for _, r := range t.records {
			r.IsAfterGap = false
		}
	}
}

// checkCells returns an error if a line's cells may not be in their columns.
func (t *table) checkCells(l *layout, r *Record) error {
	if len(r.Cells) > t.width && (l.hasMoney(r) || r.hasDay()) { // a comma in an amount would cut off its cents
		return errTooWide
	}
	if r.IsLoose && (r.Width < t.width || r.Width > max(t.width, t.heading.Width)) {
		return errLooseMark
	}
	for _, cell := range r.Cells {
		if strings.Contains(cell, "\n") && t.hidesRow(l, cell) {
			return errLooseMark
		}
	}
	return nil
}

// hidesRow reports whether a cell of several lines is what two loose quotation marks have made of several rows: it has
// a day in the column of days, or about as many cells as a row, with a day or an amount among them.
func (t *table) hidesRow(l *layout, cell string) bool {
	separator := string(t.separator)
	hasRoom := strings.Count(cell, separator) >= max(1, t.width-2)
	for i, line := range strings.Split(cell, "\n") {
		r := &Record{Cells: strings.Split(line, separator)}
		if len(r.Cells) > 1 && (i > 0 && terms.IsDay(r.cell(l.dayColumn())) ||
			hasRoom && (r.hasDay() || slices.ContainsFunc(r.filled(), hasCents))) {
			return true
		}
	}
	return false
}
