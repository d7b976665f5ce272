package seatmap

import (
	"slices"
)

// This file has Check, which tests call, and the checks of all that a map derives from its records: counters, indexes,
// the state hash, and the search state of best available. Each check computes the data from scratch, and compares it
// with what the map has kept up to date. check.go checks the records themselves.

// Check verifies every invariant of the state, in time proportional to the state's size. It never panics, whatever the
// state is.
func (m *Map) Check() error {
	for _, check := range []func() error{m.checkRecords, m.checkDerived, m.checkSums, m.checkSeating} {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

// checkDerived verifies the data that is derived from the records. The records must be checked first.
func (m *Map) checkDerived() error {
	checks := []func() error{
		m.checkCounts, m.checkAreas, m.checkAllotments, m.checkHeap, m.checkTombstones, m.checkIndexes, m.checkText,
	}
	for _, check := range checks {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

// checkCounts compares the running counters with a count from scratch.
func (m *Map) checkCounts() error {
	// A second map counts the same records, and only reads them. The blocked places of an area are in no record.
	again := newMap(m.plan)
	again.status = m.status
	again.holds = m.holds
	again.claims = m.claims
	again.allotments = m.allotments
	for i := range uint32(len(m.plan.areas)) {
		again.areas.Edit(i).Blocked = m.areas.At(i).Blocked
	}
	again.recount()

	for i := range uint32(len(m.plan.areas)) {
		a := m.areas.At(i)
		if *a != *again.areas.At(i) {
			return broken("area %d is %+v, counted %+v", i, *a, *again.areas.At(i))
		}
	}
	// A tally counts places by status. There is one for the whole event, one for each category, and one for each
	// section.
	for i := range uint32(1 + len(m.plan.categories) + len(m.plan.sections)) {
		if *m.tallies.At(i) != *again.tallies.At(i) {
			return broken("tally %d is %v, counted %v", i, *m.tallies.At(i), *again.tallies.At(i))
		}
	}

	if m.allotments != nil {
		counts := m.allotments.counts
		m.countAllotted() // replaces the slice with a fresh count
		if !slices.Equal(counts, m.allotments.counts) {
			return broken("places by allotment are %v, counted %v", counts, m.allotments.counts)
		}
	}

	var byState [stateCount]int
	for number := range m.holds.high {
		// State 0 is an unused record. A forgotten hold is kept only for the receipts that refer to it.
		if h := m.holds.at(number); h.state != 0 && !h.forgotten() {
			byState[h.state]++
		}
	}
	if byState != m.byState {
		return broken("holds by state are %v, counted %v", m.byState, byState)
	}
	return nil
}

// checkIndexes checks that everything is found by its name, and nothing else is.
func (m *Map) checkIndexes() error {
	ids := 0
	for number := range m.holds.high {
		if h := m.holds.at(number); h.state != 0 && !h.forgotten() {
			ids++
			if found, ok := m.findHold(h.id); !ok || found != number {
				return broken("hold %d is not found by its id", number)
			}
		}
	}

	names := 0
	for number := range m.buyers.high {
		if b := m.buyers.at(number); b.holds > 0 {
			names++
			if found, ok := m.findBuyer(m.buyerID(number), m.buyerHash(number)); !ok || found != number {
				return broken("buyer %d is not found by name", number)
			}
		}
	}

	if ids != m.holdIDs.Len() || names != m.buyerNames.Len() {
		return broken("%d of %d ids and %d of %d buyers in the indexes",
			m.holdIDs.Len(), ids, m.buyerNames.Len(), names)
	}

	// A ledger is a queue of receipts, with an index of their keys.
	for _, l := range m.ledgers() {
		if l.records.Count() != uint64(l.keys.Len()) {
			return broken("%d of %d keys in the index", l.keys.Len(), l.records.Count())
		}
		for number := l.records.Head; number < l.records.Tail; number++ {
			if _, found, ok := l.find(l.records.At(number).key); !ok || found != number {
				return broken("receipt %d is not found by its key", number)
			}
		}
	}
	return nil
}

// checkText checks that the arena counts exactly the live strings.
func (m *Map) checkText() error {
	live := 0
	for number := range m.buyers.high {
		id := m.buyerID(number)
		live += textSize(id.name) + textSize(id.account)
	}
	for number := range m.holds.high {
		live += textSize(m.text.get(m.holds.at(number).reference)) + textSize(m.metadataOf(number))
	}
	for _, l := range m.ledgers() {
		for number := l.records.Head; number < l.records.Tail; number++ {
			if r := l.records.At(number); r.code != CodeOK {
				live += textSize(m.text.get(text(r.about))) // the texts of a refusal
			}
		}
	}
	m.eachCheckIn(func(_ uint64, number uint32) { live += textSize(m.text.get(m.inside.records.at(number).gate)) })

	if live != m.text.live {
		return broken("%d bytes of strings, counted %d", m.text.live, live)
	}
	return nil
}

// checkSums compares the running state hash with the hash from scratch.
func (m *Map) checkSums() error {
	if sum := m.recomputeSum(); sum != m.sum {
		return broken("the state's sum is %016x, from scratch %016x", m.sum, sum)
	}
	if now, again := m.Hash(), m.Rehash(); now != again {
		return broken("the state hash is %016x, from scratch %016x", now, again)
	}
	return nil
}

// checkSeating compares each seating, the search state of best available (seating.go), with one that is built from
// scratch. There is one for the open places, and one for each set of allotments that is cached.
func (m *Map) checkSeating() error {
	if a := m.allotments; a != nil {
		for _, s := range a.seatings.kept {
			if err := m.checkSeatingOf(s.seating, &reach{set: s.set}); err != nil {
				return err
			}
		}
	}
	return m.checkSeatingOf(m.seating, nil)
}

// checkSeatingOf checks the seating for the allotments in r, or for the open places if r is nil. s may be nil: seatings
// are made on first use.
func (m *Map) checkSeatingOf(s *seating, r *reach) error {
	if s == nil {
		return nil
	}

	// The new seating needs the same orphan rule, which says whether a choice may leave a single free seat. refuse says
	// that it may not, and newer that the rule is the one of feature.OrphanRules.
	again := newSeating(m, r)
	again.refuse = s.refuse
	again.newer = s.newer

	sameSeats := slices.Equal(s.free, again.free) && slices.Equal(s.open, again.open)
	sameCounts := slices.Equal(s.counts, again.counts) && slices.Equal(s.totals, again.totals)
	if !sameSeats || !sameCounts {
		return broken("free seats by row are not those of the slots")
	}

	// A class has the search trees for one kind of seats: ordinary ones, or all. Comparing updates them, so it gets a
	// copy.
	for kind, c := range s.classes {
		if c == nil {
			continue
		}
		if err := c.clone().compare(again.class(kind)); err != nil {
			return err
		}
	}
	return nil
}

// clone returns a copy that can be brought up to date while c stays as it is.
func (c *class) clone() *class {
	d := *c
	for size := range c.blocks {
		d.clean[size] = c.clean[size].clone()
		d.blocks[size] = c.blocks[size].clone()
		d.splits[size] = c.splits[size].clone()
	}
	for i := range c.dirty {
		d.dirty[i] = slices.Clone(c.dirty[i])
	}
	return &d
}

func (t *tree) clone() tree {
	return tree{
		size: t.size, blocks: slices.Clone(t.blocks), splits: slices.Clone(t.splits), nodes: slices.Clone(t.nodes),
	}
}

func (t *tree) equal(u *tree) bool {
	return slices.Equal(t.blocks, u.blocks) && slices.Equal(t.splits, u.splits) && slices.Equal(t.nodes, u.nodes)
}

// compare brings the trees of both classes up to date, and reports the first one that differs. It skips the trees that
// no request has needed yet.
func (c *class) compare(again *class) error {
	for size := range c.blocks {
		if c.blocks[size].nodes == nil {
			continue
		}
		c.refresh(size)
		again.refresh(size)
		if !c.blocks[size].equal(&again.blocks[size]) || !c.clean[size].equal(&again.clean[size]) {
			return broken("class %d: blocks of %d are not those made anew", c.kind, size)
		}
	}

	// A split seats a party in several blocks (split.go). There is a tree of splits for each size of party.
	for party := range c.splits {
		if c.splits[party].splits == nil {
			continue
		}
		c.refreshSplits(party)
		again.refreshSplits(party)
		if !c.splits[party].equal(&again.splits[party]) {
			return broken("class %d: splits of %d are not those made anew", c.kind, party)
		}
	}
	return nil
}
