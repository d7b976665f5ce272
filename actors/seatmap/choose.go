package seatmap

import "slices"

// This file chooses the seats of a best-available request. allocation.go defines which seats are best. The search makes
// up to four tries: (1) a block, which is free seats side by side, that leaves no single free seat beside it; (2) any
// block; (3) a split over consecutive rows; (4) scattered seats. A single free seat is called an orphan, and the
// event's orphan rule says whether orphans matter.
//
// A seating is an event's search state, and s.l is the chart's layout. A bank is the seats of one category in one row.
// A tree finds the best block of one size in a range of banks, without a scan. A lower score is better. The argument
// kind is the class of seats that may be used: ordinary (neither accessible nor companion seats), or everyone.

// seatingScratch is memory that choices reuse.
type seatingScratch struct {
	blocks bankBlocks
	spans  []span
	// The filter is the request's limits on categories, sections and prices. spans has the banks that it allows.
	wanted    []bool   // by category: the filter allows it
	sections  []int32  // the numbers of the sections that the filter names, in ascending order
	bySection bool     // the filter names sections
	chosen    []uint32 // the slots that were chosen
	window    []uint32 // slots
	split     splitTable
}

// begin allocates the memory for a chart whose longest row takes so many words in a bitmap.
func (scratch *seatingScratch) begin(words, categories int) {
	scratch.wanted = make([]bool, categories)
	scratch.blocks = bankBlocks{
		starts: make([]uint64, words), clean: make([]uint64, words),
		joints: make([]uint64, words), run: make([]uint64, words),
	}
}

// choose picks the best seats for a request that was checked, and returns false if no seats fit. It puts them in front
// of the whole tables in p, which is their order in a hold.
func (m *Map) choose(d *decision, orphans OrphanRule, p *picks) bool {
	req := &d.req.BestAvailable
	s := m.seatingOf(d.reach) // of the allotments that the request may take from
	s.setRule(orphans, m.level)
	m.filter(s, req)
	if found := s.seat(m, req); !found {
		return false
	}

	chosen := s.scratch.chosen
	slices.Sort(chosen)
	p.slots = slices.Insert(p.slots, 0, chosen...)
	p.seats = len(chosen)
	p.places += int64(len(chosen))
	return true
}

// seat runs the tries of a request and leaves the seats in scratch.chosen.
func (s *seating) seat(m *Map, req *BestAvailable) bool {
	s.scratch.chosen = s.scratch.chosen[:0]
	party := int(req.Quantity)
	freeOrdinary, freeOthers := s.freeSeats()

	if req.Accessible > 0 {
		return freeOrdinary+freeOthers >= uint32(party) && s.seatAccessible(m, req)
	}

	// Accessible and companion seats are given to other parties only if ordinary seats do not fit.
	if freeOrdinary >= uint32(party) && s.seatFrom(m, req, ordinary) {
		return true
	}
	return freeOthers > 0 && freeOrdinary+freeOthers >= uint32(party) && s.seatFrom(m, req, everyone)
}

// seatFrom runs the tries with the seats of one class, which has enough free seats.
func (s *seating) seatFrom(m *Map, req *BestAvailable, kind int) bool {
	party := int(req.Quantity)
	if req.Together == TogetherAny {
		s.takeBest(party, kind)
		return true
	}

	if slot := s.block(m, party, kind); slot != none {
		s.take(slot, uint32(party))
		return true
	}
	if req.Together == TogetherRequire {
		return false
	}

	// Tries 3 and 4: over neighbouring rows, or else scattered.
	if s.split(party, kind) {
		return true
	}
	return s.scatter(m, party, kind)
}

// take chooses size neighbours from slot on.
func (s *seating) take(slot, size uint32) {
	for i := range size {
		s.scratch.chosen = append(s.scratch.chosen, slot+i)
	}
}

// block returns the first slot of the best block for a party, or none: tries 1 and 2.
func (s *seating) block(m *Map, party, kind int) uint32 {
	if uint32(party) > s.l.longest { // no row has so many seats between two aisles
		return none
	}
	if party > maxTreeParty { // no trees are kept for such large blocks
		return s.blockByScan(m, party, kind)
	}

	c := s.class(kind)
	c.ask(party) // brings its trees up to date

	// The trees in c.clean have only the blocks that leave no single.
	if m.config.Orphans != OrphansAllow {
		if slot := s.bestBlock(&c.clean[party]); slot != none {
			return slot
		}
	}
	return s.bestBlock(&c.blocks[party])
}

// bestBlock returns the first slot of the best block of a tree within the filter.
func (s *seating) bestBlock(t *tree) uint32 {
	best := noScore
	for _, sp := range s.scratch.spans {
		best = min(best, t.best(s.l, sp))
	}
	return blockOf(best)
}

// blockByScan looks at every bank, for parties that have no trees.
func (s *seating) blockByScan(m *Map, party, kind int) uint32 {
	bestClean, best := noScore, noScore // a clean block leaves no single
	found := &s.scratch.blocks
	for _, sp := range s.scratch.spans {
		for bankNumber := sp.from; bankNumber < sp.to; bankNumber++ {
			row := &s.l.lines[s.l.banks[bankNumber].line]
			if row.count < uint32(party) {
				continue
			}

			s.findBlocks(found, bankNumber, kind, party, s.refusesOrphans)
			cleanSlot, anySlot := s.bestOf(found)
			bestClean = min(bestClean, s.l.blockScore(cleanSlot, found.size))
			best = min(best, s.l.blockScore(anySlot, found.size))
		}
	}

	if m.config.Orphans != OrphansAllow && bestClean != noScore {
		return blockOf(bestClean)
	}
	return blockOf(best)
}
