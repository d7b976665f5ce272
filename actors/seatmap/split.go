package seatmap

import "math/bits"

// This file finds the best split for best available (try 3 of allocation.go). A party that cannot sit side by side in
// one row gets two to four blocks, in rows behind each other. A block is free seats of one category side by side. A
// seat's rank says how good it is. Ranks, costs and scores are all best when lowest.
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
// the cheapest, since it has a block of one.
//
// seating.split is the entry, and finds the first row whose table gives the best score. It has two ways:
//   - splitByTrees serves parties of up to maxTreeParty, which have a tree (tree.go) with the score of every first row.
//   - splitByScan serves larger parties, and tries every first row.
//
// A bank is the seats of one category in one row, and a span is a range of banks that the request allows. kind says
// whether only ordinary seats may be used, or accessible and companion seats, too.

const (
	splitRankBits = 38              // bits for the sum of the ranks of a party that can be split
	noCost        = uint64(1) << 60 // the cost of something impossible: above all real costs
)

// splitTable holds the best blocks of every size in consecutive rows.
type splitTable struct {
	rows  int
	slots [MaxSplitGroups][MaxSplitParty + 1]uint32 // by size: first slot of the best block
	// costs has, by row and size, the sum of the best block's ranks; noCost = there is no block. A block of one also
	// has the bit above splitRankBits set. So a sum of costs counts the blocks of one in its high bits, where they
	// outweigh all ranks.
	costs   [MaxSplitGroups][MaxSplitParty + 1]uint64
	largest [MaxSplitGroups]int // largest size that has a block
	planRow uint32              // the first row's number in the plan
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

	t.costs[row][size] = l.rankSum(slot, uint32(size))
	if size == 1 {
		t.costs[row][size] |= 1 << splitRankBits
	}
	t.largest[row] = size
}

// solve finds the best split that begins in the first row: fewest blocks, fewest blocks of one, least ranks, then the
// smallest sizes from the front. It returns the split's score, or noScore if there is no split.
func (t *splitTable) solve(party int) uint64 {
	capacity := t.largest[0] // the largest party that so many rows can seat
	for blocks := 2; blocks <= t.rows; blocks++ {
		capacity += t.largest[blocks-1]
		if capacity < party {
			continue
		}
		if cost := t.divide(party, blocks); cost < noCost {
			return splitScore(blocks, cost, t.planRow)
		}
	}
	return noScore
}

// splitScore packs, from the high bits down, a split's number of blocks, its cost, and its first row in the plan.
func splitScore(blocks int, cost uint64, planRow uint32) uint64 {
	blocksAndCost := uint64(blocks-2)<<(splitRankBits+onesBits) | cost
	return blocksAndCost<<rowBits | uint64(planRow)
}

// planRowOfSplit returns the first row that splitScore has packed.
func planRowOfSplit(score uint64) uint32 { return uint32(score & (1<<rowBits - 1)) }

// planRowOfBank returns the number that a bank's row has in the plan.
func (l *layout) planRowOfBank(bank uint32) uint32 { return l.lines[l.banks[bank].line].group }

// costsBySeats has, for each number of seats, the least cost of taking so many.
type costsBySeats = [MaxSplitParty + 1]uint64

// splitChoices has, by row and number of seats, how many of those seats the row takes. The rows behind take the rest.
type splitChoices [MaxSplitGroups][MaxSplitParty + 1]uint8

// divide returns the least cost of seating a party in the table's first rows, with one block in each of them. If there
// is such a split, it sets t.sizes. Otherwise the cost is noCost.
//
// It begins with the last row alone, and adds the rows in front of it one by one. In the example at the top, behind
// begins as row 1. With row 0, five seats cost min(1+22, 3+15, 6+9), and so choices[0][5] is 3.
func (t *splitTable) divide(party, blocks int) uint64 {
	var choices splitChoices
	behind := t.costs[blocks-1] // the costs in the rows behind the present row
	for row := blocks - 2; row >= 0; row-- {
		var withRow costsBySeats
		rowsBehind := blocks - 1 - row // each of them needs a seat
		for seats := range withRow[:party+1] {
			withRow[seats] = noCost
			if seats <= rowsBehind || (row == 0 && seats < party) { // the first row needs only the whole party
				continue
			}
			withRow[seats], choices[row][seats] = t.cheapestSize(row, seats, seats-rowsBehind, &behind)
		}
		behind = withRow
	}

	if behind[party] < noCost {
		t.setSizes(&choices, party, blocks)
	}
	return behind[party]
}

// cheapestSize returns the least cost of some seats if a row takes up to maxSize of them, and the rows behind it take
// the rest. It also returns how many the row then takes.
func (t *splitTable) cheapestSize(row, seats, maxSize int, behind *costsBySeats) (leastCost uint64, bestSize uint8) {
	leastCost = noCost
	for size := 1; size <= min(t.largest[row], maxSize); size++ {
		if cost := t.costs[row][size] + behind[seats-size]; cost < leastCost {
			leastCost = cost
			bestSize = uint8(size)
		}
	}
	return leastCost, bestSize
}

// setSizes fills t.sizes by following the choices from the first row on.
func (t *splitTable) setSizes(choices *splitChoices, party, blocks int) {
	left := party
	for row := range blocks - 1 {
		t.sizes[row] = int(choices[row][left])
		left -= t.sizes[row]
	}
	t.sizes[blocks-1] = left
	clear(t.sizes[blocks:])
}

// split adds the seats of a party's best split to scratch.chosen, and reports whether there is a split.
func (s *seating) split(party, kind int) bool {
	if party < 2 || party > MaxSplitParty {
		return false
	}

	var found bool
	if party <= maxTreeParty {
		found = s.splitByTrees(party, kind)
	} else {
		found = s.splitByScan(party, kind)
	}
	if !found {
		return false
	}

	t := &s.scratch.split
	for row, size := range t.sizes {
		if size > 0 {
			s.take(t.slots[row][size], uint32(size))
		}
	}
	return true
}

// splitByTrees finds the split with the lowest score in any of the request's spans. It leaves the solved table in
// scratch.split, and reports whether there is a split.
func (s *seating) splitByTrees(party, kind int) bool {
	c := s.class(kind)
	c.refreshSplits(party)

	bestScore := noScore
	var bestCategory uint16
	for _, sp := range s.scratch.spans {
		if score := c.splits[party].best(s.l, sp); score < bestScore {
			bestScore = score
			bestCategory = uint16(sp.category)
		}
	}
	if bestScore == noScore {
		return false
	}

	// The tree keeps only scores, so the split is solved again in the row that the score names.
	t := &s.scratch.split
	firstBank := s.l.bankOf(s.l.lineOf[planRowOfSplit(bestScore)], bestCategory)
	c.fillFromTrees(t, firstBank, party)
	t.solve(party) // sets t.sizes
	return true
}

// fillFromTrees fills a table with a bank and the banks behind it. It reads their best blocks from the trees of blocks,
// which must be up to date. No block is the whole party, so the sizes end below it.
func (c *class) fillFromTrees(t *splitTable, firstBank uint32, party int) {
	l := c.s.l
	t.planRow = l.planRowOfBank(firstBank)
	t.rows = 0
	for bank := firstBank; ; bank++ {
		t.largest[t.rows] = 0
		for size := 1; size < party; size++ {
			t.set(l, t.rows, size, c.blocks[size].blocks[bank])
		}
		t.rows++
		if t.rows == MaxSplitGroups || !l.behind(bank) { // the next bank is not in the row directly behind
			return
		}
	}
}

// refreshSplits brings the tree of splits for one size of party up to date. A split has up to four rows, so a sale in
// row 10 changes the scores of the splits that begin in the rows 7 to 10.
func (c *class) refreshSplits(party int) {
	// Make the tree if it is new, and renew the trees of blocks from which fillFromTrees reads.
	if c.splits[party].splits == nil {
		c.splits[party] = newSplitTree(c.s.l, party)
	}
	for size := 1; size < party; size++ {
		c.refresh(size)
	}

	t := &c.s.scratch.split
	dirty := c.dirtyForSplits(party)
	for word, rows := range dirty {
		// Add the rows that are up to three before a changed row. This bitmap has a bit for each row.
		for before := 1; before < MaxSplitGroups; before++ {
			rows |= bitsToRight(dirty, word, before)
		}
		dirty[word] = 0

		// Solve the table anew for each bank of these rows.
		for ; rows != 0; rows &= rows - 1 { // each turn clears the lowest set bit
			line := uint32(word<<6 + bits.TrailingZeros64(rows))
			for _, bank := range c.s.l.ofLine(line) {
				c.fillFromTrees(t, bank, party)
				c.splits[party].setSplit(c.s.l, bank, t.solve(party))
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
		for firstBank := sp.from; firstBank < sp.to; firstBank++ {
			// The table slides over the rows, so that each row is scanned only once.
			t.dropFirstRow()
			s.fillByScan(t, firstBank, party, kind)
			if score := t.solve(party); score < bestScore {
				best = *t
				bestScore = score
			}
		}
	}

	*t = best
	return bestScore < noScore
}

// dropFirstRow drops the table's first row, so that the row behind it becomes the first.
func (t *splitTable) dropFirstRow() {
	if t.rows == 0 {
		return
	}
	t.rows--
	copy(t.slots[:], t.slots[1:])
	copy(t.costs[:], t.costs[1:])
	copy(t.largest[:], t.largest[1:])
}

// fillByScan adds the rows that a table for a bank still lacks: until it is full, or the next bank is not in the row
// directly behind.
func (s *seating) fillByScan(t *splitTable, firstBank uint32, party, kind int) {
	t.planRow = s.l.planRowOfBank(firstBank)
	if t.rows == 0 {
		s.addRowByScan(t, firstBank, party, kind)
	}
	for t.rows < MaxSplitGroups {
		lastBank := firstBank + uint32(t.rows) - 1
		if !s.l.behind(lastBank) {
			return
		}
		s.addRowByScan(t, lastBank+1, party, kind)
	}
}

// addRowByScan adds a bank to the table as its last row. It searches the free seats for the best block of each size.
func (s *seating) addRowByScan(t *splitTable, bank uint32, party, kind int) {
	t.largest[t.rows] = 0
	maxSize := int(s.l.lines[s.l.banks[bank].line].count) // the seats in the row
	for size := 1; size < party; size++ {
		slot := none
		if size <= maxSize {
			// If no block of this size exists, no larger one does. But the orphan rule may allow a larger block where
			// it refuses a smaller one.
			s.findBlocks(&s.scratch.blocks, bank, kind, size, s.refusesOrphans)
			_, slot = s.bestOf(&s.scratch.blocks)
			if slot == none && !s.refusesOrphans {
				maxSize = size - 1
			}
		}
		t.set(s.l, t.rows, size, slot)
	}
	t.rows++
}
