package seatmap

import (
	"slices"
	"strconv"
)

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
func (f *seatingScratch) begin(words, categories int) {
	f.wanted = make([]bool, categories)
	f.blocks = bankBlocks{
		starts: make([]uint64, words), clean: make([]uint64, words),
		joints: make([]uint64, words), run: make([]uint64, words),
	}
}

// choose picks the best seats for a request that was checked, and returns false if no seats fit. It puts them in front
// of the whole tables in p, which is their order in a hold.
func (m *Map) choose(d *decision, orphans OrphanRule, p *picks) bool {
	w := &d.req.BestAvailable
	s := m.seatingOf(d.reach) // of the allotments that the request may take from
	s.setRule(orphans, m.level)
	m.filter(s, w)
	if found := s.seat(m, w); !found {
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
func (s *seating) seat(m *Map, w *BestAvailable) bool {
	s.scratch.chosen = s.scratch.chosen[:0]
	party := int(w.Quantity)
	counts := s.freeSeats()
	freeOrdinary, freeOthers := counts[0], counts[1]

	if w.Accessible > 0 {
		return freeOrdinary+freeOthers >= uint32(party) && s.seatAccessible(m, w)
	}

	// Accessible and companion seats are given to other parties only if ordinary seats do not fit.
	if freeOrdinary >= uint32(party) && s.seatFrom(m, w, ordinary) {
		return true
	}
	return freeOthers > 0 && freeOrdinary+freeOthers >= uint32(party) && s.seatFrom(m, w, everyone)
}

// seatFrom runs the tries with the seats of one class, which has enough free seats.
func (s *seating) seatFrom(m *Map, w *BestAvailable, kind int) bool {
	party := int(w.Quantity)
	if w.Together == TogetherAny {
		s.takeBest(party, kind)
		return true
	}

	if slot := s.block(m, party, kind); slot != none {
		s.take(slot, uint32(party))
		return true
	}
	if w.Together == TogetherRequire {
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
	// Index 0 is the best block that leaves no single, and index 1 the best block of all.
	slots := [2]uint32{none, none}
	best := [2]uint64{noScore, noScore}
	for _, sp := range s.scratch.spans {
		for number := sp.from; number < sp.to; number++ {
			row := s.l.banks[number].line // the layout calls a row a line
			if s.l.lines[row].count < uint32(party) {
				continue
			}

			// look fills v with the bank's blocks of that size. With s.refuse, it keeps only those that the orphan rule
			// allows.
			v := &s.scratch.blocks
			s.look(v, number, kind, party, s.refuse)
			clean, all := s.bestOf(v)
			for i, slot := range [2]uint32{clean, all} {
				if slot != none && s.l.blockScore(slot, v.size) < best[i] {
					slots[i] = slot
					best[i] = s.l.blockScore(slot, v.size)
				}
			}
		}
	}

	if m.config.Orphans != OrphansAllow && slots[0] != none {
		return slots[0]
	}
	return slots[1]
}

// span is the adjacent banks from..to-1 of one category: all its banks, or its banks in one section.
type span struct{ category, from, to uint32 }

// checkBestAvailable checks a best-available request against the event and its chart.
func (m *Map) checkBestAvailable(d *decision) Code {
	w := &d.req.BestAvailable
	limit := m.placesPerHold(d.req)
	switch {
	case len(d.req.Add.Seats) > 0:
		return d.invalid("best_available", "choose seats or wish, not both")
	case w.Quantity < 1:
		return d.invalid("best_available.quantity", "want at least 1")
	case w.Quantity > limit:
		return d.invalid("best_available.quantity", "at most "+strconv.Itoa(int(limit))+" places in one hold")
	case w.Accessible < 0 || w.Accessible > w.Quantity:
		return d.invalid("best_available.accessible", "want 0 to the quantity")
	case w.Together > TogetherAny:
		return d.invalid("best_available.together", "want prefer, require or any")
	case w.MinPrice < 0:
		return d.invalid("best_available.min_price", "must not be negative")
	case w.MaxPrice < 0 || (w.MaxPrice > 0 && w.MaxPrice < w.MinPrice):
		return d.invalid("best_available.max_price", "must not be negative or below min_price")
	case len(w.Categories) > MaxBestAvailableKeys:
		return d.invalid("best_available.categories", "at most 100")
	case len(w.Sections) > MaxBestAvailableKeys:
		return d.invalid("best_available.sections", "at most 100")
	}

	for i, key := range w.Categories {
		if m.plan.categoryNumber(key) < 0 {
			return d.invalid(field("best_available.", "categories", i), "the chart has no such category")
		}
	}
	for i, key := range w.Sections {
		if !slices.ContainsFunc(m.plan.sections, func(s SectionSpec) bool { return s.Key == key }) {
			return d.invalid(field("best_available.", "sections", i), "the chart has no such section")
		}
	}
	return CodeOK
}

// filter finds the banks that a request's categories, sections and prices allow, and puts them into scratch.spans.
func (m *Map) filter(s *seating, w *BestAvailable) {
	f := &s.scratch
	f.spans = f.spans[:0]
	f.sections = f.sections[:0]
	f.bySection = len(w.Sections) > 0
	clear(f.wanted)

	if f.bySection {
		for i := range m.plan.sections {
			if slices.Contains(w.Sections, m.plan.sections[i].Key) {
				f.sections = append(f.sections, int32(i))
			}
		}
	}

	// The first prices of a list are those of the first ticket type, one for each category.
	for c, price := range m.pricesNow().prices[:len(m.plan.categories)] {
		if price < w.MinPrice || (w.MaxPrice > 0 && price > w.MaxPrice) {
			continue
		}
		if len(w.Categories) > 0 && !slices.Contains(w.Categories, m.plan.categories[c].Key) {
			continue
		}

		f.wanted[c] = true
		s.addSpans(uint32(c))
	}
}

// addSpans adds the spans of a category. If the filter names sections, it adds only those sections.
func (s *seating) addSpans(category uint32) {
	l := s.l
	f := &s.scratch
	from, to := l.firstBank[category], l.firstBank[category+1]
	if from == to {
		return
	}
	if !f.bySection {
		f.spans = append(f.spans, span{category, from, to})
		return
	}

	// A cell is the category's banks in one section. It ends where the next cell begins.
	cells := l.cells[l.firstCell[category]:l.firstCell[category+1]]
	for _, section := range f.sections {
		i, ok := slices.BinarySearchFunc(cells, section, func(c cell, section int32) int {
			return int(c.section - section)
		})
		if !ok {
			continue
		}

		end := to
		if i+1 < len(cells) {
			end = cells[i+1].first
		}
		f.spans = append(f.spans, span{category, cells[i].first, end})
	}
}

// freeSeats counts the free seats of the filter: ordinary ones, and the others.
func (s *seating) freeSeats() (counts [2]uint32) {
	for _, sp := range s.scratch.spans {
		isWholeCategory := sp.from == s.l.firstBank[sp.category] && sp.to == s.l.firstBank[sp.category+1]
		if isWholeCategory {
			counts[0] += s.totals[sp.category][0]
			counts[1] += s.totals[sp.category][1]
			continue
		}

		// The span is a part of the category, so the counts of its cells are added up: see addSpans.
		for i := s.l.banks[sp.from].cell; i <= s.l.banks[sp.to-1].cell; i++ {
			counts[0] += s.counts[i][0]
			counts[1] += s.counts[i][1]
		}
	}
	return counts
}
