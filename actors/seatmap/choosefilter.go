package seatmap

import (
	"slices"
	"strconv"
)

// This file checks a best-available request, and turns its filter (categories, sections and prices) into the spans of
// banks in which choose.go may search. A bank is the seats of one category in one row, and banks are numbered by
// category, then section, then row (layout.go).

// span is the adjacent banks from..to-1 of one category: all its banks, or its banks in one section.
type span struct{ category, from, to uint32 }

// checkBestAvailable checks a best-available request against the event and its chart.
func (m *Map) checkBestAvailable(d *decision) Code {
	req := &d.req.BestAvailable
	limit := m.placesPerHold(d.req)
	switch {
	case len(d.req.Add.Seats) > 0:
		return d.invalid("best_available", "choose seats or wish, not both")
	case req.Quantity < 1:
		return d.invalid("best_available.quantity", "want at least 1")
	case req.Quantity > limit:
		return d.invalid("best_available.quantity", "at most "+strconv.Itoa(int(limit))+" places in one hold")
	case req.Accessible < 0 || req.Accessible > req.Quantity:
		return d.invalid("best_available.accessible", "want 0 to the quantity")
	case req.Together > TogetherAny:
		return d.invalid("best_available.together", "want prefer, require or any")
	case req.MinPrice < 0:
		return d.invalid("best_available.min_price", "must not be negative")
	case req.MaxPrice < 0 || (req.MaxPrice > 0 && req.MaxPrice < req.MinPrice):
		return d.invalid("best_available.max_price", "must not be negative or below min_price")
	case len(req.Categories) > MaxBestAvailableKeys:
		return d.invalid("best_available.categories", "at most 100")
	case len(req.Sections) > MaxBestAvailableKeys:
		return d.invalid("best_available.sections", "at most 100")
	}

	for i, key := range req.Categories {
		if m.plan.categoryNumber(key) < 0 {
			return d.invalid(field("best_available.", "categories", i), "the chart has no such category")
		}
	}
	for i, key := range req.Sections {
		if !slices.ContainsFunc(m.plan.sections, func(s SectionSpec) bool { return s.Key == key }) {
			return d.invalid(field("best_available.", "sections", i), "the chart has no such section")
		}
	}
	return CodeOK
}

// filter finds the banks that a request's categories, sections and prices allow, and puts them into scratch.spans.
func (m *Map) filter(s *seating, req *BestAvailable) {
	scratch := &s.scratch
	scratch.spans = scratch.spans[:0]
	scratch.sections = scratch.sections[:0]
	scratch.bySection = len(req.Sections) > 0
	clear(scratch.wanted)

	if scratch.bySection {
		for i := range m.plan.sections {
			if slices.Contains(req.Sections, m.plan.sections[i].Key) {
				scratch.sections = append(scratch.sections, int32(i))
			}
		}
	}

	// The first prices of a list are those of the first ticket type, one for each category.
	for c, price := range m.pricesNow().prices[:len(m.plan.categories)] {
		if price < req.MinPrice || (req.MaxPrice > 0 && price > req.MaxPrice) {
			continue
		}
		if len(req.Categories) > 0 && !slices.Contains(req.Categories, m.plan.categories[c].Key) {
			continue
		}

		scratch.wanted[c] = true
		s.addSpans(uint32(c))
	}
}

// addSpans adds the spans of a category. If the filter names sections, it adds only those sections.
func (s *seating) addSpans(category uint32) {
	l := s.l
	scratch := &s.scratch
	from, to := l.firstBank[category], l.firstBank[category+1]
	if from == to {
		return
	}
	if !scratch.bySection {
		scratch.spans = append(scratch.spans, span{category, from, to})
		return
	}

	// A cell is the category's banks in one section. It ends where the next cell begins.
	cells := l.cells[l.firstCell[category]:l.firstCell[category+1]]
	for _, section := range scratch.sections {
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
		scratch.spans = append(scratch.spans, span{category, cells[i].first, end})
	}
}

// freeSeats counts the free seats that the filter allows.
func (s *seating) freeSeats() (ordinarySeats, otherSeats uint32) {
	for _, sp := range s.scratch.spans {
		isWholeCategory := sp.from == s.l.firstBank[sp.category] && sp.to == s.l.firstBank[sp.category+1]
		if isWholeCategory {
			ordinarySeats += s.totals[sp.category][ordinaryCount]
			otherSeats += s.totals[sp.category][specialCount]
			continue
		}

		// The span is a part of the category, so the counts of its cells are added up: see addSpans.
		for i := s.l.banks[sp.from].cell; i <= s.l.banks[sp.to-1].cell; i++ {
			ordinarySeats += s.counts[i][ordinaryCount]
			otherSeats += s.counts[i][specialCount]
		}
	}
	return ordinarySeats, otherSeats
}
