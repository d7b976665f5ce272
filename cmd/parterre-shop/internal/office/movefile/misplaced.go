package movefile

import "strings"

// possibleOrders returns the cells of a misplaced record that may be order numbers. A separator too many moves a number
// to the right, and a loose quotation mark hides whole rows in a cell.
func (r *reader) possibleOrders() (numbers []string) {
	column, separator := r.layout.column(Order), string(r.table.separator)
	if column < 0 {
		return nil
	}
	for line := range strings.Lines(strings.Join(r.record.Cells, separator)) {
		cells := strings.Split(line, separator)
		surplus := max(0, max(len(cells), r.record.Width)-len(r.table.Columns))
		for i := column; i <= column+surplus && i < len(cells); i++ {
			numbers = append(numbers, valueOf(strings.Trim(cells[i], "\"\r\n")))
		}
	}
	return numbers
}
