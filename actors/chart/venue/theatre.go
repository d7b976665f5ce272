package venue

import (
	"fmt"
	"math"
	"strings"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/seatmap"
)

// The theatre, in metres.
const (
	theatreAisle = 1.2
	bayWidth     = 13.0 // approximate width from aisle to aisle
	crossAisle   = 1.8  // extra depth between front and rear stalls
	balconyGap   = 3.2  // extra depth in front of a balcony
	stallsRows   = 16   // most rows between two cross aisles
	balconyRows  = 12
)

// hall is a theatre's shape. All rows are arcs about one centre behind the stage.
type hall struct {
	*plan
	seats     int     // number of seats in its blocks
	radius    float64 // radius of the first row
	centre    float64 // y of the arcs' centre
	spread    float64 // half the angle of the stalls at width 1
	balconies int
	boxFront  int // seats in a box's front row
}

func (p *plan) theatre() {
	p.name = p.pick("Grand", "Royal", "City", "Old", "New", "Lyric") + " " + p.pick("Theatre", "Playhouse", "Opera House")
	p.name += fmt.Sprintf(" (%d seats)", p.seats)
	p.pitch, p.depth = float64(p.between(54, 57))/100, float64(p.between(92, 100))/100
	p.prices = newPrices([4]string{"Premium", "First", "Second", "Third"}, [4]int{14, 26, 30, 30},
		chart.Category{Key: "B", Name: "Boxes", Color: "#0072B2"}, chart.Category{Key: "T", Name: "Cabaret tables", Color: "#CC79A7"})
	h := &hall{plan: p, balconies: 2, seats: p.seats}
	switch {
	case p.seats < 300:
		h.balconies = 0
	case p.seats < 900:
		h.balconies = 1
	}
	stalls := float64(p.seats) * []float64{1, 0.7, 0.55}[h.balconies]
	h.spread = float64(p.between(27, 32)) * math.Pi / 180
	h.radius = max(9, float64(p.between(70, 78))/100*math.Sqrt(stalls))
	h.cabaret()
	h.boxFront = p.between(2, 3)
	p.blocks = fit(h.seats, 4, h.design)
}

func (h *hall) design(rows int, width float64) []block {
	spread := h.spread * (0.35 + 0.65*width)
	radius, boxes := h.radius, h.boxes(spread)
	var blocks []block
	for tier, f := range h.floors(rows) {
		radius += f.before
		if f.before == balconyGap {
			spread = min(spread*1.04, math.Pi/2.2)
		}
		bays := h.bays(radius, spread, f.rows)
		blocks = append(blocks, h.fill(f, tier, bays)...)
		radius += float64(f.rows) * h.depth
	}
	return append(blocks, boxes...)
}

// bays splits a floor by radial aisles; the middle bay is a third wider.
func (h *hall) bays(radius, spread float64, rows int) []bay {
	width := 2 * spread * (radius + float64(rows)*h.depth/2)
	n := 2
	if width > 13 {
		n = max(3, int(math.Ceil(width/bayWidth))/2*2+1)
	}
	weights := float64(n)
	if n > 2 {
		weights += 1.0 / 3
	}
	bays := make([]bay, n)
	from := math.Pi/2 + spread
	for i := range bays {
		share := 2 * spread / weights
		if n > 2 && i == n/2 {
			share *= 4.0 / 3
		}
		aisle := theatreAisle
		if i == 0 || i == n-1 {
			aisle /= 2 // the wall is on the other side
		}
		bays[i] = bay{curved: true, y: h.centre, angle: from - share/2, half: share / 2, radius: radius, aisle: aisle}
		from -= share
	}
	return bays
}

// floor is a range of rows without a cross aisle.
type floor struct {
	name, key string
	rows      int
	before    float64 // metres of free floor in front of it
	letters   int     // of its first row
	stalls    bool
	last      bool // it is the last part of the stalls or of a balcony
}

// floors shares rows among stalls and balconies and splits them at cross aisles.
func (h *hall) floors(rows int) (out []floor) {
	shares := [][]int{{100}, {72, 28}, {60, 23, 17}}[h.balconies]
	left := rows
	for i, share := range shares {
		n := max(2, rows*share/100)
		if i == len(shares)-1 {
			n = max(1, left)
		}
		left -= n
		most := balconyRows
		if i == 0 {
			most = stallsRows
		}
		parts := (n + most - 1) / most
		for k := range parts {
			f := floor{rows: (k+1)*n/parts - k*n/parts, letters: k * n / parts, before: crossAisle, stalls: i == 0, last: k == parts-1}
			f.name, f.key = floorName(i, k)
			switch {
			case i == 0 && k == 0:
				f.before = 0
			case k == 0:
				f.before = balconyGap
			}
			out = append(out, f)
		}
	}
	return out
}

func floorName(level, part int) (name, key string) {
	name, key = []string{"Stalls", "Circle", "Balcony"}[level], []string{"S", "C", "B"}[level]
	switch {
	case part == 1:
		return "Rear " + strings.ToLower(name), "R" + key
	case part > 1:
		return fmt.Sprintf("%s %d", name, part+1), fmt.Sprintf("%d%s", part+1, key)
	}
	return name, key
}

// fill makes a section of each bay of the stalls, and one of all bays of a balcony that is not too wide.
func (h *hall) fill(f floor, tier int, bays []bay) []block {
	groups := make([][]bay, 0, len(bays))
	if !f.stalls && len(bays) <= 7 {
		groups = append(groups, bays)
	} else {
		for i := range bays {
			groups = append(groups, bays[i:i+1])
		}
	}
	blocks := make([]block, len(groups))
	for i, group := range groups {
		b := &blocks[i]
		*b = block{key: f.key, name: f.name, tier: tier}
		if len(groups) > 1 {
			code, words := bayName(i, len(groups))
			b.key, b.name = f.key+code, f.name+" "+words
		}
		for n := range f.rows {
			r := row{
				key: letters(f.letters + n), offset: float64(n) * h.depth,
				stepFree: f.stalls && (n == 0 || n == f.rows-1) || !f.stalls && n == f.rows-1,
				pillar:   f.stalls && f.last && h.balconies > 0 && n >= f.rows-3 && len(group) == 1,
			}
			for _, l := range group {
				r.strips = append(r.strips, fillStrip(l, r.offset, h.pitch, 0))
			}
			b.rows = append(b.rows, r)
		}
	}
	return blocks
}

func bayName(i, n int) (code, words string) {
	switch {
	case n == 2:
		return "LR"[i : i+1], []string{"left", "right"}[i]
	case n == 3:
		return "LCR"[i : i+1], []string{"left", "centre", "right"}[i]
	}
	return fmt.Sprint(i + 1), fmt.Sprint(i + 1)
}

// letters names a row as theatres do: A to Z without I and O, which look like numbers, then AA, BB and so on.
func letters(i int) string {
	const alphabet = "ABCDEFGHJKLMNPQRSTUVWXYZ"
	return strings.Repeat(alphabet[i%len(alphabet):i%len(alphabet)+1], i/len(alphabet)+1)
}

// Cabaret tables and boxes, in metres.
const (
	tablePitch   = 2.8
	beforeTables = 2.6 // distance from the stage to the tables
	behindTables = 2.2 // distance from the tables to the first row
	besideStage  = 2.0 // from the stage's front edge, where the arc of tables bends towards it
	maxTables    = 40
	boxPitch     = 3.0
	maxBoxes     = 8   // on each side
	wallGap      = 1.6 // between stalls and boxes
)

// cabaret puts tables between stage and stalls, every third one sold by seat, and settles where the arcs' centre is.
func (h *hall) cabaret() {
	rows := 2
	if h.seats < 600 {
		rows = 1
	}
	h.centre = beforeTables + float64(rows-1)*tablePitch + behindTables - h.radius
	chairs := seatmap.MaxSeats - h.seats // chairs that remain for the tables sold whole
	for i := range rows {
		radius := h.radius - behindTables - float64(rows-1-i)*tablePitch
		n := min(maxTables/2, int(2*h.spread*0.8*radius/tablePitch))
		for k := range n {
			angle := math.Pi/2 - (float64(k)-float64(n-1)/2)*tablePitch/radius
			sin, cos := math.Sincos(angle)
			t := chart.Table{
				Key: fmt.Sprintf("T%d", len(h.tables)+1), Category: "T", Book: chart.BookWhole, Seats: 4 + 2*int64(i),
				X: cm(float64(radius * cos)), Y: cm(h.centre + float64(radius*sin)),
			}
			if t.Y < cm(besideStage) {
				continue
			}
			if (i+k)%3 == 0 {
				t.Book, t.Seats = chart.BookSeat, 4
				h.seats -= int(t.Seats)
			} else {
				chairs -= int(t.Seats)
				if chairs < 0 {
					return
				}
			}
			h.tables = append(h.tables, t)
		}
	}
}

// boxes places boxes on both walls beside the stalls. Each has a front row, and a row of two with a worse view.
func (h *hall) boxes(spread float64) (out []block) {
	if h.balconies == 0 {
		return nil
	}
	n := min(maxBoxes, 2+h.seats/500)
	for side, name := range []string{"left", "right"} {
		turn := spread + wallGap/h.radius
		if side == 1 {
			turn = -turn
		}
		for i := range n {
			radius := h.radius + 1 + boxPitch*float64(i)
			b := block{
				key: fmt.Sprintf("B%c%d", "LR"[side], i+1), name: fmt.Sprintf("Box %s %d", name, i+1), category: "B", fixed: true,
			}
			for line, seats := range []int{h.boxFront, 2} {
				b.rows = append(b.rows, h.boxRow(line, seats, radius, math.Pi/2+turn))
			}
			b.rows[1].pillar = true
			out = append(out, b)
		}
	}
	return out
}

// boxRow returns a row along the wall, which goes outwards from the arcs' centre.
func (h *hall) boxRow(line, seats int, radius, angle float64) row {
	sin, cos := math.Sincos(angle)
	out := angle + math.Pi/2 // away from the hall
	if cos > 0 {
		out = angle - math.Pi/2
	}
	wall := bay{
		x: float64(radius*cos) + 0.6*math.Cos(out), y: h.centre + float64(radius*sin) + 0.6*math.Sin(out), angle: out, half: boxPitch / 2,
	}
	return row{key: fmt.Sprint(line + 1), offset: 0.9 * float64(line), strips: []strip{{bay: wall, left: seats}}}
}
