package svg

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/actors/chart"
)

// floor is a level of the venue. A chart without floors has one.
type floor struct {
	key, name string
	moved     point // offset from its position in the drawing, in drawing units
	focal     point
	stage     stage // generated if the chart draws no stage
	bounds    box
}

func floorsOf(d *chart.Document) (floors []floor, number map[string]int) {
	number = map[string]int{}
	for i, f := range d.Floors {
		number[f.Key] = i
		floors = append(floors, floor{key: f.Key, name: cmp.Or(f.Name, f.Key)})
	}
	if len(floors) == 0 {
		floors = make([]floor, 1)
	}
	return floors, number
}

// eachOutline calls visit for the outline of everything that has one, and for its floor.
func eachOutline(d *chart.Document, visit func(floor string, outline []chart.Point)) {
	for i := range d.Sections {
		visit(d.Sections[i].Floor, d.Sections[i].Outline)
	}
	for i := range d.Tables {
		visit(d.Tables[i].Floor, d.Tables[i].Outline)
	}
	for i := range d.Areas {
		visit(d.Areas[i].Floor, areaOutline(&d.Areas[i]))
	}
	for i := range d.Shapes {
		visit(d.Shapes[i].Floor, d.Shapes[i].Outline)
	}
	for i := range d.Images {
		m := &d.Images[i]
		visit(m.Floor, corners(m.X, m.Y, m.Width, m.Height))
	}
}

// areaOutline returns an area's outline, or nil if the chart gives no position.
func areaOutline(a *chart.Area) []chart.Point {
	if len(a.Outline) == 0 && a.Width > 0 && a.Height > 0 {
		return corners(a.X, a.Y, a.Width, a.Height)
	}
	return a.Outline
}

func corners(x, y, width, height float64) []chart.Point {
	return []chart.Point{{X: x, Y: y}, {X: x + width, Y: y}, {X: x + width, Y: y + height}, {X: x, Y: y + height}}
}

// separate moves floors apart: a drawing may have them over each other, as they are in the venue. They stand in their
// order, the first one next to the stage, with room for their names. It reports whether it has moved any.
func (l *layout) separate(d *chart.Document) (moved bool) {
	boxes := l.reaches(d)
	width, height := 0.0, 0.0
	for _, b := range boxes {
		if !b.isEmpty() {
			width, height = max(width, b.right-b.left), height+b.bottom-b.top
		}
	}
	if len(boxes) < 2 || boxes[0].isEmpty() {
		return false
	}
	l.heading = max(width, height) / 18
	first, last, gap := boxes[0], boxes[0], 2*l.pitch+1.3*l.heading
	up := d.FocalPoint != nil && d.FocalPoint.Y > first.middle().y
	for i, b := range boxes[1:] {
		if b.isEmpty() {
			continue
		}
		move := point{0, last.bottom + gap - b.top}
		if b.left > first.right || b.right < first.left {
			move.x = first.middle().x - b.middle().x // it was drawn beside the first
		}
		if up {
			move.y = last.top - gap - b.bottom
		}
		last = box{b.left + move.x, b.top + move.y, b.right + move.x, b.bottom + move.y}
		l.floors[i+1].moved, moved = move, true
	}
	return moved
}

// reaches returns the bounding box of each floor, as the drawing has it.
func (l *layout) reaches(d *chart.Document) []box {
	boxes := make([]box, len(l.floors))
	for i := range boxes {
		boxes[i] = emptyBox()
	}
	add := func(floor string, x, y float64) { boxes[l.number[floor]].add(point{x, y}, 0) }
	d.EachSeat(func(s *chart.Section, _ *chart.Row, seat chart.Seat) { add(s.Floor, seat.X, seat.Y) })
	for i := range d.Tables {
		add(d.Tables[i].Floor, d.Tables[i].X, d.Tables[i].Y)
	}
	eachOutline(d, func(floor string, outline []chart.Point) {
		for _, p := range outline {
			add(floor, p.X, p.Y)
		}
	})
	return boxes
}

// at returns where a point of the drawing is in the image.
func (l *layout) at(floor string, p chart.Point) point {
	moved := l.floors[l.number[floor]].moved
	return point{(p.X + moved.x) * l.factor, (p.Y + moved.y) * l.factor}
}

func (l *layout) outline(floor string, points []chart.Point) []point {
	out := make([]point, len(points))
	for i, p := range points {
		out[i] = l.at(floor, p)
	}
	return out
}

// finishFloors finds the focal point, the stage and the bounds of each floor.
func (l *layout) finishFloors(d *chart.Document) {
	drawn := slices.ContainsFunc(d.Shapes, func(s chart.Shape) bool { return s.Stage })
	for i := range l.floors {
		f := &l.floors[i]
		part := l.part(d, f)
		f.bounds = part.bounds
		if f.bounds.isEmpty() {
			continue
		}
		if d.FocalPoint != nil {
			f.focal = l.at(f.key, *d.FocalPoint)
			part.focal = f.focal
			// A stage at the end of the hall is drawn once: only the first floor is next to it.
			if s := part.stage(); !drawn && (s.radius > 0 || i == 0 && !l.isOver(d, f, &s)) {
				f.stage = s
			}
		}
		if f.stage.half > 0 {
			for _, p := range f.stage.corners() {
				f.bounds.add(p, l.pitch)
			}
		}
		f.bounds.top -= l.heading * l.factor
		l.bounds.include([]point{{f.bounds.left, f.bounds.top}, {f.bounds.right, f.bounds.bottom}})
	}
	for i := range l.floors {
		if f := &l.floors[i]; f.bounds.isEmpty() {
			f.bounds = l.bounds // the floor is still empty
		}
	}
}

// has reports whether the floor key means f. An empty key means the first floor.
func (l *layout) has(f *floor, key string) bool { return &l.floors[l.number[key]] == f }

// isOver reports whether a stage would lie on a section of its floor.
func (l *layout) isOver(d *chart.Document, f *floor, s *stage) bool {
	edge := s.corners()
	b := boxOf(edge[:])
	return slices.ContainsFunc(d.Sections, func(section chart.Section) bool {
		o := boxOf(l.outline(section.Floor, section.Outline))
		return l.has(f, section.Floor) && o.left < b.right && o.right > b.left && o.top < b.bottom && o.bottom > b.top
	})
}

// part returns the layout of the objects on one floor.
func (l *layout) part(d *chart.Document, f *floor) *layout {
	if len(l.floors) == 1 {
		return &layout{seats: l.seats, tables: l.tables, areas: l.areas, pitch: l.pitch, bounds: l.bounds}
	}
	p, at := &layout{pitch: l.pitch, bounds: emptyBox()}, 0
	d.EachSeat(func(s *chart.Section, _ *chart.Row, _ chart.Seat) {
		if l.has(f, s.Floor) {
			p.seats = append(p.seats, l.seats[at])
			p.bounds.add(l.seats[at], l.pitch)
		}
		at++
	})
	for i, middle := range l.tables {
		if l.has(f, d.Tables[i].Floor) {
			p.tables = append(p.tables, middle)
			p.bounds.add(middle, l.ring(d.Tables[i].Seats)+l.pitch)
		}
	}
	for i, b := range l.areas {
		if l.has(f, d.Areas[i].Floor) {
			p.areas = append(p.areas, b)
			p.bounds.include([]point{{b.left, b.top}, {b.right, b.bottom}})
		}
	}
	eachOutline(d, func(floor string, outline []chart.Point) {
		if l.has(f, floor) {
			p.bounds.include(l.outline(floor, outline))
		}
	})
	return p
}
