package seatmap

import "math/bits"

// This file finds the blocks of one bank, for best available (allocation.go has the rules). A bank is the seats of one
// category in one row, and a block is some free neighbours among them. A single is a free seat that is left without a
// free neighbour. Some seats, such as accessible ones, are sold alone by their nature, and never count as singles. The
// orphan rule is the event's setting that may forbid leaving a single.
//
// findBlocks finds all blocks of one size, and bestOf then picks the best of them. Both are methods of seating, the
// state of the search. It has the free seats (s.free), and the layout of the rows (s.l).
//
// All work is done on bitmaps in which bit i is about seat i of the row, so one instruction handles 64 seats. "Left"
// means the lower seats, and "right" the higher ones. For example, these are the bitmaps for blocks of three, in a row
// without an aisle in which seat 5 is sold:
//
//	seat    0 1 2 3 4 5 6 7
//	free    1 1 1 1 1 0 1 1
//	joints  1 1 1 1 0 0 1 0   this seat and the next are free neighbours
//	starts  1 1 1 0 0 0 0 0   two joints in a row begin here, and so does a block of three
//	clean   1 0 1 0 0 0 0 0   the block 1-2-3 is not clean, since it leaves the singles 0 and 4
//
// If the orphan rule refuses singles, seat 1 is also taken out of starts.

// bankBlocks are the blocks of one size in one bank.
type bankBlocks struct {
	bank      *bank
	row       *line
	size      uint32
	starts    []uint64 // a block may begin at this seat
	clean     []uint64 // that block leaves no single
	free      []uint64 // the free seats of the row, of any category
	soldAlone []uint64 // these seats are never singles; nil = every seat can be one
	joints    []uint64 // this seat and the next one are free neighbours
	run       []uint64 // scratch memory, in which findStarts counts the joints in a row
}

// findBlocks fills b with a bank's blocks of size seats. kind is the class of seats that may be used: ordinary (no
// accessible or companion seats), or everyone. With refuseSingles, it keeps only the blocks that the orphan rule
// allows.
func (s *seating) findBlocks(b *bankBlocks, bankNumber uint32, kind, size int, refuseSingles bool) {
	l := s.l
	b.bank = &l.banks[bankNumber]
	b.size = uint32(size)
	b.row = &l.lines[b.bank.line]

	// Take this row's part of the bitmaps of the whole chart.
	words := b.row.words()
	first := int(b.row.word)
	b.free = s.free[first : first+words]
	linked := l.linked[first : first+words] // no aisle is between this seat and the next
	b.soldAlone = nil
	if s.newOrphanRules { // only since feature.OrphanRules do seats that are sold alone not count as singles
		b.soldAlone = l.soldAlone[first : first+words]
	}

	// A seat fits if it is free, and belongs to the bank and to the class. Each such seat is a block of one.
	fit := b.starts[:words]
	for i, free := range b.free {
		fit[i] = l.inBank(b.bank, i, free)
		if kind == ordinary {
			fit[i] &= l.ordinary[first+i]
		}
	}
	b.starts = fit
	b.clean = b.clean[:words]
	b.joints = b.joints[:words]
	b.run = b.run[:words]

	// A row of up to 64 seats takes a shorter way to the same result.
	if words == 1 {
		b.finishInOneWord(linked[0], refuseSingles)
		return
	}

	b.findStarts(linked)
	b.markClean(refuseSingles)
}

// findStarts fills b.joints, and narrows b.starts from the seats that fit to those at which b.size of them begin side
// by side.
func (b *bankBlocks) findStarts(linked []uint64) {
	// b.joints gets all joints, since a seat of any category can become a single. b.run gets only those between seats
	// that fit.
	fit := b.starts
	for i := range linked {
		b.joints[i] = b.free[i] & bitsToRight(b.free, i, 1) & linked[i]
		b.run[i] = fit[i] & bitsToRight(fit, i, 1) & linked[i]
	}

	jointsInBlock := int(b.size) - 1
	if jointsInBlock <= 0 {
		return
	}

	// In the loop, a bit of b.run says that length joints in a row begin at its seat. A round can double that number:
	// for a block of 6, it is 1, 2, 4, 5.
	for length := 1; length < jointsInBlock; {
		step := min(length, jointsInBlock-length)
		for i := range b.run {
			b.run[i] &= bitsToRight(b.run, i, step)
		}
		length += step
	}
	copy(b.starts, b.run)
}

// finishInOneWord does the work of findStarts and markClean for a row that fits into one word, without their loops.
func (b *bankBlocks) finishInOneWord(linked uint64, refuseSingles bool) {
	free := b.free[0]
	starts := b.starts[0]
	last := b.size - 1

	// Keep the seats at which b.size fitting neighbours begin. Each round can double the length that is checked.
	joints := free & (free >> 1) & linked
	if last > 0 {
		starts &= starts >> 1 & linked
		for length := uint32(1); length < last; {
			step := min(length, last-length)
			starts &= starts >> step
			length += step
		}
	}

	// For a block that begins at a seat, left says that a free neighbour is on its left, and singleLeft that this
	// neighbour has no further one. right and singleRight say the same about the other side.
	right, left := joints>>last, joints<<1
	singleLeft, singleRight := left&^(joints<<2), right&^(joints>>b.size)
	if b.soldAlone != nil {
		singleLeft &^= b.soldAlone[0] << 1
		singleRight &^= b.soldAlone[0] >> b.size
	}

	clean := starts &^ singleLeft &^ singleRight
	if refuseSingles {
		// The orphan rule also allows a single on one side if the other side has no free neighbour: see markClean.
		starts &= clean | (singleLeft &^ right) | (singleRight &^ left)
	}
	b.starts[0] = starts
	b.clean[0] = clean
}

// markClean fills b.clean with the starts of the blocks that leave no single. With refuseSingles, it also takes the
// blocks that the orphan rule forbids out of b.starts.
//
// The rule allows a single on one side if the other side has no free neighbour, since no choice avoids it then. For
// example, three of four free neighbours always leave one.
func (b *bankBlocks) markClean(refuseSingles bool) {
	last := int(b.size) - 1
	for i := range b.starts {
		// For a block that begins at a seat, left says that a free neighbour is on its left, and left2 that this
		// neighbour has another one. right and right2 say the same about the other side.
		left := bitsToLeft(b.joints, i, 1)
		left2 := bitsToLeft(b.joints, i, 2)
		right := bitsToRight(b.joints, i, last)
		right2 := bitsToRight(b.joints, i, last+1)

		// A neighbour that has no further one would be a single, unless it is sold alone by its nature.
		singleLeft, singleRight := left&^left2, right&^right2
		if b.soldAlone != nil {
			singleLeft &^= bitsToLeft(b.soldAlone, i, 1)
			singleRight &^= bitsToRight(b.soldAlone, i, last+1)
		}

		b.clean[i] = b.starts[i] &^ singleLeft &^ singleRight
		if refuseSingles {
			b.starts[i] &= b.clean[i] | (singleLeft &^ right) | (singleRight &^ left)
		}
	}
}

// all yields the blocks of a bank in order: the first slot, and whether the block leaves no single.
func (b *bankBlocks) all(yield func(slot uint32, clean bool) bool) {
	for i, starts := range b.starts {
		// Visit each set bit, lowest first. Bit number bit of word i stands for the row's seat i*64+bit.
		for ; starts != 0; starts &= starts - 1 {
			bit := bits.TrailingZeros64(starts)
			slot := b.row.first + uint32(i<<6+bit)
			isClean := b.clean[i]>>bit&1 != 0
			if !yield(slot, isClean) {
				return
			}
		}
	}
}

// bitsToRight returns word i of a bitmap in which each seat has the bit of the seat that is "by" seats to its right.
// Beyond the end of the bitmap, all bits are 0.
func bitsToRight(bitmap []uint64, i, by int) uint64 {
	at := i + by>>6 // a word has 64 seats
	shift := by & 63
	if at >= len(bitmap) {
		return 0
	}

	word := bitmap[at] >> shift
	if at+1 < len(bitmap) {
		word |= bitmap[at+1] << (64 - shift)
	}
	return word
}

// bitsToLeft is like bitsToRight, for the seat that is one or two seats to the left.
func bitsToLeft(bitmap []uint64, i, by int) uint64 {
	word := bitmap[i] << by
	if i > 0 {
		word |= bitmap[i-1] >> (64 - by)
	}
	return word
}

// bestOf returns the first slots of the best block that leaves no single and of the best block overall. Either is none
// if there is no such block. The best block has the lowest sum of its seats' ranks.
func (s *seating) bestOf(b *bankBlocks) (clean, all uint32) {
	clean, all = none, none
	bestClean, best := noScore, noScore
	sums := s.l.sums // by slot: the sum of the ranks of all slots before it

	for i, starts := range b.starts {
		// Visit each set bit, lowest first.
		for ; starts != 0; starts &= starts - 1 {
			bit := bits.TrailingZeros64(starts)
			slot := b.row.first + uint32(i<<6+bit)

			// Slots ascend, so the first of equal sums is the best.
			sum := sums[slot+b.size] - sums[slot]
			if sum < best {
				best = sum
				all = slot
			}
			if sum < bestClean && b.clean[i]>>bit&1 != 0 { // this block leaves no single
				bestClean = sum
				clean = slot
			}
		}
	}
	return clean, all
}
