package svg

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/parterre/parterre/actors/chart"
)

// areas draws the ground of standing areas.
func (c *canvas) areas() {
	for i, b := range c.layout.areas {
		a := &c.doc.Areas[i]
		class, line := "f"+strconv.Itoa(c.number[a.Category])+" area", 0.15*c.layout.pitch
		if len(a.Outline) > 0 {
			c.polygon(class, c.layout.outline(a.Floor, a.Outline), line)
			continue
		}
		w, h := b.right-b.left, b.bottom-b.top
		c.put(`<rect class="`, class, `" x="`, b.left, `" y="`, b.top, `" width="`, w, `" height="`, h,
			`" rx="`, min(w, h)*0.03, `" stroke-width="`, line, "\"/>\n")
	}
}

// areaTexts names the areas and says what state their places are in, below the stage where one stands in an area.
func (c *canvas) areaTexts() {
	for i, b := range c.layout.areas {
		a := &c.doc.Areas[i]
		lines := []string{cmp.Or(a.Name, a.Key), thousands(a.Capacity) + " places"}
		if c.state != nil {
			s := c.state.Areas[a.Key]
			lines = append(lines, thousands(s.Free)+" free", fmt.Sprintf("%s held, %s sold, %s blocked",
				thousands(s.Held), thousands(s.Sold), thousands(s.Blocked)))
		}
		if s := &c.layout.floors[c.layout.number[a.Floor]].stage; s.radius > 0 && b.has(s.focal) {
			b.top = min(s.focal.y+s.radius, b.bottom)
		}
		c.textIn(b, "t", lines)
	}
}

func (b *box) has(p point) bool {
	return p.x > b.left && p.x < b.right && p.y > b.top && p.y < b.bottom
}

// textIn writes lines into a box, the first in bold, and upwards into a narrow one.
func (c *canvas) textIn(b box, class string, lines []string) {
	w, h, turn := b.right-b.left, b.bottom-b.top, 0.0
	if h > 2*w {
		turn, w, h = -90, h, w
	}
	size := min(h/(1.8*float64(len(lines))), 1.5*c.textSize())
	for _, line := range lines {
		size = min(size, 0.9*w/textWidth(line))
	}
	middle := b.middle()
	for k, line := range lines {
		down := (float64(k) - float64(len(lines)-1)/2) * 1.3 * size
		p := point{middle.x, middle.y + down}
		if turn != 0 {
			p = point{middle.x + down, middle.y}
		}
		bold := ""
		if k == 0 {
			bold = " l"
		}
		c.text(class+bold, p, size, turn, line)
		c.cover.add(lineDiscs(p, size, turn, line)...)
	}
}

// tables draws the tables' tops. The method seats draws their chairs.
func (c *canvas) tables() {
	for i := range c.doc.Tables {
		t, p := &c.doc.Tables[i], c.layout.tables[i]
		class := "whole f" + strconv.Itoa(c.number[t.Category])
		if t.Book != chart.BookWhole {
			class = "top f" + strconv.Itoa(c.number[t.Category])
		}
		radius, line := c.layout.ring(t.Seats)-0.55*c.layout.pitch, 0.12*c.layout.pitch
		if len(t.Outline) > 0 {
			outline := c.layout.outline(t.Floor, t.Outline)
			b := boxOf(outline)
			p, radius = b.middle(), min(b.right-b.left, b.bottom-b.top)/2
			c.polygon(class, outline, line)
			c.cover.add(b.discs()...)
		} else {
			c.put(`<circle class="`, class, `" cx="`, p.x, `" cy="`, p.y, `" r="`, radius, `" stroke-width="`, line, "\"/>\n")
			c.cover.add(disc{p, radius})
		}
		name := cmp.Or(t.Name, t.Key)
		c.text("t", p, min(0.7*c.layout.pitch, 1.7*radius/textWidth(name)), 0, name)
	}
}

// maxNumbered is how many seats a drawing may have to get their numbers written on them.
const maxNumbered = 4_000

// dot is a seat or a chair as it is drawn.
type dot struct {
	point
	category int
	state    byte
	seat     *chart.Seat // nil = a chair
	number   string
}

// dots lists all seats of rows.
func (c *canvas) dots() []dot {
	out := make([]dot, 0, len(c.layout.seats))
	c.doc.EachSeat(func(_ *chart.Section, _ *chart.Row, seat chart.Seat) {
		at := len(out)
		out = append(out, dot{
			point: c.layout.seats[at], category: c.number[seat.Category], state: c.state.seat(at), seat: &seat, number: seat.Key,
		})
	})
	return out
}

// chairs returns the dots around a table. If it is sold by seat, first is the number of its first chair in chart order.
func (c *canvas) chairs(i, first int) []dot {
	t := &c.doc.Tables[i]
	places := c.layout.chairs(i, t)
	if len(places) == 0 && c.state.table(t.Key) != free {
		places = c.layout.tables[i : i+1] // a booth has its state in its middle
	}
	out := make([]dot, len(places))
	for k, p := range places {
		out[k] = dot{point: p, category: c.number[t.Category]}
		if t.Book == chart.BookWhole {
			out[k].state = c.state.table(t.Key)
		} else {
			out[k].state, out[k].number = c.state.seat(first+k), strconv.Itoa(k+1)
		}
	}
	return out
}

// seats draws rows and chairs.
func (c *canvas) seats() {
	dots := c.dots()
	first := len(dots)
	for i := range c.doc.Tables {
		chairs := c.chairs(i, first)
		if c.doc.Tables[i].Book != chart.BookWhole {
			first += len(chairs)
		}
		dots = append(dots, chairs...)
	}
	p := c.layout.pitch
	for i := range dots {
		c.cover.add(disc{dots[i].point, dotStroke / 2 * p})
	}
	round, cross, square := shapes(p)
	c.put(`<g fill="none" stroke-linecap="round" stroke-width="`, dotStroke*p, "\">\n")
	c.path("rim", dots, round, func(d *dot) bool { return d.seat != nil && d.seat.RestrictedView && d.open() })
	for i := range c.colors {
		class := "c" + strconv.Itoa(i)
		c.path(class, dots, round, func(d *dot) bool { return d.category == i && d.open() && !d.special() })
		c.path(class+" sq", dots, round, func(d *dot) bool { return d.category == i && d.open() && d.special() })
	}
	c.path("in", dots, round, func(d *dot) bool { return d.state == held })
	c.path("x", dots, cross, func(d *dot) bool { return d.state == sold })
	c.path("b", dots, square, func(d *dot) bool { return d.state == blocked })
	c.WriteString("</g>\n")
	c.marks(dots)
	if len(dots) <= maxNumbered {
		c.numbers(dots)
	}
}

// open reports whether a seat is drawn in its category's colour.
func (d *dot) open() bool { return d.state == free || d.state == held }

// special reports whether a seat is square: a wheelchair place or the seat beside it.
func (d *dot) special() bool { return d.seat != nil && (d.seat.Accessible || d.seat.Companion) }

// marks draws signs on free wheelchair places and companion seats. On a held seat, a sign would hide the ring.
func (c *canvas) marks(dots []dot) {
	for i := range dots {
		if d := &dots[i]; d.special() && d.state == free {
			sign := "#k"
			if d.seat.Accessible {
				sign = "#a"
			}
			c.put(`<use href="`, sign, `" x="`, d.x, `" y="`, d.y, "\"/>\n")
		}
	}
}

// numbers writes the numbers on free seats. Long numbers are smaller, and omitted if they would be unreadable.
func (c *canvas) numbers(dots []dot) {
	size := 0.42 * c.layout.pitch
	c.put(`<g class="n" font-size="`, size, "\">\n")
	for i := range dots {
		d := &dots[i]
		fit := 0.64 * c.layout.pitch / textWidth(d.number)
		if d.state != free || d.special() || fit < 0.14*c.layout.pitch {
			continue
		}
		c.put(`<text class="i`, d.category, `" x="`, d.x, `" y="`, d.y+0.35*min(fit, size))
		if fit < size {
			c.put(`" font-size="`, fit)
		}
		c.WriteString(`">`)
		c.esc(d.number)
		c.WriteString("</text>\n")
	}
	c.WriteString("</g>\n")
}
