package chart

import (
	"encoding/base64"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/actors/seatmap"
)

// Validate lists everything that breaks a rule, at most MaxProblems, in the order of the document; nil if nothing does.
// A document that breaks a limit of size gets no further checks.
func (d *Document) Validate() []Problem { return d.validate(func(name string) string { return name }) }

// validate validates the document. Two names count as equal if form makes them equal.
func (d *Document) validate(form func(string) string) []Problem {
	c := &checker{
		doc: d, form: form, categories: map[string]bool{}, floors: map[string]bool{},
		labels: map[string]bool{},
	}
	if c.sizes() {
		c.head()
		c.sections()
		c.areas()
		c.tables()
		c.shapes()
		c.images()
	}
	return c.list
}

// checker holds the state while one document is validated.
type checker struct {
	problems
	doc        *Document
	form       func(string) string // normalises names for the maps below
	path       []byte              // path to the element being checked, ending in a dot
	categories map[string]bool
	floors     map[string]bool
	labels     map[string]bool // seats, tables and areas share one name space
	label      []byte          // buffer for building labels
	outlined   int             // points of outlines so far
}

// add notes a problem with a field of the element that is checked.
func (c *checker) add(field, format string, args ...any) {
	c.problems.add(string(c.path)+field, format, args...)
}

// each checks the elements of a list, until there are too many problems.
func (c *checker) each(list string, n int, check func(i int)) {
	outer := len(c.path)
	for i := 0; i < n && !c.full(); i++ {
		c.path = append(append(c.path[:outer], list...), '[')
		c.path = append(strconv.AppendInt(c.path, int64(i), 10), "]."...)
		check(i)
	}
	c.path = c.path[:outer]
}

// sizes checks the limits of size, which all other checks rely on.
func (c *checker) sizes() bool {
	d, rows, seats := c.doc, 0, int64(0)
	for i := range d.Sections {
		rows += len(d.Sections[i].Rows)
	}
	c.size("categories", len(d.Categories), seatmap.MaxCategories, "categories")
	c.size("sections", len(d.Sections), seatmap.MaxSections, "sections")
	c.size("sections", rows, seatmap.MaxRows, "rows")
	c.size("areas", len(d.Areas), seatmap.MaxAreas, "areas")
	c.size("tables", len(d.Tables), seatmap.MaxTables, "tables")
	c.size("floors", len(d.Floors), MaxFloors, "floors")
	c.size("shapes", len(d.Shapes), MaxShapes, "shapes")
	c.size("images", len(d.Images), MaxImages, "images")
	c.each("sections", len(d.Sections), func(i int) {
		c.each("rows", len(d.Sections[i].Rows), func(j int) { seats += c.seatCount(&d.Sections[i].Rows[j].Seats) })
	})
	c.each("tables", len(d.Tables), func(i int) { seats += c.between("seats", d.Tables[i].Seats, 1, MaxTableSeats) })
	if len(c.list) == 0 && seats > seatmap.MaxSeats {
		c.add("sections", "the chart has %d seats, at most %d are possible", seats, seatmap.MaxSeats)
	}
	if len(c.list) == 0 && seats == 0 && len(d.Areas) == 0 {
		c.add("sections", "the chart has no seat, no table and no area")
	}
	return len(c.list) == 0
}

func (c *checker) size(field string, n, limit int, what string) {
	if n > limit {
		c.add(field, "the chart has %d %s, at most %d are possible", n, what, limit)
	}
}

func (c *checker) seatCount(seats *Seats) int64 {
	if seats.Run != nil {
		return c.between("seats.count", seats.Run.Count, 1, seatmap.MaxSeats)
	}
	if len(seats.List) == 0 {
		c.add("seats", "a row needs at least one seat")
	}
	return int64(len(seats.List))
}

// between checks a number and returns it, or 0 if it is out of bounds.
func (c *checker) between(field string, n, least, most int64) int64 {
	if n < least || n > most {
		c.add(field, "want a whole number from %d to %d", least, most)
		return 0
	}
	return n
}

func (c *checker) head() {
	d := c.doc
	c.name("name", d.Name, seatmap.MaxNameChars)
	if d.FocalPoint != nil {
		c.coordinate("focal_point.x", d.FocalPoint.X)
		c.coordinate("focal_point.y", d.FocalPoint.Y)
	}
	c.each("categories", len(d.Categories), func(i int) {
		category := &d.Categories[i]
		if c.key("key", category.Key, true) && c.categories[c.form(category.Key)] {
			c.add("key", "another category has the key %q", category.Key)
		}
		c.categories[c.form(category.Key)] = true
		c.name("name", category.Name, seatmap.MaxNameChars)
		c.translations(category.Translations)
		c.name("color", category.Color, MaxColorChars)
	})
	c.each("floors", len(d.Floors), func(i int) {
		floor := &d.Floors[i]
		if c.key("key", floor.Key, true) && c.floors[c.form(floor.Key)] {
			c.add("key", "another floor has the key %q", floor.Key)
		}
		c.floors[c.form(floor.Key)] = true
		c.name("name", floor.Name, seatmap.MaxNameChars)
		c.translations(floor.Translations)
	})
}

func (c *checker) sections() {
	keys := make(map[string]bool, len(c.doc.Sections))
	c.each("sections", len(c.doc.Sections), func(i int) {
		s := &c.doc.Sections[i]
		unique := c.form(s.Key)
		if unique == "" {
			unique = "\n" + s.Floor // each floor may have one section without a key
		}
		if c.key("key", s.Key, false) && keys[unique] {
			c.add("key", "another section has the key %q", s.Key)
		}
		keys[unique] = true
		c.name("name", s.Name, seatmap.MaxNameChars)
		c.translations(s.Translations)
		c.category(s.Category, false)
		c.floor(s.Floor)
		c.outline(s.Outline, false)
		c.each("rows", len(s.Rows), func(j int) { c.row(s, &s.Rows[j]) })
	})
}

func (c *checker) row(s *Section, r *Row) {
	c.key("key", r.Key, false)
	c.category(r.Category, false)
	c.rank(r.Rank)
	inherits := r.Category != "" || s.Category != ""
	if r.Seats.Run != nil {
		c.run(s, r, inherits)
		return
	}
	c.each("seats", len(r.Seats.List), func(i int) {
		seat := &r.Seats.List[i]
		if c.key("key", seat.Key, true) {
			c.seatLabel("key", s, r, seat.Key)
		}
		c.category(seat.Category, !inherits)
		c.coordinate("x", seat.X)
		c.coordinate("y", seat.Y)
		c.rank(seat.Rank)
	})
}

// run checks seats that are counted. Their coordinates lie between the first one's and the last one's.
func (c *checker) run(s *Section, r *Row, inherits bool) {
	run := r.Seats.Run
	if !inherits {
		c.add("category", "is needed here or in the section")
	}
	c.coordinate("seats.x", run.X)
	c.coordinate("seats.y", run.Y)
	c.coordinate("seats.dx", run.DX)
	c.coordinate("seats.dy", run.DY)
	last := r.Seats.At(r.Seats.Len() - 1)
	if !(math.Abs(last.X) <= MaxCoordinate) || !(math.Abs(last.Y) <= MaxCoordinate) {
		c.add("seats", "its last seat lies outside of ±%g", MaxCoordinate)
	}
	if run.First < 0 || run.First > MaxSeatNumber {
		c.add("seats.first", "want a whole number from 0 to %d", MaxSeatNumber)
		return
	}
	for i := 0; i < r.Seats.Len() && !c.full(); i++ {
		c.seatLabel("seats", s, r, r.Seats.At(i).Key)
	}
}

func (c *checker) seatLabel(field string, s *Section, r *Row, key string) {
	c.label = appendLabel(c.label[:0], s.Key, r.Key, key)
	label := string(c.label)
	if !seatmap.FitsChars(label, seatmap.MaxLabelChars) {
		c.add(field, "the label %s", tooLong(label, seatmap.MaxLabelChars))
		return
	}
	c.unique(field, label)
}

func (c *checker) areas() {
	c.each("areas", len(c.doc.Areas), func(i int) {
		a := &c.doc.Areas[i]
		if c.key("key", a.Key, true) {
			c.unique("key", a.Key)
		}
		c.name("name", a.Name, seatmap.MaxNameChars)
		c.translations(a.Translations)
		c.category(a.Category, true)
		c.between("capacity", a.Capacity, 1, seatmap.MaxAreaCapacity)
		c.coordinate("x", a.X)
		c.coordinate("y", a.Y)
		c.length("width", a.Width)
		c.length("height", a.Height)
		c.floor(a.Floor)
		c.outline(a.Outline, false)
	})
}

func (c *checker) tables() {
	c.each("tables", len(c.doc.Tables), func(i int) {
		t := &c.doc.Tables[i]
		if c.key("key", t.Key, true) {
			c.unique("key", t.Key)
			c.tableLabels(t)
		}
		c.name("name", t.Name, seatmap.MaxNameChars)
		c.category(t.Category, true)
		if t.Book != BookWhole && t.Book != BookSeat {
			c.add("book", "want %q or %q", BookWhole, BookSeat)
		}
		c.coordinate("x", t.X)
		c.coordinate("y", t.Y)
		c.rank(t.Rank)
		c.floor(t.Floor)
		c.outline(t.Outline, false)
		c.chairs(t)
	})
}

// chairs checks a table's chairs, which have their own positions if the table has an outline. A booth has no chairs.
func (c *checker) chairs(t *Table) {
	c.points("chairs", t.Chairs)
	n, shaped := int64(len(t.Chairs)), len(t.Outline) > 0
	if n > 0 && !shaped || shaped && n != t.Seats && (n > 0 || t.Book != BookWhole) {
		c.add("chairs", "want the place of each of the %d seats, if the table has an outline", t.Seats)
	}
}

func (c *checker) shapes() {
	c.each("shapes", len(c.doc.Shapes), func(i int) {
		s := &c.doc.Shapes[i]
		c.name("name", s.Name, seatmap.MaxNameChars)
		c.floor(s.Floor)
		c.outline(s.Outline, true)
	})
}

func (c *checker) images() {
	total := 0
	c.each("images", len(c.doc.Images), func(i int) {
		m := &c.doc.Images[i]
		total += len(m.Data)
		if total > MaxImageBytes {
			c.add("data", "the images have together more than %d KiB: make them smaller", MaxImageBytes>>10)
			return
		}
		if !isImage(m.Data) {
			c.add("data", "want data:image/png;base64,… (or jpeg, webp, svg+xml), not %q", cut(m.Data))
		}
		c.floor(m.Floor)
		c.coordinate("x", m.X)
		c.coordinate("y", m.Y)
		c.length("width", m.Width)
		c.length("height", m.Height)
	})
}

// isImage reports whether a text is the data URL of an image, and nothing else.
func isImage(url string) bool {
	media, data, _ := strings.Cut(url, ";base64,")
	_, err := base64.StdEncoding.DecodeString(data)
	known := []string{"data:image/png", "data:image/jpeg", "data:image/webp", "data:image/svg+xml"}
	return slices.Contains(known, media) && data != "" && err == nil && !strings.ContainsAny(data, "\r\n")
}

// tableLabels notes the labels of a table's seats. Their length grows with their number: the last is the longest.
func (c *checker) tableLabels(t *Table) {
	if t.Book != BookSeat {
		return
	}
	if !seatmap.FitsChars(string(appendTableLabel(c.label[:0], t.Key, int(t.Seats))), seatmap.MaxLabelChars) {
		c.add("key", "the labels of its seats are longer than %d characters", seatmap.MaxLabelChars)
		return
	}
	for n := 1; n <= int(t.Seats); n++ {
		c.unique("key", string(appendTableLabel(c.label[:0], t.Key, n)))
	}
}

func (c *checker) category(key string, needed bool) {
	switch {
	case key == "" && needed:
		c.add("category", "is needed")
	case key != "" && !c.categories[c.form(key)]:
		c.add("category", "there is no such category: %q", cut(key))
	}
}

func (c *checker) floor(key string) {
	if key != "" && !c.floors[c.form(key)] {
		c.add("floor", "there is no such floor: %q", cut(key))
	}
}

func (c *checker) outline(points []Point, needed bool) {
	if n := len(points); n < 3 && (n > 0 || needed) {
		c.add("outline", "want at least three points")
	}
	c.outlined += len(points)
	if c.outlined > MaxOutlinePoints {
		c.add("outline", "the chart has more than %d points of outlines", MaxOutlinePoints)
		return
	}
	c.points("outline", points)
}

func (c *checker) points(list string, points []Point) {
	c.each(list, len(points), func(i int) {
		c.coordinate("x", points[i].X)
		c.coordinate("y", points[i].Y)
	})
}

func (c *checker) rank(rank *uint32) {
	if rank != nil && *rank > MaxRank {
		c.add("rank", "want a whole number from 0 to %d", MaxRank)
	}
}

func (c *checker) coordinate(field string, v float64) {
	if !(math.Abs(v) <= MaxCoordinate) {
		c.add(field, "want a number from %g to %g", -MaxCoordinate, MaxCoordinate)
	}
}

func (c *checker) length(field string, v float64) {
	if !(v >= 0 && v <= MaxCoordinate) {
		c.add(field, "want a number from 0 to %g", MaxCoordinate)
	}
}

// maxQuoted is how many bytes of a document's text a problem quotes.
const maxQuoted = 64

// cut shortens a text that a problem quotes.
func cut(s string) string {
	if len(s) <= maxQuoted {
		return s
	}
	return strings.ToValidUTF8(s[:maxQuoted], "") + "…"
}
