package venue

import "github.com/parterre/parterre/actors/chart"

// block is a group of rows that becomes a section.
type block struct {
	key, name string
	tier      int
	rows      []row
	category  string // "" = by distance
	fixed     bool   // fit takes no seat away
	sideOn    bool   // the stage is seen from the side
}

// row is one row of a block.
type row struct {
	key      string
	offset   float64
	strips   []strip
	stepFree bool // a wheelchair can reach its ends
	pillar   bool // pillars stand in front of it
	seats    []chart.Seat
	ends     []int // for each strip, the index in seats after its last seat
}

func (r *row) count() int {
	n := 0
	for i := range r.strips {
		n += r.strips[i].seats()
	}
	return n
}

func count(blocks []block) int {
	n := 0
	for i := range blocks {
		for j := range blocks[i].rows {
			n += blocks[i].rows[j].count()
		}
	}
	return n
}

// design makes a venue's blocks with that many rows from the front to the rear, and of a width from 0, the narrowest
// that makes sense, to 1.
type design func(rows int, width float64) []block

// Bounds of the search. No kind needs more than maxRows rows for MaxSeats seats. After widthSteps halvings, another
// step changes at most one seat.
const (
	maxRows    = 1_000
	widthSteps = 24
)

// fit finds the fewest rows and then the smallest width that have n seats or a few more, and removes the surplus.
func fit(n, minRows int, d design) []block {
	low, high := minRows, minRows
	for high < maxRows && count(d(high, 1)) < n {
		low, high = high+1, 2*high
	}
	for low < high {
		if rows := (low + high) / 2; count(d(rows, 1)) >= n {
			high = rows
		} else {
			low = rows + 1
		}
	}
	narrow, wide := 0.0, 1.0
	for range widthSteps {
		if width := (narrow + wide) / 2; count(d(low, width)) >= n {
			wide = width
		} else {
			narrow = width
		}
	}
	blocks := d(low, wide)
	cut(blocks, count(blocks)-n)
	return sweep(blocks)
}

// cut takes seats away from the ends of the last rows, at most half of a strip, then from the rows before: in the
// rearmost tier first, and if that is not enough, in all tiers, until the surplus is removed.
func cut(blocks []block, surplus int) {
	rear := 0
	for i := range blocks {
		rear = max(rear, blocks[i].tier)
	}
	for fromRear := 0; surplus > 0; fromRear++ {
		strips, last := rearStrips(blocks, rear, fromRear)
		surplus -= share(strips, surplus)
		if last {
			rear, fromRear = 0, -1
		}
	}
}

// rearStrips returns the strips of the row fromRear rows before the last, in every block from a tier on. last reports
// that no row is further in front.
func rearStrips(blocks []block, tier, fromRear int) (strips []*strip, last bool) {
	last = true
	for i := range blocks {
		if j := len(blocks[i].rows) - 1 - fromRear; j >= 0 && !blocks[i].fixed && blocks[i].tier >= tier {
			last = last && j == 0
			for k := range blocks[i].rows[j].strips {
				strips = append(strips, &blocks[i].rows[j].strips[k])
			}
		}
	}
	return strips, last
}

// share removes up to surplus seats, from each strip in proportion to the seats that it can give, and returns how many.
func share(strips []*strip, surplus int) int {
	space := 0
	for _, s := range strips {
		space += (s.seats() + 1) / 2
	}
	take := min(surplus, space)
	before, given := 0, 0
	for _, s := range strips {
		before += (s.seats() + 1) / 2
		n := before*take/space - given // round running sums, so that the shares add up
		given += n
		s.cutLeft += n / 2
		s.cutRight += n - n/2
	}
	return take
}

// sweep drops rows and blocks without seats.
func sweep(blocks []block) []block {
	kept := blocks[:0]
	for _, b := range blocks {
		rows := b.rows[:0]
		for _, r := range b.rows {
			if r.count() > 0 {
				rows = append(rows, r)
			}
		}
		b.rows = rows
		if len(rows) > 0 {
			kept = append(kept, b)
		}
	}
	return kept
}
