package pretix

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/seatmap"
)

// reader holds the state while one seating plan is read.
type reader struct {
	doc      *chart.Document
	problems []chart.Problem
	notes    []Note
	guids    map[string]bool   // the seats' guids so far
	labels   map[string]string // the field of each seat, by its label
	known    map[string]bool   // names of categories
	keys     map[string]bool   // the sections' keys so far
	signs    []sign            // areas with a text
	noted    map[string]int    // notes, by their text
	bare     []string          // fields of seats without a category
	box      [4]float64        // left, top, right and bottom of all seats
	zones    []int             // the zone of each section in the document
	rows     [][]int           // of the sections' rows
	tables   []string          // fields of rows that became tables
	shapes   []string          // fields of areas that became shapes
}

// MaxBytes bounds a seating plan. A plan of 200,000 seats, as indented by pretix's editor, has 90 MB.
const MaxBytes = 128 << 20

// Options supply values that a seating plan may lack.
type Options struct {
	Focal *chart.Point // the focal point; nil = the area that is labelled as the stage
}

// Note describes a field that has no exact counterpart in a chart.
type Note struct {
	Field, Text string
	More        int // further fields with the same note
}

func (n Note) String() string {
	if n.More > 0 {
		return fmt.Sprintf("%s and %d more: %s", n.Field, n.More, n.Text)
	}
	return n.Field + ": " + n.Text
}

// Read turns a seating plan into a chart. The notes list the parts of the plan that the chart lacks. Errors:
// *chart.Invalid, ErrNoStage, chart.ErrTooLarge.
func Read(data []byte, o Options) (*chart.Document, []Note, error) {
	if len(data) > MaxBytes {
		return nil, nil, fmt.Errorf("%w: a seating plan has at most %d MiB", chart.ErrTooLarge, MaxBytes>>20)
	}
	r := &reader{
		doc: &chart.Document{}, guids: map[string]bool{}, labels: map[string]string{}, known: map[string]bool{},
		keys: map[string]bool{}, noted: map[string]int{}, box: [4]float64{math.Inf(1), math.Inf(1), math.Inf(-1), math.Inf(-1)},
	}
	r.read(data)
	if len(r.problems) > 0 {
		return nil, nil, &chart.Invalid{Problems: r.problems}
	}
	unknown := r.findFocal(o.Focal)
	for _, p := range r.doc.Validate() {
		r.problem(r.origin(p.Field), "%s", p.Reason)
	}
	if len(r.problems) > 0 {
		return nil, nil, &chart.Invalid{Problems: r.problems}
	}
	if unknown != nil {
		return nil, nil, unknown
	}
	return r.doc, r.notes, nil
}

func (r *reader) read(data []byte) {
	var p seatingPlan
	if !utf8.Valid(data) {
		r.problem("", "not UTF-8: save it in that encoding")
		return
	}
	if !r.decode("", data, &p) {
		return
	}
	if p.Zones == nil {
		r.problem("zones", "is needed: this is not a pretix seating plan")
		return
	}
	r.doc.Name = clean(p.Name)
	for i, raw := range p.Categories {
		var c category
		if r.decode(fmt.Sprintf("categories[%d]", i), raw, &c) {
			r.known[clean(c.Name)] = true
			r.doc.Categories = append(r.doc.Categories, chart.Category{Key: clean(c.Name), Name: clean(c.Name), Color: clean(c.Color)})
		}
	}
	for i, raw := range p.Zones {
		field := fmt.Sprintf("zones[%d]", i)
		var z zone
		if r.decode(field, raw, &z) {
			r.zone(i, field, &z)
		}
	}
	if len(r.bare) > 0 {
		r.problem(r.bare[0]+".category", "is needed (%d seats have none): give each seat one in pretix's editor",
			len(r.bare))
	}
}

// zone reads a zone's areas and rows into a section.
func (r *reader) zone(number int, field string, z *zone) {
	at := r.at(field, z.Position, position{})
	drawn := r.areas(field, z, at)
	s := chart.Section{Key: r.sectionKey(number, field, z), Name: clean(z.Name)}
	var rows []int
	for i, raw := range z.Rows {
		var in row
		path := fmt.Sprintf("%s.rows[%d]", field, i)
		if !r.decode(path, raw, &in) {
			continue
		}
		out, ok := r.row(path, s.Key, &in, at)
		if !ok {
			continue
		}
		if table, ok := drawn.about(s.Key, &out); ok {
			r.doc.Tables, r.tables = append(r.doc.Tables, table), append(r.tables, path)
			r.note(path, "its seats surround an area: it becomes the table %q, sold by seat", table.Key)
			continue
		}
		s.Rows = append(s.Rows, out)
		rows = append(rows, i)
	}
	for _, t := range drawn {
		if !t.used && t.fits() {
			r.doc.Shapes, r.shapes = append(r.doc.Shapes, t.shape), append(r.shapes, t.field)
		}
	}
	if len(s.Rows) > 0 {
		r.doc.Sections = append(r.doc.Sections, s)
		r.zones, r.rows = append(r.zones, number), append(r.rows, rows)
	}
}

// sectionKey returns a key that no other zone has.
func (r *reader) sectionKey(number int, field string, z *zone) string {
	key := clean(z.ZoneID)
	if key == "" {
		key = clean(z.Name)
	}
	if key == "" {
		key = fmt.Sprint(number + 1)
		r.note(field, "has neither zone_id nor name: its key is %q", key)
	}
	if r.keys[key] {
		first := key
		for n := 2; r.keys[key]; n++ {
			key = fmt.Sprintf("%s %d", first, n)
		}
		r.note(field, "another zone is also named %q: this zone gets the key %q", first, key)
	}
	r.keys[key] = true
	return key
}

// at adds a position to its parent's position.
func (r *reader) at(field string, p *position, in position) position {
	if p == nil {
		r.problem(field+".position", "is needed")
		return in
	}
	return position{tidy(in.X + p.X), tidy(in.Y + p.Y)}
}

func (r *reader) row(field, section string, in *row, zone position) (chart.Row, bool) {
	out := chart.Row{Key: clean(in.RowNumber)}
	at := zone
	if in.Position != nil { // rows of the first version of the format have none
		at = r.at(field, in.Position, zone)
	}
	for k, raw := range in.Seats {
		var s seat
		path := fmt.Sprintf("%s.seats[%d]", field, k)
		if !r.decode(path, raw, &s) {
			continue
		}
		p := r.at(path, s.Position, at)
		r.identity(path, section+"\x00"+out.Key+"\x00"+clean(s.SeatNumber), &s)
		r.box = [4]float64{min(r.box[0], p.X), min(r.box[1], p.Y), max(r.box[2], p.X), max(r.box[3], p.Y)}
		out.Seats.List = append(out.Seats.List, chart.Seat{Key: clean(s.SeatNumber), Category: clean(s.Category), X: p.X, Y: p.Y})
	}
	if in.RowLabel != "" {
		r.note(field, "its row_label is left out: the row is named by its row_number")
	}
	if len(in.Seats) == 0 {
		r.note(field, "has no seat and is left out")
	}
	out.ShareCategory()
	return out, len(out.Seats.List) > 0
}

// identity checks that a seat has a category and a name of its own: pretix distinguishes seats by seat_guid, a chart by
// zone, row and number, as people in the hall do.
func (r *reader) identity(field, label string, s *seat) {
	if s.SeatGUID == "" || r.guids[s.SeatGUID] {
		r.note(field, "has no seat_guid of its own, which a chart does not need")
	}
	r.guids[s.SeatGUID] = true
	if s.SeatLabel != "" || s.Direction != "" {
		r.note(field, "its seat_label and start_direction are left out: the seat is named by zone, row and number")
	}
	switch name := clean(s.Category); {
	case name == "":
		r.bare = append(r.bare, field)
	case !r.known[name]:
		r.problem(field+".category", "there is no category with the name %q", name)
	}
	switch other := r.labels[label]; {
	case clean(s.SeatNumber) == "":
		r.problem(field+".seat_number", "is needed")
	case other != "":
		r.problem(field+".seat_number", "%s has the same zone, row and number: give one of their rows another row_number", other)
	default:
		r.labels[label] = field
	}
}

// origin turns a path in the chart into one in the seating plan.
func (r *reader) origin(field string) string {
	var section, row, table, shape int
	out, rest := "", field
	if n, _ := fmt.Sscanf(field, "tables[%d]", &table); n == 1 {
		return r.tables[table]
	}
	if n, _ := fmt.Sscanf(field, "shapes[%d]", &shape); n == 1 {
		return r.shapes[shape]
	}
	n, _ := fmt.Sscanf(field, "sections[%d].rows[%d]", &section, &row)
	if n == 0 {
		return strings.Replace(field, "sections", "zones", 1)
	}
	name := ".zone_id"
	out, rest = fmt.Sprintf("zones[%d]", r.zones[section]), strings.TrimPrefix(rest, fmt.Sprintf("sections[%d]", section))
	if n == 2 {
		name = ".row_number"
		out, rest = fmt.Sprintf("%s.rows[%d]", out, r.rows[section][row]), strings.TrimPrefix(rest, fmt.Sprintf(".rows[%d]", row))
	}
	if strings.HasPrefix(rest, ".seats[") {
		name = ".seat_number"
	}
	if before, ok := strings.CutSuffix(rest, ".key"); ok {
		rest = before + name
	}
	return out + rest
}

// clean converts a text for use in a chart. It drops control characters and surrounding spaces. It also composes
// letters, since a letter that some systems write as two characters would give a different label.
func clean(s string) string {
	return chart.Printable(strings.TrimSpace(chart.Tidy(norm.NFC.String(s))))
}

// drawing is an area as a shape, which may be a table's top.
type drawing struct {
	position
	half  float64 // half of its shorter side
	round bool
	shape chart.Shape
	field string
	used  bool // it serves as a table's top
}

type drawings []*drawing

// How far from a table's edge its seats' middles may be, in halves of its shorter side and in the plan's pixels.
const (
	insideEdge    = 0.3
	beyondEdge    = 0.6
	beyondEdgePix = 35
)

// areas reads a zone's areas: one may be the stage, and round ones may be tables.
func (r *reader) areas(field string, z *zone, at position) (out drawings) {
	for i, raw := range z.Areas {
		var a area
		path := fmt.Sprintf("%s.areas[%d]", field, i)
		if !r.decode(path, raw, &a) {
			continue
		}
		middle, text := a.middle(), clean(a.words())
		s := sign{position{tidy(at.X + middle.X), tidy(at.Y + middle.Y)}, path, text, stageText().MatchString(letters(text))}
		if text != "" {
			r.signs = append(r.signs, s)
		}
		d := &drawing{position: s.position, field: path, shape: chart.Shape{Name: text, Stage: s.stage}}
		d.half, d.round = a.size()
		for _, p := range a.outline() {
			d.shape.Outline = append(d.shape.Outline, chart.Point{X: tidy(at.X + p.X), Y: tidy(at.Y + p.Y)})
		}
		out = append(out, d)
		if len(d.shape.Outline) == 0 && !s.stage {
			r.note(path, "is a text and is left out: a chart labels its rows and sections itself")
		}
	}
	return out
}

// fits reports whether a shape can be drawn. A shape that cannot be drawn is no reason to refuse a plan.
func (d *drawing) fits() bool {
	if !seatmap.FitsChars(d.shape.Name, seatmap.MaxNameChars) {
		d.shape.Name = ""
	}
	return len(d.shape.Outline) >= 3 && !slices.ContainsFunc(d.shape.Outline, func(p chart.Point) bool {
		return max(math.Abs(p.X), math.Abs(p.Y)) > chart.MaxCoordinate
	})
}

// about converts a row whose seats surround one area into a table, if that keeps every label: seats numbered 1, 2, … in
// their order, and of one category.
func (all drawings) about(section string, r *chart.Row) (chart.Table, bool) {
	seats := r.Seats.List
	if len(seats) < 2 || len(seats) > chart.MaxTableSeats || r.Category == "" || r.Key == "" {
		return chart.Table{}, false
	}
	for i := range seats {
		if seats[i].Key != fmt.Sprint(i+1) {
			return chart.Table{}, false
		}
	}
	for _, d := range all {
		if d.shape.Stage || len(d.shape.Outline) < 3 || !d.isAmid(seats) {
			continue
		}
		d.used = true
		table := chart.Table{
			Key: section + "-" + r.Key, Name: r.Key, Category: r.Category, Seats: int64(len(seats)), Book: chart.BookSeat,
			X: d.X, Y: d.Y,
		}
		if !d.round {
			table.Outline = d.shape.Outline
			for _, seat := range seats {
				table.Chairs = append(table.Chairs, chart.Point{X: seat.X, Y: seat.Y})
			}
		}
		return table, true
	}
	return chart.Table{}, false
}

// isAmid reports whether the seats surround a shape. Seats only in front of it (a front row) or inside it (a box) do
// not.
func (d *drawing) isAmid(seats []chart.Seat) bool {
	far := max(beyondEdge*d.half, beyondEdgePix)
	left, top, right, bottom := math.Inf(1), math.Inf(1), math.Inf(-1), math.Inf(-1)
	for _, s := range seats {
		if away := d.distance(s.X, s.Y); away < -insideEdge*d.half || away > far {
			return false
		}
		left, top, right, bottom = min(left, s.X), min(top, s.Y), max(right, s.X), max(bottom, s.Y)
	}
	return d.X > left-d.half && d.X < right+d.half && d.Y > top-d.half && d.Y < bottom+d.half
}

// distance returns how far a point is from a shape's edge; below 0 it is inside.
func (d *drawing) distance(x, y float64) float64 {
	nearest, inside := math.Inf(1), false
	for i, a := range d.shape.Outline {
		b := d.shape.Outline[(i+1)%len(d.shape.Outline)]
		dx, dy := b.X-a.X, b.Y-a.Y
		along := 0.0
		if length := dx*dx + dy*dy; length > 0 {
			along = min(max(((x-a.X)*dx+(y-a.Y)*dy)/length, 0), 1)
		}
		nearest = min(nearest, math.Hypot(a.X+along*dx-x, a.Y+along*dy-y))
		if (a.Y > y) != (b.Y > y) && x < a.X+(y-a.Y)/dy*dx {
			inside = !inside
		}
	}
	if inside {
		return -nearest
	}
	return nearest
}
