package seatmap

import "slices"

// This file has the part of Check (checkderived.go) for the search state of best available: the seatings, with their
// classes and trees.

// checkSeating compares each seating with one that is built from scratch. There is one for the open places, and one
// for each set of allotments that is cached.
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

	// The new seating needs the same orphan rule, which says whether a choice may leave a single free seat.
	fresh := newSeating(m, r)
	fresh.refusesOrphans = s.refusesOrphans
	fresh.newOrphanRules = s.newOrphanRules

	sameSeats := slices.Equal(s.free, fresh.free) && slices.Equal(s.open, fresh.open)
	sameCounts := slices.Equal(s.counts, fresh.counts) && slices.Equal(s.totals, fresh.totals)
	if !sameSeats || !sameCounts {
		return broken("free seats by row are not those of the slots")
	}

	// A class has the search trees for one kind of seats: ordinary ones, or all. Comparing updates them, so it gets a
	// copy.
	for kind, c := range s.classes {
		if c == nil {
			continue
		}
		if err := c.clone().compare(fresh.class(kind)); err != nil {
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
func (c *class) compare(fresh *class) error {
	for size := range c.blocks {
		if c.blocks[size].nodes == nil {
			continue
		}
		c.refresh(size)
		fresh.refresh(size)
		if !c.blocks[size].equal(&fresh.blocks[size]) || !c.clean[size].equal(&fresh.clean[size]) {
			return broken("class %d: blocks of %d are not those made anew", c.kind, size)
		}
	}

	// A split seats a party in several blocks (split.go). There is a tree of splits for each size of party.
	for party := range c.splits {
		if c.splits[party].splits == nil {
			continue
		}
		c.refreshSplits(party)
		fresh.refreshSplits(party)
		if !c.splits[party].equal(&fresh.splits[party]) {
			return broken("class %d: splits of %d are not those made anew", c.kind, party)
		}
	}
	return nil
}
