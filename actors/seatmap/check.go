package seatmap

import "fmt"

// This file checks the invariants of a map's records, which doc.go lists. Restore runs these checks on the records of a
// snapshot, which may be damaged. So the walk compares a link with its table's size before it follows the link, and
// notices loops.
//
// A chain is a linked list of slots, claims or rosters. A slab's field high is the count of numbers that it has ever
// given out, and a hold of state 0 is an unused record. A forgotten hold is an ended hold that is kept only because
// receipts still refer to it.

// visit is a walk over all records that must each be met exactly once. It has nothing to do with a waiting room.
type visit struct {
	m                      *Map
	claims, rosters, slots []bool   // by number: it was met
	receipts               []uint32 // by hold: the receipts about it
	buyerHolds             []uint32 // by buyer
	buyerPlaces            []uint64 // by buyer
}

// checkRecords checks the records and links that everything else is derived from. It trusts none of them.
func (m *Map) checkRecords() error {
	v := visit{
		m: m, claims: make([]bool, m.claims.high), rosters: make([]bool, m.rosters.high),
		slots: make([]bool, m.plan.slots), receipts: make([]uint32, m.holds.high),
		buyerHolds: make([]uint32, m.buyers.high), buyerPlaces: make([]uint64, m.buyers.high),
	}

	// The holds come first: the later checks use what the walk over them has met and counted.
	for number := range m.holds.high {
		if h := m.holds.at(number); h.state != 0 {
			if err := v.hold(number, h); err != nil {
				return err
			}
		}
	}

	for _, check := range []func() error{v.leftOver, v.free, v.buyers, v.keys, m.checkFares, m.checkCheckIns} {
		if err := check(); err != nil {
			return err
		}
	}

	// checkTombstones follows the queue's numbers later, so they must lie within the table of holds.
	for at := m.tombstones.Head; at < m.tombstones.Tail; at++ {
		if number := *m.tombstones.At(at); number != none && number >= m.holds.high {
			return broken("tombstone %d is of no hold", at)
		}
	}
	return nil
}

// hold checks a hold or order, and walks its slots, claims and rosters.
func (v *visit) hold(number uint32, h *hold) error {
	m := v.m
	if h.state > HoldCancelled && !h.forgotten() {
		return broken("hold %d: state %d", number, h.state)
	}
	if int(h.book) >= len(m.books) {
		return broken("hold %d: price book %d", number, h.book)
	}
	// Only a hold can be tied to the holds of other events in its group. An order never is.
	if h.grouped && h.ordered() {
		return broken("order %d goes with other events", number)
	}

	// Each ticket that has left an order names a place. Places of earlier charts are numbered from formerPlaces on; for
	// a lower number, the unsigned subtraction wraps around and fails the comparison.
	for i := h.lastCancelled(); i != none; i = m.cancelled.at(i).before {
		place := m.cancelled.at(i).place
		inChart := place < uint32(m.plan.slots+len(m.plan.areas))
		inEarlierChart := place-formerPlaces < uint32(len(m.former))
		if !inChart && !inEarlierChart {
			return broken("order %d lost a place that never was", number)
		}
	}

	places, err := v.chain(number, h)
	if err != nil {
		return err
	}
	lowest := uint32(m.plan.slots) // a hold's own claims are on areas, which are numbered after the slots
	sold := h.state == HoldConfirmed
	claimed, err := v.claimChain(h.firstClaim, lowest, sold)
	if err != nil {
		return err
	}
	places += claimed
	// A live record (held or confirmed) has places, and an ended record has none.
	if places != uint64(h.places) || (places > 0) != h.live() {
		return broken("hold %d, %s: %d places, counted %d", number, h.state, h.places, places)
	}

	if h.buyer != none {
		if h.buyer >= m.buyers.high {
			return broken("hold %d: buyer %d", number, h.buyer)
		}
		v.buyerHolds[h.buyer]++
		v.buyerPlaces[h.buyer] += places
	}

	return v.past(number, h)
}

// chain walks the slots of a hold: they know their owner, have its status, and seats come before tables.
func (v *visit) chain(number uint32, h *hold) (places uint64, err error) {
	m := v.m
	status := StatusHeld
	if h.state == HoldConfirmed {
		status = StatusSold
	}

	table := false // whether the previous slot was a table
	for slot := h.firstSlot; slot != none; slot = *m.next.At(slot) {
		isNew := slot < uint32(m.plan.slots) && !v.slots[slot]
		if !isNew || *m.owner.At(slot) != number || *m.status.At(slot) != status {
			return 0, broken("hold %d: slot %d is not its own, or not %s", number, slot, status)
		}
		if table && !m.plan.IsTable(slot) {
			return 0, broken("hold %d: seat %d stands after a table", number, slot)
		}

		table = m.plan.IsTable(slot)
		v.slots[slot] = true
		places++
	}
	return places, nil
}

// claimChain walks a chain of claims and counts their places. No claim may name a place below lowest. If sold is set,
// it also checks the numbers of their tickets.
func (v *visit) claimChain(first, lowest uint32, sold bool) (places uint64, err error) {
	m := v.m
	slots := uint32(m.plan.slots)
	end := slots + m.areaShares() // a claim names a slot, or after the slots one allotment's share of an area
	for number := first; number != none; number = m.claims.at(number).next {
		if number >= m.claims.high || v.claims[number] {
			return 0, broken("claim %d does not exist, or stands in two chains", number)
		}
		v.claims[number] = true

		c := m.claims.at(number)
		// A claim on a slot is for exactly one place. A claim on an area must fit into that area.
		if c.quantity == 0 || c.place < lowest || c.place >= end || (c.place < slots && c.quantity != 1) {
			return 0, broken("claim %d: %d of place %d", number, c.quantity, c.place)
		}
		if c.place >= slots && uint32(c.quantity) > uint32(m.plan.areas[m.placeOf(c.place)-slots].Capacity) {
			return 0, broken("claim %d: %d places of a smaller area", number, c.quantity)
		}

		if sold && c.place >= slots {
			// The tickets of areas are numbered after the slots, unless they come from an earlier chart.
			tooLow := c.ticket < slots && m.tickets == nil // m.tickets is set only after a move
			tooHigh := uint64(c.ticket)+uint64(c.quantity) > uint64(slots)+uint64(m.areaTickets)
			if tooLow || tooHigh {
				return 0, broken("claim %d: tickets from %d", number, c.ticket)
			}
		}
		places += uint64(c.quantity)
	}
	return places, nil
}

// past walks the rosters of a hold, newest first.
func (v *visit) past(number uint32, h *hold) error {
	m := v.m

	// A retake needs the places that the hold had when it expired. So the newest roster, h.past, must be that of the
	// epoch before the present one.
	if h.state == HoldExpired && (h.past >= m.rosters.high || m.rosters.at(h.past).epoch+1 != h.epoch) {
		return broken("hold %d lapsed and its places are not known", number)
	}

	epoch := h.epoch
	for i := h.past; i != none; i = m.rosters.at(i).next {
		if i >= m.rosters.high || v.rosters[i] {
			return broken("roster %d does not exist, or stands in two chains", i)
		}
		v.rosters[i] = true

		r := m.rosters.at(i)
		places, err := v.claimChain(r.first, 0, false) // a roster lists slots, too, and its tickets are not checked
		if err != nil {
			return err
		}
		if places == 0 || places != uint64(r.places) || r.epoch >= epoch {
			return broken("roster %d of hold %d: %d places, counted %d, epoch %d", i, number, r.places, places, r.epoch)
		}
		if err := v.distinct(i, r); err != nil {
			return err
		}
		epoch = r.epoch
	}
	return nil
}

// distinct checks that no slot appears twice in a roster, whose chain was walked before.
func (v *visit) distinct(number uint32, r *roster) error {
	m := v.m
	walk := func(visit func(slot uint32)) {
		for i := r.first; i != none; i = m.claims.at(i).next {
			if place := m.claims.at(i).place; place < uint32(m.plan.slots) {
				visit(place)
			}
		}
	}

	// m.marked sets the slot's bit in m.scratch.marks, and reports whether it was set before.
	twice := false
	walk(func(slot uint32) {
		if seen := m.marked(slot); seen {
			twice = true
		}
	})
	walk(func(slot uint32) { m.scratch.marks[slot>>6] &^= 1 << (slot & 63) }) // the next user expects no marks

	if twice {
		return broken("roster %d names a slot twice", number)
	}
	return nil
}

// leftOver checks the slots and records that belong to no hold.
func (v *visit) leftOver() error {
	m := v.m
	for slot := range uint32(m.plan.slots) {
		status := *m.status.At(slot)
		unlinked := *m.owner.At(slot) == none && *m.next.At(slot) == none
		free := unlinked && (status == StatusFree || status == StatusBlocked)
		if !v.slots[slot] && !free {
			return broken("slot %d is %d and nobody has it", slot, status)
		}
	}
	return nil
}

// free checks that every record is either in use or on the stack of free numbers, once.
func (v *visit) free() error {
	m := v.m
	used := func(number uint32) bool { return m.holds.at(number).state != 0 }
	if err := checkFreeStack(&m.holds, "hold", used); err != nil {
		return err
	}
	if err := checkFreeStack(&m.buyers, "buyer", func(n uint32) bool { return m.buyers.at(n).holds > 0 }); err != nil {
		return err
	}
	if err := checkFreeStack(&m.claims, "claim", func(n uint32) bool { return v.claims[n] }); err != nil {
		return err
	}
	return checkFreeStack(&m.rosters, "roster", func(n uint32) bool { return v.rosters[n] })
}

// checkFreeStack checks that the numbers on a slab's stack are exactly those that are not used.
func checkFreeStack[T comparable](s *slab[T], what string, used func(number uint32) bool) error {
	var zero T
	free := make([]bool, s.high)
	for i := range s.idle { // idle is the height of the stack s.free
		number := *s.free.At(i)
		if number >= s.high || free[number] || used(number) || *s.at(number) != zero {
			return broken("%s %d is free twice, or not free", what, number)
		}
		free[number] = true
	}

	for number := range s.high {
		if !free[number] && !used(number) {
			return broken("%s %d is lost", what, number)
		}
	}
	return nil
}

// buyers compares each buyer's counts with those of the walk over the holds.
func (v *visit) buyers() error {
	for number := range v.m.buyers.high {
		b := v.m.buyers.at(number)
		// A buyer who has passed places on to others counts one hold more, which keeps the buyer's record in use.
		v.buyerHolds[number] += min(b.passed, 1)
		nameless := b.holds > 0 && b.name == 0 && b.account == 0
		if b.holds != v.buyerHolds[number] || uint64(b.places) != v.buyerPlaces[number] || nameless {
			return broken("buyer %d: %d holds and %d places, counted %d and %d", number,
				b.holds, b.places, v.buyerHolds[number], v.buyerPlaces[number])
		}
	}
	return nil
}

// keys checks that every receipt can be answered, and that holds count their receipts correctly.
func (v *visit) keys() error {
	m := v.m
	for _, l := range m.ledgers() {
		for number := l.records.Head; number < l.records.Tail; number++ {
			r := l.records.At(number)

			// A ledger is a queue of receipts. Receipts of requests that changed the state (r.created) belong in
			// m.changes, and no others do. The exception is the receipt of a payment, which retire may move to m.kept.
			mayBeRetired := l == &m.kept && r.state == HoldConfirmed
			misplaced := r.created != (l == &m.changes) && !mayBeRetired
			if r.key == (Key{}) || (r.code != CodeOK && r.hold != none) || misplaced {
				return broken("receipt %d: code %s, hold %d", number, r.code, r.hold)
			}

			if r.hold == none {
				continue
			}
			if err := v.receipt(number, r); err != nil {
				return err
			}
			v.receipts[r.hold]++
		}
	}

	for number := range m.holds.high {
		h := m.holds.at(number)
		if h.receipts != v.receipts[number] || (h.forgotten() && h.receipts == 0) {
			return broken("hold %d has %d receipts, counted %d", number, h.receipts, v.receipts[number])
		}
	}
	return nil
}

// receipt checks that a receipt's hold exists, and still knows the places that the receipt's answer lists.
func (v *visit) receipt(number uint64, r *receipt) error {
	m := v.m
	if r.hold >= m.holds.high || m.holds.at(r.hold).state == 0 || r.state == 0 || r.state > HoldCancelled {
		return broken("receipt %d is about no hold", number)
	}

	h := m.holds.at(r.hold)
	// r.about is the epoch that the hold had when the answer was given.
	if r.about == h.epoch || (r.state != HoldHeld && r.state != HoldConfirmed) {
		return nil // the answer lists the present places, or no places
	}
	for i := h.past; i != none; i = m.rosters.at(i).next {
		if m.rosters.at(i).epoch == r.about {
			return nil
		}
	}
	return broken("receipt %d: no roster of epoch %d", number, r.about)
}

// checkAreas checks that no area has more places than its capacity.
func (m *Map) checkAreas() error {
	for i := range uint32(len(m.plan.areas)) {
		a := m.areas.At(i)
		if min(a.Free, a.Held, a.Sold, a.Blocked) < 0 || a.Free+a.Held+a.Sold+a.Blocked != a.Capacity {
			return broken("area %d: %+v", i, *a)
		}
	}
	return nil
}

// checkHeap checks that every held hold is in the heap of deadlines exactly once, and is not due before its parent.
func (m *Map) checkHeap() error {
	if int(m.deadlines.count) != m.byState[HoldHeld] {
		return broken("%d deadlines for %d held holds", m.deadlines.count, m.byState[HoldHeld])
	}

	for at := range m.deadlines.count {
		d := m.deadlines.heap.At(at)
		number := d.number
		if h := m.holds.at(number); h.state != HoldHeld || h.position != at {
			return broken("hold %d stands at %d of the heap, and says %d", number, at, h.position)
		}
		if *d != m.dueOf(number) {
			return broken("hold %d has another deadline in the heap", number)
		}
		if at > 0 && dueBefore(d, m.deadlines.heap.At((at-1)/2)) {
			return broken("hold %d is due before the one above it", number)
		}
	}
	return nil
}

// checkTombstones checks that every ended hold is in the queue exactly once.
func (m *Map) checkTombstones() error {
	q := &m.tombstones
	found := 0
	for at := q.Head; at < q.Tail; at++ {
		number := *q.At(at)
		if number == none { // the hole that a retaken hold has left
			if at == q.Head {
				return broken("the queue of tombstones begins with a hole")
			}
			continue
		}
		if h := m.holds.at(number); !h.tombstone() || h.position != uint32(at) {
			return broken("hold %d is no tombstone, or not the %dth", number, at)
		}
		found++
	}

	// m.buried is the stored count of the tombstones in the queue.
	if found != m.buried || found != m.byState[HoldReleased]+m.byState[HoldExpired] {
		return broken("%d tombstones, counted %d", m.buried, found)
	}
	return nil
}

func broken(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrBroken, fmt.Sprintf(format, args...))
}
