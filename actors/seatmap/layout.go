package seatmap

import (
	"cmp"
	"math/bits"
	"slices"
)

// This file arranges a chart's seats for best available, the search that chooses seats for a buyer. The search looks
// for blocks, which are free seats side by side, with the lowest sum of ranks. A seat's rank says how good it is, 0
// best. The search works on bitmaps of rows, and on a tree for each category (tree.go).
//
// The layout divides the seats in three ways:
//   - A line is a row, or a table that is sold by seat. Lines are ordered by section, those without one first, and
//     within a section as in the plan. The plan has another number for a row or table, which is called its group.
//   - A bank is the seats of one category in one line. The banks of a category are the leaves of its tree.
//   - A cell is the banks of one category in one section.
//
// Take one section with two lines. The digits are the seats' categories, and | is an aisle:
//
//	line 0:  0 0 | 1 1
//	line 1:  0 0 0
//
// Banks are numbered by category, and then by line. A bank's mask has bit i set if the line's seat i is in the bank:
//
//	bank  category  line  mask    cell
//	0     0         0     0b0011  0
//	1     0         1     0b0111  0
//	2     1         0     0b1100  1
//
// So firstBank is {0, 2, 3}: category 0 has the banks from 0 to before 2, and category 1 those from 2 to before 3. In
// the same way, firstOfLine {0, 2, 3} cuts lineBanks {0, 2, 1} into the banks 0 and 2 of line 0, and bank 1 of line 1.
// The bitmap linked has 0b0101 for line 0, since only its seats 0 and 2 have a neighbour after them.

// layout is a plan as best available sees it. It is computed from the plan, never changes, and is shared by the plan's
// events. In a bitmap of seats, each line begins with a new 64-bit word, and the line's bit i stands for its seat i.
// Each list whose name begins with "first" has one more entry at its end, which says where the last range ends.
type layout struct {
	rowLayout
	banks           []bank   // by category, then line
	masks           []uint64 // the bitmaps of the banks' seats, one after another; see bank.mask
	category        []uint16 // by slot; the same slice as Plan.category
	accessibleBanks []uint32 // banks that have accessible seats
	firstBank       []uint32 // by category: its first bank
	firstNode       []uint32 // by category: the first inner node of its tree
	lineBanks       []uint32 // banks of line i: lineBanks[firstOfLine[i]:firstOfLine[i+1]]
	firstOfLine     []uint32 // by line: where its banks begin in lineBanks
	cells           []cell
	firstCell       []uint32 // by category: its first cell
}

// rowLayout is the part of a layout that does not depend on categories.
type rowLayout struct {
	lines      []line
	lineOf     []uint32 // by group: its line; none for a table that is sold whole
	linked     []uint64 // a bit is set if the next seat is a neighbour: no aisle or end of the row is between them
	ordinary   []uint64 // the seats that are neither accessible nor companion seats
	accessible []uint64
	soldAlone  []uint64 // seats, such as accessible ones, that may be left without a free neighbour
	sums       []uint64 // sums[slot] is the sum of the ranks of all slots before
	longest    uint32   // the most neighbours that any line has side by side
}

// line is a row in the layout's order.
type line struct {
	first, count uint32 // its first slot, and the number of its seats
	word         uint32 // its first word in the bitmaps of seats
	group        uint32
	section      int32 // -1 for none
}

// words returns how many words the row takes in a bitmap.
func (l *line) words() int { return int(l.count+63) / 64 }

// bank is the seats of one category in one row: a leaf of the trees.
type bank struct {
	line     uint32
	mask     uint32 // its first word in masks; none if its row has no masks: see maxMaskedBanks
	cell     uint32
	category uint16
}

// cell is a category within a section: the banks from first up to the next cell's first. The search counts free seats
// by cell.
type cell struct {
	section int32
	first   uint32
}

// newLayout computes the layout of a plan: first the lines, then their bitmaps, and then the banks and cells.
func newLayout(p *Plan) *layout {
	l := &layout{category: p.category}
	l.layRows(p)
	for i := range l.lines {
		l.laySeats(p, &l.lines[i])
	}
	l.layBanks(p)

	// With these running sums, the sum of a block's ranks is one subtraction. The ranks 5, 1, 2 give the sums 0, 5, 6,
	// 8, so the last two seats have 8 - 5 = 3.
	l.sums = make([]uint64, p.slots+1)
	for slot, rank := range p.rank {
		l.sums[slot+1] = l.sums[slot] + uint64(rank)
	}
	return l
}

// rankSum returns the sum of the ranks of size slots, from first on.
func (l *rowLayout) rankSum(first, size uint32) uint64 { return l.sums[first+size] - l.sums[first] }

// layRows puts the rows into their order, and allocates the bitmaps.
func (l *layout) layRows(p *Plan) {
	for i, r := range p.rows {
		l.lines = append(l.lines, line{first: r.first, count: r.count, group: uint32(i), section: r.section})
	}
	for i, t := range p.tables {
		if !t.whole {
			group := uint32(len(p.rows) + i)
			l.lines = append(l.lines, line{first: t.first, count: t.chairs, group: group, section: -1})
		}
	}
	slices.SortStableFunc(l.lines, func(a, b line) int { return cmp.Compare(a.section, b.section) })

	// Tell each group its line, and give each line its words in the bitmaps.
	l.lineOf = make([]uint32, len(p.rows)+len(p.tables))
	for i := range l.lineOf {
		l.lineOf[i] = none
	}
	words := 0
	for i := range l.lines {
		row := &l.lines[i]
		l.lineOf[row.group] = uint32(i)
		row.word = uint32(words)
		words += row.words()
	}

	l.linked = make([]uint64, words)
	l.ordinary = make([]uint64, words)
	l.accessible = make([]uint64, words)
	l.soldAlone = make([]uint64, words)
}

// laySeats fills the bitmaps of one row.
func (l *layout) laySeats(p *Plan, row *line) {
	run := uint32(0) // seats since the last aisle
	for i := range row.count {
		flags := p.flags[row.first+i]
		word := row.word + (i >> 6) // a word has 64 seats
		bit := uint64(1) << (i & 63)

		run++
		l.longest = max(l.longest, run)
		if i+1 < row.count && flags&aisleAfter == 0 {
			l.linked[word] |= bit
		} else {
			run = 0
		}

		if flags&SeatAccessible != 0 {
			l.accessible[word] |= bit
		}
		if flags&soldAlone != 0 {
			l.soldAlone[word] |= bit
		}
		if flags&(SeatAccessible|SeatCompanion) == 0 {
			l.ordinary[word] |= bit
		}
	}
}

// maxMaskedBanks bounds the masks of a row of more than 64 seats. A mask is the bitmap of one bank's seats. If such a
// row has more categories than this, its masks would take more memory than the chart, so it gets none: see inBank.
const maxMaskedBanks = 16

// eachBank calls visit with each bank of each line. bySlot has the category of each slot, and categories is the number
// of categories.
func (l *rowLayout) eachBank(bySlot []uint16, categories int, visit func(bank)) {
	seen := make([]uint32, categories) // by category: the last line that has it, plus one
	for i, row := range l.lines {
		for _, category := range bySlot[row.first : row.first+row.count] {
			if seen[category] != uint32(i)+1 {
				seen[category] = uint32(i) + 1
				visit(bank{line: uint32(i), category: category})
			}
		}
	}
}

// layBanks divides the lines into banks, and computes all that depends on them: cells, sizes of trees, and masks.
func (l *layout) layBanks(p *Plan) {
	// Number the banks by category. Within a category they stay in the order of their lines, and so of their sections.
	byCategory := make([][]bank, len(p.categories))
	l.eachBank(p.category, len(p.categories), func(b bank) {
		byCategory[b.category] = append(byCategory[b.category], b)
	})
	l.banks = slices.Concat(byCategory...)

	l.layCells(len(p.categories))

	l.firstNode = []uint32{0}
	for c := range p.categories {
		l.firstNode = append(l.firstNode, l.firstNode[c]+treeNodes(l.firstBank[c+1]-l.firstBank[c]))
	}

	l.listBanks()
	bankOf := make([]uint32, len(p.categories))
	for i := range l.lines {
		l.layMasks(p, uint32(i), bankOf)
	}

	// layMasks has listed a bank once for each of its accessible seats.
	slices.Sort(l.accessibleBanks)
	l.accessibleBanks = slices.Compact(l.accessibleBanks)
}

// layCells divides the banks into cells, and fills firstBank and firstCell.
func (l *layout) layCells(categories int) {
	l.firstBank = make([]uint32, categories+1)
	l.firstCell = make([]uint32, categories+1)
	for i := range l.banks {
		b := &l.banks[i]
		section := l.lines[b.line].section
		beginsCell := i == 0 || l.banks[i-1].category != b.category || l.lines[l.banks[i-1].line].section != section
		if beginsCell {
			l.cells = append(l.cells, cell{section: section, first: uint32(i)})
		}
		b.cell = uint32(len(l.cells) - 1)

		// The next category begins after this bank and its cell, at the earliest.
		l.firstBank[b.category+1] = uint32(i + 1)
		l.firstCell[b.category+1] = uint32(len(l.cells))
	}

	// A category without banks ends where it begins.
	for c := range categories {
		l.firstBank[c+1] = max(l.firstBank[c+1], l.firstBank[c])
		l.firstCell[c+1] = max(l.firstCell[c+1], l.firstCell[c])
	}
}

// listBanks fills lineBanks and firstOfLine. The banks of a line are in the order of their categories.
func (l *layout) listBanks() {
	// This is a counting sort: the counts by line add up to the place where each line's list begins.
	l.firstOfLine = make([]uint32, len(l.lines)+1)
	for i := range l.banks {
		l.firstOfLine[l.banks[i].line+1]++
	}
	for i := range l.lines {
		l.firstOfLine[i+1] += l.firstOfLine[i]
	}

	// Put each bank into its line's list. next has the next unused place of each list.
	l.lineBanks = make([]uint32, len(l.banks))
	next := slices.Clone(l.firstOfLine)
	for i := range l.banks {
		at := &next[l.banks[i].line]
		l.lineBanks[*at] = uint32(i)
		*at++
	}
}

// layMasks makes the masks of a line's banks, and notes those with accessible seats. bankOf is scratch memory, by
// category.
func (l *layout) layMasks(p *Plan, lineNumber uint32, bankOf []uint32) {
	row := &l.lines[lineNumber]
	banks := l.ofLine(lineNumber)
	masked := row.words() <= 1 || len(banks) <= maxMaskedBanks

	// Give each bank an empty mask, if the line gets masks, and note in bankOf which bank each category has here.
	for _, b := range banks {
		bankOf[l.banks[b].category] = b
		l.banks[b].mask = none
		if masked {
			l.banks[b].mask = uint32(len(l.masks))
			l.masks = append(l.masks, make([]uint64, row.words())...)
		}
	}

	// Enter each seat into its bank.
	for i := range row.count {
		b := bankOf[p.category[row.first+i]]
		if p.flags[row.first+i]&SeatAccessible != 0 {
			l.accessibleBanks = append(l.accessibleBanks, b)
		}
		if masked {
			l.masks[l.banks[b].mask+(i>>6)] |= 1 << (i & 63) // sets bit i of the bank's mask
		}
	}
}

// inBank takes word number i of a row's bitmap, and returns it with only the seats of bank b.
func (l *layout) inBank(b *bank, i int, word uint64) uint64 {
	if b.mask != none {
		return word & l.masks[int(b.mask)+i]
	}

	// The row has too many categories for masks, so each seat of the word is looked up.
	first := l.lines[b.line].first + uint32(i)<<6
	kept := uint64(0)
	for rest := word; rest != 0; rest &= rest - 1 { // each set bit, lowest first
		if l.category[first+uint32(bits.TrailingZeros64(rest))] == b.category {
			kept |= rest & -rest // its lowest bit
		}
	}
	return kept
}

// ofLine lists the banks of a line, by category.
func (l *layout) ofLine(lineNumber uint32) []uint32 {
	return l.lineBanks[l.firstOfLine[lineNumber]:l.firstOfLine[lineNumber+1]]
}

// bankOf returns the bank of a category in a line that has it.
func (l *layout) bankOf(lineNumber uint32, category uint16) uint32 {
	banks := l.ofLine(lineNumber)
	if len(banks) == 1 {
		return banks[0]
	}

	i, _ := slices.BinarySearchFunc(banks, category, func(b uint32, category uint16) int {
		return cmp.Compare(l.banks[b].category, category)
	})
	return banks[i]
}

// behind reports whether bank b+1 stands in the row behind bank b's: same category, same section, next row.
func (l *layout) behind(b uint32) bool {
	if int(b)+1 >= len(l.banks) {
		return false
	}
	here, next := &l.banks[b], &l.banks[b+1]
	return next.cell == here.cell && next.line == here.line+1
}
