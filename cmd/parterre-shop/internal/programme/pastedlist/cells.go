package pastedlist

import (
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"
)

// Label returns the words of a heading in small letters, without marks and without remarks in brackets.
func Label(cell string) string { return labelsOf(row{cells: []string{cell}})[0] }

// IsNote reports whether a line is one that programs put around a table, such as a page's number or a rule.
func IsNote(line string) bool {
	r := row{text: line}
	return r.isNote() || r.matches(underline)
}

// DayOrder says how a table writes its days with slashes or hyphens. With both or neither, 01/02/2027 is an error.
type DayOrder struct{ HasDayFirst, HasMonthFirst bool }

// Learn notes the order of a cell's day, if that day can be read in only one way.
func (o *DayOrder) Learn(cell string) {
	r := o.reader()
	r.learnOrder(day.FindString(plainCell(cell)))
	*o = DayOrder{r.hasDayFirst, r.hasMonthFirst}
}

// Moment is the day or the time in a cell.
type Moment struct {
	time.Time // without an offset, it is the time on the clock as if that showed UTC
	IsDay     bool
	HasOffset bool
	HasRemark bool // the cell has other words, too
}

// Read returns the one day in a cell, with its time if it has one. Errors continue a sentence that begins with the cell.
func (o *DayOrder) Read(cell string) (Moment, error) {
	r, text := o.reader(), plainCell(cell)
	at, err := r.read(dateLine{text: text, shown: cell})
	switch {
	case err != nil:
		return Moment{}, err
	case at.Location() != noZone:
		return Moment{Time: at, HasOffset: true, HasRemark: r.leftOut != nil}, nil
	}
	isDay := at.Hour() == 0 && !clock.MatchString(day.ReplaceAllString(text, dayMark))
	return Moment{Time: at.UTC(), IsDay: isDay, HasRemark: r.leftOut != nil}, nil
}

// noZone marks the times that were written without an offset.
var noZone = time.FixedZone("none", 0)

func (o *DayOrder) reader() *dateReader {
	midnight := time.Time{}.In(noZone)
	return &dateReader{table: &table{}, usual: midnight, hasDayFirst: o.HasDayFirst, hasMonthFirst: o.HasMonthFirst}
}

func plainCell(cell string) string {
	return yearAndT.ReplaceAllString(strings.ToLower(norm.NFKC.String(cell)), "$1 $2")
}
