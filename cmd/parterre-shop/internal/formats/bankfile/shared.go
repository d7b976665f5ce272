package bankfile

import (
	"iter"

	"github.com/parterre/parterre/actors/typed"
)

// Record is a line of any CSV file, or several lines if a cell in quotation marks has them.
type Record struct {
	Line       int
	Cells      []string // as they are written, without the empty ones at the end
	Width      int      // with those
	IsLoose    bool     // a cell begins with a quotation mark that does not enclose it
	IsAfterGap bool     // an empty line is above it
	IsUnended  bool     // the text ends with it, without an end of line
	IsTooLong  bool     // it has no cells, and the rest of the text is not read
}

// Records returns the records of a text that are not empty, for readers of other tables than statements.
func Records(text string, separator byte) iter.Seq[Record] {
	return func(yield func(Record) bool) {
		s := &splitter{rest: text, separator: separator}
		for {
			line := s.lines + 1
			r, err := s.next()
			if err != nil {
				yield(Record{Line: line, IsTooLong: true})
			}
			if r == nil || !yield(Record{
				Line: r.line, Cells: r.cells, Width: r.width, IsLoose: r.isLoose, IsAfterGap: r.isAfterGap,
				IsUnended: s.rest == "" && text[len(text)-1] != '\n',
			}) {
				return
			}
		}
	}
}

// Amount is an amount as a cell has it.
type Amount struct {
	typed.Number
	IsNegative bool
	Unit       string // the currency's code or sign beside it
}

// ReadAmount reads a cell such as -1'200.50, CHF 80.- or 5,00 €, and reports whether it is an amount.
func ReadAmount(cell string) (Amount, bool) {
	f, ok := readFigure(cell)
	return Amount{f.Number, f.isNegative, f.unit}, ok
}
