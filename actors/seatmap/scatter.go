package seatmap

import (
	"math/bits"
	"slices"
)

// This file has two ways in which best available chooses seats that need not be neighbours. seatFrom (choose.go) calls
// both, and they leave their choice in s.scratch.chosen. takeBest serves a party that wants the best seats wherever
// they are. scatter is the last resort for a party that can sit neither side by side nor in rows behind each other.
//
// scatter walks over the free seats in the order of their slots, and looks at each run of as many seats as the party
// has: a window. slide feeds it the seats of one row, and push scores each window. For a party of 3, the free slots 2,
// 7, 8, 10 and 15 give three windows: 2 to 8, 7 to 10, and 8 to 15. Their distances are 6, 3 and 7, so the party gets
// the slots 7, 8 and 10.
//
// A seating is the event's state for best available: s.free has a bit for each free seat, and s.open one for each row
// with a free seat. s.l is the chart's layout (layout.go): a line is a row, and a bank is the seats of one category in
// one row. A seat's rank says how good it is, 0 best. kind says whether only ordinary seats may be used, or accessible
// and companion seats, too. Bitmaps have 64 rows or seats in a word, and x &= x - 1 clears the lowest set bit.

// window holds the last free seats of a walk through the hall, one for each member of the party.
type window struct {
	slots     []uint32 // a ring: each new seat overwrites the oldest
	next      int      // index for the next seat: in a full ring, the oldest seat
	full      bool
	ranks     uint64 // sum of the ranks of the seats in the ring
	bestScore uint64 // score of the best window so far (see push); noScore = no window was full yet
	bestFirst uint32 // the first slot of that best window
}

// scatter chooses the free seats that are nearest to each other in the order of slots, in one section if one has
// enough. It reports whether there are enough seats. allocation.go lists the ways that are tried, and this is the
// fourth.
func (s *seating) scatter(m *Map, party, kind int) bool {
	if cap(s.scratch.window) < party {
		s.scratch.window = make([]uint32, party)
	}
	w := &window{slots: s.scratch.window[:party], bestScore: noScore}

	// First walk section by section, over the rows that have a free seat. The window is emptied at each new section, so
	// it never has seats of two.
	const beforeFirstRow = -2 // differs from every row's section, also from -1 for none
	section := int32(beforeFirstRow)
	for word, rows := range s.open {
		for ; rows != 0; rows &= rows - 1 {
			line := uint32(word<<6 + bits.TrailingZeros64(rows))
			if s.l.lines[line].section != section {
				section = s.l.lines[line].section
				w.reset()
			}
			s.slide(w, line, kind)
		}
	}

	// No section has enough seats, so walk the whole chart in the order of its slots.
	if w.bestScore == noScore {
		w.reset()
		for _, line := range s.l.lineOf {
			if line != none { // none stands for a table that is sold whole
				s.slide(w, line, kind)
			}
		}
	}
	return w.bestScore != noScore
}

// slide moves the window over those free seats of a line that the request allows, and keeps the best window in
// scratch.chosen.
func (s *seating) slide(w *window, line uint32, kind int) {
	l := s.l
	row := &l.lines[line]
	firstWord := int(row.word) // in the bitmaps of seats
	for i := range row.words() {
		// candidates gets a bit for each allowed free seat in the row's word i.
		candidates := uint64(0)
		for _, bank := range l.ofLine(line) {
			if s.free[firstWord+i] != 0 && s.allowed(bank) {
				candidates |= l.inBank(&l.banks[bank], i, s.free[firstWord+i])
			}
		}
		if kind == ordinary {
			candidates &= l.ordinary[firstWord+i]
		}

		for ; candidates != 0; candidates &= candidates - 1 {
			slot := row.first + uint32(i<<6+bits.TrailingZeros64(candidates))
			if isBest := w.push(l, slot); isBest {
				s.scratch.chosen = append(s.scratch.chosen[:0], w.slots...)
			}
		}
	}
}

// reset takes all seats out of the window. The best score so far stays.
func (w *window) reset() {
	w.next = 0
	w.full = false
	w.ranks = 0
}

// push adds a seat to the window, in place of the oldest if it is full. It reports whether the window is now full, and
// the best so far.
func (w *window) push(l *layout, slot uint32) bool {
	oldest := &w.slots[w.next]
	if w.full {
		w.ranks -= l.rankSum(*oldest, 1)
	}
	*oldest = slot
	w.ranks += l.rankSum(slot, 1)

	w.next++
	if w.next == len(w.slots) {
		w.next = 0
		w.full = true
	}
	if !w.full {
		return false
	}

	// The lowest score wins. The distance is in the high bits, so it counts before the ranks. In a tie the lower first
	// slot wins.
	from := w.slots[w.next]
	score := uint64(slot-from)<<rankBits | w.ranks
	if score > w.bestScore || (score == w.bestScore && from > w.bestFirst) {
		return false
	}
	w.bestScore = score
	w.bestFirst = from
	return true
}

// allowed reports whether the bank with that number is in the categories and sections that the request asks for.
func (s *seating) allowed(number uint32) bool {
	filter := &s.scratch
	b := &s.l.banks[number]
	if !filter.wanted[b.category] {
		return false
	}
	if !filter.bySection {
		return true
	}
	_, ok := slices.BinarySearch(filter.sections, s.l.lines[b.line].section)
	return ok
}

// takeBest chooses the best single seats one by one. A search tree (tree.go) gives the best free seat that the request
// allows. flip hides that seat, so that the tree gives the next best. At the end all seats are made free again, since
// this is only a choice: the hold takes them later.
func (s *seating) takeBest(party, kind int) {
	c := s.class(kind) // the search trees for this kind of seats
	c.ask(anySeat)     // updates the tree of single seats
	for range party {
		slot := s.bestBlock(&c.blocks[anySeat])
		s.take(slot, 1) // adds this one seat to the choice
		s.flip(c, slot)
	}

	for _, slot := range s.scratch.chosen {
		s.flip(c, slot)
	}
}

// flip marks a free seat as taken, or a taken seat as free, in s.free and in c's tree of single seats.
func (s *seating) flip(c *class, slot uint32) {
	line := s.l.lineOf[s.plan.group[slot]] // plan.group has the plan's number of the seat's row
	row := &s.l.lines[line]
	position := slot - row.first
	word := row.word + position>>6
	s.free[word] ^= 1 << (position & 63)
	for _, bank := range s.l.ofLine(line) {
		c.rescanBank(bank, anySeat)
	}
}
