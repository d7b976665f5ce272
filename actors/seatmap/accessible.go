package seatmap

import (
	"cmp"
	"math/bits"
	"slices"
)

// This file chooses the seats of a best-available request whose party needs accessible seats. allocation.go has the
// rules. In the code, party is the number of people, and needs is how many of their seats must be accessible.
// seatAccessible makes two attempts:
//
//  1. accessibleBlock looks for one block, which is free seats side by side.
//  2. splitAccessible looks for a split: one block in each of two to four consecutive rows. These blocks are also
//     called groups. It calls splitFrom for each row in which a split may begin. There, layAccessible notes the best
//     blocks of the rows in a table, and walk tries the combinations of these blocks. accessibleTable has an example.
//
// A bank is the seats of one category in one row, and a variable called number is a bank's number. s.l is the chart's
// layout (layout.go), which numbers the banks of a category row by row. s.scratch.spans has the ranges of banks that
// the request's filter allows. A single is a free seat that is left without a free neighbour; the event's orphan rule
// says whether that matters. A seat's rank says how good it is, and a block's score is made of the sum of its ranks and
// its first slot. For both, lower is better.

// seatAccessible seats a party that needs accessible seats. It scans every row that has such seats, which is cheap
// because both these parties and these rows are few. The orphan rule never refuses these parties (since
// feature.OrphanRules): they have nowhere else to go.
func (s *seating) seatAccessible(m *Map, w *BestAvailable) bool {
	party := int(w.Quantity)
	needs := int(w.Accessible)
	if slot := s.accessibleBlock(m, party, needs); slot != none {
		s.take(slot, uint32(party))
		return true
	}

	if w.Together == TogetherRequire {
		return false
	}
	return s.splitAccessible(party, needs)
}

// accessibleBlock returns the first slot of the best block of party seats, of which at least needs are accessible, or
// none. The best block wastes the fewest accessible seats; among equals, the score decides. Unless the orphan rule
// allows singles, a block that leaves no single comes before all that do.
func (s *seating) accessibleBlock(m *Map, party, needs int) uint32 {
	type choice struct {
		beyond int // accessible seats that the party does not need
		score  uint64
	}
	const bestClean, bestOfAll = 0, 1 // a clean block leaves no single
	best := [2]choice{{score: noScore}, {score: noScore}}

	// Look at every block of every bank that has enough free accessible seats, and keep the best of both kinds.
	for _, sp := range s.scratch.spans {
		for _, number := range s.l.accessibleIn(sp) {
			if s.freeAccessible(number) < needs {
				continue
			}

			// look fills v with the bank's blocks. The class everyone allows seats of every kind.
			v := &s.scratch.blocks
			s.look(v, number, everyone, party, s.refusesAccessible())
			for slot, clean := range v.blocks {
				beyond := s.accessibleSeats(v, slot) - needs
				if beyond < 0 {
					continue
				}

				c := choice{beyond, s.l.blockScore(slot, v.size)}
				for i := range best {
					qualifies := i == bestOfAll || clean
					isBetter := best[i].score == noScore || c.beyond < best[i].beyond ||
						(c.beyond == best[i].beyond && c.score < best[i].score)
					if qualifies && isBetter {
						best[i] = c
					}
				}
			}
		}
	}

	// blockOf takes the first slot out of a score, and returns none for noScore.
	if m.config.Orphans != OrphansAllow && best[bestClean].score != noScore {
		return blockOf(best[bestClean].score)
	}
	return blockOf(best[bestOfAll].score)
}

// refusesAccessible reports whether the orphan rule binds parties that need accessible seats. It does so only below
// feature.OrphanRules.
func (s *seating) refusesAccessible() bool { return s.refuse && !s.newer }

// accessibleIn lists the banks of a span that have accessible seats.
func (l *layout) accessibleIn(sp span) []uint32 {
	from, _ := slices.BinarySearch(l.accessibleBanks, sp.from)
	to, _ := slices.BinarySearch(l.accessibleBanks, sp.to)
	return l.accessibleBanks[from:to]
}

// freeAccessible counts the free accessible seats of a bank.
func (s *seating) freeAccessible(number uint32) (seats int) {
	b := &s.l.banks[number]
	at := &s.l.lines[b.line] // a line is a row of seats
	// The bitmaps have one bit for each seat. This row's bits begin at the word at.word.
	for i := range at.words() {
		word := s.free[int(at.word)+i] & s.l.accessible[int(at.word)+i]
		seats += bits.OnesCount64(s.l.inBank(b, i, word))
	}
	return seats
}

// blocks yields the blocks of a bank in order: the first slot, and whether the block leaves no single.
func (v *bankBlocks) blocks(yield func(slot uint32, clean bool) bool) {
	for i, starts := range v.starts {
		// Visit each set bit, lowest first. Bit number bit of word i stands for the row's seat i*64+bit.
		for ; starts != 0; starts &= starts - 1 {
			bit := bits.TrailingZeros64(starts)
			slot := v.at.first + uint32(i<<6+bit)
			isClean := v.clean[i]>>bit&1 != 0
			if !yield(slot, isClean) {
				return
			}
		}
	}
}

// accessibleSeats counts the accessible seats of the block of v that begins at slot.
func (s *seating) accessibleSeats(v *bankBlocks, slot uint32) (seats int) {
	bitmap := s.l.accessible[v.at.word : int(v.at.word)+v.at.words()]
	for i := 0; i < int(v.size); i += 64 {
		word := later(bitmap, 0, int(slot-v.at.first)+i) // the 64 seats from the block's seat i on
		if rest := int(v.size) - i; rest < 64 {
			word &= 1<<rest - 1 // without the seats after the block
		}
		seats += bits.OnesCount64(word)
	}
	return seats
}

// accessibleTable has the best blocks of up to four consecutive rows. slots[row][size][n] is the first slot of that
// row's best block with size seats, of which exactly n are accessible, or none. The table's first row has the index 0.
//
// For example, a party of three needs one accessible seat. Row A has the free neighbours A1 and A2, and the row behind
// it has B1 and B2. Only A1 is accessible, and B1 has a better rank than B2. The table then has these blocks:
//
//	        size 1, n 0   size 1, n 1   size 2, n 0   size 2, n 1
//	row 0   A2            A1            none          A1 A2
//	row 1   B1            none          B1 B2         none
//
// walk first tries the sizes 1 and 2. A2 with B1 B2 has no accessible seat, and A1 must not be a group of its own. So
// the sizes 2 and 1 win: A1 A2 with B1.
type accessibleTable struct {
	first uint32 // bank of the first row
	rows  int    // how many rows are filled
	slots [MaxSplitGroups][maxTreeParty][maxTreeParty]uint32
}

// accessibleSplit is a split of a party that needs accessible seats.
type accessibleSplit struct {
	groups       int
	beyond       int    // accessible seats that the party does not need
	ones         int    // groups of one seat
	ranks        uint64 // the sum over all seats
	row          uint32 // the first row's number in the plan
	category     uint32
	sizes, slots [MaxSplitGroups]uint32 // of each group; a slot is its first seat
}

// before reports whether a is better than b: the order of allocation.go, part by part.
func (a *accessibleSplit) before(b *accessibleSplit) bool {
	return cmp.Or(
		cmp.Compare(a.groups, b.groups), cmp.Compare(a.beyond, b.beyond), cmp.Compare(a.ones, b.ones),
		cmp.Compare(a.ranks, b.ranks), cmp.Compare(a.row, b.row), cmp.Compare(a.category, b.category),
		slices.Compare(a.sizes[:], b.sizes[:]), slices.Compare(a.slots[:], b.slots[:]),
	) < 0
}

// accessibleSearch is the state of one search for a split. Its table moves on from row to row, and best is the best
// split of all rows so far.
type accessibleSearch struct {
	l            *layout
	t            accessibleTable
	party, needs int
	best         accessibleSplit // has no groups until a split is found
}

// splitAccessible splits a party that needs accessible seats over several rows, and reports whether it found a split.
// It refuses parties of more than maxTreeParty. A valid split includes a row with accessible seats, so it begins in
// such a row or in one of the three rows before.
func (s *seating) splitAccessible(party, needs int) bool {
	if party < 2 || party > maxTreeParty {
		return false
	}

	// Try each possible first row once. If the banks 5 and 7 of a span from 0 have accessible seats, bank 5 causes the
	// tries from 2, 3, 4 and 5. Bank 7 then adds only those from 6 and 7.
	x := accessibleSearch{l: s.l, party: party, needs: needs}
	for _, sp := range s.scratch.spans {
		next := sp.from // the first bank that was not tried yet
		for _, number := range s.l.accessibleIn(sp) {
			first := next
			if number-sp.from >= MaxSplitGroups {
				first = max(next, number-MaxSplitGroups+1)
			}
			for ; first <= number; first++ {
				s.splitFrom(&x, first, sp.category)
			}
			next = first
		}
	}

	// Choose the seats of the best split. If none was found, all sizes are 0.
	for row, size := range x.best.sizes {
		if size > 0 {
			s.take(x.best.slots[row], size)
		}
	}
	return x.best.groups > 0
}

// splitFrom tries the splits that begin in the bank first, and keeps the best in x.best.
func (s *seating) splitFrom(x *accessibleSearch, first, category uint32) {
	// A split can use the rows that follow without a gap. They must have enough accessible seats together.
	rows := 1
	seats := s.freeAccessible(first)
	for rows < MaxSplitGroups && s.l.behind(first+uint32(rows)-1) {
		seats += s.freeAccessible(first + uint32(rows))
		rows++
	}
	if seats < x.needs {
		return
	}

	s.layAccessible(&x.t, first, rows, x.party)
	row := s.l.lines[s.l.banks[first].line].group // this field is the row's number in the plan, and no group of a split

	// Fewer groups are always better, so splits with more groups than the best one are not tried.
	for groups := 2; groups <= rows && (x.best.groups == 0 || groups <= x.best.groups); groups++ {
		x.walk(0, x.party, 0, accessibleSplit{groups: groups, row: row, category: category}) // nobody is seated yet
	}
}

// layAccessible fills the table for so many rows, beginning with the bank first.
func (s *seating) layAccessible(t *accessibleTable, first uint32, rows, party int) {
	// Keep the rows that the table has from the last call. If it has the banks 2 to 5, and first is 3, then the banks 3
	// to 5 move to the front, and known is 3.
	known := 0
	if t.rows > 0 && first > t.first && first-t.first < uint32(t.rows) {
		known = copy(t.slots[:], t.slots[first-t.first:t.rows])
	}
	t.first = first
	t.rows = rows

	// Scan the other rows. A group is smaller than the party, since a split has at least two groups.
	v := &s.scratch.blocks
	for row := known; row < rows; row++ {
		for size := 1; size < party; size++ {
			best := &t.slots[row][size]
			for i := range best {
				best[i] = none
			}

			s.look(v, first+uint32(row), everyone, size, s.refusesAccessible())
			for slot := range v.blocks {
				old := &best[s.accessibleSeats(v, slot)]
				if s.l.blockScore(slot, v.size) < s.l.blockScore(*old, v.size) {
					*old = slot
				}
			}
		}
	}
}

// walk chooses a block in one row of the table, and calls itself for the next row. It thus tries every split with
// split.groups groups, and keeps the best in x.best. split has the blocks of the earlier rows, accessible counts their
// accessible seats, and left is the number of people who still need a seat.
func (x *accessibleSearch) walk(row, left, accessible int, split accessibleSplit) {
	rest := split.groups - row - 1 // the groups that come after this one; each needs at least one person
	from := 1
	if rest == 0 {
		from = left // the last row must take all who are left
	}

	for size := from; size <= left-rest && size < x.party; size++ {
		for n, slot := range x.t.slots[row][size] { // the block has n accessible seats
			// An accessible seat is never a group of its own: another member of the party must sit beside it.
			if slot == none || (size == 1 && n > 0) {
				continue
			}

			// Add the block to a copy of the split, so that the next turn begins with the same earlier rows.
			next := split
			next.sizes[row] = uint32(size)
			next.slots[row] = slot
			next.ranks += x.l.sums[slot+uint32(size)] - x.l.sums[slot] // sums[i] has the ranks of all slots before i
			if size == 1 {
				next.ones++
			}

			if rest > 0 {
				x.walk(row+1, left-size, accessible+n, next)
				continue
			}

			// The split is complete. It counts only if it has enough accessible seats.
			next.beyond = accessible + n - x.needs
			if next.beyond >= 0 && (x.best.groups == 0 || next.before(&x.best)) {
				x.best = next
			}
		}
	}
}
