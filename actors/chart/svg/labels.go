package svg

import (
	"cmp"
	"math"

	"github.com/parterre/parterre/actors/chart"
)

// labels names sections behind their last row, and rows at their ends.
func (c *canvas) labels() {
	at := 0
	for i := range c.doc.Sections {
		s := &c.doc.Sections[i]
		first := at
		floor := &c.layout.floors[c.layout.number[s.Floor]]
		c.focal = floor.focal
		for j := range s.Rows {
			r := &s.Rows[j]
			seats := c.layout.seats[at : at+r.Seats.Len()]
			at += len(seats)
			if r.Key != "" && len(s.Rows) > 1 {
				c.rowLabels(r, seats)
			}
		}
		if floor.name == "" || cmp.Or(s.Name, s.Key) != floor.name {
			c.sectionLabel(s, c.layout.seats[first:at])
		}
	}
}

// rowLabels puts the row's key beside both ends, where there is room, or once in the middle of seats that surround
// something.
func (c *canvas) rowLabels(r *chart.Row, seats []point) {
	n := len(seats)
	if !oneWay(seats) && c.nameAmid(r.Key, seats) {
		return
	}
	ends := [2][2]point{{seats[min(1, n-1)], seats[0]}, {seats[max(n-2, 0)], seats[n-1]}}
	if n == 1 {
		right := point{seats[0].x + 1, seats[0].y}
		ends = [2][2]point{{right, seats[0]}, {right, seats[0]}}
	}
	for _, end := range ends[:min(n, 2)] {
		for _, size := range []float64{0.55 * c.layout.pitch, 0.4 * c.layout.pitch} {
			p := beyond(end[0], end[1], 0.65*c.layout.pitch+size*textWidth(r.Key)/2)
			if c.label("rl", p, size, 0, r.Key) {
				break
			}
		}
	}
}

// oneWay reports whether a row goes from one end to the other, and does not come back as two sides of a bench or a ring do.
func oneWay(row []point) bool {
	a, b, way := row[0], row[len(row)-1], 0.0
	for i := 1; i < len(row); i++ {
		way += math.Hypot(row[i].x-row[i-1].x, row[i].y-row[i-1].y)
	}
	return way <= 1.6*math.Hypot(b.x-a.x, b.y-a.y)
}

// nameAmid writes a row's key in the middle of its seats, if they surround it closely.
func (c *canvas) nameAmid(key string, seats []point) bool {
	b, nearest := emptyBox(), math.Inf(1)
	for _, p := range seats {
		b.add(p, 0)
	}
	middle := point{(b.left + b.right) / 2, (b.top + b.bottom) / 2}
	for _, p := range seats {
		nearest = min(nearest, math.Hypot(p.x-middle.x, p.y-middle.y))
	}
	return nearest < 3*c.layout.pitch && c.label("rl", middle, 0.55*c.layout.pitch, 0, key)
}

// beyond returns the point at that distance behind b, seen from a.
func beyond(a, b point, distance float64) point {
	d := math.Hypot(b.x-a.x, b.y-a.y)
	if d == 0 {
		return point{b.x + distance, b.y}
	}
	return point{b.x + (b.x-a.x)/d*distance, b.y + (b.y-a.y)/d*distance}
}

// maxNamed is how many sections a drawing may have for their names to be written. With more sections, only keys are
// written.
const maxNamed = 20

// sectionLabel writes a section's name along its last row, away from the focal point, or else beside the section.
func (c *canvas) sectionLabel(s *chart.Section, seats []point) {
	name := s.Name
	if name == "" || s.Key != "" && len(c.doc.Sections) > maxNamed {
		name = s.Key
	}
	if name == "" || len(seats) == 0 {
		return
	}
	last := s.Rows[len(s.Rows)-1].Seats.Len()
	row := seats[len(seats)-last:]
	if !c.nameAlong(row, name, false) && (s.Key == "" || !c.nameAlong(row, s.Key, true)) {
		c.nameBeside(seats, name)
	}
}

// nameAlong writes a name along a row, if the row goes one way and there is room. The name may be longer than the row
// only if over is set.
func (c *canvas) nameAlong(row []point, name string, over bool) bool {
	n, p := len(row), c.layout.pitch
	a, b := row[0], row[n-1]
	if !oneWay(row) {
		return false
	}
	turn, middle := 0.0, row[n/2]
	if n%2 == 0 {
		middle = point{(row[n/2-1].x + row[n/2].x) / 2, (row[n/2-1].y + row[n/2].y) / 2}
	}
	outX, outY := middle.x-c.focal.x, middle.y-c.focal.y
	if n > 1 {
		angle := math.Atan2(b.y-a.y, b.x-a.x)
		sin, cos := math.Sincos(angle)
		if -sin*outX+cos*outY < 0 {
			sin, cos = -sin, -cos
		}
		outX, outY = -sin, cos
		turn = readable(angle * 180 / math.Pi)
	} else if d := math.Hypot(outX, outY); d > 0 {
		outX, outY = outX/d, outY/d
	}
	least, most := c.nameSizes()
	size := 0.95 * (math.Hypot(b.x-a.x, b.y-a.y) + p) / textWidth(name)
	if size < least && !over {
		return false
	}
	size = min(max(size, least), most)
	away := 0.8*p + 0.6*size
	return c.label("bl", point{middle.x + outX*away, middle.y + outY*away}, size, turn, name)
}

// nameSizes returns the smallest and the largest letters of a section's name.
func (c *canvas) nameSizes() (least, most float64) {
	letters := c.textSize()
	return min(1.1*c.layout.pitch, 0.8*letters), min(3.2*c.layout.pitch, 1.2*letters)
}

// nameBeside writes a name behind all seats of a section, seen from the focal point, or on another side of them.
func (c *canvas) nameBeside(seats []point, name string) {
	b := emptyBox()
	for _, p := range seats {
		b.add(p, 0.5*c.layout.pitch)
	}
	least, most := c.nameSizes()
	x, y := (b.left+b.right)/2, (b.top+b.bottom)/2
	for _, size := range []float64{most, least} {
		for away := size; away < 6*size; away += size {
			above, below := point{x, b.top - away}, point{x, b.bottom + away}
			if y > c.focal.y {
				above, below = below, above
			}
			if c.label("bl", above, size, 0, name) || c.label("bl", below, size, 0, name) ||
				c.label("bl", point{b.left - away, y}, size, -90, name) || c.label("bl", point{b.right + away, y}, size, -90, name) {
				return
			}
		}
	}
}

// readable turns a text so that it is not upside down.
func readable(degrees float64) float64 {
	degrees = math.Round(degrees*10) / 10
	switch {
	case degrees > 90:
		return degrees - 180
	case degrees <= -90:
		return degrees + 180
	}
	return degrees
}

// label writes a text if there is room for it, and reports whether there was.
func (c *canvas) label(class string, p point, size, turn float64, s string) bool {
	discs := lineDiscs(p, size, turn, s)
	if !c.cover.free(discs) {
		return false
	}
	c.cover.add(discs...)
	for _, d := range discs {
		c.layout.bounds.add(d.point, d.radius)
	}
	c.text(class, p, size, turn, s)
	return true
}

// disc is a round piece of the image.
type disc struct {
	point
	radius float64
}

// cover knows where something is drawn already, so that no text is written over it.
type cover struct {
	cell  float64
	small map[[2]int][]disc // by each cell that they touch
	large []disc
}

// cells calls visit for each cell that a disc touches, until it returns false.
func (c *cover) cells(d disc, visit func(cell [2]int) bool) {
	at := func(v float64) int { return int(math.Floor(v / c.cell)) }
	for x := at(d.x - d.radius); x <= at(d.x+d.radius); x++ {
		for y := at(d.y - d.radius); y <= at(d.y+d.radius); y++ {
			if !visit([2]int{x, y}) {
				return
			}
		}
	}
}

func (c *cover) add(discs ...disc) {
	for _, d := range discs {
		if d.radius > 4*c.cell {
			c.large = append(c.large, d)
			continue
		}
		c.cells(d, func(cell [2]int) bool {
			c.small[cell] = append(c.small[cell], d)
			return true
		})
	}
}

// free reports whether nothing is drawn where the discs are.
func (c *cover) free(discs []disc) bool {
	for _, d := range discs {
		free := !d.touches(c.large)
		if free {
			c.cells(d, func(cell [2]int) bool {
				free = !d.touches(c.small[cell])
				return free
			})
		}
		if !free {
			return false
		}
	}
	return true
}

func (d disc) touches(others []disc) bool {
	for _, o := range others {
		if math.Hypot(o.x-d.x, o.y-d.y) < o.radius+d.radius {
			return true
		}
	}
	return false
}

// lineDiscs covers a line of text about a point.
func lineDiscs(p point, size, turn float64, s string) []disc {
	sin, cos := math.Sincos(turn * math.Pi / 180)
	width, radius := size*textWidth(s), 0.45*size
	n := int(max(1, math.Ceil(width/size)))
	discs := make([]disc, n)
	for i := range discs {
		along := (width - 2*radius) * (float64(i)/float64(max(n-1, 1)) - 0.5)
		if n == 1 {
			along = 0
		}
		discs[i] = disc{point{p.x + along*cos, p.y + along*sin}, radius}
	}
	return discs
}

// Covered counts the seats of rows that lie on other seats, and names the first. That happens if sections or floors
// overlap.
func Covered(d *chart.Document) (n int, first string) {
	l := arrange(d)
	seen, at := cover{cell: l.pitch, small: map[[2]int][]disc{}}, 0
	d.EachSeat(func(s *chart.Section, r *chart.Row, seat chart.Seat) {
		middle := []disc{{l.seats[at], 0.2 * l.pitch}}
		at++
		if seen.free(middle) {
			seen.add(middle...)
		} else {
			n++
			if n == 1 {
				first = chart.Label(s.Key, r.Key, seat.Key)
			}
		}
	})
	return n, first
}
