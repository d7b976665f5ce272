package chart

import (
	"slices"

	"github.com/parterre/parterre/actors/seatmap"
)

// Neighbours are seats that stand side by side, whatever the order in which a drawing lists them: odd numbers before
// even ones, or sorted as texts. So a plan has the seats of a row, and the rows of a section, in the order in which
// they stand. Where they stand in no line (no coordinates, seats about a table), the order of the list counts.

// maxLine bounds how many places are put into order: looking for neighbours takes quadratic time.
const maxLine = 1_000

// standing lists places that stand along a line, straight or curved, from one end to the other. It returns nil if they
// are already in that order, or do not form a line.
func standing(places []Point) []int {
	if len(places) < 3 || len(places) > maxLine || goesOn(places) {
		return nil
	}
	for i := range places[1:] {
		if places[i] == places[i+1] {
			return nil // the drawing does not say where they are
		}
	}
	order := walk(places, 0)
	order = walk(places, order[len(order)-1]) // the place that was reached last is at an end
	if order[0] > order[len(order)-1] {
		slices.Reverse(order)
	}
	if !goesOn(inOrder(places, order)) {
		return nil
	}
	return order
}

func inOrder[T any](list []T, order []int) []T {
	ordered := make([]T, len(order))
	for i, at := range order {
		ordered[i] = list[at]
	}
	return ordered
}

// goesOn reports whether a path never turns by 60 degrees or more.
func goesOn(places []Point) bool {
	for i := 2; i < len(places); i++ {
		a, b, c := places[i-2], places[i-1], places[i]
		forth := dot(a, b, b, c)
		if forth <= 0 || 4*forth*forth <= dot(a, b, a, b)*dot(b, c, b, c) {
			return false
		}
	}
	return true
}

// walk starts at a place and always goes to the nearest unvisited place, until all are visited.
func walk(places []Point, at int) []int {
	left := make([]int, len(places))
	for i := range left {
		left[i] = i
	}
	order := make([]int, 0, len(places))
	for next := at; ; {
		at = left[next]
		order, left = append(order, at), slices.Delete(left, next, next+1)
		if len(left) == 0 {
			return order
		}
		next = 0
		nearest := dot(places[at], places[left[0]], places[at], places[left[0]])
		for i, other := range left {
			if d := dot(places[at], places[other], places[at], places[other]); d < nearest {
				next, nearest = i, d
			}
		}
	}
}

// dot returns the scalar product of the vectors from a to b and from c to d. Each product is rounded by itself: see
// thousandths.
func dot(a, b, c, d Point) float64 {
	return float64((b.X-a.X)*(d.X-c.X)) + float64((b.Y-a.Y)*(d.Y-c.Y))
}

// places returns where the seats of a row stand, as listed.
func (s *Seats) places() []Point {
	places := make([]Point, s.Len())
	for i := range places {
		if s.Run == nil {
			places[i] = Point{X: s.List[i].X, Y: s.List[i].Y}
		} else {
			places[i] = s.Run.place(i)
		}
	}
	return places
}

// standing returns the order in which the seats of each row stand, and the order of the rows. An order is nil if it
// equals the list's order.
func (s *Section) standing() (seats [][]int, rows []int) {
	seats, middles := make([][]int, len(s.Rows)), make([]Point, len(s.Rows))
	for i := range s.Rows {
		places := s.Rows[i].Seats.places()
		seats[i] = standing(places)
		if seats[i] != nil {
			places = inOrder(places, seats[i])
		}
		middles[i] = middle(places)
	}
	return seats, standing(middles)
}

// stand puts the rows and their seats into the order in which they stand.
func (c *compiler) stand() {
	numbers := make([][]uint32, len(c.spec.Rows)) // in chart order, by row
	number, first, reordered := uint32(0), 0, false
	for i := range c.doc.Sections {
		seats, rows := c.doc.Sections[i].standing()
		for j, order := range seats {
			row, drawn := &c.spec.Rows[first+j], &c.doc.Sections[i].Rows[j].Seats
			for range row.Seats {
				numbers[first+j] = append(numbers[first+j], number)
				number++
			}
			if order != nil {
				row.Seats, numbers[first+j] = inOrder(row.Seats, order), inOrder(numbers[first+j], order)
				reordered = true
				moveAisles(row.Seats, drawn, order)
				splitAtGaps(inOrder(drawn.places(), order), row.Seats)
			}
		}
		if rows != nil {
			copy(c.spec.Rows[first:], inOrder(c.spec.Rows[first:first+len(rows)], rows))
			copy(numbers[first:], inOrder(numbers[first:first+len(rows)], rows))
			reordered = true
		}
		first += len(seats)
	}
	if reordered {
		c.spec.Listed = slices.Concat(numbers...)
	}
}

// middle returns where the middle seat of a row stands, or the point between the middle two.
func middle(places []Point) Point {
	a, b := places[(len(places)-1)/2], places[len(places)/2]
	return Point{X: (a.X + b.X) / 2, Y: (a.Y + b.Y) / 2}
}

// moveAisles marks the aisles that the drawing names in a row that was put into order. An aisle after a seat is on the
// side where the list continues: towards the neighbour, or the end of the row, that comes next in the list.
func moveAisles(seats []seatmap.SeatSpec, drawn *Seats, order []int) {
	for i := range seats {
		seats[i].AisleAfter = false
	}
	end := len(order)
	for i, at := range order {
		if !drawn.At(at).AisleAfter {
			continue
		}
		// The distance in the list to the other seat. The end of the row follows the last seat; then the list wraps
		// around.
		ahead := func(i int) int {
			other := end
			if i >= 0 && i < end {
				other = order[i]
			}
			return (other - at + end + 1) % (end + 1)
		}
		if ahead(i+1) <= ahead(i-1) {
			seats[i].AisleAfter = i+1 < end
		} else if i > 0 {
			seats[i-1].AisleAfter = true
		}
	}
}

// Reordered returns the rows whose seats stand in a different order than listed, by section and row key, and the
// sections whose rows do.
func (d *Document) Reordered() (rows, sections []string) {
	for i := range d.Sections {
		s := &d.Sections[i]
		seats, order := s.standing()
		for j := range seats {
			if seats[j] != nil {
				rows = append(rows, Label("", s.Key, s.Rows[j].Key))
			}
		}
		if order != nil {
			sections = append(sections, s.Key)
		}
	}
	return rows, sections
}
