package seatmap

import (
	"cmp"
	"slices"
)

// This file divides a party that needs accessible seats over two to four consecutive rows, if no single block fits it
// (accessible.go). Such a split has one block in each row, for one group of the party. allocation.go has the rules.
//
// splitAccessible calls trySplitsFrom for each row in which a split may begin. There, fillTable finds the best blocks
// of the rows, and tryBlocks tries their combinations. A bank is the seats of one category in one row. The banks of a
// category are numbered row by row (layout.go).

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
// tryBlocks first tries the sizes 1 and 2. A2 with B1 B2 has no accessible seat, and A1 must not be a group of its own.
// So the sizes 2 and 1 win: A1 A2 with B1.
type accessibleTable struct {
	firstBank uint32 // of the first row
	rows      int    // how many rows are filled
	slots     [MaxSplitGroups][maxTreeParty][maxTreeParty]uint32
}

// accessibleSplit is a split of a party that needs accessible seats.
type accessibleSplit struct {
	groups       int
	surplus      int // accessible seats that the party does not need; negative while it has too few
	groupsOfOne  int
	rankSum      uint64 // over all seats; lower is better
	firstRow     uint32 // its number in the plan
	category     uint32
	sizes, slots [MaxSplitGroups]uint32 // of each group; a slot is its first seat
}

// beats reports whether a is better than b, in the order of allocation.go.
func (a *accessibleSplit) beats(b *accessibleSplit) bool {
	return cmp.Or(
		cmp.Compare(a.groups, b.groups),
		cmp.Compare(a.surplus, b.surplus),
		cmp.Compare(a.groupsOfOne, b.groupsOfOne),
		cmp.Compare(a.rankSum, b.rankSum),
		cmp.Compare(a.firstRow, b.firstRow),
		cmp.Compare(a.category, b.category),
		slices.Compare(a.sizes[:], b.sizes[:]),
		slices.Compare(a.slots[:], b.slots[:]),
	) < 0
}

// accessibleSearch is the state of one search for a split.
type accessibleSearch struct {
	layout *layout
	party  accessibleParty
	table  accessibleTable // moves on from row to row
	best   accessibleSplit // of all rows so far
}

func (search *accessibleSearch) hasSplit() bool { return search.best.groups > 0 }

// splitAccessible chooses the seats of the best split, and reports whether there is one. It does not split parties of
// more than maxTreeParty.
func (s *seating) splitAccessible(party accessibleParty) bool {
	if party.size < 2 || party.size > maxTreeParty {
		return false
	}

	// A split includes a row with accessible seats, so it begins in such a row or in one of the three rows before. Each
	// beginning is tried once: if the banks 5 and 7 have accessible seats, those are 2 to 5, and then only 6 and 7.
	search := accessibleSearch{layout: s.l, party: party}
	for _, allowed := range s.scratch.spans {
		firstBank := allowed.from
		for _, accessibleBank := range s.l.accessibleIn(allowed) {
			if accessibleBank >= firstBank+MaxSplitGroups {
				firstBank = accessibleBank - (MaxSplitGroups - 1)
			}
			for ; firstBank <= accessibleBank; firstBank++ {
				s.trySplitsFrom(&search, firstBank, allowed.category)
			}
		}
	}

	for group := range search.best.groups {
		s.take(search.best.slots[group], search.best.sizes[group])
	}
	return search.hasSplit()
}

// trySplitsFrom tries the splits that begin in one bank, and keeps the best in search.best.
func (s *seating) trySplitsFrom(search *accessibleSearch, firstBank, category uint32) {
	// A split can use the rows that follow without a gap. They must have enough accessible seats together.
	rows := 1
	accessible := s.freeAccessible(firstBank)
	for rows < MaxSplitGroups && s.l.behind(firstBank+uint32(rows)-1) {
		accessible += s.freeAccessible(firstBank + uint32(rows))
		rows++
	}
	if accessible < search.party.needs {
		return
	}

	s.fillTable(&search.table, firstBank, rows, search.party.size)
	firstRow := s.l.planRowOfBank(firstBank)
	for groups := 2; groups <= rows; groups++ {
		if search.hasSplit() && groups > search.best.groups {
			break // fewer groups are always better
		}
		empty := accessibleSplit{groups: groups, surplus: -search.party.needs, firstRow: firstRow, category: category}
		search.tryBlocks(empty, 0, search.party.size)
	}
}

// fillTable fills the table with so many rows, beginning with firstBank.
func (s *seating) fillTable(table *accessibleTable, firstBank uint32, rows, partySize int) {
	// Keep the rows that the table has from the last call. If it has the banks 2 to 5, and firstBank is 3, then the
	// banks 3 to 5 move to the front.
	keptRows := 0
	if firstBank > table.firstBank && firstBank-table.firstBank < uint32(table.rows) {
		keptRows = copy(table.slots[:], table.slots[firstBank-table.firstBank:table.rows])
	}
	table.firstBank = firstBank
	table.rows = rows

	for row := keptRows; row < rows; row++ {
		for size := 1; size < partySize; size++ { // a split has at least two groups
			s.findBestBlocks(&table.slots[row][size], firstBank+uint32(row), size)
		}
	}
}

// findBestBlocks sets best[n] to the first slot of a bank's best block of that size with n accessible seats, or none.
func (s *seating) findBestBlocks(best *[maxTreeParty]uint32, bankNumber uint32, size int) {
	for n := range best {
		best[n] = none
	}

	found := s.findBlocksOfAnySeats(bankNumber, size)
	for slot := range found.all {
		n := s.accessibleSeats(found, slot)
		if s.l.blockScore(slot, found.size) < s.l.blockScore(best[n], found.size) {
			best[n] = slot
		}
	}
}

// tryBlocks adds each fitting block of one row of the table to a partial split, which has the blocks of the earlier
// rows, and calls itself for the next row. It keeps the best complete split in search.best.
func (search *accessibleSearch) tryBlocks(partial accessibleSplit, row, peopleLeft int) {
	laterGroups := partial.groups - row - 1
	minSize := 1
	if laterGroups == 0 {
		minSize = peopleLeft
	}
	maxSize := min(peopleLeft-laterGroups, search.party.size-1) // every other group needs a person

	for size := minSize; size <= maxSize; size++ {
		for accessible, slot := range search.table.slots[row][size] {
			// An accessible seat is never a group of its own: another member of the party must sit beside it.
			if slot == none || (size == 1 && accessible > 0) {
				continue
			}

			split := partial
			split.sizes[row] = uint32(size)
			split.slots[row] = slot
			split.surplus += accessible
			split.rankSum += search.layout.rankSum(slot, uint32(size))
			if size == 1 {
				split.groupsOfOne++
			}

			if laterGroups > 0 {
				search.tryBlocks(split, row+1, peopleLeft-size)
			} else if split.surplus >= 0 && (!search.hasSplit() || split.beats(&search.best)) {
				search.best = split
			}
		}
	}
}
