package seatmap

import "math/bits"

const (
	splitRankBits = 38 // sum of the ranks of a party that can be split
	noCost        = uint64(1) << 60
)

// splitTable holds the best blocks of every size in consecutive rows.
type splitTable struct {
	rows  int
	slots [MaxSplitGroups][MaxSplitParty + 1]uint32 // by size: first slot of the best block
	costs [MaxSplitGroups][MaxSplitParty + 1]uint64 // 1 for a group of one above the sum of ranks; noCost without a block
	most  [MaxSplitGroups]int                       // largest size that has a block
	group uint32                                    // of the first row
	// sizes is the best split, after solve.
	sizes [MaxSplitGroups]int
}

// set stores the best block of one size in one row. slot is none if there is no such block.
func (t *splitTable) set(l *layout, row, size int, slot uint32) {
	t.slots[row][size], t.costs[row][size] = slot, noCost
	if slot == none {
		return
	}
	t.costs[row][size] = l.sums[slot+uint32(size)] - l.sums[slot]
	if size == 1 {
		t.costs[row][size] |= 1 << splitRankBits
	}
	t.most[row] = size
}

// solve finds the best split that begins in the first row: fewest groups, fewest groups of one, least ranks, then the
// smallest sizes from the front. It returns the split's score, or noScore if there is no split.
func (t *splitTable) solve(party int) uint64 {
	most := t.most[0]
	for groups := 2; groups <= t.rows; groups++ {
		most += t.most[groups-1]
		if most < party {
			continue
		}
		if cost := t.divide(party, groups); cost < noCost {
			return (uint64(groups-2)<<(splitRankBits+onesBits)|cost)<<groupBits | uint64(t.group)
		}
	}
	return noScore
}

// divide finds the least cost of a party in exactly so many rows, from the last row to the first.
func (t *splitTable) divide(party, groups int) uint64 {
	var choice [MaxSplitGroups][MaxSplitParty + 1]uint8
	costs := t.costs[groups-1]
	for row := groups - 2; row >= 0; row-- {
		var next [MaxSplitParty + 1]uint64
		least := groups - row // seats in this row and behind
		for seats := range next[:party+1] {
			next[seats] = noCost
			if seats < least || row == 0 && seats < party {
				continue
			}
			for size := 1; size <= min(t.most[row], seats-least+1); size++ {
				if cost := t.costs[row][size] + costs[seats-size]; cost < next[seats] {
					next[seats], choice[row][seats] = cost, uint8(size)
				}
			}
		}
		costs = next
	}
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

// split runs try 3.
func (s *seating) split(party, kind int) bool {
	if party < 2 || party > MaxSplitParty {
		return false
	}
	t := &s.scratch.split
	if party > maxTreeParty {
		if !s.splitByScan(party, kind) {
			return false
		}
	} else {
		c := s.class(kind)
		c.refreshSplits(party)
		category, best := uint32(0), noScore
		for _, sp := range s.scratch.spans {
			if score := c.splits[party].best(s.l, sp); score < best {
				category, best = sp.category, score
			}
		}
		if best == noScore {
			return false
		}
		group := best & (1<<groupBits - 1)
		c.lay(t, s.l.bankOf(s.l.lineOf[group], uint16(category)), party)
		t.solve(party)
	}
	for row, size := range t.sizes {
		if size > 0 {
			s.take(t.slots[row][size], uint32(size))
		}
	}
	return true
}

// lay fills a table with a bank and the rows behind it, from the trees of blocks.
func (c *class) lay(t *splitTable, first uint32, party int) {
	l := c.s.l
	t.group, t.rows = l.lines[l.banks[first].line].group, 0
	for number := first; ; number++ {
		t.most[t.rows] = 0
		for size := 1; size < party; size++ {
			t.set(l, t.rows, size, c.blocks[size].blocks[number])
		}
		t.rows++
		if t.rows == MaxSplitGroups || !l.behind(number) {
			return
		}
	}
}

// refreshSplits brings the tree of one party up to date. A row affects the splits that begin in it or in one of the
// three before it.
func (c *class) refreshSplits(party int) {
	if c.splits[party].splits == nil {
		c.splits[party] = newTree(c.s.l, party, true)
	}
	for size := 1; size < party; size++ {
		c.refresh(size)
	}
	t := &c.s.scratch.split
	dirty := c.dirty[maxTreeParty+party]
	for word, rows := range dirty {
		for before := 1; before < MaxSplitGroups; before++ {
			rows |= later(dirty, word, before)
		}
		dirty[word] = 0
		for ; rows != 0; rows &= rows - 1 {
			for _, number := range c.s.l.ofLine(uint32(word<<6 + bits.TrailingZeros64(rows))) {
				c.lay(t, number, party)
				c.splits[party].setSplit(c.s.l, number, t.solve(party))
			}
		}
	}
}

// splitByScan runs try 3 for parties that have no trees: it looks at every row, and leaves the best split in the
// scratch.
func (s *seating) splitByScan(party, kind int) bool {
	t, best, bestScore := &s.scratch.split, splitTable{}, noScore
	for _, sp := range s.scratch.spans {
		t.rows = 0
		for number := sp.from; number < sp.to; number++ {
			t.step()
			for t.rows == 0 || t.rows < MaxSplitGroups && s.l.behind(number+uint32(t.rows)-1) {
				s.layByScan(t, number+uint32(t.rows), party, kind)
			}
			t.group = s.l.lines[s.l.banks[number].line].group
			if score := t.solve(party); score < bestScore {
				best, bestScore = *t, score
			}
		}
	}
	*t = best
	return bestScore < noScore
}

// step moves the table one row back.
func (t *splitTable) step() {
	if t.rows == 0 {
		return
	}
	t.rows--
	copy(t.slots[:], t.slots[1:])
	copy(t.costs[:], t.costs[1:])
	copy(t.most[:], t.most[1:])
}

// layByScan adds the row of a bank to the table.
func (s *seating) layByScan(t *splitTable, number uint32, party, kind int) {
	t.most[t.rows] = 0
	count := int(s.l.lines[s.l.banks[number].line].count)
	for size := 1; size < party; size++ {
		slot := none
		if size <= count {
			s.look(&s.scratch.blocks, number, kind, size, s.refuse)
			if _, slot = s.bestOf(&s.scratch.blocks); slot == none && !s.refuse {
				count = 0 // without a block of this size, there is no larger block
			}
		}
		t.set(s.l, t.rows, size, slot)
	}
	t.rows++
}
