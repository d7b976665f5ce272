package seatmap

import "math/bits"

// This file keeps the search trees (tree.go) of a seating (seating.go) up to date. They know the best block of each
// size, and are updated only when a request needs them:
//
//  1. A seat becomes free or taken. mark notes that its row is dirty for every tree.
//  2. Later, a request for three seats calls ask(3). That calls refresh, which goes through the rows that are dirty for
//     the size 3. rescanBank scans each bank of such a row, and stores its best blocks in the trees.
//
// So a row that has changed ten times between two such requests is scanned only once for that size.
//
// A block is free seats of one category side by side, and its size is their number. A single is a free seat without a
// free neighbour; the orphan rule says whether a choice may leave one. A split seats a party in rows behind each other.
// A line is a row, and a bank is a line's seats of one category. Bitmaps have 64 lines in a word.

// class holds the trees over the seats of one class, each made when it is first needed.
type class struct {
	s      *seating
	kind   int                    // ordinary or everyone
	clean  [maxTreeParty + 1]tree // by size: the blocks that leave no single
	blocks [maxTreeParty + 1]tree // by size: all blocks that may be taken; and the tree anySeat
	splits [maxTreeParty + 1]tree // by size of the party; refreshSplits (split.go) brings them up to date
	// dirty has a bitmap for each tree, with a bit for every row that changed since that tree was brought up to date.
	// The two trees of blocks of one size share dirty[size]. For the trees of splits, see dirtyForSplits.
	dirty       [2*maxTreeParty + 2][]uint64
	lastMarked  uint32                   // the row that was marked last, or none if a tree was brought up to date since
	clock       uint64                   // counts the marks
	refreshedAt [maxTreeParty + 1]uint64 // by size: the clock when the trees of blocks were last brought up to date
	askedSizes  uint                     // a bit for each size with which ask was ever called
}

// anySeat is used like a size. Its tree has the blocks of one seat whatever the orphan rule says, for requests that
// want the best seats wherever they are.
const anySeat = 0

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

// dirtyForSplits returns the bitmap of the rows that have changed since a party's tree of splits was updated.
func (c *class) dirtyForSplits(party int) []uint64 { return c.dirty[maxTreeParty+party] }

// mark notes for all trees that a row has changed. The seats of a party are mostly in one row, which is marked once.
func (c *class) mark(line uint32) {
	if line == c.lastMarked {
		return
	}

	c.lastMarked = line
	c.clock++
	word := line >> 6
	bit := uint64(1) << (line & 63)
	for i := range c.dirty {
		c.dirty[i][word] |= bit
	}
}

// markAll marks every row as dirty for all trees.
func (c *class) markAll() {
	c.lastMarked = none
	for i := range c.dirty {
		for line := range uint32(len(c.s.l.lines)) {
			c.dirty[i][line>>6] |= 1 << (line & 63)
		}
	}
}

// ask brings the trees of blocks of one size up to date. Of the other sizes that were ever asked for, it also refreshes
// the one that is furthest behind, if that is more than keepUpMarks.
func (c *class) ask(size int) {
	c.refresh(size)
	c.askedSizes |= 1 << size

	stalest := -1
	longestLag := uint64(keepUpMarks)
	for other, refreshedAt := range &c.refreshedAt {
		wasAsked := c.askedSizes>>other&1 != 0
		if lag := c.clock - refreshedAt; wasAsked && lag > longestLag {
			stalest = other
			longestLag = lag
		}
	}
	if stalest >= 0 {
		c.refresh(stalest)
	}
}

// refresh brings the trees of blocks of one size up to date.
func (c *class) refresh(size int) {
	c.lastMarked = none // the dirty bits are cleared below, so mark must not skip its last row again
	c.refreshedAt[size] = c.clock
	if c.blocks[size].nodes == nil {
		c.blocks[size] = newBlockTree(c.s.l, max(size, 1)) // anySeat has blocks of one
		if size != anySeat {
			c.clean[size] = newBlockTree(c.s.l, size)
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
			for _, bank := range c.s.l.ofLine(line) {
				c.rescanBank(bank, size)
			}
		}
	}
}

// rescanBank finds the best blocks of one size in a bank, and stores them in the trees.
func (c *class) rescanBank(bank uint32, size int) {
	s := c.s
	found := &s.scratch.blocks
	obeysOrphanRule := size != anySeat && s.refusesOrphans
	s.findBlocks(found, bank, c.kind, max(size, 1), obeysOrphanRule)
	clean, all := s.bestOf(found) // first slots of the best block that leaves no single, and of the best of all
	c.blocks[size].setBlock(s.l, bank, all)
	if size != anySeat {
		c.clean[size].setBlock(s.l, bank, clean)
	}
}
