package bankfile

import (
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
)

// posting is a row of CSV with the lines below it that belong to it.
type posting struct {
	Row
	from        *Record
	texts       []string
	isUndated   bool   // it has no day of any kind
	mayShareDay bool   // and nothing else calls it pending: some banks write a day only in its first row
	isSigned    bool   // it has a minus in the column of debits
	balance     *int64 // behind it, if the file has one
	details     []*posting
	parts       []int64 // the amounts in which lines of more text end
}

// csvReader turns the lines of a table into rows.
type csvReader struct {
	*table
	*layout
	*Statement
	notes       *notes
	postings    []*posting
	totals      []*Record
	former      *formerLayout
	ends        [2]int64 // as [Row.Ends]
	showsDebits bool     // a debit would be seen as one
	tries       int      // of lines as totals, since each try reads all rows
}

func (f *File) readCSV(text string, s *Statement) error {
	t, err := f.readTable(text)
	if err != nil {
		return err
	}
	c := &csvReader{table: t, Statement: s, notes: &notes{}, former: readFormerHeading(t.heading.Cells)}
	for _, r := range t.titles {
		if err := c.readNote(r); err != nil {
			return &LineError{Line: r.Line, Err: err}
		}
	}
	if t.heading.Line > 0 {
		s.ignore(t.heading.Line, isHeading)
		if err := c.notes.readMentions(t.heading); err != nil {
			return &LineError{Line: t.heading.Line, Err: err}
		}
	}
	if c.layout, err = t.layout(f.named, c.notes); err != nil {
		return err
	}
	c.showsDebits, c.notes.isAmongRows = t.showsDirections(c.layout), true
	// Notes come first, since one below the rows may name their currency.
	var lines []*Record
	for i, r := range t.records {
		isRow, err := c.sortOut(r, i > 0 && len(lines) > 0 && lines[len(lines)-1] == t.records[i-1])
		if err != nil {
			return &LineError{Line: r.Line, Err: err}
		}
		if isRow {
			lines, r.isPending = append(lines, r), c.notes.isPending
		}
	}
	for _, r := range lines {
		if err := c.readLine(r); err != nil {
			if r.Width < t.width && r.hasDay() {
				err = errTooNarrow
			}
			return &LineError{Line: r.Line, Err: err}
		}
	}
	c.joinUndated()
	if err := c.checkSums(); err != nil {
		return err
	}
	s.Rows = slices.Grow(s.Rows, len(c.postings))
	for i, p := range c.postings {
		if p.mayShareDay && i > 0 && c.postings[i-1].State == Booked {
			p.State, p.Day = Booked, c.postings[i-1].Day
			p.doubt(mayBePending)
		}
		if p.from.IsUnended && c.lacksCents(p) {
			p.doubt(mayBeCutOff)
		}
		c.addRows(p)
	}
	s.AskedOf = c.Layout
	if !c.interpret() {
		c.doubts = append(c.doubts, i18n.NewText("The file has words that the shop does not know. Say what they mean. "+
			"If a column has names or free text, choose “Text” for it."))
		return t.unsure(c.layout, s.Asked)
	}
	s.setEnds(0, c.ends[0], c.ends[1])
	if c.mayBeMistaken() {
		s.Lookalike = c.Layout
	}
	return nil
}

// mayBeMistaken reports whether only the places of its columns tell a file's credits from debits and balances, or only
// what staff have said of another file.
func (c *csvReader) mayBeMistaken() bool {
	if c.heading.Line > 0 {
		return c.HasOnlyCredits && !c.showsDebits
	}
	for column, m := range c.Meanings {
		if m != OfAmount && (m.isMoney() || m == OfBalance || c.some(column, hasCents)) {
			return true
		}
	}
	return !c.showsDebits
}

func (c *csvReader) readNote(r *Record) error {
	c.ignore(r.Line, isNote)
	switch {
	case len(c.dated) > 0 && r.isSummary(c.dated[0]) && r.looksPaid():
		return c.notes.readMentions(r)
	case r.looksPaid():
		return errNoRow
	}
	return c.notes.read(r)
}

// sortOut reads a line that is no payment nor part of one, and reports whether the line is still to be read.
func (c *csvReader) sortOut(r *Record, isBelowRow bool) (isRow bool, err error) {
	day := r.cell(c.dayColumn())
	isDated := terms.IsDay(day)
	isAlike := func(a, b string) bool { return terms.Plain(a) == terms.Plain(b) }
	if !isDated && slices.EqualFunc(r.Cells, c.heading.Cells, isAlike) {
		c.notes.headings++
		c.ignore(r.Line, isHeading)
		return false, nil
	}
	if !isDated && !slices.ContainsFunc(r.filled(), isFigure) && r.isHeading() {
		return false, errOtherHeading
	}
	if c.isBalance(r) {
		c.ignore(r.Line, isBalance)
		return false, c.notes.read(c.asNote(r))
	}
	if !r.hasDay() && c.isMoved(r, OfCredit) && c.isMoved(r, OfDebit) &&
		!mentionsReference.MatchString(joined(r.Cells...)) {
		c.totals = append(c.totals, r)
		c.ignore(r.Line, isBalance)
		return false, nil
	}
	hasMoney := c.hasMoney(r) || c.money(r, OfDetail) != ""
	if isDated || hasMoney && (day == "" || stateOf(day) != "" || countDigits(day) > 0 && !strings.Contains(day, ":")) {
		return true, c.checkCells(c.layout, r)
	}
	if isBelowRow && !hasMoney && c.goesOn(r) {
		return true, c.checkCells(c.layout, r)
	}
	label, _ := r.label()
	values, text := r.filled(), strings.Join(r.Cells, " ")
	isLabelled := strings.HasSuffix(values[0], ":") || terms.AccountLabel.MatchString(label) ||
		terms.BalanceLabel.MatchString(label)
	hasAmount := slices.ContainsFunc(values, hasCents) || hasDayAndAmount(text)
	hasWords := slices.ContainsFunc(values, func(value string) bool { return !isFigure(value) })
	if !isLabelled && hasAmount && (hasMoney || hasWords) || mentionsReference.MatchString(text) {
		return true, c.checkCells(c.layout, r) // a total, or a row that cannot be read
	}
	return false, c.readNote(r)
}

// goesOn reports whether a line without an amount has more of the text above it. That may be a payer's, and must not
// count as a note of the bank's.
func (c *csvReader) goesOn(r *Record) bool {
	isIndented := r.cell(0) == ""
	if r.hasFigureAndDay() || r.IsAfterGap || !isIndented && (!c.Meanings[0].isWords() || len(r.Cells) > 1) {
		return false
	}
	label, _ := r.label()
	return isIndented || !slices.ContainsFunc(
		[]*regexp.Regexp{terms.AccountLabel, terms.CurrencyLabel, terms.PendingTitle, terms.BookedTitle, terms.CountLabel},
		func(pattern *regexp.Regexp) bool { return pattern.MatchString(label) })
}

func (r *Record) hasFigureAndDay() bool {
	return r.hasDay() && slices.ContainsFunc(r.filled(), hasCents)
}

// isMoved reports whether a line has an amount other than 0 in a column.
func (l *layout) isMoved(r *Record, m Meaning) bool {
	f, ok := readFigure(l.money(r, m))
	return ok && strings.Trim(f.Whole+f.Fraction, "0") != ""
}

var mentionsReference = regexp.MustCompile(`(?i)\bRF ?\d\d`)

// wordsOf returns the cells of a line that are neither days, amounts nor currencies.
func (l *layout) wordsOf(r *Record) (found []string) {
	for column := range r.Cells {
		if value := r.cell(column); value != "" && (column >= len(l.Meanings) || l.Meanings[column] == OfText ||
			l.Meanings[column] == OfKind || l.Meanings[column] == OfPayer || l.Meanings[column] == OfReference ||
			column == l.dayColumn() && !terms.IsDay(value)) {
			found = append(found, value)
		}
	}
	return found
}

// isBalance reports whether a line states a balance or a total. A payer may write "Saldo" or "Solde final", so a line
// with a day and an amount needs the bank's words for the first or the last balance, and the file must have a first.
func (l *layout) isBalance(r *Record) bool {
	found := l.wordsOf(r)
	if len(found) == 0 || len(found[0]) > 2*maxWord || mentionsReference.MatchString(strings.Join(found, " ")) {
		return false
	}
	if len(r.filled()) == 2 && isFigure(r.cell(l.column(OfBalance))) && countDigits(found[0]) == 0 {
		return true
	}
	label, _, _ := strings.Cut(found[0], ":")
	label = strings.TrimSpace(terms.Plain(label))
	isExact := terms.OpeningLabel.MatchString(label) || terms.ClosingLabel.MatchString(label)
	if day := r.cell(l.dayColumn()); terms.IsDay(day) || day == "" && terms.IsDay(r.cell(l.column(OfValueDay))) {
		return isExact && len(found) == 1 && l.hasOpening ||
			!l.hasMoney(r) && l.money(r, OfDetail) == "" && terms.BalanceLabel.MatchString(label)
	}
	isOfPayer := r.cell(l.dayColumn()) == "" && (l.money(r, OfDetail) != "" || !slices.ContainsFunc(r.filled(), isFigure))
	return !isOfPayer && (isExact || terms.BalanceLabel.MatchString(label) || terms.TotalLabel.MatchString(label))
}

// asNote returns a line with a balance as one that begins with its label, and remembers a total.
func (c *csvReader) asNote(r *Record) *Record {
	label := c.wordsOf(r)[0]
	if terms.TotalLabel.MatchString(terms.Plain(label)) {
		c.totals = append(c.totals, r)
	}
	others := slices.DeleteFunc(r.filled(), func(value string) bool { return value == label })
	if at := slices.IndexFunc(others, hasCents); at >= 0 && !hasSign(others[at]) &&
		directionOf(r.cell(c.column(OfDirection))) == MeansDebit {
		others[at] = "-" + others[at]
	}
	return &Record{Cells: slices.Insert(others, 0, label)}
}
