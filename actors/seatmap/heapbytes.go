package seatmap

import "unsafe"

// This file adds up the memory that a map takes: HeapBytes is the total, and the other functions measure one part each.
// A factor such as 8 is the size of a slice's element in bytes. A ledger is a queue of receipts. A seating, with its
// classes and trees, is the search state of best available; allotments cache further seatings.

func (a *arena) heapBytes() int {
	bytes := cap(a.chunks) * int(unsafe.Sizeof([]byte{}))
	for _, chunk := range a.chunks {
		bytes += cap(chunk)
	}
	return bytes
}

func (l *ledger) heapBytes() int { return l.records.Bytes() + l.keys.Bytes() }

func (s *seating) heapBytes() int {
	if s == nil {
		return 0
	}

	bytes := 8*(cap(s.free)+cap(s.open)+cap(s.counts)+cap(s.totals)) + s.scratch.heapBytes()
	for _, c := range s.classes {
		if c != nil {
			bytes += c.heapBytes()
		}
	}
	return bytes
}

func (a *allotments) seatingBytes() (bytes int) {
	if a == nil {
		return 0
	}

	for _, s := range a.seatings.kept {
		bytes += s.seating.heapBytes()
	}
	for _, e := range a.seatings.extents {
		bytes += 8 * cap(e.runs)
	}
	return bytes
}

func (c *class) heapBytes() int {
	bytes := 8 * len(c.dirty) * cap(c.dirty[0]) // bitmaps of one size
	for size := range c.blocks {
		bytes += c.clean[size].heapBytes() + c.blocks[size].heapBytes() + c.splits[size].heapBytes()
	}
	return bytes
}

func (t *tree) heapBytes() int { return 4*cap(t.blocks) + 8*cap(t.splits) + 8*cap(t.nodes) }

func (f *seatingScratch) heapBytes() int {
	const bitmaps = 4 // f.blocks owns starts, clean, joints and run, which all have one size
	return bitmaps*8*cap(f.blocks.starts) + cap(f.wanted) + 12*cap(f.spans) +
		4*cap(f.sections) + 4*cap(f.chosen) + 4*cap(f.window)
}

func (t *offerTable) heapBytes() int {
	if t == nil {
		return 0
	}

	bytes := t.records.heapBytes() + t.tickets.Bytes()
	for _, queue := range t.queues {
		bytes += 4 * cap(queue)
	}
	return bytes
}

// HeapBytes returns the memory that a map's tables take. It does not count the plan.
func (m *Map) HeapBytes() int {
	return m.status.Bytes() + m.owner.Bytes() + m.next.Bytes() + m.areas.Bytes() + m.tallies.Bytes() +
		m.holds.heapBytes() + m.claims.heapBytes() + m.rosters.heapBytes() + m.buyers.heapBytes() +
		m.cancelled.heapBytes() + m.offers.heapBytes() + m.fares.slots.Bytes() + m.tokenLimits.places.Bytes() +
		m.changes.heapBytes() + m.kept.heapBytes() + m.recent.heapBytes() +
		m.deadlines.heap.Bytes() + m.tombstones.Bytes() +
		m.holdIDs.Bytes() + m.buyerNames.Bytes() + m.text.heapBytes() +
		int(unsafe.Sizeof(priceBook{}))*cap(m.books) + 8*cap(m.scratch.marks) +
		m.seating.heapBytes() + m.allotments.seatingBytes()
}

func (s *slab[T]) heapBytes() int { return s.records.Bytes() + s.free.Bytes() }
