package seatmap

import (
	"math/bits"

	"github.com/parterre/parterre/actors/feature"
)

// This file keeps the index with which best available (choose.go) finds seats quickly. A seating has a bitmap and
// counts of the free seats. It also has two classes, one for the ordinary seats and one for all seats. Each class has
// search trees (tree.go), which know the best block of each size. The bitmap and the counts are always up to date, but
// the trees are updated only when a request needs them:
//
//  1. A seat becomes free or taken, and Map.setSlot calls change. That updates the bitmap and the counts, and marks the
//     seat's row as dirty for every tree (class.mark).
//  2. Later, a request for three seats calls class.ask(3). That calls refresh, which goes through the rows that are
//     dirty for the size 3. renew scans each bank of such a row, and stores its best blocks in the trees.
//
// So a row that has changed ten times between two such requests is scanned only once for that size.
//
// A block is free seats of one category side by side, and its size is their number. A single is a free seat without a
// free neighbour; the orphan rule says whether a choice may leave one. A split seats a party in rows behind each other.
// Ordinary seats are neither accessible nor companion seats. allocation.go has the exact rules.
//
// s.l is the chart's layout (layout.go). It calls a row a line. A bank is a line's seats of one category, and a cell is
// a category within a section. Bitmaps have 64 seats or rows in a word: i>>6 is the word, and i&63 the bit. So seat 70
// of a row is bit 6 of the row's second word.

// seating is the state of best available for one event: the free seats, and trees over the best blocks. It is derived
// from the slots at the event's first best-available request, and is in no snapshot or hash. A request always gets the
// seats with the best score, no matter when or how often seating was built, so all replicas decide alike. An event
// without such requests has no seating. Requests that name allotments have seatings of their own (seatings.go).
type seating struct {
	plan    *Plan
	l       *layout
	free    []uint64    // a bit for each free seat; each row begins at its line.word
	open    []uint64    // a bit for each line that has a free seat
	counts  [][2]uint32 // by cell: free seats that are ordinary, and that are not
	totals  [][2]uint32 // the same by category
	refuse  bool        // the event's orphan rule is OrphansRefuse: trees hold only the blocks that it allows
	newer   bool        // the orphan rules are those of feature.OrphanRules, and not the earlier ones
	classes [2]*class   // by the constants ordinary and everyone; each is made when it is first needed

	scratch seatingScratch
}

// The classes of seats: ordinary seats, and all seats.
const (
	ordinary = 0
	everyone = 1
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
			plain := l.ordinary[int(row.word)+word]
			for kind, seats := range [...]uint64{free & plain, free &^ plain} { // the ordinary seats, and the others
				s.counts[b.cell][kind] += uint32(bits.OnesCount64(seats))
				s.totals[b.category][kind] += uint32(bits.OnesCount64(seats))
			}
		}
	}
}

// set marks a seat as free or taken. Unlike change, it accepts a seat that is in that state already.
func (s *seating) set(slot uint32, free bool) {
	if group := s.plan.group[slot]; group != noGroup { // the group is the seat's row; a whole table has none
		row := &s.l.lines[s.l.lineOf[group]]
		i := slot - row.first
		word := s.free[row.word+i>>6]
		wasFree := word>>(i&63)&1 != 0
		if wasFree != free {
			s.change(slot, free)
		}
	}
}

// change records that a seat became free or taken. The seat must have been in the other state.
func (s *seating) change(slot uint32, free bool) {
	p := s.plan
	group := p.group[slot]
	if group == noGroup { // best available never chooses a whole table
		return
	}

	// Find the seat's row, its position i in that row, and the two counts that include it.
	number := s.l.lineOf[group]
	row := &s.l.lines[number]
	i := slot - row.first
	kind := 0 // index into counts and totals: 1 for a seat that is not ordinary
	if p.flags[slot]&(SeatAccessible|SeatCompanion) != 0 {
		kind = 1
	}
	bank := s.l.bankOf(number, p.category[slot])
	count := &s.counts[s.l.banks[bank].cell][kind]
	total := &s.totals[p.category[slot]][kind]

	// Flip the seat's bit, and update the counts and the row's bit in open.
	word := &s.free[row.word+i>>6]
	*word ^= 1 << (i & 63)
	if free {
		*count++
		*total++
		s.open[number>>6] |= 1 << (number & 63)
	} else {
		*count--
		*total--
		s.noteFull(number, row)
	}

	// The trees only learn that the row has changed.
	for _, c := range s.classes {
		if c != nil {
			c.mark(number)
		}
	}
}

// noteFull takes a row out of open if no seat of it is free any more.
func (s *seating) noteFull(number uint32, row *line) {
	for _, word := range s.free[row.word : int(row.word)+row.words()] {
		if word != 0 {
			return
		}
	}
	s.open[number>>6] &^= 1 << (number & 63)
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
	if refuse != s.refuse || newer != s.newer {
		s.refuse = refuse
		s.newer = newer
		for _, c := range s.classes {
			if c != nil {
				c.markAll()
			}
		}
	}
}

// class holds the trees over the seats of one class, each made when it is first needed. The blocks of each size have
// two trees, in clean and in blocks. blocks[0] is special: it has the blocks of one seat whatever the orphan rule says,
// for requests that want the best seats wherever they are. splits has a tree for each party size, which refreshSplits
// (split.go) brings up to date.
type class struct {
	s      *seating
	kind   int                    // ordinary or everyone
	clean  [maxTreeParty + 1]tree // by size: the blocks that leave no single
	blocks [maxTreeParty + 1]tree // by size: all blocks that may be taken; index 0 has single seats, without any rule
	splits [maxTreeParty + 1]tree
	// dirty has a bitmap for each tree, with a bit for every row that changed since that tree was brought up to date.
	// The two trees of blocks of one size share dirty[size]. A tree of splits has dirty[maxTreeParty+party].
	dirty [2*maxTreeParty + 2][]uint64
	last  uint32 // the row that was marked last, or none if a tree was brought up to date since
	marks uint64 // how often a row was marked; it serves as a clock
	// fresh has, by size, the value of marks when the trees of blocks were last brought up to date.
	fresh [maxTreeParty + 1]uint64
	asked uint // a bit for each size with which ask was ever called
}

// keepUpMarks is how many marks a tree may be behind before a request for another size brings it up to date: a size
// that is rarely asked for must not pay for all changes at once.
const keepUpMarks = 16

func newClass(s *seating, kind int) *class {
	c := &class{s: s, kind: kind}
	// All bitmaps share one allocation.
	words := len(s.open)
	all := make([]uint64, words*len(c.dirty))
	for i := range c.dirty {
		c.dirty[i] = all[i*words : (i+1)*words : (i+1)*words]
	}
	c.markAll()
	return c
}

// mark notes for all trees that a row has changed. The seats of a party are mostly in one row, which is marked once.
func (c *class) mark(number uint32) {
	if number == c.last {
		return
	}

	c.last = number
	c.marks++
	word := number >> 6
	bit := uint64(1) << (number & 63)
	for i := range c.dirty {
		c.dirty[i][word] |= bit
	}
}

// markAll marks every row as dirty for all trees.
func (c *class) markAll() {
	c.last = none
	for i := range c.dirty {
		for number := range uint32(len(c.s.l.lines)) {
			c.dirty[i][number>>6] |= 1 << (number & 63)
		}
	}
}

// ask brings the trees of blocks of one size up to date. Of the other sizes that were ever asked for, it also refreshes
// the one that is furthest behind, if that is more than keepUpMarks. Say these sizes are 4 and 7, marks is 100,
// fresh[4] is 90, and fresh[7] is 70. Then ask(2) refreshes the size 2, and also the size 7, which is 30 marks behind.
func (c *class) ask(size int) {
	c.refresh(size)
	c.asked |= 1 << size

	behind := uint64(keepUpMarks)
	furthest := -1
	for other := range c.fresh {
		wasAsked := c.asked>>other&1 != 0
		if wasAsked && c.marks-c.fresh[other] > behind {
			behind = c.marks - c.fresh[other]
			furthest = other
		}
	}
	if furthest >= 0 {
		c.refresh(furthest)
	}
}

// refresh brings the trees of blocks of one size up to date.
func (c *class) refresh(size int) {
	c.last = none // the dirty bits are cleared below, so mark must not skip its last row again
	c.fresh[size] = c.marks
	if c.blocks[size].nodes == nil {
		// Size 0 stands for single seats. The argument false makes a tree of blocks, not of splits.
		c.blocks[size] = newTree(c.s.l, max(size, 1), false)
		if size > 0 {
			c.clean[size] = newTree(c.s.l, size, false)
		}
	}

	// Scan the banks of each row that is dirty for this size, and clear the marks.
	for word, rows := range c.dirty[size] {
		if rows == 0 {
			continue
		}
		c.dirty[size][word] = 0
		for ; rows != 0; rows &= rows - 1 { // each turn clears the lowest set bit
			line := uint32(word<<6 + bits.TrailingZeros64(rows))
			for _, bankNumber := range c.s.l.ofLine(line) {
				c.renew(bankNumber, size)
			}
		}
	}
}

// renew finds the best blocks of one size in the bank with that number, and stores them in the trees.
func (c *class) renew(number uint32, size int) {
	s := c.s
	found := &s.scratch.blocks
	obeysOrphanRule := size > 0 && s.refuse
	s.look(found, number, c.kind, max(size, 1), obeysOrphanRule)
	clean, all := s.bestOf(found) // first slots of the best block that leaves no single, and of the best of all
	c.blocks[size].setBlock(s.l, number, all)
	if size > 0 {
		c.clean[size].setBlock(s.l, number, clean)
	}
}
