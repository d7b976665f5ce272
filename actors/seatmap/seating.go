package seatmap

import (
	"math/bits"

	"github.com/parterre/parterre/actors/feature"
)

// This file keeps the index with which best available (choose.go) finds seats quickly. A seating has a bitmap and
// counts of the free seats, which are always up to date: Map.setSlot calls change for each seat that becomes free or
// taken. It also has two classes of search trees (seatclass.go), one for the ordinary seats and one for all seats.
// Ordinary seats are neither accessible nor companion seats.
//
// s.l is the chart's layout (layout.go). It calls a row a line. A bank is a line's seats of one category, and a cell is
// a category within a section. Bitmaps have 64 seats or rows in a word: i>>6 is the word, and i&63 the bit. So seat 70
// of a row is bit 6 of the row's second word.

// seating is the state of best available for one event: the free seats, and trees over the best blocks. It is derived
// from the slots at the event's first best-available request, and is in no snapshot or hash. A request always gets the
// seats with the best score, no matter when or how often seating was built, so all replicas decide alike. An event
// without such requests has no seating. Requests that name allotments have seatings of their own (seatings.go).
type seating struct {
	plan           *Plan
	l              *layout
	free           []uint64    // a bit for each free seat; each row begins at its line.word
	open           []uint64    // a bit for each line that has a free seat
	counts         [][2]uint32 // free seats by cell, and then by ordinaryCount or specialCount
	totals         [][2]uint32 // the same by category
	refusesOrphans bool        // the event's orphan rule is OrphansRefuse: trees hold only the blocks that it allows
	newOrphanRules bool        // the orphan rules are those of feature.OrphanRules, and not the earlier ones
	classes        [2]*class   // by the constants ordinary and everyone; each is made when it is first needed

	scratch seatingScratch
}

// The classes of seats: ordinary seats, and all seats.
const (
	ordinary = 0
	everyone = 1
)

// The two counts of free seats that a cell or a category has.
const (
	ordinaryCount = 0
	specialCount  = 1 // accessible and companion seats
)

// newSeating builds the seating for requests that may take from the allotments in r; nil = only open places.
func newSeating(m *Map, r *reach) *seating {
	l := m.plan.layout
	s := &seating{
		free:   make([]uint64, len(l.linked)), // linked is another bitmap of all seats, so it has the right length
		open:   make([]uint64, (len(l.lines)+63)/64),
		totals: make([][2]uint32, len(m.plan.categories)),
	}

	// Fill the two bitmaps, 64 seats at a time. replan then counts the free seats.
	for number, row := range l.lines {
		for from := uint32(0); from < row.count; from += 64 {
			if free := m.takableBits(r, row.first+from, min(64, row.count-from)); free != 0 {
				s.free[row.word+from>>6] = free
				s.open[number>>6] |= 1 << (number & 63)
			}
		}
	}
	s.replan(m.plan)

	// The scratch memory must hold the longest row.
	words := 0
	for i := range l.lines {
		words = max(words, l.lines[i].words())
	}
	s.scratch.begin(words, len(m.plan.categories))
	return s
}

// takableBits returns a bit for each of up to 64 slots that a request for the allotments in r may take.
func (m *Map) takableBits(r *reach, first, count uint32) (word uint64) {
	for i := range count {
		if m.mayTake(r, first+i) {
			word |= 1 << (i & 63)
		}
	}
	return word
}

// replan takes a plan whose slots may have other categories. It counts the free seats again, and drops the trees.
func (s *seating) replan(plan *Plan) {
	l := plan.layout
	s.plan = plan
	s.l = l
	s.classes = [2]*class{}
	s.counts = make([][2]uint32, len(l.cells))
	clear(s.totals)

	for i := range l.banks {
		b := &l.banks[i]
		row := &l.lines[b.line]
		for word := range row.words() {
			free := l.inBank(b, word, s.free[int(row.word)+word])
			isOrdinary := l.ordinary[int(row.word)+word]
			for which, seats := range [...]uint64{ordinaryCount: free & isOrdinary, specialCount: free &^ isOrdinary} {
				s.counts[b.cell][which] += uint32(bits.OnesCount64(seats))
				s.totals[b.category][which] += uint32(bits.OnesCount64(seats))
			}
		}
	}
}

// set marks a seat as free or taken. Unlike change, it accepts a seat that is in that state already.
func (s *seating) set(slot uint32, free bool) {
	group := s.plan.group[slot]
	if group == noGroup { // a whole table
		return
	}

	row := &s.l.lines[s.l.lineOf[group]]
	position := slot - row.first
	word := s.free[row.word+position>>6]
	if wasFree := word>>(position&63)&1 != 0; wasFree != free {
		s.change(slot, free)
	}
}

// change records that a seat became free or taken. The seat must have been in the other state.
func (s *seating) change(slot uint32, free bool) {
	p := s.plan
	group := p.group[slot]
	if group == noGroup { // best available never chooses a whole table
		return
	}

	// Find the seat's row, its position in that row, and the two counts that include it.
	lineNumber := s.l.lineOf[group]
	row := &s.l.lines[lineNumber]
	position := slot - row.first
	which := ordinaryCount
	if p.flags[slot]&(SeatAccessible|SeatCompanion) != 0 {
		which = specialCount
	}
	bank := s.l.bankOf(lineNumber, p.category[slot])
	count := &s.counts[s.l.banks[bank].cell][which]
	total := &s.totals[p.category[slot]][which]

	// Flip the seat's bit, and update the counts and the row's bit in open.
	word := &s.free[row.word+position>>6]
	*word ^= 1 << (position & 63)
	if free {
		*count++
		*total++
		s.open[lineNumber>>6] |= 1 << (lineNumber & 63)
	} else {
		*count--
		*total--
		s.closeIfFull(lineNumber, row)
	}

	// The trees only learn that the row has changed.
	for _, c := range s.classes {
		if c != nil {
			c.mark(lineNumber)
		}
	}
}

// closeIfFull takes a row out of open if no seat of it is free any more.
func (s *seating) closeIfFull(lineNumber uint32, row *line) {
	for _, word := range s.free[row.word : int(row.word)+row.words()] {
		if word != 0 {
			return
		}
	}
	s.open[lineNumber>>6] &^= 1 << (lineNumber & 63)
}

// class returns the trees of a class, and creates them on first use.
func (s *seating) class(kind int) *class {
	if s.classes[kind] == nil {
		s.classes[kind] = newClass(s, kind)
	}
	return s.classes[kind]
}

// setRule sets the orphan rule and its feature level. A different rule allows different blocks.
func (s *seating) setRule(rule OrphanRule, level uint8) {
	refuse := rule == OrphansRefuse
	newer := level >= feature.OrphanRules
	if refuse != s.refusesOrphans || newer != s.newOrphanRules {
		s.refusesOrphans = refuse
		s.newOrphanRules = newer
		for _, c := range s.classes {
			if c != nil {
				c.markAll()
			}
		}
	}
}
