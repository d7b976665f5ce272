package bankfile

import (
	"iter"

	"github.com/parterre/parterre/actors/typed"
)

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
			if r == nil || !yield(*r) {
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
