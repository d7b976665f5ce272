package seatmap

import (
	"slices"

	"github.com/parterre/parterre/actors/coder"
)

// This file moves seats and whole tables to another price category while an event is on sale. That needs live prices:
// the setting with which a place costs the price in force when it is taken.
//
// The event then gets its own copy of the plan, which shares everything else with the chart's plan, and has the same
// hash and encoding. Plan.drawn has the categories that the chart gives the slots, and Plan.category the present ones.
// A bank is the seats of one category in one row, so moving a part of a row makes more banks.

// maxExtraBanks bounds how many more banks an event may have than its chart. The work of best available grows with
// them.
const maxExtraBanks = 5_000

// maxListedUnknown bounds the unknown labels in a refusal of OpCategorize, since the event remembers that refusal.
const maxListedUnknown = 1_000

// CategoryPatch holds the fields of OpCategorize besides Request.Add, which names the seats and tables to move.
type CategoryPatch struct {
	Key      string // the category to which they move
	AddWhere *Where // adds all matching seats and whole tables; nil = no filter
}

// putCategory decides OpCategorize: seats and whole tables move to a category, even if they have an owner.
func (m *Map) putCategory(d *decision) Code {
	categories, code := m.patchedCategories(d)
	if code != CodeOK {
		return code
	}
	if code := d.checkVersion(m.SettingsVersion()); code != CodeOK {
		return code
	}

	switch {
	case slices.Equal(categories, m.plan.category):
		return CodeOK // no slot moves
	case len(m.fares.table) >= maxLiveFares: // selling a moved seat may need a new fare, which stores its category
		return m.refuseAt(d, limitFares)
	case !m.plan.hasBanksFor(categories):
		return m.refuseAt(d, limitBanks)
	}

	moved := m.setCategories(categories)
	if m.recorder != nil {
		m.recorder.categorized = moved // for the feed of changes
	}
	m.countConfigured() // raises the version of the settings
	d.changed = true
	return CodeOK
}

// patchedCategories returns the category that each slot has after a request.
func (m *Map) patchedCategories(d *decision) ([]uint16, Code) {
	const areasStay = "an area cannot move to another category: change the price of its category"

	patch := d.req.boxOffice().Category
	switch {
	case patch == nil, patch.AddWhere == nil && d.req.Add.Empty():
		return nil, d.invalid("add", "name seats or tables, or select them with where")
	case m.live == nil:
		return nil, d.invalid("live_prices", "must be switched on in the event's settings before seats can move")
	case len(d.req.Add.Areas) > 0:
		return nil, d.invalid("add.areas", areasStay)
	case patch.AddWhere != nil && len(patch.AddWhere.Areas) > 0:
		return nil, d.invalid("add.where.areas", areasStay)
	}

	to := m.plan.categoryNumber(patch.Key)
	if to < 0 {
		return nil, d.invalid("category", "the chart has no such category")
	}

	// "add." begins the names of the fields in a refusal. matches is nil if the request has no filter.
	matches, code := m.matcher(d, patch.AddWhere, "add.")
	if code != CodeOK {
		return nil, code
	}
	named := &m.scratch.add
	if code := m.pick(d, named, &d.req.Add, "add."); code != CodeOK {
		return nil, code
	}
	// pick has put the names that the chart does not have into the answer's labels.
	if unknown := len(d.ans.Labels); unknown > 0 {
		d.ans.Labels = slices.Delete(d.ans.Labels, min(unknown, maxListedUnknown), unknown)
		return nil, CodeUnknownSeat
	}

	categories := slices.Clone(m.plan.category)
	for _, slot := range named.slots {
		categories[slot] = uint16(to)
	}
	for slot := range categories {
		if matches != nil && matches(uint32(slot)) {
			categories[slot] = uint16(to)
		}
	}
	return categories, CodeOK
}

// setCategories gives each slot a category, and returns how many slots have moved.
func (m *Map) setCategories(categories []uint16) (moved int) {
	for slot := range uint32(m.plan.slots) {
		from, to := m.plan.category[slot], categories[slot]
		if from == to {
			continue
		}

		// Tally 0 counts the whole event, and the tallies of the categories follow it.
		status := *m.status.At(slot)
		m.tallies.Edit(uint32(1 + from))[status]--
		m.tallies.Edit(uint32(1 + to))[status]++
		m.sum += m.plan.categoryElement(slot, to) - m.plan.categoryElement(slot, from)
		moved++
	}

	// The state of best available is arranged by category, so it must follow the new plan.
	m.plan = m.plan.withCategories(categories)
	if m.seating != nil {
		m.seating.replan(m.plan)
	}
	if m.allotments != nil {
		for _, s := range m.allotments.seatings.kept {
			s.seating.replan(m.plan)
		}
	}
	return moved
}

// withCategories returns a copy of the plan in which the slots have other categories.
func (p *Plan) withCategories(categories []uint16) *Plan {
	q := *p
	q.category = categories
	q.layout = &layout{rowLayout: p.layout.rowLayout, category: categories}
	q.layout.layBanks(&q)
	q.extraBanks += len(q.layout.banks) - len(p.layout.banks)
	return &q
}

// hasBanksFor reports whether the plan stays within maxExtraBanks if its slots get other categories.
func (p *Plan) hasBanksFor(categories []uint16) bool {
	chartBanks := len(p.layout.banks) - p.extraBanks
	banks := 0
	p.layout.eachBank(categories, len(p.categories), func(bank) { banks++ })
	return banks-chartBanks <= maxExtraBanks
}

// categoryNumber returns the index of a category, or -1 if the chart does not have it.
func (p *Plan) categoryNumber(key string) int {
	return slices.IndexFunc(p.categories, func(c CategorySpec) bool { return c.Key == key })
}

// categoryMark returns how a fare stores the category in which a place is taken: the category plus one, or 0 if it is
// the one that the chart gives the place. Areas, which are numbered after the slots, never move, and so get 0.
func (p *Plan) categoryMark(place uint32, category int) uint16 {
	if place >= uint32(p.slots) || int(p.drawn[place]) == category {
		return 0
	}
	return uint16(category + 1)
}

// sameCategories reports whether two slots are in one category, both now and in the chart.
func (p *Plan) sameCategories(a, b uint32) bool {
	return p.category[a] == p.category[b] && p.drawn[a] == p.drawn[b]
}

// categoryNow returns the present category of a slot, an area, or an allotment's share of an area.
func (m *Map) categoryNow(place uint32) int {
	if slots := uint32(m.plan.slots); place >= slots {
		return m.plan.areas[m.placeOf(place)-slots].Category
	}
	return m.plan.CategoryOf(place)
}

// takenIn returns the category that a slot had when it was taken, which its fare stores: see categoryMark.
func (m *Map) takenIn(slot uint32, fare uint16) int {
	if fare != 0 && m.fares.table[fare].category != 0 {
		return int(m.fares.table[fare].category) - 1
	}
	return int(m.plan.drawn[slot])
}

// Run is a range of seats and whole tables, numbered as in View.Changes.
type Run struct{ First, Count uint32 }

// MovedRuns returns, by category, the places that an event has moved there from the category that the chart gives them.
// It returns nil if there are no such places.
func (p *Plan) MovedRuns() [][]Run {
	if p.isAsDrawn() {
		return nil
	}

	// The marks are in the order in which views number places. A mark is the new category plus one, or 0.
	marks := make([]uint16, p.slots)
	for slot := range uint32(p.slots) {
		marks[p.numberOf(slot)] = p.categoryMark(slot, p.CategoryOf(slot))
	}

	byCategory := make([][]Run, len(p.categories))
	for number, mark := range marks {
		if mark == 0 {
			continue
		}
		if runs := byCategory[mark-1]; number > 0 && marks[number-1] == mark { // it continues the last run
			runs[len(runs)-1].Count++
		} else {
			byCategory[mark-1] = append(runs, Run{First: uint32(number), Count: 1})
		}
	}
	return byCategory
}

// categoryElement returns the state hash of a slot's category. It is 0 unless the slot has moved.
func (p *Plan) categoryElement(slot uint32, category uint16) uint64 {
	if category == p.drawn[slot] {
		return 0
	}
	return finish(fold(seedCategory, pair(slot, uint32(category))))
}

func (p *Plan) recomputeSumOfCategories() (sum uint64) {
	for slot, category := range p.category {
		sum += p.categoryElement(uint32(slot), category)
	}
	return sum
}

// asDrawn returns the plan with the categories of its chart.
func (p *Plan) asDrawn() *Plan {
	if p.isAsDrawn() {
		return p
	}
	return p.withCategories(p.drawn)
}

// isAsDrawn reports whether every slot has the category that the chart gives it.
func (p *Plan) isAsDrawn() bool {
	// Until a slot moves, both fields are the same slice, and need no comparison.
	return p.slots == 0 || &p.category[0] == &p.drawn[0] || slices.Equal(p.category, p.drawn)
}

// movedSlots writes the slots that are not in the chart's category into a snapshot, or reads them from it.
func (s *snapshot) movedSlots() {
	const what = "category of a seat"
	p := s.m.plan
	categories := slices.Clone(p.category)
	isMoved := func(slot int) bool { return categories[slot] != p.drawn[slot] }
	// s.selected calls the function for each moved slot: when writing, those that isMoved selects, and when reading,
	// those that the snapshot lists. s.Want marks a snapshot that is being read as damaged unless its condition holds.
	s.selected(what, p.slots, isMoved, func(slot int) {
		coder.Number(s.Coder, what, &categories[slot], uint64(len(p.categories)-1))
		s.Want(what, isMoved(slot))
	})

	if s.Reads && s.OK() && !slices.Equal(categories, p.category) {
		s.m.plan = p.withCategories(categories)
	}
}
