package moving

import (
	"strconv"
	"strings"
)

// shownRuns is how many runs of neighbouring rows a RowList names.
const shownRuns = 30

// RowList counts some rows of a file, and names the first of them.
type RowList struct {
	Count int
	Runs  [][2]int // the first and the last row of each
	IsCut bool
}

// add adds a row that comes after all rows of the list.
func (l *RowList) add(row int) {
	l.Count++
	switch last := len(l.Runs) - 1; {
	case last >= 0 && l.Runs[last][1] == row-1:
		l.Runs[last][1] = row
	case len(l.Runs) < shownRuns:
		l.Runs = append(l.Runs, [2]int{row, row})
	default:
		l.IsCut = true
	}
}

// Numbers returns the rows, as in "2–40, 57".
func (l RowList) Numbers() string {
	var parts []string
	for _, run := range l.Runs {
		part := strconv.Itoa(run[0])
		if run[1] > run[0] {
			part += "–" + strconv.Itoa(run[1])
		}
		parts = append(parts, part)
	}
	if l.IsCut {
		parts = append(parts, "…")
	}
	return strings.Join(parts, ", ")
}
