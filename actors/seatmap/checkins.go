package seatmap

import "github.com/parterre/parterre/actors/pages"

// This file stores which tickets are inside: checked in at a gate, and not checked out since. ticket.go decides the
// scans.

// checkIn is the record of a ticket that is inside. An unused record has atMillis 0. The ticket's number is enough to
// name it, since no two valid tickets of an event have the same number.
type checkIn struct {
	atMillis int64
	ticket   uint32
	gate     text
}

// checkIns are the tickets that are inside. The number of a record in the slab is not part of the state hash, so it may
// differ between replicas.
type checkIns struct {
	records slab[checkIn]
	tickets pages.Index // finds a record by its ticket; derived from the records
}

// used reports whether any ticket is inside.
func (c *checkIns) used() bool { return c.records.live() > 0 }

func hashTicket(ticket uint32) uint64 { return finish(uint64(ticket)) }

func (m *Map) checkInHash(number uint32) uint64 {
	return hashTicket(m.inside.records.at(number).ticket)
}

// eachCheckIn calls visit with the number of each check-in's record, and with its hash in the index.
func (m *Map) eachCheckIn(visit func(hash uint64, number uint32)) {
	for number := range m.inside.records.high {
		if m.inside.records.at(number).atMillis != 0 {
			visit(m.checkInHash(number), number)
		}
	}
}

func (m *Map) findCheckIn(ticket uint32) (number uint32, ok bool) {
	if !m.inside.used() {
		return none, false
	}
	// The index yields candidates by hash, so each is compared.
	for at := m.inside.tickets.Start(hashTicket(ticket)); ; {
		number, ok = m.inside.tickets.Next(&at)
		if !ok || m.inside.records.at(number).ticket == ticket {
			return number, ok
		}
	}
}

// letIn notes that a ticket is inside.
func (m *Map) letIn(ticket uint32, gate string, now int64) {
	number := m.inside.records.take()
	*m.inside.records.edit(number) = checkIn{atMillis: now, ticket: ticket, gate: m.text.put(gate)}
	m.sum += m.checkInElement(number)
	m.inside.tickets.Insert(hashTicket(ticket), number, m.eachCheckIn) // eachCheckIn refills the index if it must grow
}

// letOut removes a ticket's check-in, and reports whether it had one.
func (m *Map) letOut(ticket uint32) bool {
	number, inside := m.findCheckIn(ticket)
	if !inside {
		return false
	}

	m.sum -= m.checkInElement(number)
	m.inside.tickets.Remove(hashTicket(ticket), number, m.checkInHash)
	record := m.inside.records.edit(number)
	m.text.drop(record.gate)
	*record = checkIn{}
	m.inside.records.give(number)
	return true
}

// passCheckIn copies a check-in, with its time and gate, from one ticket to another. It does nothing if the first
// ticket is not checked in.
func (m *Map) passCheckIn(from, to uint32) {
	if number, inside := m.findCheckIn(from); inside {
		record := *m.inside.records.at(number)
		m.letIn(to, m.text.get(record.gate), record.atMillis)
	}
}

// checkInElement returns what a check-in adds to the state hash. fold and finish are the steps of the hash function
// (hash.go).
func (m *Map) checkInElement(number uint32) uint64 {
	c := m.inside.records.at(number)
	x := fold(fold(seedCheckIn, uint64(c.ticket)), uint64(c.atMillis))
	return finish(fold(x, hashText(m.text.get(c.gate))))
}

func (m *Map) recomputeSumOfCheckIns() (sum uint64) {
	m.eachCheckIn(func(_ uint64, number uint32) { sum += m.checkInElement(number) })
	return sum
}

// checkCheckIns checks that every check-in has a valid ticket.
func (m *Map) checkCheckIns() error {
	valid := map[uint32]bool{}
	if m.inside.used() {
		for number := range m.holds.high {
			if h := m.holds.at(number); h.state == HoldConfirmed {
				m.eachTicket(h, func(_, ticket uint32) { valid[ticket] = true })
			}
		}
	}

	var found uint32
	var err error
	m.eachCheckIn(func(_ uint64, number uint32) {
		found++
		if ticket := m.inside.records.at(number).ticket; !valid[ticket] {
			err = broken("ticket %d is inside and not good", ticket)
		}
	})
	if found != m.inside.records.live() {
		return broken("%d tickets are inside, counted %d", found, m.inside.records.live())
	}
	return err
}
