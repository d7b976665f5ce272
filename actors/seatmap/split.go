package seatmap

import "math/bits"

// This file finds the best split for best available (try 3 of allocation.go). A party that cannot sit side by side in
// one row is split into two to four groups, which sit in rows behind each other. Each group gets a block: free seats of
// one category side by side. A seat's rank says how good it is. Ranks, costs and scores are all best when lowest.
//
// A splitTable solves the problem for one first row. It has the cost of the best block of each size, in that row and in
// the rows behind it. Say that the first row has three free seats with the ranks 1 to 3, and the next has four with the
// ranks 4 to 7:
//
//	size    1   2   3   4
//	row 0   1   3   6   -
//	row 1   4   9  15  22
//
// A party of five can sit as 1+4 for 23, as 2+3 for 18, or as 3+2 for 15, which wins. 1+4 would lose even if it were
// the cheapest, since it has a group of one.
//
// seating.split is the entry, and finds the first row whose table gives the best score. It has two ways:
//   - Parties of up to maxTreeParty have a tree (tree.go) with the score of every first row. refreshSplits renews the
//     scores that are out of date, and fills each table with lay.
//   - For larger parties, splitByScan tries every first row, and fills the table with layByScan.
//
// A seating is an event's search state, and a class has its trees for one kind of seats: with or without the accessible
// and companion seats. The layout l is the chart, prepared for the search, and calls a row a line. A bank is the seats
// of one category in one row, and a span is a range of banks that the request allows. A field called group is a row's
// number in the plan, and no group of the party.

const (
	splitRankBits = 38              // bits for the sum of the ranks of a party that can be split
	noCost        = uint64(1) << 60 // the cost of something impossible: above all real costs
)

// splitTable holds the best blocks of every size in consecutive rows.
type splitTable struct {
	rows  int
	slots [MaxSplitGroups][MaxSplitParty + 1]uint32 // by size: first slot of the best block
	// costs has, by row and size, the sum of the best block's ranks; noCost = there is no block. A block of one also
	// has the bit above splitRankBits set. So a sum of costs counts the groups of one in its high bits, where they
	// outweigh all ranks.
	costs   [MaxSplitGroups][MaxSplitParty + 1]uint64
	largest [MaxSplitGroups]int // largest size that has a block
	group   uint32              // the first row's number in the plan
	// sizes is the best split, after solve.
	sizes [MaxSplitGroups]int
}

// set stores the best block of one size in one row. slot is none if there is no such block.
func (t *splitTable) set(l *layout, row, size int, slot uint32) {
	t.slots[row][size] = slot
	t.costs[row][size] = noCost
	if slot == none {
		return
	}

	t.costs[row][size] = l.sums[slot+uint32(size)] - l.sums[slot] // l.sums has running sums of the ranks
	if size == 1 {
		t.costs[row][size] |= 1 << splitRankBits
	}
	t.largest[row] = size
}

// solve finds the best split that begins in the first row: fewest groups, fewest groups of one, least ranks, then the
// smallest sizes from the front. It returns the split's score, or noScore if there is no split.
func (t *splitTable) solve(party int) uint64 {
	room := t.largest[0] // the largest party that so many rows can seat
	for groups := 2; groups <= t.rows; groups++ {
		room += t.largest[groups-1]
		if room < party {
			continue
		}
		if cost := t.divide(party, groups); cost < noCost {
			// From the high bits down, the score has the number of groups, the cost, and the first row.
			groupsAndCost := uint64(groups-2)<<(splitRankBits+onesBits) | cost
			return groupsAndCost<<groupBits | uint64(t.group)
		}
	}
	return noScore
}

// divide returns the least cost of seating a party in the table's first rows, with one group in each of them. If there
// is such a split, it sets t.sizes. Otherwise the cost is noCost.
func (t *splitTable) divide(party, groups int) uint64 {
	// Walk from the last row to the first. costs[n] is the least cost of n seats in the rows behind the present one,
	// and next[n] becomes the same with the present row included. choice[row][n] is how many of n seats that row takes.
	// In the example at the top, costs begins as row 1, next[5] is min(1+22, 3+15, 6+9), and so choice[0][5] is 3.
	var choice [MaxSplitGroups][MaxSplitParty + 1]uint8
	costs := t.costs[groups-1]
	for row := groups - 2; row >= 0; row-- {
		var next [MaxSplitParty + 1]uint64
		least := groups - row // each row from here on takes a seat
		for seats := range next[:party+1] {
			next[seats] = noCost
			if seats < least || (row == 0 && seats < party) { // the first row needs only the whole party
				continue
			}
			// Try each size in this row that leaves at least one seat for each row behind it.
			for size := 1; size <= min(t.largest[row], seats-least+1); size++ {
				if cost := t.costs[row][size] + costs[seats-size]; cost < next[seats] {
					next[seats] = cost
					choice[row][seats] = uint8(size)
				}
			}
		}
		costs = next
	}

	// Follow the choices from the first row on.
	if costs[party] < noCost {
		left := party
		for row := range groups - 1 {
			t.sizes[row] = int(choice[row][left])
			left -= t.sizes[row]
		}
		t.sizes[groups-1] = left
		clear(t.sizes[groups:])
	}
	return costs[party]
}

// split adds the seats of a party's best split to scratch.chosen, and reports whether there is a split.
func (s *seating) split(party, kind int) bool {
	if party < 2 || party > MaxSplitParty {
		return false
	}

	// Both branches leave the best split in t. With trees, that is the lowest score in any of the request's spans.
	t := &s.scratch.split
	if party > maxTreeParty {
		if !s.splitByScan(party, kind) {
			return false
		}
	} else {
		c := s.class(kind)
		c.refreshSplits(party)
		category := uint32(0)
		best := noScore
		for _, sp := range s.scratch.spans {
			if score := c.splits[party].best(s.l, sp); score < best {
				category = sp.category
				best = score
			}
		}
		if best == noScore {
			return false
		}

		// The tree keeps only scores, so the split is solved again in the row that the score names.
		group := best & (1<<groupBits - 1) // the score's low bits
		c.lay(t, s.l.bankOf(s.l.lineOf[group], uint16(category)), party)
		t.solve(party) // sets t.sizes
	}

	// Choose each group's block.
	for row, size := range t.sizes {
		if size > 0 {
			s.take(t.slots[row][size], uint32(size))
		}
	}
	return true
}

// lay fills a table with the bank numbered first and the banks behind it. It reads their best blocks from the trees of
// blocks, which must be up to date. No group is the whole party, so the sizes end below it.
func (c *class) lay(t *splitTable, first uint32, party int) {
	l := c.s.l
	t.group = l.lines[l.banks[first].line].group
	t.rows = 0
	for number := first; ; number++ {
		t.largest[t.rows] = 0
		for size := 1; size < party; size++ {
			t.set(l, t.rows, size, c.blocks[size].blocks[number])
		}
		t.rows++
		if t.rows == MaxSplitGroups || !l.behind(number) { // the next bank is not in the row directly behind
			return
		}
	}
}

// refreshSplits brings the tree of splits for one size of party up to date. A split has up to four rows, so a sale in
// row 10 changes the scores of the splits that begin in the rows 7 to 10.
func (c *class) refreshSplits(party int) {
	// Make the tree if it is new, and renew the trees of blocks from which lay reads.
	if c.splits[party].splits == nil {
		c.splits[party] = newTree(c.s.l, party, true) // true: a tree of splits
	}
	for size := 1; size < party; size++ {
		c.refresh(size)
	}

	t := &c.s.scratch.split
	// c.dirty has the bitmaps for the trees of blocks first, and then those for the trees of splits.
	dirty := c.dirty[maxTreeParty+party] // a bit for each row that has changed, 64 to a word
	for word, rows := range dirty {
		// Add the rows that are up to three before a changed row: later shifts the bitmap by so many rows.
		for before := 1; before < MaxSplitGroups; before++ {
			rows |= later(dirty, word, before)
		}
		dirty[word] = 0

		// Solve the table anew for each bank of these rows.
		for ; rows != 0; rows &= rows - 1 { // each turn clears the lowest set bit
			line := uint32(word<<6 + bits.TrailingZeros64(rows))
			for _, number := range c.s.l.ofLine(line) {
				c.lay(t, number, party)
				c.splits[party].setSplit(c.s.l, number, t.solve(party))
			}
		}
	}
}

// splitByScan finds the best split without trees: it solves the table for each bank of the request's spans as the first
// row. It leaves the best table in scratch.split, and reports whether there is a split.
func (s *seating) splitByScan(party, kind int) bool {
	t := &s.scratch.split
	var best splitTable
	bestScore := noScore
	for _, sp := range s.scratch.spans {
		t.rows = 0
		for number := sp.from; number < sp.to; number++ {
			// The table slides over the rows, so that each row is scanned only once.
			t.step()
			// Rows are added until the table is full, or the next bank is not in the row directly behind.
			for t.rows == 0 || (t.rows < MaxSplitGroups && s.l.behind(number+uint32(t.rows)-1)) {
				s.layByScan(t, number+uint32(t.rows), party, kind)
			}

			t.group = s.l.lines[s.l.banks[number].line].group
			if score := t.solve(party); score < bestScore {
				best = *t
				bestScore = score
			}
		}
	}

	*t = best
	return bestScore < noScore
}

// step drops the table's first row, so that the row behind it becomes the first.
func (t *splitTable) step() {
	if t.rows == 0 {
		return
	}
	t.rows--
	copy(t.slots[:], t.slots[1:])
	copy(t.costs[:], t.costs[1:])
	copy(t.largest[:], t.largest[1:])
}

// layByScan adds the bank with that number to the table as its last row. It searches the free seats for the best block
// of each size.
func (s *seating) layByScan(t *splitTable, number uint32, party, kind int) {
	t.largest[t.rows] = 0
	count := int(s.l.lines[s.l.banks[number].line].count) // the seats in the row: no block can be larger
	for size := 1; size < party; size++ {
		slot := none
		if size <= count {
			// look finds the bank's blocks, and bestOf's second result is the best of them. s.refuse excludes blocks
			// that leave a lone free seat, so with it a larger block may be allowed where a smaller one is not.
			s.look(&s.scratch.blocks, number, kind, size, s.refuse)
			_, slot = s.bestOf(&s.scratch.blocks)
			if slot == none && !s.refuse {
				count = 0 // without a block of this size, there is no larger block
			}
		}
		t.set(s.l, t.rows, size, slot)
	}
	t.rows++
}
