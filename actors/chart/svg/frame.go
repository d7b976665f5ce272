package svg

import (
	"cmp"
	"fmt"
	"math"
	"strconv"

	"github.com/parterre/parterre/actors/chart"
)

// The measures of title and legend, as multiples of the text size.
const (
	marginWidth = 1.6
	headHeight  = 5.2
	titleSize   = 1.6
	titleY      = 1.9 // below the image's top
	subtitleY   = 3.6

	legendY      = 2.2 // below the drawing
	lineHeight   = 1.8
	groupHeight  = 2   // from a group's last line to the next group
	signX        = 0.6 // within an entry
	signWidth    = 1.25
	labelX       = 1.6
	entryPadding = 3.2 // an entry's width without its text
)

// The widths of a seat's strokes, as multiples of the distance between two seats.
const (
	dotStroke     = 0.82
	squareStroke  = 0.7
	rimStroke     = 0.97
	holeStroke    = 0.46
	crossStroke   = 0.15
	blockedStroke = 0.1
)

// head returns the markup before the drawing: the image's size, its styles and signs, and its title.
func (c *canvas) head() []byte {
	h := canvas{doc: c.doc, state: c.state, layout: c.layout, colors: c.colors}
	b, size := &h.layout.bounds, c.textSize()
	b.top -= headHeight * size
	margin := marginWidth * size
	left, top := math.Floor(b.left-margin), math.Floor(b.top)
	width, height := math.Ceil(b.right+margin-left), math.Ceil(b.bottom+margin-top)
	h.put(`<svg xmlns="http://www.w3.org/2000/svg" role="img" viewBox="`, left, " ", top, " ", width, " ", height, "\">\n<title>")
	h.esc(h.title())
	h.WriteString("</title>\n")
	h.style()
	h.signs()
	h.put(`<rect x="`, left, `" y="`, top, `" width="`, width, `" height="`, height, "\" fill=\"#fff\"/>\n")
	middle := (b.left + b.right) / 2
	const usableShare = 0.95
	fit := func(most float64, s string) float64 { return min(most, usableShare*width/textWidth(s)) }
	h.text("ti", point{middle, b.top + titleY*size}, fit(titleSize*size, h.title()), 0, h.title())
	h.text("su", point{middle, b.top + subtitleY*size}, fit(size, h.subtitle()), 0, h.subtitle())
	return h.Bytes()
}

// textSize returns the size of a legend's letters. A large drawing has larger letters, so that they stay readable when
// it is shrunk.
func (c *canvas) textSize() float64 {
	b := &c.layout.bounds
	const (
		smallest       = 14
		lettersAcross  = 62
		weightOfHeight = 0.75
	)
	extent := max(b.right-b.left, weightOfHeight*(b.bottom-b.top))
	return max(smallest, extent/lettersAcross)
}

func (c *canvas) title() string { return cmp.Or(c.doc.Name, "Seating plan") }

func (c *canvas) subtitle() string {
	seats, whole, standing := c.doc.Seats(), 0, int64(0)
	for i := range c.doc.Tables {
		if t := &c.doc.Tables[i]; t.Book == chart.BookWhole {
			seats -= int(t.Seats)
			whole++
		}
	}
	for i := range c.doc.Areas {
		standing += c.doc.Areas[i].Capacity
	}
	s := thousands(int64(seats)) + " numbered seats"
	switch {
	case whole == 1:
		s += ", 1 table sold whole"
	case whole > 1:
		s += fmt.Sprintf(", %d tables sold whole", whole)
	}
	if standing > 0 {
		s += fmt.Sprintf(", %s standing places", thousands(standing))
	}
	if c.state != nil {
		s += fmt.Sprintf(". Event %s at revision %s", c.state.Event, thousands(int64(c.state.Revision)))
	}
	return s
}

// style gives every class its look. Colours of the document have been checked by color.
func (c *canvas) style() {
	p := c.layout.pitch
	c.WriteString("<style>\ntext{font-family:\"Helvetica Neue\",Helvetica,Arial,\"DejaVu Sans\",sans-serif;text-anchor:middle;fill:#222}\n" +
		".ti,.l{font-weight:bold}.su,.rl{fill:#555}.lg{text-anchor:start}.st{fill:#fff;letter-spacing:.08em}\n" +
		".bl{font-weight:bold;fill:#222;paint-order:stroke;stroke:#fff;stroke-opacity:.8;stroke-width:.2em}\n" +
		".shape{fill:#e4e1d9;stroke:#c4bfb2}.sec{fill:#f5f3ee;stroke:#d9d4c6}\n" +
		".stage{fill:#3b3b3b}.sq{stroke-linecap:square}.n{text-rendering:optimizeSpeed}\n")
	c.put(".sq{stroke-width:", squareStroke*p, "}.rim{stroke:#222;stroke-width:", rimStroke*p, "}",
		".in{stroke:#fff;stroke-width:", holeStroke*p, "}\n",
		".x{stroke:#333;stroke-width:", crossStroke*p, ";stroke-linecap:butt}",
		".b{stroke:#777;stroke-width:", blockedStroke*p, "}\n",
		".area{fill-opacity:.2}.whole{fill-opacity:.55}.top{fill-opacity:.12}\n")
	for i, color := range c.colors {
		c.put(".c", i, "{stroke:", color, "}.f", i, "{fill:", color, ";stroke:", color, "}.i", i, "{fill:", ink(color), "}\n")
	}
	c.WriteString("</style>\n")
}

// signs defines the symbols of a wheelchair and a person, for a seat ten units wide.
func (c *canvas) signs() {
	c.put(`<defs><g id="a" transform="scale(`, c.layout.pitch/10, `)" fill="none" stroke="#fff" stroke-width="3" stroke-linejoin="round">`,
		`<circle cx="0" cy="0" r="3.7" fill="#1b1b1b" stroke="none"/><g stroke-width=".75"><circle cx="-.5" cy="-2.6" r=".45" fill="#fff"/>`,
		`<path d="M-.5-1.8v2h1.9l1 2.2M-.5-.8h1.6"/><path d="M-1.3-.3a1.8 1.8 0 1 0 2.3 2.3"/></g></g>`,
		`<g id="k" transform="scale(`, c.layout.pitch/10, `)" fill="#1b1b1b" stroke="#fff" stroke-width=".4">`,
		`<circle cy="-1.4" r="1.3"/><path d="M-2.2 3a2.2 2.6 0 0 1 4.4 0z"/></g></defs>`, "\n")
}

// entry is one line of the legend.
type entry struct{ sign, text string }

func counted(sign, text string, n int64) entry { return entry{sign, text + " (" + thousands(n) + ")"} }

// legend explains colours and shapes below the drawing, and how many places there are of each.
func (c *canvas) legend() {
	size := c.textSize()
	b := &c.layout.bounds
	c.put(`<g class="legend">`, "\n")
	y := b.bottom + legendY*size
	for _, entries := range [][]entry{c.categoryEntries(), c.seatEntries(), c.stateEntries()} {
		if len(entries) > 0 {
			y = c.lines(entries, y, size)
		}
	}
	b.bottom = y - size
	c.WriteString("</g>\n")
}

// lines writes entries side by side, as many as fit.
func (c *canvas) lines(entries []entry, y, size float64) float64 {
	b := &c.layout.bounds
	x := b.left
	for _, e := range entries {
		width := size * (textWidth(e.text) + entryPadding)
		if x > b.left && x+width > b.right {
			x, y = b.left, y+lineHeight*size
		}
		c.sign(e.sign, point{x + signX*size, y}, size)
		c.text("lg", point{x + labelX*size, y}, size, 0, e.text)
		x += width
		b.right = max(b.right, x)
	}
	return y + groupHeight*size
}

// sign draws a legend's sign as a seat.
func (c *canvas) sign(kind string, p point, size float64) {
	f := signWidth * size / c.layout.pitch
	c.put(`<g transform="translate(`, p.x, " ", p.y, ") scale(")
	c.WriteString(strconv.FormatFloat(f, 'f', 3, 64))
	c.put(`)" fill="none" stroke-linecap="round" stroke-width="`, dotStroke*c.layout.pitch, `">`)
	gray := `<path stroke="#777" d="M0 0h0"/>`
	square := `<path stroke="#777" class="sq" d="M0 0h0"/>`
	_, cross, hollow := shapes(c.layout.pitch)
	switch kind {
	case "free":
		c.WriteString(gray)
	case "held":
		c.WriteString(gray + `<path class="in" d="M0 0h0"/>`)
	case "sold":
		c.put(`<path class="x" d="`, cross.alone(), `"/>`)
	case "blocked":
		c.put(`<path class="b" d="`, hollow.alone(), `"/>`)
	case "accessible":
		c.WriteString(square + `<use href="#a"/>`)
	case "companion":
		c.WriteString(square + `<use href="#k"/>`)
	case "restricted":
		c.WriteString(`<path class="rim" d="M0 0h0"/>` + gray)
	default:
		c.put(`<path class="`, kind, `" d="M0 0h0"/>`)
	}
	c.WriteString("</g>\n")
}

// categoryEntries returns the categories with the number of their numbered seats, chairs of whole tables, and standing
// places.
func (c *canvas) categoryEntries() (out []entry) {
	counts := make([]int64, len(c.colors))
	c.doc.EachSeat(func(_ *chart.Section, _ *chart.Row, s chart.Seat) { counts[c.number[s.Category]]++ })
	for i := range c.doc.Tables {
		counts[c.number[c.doc.Tables[i].Category]] += c.doc.Tables[i].Seats
	}
	for i := range c.doc.Areas {
		counts[c.number[c.doc.Areas[i].Category]] += c.doc.Areas[i].Capacity
	}
	for i := range c.doc.Categories {
		category := &c.doc.Categories[i]
		out = append(out, counted("c"+strconv.Itoa(i), cmp.Or(category.Name, category.Key), counts[i]))
	}
	return out
}

// seatEntries returns the properties that some seat has.
func (c *canvas) seatEntries() (out []entry) {
	var counts [3]int64
	c.doc.EachSeat(func(_ *chart.Section, _ *chart.Row, s chart.Seat) {
		for i, has := range [...]bool{s.Accessible, s.Companion, s.RestrictedView} {
			if has {
				counts[i]++
			}
		}
	})
	for i, e := range []entry{{"accessible", "Wheelchair place"}, {"companion", "Companion"}, {"restricted", "Restricted view"}} {
		if counts[i] > 0 {
			out = append(out, counted(e.sign, e.text, counts[i]))
		}
	}
	return out
}

// stateEntries returns the four states, with the number of numbered seats in each.
func (c *canvas) stateEntries() []entry {
	if c.state == nil {
		return nil
	}
	counts := make(map[byte]int64)
	for i := range len(c.state.Seats) {
		counts[c.state.Seats[i]]++
	}
	return []entry{
		counted("free", "Free", counts[free]),
		counted("held", "Held", counts[held]),
		counted("sold", "Sold", counts[sold]),
		counted("blocked", "Blocked", counts[blocked]),
	}
}
