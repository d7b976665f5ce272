package seatmap

import (
	"math/bits"
	"slices"
)

// This file chooses the seats of a best-available request whose party needs accessible seats. allocation.go has the
// rules. It looks for one block, which is free seats side by side. If there is none, accessiblesplit.go divides the
// party over several rows.
//
// The search goes bank by bank: a bank is the seats of one category in one row (layout.go). A block is clean if it
// leaves no single free seat beside it.

// accessibleParty is a party that needs accessible seats.
type accessibleParty struct {
	size  int
	needs int // how many of its seats must be accessible
}

// seatAccessible seats a party that needs accessible seats. It scans every row that has such seats, which is cheap
// because both these parties and these rows are few. The orphan rule never refuses these parties (since
// feature.OrphanRules): they have nowhere else to go.
func (s *seating) seatAccessible(m *Map, req *BestAvailable) bool {
	party := accessibleParty{size: int(req.Quantity), needs: int(req.Accessible)}
	if slot := s.bestAccessibleBlock(party, m.config.Orphans); slot != none {
		s.take(slot, uint32(party.size))
		return true
	}

	if req.Together == TogetherRequire {
		return false
	}
	return s.splitAccessible(party)
}

// accessibleBlock is a block that has enough accessible seats for a party.
type accessibleBlock struct {
	surplus int    // accessible seats that the party does not need
	score   uint64 // made of its seats' ranks and its first slot; noScore = there is no block
}

// beats reports whether b is better than other: it wastes fewer accessible seats, or as many with a lower score.
func (b accessibleBlock) beats(other accessibleBlock) bool {
	if other.score == noScore {
		return true
	}
	return b.surplus < other.surplus || (b.surplus == other.surplus && b.score < other.score)
}

// bestAccessibleBlock returns the first slot of the best block for a party, or none. Unless the orphan rule allows
// singles, a clean block comes before all others.
func (s *seating) bestAccessibleBlock(party accessibleParty, orphans OrphanRule) uint32 {
	bestClean, best := accessibleBlock{score: noScore}, accessibleBlock{score: noScore}
	for _, allowed := range s.scratch.spans {
		for _, bankNumber := range s.l.accessibleIn(allowed) {
			if s.freeAccessible(bankNumber) < party.needs {
				continue
			}

			found := s.findBlocksOfAnySeats(bankNumber, party.size)
			for slot, isClean := range found.all {
				surplus := s.accessibleSeats(found, slot) - party.needs
				if surplus < 0 {
					continue
				}

				block := accessibleBlock{surplus: surplus, score: s.l.blockScore(slot, found.size)}
				if isClean && block.beats(bestClean) {
					bestClean = block
				}
				if block.beats(best) {
					best = block
				}
			}
		}
	}

	if orphans != OrphansAllow && bestClean.score != noScore {
		return blockOf(bestClean.score)
	}
	return blockOf(best.score) // none for noScore
}

// findBlocksOfAnySeats returns a bank's blocks of one size, with accessible, companion and ordinary seats alike. The
// result is valid until the next search.
func (s *seating) findBlocksOfAnySeats(bankNumber uint32, size int) *bankBlocks {
	// The orphan rule binds these parties only below feature.OrphanRules.
	refuseSingles := s.refusesOrphans && !s.newOrphanRules
	found := &s.scratch.blocks
	s.findBlocks(found, bankNumber, everyone, size, refuseSingles)
	return found
}

// accessibleIn lists the banks of a span that have accessible seats.
func (l *layout) accessibleIn(sp span) []uint32 {
	from, _ := slices.BinarySearch(l.accessibleBanks, sp.from)
	to, _ := slices.BinarySearch(l.accessibleBanks, sp.to)
	return l.accessibleBanks[from:to]
}

// freeAccessible counts the free accessible seats of a bank.
func (s *seating) freeAccessible(bankNumber uint32) (seats int) {
	b := &s.l.banks[bankNumber]
	row := &s.l.lines[b.line]
	// The bitmaps have one bit for each seat. This row's bits begin at the word row.word.
	for i := range row.words() {
		word := s.free[int(row.word)+i] & s.l.accessible[int(row.word)+i]
		seats += bits.OnesCount64(s.l.inBank(b, i, word))
	}
	return seats
}

// accessibleSeats counts the accessible seats of the found block that begins at slot.
func (s *seating) accessibleSeats(found *bankBlocks, slot uint32) (seats int) {
	bitmap := s.l.accessible[found.row.word : int(found.row.word)+found.row.words()]
	for i := 0; i < int(found.size); i += 64 {
		word := bitsToRight(bitmap, 0, int(slot-found.row.first)+i) // the 64 seats from the block's seat i on
		if rest := int(found.size) - i; rest < 64 {
			word &= 1<<rest - 1 // without the seats after the block
		}
		seats += bits.OnesCount64(word)
	}
	return seats
}
