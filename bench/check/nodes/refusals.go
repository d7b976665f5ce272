package nodes

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// refusals checks the refusals of one event.
type refusals struct {
	*event
	blocked map[uint32]int64 // blocked places, as the nodes show them after the load
	excused map[uint32]bool  // seats whose only possible owner is a best-available request of unknown outcome
	seats   *steps           // seats that may have had owners
	areas   []*steps         // the same for each area
}

// checkRefusals looks for refusals of places that were free throughout the request.
func (e *event) checkRefusals(blocked []history.Place) {
	c := &refusals{
		event: e, blocked: map[uint32]int64{}, excused: map[uint32]bool{},
		areas: make([]*steps, len(e.chart.Areas)),
	}
	for _, p := range blocked {
		c.blocked[p.Number] = int64(p.Quantity)
	}
	checked, keyless, unasked, narrowed := 0, 0, 0, 0
	slices.SortStableFunc(e.refusals, func(a, b refusal) int { return cmp.Compare(a.returned, b.returned) }) // see excuse
	for i := range e.refusals {
		r := &e.refusals[i]
		switch {
		case r.flags&history.FlagKeyless != 0:
			keyless++
			continue
		case r.code == history.CodeSeatUnavailable:
			c.seatsTaken(r)
		case !r.named.isEmpty():
			if !c.areasTaken(r) {
				unasked++
				continue
			}
		case r.wanted == 0:
			unasked++
			continue
		case r.flags&(history.FlagNarrowed|history.FlagTogether) != 0:
			narrowed++
			continue
		default:
			c.bestTaken(r)
		}
		checked++
	}
	e.result.Checked(rules.FreeSeats, checked)
	e.result.Skipped(rules.FreeSeats, keyless, "a request without a key may be refused by a view that is a moment old")
	e.result.Skipped(rules.FreeSeats, unasked, "the history does not say what was asked for")
	e.result.Skipped(rules.FreeSeats, narrowed,
		"requests for neighbours, or bound to categories, sections or prices, are not checked by counts")
}

// seatsTaken checks a refusal that names seats or tables.
func (c *refusals) seatsTaken(r *refusal) {
	if r.named.isEmpty() {
		c.broken(rules.FreeSeats, "a request at %s was refused as seat_unavailable, and no seat was named",
			history.Moment(r.called))
	}
	for _, p := range c.in(r.named) {
		switch {
		case int(p.Number) >= c.chart.Slots():
			c.broken(rules.FreeSeats, "a refusal at %s names a seat that the chart does not have", history.Moment(r.called))
		case !c.possiblyTaken(p.Number, r):
			c.brokenIfAlone(rules.FreeSeats,
				"%s was refused to a request from %s to %s, and nobody can have owned it then",
				c.chart.Label(p.Number), history.Moment(r.called), history.Moment(r.returned))
		}
	}
}

func (c *refusals) possiblyTaken(number uint32, r *refusal) bool {
	for _, o := range c.of(number) {
		if o.possFrom > r.returned {
			break // they are in the order of possFrom
		}
		if o.possible(r.called, r.returned) {
			return true
		}
	}
	return c.blocked[number] > 0 || c.excuse(number, r)
}

// excuse reports whether a best-available request of unknown outcome may own the seat. Together such requests own no
// more seats than they asked for. Refusals must come in time order, so that later requests do not use up the excuses of
// earlier ones.
func (c *refusals) excuse(number uint32, r *refusal) bool {
	wanted := c.openSeats(r.returned)
	if wanted == 0 || int(number) >= len(c.chart.Seats) {
		return false
	}
	c.excused[number] = true
	return len(c.excused) <= wanted
}

// openSeats returns how many seats best-available requests of unknown outcome may have at a moment.
func (e *event) openSeats(at int64) (n int) {
	for _, q := range e.open {
		if q.called <= at {
			n += int(q.wanted)
		}
	}
	return n
}

// areasTaken checks a refusal that names areas: there must have been a moment with fewer places left than asked for.
func (c *refusals) areasTaken(r *refusal) (checked bool) {
	for _, p := range c.in(r.named) {
		i := int(p.Number) - c.chart.Slots()
		if i < 0 || i >= len(c.areas) {
			c.broken(rules.FreeSeats, "a refusal at %s names an area that the chart does not have", history.Moment(r.called))
			checked = true
			continue
		}
		asked := c.askedOf(r, func(number uint32) bool { return number == p.Number })
		if asked == 0 {
			continue
		}
		checked = true
		capacity := int64(c.chart.Areas[i].Capacity)
		owned := c.areaSteps(i).mostIn(r.called, r.returned) + c.blocked[p.Number]
		if owned+asked <= capacity {
			c.brokenIfAlone(rules.FreeSeats,
				"%d places of %s were refused to a request from %s to %s, when at most %d of %d can have had owners",
				asked, c.chart.Areas[i].Key, history.Moment(r.called), history.Moment(r.returned), owned, capacity)
		}
	}
	return checked
}

// askedOf returns how many places a request asked for among the numbers that pick selects.
func (c *refusals) askedOf(r *refusal, pick func(number uint32) bool) (quantity int64) {
	for _, p := range c.in(r.asked) {
		if pick(p.Number) {
			quantity += int64(p.Quantity)
		}
	}
	return quantity
}

// bestTaken checks a request for a number of seats anywhere, neighbours or not: it is refused only when fewer are free.
func (c *refusals) bestTaken(r *refusal) {
	seats := int64(len(c.chart.Seats))
	owned := c.seatSteps().mostIn(r.called, r.returned)
	// With tables or areas, those are decided first and named.
	wanted := int64(r.wanted) + c.askedOf(r, func(number uint32) bool { return int64(number) < seats })
	if owned+wanted <= seats {
		c.brokenIfAlone(rules.FreeSeats,
			"a request for the best %d seats from %s to %s was refused, when at most %d of %d can have had owners",
			wanted, history.Moment(r.called), history.Moment(r.returned), owned, seats)
	}
}

// seatSteps counts seats that may have had owners: each once, however many reservations may have it.
func (c *refusals) seatSteps() *steps {
	if c.seats != nil {
		return c.seats
	}
	c.seats = &steps{}
	for n := range c.chart.Seats {
		list := c.of(uint32(n))
		for i := 0; i < len(list); {
			from, to := list[i].possFrom, list[i].possTo
			for i++; i < len(list) && list[i].possFrom <= to; i++ {
				to = max(to, list[i].possTo)
			}
			c.seats.add(from, after(to), 1)
		}
	}
	for number := range c.blocked {
		if int(number) < len(c.chart.Seats) {
			c.seats.add(0, forever, 1)
		}
	}
	for _, q := range c.open {
		c.seats.add(q.called, forever, int64(q.wanted))
	}
	c.seats.build()
	return c.seats
}

func (c *refusals) areaSteps(i int) *steps {
	if c.areas[i] == nil {
		s := &steps{}
		for _, o := range c.of(uint32(c.chart.Slots() + i)) {
			s.add(o.possFrom, after(o.possTo), int64(o.quantity))
		}
		s.build()
		c.areas[i] = s
	}
	return c.areas[i]
}

// after converts the end of a closed interval to the end of a half-open one.
func after(t int64) int64 {
	if t == forever {
		return forever
	}
	return t + 1
}
